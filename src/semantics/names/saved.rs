//! Finds the local variables that are saved without the attribute: by a SAVE statement without a list, or by the
//! [dialect](camfort_source::Dialect::saved_locals).

use camfort_syntax::{Prefix, Tree, UnitId};

use super::resolved::Resolved;
use super::scopes::ScopeKind;
use super::symbol::{Symbol, SymbolKind};

impl Resolved {
    /// Marks the variables that are saved without the attribute. The scopes must still have their declarations.
    pub(super) fn apply_implied_save(&mut self, tree: &Tree) {
        let saves_locals = tree.source.dialect.saved_locals == Some(true);
        for id in self.symbols.indices() {
            let symbol = self.symbol(id);
            if symbol.is_saved || !is_local_variable(symbol) {
                continue;
            }
            // Fortran 2023, 8.6.14. Automatic arrays are marked too, because they look like arrays whose constant size
            // is not known.
            let is_saved_by_statement = self.saves_all(symbol.scope);
            let is_saved_by_dialect = saves_locals && !is_saved_by_statement && self.may_be_static(tree, symbol);

            let symbol = &mut self.symbols[id];
            symbol.is_saved = is_saved_by_statement || is_saved_by_dialect;
            symbol.is_saved_by_dialect = is_saved_by_dialect;
        }
    }

    /// Leaves only those variables saved that are saved in every dialect.
    pub fn ignore_saving_by_dialect(&mut self) {
        for symbol in self.symbols.iter_mut().filter(|symbol| symbol.is_saved_by_dialect) {
            symbol.is_saved = false;
            symbol.is_saved_by_dialect = false;
        }
    }

    /// Returns whether an option such as `-fno-automatic` applies to a local variable.
    fn may_be_static(&self, tree: &Tree, symbol: &Symbol) -> bool {
        let scope = self.scopes.get(symbol.scope);
        let is_declared_automatic = scope.declaration(symbol.name).is_some_and(|found| found.attributes.automatic);
        matches!(scope.kind, ScopeKind::Unit(_) | ScopeKind::Block(_))
            && self.unit_of_scope(symbol.scope).is_some_and(|unit| may_have_static_locals(tree, unit))
            && !is_declared_automatic
            && !symbol.may_be_automatic()
    }
}

fn is_local_variable(symbol: &Symbol) -> bool {
    matches!(symbol.kind, SymbolKind::Variable | SymbolKind::ProcedurePointer)
        && !(symbol.is_dummy || symbol.is_result || symbol.in_common || symbol.use_associated)
}

/// Returns whether a unit is a procedure that is neither RECURSIVE nor pure. As in gfortran, the prefix of a host does
/// not apply to its internal procedures.
fn may_have_static_locals(tree: &Tree, unit: UnitId) -> bool {
    tree.units[unit].kind.is_subprogram()
        && tree
            .subprogram(unit)
            .is_none_or(|heading| !heading.is_pure() && !heading.prefixes.contains(&Prefix::Recursive))
}
