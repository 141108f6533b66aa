//! Derived types whose definitions were not found, inferred from the uses of their components. `t%x(i) = 1` makes `x`
//! an array in the type of `t`.
//!
//! Such a type is identified by its name. If even the name is unknown, it is identified by the variable or component
//! that has the type.

use camfort_syntax::Name;
use rustc_hash::FxHashMap;

use super::symbol::{DerivedTypeTable, MemberIndex, TypeComponent, TypeId};

/// The identity of a type whose declaration was not found.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) enum TypeOwner {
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
pub(super) struct UnseenTypes {
    /// The id of the first type in this table.
    first: u32,
    tables: Vec<DerivedTypeTable>,
    by_owner: FxHashMap<TypeOwner, TypeId>,
}

impl UnseenTypes {
    /// Creates an empty table whose ids start at `first`.
    pub(super) fn starting_at(first: u32) -> Self {
        UnseenTypes { first, ..UnseenTypes::default() }
    }

    /// Returns the id of the placeholder type that `owner` identifies, if it has been created.
    pub(super) fn find(&self, owner: TypeOwner) -> Option<TypeId> {
        self.by_owner.get(&owner).copied()
    }

    /// Returns the components of a type, as inferred from their uses.
    pub(super) fn table(&self, id: TypeId) -> Option<&DerivedTypeTable> {
        self.tables.get(id.raw().checked_sub(self.first)? as usize)
    }

    /// Returns the id of the placeholder type that `owner` identifies. If necessary, creates the type and calls `title`
    /// for its name.
    pub(super) fn enter(&mut self, owner: TypeOwner, title: impl FnOnce() -> String) -> TypeId {
        let next = TypeId::from_raw(self.first + self.tables.len() as u32);
        let id = *self.by_owner.entry(owner).or_insert(next);
        if id == next {
            self.tables.push(DerivedTypeTable { name: title(), is_open: true, ..DerivedTypeTable::default() });
        }
        id
    }

    /// Returns the components of each type.
    pub(super) fn components(&self) -> Vec<&[TypeComponent]> {
        self.tables.iter().map(|table| &table.components[..]).collect()
    }

    /// Adds a component to a type.
    pub(super) fn add(&mut self, id: TypeId, component: TypeComponent) {
        let position = id.raw().checked_sub(self.first).map(|offset| offset as usize);
        if let Some(table) = position.and_then(|position| self.tables.get_mut(position)) {
            let index = MemberIndex::Component(table.components.len() as u32);
            table.by_name.insert(component.name.clone(), index);
            table.components.push(component);
        }
    }
}
