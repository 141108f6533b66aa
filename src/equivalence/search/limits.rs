//! Repeats a run of an excerpt with the constants that earlier statements may have left in its variables, such as
//! `huge(x)` or the zero of `max(x, 0.)`.

use std::cell::{Cell, OnceCell};

use camfort_interpreter::inputs::{Scenario, Stress};
use camfort_interpreter::program::File;
use camfort_project::workspace::Side::New;
use camfort_source::limits::Cutoff;
use rustc_hash::FxHashSet;

use super::Search;
use crate::cause::Cause;
use crate::changes::origins::{Origins, Reach, is_extreme};
use crate::changes::structure::running_units;
use crate::obstacle::Obstacle;
use crate::runs::reached_callees;

const MAX_LIMITS: Cutoff = Cutoff::new(40, "constants that may reach an excerpt");
const MAX_PAIRED_LIMITS: Cutoff = Cutoff::new(6, "constants that are tried in pairs");

/// What all excerpts of a procedure share.
#[derive(Default)]
pub(super) struct SharedWork<'p> {
    origins: OnceCell<Origins<'p>>,
    /// The steps of the statements that were compared by themselves.
    pub(super) steps_alone: Cell<u64>,
}

impl<'p> Search<'p> {
    /// Tries each limit, each pair of the most extreme ones, and all at once.
    pub(super) fn test_limits(&mut self, shared: &SharedWork<'p>) {
        let Some([_, excerpt]) = &self.runner.excerpt else { return };
        if self.runner.variant.changes_only_directives() {
            return;
        }
        let start = self.runner.variant.units[New].file.site(excerpt.statements.start);
        let Some(limits) = shared.origins.get_or_init(|| self.origins()).limits(&excerpt.statements) else {
            let reason = "an operand may be NaN or infinite, which no run tries";
            self.runner.obstacle = Some(Obstacle::new(Cause::UnusualInputs, reason).at(New, start));
            return;
        };

        let mut choices = Vec::from_iter(MAX_LIMITS.take(&limits).map(|limit| vec![limit.clone()]));
        for (index, first) in MAX_PAIRED_LIMITS.take(&limits).enumerate() {
            let others = limits[..index].iter().filter(|second| second.0 != first.0);
            choices.extend(others.map(|second| vec![second.clone(), first.clone()]));
        }
        choices.extend((limits.len() > 2).then_some(limits));

        let Some((_, best)) = self.scenarios.first().cloned() else { return };
        for limits in choices {
            // The other operands are positive, and then of either sign.
            for (mode, stress) in [(0, Stress::AllAtLimits), (1, Stress::SomeAtLimits)] {
                let is_huge_or_tiny = matches!(limits[..], [(_, value)] if value != 0.0 && is_extreme(value));
                if is_huge_or_tiny || !self.runner.is_spent() {
                    let scenario = Scenario { limits: limits.clone(), ..self.in_mode(&best, mode) };
                    self.test_stress(scenario, stress);
                }
            }
        }
        self.runner.obstacle = self.runner.obstacle.take().map(|obstacle| obstacle.at(New, start));
    }

    fn origins(&self) -> Origins<'p> {
        let mut units = running_units(self.runner.variant.units[New]);
        let statements = units.iter().flat_map(|unit| unit.statements().iter().map(|&id| (unit.file, id)));
        let callees = Vec::from_iter(reached_callees(self.runner.program(New), statements.collect()));
        units.extend(callees);
        // Any other procedure may have left such a value in a shared variable.
        let known = FxHashSet::from_iter(units.iter().map(|unit| unit.key()));
        let files = self.runner.program(New).files_with_word("huge");
        units.extend(files.flat_map(File::units).filter(|unit| !known.contains(&unit.key())));
        Origins::new(self.runner.variant, Reach::Units(units))
    }
}
