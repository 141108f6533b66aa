//! A limit on the work of a search or an expansion. Minimal covers, differences of unions and products of sums take
//! exponential time in the worst case. A budget counts steps and not time, so results are the same on every machine.

use camfort_source::limits;

/// The error of a search that used up its step budget.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[error("the computation exceeds its limit on steps")]
pub struct BudgetExhausted;

/// The number of elementary steps that remain. One step is roughly one comparison of two schemes (products of sets), or
/// one operation on two weights.
#[derive(Clone, Debug)]
pub struct Budget {
    steps: u64,
    /// `None` once a request was refused.
    remaining: Option<u64>,
}

impl Budget {
    pub fn new(steps: u64) -> Self {
        Budget { steps, remaining: Some(steps) }
    }

    /// Subtracts steps from the budget.
    ///
    /// # Errors
    ///
    /// If too few steps remain. All later requests then fail too.
    pub fn spend(&mut self, steps: usize) -> Result<(), BudgetExhausted> {
        self.remaining = self.remaining.ok_or(BudgetExhausted)?.checked_sub(steps as u64);
        if limits::reached!(self.steps, self.is_exhausted()) { Err(BudgetExhausted) } else { Ok(()) }
    }

    /// Returns the number of steps that remain, or `None` once a request was refused.
    pub fn remaining(&self) -> Option<u64> {
        self.remaining
    }

    /// Returns whether a request was refused, so that the search is incomplete.
    pub fn is_exhausted(&self) -> bool {
        self.remaining.is_none()
    }

    /// Raises the number of remaining steps to at least `steps`. Tasks that share a budget call this first, so that one
    /// costly task does not make the ordinary ones after it fail.
    pub fn ensure(&mut self, steps: u64) {
        self.remaining = self.remaining.max(Some(steps));
    }
}
