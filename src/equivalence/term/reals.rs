//! The rules for reals of 4 and 8 bytes, which mostly fold constants.
//!
//! As in the runs, a default real is the same type as `real(4)`. But many models are compiled with an option that
//! gives it 8 bytes. So a constant of 4 bytes keeps all the digits of its literal, and is folded only if the result is
//! exact in either kind.

use std::f64::consts::{FRAC_PI_4, PI};

use camfort_semantics::names::{ExpressionType, TypeCategory, TypeKind};
use camfort_syntax::BinaryOperator::{self, *};

use super::{Operator, Term};

fn value(term: &Term) -> Option<f64> {
    if let Operator::Real(bits) = *term.operator() { Some(f64::from_bits(bits)) } else { None }
}

/// Returns whether a number has the same value with 4 bytes, as 0.5 has and 0.1 has not.
fn is_exact(value: f64) -> bool {
    f64::from(value as f32) == value
}

/// Returns whether the reciprocal of a number is exact.
fn is_power_of_two(value: f64) -> bool {
    value.is_normal() && value.to_bits().trailing_zeros() >= f64::MANTISSA_DIGITS - 1
}

/// Returns the constant that an operation on some `operands` has given, unless its bits could depend on the compiler.
fn folded(result: f64, operands: &[f64], type_: ExpressionType) -> Option<Term> {
    let is_certain = match type_.kind {
        TypeKind::Bytes(8) => result.is_normal() || result == 0.0,
        TypeKind::Bytes(4) => {
            ((result as f32).is_normal() || result == 0.0) && is_exact(result) && operands.iter().copied().all(is_exact)
        }
        _ => false,
    };
    is_certain.then(|| Term::leaf(Operator::Real(result.to_bits()), Some(type_)))
}

/// Rewrites an operation on pure operands.
pub(super) fn binary(operator: BinaryOperator, left: &Term, right: &Term) -> Option<Term> {
    let type_ = left.type_().filter(|type_| type_.category == TypeCategory::Real)?;
    match (operator, value(left), value(right)) {
        // Higher powers can be multiplied out in several orders.
        (Multiply, None, None) if left == right => return Term::binary(Power, left, &Term::integer(2)),
        (Power, Some(_), _) if *right == Term::integer(2) => return Term::binary(Multiply, left, left),
        (Divide, None, Some(divisor)) if is_power_of_two(divisor) => {
            return Term::binary(Multiply, left, &folded(1.0 / divisor, &[divisor], right.type_()?)?);
        }
        _ => {}
    }

    let operands @ [left, right] = [value(left)?, value(right)?];
    let is_comparable = type_.kind == TypeKind::Bytes(8) || is_exact(left) && is_exact(right);
    match operator {
        Add => folded(left + right, &operands, type_),
        Subtract => folded(left - right, &operands, type_),
        Multiply => folded(left * right, &operands, type_),
        Divide => folded(left / right, &operands, type_),
        Less if is_comparable => Some(Term::logical(left < right)),
        LessEqual if is_comparable => Some(Term::logical(left <= right)),
        Equal if is_comparable => Some(Term::logical(left == right)),
        _ => None,
    }
}

pub(super) fn negate(operand: &Term) -> Option<Term> {
    Some(Term::leaf(Operator::Real((-value(operand)?).to_bits()), operand.type_()))
}

/// Converts a constant to a real of another type.
pub(super) fn convert(operand: &Term, type_: ExpressionType) -> Option<Term> {
    let number = match *operand.operator() {
        Operator::Integer(number) => f64::from(i32::try_from(number).ok()?),
        _ => value(operand).filter(|&number| is_exact(number))?,
    };
    folded(number, &[], type_)
}

/// Folds the functions that every library rounds correctly: two that IEEE 754 defines, and the usual formulas for π.
pub(super) fn function(name: &str, argument: &Term) -> Option<Term> {
    let number = value(argument)?;
    let result = match name {
        "abs" => number.abs(),
        "sqrt" => number.sqrt(),
        "acos" if number == -1.0 => PI,
        "atan" if number == 1.0 => FRAC_PI_4,
        _ => return None,
    };
    folded(result, &[number], argument.type_()?)
}
