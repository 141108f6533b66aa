//! L001 for an index that a loop derives from its counter, as in `p = wet(f)`, and that is a subscript after the loop.
//!
//! The last value of such an index is valid, and programs often use that of `ip = i + 1` on purpose. An index is
//! therefore reported only if it comes from a table, or if a new loop over the same counter fails to compute it again.

use std::collections::BTreeMap;

use camfort_diagnostics::Finding;
use camfort_semantics::flow::FlowPosition;
use camfort_semantics::names::SymbolId;
use camfort_syntax::StatementKind;
use camfort_syntax::visit::Access;
use rustc_hash::FxHashSet;

use super::file::SuspectToken;
use super::overwritten::plain_value;
use super::reasons::LoopReason;
use super::rules::STALE_LOOP_VARIABLE;
use super::stale::{MAX_DEFINITIONS, cite_other_reads, only_printed_reason, subscript_offset, subscript_site};
use super::unit::{CountedLoop, LoopUnit};
use crate::context::Mention;

/// An assignment that computes an integer from the counter in every iteration of a loop.
struct Derivation<'u, 't> {
    target: &'u Mention<'t>,
    source_loop: &'u CountedLoop<'t>,
    /// Whether the value is an array element.
    is_from_table: bool,
}

type Derivations<'u, 't> = BTreeMap<FlowPosition, Derivation<'u, 't>>;

/// Returns a finding for each derived index that is a subscript after its loop.
pub(super) fn findings(unit: &LoopUnit<'_, '_>) -> Vec<Finding> {
    let (effects, derivations) = (&unit.flow.effects, derivations(unit));
    let indices = FxHashSet::from_iter(derivations.values().map(|derivation| derivation.target.symbol));
    let mut groups: BTreeMap<FlowPosition, Vec<&Mention<'_>>> = BTreeMap::new();
    for (index, symbol) in unit.integer_uses() {
        let usage = effects.uses[index];
        if indices.contains(&symbol)
            && let Some(origin) = stale_origin(unit, &derivations, index)
        {
            let reads = unit.mentions.in_statement(usage.position).iter().filter(|mention| mention.symbol == symbol);
            groups.entry(origin).or_default().extend(reads.filter(|mention| subscript_offset(mention) == Some(0)));
        }
    }
    groups.into_iter().filter_map(|(origin, reads)| report(unit, &derivations[&origin], &reads)).collect()
}

/// Returns the derivations before the first branch of each loop body, other than one that wraps an index around. A
/// later assignment may belong to a search.
fn derivations<'u, 't>(unit: &'u LoopUnit<'_, 't>) -> Derivations<'u, 't> {
    let mut derivations = BTreeMap::new();
    for source in unit.counted_loops().filter(|do_loop| !unit.is_left_early(do_loop.id)) {
        let (body, mut varying) = (unit.body(source.id), FxHashSet::from_iter([source.symbol]));
        let mut position = *body.start();
        while position < *body.end() {
            if let Some((targets, last)) = wrapped_index(unit, position, &varying) {
                for target in targets {
                    varying.insert(target.symbol);
                    derivations
                        .insert(target.position, Derivation { target, source_loop: source, is_from_table: false });
                }
                position = last + 1;
                continue;
            }

            let Some(value) = plain_value(unit, position) else { break };
            let [target, operands @ ..] = unit.mentions.in_statement(position) else { break };
            if is_index(unit, target)
                && operands.iter().all(|mention| mention.symbol != target.symbol)
                && let Some(operand) = operands.iter().find(|mention| varying.contains(&mention.symbol))
            {
                let is_from_table = subscript_site(operand).is_some_and(|site| site.array.span() == value.span);
                varying.insert(target.symbol);
                derivations.insert(position, Derivation { target, source_loop: source, is_from_table });
            }
            position += 1;
        }
    }
    derivations
}

fn is_index(unit: &LoopUnit<'_, '_>, mention: &Mention<'_>) -> bool {
    let variable = unit.file.resolved.symbol(mention.symbol);
    variable.is_scalar_variable() && is_integer_scalar(unit, mention) && unit.is_private(mention.symbol)
}

fn is_integer_scalar(unit: &LoopUnit<'_, '_>, mention: &Mention<'_>) -> bool {
    let variable = unit.file.resolved.symbol(mention.symbol);
    variable.shape.is_none() && variable.type_.is_some_and(|type_| type_.is_integer())
}

/// Returns the targets and the last position of an IF statement or construct that only gives one index its value at a
/// boundary. The index must be among the `varying` ones, unless each branch assigns it.
#[expect(clippy::wildcard_enum_match_arm, reason = "any other statement is not taken for a wrap")]
fn wrapped_index<'u, 't>(
    unit: &'u LoopUnit<'_, 't>,
    first: FlowPosition,
    varying: &FxHashSet<SymbolId>,
) -> Option<(Vec<&'u Mention<'t>>, FlowPosition)> {
    let (tree, id) = (unit.file.tree, unit.flow.statements[first]);
    let (last, headers) = match &tree.statements[id].kind {
        StatementKind::If { action, .. } if matches!(action.kind, StatementKind::Assignment { .. }) => (first, &[][..]),
        StatementKind::IfThen(_) => {
            let construct = &tree.constructs[tree.construct_of[id]?];
            (unit.flow.position(construct.last)?, &construct.headers[..])
        }
        _ => return None,
    };
    let mentions = (first.index()..=last.index()).flat_map(|at| unit.mentions.in_statement(FlowPosition::new(at)));
    let (targets, operands): (Vec<&Mention<'t>>, Vec<_>) =
        mentions.partition(|mention| mention.access == Access::Assigned);
    let index = *targets.first()?;
    let has_else = headers.last().is_some_and(|&id| matches!(tree.statements[id].kind, StatementKind::Else(_)));
    let is_always_set = varying.contains(&index.symbol) || has_else && targets.len() == headers.len();
    let has_only_assignments = last.index() - first.index() == headers.len() + targets.len() || headers.is_empty();
    let is_wrap = is_always_set
        && has_only_assignments
        && is_index(unit, index)
        && targets.iter().all(|target| target.symbol == index.symbol)
        && operands.iter().all(|mention| is_integer_scalar(unit, mention))
        && operands.iter().any(|mention| varying.contains(&mention.symbol));
    is_wrap.then_some((targets, last))
}

/// Returns the last derivation that reaches a use, if its loop has ended and its value is probably not meant.
fn stale_origin(unit: &LoopUnit<'_, '_>, derivations: &Derivations<'_, '_>, index: usize) -> Option<FlowPosition> {
    let (flow, position) = (unit.flow, unit.flow.effects.uses[index].position);
    let definitions = flow.reaching_at_most(index, MAX_DEFINITIONS)?;
    let origins = definitions.iter().map(|reached| flow.effects.definitions[reached.definition].position);
    let last = origins.clone().filter(|&origin| origin < position).max()?;
    let Derivation { target, source_loop: source, is_from_table } = derivations.get(&last)?;
    let is_finished = |origin| {
        derivations.get(&origin).is_some_and(|derivation| !unit.body(derivation.source_loop.id).contains(&position))
    };
    let name = unit.file.resolved.symbol(target.symbol).name;
    let is_in_new_loop = unit.is_active_counter(position, source.variable.name);
    // An earlier definition may be a default for an empty loop, which shows that the last value is wanted.
    let is_stale = (*is_from_table || is_in_new_loop)
        && origins
            .clone()
            .all(|origin| is_finished(origin) || unit.loop_at(origin).is_some() || is_in_new_loop && origin < last)
        && !unit.is_active_counter(position, name)
        && !unit.is_input(position, target.symbol)
        && !unit.may_be_set_unseen(target.symbol, last..=position, position);
    is_stale.then_some(last)
}

/// Tests whether a read outside any new loop selects from an array of the finished loop, as in closing a linked list.
fn continues_loop(unit: &LoopUnit<'_, '_>, source: &CountedLoop<'_>, read: &Mention<'_>) -> bool {
    let body = unit.body(source.id);
    unit.loops_around(read.position).all(|enclosing_loop| unit.body(enclosing_loop.id).contains(body.start()))
        && subscript_site(read).is_some_and(|site| unit.mentions.references_within(&site.key(), body).next().is_some())
}

fn report(unit: &LoopUnit<'_, '_>, origin: &Derivation<'_, '_>, reads: &[&Mention<'_>]) -> Option<Finding> {
    let (file, first) = (unit.file, reads.first()?);
    let (statement, span) = (unit.flow.statements[first.position], first.reference.span());
    let name = file.quote(statement, span);
    let message = format!("Index '{name}' is used after the loop that computes it has ended");
    let site = SuspectToken { statement, span, label: "still has the value of the last iteration" };
    let is_continuation = reads.iter().all(|read| continues_loop(unit, origin.source_loop, read));
    let reason = only_printed_reason(unit, reads).or(is_continuation.then_some(LoopReason::ContinuesLoop));
    let mut finding = file.finding(&STALE_LOOP_VARIABLE, reason, site, message);
    finding.add_subject(&name);
    finding.cite(file.location(unit.statement(origin.target.position).span), "computed here in each iteration");
    cite_other_reads(unit, &mut finding, reads);
    Some(finding)
}
