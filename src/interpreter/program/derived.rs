//! The definitions of derived types.

use camfort_semantics::identity::{DerivedTypeId, EntityId};
use camfort_semantics::names::ScopeId;
use camfort_source::limits;
use camfort_syntax::*;

use super::{Declaration, File, FileId, Program, ProgramUnit, declared_entities};

/// The identity of a derived type in its program.
pub type TypeKey = (FileId, ConstructId);

/// The definition of a derived type.
#[derive(Clone, Copy, Debug)]
pub struct DerivedType<'p> {
    /// The file that contains the definition.
    pub file: &'p File,
    construct: ConstructId,
}

/// A component of a derived type.
#[derive(Clone, Copy, Debug)]
pub struct Component<'p> {
    /// The type that declares the component.
    pub owner: DerivedType<'p>,
    /// The lower-case name.
    pub name: &'p str,
    /// The declaration. It has no type for a procedure pointer.
    pub declaration: Declaration<'p>,
}

impl Component<'_> {
    /// Returns the component's identity in all files and versions.
    pub fn identity(&self) -> EntityId {
        self.owner.identity().component(self.name)
    }
}

impl<'p> DerivedType<'p> {
    /// Returns the type that a TYPE construct defines.
    pub fn new(file: &'p File, construct: ConstructId) -> Self {
        DerivedType { file, construct }
    }

    /// Returns the type's identity.
    pub fn key(self) -> TypeKey {
        (self.file.id, self.construct)
    }

    /// Returns the type's identity in all files and versions.
    pub fn identity(self) -> DerivedTypeId {
        DerivedTypeId::new(&self.file.tree, self.construct)
    }

    /// Returns the TYPE statement.
    pub fn header(self) -> StatementId {
        self.file.tree.constructs[self.construct].headers[0]
    }

    /// Returns the unit that contains the definition.
    pub fn owner(self) -> ProgramUnit<'p> {
        ProgramUnit { file: self.file, id: self.file.tree.constructs[self.construct].unit }
    }

    /// Returns the statements of the definition.
    pub fn statements(self) -> impl Iterator<Item = (StatementId, &'p StatementKind)> {
        let ids = self.header().index()..self.file.tree.constructs[self.construct].last.index();
        ids.map(StatementId::new).map(move |id| (id, &self.file.tree.statements[id].kind))
    }

    /// Returns the lower-case name.
    pub fn name(self) -> &'p str {
        match &self.file.tree.statements[self.header()].kind {
            StatementKind::DerivedType { name, .. } => self.file.text(name.name),
            _ => "",
        }
    }

    pub(crate) fn parent_name(self) -> Option<&'p str> {
        let StatementKind::DerivedType { attributes, .. } = &self.file.tree.statements[self.header()].kind else {
            return None;
        };
        attributes.iter().find_map(|attribute| match attribute {
            Attribute::Extends(parent) => Some(self.file.text(parent.name)),
            _ => None,
        })
    }

    /// Returns the functions of the generic interface that has the type's name.
    pub fn constructors(self) -> impl Iterator<Item = &'p str> {
        let names = &self.file.names;
        let symbol = self.file.tree.names.get(self.name()).and_then(|name| names.symbol_at(self.header(), name));
        let table = symbol.and_then(|id| names.derived_type(names.symbol(id).type_?.derived()?));
        table.into_iter().flat_map(|table| &table.constructors).map(String::as_str)
    }

    /// Returns the components that the type does not inherit.
    pub fn own_components(self) -> Vec<Component<'p>> {
        self.components_where(&|_| true)
    }

    /// Returns the component with a lower-case name, unless it is inherited.
    pub fn own_component(self, name: &str) -> Option<Component<'p>> {
        let name = self.file.tree.names.get(name)?;
        self.components_where(&|other| other == name).into_iter().next()
    }

    fn components_where(self, is_wanted: &dyn Fn(camfort_syntax::Name) -> bool) -> Vec<Component<'p>> {
        let mut components = Vec::new();
        for (id, kind) in self.statements() {
            if !matches!(kind, StatementKind::TypeDeclaration(_) | StatementKind::ProcedureDeclaration { .. }) {
                continue;
            }
            for entity in declared_entities(kind).1.iter().filter(|entity| is_wanted(entity.name.name)) {
                let mut declaration = Declaration { statement: Some(id), ..Declaration::default() };
                declaration.add_entity(kind, entity);
                components.push(Component { owner: self, name: self.file.text(entity.name.name), declaration });
            }
        }
        components
    }
}

impl Program<'_> {
    /// Returns the derived type that a lower-case name denotes in a scope.
    pub fn derived_type<'a>(&'a self, file: &'a File, scope: ScopeId, name: &str) -> Option<DerivedType<'a>> {
        let defined =
            |file: &'a File, scope, name: &str| Some(DerivedType::new(file, file.type_in_scope(scope, name)?));
        self.associated((file, scope), name, defined)
    }

    /// Returns the derived type of a variable or a component, unless it is allocatable or a pointer.
    pub(crate) fn type_of_object<'a>(
        &'a self,
        file: &'a File,
        declaration: &Declaration<'_>,
    ) -> Option<DerivedType<'a>> {
        let TypeSpecKind::Derived(name, _) = &declaration.type_spec?.kind else { return None };
        if [Attribute::Allocatable, Attribute::Pointer].iter().any(|wanted| declaration.attributes.contains(wanted)) {
            return None;
        }
        self.derived_type(file, file.names.scope_of(declaration.statement?), file.text(name.name))
    }

    /// Returns whether every object of a type is finalised, as a whole or in a component (7.5.6.1).
    pub(crate) fn is_finalisable(&self, type_: DerivedType<'_>) -> bool {
        let search = || {
            let mut seen = rustc_hash::FxHashSet::default();
            let mut pending = self.ancestry(type_);
            while let Some(next) = pending.pop() {
                if !seen.insert(next.key()) {
                    continue;
                }
                if next.statements().any(|(_, kind)| matches!(kind, StatementKind::Final(_))) {
                    return true;
                }
                for component in next.own_components() {
                    let inner = self.type_of_object(next.file, &component.declaration);
                    pending.extend(inner.into_iter().flat_map(|inner| self.ancestry(inner)));
                }
            }
            false
        };
        self.finalisations.get_or_compute(&type_.key(), || limits::ignore(search))
    }

    /// Returns a type and the types that it extends, the type itself first.
    pub fn ancestry<'a>(&'a self, type_: DerivedType<'a>) -> Vec<DerivedType<'a>> {
        let parent = |child: &DerivedType<'a>| {
            self.derived_type(child.file, child.file.names.scope_of(child.header()), child.parent_name()?)
        };
        // Invalid code may have a cycle.
        let mut seen = rustc_hash::FxHashSet::default();
        let ancestry = std::iter::successors(Some(type_), parent);
        ancestry.take_while(|type_| seen.insert((type_.file.id, type_.header()))).collect()
    }
}
