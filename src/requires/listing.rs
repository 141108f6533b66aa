//! Selects the requirements that a run prints.

use rustc_hash::FxHashSet;

use super::actionable::GlobalInputs;
use super::analysis::RequiresOutcome;
use super::counts::RequirementCounts;
use super::entry::{ProcedureRequirements, RequirementsEntry};
use crate::backward::{Requirement, SourceLocation};

/// A failure point, with the chain of calls that leads from one procedure to that point.
type FailurePath<'p> = (&'p SourceLocation, &'p [SourceLocation]);

/// The options that select the printed requirements.
#[derive(Clone, Debug)]
pub struct RequirementSelection {
    /// The lower-case name of the only procedure to list.
    pub entry: Option<String>,
    /// Whether procedures that have a caller in their own file are listed in full, like procedures without such a
    /// caller.
    pub lists_inner_procedures: bool,
    /// Whether to list also the requirements that no caller or user can act on, and the failure points whose
    /// condition could not be computed.
    pub lists_all: bool,
}

impl RequirementSelection {
    /// Returns the entries for the procedures of a file, and the counts of their printed and omitted requirements.
    pub fn entries<'p>(&self, outcome: &'p RequiresOutcome) -> (Vec<RequirementsEntry<'p>>, RequirementCounts) {
        let inputs = &*outcome.inputs;
        let passed_on = covered_by_callers(&outcome.procedures, inputs);
        let is_wanted =
            |procedure: &&ProcedureRequirements| self.entry.as_ref().is_none_or(|entry| *entry == procedure.name);
        let (mut entries, mut counts) = (Vec::new(), RequirementCounts::default());
        for procedure in outcome.procedures.iter().filter(is_wanted) {
            let is_listed = self.entry.is_some() || self.lists_inner_procedures || procedure.is_outermost;
            let mut requirements = Vec::new();
            for requirement in &procedure.requirements {
                let Requirement { condition, location, call_chain, .. } = requirement;
                let is_actionable = inputs.is_actionable(condition);
                // A check of a namelist concerns the user, even if it becomes approximate in the callers.
                let is_uncovered_namelist_check = || {
                    is_actionable
                        && inputs.uses_namelist(condition)
                        && !passed_on.contains(&(location, call_chain.as_slice()))
                };
                if !is_listed && !is_uncovered_namelist_check() {
                    continue;
                }
                if is_actionable || self.lists_all {
                    counts.shown.add_requirement(requirement);
                    requirements.push(requirement);
                } else {
                    counts.omitted.add_requirement(requirement);
                }
            }
            let mut undecided_failures = procedure.undecided.as_slice();
            if self.lists_all {
                counts.shown.undecided += undecided_failures.len();
            } else {
                counts.omitted.undecided += std::mem::take(&mut undecided_failures).len();
            }
            entries.push(RequirementsEntry { procedure, inputs, requirements, undecided: undecided_failures });
        }
        (entries, counts)
    }
}

/// Returns the failure points, each with its chain of calls, that an actionable requirement of a caller already covers.
fn covered_by_callers<'p>(
    procedures: &'p [ProcedureRequirements],
    inputs: &GlobalInputs,
) -> FxHashSet<FailurePath<'p>> {
    let mut paths = FxHashSet::default();
    let requirements = procedures.iter().flat_map(|procedure| &procedure.requirements);
    for Requirement { condition, location, call_chain, .. } in requirements {
        if inputs.is_actionable(condition) {
            paths.extend((1..=call_chain.len()).map(|calls| (location, &call_chain[calls..])));
        }
    }
    paths
}
