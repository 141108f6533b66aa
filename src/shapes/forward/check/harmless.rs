//! Recognises failures that are probably harmless.

use camfort_math::symbolic::{Condition, constant, variable_term};

use super::checker::ObligationChecker;
use super::verdict::{CheckedStatement, Verdict};
use crate::forward::obligation::{Obligation, Subject, Tolerance};
use crate::forward::store::CalleeStops;

impl ObligationChecker<'_> {
    /// Returns whether a callee certainly accesses elements of a dummy array that lie beyond the end of the actual
    /// argument.
    pub fn exceeds_tolerance(&mut self, statement: &CheckedStatement, obligation: &Obligation) -> bool {
        let Some(Tolerance::UnusedSurplus(fit_condition)) = &obligation.tolerance else { return false };
        let guarded_path = Condition::all([statement.path_condition.clone(), obligation.guard.clone()]);
        let loops = [statement.enclosing_loops.as_slice(), &obligation.regions].concat();
        let instances = self.store.instances(&loops, &guarded_path, fit_condition, CalleeStops::Possible);
        let conditions = instances.into_iter().map(|instance| instance.condition);
        let context = self.store.relevant_conjuncts(&guarded_path, std::slice::from_ref(fit_condition));
        self.is_impossible(conditions.chain([context, fit_condition.clone()]))
    }

    /// If the verdict blames an obligation whose violation may be harmless, blames a harmful obligation of the same
    /// statement instead, if there is one.
    pub(super) fn blame_harmful(&mut self, statement: &mut CheckedStatement) {
        let Verdict::Fails(blamed_index, _) = statement.verdict else { return };
        if statement.obligations[blamed_index].tolerance.is_none() {
            return;
        }
        let mut indices = statement.unproved.iter().copied();
        let harmful_index = indices.find(|&index| self.exceeds_tolerance(statement, &statement.obligations[index]));
        if let Some(index) = harmful_index.filter(|&index| index != blamed_index) {
            statement.verdict = Verdict::Fails(index, None);
        }
    }

    /// Returns whether a verdict assumes that a loop in a callee runs, although the loop would run only if a size were
    /// zero or negative. For example, `do k = have + 1, want` is meant to be empty in a call that passes 1 for `want`.
    pub(super) fn rests_on_empty_loop(&mut self, statement: &CheckedStatement) -> bool {
        statement.blamed_obligations().any(|obligation| {
            matches!(obligation.subject, Subject::Callee { .. })
                && self.needs_size_below_one(&statement.path_condition, &obligation.guard)
        })
    }

    fn needs_size_below_one(&mut self, path_condition: &Condition, guard: &Condition) -> bool {
        let sizes = self.store.tested_integers(guard);
        if sizes.is_empty() {
            return false;
        }
        let lower_bounds = sizes.into_iter().filter_map(|size| Condition::at_most(&constant(1), &variable_term(size)));
        let conjuncts = self.store.relevant_conjuncts(path_condition, std::slice::from_ref(guard));
        let context = Condition::all(lower_bounds.chain([conjuncts]));
        let with_guard = self.with_background([context.clone(), guard.clone()], false);
        let without_guard = self.with_background([context], false);
        self.solver.is_impossible(&with_guard) && !self.solver.is_impossible(&without_guard)
    }
}
