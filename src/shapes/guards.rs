//! A022: subscripts that are within bounds only if .AND. or .OR. skips an operand.

use camfort_math::symbolic::Condition;

use super::collect::ObligationCollector;
use super::reasons::Mitigation;
use super::rules;
use crate::forward::{Anomaly, Point, Subject};

impl ObligationCollector {
    /// Checks whether an operand of `.and.` or `.or.` stays within array bounds only under short-circuit evaluation.
    /// The operand's obligations start at index `first`. `guards` holds, for each earlier operand, the condition under
    /// which that operand does not decide the result.
    pub(super) fn check_short_circuit(&mut self, point: &Point<'_, '_>, first: usize, guards: &[Condition]) {
        let enclosing_guard = self.guard();
        for obligation in
            self.obligations.obligations[first..].iter().filter(|obligation| obligation.regions.is_empty())
        {
            let Subject::Subscript(subscript) = &obligation.subject else { continue };
            let is_operand_specific =
                |conjunct: &&Condition| !guards.iter().any(|guard| guard.conjuncts().contains(conjunct));
            let specific_parts = obligation.guard.conjuncts().iter().filter(is_operand_specific);
            // An empty section or substring has no bounds to respect.
            let operand_guard = Condition::all(specific_parts.chain([&subscript.is_not_empty]).cloned());
            let is_related =
                |guard: &&Condition| guard.any_variable(&mut |variable| obligation.condition.mentions(variable));
            for guard in guards.iter().filter(is_related) {
                let bounds = subscript.bounds_text(&point.unit.store.variables);
                self.obligations.anomalies.push(Anomaly {
                    rule: &rules::RELIES_ON_SHORT_CIRCUIT,
                    span: obligation.span,
                    guard: Condition::all([enclosing_guard.clone(), operand_guard.clone(), guard.not()]),
                    harmless_if: obligation.condition.clone(),
                    subjects: vec![subscript.array.clone()],
                    mitigation: (obligation.rule == &rules::SUBSTRING_OUT_OF_BOUNDS).then_some(Mitigation::StringScan),
                    doubt: None,
                    message: format!(
                        "'{}' is outside the bounds {bounds} when its guard fails, but may still be evaluated",
                        subscript.reference
                    ),
                });
            }
        }
    }
}
