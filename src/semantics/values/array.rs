//! Identifies an array by the chain of names that leads to it.

use camfort_syntax::{Name, Part, Reference, Tree};

use crate::flow::canonical_symbol;
use crate::names::{ExpressionContext, Resolved, SymbolId};

/// An array: a name, perhaps with the components that lead to it (`d%y`).
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct ArrayKey {
    /// The symbol of the first part of the reference.
    pub symbol: SymbolId,
    /// The names of the components that follow the first part.
    pub components: Vec<Name>,
}

impl ArrayKey {
    /// Creates the key for a reference with these parts, whose first name resolves to `symbol`.
    pub fn new(symbol: SymbolId, parts: &[Part]) -> Self {
        ArrayKey { symbol, components: parts.iter().skip(1).map(|part| part.name.name).collect() }
    }

    /// Like [`ArrayKey::new`], but omits parent components, so that `child%base%x` and `child%x` have the same key.
    pub fn canonical(resolved: &Resolved, symbol: SymbolId, parts: &[Part]) -> Self {
        ArrayKey { symbol, components: resolved.component_path(parts) }
    }

    /// Returns the lower-case name of the variable, followed by its components: `a%b%c`.
    pub fn text(&self, tree: &Tree, resolved: &Resolved) -> String {
        let name = tree.names.text(resolved.symbol(self.symbol).name).to_owned();
        self.components.iter().fold(name, |path, &component| path + "%" + tree.names.text(component))
    }
}

impl ExpressionContext<'_> {
    /// Returns the array that a reference names, without any subscripts: `a%b` for `a(i)%b(j)`.
    pub fn array_key(&self, reference: &Reference) -> Option<ArrayKey> {
        let symbol = canonical_symbol(self.resolved, self.first_symbol(reference)?);
        Some(ArrayKey::new(symbol, &reference.parts))
    }
}
