//! Simplifies conditions for display: folds constants, and drops redundant `.or.` operands that test the same integer.

use super::tree::{DataExpression, DataOperator, DataVariable};
use super::types::type_of;
use super::value::{DataType, Value};

/// Simplifies a condition.
pub(crate) fn simplified(condition: &DataExpression, variables: &[DataVariable]) -> DataExpression {
    Simplifier { variables }.condition(condition)
}

/// Sorted, disjoint ranges of integers.
type Ranges = Vec<(i128, i128)>;

const LEAST: i128 = i128::MIN / 4;
const MAX_MAGNITUDE: i128 = i128::MAX / 4;

struct Simplifier<'v> {
    variables: &'v [DataVariable],
}

impl Simplifier<'_> {
    fn condition(&self, of: &DataExpression) -> DataExpression {
        match of {
            DataExpression::And(parts) => {
                parts.iter().fold(DataExpression::logical(true), |all, part| all.and(self.condition(part)))
            }
            DataExpression::Or(parts) => {
                let joined =
                    parts.iter().fold(DataExpression::logical(false), |any, part| any.or(self.condition(part)));
                match joined {
                    DataExpression::Or(parts) => self.alternatives(parts),
                    other => other,
                }
            }
            DataExpression::All { variable, lower, upper, step, condition } => DataExpression::All {
                variable: *variable,
                lower: Box::new(self.sums(lower)),
                upper: Box::new(self.sums(upper)),
                step: *step,
                condition: Box::new(self.condition(condition)),
            },
            other => self.sums(other),
        }
    }

    /// Folds the constants in integer sums: `i + 1 - 1` becomes `i`. For reals this would change the value.
    fn sums(&self, of: &DataExpression) -> DataExpression {
        of.replaced(&|part| match part {
            DataExpression::Binary(operator @ (DataOperator::Add | DataOperator::Subtract), left, right) => {
                let (left, right) = (self.sums(left), self.sums(right));
                Some(self.sum(*operator, left, right))
            }
            DataExpression::Call(name, arguments) if name == "abs" => match arguments.as_slice() {
                [DataExpression::Constant(Value::Integer(value))] => {
                    Some(DataExpression::Constant(Value::Integer(value.abs())))
                }
                _ => None,
            },
            _ => None,
        })
    }

    fn sum(&self, operator: DataOperator, left: DataExpression, right: DataExpression) -> DataExpression {
        let sum = DataExpression::binary(operator, left, right);
        let (term, constant) = self.split(&sum);
        let is_nested = matches!(&sum, DataExpression::Binary(_, left, _) if self.split(left).1 != 0);
        match i64::try_from(constant) {
            Ok(0) if is_nested => term.clone(),
            Ok(constant @ 1..) if is_nested => {
                DataExpression::binary(DataOperator::Add, term.clone(), DataExpression::integer(constant))
            }
            Ok(constant) if is_nested && constant > i64::MIN => {
                DataExpression::binary(DataOperator::Subtract, term.clone(), DataExpression::integer(-constant))
            }
            _ => sum,
        }
    }

    /// Splits an integer expression into a term and a constant offset: `n` and 1 for `n + 1`.
    fn split<'e>(&self, of: &'e DataExpression) -> (&'e DataExpression, i128) {
        if let DataExpression::Binary(operator @ (DataOperator::Add | DataOperator::Subtract), left, right) = of
            && let DataExpression::Constant(Value::Integer(constant)) = right.as_ref()
            && self.is_integer(left)
        {
            let (term, inner) = self.split(left);
            let constant = if *operator == DataOperator::Add { *constant } else { -constant };
            return (term, inner + constant);
        }
        (of, 0)
    }

    fn is_integer(&self, of: &DataExpression) -> bool {
        matches!(type_of(of, self.variables), Some(DataType::Integer(_)))
    }

    /// Converts a comparison of an integer expression with a constant to the ranges of integers that satisfy the
    /// comparison.
    fn ranges<'e>(&self, of: &'e DataExpression) -> Option<(&'e DataExpression, Ranges)> {
        let (operator, left, right) = match of {
            DataExpression::Binary(operator, left, right) => (*operator, left, right),
            DataExpression::Not(of) => match of.as_ref() {
                DataExpression::Binary(operator, left, right) => (operator.opposite()?, left, right),
                _ => return None,
            },
            _ => return None,
        };
        let DataExpression::Constant(Value::Integer(value)) = right.as_ref() else { return None };
        if !self.is_integer(left) || left.has_unknown() {
            return None;
        }
        let (term, added) = self.split(left);
        let value = value - added;
        let ranges = match operator {
            DataOperator::Equal => vec![(value, value)],
            DataOperator::NotEqual => vec![(LEAST, value - 1), (value + 1, MAX_MAGNITUDE)],
            DataOperator::Less => vec![(LEAST, value - 1)],
            DataOperator::LessEqual => vec![(LEAST, value)],
            DataOperator::Greater => vec![(value + 1, MAX_MAGNITUDE)],
            DataOperator::GreaterEqual => vec![(value, MAX_MAGNITUDE)],
            _ => return None,
        };
        Some((term, ranges))
    }

    /// Builds the disjunction of `parts` without the redundant operands.
    fn alternatives(&self, parts: Vec<DataExpression>) -> DataExpression {
        let ranges: Vec<Option<(&DataExpression, Ranges)>> = parts.iter().map(|part| self.ranges(part)).collect();
        let mut kept: Vec<Option<DataExpression>> = parts.iter().cloned().map(Some).collect();
        for (index, of) in ranges.iter().enumerate() {
            let Some((term, own)) = of else { continue };
            let same: Vec<usize> = (0..parts.len())
                .filter(|&other| ranges[other].as_ref().is_some_and(|(another, _)| another == term))
                .collect();
            let all = union(same.iter().filter_map(|&other| ranges[other].as_ref()).flat_map(|it| it.1.clone()));
            if all == [(LEAST, MAX_MAGNITUDE)] {
                return DataExpression::logical(true);
            }
            if same.first() == Some(&index) && same.len() > 1 {
                // One alternative may cover all the others. Otherwise a single new comparison may.
                let alone = same.iter().find(|&&other| ranges[other].as_ref().is_some_and(|(_, it)| *it == all));
                let one = alone.map(|&other| parts[other].clone()).or_else(|| comparison(term, &all));
                if let Some(one) = one {
                    same.iter().for_each(|&other| kept[other] = None);
                    kept[index] = Some(one);
                    continue;
                }
            }
            let is_implied = same.iter().filter(|&&other| other != index && kept[other].is_some()).any(|&other| {
                ranges[other].as_ref().is_some_and(|(_, others)| {
                    let is_within = |range: &(i128, i128)| others.iter().any(|it| it.0 <= range.0 && range.1 <= it.1);
                    own.iter().all(is_within)
                })
            });
            if is_implied {
                kept[index] = None;
            }
        }
        let is_implied = |part: &DataExpression| parts.iter().any(|other| is_other_value(part, other));
        let kept = kept.into_iter().flatten().filter(|part| !is_implied(part));
        kept.fold(DataExpression::logical(false), DataExpression::or)
    }
}

/// Returns whether `one` is `x == 'a'` and `other` is `x /= 'b'` for two different strings, so that `one` implies
/// `other`.
fn is_other_value(one: &DataExpression, other: &DataExpression) -> bool {
    let (
        DataExpression::Binary(DataOperator::Equal, left, right),
        DataExpression::Binary(DataOperator::NotEqual, same, another),
    ) = (one, other)
    else {
        return false;
    };
    match (right.as_ref(), another.as_ref()) {
        (DataExpression::Constant(Value::Character(right)), DataExpression::Constant(Value::Character(another))) => {
            left == same && right != another
        }
        _ => false,
    }
}

/// Merges ranges into as few as possible.
fn union(ranges: impl Iterator<Item = (i128, i128)>) -> Ranges {
    let mut ranges: Ranges = ranges.collect();
    ranges.sort_unstable();
    let mut found: Ranges = Vec::new();
    for (from, to) in ranges {
        match found.last_mut() {
            Some(last) if from <= last.1 + 1 => last.1 = last.1.max(to),
            _ => found.push((from, to)),
        }
    }
    found
}

/// Returns a single comparison that is true exactly if `term` lies in `ranges`, or `None` if there is no such
/// comparison.
fn comparison(term: &DataExpression, ranges: &[(i128, i128)]) -> Option<DataExpression> {
    let (operator, value) = match ranges {
        [(LEAST, to)] => (DataOperator::LessEqual, *to),
        [(from, MAX_MAGNITUDE)] => (DataOperator::GreaterEqual, *from),
        [(LEAST, to), (from, MAX_MAGNITUDE)] if to + 2 == *from => (DataOperator::NotEqual, to + 1),
        _ => return None,
    };
    let value = DataExpression::integer(i64::try_from(value).ok()?);
    Some(DataExpression::binary(operator, term.clone(), value))
}
