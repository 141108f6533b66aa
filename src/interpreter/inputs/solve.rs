//! Adjusts the integer inputs until they satisfy the constraints.
//!
//! This is relaxation: each violated constraint moves one of its inputs just far enough. A solver would find some
//! solution, but the runs need the one that is nearest to the usual values, which are small and differ from each other.

use camfort_source::limits::Threshold;
use rustc_hash::FxHashSet;

use super::{InputId, InputKind, Inputs};
use crate::forms::{Constraint, Terms};

/// The number of passes over the constraints with one order of preference among their inputs.
const PASSES_PER_ORDER: usize = 12;
/// The number of such orders that are tried.
const ORDERS: usize = 4;
/// The largest move of a size. A larger one comes from a subscript that is computed from unrelated reals.
const MAX_MOVE: Threshold<i64> = 5000;

impl Inputs {
    /// Returns the constraint that a sum of terms must be larger than it is now, by `shortfall`.
    pub(crate) fn increase(&self, terms: &[(InputId, i64)], shortfall: i64, is_general: bool) -> Constraint {
        let is_free = |&(input, _): &(InputId, i64)| self.true_value(input).is_none() || self.is_size(input);
        let terms = Terms::from_iter(terms.iter().copied().filter(is_free));
        Constraint { least: self.sum(&terms).saturating_add(shortfall), terms, is_general, is_required: true }
    }

    fn sum(&self, terms: &[(InputId, i64)]) -> i64 {
        let products = terms.iter().map(|&(input, coefficient)| coefficient.saturating_mul(self.value(input)));
        products.fold(0, i64::saturating_add)
    }

    pub(crate) fn add_constraint(&mut self, constraint: Constraint) {
        let is_alike = |known: &&mut Constraint| {
            (&known.terms, known.is_general, known.is_required)
                == (&constraint.terms, constraint.is_general, constraint.is_required)
        };
        match self.constraints.iter_mut().find(is_alike) {
            _ if constraint.terms.is_empty() => return,
            Some(known) if known.least >= constraint.least => return,
            Some(known) => known.least = constraint.least,
            None => self.constraints.push(constraint),
        }
        self.is_outdated = true;
    }

    /// Sets all inputs to their usual values, and adjusts them. Returns whether the constraints hold in the end.
    pub(super) fn solve(&mut self, with_preferences: bool) -> bool {
        let tied_bounds = self.bounds_tied_to_sizes();
        for id in self.table.indices() {
            // An array that a loop fills up to `n` most likely ends there, so its bound grows from nothing.
            let is_tight = self.scenario.has_tight_bounds && matches!(self.table[id].kind, InputKind::UpperBound(_));
            let grows = tied_bounds.contains(&id) && (is_tight || !self.scenario.is_pinned(id));
            self.table[id].value = if grows {
                1
            } else if is_tight {
                2
            } else {
                self.usual_value(id)
            };
        }
        if !self.relax(with_preferences) {
            return false;
        }

        // The constraints may have moved a bound from its usual value already, so it moves on from there.
        let varied_bounds = Vec::from_iter(self.table.indices().filter(|&id| self.is_bound(id) && self.is_varied(id)));
        for &id in &varied_bounds {
            self.table[id].value += if self.table[id].kind == InputKind::LowerBound { -1 } else { 1 };
        }
        varied_bounds.is_empty() || self.relax(with_preferences)
    }

    /// Moves inputs until the constraints hold. Returns whether they do.
    fn relax(&mut self, with_preferences: bool) -> bool {
        for pass in 0..ORDERS * PASSES_PER_ORDER {
            let mut is_satisfied = true;
            for index in 0..self.constraints.len() {
                let constraint = &self.constraints[index];
                let shortfall = constraint.least.saturating_sub(self.sum(&constraint.terms));
                // A preference, such as two iterations of a loop, yields to a value that the scenario has chosen.
                let is_overruled = || constraint.terms.iter().any(|&(input, _)| self.scenario.is_pinned(input));
                if shortfall <= 0 || !constraint.is_required && (!with_preferences || is_overruled()) {
                    continue;
                }
                let Some((input, value)) = self.best_move(constraint, shortfall, pass / PASSES_PER_ORDER) else {
                    return false;
                };
                self.table[input].value = value;
                is_satisfied = false;
            }
            if is_satisfied {
                return true;
            }
        }
        false
    }

    /// Returns the input to move, and its new value. `rotation` changes the order of preference, to escape a cycle.
    fn best_move(&self, constraint: &Constraint, shortfall: i64, rotation: usize) -> Option<(InputId, i64)> {
        let count = constraint.terms.len();
        let moves = (0..count).filter_map(|position| {
            let (input, coefficient) = constraint.terms[(position + count * ORDERS - rotation) % count];
            let distance = i64::try_from(shortfall.unsigned_abs().div_ceil(coefficient.unsigned_abs())).ok()?;
            let value = self.value(input).checked_add(distance * coefficient.signum())?;
            let is_allowed = match self.true_value(input) {
                // A named constant may only shrink.
                Some(limit) => value <= limit,
                None => distance <= MAX_MOVE || !self.is_size(input),
            };
            is_allowed.then_some((input, value))
        });

        // In order of importance: the value stays plausible, the input is not pinned, and it is an invented bound.
        moves.min_by_key(|&(input, value)| {
            (!self.is_plausible(input, value), self.scenario.is_pinned(input), !self.is_bound(input))
        })
    }

    /// Returns the invented upper bounds that constraints connect with an integer variable, directly or through others.
    fn bounds_tied_to_sizes(&self) -> FxHashSet<InputId> {
        let mut tied = FxHashSet::default();
        loop {
            let count = tied.len();
            for Constraint { terms, .. } in &self.constraints {
                if terms.iter().any(|&(input, _)| self.table[input].kind == InputKind::Integer || tied.contains(&input))
                {
                    let grows = |&&(input, coefficient): &&(InputId, i64)| {
                        coefficient > 0 && matches!(self.table[input].kind, InputKind::UpperBound(_))
                    };
                    tied.extend(terms.iter().filter(grows).map(|&(input, _)| input));
                }
            }
            if tied.len() == count {
                return tied;
            }
        }
    }
}
