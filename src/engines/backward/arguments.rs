//! Finds the variables that a statement changes, using the summaries of its callees where they are available.

use std::collections::BTreeSet;

use rustc_hash::{FxHashMap, FxHashSet};

use super::changes::UnitChanges;
use super::formula::VariableRoot;
use super::passed::{ExternalArgument, Reasons};
use super::unit::{Callee, PreconditionContext};
use crate::flow::{FlowPosition, canonical};
use crate::names::SymbolId;
use crate::syntax::visit::walk_references;
use crate::syntax::{ExpressionKind, IoOperation, Reference, StatementId, StatementKind};

/// The variables that a statement passes as arguments, classified by whether they may change.
#[derive(Default)]
struct PassedVariables {
    kept: FxHashSet<SymbolId>,
    changed: FxHashSet<SymbolId>,
    passed_to: Vec<(SymbolId, ExternalArgument)>,
}

impl PreconditionContext<'_> {
    /// Computes the side effects of the unit's statements. `changed_by_internal` lists the variables that internal
    /// procedures may change.
    pub(super) fn find_changes(&mut self, changed_by_internal: &BTreeSet<SymbolId>) {
        let flow = self.flow;
        let targets = self.found_targets();
        let reachable = changed_by_internal.iter().chain(self.declared.in_common(flow.unit)).map(|&it| self.root(it));
        let is_own = |root: &VariableRoot| matches!(root, VariableRoot::Dummy(_) | VariableRoot::Local(_));
        let exposed = targets.iter().cloned().chain(reachable.filter(is_own)).collect();
        let mut with_functions = FxHashSet::default();
        for &id in &flow.statements {
            self.each_function_of(id, &mut |_| {
                with_functions.insert(id);
            });
        }
        let mut by_position: FxHashMap<FlowPosition, Vec<SymbolId>> = FxHashMap::default();
        for &(symbol, position) in &flow.effects.changes {
            by_position.entry(position).or_default().push(canonical(self.resolved, symbol));
        }
        let mut reasons = Reasons::default();
        for (position, symbols) in &mut by_position {
            *symbols = self.without_kept(flow.statements[*position], symbols, &mut reasons);
        }
        self.changes = UnitChanges { by_position, passed_to: reasons.passed_only(), with_functions, targets, exposed };
    }

    /// Dummy arguments with TARGET, and what pointers are assigned to.
    fn found_targets(&self) -> Vec<VariableRoot> {
        let mut symbols: BTreeSet<SymbolId> = self.dummies.iter().copied().flatten().collect();
        for &id in &self.flow.statements {
            let kind = &self.tree.statements[id].kind;
            let StatementKind::PointerAssignment { value, .. } = kind.executed() else {
                continue;
            };
            let ExpressionKind::Reference(reference) = &value.kind else { continue };
            let symbol = reference.parts.first().and_then(|part| self.resolved.symbol_at(id, part.name.name));
            symbols.extend(symbol.map(|symbol| canonical(self.resolved, symbol)));
        }
        symbols.retain(|&symbol| self.resolved.symbol(symbol).is_target);
        symbols.into_iter().map(|symbol| self.root(symbol)).collect()
    }

    /// Filters the variables that a statement may change, using the callees' summaries. An argument is dropped if its
    /// callee leaves it unchanged and nothing else in the statement changes it.
    fn without_kept(&self, id: StatementId, symbols: &[SymbolId], reasons: &mut Reasons) -> Vec<SymbolId> {
        let Some((own, arguments)) = self.sorted_arguments(id) else {
            symbols.iter().for_each(|&symbol| reasons.add_certain(symbol));
            return symbols.to_vec();
        };
        let is_passed = |symbol: SymbolId| arguments.passed_to.iter().any(|(passed, _)| *passed == symbol);
        let mut changed = Vec::new();
        for &symbol in symbols {
            let is_certain = own == Some(symbol) || arguments.changed.contains(&symbol);
            if is_certain || is_passed(symbol) || !arguments.kept.contains(&symbol) {
                changed.push(symbol);
            }
            if is_certain || !is_passed(symbol) && !arguments.kept.contains(&symbol) {
                reasons.add_certain(symbol);
            }
        }
        for (symbol, argument) in arguments.passed_to {
            reasons.add_passed(symbol, argument);
        }
        changed
    }

    /// The variable that a statement assigns to, and those that it passes to procedures; `None` if it may change
    /// others.
    fn sorted_arguments(&self, id: StatementId) -> Option<(Option<SymbolId>, PassedVariables)> {
        let kind = &self.tree.statements[id].kind;
        let own = match kind.executed() {
            StatementKind::Assignment { target, .. } => target.parts.first(),
            StatementKind::InputOutput(transfer)
                if !matches!(transfer.operation, IoOperation::Write | IoOperation::Print) =>
            {
                return None;
            }
            StatementKind::Call { .. }
            | StatementKind::InputOutput(_)
            | StatementKind::IfThen(_)
            | StatementKind::ElseIf(..)
            | StatementKind::SelectCase(_)
            | StatementKind::ComputedGoTo(..)
            | StatementKind::ArithmeticIf(..)
            | StatementKind::GoTo(_)
            | StatementKind::Cycle(_)
            | StatementKind::Exit(_)
            | StatementKind::Return(_)
            | StatementKind::Stop { .. } => None,
            _ => return None,
        };
        let own = own.and_then(|part| self.resolved.symbol_at(id, part.name.name));
        let own = own.map(|symbol| canonical(self.resolved, symbol));
        let mut arguments = PassedVariables::default();
        walk_references(&self.tree.names, kind, &mut |reference, _| {
            let callee = self.callees.callee(id, reference);
            if let Some(callee) = callee {
                self.sort_arguments(id, &callee, &mut arguments);
            }
        });
        Some((own, arguments))
    }

    /// Classifies the variables that are arguments by whether the procedure may change them.
    fn sort_arguments(&self, id: StatementId, callee: &Callee<'_>, sorted: &mut PassedVariables) {
        let external = callee.external();
        let mut sort = |of: &Reference, at: Option<usize>| {
            let Some(symbol) = of.parts.first().and_then(|part| self.resolved.symbol_at(id, part.name.name)) else {
                return;
            };
            let symbol = canonical(self.resolved, symbol);
            let dummy = callee.procedure.as_ref().and_then(|procedure| procedure.dummies.get(at?));
            let is_open = dummy.map_or(callee.procedure.is_none(), |dummy| dummy.passed_to.is_some());
            if dummy.is_some_and(|dummy| !dummy.is_changed) {
                sorted.kept.insert(symbol);
            } else if let (true, Some(at), Some(name)) = (is_open, at, external) {
                sorted.passed_to.push((symbol, (name.to_owned(), at)));
            } else {
                sorted.changed.insert(symbol);
            }
        };
        for (argument, position) in callee.site.arguments.iter().zip(callee.positions()) {
            if let Some(reference) = argument.reference() {
                sort(reference, position);
            }
        }
    }
}
