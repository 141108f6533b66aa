//! The modes of runs. A *mode* is a kind of reals, together with true or forced comparisons.

use camfort_interpreter::inputs::{Comparisons, Reals, Scenario};

/// The kinds of reals and of comparisons, in the order in which runs use them. The last also reverses loops.
pub(super) const MODES: [(Reals, Comparisons); 12] = [
    (Reals::Positive, Comparisons::True),
    (Reals::Signed, Comparisons::True),
    (Reals::Ties, Comparisons::True),
    (Reals::Positive, Comparisons::Forced),
    (Reals::Sparse, Comparisons::True),
    (Reals::MixedMagnitudes, Comparisons::True),
    (Reals::NearConstants, Comparisons::True),
    (Reals::Signed, Comparisons::Forced),
    (Reals::Masks, Comparisons::True),
    (Reals::SmallLimits, Comparisons::True),
    (Reals::Outliers, Comparisons::True),
    (Reals::Positive, Comparisons::True),
];
/// The position in [`MODES`] of positive reals with forced comparisons.
pub(super) const FORCED_MODE: usize = 3;
/// The positions in [`MODES`] of the runs that look for inputs which confirm a forced run.
pub(super) const CONFIRMING_MODES: [usize; 16] = [0, 6, 0, 5, 0, 1, 6, 0, 2, 0, 5, 6, 0, 9, 10, 0];

/// Returns a scenario with the same sizes and switches, and with new reals. `mode` counts through [`MODES`] cyclically.
pub(super) fn with_mode(scenario: &Scenario, mode: usize, real_seed: u64) -> Scenario {
    let (reals, comparisons) = MODES[mode % MODES.len()];
    Scenario {
        real_seed,
        reals,
        comparisons,
        is_first_call: real_seed.is_multiple_of(2),
        reverses_concurrent_loops: (mode + 1).is_multiple_of(MODES.len()),
        ..scenario.clone()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_runs_that_confirm_a_forced_run_repeat_it_without_forcing() {
        let forced = with_mode(&Scenario { seed: 7, ..Scenario::default() }, FORCED_MODE, 1);
        assert_eq!(forced.comparisons, Comparisons::Forced);
        for mode in CONFIRMING_MODES {
            let scenario = with_mode(&forced, mode, 2);
            assert_eq!((scenario.seed, scenario.comparisons), (7, Comparisons::True));
        }
    }

    #[test]
    fn each_cycle_of_modes_reverses_concurrent_loops_once() {
        let reverses = |&mode: &usize| with_mode(&Scenario::default(), mode, 0).reverses_concurrent_loops;
        assert_eq!(Vec::from_iter((0..2 * MODES.len()).filter(reverses)), [MODES.len() - 1, 2 * MODES.len() - 1]);
    }
}
