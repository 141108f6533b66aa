//! U002: an array is read over a range that its definitions do not cover.
//!
//! That some inputs leave an element undefined is weak evidence, because sizes and bounds are related in ways that one
//! procedure does not show. The rule therefore needs a proof for all inputs. It looks for a write that ends a constant
//! distance short of a read. It then pins the loop counters of the read to that end, and asks the solver whether any
//! earlier write can define one of the elements that are read there (a *face*). Pinning the counters leaves only
//! existential variables, so no quantifier is needed.

use camfort_diagnostics::Finding;
use camfort_math::symbolic::{Condition, Term, substitute, variable_term};
use camfort_semantics::values::accesses::{
    AccessKind, AccessLoopId, AccessSubscript, DataAccess, SymbolicRange, ValueOrigin,
};
use camfort_solve::conditions::ConditionSolver;
use camfort_source::limits;

use super::reasons::UndefinedReason;
use super::rules::ELEMENTS_NOT_DEFINED;
use super::variable::TrackedVariable;

/// The maximum number of writes that an array may have and still be checked.
const MAX_WRITES: usize = 64;

/// The assumed minimum number of elements in a range of unknown extent. In shorter ranges, the two ends coincide and
/// hide the fault.
const MIN_EXTENT: i64 = 4;

/// The lower or upper end of an array dimension at which a read reaches further than a write.
#[derive(Clone, Copy)]
struct Shortfall<'a> {
    dimension: usize,
    is_upper: bool,
    distance: i64,
    write: &'a DataAccess,
}

/// The executions of a read that access one boundary (face) or corner of the range that is read, such as `a(n,j)` for
/// all `j`.
struct ReadFace {
    subscripts: Vec<AccessSubscript>,
    /// The loops that are at their first or last iteration, each with the value of its counter.
    fixed_loops: Vec<(AccessLoopId, Term)>,
}

/// One read of an array, with the writes that may precede it.
struct ArrayRead<'v, 'a> {
    variable: &'v TrackedVariable<'a>,
    position: usize,
    read: &'a DataAccess,
    /// The subscripts, with the declared bounds in place of omitted ones.
    subscripts: Vec<AccessSubscript>,
    declared_bounds: &'a [SymbolicRange],
    writes: Vec<(usize, &'a DataAccess)>,
}

/// Returns a finding on the first read of elements that are not defined. A warning is preferred to a note.
pub(super) fn finding(variable: &TrackedVariable<'_>, solver: &mut ConditionSolver) -> Option<Finding> {
    if !variable.key.components.is_empty() {
        return None;
    }
    let declared_bounds = variable.unit.bounds.get(&variable.key.symbol)?;
    if limits::exceeds!(variable.writes.len(), MAX_WRITES) {
        return None;
    }
    let mut note = None;
    for (position, &read) in variable.accesses.iter().enumerate().filter(|(_, read)| read.kind == AccessKind::Read) {
        let dimensions = read.subscripts.iter().zip(declared_bounds);
        let subscripts = dimensions.map(|(subscript, bounds)| subscript.with_declared_bounds(bounds)).collect();
        let writes = variable.preceding_writes(position).collect();
        match (ArrayRead { variable, position, read, subscripts, declared_bounds, writes }).check(solver) {
            Some(_) if variable.unused_copy_reason(read).is_some() => {}
            Some(finding) if finding.reasons.is_empty() => return Some(finding),
            weaker_finding => note = note.or(weaker_finding),
        }
    }
    note
}

/// Returns `lower + margin <= upper`, or no constraint if a bound is unknown.
fn ordering_condition(lower: Option<&Term>, upper: Option<&Term>, margin: i64) -> Condition {
    let compare = || Condition::at_most(&lower?.clone().checked_add_constant(margin)?, upper?);
    compare().unwrap_or(Condition::True)
}

impl<'a> ArrayRead<'_, 'a> {
    fn check(&self, solver: &mut ConditionSolver) -> Option<Finding> {
        let shortfalls = self.shortfalls()?;
        let mut choices: Vec<Vec<Shortfall<'a>>> = shortfalls.iter().map(|&shortfall| vec![shortfall]).collect();
        for (index, &first) in shortfalls.iter().enumerate() {
            let crossing_shortfalls =
                shortfalls[index + 1..].iter().filter(|candidate| candidate.dimension != first.dimension);
            choices.extend(crossing_shortfalls.map(|&second| vec![first, second]));
        }
        choices.iter().find_map(|choice| {
            let face = self.face(choice)?;
            let premise = self.premise(&face, choice[0].write);
            let mut writes = self.writes.iter();
            let is_undefined = writes
                .all(|&(position, write)| self.cannot_define(&face, &premise, position, write, solver))
                && self.may_run(choice[0].write, &premise, solver);
            let reasons = is_undefined.then(|| self.doubts(&face, &premise, solver))??;
            let mut finding = self.report(&face, choice[0]);
            reasons.into_iter().for_each(|reason| finding.lower_severity(reason));
            if choice.iter().any(|&shortfall| self.may_fill_as_vector(shortfall)) {
                finding.lower_severity(UndefinedReason::FilledAsVector);
            }
            Some(finding)
        })
    }

    /// Returns whether a write such as `a(i,1,1)` may reach the missing columns through its first subscript. Its loop
    /// must be limited neither by the declared bound nor by the range that is read.
    fn may_fill_as_vector(&self, shortfall: Shortfall<'_>) -> bool {
        let (unit, subscripts) = (self.variable.unit, &shortfall.write.subscripts);
        let AccessSubscript::Index(index) = &subscripts[0] else { return false };
        let Some(last) = unit.hull(&subscripts[0], None).upper.filter(|last| last != index) else { return false };
        let may_exceed = |limit: &Term| last.distance_from(limit).is_none_or(|excess| excess > 0);
        let is_at_start =
            |dimension: usize| subscripts[dimension].bounds().1 == self.declared_bounds[dimension].lower.as_ref();
        shortfall.dimension > 0
            && (1..=shortfall.dimension).all(is_at_start)
            && self.declared_bounds[0].upper.as_ref().is_some_and(may_exceed)
            && unit.hull(&self.subscripts[0], None).upper.as_ref().is_some_and(may_exceed)
    }

    /// Returns whether the assumed sizes allow a write to run. They do not if it belongs to a case such as `n == 3`.
    fn may_run(&self, write: &DataAccess, premise: &Condition, solver: &mut ConditionSolver) -> bool {
        let is_fixed = |conjunct: &&Condition| self.variable.unit.is_fixed_condition(conjunct, None);
        let fixed_guard = Condition::all(write.guard.conjuncts().iter().filter(is_fixed).cloned());
        fixed_guard == Condition::True || !solver.is_impossible(&[premise.clone(), fixed_guard])
    }

    /// Returns, for each end of each dimension, the smallest distance by which a write falls short of the read. Returns
    /// `None` if one write evidently covers the read, or if an access has a different rank or lies in a GO TO loop.
    fn shortfalls(&self) -> Option<Vec<Shortfall<'a>>> {
        let unit = self.variable.unit;
        let is_regular = |access: &DataAccess| {
            access.subscripts.len() == self.declared_bounds.len() && unit.cycle_around(access.statement).is_none()
        };
        is_regular(self.read).then_some(())?;
        let mut shortfalls: Vec<Shortfall<'a>> = Vec::new();
        for &(position, write) in &self.writes {
            is_regular(write).then_some(())?;
            let common_loop = unit.common_loop(self.read.innermost_loop, write.innermost_loop);
            let mut is_covered = position < self.position;
            for (dimension, (read, write_subscript)) in self.subscripts.iter().zip(&write.subscripts).enumerate() {
                let (read_range, write_range) = (unit.hull(read, common_loop), unit.hull(write_subscript, common_loop));
                for (is_upper, outer, inner, bound) in [
                    (false, &write_range.lower, &read_range.lower, write_subscript.bounds().0),
                    (true, &read_range.upper, &write_range.upper, write_subscript.bounds().1),
                ] {
                    let distance =
                        outer.as_ref().zip(inner.as_ref()).and_then(|(outer, inner)| outer.distance_from(inner));
                    is_covered &= bound.is_none() || distance.is_some_and(|distance| distance <= 0);
                    let Some(distance) = distance.filter(|&distance| distance > 0) else { continue };
                    let shortfall = Shortfall { dimension, is_upper, distance, write };
                    match shortfalls.iter_mut().find(|end| (end.dimension, end.is_upper) == (dimension, is_upper)) {
                        Some(smallest) if distance < smallest.distance => *smallest = shortfall,
                        Some(_) => {}
                        None => shortfalls.push(shortfall),
                    }
                }
            }
            if is_covered {
                return None;
            }
        }
        Some(shortfalls)
    }

    /// Returns the executions of the read that access the given ends of the array's dimensions, if the loops are known
    /// to reach them.
    fn face(&self, choice: &[Shortfall<'_>]) -> Option<ReadFace> {
        let unit = self.variable.unit;
        let mut face = ReadFace { subscripts: self.subscripts.clone(), fixed_loops: Vec::new() };
        for &Shortfall { dimension, is_upper, .. } in choice {
            let subscript = &self.subscripts[dimension];
            if matches!(subscript, AccessSubscript::Within(_)) {
                return None;
            }
            let index = if is_upper { subscript.bounds().1 } else { subscript.bounds().0 }?;
            for (_, id, coefficient) in unit.counters_in(index) {
                let counter = unit.loops[id].counter.as_ref()?;
                let is_last = ((coefficient > 0) == is_upper) == (counter.step? > 0);
                if is_last && (unit.loops[id].is_left_early || !matches!(counter.step?, 1 | -1)) {
                    return None;
                }
                face.fixed_loops.push((id, if is_last { &counter.limit } else { &counter.first }.clone()));
            }
            face.subscripts[dimension] = AccessSubscript::Index(index.clone());
        }
        Some(face)
    }

    /// Returns the lower and upper bounds of the loops around an access and of the sections in it.
    fn ranges(&self, access: &'a DataAccess) -> Vec<(&Term, &Term)> {
        let loops = self.variable.unit.counters_around(access.innermost_loop).filter_map(|counter| counter.bounds());
        let sections = access.subscripts.iter().filter(|subscript| !matches!(subscript, AccessSubscript::Index(_)));
        loops.chain(sections.filter_map(|subscript| subscript.bounds().0.zip(subscript.bounds().1))).collect()
    }

    /// Returns the assumptions under which the read accesses the boundary elements in `face`, excluding the guard of
    /// the read.
    fn premise(&self, face: &ReadFace, nearest_write: &'a DataAccess) -> Condition {
        let unit = self.variable.unit;
        let counters = unit.counters_around(self.read.innermost_loop);
        let mut conditions: Vec<Condition> = counters.filter_map(|counter| counter.range()).collect();
        for (id, value) in &face.fixed_loops {
            let counter = unit.loops[*id].counter.as_ref();
            conditions.extend(counter.and_then(|counter| Condition::equal(&variable_term(counter.variable), value)));
        }
        let declared_ranges =
            self.declared_bounds.iter().filter_map(|range| range.lower.as_ref().zip(range.upper.as_ref()));
        for (lower, upper) in
            self.ranges(self.read).into_iter().chain(self.ranges(nearest_write)).chain(declared_ranges)
        {
            let has_counter = unit.counters_in(lower).chain(unit.counters_in(upper)).next().is_some();
            if !has_counter && upper.distance_from(lower).is_none() {
                conditions.push(ordering_condition(Some(lower), Some(upper), MIN_EXTENT - 1));
            }
        }
        // An element outside the array is a fault of another kind.
        for (subscript, bounds) in face.subscripts.iter().zip(self.declared_bounds) {
            let (lower, upper) = subscript.bounds();
            conditions.push(ordering_condition(bounds.lower.as_ref(), lower, 0));
            conditions.push(ordering_condition(upper, bounds.upper.as_ref(), 0));
        }
        Condition::all(conditions)
    }

    /// Returns whether it is proved that a write cannot define any of the boundary elements in `face` before they are
    /// read.
    fn cannot_define(
        &self,
        face: &ReadFace,
        premise: &Condition,
        position: usize,
        write: &DataAccess,
        solver: &mut ConditionSolver,
    ) -> bool {
        let unit = self.variable.unit;
        let mut is_impossible = |shared_loop: Option<AccessLoopId>, order: Condition| {
            let renaming = unit.second_execution(shared_loop);
            let mut conditions = vec![premise.clone(), self.read.guard.clone(), order];
            conditions.extend(unit.execution_condition(write).substitute(&renaming));
            for (read, write_subscript) in face.subscripts.iter().zip(&write.subscripts) {
                let (lower, upper) = write_subscript.bounds();
                let [lower, upper] = [lower, upper].map(|bound| substitute(bound?, &renaming));
                let (first, last) = read.bounds();
                conditions.push(ordering_condition(lower.as_ref(), last, 0));
                conditions.push(ordering_condition(first, upper.as_ref(), 0));
                conditions.push(ordering_condition(lower.as_ref(), upper.as_ref(), 0));
            }
            solver.is_impossible(&conditions)
        };
        let common_loop = unit.common_loop(self.read.innermost_loop, write.innermost_loop);
        (position > self.position || is_impossible(common_loop, Condition::True))
            && unit.loop_and_ancestors(common_loop).all(|id| {
                let order = unit.loops[id].counter.as_ref().and_then(|counter| {
                    let [read_iteration, write_iteration] =
                        [counter.variable, unit.second_copy(counter.variable)].map(variable_term);
                    let (low, high) = if counter.step? > 0 {
                        (write_iteration, read_iteration)
                    } else {
                        (read_iteration, write_iteration)
                    };
                    Condition::less(&low, &high)
                });
                is_impossible(unit.loops[id].parent, order.unwrap_or(Condition::True))
            })
    }

    /// Returns the reasons why reading the boundary elements in `face` may be harmless. Returns `None` if a test may
    /// exclude those elements.
    fn doubts(
        &self,
        face: &ReadFace,
        premise: &Condition,
        solver: &mut ConditionSolver,
    ) -> Option<Vec<UndefinedReason>> {
        let unit = self.variable.unit;
        let not_empty =
            self.ranges(self.read).into_iter().map(|(lower, upper)| ordering_condition(Some(lower), Some(upper), 0));
        let conditions: Vec<Condition> = self.read.guard.conjuncts().iter().cloned().chain(not_empty).collect();
        let execution_conditions = [premise.clone(), Condition::all(conditions.clone())];
        solver.is_possible(&execution_conditions).then_some(())?;
        let mut is_masked = self.read.is_masked;
        for condition in &conditions {
            let (mut has_counter, mut has_data, mut has_state) = (false, false, false);
            condition.for_each_variable(|variable| {
                let value = unit.value_info(variable);
                match value.origin {
                    ValueOrigin::Counter => {
                        has_counter |= face.fixed_loops.iter().any(|(id, _)| Some(*id) == value.scope)
                    }
                    _ if !face.fixed_loops.iter().any(|(id, _)| unit.is_inside(value.scope, Some(*id))) => {}
                    ValueOrigin::Expression => has_data = true,
                    ValueOrigin::Entry(_) | ValueOrigin::Changed | ValueOrigin::Control => has_state = true,
                }
            });
            // The premise states the range of each inner loop, which must not count as evidence that it is not empty.
            let is_implied = |solver: &mut ConditionSolver| {
                let mut is_inner = |variable| {
                    unit.value_info(variable).origin == ValueOrigin::Counter && !condition.mentions(variable)
                };
                let mut conjuncts: Vec<Condition> = premise.conjuncts().to_vec();
                conjuncts.retain(|conjunct| !conjunct.any_variable(&mut is_inner));
                conjuncts.push(condition.not());
                solver.is_impossible(&conjuncts)
            };
            if has_state || has_counter && !is_implied(solver) {
                return None;
            }
            is_masked |= has_data;
        }
        // Whole-array operations often run over a halo whose results nothing uses.
        let is_whole_dimension = self.subscripts != self.read.subscripts;
        // An undefined element does no harm in a copy of the array, whose users may skip that element. Nor does it in a
        // scalar that saves an element for the next iteration of a recurrence.
        let is_recurrence = self.read.innermost_loop.is_some()
            && self.writes.iter().any(|(_, write)| write.innermost_loop == self.read.innermost_loop);
        let is_copy = unit.assignment_of(self.variable.tree, self.read).is_some_and(|(copy, value)| {
            let target = self.variable.resolved.symbol(copy.variable.symbol);
            value.span == self.read.span
                && (target.shape.is_some() || is_recurrence)
                && !(target.is_dummy || target.use_associated || target.in_common)
        });
        let reasons = [
            is_masked.then_some(UndefinedReason::MaskedElements),
            is_whole_dimension.then_some(UndefinedReason::WholeDimension),
            is_copy.then_some(UndefinedReason::OnlyCopied),
        ];
        Some(reasons.into_iter().flatten().collect())
    }

    fn report(&self, face: &ReadFace, shortfall: Shortfall<'_>) -> Finding {
        let (variable, unit, write) = (self.variable, self.variable.unit, shortfall.write);
        let name = variable.name(self.read);
        let fixed_value = |symbolic_variable| {
            let is_counter = |id: AccessLoopId| {
                unit.loops[id].counter.as_ref().is_some_and(|counter| counter.variable == symbolic_variable)
            };
            face.fixed_loops.iter().find(|(id, _)| is_counter(*id)).map(|(_, value)| value.clone())
        };
        let text = |subscripts: &[AccessSubscript], replace: &dyn Fn(&Term) -> Option<Term>| {
            let ranges = subscripts.iter().map(|subscript| {
                let (lower, upper) = subscript.bounds();
                let range = SymbolicRange { lower: lower.and_then(replace), upper: upper.and_then(replace) };
                let hull = unit.hull(&AccessSubscript::Range(range.clone()), None);
                unit.range_text(&SymbolicRange { lower: hull.lower.or(range.lower), upper: hull.upper.or(range.upper) })
            });
            format!("{name}({})", ranges.collect::<Vec<_>>().join(","))
        };
        let missing_section = text(&face.subscripts, &|term| substitute(term, &fixed_value));
        let reader = if self.read.is_by_callee { " by the callee" } else { "" };
        let message = format!("'{missing_section}' is read{reader} before anything defines it");
        let label = format!("reads '{}'", text(&self.subscripts, &|term| Some(term.clone())));
        let mut finding = variable.finding(&ELEMENTS_NOT_DEFINED, self.read, message, &label);
        let defined_section = text(&write.subscripts, &|term| Some(term.clone()));
        finding.cite(variable.location(write.span), format!("defines only '{defined_section}'"));
        let index = write.subscripts[shortfall.dimension].bounds().0;
        let short_loop = index.and_then(|index| unit.counters_in(index).next()).map(|(_, id, _)| id);
        match short_loop.filter(|&id| !unit.is_inside(self.read.innermost_loop, Some(id))) {
            Some(id) => {
                let header = variable.location(variable.tree.statements[unit.loops[id].header].span);
                let line = header.start.line;
                finding.set_help(format!("extend the loop in line {line}, or define '{missing_section}' separately"));
                finding.cite(header, format!("this range is short by {}", shortfall.distance));
            }
            None => finding.set_help(format!("define '{missing_section}' first")),
        }
        finding
    }
}
