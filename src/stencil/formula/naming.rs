//! Chooses the operator that `infer` writes for an array.

use std::collections::BTreeSet;

use camfort_math::Budget;
use camfort_math::operator::{OperatorSum, Rational, Term, WeightGroup, Weights};
use camfort_project::workspace::{OnceMap, digest};
use rustc_hash::FxHashMap;

use super::derivatives::{Factor, Setting};
use super::spacing::is_reciprocal_spacing;
use super::structure::name_in;
use super::weights::Groups;
use super::{
    ArrayWeights, GridRead, MAX_SEARCH_STEPS, MAX_WEIGHT_STEPS, Node, NodeId, Reading, Sample, StatedNames,
    WrittenGroup,
};
use crate::spec::is_factor_name;

/// A multiple of the denominators in the factors of the usual schemes.
const COMMON_DENOMINATOR: i128 = 96;

/// The cost of searching for the name of a group, in steps for each weight.
const NAMING_STEPS: usize = 20;

/// The operator that describes the weights of an array.
#[derive(Clone, Debug)]
pub struct NamedWeights {
    pub sum: OperatorSum,
    /// Whether the number of an interpolation may mislead, because a factor that is not stated may cancel it or the
    /// interpolation is squared. A weighted mean of two elements is `2*interp`, for example.
    pub may_mislead: bool,
}

/// The operator of an array in one reading.
struct Candidate<'f> {
    sum: OperatorSum,
    reading: Reading,
    weights: Groups<'f>,
}

/// The operators that a run has derived, shared by all threads. A formula recurs in each preprocessor configuration.
#[derive(Debug, Default)]
pub struct OperatorCache(OnceMap<u128, Option<NamedWeights>>);

impl OperatorCache {
    /// Returns the result of [`ArrayWeights::operator`].
    pub fn operator(&self, array: &ArrayWeights<'_>) -> Option<NamedWeights> {
        self.0.get_or_init(array.digest(), || array.operator())
    }
}

impl<'f> ArrayWeights<'f> {
    /// Returns a hash of everything on which the weights depend. The numbers that identify values and origins differ
    /// between configurations, so only their equality counts. For fixed indices, which sort the groups, the order does.
    fn digest(&self) -> u128 {
        let mut numbers = FxHashMap::default();
        let mut renumber = |number: u64| {
            let next = numbers.len();
            *numbers.entry(number).or_insert(next)
        };
        let nodes = Vec::from_iter(self.formula.nodes.iter().map(|node| {
            let Node {
                coefficient,
                literal,
                operation,
                span: _,
                is_term,
                is_integer,
                is_foreign,
                is_argument,
                is_outdated,
                is_alias,
                identity,
            } = node;
            let flags = [is_term, is_integer, is_foreign, is_argument, is_outdated, is_alias];
            (coefficient.into_raw(), literal.to_bits(), operation, flags, renumber(*identity))
        }));
        let samples = Vec::from_iter(self.samples.iter().map(
            |Sample { array, field, offsets, origins, subscripts: _, is_in_inner_loop }| {
                (array, field, offsets, Vec::from_iter(origins.iter().copied().map(&mut renumber)), is_in_inner_loop)
            },
        ));
        let reads = Vec::from_iter(self.reads.iter().map(|GridRead { element, offsets, fixed_indices }| {
            (element, offsets, self.reads.iter().filter(|other| other.fixed_indices < *fixed_indices).count())
        }));
        digest(&(nodes, samples, reads, &self.names))
    }

    /// Returns the operator that describes the weights, if there is one. It states the spacing of each derivative, and
    /// the scalar that probably makes up for a numeric factor.
    pub fn operator(&self) -> Option<NamedWeights> {
        let plain = self.shortest_candidate(&mut Budget::new(MAX_SEARCH_STEPS))?;
        // `check` tries other readings before this one, and must not run out of steps on them.
        let budget = &mut Budget::new(MAX_WEIGHT_STEPS / 10);
        let named = self.with_names(&plain, budget).filter(|sum| self.agrees_with(sum, budget));
        let sum =
            named.or_else(|| (plain.reading == 0 || self.agrees_with(&plain.sum, budget)).then_some(plain.sum))?;
        let is_scaled_mean = |term: &Term| {
            term.derivative() == 0
                && !term.operators.is_empty()
                && magnitude(term) > Rational::ONE
                && term.names.is_empty()
        };
        // In `2*value + 8*diff`, each number is only a part of its coefficient.
        let has_partial_number = |group: &WrittenGroup| {
            let has_number = |own: OperatorSum| own.terms.iter().any(|term| magnitude(term) > Rational::ONE);
            group.monomial.variables().next().is_some()
                && OperatorSum::from_weights(&group.merged.weights).is_some_and(has_number)
        };
        let has_other_numbers = sum.terms.iter().any(|term| magnitude(term) != magnitude(&sum.terms[0]));
        let has_two_numbers = sum.terms.iter().filter(|term| magnitude(term) > Rational::ONE).count() > 1;
        if has_other_numbers
            && has_two_numbers
            && plain.weights.groups.iter().filter(|group| has_partial_number(group)).count() > 1
        {
            return None;
        }
        let has_factor = plain.weights.groups.iter().any(|group| group.monomial.variables().next().is_some());
        Some(NamedWeights { may_mislead: has_factor && sum.terms.iter().any(is_scaled_mean), sum })
    }

    /// Returns the operator of a candidate with its divisors and multipliers, if it has any. Without the other names,
    /// the parts of the formula are different and groups may merge, so the result need not hold.
    fn with_names(&self, plain: &Candidate<'f>, budget: &mut Budget) -> Option<OperatorSum> {
        // An integer is a count, and no spacing.
        let named = |ids: &[NodeId], is_wanted: fn(&str) -> bool| {
            let names = ids.iter().filter(|&&id| !self.formula.nodes[id].is_integer).filter_map(|&id| self.name_of(id));
            Vec::from_iter(BTreeSet::from_iter(names.filter(|name| is_wanted(name))))
        };
        let (divisors, reciprocals) =
            (named(&self.structure.divisors, |_| true), named(&self.structure.multipliers, is_reciprocal_spacing));
        let mut names = Vec::from_iter(BTreeSet::from_iter(divisors.iter().chain(&reciprocals).copied()));
        let spacing_of = |term: &Term| self.spacing_of(term, [&reciprocals, &divisors]);
        let multipliers = self.missing_numbers(plain);
        if multipliers.is_empty() && (names.is_empty() || plain.sum.terms.iter().all(|term| term.derivative() == 0)) {
            return None;
        }
        let by_direction = [[&multipliers[..], &reciprocals].concat(), divisors.clone()];
        names.extend(multipliers.iter().filter(|name| !names.contains(name)).collect::<Vec<_>>());
        let names = StatedNames { factors: names, by_direction, grids: Vec::new() };
        let named = ArrayWeights::new(self.formula, self.samples, self.reads.clone(), names);
        let mut best: Option<(usize, OperatorSum)> = None;
        for reading in named.structure.readings_like(&self.structure, plain.reading) {
            let Ok(weights) = named.groups_in(reading, &Setting::default(), budget) else { break };
            let Some(Candidate { sum, .. }) = named.candidate(reading, weights, budget) else { continue };
            let count = sum.terms.iter().filter_map(spacing_of).count();
            let is_as_simple = sum.terms.len() == plain.sum.terms.len()
                && sum.terms.iter().zip(&plain.sum.terms).all(|(term, other)| magnitude(term) == magnitude(other));
            if is_as_simple && best.as_ref().is_none_or(|(best_count, _)| count > *best_count) {
                best = Some((count, sum));
            }
        }
        let (_, mut sum) = best?;
        let mut stated: Vec<&str> = sum.terms.iter().filter_map(spacing_of).chain(multipliers).collect();
        stated.sort_unstable();
        stated.dedup();
        sum.terms.iter_mut().for_each(|term| term.names = term.names.restricted_to(&stated));
        (!stated.is_empty()).then_some(sum)
    }

    /// Returns the best candidate with the fewest replaced sums, unless it gets shorter if the coefficients are frozen.
    /// The two fluxes of a diffusion step then make one `diff2`.
    fn shortest_candidate(&self, budget: &mut Budget) -> Option<Candidate<'f>> {
        let mut best: Option<Candidate<'f>> = None;
        let rank = |Candidate { sum, .. }: &Candidate<'f>| (sum.terms.len(), !has_unit_factors(sum));
        for base in self.structure.has_sum.then(|| self.structure.bases())? {
            let other = self.best_candidate(base, budget);
            best = best.into_iter().chain(other).min_by_key(rank);
            if best.as_ref().is_some_and(|best| rank(best) == (1, false)) {
                break;
            }
        }
        best
    }

    /// Returns the operator with the fewest replaced scalars in which all factors are 1 or -1, or else the one with the
    /// fewest replaced scalars. `base` has the other parts that are replaced.
    fn best_candidate(&self, base: Reading, budget: &mut Budget) -> Option<Candidate<'f>> {
        let mut first = None;
        for (index, reading) in self.structure.readings_from(base).into_iter().enumerate() {
            // Replacing more scalars removes no obstacle.
            let Ok(weights) = self.groups_in(reading, &Setting::default(), budget) else { break };
            let Some(candidate) = self.candidate(reading, weights, budget) else { continue };
            let terms = &candidate.sum.terms;
            // A scalar that multiplies only some derivatives, as a Courant number does, is a parameter of the scheme.
            let has_parameter = index == 0
                && terms.len() == candidate.weights.groups.len()
                && terms.iter().any(|term| term.derivative() != terms[0].derivative());
            if has_parameter || has_unit_factors(&candidate.sum) {
                return Some(candidate);
            }
            // Other fractions come from tuned constants, whose values a comment must not record.
            let is_simple = reading == 0 || terms.iter().all(|term| COMMON_DENOMINATOR % term.factor.denom() == 0);
            first = first.or(is_simple.then_some(candidate));
        }
        first
    }

    /// Returns the operator in one reading, if each group has a name and no reference cancels.
    fn candidate(&self, reading: Reading, weights: Groups<'f>, budget: &mut Budget) -> Option<Candidate<'f>> {
        let cost = weights.groups.iter().map(|group| NAMING_STEPS * group.merged.weights.len()).sum();
        budget.spend(cost).ok().filter(|()| weights.uses_all_reads)?;
        let groups: Vec<&WeightGroup> = weights.groups.iter().map(|group| &group.merged).collect();
        let sum = OperatorSum::from_groups(&groups, &self.names.factors)?;
        // Terms that add up to nothing describe nothing.
        Weights::sum(groups.iter().flat_map(|group| group.weights.entries())).filter(|total| !total.is_empty())?;
        // By the product rule, a coefficient between two differences is differentiated too. No author would say so.
        let is_coefficient = |group: &WrittenGroup| {
            let has_derivative = |own: OperatorSum| own.terms.iter().any(|term| term.derivative() > 0);
            group.has_gradient && OperatorSum::from_weights(&group.merged.weights).is_some_and(has_derivative)
        };
        // Any two weights are a multiple of an interpolation to some position.
        let is_chance = |term: &Term| {
            magnitude(term) != Rational::ONE && term.operators.iter().any(|operator| *operator.at.denom() > 2)
        };
        (!weights.groups.iter().any(is_coefficient) && !sum.terms.iter().any(is_chance)).then_some(Candidate {
            sum,
            reading,
            weights,
        })
    }

    /// Returns the scalars without a known value that probably stand for numbers, as `half` does in
    /// `half*(a(i) + a(i+1))`. Each is the only one that multiplies weights which lack their numeric factor.
    fn missing_numbers(&self, candidate: &Candidate<'f>) -> Vec<&'f str> {
        let missing_number = |WrittenGroup { merged, monomial, fields, .. }: &WrittenGroup| {
            // A power of the array brings its exponent into the weights.
            if fields.iter().any(|&field| self.is_own_field(field)) {
                return None;
            }
            let [term] = &OperatorSum::from_weights(&merged.weights)?.terms[..] else { return None };
            let mut multipliers =
                monomial.variables().filter(|&variable| monomial.exponent(variable) > 0).filter_map(|variable| {
                    if let Factor::Symbol(name, _) = candidate.weights.factors[variable as usize] {
                        Some(name)
                    } else {
                        None
                    }
                });
            let name = multipliers.next().filter(|name| multipliers.next().is_none() && is_factor_name(name))?;
            (magnitude(term) > Rational::ONE && merged.weights.are_coprime_integers()).then_some(name)
        };
        let has_number = candidate.sum.terms.iter().any(|term| magnitude(term) > Rational::ONE);
        candidate.weights.groups.iter().filter(|_| has_number).filter_map(missing_number).collect()
    }

    /// Returns the name of a scalar or of the array of an element, if a specification can state it.
    fn name_of(&self, id: NodeId) -> Option<&'f str> {
        name_in(&self.formula.nodes[id], self.samples).filter(|name| is_factor_name(name))
    }

    /// Returns the only one of the reciprocals and divisors that a derivative of order N has to the power N, unless it
    /// varies along another axis.
    fn spacing_of(&self, term: &Term, [reciprocals, divisors]: [&[&'f str]; 2]) -> Option<&'f str> {
        let order = i32::try_from(term.derivative()).ok().filter(|order| *order > 0)?;
        let with_power = |names: &[&'f str], power| {
            Vec::from_iter(names.iter().copied().filter(|name| term.names.power(name) == power))
        };
        let [name] = [with_power(reciprocals, order), with_power(divisors, -order)].concat()[..] else { return None };
        let is_differentiated =
            |dimension: usize| term.operators.iter().any(|own| own.derivative > 0 && own.dimension == dimension);
        let axes = (1..).zip(&self.samples[self.reads[0].element].origins);
        let (own_axes, other_axes): (Vec<_>, Vec<_>) = axes.partition(|&(dimension, _)| is_differentiated(dimension));
        let is_other =
            |origin| other_axes.iter().any(|own| own.1 == origin) && own_axes.iter().all(|own| own.1 != origin);
        let elements =
            |name: &'f str| self.samples.iter().filter(move |sample| sample.array.eq_ignore_ascii_case(name));
        let is_across = |name| elements(name).flat_map(|sample| &sample.origins).any(is_other);
        // Of two arrays along the axis, the multiplier may be a reciprocal of the spacing, and the divisor a density.
        let mut arrays = self.structure.multipliers.iter().filter_map(|&id| self.name_of(id));
        let is_rival =
            |other: &'f str| !reciprocals.contains(&other) && elements(other).next().is_some() && !is_across(other);
        let has_rival = divisors.contains(&name) && elements(name).next().is_some() && arrays.any(is_rival);
        (!is_across(name) && !has_rival && !self.structure.has_divisor_sum).then_some(name)
    }
}

fn has_unit_factors(sum: &OperatorSum) -> bool {
    sum.terms.iter().all(|term| magnitude(term) == Rational::ONE)
}

fn magnitude(term: &Term) -> Rational {
    term.factor.max(-term.factor)
}
