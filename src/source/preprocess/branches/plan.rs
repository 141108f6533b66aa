//! Chooses the macro overrides that activate a file's preprocessor branches.

use std::cmp::Reverse;
use std::path::Path;

use rustc_hash::{FxHashMap, FxHashSet};

use super::circuit::{CircuitSearch, Gate};
use super::model::{BranchModel, BranchScope, GuardedLines};
use crate::configuration::{Configuration, MacroOverride};
use crate::limits;

/// Maximum number of gates that are evaluated for one search in a file's circuit.
const MAX_SEARCH_STEPS: usize = 100_000_000;
/// Maximum number of macro combinations that are proposed as the cause of one finding.
const MAX_NAMED_COMBINATIONS: usize = 6;

impl BranchModel {
    /// Returns at most `max_configurations` preprocessor configurations to analyse in addition to the primary
    /// configuration. Each configuration activates as many lines as possible that are inactive in the primary
    /// configuration and in the earlier results. No configuration reaches an `#error` that can be avoided.
    pub fn further_configurations(&self, scope: BranchScope, max_configurations: usize) -> Vec<Configuration> {
        let mut unseen = self.goals(scope);
        let (mut search, constraints) = self.search(&unseen);
        unseen.retain(|&goal| !search.holds(goal));
        let mut configurations = Vec::new();
        while !unseen.is_empty() && !limits::reached!(max_configurations, configurations.len() == max_configurations) {
            search.restart(&[]);
            let mut is_started = false;
            unseen.retain(|&goal| {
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
            unseen.retain(|&goal| !search.holds(goal));
            if is_started {
                let set: Vec<Gate> =
                    self.inputs.iter().map(|(gate, _)| *gate).filter(|&one| search.holds(one)).collect();
                configurations.push(self.configuration(&set));
            }
        }
        configurations
    }

    /// Returns the subsets of a configuration's macro overrides that may cause a finding, the likeliest first.
    ///
    /// Each subset is a minimal set of overrides that activates one `#if` branch, so the file itself *names* that
    /// combination. `places` lists the files and lines that the finding refers to. The first entry is the finding's own
    /// location, which every subset activates.
    pub fn named_combinations(&self, configuration: &Configuration, places: &[(&Path, u32)]) -> Vec<Configuration> {
        let distance = |run: &GuardedLines, &(path, line): &(&Path, u32)| {
            let distance = run.lines.start().saturating_sub(line).max(line.saturating_sub(*run.lines.end()));
            if self.paths[run.text] == path { distance } else { u32::MAX }
        };
        let (mut search, constraints) = self.search(&self.goals(BranchScope::Declarations));
        let inputs = self.inputs.iter().filter(|(_, one)| configuration.overrides.contains(one));
        let inputs: Vec<Gate> = inputs.map(|(gate, _)| *gate).collect();
        search.restart(&inputs);
        let mut active: Vec<&GuardedLines> = self.runs.iter().filter(|run| search.holds(run.is_active)).collect();
        let own = places.first().and_then(|place| active.iter().find(|run| distance(run, place) == 0));
        let own = own.map_or(Gate::TRUE, |run| run.is_active);
        active.sort_by_cached_key(|run| (places.iter().map(|place| distance(run, place)).min(), run.scope));
        let (mut combinations, mut seen) = (Vec::new(), FxHashSet::default());
        for branch in [own].into_iter().chain(active.iter().map(|run| run.is_active)).filter(|&gate| seen.insert(gate))
        {
            let needed = minimal_inputs(&mut search, &inputs, &[&constraints[..], &[branch]].concat());
            let combination = self.configuration(&needed);
            if search.holds(own) && !combination.is_primary() && !combinations.contains(&combination) {
                combinations.push(combination);
            }
            if combinations.len() == MAX_NAMED_COMBINATIONS || limits::exceeds!(search.steps, MAX_SEARCH_STEPS) {
                break;
            }
        }
        combinations
    }

    /// Returns the macros on which the code or the declarations of the file may depend.
    pub fn switches(&self) -> FxHashSet<String> {
        let search = CircuitSearch::new(&self.circuit, &self.goals(BranchScope::Declarations));
        self.inputs.iter().filter(|(input, _)| search.depends_on(*input)).map(|(_, one)| one.name.clone()).collect()
    }

    /// Returns the distinct conditions under which the lines in `scope` are compiled. The conditions that guard the
    /// most lines of code come first.
    fn goals(&self, scope: BranchScope) -> Vec<Gate> {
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
    fn search(&self, goals: &[Gate]) -> (CircuitSearch<'_>, Vec<Gate>) {
        let mut search = CircuitSearch::new(&self.circuit, &[goals, &self.errors].concat());
        let (mut constraints, violated): (Vec<Gate>, Vec<Gate>) =
            self.errors.iter().map(|&error| !error).partition(|&constraint| search.holds(constraint));
        search.require(&constraints);
        for constraint in violated {
            if !limits::exceeds!(search.steps, MAX_SEARCH_STEPS) && search.require(&[constraint]) {
                constraints.push(constraint);
            }
        }
        search.restart(&[]);
        (search, constraints)
    }

    fn configuration(&self, inputs: &[Gate]) -> Configuration {
        let set = self.inputs.iter().filter(|(gate, _)| inputs.contains(gate));
        let mut overrides: Vec<MacroOverride> = set.map(|(_, one)| one.clone()).collect();
        overrides.dedup_by(|later, first| later.name == first.name);
        Configuration { overrides, has_openmp: false }
    }
}

/// Returns a subset of the inputs that keeps the gates true and from which no single input can be removed. The search
/// ends with exactly that subset set to true.
fn minimal_inputs(search: &mut CircuitSearch<'_>, inputs: &[Gate], gates: &[Gate]) -> Vec<Gate> {
    let mut needed = inputs.to_vec();
    for index in (0..inputs.len()).rev() {
        let input = needed.remove(index);
        search.restart(&needed);
        if !gates.iter().all(|&gate| search.holds(gate)) {
            needed.insert(index, input);
        }
    }
    search.restart(&needed);
    needed
}
