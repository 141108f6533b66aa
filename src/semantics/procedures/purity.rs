//! Purity: finds the functions without side effects, whether or not they are declared PURE.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

use camfort_syntax::{
    Prefix, StatementId, StatementKind, Subprogram, UnitId, UnitKind, construct_part, declarative, jump,
};

use super::file::{FileProcedures, ProcedureLocation};
use super::known::KnownProcedures;
use super::summaries::Dependencies;
use crate::flow::Effects;
use crate::names::{ScopeKind, SymbolId};

impl FileProcedures<'_> {
    /// Returns whether a symbol is a function of this file that evidently changes only its own variables. A directly or
    /// indirectly recursive function does not count as pure.
    pub fn is_pure(&self, symbol: SymbolId) -> bool {
        matches!(self.location(symbol), Some(ProcedureLocation::ThisFile(unit)) if self.is_pure_unit(unit))
    }

    fn is_pure_unit(&self, unit: UnitId) -> bool {
        let dependencies = |unit| self.purity_dependencies(unit).map_or(Dependencies::None(false), Dependencies::Keys);
        // It remains to check that all its callees are pure. Their results are already cached.
        self.purity.get(unit, &false, dependencies, |_, callees| callees.iter().all(|&unit| self.is_pure_unit(unit)))
    }

    /// Returns the functions of this file on which a function's purity depends, or `None` if the function is impure
    /// whatever its callees do.
    fn purity_dependencies(&self, unit: UnitId) -> Option<Vec<UnitId>> {
        let subprogram = self.function(unit).filter(|function| self.may_be_without_side_effects(function, unit))?;
        let callees = RefCell::new(Vec::new());
        let record_callee = |symbol: SymbolId| {
            let Some(ProcedureLocation::ThisFile(unit)) = self.location(symbol) else { return false };
            callees.borrow_mut().push(unit);
            true
        };
        let known = KnownProcedures { changes_nothing: &record_callee, argument_effects: &|_| None };
        let effects = self.with_implicit_effects(unit, self.effects_with_known_callees(unit, &known));
        self.is_without_side_effects(subprogram, unit, &effects).then(|| callees.into_inner())
    }

    /// Returns whether a function is PURE or evidently could be: it changes only its own variables and calls only
    /// procedures without side effects.
    pub fn is_without_side_effects(&self, subprogram: &Subprogram, unit: UnitId, effects: &Effects) -> bool {
        if !self.may_be_without_side_effects(subprogram, unit) {
            return false;
        }
        if subprogram.is_pure() {
            return true;
        }
        let is_own_variable = |symbol: SymbolId| {
            let variable = self.resolved.symbol(symbol);
            let is_shared = variable.is_dummy || variable.in_common || variable.is_equivalenced || variable.is_pointer;
            self.is_local(unit, variable) && !is_shared && !variable.is_saved
        };
        effects.calls.is_empty()
            && !effects.has_implicit_call()
            && effects.changes.iter().all(|&(symbol, _)| is_own_variable(symbol))
    }

    /// Returns whether a function's own statements, ignoring its callees, are free of side effects.
    pub fn may_be_without_side_effects(&self, subprogram: &Subprogram, unit: UnitId) -> bool {
        let kind = |id: &StatementId| &self.tree.statements[*id].kind;
        let statements = self.statements(unit);
        !statements.iter().any(|id| matches!(kind(id), StatementKind::Entry { .. }))
            && !subprogram.prefixes.contains(&Prefix::Impure)
            && (subprogram.is_pure() || statements.iter().all(|id| changes_named_variables_only(kind(id))))
    }

    /// Returns the effects of each internal procedure. Module procedures are not included.
    pub fn internal_effects(&self) -> BTreeMap<UnitId, Effects> {
        let is_internal = |unit: &UnitId| {
            let procedure = &self.tree.units[*unit];
            let host = procedure.parent.map(|host| self.tree.units[host].kind);
            host.is_some_and(|host| !matches!(host, UnitKind::Module | UnitKind::Submodule))
                && procedure.kind != UnitKind::InterfaceBody
        };
        let procedures = self.tree.units.indices().filter(is_internal);
        procedures.map(|unit| (unit, self.effects(unit))).collect()
    }

    /// Returns the effects of a unit's own statements, and its implicit effects.
    pub fn effects(&self, unit: UnitId) -> Effects {
        self.with_implicit_effects(unit, self.explicit_effects(unit))
    }

    /// Returns the effects of a unit's own statements.
    pub(super) fn explicit_effects(&self, unit: UnitId) -> Effects {
        let known_procedures =
            KnownProcedures { changes_nothing: &|symbol| self.is_pure(symbol), argument_effects: &|_| None };
        self.effects_with_known_callees(unit, &known_procedures)
    }

    /// Returns the host variables that internal procedures may change, given the effects of each internal procedure.
    pub fn changed_by_internal(&self, internal_effects: &BTreeMap<UnitId, Effects>) -> BTreeSet<SymbolId> {
        let is_host_variable = |unit: UnitId, symbol: SymbolId| {
            let scope = self.resolved.scope_kind(self.resolved.symbol(symbol).scope);
            matches!(scope, ScopeKind::Unit(owner) if owner != unit)
        };
        let mut variables = BTreeSet::new();
        for (&unit, effects) in internal_effects {
            let symbols = effects.changes.iter().map(|&(symbol, _)| symbol);
            variables.extend(symbols.filter(|&symbol| is_host_variable(unit, symbol)));
        }
        variables
    }
}

/// Returns whether a statement's only side effects are changes of the variables that it names. For a one-line IF, WHERE
/// or FORALL, the action is tested. Stopping the program does not count as a side effect.
fn changes_named_variables_only(kind: &StatementKind) -> bool {
    use StatementKind as Kind;
    match kind {
        // These affect files, other images or pointer targets, or could not be parsed.
        Kind::InputOutput(_)
        | Kind::ImageControl { .. }
        | Kind::Critical(_)
        | Kind::ChangeTeam { .. }
        | Kind::Call { .. }
        | Kind::PointerAssignment { .. }
        | Kind::CrayPointer(_)
        | Kind::MacroStatement(_)
        | Kind::Unparsed(_) => false,
        Kind::If { action, .. } | Kind::Where { action, .. } | Kind::Forall { action, .. } => {
            changes_named_variables_only(&action.kind)
        }
        Kind::Assignment { .. }
        | Kind::Allocate { .. }
        | Kind::Deallocate { .. }
        | Kind::Nullify(_)
        | Kind::Assign(..)
        | Kind::Continue
        | Kind::Return(_)
        | Kind::Stop { .. }
        | Kind::Pause(_)
        | Kind::Do { .. }
        | jump!()
        | construct_part!() => true,
        // These are not executed. ENTRY has been checked before.
        declarative!() => true,
    }
}
