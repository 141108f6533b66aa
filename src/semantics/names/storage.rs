//! The identities of variables that hold across files.

use camfort_syntax::Tree;
use serde::{Deserialize, Serialize};

use super::resolved::Resolved;
use super::scopes::ScopeKind;
use super::summary::module_identifier;
use super::symbol::{SymbolId, SymbolKind};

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

impl Resolved {
    /// Returns the storage of a variable.
    pub fn storage(&self, tree: &Tree, id: SymbolId) -> Storage {
        let symbol = self.symbol(id);
        let name = tree.names.text(symbol.name);
        if symbol.is_doubtful || matches!(symbol.kind, SymbolKind::Unknown) {
            return Storage::Undeclared(name.to_owned());
        }
        if symbol.in_common {
            return Storage::Common(symbol.common_block.map(|block| block.text(&tree.names).to_owned()));
        }
        match self.module_entity(tree, id) {
            Some((module, _)) if symbol.is_equivalenced => Storage::Equivalenced(module),
            Some((module, name)) => Storage::Module(format!("{module}::{name}")),
            None => {
                let unit = self.unit_of_scope(symbol.scope).map_or(String::new(), |unit| tree.unit_path(unit));
                Storage::Local(format!("{unit}::{name}"))
            }
        }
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
