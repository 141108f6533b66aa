//! Finite-difference operators and their exact weights (docs/reference/operators.md).
//!
//! - [`Weights`]: a rational number for each of some offsets on a grid of unit spacing;
//! - [`Operator`]: the value or a derivative at a position in one dimension;
//! - [`OperatorSum`]: a sum of tensor products of operators, each with a factor.
//!
//! [`Operator::weights`] leads from a name to the weights, and [`OperatorSum::from_weights`] back. All arithmetic is
//! checked, and a function returns `None` if a number gets too large.

mod difference;
mod naming;
mod polynomial;
mod rational;
mod sum;
#[cfg(test)]
mod tests;
mod weights;

pub use difference::{MAX_POINTS, Operator, OperatorError};
pub use polynomial::{Monomial, Polynomial, Variable};
pub use rational::{CheckedArithmetic, Rational, decimal_text, number_text, simple_rational};
pub use sum::{Mismatch, OperatorSum, PartialSums, Term, WeightGroup};
pub use weights::{Point, Weights};
