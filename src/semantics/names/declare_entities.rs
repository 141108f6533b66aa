//! Collects the entities of type declarations, attribute statements, procedure declarations, PARAMETER, enumerators,
//! COMMON, EQUIVALENCE, NAMELIST and Cray pointers.

use camfort_syntax::intrinsics::ArithmeticOperation;
use camfort_syntax::*;

use super::constant::Constant;
use super::declare::DeclarationCollector;
use super::declared::*;
use super::entity::{declared_shape, declared_type};
use super::symbol::{BaseType, ScopeId};

impl DeclarationCollector<'_> {
    pub(super) fn type_declaration(&mut self, scope: ScopeId, declaration: &TypeDeclaration) {
        for entity in &declaration.entities {
            let type_ = declared_type(&declaration.type_spec, entity.length.as_ref(), self.tree);
            self.attributes(scope, entity.name, &declaration.attributes);
            let type_length =
                if let TypeSpecKind::Intrinsic { length, .. } = &declaration.type_spec.kind { length } else { &None };
            let declared = self.entity_shape(scope, entity);
            declared.type_ = Some(type_);
            declared.attributes.explicit_length =
                matches!(entity.length.as_ref().or(type_length.as_ref()), Some(Length::Expression(_)));
            self.record_initial_value(scope, entity, declaration.attributes.contains(&Attribute::Parameter));
        }
    }

    /// Records the value of a named constant, or the initial value of a variable.
    fn record_initial_value(&mut self, scope: ScopeId, entity: &Entity, is_parameter: bool) {
        let value = match entity.initial.as_deref() {
            Some(Initializer::Value(value)) if is_parameter => self.constant_value(value),
            Some(_) if !is_parameter => {
                self.declaration_mut(scope, entity.name).attributes.saved = true;
                return;
            }
            _ if is_parameter => Constant::Unknown,
            _ => return,
        };
        self.declaration_mut(scope, entity.name).kind = DeclaredKind::Parameter(value);
    }

    /// Returns the value of a named constant. The value is unknown if it is the default of a macro, or if the project
    /// has other versions of the header that defines the constant. Such constants typically are array sizes that each
    /// model setup chooses for itself.
    fn constant_value(&self, value: &Expression) -> Constant<Name> {
        if self.tree.source.is_replaceable(value.span) {
            return Constant::Unknown;
        }
        Constant::from_expression(value, &self.tree.names).in_dialect(self.tree.source.dialect)
    }

    /// Declares an entity, with the array specification that follows its name, if any: `(10)` in `a(10)`.
    pub(super) fn entity_shape(&mut self, scope: ScopeId, entity: &Entity) -> &mut Declared<Name> {
        let shape = entity.shape.as_ref().map(|shape| declared_shape(shape, &self.tree.names));
        let declaration = self.declaration_mut(scope, entity.name);
        if shape.is_some() {
            declaration.shape = shape;
        }
        declaration
    }

    fn attributes(&mut self, scope: ScopeId, name: Identifier, attributes: &[Attribute]) {
        for attribute in attributes {
            self.attribute(scope, name, attribute);
        }
    }

    pub(super) fn access_attributes(&mut self, scope: ScopeId, name: Name, attributes: &[Attribute]) {
        for attribute in attributes.iter().filter(|attribute| is_access(attribute)) {
            self.scopes.get_mut(scope).access.is_private_by_name.insert(name, *attribute == Attribute::Private);
        }
    }

    fn attribute(&mut self, scope: ScopeId, name: Identifier, attribute: &Attribute) {
        let names = &self.tree.names;
        if is_access(attribute) {
            return self.access_attributes(scope, name.name, std::slice::from_ref(attribute));
        }
        let declaration = self.declaration_mut(scope, name);
        let properties = &mut declaration.attributes;
        match attribute {
            Attribute::Allocatable => properties.allocatable = true,
            Attribute::Pointer => {
                properties.pointer = true;
                if matches!(declaration.kind, DeclaredKind::External) {
                    declaration.kind = DeclaredKind::ProcedurePointer;
                }
            }
            Attribute::Target => properties.target = true,
            Attribute::Intent(intent) => properties.intent = Some(*intent),
            Attribute::Optional => properties.optional = true,
            Attribute::Protected => properties.protected = true,
            Attribute::Value => properties.value = true,
            Attribute::Save | Attribute::Static => properties.saved = true,
            Attribute::Automatic => properties.automatic = true,
            // Any C function may change a variable with BIND (Fortran 2023, 18.9.1).
            Attribute::Volatile | Attribute::Asynchronous | Attribute::Bind(_) => properties.volatile = true,
            // The other threads of a block define the elements that `t(threadIdx%x) = 0` leaves out.
            Attribute::Cuda(CudaMemory::Shared) => properties.volatile = true,
            Attribute::Cuda(_) => properties.cuda = true,
            Attribute::Dimension(shape) => declaration.shape = Some(declared_shape(shape, names)),
            Attribute::Rank(rank) => {
                declaration.shape =
                    Some(DeclaredShape { dimensions: Vec::new(), rank: Constant::from_expression(rank, names) });
            }
            Attribute::External => {
                declaration.kind =
                    if properties.pointer { DeclaredKind::ProcedurePointer } else { DeclaredKind::External };
            }
            Attribute::Intrinsic => declaration.kind = DeclaredKind::Intrinsic,
            // These attributes are either not needed or already recorded.
            Attribute::Abstract
            | Attribute::Codimension(_)
            | Attribute::Contiguous
            | Attribute::Deferred
            | Attribute::Extends(_)
            | Attribute::Kind
            | Attribute::Len
            | Attribute::NonOverridable
            | Attribute::NoPass
            | Attribute::Parameter
            | Attribute::Pass(_)
            | Attribute::Private
            | Attribute::Public
            | Attribute::Sequence
            | Attribute::Macro(..) => {}
        }
    }

    pub(super) fn attribute_statement(
        &mut self,
        scope: ScopeId,
        attribute: &Attribute,
        entities: &[Entity],
        generics: &[GenericSpec],
    ) {
        if is_access(attribute) {
            if entities.is_empty() && generics.is_empty() {
                self.scopes.get_mut(scope).access.default_private = *attribute == Attribute::Private;
            }
            for name in generics.iter().map(GenericSpec::identifier) {
                self.access_attributes(scope, name.name, std::slice::from_ref(attribute));
            }
        }
        for entity in entities {
            self.attribute(scope, entity.name, attribute);
            if !is_access(attribute) {
                self.entity_shape(scope, entity);
            }
        }
    }

    pub(super) fn procedure_declaration(
        &mut self,
        scope: ScopeId,
        interface: Option<&TypeSpecOrName>,
        attributes: &[Attribute],
        entities: &[Entity],
    ) {
        let type_ = match interface {
            Some(TypeSpecOrName::Type(spec)) => Some(declared_type(spec, None, self.tree)),
            _ => None,
        };
        for entity in entities {
            self.attributes(scope, entity.name, attributes);
            let declaration = self.declaration_mut(scope, entity.name);
            let is_pointer = declaration.attributes.pointer;
            declaration.kind = if is_pointer { DeclaredKind::ProcedurePointer } else { DeclaredKind::External };
            declaration.type_.clone_from(&type_);
            declaration.attributes.saved |= entity.initial.is_some();
        }
    }

    pub(super) fn parameters(&mut self, scope: ScopeId, values: &[(Identifier, Expression)]) {
        for (name, value) in values {
            let value = self.constant_value(value);
            self.declaration_mut(scope, *name).kind = DeclaredKind::Parameter(value);
        }
    }

    pub(super) fn common(&mut self, scope: ScopeId, groups: &[NamedGroup]) {
        for entity in groups.iter().flat_map(|group| &group.entities) {
            self.entity_shape(scope, entity).attributes.in_common = true;
        }
    }

    pub(super) fn equivalence(&mut self, scope: ScopeId, sets: &[EquivalenceSet]) {
        for part in sets.iter().flatten().filter_map(|reference| reference.parts.first()) {
            self.declaration_mut(scope, part.name).attributes.equivalenced = true;
        }
    }

    /// Declares the names of namelist groups.
    pub(super) fn namelist(&mut self, scope: ScopeId, groups: &[NamedGroup]) {
        for name in groups.iter().filter_map(|group| group.name) {
            self.declaration_mut(scope, name).kind = DeclaredKind::Namelist;
        }
    }

    pub(super) fn enumerators(&mut self, scope: ScopeId, values: &[(Identifier, Option<Expression>)]) {
        for (name, value) in values {
            let value = match (value, self.last_enumerator) {
                (Some(value), _) => Constant::from_expression(value, &self.tree.names),
                (None, Some(last)) => {
                    let increment = (ArithmeticOperation::Add, Constant::Integer(1));
                    Constant::Chain(Box::new(Constant::Name(last)), vec![increment])
                }
                (None, None) => Constant::Integer(0),
            };
            let declaration = self.declaration_mut(scope, *name);
            declaration.kind = DeclaredKind::Parameter(value);
            declaration.type_ = Some(DeclaredType::plain(BaseType::Integer));
            self.last_enumerator = Some(name.name);
        }
    }

    pub(super) fn cray_pointers(&mut self, scope: ScopeId, pairs: &[CrayPointer]) {
        for pair in pairs {
            self.declaration_mut(scope, pair.pointer).type_ = Some(DeclaredType::plain(BaseType::Integer));
            self.entity_shape(scope, &pair.pointee).attributes.equivalenced = true;
        }
    }
}

fn is_access(attribute: &Attribute) -> bool {
    matches!(attribute, Attribute::Private | Attribute::Public)
}
