//! Proves that no value of a variable flows into an iteration of a construct, or out of the construct.
//!
//! A write *covers* a use if it precedes the use in the same iteration of their common loops, and sets the element that
//! is used. The solver is asked for an element and a path on which no write covers the use. A recurrence such as
//! `w(k) = w(k-1)` is not recognised, so its array counts as not covered.

use camfort_math::symbolic::{Condition, SymbolicVariable, Term, variable_term};
use camfort_semantics::names::{Symbol, SymbolId};
use camfort_semantics::values::accesses::{AccessKind, AccessSubscript, DataAccess, SymbolicRange};
use camfort_solve::conditions::ConditionSolver;
use camfort_source::limits;
use camfort_syntax::StatementKind;

use super::effects::{MAX_ACCESSES, NestEffects};
use super::invariance::Invariance;
use super::nest::{ConstructNest, ParallelConstruct};

/// The accesses to one variable, inside and outside of one construct.
pub(super) struct VariableFlow<'a, 'n, 'f, 't> {
    effects: &'a NestEffects<'n, 'f, 't>,
    nest: &'n ConstructNest<'f, 't>,
    construct_index: usize,
    construct: &'n ParallelConstruct<'f>,
    symbol: SymbolId,
    variable: &'t Symbol,
    solver: ConditionSolver,
}

impl<'a, 'n, 'f, 't> VariableFlow<'a, 'n, 'f, 't> {
    /// Prepares the proofs for a variable in the construct with the given index.
    pub(super) fn new(effects: &'a NestEffects<'n, 'f, 't>, index: usize, symbol: SymbolId) -> Self {
        let nest = effects.nest;
        let (construct, variable) = (&nest.constructs[index], nest.file.resolved.symbol(symbol));
        VariableFlow { effects, nest, construct_index: index, construct, symbol, variable, solver: nest.file.solver() }
    }

    /// Tests whether each iteration or thread sets every element before it uses that element. If the copies are
    /// initialised, a use is also harmless where no iteration changes the variable.
    pub(super) fn sets_before_use(&mut self, is_initialised: bool) -> bool {
        let accesses = Vec::from_iter(self.nest.accesses_to(self.symbol, &self.construct.statements));
        let premise = if is_initialised {
            let invariance = Invariance::new(self.effects, self.construct_index);
            let changes = accesses.iter().filter(|access| access.kind.may_change());
            Condition::any(changes.map(|change| invariance.invariant_part(&change.guard)).collect::<Vec<_>>())
        } else {
            Condition::True
        };
        (0..accesses.len()).all(|position| {
            !self.is_use(accesses[position]) || self.is_covered(accesses[position], &accesses[..position], &premise)
        })
    }

    /// Tests whether every iteration of a loop construct sets the whole variable.
    pub(super) fn is_set_by_every_iteration(&mut self) -> bool {
        let accesses = Vec::from_iter(self.nest.accesses_to(self.symbol, &self.construct.statements));
        let (Some(&id), Some(&first)) = (self.construct.loops.last(), accesses.first()) else { return false };
        let (statement, guard) = (self.nest.unit.loops[id].last, self.nest.unit.loops[id].guard.clone());
        let subscripts = vec![AccessSubscript::Range(SymbolicRange::default()); first.subscripts.len()];
        let at_end = DataAccess { statement, subscripts, innermost_loop: Some(id), guard, ..first.clone() };
        self.is_covered(&at_end, &accesses, &Condition::True)
    }

    /// Tests whether anything may use the value that the variable has at the end of the construct.
    pub(super) fn may_be_used_afterwards(&mut self) -> bool {
        let (nest, file, variable) = (self.nest, self.nest.file, self.variable);
        let (statements, bounds) = (&self.construct.statements, &file.tree.units[nest.unit_id]);
        let enclosing_loop = nest.unit.points(statements.start).first().and_then(|point| point.innermost_loop);
        let outermost_loop = nest.unit.loop_and_ancestors(enclosing_loop).last();
        let first_reachable = outermost_loop.map_or(statements.end - 1, |id| nest.unit.loops[id].header);
        if !file.accesses.procedures.is_local(nest.unit_id, variable)
            || variable.is_dummy
            || variable.is_result
            || variable.in_common
            || file.is_used_by_internal(nest.unit_id, self.symbol)
            || file.accesses.hidden.may_hide(variable.name, first_reachable, bounds.last)
        {
            return true;
        }
        let is_original = |access: &&DataAccess| {
            let has_copy = |index: usize| {
                let construct = &nest.constructs[index];
                !construct.statements.contains(&statements.start) && construct.has_own_copy(self.symbol)
            };
            access.variable.symbol == self.symbol
                && !nest.ancestors(nest.innermost_construct(access.statement)).any(has_copy)
        };
        let outside_accesses = nest.unit.accesses.iter().filter(|access| !statements.contains(&access.statement));
        let (earlier_accesses, later_accesses): (Vec<_>, Vec<_>) =
            outside_accesses.filter(is_original).partition(|access| access.statement < statements.start);
        let is_repeated = variable.is_saved || nest.unit.cycle_around(statements.start).is_some();
        let is_exposed_before = (0..earlier_accesses.len()).any(|position| {
            // The write must be executed again between the construct and the use.
            let common_loop = nest.unit.common_loop(earlier_accesses[position].innermost_loop, enclosing_loop);
            let first = earlier_accesses[..position]
                .partition_point(|write| !nest.unit.is_inside(write.innermost_loop, common_loop));
            self.is_use(earlier_accesses[position])
                && (is_repeated || common_loop.is_some())
                && !self.is_covered(earlier_accesses[position], &earlier_accesses[first..position], &Condition::True)
        });
        is_exposed_before
            || (0..later_accesses.len()).any(|position| {
                self.is_use(later_accesses[position])
                    && !self.is_covered(later_accesses[position], &later_accesses[..position], &Condition::True)
            })
    }

    /// Tests whether an access certainly gives a value to the elements that it names. A copy of a pointer is a new
    /// pointer, so only an association sets it.
    fn is_definition(&self, access: &DataAccess) -> bool {
        if !access.variable.components.is_empty() || access.is_masked {
            return false;
        }
        if self.variable.is_pointer {
            let kind = self.nest.file.tree.statements[access.statement].kind.executed_statement();
            return access.kind == AccessKind::Allocate
                || matches!(kind, StatementKind::PointerAssignment { target, .. }
                    if target.parts[0].name.span.start == access.span.start);
        }
        // The access does not show whether it is to a substring, or to one part of a complex number.
        let may_be_part = access.subscripts.is_empty() || self.variable.type_.is_some_and(|type_| type_.is_character());
        access.kind == AccessKind::Write && (access.is_whole || !may_be_part)
    }

    /// Tests whether an access may depend on an earlier definition.
    fn is_use(&self, access: &DataAccess) -> bool {
        if self.variable.is_pointer { !self.is_definition(access) } else { access.kind.may_read() }
    }

    /// Tests whether the `earlier` accesses set every element that `usage` may access, provided that `premise` holds.
    fn is_covered(&mut self, usage: &DataAccess, earlier: &[&DataAccess], premise: &Condition) -> bool {
        let unit = self.nest.unit;
        if limits::exceeds!(earlier.len(), MAX_ACCESSES) || unit.cycle_around(usage.statement).is_some() {
            return false;
        }
        let definitions = earlier.iter().filter(|access| self.is_definition(access));
        let coverage =
            Condition::any(definitions.filter_map(|write| self.sets_element(write, usage)).collect::<Vec<_>>());
        let bounds = usage.subscripts.iter().map(AccessSubscript::bounds);
        let ranges = bounds.map(|(lower, upper)| SymbolicRange { lower: lower.cloned(), upper: upper.cloned() });
        let is_accessed = self.has_element(&ranges.collect::<Vec<_>>());
        let is_in_bounds = unit.bounds.get(&self.symbol).and_then(|bounds| self.has_element(bounds));
        let conditions = [premise.clone(), unit.execution_condition(usage), coverage.not()].into_iter();
        self.solver.is_impossible(&conditions.chain(is_accessed).chain(is_in_bounds).collect::<Vec<_>>())
    }

    /// Returns the condition under which a write has certainly set the element in question when `usage` is reached.
    fn sets_element(&self, write: &DataAccess, usage: &DataAccess) -> Option<Condition> {
        let unit = self.nest.unit;
        let common_loop = unit.common_loop(write.innermost_loop, usage.innermost_loop);
        if !unit.is_fixed_condition(&write.guard, common_loop) {
            return None;
        }
        let mut unguarded_write = DataAccess { guard: Condition::True, kind: AccessKind::Write, ..write.clone() };
        if self.variable.is_pointer {
            unguarded_write.subscripts.clear();
        }
        let section = Some(unit.section(&unguarded_write, common_loop)).filter(|section| section.is_exact)?;
        let mut conditions = vec![write.guard.clone(), self.has_element(&section.ranges)?];
        for id in unit.loop_and_ancestors(write.innermost_loop).take_while(|&id| Some(id) != common_loop) {
            let (lower, upper) = unit.loops[id].counter.as_ref()?.bounds()?;
            conditions.push(Condition::at_most(lower, upper)?);
        }
        Some(Condition::all(conditions))
    }

    /// Returns the condition that the element in question lies within the given ranges.
    fn has_element(&self, ranges: &[SymbolicRange]) -> Option<Condition> {
        let mut conditions = Vec::new();
        for (range, dimension) in ranges.iter().zip(0..) {
            let index = self.element_index(dimension);
            conditions.extend(range.lower.iter().map(|lower| Condition::at_most(lower, &index)));
            conditions.extend(range.upper.iter().map(|upper| Condition::at_most(&index, upper)));
        }
        Some(Condition::all(conditions.into_iter().collect::<Option<Vec<_>>>()?))
    }

    /// Returns one subscript of the element in question: a symbolic variable that no term of the unit uses.
    fn element_index(&self, dimension: u32) -> Term {
        variable_term(self.nest.unit.second_copy(SymbolicVariable(dimension)))
    }
}
