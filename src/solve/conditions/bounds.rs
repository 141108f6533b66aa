//! The lower and upper bounds on variables that follow from each linear constraint of a conjunction on its own.

use super::conjunction::Conjunction;
use super::linear::{LinearConstraint, Row, Variable};

/// The lower and upper bound of each variable.
pub(super) struct VariableBounds {
    by_variable: Vec<(i64, i64)>,
    /// Whether some variable has no possible value.
    pub is_empty: bool,
}

/// The largest magnitude of a variable bound that is recorded. Larger bounds are ignored.
const MAX_BOUND: i64 = 1 << 40;

impl VariableBounds {
    /// Computes the bounds on each variable that follow from the linear constraints of a conjunction.
    pub(super) fn new(conjunction: &Conjunction<'_>, variable_count: usize) -> Self {
        let mut bounds = VariableBounds { by_variable: vec![(-MAX_BOUND, MAX_BOUND); variable_count], is_empty: false };
        for _ in 0..4 {
            let mut has_changed = false;
            for row in &conjunction.inequalities {
                has_changed |= bounds.tighten(row, 1);
            }
            for row in &conjunction.equalities {
                has_changed |= bounds.tighten(row, 1) | bounds.tighten(row, -1);
            }
            if !has_changed || bounds.is_empty {
                break;
            }
        }
        bounds
    }

    fn get(&self, variable: Variable) -> (i64, i64) {
        self.by_variable[variable as usize]
    }

    /// Returns the greatest value of `factor * variable` within the variable's bounds, or `None` if there is no known
    /// limit.
    fn max_of_term(&self, variable: Variable, factor: i64) -> Option<i64> {
        let (lower_bound, upper_bound) = self.get(variable);
        let bound = if factor > 0 { upper_bound } else { lower_bound };
        if bound.abs() >= MAX_BOUND { None } else { bound.checked_mul(factor) }
    }

    /// Tightens the bounds of the variables in the linear expression `row`, using the constraint `sign * row >= 0`.
    fn tighten(&mut self, row: &Row, sign: i64) -> bool {
        let mut finite_sum = Some(0_i64);
        let mut unbounded_count = 0;
        for (&variable, factor) in row.terms() {
            match self.max_of_term(variable, factor * sign) {
                Some(value) => finite_sum = finite_sum.and_then(|sum| sum.checked_add(value)),
                None => unbounded_count += 1,
            }
        }
        let Some(total) = finite_sum.and_then(|sum| sum.checked_add(row.constant_term().checked_mul(sign)?)) else {
            return false;
        };
        if unbounded_count == 0 && total < 0 {
            self.is_empty = true;
            return false;
        }
        let mut has_changed = false;
        for (&variable, factor) in row.terms() {
            let factor = factor * sign;
            let contribution = self.max_of_term(variable, factor);
            let rest = match (contribution, unbounded_count) {
                (Some(contribution), 0) => total - contribution,
                (None, 1) => total,
                _ => continue,
            };
            // factor * variable + rest >= 0
            let (lower_bound, upper_bound) = self.get(variable);
            let slack = if factor.abs() == 1 { rest } else { rest.div_euclid(factor.abs()) };
            let new = if factor > 0 {
                (lower_bound.max(slack.saturating_neg()), upper_bound)
            } else {
                (lower_bound, upper_bound.min(slack))
            };
            if new != (lower_bound, upper_bound) {
                self.by_variable[variable as usize] = new;
                has_changed = true;
                self.is_empty |= new.0 > new.1;
            }
        }
        has_changed
    }

    /// Returns the greatest value of the linear expression `sign * row` when every variable is within its bounds.
    fn max_of_row(&self, row: &Row, sign: i64) -> Option<i64> {
        row.terms().try_fold(row.constant_term().checked_mul(sign)?, |sum, (&variable, factor)| {
            sum.checked_add(self.max_of_term(variable, factor * sign)?)
        })
    }

    /// Returns whether `sign * row >= 0` whenever every variable is within its bounds.
    fn is_never_negative(&self, row: &Row, sign: i64) -> bool {
        self.max_of_row(row, -sign).is_some_and(|maximum| maximum <= 0)
    }

    /// Returns whether `sign * row < 0` whenever every variable is within its bounds.
    fn is_always_negative(&self, row: &Row, sign: i64) -> bool {
        self.max_of_row(row, sign).is_some_and(|maximum| maximum < 0)
    }

    /// Returns whether a constraint is true or false, or `None` if the bounds of its variables do not determine that.
    pub(super) fn decide(&self, constraint: &LinearConstraint) -> Option<bool> {
        match constraint {
            LinearConstraint::NotNegative(row) => {
                if self.is_always_negative(row, 1) {
                    return Some(false);
                }
                self.is_never_negative(row, 1).then_some(true)
            }
            LinearConstraint::Zero(row) => {
                let is_non_zero = self.is_always_negative(row, 1) || self.is_always_negative(row, -1);
                let is_zero = self.is_never_negative(row, 1) && self.is_never_negative(row, -1);
                if is_non_zero { Some(false) } else { is_zero.then_some(true) }
            }
            LinearConstraint::All(operands) | LinearConstraint::Any(operands) => {
                // One false operand decides a conjunction, and one true operand decides a disjunction.
                let deciding_value = matches!(constraint, LinearConstraint::Any(_));
                let mut are_all_known = true;
                for operand in operands {
                    match self.decide(operand) {
                        Some(value) if value == deciding_value => return Some(value),
                        decision => are_all_known &= decision.is_some(),
                    }
                }
                are_all_known.then_some(!deciding_value)
            }
        }
    }
}
