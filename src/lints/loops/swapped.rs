//! L007: two actual arguments seem swapped, because each has the name of the other's dummy argument.

use camfort_diagnostics::Finding;
use camfort_semantics::names::SymbolId;
use camfort_semantics::procedures::ProcedureLocation;
use camfort_source::Span;
use camfort_syntax::visit::{walk_expressions, walk_references};
use camfort_syntax::{
    Argument, BinaryOperator, Expression, ExpressionKind, Intent, StatementId, StatementKind, declarative,
};
use rustc_hash::{FxHashMap, FxHashSet};

use super::file::{LoopFile, SlipSite};
use super::forms::{as_name, as_reference};
use super::reasons::LoopReason;
use super::rules::SWAPPED_ARGUMENTS;
use super::unit::LoopUnit;
use crate::context::Mention;

/// Sets of words in argument names, such as words for axes, directions and buffers. A caller may deliberately swap
/// arguments whose names differ in these words.
const EXCHANGEABLE: &[&[&str]] = &[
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
struct NamedCall<'t> {
    statement: StatementId,
    callee: SymbolId,
    dummies: Vec<&'t str>,
    /// The arguments without keywords.
    arguments: Vec<&'t Argument>,
    /// For each positional argument, the position of the dummy argument with the same name.
    namesakes: Vec<Option<usize>>,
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
pub(super) fn swapped_calls(unit: &LoopUnit<'_, '_>) -> Vec<SwappedCall> {
    let calls: Vec<NamedCall<'_>> =
        unit.mentions.all().iter().filter_map(|mention| named_call(unit, mention)).collect();
    // A unit that also passes an argument in its own position exchanges it on purpose, as with alternating buffers.
    let mut in_place = FxHashSet::default();
    for call in &calls {
        let matching = (0..call.arguments.len()).filter(|&index| call.namesakes[index] == Some(index));
        in_place.extend(matching.map(|index| (call.callee, index)));
    }
    let report = |call: &NamedCall<'_>| {
        let pairs = swapped_pairs(unit.file, call);
        let &(left, right) = pairs.first()?;
        let is_deliberate = in_place.contains(&(call.callee, left)) || is_symmetric(unit.file, call, left, right);
        let dummies = [left, right].map(|position| call.dummies[position].to_owned());
        (!is_deliberate).then(|| SwappedCall { dummies, finding: finding(unit.file, call, &pairs) })
    };
    calls.iter().filter_map(report).collect()
}

fn named_call<'t>(unit: &LoopUnit<'_, 't>, mention: &Mention<'t>) -> Option<NamedCall<'t>> {
    let file = unit.file;
    let [part] = mention.reference.parts.as_slice() else { return None };
    let items = &part.lists.first().filter(|list| list.items.len() > 1)?.items;
    let callee = file.resolved.symbol(mention.symbol);
    let dummies: Vec<&str> = match callee.kind.interface() {
        Some(interface) => interface.dummies.iter().map(|dummy| dummy.name.as_str()).collect(),
        None => file.procedures.dummies_of(mention.symbol)?.into_iter().map(|(name, _)| name).collect(),
    };
    let is_recursive = file.tree.unit_name(unit.flow.unit) == Some(callee.name);
    if is_recursive || items.len() > dummies.len() {
        return None;
    }
    let positions: FxHashMap<&str, usize> = dummies.iter().copied().zip(0..).collect();
    let arguments: Vec<&Argument> = items.iter().take_while(|item| item.keyword.is_none()).collect();
    let namesake = |argument: &&Argument| {
        let name = as_reference(argument.expression()?)?.parts.last()?.name.name;
        positions.get(file.tree.names.text(name)).copied()
    };
    let namesakes = arguments.iter().map(namesake).collect();
    let statement = unit.flow.statements[mention.position];
    Some(NamedCall { statement, callee: mention.symbol, dummies, arguments, namesakes })
}

/// Returns the pairs of positions whose actual arguments have the same type and are each named like the other's dummy
/// argument.
fn swapped_pairs(file: &LoopFile<'_>, call: &NamedCall<'_>) -> Vec<(usize, usize)> {
    let type_of = |index: usize| {
        let reference = as_reference(call.arguments[index].expression()?)?;
        Some(file.resolved.type_of(file.tree, call.statement, reference)?.base)
    };
    let partner = |(left, &right): (usize, &Option<usize>)| {
        let right = right.filter(|&right| right > left && call.namesakes.get(right) == Some(&Some(left)))?;
        let is_meaningful = call.dummies[left].len() > 1 && call.dummies[right].len() > 1;
        // A type is unknown if a module is missing, but the compiler has then checked the interface.
        let is_one_type = type_of(left).zip(type_of(right)).is_none_or(|(left, right)| left == right);
        (is_meaningful && is_one_type).then_some((left, right))
    };
    call.namesakes.iter().enumerate().filter_map(partner).collect()
}

/// Tests whether two names denote roles that a caller may exchange on purpose, such as `nx` and `ny`, `p1` and `p2`, or
/// `field` and `field_in`. Very short names say too little about their roles.
fn are_exchangeable(left: &str, right: &str) -> bool {
    let without_digits = |name: &str| name.replace(|letter: char| letter.is_ascii_digit(), "");
    let renames = |from: &str, to: &str| {
        left.match_indices(from).any(|(at, _)| right == format!("{}{to}{}", &left[..at], &left[at + from.len()..]))
    };
    left.len().max(right.len()) <= 2
        || without_digits(left) == without_digits(right)
        || left.contains(right)
        || right.contains(left)
        || EXCHANGEABLE.iter().any(|words| words.iter().any(|from| words.iter().any(|to| renames(from, to))))
}

/// Tests whether a dummy argument is an output: it has INTENT(OUT) or INTENT(INOUT), or it has no INTENT and is
/// assigned in this file.
fn is_result(file: &LoopFile<'_>, call: &NamedCall<'_>, index: usize) -> bool {
    let interface = file.resolved.symbol(call.callee).kind.interface();
    if let Some(intent) = interface.and_then(|interface| interface.dummies.get(index)?.properties.intent) {
        return intent != Intent::In;
    }
    let Some(ProcedureLocation::Here(callee)) = file.procedures.location(call.callee) else { return false };
    let name = file.tree.names.get(call.dummies[index]);
    file.procedures.statements(callee).iter().any(|&id| {
        matches!(file.tree.statements[id].kind.executed(),
            StatementKind::Assignment { target, .. } if Some(target.parts[0].name.name) == name)
    })
}

/// Tests whether a procedure of this file uses two dummy arguments only together, in commutative operations.
fn is_symmetric(file: &LoopFile<'_>, call: &NamedCall<'_>, left: usize, right: usize) -> bool {
    let Some(ProcedureLocation::Here(callee)) = file.procedures.location(call.callee) else { return false };
    let names = &file.tree.names;
    let pair = [call.dummies[left], call.dummies[right]].map(|dummy| names.get(dummy));
    let (mut uses, mut commuting) = (0, 0);
    for &id in file.procedures.statements(callee) {
        let kind = &file.tree.statements[id].kind;
        if matches!(kind, declarative!()) {
            continue;
        }
        walk_references(names, kind, &mut |reference, _| {
            uses += usize::from(pair.contains(&reference.parts.first().map(|part| part.name.name)));
        });
        walk_expressions(names, kind, &mut |expression| {
            let operands: Vec<_> = commutative_operands(file, id, expression).into_iter().map(as_name).collect();
            commuting += if pair.iter().all(|name| operands.contains(name)) { 2 } else { 0 };
        });
    }
    uses == commuting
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

fn finding(file: &LoopFile<'_>, call: &NamedCall<'_>, pairs: &[(usize, usize)]) -> Finding {
    let (id, (left, right)) = (call.statement, pairs[0]);
    let (first, second) = (call.arguments[left].span, call.arguments[right].span);
    let doubt = if pairs.len() > 1 {
        Some(LoopReason::SeveralPairs)
    } else if are_exchangeable(call.dummies[left], call.dummies[right]) {
        Some(LoopReason::ExchangeableNames)
    } else {
        (is_result(file, call, left) != is_result(file, call, right)).then_some(LoopReason::InputAndResult)
    };
    let callee = file.tree.names.text(file.resolved.symbol(call.callee).name);
    let (one, other) = (file.quote(id, first), file.quote(id, second));
    let message = format!("Arguments '{one}' and '{other}' of '{callee}' seem to be swapped");
    let slip = SlipSite { statement: id, span: first, label: &format!("passed as '{}'", call.dummies[left]) };
    let mut finding = file.finding(&SWAPPED_ARGUMENTS, doubt, slip, message);
    for subject in [&one, &other, callee] {
        finding.concerns(subject);
    }
    file.add_evidence(&mut finding, second, format!("passed as '{}'", call.dummies[right]));
    let both = Span::new(first.start, second.end);
    let location = file.location(both);
    if pairs.len() == 1 && location.start.line == location.end.line {
        let between = String::from_utf8_lossy(file.tree.source.texts.bytes(Span::new(first.end, second.start)));
        file.suggest(&mut finding, id, both, format!("{}{between}{}", file.text(id, second), file.text(id, first)));
    } else {
        finding.help("Exchange the arguments, or pass them with keywords if the order is intended");
    }
    finding
}
