//! Finite-difference operators and their exact weights (docs/reference/operators.md).
//!
//! - [`Weights`]: a rational number for each of some offsets on a grid of unit spacing;
//! - [`Operator`]: the value or a derivative at a position in one dimension;
//! - [`OperatorSum`]: a sum of tensor products of operators, each with a number and [`NamedFactors`];
//! - [`PartialSums`]: the comparison of such a sum with the weights of a statement.
//!
//! [`Operator::weights`] leads from a name to the weights, and [`OperatorSum::from_weights`] back. All arithmetic is
//! checked, and a function returns `None` if a number gets too large.

mod difference;
mod factors;
mod grid;
mod matching;
mod naming;
mod order;
mod polynomial;
mod rational;
mod rounding;
mod sum;
#[cfg(test)]
mod tests;
mod weights;

pub use difference::{MAX_POINTS, Operator, OperatorError};
pub use factors::NamedFactors;
pub use grid::{Grid, GridKind, TRIAL_COUNT, TrialGrid};
pub use matching::{Mismatch, PartialSums, WeightGroup};
pub use naming::Vocabulary;
pub use polynomial::{Monomial, Polynomial, Variable};
pub use rational::{
    CheckedArithmetic, Rational, as_float, decimal_text, last_place, number_text, rounded_fraction, simple_rational,
};
pub use rounding::{LiteralEffect, Rounding};
pub use sum::{MAX_TERMS, OperatorSum, Term};
pub use weights::{Point, Weights};
