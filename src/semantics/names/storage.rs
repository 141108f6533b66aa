//! The identities of variables that hold across files.

use camfort_syntax::Tree;
use serde::{Deserialize, Serialize};

use super::resolved::Resolved;
use super::scopes::ScopeKind;
use super::summary::module_identifier;
use super::symbol::{Symbol, SymbolId, SymbolType};
use crate::identity::{EntityId, Owner, UnitPath};

/// The memory that a variable occupies, with all its components. All names are in lower case, and units of the same
/// name count as one.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub enum Storage {
    /// A module variable, as `module::name`.
    Module(String),
    /// All variables of the module with this name that are in EQUIVALENCE statements.
    Equivalenced(String),
    /// A whole COMMON block, because each unit may divide it differently. The name of blank COMMON is empty. It is
    /// `None` for the block of a variable that is imported from a module, which may be any block.
    Common(Option<String>),
    /// A variable or a dummy argument of a procedure or a main program, as `module::procedure::name`.
    Local(String),
    /// A variable with this name that a missing module or include file may declare.
    Undeclared(String),
}

impl Storage {
    /// Returns whether the storage belongs to a module or a COMMON block.
    pub fn is_global(&self) -> bool {
        matches!(self, Storage::Module(_) | Storage::Equivalenced(_) | Storage::Common(_))
    }

    /// Returns whether two declared storages may share memory, other than through a pointer.
    pub fn may_overlap(&self, other: &Storage) -> bool {
        let is_block_unknown = [self, other].contains(&&Storage::Common(None));
        self == other || is_block_unknown && matches!((self, other), (Storage::Common(_), Storage::Common(_)))
    }
}

/// The name by which all units know one variable of a module or a COMMON block. All names are in lower case.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub enum GlobalName {
    /// A scalar in COMMON.
    Common {
        /// The name of the block, which is empty for blank COMMON.
        block: String,
        /// The number of bytes before the scalar.
        offset: i64,
    },
    /// An entity of a module, as `module::name`.
    Module(String),
}

impl Resolved {
    /// Returns the storage of a variable.
    pub fn storage(&self, tree: &Tree, id: SymbolId) -> Storage {
        let symbol = self.symbol(id);
        let name = tree.names.text(symbol.name);
        if symbol.may_be_undeclared() {
            return Storage::Undeclared(name.to_owned());
        }
        if symbol.in_common {
            return Storage::Common(self.common_block(id).map(|(block, _)| block.text(&tree.names).to_owned()));
        }
        match self.module_entity(tree, id) {
            Some((module, _)) if symbol.is_equivalenced => Storage::Equivalenced(module),
            Some((module, name)) => Storage::Module(format!("{module}::{name}")),
            None => Storage::Local(self.qualified_name(tree, id)),
        }
    }

    /// Returns the identity of an entity. One that a construct declares counts as an entity of the enclosing unit.
    pub fn identity(&self, tree: &Tree, id: SymbolId) -> EntityId {
        let symbol = self.symbol(id);
        let name = tree.names.text(symbol.name);
        if let Some((block, _)) = self.common_block(id) {
            return EntityId::in_common(block.text(&tree.names), name);
        }
        if let Some(origin) = self.origin(tree, id) {
            return UnitPath::top_level(origin.module).entity(origin.name);
        }
        let unit = self.unit_of_scope(symbol.scope).map(|unit| UnitPath::new(tree, unit));
        EntityId::new(unit.map_or(Owner::Unknown, Owner::Unit), name)
    }

    /// Returns the name of an entity in the unit that declares it, after the path of that unit: `grid::refine::n`.
    pub fn qualified_name(&self, tree: &Tree, id: SymbolId) -> String {
        if let Some(origin) = self.origin(tree, id) {
            return format!("{}::{}", origin.module, origin.name);
        }
        let symbol = self.symbol(id);
        let unit = self.unit_of_scope(symbol.scope).map_or(String::new(), |unit| tree.unit_path(unit));
        format!("{unit}::{}", tree.names.text(symbol.name))
    }

    /// Returns the name by which all units know an entity of a module or a scalar in COMMON. Such a scalar has none
    /// unless it and all earlier members are scalars of a default size.
    pub fn global_name(&self, tree: &Tree, id: SymbolId) -> Option<GlobalName> {
        if !self.symbol(id).in_common {
            return self.module_entity(tree, id).map(|(module, name)| GlobalName::Module(format!("{module}::{name}")));
        }

        let (block, index) = self.common_block(id)?;
        let is_plain = |variable: &Symbol| {
            let has_default_size =
                |type_: SymbolType| type_.kind.is_none() && type_.length.is_none() && type_.bytes().is_some();
            variable.shape.is_none() && variable.type_.is_some_and(has_default_size)
        };
        let offset = block.members[index].offset?;
        let is_named = block.members[..=index].iter().all(|member| is_plain(self.symbol(member.symbol)));
        is_named.then(|| GlobalName::Common { block: block.text(&tree.names).to_owned(), offset })
    }

    /// Returns the module that declares an entity, and the entity's name there. Returns `None` for any other symbol.
    pub fn module_entity<'a>(&'a self, tree: &'a Tree, id: SymbolId) -> Option<(String, &'a str)> {
        if let Some(origin) = self.origin(tree, id) {
            return Some((origin.module.to_owned(), origin.name));
        }
        let symbol = self.symbol(id);
        let ScopeKind::Unit(unit) = self.scope_kind(symbol.scope) else { return None };
        symbol.use_associated.then(|| (module_identifier(tree, unit).unwrap_or_default(), tree.names.text(symbol.name)))
    }
}
