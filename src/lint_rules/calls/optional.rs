//! C005: an optional argument is used where it may be absent.
//!
//! A wrong PRESENT test is reported in the procedure. An unguarded use also becomes part of the signature, and is
//! reported at each call that omits the argument and reaches the use.

use camfort_diagnostics::{Finding, Location};
use camfort_math::symbolic::{Condition, SymbolicVariable, constant};
use camfort_semantics::names::SymbolKind;
use camfort_semantics::procedures::dummy_symbols;
use camfort_semantics::values::accesses::{AccessKind, DataAccess, ValueOrigin};
use camfort_solve::DecisionProcedure;
use camfort_solve::conditions::ConditionSolver;
use camfort_source::limits;
use camfort_syntax::forms::{as_name, as_reference, unparenthesised};
use camfort_syntax::visit::{walk_expressions, walk_references};
use camfort_syntax::{
    BinaryOperator, Expression, ExpressionKind, Identifier, Name, Reference, StatementId, StatementKind, Tree,
    UnaryOperator, declarative, intrinsics,
};
use serde::{Deserialize, Serialize};

use super::call::{ResolvedCall, cite_callee};
use super::reasons::CallReason;
use super::rules::ABSENT_OPTIONAL;
use super::signature::Signature;
use crate::context::ProcedureContext;

/// The maximum number of uses without a plain PRESENT test that are examined in a procedure.
const MAX_USES: usize = 200;
/// The maximum number of statements in a branch that may test the wrong argument. A longer one implements a feature
/// whose arguments are passed together.
const MAX_BRANCH_LENGTH: usize = 2;

/// A use of an optional argument, with conditions that assume its absence.
#[derive(Clone, PartialEq, Hash, Serialize, Deserialize)]
pub(super) struct OptionalUse {
    dummy: String,
    location: Location,
    /// The condition that the use is executed.
    reach_condition: Condition,
    /// The condition that the procedure avoids the use other than by a STOP.
    avoid_condition: Condition,
    /// The variables of the conditions that stand for something that a call decides.
    inputs: Vec<CallInput>,
    /// Whether the procedure has a PRESENT test for the argument.
    is_tested: bool,
}

/// A symbolic variable that stands for the presence or the value of a dummy argument.
#[derive(Clone, PartialEq, Hash, Serialize, Deserialize)]
struct CallInput {
    variable: SymbolicVariable,
    dummy: String,
    is_presence: bool,
}

/// Returns the finding on a call that omits an argument which the callee uses.
pub(super) fn finding(call: &ResolvedCall<'_, '_>, callee: &Signature) -> Option<Finding> {
    let actuals = callee.optional_uses.first().and(call.site.interface).map(|_| call.actuals(callee))?;
    let actual = |name: &str| callee.dummy_position(name).map(|position| actuals[position]);
    let mut solver = ConditionSolver::new(DecisionProcedure::Native, Default::default());
    let uses = callee.optional_uses.iter().filter(|usage| actual(&usage.dummy) == Some(None)).filter_map(|usage| {
        let passed_value = |variable| {
            let CallInput { dummy, is_presence, .. } = usage.inputs.iter().find(|input| input.variable == variable)?;
            let Some(actual) = actual(dummy)? else { return is_presence.then(|| constant(0)) };
            let symbol = call.symbol(actual);
            let may_be_absent =
                symbol.is_some_and(|symbol| symbol.is_optional || symbol.is_pointer || symbol.is_allocatable);
            if *is_presence { (!may_be_absent).then(|| constant(1)) } else { call.constant_value(actual) }
        };
        let is_certain = solver.is_impossible(&[usage.avoid_condition.substitute(&passed_value)?]);
        ((is_certain || !usage.is_tested) && solver.is_possible(&[usage.reach_condition.substitute(&passed_value)?]))
            .then_some((usage, is_certain))
    });
    let (OptionalUse { dummy, location, .. }, is_certain) = uses.min_by_key(|&(_, is_certain)| !is_certain)?;
    let message = format!("'{}' uses the optional argument '{dummy}', which this call omits", callee.name);
    let mut finding = call.finding(&ABSENT_OPTIONAL, call.site.span, &format!("called without '{dummy}'"), message);
    cite_callee(&mut finding, location.clone(), &format!("'{dummy}' is used"));
    if !is_certain {
        finding.lower_severity(CallReason::UndecidedCondition);
    }
    Some(finding)
}

/// Returns the uses of optional arguments that only a call can show to be wrong.
pub(super) fn unguarded_uses(procedure: ProcedureContext<'_, '_>) -> Vec<OptionalUse> {
    let body = OptionalUsage::new(procedure);
    let candidates = body.uses.iter().filter(|&&(id, name)| !body.has_mistaken_guard(id, name));
    // In MERGE or a conditional expression, a test in the same statement selects the value.
    let untested_uses = candidates.filter(|&&(id, name)| {
        body.is_in_action(id, name) || body.presence_tests.iter().all(|&(test_statement, _)| test_statement != id)
    });
    untested_uses.filter_map(|&(id, name)| body.describe_use(id, name)).collect()
}

/// Returns the findings on PRESENT tests that do not protect a use.
pub(super) fn wrong_guards(procedure: ProcedureContext<'_, '_>) -> Vec<Finding> {
    let (body, tree) = (OptionalUsage::new(procedure), procedure.file.tree());
    let locate = |span| Location::from_span(&tree.source.texts, span);
    let mut findings = Vec::from_iter(body.uses.iter().filter_map(|&(id, name)| {
        let (tested_name, dummy) = (tree.names.text(body.wrong_guard(id, name)?), body.describe_use(id, name)?.dummy);
        let fault = if tested_name == dummy {
            "in the expression that tests its presence".to_owned()
        } else {
            format!("where only '{tested_name}' is known to be present")
        };
        let message = format!("The optional argument '{dummy}' is used {fault}");
        let mut finding = Finding::new(&ABSENT_OPTIONAL, locate(tree.statements[id].span), message);
        finding.blame(locate(name.span), "may be absent");
        finding.set_help(format!("test 'present({dummy})' in an IF statement of its own"));
        finding.add_subject(&dummy);
        if !body.has_mistaken_guard(id, name) {
            finding.lower_severity(CallReason::PassedTogether);
        }
        Some(finding)
    }));
    findings.dedup_by(|next, first| next.message == first.message);
    findings
}

/// The references of a procedure to its optional arguments.
struct OptionalUsage<'f, 't> {
    procedure: ProcedureContext<'f, 't>,
    tree: &'t Tree,
    /// All references, in source order.
    references: Vec<(StatementId, Name)>,
    /// The arguments of PRESENT.
    presence_tests: Vec<(StatementId, Name)>,
    /// The references that need the argument, and are not in a branch that plainly tests it.
    uses: Vec<(StatementId, Identifier)>,
}

impl<'f, 't> OptionalUsage<'f, 't> {
    fn new(procedure: ProcedureContext<'f, 't>) -> Self {
        let (tree, resolved) = (procedure.file.tree(), procedure.file.names());
        let mut body =
            OptionalUsage { procedure, tree, references: Vec::new(), presence_tests: Vec::new(), uses: Vec::new() };
        let is_optional =
            |id, name| resolved.symbol_at(id, name).is_some_and(|symbol| resolved.symbol(symbol).is_optional);
        let mut dummies = dummy_symbols(tree, resolved, procedure.id).into_iter().flatten();
        if !dummies.any(|dummy| resolved.symbol(dummy).is_optional) {
            return body;
        }
        for &id in procedure.statements().iter().filter(|&&id| !matches!(tree.statements[id].kind, declarative!())) {
            let mut references = Vec::new();
            walk_references(&tree.names, &tree.statements[id].kind, &mut |reference, _| {
                body.presence_tests.extend(body.tested_argument(reference).map(|name| (id, name)));
                references.push(reference);
                let name = reference.parts[0].name;
                if !is_optional(id, name.name) {
                    return;
                }
                body.references.push((id, name.name));
                if !(limits::exceeds!(body.uses.len(), MAX_USES)
                    || body.enclosing_branches(id, name).any(|(test, ..)| body.requires_presence(test, name.name))
                    || reference.as_name().is_some()
                        && references.iter().any(|call| body.may_omit(id, call, reference)))
                {
                    body.uses.push((id, name));
                }
            });
        }
        body
    }

    /// Returns the argument of a reference to PRESENT.
    fn tested_argument(&self, reference: &Reference) -> Option<Name> {
        let argument = reference.arguments().next()?.expression()?;
        as_name(argument).filter(|_| self.tree.names.text(reference.parts[0].name.name) == "present")
    }

    /// Tests whether a condition is `present(name)`, or a conjunction with that operand.
    fn requires_presence(&self, condition: &Expression, name: Name) -> bool {
        as_reference(condition).and_then(|reference| self.tested_argument(reference)) == Some(name)
            || operands(condition, BinaryOperator::And).any(|operand| self.requires_presence(operand, name))
    }

    /// Tests whether `call` passes `actual` to a dummy argument that may be optional.
    fn may_omit(&self, id: StatementId, call: &Reference, actual: &Reference) -> bool {
        let (names, resolved, callee) = (&self.tree.names, self.procedure.file.names(), call.parts[0].name.name);
        let mut arguments = call.arguments().enumerate();
        let matching_argument = arguments.find(|(_, argument)| {
            argument.expression().and_then(as_reference).is_some_and(|reference| std::ptr::eq(reference, actual))
        });
        let Some((position, argument)) = matching_argument else { return false };
        let Some(symbol) = resolved.symbol_at(id, callee).map(|symbol| resolved.symbol(symbol)) else { return true };
        if let (SymbolKind::Intrinsic, Some(row)) = (&symbol.kind, intrinsics::procedure(names.text(callee))) {
            let dummy = argument.dummy_index(position, row.arguments.iter().map(|dummy| dummy.name), names);
            return matches!(row.name, "present" | "merge")
                || dummy.and_then(|index| row.arguments.get(index)).is_none_or(|dummy| dummy.is_optional);
        }
        let dummy = symbol.kind.interface().and_then(|interface| interface.dummy_for(argument, position, names));
        // A procedure of the same file may be known to read its own optional scalar without a test.
        let is_needed = || {
            let procedures = &self.procedure.file.accesses().procedures;
            let location = resolved.symbol_at(id, callee).and_then(|symbol| procedures.location(symbol));
            let is_read = |access: &DataAccess| access.callee_read.is_some() && access.subscripts.is_empty();
            let is_actual = |access: &&DataAccess| access.span.start == actual.parts[0].name.span.start;
            location.is_some_and(|location| location.unit_in_this_file().is_some())
                && self.procedure.accesses().accesses_in(id..=id).iter().filter(is_actual).any(is_read)
        };
        (symbol.shape.is_none() || call.parts.len() > 1)
            && dummy.is_none_or(|dummy| dummy.attributes.optional && !is_needed())
    }

    fn is_in_action(&self, id: StatementId, name: Identifier) -> bool {
        self.tree.statements[id].kind.action().is_some_and(|action| action.span.encloses(name.span))
    }

    /// Returns the condition, the header and the last statement of each IF branch around a use, innermost first.
    fn enclosing_branches(
        &self,
        id: StatementId,
        name: Identifier,
    ) -> impl Iterator<Item = (&'t Expression, StatementId, StatementId)> {
        let tree = self.tree;
        let blocks = tree.constructs_around(id).filter_map(move |construct| {
            Some((construct.branch_header(id).filter(|&header| header != id)?, construct.branch_end(id) - 1))
        });
        self.is_in_action(id, name).then_some((id, id)).into_iter().chain(blocks).filter_map(move |(header, last)| {
            use StatementKind::{ElseIf, If, IfThen};
            let (If { condition, .. } | IfThen(condition) | ElseIf(condition, _)) = &tree.statements[header].kind
            else {
                return None;
            };
            Some((condition, header, last))
        })
    }

    /// Returns the argument of a PRESENT test that is meant to protect a use, but does not.
    fn wrong_guard(&self, id: StatementId, name: Identifier) -> Option<Name> {
        let tests_absence = |operand: &Expression| {
            let ExpressionKind::Unary(UnaryOperator::Not, test) = &unparenthesised(operand).kind else { return false };
            self.requires_presence(test, name.name)
        };
        let mut is_beside_test = false;
        walk_expressions(&self.tree.names, &self.tree.statements[id].kind, &mut |expression| {
            is_beside_test |= expression.span.encloses(name.span)
                && (self.requires_presence(expression, name.name)
                    || operands(expression, BinaryOperator::Or).any(tests_absence));
        });
        if is_beside_test {
            return Some(name.name);
        }
        let (condition, header, last) = self.enclosing_branches(id, name).next()?;
        let in_branch = self.references.iter().filter(|(statement, _)| (header..=last).contains(statement));
        let other_references = in_branch.filter(|(_, argument)| *argument != name.name);
        self.tested_argument(as_reference(condition)?)
            .filter(|_| last <= header + MAX_BRANCH_LENGTH && other_references.count() == 1)
    }

    /// Tests whether the wrong guard of a use is evidently a slip: it is in the same expression, or repeats a test.
    fn has_mistaken_guard(&self, id: StatementId, name: Identifier) -> bool {
        let is_repeated =
            |tested_name| self.presence_tests.iter().filter(|&&(_, other_name)| other_name == tested_name).count() > 1;
        self.wrong_guard(id, name).is_some_and(|tested_name| tested_name == name.name || is_repeated(tested_name))
    }

    /// Returns the conditions of a use, unless the argument is or may be known to be present there.
    fn describe_use(&self, id: StatementId, name: Identifier) -> Option<OptionalUse> {
        let (tree, file, unit) = (self.tree, self.procedure.file, self.procedure.accesses());
        let is_certain = |access: &&DataAccess| {
            !access.is_whole || !matches!(access.kind, AccessKind::MayRead | AccessKind::MayWrite)
        };
        let access =
            unit.accesses_in(id..=id).iter().filter(is_certain).find(|access| access.span.start == name.span.start)?;
        let tests = Vec::from_iter(self.presence_tests.iter().filter(|test| test.1 == name.name).map(|test| test.0));
        let is_asserted =
            tests.iter().any(|&test| test < id && matches!(tree.statements[test].kind, StatementKind::Call { .. }));
        if is_asserted
            || unit.has_entry
            || file.accesses().hidden.may_hide(name.name, tree.units[self.procedure.id].first, id)
        {
            return None;
        }
        let input = |variable| {
            let value = unit.value_info(variable);
            let [key] = value.operands.as_slice() else { return None };
            let name = tree.names.text(file.names().symbol(key.symbol).name);
            let is_presence = value.text == format!("present({name})");
            let is_value = matches!(value.origin, ValueOrigin::Entry(_)) && key.components.is_empty();
            (is_presence || is_value).then(|| CallInput { variable, dummy: name.to_owned(), is_presence })
        };
        let dummy = tree.names.text(name.name).to_owned();
        let assume_absent =
            |variable| input(variable).filter(|input| input.dummy == dummy && input.is_presence).map(|_| constant(0));
        // A branch that reacts to the absence with a call or a message may end the program.
        let may_stop = unit.possible_stops.iter().filter_map(|(statement, guard)| (*statement < id).then_some(guard));
        let handlers = may_stop.filter(|guard| guard.any_variable(&mut |variable| assume_absent(variable).is_some()));
        let reach_condition = Condition::all(handlers.map(Condition::not).chain([unit.execution_condition(access)]))
            .substitute(&assume_absent)?;
        if reach_condition == Condition::False {
            return None;
        }
        let predecessors = self.procedure.statements().iter().take_while(|&&statement| statement < id);
        let stops = predecessors.filter(|&&statement| {
            matches!(tree.statements[statement].kind.executed_statement(), StatementKind::Stop { .. })
        });
        let survival_conditions = stops.filter_map(|&stop| Some(unit.points(stop).last()?.guard.not()));
        // A caller that omits an array often passes zero as its length.
        let bounds = unit.loop_and_ancestors(access.innermost_loop).map(|id| unit.loops[id].counter.as_ref()?.bounds());
        let is_empty =
            bounds.map(|range| range.and_then(|(low, high)| Condition::less(high, low)).unwrap_or(Condition::True));
        let is_skipped = if access.is_masked && !access.is_whole { Condition::True } else { access.guard.not() };
        let avoid_condition = Condition::all(survival_conditions.chain([Condition::any(is_empty.chain([is_skipped]))]))
            .substitute(&assume_absent)?;
        let mut inputs = Vec::new();
        for condition in [&reach_condition, &avoid_condition] {
            condition.for_each_variable(|variable| inputs.extend(input(variable)));
        }
        let location = Location::from_span(&tree.source.texts, name.span);
        Some(OptionalUse { dummy, location, reach_condition, avoid_condition, inputs, is_tested: !tests.is_empty() })
    }
}

/// Returns the operands of a chain of one logical operator, and nothing for any other expression.
fn operands(expression: &Expression, operator: BinaryOperator) -> impl Iterator<Item = &Expression> {
    let chain = if let ExpressionKind::Binary(chain) = &unparenthesised(expression).kind { Some(chain) } else { None };
    let chain = chain.filter(|chain| chain.rest.iter().all(|link| link.0 == operator));
    chain.into_iter().flat_map(|chain| chain.operands())
}
