//! Accesses, loops and symbolic variables as plain data.

use std::ops::RangeInclusive;

use camfort_math::symbolic::{
    Atom, Condition, Operation, SymbolicVariable, Term, any_variable, constant, difference, remainder, variable_term,
};
use camfort_source::Span;
use camfort_syntax::StatementId;
use oxc_index::{IndexVec, define_index_type};
use rustc_hash::{FxHashMap, FxHashSet};

use crate::names::SymbolId;
use crate::values::ArrayKey;

define_index_type! {
    /// Index of a loop in [`UnitAccesses::loops`]. An outer loop has a smaller index than the loops inside it.
    pub struct AccessLoopId = u32;
}

/// The effect of an access on a variable.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum AccessKind {
    /// The value is used.
    Read,
    /// The variable is passed to a procedure that may use its value.
    MayRead,
    /// The variable is defined. This includes the variable of a loop of any kind, at the loop header.
    Write,
    /// The variable may be defined, or becomes accessible under another name.
    MayWrite,
    /// Only the shape or the bounds are used, as by SIZE or MOLD=.
    Inquire,
    /// The variable is an object of ALLOCATE.
    Allocate,
    /// The variable is an object of DEALLOCATE.
    Deallocate,
}

impl AccessKind {
    /// Tests whether the access may use the value.
    pub fn may_read(self) -> bool {
        matches!(self, AccessKind::Read | AccessKind::MayRead)
    }

    /// Tests whether the access may define the value.
    pub fn may_write(self) -> bool {
        matches!(self, AccessKind::Write | AccessKind::MayWrite)
    }

    /// Tests whether the access may change the value or the allocation status.
    pub fn may_change(self) -> bool {
        self.may_write() || matches!(self, AccessKind::Allocate | AccessKind::Deallocate)
    }
}

/// A range of indices. A missing bound is unknown, or is the bound of the array.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct SymbolicRange {
    /// The least index.
    pub lower: Option<Term>,
    /// The greatest index.
    pub upper: Option<Term>,
}

/// The indices that an access selects in one dimension.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum AccessSubscript {
    /// One index.
    Index(Term),
    /// Every index of a range. A missing bound is the bound of the array.
    Range(SymbolicRange),
    /// Some unknown indices within a range, as for a vector subscript, an implied DO or a stride other than 1.
    Within(SymbolicRange),
}

impl AccessSubscript {
    /// Returns the least and the greatest index in one execution of the statement.
    pub fn bounds(&self) -> (Option<&Term>, Option<&Term>) {
        match self {
            AccessSubscript::Index(index) => (Some(index), Some(index)),
            AccessSubscript::Range(range) | AccessSubscript::Within(range) => {
                (range.lower.as_ref(), range.upper.as_ref())
            }
        }
    }

    /// Returns the subscript with the declared bounds of its dimension in place of omitted ones.
    pub fn with_declared_bounds(&self, bounds: &SymbolicRange) -> AccessSubscript {
        let AccessSubscript::Range(SymbolicRange { lower, upper }) = self.clone() else { return self.clone() };
        let (lower, upper) = (lower.or_else(|| bounds.lower.clone()), upper.or_else(|| bounds.upper.clone()));
        AccessSubscript::Range(SymbolicRange { lower, upper })
    }
}

/// One access to a variable.
#[derive(Clone, Debug)]
pub struct DataAccess {
    /// The statement.
    pub statement: StatementId,
    /// The reference in the source.
    pub span: Span,
    /// The variable, which may be a scalar. An associate name of a whole variable is replaced by that variable.
    pub variable: ArrayKey,
    /// The effect.
    pub kind: AccessKind,
    /// One subscript for each dimension of each array in the reference, from left to right. The list is empty for a
    /// scalar.
    pub subscripts: Vec<AccessSubscript>,
    /// The innermost loop around the access. The header of a counted loop is outside that loop.
    pub innermost_loop: Option<AccessLoopId>,
    /// The condition under which the access is executed. It does not include the ranges of the loop counters.
    pub guard: Condition,
    /// Whether a mask may suppress the access or make it irrelevant: WHERE, MERGE, a MASK argument, an implied DO, or
    /// another operand of `.and.` or `.or.`.
    pub is_masked: bool,
    /// Whether a called procedure performs the access.
    pub is_by_callee: bool,
    /// The location of the reference inside the callee, if this access is a read that the callee certainly performs.
    pub callee_read: Option<Span>,
    /// Whether the reference is a name alone, without subscripts or components.
    pub is_whole: bool,
}

/// A loop. DO CONCURRENT and FORALL give one loop for each index, the first index outermost.
#[derive(Clone, Debug)]
pub struct AccessLoop {
    /// The first statement.
    pub header: StatementId,
    /// The last statement.
    pub last: StatementId,
    /// The loop around this one.
    pub parent: Option<AccessLoopId>,
    /// The counter, or `None` for DO WHILE and for a DO without loop control.
    pub counter: Option<LoopCounter>,
    /// The condition under which the loop's header is executed.
    pub guard: Condition,
    /// Whether a jump, RETURN or STOP may end the loop before its last iteration.
    pub is_left_early: bool,
}

/// The enclosing loop and the path condition at the start of a statement.
#[derive(Clone, Debug)]
pub struct StatementPoint {
    /// The statement.
    pub statement: StatementId,
    /// The innermost loop around the statement.
    pub innermost_loop: Option<AccessLoopId>,
    /// The condition under which the statement is executed.
    pub guard: Condition,
}

/// The counter of a loop.
#[derive(Clone, Debug)]
pub struct LoopCounter {
    /// The Fortran variable that counts the iterations.
    pub symbol: SymbolId,
    /// The symbolic variable for the counter's value in an iteration.
    pub variable: SymbolicVariable,
    /// The first value of the counter.
    pub first: Term,
    /// The bound at which the loop ends.
    pub limit: Term,
    /// The step, if it is a constant other than 0.
    pub step: Option<i64>,
}

impl LoopCounter {
    /// Returns a lower and an upper bound of the counter, if the direction of the loop is known.
    pub fn bounds(&self) -> Option<(&Term, &Term)> {
        Some(if self.step? > 0 { (&self.first, &self.limit) } else { (&self.limit, &self.first) })
    }

    /// Returns the condition that the counter has one of the values that it takes in the loop. Returns `None` if the
    /// step is not constant.
    pub fn range(&self) -> Option<Condition> {
        let ((lower, upper), value) = (self.bounds()?, variable_term(self.variable));
        let on_grid = match self.step?.checked_abs()? {
            1 => Condition::True,
            step => Condition::equal(&remainder(&difference(&value, &self.first)?, &constant(step))?, &constant(0))?,
        };
        Some(Condition::all([Condition::at_most(lower, &value)?, Condition::at_most(&value, upper)?, on_grid]))
    }
}

/// The meaning of a symbolic variable.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ValueOrigin {
    /// The counter of the loop that `ValueInfo::scope` names.
    Counter,
    /// The value of a scalar variable on entry to the unit.
    Entry(ArrayKey),
    /// The value of a scalar variable after a change that is not modelled, or where paths with different values join.
    Changed,
    /// The value of an expression that is not modelled, such as an array element or a comparison of reals.
    Expression,
    /// A condition on the flow of control that is not modelled, such as whether a loop ran to its end.
    Control,
}

/// The description of a symbolic variable.
#[derive(Clone, Debug)]
pub struct ValueInfo {
    /// The source-level value that the symbolic variable stands for.
    pub origin: ValueOrigin,
    /// The innermost loop in which the symbolic variable may have a different value in each iteration.
    pub scope: Option<AccessLoopId>,
    /// The value as lower-case Fortran text, for messages.
    pub text: String,
    /// The Fortran variables that occur in `text`.
    pub operands: Vec<ArrayKey>,
    /// Whether the value depends on a result of the intrinsic ALLOCATED.
    pub tests_allocation: bool,
}

/// The accesses of one program unit, without those of the procedures that it contains.
#[derive(Clone, Debug, Default)]
pub struct UnitAccesses {
    /// The accesses in the order of their statements, and within a statement in the order of execution.
    pub accesses: Vec<DataAccess>,
    /// The loops in source order.
    pub loops: IndexVec<AccessLoopId, AccessLoop>,
    /// The bounds of the arrays that the unit declares. A bound that is deferred or assumed is missing.
    pub bounds: FxHashMap<SymbolId, Vec<SymbolicRange>>,
    /// The variables that may be accessed where the unit does not name them, because of DATA, NAMELIST, EQUIVALENCE,
    /// an image selector or LOC.
    pub escaped: FxHashSet<SymbolId>,
    /// The variables whose allocation status may change without an access, as at the end of a construct that has a
    /// private copy. Each is paired with the statement that follows the change.
    pub reallocations: Vec<(StatementId, SymbolId)>,
    /// The disjoint ranges of statements that a backward jump may repeat. These ranges are not modelled as loops, so a
    /// symbolic variable may change between passes although its scope does not show that.
    pub cycles: Vec<RangeInclusive<StatementId>>,
    /// The last statement and the path condition of each branch that ends with a CALL or with output. Such a branch may
    /// be an error handler that stops the program.
    pub possible_stops: Vec<(StatementId, Condition)>,
    /// Whether the unit has an ENTRY statement.
    pub has_entry: bool,
    /// The names that declarations and statement functions read. These reads are not among the accesses.
    pub(super) read_by_declarations: FxHashSet<SymbolId>,
    pub(super) values: Vec<ValueInfo>,
    pub(super) points: Vec<StatementPoint>,
}

impl UnitAccesses {
    /// Returns the accesses of some consecutive statements.
    pub fn accesses_in(&self, statements: RangeInclusive<StatementId>) -> &[DataAccess] {
        let from_first =
            &self.accesses[self.accesses.partition_point(|access| access.statement < *statements.start())..];
        &from_first[..from_first.partition_point(|access| access.statement <= *statements.end())]
    }

    /// Returns the accesses to a variable or to its components.
    pub fn accesses_to(&self, symbol: SymbolId) -> impl Iterator<Item = &DataAccess> {
        self.accesses.iter().filter(move |access| access.variable.symbol == symbol)
    }

    /// Returns the enclosing loop and the path condition of a statement. A one-line IF or FORALL has a further entry
    /// for its action.
    pub fn points(&self, statement: StatementId) -> &[StatementPoint] {
        let from_first = &self.points[self.points.partition_point(|point| point.statement < statement)..];
        &from_first[..from_first.partition_point(|point| point.statement == statement)]
    }

    /// Returns a loop and the loops around it, inner loops first.
    pub fn loop_and_ancestors(&self, innermost: Option<AccessLoopId>) -> impl Iterator<Item = AccessLoopId> + '_ {
        std::iter::successors(innermost, |&id| self.loops[id].parent)
    }

    /// Returns the counters of a loop and of the loops around it, inner loops first.
    pub fn counters_around(&self, innermost: Option<AccessLoopId>) -> impl Iterator<Item = &LoopCounter> {
        self.loop_and_ancestors(innermost).filter_map(|id| self.loops[id].counter.as_ref())
    }

    /// Tests whether `inner` is `outer` or lies inside it. `None` stands for the whole unit.
    pub fn is_inside(&self, inner: Option<AccessLoopId>, outer: Option<AccessLoopId>) -> bool {
        let encloses = |outer: AccessLoopId, inner: AccessLoopId| {
            outer <= inner && self.loops[inner].header <= self.loops[outer].last
        };
        outer.is_none_or(|outer| inner.is_some_and(|inner| encloses(outer, inner)))
    }

    /// Returns the innermost loop that contains both loops. A loop counts as containing itself.
    pub fn common_loop(&self, left: Option<AccessLoopId>, right: Option<AccessLoopId>) -> Option<AccessLoopId> {
        self.loop_and_ancestors(left).find(|&id| self.is_inside(right, Some(id)))
    }

    /// Tests whether two accesses to an array never meet in different iterations of some nested loops, within one
    /// iteration of the loop `outside` them. This is the test of single subscripts (Goff, Kennedy and Tseng, 1991).
    pub fn are_independent(
        &self,
        [first, second]: [&DataAccess; 2],
        loops: &[AccessLoopId],
        outside: Option<AccessLoopId>,
    ) -> bool {
        let is_in_cycle = self.cycle_around(first.statement).is_some();
        let is_fixed = |term: &Term| !any_variable(term, &mut |one| is_in_cycle || !self.is_fixed_in(one, outside));
        // The subscripts that differ only by a constant, each with that constant.
        let pairs = first.subscripts.iter().zip(&second.subscripts).filter_map(|pair| match pair {
            (AccessSubscript::Index(left), AccessSubscript::Index(right)) => Some((left, left.distance_from(right)?)),
            _ => None,
        });
        // For a subscript that varies with only one counter, the factor of that counter.
        let factor = |subscript: &Term, counter: &LoopCounter| {
            let factor = subscript.coefficient(&Atom::SymbolicVariable(counter.variable));
            let rest =
                subscript.clone().checked_add_multiple(&variable_term(counter.variable), factor.checked_neg()?)?;
            (factor != 0 && is_fixed(&rest)).then_some(factor)
        };
        let counters = || loops.iter().map(|&id| self.loops[id].counter.as_ref());

        // `a(i, k)` never meets `a(i-1, k-1)` for one `k`, nor does `a(i)` meet `a(i-1)` if `i` has the step 2.
        let are_apart = pairs.clone().any(|(subscript, distance)| {
            let is_off_grid = |counter: &LoopCounter| {
                let stride =
                    factor(subscript, counter).zip(counter.step).and_then(|(factor, step)| factor.checked_mul(step));
                is_fixed(&counter.first)
                    && stride.and_then(|stride| distance.checked_rem(stride)).is_some_and(|rest| rest != 0)
            };
            distance != 0 && (is_fixed(subscript) || counters().flatten().any(is_off_grid))
        });
        // In `a(i) = a(i) + 1`, the element decides the iteration.
        let is_decided = |counter: &LoopCounter| {
            pairs.clone().any(|(subscript, distance)| distance == 0 && factor(subscript, counter).is_some())
        };
        are_apart || counters().all(|counter| counter.is_some_and(is_decided))
    }

    /// Returns the range of statements around `statement` that a backward jump may repeat, if there is one.
    pub fn cycle_around(&self, statement: StatementId) -> Option<&RangeInclusive<StatementId>> {
        self.cycles.iter().find(|cycle| cycle.contains(&statement))
    }

    /// Returns the description of a symbolic variable. A [second copy](Self::second_copy) has that of its original.
    pub fn value_info(&self, variable: SymbolicVariable) -> &ValueInfo {
        &self.values[variable.0 as usize % self.values.len()]
    }

    /// Tests whether a symbolic variable has one value throughout an iteration of the loop `iteration`, or throughout
    /// the unit if `iteration` is `None`.
    pub fn is_fixed_in(&self, variable: SymbolicVariable, iteration: Option<AccessLoopId>) -> bool {
        self.is_inside(iteration, self.value_info(variable).scope)
    }

    /// Like [`Self::is_fixed_in`], for all variables of a condition.
    pub fn is_fixed_condition(&self, condition: &Condition, iteration: Option<AccessLoopId>) -> bool {
        !condition.any_variable(&mut |variable| !self.is_fixed_in(variable, iteration))
    }

    /// Tests whether a condition depends on a variable of the program.
    pub fn depends_on(&self, condition: &Condition, symbol: SymbolId) -> bool {
        condition
            .any_variable(&mut |variable| self.value_info(variable).operands.iter().any(|key| key.symbol == symbol))
    }

    /// Returns a second copy of a symbolic variable. The copy stands for the variable's value in another iteration.
    pub fn second_copy(&self, variable: SymbolicVariable) -> SymbolicVariable {
        SymbolicVariable(variable.0 + self.values.len() as u32)
    }

    /// Returns a substitution that rewrites a term or condition for a second execution of its statement within the same
    /// iteration of `common_loop`. Each variable that is not [fixed](Self::is_fixed_in) in that iteration is replaced
    /// by its [second copy](Self::second_copy).
    pub fn second_execution(
        &self,
        common_loop: Option<AccessLoopId>,
    ) -> impl Fn(SymbolicVariable) -> Option<Term> + '_ {
        move |variable| (!self.is_fixed_in(variable, common_loop)).then(|| variable_term(self.second_copy(variable)))
    }

    /// Returns the condition under which an access is executed: its path condition and the known ranges of its loop
    /// counters.
    pub fn execution_condition(&self, access: &DataAccess) -> Condition {
        let ranges = self.counters_around(access.innermost_loop).filter_map(LoopCounter::range);
        Condition::all(ranges.chain([access.guard.clone()]))
    }

    /// Returns a term as Fortran text.
    pub fn term_text(&self, term: &Term) -> String {
        let mut text = String::new();
        let (positive_terms, negative_terms) =
            (term.terms().filter(|summand| summand.1 > 0), term.terms().filter(|summand| summand.1 < 0));
        for (atom, coefficient) in positive_terms.chain(negative_terms) {
            if coefficient < 0 {
                text.push('-');
            } else if !text.is_empty() {
                text.push('+');
            }
            if coefficient.unsigned_abs() != 1 {
                text += &format!("{}*", coefficient.unsigned_abs());
            }
            text += &self.atom_text(atom);
        }
        match term.constant_term() {
            number if text.is_empty() => number.to_string(),
            0 => text,
            number => format!("{text}{number:+}"),
        }
    }

    fn atom_text(&self, atom: &Atom) -> String {
        let application = match atom {
            Atom::SymbolicVariable(variable) => return self.value_info(*variable).text.clone(),
            Atom::Application(application) => application,
        };
        let operands = application.operands.iter().map(|operand| self.term_text(operand));
        let name = match application.operation {
            Operation::Product => return operands.collect::<Vec<_>>().join("*"),
            Operation::Quotient => {
                let parenthesise =
                    |text: String| if text.contains(['+', '-', '*']) { format!("({text})") } else { text };
                return format!("({})", operands.map(parenthesise).collect::<Vec<_>>().join("/"));
            }
            Operation::Remainder => "mod",
            Operation::Modulo => "modulo",
            Operation::Minimum => "min",
            Operation::Maximum => "max",
            Operation::Absolute => "abs",
        };
        format!("{name}({})", operands.collect::<Vec<_>>().join(","))
    }
}
