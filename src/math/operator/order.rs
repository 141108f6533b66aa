//! Finds the order of accuracy of weights that are not those of the highest order on their points: a closure of a
//! summation-by-parts scheme, or a difference that is tuned for waves.

use num_traits::Signed;

use super::naming::is_within_reach;
use super::{MAX_POINTS, Operator, Rational, Rounding, Term, Weights, as_float};

/// The denominators that the factor of an operator may have, the simplest first.
const DENOMINATORS: [i128; 13] =
    [1, 2, 4, 12, 10, 100, 1_000, 10_000, 100_000, 1_000_000, 10_000_000, 100_000_000, 1_000_000_000];

/// Weights on one line through the origin, with the rounding of their literals.
struct RoundedLine<'w> {
    weights: &'w Weights,
    /// The dimension of the line, from 0.
    dimension: usize,
    points: (i64, i64),
    rounding: &'w Rounding,
}

impl Term {
    /// Returns the operator of the highest order that the weights of a line along a dimension (from 0) reach, apart
    /// from their rounding. At least one of its weights is free.
    pub(super) fn of_highest_order(weights: &Weights, dimension: usize, rounding: &Rounding) -> Option<Term> {
        let points @ (first, last) = weights.extent(dimension)?;
        let steps = u32::try_from(last.checked_sub(first)?).ok().filter(|steps| (1..MAX_POINTS).contains(steps))?;
        let line = RoundedLine { weights, dimension, points, rounding };

        // A derivative of order N vanishes on the polynomials of a lower degree.
        let derivative = (1..steps).take_while(|&degree| line.annihilates(weights, degree)).last().unwrap_or(0);
        let [size, next] = [derivative, derivative + 1].map(|k| line.taylor_coefficient(k));
        let term = |factor, at, order| {
            let operator = Operator::new(derivative, dimension + 1, at);
            Term::new(factor, vec![Operator { order: Some(order), points: Some(points), ..operator }])
        };

        let nearest =
            |value: f64, denominator| Rational::new((value * denominator as f64).round() as i128, denominator);
        let mut factors = DENOMINATORS.into_iter().map(|denominator| nearest(size, denominator));
        let centre = Rational::new(i128::from(first) + i128::from(last), 2);
        let factor = factors.find(|&factor| factor != Rational::ZERO && line.has(&term(factor, centre, 1)))?;
        // Exact weights that form no mean are better named one by one.
        let is_exact_value = derivative == 0 && rounding.is_exact();
        if is_exact_value && factor.abs() != Rational::ONE {
            return None;
        }

        // Only one position can have an order above 1.
        let at = Some(nearest(next / size, 2)).filter(|&at| is_within_reach(derivative, at, points));
        let higher_orders = at.into_iter().flat_map(|at| (2..=steps - derivative).map(move |order| (at, order)));
        let terms = higher_orders.map(|(at, order)| term(factor, at, order));
        let best = terms.take_while(|term| line.has(term)).last();

        // `a(i-1) - 2*a(i) + a(i+1) + a(i+2)` only happens to be an interpolation. A filter is centred on its points.
        let is_filter = |term: &Term| (term.operators[0].at - centre).abs() < Rational::ONE;
        let is_mean = || weights.entries().all(|(_, weight)| weight.signum() == factor.signum());
        if is_exact_value && !best.as_ref().is_some_and(is_filter) && !is_mean() {
            return None;
        }
        Some(best.unwrap_or_else(|| term(factor, Rational::ZERO, 1)))
    }
}

impl RoundedLine<'_> {
    /// Like [`Weights::taylor_coefficient`] at the origin. Rounded weights would overflow exact arithmetic.
    fn taylor_coefficient(&self, k: u32) -> f64 {
        let term =
            |offset: i64, weight| (1..=k).fold(weight, |term, divisor| term * offset as f64 / f64::from(divisor));
        self.weights.entries().map(|(point, weight)| term(point[self.dimension], as_float(weight))).sum()
    }

    /// Returns whether the line has the weights of a term with one operator, apart from those that are free.
    fn has(&self, term: &Term) -> bool {
        let Operator { derivative, order, .. } = term.operators[0];
        let error = term.weights(self.rank()).ok().and_then(|specified| self.weights.minus(&specified));
        error.zip(order).is_some_and(|(error, order)| self.annihilates(&error, derivative + order))
    }

    /// Returns whether some weights on the points of the line give 0 for each polynomial below a degree.
    fn annihilates(&self, weights: &Weights, degree: u32) -> bool {
        let operator = Operator::new(0, self.dimension + 1, Rational::ZERO);
        let operator = Operator { order: Some(degree), points: Some(self.points), ..operator };
        let term = Term::new(Rational::ONE, vec![operator.clone()]);
        let lines = operator.free_weights().into_iter();
        let basis = Vec::from_iter(lines.filter_map(|line| term.product(self.rank(), |_| Ok(line.clone())).ok()));
        weights.is_rounded_combination_of(&Vec::from_iter(&basis), self.rounding)
    }

    fn rank(&self) -> usize {
        self.weights.entries().next().map_or(0, |(point, _)| point.len())
    }
}
