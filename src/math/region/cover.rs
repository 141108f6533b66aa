//! Finds the smallest cover of a set by products of intervals that region constants can denote. It is a set cover
//! problem, solved by branch and bound. The elements are the corners of a staircase, or [cells](super::cells), and the
//! candidates are the maximal products.
//!
//! Covers are ordered by the fewest products, then the fewest constants, then the largest products, and then the order
//! of the printed terms. Only maximal products need to be tried, because enlarging a product never worsens the first
//! three criteria. The search starts with the greedy cover. If the budget runs out, it returns the best cover so far,
//! so the result is always a cover and always deterministic.

use super::budget::{Budget, BudgetExhausted};
use super::scheme::IntervalScheme;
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
    elements: usize,
    products: &[IntervalScheme],
    covers: impl Fn(usize, usize) -> bool,
    budget: &mut Budget,
) -> Result<Vec<IntervalScheme>, BudgetExhausted> {
    budget.spend(products.len() * elements)?;
    let holders = |element| -> FixedBitSet {
        let mut set = FixedBitSet::with_capacity(products.len());
        (0..products.len()).filter(|product| covers(*product, element)).for_each(|product| set.insert(product));
        set
    };
    let hardest_elements = essential_elements((0..elements).map(holders).collect(), budget)?;
    let covered = |product: usize| -> FixedBitSet {
        let mut set = FixedBitSet::with_capacity(hardest_elements.len());
        (0..hardest_elements.len())
            .filter(|element| hardest_elements[*element].contains(product))
            .for_each(|element| set.insert(element));
        set
    };
    let covered_by = (0..products.len()).map(covered).collect();
    let candidates = hardest_elements.iter().map(|holders| holders.ones().collect()).collect();
    let mut search = CoverSearch {
        products,
        covered_elements: covered_by,
        candidates,
        best: None,
        budget: Budget::new(MAX_COVER_STEPS),
    };
    let mut open = FixedBitSet::with_capacity(hardest_elements.len());
    open.insert_range(..);
    search.best = Some(search.greedy_cost(open.clone()));
    search.branch(&open, &mut Vec::new());
    let chosen = search.best.map(|(_, _, _, chosen)| chosen).unwrap_or_default();
    Ok(chosen.into_iter().map(|product| products[product].clone()).collect())
}

/// Drops the elements that need not be covered explicitly, because covering another element always covers them too.
/// Each element is given as the set of products that contain it.
fn essential_elements(elements: Vec<FixedBitSet>, budget: &mut Budget) -> Result<Vec<FixedBitSet>, BudgetExhausted> {
    let distinct: BTreeSet<Vec<usize>> = elements.iter().map(|holders| holders.ones().collect()).collect();
    let mut fewest_first: Vec<Vec<usize>> = distinct.into_iter().collect();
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
    fn cost(&self, chosen: &[usize]) -> Cost {
        let mut sorted = chosen.to_vec();
        sorted.sort_unstable();
        let products = || sorted.iter().map(|product| &self.products[*product]);
        let constants = products().map(IntervalScheme::constant_count).sum();
        let size = products().fold(0u128, |sum, product| sum.saturating_add(product.size()));
        (sorted.len(), constants, Reverse(size), sorted)
    }

    /// Builds a cover greedily, by repeatedly taking the product that contains the most uncovered elements, and returns
    /// the cover's cost.
    fn greedy_cost(&self, mut open: FixedBitSet) -> Cost {
        let mut chosen = Vec::new();
        while !open.is_clear() {
            let gain = |product: &usize| self.covered_elements[*product].intersection_count(&open);
            let Some(next) = (0..self.products.len()).max_by_key(|product| (gain(product), Reverse(*product))) else {
                break;
            };
            if gain(&next) == 0 {
                break;
            }
            open.difference_with(&self.covered_elements[next]);
            chosen.push(next);
        }
        self.cost(&chosen)
    }

    /// Picks the uncovered element that is in the fewest products, and tries each of those products.
    fn branch(&mut self, open: &FixedBitSet, chosen: &mut Vec<usize>) {
        // The lower bound below visits each uncovered element and its candidates.
        if self.budget.spend(4 * (open.len() + self.products.len())).is_err() {
            return;
        }
        let Some(hardest_element) = open.ones().min_by_key(|element| self.candidates[*element].len()) else {
            let cost = self.cost(chosen);
            if self.best.as_ref().is_none_or(|best| cost < *best) {
                self.best = Some(cost);
            }
            return;
        };
        if self.best.as_ref().is_some_and(|best| chosen.len() + self.lower_bound(open) > best.0) {
            return;
        }
        let mut order = self.candidates[hardest_element].clone();
        order.sort_by_key(|product| Reverse(self.covered_elements[*product].intersection_count(open)));
        for product in order {
            let mut rest = open.clone();
            rest.difference_with(&self.covered_elements[product]);
            chosen.push(product);
            self.branch(&rest, chosen);
            chosen.pop();
        }
    }

    /// Returns a lower bound on the products still needed: the size of a set of uncovered elements in which no two
    /// share a product.
    fn lower_bound(&self, open: &FixedBitSet) -> usize {
        let mut left = open.clone();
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
