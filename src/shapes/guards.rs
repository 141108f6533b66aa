//! A022: subscripts that are within bounds only if .AND. or .OR. skips an operand.

use camfort_math::symbolic::Condition;

use super::collect::DemandCollector;
use super::reasons::Mitigation;
use super::rules;
use crate::forward::{Anomaly, Point, Subject};

impl DemandCollector {
    /// Checks whether an operand of `.and.` or `.or.` stays within array bounds only under short-circuit evaluation.
    /// The operand's obligations start at index `first`. `guards` holds, for each earlier operand, the condition under
    /// which that operand does not decide the result.
    pub(super) fn short_circuits(&mut self, point: &Point<'_, '_>, first: usize, guards: &[Condition]) {
        let outer = self.guard();
        for demand in self.found.demands[first..].iter().filter(|demand| demand.regions.is_empty()) {
            let Subject::Subscript(subscript) = &demand.subject else { continue };
            let is_own = |part: &&Condition| !guards.iter().any(|guard| guard.conjuncts().contains(part));
            // An empty section or substring has no bounds to respect.
            let own = Condition::all(
                demand.guard.conjuncts().iter().filter(is_own).chain([&subscript.is_not_empty]).cloned(),
            );
            for guard in guards.iter().filter(|guard| guard.any_place(&mut |place| demand.condition.mentions(place))) {
                let places = &point.unit.store.places;
                let upper = subscript.upper.as_ref().map_or("*".to_owned(), |upper| places.text(upper));
                self.found.oddities.push(Anomaly {
                    rule: &rules::RELIES_ON_SHORT_CIRCUIT,
                    span: demand.span,
                    guard: Condition::all([outer.clone(), own.clone(), guard.not()]),
                    meant: demand.condition.clone(),
                    subjects: vec![subscript.array.clone()],
                    mitigation: (demand.rule == &rules::SUBSTRING_OUT_OF_BOUNDS).then_some(Mitigation::StringScan),
                    message: format!(
                        "'{}' is outside the bounds {}:{upper} when its guard fails, but may still be evaluated",
                        subscript.reference,
                        places.text(&subscript.lower)
                    ),
                });
            }
        }
    }
}
