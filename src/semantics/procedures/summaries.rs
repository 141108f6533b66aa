//! Computes procedure summaries that depend on the summaries of callees.

use std::cell::RefCell;
use std::hash::Hash;

use rustc_hash::FxHashMap;

/// The dependencies of a summary.
pub enum Dependencies<K, V> {
    /// The summary depends on the summaries of these keys and on the procedure's own statements.
    Keys(Vec<K>),
    /// The summary has no dependencies and has this value.
    None(V),
}

/// Lazily computed summaries of keys, which are usually procedures.
///
/// Each summary is computed once, after the summaries of all keys that it references, and is always cached. The keys of
/// a cycle get the conservative summary, and keys that reference them build on that. A summary therefore depends only
/// on the references, not on the order of requests. The search for strongly connected components (Tarjan 1972) is
/// iterative, so chains of any length work.
#[derive(Debug)]
pub struct Summaries<K, V> {
    cache: RefCell<FxHashMap<K, V>>,
}

impl<K, V> Default for Summaries<K, V> {
    fn default() -> Self {
        Summaries { cache: RefCell::default() }
    }
}

/// A key on the current search path.
struct PendingKey<K> {
    key: K,
    references: Vec<K>,
    /// The number of references visited so far.
    visited_count: usize,
    /// The key's index in the stack of unfinished keys.
    stack_index: usize,
    /// The lowest index that is reachable from the key (Tarjan's lowlink).
    lowlink: usize,
    /// Whether the key is in a dependency cycle.
    is_in_cycle: bool,
}

impl<K: Copy + Eq + Hash, V: Clone> Summaries<K, V> {
    /// Returns the summary of a key. `dependencies_of` returns all keys on which a summary may depend. `summarise`
    /// computes the summary from the key and those dependencies. It may request the summaries of the dependencies,
    /// which are already known by then.
    pub fn get(
        &self,
        key: K,
        fallback: &V,
        dependencies_of: impl Fn(K) -> Dependencies<K, V>,
        summarise: impl Fn(K, &[K]) -> V,
    ) -> V {
        if let Some(cached_summary) = self.cached(key) {
            return cached_summary;
        }
        let mut path: Vec<PendingKey<K>> = Vec::new();
        // The keys that may still be in a cycle with a key on the path, in the order of discovery.
        let mut stack: Vec<K> = Vec::new();
        let mut stack_positions: FxHashMap<K, usize> = FxHashMap::default();
        let mut next = Some(key);
        loop {
            if let Some(key) = next.take() {
                match dependencies_of(key) {
                    Dependencies::None(summary) => self.store(key, summary),
                    Dependencies::Keys(dependencies) => {
                        let (stack_index, lowlink) = (stack.len(), stack.len());
                        stack.push(key);
                        stack_positions.insert(key, stack_index);
                        path.push(PendingKey {
                            key,
                            references: dependencies,
                            visited_count: 0,
                            stack_index,
                            lowlink,
                            is_in_cycle: false,
                        });
                    }
                }
            }
            let Some(step) = path.last_mut() else { break };
            if let Some(&dependency) = step.references.get(step.visited_count) {
                step.visited_count += 1;
                match stack_positions.get(&dependency) {
                    Some(&stack_position) => {
                        step.is_in_cycle |= stack_position == step.stack_index;
                        step.lowlink = step.lowlink.min(stack_position);
                    }
                    None if self.cached(dependency).is_none() => next = Some(dependency),
                    None => {}
                }
                continue;
            }
            let Some(finished_step) = path.pop() else { break };
            if finished_step.lowlink < finished_step.stack_index {
                if let Some(parent) = path.last_mut() {
                    parent.lowlink = parent.lowlink.min(finished_step.lowlink);
                }
                continue;
            }
            // All keys that lead back to this key come after it.
            let cycle = stack.split_off(finished_step.stack_index);
            for &key in &cycle {
                stack_positions.remove(&key);
                self.store(key, fallback.clone());
            }
            if cycle.len() == 1 && !finished_step.is_in_cycle {
                let summary = summarise(finished_step.key, &finished_step.references);
                self.store(finished_step.key, summary);
            }
        }
        self.cached(key).unwrap_or_else(|| fallback.clone())
    }

    fn cached(&self, key: K) -> Option<V> {
        self.cache.borrow().get(&key).cloned()
    }

    fn store(&self, key: K, summary: V) {
        self.cache.borrow_mut().insert(key, summary);
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    /// Requests summaries for a graph. A key's summary is its number of paths to a leaf, or `None` in a cycle.
    fn path_counts(graph: &[Vec<usize>], requested_keys: &[usize]) -> (Vec<Option<u64>>, usize) {
        let summaries = Summaries::default();
        let computations = Cell::new(0);
        fn get(
            summaries: &Summaries<usize, Option<u64>>,
            graph: &[Vec<usize>],
            computations: &Cell<usize>,
            key: usize,
        ) -> Option<u64> {
            let dependencies_of = |key: usize| match graph[key].as_slice() {
                [] => Dependencies::None(Some(1)),
                successors => Dependencies::Keys(successors.to_vec()),
            };
            let summarise = |_, dependencies: &[usize]| {
                computations.set(computations.get() + 1);
                let summary_of = |&successor: &usize| get(summaries, graph, computations, successor);
                Some(dependencies.iter().filter_map(summary_of).fold(0, u64::saturating_add))
            };
            summaries.get(key, &None, dependencies_of, summarise)
        }
        for &key in requested_keys {
            let _ = get(&summaries, graph, &computations, key);
        }
        let path_counts = (0..graph.len()).map(|key| get(&summaries, graph, &computations, key)).collect();
        (path_counts, computations.get())
    }

    #[test]
    fn each_summary_is_made_once_however_long_the_chain() {
        let count = 100_000;
        let graph: Vec<Vec<usize>> = (0..count).map(|key| if key == 0 { vec![] } else { vec![key - 1; 2] }).collect();
        let (path_counts, computations) = path_counts(&graph, &[count - 1]);
        assert_eq!((path_counts[0], path_counts[3], path_counts[count - 1]), (Some(1), Some(8), Some(u64::MAX)));
        assert_eq!(computations, count - 1);
    }

    #[test]
    fn summaries_in_a_cycle_are_conservative_in_any_query_order() {
        // 1, 2, 3 and 4 form one component with two cycles. 5 references itself. 0 leads to both, and 6 is a leaf.
        let graph = vec![vec![1, 5, 6], vec![2], vec![3, 4], vec![1, 6], vec![2], vec![5], vec![]];
        let expected = vec![Some(1), None, None, None, None, None, Some(1)];
        for first in 0..graph.len() {
            for second in 0..graph.len() {
                assert_eq!(path_counts(&graph, &[first, second]).0, expected, "{first} {second}");
            }
        }
    }
}
