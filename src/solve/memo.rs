//! A cache of solver answers about the difference of two sets of offsets.

use std::collections::HashMap;
use std::sync::{Mutex, PoisonError};

use camfort_math::region::{IntegerSet, Unf, coalesce};

use super::{Answer, Solver};

/// A cache of solver answers about set differences, shared by all threads. Sets are normalised (coalesced) before they
/// are used as keys, so the order of reads and terms does not matter.
#[derive(Debug, Default)]
pub struct Memo {
    decided: Mutex<HashMap<Query, Answer>>,
}

/// A pair of sets, which stands for the question whether the first set has elements outside the second.
type Query = (Unf<IntegerSet>, Unf<IntegerSet>);

impl Memo {
    /// Returns the number of queries that were not found in the cache and were passed to the solver.
    #[cfg(test)]
    pub fn queries(&self) -> usize {
        self.lock().len()
    }

    /// Wraps a solver so that it is called only for queries that are not cached.
    pub fn before<S: Solver>(&self, solver: S) -> CachingSolver<'_, S> {
        CachingSolver { memo: self, solver }
    }

    /// Locks the cache. Poisoning is ignored, because a panicking thread leaves only complete entries.
    fn lock(&self) -> std::sync::MutexGuard<'_, HashMap<Query, Answer>> {
        self.decided.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// A solver with a cache.
#[derive(Debug)]
pub struct CachingSolver<'m, S> {
    memo: &'m Memo,
    solver: S,
}

impl<S: Solver> Solver for CachingSolver<'_, S> {
    fn difference(&mut self, left: &Unf<IntegerSet>, right: &Unf<IntegerSet>) -> Answer {
        let query = (coalesce(left.clone()), coalesce(right.clone()));
        if let Some(answer) = self.memo.lock().get(&query) {
            return answer.clone();
        }
        // Solve without the lock, so that other threads can continue. Duplicate queries get the same answer.
        let answer = self.solver.difference(&query.0, &query.1);
        self.memo.lock().insert(query, answer.clone());
        answer
    }
}
