//! Groups the weights of one array by their symbolic factors, and compares them with operators.
//!
//! A *reading* chooses the constants that stand for their definitions. The others are symbolic factors. A specification
//! holds if it holds in some reading, because each reading is a true description of the code.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::BitOr;

use camfort_math::Budget;
use camfort_math::operator::{
    Mismatch, Monomial, OperatorSum, PartialSums, Point, Polynomial, Rational, Term, WeightGroup, Weights,
};
use camfort_source::limits;
use oxc_index::IndexSlice;

use super::derivatives::Derivatives;
use super::{ElementId, Formula, Obstacle, Sample};

/// The maximum number of constants for which every reading is tried.
const MAX_CONSTANTS: usize = 8;
/// The same for constants that stand for sums, which multiply the number of terms.
const MAX_SUMS: usize = 3;
/// The maximum number of steps for deriving the weights of one array in all readings, and comparing them.
pub const MAX_WEIGHT_STEPS: u64 = 10_000_000;

/// A reading: the set of constants that stand for their definitions, as bits of their indices.
pub type Reading = u64;

/// One read of the array whose weights are wanted.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct GridRead {
    pub element: ElementId,
    /// The offsets from the assigned element, with 0 for a fixed index.
    pub offsets: Point,
    /// The fixed indices in any encoding. Reads with different fixed indices are never in one group.
    pub fixed_indices: Point,
}

/// The weight that one reference contributes to a group.
#[derive(Clone, Debug)]
pub struct Occurrence {
    pub element: ElementId,
    pub offsets: Point,
    pub weight: Rational,
}

/// The terms of a group as they are written, before equal offsets are merged.
#[derive(Clone, Debug)]
pub struct WrittenGroup {
    pub occurrences: Vec<Occurrence>,
    /// The fields in the symbolic factor.
    pub fields: Vec<usize>,
    pub merged: WeightGroup,
}

/// The weights of one array in one formula.
pub struct ArrayWeights {
    reads: Vec<GridRead>,
    derivatives: Derivatives,
}

impl ArrayWeights {
    /// Computes the weights of an array, given its reads. There is at least one.
    ///
    /// # Errors
    ///
    /// The reason why the array has no weights.
    pub fn new(
        formula: &Formula,
        samples: &IndexSlice<ElementId, [Sample]>,
        reads: Vec<GridRead>,
        budget: &mut Budget,
    ) -> Result<Self, Obstacle> {
        let is_read = |element| reads.iter().any(|read| read.element == element);
        let derivatives = Derivatives::new(formula, samples, is_read, budget)?;
        Ok(ArrayWeights { reads, derivatives })
    }

    /// Returns the readings that are tried, with the fewest definitions first.
    pub fn readings(&self) -> Vec<Reading> {
        let constants = self.derivatives.constants.iter().enumerate();
        let (sums, numbers): (Vec<_>, Vec<_>) = constants.partition(|(_, (_, value))| value.terms().len() > 1);
        let mut switches: Vec<u64> = Vec::new();
        for (constants, limit) in [(&sums, MAX_SUMS), (&numbers, MAX_CONSTANTS - sums.len().min(MAX_SUMS))] {
            let bits = constants.iter().map(|&(index, _)| 1 << index.min(63));
            if limits::exceeds!(constants.len(), limit) {
                switches.push(bits.fold(0, u64::bitor))
            } else {
                switches.extend(bits)
            }
        }
        let mut sets = vec![0];
        for switch in switches {
            sets.extend(Vec::from_iter(sets.iter().map(|set| set | switch)));
        }
        sets.sort_by_key(reading_order);
        sets
    }

    /// Returns the groups in a reading, or `None` if they are too large or the budget is exhausted.
    pub fn groups(&self, reading: Reading, budget: &mut Budget) -> Option<Vec<WrittenGroup>> {
        let is_defined = |index: usize| reading & (1 << index.min(63)) != 0;
        let mut by_factor: BTreeMap<(&Point, Monomial), Vec<Occurrence>> = BTreeMap::new();
        for GridRead { element, offsets, fixed_indices } in &self.reads {
            let constants = self.derivatives.constants.iter().enumerate().filter(|&(index, _)| is_defined(index));
            let mut derivative: Polynomial = self.derivatives.by_element.get(element)?.clone();
            for (_, (variable, value)) in constants {
                if derivative.terms().iter().any(|(monomial, _)| monomial.exponent(*variable) != 0) {
                    derivative = derivative.substituted(*variable, value, budget)?;
                }
            }
            budget.spend(derivative.terms().len()).ok()?;
            for (monomial, weight) in derivative.terms() {
                let occurrence = Occurrence { element: *element, offsets: offsets.clone(), weight: *weight };
                by_factor.entry((fixed_indices, monomial.clone())).or_default().push(occurrence);
            }
        }
        budget.spend(by_factor.len().pow(2)).ok()?;
        // Finite factors come first, so that it is known whether the finite part of a factor with a slope has weights.
        let mut groups: Vec<((&Point, Monomial), Vec<Occurrence>, Weights)> = Vec::new();
        for (factor, occurrences) in by_factor {
            let is_finite_part = |((indices, monomial), ..): &((&Point, Monomial), _, _)| {
                *indices == factor.0 && *monomial == factor.1.finite_part()
            };
            if factor.1.infinitesimal.is_none() || !groups.iter().any(is_finite_part) {
                let weights =
                    Weights::sum(occurrences.iter().map(|occurrence| (occurrence.offsets.clone(), occurrence.weight)))?;
                groups.extend((!weights.is_empty()).then_some((factor, occurrences, weights)));
            }
        }
        let written_group = |(factor, occurrences, weights): &((&Point, Monomial), Vec<Occurrence>, Weights)| {
            let is_optional = groups.iter().any(|(other, _, other_weights)| {
                other != factor
                    && other.0 == factor.0
                    && self.extends(&factor.1, &other.1)
                    && weights.ratio_to(other_weights).is_some()
            });
            let fields =
                factor.1.variables().filter_map(|variable| self.derivatives.fields.get(&variable).copied()).collect();
            let names =
                factor.1.variables().filter_map(|variable| self.derivatives.names.get(&variable).cloned()).collect();
            let merged = WeightGroup { weights: weights.clone(), names, is_optional };
            WrittenGroup { occurrences: occurrences.clone(), fields, merged }
        };
        Some(groups.iter().map(written_group).collect())
    }

    /// Returns whether a symbolic factor only extends `base`, as `θ` extends 1 in `1 - θ`. In the fraction
    /// `(x - z(k))/(z(k+1) - z(k))`, the term in `x` is the base, although `z` cancels in the other one.
    fn extends(&self, factor: &Monomial, base: &Monomial) -> bool {
        let Derivatives { fields, slopes, .. } = &self.derivatives;
        let has_cancelled = |short: &Monomial, long: &Monomial| {
            let divisors = long.variables().filter(|&variable| long.exponent(variable) < short.exponent(variable));
            let mut divisors = divisors.filter_map(|variable| fields.get(&variable));
            divisors.any(|field| {
                short.variables().any(|slope| slopes.get(&slope) == Some(field) && short.exponent(slope) < 0)
            })
        };
        base.divides(factor) && !has_cancelled(base, factor) || factor.divides(base) && has_cancelled(factor, base)
    }

    /// Returns the operator that describes the weights, if each group has a name and each reference has a weight, so
    /// that a slip in any subscript changes the operator. A reading in which all factors are 1 or -1 is preferred,
    /// unless the constants multiply different derivatives, as a Courant number does. Otherwise the one with the fewest
    /// terms is.
    pub fn operator(&self) -> Option<OperatorSum> {
        // The other half is left for the comparison that verifies the operator.
        let (mut sums, mut budget) = (Vec::new(), Budget::new(MAX_WEIGHT_STEPS / 2));
        let readings = self.readings().into_iter().take_while(|_| self.derivatives.has_sum);
        for (index, groups) in readings.filter_map(|reading| self.groups(reading, &mut budget)).enumerate() {
            let weighted: BTreeSet<ElementId> =
                groups.iter().flat_map(|group| &group.occurrences).map(|occurrence| occurrence.element).collect();
            let group_count = groups.len();
            let Some(sum) = OperatorSum::from_groups(&merged(groups)).filter(|_| weighted.len() == self.reads.len())
            else {
                continue;
            };
            let derivative = |term: &Term| term.operators.iter().map(|operator| operator.derivative).sum::<u32>();
            let has_parameter = sum.terms.len() == group_count
                && sum.terms.iter().any(|term| derivative(term) != derivative(&sum.terms[0]));
            let has_unit_factors =
                sum.terms.iter().all(|term| term.factor == Rational::ONE || term.factor == -Rational::ONE);
            if has_unit_factors || has_parameter && index == 0 {
                return Some(sum);
            }
            sums.push(sum);
        }
        sums.into_iter().min_by_key(|sum| sum.terms.len())
    }

    /// Prepares an operator for comparisons with these weights.
    ///
    /// # Errors
    ///
    /// If the operator is too large, or the budget is exhausted.
    pub fn partial_sums<'o>(&self, sum: &'o OperatorSum, budget: &mut Budget) -> Result<PartialSums<'o>, Obstacle> {
        sum.partial_sums(self.reads[0].offsets.len(), budget).map_err(|_| Obstacle::TooLarge)
    }

    /// Compares the weights with an operator. Returns `None` if they agree in one of the given readings, and otherwise
    /// the difference in the reading that comes closest.
    ///
    /// # Errors
    ///
    /// If a number gets too large, or the budget is exhausted.
    pub fn mismatch(
        &self,
        operator: &PartialSums<'_>,
        readings: &[Reading],
        budget: &mut Budget,
    ) -> Result<Option<Mismatch>, Obstacle> {
        let mut mismatches = Vec::new();
        for &reading in readings {
            let Some(groups) = self.groups(reading, budget) else { continue };
            let Some(mismatch) = self.compare(operator, groups, budget)? else { return Ok(None) };
            mismatches.push(mismatch);
        }
        // The weights may agree in a reading that was not reached.
        let closest = mismatches.into_iter().rev().min_by_key(distance).filter(|_| !budget.is_exhausted());
        closest.map(Some).ok_or(Obstacle::TooLarge)
    }

    /// Returns at most `count` readings in which the weights come closest to an operator, in the usual order.
    pub fn closest_readings(&self, operator: &PartialSums<'_>, count: usize, budget: &mut Budget) -> Vec<Reading> {
        let mut readings = self.readings();
        readings.reverse();
        readings.sort_by_cached_key(|&reading| match self.mismatch(operator, &[reading], budget) {
            Ok(mismatch) => mismatch.as_ref().map_or((0, 0), distance),
            Err(_) => (usize::MAX, usize::MAX),
        });
        readings.truncate(count);
        readings.sort_by_key(reading_order);
        readings
    }

    fn compare(
        &self,
        operator: &PartialSums<'_>,
        groups: Vec<WrittenGroup>,
        budget: &mut Budget,
    ) -> Result<Option<Mismatch>, Obstacle> {
        let is_read = |point: &Point| self.reads.iter().any(|read| read.offsets == *point);
        operator.mismatch(&merged(groups), is_read, budget).map_err(|_| Obstacle::TooLarge)
    }
}

/// Returns the key that sorts the readings with the fewest definitions first.
fn reading_order(reading: &Reading) -> (u32, Reading) {
    (reading.count_ones(), *reading)
}

/// Returns the size of a mismatch: the number of unmatched groups, and then the number of wrong weights.
fn distance(mismatch: &Mismatch) -> (usize, usize) {
    let difference = mismatch.actual.minus(&mismatch.specified);
    (mismatch.groups.len(), difference.map_or(usize::MAX, |difference| difference.len()))
}

fn merged(groups: Vec<WrittenGroup>) -> Vec<WeightGroup> {
    groups.into_iter().map(|group| group.merged).collect()
}
