//! Finds the calls whose actual arguments are named like the dummy arguments at other positions.

use camfort_diagnostics::Finding;
use camfort_semantics::names::SymbolId;
use camfort_source::Span;
use camfort_syntax::forms::{as_name, as_reference};
use camfort_syntax::visit::{walk_expressions, walk_references};
use camfort_syntax::{Argument, BinaryOperator, Expression, ExpressionKind, Intent, StatementId, declarative};
use rustc_hash::{FxHashMap, FxHashSet};

use super::call::ResolvedCall;
use crate::context::ProcedureContext;
use crate::loops::file::{LoopFile, SuspectToken};
use crate::loops::reasons::LoopReason;
use crate::loops::rules::SWAPPED_ARGUMENTS;

/// Sets of words in argument names, such as words for axes, directions and buffers. A caller may deliberately swap
/// arguments whose names differ in these words.
const EXCHANGEABLE_WORDS: &[&[&str]] = &[
    &["x", "y", "z"],
    &["i", "j", "k"],
    &["u", "v", "w"],
    &["a", "b"],
    &["l", "r"],
    &["m", "n", "p"],
    &["row", "col"],
    &["lon", "lat"],
    &["old", "new"],
    &["in", "out"],
    &["src", "dst", "dest", "source", "target"],
    &["from", "to"],
    &["send", "recv"],
    &["left", "right"],
    &["start", "begin", "end"],
];

/// The number of calls in a file that must exchange the same two names for that to count as a convention.
const MIN_CONVENTION: usize = 3;

/// A call of a procedure whose dummy arguments are known.
struct NamedCall<'f, 't> {
    resolved: &'f ResolvedCall<'f, 't>,
    callee: SymbolId,
    dummies: Vec<&'f str>,
    /// The arguments without keywords.
    arguments: Vec<&'f Argument>,
    /// For each positional argument, the position of the dummy argument with the same name.
    namesake_positions: Vec<Option<usize>>,
}

/// A finding on a call, with the names of the two dummy arguments that the call exchanges.
pub(super) struct SwappedCall {
    dummies: [String; 2],
    finding: Finding,
}

/// Returns the L007 findings on the calls of a whole file. An exchange that recurs exploits a symmetry.
pub(super) fn findings(calls: &[SwappedCall]) -> impl Iterator<Item = Finding> {
    let mut counts: FxHashMap<&[String; 2], usize> = FxHashMap::default();
    calls.iter().for_each(|call| *counts.entry(&call.dummies).or_default() += 1);
    calls.iter().filter(move |call| counts[&call.dummies] < MIN_CONVENTION).map(|call| call.finding.clone())
}

/// Returns the calls of a unit that seem to exchange two arguments.
pub(super) fn swapped_calls<'f>(calls: &'f [ResolvedCall<'f, '_>]) -> Vec<SwappedCall> {
    let calls = Vec::from_iter(calls.iter().filter_map(named_call));
    // A unit that also passes an argument in its own position exchanges it on purpose, as with alternating buffers.
    let mut matching_arguments = FxHashSet::default();
    for call in &calls {
        let matching_positions =
            (0..call.arguments.len()).filter(|&index| call.namesake_positions[index] == Some(index));
        matching_arguments.extend(matching_positions.map(|index| (call.callee, index)));
    }
    let report = |call: &NamedCall<'_, '_>| {
        let cycles = cycles(call);
        let &[left, right, ..] = cycles.first()?.as_slice() else { return None };
        let dummies = [left, right].map(|position| call.dummies[position].to_owned());
        let commutes = |callee| {
            call.resolved.inspect_callee(callee, |procedure| Some(is_symmetric(procedure, &dummies))) == Some(true)
        };
        let is_deliberate =
            matching_arguments.contains(&(call.callee, left)) || call.resolved.callees.iter().copied().any(commutes);
        (!is_deliberate).then(|| SwappedCall { dummies, finding: finding(call, &cycles) })
    };
    calls.iter().filter_map(report).collect()
}

fn named_call<'f, 't>(resolved: &'f ResolvedCall<'f, 't>) -> Option<NamedCall<'f, 't>> {
    let (site, tree) = (resolved.site, resolved.caller.file.tree());
    let [part] = site.reference?.parts.as_slice() else { return None };
    let actuals = &part.lists.first().filter(|list| list.items.len() > 1)?.items;
    let mut dummy_lists =
        resolved.callees.iter().map(|callee| Vec::from_iter(callee.dummies.iter().map(|dummy| dummy.name.as_str())));
    let dummies: Vec<&str> = match site.interface {
        Some(interface) => interface.dummies.iter().map(|dummy| dummy.name.as_str()).collect(),
        None => dummy_lists.next().filter(|first| dummy_lists.all(|list| list == *first))?,
    };
    let is_recursive = site.known_callee().and_then(|callee| callee.unit_in_this_file()) == Some(resolved.caller.id);
    if is_recursive || actuals.len() > dummies.len() {
        return None;
    }
    let positions: FxHashMap<&str, usize> = dummies.iter().copied().zip(0..).collect();
    let arguments: Vec<&Argument> = actuals.iter().take_while(|argument| argument.keyword.is_none()).collect();
    let matching_position = |argument: &&Argument| {
        let name = as_reference(argument.expression()?)?.parts.last()?.name.name;
        positions.get(tree.names.text(name)).copied()
    };
    let namesake_positions = arguments.iter().map(matching_position).collect();
    Some(NamedCall { resolved, callee: site.symbol?, dummies, arguments, namesake_positions })
}

/// Returns the cycles of positions whose actual arguments have the same type and are each named like the dummy argument
/// at the next position. Most cycles are pairs.
fn cycles(call: &NamedCall<'_, '_>) -> Vec<Vec<usize>> {
    let file = call.resolved.caller.file;
    let type_of = |&index: &usize| {
        let reference = as_reference(call.arguments[index].expression()?)?;
        Some(file.names().type_of(file.tree(), call.resolved.site.statement, reference)?.base)
    };
    let next = |&index: &usize| call.namesake_positions.get(index).copied().flatten().filter(|&next| next != index);
    let cycle_from = |first: usize| {
        next(&first)?;
        let positions = std::iter::successors(Some(first), |index| next(index).filter(|&next| next > first));
        let cycle = Vec::from_iter(positions.take(call.namesake_positions.len()));
        let is_meaningful =
            next(cycle.last()?) == Some(first) && cycle.iter().all(|&position| call.dummies[position].len() > 1);
        // A type is unknown if a module is missing, but the compiler has then checked the interface.
        (is_meaningful && FxHashSet::from_iter(cycle.iter().filter_map(type_of)).len() <= 1).then_some(cycle)
    };
    (0..call.namesake_positions.len()).filter_map(cycle_from).collect()
}

/// Tests whether two names denote roles that a caller may exchange on purpose, such as `nx` and `ny`, `p1` and `p2`, or
/// `field` and `field_in`. Very short names say too little about their roles.
fn are_exchangeable(left: &str, right: &str) -> bool {
    let without_digits = |name: &str| name.replace(|character: char| character.is_ascii_digit(), "");
    let renames = |old: &str, new: &str| {
        left.match_indices(old)
            .any(|(offset, _)| right == format!("{}{new}{}", &left[..offset], &left[offset + old.len()..]))
    };
    left.len().max(right.len()) <= 2
        || without_digits(left) == without_digits(right)
        || left.contains(right)
        || right.contains(left)
        || EXCHANGEABLE_WORDS.iter().any(|words| words.iter().any(|old| words.iter().any(|new| renames(old, new))))
}

/// Tests whether a dummy argument is an output: it has INTENT(OUT) or INTENT(INOUT), or it has no INTENT and is
/// assigned.
fn is_result(call: &NamedCall<'_, '_>, index: usize) -> bool {
    let interface = call.resolved.site.interface;
    if let Some(intent) = interface.and_then(|interface| interface.dummies.get(index)?.attributes.intent) {
        return intent != Intent::In;
    }
    call.resolved.callees.iter().any(|callee| callee.dummies.get(index).is_some_and(|dummy| dummy.is_assigned))
}

/// Tests whether a procedure uses two dummy arguments only together, in commutative operations.
fn is_symmetric(callee: ProcedureContext<'_, '_>, dummies: &[String; 2]) -> bool {
    let file = &LoopFile::new(callee.file);
    let names = &file.tree.names;
    let dummy_names = dummies.each_ref().map(|dummy| names.get(dummy));
    let (mut uses, mut commuting_uses) = (0, 0);
    for &id in callee.statements() {
        let kind = &file.tree.statements[id].kind;
        if matches!(kind, declarative!()) {
            continue;
        }
        walk_references(names, kind, &mut |reference, _| {
            uses += usize::from(dummy_names.contains(&reference.parts.first().map(|part| part.name.name)));
        });
        walk_expressions(names, kind, &mut |expression| {
            let operands: Vec<_> = commutative_operands(file, id, expression).into_iter().map(as_name).collect();
            commuting_uses += if dummy_names.iter().all(|name| operands.contains(name)) { 2 } else { 0 };
        });
    }
    uses == commuting_uses
}

/// Returns the operands that may be reordered in a sum, a product, MIN or MAX.
fn commutative_operands<'e>(file: &LoopFile<'_>, id: StatementId, expression: &'e Expression) -> Vec<&'e Expression> {
    if let ExpressionKind::Binary(operations) = &expression.kind {
        let commutes = |operator: &BinaryOperator| matches!(operator, BinaryOperator::Add | BinaryOperator::Multiply);
        let rest = operations.rest.iter().filter(|(operator, _)| commutes(operator)).map(|(_, operand)| operand);
        return std::iter::once(&operations.first).chain(rest).collect();
    }
    let ExpressionKind::Reference(reference) = &expression.kind else { return Vec::new() };
    file.extremum_arguments(id, reference)
}

fn finding(call: &NamedCall<'_, '_>, cycles: &[Vec<usize>]) -> Finding {
    let (file, cycle) = (&LoopFile::new(call.resolved.caller.file), &cycles[0]);
    let (id, left, right, is_pair) = (call.resolved.site.statement, cycle[0], cycle[1], cycle.len() == 2);
    let (first, second) = (call.arguments[left].span, call.arguments[right].span);
    let mut exchanges = cycle.iter().zip(cycle[1..].iter().chain([&left]));
    let reason = if is_pair && cycles.len() > 1 {
        Some(LoopReason::SeveralPairs)
    } else if exchanges.any(|(&position, &next)| are_exchangeable(call.dummies[position], call.dummies[next])) {
        Some(LoopReason::ExchangeableNames)
    } else {
        (is_result(call, left) != is_result(call, right)).then_some(LoopReason::InputAndResult)
    };
    let callee = file.tree.names.text(file.resolved.symbol(call.callee).name);
    let (first_text, second_text) = (file.quote(id, first), file.quote(id, second));
    let fault = if is_pair { "swapped" } else { "out of order, along with others" };
    let message = format!("Arguments '{first_text}' and '{second_text}' of '{callee}' seem to be {fault}");
    let site = SuspectToken { statement: id, span: first, label: &format!("passed as '{}'", call.dummies[left]) };
    let mut finding = file.finding(&SWAPPED_ARGUMENTS, reason, site, message);
    for subject in [&first_text, &second_text, callee] {
        finding.add_subject(subject);
    }
    for &position in &cycle[1..] {
        let label = format!("passed as '{}'", call.dummies[position]);
        finding.cite(file.location(call.arguments[position].span), label);
    }
    let combined_span = Span::new(first.start, second.end);
    let location = file.location(combined_span);
    if is_pair && cycles.len() == 1 && location.start.line == location.end.line {
        let separator = String::from_utf8_lossy(file.tree.source.texts.bytes(Span::new(first.end, second.start)));
        let replacement = format!("{}{separator}{}", file.text(id, second), file.text(id, first));
        file.suggest(&mut finding, id, combined_span, replacement);
    } else {
        finding.set_help("Exchange the arguments, or pass them with keywords if the order is intended");
    }
    finding
}
