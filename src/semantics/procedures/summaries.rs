//! Computes procedure summaries that depend on the summaries of callees.

use std::cell::RefCell;
use std::hash::Hash;

use petgraph::algo::kosaraju_scc;
use petgraph::graphmap::DiGraphMap;
use rustc_hash::{FxBuildHasher, FxHashMap};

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
/// on the references, not on the order of requests. Nothing recurses, so chains of any length work.
#[derive(Debug)]
pub struct Summaries<K, V> {
    cache: RefCell<FxHashMap<K, V>>,
}

impl<K, V> Default for Summaries<K, V> {
    fn default() -> Self {
        Summaries { cache: RefCell::default() }
    }
}

impl<K: Copy + Ord + Hash, V: Clone> Summaries<K, V> {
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
        let mut graph = DiGraphMap::<K, (), FxBuildHasher>::default();
        let (mut open_keys, mut pending) = (FxHashMap::default(), vec![key]);
        while let Some(next) = pending.pop() {
            if open_keys.contains_key(&next) || self.cached(next).is_some() {
                continue;
            }
            match dependencies_of(next) {
                Dependencies::None(summary) => self.store(next, summary),
                Dependencies::Keys(dependencies) => {
                    graph.add_node(next);
                    graph.extend(dependencies.iter().map(|&dependency| (next, dependency)));
                    pending.extend(&dependencies);
                    open_keys.insert(next, dependencies);
                }
            }
        }
        // Each strongly connected component comes after those on which it depends.
        for component in kosaraju_scc(&graph) {
            let Some(dependencies) = open_keys.get(&component[0]) else { continue };
            component.iter().for_each(|&member| self.store(member, fallback.clone()));
            if let [member] = component[..]
                && !dependencies.contains(&member)
            {
                self.store(member, summarise(member, dependencies));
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
