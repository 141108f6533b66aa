//! Constant folding: evaluates intrinsic operations and functions on integers, and compares strings. All arithmetic is
//! checked: overflow and division by zero give `None`.

use serde::{Deserialize, Serialize};
use std::cmp::Ordering;

use crate::BinaryOperator;

/// The binary operations of arithmetic.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "each is named after its operator")]
pub enum ArithmeticOperation {
    Add,
    Subtract,
    Multiply,
    Divide,
    Power,
}

impl ArithmeticOperation {
    /// Returns the operation of `+`, `-`, `*`, `/` or `**`, and `None` for any other operator.
    pub fn from_operator(operator: BinaryOperator) -> Option<Self> {
        match operator {
            BinaryOperator::Add => Some(ArithmeticOperation::Add),
            BinaryOperator::Subtract => Some(ArithmeticOperation::Subtract),
            BinaryOperator::Multiply => Some(ArithmeticOperation::Multiply),
            BinaryOperator::Divide => Some(ArithmeticOperation::Divide),
            BinaryOperator::Power => Some(ArithmeticOperation::Power),
            _ => None,
        }
    }

    /// Returns the result of the operation on integers; a quotient is truncated toward zero.
    pub fn apply(self, left: i64, right: i64) -> Option<i64> {
        match self {
            ArithmeticOperation::Add => left.checked_add(right),
            ArithmeticOperation::Subtract => left.checked_sub(right),
            ArithmeticOperation::Multiply => left.checked_mul(right),
            ArithmeticOperation::Divide => left.checked_div(right),
            ArithmeticOperation::Power => power(left, right),
        }
    }
}

/// Computes an integer power. A negative exponent gives the truncated reciprocal.
fn power(base: i64, exponent: i64) -> Option<i64> {
    match (base, exponent) {
        (1, _) => Some(1),
        (-1, _) => Some(if exponent % 2 == 0 { 1 } else { -1 }),
        (0, ..0) => None,
        (_, ..0) => Some(0),
        (0, _) => Some(i64::from(exponent == 0)),
        _ => base.checked_pow(u32::try_from(exponent).ok()?),
    }
}

/// Compares two strings, padding the shorter one with blanks (Fortran 2023, 10.1.5.5.1).
pub fn compare_strings(left: &[u8], right: &[u8]) -> Ordering {
    let byte_at = |text: &[u8], position: usize| text.get(position).copied().unwrap_or(b' ');
    let mut orderings =
        (0..left.len().max(right.len())).map(|position| byte_at(left, position).cmp(&byte_at(right, position)));
    orderings.find(|ordering| ordering.is_ne()).unwrap_or(Ordering::Equal)
}

/// The rule for evaluating an intrinsic function on integers.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Evaluation {
    /// The largest argument: MAX.
    Maximum,
    /// The smallest argument: MIN.
    Minimum,
    /// ABS.
    Magnitude,
    /// A conversion to integer, which leaves an integer unchanged: INT, NINT, CEILING, FLOOR.
    Integer,
    /// The remainder of a division that truncates: MOD.
    Remainder,
    /// The remainder of a division that rounds down: MODULO.
    Modulo,
    /// SIGN.
    Sign,
    /// DIM.
    PositiveDifference,
    /// IAND.
    And,
    /// IOR.
    Or,
    /// IEOR.
    ExclusiveOr,
    /// A [function of bits](super::bit_function) whose result depends on the kind, such as ISHFT.
    Bits,
    /// SELECTED_INT_KIND, assuming that a kind is a number of bytes, as in the common compilers.
    IntegerKind,
    /// SELECTED_REAL_KIND, assuming that a kind is a number of bytes, as in the common compilers.
    RealKind,
    /// One of two values, selected by a mask: MERGE.
    Choice,
    /// The largest element of an array: MAXVAL.
    LargestElement,
    /// The smallest element of an array: MINVAL.
    SmallestElement,
    /// SUM.
    Sum,
    /// PRODUCT.
    Product,
    /// KIND.
    Kind,
    /// LEN.
    Length,
    /// SIZE.
    Extent,
    /// LBOUND.
    LowerBound,
    /// UBOUND.
    UpperBound,
}

impl Evaluation {
    /// Evaluates an elemental or kind function on integers. Returns `None` for any other function, for
    /// [`Evaluation::Bits`], and on overflow.
    pub fn evaluate_scalars(self, values: &[i64]) -> Option<i64> {
        match (self, values) {
            (Evaluation::Maximum, operands) => operands.iter().copied().max(),
            (Evaluation::Minimum, operands) => operands.iter().copied().min(),
            (Evaluation::Magnitude, &[value]) => value.checked_abs(),
            // The kind of the result does not affect the value.
            (Evaluation::Integer, &[value, ..]) => Some(value),
            (Evaluation::Remainder, &[value, modulus]) => value.checked_rem(modulus),
            (Evaluation::Modulo, &[value, modulus]) => {
                let remainder = value.checked_rem(modulus)?;
                let has_opposite_sign = remainder != 0 && (remainder < 0) != (modulus < 0);
                if has_opposite_sign { remainder.checked_add(modulus) } else { Some(remainder) }
            }
            (Evaluation::Sign, &[value, sign]) => {
                let magnitude = value.checked_abs()?;
                Some(if sign < 0 { -magnitude } else { magnitude })
            }
            (Evaluation::PositiveDifference, &[left, right]) => Some(left.checked_sub(right)?.max(0)),
            (Evaluation::And, &[left, right]) => Some(left & right),
            (Evaluation::Or, &[left, right]) => Some(left | right),
            (Evaluation::ExclusiveOr, &[left, right]) => Some(left ^ right),
            (Evaluation::IntegerKind, &[range]) => Some(match range {
                ..=2 => 1,
                3..=4 => 2,
                5..=9 => 4,
                10..=18 => 8,
                19..=38 => 16,
                _ => -1,
            }),
            (Evaluation::RealKind, &[precision, ..]) => Some(match (precision, values.get(1).copied().unwrap_or(0)) {
                (..=6, ..=37) => 4,
                (..=15, ..=307) => 8,
                (..=33, ..=4931) => 16,
                (_, ..=4931) => -1,
                (..=33, _) => -2,
                _ => -3,
            }),
            _ => None,
        }
    }

    /// Evaluates a reduction such as SUM over the elements of an array. Returns `None` for any other function, or on
    /// overflow.
    pub fn evaluate_reduction(self, elements: &[i64]) -> Option<i64> {
        let mut elements = elements.iter().copied();
        match self {
            Evaluation::LargestElement => elements.max(),
            Evaluation::SmallestElement => elements.min(),
            Evaluation::Sum => elements.try_fold(0, i64::checked_add),
            Evaluation::Product => elements.try_fold(1, i64::checked_mul),
            _ => None,
        }
    }

    /// Returns whether the function reduces an array to a scalar, as SUM does.
    pub fn is_reduction(self) -> bool {
        matches!(self, Evaluation::LargestElement | Evaluation::SmallestElement | Evaluation::Sum | Evaluation::Product)
    }
}
