//! Hashes the properties of declarations that can affect a result.

use std::hash::{Hash, Hasher};
use std::ops::Range;

use camfort_interpreter::program::{Declaration, Entity, File, ProgramUnit};
use camfort_semantics::names::{BaseType, SymbolKind, SymbolType};
use camfort_syntax::print::{Style, Substitution, statement_text};
use camfort_syntax::*;
use rustc_hash::FxHasher;

use super::canonical::Canonical;
use super::layouts::ChangedLayout;
use super::meaning::Meanings;
use super::versions::{ProgramPair, is_procedure, units};
use crate::side::Side;

/// The depth to which the names in a declaration are followed.
const MAX_DECLARATION_DEPTH: usize = 5;

impl<'m> Canonical<'_, 'm> {
    /// Hashes the declaration of an entity. `with_shape` includes the bounds of an array.
    pub(crate) fn entity(&self, entity: Entity<'m>, with_shape: bool) -> u64 {
        // A constant means the same in whichever module it is.
        let is_constant = matches!(entity.symbol().kind, SymbolKind::Parameter(_));
        let entity = if is_constant { self.meanings.pair.programs[self.meanings.side].home(entity) } else { entity };
        let key = (entity.file.id, entity.id, self.depth, with_shape);
        if self.depth >= MAX_DECLARATION_DEPTH {
            return 0;
        } else if let Some(&hash) = self.meanings.declarations.borrow().get(&key) {
            return hash;
        }
        let hash = self.new_entity(entity, with_shape);
        self.meanings.declarations.borrow_mut().insert(key, hash);
        hash
    }

    /// Returns the writer for a declaring statement.
    fn inside(&self, file: &'m File, id: StatementId) -> Self {
        Canonical { file, id, depth: self.depth + 1, ..*self }
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "the declaration shows all that any other statement adds")]
    fn new_entity(&self, entity: Entity<'m>, with_shape: bool) -> u64 {
        let (file, symbol, mut hasher) = (entity.file, entity.symbol(), FxHasher::default());
        let is_constant = matches!(symbol.kind, SymbolKind::Parameter(_));
        let is_value =
            is_constant || matches!(symbol.kind, SymbolKind::Variable | SymbolKind::StatementFunction { .. });
        let shape = symbol.shape.as_ref().filter(|_| with_shape).map(|shape| (shape.rank, &shape.bounds));
        (
            self.type_text(file, symbol.type_.filter(|_| is_value || matches!(symbol.kind, SymbolKind::DerivedType))),
            shape,
            &symbol.elements,
        )
            .hash(&mut hasher);
        symbol.real_values.iter().flat_map(|values| values.iter()).for_each(|value| value.to_bits().hash(&mut hasher));
        if is_value && !is_constant {
            (symbol.is_pointer, symbol.is_allocatable, symbol.is_value, symbol.is_equivalenced).hash(&mut hasher);
            (symbol.is_saved && !symbol.use_associated, symbol.use_associated, symbol.in_common).hash(&mut hasher);
            (symbol.intent == Some(Intent::Out)).hash(&mut hasher);
        }
        // A procedure that has moved to another module may see a namesake there.
        let is_in_module = entity.owner().is_some_and(|owner| !is_procedure(owner))
            && !symbol.in_common
            && symbol.declaration_span.is_some();
        let is_imported = file.names.origin(&file.tree, entity.id).is_some();
        (is_imported || is_in_module && !is_constant).then(|| entity.qualified_name()).hash(&mut hasher);
        let mut statements = file.declaring_statements(symbol.scope, symbol.name).to_vec();
        match &symbol.kind {
            SymbolKind::Parameter(Some(value)) => {
                value.hash(&mut hasher);
                return hasher.finish();
            }
            SymbolKind::Generic { specifics, .. } => specifics.hash(&mut hasher),
            SymbolKind::Intrinsic => "intrinsic".hash(&mut hasher),
            SymbolKind::DerivedType => {
                let table = symbol.type_.and_then(|type_| file.names.derived_type(type_.derived()?));
                table.iter().flat_map(|table| &table.components).for_each(|component| component.name.hash(&mut hasher));
            }
            SymbolKind::Variable if symbol.is_equivalenced => {
                let in_owner = entity.owner().map_or(&[][..], ProgramUnit::statements).iter().copied();
                statements.extend(
                    in_owner.filter(|&id| matches!(file.tree.statements[id].kind, StatementKind::Equivalence(_))),
                );
            }
            SymbolKind::StatementFunction { statement } => statements.push(*statement),
            _ => {}
        }
        for id in statements {
            let Statement { kind, span, .. } = &file.tree.statements[id];
            match kind {
                // A COMMON block in a header changes for all its users alike.
                StatementKind::Common(_) if !file.tree.source.texts.is_in_root(*span) => {}
                StatementKind::Common(_)
                | StatementKind::Data(_)
                | StatementKind::Namelist(_)
                | StatementKind::Equivalence(_) => {
                    statement_text(kind, &file.tree.names, Style::Fortran).hash(&mut hasher)
                }
                StatementKind::Assignment { .. } => {
                    <dyn Substitution>::statement_text(&self.inside(file, id), kind).hash(&mut hasher)
                }
                _ => {}
            }
        }
        let declaration = entity.declaration();
        self.add_declaration(
            file,
            &Declaration { shape: declaration.shape.filter(|_| with_shape), ..declaration },
            &mut hasher,
        );
        hasher.finish()
    }

    /// Describes a type with its kind and length, or with the version if the order of its components has changed.
    fn type_text(&self, file: &File, type_: Option<SymbolType>) -> Option<String> {
        type_.map(|type_| match type_.base {
            BaseType::Derived(id) | BaseType::Class(id) => {
                let is_reordered = self.meanings.pair.surroundings.has_reordered_type(file, type_);
                format!("{:?} {}", file.names.derived_type(id).map(|table| &table.name), self.mark(is_reordered))
            }
            _ => format!(
                "{:?} {:?} {:?}",
                type_.intrinsic().map(|intrinsic| intrinsic.category),
                type_.bytes(),
                type_.length
            ),
        })
    }

    fn add_declaration(&self, file: &'m File, declaration: &Declaration<'_>, hasher: &mut FxHasher) {
        let Some(writer) = declaration.statement.map(|id| self.inside(file, id)) else { return };
        if let Some(TypeSpecKind::Intrinsic { kind: Some(KindSelector::Kind(kind)), .. }) =
            declaration.type_spec.map(|type_spec| &type_spec.kind)
            && writer.context().integer_constant(kind).is_none()
        {
            writer.expression(kind).hash(hasher);
        }
        let bounds =
            declaration.shape.iter().flat_map(|shape| &shape.dimensions).flat_map(|dimension| match dimension {
                DimensionSpec::Explicit(lower, upper) => [lower.as_ref(), Some(upper)],
                DimensionSpec::Colon(lower) | DimensionSpec::Star(lower) => [lower.as_ref(), None],
            });
        for expression in bounds.chain(declaration.values.iter().map(Some)) {
            expression.map(|expression| writer.expression(expression)).hash(hasher);
        }
    }

    /// Hashes the type, the bounds and the attributes of the steps of a reference that have moved, wherever they are
    /// declared. The initial values of a pair are compared separately.
    pub(crate) fn moved_declaration(
        &self,
        entity: Entity<'m>,
        reference: &Reference,
        steps: &Range<usize>,
        layouts: &[Option<&ChangedLayout>],
    ) -> u64 {
        let (file, symbol, mut hasher) = (self.file, entity.symbol(), FxHasher::default());
        let moved = Reference { parts: reference.parts[..steps.end].iter().cloned().collect() };
        self.type_text(file, self.context().declared_type(&moved)).hash(&mut hasher);
        let (mut type_, mut shape, mut is_dynamic) =
            (symbol.type_, symbol.shape.as_ref(), (symbol.is_pointer, symbol.is_allocatable));
        for (position, part) in moved.parts.iter().enumerate() {
            let component = type_
                .filter(|_| position > 0)
                .and_then(|parent| file.names.component(parent.derived()?, file.text(part.name.name)));
            if let Some(component) = component {
                (type_, shape) = (component.type_, component.shape.as_ref());
                is_dynamic = (component.attributes.pointer, component.attributes.allocatable);
            }
            let bounds = shape.iter().filter(|_| layouts[position].is_none()).flat_map(|shape| &shape.bounds);
            if steps.contains(&position) {
                bounds.for_each(|bounds| bounds.hash(&mut hasher));
                [is_dynamic]
                    .iter()
                    .filter(|attributes| attributes.0 || attributes.1)
                    .for_each(|attributes| attributes.hash(&mut hasher));
            }
        }
        if steps.start == 0 {
            let has_variable_bounds = symbol
                .shape
                .iter()
                .flat_map(|shape| &shape.bounds)
                .any(|bounds| bounds.lower.and(bounds.upper).is_none());
            let declaration = entity.declaration();
            let is_written =
                has_variable_bounds && !symbol.is_pointer && !symbol.is_allocatable && layouts[0].is_none();
            let is_special = [symbol.is_value, symbol.intent == Some(Intent::Out)];
            (is_special, symbol.is_equivalenced.then_some(self.meanings.side)).hash(&mut hasher);
            self.add_declaration(
                file,
                &Declaration { shape: declaration.shape.filter(|_| is_written), values: &[], ..declaration },
                &mut hasher,
            );
        }
        hasher.finish()
    }
}

/// Returns the declaration of one entity in a type declaration, without the others.
pub(crate) fn declaration_of(declaration: &TypeDeclaration, entity: &camfort_syntax::Entity) -> TypeDeclaration {
    TypeDeclaration {
        type_spec: declaration.type_spec.clone(),
        attributes: declaration.attributes.clone(),
        entities: vec![entity.clone()],
    }
}

/// Returns a hash of the declaration of each variable, constant and component in the modules of a file of `side`, by
/// its qualified name. It omits the bounds of an array whose layout has changed in a known way.
pub(crate) fn module_declarations<'m>(pair: &'m ProgramPair<'m>, side: Side, file: &'m File) -> Vec<(String, u64)> {
    let mut hashes = Vec::new();
    for module in units(file).filter(|&unit| !is_procedure(unit)) {
        let meanings = Meanings::new(module, side, pair);
        let has_same_layout = |array: &str| pair.surroundings.layouts.get(side, array, || Some(file)).is_none();
        for &id in module.statements() {
            let StatementKind::TypeDeclaration(declaration) = &file.tree.statements[id].kind else { continue };
            let header = file
                .tree
                .constructs_around(id)
                .next()
                .map(|construct| &file.tree.statements[construct.headers[0]].kind);
            for entity in &declaration.entities {
                let (name, writer) = (file.text(entity.name.name), meanings.writer(id));
                let Some(StatementKind::DerivedType { name: type_name, .. }) = header else {
                    let variable = module.declared(name).map(|variable| (variable.qualified_name(), variable));
                    hashes.extend(
                        variable
                            .map(|(name, variable)| (name.clone(), writer.entity(variable, has_same_layout(&name)))),
                    );
                    continue;
                };
                let (name, mut alone) =
                    (format!("{}%{name}", file.text(type_name.name)), declaration_of(declaration, entity));
                if !has_same_layout(&name) {
                    alone.attributes.retain(|attribute| attribute.dimension().is_none());
                    alone.entities[0].shape = None;
                }
                let text =
                    <dyn Substitution>::statement_text(&writer, &StatementKind::TypeDeclaration(Box::new(alone)));
                hashes.push((name, camfort_interpreter::hash::hash_text(text)));
            }
        }
    }
    hashes
}
