//! L004: the range of a DO loop is reversed, has its step in the wrong place, or has only one iteration.

use camfort_diagnostics::counts::counted as counted_noun;
use camfort_diagnostics::{Finding, Location};
use camfort_semantics::flow::FlowPosition;
use camfort_semantics::values::ArrayKey;
use camfort_source::Span;
use camfort_syntax::visit::Access;
use camfort_syntax::{DoControl, Expression, StatementKind};
use rustc_hash::FxHashMap;

use super::file::{LoopFile, SlipSite, WrittenRange};
use super::forms::{ExpressionForm, Shifted, as_reference, terms};
use super::overwritten::{is_renamed_formula, plain_value};
use super::reasons::LoopReason;
use super::rules::SUSPICIOUS_LOOP_RANGE;
use super::unit::{CountedLoop, LoopUnit};
use crate::context::{Mention, MentionContext, SubscriptSite};

/// The largest literal that is taken to be a lower bound, as `1` is in `do k = n, 1`.
const MAX_LOW_END: i64 = 2;
/// The maximum number of references that are examined for a loop with one iteration.
const MAX_REFERENCES: usize = 64;

/// The maximum distance, in statements, between such a loop and its twin.
const MAX_TWIN_DISTANCE: usize = 16;

/// How often each pair of expressions, ignoring constant offsets, occurs as the lower and upper bound of a loop or
/// dimension in a file.
pub(super) struct RangeCounts(FxHashMap<(Option<ExpressionForm>, Option<ExpressionForm>), usize>);

impl RangeCounts {
    /// Counts the ranges of a file.
    pub(super) fn new(file: &LoopFile<'_>) -> Self {
        let loops = file.tree.statements.iter().filter_map(|statement| {
            let StatementKind::Do { control: DoControl::Counted { lower, upper, step, .. }, .. } = &statement.kind
            else {
                return None;
            };
            let step = step.as_deref().map_or(Shifted::literal(1), Shifted::new);
            step.base.is_none().then(|| ascending((Shifted::new(lower), Shifted::new(upper)), step.offset))
        });
        let mut counts = FxHashMap::default();
        for (low, high) in loops.chain(file.all_bounds()) {
            *counts.entry((low.base, high.base)).or_default() += 1;
        }
        RangeCounts(counts)
    }

    fn count(&self, low: Shifted, high: Shifted) -> usize {
        self.0.get(&(low.base, high.base)).copied().unwrap_or(0)
    }
}

/// Returns the start and limit of a loop as lower and upper bound: they are swapped if the step is negative.
fn ascending((start, limit): WrittenRange, step: i64) -> WrittenRange {
    if step < 0 { (limit, start) } else { (start, limit) }
}

/// Returns the L004 findings of a unit.
pub(super) fn findings(unit: &LoopUnit<'_, '_>, counts: &RangeCounts) -> Vec<Finding> {
    let written = unit.counted_loops().filter(|counted| !unit.file.tree.is_from_macro(counted.header));
    let check = |counted| {
        misplaced_step(unit, counted)
            .or_else(|| reversed(unit, counted, counts))
            .map(|finding| Finding { skipped_code: body_location(unit, counted), ..finding })
            .or_else(|| single_point(unit, counted))
    };
    written.filter_map(check).collect()
}

/// Returns the location of a loop without its DO statement, unless the loop ends in another file.
fn body_location(unit: &LoopUnit<'_, '_>, counted: &CountedLoop<'_>) -> Option<Location> {
    let ends = [counted.header, unit.flow.loops.loops[counted.id].last];
    let [header, last] = ends.map(|id| unit.file.location(unit.file.tree.statements[id].span));
    (header.path == last.path).then_some(Location { start: header.end, ..last })
}

fn range_span(counted: &CountedLoop<'_>) -> Span {
    Span::new(counted.start.span.start, counted.step.unwrap_or(counted.limit).span.end)
}

/// Finds a loop whose limit and step are swapped, as in `do k = n, -1, 1`.
fn misplaced_step(unit: &LoopUnit<'_, '_>, counted: &CountedLoop<'_>) -> Option<Finding> {
    let (file, id, step) = (unit.file, counted.header, counted.step?);
    let start = Shifted::new(counted.start);
    let is_size = start.name.is_some() || start.base.is_none() && start.offset > 0;
    if !is_size || Shifted::new(counted.limit) != Shifted::literal(-1) || Shifted::new(step) != Shifted::literal(1) {
        return None;
    }
    let slip = SlipSite { statement: id, span: range_span(counted), label: "counts up to -1" };
    let message = "The step and the last value of the loop seem to be exchanged".to_owned();
    let mut finding = file.finding(&SUSPICIOUS_LOOP_RANGE, None, slip, message);
    file.suggest(&mut finding, id, range_span(counted), format!("{}, 1, -1", file.text(id, counted.start.span)));
    Some(finding)
}

/// Returns the limit and the size of a negative step, if the comma between them seems to be lost: `do k = n, 2 -1`.
fn lost_comma<'t>(file: &LoopFile<'_>, counted: &CountedLoop<'t>) -> Option<(&'t Expression, i64)> {
    let [(false, limit), (true, step)] = terms(counted.limit)[..] else { return None };
    let Shifted { base: None, offset: size, .. } = Shifted::new(step) else { return None };
    let is_apart = || file.text(counted.header, counted.limit.span).ends_with(" -1");
    (counted.step.is_none() && (Shifted::new(limit).base.is_none() || is_apart())).then_some((limit, size))
}

/// Finds a loop whose bounds are in the wrong order for its step, as in `do k = n, 1` and `do k = 1, n, -1`.
fn reversed(unit: &LoopUnit<'_, '_>, counted: &CountedLoop<'_>, counts: &RangeCounts) -> Option<Finding> {
    let (file, id) = (unit.file, counted.header);
    let step = counted.step.map_or(Shifted::literal(1), Shifted::new);
    let (last, size) = lost_comma(file, counted).unwrap_or((counted.limit, 1));
    let (low, high) = ascending((Shifted::new(counted.start), Shifted::new(last)), step.offset);
    let position = unit.flow.loops.loops[counted.id].first;
    let is_counter = |bound: Shifted| bound.name.is_some_and(|name| unit.is_active_counter(position, name));
    if step.base.is_some() || is_counter(low) || is_counter(high) {
        return None;
    }
    let (opposite, alike) = (counts.count(high, low), counts.count(low, high));
    let doubt = match (low.base, high.base) {
        (None, None) if low.offset > high.offset && high.offset > 0 => None,
        _ if low.base == high.base && low.offset > high.offset => Some(LoopReason::DisabledLoop),
        _ if low.base == high.base || low.offset > 0 || high.offset < 0 => return None,
        (Some(_), None) if high.offset <= MAX_LOW_END && opposite >= alike => None,
        (Some(_), None) if high.offset == 1 && low.name.is_some() && opposite == 0 => Some(LoopReason::NoOppositeRange),
        (Some(_), Some(_)) if opposite >= 3 * alike => None,
        _ => return None,
    };
    let (start, limit) = (file.text(id, counted.start.span), file.text(id, counted.limit.span));
    let (direction, label) =
        if step.offset < 0 { ("down", "the step is negative") } else { ("up", "the step is positive") };
    let message = format!("The loop counts {direction} from '{start}' to '{limit}', so its body is probably skipped");
    let slip = SlipSite { statement: id, span: range_span(counted), label };
    let mut finding = file.finding(&SUSPICIOUS_LOOP_RANGE, doubt, slip, message);
    finding.concerns(&start);
    finding.concerns(&limit);
    if low.base != high.base && opposite > 0 {
        finding.remark(format!(
            "These bounds have the opposite order in {} of this file",
            counted_noun(opposite, "other range")
        ));
    }
    if counted.step.is_none() {
        file.suggest(&mut finding, id, range_span(counted), format!("{start}, {}, -{size}", file.text(id, last.span)));
    }
    Some(finding)
}

/// Returns a nearby loop that shares one bound with `counted`, and applies the same formulas to other arrays. Nothing
/// else may assign the arrays of `counted`.
fn wider_twin<'u, 't>(unit: &'u LoopUnit<'_, 't>, counted: &CountedLoop<'_>) -> Option<&'u CountedLoop<'t>> {
    let stores = |counted: &CountedLoop<'_>| {
        let (all, body) = (unit.mentions.all(), unit.body(counted.id));
        let inside = all[all.partition_point(|it| it.position < *body.start())..].iter().take(MAX_REFERENCES);
        Vec::from_iter(inside.filter(|it| body.contains(&it.position) && it.access == Access::Assigned))
    };
    let is_copy = |(own, other): (&&Mention<'_>, &Mention<'_>)| {
        let key = ArrayKey::new(own.symbol, &own.reference.parts);
        let values = plain_value(unit, own.position).zip(plain_value(unit, other.position));
        values.is_some_and(|(own, other)| is_renamed_formula(own, other))
            && unit.mentions.within(&key, unit.all_positions()).all(|it| it.is_read() || it.position == own.position)
    };
    let (own, bound, header) = (stores(counted), Shifted::new(counted.start), unit.flow.loops.loops[counted.id].first);
    let nearby = header.index().saturating_sub(MAX_TWIN_DISTANCE)..header.index() + MAX_TWIN_DISTANCE;
    nearby.filter_map(|at| unit.loop_at(FlowPosition::new(at))).find(|other| {
        (Shifted::new(other.start) == bound) != (Shifted::new(other.limit) == bound)
            && !own.is_empty()
            && own.len() == stores(other).len()
            && own.iter().zip(stores(other)).all(is_copy)
    })
}

/// Finds `do j = je, je` if no other code fills the array and the indexed dimension has more than one element.
///
/// A loop over one boundary row is common, but then the unit also treats the other rows, or copies from them.
fn single_point(unit: &LoopUnit<'_, '_>, counted: &CountedLoop<'_>) -> Option<Finding> {
    let (file, id, bound) = (unit.file, counted.header, Shifted::new(counted.start));
    if as_reference(counted.start).is_none_or(|it| it.arguments().next().is_some())
        || bound != Shifted::new(counted.limit)
    {
        return None;
    }
    let body = unit.body(counted.id);
    let counter = ArrayKey { symbol: counted.symbol, components: Vec::new() };
    let fills_one_row = |site: &SubscriptSite<'_>| {
        let key = site.key();
        let mut all = unit.mentions.within(&key, unit.all_positions());
        file.bounds(&key, site.dimension)
            .is_some_and(|(lower, upper)| lower != upper && [lower, upper].contains(&bound))
            && all
                .by_ref()
                .take(MAX_REFERENCES)
                .all(|one| body.contains(&one.position) == (one.access == Access::Assigned))
            && all.next().is_none()
    };
    let leaves_rest_unset = unit
        .mentions
        .within(&counter, body.clone())
        .take(MAX_REFERENCES)
        .any(|mention| matches!(&mention.context, MentionContext::Subscript(site) if fills_one_row(site)));
    let twin = wider_twin(unit, counted);
    let doubt = (!leaves_rest_unset && twin.is_none()).then_some(LoopReason::BoundaryRow);
    let start = file.quote(id, counted.start.span);
    let message = format!("The loop starts and ends at '{start}'");
    let slip = SlipSite { statement: id, span: range_span(counted), label: "only one iteration" };
    let mut finding = file.finding(&SUSPICIOUS_LOOP_RANGE, doubt, slip, message);
    finding.concerns(&start);
    if let Some(twin) = twin {
        file.add_evidence(&mut finding, range_span(twin), "the same formula for another array has this range");
    } else if leaves_rest_unset {
        finding.remark("The loop fills only part of an array, and nothing else in this program unit assigns the rest");
    }
    Some(finding)
}
