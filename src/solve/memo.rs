//! A cache of solver answers about the difference of two sets of offsets.

use std::collections::HashMap;
use std::sync::{Mutex, PoisonError};

use camfort_math::region::{IntegerSet, UnionNormalForm, coalesce};

use super::{Answer, Solver};

/// A cache of solver answers about set differences, shared by all threads. Sets are normalised (coalesced) before they
/// are used as keys, so the order of reads and terms does not matter.
#[derive(Debug, Default)]
pub struct AnswerCache {
    answers: Mutex<HashMap<Query, Answer>>,
}

/// A pair of sets, which stands for the question whether the first set has elements outside the second.
type Query = (UnionNormalForm<IntegerSet>, UnionNormalForm<IntegerSet>);

impl AnswerCache {
    /// Returns the number of queries that were not found in the cache and were passed to the solver.
    #[cfg(test)]
    pub fn query_count(&self) -> usize {
        self.lock().len()
    }

    /// Wraps a solver so that it is called only for queries that are not cached.
    pub fn wrap<S: Solver>(&self, solver: S) -> CachingSolver<'_, S> {
        CachingSolver { cache: self, solver }
    }

    /// Locks the cache. Poisoning is ignored, because a panicking thread leaves only complete entries.
    fn lock(&self) -> std::sync::MutexGuard<'_, HashMap<Query, Answer>> {
        self.answers.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// A solver with a cache.
#[derive(Debug)]
pub struct CachingSolver<'m, S> {
    cache: &'m AnswerCache,
    solver: S,
}

impl<S: Solver> Solver for CachingSolver<'_, S> {
    fn difference(&mut self, left: &UnionNormalForm<IntegerSet>, right: &UnionNormalForm<IntegerSet>) -> Answer {
        let query = (coalesce(left.clone()), coalesce(right.clone()));
        if let Some(answer) = self.cache.lock().get(&query) {
            return answer.clone();
        }
        // Solve without the lock, so that other threads can continue. Duplicate queries get the same answer.
        let answer = self.solver.difference(&query.0, &query.1);
        self.cache.lock().insert(query, answer.clone());
        answer
    }
}
