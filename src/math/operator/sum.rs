//! Sums of tensor products of operators, and their comparison with the weights of a statement.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{self, Display, Formatter};

use smallvec::smallvec;

use super::{CheckedArithmetic, Operator, OperatorError, Point, Rational, Weights, number_text};
use crate::region::Direction;
use crate::{Budget, BudgetExhausted};

/// The maximum number of terms in a sum. A comparison may try every subset of them.
const MAX_TERMS: usize = 10;
/// The maximum number of points of one term.
const MAX_TERM_POINTS: usize = 1024;

/// A factor times a tensor product of operators. Without operators, it is a multiple of `value`, the element itself.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Term {
    pub factor: Rational,
    pub operators: Vec<Operator>,
}

impl Term {
    /// Returns the weights for an array of a rank that includes the dimensions of all operators.
    ///
    /// # Errors
    ///
    /// If the term is invalid or too large.
    pub fn weights(&self, rank: usize) -> Result<Weights, OperatorError> {
        let mut entries: Vec<(Point, Rational)> = vec![(smallvec![0; rank], self.factor)];
        for operator in &self.operators {
            let (factors, mut product) = (operator.weights()?, Vec::new());
            for ((point, weight), (offset, factor)) in
                entries.iter().flat_map(|entry| factors.iter().map(move |factor| (entry, factor)))
            {
                let mut point = point.clone();
                point[operator.dimension - 1] = *offset;
                let weight = weight.times(*factor).filter(|_| product.len() < MAX_TERM_POINTS);
                product.push((point, weight.ok_or(OperatorError::TooLarge)?));
            }
            entries = product;
        }
        Weights::sum(entries).ok_or(OperatorError::TooLarge)
    }
}

/// A sum of at least one term. Each term may have its own symbolic factor, which is not stated.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct OperatorSum {
    pub terms: Vec<Term>,
}

/// The weights of an array that share one symbolic factor.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct WeightGroup {
    pub weights: Weights,
    /// The names in the symbolic factor, for messages.
    pub names: Vec<String>,
    /// Whether the group only extends the symbolic factor of another one, as `-θ*L` does in `(1 - θ)*L`. Such a group
    /// needs no term of its own.
    pub is_optional: bool,
}

/// The terms and the groups that have no counterpart.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Mismatch {
    pub terms: Vec<Term>,
    /// The sum of these terms.
    pub specified: Weights,
    pub groups: Vec<WeightGroup>,
    /// The sum of these groups.
    pub actual: Weights,
}

/// A set of the terms of a sum, with one bit for each term.
type TermSet = u32;

/// The weights of every subset of the terms of a sum. A group of an array's weights may equal any of them.
#[derive(Debug)]
pub struct PartialSums<'o> {
    terms: &'o [Term],
    rank: usize,
    /// The weights of each subset, indexed by its [`TermSet`]. They are `None` if a number is too large.
    sums: Vec<Option<Weights>>,
    /// The non-empty subsets that have given weights, in ascending order.
    sets_by_sum: BTreeMap<Weights, Vec<TermSet>>,
}

impl OperatorSum {
    pub fn operators(&self) -> impl Iterator<Item = &Operator> {
        self.terms.iter().flat_map(|term| &term.operators)
    }

    /// Returns the loop variable that the operators in a dimension (from 1) follow, if there is such an operator.
    pub fn direction(&self, dimension: usize) -> Option<Direction> {
        self.operators().find(|operator| operator.dimension == dimension).map(|operator| operator.direction)
    }

    /// Checks that the sum has weights.
    ///
    /// # Errors
    ///
    /// The first fault.
    pub fn validate(&self) -> Result<(), OperatorError> {
        if self.terms.len() > MAX_TERMS {
            return Err(OperatorError::TooManyTerms(MAX_TERMS));
        }
        for Term { factor, operators } in &self.terms {
            let mut dimensions = BTreeSet::new();
            for &Operator { dimension, direction, .. } in operators {
                if !dimensions.insert(dimension) {
                    return Err(OperatorError::RepeatedDimension(dimension));
                } else if self.direction(dimension) != Some(direction) {
                    return Err(OperatorError::SeveralDirections(dimension));
                }
            }
            let renumbered = operators.iter().zip(1..).map(|(operator, dimension)| Operator { dimension, ..*operator });
            if (Term { factor: *factor, operators: renumbered.collect() }).weights(operators.len())?.is_empty() {
                return Err(OperatorError::ZeroFactor);
            }
        }
        Ok(())
    }

    /// Prepares comparisons with the weights of an array, whose rank must include the dimensions of all operators.
    ///
    /// # Errors
    ///
    /// If the sum is invalid, or the budget is exhausted.
    pub fn partial_sums(&self, rank: usize, budget: &mut Budget) -> Result<PartialSums<'_>, OperatorError> {
        let mut sums = vec![Some(Weights::default())];
        for term in &self.terms {
            let weights = term.weights(rank)?;
            for set in 0..sums.len() {
                budget.spend(sums[set].as_ref().map_or(0, Weights::len) + weights.len())?;
                sums.push(sums[set].as_ref().and_then(|sum| Weights::sum(sum.entries().chain(weights.entries()))));
            }
        }
        let mut sets_by_sum: BTreeMap<Weights, Vec<TermSet>> = BTreeMap::new();
        for (set, sum) in (0..).zip(&sums).skip(1) {
            sum.iter().for_each(|sum| sets_by_sum.entry(sum.clone()).or_default().push(set));
        }
        Ok(PartialSums { terms: &self.terms, rank, sums, sets_by_sum })
    }
}

impl PartialSums<'_> {
    /// Compares the sum with the groups of an array's weights. They agree if the terms can be divided among the groups
    /// so that the weights are equal. The result is then `None`. Of several equal groups, only one needs terms.
    ///
    /// `is_read` says whether the code reads a point. Terms may cancel at any other point only if they are the name of
    /// the group. Otherwise `value - diff(dim=1, at=-1/2)` would hold for code that reads only `a(i-1)`.
    ///
    /// # Errors
    ///
    /// If a number is too large, or the budget is exhausted.
    pub fn mismatch(
        &self,
        groups: &[WeightGroup],
        is_read: impl Fn(&Point) -> bool,
        budget: &mut Budget,
    ) -> Result<Option<Mismatch>, OperatorError> {
        // For each set of terms that the groups so far can use up, the fewest groups that are then unmatched.
        let mut assignments: BTreeMap<TermSet, Vec<&WeightGroup>> = BTreeMap::from([(0, Vec::new())]);
        for (index, group) in groups.iter().enumerate() {
            let is_repeated = groups[..index].iter().any(|other| !other.is_optional && other.weights == group.weights);
            let sets = self.matching_sets(&group.weights, &is_read, budget)?;
            budget.spend(index + (1 + sets.len()) * assignments.len())?;
            let matches: Vec<(TermSet, Vec<&WeightGroup>)> = sets
                .iter()
                .flat_map(|set| {
                    assignments
                        .iter()
                        .filter(move |(used, _)| *used & set == 0)
                        .map(move |(used, rest)| (used | set, rest.clone()))
                })
                .collect();
            assignments.values_mut().filter(|_| !group.is_optional && !is_repeated).for_each(|rest| rest.push(group));
            for (used, rest) in matches {
                if assignments.get(&used).is_none_or(|other| rest.len() < other.len()) {
                    assignments.insert(used, rest);
                }
            }
        }
        // A wrong group beside its term explains more than a group that is left over.
        let distance = |groups: usize, terms: usize| (groups.max(terms), groups.abs_diff(terms));
        let best = assignments.into_iter().min_by_key(|(used, rest)| distance(rest.len(), self.members(!used).count()));
        let all_terms: TermSet = (1 << self.terms.len()) - 1;
        let (unused, unmatched_groups) = best.map(|(used, rest)| (all_terms & !used, rest)).unwrap_or_default();
        let actual = Weights::sum(unmatched_groups.iter().flat_map(|group| group.weights.entries()));
        let (specified, actual) = self.sums[unused as usize].clone().zip(actual).ok_or(OperatorError::TooLarge)?;
        budget.spend(specified.len() + actual.len())?;
        let terms = self.members(unused).map(|index| self.terms[index].clone()).collect();
        let groups: Vec<WeightGroup> = unmatched_groups.into_iter().cloned().collect();
        Ok((unused != 0 || !groups.is_empty()).then_some(Mismatch { terms, specified, groups, actual }))
    }

    /// Returns the indices of the terms in a set.
    fn members(&self, set: TermSet) -> impl Iterator<Item = usize> + use<> {
        (0..self.terms.len()).filter(move |index| set & (1 << index) != 0)
    }

    /// Returns the sets of terms that a group with these weights can use up.
    fn matching_sets(
        &self,
        weights: &Weights,
        is_read: impl Fn(&Point) -> bool,
        budget: &mut Budget,
    ) -> Result<Vec<TermSet>, BudgetExhausted> {
        let named_terms = LazyCell::new(|| {
            let name = OperatorSum::from_weights(weights)?;
            Some(BTreeSet::from_iter(name.terms.iter().flat_map(|term| term.weights(self.rank))))
        });
        let mut sets: Vec<TermSet> = Vec::new();
        for &set in self.sets_by_sum.get(weights).into_iter().flatten() {
            let terms: Vec<&Weights> = self.members(set).flat_map(|index| &self.sums[1 << index]).collect();
            budget.spend(sets.len() + terms.iter().map(|term| term.len()).sum::<usize>())?;
            // Terms that cancel each other are not used by a group that does not need them.
            if sets.iter().any(|&subset| subset & !set == 0) {
                continue;
            }
            let is_name = |name: &BTreeSet<Weights>| name.iter().eq(BTreeSet::from_iter(terms.iter().copied()));
            let mut points = terms.iter().flat_map(|term| term.entries());
            if points.all(|(point, _)| is_read(&point)) || named_terms.as_ref().is_some_and(is_name) {
                sets.push(set);
            }
        }
        Ok(sets)
    }
}

impl Display for OperatorSum {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        for (index, Term { factor, operators }) in self.terms.iter().enumerate() {
            let is_negative = *factor < Rational::ZERO;
            f.write_str(match (index, is_negative) {
                (0, false) => "",
                (0, true) => "-",
                (_, false) => " + ",
                (_, true) => " - ",
            })?;
            let magnitude = if is_negative { -factor } else { *factor };
            let mut factors = Vec::from_iter((magnitude != Rational::ONE).then(|| number_text(magnitude)));
            factors
                .extend(operators.iter().map(Operator::to_string).chain(operators.is_empty().then(|| "value".into())));
            f.write_str(&factors.join("*"))?;
        }
        Ok(())
    }
}
