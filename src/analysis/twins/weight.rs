//! Weighs the evidence for a suspicion, and decides which statements are blamed.
//!
//! Each piece of evidence adds or subtracts a few points. The points follow a logistic regression that separates
//! injected slips from the suspicions in correct code, rounded and then corrected by reading the findings on public
//! models. corpus/found.md has the measured precision and recall.

use std::cmp::Reverse;

use rustc_hash::{FxHashMap, FxHashSet};

use super::align::AxisExchange;
use super::compare::{LeafSlot, Prediction, TwinContext};
use super::evidence::{FileEvidence, SIBLING_DISTANCE, TwinSuspicion};
use super::fragment::{Fragment, LeafId, TwinLeaf};
use super::parts::PartSubstitution;
use super::subscript::IndexBase;
use crate::diagnostics::Severity;
use crate::syntax::{Name, StatementKind};

/// The least weights at which a kind of departure is reported.
struct Thresholds {
    warning: i32,
    note: i32,
}

const FOR_NAMES: Thresholds = Thresholds { warning: 16, note: 13 };
const FOR_OFFSETS: Thresholds = Thresholds { warning: 6, note: 4 };
const FOR_SUBSCRIPTS: Thresholds = Thresholds { warning: 7, note: 6 };

/// The distance, in statements, beyond which only a transposition makes two statements likely twins.
const FAR: usize = 60;

/// A suspicion that is reported.
#[derive(Debug)]
pub struct Accusation<'p, 't> {
    pub suspicion: TwinSuspicion<'p, 't>,
    pub severity: Severity,
    /// Whether the evidence against the model is just as strong.
    pub is_undecided: bool,
}

/// Returns the suspicions that are reported: at most one for each statement. The weightiest are taken first, and a
/// blamed token is never the model for another finding.
pub fn accusations<'p, 't>(scales: Scales<'_, 't>, suspicions: Vec<TwinSuspicion<'p, 't>>) -> Vec<Accusation<'p, 't>> {
    let mut weighed: Vec<_> = suspicions.into_iter().filter_map(|one| Some((scales.margin(&one)?, one))).collect();
    // Among equals, an operand is likelier to be wrong than a target, and the later statement is usually the copy.
    weighed.sort_by_key(|(margin, one)| {
        let suspect = one.departure.suspect();
        (Reverse(*margin), scales.context.leaf(suspect).is_target, Reverse(suspect), one.distance())
    });
    let margins: FxHashMap<(LeafId, LeafId), i32> =
        weighed.iter().map(|(margin, one)| ((one.departure.model, one.departure.suspect()), *margin)).collect();
    let (mut statements, mut leaves, mut accusations) = (FxHashSet::default(), FxHashSet::default(), Vec::new());
    for (margin, suspicion) in weighed {
        let (model, suspect) = (suspicion.departure.model, suspicion.departure.suspect());
        if leaves.contains(&model) || !statements.insert(suspicion.copy.statement) {
            continue;
        }
        leaves.insert(suspect);
        let severity = if margin >= 0 { Severity::Warning } else { Severity::Note };
        let is_undecided = margins.get(&(suspect, model)) == Some(&margin);
        accusations.push(Accusation { suspicion, severity, is_undecided });
    }
    accusations
}

/// The file and its evidence, against which suspicions are weighed.
#[derive(Clone, Copy)]
pub struct Scales<'s, 't> {
    pub context: TwinContext<'s, 't>,
    pub evidence: &'s FileEvidence,
}

/// Returns one point for each piece of evidence, up to a maximum.
fn points(count: usize, maximum: i32) -> i32 {
    i32::try_from(count).map_or(maximum, |count| count.min(maximum))
}

/// Returns `points` if the condition holds, and 0 otherwise.
fn when(condition: bool, points: i32) -> i32 {
    if condition { points } else { 0 }
}

/// Whether a renaming consists of these substitutions and changes only letters of axes.
fn changes_axes(parts: &[PartSubstitution<'_>]) -> bool {
    !parts.is_empty() && parts.iter().all(|part| part.axes().is_some())
}

impl<'t> Scales<'_, 't> {
    /// Returns the number of points by which a suspicion exceeds the threshold of a warning. It is negative for a note,
    /// and `None` if the suspicion is not reported.
    fn margin(&self, suspicion: &TwinSuspicion<'_, 't>) -> Option<i32> {
        let departure = suspicion.departure;
        if self.evidence.is_confirmed(departure) {
            return None;
        }
        let (weight, thresholds) = match (self.context.predicted_name(departure), departure.prediction) {
            (Some(new), _) => (self.weigh_name(suspicion, new), FOR_NAMES),
            (None, Prediction::Transposed(exchange)) => (self.weigh_offsets(suspicion, exchange), FOR_OFFSETS),
            (None, _) => (self.weigh_subscript(suspicion), FOR_SUBSCRIPTS),
        };
        (weight >= thresholds.note).then_some(weight - thresholds.warning)
    }

    /// Weighs a reference that is not transposed. Staggering and one-sided formulas shift offsets on purpose. So the
    /// reference must have kept the model's offsets, have become a duplicate, or differ from two twins that agree.
    fn weigh_offsets(&self, suspicion: &TwinSuspicion<'_, 't>, exchange: AxisExchange) -> i32 {
        let TwinSuspicion { departure, comparison, model, copy } = *suspicion;
        let offsets = |leaf: &TwinLeaf<'_>| (leaf.offset(exchange.0), leaf.offset(exchange.1));
        let (suspect, leaves) = (departure.suspect(), self.context.file.leaves_of(copy));
        let kind = if departure.is_kept {
            let alike = leaves.iter().filter(|leaf| offsets(leaf) == offsets(self.context.leaf(suspect)));
            3 + when(alike.count() == 1, 1)
        } else if self.reads_of(copy, suspect).count() > self.reads_of(model, departure.model).count() {
            1 + when(self.is_doubled(copy, suspect), 1)
        } else {
            -3 + when(self.evidence.siblings(departure) > 0, 4)
        };
        let of_axes = comparison.renamings.iter().filter(|&&renaming| changes_axes(&self.context.parts(renaming)));
        kind + points(departure.support, 4)
            + points(of_axes.count(), 3)
            + when(leaves.len() >= 6, 1)
            + points(self.evidence.witnesses(departure), 1)
            - points(comparison.unrelated, 3)
            - when(comparison.renamings.is_empty() && copy.sum.is_none(), 1)
    }

    /// Weighs a subscript that breaks a pattern. Correct code mixes neighbouring levels and slots all the time, so
    /// several siblings must show the pattern.
    fn weigh_subscript(&self, suspicion: &TwinSuspicion<'_, 't>) -> i32 {
        let TwinSuspicion { departure, comparison, copy, .. } = *suspicion;
        let (LeafSlot::Subscript(dimension), siblings @ 2..) = (departure.slot, self.evidence.siblings(departure))
        else {
            return 0;
        };
        let (model, suspect) = (self.context.leaf(departure.model), self.context.leaf(departure.suspect()));
        let base = |leaf: &TwinLeaf<'_>| leaf.subscripts[dimension].index.base;
        let is_slot_number = base(model) == IndexBase::Zero && base(suspect) == IndexBase::Zero;
        let kind = match departure.prediction {
            // `sum(8) = sum(7) + x` among running sums.
            Prediction::Like(peer) if self.context.leaf(peer).name == suspect.name => {
                when(self.context.leaf(peer).is_target && is_slot_number, 2) + when(departure.is_kept, 2)
            }
            // The siblings of an unchanged subscript are the same formula for other fields, so one new name is normal.
            Prediction::Unchanged => 2 + when(comparison.unrelated > 0, 2),
            _ if departure.is_kept => 1 + when(departure.support >= 2, 1),
            _ => -2,
        };
        let is_call =
            matches!(self.context.tree.statements[copy.statement].kind.executed(), StatementKind::Call { .. });
        kind + points(siblings, 4) + when(is_slot_number, 1) + when(departure.support >= 2, 3)
            - 2 * points(comparison.unrelated, 3)
            - 3 * points(self.evidence.dissenters(departure), 3)
            - when(suspicion.distance() > 3, 2)
            - when(is_call, 4)
            - points(self.evidence.subscript_habit(suspect.name, departure.suspect()) / 2, 4)
            - when(self.is_doubled(suspicion.model, departure.model), 3)
            - when(
                matches!(departure.prediction, Prediction::Like(peer) if base(self.context.leaf(peer)) != base(suspect)),
                2,
            )
            - when(matches!(base(suspect), IndexBase::Other(_)), 3)
            - when(suspect.is_target, 2)
    }

    /// Weighs a name that should have become `new`.
    fn weigh_name(&self, suspicion: &TwinSuspicion<'_, 't>, new: Name) -> i32 {
        let parts = self.context.parts((self.context.leaf(suspicion.departure.model).name, new));
        self.substitution_support(suspicion, &parts) + self.twin_likeness(suspicion) + self.file_support(suspicion, new)
            - self.idioms(suspicion, new, &parts)
    }

    /// Returns the evidence that the missed renaming, which consists of `parts`, is the rule of this pair.
    fn substitution_support(&self, suspicion: &TwinSuspicion<'_, 't>, parts: &[PartSubstitution<'t>]) -> i32 {
        let TwinSuspicion { departure, comparison, model, copy } = *suspicion;
        let applied = comparison.substitutions.iter().filter(|(part, _)| parts.contains(part));
        let applications = applied.map(|(_, count)| *count).max().unwrap_or(0);
        let suspect = self.context.leaf(departure.suspect());
        let changed = parts.iter().map(|part| part.from.len().max(part.to.len())).max().unwrap_or(usize::MAX);
        let shares_little = changed.saturating_add(1) >= self.context.tree.names.text(suspect.name).len();
        let kind = if changes_axes(parts) { 2 } else { -when(shares_little, 2) - when(suspect.position > 0, 3) };
        kind + [0, 0, 2, 3, 5][applications.min(4)] + when(changed == 1, 1)
            - when(parts.iter().any(|part| part.from.bytes().all(|byte| byte.is_ascii_digit())), 1)
            - when(model.unit != copy.unit && applications < 3, 2)
            - when(matches!(departure.prediction, Prediction::Like(_)), 2)
            - when(!departure.is_kept, 2)
            - when(departure.copies.len() > 1, 3)
    }

    /// Returns the evidence that one fragment was copied from the other.
    fn twin_likeness(&self, suspicion: &TwinSuspicion<'_, 't>) -> i32 {
        let TwinSuspicion { departure, comparison, copy, .. } = *suspicion;
        let nearness = match suspicion.distance() {
            0..=1 => 2,
            2..=SIBLING_DISTANCE => 1,
            distance => -when(distance > FAR && comparison.mirrored == 0, 2),
        };
        nearness
            + when(copy.leaves.len() >= 3, 2)
            + when(!self.context.leaf(departure.suspect()).subscripts.is_empty(), 2)
            + when(self.is_among_like_terms(suspicion), 2)
            - 2 * points(comparison.unrelated, 4)
            - when(copy.sum.is_some(), 3)
    }

    /// Returns the evidence of the rest of the file that the renaming is expected here.
    fn file_support(&self, suspicion: &TwinSuspicion<'_, 't>, new: Name) -> i32 {
        let (departure, evidence) = (suspicion.departure, self.evidence);
        let suspect = self.context.leaf(departure.suspect());
        let (of_old, of_new) = (evidence.uses(suspicion, suspect.name), evidence.uses(suspicion, new));
        // In symmetric code, the correction leaves both names with the same number of uses.
        let moved = 2 * departure.copies.len();
        let restores_balance =
            of_old.all == of_new.all + moved || !suspect.is_target && of_old.reads == of_new.reads + moved;
        [0, 3, 3, 4][evidence.precedents(suspect.name, new).min(3)]
            + points(evidence.witnesses(departure), 4)
            + when(evidence.siblings(departure) >= 3, 1)
            + when(restores_balance, 4)
            + when(of_old.all > of_new.all, 2)
            + when(of_new.reads == 0 && !suspect.is_target, 2)
            - when(evidence.is_renamed_elsewhere(departure.suspect()), 2)
            - points(evidence.habit(suspect.name, new, departure.suspect()), 8)
            - 3 * points(evidence.dissenters(departure), 4)
    }

    /// Returns the evidence that the copy uses both names on purpose.
    fn idioms(&self, suspicion: &TwinSuspicion<'_, 't>, new: Name, parts: &[PartSubstitution<'t>]) -> i32 {
        let TwinSuspicion { departure, comparison, model, copy } = *suspicion;
        let (in_model, suspect) = (self.context.leaf(departure.model), self.context.leaf(departure.suspect()));
        let has_new = |fragment| self.context.file.leaves_of(fragment).iter().any(|leaf| leaf.name == new);
        // `txy` belongs to both directions, and a statement that renames `txx` to `txy` mixes them.
        let mut names = comparison.renamings.iter().flat_map(|&(old, new)| [old, new]).chain([in_model.name]);
        let is_mixed = names.any(|name| parts.iter().any(|part| part.is_mixed_in(self.context.tree.names.text(name))));
        // `last = first + 1` after `first = first + 1`.
        let is_assigned = |peer: &TwinLeaf<'_>| peer.is_target && peer.position == suspect.position;
        let derives_target = comparison.renamings.len() == 1
            && matches!(departure.prediction, Prediction::Like(peer) if is_assigned(self.context.leaf(peer)));
        when(has_new(model), 4)
            + when(matches!(departure.prediction, Prediction::Renamed(_)) && has_new(copy), 3)
            + when(is_mixed, 3)
            + when(derives_target, 3)
            // `xy = x*y` after `xx = x*x`, and `call f(u, n, v)` after `call f(u, n, u)`.
            + when(self.is_doubled(model, departure.model), 5)
            + when(in_model.sum.is_none() && self.reads_of(model, departure.model).count() > 1, 2)
            // Alternative branches assign the same variable.
            + when(suspect.is_target, 3)
    }

    /// Whether the model repeats the name within one sum, as an average or a difference does.
    fn is_among_like_terms(&self, suspicion: &TwinSuspicion<'_, 't>) -> bool {
        let token = self.context.leaf(suspicion.departure.model);
        let is_like = |leaf: &&TwinLeaf<'_>| leaf.name == token.name && leaf.sum == token.sum;
        let is_inside = token.sum.is_some() && token.sum != suspicion.model.sum;
        is_inside && self.context.file.leaves_of(suspicion.model).iter().filter(is_like).count() > 1
    }

    /// Whether a fragment reads the element `leaf` again directly before or after it.
    fn is_doubled(&self, fragment: &Fragment, leaf: LeafId) -> bool {
        self.reads_of(fragment, leaf).any(|other| other.index().abs_diff(leaf.index()) == 1)
    }

    /// Returns the leaves of a fragment that read the same element as `leaf`.
    fn reads_of(&self, fragment: &Fragment, leaf: LeafId) -> impl Iterator<Item = LeafId> {
        let is_read =
            move |&other: &LeafId| !self.context.leaf(other).is_target && self.context.is_same_element(other, leaf);
        fragment.leaves.clone().map(LeafId::new).filter(is_read)
    }
}
