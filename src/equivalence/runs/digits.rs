//! Finds a value that the new version computes with fewer digits, and not only in another order.
//!
//! The values that both runs have in exact arithmetic cut the dependence graphs into *segments*. Each segment computes
//! one common value from earlier ones, perhaps in another order in each version. The two segments of a value are
//! compared by the [short](camfort_interpreter::precision) operands that they have. So a sum of reals of 4 bytes may be
//! regrouped, but a product of reals of 8 bytes may not pass through a temporary of 4 bytes.

use camfort_interpreter::Execution;
use camfort_interpreter::execution::{Agreement, OutputPair};
use camfort_interpreter::trace::Trace;
use camfort_project::workspace::Side::{self, New, Old};
use rustc_hash::{FxHashMap, FxHashSet};

use crate::cause::Cause;
use crate::obstacle::Obstacle;

const SINGLE: &str = "a value now passes through single precision, and so has fewer digits";
const UNDERFLOW: &str = "a value now underflows, and so has fewer digits";

/// The losses of digits in one segment.
#[derive(Clone, Copy, Default)]
struct Losses {
    has_short_operand: bool,
    /// Whether one of its short operands is not short anywhere in the other run.
    has_one_sided_operand: bool,
    has_underflow: bool,
}

impl Losses {
    fn with(self, other: Losses) -> Losses {
        Losses {
            has_short_operand: self.has_short_operand || other.has_short_operand,
            has_one_sided_operand: self.has_one_sided_operand || other.has_one_sided_operand,
            has_underflow: self.has_underflow || other.has_underflow,
        }
    }
}

/// The operation that ends a segment.
struct Segment {
    end: Trace,
    is_wide: bool,
    losses: Losses,
}

/// Returns the obstacle for the first value that has lost digits. The runs must have recorded their precision, and
/// unrelated inputs must not be equal in them. `roots` are the origins of the outputs.
pub(crate) fn lost_digits(runs: &[Execution; 2], roots: &[Vec<Trace>; 2]) -> Option<Obstacle> {
    let narrower_use = || Some((narrower_output(runs).or_else(|| narrower_decision(runs))?, SINGLE));
    let (trace, reason) = narrower_operation(runs, roots).or_else(narrower_use)?;
    let traces = &runs[New].traces;
    let help = "restore the kind or the order; or check that the remaining digits suffice, and then accept this with \
                --write-baseline";
    let obstacle = Obstacle::new(Cause::NarrowerKind, reason).with_help(help);
    Some(Obstacle { place: traces.step(traces.statement_of(trace)).site().map(|site| (New, site)), ..obstacle })
}

fn narrower_operation(runs: &[Execution; 2], roots: &[Vec<Trace>; 2]) -> Option<(Trace, &'static str)> {
    let exact = |side: Side, segment: &Segment| Some(runs[side].traces.step(segment.end).value()?.exact);
    let mut old_segments: FxHashMap<_, (bool, Losses)> = FxHashMap::default();
    for segment in segments(runs, Old, &roots[Old]) {
        let (is_wide, losses) = old_segments.entry(exact(Old, &segment)).or_insert((true, Losses::default()));
        *is_wide &= segment.is_wide;
        *losses = losses.with(segment.losses);
    }

    let old_values = FxHashSet::from_iter(runs[Old].values());
    segments(runs, New, &roots[New]).into_iter().find_map(|segment| {
        let &(was_wide, old) = old_segments.get(&exact(New, &segment))?;
        let new = segment.losses;
        let has_same_bits = old_values.contains(&runs[New].traces.step(segment.end).value()?);
        let is_shorter =
            new.has_short_operand && !old.has_short_operand || new.has_one_sided_operand && !old.has_one_sided_operand;
        if has_same_bits {
            None
        } else if new.has_underflow && !old.has_underflow {
            Some((segment.end, UNDERFLOW))
        } else {
            (was_wide && is_shorter).then_some((segment.end, SINGLE))
        }
    })
}

/// Returns the segments on which the outputs of one run depend, the oldest first.
fn segments(runs: &[Execution; 2], side: Side, roots: &[Trace]) -> Vec<Segment> {
    let Execution { traces, precision, lost_terms, .. } = &runs[side];
    let other = &runs[side.other()];
    let common_values = FxHashSet::from_iter(other.values().map(|value| value.exact));
    let other_operations = other.precision.operations.values();
    let other_operands = FxHashSet::from_iter(other_operations.flat_map(|operation| &operation.short_operands));

    // The losses of the nodes whose segments have not ended.
    let mut pending: FxHashMap<Trace, Losses> = FxHashMap::default();
    let mut segments = Vec::new();
    for trace in traces.slice(roots.iter().copied()) {
        let operation = precision.operations.get(&trace);
        let short_operands = operation.map_or(&[][..], |operation| &operation.short_operands);
        let direct = Losses {
            has_short_operand: !short_operands.is_empty(),
            has_one_sided_operand: short_operands.iter().any(|operand| !other_operands.contains(operand)),
            has_underflow: lost_terms.get(&trace).is_some_and(|lost| lost.is_underflow),
        };
        let inherited = traces.value_operands(trace).iter().filter_map(|operand| pending.get(operand));
        let losses = inherited.copied().fold(direct, Losses::with);

        if traces.step(trace).value().is_some_and(|value| common_values.contains(&value.exact)) {
            segments.extend(operation.map(|operation| Segment { end: trace, is_wide: operation.is_wide, losses }));
        } else {
            pending.insert(trace, losses);
        }
    }
    segments
}

/// Returns the origin of an output or an argument of a call that has become short.
fn narrower_output(runs: &[Execution; 2]) -> Option<Trace> {
    let [old_run, new_run] = runs;
    let calls =
        new_run.calls.iter().filter_map(|call| Some((&old_run.calls[call.counterpart?].arguments, &call.arguments)));
    let lists = calls.chain([(&old_run.outputs, &new_run.outputs)]);
    lists.flat_map(|(old, new)| OutputPair::all(old, new)).find_map(|pair| {
        let (old, new) = (&pair.old?.value, &pair.new?.value);
        let is_shorter = new_run.precision.is_short(&new.data) && !old_run.precision.is_short(&old.data);
        (is_shorter && old.data.type_().is_wide() && pair.agreement() == Agreement::Rounding).then_some(new.trace)
    })
}

/// Returns the origin of a real that has become short where it is compared or truncated.
fn narrower_decision([old, new]: &[Execution; 2]) -> Option<Trace> {
    let was_only_wide =
        |exact| old.precision.wide_decisions.contains(exact) && !new.precision.wide_decisions.contains(exact);
    new.precision.short_decisions.iter().find(|(exact, _)| was_only_wide(exact)).map(|&(_, origin)| origin)
}
