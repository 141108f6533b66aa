//! Finds the smallest cover of a set by products of intervals that region constants can denote. It is a set cover
//! problem, solved by branch and bound. The elements are the corners of a staircase, or [cells](super::cells), and the
//! candidates are the maximal products.
//!
//! Covers are ordered by the fewest products, then the fewest constants, then the largest products, and then the order
//! of the printed terms. Only maximal products need to be tried, because enlarging a product never worsens the first
//! three criteria. The search starts with the greedy cover. If the budget runs out, it returns the best cover so far,
//! so the result is always a cover and always deterministic.

use super::scheme::IntervalScheme;
use crate::{Budget, BudgetExhausted};
use fixedbitset::FixedBitSet;
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// The step limit of the search for a smallest cover. Reaching it takes a few tenths of a second, and the best cover
/// found so far is then used.
const MAX_COVER_STEPS: u64 = 1_000_000;

/// The cost of a cover, where less is better. The fields are the number of products, the number of region constants,
/// the total size (larger is better), and the indices of the products.
type Cost = (usize, usize, Reverse<u128>, Vec<usize>);

struct CoverSearch<'a> {
    products: &'a [IntervalScheme],
    /// For each candidate product, the elements to be covered that it contains.
    covered_elements: Vec<FixedBitSet>,
    /// For each element to be covered, the indices of the products that contain it.
    candidates: Vec<Vec<usize>>,
    best: Option<Cost>,
    budget: Budget,
}

/// Solves a set cover problem: returns the cheapest subset of the sorted products that covers all elements, which are
/// identified by number. Each element must be in at least one product. `budget` limits only the preparation of the
/// search.
pub(super) fn minimal_cover(
    element_count: usize,
    products: &[IntervalScheme],
    covers: impl Fn(usize, usize) -> bool,
    budget: &mut Budget,
) -> Result<Vec<IntervalScheme>, BudgetExhausted> {
    budget.spend(products.len() * element_count)?;
    let holders = |element| -> FixedBitSet {
        let mut holders = FixedBitSet::with_capacity(products.len());
        (0..products.len()).filter(|product| covers(*product, element)).for_each(|product| holders.insert(product));
        holders
    };
    let hardest_elements = essential_elements((0..element_count).map(holders).collect(), budget)?;
    let coverage = |product: usize| -> FixedBitSet {
        let mut covered_elements = FixedBitSet::with_capacity(hardest_elements.len());
        (0..hardest_elements.len())
            .filter(|element| hardest_elements[*element].contains(product))
            .for_each(|element| covered_elements.insert(element));
        covered_elements
    };
    let covered_by = (0..products.len()).map(coverage).collect();
    let candidates = hardest_elements.iter().map(|holders| holders.ones().collect()).collect();
    let mut search = CoverSearch {
        products,
        covered_elements: covered_by,
        candidates,
        best: None,
        budget: Budget::new(MAX_COVER_STEPS),
    };
    let mut uncovered_elements = FixedBitSet::with_capacity(hardest_elements.len());
    uncovered_elements.insert_range(..);
    search.best = Some(search.greedy_cost(uncovered_elements.clone()));
    search.branch(&uncovered_elements, &mut Vec::new());
    let selection = search.best.map(|(_, _, _, selection)| selection).unwrap_or_default();
    Ok(selection.into_iter().map(|product| products[product].clone()).collect())
}

/// Drops the elements that need not be covered explicitly, because covering another element always covers them too.
/// Each element is given as the set of products that contain it.
fn essential_elements(elements: Vec<FixedBitSet>, budget: &mut Budget) -> Result<Vec<FixedBitSet>, BudgetExhausted> {
    let distinct_sets: BTreeSet<Vec<usize>> = elements.iter().map(|holders| holders.ones().collect()).collect();
    let mut fewest_first: Vec<Vec<usize>> = distinct_sets.into_iter().collect();
    fewest_first.sort_by_key(Vec::len);
    let mut minimal_sets: Vec<FixedBitSet> = Vec::new();
    for holders in fewest_first {
        budget.spend(minimal_sets.len())?;
        let holders: FixedBitSet = holders.into_iter().collect();
        if !minimal_sets.iter().any(|minimal_set| minimal_set.is_subset(&holders)) {
            minimal_sets.push(holders);
        }
    }
    Ok(minimal_sets)
}

impl CoverSearch<'_> {
    fn cost(&self, selection: &[usize]) -> Cost {
        let mut sorted_selection = selection.to_vec();
        sorted_selection.sort_unstable();
        let products = || sorted_selection.iter().map(|product| &self.products[*product]);
        let constant_count = products().map(IntervalScheme::constant_count).sum();
        let size = products().fold(0u128, |sum, product| sum.saturating_add(product.size()));
        (sorted_selection.len(), constant_count, Reverse(size), sorted_selection)
    }

    /// Builds a cover greedily, by repeatedly taking the product that contains the most uncovered elements, and returns
    /// the cover's cost.
    fn greedy_cost(&self, mut uncovered_elements: FixedBitSet) -> Cost {
        let mut selection = Vec::new();
        while !uncovered_elements.is_clear() {
            let gain = |product: &usize| self.covered_elements[*product].intersection_count(&uncovered_elements);
            let Some(next) = (0..self.products.len()).max_by_key(|product| (gain(product), Reverse(*product))) else {
                break;
            };
            if gain(&next) == 0 {
                break;
            }
            uncovered_elements.difference_with(&self.covered_elements[next]);
            selection.push(next);
        }
        self.cost(&selection)
    }

    /// Picks the uncovered element that is in the fewest products, and tries each of those products.
    fn branch(&mut self, uncovered_elements: &FixedBitSet, selection: &mut Vec<usize>) {
        // The lower bound below visits each uncovered element and its candidates.
        if self.budget.spend(4 * (uncovered_elements.len() + self.products.len())).is_err() {
            return;
        }
        let Some(hardest_element) = uncovered_elements.ones().min_by_key(|element| self.candidates[*element].len())
        else {
            let cost = self.cost(selection);
            if self.best.as_ref().is_none_or(|best| cost < *best) {
                self.best = Some(cost);
            }
            return;
        };
        if self.best.as_ref().is_some_and(|best| selection.len() + self.lower_bound(uncovered_elements) > best.0) {
            return;
        }
        let mut candidates = self.candidates[hardest_element].clone();
        candidates
            .sort_by_key(|product| Reverse(self.covered_elements[*product].intersection_count(uncovered_elements)));
        for product in candidates {
            let mut rest = uncovered_elements.clone();
            rest.difference_with(&self.covered_elements[product]);
            selection.push(product);
            self.branch(&rest, selection);
            selection.pop();
        }
    }

    /// Returns a lower bound on the products still needed: the size of a set of uncovered elements in which no two
    /// share a product.
    fn lower_bound(&self, uncovered_elements: &FixedBitSet) -> usize {
        let mut left = uncovered_elements.clone();
        let mut count = 0;
        while let Some(element) = left.ones().min_by_key(|element| self.candidates[*element].len()) {
            count += 1;
            for product in &self.candidates[element] {
                left.difference_with(&self.covered_elements[*product]);
            }
        }
        count
    }
}
