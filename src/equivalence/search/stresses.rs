//! Repeats a run under unusual conditions.

use camfort_interpreter::inputs::{InputId, Scenario, Stress};
use camfort_interpreter::parallel::FlawKind;
use camfort_project::workspace::Side::New;
use camfort_source::join_with_and;
use camfort_source::limits::Cutoff;

use super::Search;
use crate::cause::Cause;
use crate::evidence::flaws::new_flaws;
use crate::obstacle::Obstacle;
use crate::runs::differences::{Difference, compare_runs, fault, have_other_scalars};

/// Each further variable is empty in only one run, in which its value is 0.
const MAX_EMPTY_RUNS: Cutoff = Cutoff::new(3, "axes that get a run with each kind of empty range");
const POSITIVE_SIZES: &str =
    "if the sizes are always positive, state that under `[guard] assume` in camfort.toml, as in \"nx > 0\"";

impl Search<'_> {
    /// Repeats a run under conditions that the program may never meet. A difference then proves nothing either way.
    pub(super) fn test_stresses(&mut self, scenario: &Scenario) {
        let inputs = &self.runner.inputs;
        let mut stresses = Vec::from_iter(MAX_EMPTY_RUNS.take(inputs.empty_loops(0)));
        stresses.extend(inputs.has_plain_values().then_some(Stress::LargeValues));
        // Earlier statements may give an excerpt a negative bound, or equal subscripts, as `j = max(i - 1, 1)` does.
        if self.runner.excerpt.is_some() {
            stresses.extend(MAX_EMPTY_RUNS.take(inputs.empty_loops(-1)).chain([Stress::EqualSubscripts]));
        }
        for stress in stresses {
            if self.is_confirmed() {
                return;
            }
            let scenario = self.in_mode(scenario, 0);
            self.test_stress(scenario, stress);
        }
    }

    pub(super) fn test_stress(&mut self, scenario: Scenario, stress: Stress) {
        if self.is_settled() {
            return;
        }
        let mut scenario = Scenario { stress: Some(stress), ..scenario };
        let Some(runs) = self.runner.optional_runs(&mut scenario) else { return };
        let comparison = compare_runs(runs.each_ref());
        let fails = fault(&runs[New]).is_some();
        let has_other_results = fails || comparison.has_exact_difference();
        let at_limits = limits_clause(&scenario.limits);
        let (differs, condition) = match stress {
            // Code that peels off the first level assumes that there is one, as the programs that run it do.
            Stress::EmptyLoop(..) => (!fails && have_other_scalars(runs.each_ref()), "a loop is empty"),
            // `real(n)` equals `dble(n)` only below 2**24. A known difference in rounding needs no second report.
            Stress::LargeValues => {
                let is_rounded_anew = self.findings.is_empty() && !comparison.differences.is_empty();
                (has_other_results || is_rounded_anew, "integers are very large or strings are long")
            }
            Stress::EqualSubscripts => (has_other_results, "two subscripts are equal"),
            Stress::AllAtLimits | Stress::SomeAtLimits => (has_other_results, &*at_limits),
        };
        if differs {
            self.runner.obstacle =
                Some(Obstacle::new(Cause::UnusualInputs, format!("the versions differ if {condition}")));
        }
    }

    /// Repeats a run of changed directives with one inner loop empty whose bound comes from a field, as in a column
    /// over land. That loop may then fail to set a private variable.
    pub(super) fn test_empty_columns(&mut self, scenario: &Scenario) {
        let inputs = &self.runner.inputs;
        let is_column = |stress: &Stress| matches!(*stress, Stress::EmptyLoop(axis, _) if inputs.is_element(axis));
        for stress in Vec::from_iter(MAX_EMPTY_RUNS.take(inputs.empty_loops(0).filter(is_column))) {
            let mut scenario = Scenario { stress: Some(stress), ..self.in_mode(scenario, 0) };
            let Some(mut runs) = self.runner.optional_runs(&mut scenario) else { continue };
            let flaws = &mut runs[New].parallel.flaws;
            flaws.retain(|flaw| flaw.kind == FlawKind::UnsetCopy);
            flaws.iter_mut().for_each(|flaw| flaw.doubt = Some("only if an inner loop is empty"));
            let (_, obstacle) = new_flaws(&self.runner, &runs);
            self.runner.obstacle = self.runner.obstacle.take().or(obstacle);
        }
    }

    /// Repeats a run with one size 0 at a time and with all of them, so that a first level that was peeled off does not
    /// exist. Then makes one size negative at a time, so that `size(a)` differs from the `n` of `a(n)`.
    pub(super) fn test_degenerate_sizes(&mut self, scenario: &Scenario) {
        let sizes = self.runner.inputs.variable_sizes();
        let first_sizes = Vec::from_iter(MAX_EMPTY_RUNS.take(&sizes).copied());
        let mut further_sizes = sizes[first_sizes.len()..].to_vec();
        further_sizes.retain(|&size| !self.runner.inputs.is_element(size));
        let one_size = |sizes: &[InputId], value| Vec::from_iter(sizes.iter().map(|&size| vec![(size, value)]));
        let empty = (sizes.len() > 1).then(|| sizes.iter().map(|&size| (size, 0)).collect());
        let first_runs = one_size(&first_sizes, 0).into_iter().chain(empty).chain(one_size(&first_sizes, -1));
        for values in first_runs.chain(one_size(&further_sizes, 0)) {
            if self.is_settled() || self.is_confirmed() {
                return;
            }
            let mut scenario = self.in_mode(scenario, 0);
            let is_negative = values.iter().any(|&(size, value)| value < 0 && self.runner.inputs.is_extent(size));
            // With `lo = 2`, the size of `a(lo:hi)` would be negative for `hi = 0`.
            scenario.pinned.extend(self.runner.inputs.variable_lower_bounds().map(|bound| (bound, 1)));
            scenario.pinned.extend(values);
            // The known constraints come from statements that may not run now.
            let inputs = self.runner.inputs.clone();
            self.runner.inputs.forget_constraints();
            let runs = self.runner.optional_runs(&mut scenario);
            self.runner.inputs = inputs;

            let Some(runs) = runs else { continue };
            let is_value =
                |found: &Difference<'_>| matches!(found, Difference::Value(_, new) if !new.element.is_property);
            let differs = fault(&runs[New]).is_some() || compare_runs(runs.each_ref()).differences.iter().any(is_value);
            if differs && is_negative {
                self.needs_valid_sizes = true;
            } else if differs {
                let obstacle = Obstacle::new(Cause::UnusualInputs, "the versions differ if a range is empty");
                self.runner.obstacle = Some(obstacle.with_help(POSITIVE_SIZES));
            }
        }
    }
}

fn limits_clause(limits: &[(String, f64)]) -> String {
    let clause = |(name, value): &(String, f64)| match value.abs() {
        f64::MAX => format!("'{name}' is {}huge({name})", if *value < 0.0 { "-" } else { "" }),
        f64::MIN_POSITIVE => format!("'{name}' is tiny({name})"),
        _ => format!("'{name}' is {value:?}"),
    };
    join_with_and(limits.iter().map(clause).collect())
}
