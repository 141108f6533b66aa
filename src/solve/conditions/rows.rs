//! The set of linear inequalities (*rows*) used during variable elimination. Rows are stored sparsely, because each has
//! few variables and they are combined repeatedly.

use std::hash::{Hash, Hasher};

use rustc_hash::FxHasher;

use super::linear::{Row, Variable};

/// A set of inequalities of the form `row >= 0`. Among inequalities that differ only in their constant, only the
/// strictest is stored.
pub(super) struct Inequalities {
    rows: Vec<Row>,
    /// The signature of each row.
    signatures: Vec<Signature>,
    /// For each variable, the number of rows in which its coefficient is positive, and the number in which it is
    /// negative.
    sign_counts: Vec<(u32, u32)>,
}

/// A digest of the variable terms of a row. It saves reading most rows in a search.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Signature {
    hash: u64,
    /// The [`variable_bit`] of each variable.
    variables: u64,
}

/// Maps a variable to one of 64 bits.
fn variable_bit(variable: Variable) -> u64 {
    1 << (variable % 64)
}

impl Inequalities {
    pub(super) fn new(variable_count: usize) -> Self {
        Inequalities { rows: Vec::new(), signatures: Vec::new(), sign_counts: vec![(0, 0); variable_count] }
    }

    /// Adds the inequality `sum >= 0`. Returns `None` if the inequality is unsatisfiable.
    pub(super) fn add(&mut self, sum: Row) -> Option<()> {
        // If the divisor overflows, leaving the row undivided is also correct.
        let divisor = sum.coefficient_gcd().unwrap_or(1);
        if divisor == 0 {
            return (sum.constant_term() >= 0).then_some(());
        }
        let sum = sum.divided_by(divisor);
        let mut hasher = FxHasher::default();
        sum.terms().for_each(|term| term.hash(&mut hasher));
        let variables = sum.atoms().fold(0, |bits, &variable| bits | variable_bit(variable));
        let signature = Signature { hash: hasher.finish(), variables };
        let mut rows = self.signatures.iter().zip(&self.rows);
        match rows.position(|(stored_signature, row)| *stored_signature == signature && row.has_same_terms(&sum)) {
            Some(index) if self.rows[index].constant_term() > sum.constant_term() => self.rows[index] = sum,
            Some(_) => {}
            None => {
                sum.terms().for_each(|term| *self.sign_count_mut(term) += 1);
                self.signatures.push(signature);
                self.rows.push(sum);
            }
        }
        Some(())
    }

    /// Returns the number of rows in which a variable has a coefficient of the same sign as `factor`.
    fn sign_count_mut(&mut self, (&variable, factor): (&Variable, i64)) -> &mut u32 {
        let (positive, negative) = &mut self.sign_counts[variable as usize];
        if factor > 0 { positive } else { negative }
    }

    pub(super) fn len(&self) -> usize {
        self.rows.len()
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &Row> {
        self.rows.iter()
    }

    /// Removes and returns the inequalities in which a variable occurs.
    pub(super) fn take_containing(&mut self, variable: Variable) -> Vec<Row> {
        let mut kept_count = 0;
        for index in 0..self.rows.len() {
            if self.signatures[index].variables & variable_bit(variable) != 0
                && self.rows[index].coefficient(&variable) != 0
            {
                continue;
            }
            self.rows.swap(kept_count, index);
            self.signatures.swap(kept_count, index);
            kept_count += 1;
        }
        self.signatures.truncate(kept_count);
        let removed_rows = self.rows.split_off(kept_count);
        removed_rows.iter().flat_map(Row::terms).for_each(|term| *self.sign_count_mut(term) -= 1);
        removed_rows
    }

    /// Returns the variable whose elimination creates the fewest new inequalities.
    pub(super) fn cheapest_variable(&self) -> Option<Variable> {
        let occurring_variables = self.sign_counts.iter().enumerate().filter(|(_, count)| **count != (0, 0));
        occurring_variables
            .min_by_key(|&(_, &(lower, upper))| u64::from(lower) * u64::from(upper))
            .map(|(variable, _)| variable as Variable)
    }
}
