//! The dynamic dependence graph of a run: the inputs, operations and statements from which each value comes.

use camfort_source::Span;

use crate::program::Site;
use crate::value::Fingerprint;

/// A node of the graph. Traces are ordered by the time at which they were created.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct Trace(u32);

impl Trace {
    /// The origin of a constant.
    pub const NONE: Trace = Trace(0);
}

/// The meaning of a node.
#[derive(Clone, Copy, Debug)]
pub enum Step {
    /// A value that depends on two others.
    Join,
    /// An input, as an index into [`Execution::inputs`](crate::Execution::inputs).
    Input(u32),
    /// An operation on reals, with its expression and its result.
    Operation(Span, Fingerprint),
    /// The assignment of a real or complex value to one element.
    RealStore(Site, Fingerprint),
    /// Any other execution of a statement: an assignment, a condition, a loop, an allocation or a call.
    Statement(Site),
    /// A call that is not inlined, of a procedure that the other version does not call in this way.
    UnmatchedCall(Site),
}

impl Step {
    /// Returns the statement that this step executes, if it is one.
    pub fn site(&self) -> Option<Site> {
        match *self {
            Step::RealStore(site, _) | Step::Statement(site) | Step::UnmatchedCall(site) => Some(site),
            Step::Join | Step::Input(_) | Step::Operation(..) => None,
        }
    }
}

/// The graph of one run. A node's operands are older than the node.
#[derive(Debug, Default)]
pub struct Traces {
    /// The nodes, starting with one for [`Trace::NONE`]. The list is empty if the run is not traced.
    nodes: Vec<(Step, [Trace; 2])>,
}

impl Traces {
    /// Creates a graph that records nodes. The default graph records none.
    pub(crate) fn recording() -> Traces {
        Traces { nodes: vec![(Step::Join, [Trace::NONE; 2])] }
    }

    pub(crate) fn add(&mut self, step: Step, operands: [Trace; 2]) -> Trace {
        if self.nodes.is_empty() {
            return Trace::NONE;
        }
        self.nodes.push((step, operands));
        Trace(self.nodes.len() as u32 - 1)
    }

    pub(crate) fn join(&mut self, first: Trace, second: Trace) -> Trace {
        match (first, second) {
            (Trace::NONE, only) | (only, Trace::NONE) => only,
            _ if first == second => first,
            _ => self.add(Step::Join, [first, second]),
        }
    }

    /// Returns the meaning of a node.
    pub fn step(&self, trace: Trace) -> &Step {
        &self.nodes[trace.0 as usize].0
    }

    /// Returns all steps, the oldest first.
    pub fn steps(&self) -> impl Iterator<Item = &Step> {
        self.nodes.iter().map(|(step, _)| step)
    }

    /// Returns the backward slice of some values: all nodes on which they depend, the oldest first.
    pub fn slice(&self, roots: impl IntoIterator<Item = Trace>) -> Vec<Trace> {
        self.slice_until(roots, &|_| false)
    }

    /// Returns a backward slice that does not continue through the steps that `is_end` accepts.
    pub fn slice_until(&self, roots: impl IntoIterator<Item = Trace>, is_end: &dyn Fn(&Step) -> bool) -> Vec<Trace> {
        let mut is_needed = vec![false; self.nodes.len()];
        roots.into_iter().for_each(|root| is_needed[root.0 as usize] = true);
        let mut slice = Vec::new();
        for (index, (step, operands)) in self.nodes.iter().enumerate().skip(1).rev() {
            if is_needed[index] && !is_end(step) {
                operands.iter().for_each(|operand| is_needed[operand.0 as usize] = true);
                slice.push(Trace(index as u32));
            }
        }
        slice.reverse();
        slice
    }

    /// Returns the inputs among the `limit` nodes on which a value depends most directly, the nearest first.
    pub fn nearest_inputs(&self, root: Trace, limit: usize) -> Vec<u32> {
        let (mut queue, mut next, mut inputs) = (Vec::from_iter((root != Trace::NONE).then_some(root)), 0, Vec::new());
        while next < queue.len().min(limit) {
            let (step, operands) = &self.nodes[queue[next].0 as usize];
            if let Step::Input(input) = step {
                inputs.push(*input);
            }
            for operand in operands {
                if *operand != Trace::NONE && !queue.contains(operand) {
                    queue.push(*operand);
                }
            }
            next += 1;
        }
        inputs
    }
}
