//! Compares the weights of an array with an operator. They agree if they do in some reading.

use std::collections::{BTreeMap, BTreeSet};

use camfort_math::Budget;
use camfort_math::operator::{
    Mismatch, Monomial, NamedFactors, Operator, OperatorSum, PartialSums, Point, Rational, TRIAL_COUNT, Term, Variable,
    WeightGroup, Weights,
};

use rustc_hash::FxHashMap;

use super::derivatives::{Factor, Setting, opaque_text};
use super::spacing::{is_reciprocal_spacing, is_spacing};
use super::weights::Groups;
use super::{
    ArrayDefinitions, ArrayWeights, CHOICE, CONDITIONAL, CONSTRUCTOR, ElementId, LOOP_VARIABLE, Obstacle, Operation,
    Reading, START, Sample, WrittenGroup,
};

/// An operator that is prepared for comparisons with the weights of one array.
pub struct Comparison<'o> {
    /// The operator on each trial grid, or only on the even grid.
    trials: Vec<(PartialSums<'o>, Setting)>,
}

/// The difference between the weights of an array and an operator.
#[derive(Clone, PartialEq, Debug)]
pub struct Disagreement {
    pub mismatch: Mismatch,
    /// Values that are unknown and could make the operator true, as texts for a message. If there are none, the
    /// operator is false.
    pub unknowns: BTreeSet<String>,
}

impl<'f> ArrayWeights<'f> {
    /// Prepares comparisons with an operator, whose names must be those given to [`ArrayWeights::new`].
    ///
    /// # Errors
    ///
    /// If the operator is too large, or the budget is exhausted.
    pub fn comparison<'o>(&self, sum: &'o OperatorSum, budget: &mut Budget) -> Result<Comparison<'o>, Obstacle> {
        let trial_count = if sum.operators().any(|operator| operator.grid.is_some()) { TRIAL_COUNT } else { 1 };
        let prepare = |trial| {
            let mut elements: FxHashMap<ElementId, Rational> = FxHashMap::default();
            for operator in sum.operators() {
                let value = |(element, sample)| Some((element, sample, self.grid_value(operator, trial, sample)?));
                let values: Vec<(_, &Sample, _)> = self.samples.iter_enumerated().filter_map(value).collect();
                // The columns of an array are different grids.
                let on_first_line = values.iter().filter(|(_, sample, _)| sample.field == values[0].1.field);
                elements.extend(on_first_line.map(|&(element, _, value)| (element, value)));
            }
            // Without subscripts, the array of a grid stands for its value at the assigned element.
            let value_of = |name: &str| {
                let is_grid = |operator: &&Operator| {
                    operator.grid.as_ref().is_some_and(|grid| grid.array.eq_ignore_ascii_case(name))
                };
                let at_centre =
                    sum.operators().find(is_grid).and_then(|operator| Some(operator.trial_grid(trial)?.element(0)));
                at_centre.or_else(|| {
                    elements.iter().find(|(element, _)| self.samples[**element].is_named(name)).map(|entry| *entry.1)
                })
            };
            let sums = PartialSums::new(sum, self.reads[0].offsets.len(), trial, &value_of, budget)
                .map_err(|_| Obstacle::TooLarge)?;
            let uses_all_literals = sum.operators().any(|operator| operator.free_count() > 0);
            Ok((sums, Setting { elements, uses_all_literals }))
        };
        Ok(Comparison { trials: (0..trial_count).map(prepare).collect::<Result<_, _>>()? })
    }

    /// Returns the value of an element on a trial grid, if it belongs to the grid of an operator and lies on the line
    /// along which that operator acts.
    fn grid_value(&self, operator: &Operator, trial: usize, sample: &Sample) -> Option<Rational> {
        operator.grid.as_ref().filter(|grid| grid.array.eq_ignore_ascii_case(&sample.array))?;
        let (read, read_sample) = (&self.reads[0], &self.samples[self.reads[0].element]);
        let read_dimension = operator.dimension - 1;
        // Several fixed subscripts may have the same origin.
        let mut dimensions = (0..sample.origins.len())
            .filter(|&other| sample.origins.get(other) == read_sample.origins.get(read_dimension));
        let dimension = dimensions.clone().find(|&other| other == read_dimension).or_else(|| dimensions.next())?;
        let from_left = |dimension: usize, read_dimension: usize| {
            sample.offsets[dimension]
                .saturating_sub(read_sample.offsets[read_dimension])
                .saturating_add(read.offsets[read_dimension])
        };
        let is_on_line =
            |other: usize| match read_sample.origins.iter().position(|origin| *origin == sample.origins[other]) {
                Some(read_dimension) => from_left(other, read_dimension) == 0,
                None => sample.offsets[other] == 0,
            };
        let is_on_line = (0..sample.origins.len()).filter(|&other| other != dimension).all(is_on_line);
        operator.trial_grid(trial).filter(|_| is_on_line).map(|grid| grid.element(from_left(dimension, read_dimension)))
    }

    /// Returns `None` if the weights agree with an operator, whose names must be those given to [`ArrayWeights::new`].
    /// They may do so only in the open interior, or only with the definitions of the coefficient arrays.
    ///
    /// # Errors
    ///
    /// If the array has no weights, a number gets too large, or the budget is exhausted.
    pub fn verdict(
        &self,
        sum: &OperatorSum,
        definitions: &ArrayDefinitions,
        budget: &mut Budget,
    ) -> Result<Option<Disagreement>, Obstacle> {
        let mut compare = |weights: &ArrayWeights<'_>| {
            weights.disagreement(&weights.comparison(sum, budget)?, &weights.readings(), budget)
        };
        let mut verdict = compare(self);
        if verdict == Ok(None) {
            return verdict;
        }
        let interior = self.open_interior(definitions)?;
        let interior = interior
            .as_ref()
            .map(|formula| ArrayWeights::new(formula, self.samples, self.reads.clone(), self.names.clone()));
        if let Some(interior) = &interior {
            verdict = compare(interior);
        }
        let Ok(Some(Disagreement { mismatch, unknowns })) = &verdict else { return verdict };
        let Some((formula, samples)) = interior.as_ref().unwrap_or(self).with_definitions(definitions) else {
            return verdict;
        };
        let expanded = compare(&ArrayWeights::new(&formula, &samples, self.reads.clone(), self.names.clone()));
        // A wrong weight is easier to see without the definitions.
        let is_plain_fault = unknowns.is_empty() && mismatch.actual != mismatch.specified;
        if is_plain_fault && matches!(expanded, Ok(Some(_))) { verdict } else { expanded }
    }

    /// Returns `None` if the weights agree with an operator in one of the given readings, and otherwise the difference
    /// in the reading that comes closest.
    ///
    /// # Errors
    ///
    /// If the array has no weights, a number gets too large, or the budget is exhausted.
    pub fn disagreement(
        &self,
        comparison: &Comparison<'_>,
        readings: &[Reading],
        budget: &mut Budget,
    ) -> Result<Option<Disagreement>, Obstacle> {
        let (mut disagreements, mut obstacles) = (BTreeMap::new(), BTreeMap::new());
        for (index, reading) in self.likeliest_first(readings) {
            match self.disagreement_in(comparison, reading, budget) {
                Ok(None) => return Ok(None),
                Ok(Some(disagreement)) => _ = disagreements.insert(index, disagreement),
                Err(obstacle) => _ = obstacles.insert(index, obstacle),
            }
        }
        // The weights may agree in a reading that was not reached.
        if budget.is_exhausted() {
            return Err(Obstacle::TooLarge);
        }
        let closest = disagreements
            .into_values()
            .rev()
            .min_by_key(|found| (found.unknowns.is_empty(), distance(&found.mismatch), height(&found.mismatch)));
        closest.map(Some).ok_or(obstacles.into_values().next().unwrap_or(Obstacle::TooLarge))
    }

    /// Returns some readings with their indices, beginning with the extreme ones. Of hundreds, one of these few
    /// usually agrees with a true operator.
    fn likeliest_first(&self, readings: &[Reading]) -> impl Iterator<Item = (usize, Reading)> {
        let fractions = self.structure.fractions();
        let extremes = Vec::from_iter(self.extreme_readings().into_iter().map(|reading| reading | fractions));
        let (likely, others): (Vec<_>, Vec<_>) =
            readings.iter().copied().enumerate().partition(|(_, reading)| extremes.contains(&(reading | fractions)));
        likely.into_iter().chain(others)
    }

    /// Returns at most `count` readings in which the weights come closest to an operator.
    pub fn closest_readings(&self, comparison: &Comparison<'_>, count: usize, budget: &mut Budget) -> Vec<Reading> {
        let mut readings = self.readings();
        readings.reverse();
        readings.sort_by_cached_key(|&reading| match self.disagreement_in(comparison, reading, budget) {
            Ok(disagreement) => disagreement.map_or((0, 0, 0), |found| distance(&found.mismatch)),
            Err(_) => (usize::MAX, 0, 0),
        });
        readings.truncate(count);
        readings.sort_unstable_by_key(|reading| (reading.count_ones(), *reading));
        readings
    }

    /// Returns whether the weights agree with an operator, whatever names were given to [`ArrayWeights::new`].
    pub fn agrees_with(&self, sum: &OperatorSum, budget: &mut Budget) -> bool {
        let weights = self.with_stated_names(sum.into());
        let Ok(comparison) = weights.comparison(sum, budget) else { return false };
        weights
            .likeliest_first(&weights.readings())
            .any(|(_, reading)| weights.disagreement_in(&comparison, reading, budget) == Ok(None))
    }

    pub(super) fn disagreement_in(
        &self,
        comparison: &Comparison<'_>,
        reading: Reading,
        budget: &mut Budget,
    ) -> Result<Option<Disagreement>, Obstacle> {
        let is_read = |point: &Point| self.reads.iter().any(|read| read.offsets == *point);
        for (sums, setting) in &comparison.trials {
            let weights = self.groups_in(reading, setting, budget)?;
            let groups: Vec<WeightGroup> = weights.groups.iter().map(|group| group.merged.clone()).collect();
            if let Some(mismatch) = sums.mismatch(&groups, is_read, budget).map_err(|_| Obstacle::TooLarge)? {
                budget.spend(mismatch.groups.len().pow(2) * mismatch.actual.len()).map_err(|_| Obstacle::TooLarge)?;
                let unknowns = self.decisive_unknowns(sums, &weights, &mismatch).unwrap_or_default();
                let hidden = self.structure.hidden_factor.clone().filter(|_| mismatch.actual == mismatch.specified);
                return hidden.map_or(Ok(Some(Disagreement { mismatch, unknowns })), Err);
            }
        }
        self.structure.hidden_factor.clone().map_or(Ok(None), Err)
    }

    /// Returns the unknown values in the unmatched groups, if some choice of them gives the unmatched terms.
    fn decisive_unknowns(
        &self,
        sums: &PartialSums<'_>,
        weights: &Groups<'f>,
        mismatch: &Mismatch,
    ) -> Option<BTreeSet<String>> {
        let unmatched = weights.groups.iter().filter(|group| mismatch.groups.contains(&group.merged));
        let stated = |group: &WrittenGroup| group.merged.factor.restricted_to(&self.names.factors);
        let classes =
            BTreeSet::from_iter(mismatch.terms.iter().map(|term| term.names.restricted_to(&self.names.factors)));
        let class_of = |names: &NamedFactors| {
            let terms = mismatch.terms.iter().filter(|term| term.names.restricted_to(&self.names.factors) == *names);
            (sums.weights_of(terms), Vec::from_iter(unmatched.clone().filter(|group| stated(group) == *names)))
        };
        let mut variables = BTreeSet::new();
        if unmatched.clone().all(|group| classes.contains(&stated(group))) {
            for (specified, groups) in classes.iter().map(class_of) {
                variables.extend(self.adjustable_variables(&specified?, &groups, weights)?);
            }
        } else if unmatched.clone().all(|group| stated(group).is_empty()) {
            // Weights without a known value may include the stated factors, and so may the argument of a set-up
            // routine. If nothing divides the weights, an unknown scalar may be the reciprocal of a stated divisor, and
            // an array may hold any stated factor.
            let groups = Vec::from_iter(unmatched.clone());
            variables = self.adjustable_variables(&mismatch.specified, &groups, weights).unwrap_or_default();
            let divisors =
                || groups.iter().flat_map(|group| group.merged.factor.powers()).filter(|(_, power)| *power < 0);
            let (has_no_divisor, has_spacing) =
                (divisors().next().is_none(), divisors().any(|(name, _)| is_spacing(name)));
            let states_divisor = !self.names.by_direction[1].is_empty();
            #[expect(clippy::wildcard_enum_match_arm, reason = "any other factor has no part that is unknown")]
            let may_hold_factor = |&variable: &Variable| match weights.factors[variable as usize] {
                Factor::Symbol(text, _) | Factor::Field(_, text)
                    if states_divisor && !has_spacing && is_reciprocal_spacing(text) =>
                {
                    true
                }
                Factor::Symbol(text, _) => {
                    has_no_divisor && self.names.by_direction[0].is_empty() && text != LOOP_VARIABLE
                }
                Factor::Field(field, _) => has_no_divisor && !self.is_field_of_array(field),
                Factor::Opaque(name, _) => {
                    name == CHOICE || has_no_divisor && ["merge", CONDITIONAL, CONSTRUCTOR].contains(&name)
                }
                Factor::Argument(..) => true,
                _ => false,
            };
            let used = groups.iter().flat_map(|group| group.monomial.variables());
            variables.extend(used.filter(may_hold_factor).filter(|_| mismatch.actual == mismatch.specified));
        }
        // A total may start with the term of the central element.
        let is_centre = |point: &Point| point.iter().all(|offset| *offset == 0);
        let lacks_centre = !self.reads.iter().any(|read| is_centre(&read.offsets))
            && mismatch.actual.minus(&mismatch.specified)?.entries().map(|(point, _)| is_centre(&point)).eq([true]);
        if lacks_centre && self.formula.used_nodes().any(|(_, node)| node.operation == Operation::Symbol(START.into()))
        {
            return Some(BTreeSet::from(["the total before the loop".to_owned()]));
        }
        #[expect(clippy::wildcard_enum_match_arm, reason = "any other factor is quoted")]
        let text = |variable: Variable| match weights.factors[variable as usize] {
            Factor::Opaque(CHOICE, _) => Some("a scalar that is set in several branches".to_owned()),
            Factor::Opaque(name, _) => Some(opaque_text(name)),
            Factor::Sum(_) => Some("a sum in a denominator".to_owned()),
            ref factor => Some(format!("'{}'", factor.text()?)),
        };
        Some(variables.into_iter().filter_map(text).collect())
    }

    /// Returns the unknown values that can be chosen so that some groups add up to `specified`. An unknown factor of a
    /// single group is taken to contain neither a sign, nor a number beside one that the code has.
    fn adjustable_variables(
        &self,
        specified: &Weights,
        groups: &[&WrittenGroup],
        weights: &Groups<'f>,
    ) -> Option<BTreeSet<Variable>> {
        #[expect(clippy::wildcard_enum_match_arm, reason = "any other factor is known only if it is stated")]
        let is_known = |variable: Variable| match weights.factors[variable as usize] {
            Factor::Literal(_)
            | Factor::Rounded(..)
            | Factor::Named(..)
            | Factor::WholeSum(..)
            | Factor::Symbol(LOOP_VARIABLE | "", _)
            | Factor::Field(_, "") => true,
            Factor::Field(field, _) if self.is_field_of_array(field) => true,
            ref factor => {
                factor.text().is_some_and(|text| self.names.factors.iter().any(|name| name.eq_ignore_ascii_case(&text)))
            }
        };
        let unknown_part = |group: &WrittenGroup| group.monomial.without(|variable, _| is_known(variable));
        let parts: Vec<Monomial> = groups.iter().map(|group| unknown_part(group)).collect();
        if let [group] = groups {
            let ratio = group.merged.weights.ratio_to(specified)?;
            let lacks_number =
                ratio > Rational::ONE && group.merged.weights.are_coprime_integers() && !group.has_gradient;
            return Some(parts[0].variables().collect())
                .filter(|variables: &BTreeSet<_>| lacks_number && !variables.is_empty());
        }
        let is_common =
            |variable: Variable| parts.iter().all(|part| part.exponent(variable) == parts[0].exponent(variable));
        let distinguishing_variables =
            |part: &Monomial| Vec::from_iter(part.variables().filter(|&variable| !is_common(variable)));
        let (mut rest, mut basis, mut names) = (specified.clone(), Vec::new(), Vec::new());
        for (index, (group, part)) in groups.iter().zip(&parts).enumerate() {
            let group_weights = &group.merged.weights;
            match parts[..index].iter().position(|other| other == part) {
                // Only known values separate the two groups, so another reading decides.
                Some(other) => drop(groups[other].merged.weights.ratio_to(group_weights)?),
                None if *part == Monomial::default() => rest = rest.minus(group_weights)?,
                None => {
                    basis.push(group_weights);
                    let texts = distinguishing_variables(part)
                        .into_iter()
                        .map(|variable| weights.factors[variable as usize].text());
                    names.push(BTreeSet::from_iter(texts));
                }
            }
        }
        // An independent group that the result does not need is a further term, unless it is one entry of a table.
        let is_needed = |index: usize| {
            let others = [&basis[..index], &basis[index + 1..]].concat();
            !rest.is_combination_of(&others, 0.0) || basis[index].is_combination_of(&others, 0.0)
        };
        let needed_names =
            BTreeSet::from_iter((0..basis.len()).filter(|&index| is_needed(index)).map(|index| &names[index]));
        (!basis.is_empty()
            && rest.is_combination_of(&basis, 0.0)
            && names.iter().all(|texts| needed_names.contains(texts)))
        .then(|| parts.iter().flat_map(distinguishing_variables).collect())
    }
}

/// Returns the size of the numbers by which the weights are wrong. It is large if a constant such as 9.81 was replaced.
fn height(mismatch: &Mismatch) -> i128 {
    let height = |(_, weight): (Point, Rational)| weight.numer().saturating_abs().saturating_mul(*weight.denom());
    mismatch.actual.minus(&mismatch.specified).and_then(|error| error.entries().map(height).max()).unwrap_or(0)
}

/// Returns the size of a mismatch: the number of unmatched groups, of wrong weights, and of names with a wrong power.
fn distance(mismatch: &Mismatch) -> (usize, usize, usize) {
    let difference = mismatch.actual.minus(&mismatch.specified);
    let powers = mismatch.terms.iter().flat_map(|term: &Term| term.names.powers());
    let missing = powers.filter(|&(name, power)| mismatch.groups.iter().all(|group| group.factor.power(name) != power));
    (mismatch.groups.len(), difference.map_or(usize::MAX, |difference| difference.len()), missing.count())
}
