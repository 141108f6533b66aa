//! A limit on the work of a search. Minimal covers and differences of unions are hard problems in the worst case. The
//! budget counts elementary steps and not time, so results are the same on every machine.

use camfort_source::limits;

/// The error of a search that used up its step budget.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[error("the computation exceeds its limit on steps")]
pub struct BudgetExhausted;

/// The number of elementary steps that remain. One step is roughly one comparison of two schemes (products of sets).
#[derive(Clone, Debug)]
pub struct Budget {
    steps: u64,
    remaining: u64,
}

impl Budget {
    pub fn new(steps: u64) -> Self {
        Budget { steps, remaining: steps }
    }

    /// Subtracts steps from the budget. If too few remain, empties it and returns an error.
    pub fn spend(&mut self, steps: usize) -> Result<(), BudgetExhausted> {
        match self.remaining.checked_sub(steps as u64) {
            Some(rest) => {
                self.remaining = rest;
                Ok(())
            }
            None => {
                limits::report!(self.steps);
                self.remaining = 0;
                Err(BudgetExhausted)
            }
        }
    }
}
