//! The set of linear inequalities (*rows*) used during variable elimination. Rows are stored sparsely, because each has
//! few variables and they are combined repeatedly.

use std::hash::{Hash, Hasher};

use rustc_hash::FxHasher;

use super::linear::{Row, Variable};

/// A set of inequalities of the form `row >= 0`, each with a hash of its variable terms. Among inequalities that differ
/// only in their constant, only the strictest is stored.
#[derive(Default)]
pub(super) struct Inequalities {
    hashes: Vec<u64>,
    sums: Vec<Row>,
}

impl Inequalities {
    /// Adds the inequality `sum >= 0`. Returns `None` if the inequality is unsatisfiable.
    pub(super) fn add(&mut self, sum: Row) -> Option<()> {
        // If the divisor overflows, leaving the row undivided is also correct.
        let divisor = sum.divisor().unwrap_or(1);
        if divisor == 0 {
            return (sum.constant_term() >= 0).then_some(());
        }
        let sum = sum.divided(divisor);
        let mut hasher = FxHasher::default();
        sum.terms().for_each(|term| term.hash(&mut hasher));
        let hash = hasher.finish();
        let known = self.hashes.iter().enumerate().filter(|(_, known)| **known == hash).map(|(at, _)| at);
        match known.into_iter().find(|&at| self.sums[at].has_same_terms(&sum)) {
            Some(at) if self.sums[at].constant_term() > sum.constant_term() => self.sums[at] = sum,
            Some(_) => {}
            None => {
                self.hashes.push(hash);
                self.sums.push(sum);
            }
        }
        Some(())
    }

    /// Returns the number of inequalities.
    pub(super) fn len(&self) -> usize {
        self.sums.len()
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &Row> {
        self.sums.iter()
    }

    /// Removes and returns the inequalities in which a variable occurs.
    pub(super) fn take(&mut self, variable: Variable) -> Vec<Row> {
        let mut kept = 0;
        for at in 0..self.sums.len() {
            if self.sums[at].coefficient(&variable) != 0 {
                continue;
            }
            self.sums.swap(kept, at);
            self.hashes.swap(kept, at);
            kept += 1;
        }
        self.hashes.truncate(kept);
        self.sums.split_off(kept)
    }

    /// Returns the variable whose elimination creates the fewest new inequalities. `counts` is scratch space with one
    /// entry per variable.
    pub(super) fn cheapest(&self, counts: &mut [(usize, usize)]) -> Option<Variable> {
        counts.iter_mut().for_each(|count| *count = (0, 0));
        for (&variable, factor) in self.sums.iter().flat_map(Row::terms) {
            let count = &mut counts[variable as usize];
            if factor > 0 {
                count.0 += 1;
            } else {
                count.1 += 1;
            }
        }
        let met = counts.iter().enumerate().filter(|(_, count)| **count != (0, 0));
        met.min_by_key(|(_, (lower, upper))| lower * upper).map(|(variable, _)| variable as Variable)
    }
}
