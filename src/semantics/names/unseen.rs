//! Derived types whose definitions were not found, inferred from the uses of their components. `t%x(i) = 1` makes `x`
//! an array in the type of `t`.
//!
//! Such a type is identified by its name. If even the name is unknown, it is identified by the variable or component
//! that has the type.

use camfort_syntax::Name;
use rustc_hash::FxHashMap;

use super::symbol::{DerivedTypeTable, TypeId, TypedEntity};

/// The identity of a type whose declaration was not found.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) enum PlaceholderKey {
    /// A type that is identified by its name.
    Named(Name),
    /// A type that is identified by the name of the variables that have it.
    Variable(Name),
    /// A type that is identified by the component that has it: the containing type and the component's name.
    Component(TypeId, Name),
    /// The missing components of a type whose definition was only partly found.
    Extension(TypeId),
}

/// The derived types of a file whose declarations were not found.
#[derive(Clone, Debug, Default)]
pub(super) struct PlaceholderTypes {
    /// The id of the first type in this table.
    first_id: u32,
    tables: Vec<DerivedTypeTable>,
    by_key: FxHashMap<PlaceholderKey, TypeId>,
}

impl PlaceholderTypes {
    /// Creates an empty table whose ids start at `first_id`.
    pub(super) fn starting_at(first_id: u32) -> Self {
        PlaceholderTypes { first_id, ..PlaceholderTypes::default() }
    }

    /// Returns the id of the placeholder type that `key` identifies, if it has been created.
    pub(super) fn find(&self, key: PlaceholderKey) -> Option<TypeId> {
        self.by_key.get(&key).copied()
    }

    /// Returns the components of a type, as inferred from their uses.
    pub(super) fn table(&self, id: TypeId) -> Option<&DerivedTypeTable> {
        self.tables.get(id.raw().checked_sub(self.first_id)? as usize)
    }

    /// Returns the id of the placeholder type that `key` identifies. If necessary, creates the type and calls
    /// `make_name` for its name.
    pub(super) fn intern(&mut self, key: PlaceholderKey, make_name: impl FnOnce() -> String) -> TypeId {
        let next = TypeId::from_raw(self.first_id + self.tables.len() as u32);
        let id = *self.by_key.entry(key).or_insert(next);
        if id == next {
            self.tables.push(DerivedTypeTable {
                name: make_name(),
                is_incomplete: true,
                ..DerivedTypeTable::default()
            });
        }
        id
    }

    pub(super) fn components(&self) -> Vec<&[TypedEntity]> {
        self.tables.iter().map(|table| &table.components[..]).collect()
    }

    pub(super) fn add_component(&mut self, id: TypeId, component: TypedEntity) {
        let position = id.raw().checked_sub(self.first_id).map(|offset| offset as usize);
        if let Some(table) = position.and_then(|position| self.tables.get_mut(position)) {
            table.add_component(component);
        }
    }
}
