//! Judges a profile by the three tests of a `limited` operator, and finds the operator that it has.

use camfort_math::operator::{MAX_POINTS, Operator, OperatorSum, Rational, Term, as_float, simple_rational};
use camfort_source::limits::Threshold;

use super::profile::{Case, Jump, Linearity, Profile, Slope, TOLERANCE, is_close};
use crate::formula::without_magnitude;

/// The overshoot that the jump test allows, as a part of the jump.
const MAX_OVERSHOOT: Threshold<f64> = 1e-3;
/// The lowest order that `infer` states. Any mean of the elements has order 1.
const MIN_ORDER: u32 = 2;

/// A test that a formula fails.
#[derive(Clone, PartialEq, Debug)]
pub struct LimitedFailure {
    pub test: FailedTest,
    /// The variables that are not 1 in the failing case, with their values.
    pub scenario: Vec<(String, Rational)>,
    pub has_negative_data: bool,
}

#[derive(Clone, PartialEq, Debug)]
pub enum FailedTest {
    /// On a slope, the formula has a lower order. The weights are given by their offsets, without the stated number.
    Slope { order: u32, weights: Vec<(i64, f64)> },
    /// The formula has the order, but it is this multiple of the stated term.
    Number(f64),
    /// A named factor does not have its stated power.
    Power(String),
    /// Adding 1 to some rough data adds this to the value.
    Level(f64),
    /// At a jump after an offset, the value leaves the range of the two nearest elements by this part of the jump. The
    /// last field is whether the formula limits only smaller data.
    Jump { after: i64, is_up: bool, overshoot: f64, is_scale_dependent: bool },
}

impl FailedTest {
    /// Returns whether the formula has passed the slope test.
    pub fn is_about_limiter(&self) -> bool {
        matches!(self, FailedTest::Level(_) | FailedTest::Jump { .. })
    }

    /// Returns whether two failures of a limiter have the same size, as those of two calls of one function do.
    pub fn is_like(&self, other: &FailedTest) -> bool {
        match (self, other) {
            (FailedTest::Level(first), FailedTest::Level(second)) => is_close(*first, *second),
            (FailedTest::Jump { overshoot: first, .. }, FailedTest::Jump { overshoot: second, .. }) => {
                (first - second).abs() < MAX_OVERSHOOT
            }
            _ => false,
        }
    }
}

impl Profile {
    /// Returns the first test that a term with a `limited` operator fails, with the case in which it does.
    pub(super) fn failed_test(&self, term: &Term) -> Option<(&Case, FailedTest)> {
        let operator = term.operators.iter().find(|operator| operator.is_limited)?;
        let first =
            |test: &dyn Fn(&Case) -> Option<FailedTest>| self.cases.iter().find_map(|case| Some((case, test(case)?)));
        first(&|case| self.slope_test(case, operator, as_float(term.factor)))
            .or_else(|| first(&|case| number_test(case, as_float(term.factor))))
            .or_else(|| first(&|_| self.power_test(term)))
            .or_else(|| first(&level_test))
            .or_else(|| first(&|case| jump_test(case, operator.at)))
    }

    fn slope_test(&self, case: &Case, operator: &Operator, number: f64) -> Option<FailedTest> {
        let orders = case.slopes.iter().map(|slope| (self.order(case, slope, operator), slope));
        let (order, slope) = orders.min_by_key(|(order, _)| *order)?;
        if Some(order) >= operator.order.or(operator.accuracy()) {
            return None;
        }
        let sign = if has_sign(case) { 1.0 } else { (case.factor * number).signum() };
        let weights = self.offsets.iter().zip(&slope.weights).map(|(&offset, weight)| (offset, sign * weight / number));
        Some(FailedTest::Slope { order, weights: weights.collect() })
    }

    /// Returns the number of powers of the position, from the power 0 on, that the weights on a slope interpolate.
    fn order(&self, case: &Case, slope: &Slope, operator: &Operator) -> u32 {
        let element = |offset: i64, power: i32| {
            let distance = offset as f64 - as_float(operator.at);
            let integral = |edge: f64| edge.powi(power + 1) / f64::from(power + 1);
            if operator.has_cells { integral(distance + 0.5) - integral(distance - 0.5) } else { distance.powi(power) }
        };
        let is_exact = |&power: &i32| {
            let terms =
                self.offsets.iter().zip(&slope.weights).map(|(&offset, weight)| weight * element(offset, power));
            let error = terms.clone().sum::<f64>() - if power == 0 { case.factor } else { 0.0 };
            error.abs() <= TOLERANCE * terms.map(f64::abs).sum::<f64>()
        };
        let is_interpolation = slope.is_reproduced && case.factor.abs() > TOLERANCE;
        if is_interpolation { (0..MAX_POINTS.cast_signed()).take_while(is_exact).count() as u32 } else { 0 }
    }

    fn power_test(&self, term: &Term) -> Option<FailedTest> {
        let has_power = |&((name, power), &[doubled, reversed]): &((&str, i32), &[f64; 2])| {
            let negative: f64 = if without_magnitude(name) == name { -2.0 } else { 2.0 };
            is_close(doubled, 2_f64.powi(power)) && is_close(reversed, negative.powi(power))
        };
        let ((name, _), _) = term.names.powers().zip(&self.responses).find(|factor| !has_power(factor))?;
        Some(FailedTest::Power(name.to_owned()))
    }

    /// Returns the number and the `limited` operator of a nonlinear formula that interpolates midway between two
    /// elements. The operator is in dimension 1.
    pub(super) fn interpolation(&self) -> Option<(Rational, Operator)> {
        let case = &self.cases[0];
        let moment: f64 = self.offsets.iter().zip(&case.slopes[0].weights).map(|(&x, weight)| x as f64 * weight).sum();
        let at = Rational::from(i128::from((moment / case.factor).floor() as i32)) + Rational::new(1, 2);
        let points = self.offsets.iter().copied().min().zip(self.offsets.iter().copied().max());
        let with_order = |has_cells| {
            let operator = Operator { points, has_cells, is_limited: true, ..Operator::new(0, 1, at) };
            let slopes = self.cases.iter().flat_map(|case| case.slopes.iter().map(move |slope| (case, slope)));
            Operator { order: slopes.map(|(case, slope)| self.order(case, slope, &operator)).min(), ..operator }
        };
        // Up to order 2, both hold, and limiters are meant for cells.
        let operator = [false, true].map(with_order).into_iter().max_by_key(|operator| operator.order)?;

        let number = if has_sign(case) { case.factor } else { case.factor.abs() };
        let number = simple_rational(format!("{number:.9e}").parse().ok()?)?;
        let is_valid = OperatorSum { terms: vec![Term::new(number, vec![operator.clone()])] }.validate().is_ok();
        // An option may turn the limiter off.
        let is_linear = self.cases.iter().any(|case| case.linearity == Linearity::Always);
        (is_valid && !is_linear && operator.order >= Some(MIN_ORDER)).then_some((number, operator))
    }
}

/// Returns whether the sign of the result is that of the formula. A negative variable may be an unstated factor.
fn has_sign(case: &Case) -> bool {
    case.scenario.iter().all(|&(_, value)| value > 0)
}

fn number_test(case: &Case, number: f64) -> Option<FailedTest> {
    let ratio = if has_sign(case) { case.factor / number } else { (case.factor / number).abs() };
    (!is_close(ratio, 1.0)).then_some(FailedTest::Number(ratio))
}

fn level_test(case: &Case) -> Option<FailedTest> {
    let shifts = case.shifts.iter().map(|shift| shift / case.factor);
    let worst = shifts.max_by(|first, second| (first - 1.0).abs().total_cmp(&(second - 1.0).abs()))?;
    (!is_close(worst, 1.0)).then_some(FailedTest::Level(worst))
}

fn jump_test(case: &Case, at: Rational) -> Option<FailedTest> {
    let overshoot = |jump: &Jump| {
        let [before, after] = [at.floor(), at.ceil()].map(|offset| jump.element(offset.to_integer() as i64));
        let value = jump.result / case.factor;
        (value - before.max(after)).max(before.min(after) - value)
    };
    let worst = case.jumps.iter().max_by(|first, second| overshoot(first).total_cmp(&overshoot(second)))?;
    let test = FailedTest::Jump {
        after: worst.after,
        is_up: worst.height > 0.0,
        overshoot: overshoot(worst),
        is_scale_dependent: case.linearity == Linearity::AtLargeScale,
    };
    (overshoot(worst) > MAX_OVERSHOOT).then_some(test)
}
