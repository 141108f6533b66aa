//! Decides whether a procedure may change an actual argument.

use camfort_syntax::intrinsics::library_procedure;

use super::record::{DirectEffects, DummyEffect, receiving_dummies};
use crate::program::graph::{CallGraph, CallTargets};
use crate::program::scan::{CalleeForm, PassedArgument, library_may_change};
use crate::workspace::digest;

/// An actual argument of a call whose possible callees have been looked up in the call graph.
#[derive(Clone, Copy)]
pub(crate) struct LinkedArgument<'a> {
    pub(super) targets: &'a CallTargets,
    /// The argument's position in the call, counted from 0.
    pub(super) position: usize,
    pub(super) keyword: Option<&'a str>,
    /// The number of arguments of the call.
    pub(super) argument_count: usize,
}

impl<'a> LinkedArgument<'a> {
    /// Looks up the possible callees for an argument of a call in `caller`.
    pub(crate) fn new(graph: &'a CallGraph, caller: usize, argument: &'a PassedArgument) -> Self {
        let PassedArgument { callee, position, ref keyword, argument_count } = *argument;
        LinkedArgument { targets: graph.targets(caller, callee), position, keyword: keyword.as_deref(), argument_count }
    }
}

/// The effects of the procedures of the program on their dummy arguments.
#[derive(Debug, Default)]
pub(crate) struct DummyEffects {
    /// The name of each procedure, and its dummy arguments if they are known.
    procedures: Vec<(String, Option<Vec<DummyEffect>>)>,
}

impl DummyEffects {
    /// Computes which dummy arguments each procedure may change, by propagating changes from callees to their callers.
    pub(super) fn solve(graph: &CallGraph, direct_effects: &[&DirectEffects]) -> Self {
        let without_passed =
            |dummy: &DummyEffect| DummyEffect { name: dummy.name.clone(), passed_as: Vec::new(), ..*dummy };
        let procedures = direct_effects.iter().enumerate().map(|(node, procedure_effects)| {
            let dummies =
                procedure_effects.dummies.as_ref().map(|dummies| dummies.iter().map(without_passed).collect());
            (graph.name(node).to_owned(), dummies)
        });
        let mut effects = DummyEffects { procedures: procedures.collect() };
        // Callees are taken first, so only the procedures of a cycle need more than one visit.
        let mut pending: Vec<usize> = graph.components().iter().rev().flatten().copied().collect();
        let mut is_pending = vec![true; direct_effects.len()];
        while let Some(node) = pending.pop() {
            is_pending[node] = false;
            if effects.add_changes_by_callees(graph, node, direct_effects[node]) {
                pending.extend(graph.callers(node).filter(|&caller| !std::mem::replace(&mut is_pending[caller], true)));
            }
        }
        effects
    }

    /// Marks the dummy arguments of a procedure that its callees change. Returns whether any was newly marked.
    fn add_changes_by_callees(&mut self, graph: &CallGraph, node: usize, direct_effects: &DirectEffects) -> bool {
        let mut has_grown = false;
        for (index, dummy) in direct_effects.dummies.iter().flatten().enumerate() {
            let is_changed =
                |argument| self.may_change(LinkedArgument::new(graph, node, argument), !dummy.has_other_type);
            if dummy.passed_as.iter().any(is_changed)
                && let Some(dummies) = &mut self.procedures[node].1
            {
                has_grown |= !std::mem::replace(&mut dummies[index].is_changed, true);
            }
        }
        has_grown
    }

    /// Returns a hash of the effects of a procedure on its dummy arguments.
    pub(super) fn digest(&self, procedure: usize) -> u128 {
        let dummies = self.procedures[procedure].1.as_ref().map(|dummies| {
            Vec::from_iter(dummies.iter().map(|dummy| {
                (&dummy.name, [dummy.is_optional, dummy.has_other_type, dummy.is_changed, dummy.is_reshaped])
            }))
        });
        digest(&dummies)
    }

    /// Returns whether a procedure leaves a dummy argument unchanged.
    pub(crate) fn preserves_dummy(&self, procedure: usize, name: &str) -> bool {
        self.procedures[procedure].1.iter().flatten().any(|dummy| dummy.name == name && !dummy.is_changed)
    }

    /// Returns whether a call may change an argument. If `is_integer` is set, a callee of a generic name or binding is
    /// ignored if its dummy argument is not an integer.
    pub(crate) fn may_change(&self, argument: LinkedArgument<'_>, is_integer: bool) -> bool {
        let LinkedArgument { targets, position, keyword, argument_count: count } = argument;
        let is_changed_by_library = |name: &str| library_may_change(name, position, keyword.is_some());
        let may_be_procedure =
            |name: &str| targets.form != CalleeForm::ArrayOrFunction || library_procedure(name).is_some();
        if targets.form == CalleeForm::Indirect
            || targets.missing_names.iter().any(|name| may_be_procedure(name) && is_changed_by_library(name))
        {
            return true;
        }
        targets.procedures.iter().any(|&node| {
            let (procedure, Some(dummies)) = &self.procedures[node] else { return true };
            // The object of a binding takes the place of one dummy argument, unless the binding has NOPASS.
            let object_count = usize::from(targets.form != CalleeForm::Direct);
            let required_count = dummies.iter().filter(|dummy| !dummy.is_optional).count();
            if *procedure != targets.name && (required_count > count + object_count || dummies.len() < count) {
                return false;
            }
            // A call by a generic name or a binding has an explicit interface, so the types agree.
            let has_interface = *procedure != targets.name || targets.form == CalleeForm::Bound;
            receiving_dummies(dummies, keyword, position..=position + object_count)
                .any(|dummy| dummy.is_changed && !(is_integer && dummy.has_other_type && has_interface))
        })
    }
}
