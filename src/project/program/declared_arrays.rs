//! The declared shapes of the arrays of a file.

use camfort_semantics::names::{Resolved, SymbolId, declared_arrays};
use camfort_syntax::{ArraySpec, DimensionSpec, StatementId, Tree};
use rustc_hash::FxHashMap;

/// The arrays that a file declares.
#[derive(Debug, Default)]
pub struct DeclaredArrays<'t> {
    specs: FxHashMap<SymbolId, (StatementId, &'t ArraySpec)>,
}

impl<'t> DeclaredArrays<'t> {
    pub fn new(tree: &'t Tree, resolved: &Resolved) -> Self {
        DeclaredArrays { specs: declared_arrays(tree, resolved).into_iter().collect() }
    }

    /// Returns the declared shape of an array and the statement that declares it.
    pub fn spec(&self, symbol: SymbolId) -> Option<(StatementId, &'t ArraySpec)> {
        self.specs.get(&symbol).copied()
    }

    /// Returns whether an array is declared with an explicit shape or an assumed size.
    pub fn has_explicit_shape(&self, symbol: SymbolId) -> bool {
        let is_colon = |dimension: &DimensionSpec| matches!(dimension, DimensionSpec::Colon(_));
        self.spec(symbol).is_some_and(|(_, spec)| !spec.dimensions.iter().any(is_colon))
    }

    pub fn specs(&self) -> impl Iterator<Item = (SymbolId, StatementId, &'t ArraySpec)> + '_ {
        self.specs.iter().map(|(&symbol, &(statement, spec))| (symbol, statement, spec))
    }
}
