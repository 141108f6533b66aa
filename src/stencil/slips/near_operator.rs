//! S031: weights that are one sign, offset or number away from an operator.
//!
//! The evidence is counted in *moment conditions*: the terms of the Taylor series that vanish. A change must gain two
//! more of them than it has free numbers, which rarely happens by chance.

use std::collections::BTreeSet;

use camfort_diagnostics::{Finding, Location};
use camfort_math::Budget;
use camfort_math::operator::{CheckedArithmetic, MAX_POINTS, OperatorSum, Rational, Term, Weights};
use camfort_source::limits;

use super::Stencil;
use crate::check::weight_table;
use crate::formula::{Formula, MAX_WEIGHT_STEPS, Occurrence, StatedNames, WrittenGroup};
use crate::rules;

/// The number of moment conditions that a change must gain beyond its free numbers.
const MIN_GAIN: u32 = 2;
/// The maximum number of references in a group that is examined.
const MAX_REFERENCES: usize = 32;

/// Returns whether a group is one operator or a product of operators.
pub(super) fn is_operator(group: &WrittenGroup) -> bool {
    OperatorSum::from_weights(&group.merged.weights).is_some_and(|sum| sum.terms.len() == 1)
}

impl Stencil<'_> {
    pub(super) fn near_operator(&self, group: &WrittenGroup) -> Option<Finding> {
        let (occurrences, weights) = (&group.occurrences, &group.merged.weights);
        let shifted_dimensions = weights.shifted_dimensions();
        if weights.len() < 3
            || limits::exceeds!(occurrences.len(), MAX_REFERENCES)
            || shifted_dimensions.len() > 2
            || self.is_exempt(weights)
        {
            return None;
        }

        let old_count = if let [dimension] = shifted_dimensions[..] {
            condition_count(weights, dimension)?
        } else {
            u32::from(weights.total()? == Rational::ZERO)
        };
        let improved = |changed: &[Occurrence], free_numbers: u32| {
            let weights =
                Weights::sum(changed.iter().map(|occurrence| (occurrence.offsets.clone(), occurrence.weight)))?;
            let [dimension] = weights.shifted_dimensions()[..] else { return None };
            let term = Term::from_line(&weights, dimension)?;
            let derivative = term.operators[0].derivative;
            let order = term.operators[0].accuracy()?;
            let is_gain = derivative + order > old_count + free_numbers + MIN_GAIN && (free_numbers == 0 || order > 2);
            // An odd factor, or a repair by which reads cancel, is a sign of chance.
            let is_plain = [1, 2, 4].contains(term.factor.denom()) && weights.len() >= group.merged.weights.len();
            (is_gain && is_plain).then_some((OperatorSum { terms: vec![term] }, weights))
        };
        let finding = |change: &str, operator: &OperatorSum, repaired: &Weights| {
            let message = format!("The weights of '{}' are one {change} away from {operator}", self.access.spelling);
            let mut finding = self.finding(&rules::NEAR_OPERATOR, message);
            finding.add_table(weight_table(&[("code", weights), ("operator", repaired)]));
            finding
        };

        for (index, dimension, offset) in self.moves(group) {
            // The mirror image of the read may have the same slip.
            let old_offset = occurrences[index].offsets[dimension];
            let is_image = |other: &Occurrence| {
                other.offsets[dimension] == -old_offset
                    && [other.weight, -other.weight].contains(&occurrences[index].weight)
            };
            let mut candidates = vec![vec![(index, offset)]];
            if old_offset > 0
                && let Some(image) = occurrences.iter().position(is_image)
            {
                candidates.push(vec![(index, offset), (image, -offset)]);
            }
            for moves in candidates {
                let mut changed = occurrences.clone();
                moves.iter().for_each(|&(index, offset)| changed[index].offsets[dimension] = offset);
                let Some((operator, repaired)) = improved(&changed, 0) else { continue };
                let mut finding = finding("offset", &operator, &repaired);
                for (Occurrence { element, offsets, .. }, offset) in
                    moves.into_iter().map(|(index, offset)| (&occurrences[index], offset))
                {
                    self.blame_offset(&mut finding, *element, dimension, [offsets[dimension], offset]);
                }
                return Some(finding);
            }
        }

        rescalings(occurrences, weights).into_iter().find_map(|(changed, is_sign)| {
            let (operator, repaired) = improved(&changed, u32::from(!is_sign))?;
            let mut finding = finding(if is_sign { "sign" } else { "number" }, &operator, &repaired);
            self.blame_token(&mut finding, group, &repaired).map(|()| finding)
        })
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

    /// Returns whether weights are of a kind that is often chosen freely: a symmetric filter, or a boundary row that
    /// leaves out a point.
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
    let vanishes = |&k: &u32| *at.denom() <= 2 && weights.taylor_coefficient(dimension, at, k) == Some(Rational::ZERO);
    Some(derivative + (derivative + 1..MAX_POINTS).take_while(vanishes).count() as u32)
}

/// Returns the occurrences after one of them, or a pair with weights of one magnitude, is multiplied by a number, and
/// whether that number is -1. Any other number makes one more moment vanish.
fn rescalings(occurrences: &[Occurrence], weights: &Weights) -> Vec<(Vec<Occurrence>, bool)> {
    let [dimension] = weights.shifted_dimensions()[..] else { return Vec::new() };
    let Some((first, last)) = weights.extent(dimension) else { return Vec::new() };
    let middle = Rational::new((first + last).into(), 2);
    let is_pair = |&(left, right): &(usize, usize)| {
        [occurrences[right].weight, -occurrences[right].weight].contains(&occurrences[left].weight)
    };
    let pairs = (0..occurrences.len()).flat_map(|right| (0..=right).map(move |left| (left, right))).filter(is_pair);
    let mut results = Vec::new();
    for members in pairs.map(|(left, right)| BTreeSet::from([left, right])) {
        let part =
            Weights::sum(members.iter().map(|&index| (occurrences[index].offsets.clone(), occurrences[index].weight)));
        let solution = |k| {
            Rational::ONE.plus(
                -weights
                    .taylor_coefficient(dimension, middle, k)?
                    .over(part.as_ref()?.taylor_coefficient(dimension, middle, k)?)?,
            )
        };
        let solutions: BTreeSet<Rational> =
            (0..5).filter_map(solution).filter(|factor| *factor > Rational::ZERO).collect();
        for factor in [-Rational::ONE].into_iter().chain(solutions) {
            let mut changed = occurrences.to_vec();
            members
                .iter()
                .for_each(|&index| changed[index].weight = changed[index].weight.times(factor).unwrap_or_default());
            results.push((changed, factor < Rational::ZERO));
        }
    }
    results.sort_by_key(|&(_, is_sign)| !is_sign);
    results
}
