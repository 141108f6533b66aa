//! Repeats a run that has shown a difference, with the sizes and bounds that the program may really have.

use camfort_interpreter::inputs::{InputId, Scenario};
use camfort_interpreter::value::Data;
use camfort_interpreter::{Execution, Label};
use camfort_project::workspace::Side::{self, New};
use camfort_source::join_with_and;
use camfort_source::limits::Threshold;
use camfort_syntax::visit::Access;
use rustc_hash::{FxHashMap, FxHashSet};

use super::Search;
use crate::cause::Cause;
use crate::changes::mentions::variable_mentions;
use crate::changes::origins::{OnlyValue, Origins, Reach, Variable};
use crate::obstacle::{Obstacle, guessed_bounds};
use crate::runs::differences::{compare_runs, fault};

/// The greatest size that a run takes over from the set-up. Greater ones are only made equal.
const MAX_TRUE_SIZE: Threshold<i64> = 16;

/// What the runs of a scenario had to invent.
#[derive(Default)]
pub(super) struct Guesses<'p> {
    /// An array whose bounds were guessed, preferably one that a changed statement names.
    array: Option<Label>,
    /// For each guessed lower bound, the greatest value that suits one of the versions.
    lower_bounds: FxHashMap<InputId, i64>,
    /// The integer scalars that other procedures give their values, each with its invented one.
    integers: Vec<(InputId, i64, Variable<'p>)>,
}

impl<'p> Search<'p> {
    pub(super) fn guesses(&self, runs: &[Execution; 2]) -> Guesses<'p> {
        let mut guesses = Guesses::default();
        if self.differing_runs == 0 {
            return guesses;
        }
        let words = self.runner.variant.changed_words();
        let names = runs.iter().flat_map(|run| &run.guessed_bounds).map(|(name, _)| name);
        guesses.array = names.min_by_key(|name| !words.iter().any(|words| words.contains(name.last_name()))).cloned();

        let mut seen = FxHashSet::default();
        for run in runs {
            let elements = || {
                run.inputs.iter().map(|input| &input.element).chain(run.outputs.iter().map(|output| &output.element))
            };
            for (array, dimension, bound) in &run.guessed_lower_bounds {
                let subscripts = elements().filter(|element| element.variable == *array);
                if let Some(&least) = subscripts.filter_map(|element| element.subscripts.get(*dimension)).min() {
                    let known = guesses.lower_bounds.entry(*bound).or_insert(least);
                    *known = least.max(*known);
                }
            }
            for input in run.inputs.iter().filter(|input| input.element.subscripts.is_empty()) {
                if let (Some(id), Data::Integer(integer, _)) = (input.id, &input.data)
                    && seen.insert(id)
                {
                    guesses
                        .integers
                        .extend(self.runner.variable_of(run, input).map(|variable| (id, integer.value, variable)));
                }
            }
        }
        guesses
    }

    /// Objects to the differences in a scenario if they vanish with other sizes that the program may have.
    pub(super) fn objection_to_sizes(&mut self, scenario: &Scenario, guesses: &Guesses<'p>) -> Option<Obstacle> {
        let true_sizes = self.with_true_sizes(scenario);
        let mut tight = Scenario { has_tight_bounds: true, ..scenario.clone() };
        // Tight bounds do not shrink an array to fit an empty loop.
        tight.pinned.retain(|&input, value| *value > 2 || !self.runner.inputs.is_size(input));
        let mut tighter = tight.clone();
        tighter.pinned.extend(&guesses.lower_bounds);
        if let Some(array) = &guesses.array {
            let has_higher_bound = guesses.lower_bounds.values().any(|&bound| bound > 1);
            let scenarios = [tight].into_iter().chain(has_higher_bound.then(|| tighter.clone()));
            if scenarios.into_iter().any(|scenario| self.try_agreement(scenario) == Some(true)) {
                return Some(guessed_bounds(array));
            }
        }

        let (values, clauses) = self.set_up_values(guesses);
        for mut scenario in [scenario.clone(), tighter].into_iter().filter(|_| !clauses.is_empty()) {
            scenario.pinned.extend(&values);
            if self.try_agreement(scenario) == Some(true) {
                let reason =
                    format!("the versions differ unless {}, as the set-up seems to ensure", join_with_and(clauses));
                let help = "check that, and state it under `[guard] assume` in camfort.toml";
                return Some(Obstacle::new(Cause::InventedValue, reason).with_help(help));
            }
        }

        for (size, with_true_size) in true_sizes {
            let is_named = self.runner.environments[New].changes.one_sided_words.contains(&*self.constants[&size]);
            let agrees = self.try_agreement(Scenario { reals: scenario.reals, ..with_true_size });
            // If the true size is too large to run, the edit may still rely on the value of a constant that it names.
            if agrees.unwrap_or(is_named) {
                let reason = "the versions differ with reduced sizes, which no run with the true sizes confirmed";
                return Some(Obstacle::new(Cause::Shortcut, reason));
            }
        }
        None
    }

    /// Returns the values of the integers that the set-up fixes or makes equal, and the relations among these that the
    /// invented values break.
    fn set_up_values(&self, guesses: &Guesses<'p>) -> (FxHashMap<InputId, i64>, Vec<String>) {
        let (mut values, mut clauses) = (FxHashMap::default(), Vec::new());
        // The search reads many files, and an edit that keeps its integers cannot rely on their values.
        if !self.exchanges_integer() {
            return (values, clauses);
        }
        let origins = Origins::new(self.runner.variant, Reach::Program);
        let mut firsts: FxHashMap<OnlyValue, (InputId, i64, &str)> = FxHashMap::default();
        for (id, invented, variable) in &guesses.integers {
            let name = variable.id.name();
            match origins.only_value(variable) {
                OnlyValue::Integer(value) if value <= MAX_TRUE_SIZE || !self.runner.inputs.is_size(*id) => {
                    values.insert(*id, value);
                    clauses.extend((value != *invented).then(|| format!("{name} == {value}")));
                }
                only_value => {
                    let &mut (first, value, first_name) = firsts.entry(only_value).or_insert((*id, *invented, name));
                    // The same component of another object is no copy.
                    if first_name != name {
                        values.extend([(first, value), (*id, value)]);
                        clauses.extend((value != *invented).then(|| format!("{first_name} == {name}")));
                    }
                }
            }
        }
        (values, clauses)
    }

    /// Returns whether the changed statements of only one version read some integer scalar.
    fn exchanges_integer(&self) -> bool {
        let variant = &self.runner.variant;
        let words = &self.runner.environments[New].changes.one_sided_words;
        Side::enumerate(variant.units).any(|(side, unit)| {
            variant.changed_ids(side).any(|id| {
                variable_mentions(unit, &(id..id + 1)).iter().any(|mention| {
                    let (file, reference) = (unit.file, mention.reference);
                    mention.access != Access::DoVariable
                        && reference
                            .parts
                            .last()
                            .is_some_and(|last| last.lists.is_empty() && words.contains(file.text(last.name.name)))
                        && file.names.type_of(&file.tree, id, reference).is_some_and(|type_| type_.is_integer())
                })
            })
        })
    }

    /// Runs a scenario, and returns whether the versions agree up to rounding. Returns `None` if it has no valid run.
    fn try_agreement(&mut self, mut scenario: Scenario) -> Option<bool> {
        let runs = self.runner.optional_runs(&mut scenario)?;
        Some(fault(&runs[New]).is_none() && !compare_runs(runs.each_ref()).has_exact_difference())
    }
}
