//! A cache of solver answers about the difference of two sets of offsets.

use std::sync::{Mutex, PoisonError};

use camfort_math::region::{IntegerSet, UnionNormalForm, coalesce};
use rustc_hash::FxHashMap;

use super::{Answer, Solver};

/// A cache of solver answers about set differences, shared by all threads. Sets are normalised (coalesced) before they
/// are used as keys, so the order of reads and terms does not matter.
#[derive(Debug, Default)]
pub struct AnswerCache {
    answers: Mutex<FxHashMap<Query, Answer>>,
}

/// A pair of sets, which stands for the question whether the first set has elements outside the second.
type Query = (UnionNormalForm<IntegerSet>, UnionNormalForm<IntegerSet>);

impl AnswerCache {
    /// Wraps a solver so that it is called only for queries that are not cached.
    pub fn wrap<S: Solver>(&self, solver: S) -> CachingSolver<'_, S> {
        CachingSolver { cache: self, solver }
    }

    fn get_or_solve(&self, query: Query, solve: impl FnOnce(&Query) -> Answer) -> Answer {
        // A panicking thread leaves only complete entries.
        let lock = || self.answers.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(answer) = lock().get(&query) {
            return answer.clone();
        }
        // Solve without the lock, so that other threads can continue. Duplicate queries get the same answer.
        let answer = solve(&query);
        lock().insert(query, answer.clone());
        answer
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
        // Most queries recur in exactly the same form, and then need no normalisation.
        self.cache.get_or_solve((left.clone(), right.clone()), |(left, right)| {
            let query = (coalesce(left.clone()), coalesce(right.clone()));
            self.cache.get_or_solve(query, |(left, right)| self.solver.difference(left, right))
        })
    }
}
