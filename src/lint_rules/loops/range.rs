//! L004: the range of a DO loop is reversed, has its step in the wrong place, or has only one iteration.

use camfort_diagnostics::counts::counted;
use camfort_diagnostics::{Finding, Location};
use camfort_semantics::flow::FlowPosition;
use camfort_semantics::values::ArrayKey;
use camfort_source::Span;
use camfort_syntax::forms::{ExpressionForm, ShiftedExpression, as_reference, terms};
use camfort_syntax::visit::Access;
use camfort_syntax::{DoControl, Expression, StatementKind};
use rustc_hash::FxHashMap;

use super::file::{LoopFile, SuspectToken, WrittenRange};
use super::overwritten::{is_renamed_formula, plain_value};
use super::reasons::LoopReason;
use super::rules::SUSPICIOUS_LOOP_RANGE;
use super::unit::{CountedLoop, LoopUnit, MAX_REFERENCES};
use crate::context::{Mention, MentionContext, SubscriptSite};

/// The largest literal that is taken to be a lower bound, as `1` is in `do k = n, 1`.
const MAX_LITERAL_LOWER_BOUND: i64 = 2;

/// The maximum distance, in statements, between a loop and a wider one with the same formula.
const MAX_WIDER_LOOP_DISTANCE: usize = 16;

/// How often each pair of expressions, ignoring constant offsets, occurs as the lower and upper bound of a loop or
/// dimension in a file.
pub(super) struct RangeCounts(FxHashMap<(Option<ExpressionForm>, Option<ExpressionForm>), usize>);

impl RangeCounts {
    pub(super) fn new(file: &LoopFile<'_>) -> Self {
        let loops = file.tree.statements.iter().filter_map(|statement| {
            let StatementKind::Do { control: DoControl::Counted { lower, upper, step, .. }, .. } = &statement.kind
            else {
                return None;
            };
            let step = step.as_deref().map_or(ShiftedExpression::literal(1), ShiftedExpression::new);
            let range = (ShiftedExpression::new(lower), ShiftedExpression::new(upper));
            step.base.is_none().then(|| ascending_range(range, step.offset))
        });
        let mut counts = FxHashMap::default();
        for (low, high) in loops.chain(file.all_bounds()) {
            *counts.entry((low.base, high.base)).or_default() += 1;
        }
        RangeCounts(counts)
    }

    fn count(&self, low: ShiftedExpression, high: ShiftedExpression) -> usize {
        self.0.get(&(low.base, high.base)).copied().unwrap_or(0)
    }
}

/// Returns the start and limit of a loop as lower and upper bound: they are swapped if the step is negative.
fn ascending_range((start, limit): WrittenRange, step: i64) -> WrittenRange {
    if step < 0 { (limit, start) } else { (start, limit) }
}

pub(super) fn findings(unit: &LoopUnit<'_, '_>, counts: &RangeCounts) -> Vec<Finding> {
    let loops = unit.counted_loops().filter(|do_loop| !unit.file.tree.is_from_macro(do_loop.header));
    let check = |do_loop| {
        misplaced_step(unit, do_loop)
            .or_else(|| reversed_range(unit, do_loop, counts))
            .map(|finding| Finding { skipped_code: body_location(unit, do_loop), ..finding })
            .or_else(|| single_iteration(unit, do_loop))
    };
    loops.filter_map(check).collect()
}

/// Returns the location of a loop without its DO statement, unless the loop ends in another file.
fn body_location(unit: &LoopUnit<'_, '_>, do_loop: &CountedLoop<'_>) -> Option<Location> {
    let boundaries = [do_loop.header, unit.flow.loops.loops[do_loop.id].last_statement];
    let [header, last] = boundaries.map(|id| unit.file.location(unit.file.tree.statements[id].span));
    (header.path == last.path).then_some(Location { start: header.end, ..last })
}

fn range_span(do_loop: &CountedLoop<'_>) -> Span {
    Span::new(do_loop.start.span.start, do_loop.step.unwrap_or(do_loop.limit).span.end)
}

/// Finds a loop whose limit and step are swapped, as in `do k = n, -1, 1`.
fn misplaced_step(unit: &LoopUnit<'_, '_>, do_loop: &CountedLoop<'_>) -> Option<Finding> {
    let (file, id, step) = (unit.file, do_loop.header, do_loop.step?);
    let start = ShiftedExpression::new(do_loop.start);
    let is_size = start.name.is_some() || start.base.is_none() && start.offset > 0;
    if !is_size
        || ShiftedExpression::new(do_loop.limit) != ShiftedExpression::literal(-1)
        || ShiftedExpression::new(step) != ShiftedExpression::literal(1)
    {
        return None;
    }
    let site = SuspectToken { statement: id, span: range_span(do_loop), label: "counts up to -1" };
    let message = "The step and the last value of the loop seem to be exchanged".to_owned();
    let mut finding = file.finding(&SUSPICIOUS_LOOP_RANGE, None, site, message);
    file.suggest(&mut finding, id, range_span(do_loop), format!("{}, 1, -1", file.text(id, do_loop.start.span)));
    Some(finding)
}

/// Returns the limit and the size of a negative step, if the comma between them seems to be lost: `do k = n, 2 -1`.
fn lost_comma<'t>(file: &LoopFile<'_>, do_loop: &CountedLoop<'t>) -> Option<(&'t Expression, i64)> {
    let [(false, limit), (true, step)] = terms(do_loop.limit)[..] else { return None };
    let ShiftedExpression { base: None, offset: size, .. } = ShiftedExpression::new(step) else { return None };
    let is_apart = || file.text(do_loop.header, do_loop.limit.span).ends_with(" -1");
    (do_loop.step.is_none() && (ShiftedExpression::new(limit).base.is_none() || is_apart())).then_some((limit, size))
}

/// Finds a loop whose bounds are in the wrong order for its step, as in `do k = n, 1` and `do k = 1, n, -1`.
fn reversed_range(unit: &LoopUnit<'_, '_>, do_loop: &CountedLoop<'_>, counts: &RangeCounts) -> Option<Finding> {
    let (file, id) = (unit.file, do_loop.header);
    let step = do_loop.step.map_or(ShiftedExpression::literal(1), ShiftedExpression::new);
    let (last, size) = lost_comma(file, do_loop).unwrap_or((do_loop.limit, 1));
    let (low, high) =
        ascending_range((ShiftedExpression::new(do_loop.start), ShiftedExpression::new(last)), step.offset);
    let position = unit.flow.loops.loops[do_loop.id].first_position;
    let is_counter = |bound: ShiftedExpression| bound.name.is_some_and(|name| unit.is_active_counter(position, name));
    if step.base.is_some() || is_counter(low) || is_counter(high) {
        return None;
    }
    let (opposite_count, same_order_count) = (counts.count(high, low), counts.count(low, high));
    let reason = match (low.base, high.base) {
        (None, None) if low.offset > high.offset && high.offset > 0 => None,
        _ if low.base == high.base && low.offset > high.offset => Some(LoopReason::DisabledLoop),
        _ if low.base == high.base || low.offset > 0 || high.offset < 0 => return None,
        (Some(_), None) if high.offset <= MAX_LITERAL_LOWER_BOUND && opposite_count >= same_order_count => None,
        (Some(_), None) if high.offset == 1 && low.name.is_some() && opposite_count == 0 => {
            Some(LoopReason::NoOppositeRange)
        }
        (Some(_), Some(_)) if opposite_count >= 3 * same_order_count => None,
        _ => return None,
    };
    let (start, limit) = (file.text(id, do_loop.start.span), file.text(id, do_loop.limit.span));
    let (direction, label) =
        if step.offset < 0 { ("down", "the step is negative") } else { ("up", "the step is positive") };
    let message = format!("The loop counts {direction} from '{start}' to '{limit}', so its body is probably skipped");
    let site = SuspectToken { statement: id, span: range_span(do_loop), label };
    let mut finding = file.finding(&SUSPICIOUS_LOOP_RANGE, reason, site, message);
    finding.add_subject(&start);
    finding.add_subject(&limit);
    if low.base != high.base && opposite_count > 0 {
        let ranges = counted(opposite_count, "other range");
        finding.add_remark(format!("These bounds have the opposite order in {ranges} of this file"));
    }
    if do_loop.step.is_none() {
        file.suggest(&mut finding, id, range_span(do_loop), format!("{start}, {}, -{size}", file.text(id, last.span)));
    }
    Some(finding)
}

/// Returns a nearby loop that shares one bound with `do_loop`, and applies the same formulas to other arrays. Nothing
/// else may assign the arrays of `do_loop`.
fn wider_loop<'u, 't>(unit: &'u LoopUnit<'_, 't>, do_loop: &CountedLoop<'_>) -> Option<&'u CountedLoop<'t>> {
    let stores = |candidate: &CountedLoop<'_>| {
        let (mentions, body) = (unit.mentions.all(), unit.body(candidate.id));
        let first = mentions.partition_point(|mention| mention.position < *body.start());
        let later_mentions = mentions[first..].iter().take(MAX_REFERENCES);
        Vec::from_iter(
            later_mentions.filter(|mention| body.contains(&mention.position) && mention.access == Access::Assigned),
        )
    };
    let is_copy = |(this_store, other_store): (&&Mention<'_>, &Mention<'_>)| {
        let key = ArrayKey::new(this_store.symbol, &this_store.reference.parts);
        let values = plain_value(unit, this_store.position).zip(plain_value(unit, other_store.position));
        let mut uses = unit.mentions.references_within(&key, unit.all_positions());
        values.is_some_and(|(this_value, other_value)| is_renamed_formula(this_value, other_value))
            && uses.all(|mention| mention.is_read() || mention.position == this_store.position)
    };
    let (these_stores, bound, header) =
        (stores(do_loop), ShiftedExpression::new(do_loop.start), unit.flow.loops.loops[do_loop.id].first_position);
    let window = header.index().saturating_sub(MAX_WIDER_LOOP_DISTANCE)..header.index() + MAX_WIDER_LOOP_DISTANCE;
    window.filter_map(|position| unit.loop_at(FlowPosition::new(position))).find(|other_loop| {
        (ShiftedExpression::new(other_loop.start) == bound) != (ShiftedExpression::new(other_loop.limit) == bound)
            && !these_stores.is_empty()
            && these_stores.len() == stores(other_loop).len()
            && these_stores.iter().zip(stores(other_loop)).all(is_copy)
    })
}

/// Finds `do j = je, je` if no other code fills the array and the indexed dimension has more than one element.
///
/// A loop over one boundary row is common, but then the unit also treats the other rows, or copies from them.
fn single_iteration(unit: &LoopUnit<'_, '_>, do_loop: &CountedLoop<'_>) -> Option<Finding> {
    let (file, id, bound) = (unit.file, do_loop.header, ShiftedExpression::new(do_loop.start));
    if as_reference(do_loop.start).is_none_or(|reference| reference.arguments().next().is_some())
        || bound != ShiftedExpression::new(do_loop.limit)
    {
        return None;
    }
    let body = unit.body(do_loop.id);
    let counter = ArrayKey { symbol: do_loop.symbol, components: Vec::new() };
    let fills_one_row = |site: &SubscriptSite<'_>| {
        let key = site.key();
        let mut mentions = unit.mentions.references_within(&key, unit.all_positions());
        let is_expected =
            |mention: &Mention<'_>| body.contains(&mention.position) == (mention.access == Access::Assigned);
        let bounds = file.bounds(&key, site.dimension);
        bounds.is_some_and(|(lower, upper)| lower != upper && [lower, upper].contains(&bound))
            && mentions.by_ref().take(MAX_REFERENCES).all(is_expected)
            && mentions.next().is_none()
    };
    let mut counter_uses = unit.mentions.references_within(&counter, body.clone()).take(MAX_REFERENCES);
    let leaves_rest_unset =
        counter_uses.any(|mention| matches!(&mention.context, MentionContext::Subscript(site) if fills_one_row(site)));
    let wider = wider_loop(unit, do_loop);
    let reason = (!leaves_rest_unset && wider.is_none()).then_some(LoopReason::BoundaryRow);
    let start = file.quote(id, do_loop.start.span);
    let message = format!("The loop starts and ends at '{start}'");
    let site = SuspectToken { statement: id, span: range_span(do_loop), label: "only one iteration" };
    let mut finding = file.finding(&SUSPICIOUS_LOOP_RANGE, reason, site, message);
    finding.add_subject(&start);
    if let Some(wider) = wider {
        finding.cite(file.location(range_span(wider)), "the same formula for another array has this range");
    } else if leaves_rest_unset {
        finding.add_remark("The loop fills only part of an array, and nothing else in this procedure assigns the rest");
    }
    Some(finding)
}
