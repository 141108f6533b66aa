//! Executes a unit symbolically, block by block in source order. Variables and path conditions are expressed in terms
//! of the values on entry.
//!
//! Substituting the current values into an obligation gives the same formula as its weakest precondition. The forward
//! direction has two advantages: the path condition of a block is known before its obligations are checked, and one
//! state serves all of them.

use std::collections::BTreeMap;

use thin_vec::ThinVec;

use crate::flow::{BlockId, FlowPosition};
use crate::limits;
use crate::symbolic::{Condition, Term, constant, difference, maximum, minimum, place_term, places_of, product, sum};
use crate::syntax::{Attribute, ConcurrentHeader, DoControl, Expression, StatementId, StatementKind};
use crate::values::ArrayKey;

use super::place::{PlaceInfo, PlaceOrigin};
use super::point::Point;
use super::region::{Counter, LoopRegionId, chain};
use super::state::SymbolicState;
use super::step::Execution;
use super::unit::SymbolicUnit;

/// An edge into a block.
struct IncomingEdge {
    source: Option<BlockId>,
    condition: Condition,
    state: SymbolicState,
}

/// A visitor of the statements that symbolic execution reaches.
pub trait PointVisitor {
    /// Visits a reachable statement before it is executed.
    fn statement(&mut self, point: &mut Point<'_, '_>);
}

/// The size beyond which a condition is replaced by a named truth variable.
const MAX_PARTS: usize = 60;

/// The size beyond which the path condition gets a name within a block. Every call or check that may stop the program
/// adds to it, and every statement takes time in proportion to its size.
const MAX_PARTS_IN_BLOCK: usize = 100;

impl<'t> SymbolicUnit<'t> {
    /// Executes the unit symbolically.
    pub fn walk(&mut self, visitor: &mut dyn PointVisitor) {
        let flow = self.flow;
        let blocks = &flow.control.blocks;
        let mut ways: BTreeMap<BlockId, Vec<IncomingEdge>> = BTreeMap::new();
        self.assume_stated_facts();
        let start = self.state_on_entry();
        ways.entry(BlockId::new(0)).or_default().push(IncomingEdge {
            source: None,
            condition: Condition::True,
            state: start,
        });
        for (block, of) in blocks.iter_enumerated() {
            let Some(into) = ways.remove(&block) else { continue };
            let (mut reached, mut state) = self.enter(block, into);
            if reached == Condition::False {
                continue;
            }
            let around = chain(&self.regions, of.first);
            for (number, &region) in around.iter().enumerate() {
                if self.regions[region].first == of.first && self.regions[region].entered.is_none() {
                    let is_counted = self.is_counted(region);
                    self.regions[region].entered = Some(reached.clone());
                    if !is_counted {
                        for target in self.regions[region].reentries.clone() {
                            ways.entry(target).or_default().push(self.way_back(
                                &state,
                                &reached,
                                region,
                                &around[..=number],
                            ));
                        }
                        let before = state.clone();
                        self.begin_region(&mut state, region, &around[..=number]);
                        self.count_while_loop(&around[..=number], &before, &state);
                    }
                }
            }
            let mut position = of.first;
            loop {
                let id = flow.statements[position];
                let is_counting = around
                    .last()
                    .is_some_and(|&region| self.regions[region].first == position && self.is_counted(region));
                let outer = if is_counting { &around[..around.len() - 1] } else { &around[..] };
                if flow.effects.calls.binary_search(&position).is_ok() && self.changes_in_condition(id) {
                    self.havoc_at(&state.clone(), &mut state, &Execution { position, chain: outer, reached: &reached });
                }
                visitor.statement(&mut self.point_at(&state, id, outer, &reached));
                if is_counting {
                    self.count(block, &around, &state, &reached, &mut ways);
                } else {
                    let place = Execution { position, chain: &around, reached: &reached };
                    let before = state.clone();
                    self.step(&mut state, &place);
                    reached = self.after_calls(&before, position, reached, outer);
                    reached = self.after_end(&before, id, reached, outer);
                    if limits::exceeds!(reached.size(), MAX_PARTS_IN_BLOCK) {
                        reached = self.named_if_long(reached, outer.last().copied().unwrap_or_default());
                    }
                }
                if position == of.last {
                    if !is_counting {
                        self.note_last(block, &reached, &state);
                        self.leave_block(block, &around, state.clone(), &reached, &mut ways);
                    }
                    break;
                }
                position += 1;
            }
        }
    }

    /// Returns the state on entry. The unit's allocatable arrays are unallocated, with the lower bounds that an
    /// assignment would set. Local scalars that never change have their initial values.
    fn state_on_entry(&mut self) -> SymbolicState {
        let mut state = SymbolicState::default();
        self.assign_unchanged_locals(&mut state);
        let saves_all = |id: &StatementId| matches!(&self.tree.statements[*id].kind, StatementKind::AttributeStatement { attribute: Attribute::Save, entities, .. } if entities.is_empty());
        if self.flow.statements.iter().any(saves_all) {
            return state;
        }
        let keys: Vec<ArrayKey> = self.mentioned.values().flatten().cloned().collect();
        for key in keys.into_iter().filter(|key| key.components.is_empty()) {
            let of = self.resolved.symbol(key.symbol);
            if of.is_allocatable && !of.is_dummy && !of.is_saved && !self.is_shared(key.symbol) {
                let made = self.entry_dimensions(&key);
                let made = made.and_then(|dimensions| {
                    dimensions
                        .iter()
                        .map(|dimension| super::unit::from_extent(constant(1), dimension.extent.clone()?))
                        .collect()
                });
                state.set_array(key, made);
            }
        }
        state
    }

    /// Creates the point for a statement.
    pub fn point_at<'p>(
        &'p mut self,
        state: &'p SymbolicState,
        statement: StatementId,
        around: &[LoopRegionId],
        reached: &Condition,
    ) -> Point<'p, 't> {
        let bound = around.iter().flat_map(|&region| self.regions[region].names.clone()).collect();
        Point { unit: self, state, statement, chain: around.to_vec(), reached: reached.clone(), bound }
    }

    /// Returns the path condition and the state at the start of a block.
    fn enter(&mut self, block: BlockId, ways: Vec<IncomingEdge>) -> (Condition, SymbolicState) {
        let around = chain(&self.regions, self.flow.control.blocks[block].first);
        let innermost = around.last().copied().unwrap_or_default();
        let joined_in = if self.regions[innermost].first == self.flow.control.blocks[block].first {
            self.regions[innermost].parent.unwrap_or_default()
        } else {
            innermost
        };
        let reached = self.reached(block, &ways);
        let reached = self.named_if_long(reached, joined_in);
        let pairs: Vec<(Condition, SymbolicState)> = ways.into_iter().map(|way| (way.condition, way.state)).collect();
        let state = self.join(&pairs, joined_in);
        (reached, state)
    }

    /// Returns the disjunction of the conditions of a block's incoming edges. All exits of a loop together are replaced
    /// by the condition for entering it.
    fn reached(&self, block: BlockId, ways: &[IncomingEdge]) -> Condition {
        let blocks = &self.flow.control.blocks;
        let mut conditions: Vec<Option<Condition>> = ways.iter().map(|way| Some(way.condition.clone())).collect();
        let mut found = Vec::new();
        for region in self.regions.iter().skip(1) {
            let Some(entered) = &region.entered else { continue };
            let is_inside = |way: &IncomingEdge| {
                way.source.is_some_and(|source| {
                    let first = blocks[source].first;
                    region.first <= first && first <= region.end
                })
            };
            let leads_here_only = region.exits.iter().all(|exit| *exit == Some(block));
            let is_outside = !(region.first <= blocks[block].first && blocks[block].first <= region.end);
            let all_ways = region.is_left_early && leads_here_only && is_outside && self.ends_here(region, block);
            if all_ways && ways.iter().any(is_inside) {
                let mut took = false;
                for (way, condition) in ways.iter().zip(&mut conditions) {
                    if is_inside(way) {
                        took |= condition.take().is_some();
                    }
                }
                if took {
                    found.push(entered.clone());
                }
            }
        }
        Condition::any(found.into_iter().chain(conditions.into_iter().flatten()))
    }

    /// Returns whether a region's normal completion leads to `block`, or the region has no normal completion.
    fn ends_here(&self, region: &super::region::LoopRegion, block: BlockId) -> bool {
        let header = self.flow.control.block_of[region.first];
        let leaves = |target: BlockId| {
            let first = self.flow.control.blocks[target].first;
            !(region.first <= first && first <= region.end)
        };
        self.flow.control.successors(header).filter(|&target| leaves(target)).all(|target| target == block)
    }

    /// Replaces a long condition by an equivalent truth variable.
    fn named_if_long(&mut self, condition: Condition, region: LoopRegionId) -> Condition {
        if !limits::exceeds!(condition.size(), MAX_PARTS) {
            return condition;
        }
        let info = PlaceInfo { text: "a branch".into(), region, origin: PlaceOrigin::Joined, definition: None };
        let place = self.places.add(info);
        let same = Condition::any([
            Condition::all([Condition::Logical(place, true), condition.clone()]),
            Condition::all([Condition::Logical(place, false), condition.not()]),
        ]);
        if same.size() <= 4 * MAX_PARTS {
            self.places.define(place, same);
        }
        Condition::Logical(place, true)
    }

    /// Models a backward jump into the middle of a region. Its condition and the values that the region changes are
    /// unknown.
    fn way_back(
        &mut self,
        before: &SymbolicState,
        entered: &Condition,
        region: LoopRegionId,
        around: &[LoopRegionId],
    ) -> IncomingEdge {
        let mut state = before.clone();
        self.havoc_changed(before, &mut state, region, around);
        // The condition may depend on any variable.
        let mut reads = Vec::new();
        for key in self.mentioned.values().flatten().cloned().collect::<Vec<_>>() {
            self.value(&state, &key).iter().for_each(|value| places_of(value, &mut reads));
        }
        let info = PlaceInfo {
            text: "a jump back".into(),
            region,
            origin: PlaceOrigin::Opaque(reads.into()),
            definition: None,
        };
        let condition = Condition::all([entered.clone(), Condition::Logical(self.places.add(info), true)]);
        IncomingEdge { source: None, condition, state }
    }

    /// Returns whether a region is a counted loop.
    fn is_counted(&self, region: LoopRegionId) -> bool {
        let Some(id) = self.regions[region].of_loop else { return false };
        let header = self.flow.loops.loops[id].header;
        let StatementKind::Do { control, .. } = &self.tree.statements[header].kind else { return false };
        matches!(control, DoControl::Counted { .. } | DoControl::Concurrent(_))
    }

    /// Assigns fresh per-iteration values to the variables that a region changes.
    fn begin_region(&mut self, state: &mut SymbolicState, region: LoopRegionId, around: &[LoopRegionId]) {
        let before = state.clone();
        self.havoc_changed(&before, state, region, around);
        let mut first_values = Vec::new();
        for (key, term) in state.scalars.iter() {
            let entry = match before.scalars.get(key) {
                Some(entry) => entry.clone(),
                None => place_term(self.entry_place(key, super::place::Aspect::Value)),
            };
            if *term != entry
                && let Some((crate::symbolic::Atom::SymbolicVariable(place), 1)) = term.single_term()
            {
                first_values.push((*place, entry));
            }
        }
        for (key, dimensions) in state.arrays.iter() {
            let (Some(new), Some(old)) = (dimensions, before.arrays.get(key).cloned().flatten()) else { continue };
            for (new, old) in new.iter().zip(old.iter()) {
                let pairs = [(Some(&new.lower), Some(&old.lower)), (new.extent.as_ref(), old.extent.as_ref())];
                for (new, old) in pairs.into_iter().filter_map(|(new, old)| Some((new?, old?))) {
                    if new != old
                        && let Some((crate::symbolic::Atom::SymbolicVariable(place), 1)) = new.single_term()
                    {
                        first_values.push((*place, old.clone()));
                    }
                }
            }
        }
        self.regions[region].first_values = first_values;
    }

    /// Assigns fresh values to everything that may change in a region.
    fn havoc_changed(
        &mut self,
        before: &SymbolicState,
        state: &mut SymbolicState,
        region: LoopRegionId,
        around: &[LoopRegionId],
    ) {
        let (first, end) = (self.regions[region].first, self.regions[region].end);
        let reached = Condition::True;
        let positions = (first.raw()..=end.raw()).map(FlowPosition::from_raw);
        let places: Vec<Execution<'_>> =
            positions.map(|position| Execution { position, chain: around, reached: &reached }).collect();
        for at in &places {
            self.havoc_at(before, state, at);
        }
        self.havoc_assigned(before, state, &places);
    }

    /// Propagates the state from a block to its successors.
    fn leave_block(
        &mut self,
        block: BlockId,
        around: &[LoopRegionId],
        state: SymbolicState,
        reached: &Condition,
        ways: &mut BTreeMap<BlockId, Vec<IncomingEdge>>,
    ) {
        let last = self.flow.control.blocks[block].last;
        let mut targets: Vec<BlockId> = self.flow.control.successors(block).collect();
        targets.sort_unstable();
        let id = self.flow.statements[last];
        let mut point = self.point_at(&state, id, around, reached);
        let conditions = match &point.unit.tree.statements[id].kind {
            StatementKind::Do { control: DoControl::While(condition), .. } if targets.len() == 2 => {
                let condition = point.condition(condition);
                vec![condition.clone(), condition.not()]
            }
            _ => SymbolicUnit::branches(&mut point, last, &targets),
        };
        for (target, condition) in targets.into_iter().zip(conditions) {
            let condition = Condition::all([reached.clone(), condition]);
            self.note_early_exit(around, target, &condition);
            if target > block && condition != Condition::False {
                ways.entry(target).or_default().push(IncomingEdge {
                    source: Some(block),
                    condition,
                    state: state.clone(),
                });
            }
        }
    }

    /// Records that a loop's normal completion depends on the condition of an early exit.
    fn note_early_exit(&mut self, around: &[LoopRegionId], target: BlockId, condition: &Condition) {
        let to = self.flow.control.blocks[target].first;
        for &region in around {
            let of = &self.regions[region];
            if (to < of.first || to > of.end)
                && let Some(place) = of.ends_normally
            {
                self.places.add_dependence(place, condition);
            }
        }
    }

    /// Executes the header of a counted loop.
    fn count(
        &mut self,
        block: BlockId,
        around: &[LoopRegionId],
        state: &SymbolicState,
        reached: &Condition,
        ways: &mut BTreeMap<BlockId, Vec<IncomingEdge>>,
    ) {
        let Some((&region, outer)) = around.split_last() else { return };
        let last = self.flow.control.blocks[block].last;
        let id = self.flow.statements[last];
        let tree = self.tree;
        let StatementKind::Do { control, .. } = &tree.statements[id].kind else { return };
        let mut inside = state.clone();
        self.begin_region(&mut inside, region, around);
        let mut behind = state.clone();
        let before = state.clone();
        self.havoc_changed(&before, &mut behind, region, outer);
        let range = match control {
            DoControl::Counted { variable, lower, upper, step } => {
                let mut point = self.point_at(state, id, outer, reached);
                let is_integer = variable_is_integer(&point, variable);
                let (lower, upper) = (point.integer(lower), point.integer(upper));
                let step = step.as_deref().map_or(Some(1), |step| step_of(&mut point, step));
                let name = point.text(tree.statements[id].span);
                let name = variable.as_name().map_or(name, |name| tree.names.text(name.name).to_owned());
                let key = point.scalar_key(variable);
                let (range, value) = self.counter(region, name, lower.clone(), upper.clone(), step);
                if let Some(key) = key.filter(|_| is_integer) {
                    inside.set_scalar(key.clone(), value);
                    let left_with = match step {
                        Some(1) => upper.clone().checked_add_constant(1).and_then(|next| maximum(vec![next, lower])),
                        Some(-1) => upper.clone().checked_add_constant(-1).and_then(|next| minimum(vec![next, lower])),
                        _ => None,
                    };
                    if let Some(value) = left_with {
                        behind.set_scalar(key, value);
                    }
                }
                if is_integer {
                    self.advance_counters(region, state, &mut inside, &mut behind);
                }
                if is_integer { range } else { Condition::True }
            }
            DoControl::Concurrent(header) => {
                let mut point = self.point_at(state, id, outer, reached);
                point.chain = around.to_vec();
                concurrent(&mut point, region, header)
            }
            DoControl::Forever | DoControl::While(_) => Condition::True,
        };
        let mut normally = reached.clone();
        if self.regions[region].is_left_early {
            let around_region = outer.last().copied().unwrap_or_default();
            let info = PlaceInfo {
                text: "the loop ends".into(),
                region: around_region,
                origin: PlaceOrigin::Opaque(ThinVec::new()),
                definition: None,
            };
            let place = self.places.add(info);
            self.places.add_dependence(place, &range);
            self.regions[region].ends_normally = Some(place);
            normally = Condition::all([normally, Condition::Logical(place, true)]);
        }
        for target in self.flow.control.successors(block) {
            let first = self.flow.control.blocks[target].first;
            let is_inside = self.regions[region].first < first && first <= self.regions[region].end;
            let (condition, state) = if is_inside {
                (Condition::all([reached.clone(), range.clone()]), inside.clone())
            } else {
                (normally.clone(), behind.clone())
            };
            if target > block && condition != Condition::False {
                ways.entry(target).or_default().push(IncomingEdge { source: Some(block), condition, state });
            }
        }
    }

    /// Adds a counter to a region. Returns the counter's range condition and the value of the loop variable.
    pub fn counter(
        &mut self,
        region: LoopRegionId,
        name: String,
        lower: Term,
        upper: Term,
        step: Option<i64>,
    ) -> (Condition, Term) {
        let place = self.places.add(PlaceInfo {
            text: name.as_str().into(),
            region,
            origin: PlaceOrigin::Counted,
            definition: None,
        });
        let number = place_term(place);
        let runs = step.and_then(|step| {
            if step > 0 { Condition::at_most(&lower, &upper) } else { Condition::at_most(&upper, &lower) }
        });
        let direct = |first: Term, last: Option<Term>, value: Term| Counter {
            place,
            name: name.clone(),
            value,
            first,
            last,
            lower: lower.clone(),
            upper: upper.clone(),
            runs: runs.clone().unwrap_or(Condition::True),
            is_descending: step == Some(-1),
        };
        let in_order = |parts: [Option<Condition>; 2]| Condition::all(parts.into_iter().flatten());
        let (range, counter) = match step {
            Some(1) => {
                let parts = [Condition::at_most(&lower, &number), Condition::at_most(&number, &upper)];
                (in_order(parts), direct(lower.clone(), Some(upper.clone()), number))
            }
            Some(-1) => {
                let parts = [Condition::at_most(&number, &lower), Condition::at_most(&upper, &number)];
                (in_order(parts), direct(lower.clone(), Some(upper.clone()), number))
            }
            Some(step) if step != 0 => {
                let value = number.clone().checked_mul(step).and_then(|way| sum(&lower, &way));
                let value = value.unwrap_or_else(|| number.clone());
                let within =
                    if step > 0 { Condition::at_most(&value, &upper) } else { Condition::at_most(&upper, &value) };
                let parts = [Condition::at_most(&constant(0), &number), within];
                let last = self.last_iteration(region, &lower, &upper, step);
                (in_order(parts), direct(constant(0), last, value))
            }
            // Whether the loop runs at all depends on the step.
            _ => {
                let mut reads = Vec::new();
                [&lower, &upper].into_iter().for_each(|bound| places_of(bound, &mut reads));
                let origin = PlaceOrigin::Opaque(reads.into());
                let info =
                    PlaceInfo { text: format!("an iteration for {name}").into(), region, origin, definition: None };
                let is_one = Condition::Logical(self.places.add(info), true);
                (is_one, direct(lower.clone(), None, number))
            }
        };
        let value = counter.value.clone();
        self.regions[region].counters.push(counter);
        (range, value)
    }

    /// Returns the index of the last iteration, counted from 0: the range divided by the step, rounded down.
    fn last_iteration(&mut self, region: LoopRegionId, lower: &Term, upper: &Term, step: i64) -> Option<Term> {
        let distance = difference(upper, lower)?;
        if let Some(distance) = distance.as_constant() {
            let (distance, step) = if step > 0 { (distance, step) } else { (-distance, -step) };
            return Some(constant(distance.div_euclid(step)));
        }
        let parent = self.regions[region].parent.unwrap_or_default();
        let place = self.places.add(PlaceInfo {
            text: "the last iteration".into(),
            region: parent,
            origin: PlaceOrigin::Joined,
            definition: None,
        });
        let number = place_term(place);
        let (distance, size) = if step > 0 { (distance, step) } else { (distance.checked_mul(-1)?, -step) };
        let reached = product(&number, &constant(size))?;
        let next = reached.clone().checked_add_constant(size)?;
        self.places.define(
            place,
            Condition::all([Condition::at_most(&reached, &distance)?, Condition::less(&distance, &next)?]),
        );
        Some(number)
    }
}

fn variable_is_integer(point: &Point<'_, '_>, variable: &crate::syntax::Reference) -> bool {
    let type_ = point.unit.resolved.type_of(point.unit.tree, point.statement, variable);
    type_.is_some_and(|type_| type_.is_integer())
}

/// Returns a step that is a non-zero constant.
pub fn step_of(point: &mut Point<'_, '_>, step: &Expression) -> Option<i64> {
    point.integer(step).as_constant().filter(|&step| step != 0)
}

/// Evaluates the counters and the mask of DO CONCURRENT or FORALL.
pub fn concurrent(point: &mut Point<'_, '_>, region: LoopRegionId, header: &ConcurrentHeader) -> Condition {
    let mut parts = Vec::new();
    for control in &header.controls {
        let (lower, upper) = (point.integer(&control.lower), point.integer(&control.upper));
        let step = control.step.as_ref().map_or(Some(1), |step| step_of(point, step));
        let name = point.unit.tree.names.text(control.variable.name).to_owned();
        let (range, value) = point.unit.counter(region, name, lower, upper, step);
        parts.push(range);
        let named = (control.variable.name, value);
        point.unit.regions[region].names.push(named.clone());
        point.bound.push(named);
    }
    if let Some(mask) = &header.mask {
        parts.push(point.condition(mask));
    }
    Condition::all(parts)
}
