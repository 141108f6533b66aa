//! Chooses the macro overrides that activate a file's preprocessor branches.

use std::cmp::Reverse;

use rustc_hash::{FxHashMap, FxHashSet};

use super::circuit::{CircuitSearch, Gate};
use super::model::{BranchModel, BranchScope};
use crate::configuration::{Configuration, MacroOverride};
use crate::limits;

/// Maximum number of gates that are evaluated for one search in a file's circuit.
pub(super) const MAX_SEARCH_STEPS: usize = 100_000_000;

impl BranchModel {
    /// Returns at most `max_configurations` preprocessor configurations to analyse in addition to the primary
    /// configuration. Each configuration activates as many lines as possible that are inactive in the primary
    /// configuration and in the earlier results. No configuration reaches an `#error` that can be avoided.
    pub fn additional_configurations(&self, scope: BranchScope, max_configurations: usize) -> Vec<Configuration> {
        let mut remaining_goals = self.goals(scope);
        let (mut search, constraints) = self.start_search(&remaining_goals);
        remaining_goals.retain(|&goal| !search.holds(goal));
        let mut configurations = Vec::new();
        while !remaining_goals.is_empty()
            && !limits::reached!(max_configurations, configurations.len() == max_configurations)
        {
            search.restart(&[]);
            let mut is_started = false;
            remaining_goals.retain(|&goal| {
                if limits::exceeds!(search.steps, MAX_SEARCH_STEPS) {
                    return false;
                }
                if is_started {
                    return !search.require(&[goal]);
                }
                // If the first goal fails, no configuration reaches it.
                is_started = search.require(&[&constraints[..], &[goal]].concat());
                false
            });
            remaining_goals.retain(|&goal| !search.holds(goal));
            if is_started {
                configurations.push(self.configuration(&search));
            }
        }
        configurations
    }

    /// Returns the macros on which the code or the declarations of the file may depend.
    pub fn controlling_macros(&self) -> FxHashSet<String> {
        let search = CircuitSearch::new(&self.circuit, &self.goals(BranchScope::Declarations));
        self.inputs
            .iter()
            .filter(|(input, _)| search.depends_on(*input))
            .map(|(_, macro_override)| macro_override.name.clone())
            .collect()
    }

    /// Returns the distinct conditions under which the lines in `scope` are compiled. The conditions that guard the
    /// most lines of code come first.
    pub(super) fn goals(&self, scope: BranchScope) -> Vec<Gate> {
        let mut weights: FxHashMap<Gate, usize> = FxHashMap::default();
        for run in self.runs.iter().filter(|run| run.scope <= scope) {
            *weights.entry(run.is_active).or_default() += run.code_lines;
        }
        let mut goals: Vec<Gate> = weights.keys().copied().collect();
        goals.sort_by_key(|goal| (Reverse(weights[goal]), *goal));
        goals
    }

    /// Returns a circuit search that starts with no macro overridden, and the gates that must stay true to avoid
    /// `#error` lines. An `#error` that cannot be avoided has no gate.
    pub(super) fn start_search(&self, goals: &[Gate]) -> (CircuitSearch<'_>, Vec<Gate>) {
        let mut search = CircuitSearch::new(&self.circuit, &[goals, &self.errors].concat());
        let (mut constraints, violations): (Vec<Gate>, Vec<Gate>) =
            self.errors.iter().map(|&error| !error).partition(|&constraint| search.holds(constraint));
        search.require(&constraints);
        for constraint in violations {
            if !limits::exceeds!(search.steps, MAX_SEARCH_STEPS) && search.require(&[constraint]) {
                constraints.push(constraint);
            }
        }
        search.restart(&[]);
        (search, constraints)
    }

    /// Returns the configuration in which the inputs have their current values in a search.
    pub(super) fn configuration(&self, search: &CircuitSearch<'_>) -> Configuration {
        let true_inputs = self.inputs.iter().filter(|(gate, _)| search.holds(*gate));
        let mut overrides: Vec<MacroOverride> = true_inputs.map(|(_, macro_override)| macro_override.clone()).collect();
        overrides.dedup_by(|duplicate, first| duplicate.name == first.name);
        Configuration { overrides, has_openmp: false }
    }
}
