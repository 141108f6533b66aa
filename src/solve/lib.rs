//! Decides whether two unions of index schemes are equal, and finds a witness if they are not.
//! It also decides whether conditions on integers can be satisfied.
//!
//! This is the only crate that links to Z3. It uses `camfort-math` and the `limits` macros, and knows nothing about
//! Fortran. Debian's libz3 is older than the Rust bindings expect, so the code uses Z3 only to build terms and to read
//! numbers from models.
//!
//! There are two independent procedures. [`Z3`] searches for a model of a quantifier-free linear formula with one
//! integer per dimension (paper, section 6.2.1). [`Native`] subtracts boxes, which are products of one integer set per
//! dimension. They must agree wherever both answer within their limits: the tests compare both with brute force, and
//! [`DecisionProcedure::Both`] compares them with each other. [`AnswerCache`] caches the answers, because a code base
//! has few distinct queries.
//!
//! Entry point: [`compare`], or [`Solver::difference`] for one direction. Results: [`Comparison`], [`Answer`].
//! [`conditions`] decides the satisfiability of conditions over symbolic integers.

mod both;
pub mod conditions;
mod memo;
mod native;
mod solver;
#[cfg(test)]
mod tests;
mod z3;

use camfort_math::region::{IntegerSet, UnionNormalForm};

pub use self::z3::Z3;
pub use memo::{AnswerCache, CachingSolver};
pub use native::Native;
pub use solver::{Answer, Comparison, Solver, compare};

/// The choice of decision procedure.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub enum DecisionProcedure {
    #[default]
    Z3,
    Native,
    /// Runs Z3 and the native procedure. The answer is unknown if they disagree or if either gives up.
    Both,
}

/// Runs the chosen procedure with its default work limit.
impl Solver for DecisionProcedure {
    fn difference(&mut self, left: &UnionNormalForm<IntegerSet>, right: &UnionNormalForm<IntegerSet>) -> Answer {
        let z3_answer = || Z3::default().difference(left, right);
        let native_answer = || Native::default().difference(left, right);
        match self {
            DecisionProcedure::Z3 => z3_answer(),
            DecisionProcedure::Native => native_answer(),
            DecisionProcedure::Both => both::agreed_answer(z3_answer(), native_answer()),
        }
    }
}
