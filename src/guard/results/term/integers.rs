//! The rules for integers of one known kind. Their sums may be reordered, because even an overflow that wraps around
//! gives the same bits in any order.

use std::collections::BTreeMap;

use camfort_semantics::names::{ExpressionType, TypeCategory};
use camfort_syntax::BinaryOperator::{self, *};
use camfort_syntax::intrinsics::largest_integer;

use super::rules::not;
use super::{LOGICAL, Operator, Term};

/// A constant plus multiples of terms that are not sums.
struct Linear {
    constant: i64,
    /// The terms and their factors, by fingerprint. A factor of 0 stays, because `a - a` has the shape of `a`.
    terms: BTreeMap<u64, (Term, i64)>,
    type_: ExpressionType,
}

impl Linear {
    /// Returns `None` unless the operands are pure integers of one known kind, and no factor overflows.
    fn new(constant: i64, factors: &[i64], operands: &[Term]) -> Option<Linear> {
        let type_ = operands.first()?.complete_type().filter(|type_| type_.category == TypeCategory::Integer)?;
        let mut sum = Linear { constant, terms: BTreeMap::new(), type_ };
        for (&factor, operand) in factors.iter().zip(operands) {
            sum.add(factor, operand)?;
        }
        Some(sum)
    }

    fn add(&mut self, factor: i64, operand: &Term) -> Option<()> {
        if operand.type_() != Some(self.type_) || !operand.is_pure() {
            return None;
        }
        match operand.operator() {
            Operator::Integer(value) => self.constant = self.constant.checked_add(value.checked_mul(factor)?)?,
            Operator::Sum { constant, factors } => {
                self.constant = self.constant.checked_add(constant.checked_mul(factor)?)?;
                for (inner, term) in factors.iter().zip(operand.operands()) {
                    self.add(inner.checked_mul(factor)?, term)?;
                }
            }
            _ => {
                let (_, total) = self.terms.entry(operand.fingerprint()).or_insert((operand.clone(), 0));
                *total = total.checked_add(factor)?;
            }
        }
        Some(())
    }

    fn into_term(self) -> Option<Term> {
        let (mut operands, factors): (Vec<Term>, Vec<i64>) = self.terms.into_values().unzip();
        match factors[..] {
            [] => constant(self.constant, self.type_),
            [1] if self.constant == 0 => operands.pop(),
            _ => Some(Term::verbatim(Operator::Sum { constant: self.constant, factors }, operands, Some(self.type_))),
        }
    }
}

/// Returns a constant, if it fits into its kind.
pub(super) fn constant(value: i64, type_: ExpressionType) -> Option<Term> {
    let largest = largest_integer(u8::try_from(type_.kind.bytes()?).ok()?);
    (i128::from(value).abs() <= largest).then(|| Term::leaf(Operator::Integer(value), Some(type_)))
}

fn value(term: &Term) -> Option<i64> {
    if let Operator::Integer(value) = *term.operator() { Some(value) } else { None }
}

/// Returns the normal form of a constant plus multiples of the operands.
pub(super) fn sum(constant: i64, factors: &[i64], operands: &[Term]) -> Option<Term> {
    Linear::new(constant, factors, operands)?.into_term()
}

/// Rewrites an operation on pure operands.
pub(super) fn binary(operator: BinaryOperator, left: &Term, right: &Term) -> Option<Term> {
    let type_ = left.complete_type().filter(|type_| type_.category == TypeCategory::Integer)?;
    if right.type_() != Some(type_) {
        return None;
    }
    let operands = [left.clone(), right.clone()];
    match (operator, value(left), value(right)) {
        (Add, ..) => sum(0, &[1, 1], &operands),
        (Subtract, ..) => sum(0, &[1, -1], &operands),
        (Multiply, Some(factor), _) => sum(0, &[factor], &operands[1..]),
        (Multiply, _, Some(factor)) => sum(0, &[factor], &operands[..1]),
        (Divide, Some(left), Some(right)) => constant(left.checked_div(right)?, type_),
        (Power, Some(left), Some(right)) => constant(left.checked_pow(u32::try_from(right).ok()?)?, type_),
        (Equal, ..) => is_zero(&sum(0, &[1, -1], &operands)?),
        (LessEqual, ..) => Term::binary(Less, right, left).as_ref().map(not),
        (Less, Some(left), Some(right)) => Some(Term::logical(left < right)),
        (Less, ..) => {
            let difference = Linear::new(0, &[1, -1], &operands)?;
            // `i + 1 <= n` equals `i < n`, but `i > huge(i) - n` guards against the overflow that `i + n` would have.
            // So terms change sides only if twice the constant fits into the kind.
            constant(difference.constant.checked_mul(2)?, type_)?;
            is_negative(&difference.into_term()?)
        }
        _ => None,
    }
}

/// Returns whether the first factor of a sum is negative. Of `d` and `-d`, a comparison uses the other one.
fn starts_with_minus(term: &Term) -> bool {
    matches!(term.operator(), Operator::Sum { factors, .. } if factors[0] < 0)
}

/// Returns the normal form of `difference < 0`.
pub(super) fn is_negative(difference: &Term) -> Option<Term> {
    if let Some(value) = value(difference) {
        return Some(Term::logical(value < 0));
    }
    if starts_with_minus(difference) {
        // `d < 0` holds exactly if `-d - 1 < 0` does not.
        let opposite = sum(-1, &[-1], std::slice::from_ref(difference))?;
        return Some(not(&Term::verbatim(Operator::IsNegative, vec![opposite], Some(LOGICAL))));
    }
    Some(Term::verbatim(Operator::IsNegative, vec![difference.clone()], Some(LOGICAL)))
}

/// Returns the normal form of `difference == 0`.
pub(super) fn is_zero(difference: &Term) -> Option<Term> {
    if let Some(value) = value(difference) {
        return Some(Term::logical(value == 0));
    }
    let sign = if starts_with_minus(difference) { -1 } else { 1 };
    let difference = sum(0, &[sign], std::slice::from_ref(difference))?;
    Some(Term::verbatim(Operator::IsZero, vec![difference], Some(LOGICAL)))
}
