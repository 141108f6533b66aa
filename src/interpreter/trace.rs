//! The dynamic dependence graph of a run: the inputs, operations and statements from which each value comes.

use std::cmp::Reverse;
use std::collections::{BTreeSet, BinaryHeap};
use std::ops::BitOrAssign;

use camfort_source::limits::Cutoff;
use camfort_source::{FromItems, Span};

use crate::fingerprint::Fingerprint;
use crate::program::{ExpressionId, Site};

/// A node of the graph. Traces are ordered by the time at which they were created.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct Trace(u32);

impl Trace {
    /// The origin of a constant.
    pub const NONE: Trace = Trace(0);
}

/// An estimate of the derivative of an operation by one operand. It is 0 unless every change of the operand's exact
/// value changes that of the result.
#[derive(Clone, Copy, Debug)]
pub struct Slope(pub(crate) f32);

impl Slope {
    #[inline]
    pub(crate) fn new(slope: f64) -> Slope {
        let magnitude = (slope.abs() as f32).clamp(f32::MIN_POSITIVE, f32::MAX);
        Slope(if slope == 0.0 { 0.0 } else { magnitude.copysign(slope as f32) })
    }
}

/// One invented real.
#[derive(Clone, Copy, Debug)]
pub struct Sample {
    /// The hash of the variable's name.
    pub(crate) variable: u64,
    pub(crate) value: f64,
    /// See [`Element::position`](crate::execution::Element::position).
    pub(crate) position: i32,
    pub(crate) is_element: bool,
}

/// The ways in which a value may affect a result, the weakest first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub enum Effect {
    /// Nothing has used the value.
    #[default]
    None,
    /// The value was used in vain. It was multiplied by zero, was outweighed, or decided a branch without any effect.
    Hidden,
    /// The value passes through an integer, a subscript or a branch, so a similar one may give the same result.
    Discrete,
    /// Any other value would have given another result.
    Exact,
}

/// The effects of a value on up to five sets of results. Each set has three bits, of which a stronger effect sets more.
/// So `|` gives the stronger effects, and `&` the weaker ones.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Influence(u16);

impl Influence {
    const fn on_all(effect: Effect) -> Influence {
        Influence(((1 << effect as u16) - 1) * 0o11111)
    }

    /// Returns the effect on the set with an index.
    #[inline]
    pub fn on(self, set: usize) -> Effect {
        match (self.0 >> (3 * set)) & 0o7 {
            0 => Effect::None,
            1 => Effect::Hidden,
            3 => Effect::Discrete,
            _ => Effect::Exact,
        }
    }
}

impl BitOrAssign for Influence {
    #[inline]
    fn bitor_assign(&mut self, other: Influence) {
        self.0 |= other.0;
    }
}

/// The meaning of a node.
#[derive(Clone, Copy, Debug)]
pub enum Step {
    /// A value that depends on two others.
    Join,
    /// An input, as an index into [`Execution::inputs`](crate::Execution::inputs).
    Input(u32),
    /// An invented real. The first operand is the input, or the call that produced it.
    Real(Sample),
    /// An operation on reals, with its expression, its result and its slope for each operand.
    Operation(Span, Fingerprint, [Slope; 2]),
    /// A comparison of two reals, with the change of their difference that would give the other outcome.
    Comparison(f64),
    /// The assignment of a real or complex value to one element, and whether the element had another value before.
    /// A value that is not finite counts as undefined.
    RealStore(Site, Fingerprint, bool),
    /// Like [`Step::RealStore`], for a value of any other type.
    Store(Site, bool),
    /// A value that a mask or a subscript selected. The second operand is the mask or the subscript.
    Selection,
    /// A value that another has outweighed, such as the losing operand of MAX or the partner of an undefined value.
    Outweighed,
    /// Two arguments of a call that is not inlined. Its results are a hash of their values.
    Arguments,
    /// An evaluation of a watched operand, with its [case](crate::probe::OperandRole::cases).
    Operand(ExpressionId, bool),
    /// Any other execution of a statement: a condition, a loop, an allocation or an inlined call.
    Statement(Site),
    /// A call that is not inlined, with its index into [`Execution::calls`](crate::Execution::calls).
    Call(Site, u32),
}

impl Step {
    /// Returns the statement that this step executes, if it is one.
    #[inline(always)]
    pub fn site(&self) -> Option<Site> {
        match *self {
            Step::RealStore(site, ..) | Step::Store(site, _) | Step::Statement(site) | Step::Call(site, _) => {
                Some(site)
            }
            Step::Join
            | Step::Input(_)
            | Step::Real(_)
            | Step::Comparison(_)
            | Step::Operation(..)
            | Step::Selection
            | Step::Outweighed
            | Step::Arguments
            | Step::Operand(..) => None,
        }
    }

    /// Returns the real that this step computes or assigns, if any.
    #[inline(always)]
    pub fn value(&self) -> Option<Fingerprint> {
        if let Step::Operation(_, value, _) | Step::RealStore(_, value, _) = *self { Some(value) } else { None }
    }

    /// Returns the effect of each operand on the value of this step.
    #[inline(always)]
    fn effects(&self) -> [Influence; 2] {
        const HIDDEN: Influence = Influence::on_all(Effect::Hidden);
        const DISCRETE: Influence = Influence::on_all(Effect::Discrete);
        const EXACT: Influence = Influence::on_all(Effect::Exact);
        match *self {
            Step::Operation(_, _, [first, second]) => {
                let effect = |slope: Slope| if slope.0 == 0.0 { HIDDEN } else { EXACT };
                [effect(first), effect(second)]
            }
            Step::Arguments => [EXACT; 2],
            Step::Real(_) | Step::RealStore(..) | Step::Selection | Step::Operand(..) | Step::Call(..) => {
                [EXACT, DISCRETE]
            }
            Step::Join | Step::Input(_) | Step::Store(..) | Step::Statement(_) | Step::Comparison(_) => [DISCRETE; 2],
            Step::Outweighed => [HIDDEN; 2],
        }
    }
}

fn stores_constant(node: &(Step, [Trace; 2])) -> bool {
    matches!(node, (Step::RealStore(..), [Trace::NONE, _]))
}

/// The graph of one run. A node's operands are older than the node.
#[derive(Debug, Default)]
pub struct Traces {
    /// The nodes, starting with one for [`Trace::NONE`]. The list is empty if the run is not traced.
    nodes: Vec<(Step, [Trace; 2])>,
    /// Some recent joins, by a hash of their operands. All elements in `u(i-1,j) + u(i+1,j)` need that of `i` and `j`.
    recent_joins: [([Trace; 2], Trace); 16],
}

impl Traces {
    /// Creates a graph that records nodes, with room for `capacity` nodes. The default graph records none.
    pub(crate) fn recording(capacity: usize) -> Traces {
        let mut nodes = Vec::with_capacity(capacity);
        nodes.push((Step::Join, [Trace::NONE; 2]));
        Traces { nodes, ..Traces::default() }
    }

    /// Returns the number of nodes.
    pub fn node_count(&self) -> usize {
        self.nodes.len()
    }

    #[inline]
    pub(crate) fn is_recording(&self) -> bool {
        !self.nodes.is_empty()
    }

    #[inline(always)]
    pub(crate) fn add(&mut self, step: Step, operands: [Trace; 2]) -> Trace {
        if !self.is_recording() {
            return Trace::NONE;
        }
        self.nodes.push((step, operands));
        Trace(self.nodes.len() as u32 - 1)
    }

    #[inline(always)]
    pub(crate) fn join(&mut self, first: Trace, second: Trace) -> Trace {
        match (first, second) {
            (Trace::NONE, only) | (only, Trace::NONE) => only,
            _ if first == second => first,
            _ => {
                let place = (first.0 ^ (second.0 << 1)) as usize % self.recent_joins.len();
                if self.recent_joins[place].0 != [first, second] {
                    self.add_join(place, [first, second]);
                }
                self.recent_joins[place].1
            }
        }
    }

    #[inline(never)]
    fn add_join(&mut self, place: usize, operands: [Trace; 2]) {
        self.recent_joins[place] = (operands, self.add(Step::Join, operands));
    }

    /// Returns the origin of a value that a mask or a subscript selected.
    #[inline(always)]
    pub(crate) fn select(&mut self, value: Trace, mask: Trace) -> Trace {
        if mask == Trace::NONE { value } else { self.add(Step::Selection, [value, mask]) }
    }

    /// Returns the assignment of a real constant from which a value was read, or else [`Trace::NONE`].
    pub(crate) fn constant_store(&self, value: Trace) -> Trace {
        match self.nodes.get(value.0 as usize) {
            Some(&(Step::Operand(..), [inner, _])) => self.constant_store(inner),
            Some(node) if stores_constant(node) => value,
            _ => Trace::NONE,
        }
    }

    /// Returns the origin of a value that another has outweighed.
    pub(crate) fn outweigh(&mut self, value: Trace) -> Trace {
        self.add_unless_constant(Step::Outweighed, [value, Trace::NONE])
    }

    /// Returns the origin of a value that depends on reals, but keeps its value when these change a little.
    pub(crate) fn discretise(&mut self, operands: [Trace; 2]) -> Trace {
        self.add_unless_constant(Step::Join, operands)
    }

    /// Returns the origin of the outcome of a comparison of reals. See [`Step::Comparison`] for `change`.
    pub(crate) fn compare(&mut self, operands: [Trace; 2], change: f64) -> Trace {
        self.add_unless_constant(Step::Comparison(change), operands)
    }

    fn add_unless_constant(&mut self, step: Step, operands: [Trace; 2]) -> Trace {
        if operands.iter().all(|&operand| self.is_constant(operand)) { Trace::NONE } else { self.add(step, operands) }
    }

    #[inline]
    pub(crate) fn bytes(&self) -> usize {
        size_of_val(&self.nodes[..])
    }

    #[inline(always)]
    pub(crate) fn node(&self, trace: Trace) -> &(Step, [Trace; 2]) {
        &self.nodes[trace.0 as usize]
    }

    /// Returns the first `limit` comparisons of reals that depend on the values of the steps that `is_source` accepts.
    pub fn dependent_comparisons(&self, is_source: &dyn Fn(&Step) -> bool, limit: Cutoff) -> Vec<Trace> {
        let mut depends = vec![false; self.nodes.len()];
        let mut comparisons = Vec::new();
        for (index, (step, operands)) in self.nodes.iter().enumerate().skip(1) {
            // The second operand of a statement holds its branches and subscripts, and not its value.
            let count = if step.site().is_some() { 1 } else { 2 };
            let is_dependent = is_source(step) || operands[..count].iter().any(|operand| depends[operand.0 as usize]);
            match step {
                Step::Comparison(_) if is_dependent && !limit.is_exceeded_by(comparisons.len() + 1) => {
                    comparisons.push(Trace(index as u32))
                }
                _ => depends[index] = is_dependent,
            }
        }
        comparisons
    }

    /// Returns whether a value is computed from constants alone, apart from the branches that led to it. Returns false
    /// if that takes more than `limit` nodes.
    pub fn comes_from_constants(&self, root: Trace, limit: usize) -> bool {
        let mut pending = vec![root];
        for _ in 0..limit {
            let Some(trace) = pending.pop() else { return true };
            match *self.node(trace) {
                (Step::Input(_) | Step::Call(..), _) => return false,
                (Step::RealStore(..) | Step::Store(..) | Step::Statement(_) | Step::Selection, [value, _]) => {
                    if value != Trace::NONE {
                        pending.push(value);
                    }
                }
                (_, operands) => pending.extend(operands.into_iter().filter(|&operand| operand != Trace::NONE)),
            }
        }
        false
    }

    /// Returns whether a value depends on an earlier one.
    pub fn is_computed_from(&self, value: Trace, source: Trace) -> bool {
        let mut pending = BTreeSet::from_items([value]);
        while let Some(latest) = pending.pop_last().filter(|&latest| latest >= source && latest != Trace::NONE) {
            if latest == source {
                return true;
            }
            pending.extend(self.node(latest).1);
        }
        false
    }

    /// Returns whether a value is a constant, which may be a watched operand.
    #[inline(always)]
    pub(crate) fn is_constant(&self, trace: Trace) -> bool {
        trace == Trace::NONE || matches!(self.nodes[trace.0 as usize], (Step::Operand(..), [Trace::NONE, _]))
    }

    /// Returns the meaning of a node.
    #[inline(always)]
    pub fn step(&self, trace: Trace) -> &Step {
        &self.nodes[trace.0 as usize].0
    }

    /// Returns the operands of a node that may pass their digits on to it. Subscripts and branches do not.
    pub fn value_operands(&self, trace: Trace) -> &[Trace] {
        let (step, operands) = self.node(trace);
        match step {
            Step::Join | Step::Operation(..) => operands,
            Step::RealStore(..) | Step::Selection | Step::Operand(..) => &operands[..1],
            Step::Input(_)
            | Step::Real(_)
            | Step::Comparison(_)
            | Step::Store(..)
            | Step::Outweighed
            | Step::Arguments
            | Step::Statement(_)
            | Step::Call(..) => &[],
        }
    }

    /// Returns all steps, the oldest first.
    pub fn steps(&self) -> impl Iterator<Item = &Step> {
        self.nodes.iter().map(|(step, _)| step)
    }

    /// Returns the executions of statements, the oldest first.
    pub fn executions(&self) -> impl Iterator<Item = (Trace, Site)> {
        self.steps().zip(0..).filter_map(|(step, index)| Some((Trace(index), step.site()?)))
    }

    /// Returns the execution of the statement that computes a value, which is the first one that depends on it. That
    /// need not be the next execution: an array assignment evaluates all its elements before it stores any.
    pub fn statement_of(&self, value: Trace) -> Trace {
        let mut dependents = vec![value];
        for ((step, operands), index) in self.nodes.iter().zip(0..).skip(value.0 as usize) {
            if Trace(index) != value && !operands.iter().any(|operand| dependents.binary_search(operand).is_ok()) {
                continue;
            }
            if step.site().is_some() {
                return Trace(index);
            }
            dependents.push(Trace(index));
        }
        value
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

    /// Visits the nodes that have any effect, the youngest first, each with its strongest effect on each set of
    /// `results`. The effect of a path through the graph is that of its weakest edge.
    #[inline]
    pub fn visit_effects(&self, results: &[&[Trace]], mut visit: impl FnMut(Trace, &Step, Influence)) {
        debug_assert!(results.len() <= 5);
        let mut influences = vec![Influence::default(); self.nodes.len()];
        let mut hidden = Influence::default();
        for (set, results) in results.iter().enumerate() {
            results.iter().for_each(|result| influences[result.0 as usize] |= Influence(0o7 << (3 * set)));
            hidden |= Influence(1 << (3 * set));
        }
        for index in (1..self.nodes.len()).rev() {
            let (step, [first, second]) = &self.nodes[index];
            let mut influence = influences[index];
            if matches!(step, Step::Comparison(_) | Step::Outweighed | Step::Statement(_) | Step::Call(..)) {
                influence |= hidden;
            }
            if influence != Influence::default() {
                let edges = step.effects();
                influences[first.0 as usize] |= Influence(influence.0 & edges[0].0);
                influences[second.0 as usize] |= Influence(influence.0 & edges[1].0);
                visit(Trace(index as u32), step, influence);
            }
        }
    }

    /// Returns the computed reals that affect the `results`, if only through a comparison or a truncation, the youngest
    /// first. They have the bits with which they are used. A copy or a conversion is not a use, because
    /// `real(dble(a)*b)` passes through other bits, but ends with those of `a*b`.
    pub fn used_reals(&self, results: &[Trace]) -> Vec<(Fingerprint, Trace)> {
        let mut is_used = vec![false; self.nodes.len()];
        results.iter().for_each(|&result| is_used[self.source(result).0 as usize] = true);
        let mut reals = Vec::new();
        self.visit_effects(&[results], |trace, step, influence| {
            if matches!(step, Step::Operand(..) | Step::Selection) || influence.on(0) < Effect::Discrete {
                return;
            }
            let exact = step.value().map(|value| value.exact);
            for &operand in &self.node(trace).1 {
                let source = self.source(operand);
                if self.step(source).value().is_some_and(|used| Some(used.exact) != exact) {
                    is_used[source.0 as usize] = true;
                }
            }
            // A constant has no node where it is written in place, so its assignment must not count either.
            if let Some(value) = step.value()
                && is_used[trace.0 as usize]
                && !stores_constant(self.node(trace))
            {
                reals.push((value, trace));
            }
        });
        reals
    }

    /// Returns the node that gives a value, without the steps that only watch or select it.
    #[inline(always)]
    pub fn source(&self, mut value: Trace) -> Trace {
        while let (Step::Operand(..) | Step::Selection, [inner, _]) = *self.node(value) {
            value = inner;
        }
        value
    }

    /// Returns the inputs that decide a value most directly, the nearest first, each with the condition that tested it,
    /// or else [`Trace::NONE`]. The executions of the statements that `is_ignored` accepts do not count.
    ///
    /// The operands of a value are nearer than the subscripts and branches that led to it. So from
    /// `if (errors > 0) stop`, the search reaches the test that counted an error before any other branch.
    pub fn causes(&self, root: Trace, is_ignored: &dyn Fn(Site) -> bool) -> Vec<(u32, Trace)> {
        let mut is_visited = vec![false; self.nodes.len()];
        // Each entry has the distance of a node, its depth, the node and the last condition on the path to it.
        let mut queue = BinaryHeap::from([Reverse((0, 0, root, Trace::NONE))]);
        let mut causes = Vec::new();
        let mut least_distance = u32::MAX;
        while let Some(Reverse((distance, depth, trace, test))) = queue.pop() {
            if distance > least_distance {
                break;
            }
            if trace == Trace::NONE || std::mem::replace(&mut is_visited[trace.0 as usize], true) {
                continue;
            }
            let (step, operands) = *self.node(trace);
            let (lengths, test) = match step {
                Step::Input(input) => {
                    causes.push((input, test));
                    least_distance = distance;
                    continue;
                }
                Step::Statement(site) if is_ignored(site) => continue,
                Step::Statement(_) if operands[0] != Trace::NONE => ([0, 4], trace),
                Step::Outweighed => ([1, 1], test),
                Step::Selection => ([0, 1], test),
                _ => ([0, u32::from(step.site().is_some())], test),
            };
            let next = operands.into_iter().zip(lengths);
            queue.extend(next.map(|(operand, length)| Reverse((distance + length, depth + 1_u32, operand, test))));
        }
        causes
    }

    /// Returns the conditions, loops and calls that led to some decisions, the latest first.
    pub fn decisions(&self, control: Trace) -> impl Iterator<Item = (Trace, Site)> {
        let mut pending = BinaryHeap::from([control]);
        std::iter::from_fn(move || {
            loop {
                let trace = pending.pop().filter(|&trace| trace != Trace::NONE)?;
                match *self.node(trace) {
                    _ if pending.peek() == Some(&trace) => {}
                    (Step::Join, operands) => pending.extend(operands),
                    (Step::Statement(site), [_, context]) => {
                        pending.push(context);
                        return Some((trace, site));
                    }
                    _ => {}
                }
            }
        })
    }

    /// Returns whether a node is the test of a condition that is not constant.
    pub fn is_test(&self, trace: Trace) -> bool {
        matches!(*self.node(trace), (Step::Statement(_), [condition, _]) if condition != Trace::NONE)
    }

    /// Returns the steps that are younger than a node.
    pub fn steps_after(&self, trace: Trace) -> impl ExactSizeIterator<Item = &Step> {
        self.nodes[trace.0 as usize + 1..].iter().map(|(step, _)| step)
    }

    /// Returns the inputs among the `limit` nodes on which a value depends most directly, the nearest first.
    pub fn nearest_inputs(&self, root: Trace, limit: Cutoff) -> Vec<u32> {
        if root == Trace::NONE {
            return Vec::new();
        }
        let mut queue = vec![root];
        let mut next = 0;
        let mut inputs = Vec::new();
        while next < queue.len() && !limit.is_exceeded_by(next + 1) {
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
