//! S031: weights that are one sign, offset or number away from an operator.
//!
//! The evidence is counted in *moment conditions*: the terms of the Taylor series that vanish. A change must gain two
//! more of them than it has free numbers, which rarely happens by chance.

use std::collections::BTreeSet;

use camfort_diagnostics::{Finding, Location};
use camfort_math::Budget;
use camfort_math::operator::{CheckedArithmetic, MAX_POINTS, OperatorSum, Rational, Term, Weights};
use camfort_source::limits;

use super::{MIN_READS, Stencil};
use crate::check::weight_table;
use crate::formula::{Formula, MAX_WEIGHT_STEPS, Occurrence, StatedNames, WrittenGroup};
use crate::rules;

/// The number of moment conditions that a change must gain beyond its free numbers.
const MIN_GAIN: u32 = 2;
/// The maximum number of references in a group that is examined. Each of them, and each pair, is tried as the slip.
const MAX_REFERENCES: usize = 32;
/// The number of terms of the Taylor series, from the value on, that a changed number may be chosen to cancel.
const SOLVED_MOMENTS: u32 = 5;

/// The kinds of slips.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Slip {
    Offset,
    Sign,
    Number,
}

impl Slip {
    fn noun(self) -> &'static str {
        match self {
            Slip::Offset => "offset",
            Slip::Sign => "sign",
            Slip::Number => "number",
        }
    }
}

/// The operator that a group becomes without its slip.
struct Repair {
    slip: Slip,
    operator: OperatorSum,
    weights: Weights,
}

impl Repair {
    /// Returns the operator of the `changed` occurrences, if it is too good to be chance. The `original` weights meet
    /// `old_count` moment conditions.
    fn new(slip: Slip, changed: &[Occurrence], original: &Weights, old_count: u32) -> Option<Self> {
        let weights = Weights::sum(changed.iter().map(|occurrence| (occurrence.offsets.clone(), occurrence.weight)))?;
        let [dimension] = weights.shifted_dimensions()[..] else { return None };
        let term = Term::from_line(&weights, dimension)?;
        let order = term.operators[0].accuracy()?;

        // All terms of the series before the leading error vanish, apart from the derivative itself.
        let new_count = (term.operators[0].derivative + order).saturating_sub(1);
        // A number that is chosen freely can meet one condition, so that one is not evidence.
        let free_numbers = u32::from(slip == Slip::Number);
        if new_count < old_count + free_numbers + MIN_GAIN {
            return None;
        }
        // Symmetry alone gives order 2, as in `a(i-1) - 2*a(i) + a(i+1)`, so a free number must achieve more.
        if slip == Slip::Number && order <= 2 {
            return None;
        }

        // An odd factor such as 5/7, or a repair by which reads cancel, is a sign of chance.
        let is_plain = [1, 2, 4].contains(term.factor.denom()) && weights.len() >= original.len();
        is_plain.then_some(Repair { slip, operator: OperatorSum { terms: vec![term] }, weights })
    }
}

/// Returns whether a group is one operator or a product of operators.
pub(super) fn is_operator(group: &WrittenGroup) -> bool {
    OperatorSum::from_weights(&group.merged.weights).is_some_and(|sum| sum.terms.len() == 1)
}

impl Stencil<'_> {
    /// Returns the finding for a group that one change turns into an operator.
    pub(super) fn near_operator(&self, group: &WrittenGroup) -> Option<Finding> {
        let weights = &group.merged.weights;
        if weights.len() < MIN_READS
            || limits::exceeds!(group.occurrences.len(), MAX_REFERENCES)
            || self.is_exempt(weights)
        {
            return None;
        }

        let old_count = match weights.shifted_dimensions()[..] {
            [dimension] => condition_count(weights, dimension)?,
            // The slip may have moved a read off the line, as in `a(i-1,j) - 2*a(i,j) + a(i+1,j+1)`. Only the first
            // condition, that the weights add up to 0, needs no line.
            [_, _] => u32::from(weights.total()? == Rational::ZERO),
            // A change in one dimension cannot bring these reads onto a line.
            _ => return None,
        };
        self.wrong_offset(group, old_count).or_else(|| self.wrong_weight(group, old_count))
    }

    /// Tries to move one read, first alone and then together with its mirror image.
    fn wrong_offset(&self, group: &WrittenGroup, old_count: u32) -> Option<Finding> {
        let occurrences = &group.occurrences;
        for (index, dimension, offset) in self.moves(group) {
            let mut candidates = vec![vec![(index, offset)]];
            // Both reads of a pair may have the slip, as if `a(i+3) - a(i-3)` is written for `a(i+2) - a(i-2)`.
            if let Some(image) = mirror_image(occurrences, index, dimension) {
                candidates.push(vec![(index, offset), (image, -offset)]);
            }

            for moves in candidates {
                let mut changed = occurrences.clone();
                moves.iter().for_each(|&(index, offset)| changed[index].offsets[dimension] = offset);
                let Some(repair) = Repair::new(Slip::Offset, &changed, &group.merged.weights, old_count) else {
                    continue;
                };
                let mut finding = self.repair_finding(group, &repair);
                for (index, offset) in moves {
                    let Occurrence { element, offsets, .. } = &occurrences[index];
                    self.blame_offset(&mut finding, *element, dimension, [offsets[dimension], offset]);
                }
                return Some(finding);
            }
        }
        None
    }

    /// Tries to change one sign or number. A change counts only if one token of the source makes it.
    fn wrong_weight(&self, group: &WrittenGroup, old_count: u32) -> Option<Finding> {
        rescalings(&group.occurrences, &group.merged.weights).into_iter().find_map(|(changed, slip)| {
            let repair = Repair::new(slip, &changed, &group.merged.weights, old_count)?;
            let mut finding = self.repair_finding(group, &repair);
            self.blame_token(&mut finding, group, &repair.weights)?;
            Some(finding)
        })
    }

    fn repair_finding(&self, group: &WrittenGroup, Repair { slip, operator, weights }: &Repair) -> Finding {
        let message = format!("The weights of '{}' are one {} away from {operator}", self.access.spelling, slip.noun());
        let mut finding = self.finding(&rules::NEAR_OPERATOR, message);
        finding.add_table(weight_table(&[("code", &group.merged.weights), ("operator", weights)]));
        finding
    }

    /// Returns the index of an occurrence, a dimension and a new offset, for every move within or next to the stencil.
    pub(super) fn moves(&self, group: &WrittenGroup) -> Vec<(usize, usize, i64)> {
        let mut moves = Vec::new();
        for dimension in group.merged.weights.shifted_dimensions() {
            let offsets = group.occurrences.iter().map(|occurrence| occurrence.offsets[dimension]);
            let nearby: BTreeSet<i64> = offsets.clone().flat_map(|offset| [offset - 1, offset, offset + 1]).collect();
            for (index, old) in offsets.enumerate() {
                moves.extend(nearby.iter().filter(|&&new| new != old).map(|&new| (index, dimension, new)));
            }
        }
        moves.retain(|&(_, dimension, offset)| !self.may_leave_grid(group, dimension, offset));
        moves
    }

    /// Returns whether weights are of a kind that is often chosen freely: a symmetric filter such as
    /// `a(i-1) + 4*a(i) + a(i+1)`, or a boundary row that leaves out a point, such as `b(1) = a(1) + a(2) - 2*a(4)`.
    fn is_exempt(&self, weights: &Weights) -> bool {
        let is_one_sign = weights.entries().all(|(_, weight)| weight > Rational::ZERO)
            || weights.entries().all(|(_, weight)| weight < Rational::ZERO);
        let values: Vec<Rational> = weights.entries().map(|(_, weight)| weight).collect();
        let has_gap = |dimension: usize| {
            weights.extent(dimension).is_some_and(|(first, last)| last.abs_diff(first) >= weights.len() as u64)
        };
        is_one_sign && values.iter().eq(values.iter().rev())
            || weights.shifted_dimensions().into_iter().any(|dimension| self.is_row(dimension) && has_gap(dimension))
    }

    /// Marks the one sign or number that gives a group the weights `repaired`. Returns `None` if there is none.
    fn blame_token(&self, finding: &mut Finding, group: &WrittenGroup, repaired: &Weights) -> Option<()> {
        let elements =
            |group: &WrittenGroup| Vec::from_iter(group.occurrences.iter().map(|occurrence| occurrence.element));
        let budget = &mut Budget::new(MAX_WEIGHT_STEPS);
        let original = self.formula.weights(self.access, StatedNames::default()).ok()?;
        let error = |formula: &Formula| {
            let weights = original.in_formula(formula);
            let groups = weights.extreme_readings().into_iter().filter_map(|reading| weights.groups(reading, budget));
            let counterparts = groups.flatten().filter(|other| elements(other) == elements(group));
            counterparts.filter_map(|other| other.merged.weights.minus(repaired)).min_by_key(Weights::len)
        };
        let (formula, source) = (&self.formula.formula, &self.tree.source);
        let edit = formula.repairs(error).into_iter().find_map(|change| formula.edit(change, source))?;
        finding.blame(Location::from_span(&source.texts, edit.span), format!("may have to {}", edit.correction));
        Some(())
    }
}

/// Returns the number of moment conditions that weights on a line meet, for the derivative and the position that suit
/// them best.
fn condition_count(weights: &Weights, dimension: usize) -> Option<u32> {
    let (derivative, _, at) = weights.leading_term(dimension)?;
    // A further condition counts only at an element, or halfway between two.
    let vanishes = |&k: &u32| *at.denom() <= 2 && weights.taylor_coefficient(dimension, at, k) == Some(Rational::ZERO);
    Some(derivative + (derivative + 1..MAX_POINTS).take_while(vanishes).count() as u32)
}

fn have_same_magnitude(left: &Occurrence, right: &Occurrence) -> bool {
    left.weight == right.weight || left.weight == -right.weight
}

/// Returns the index of the occurrence that mirrors one with a positive offset. Each pair is thus found once.
fn mirror_image(occurrences: &[Occurrence], index: usize, dimension: usize) -> Option<usize> {
    let original = &occurrences[index];
    let offset = original.offsets[dimension];
    if offset <= 0 {
        return None;
    }
    occurrences.iter().position(|other| other.offsets[dimension] == -offset && have_same_magnitude(other, original))
}

/// Returns the occurrences after one of them is multiplied by -1 or by a number that makes a moment vanish, with the
/// changes of sign first. A pair can change too, because `8*(a(i+1) - a(i-1))` has one number for two weights.
fn rescalings(occurrences: &[Occurrence], weights: &Weights) -> Vec<(Vec<Occurrence>, Slip)> {
    let [dimension] = weights.shifted_dimensions()[..] else { return Vec::new() };
    let pairs = (0..occurrences.len()).flat_map(|right| (0..=right).map(move |left| (left, right)));
    let mut results = Vec::new();
    for (left, right) in pairs.filter(|&(left, right)| have_same_magnitude(&occurrences[left], &occurrences[right])) {
        let members = BTreeSet::from([left, right]);
        let part =
            Weights::sum(members.iter().map(|&index| (occurrences[index].offsets.clone(), occurrences[index].weight)));
        let factors = (0..SOLVED_MOMENTS).filter_map(|k| cancelling_factor(weights, part.as_ref()?, dimension, k));
        // A negative factor would change both a sign and a number, and 0 would delete a term.
        let numbers = BTreeSet::from_iter(factors.filter(|factor| *factor > Rational::ZERO));

        for factor in [-Rational::ONE].into_iter().chain(numbers) {
            let mut changed = occurrences.to_vec();
            for &index in &members {
                changed[index].weight = changed[index].weight.times(factor).unwrap_or_default();
            }
            results.push((changed, if factor < Rational::ZERO { Slip::Sign } else { Slip::Number }));
        }
    }
    results.sort_by_key(|&(_, slip)| slip);
    results
}

/// Returns the factor for a `part` of some weights with which term `k` of their Taylor series about their middle
/// vanishes. It solves `whole + (factor - 1)*part = 0`.
fn cancelling_factor(whole: &Weights, part: &Weights, dimension: usize, k: u32) -> Option<Rational> {
    let (first, last) = whole.extent(dimension)?;
    let middle = Rational::new((first + last).into(), 2);
    let moment = |weights: &Weights| weights.taylor_coefficient(dimension, middle, k);
    Rational::ONE.plus(-moment(whole)?.over(moment(part)?)?)
}
