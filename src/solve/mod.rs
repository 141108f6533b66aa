//! Deciding whether two unions of index schemes are the same set, and if not, showing a vector that is in one only.
//!
//! Two procedures that know nothing of each other: [`Z3`] asks the solver of that name for a model of a quantifier-free
//! linear formula over one integer per dimension (paper, section 6.2.1); [`Native`] cuts boxes. They must always agree;
//! the tests run both against brute force, and so does [`Both`]. [`Memo`] remembers decided pairs: a code base asks few
//! different ones.
//!
//! Entry point: [`compare`], or [`Solver::difference`] for one direction. Results: [`Comparison`], [`Answer`]. Whether
//! a condition over symbolic integers can hold, [`conditions`] says.

mod both;
pub mod conditions;
mod memo;
mod native;
mod solver;
#[cfg(test)]
mod tests;
mod z3;

pub use self::z3::Z3;
pub use both::Both;
pub use memo::{CachingSolver, Memo};
pub use native::Native;
pub use solver::{Answer, Comparison, Solver, compare};

/// Which procedure decides.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub enum DecisionProcedure {
    /// [`Z3`].
    #[default]
    Z3,
    /// [`Native`].
    Native,
    /// [`Both`].
    Both,
}

impl DecisionProcedure {
    /// The procedure, with its default limit. What it has of Z3 belongs to the thread that uses it.
    pub fn solver(self) -> Box<dyn Solver> {
        match self {
            DecisionProcedure::Z3 => Box::new(Z3::default()),
            DecisionProcedure::Native => Box::new(Native::default()),
            DecisionProcedure::Both => Box::new(Both::default()),
        }
    }
}
