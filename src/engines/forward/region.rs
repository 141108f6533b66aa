//! The loops of a unit as regions of statements. The symbolic variables created in a region have separate values in
//! each iteration.
//!
//! Regions come from DO constructs and from backward GO TO statements. GO TO loops that overlap, or that are entered by
//! a jump, are merged into one region. An iteration of it may begin at any target of a backward jump. A unit that jumps
//! into a DO construct, which the standard forbids (11.1.2.1), is not analysed.

use std::rc::Rc;

use oxc_index::{IndexVec, define_index_type};
use rustc_hash::FxHashMap;
use smallvec::SmallVec;

use crate::flow::{BlockId, FlowPosition, LoopId, UnitFlow};
use crate::limits;
use crate::symbolic::{Condition, SymbolicVariable, Term};
use crate::syntax::{Name, StatementId, StatementKind, Tree};

define_index_type! {
    /// Index of a region of one unit; the first is the unit itself.
    #[derive(Default)]
    pub struct LoopRegionId = u32;
}

/// A region.
#[derive(Clone, Debug, Default)]
pub struct LoopRegion {
    /// The region around it.
    pub parent: Option<LoopRegionId>,
    /// Its first statement.
    pub first: FlowPosition,
    /// Its last statement.
    pub end: FlowPosition,
    /// The DO construct that it is.
    pub of_loop: Option<LoopId>,
    /// Whether control may leave it otherwise than by the end of its iterations.
    pub is_left_early: bool,
    /// Where control goes if it leaves it early; `None` stands for the end of the unit.
    pub exits: Vec<Option<BlockId>>,
    /// The blocks other than its first to which control goes back.
    pub reentries: Vec<BlockId>,
    /// What it counts, once control has come to it.
    pub counters: Vec<Counter>,
    /// The names that stand for what it counts inside it and nowhere else (DO CONCURRENT, FORALL, implied DO).
    pub names: Vec<(Name, Term)>,
    /// The values of places of its first iteration, other than counters.
    pub first_values: Vec<(SymbolicVariable, Term)>,
    /// Whether control comes to it at all.
    pub entered: Option<Condition>,
    /// That it ends by the end of its iterations, where it may be left early.
    pub ends_normally: Option<SymbolicVariable>,
}

/// What a region counts.
#[derive(Clone, Debug)]
pub struct Counter {
    /// The place that differs in each iteration.
    pub place: SymbolicVariable,
    /// The variable.
    pub name: String,
    /// The value of the variable.
    pub value: Term,
    /// The place of the first iteration.
    pub first: Term,
    /// The place of the last iteration, if it can be said.
    pub last: Option<Term>,
    /// The value of the variable in the first iteration.
    pub lower: Term,
    /// The value that it does not go beyond.
    pub upper: Term,
    /// What follows for the bounds from there being an iteration.
    pub runs: Condition,
    /// Whether the place decreases from one iteration to the next.
    pub is_descending: bool,
}

/// Which iteration of a loop: for each of its counters whether it has its last value and not the first.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Iteration {
    /// The loop.
    pub region: LoopRegionId,
    /// A bit for each counter.
    pub lasts: usize,
    /// What is added to that value, so that the loops inside run: -1 to the last `i` around `do j = i + 1, n`.
    pub shift: i64,
}

impl Iteration {
    /// Whether the counter with a number is at its end.
    pub fn is_last(&self, number: usize) -> bool {
        number < usize::BITS as usize && self.lasts & (1 << number) != 0
    }

    /// The value of the place of the counter with a number, if it can be said.
    pub fn value(&self, regions: &LoopRegions, number: usize) -> Option<Term> {
        let counter = &regions[self.region].counters[number];
        let end = if self.is_last(number) { counter.last.as_ref()? } else { &counter.first };
        end.clone().checked_add_constant(self.shift)
    }
}

/// Iterations of loops, each inside the one before.
pub type Iterations = SmallVec<[Iteration; 4]>;

/// Terms that take the places of others in some iterations.
#[derive(Debug, Default)]
pub struct Replacement {
    /// The iterations. Places of their loops, and of those inside them, are others there.
    pub iterations: Iterations,
    /// The terms by place.
    pub terms: FxHashMap<SymbolicVariable, Term>,
    /// What conditions become with them.
    pub conditions: FxHashMap<Condition, Condition>,
    /// The same of those that statements are reached under.
    pub reached: FxHashMap<Condition, Rc<ReachedThere>>,
}

/// Under what a statement is reached in some iterations.
#[derive(Debug)]
pub struct ReachedThere {
    /// What holds there if it is reached in any iteration.
    pub around: Condition,
    /// That it is not reached there all the same.
    pub unreached: Condition,
    /// Places of which nothing is known, and each of which may make that true by itself.
    pub unknown: Vec<SymbolicVariable>,
}

define_index_type! {
    /// Index of a replacement of one unit.
    pub struct ReplacementId = u32;
}

/// What places are in iterations that were asked about.
#[derive(Debug, Default)]
pub struct Replacements {
    /// All of them.
    pub all: IndexVec<ReplacementId, Replacement>,
    /// Their numbers by the iterations; `None` where that can't be said.
    pub numbers: FxHashMap<Iterations, Option<ReplacementId>>,
}

/// The regions of a unit.
pub type LoopRegions = IndexVec<LoopRegionId, LoopRegion>;

/// Loops within each other in a unit that is analysed: the work grows with the cube of their number.
const MAX_DEPTH: usize = 128;

/// Jumps back by GO TO in a unit that is analysed.
const MAX_JUMPS_BACK: usize = 2_000;

/// Why a unit is not analysed.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum NotAnalysed {
    /// There is nothing to analyse.
    #[error("it has no statements")]
    Empty,
    /// Fortran 2023, 11.1.2.1, forbids it.
    #[error("control jumps into a DO loop")]
    JumpIntoLoop,
    /// It is beyond the limits.
    #[error("it has too many nested loops")]
    TooManyLoops,
}

/// Finds the regions, outer ones before inner ones.
pub fn regions(tree: &Tree, flow: &UnitFlow) -> Result<LoopRegions, NotAnalysed> {
    let ranges = ranges(tree, flow)?;
    let last = FlowPosition::new(flow.statements.len().saturating_sub(1));
    let whole = LoopRegion { end: last, ..LoopRegion::default() };
    let mut regions = LoopRegions::from_vec(vec![whole]);
    let mut open = vec![LoopRegionId::new(0)];
    for (first, end, of_loop) in ranges {
        while open.len() > 1 && open.last().is_some_and(|&around| regions[around].end < first) {
            open.pop();
        }
        if limits::exceeds!(open.len(), MAX_DEPTH) {
            return Err(NotAnalysed::TooManyLoops);
        }
        let region = LoopRegion { parent: open.last().copied(), first, end, of_loop, ..LoopRegion::default() };
        open.push(regions.push(region));
    }
    note_exits(tree, flow, &mut regions);
    let blocks = &flow.control.blocks;
    for (source, target) in edges(flow).filter(|(source, target)| target <= source) {
        let (from, to) = (blocks[source].last, blocks[target].first);
        if let Some(around) = regions.iter_mut().rfind(|region| region.first <= to && from <= region.end)
            && around.first != to
            && !around.reentries.contains(&target)
        {
            around.reentries.push(target);
        }
    }
    Ok(regions)
}

type PositionRange = (FlowPosition, FlowPosition, Option<LoopId>);

fn ranges(tree: &Tree, flow: &UnitFlow) -> Result<Vec<PositionRange>, NotAnalysed> {
    let is_do = |id: LoopId| {
        let of = &flow.loops.loops[id];
        matches!(tree.statements[of.header].kind, StatementKind::Do { .. })
    };
    let of_do = flow.loops.loops.indices().filter(|&id| is_do(id));
    let mut loops: Vec<PositionRange> =
        of_do.map(|id| (flow.loops.loops[id].first, flow.loops.loops[id].end, Some(id))).collect();
    let blocks = &flow.control.blocks;
    let jumps: Vec<_> = edges(flow).map(|(source, target)| (blocks[source], blocks[target].first)).collect();
    let into = |first, end| {
        jumps.iter().filter(move |&&(from, to)| first < to && to <= end && !(first..=end).contains(&from.last))
    };
    if loops.iter().any(|&(first, end, _)| into(first, end).next().is_some()) {
        return Err(NotAnalysed::JumpIntoLoop);
    }
    let is_by_goto =
        |&(first, end): &_| first <= end && !loops.iter().any(|&(header, last, _)| header == first && end <= last);
    let mut by_goto: Vec<_> = jumps.iter().map(|&(from, to)| (to, from.last)).filter(is_by_goto).collect();
    if limits::exceeds!(by_goto.len(), MAX_JUMPS_BACK) {
        return Err(NotAnalysed::TooManyLoops);
    }
    // Each is made as large as what it overlaps and what jumps into it, until all are nested.
    loop {
        let mut changed = false;
        for at in 0..by_goto.len() {
            let (mut first, mut end) = by_goto[at];
            first = into(first, end).map(|(from, _)| from.first).fold(first, Ord::min);
            let others = loops.iter().map(|&(first, end, _)| (first, end)).chain(by_goto.iter().copied());
            for (other_first, other_end) in others.collect::<Vec<_>>() {
                let overlaps = other_first <= end && first <= other_end;
                let is_nested =
                    (other_first <= first && end <= other_end) || (first <= other_first && other_end <= end);
                if overlaps && !is_nested {
                    (first, end) = (first.min(other_first), end.max(other_end));
                }
            }
            changed |= by_goto[at] != (first, end);
            by_goto[at] = (first, end);
        }
        if !changed {
            break;
        }
    }
    by_goto.sort_unstable();
    by_goto.dedup();
    loops.extend(by_goto.into_iter().map(|(first, end)| (first, end, None)));
    loops.sort_by_key(|&(first, end, of_loop)| (first, std::cmp::Reverse(end), of_loop.is_some()));
    Ok(loops)
}

/// The edges of the control-flow graph.
fn edges(flow: &UnitFlow) -> impl Iterator<Item = (BlockId, BlockId)> {
    flow.control.blocks.indices().flat_map(|source| flow.control.successors(source).map(move |target| (source, target)))
}

/// Notes where control leaves each region early.
fn note_exits(tree: &Tree, flow: &UnitFlow, regions: &mut LoopRegions) {
    let blocks = &flow.control.blocks;
    for region in regions.iter_mut().skip(1) {
        let (first, end) = (region.first, region.end);
        for (source, block) in blocks.iter_enumerated() {
            if block.first < first || block.first > end {
                continue;
            }
            let is_header = region.of_loop.is_some() && block.first == first;
            let mut has_next = false;
            for target in flow.control.successors(source) {
                has_next = true;
                let to = blocks[target].first;
                if (to < first || to > end) && !is_header {
                    region.exits.push(Some(target));
                }
            }
            let is_end = |id: &StatementId| {
                matches!(tree.statements[*id].kind.executed(), StatementKind::Return(_) | StatementKind::Stop { .. })
            };
            let ends = flow.statements[block.first..=block.last.min(end)].iter().any(is_end);
            if !has_next || ends {
                region.exits.push(None);
            }
        }
        region.exits.sort_unstable();
        region.exits.dedup();
        region.is_left_early = !region.exits.is_empty();
    }
}

/// The regions around a position, outermost first, the unit itself left out.
pub fn chain(regions: &LoopRegions, position: FlowPosition) -> Vec<LoopRegionId> {
    // Inner ones come later; those around a position are nested.
    let around = regions.iter_enumerated().skip(1);
    around.filter(|(_, region)| region.first <= position && position <= region.end).map(|(id, _)| id).collect()
}

/// Whether a region is another one or lies inside it.
pub fn is_within(regions: &LoopRegions, region: LoopRegionId, around: LoopRegionId) -> bool {
    std::iter::successors(Some(region), |&id| regions[id].parent).any(|id| id == around)
}
