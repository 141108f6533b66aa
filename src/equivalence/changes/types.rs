//! Hashes derived types: the components that a reference names, and the contents of a whole object.

use std::hash::{BuildHasher, Hash, Hasher};

use camfort_interpreter::program::{DerivedType, Entity, File};
use camfort_semantics::names::{DerivedTypeTable, SymbolType, TypeId, TypedEntity};
use camfort_source::SliceOrder;
use camfort_syntax::Reference;
use rustc_hash::{FxBuildHasher, FxHasher};

use super::meaning::Declared;
use super::normaliser::Normaliser;

impl<'m> Normaliser<'_, 'm> {
    /// Returns the name of a type, with its module if both versions have the type there. A type may move, but a USE
    /// statement must not choose a namesake.
    pub(super) fn type_name(&self, file: &File, id: TypeId) -> String {
        let Some(DerivedTypeTable { name, module, .. }) = file.names.derived_type(id) else { return String::new() };
        let has_moved = self.meanings.pair.surroundings.moved_types.contains(name);
        if has_moved { name.clone() } else { format!("{module:?} {name}") }
    }

    pub(super) fn definition(&self, file: &'m File, table: &DerivedTypeTable) -> Option<DerivedType<'m>> {
        let program = self.program();
        match table.module.as_ref().and_then(|module| program.module(file, module)) {
            Some(module) => program.derived_type(module.file, module.scope(), &table.name),
            None => program.derived_type(self.file, self.file.names.scope_of(self.id), &table.name),
        }
    }

    /// Hashes the declaration of a component, without its default. A known change of its layout does not count.
    pub(super) fn component(&self, file: &'m File, owner: &DerivedTypeTable, component: &TypedEntity) -> u64 {
        let identity = owner.identity().component(&component.name);
        self.cached(Declared::Component(owner.module.clone(), identity.clone()), || {
            let Some(type_) = self.definition(file, owner) else { return 0 };
            let declared = type_.own_component(&component.name);
            let declaration = declared.map(|declared| declared.declaration).unwrap_or_default();
            let layout =
                self.meanings.pair.surroundings.layouts.get(self.meanings.side, &identity, || Some(type_.file));

            let mut hasher = FxHasher::default();
            // Without IMPLICIT NONE, `procedure(f), pointer :: p` has the type of its first letter.
            let data_type = if component.is_procedure { None } else { component.type_ };
            (self.type_text(file, data_type), self.declared_type(type_.file, None, &declaration)).hash(&mut hasher);
            (component.attributes.pointer, component.attributes.allocatable).hash(&mut hasher);
            if layout.is_none() {
                self.bounds(type_.file, &declaration).hash(&mut hasher);
            }
            hasher.finish()
        })
    }

    /// Hashes the declaration of each component in a reference. The first entry is for the second part.
    pub(super) fn components(&self, variable: Entity<'m>, reference: &Reference) -> Vec<u64> {
        let Entity { file, .. } = variable;
        let mut hashes = Vec::new();
        for (part, found) in reference.parts[1..].iter().zip(named_components(variable, reference)) {
            hashes.push(match found {
                Some((component, owner)) if self.definition(file, owner).is_some() => {
                    self.component(file, owner, component)
                }
                _ if file.names.binding_of(&file.tree, self.id, reference).is_some() => 0,
                _ => FxBuildHasher.hash_one(self.changed(file.text(part.name.name))),
            });
        }
        hashes
    }

    /// Hashes all components of an object in their order, as input/output and TRANSFER see them.
    pub(super) fn contents(&self, file: &'m File, object: Option<SymbolType>) -> u64 {
        let Some(id) = object.and_then(|type_| type_.derived()) else { return 0 };
        self.cached(Declared::Contents(file.id, id), || {
            let Some(table) = file.names.derived_type(id).filter(|table| self.definition(file, table).is_some()) else {
                return 0;
            };
            let inner = self.inside(self.file, self.id);
            let mut hasher = FxHasher::default();
            for component in &table.components {
                (&component.name, self.component(file, table, component)).hash(&mut hasher);
                component.shape.as_ref().map(|shape| &shape.bounds).hash(&mut hasher);
                // The target of a pointer is not part of the object.
                if !component.attributes.pointer {
                    inner.contents(file, component.type_).hash(&mut hasher);
                }
            }
            hasher.finish()
        })
    }

    /// Hashes the meaning of `name(…)` for the name of a type, which may be a generic name too.
    pub(super) fn constructor(&self, name: Entity<'m>) -> u64 {
        let Entity { file, .. } = name;
        let type_ = name.symbol().type_;
        let mut functions = Vec::new();
        if let Some(definition) = self.program().derived_type(file, name.symbol().scope, name.name()) {
            let owner = definition.owner();
            functions.extend(definition.constructors().map(|function| self.procedure_named(owner, function)));
        }
        functions.order();
        FxBuildHasher.hash_one((self.type_text(file, type_), self.contents(file, type_), functions))
    }
}

/// Returns the component that each part of a reference after its variable names, with the type that declares it.
pub(crate) fn named_components<'m>(
    variable: Entity<'m>,
    reference: &Reference,
) -> impl Iterator<Item = Option<(&'m TypedEntity, &'m DerivedTypeTable)>> {
    let file = variable.file;
    let names = reference.parts[1..].iter().map(|part| file.text(part.name.name));
    let found = file.names.selected_components(variable.symbol().type_, names).map(Some);
    found.chain(std::iter::repeat(None)).take(reference.parts.len() - 1)
}
