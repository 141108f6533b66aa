//! The native decision procedure for sets of offsets. Each set is a union of *boxes*: products of one integer set per
//! dimension. To compute `left - right`, it subtracts the boxes of `right` from each box of `left`.

use camfort_math::region::{Component, IntegerSet, UnionNormalForm};
use camfort_math::{Budget, BudgetExhausted};

use super::solver::{Answer, Solver, ranks_differ, towards_zero};

/// A solver that subtracts boxes (products of one integer set per dimension), with a step limit.
#[derive(Clone, Debug)]
pub struct Native {
    max_steps: u64,
}

impl Native {
    /// Creates a solver that gives up after `steps` comparisons of two boxes.
    pub fn new(steps: u64) -> Self {
        Native { max_steps: steps }
    }

    /// Returns a solver whose queries all draw on one budget. Its witnesses are not simplified.
    pub fn within(budget: &mut Budget) -> impl Solver {
        SharedBudget(budget)
    }
}

impl Default for Native {
    /// Creates a solver whose step limit is enough for any hand-written specification. Reaching the limit takes less
    /// than a second.
    fn default() -> Self {
        Native::new(2_000_000)
    }
}

impl Solver for Native {
    fn difference(&mut self, left: &UnionNormalForm<IntegerSet>, right: &UnionNormalForm<IntegerSet>) -> Answer {
        match SharedBudget(&mut Budget::new(self.max_steps)).difference(left, right) {
            Answer::Witness(witness) => Answer::Witness(towards_zero(witness, left, right)),
            answer => answer,
        }
    }
}

struct SharedBudget<'b>(&'b mut Budget);

impl Solver for SharedBudget<'_> {
    fn difference(&mut self, left: &UnionNormalForm<IntegerSet>, right: &UnionNormalForm<IntegerSet>) -> Answer {
        if left.rank() != right.rank() {
            return ranks_differ();
        }
        match left.find_uncovered(right, self.0) {
            Ok(None) => Answer::Empty,
            Ok(Some(uncovered_scheme)) => {
                let sets = uncovered_scheme.components.iter().map(Component::constraint);
                Answer::Witness(sets.map(|set| set.map_or(0, IntegerSet::nearest_to_zero)).collect())
            }
            Err(BudgetExhausted) => {
                Answer::Unknown("the sets of offsets are too irregular for the native solver".to_owned())
            }
        }
    }
}
