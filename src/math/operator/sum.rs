//! Sums of tensor products of operators, and their comparison with the weights of a statement.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{self, Display, Formatter};

use smallvec::smallvec;

use super::{CheckedArithmetic, Operator, OperatorError, Point, Rational, Weights, number_text};
use crate::region::Direction;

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

    /// Compares the sum with the groups of an array's weights. They agree if the terms can be divided among the groups
    /// so that the weights are equal. The result is then `None`. Of several equal groups, only one needs terms.
    ///
    /// `is_read` says whether the code reads a point. Terms may cancel at any other point only if they are the name of
    /// the group. Otherwise `value - diff(dim=1, at=-1/2)` would hold for code that reads only `a(i-1)`.
    ///
    /// # Errors
    ///
    /// If the sum is invalid, or a number is too large.
    pub fn mismatch(
        &self,
        rank: usize,
        groups: &[WeightGroup],
        is_read: impl Fn(&Point) -> bool,
    ) -> Result<Option<Mismatch>, OperatorError> {
        let terms: Vec<Weights> = self.terms.iter().map(|term| term.weights(rank)).collect::<Result<_, _>>()?;
        let members = |set: u32| (0..terms.len()).filter(move |index| set & (1 << index) != 0);
        let sum = |set| Weights::sum(members(set).flat_map(|index| terms[index].entries()));
        let all_terms = (1 << terms.len()) - 1;
        let sums: Vec<Option<Weights>> = (0..=all_terms).map(sum).collect();
        let serves = |set: u32, weights: &Weights| {
            let is_name = |name: OperatorSum| {
                let named_terms = BTreeSet::from_iter(name.terms.iter().flat_map(|term| term.weights(rank)));
                named_terms == members(set).map(|index| terms[index].clone()).collect()
            };
            let mut points = members(set).flat_map(|index| terms[index].entries());
            sums[set as usize].as_ref() == Some(weights)
                && (points.all(|(point, _)| is_read(&point)) || OperatorSum::from_weights(weights).is_some_and(is_name))
        };
        // For each set of terms that the groups so far can use up, the fewest groups that are then unmatched.
        let mut assignments: BTreeMap<u32, Vec<&WeightGroup>> = BTreeMap::from([(0, Vec::new())]);
        for (index, group) in groups.iter().enumerate() {
            let is_repeated = groups[..index].iter().any(|other| !other.is_optional && other.weights == group.weights);
            let all_sets: Vec<u32> = (1..=all_terms).filter(|&set| serves(set, &group.weights)).collect();
            // Terms that cancel each other are not used by a group that does not need them.
            let sets =
                all_sets.iter().filter(|&&set| all_sets.iter().all(|&other| other == set || other & set != other));
            let matches: Vec<(u32, Vec<&WeightGroup>)> = sets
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
        let best = assignments.into_iter().min_by_key(|(used, rest)| distance(rest.len(), members(!used).count()));
        let (unused, unmatched_groups) = best.map(|(used, rest)| (all_terms & !used, rest)).unwrap_or_default();
        let (specified, actual) =
            (sum(unused), Weights::sum(unmatched_groups.iter().flat_map(|group| group.weights.entries())));
        let (specified, actual) = specified.zip(actual).ok_or(OperatorError::TooLarge)?;
        let terms = members(unused).map(|index| self.terms[index].clone()).collect();
        let groups: Vec<WeightGroup> = unmatched_groups.into_iter().cloned().collect();
        Ok((unused != 0 || !groups.is_empty()).then_some(Mismatch { terms, specified, groups, actual }))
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
