//! C004: one variable is passed as an input and as a result, and the callee reads an element after writing it.

use camfort_diagnostics::{Finding, Location};
use camfort_math::symbolic::{
    Atom, Condition, SymbolicVariable, Term, any_variable, difference, substitute, variable_term,
};
use camfort_semantics::values::accesses::{
    AccessKind, AccessSubscript, DataAccess, SymbolicRange, UnitAccesses, ValueOrigin,
};
use camfort_solve::DecisionProcedure;
use camfort_solve::conditions::ConditionSolver;
use camfort_source::limits;
use camfort_syntax::forms::{as_reference, form};
use camfort_syntax::{Argument, ArgumentValue, Expression, ExpressionKind, Section, StatementKind};

use super::call::{ResolvedCall, cite_callee};
use super::reasons::CallReason;
use super::rules::ALIASED_ARGUMENTS;
use super::signature::{DummyUsage, Signature};
use crate::context::ProcedureContext;

/// The maximum number of pairs of a write and a read that are compared for two arguments.
const MAX_PAIRS: usize = 400;

/// Returns the finding on the first result of a call that overwrites an input too early.
pub(super) fn finding(call: &ResolvedCall<'_, '_>, callee: &Signature) -> Option<Finding> {
    callee.dummies.iter().find(|dummy| dummy.is_assigned)?;
    let (actuals, dummies) = (call.actuals(callee), &callee.dummies);
    let forms =
        Vec::from_iter(actuals.iter().map(|actual| actual.filter(|argument| is_contiguous(argument)).map(form)));
    let has_parts = |position: usize| {
        forms[position].is_some() && (dummies[position].is_array || dummies[position].type_.is_none())
    };
    let used_positions =
        (0..dummies.len()).filter(|&position| has_parts(position) && dummies[position].usage > DummyUsage::PassedOn);
    let (results, inputs): (Vec<_>, Vec<_>) = used_positions.partition(|&position| dummies[position].is_assigned);
    let pairs = results.iter().flat_map(|&result| inputs.iter().map(move |&input| [result, input]));
    let mut pairs = pairs.filter(|&[result, input]| forms[result] == forms[input]).peekable();
    pairs.peek()?;
    call.inspect_callee(callee, |procedure| {
        let unit = procedure.accesses();
        let actual_of = |variable| {
            let ValueOrigin::Entry(key) = &unit.value_info(variable).origin else { return None };
            let name = procedure.file.tree().names.text(procedure.file.names().symbol(key.symbol).name);
            actuals[callee.dummy_position(name).filter(|_| key.components.is_empty())?]
        };
        // Dummy arguments that get the same expression share the first of their symbolic variables.
        let passed_value = |variable: SymbolicVariable| {
            let actual = actual_of(variable)?;
            let has_same_actual = |&candidate: &SymbolicVariable| actual_of(candidate).map(form) == Some(form(actual));
            call.constant_value(actual)
                .or_else(|| (0..variable.0).map(SymbolicVariable).find(has_same_actual).map(variable_term))
        };
        pairs.find_map(|pair| {
            let [result, input] = pair.map(|position| dummies[position].name.as_str());
            let (write, read, is_decided) =
                AliasedBody { body: procedure, unit, passed_value: &passed_value }.conflict(result, input)?;
            let message =
                format!("'{}' overwrites its input '{input}', which is also passed as '{result}'", callee.name);
            let actual = actuals[pair[0]]?;
            let mut finding = call.finding(&ALIASED_ARGUMENTS, actual.span, "passed twice", message);
            let [write, read] =
                [write, read].map(|access| Location::from_span(procedure.file.view.texts(), access.span));
            cite_callee(&mut finding, write, "an element is written");
            cite_callee(&mut finding, read, "the element is then read");
            finding.set_help("pass a copy as the input");
            if !is_decided {
                finding.lower_severity(CallReason::UndecidedCondition);
            } else if call.is_ignored(actual) {
                finding.lower_severity(CallReason::IgnoredResult);
            }
            Some(finding)
        })
    })
}

/// Tests whether an actual argument is a designator that is passed without a copy.
fn is_contiguous(actual: &Expression) -> bool {
    let ExpressionKind::Reference(reference) = &actual.kind else { return false };
    let is_full_range = |subscript: &&Argument| {
        subscript.value == ArgumentValue::Section(Section { lower: None, upper: None, stride: None })
    };
    let mut rest = reference.arguments().skip_while(is_full_range);
    let is_strided =
        |subscript: &Argument| matches!(&subscript.value, ArgumentValue::Section(range) if range.stride.is_some());
    !rest.next().is_some_and(is_strided) && rest.all(|subscript| subscript.expression().is_some())
}

/// A callee with the values that one call passes.
struct AliasedBody<'f, 't> {
    body: ProcedureContext<'f, 't>,
    unit: &'f UnitAccesses,
    passed_value: &'f dyn Fn(SymbolicVariable) -> Option<Term>,
}

impl<'f> AliasedBody<'f, '_> {
    /// Returns a write of `result` and a later read of the same element of `input`, and whether they are certain.
    fn conflict(&self, result: &str, input: &str) -> Option<(&'f DataAccess, &'f DataAccess, bool)> {
        let (tree, resolved, unit) = (self.body.file.tree(), self.body.file.names(), self.unit);
        let symbol = |name| resolved.symbol_at(tree.units[self.body.id].last, tree.names.get(name)?);
        let (result, input) = (symbol(result)?, symbol(input)?);
        let layout = |symbol| {
            let dimensions = unit.bounds.get(&symbol).into_iter().flatten();
            let bounds = dimensions.flat_map(|dimension| [&dimension.lower, &dimension.upper]);
            Vec::from_iter(bounds.rev().skip(1).map(|bound| substitute(bound.as_ref()?, self.passed_value)))
        };
        if unit.has_entry
            || layout(result) != layout(input)
            || [result, input].iter().any(|&dummy| resolved.symbol(dummy).is_value)
        {
            return None;
        }
        let accesses = |symbol, kind| {
            unit.accesses.iter().filter(move |access| access.variable.symbol == symbol && access.kind == kind)
        };
        let reads = Vec::from_iter(accesses(input, AccessKind::Read));
        let is_self_copy = |write: &DataAccess| {
            let StatementKind::Assignment { value, .. } = tree.statements[write.statement].kind.executed_statement()
            else {
                return false;
            };
            as_reference(value).is_some_and(|reference| reference.parts[0].name.name == resolved.symbol(input).name)
                && unit.accesses_in(write.statement..=write.statement).iter().any(|read| {
                    read.variable.symbol == input
                        && read.variable.components == write.variable.components
                        && read.subscripts == write.subscripts
                })
        };
        let writes = accesses(result, AccessKind::Write).filter(|write| !write.is_masked && !is_self_copy(write));
        let pairs = writes.flat_map(|write| reads.iter().map(move |&read| (write, read))).enumerate();
        let mut solver = ConditionSolver::new(DecisionProcedure::Native, Default::default());
        let conflicts =
            pairs.take_while(|&(count, _)| !limits::exceeds!(count, MAX_PAIRS)).filter_map(|(_, (write, read))| {
                let (condition, is_decided) = self.dependence(write, read)?;
                solver.is_possible(&[condition]).then_some((write, read, is_decided))
            });
        conflicts.min_by_key(|&(.., is_decided)| !is_decided)
    }

    /// Returns the condition that a read follows a write of its element, and whether only sizes decide the condition.
    fn dependence(&self, write: &DataAccess, read: &DataAccess) -> Option<(Condition, bool)> {
        if write.variable.components != read.variable.components || write.subscripts.len() != read.subscripts.len() {
            return None;
        }
        let unit = self.unit;
        let loops = unit.loop_and_ancestors(write.innermost_loop).chain(unit.loop_and_ancestors(read.innermost_loop));
        let counters: Vec<_> = loops.map(|id| unit.loops[id].counter.as_ref()).collect::<Option<_>>()?;
        let ranges =
            Condition::all(counters.iter().filter_map(|counter| counter.range())).substitute(self.passed_value)?;
        // The first and the last element coincide if a size is 1, which is not evidence.
        let bounds = counters.iter().filter_map(|counter| counter.bounds());
        let length_conditions =
            bounds.filter_map(|(lower, upper)| Condition::less(lower, upper)?.substitute(self.passed_value));
        let length_condition = Condition::all(length_conditions.filter(|is_long| *is_long != Condition::False));
        let mut is_free = |variable| !ranges.mentions(variable);
        // The read is in the same iteration of all common loops, or in a later iteration of one of them.
        let common_loop = unit.common_loop(write.innermost_loop, read.innermost_loop);
        let is_later =
            write.statement < read.statement || write.statement == read.statement && read_trails_write(read, write);
        let mut orders = Vec::from_iter(is_later.then_some((common_loop, Condition::True)));
        for carrier in unit.loop_and_ancestors(common_loop).map(|id| &unit.loops[id]) {
            let counter = carrier.counter.as_ref()?;
            let [write_counter, read_counter] = [counter.variable, unit.twin(counter.variable)].map(variable_term);
            let (low, high) =
                if counter.step? > 0 { (write_counter, read_counter) } else { (read_counter, write_counter) };
            orders.push((carrier.parent, Condition::less(&low, &high)?));
        }
        let mut cases = Vec::new();
        for (shared_loop, order) in orders {
            let later_execution = unit.twin_substitution(shared_loop);
            let mut conjuncts = vec![
                order,
                length_condition.clone(),
                unit.execution_condition(write),
                unit.execution_condition(read).substitute(&later_execution)?,
            ];
            for (write_subscript, read_subscript) in write.subscripts.iter().zip(&read.subscripts) {
                let ([first, last], [read_first, read_last]) =
                    (index_range(write_subscript)?, index_range(read_subscript)?);
                let is_shifted = index_distance(read_subscript, write_subscript).is_some();
                for (write_end, read_end, is_below) in [(first, read_last, true), (last, read_first, false)] {
                    let Some((write_bound, read_bound)) = write_end.zip(read_end) else { continue };
                    // An unknown offset, such as a time level or an index array, usually keeps the elements apart.
                    let distance = substitute(&difference(write_bound, read_bound)?, self.passed_value)?;
                    let mut is_varying = |variable| {
                        unit.value_info(variable).origin != ValueOrigin::Counter && !unit.is_fixed_in(variable, None)
                    };
                    if !is_shifted && any_variable(&distance, &mut is_free)
                        || any_variable(read_bound, &mut is_varying)
                        || is_flattened(read_bound)
                    {
                        return None;
                    }
                    let read_bound = &substitute(read_bound, &later_execution)?;
                    let (low, high) = if is_below { (write_bound, read_bound) } else { (read_bound, write_bound) };
                    conjuncts.push(Condition::at_most(low, high)?);
                }
            }
            cases.push(Condition::all(conjuncts));
        }
        let guards = Condition::all([write.guard.clone(), read.guard.clone()]).substitute(self.passed_value)?;
        Some((Condition::any(cases).substitute(self.passed_value)?, !guards.any_variable(&mut is_free)))
    }
}

/// Tests whether an array assignment reads a section that starts before the one that it writes. A compiler makes no
/// temporary copy for two dummy arguments.
fn read_trails_write(read: &DataAccess, write: &DataAccess) -> bool {
    let sections =
        read.subscripts.iter().zip(&write.subscripts).filter(|pair| matches!(pair.1, AccessSubscript::Range(_)));
    let mut shifts = sections.filter_map(|(read, write)| index_distance(read, write));
    shifts.rfind(|&shift| shift != 0).is_some_and(|shift| shift < 0)
}

/// Returns the distance from the first written index to the first used one, if it is constant.
fn index_distance(read_subscript: &AccessSubscript, write_subscript: &AccessSubscript) -> Option<i64> {
    difference(index_range(read_subscript)?[0]?, index_range(write_subscript)?[0]?)?.as_constant()
}

/// Tests whether a subscript is like `i + (j-1)*n`. Only the caller knows that its rows do not overlap.
fn is_flattened(subscript: &Term) -> bool {
    let is_sum = subscript.terms().count() > 1;
    subscript.terms().any(|(atom, factor)| matches!(atom, Atom::Application(_)) || is_sum && factor.unsigned_abs() > 1)
}

/// Returns the first and the last index of a subscript that selects all indices between them.
fn index_range(subscript: &AccessSubscript) -> Option<[Option<&Term>; 2]> {
    match subscript {
        AccessSubscript::Index(index) => Some([Some(index); 2]),
        AccessSubscript::Range(SymbolicRange { lower, upper }) => Some([lower.as_ref(), upper.as_ref()]),
        AccessSubscript::Within(_) => None,
    }
}
