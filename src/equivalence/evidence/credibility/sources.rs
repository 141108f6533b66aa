//! Finds the inputs and calls on which a difference may depend.

use camfort_interpreter::Execution;
use camfort_interpreter::execution::{Call, Input};
use camfort_interpreter::trace::{Step, Trace};
use camfort_project::workspace::Side::{New, Old};

use super::Critic;
use crate::runs::differences::Difference;

/// The inputs and calls of one run on which a difference may depend, the oldest first.
#[derive(Default)]
pub(super) struct Sources<'c> {
    pub inputs: Vec<&'c Input>,
    pub calls: Vec<(usize, &'c Call)>,
}

impl<'c> Sources<'c> {
    fn new(run: &'c Execution, values: impl IntoIterator<Item = Trace>) -> Self {
        let mut sources = Sources::default();
        for trace in run.traces.slice(values) {
            match *run.traces.step(trace) {
                Step::Input(index) => sources.inputs.push(&run.inputs[index as usize]),
                Step::Call(_, index) => {
                    sources.calls.extend(run.calls.get(index as usize).map(|call| (index as usize, call)))
                }
                _ => {}
            }
        }
        sources
    }
}

impl<'c> Critic<'c> {
    /// Collects the sources of a difference and of all earlier conditions. After `if (c) x = 0`, the value of `x`
    /// depends on `c` even if the branch was not taken.
    pub(super) fn all_sources(&self, difference: Difference<'_>) -> [Sources<'c>; 2] {
        let traces = difference.traces();
        [Old, New].map(|side| {
            let run = &self.runs[side];
            let conditions = run.decisions.values().flat_map(|decision| [decision.first_trace, decision.trace]);
            let earlier = conditions.filter(|&condition| traces[side] == Trace::NONE || condition < traces[side]);
            Sources::new(run, earlier.chain([traces[side]]))
        })
    }

    /// Collects only the sources in the backward slice of a difference.
    pub(super) fn direct_sources(&self, difference: Difference<'_>) -> [Sources<'c>; 2] {
        let traces = difference.traces();
        [Old, New].map(|side| Sources::new(&self.runs[side], [traces[side]]))
    }
}
