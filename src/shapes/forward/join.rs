//! Merges symbolic states where control-flow paths join.

use std::collections::{BTreeMap, BTreeSet};

use camfort_math::symbolic::{Condition, Term, place_term};
use camfort_semantics::values::ArrayKey;

use super::region::LoopRegionId;
use super::state::{DimensionBounds, Dimensions, SymbolicState, from_extent};
use super::store::{Aspect, BranchConditions};
use super::unit::SymbolicUnit;

impl SymbolicUnit<'_> {
    /// Merges the states of the paths that join.
    pub fn join(&mut self, ways: &[(Condition, SymbolicState)], region: LoopRegionId) -> SymbolicState {
        let [(_, first), rest @ ..] = ways else { return SymbolicState::default() };
        if rest.iter().all(|(_, state)| state == first) {
            return first.clone();
        }
        let conditions = BranchConditions::new(ways.iter().map(|(condition, _)| condition));
        let mut joined = first.clone();
        let keys: BTreeSet<&ArrayKey> =
            rest.iter().flat_map(|(_, state)| differing(&first.scalars, &state.scalars)).collect();
        for key in keys {
            let terms: Vec<Term> = ways.iter().map(|(_, state)| self.value_or_entry(state, key)).collect();
            let term = self.store.joined(&self.code.name_of(key), &conditions, terms, region);
            joined.set_scalar(key.clone(), term);
        }
        let keys: BTreeSet<&ArrayKey> =
            rest.iter().flat_map(|(_, state)| differing(&first.arrays, &state.arrays)).collect();
        for key in keys {
            let all: Vec<Option<Dimensions>> = ways
                .iter()
                .map(|(_, state)| match state.arrays.get(key) {
                    Some(known) => known.clone(),
                    None if key.components.is_empty() => self.entry_dimensions(key),
                    None => None,
                })
                .collect();
            let dimensions = self.joined_dimensions(key, &conditions, &all, region);
            joined.set_array(key.clone(), dimensions);
        }
        joined
    }

    fn value_or_entry(&mut self, state: &SymbolicState, key: &ArrayKey) -> Term {
        match state.scalars.get(key) {
            Some(term) => term.clone(),
            None => place_term(self.entry_place(key, Aspect::Value)),
        }
    }

    fn joined_dimensions(
        &mut self,
        key: &ArrayKey,
        conditions: &BranchConditions,
        all: &[Option<Dimensions>],
        region: LoopRegionId,
    ) -> Option<Dimensions> {
        let known: Vec<&Dimensions> = all.iter().map(Option::as_ref).collect::<Option<_>>()?;
        let rank = known[0].len();
        if known.iter().any(|dimensions| dimensions.len() != rank) {
            return None;
        }
        if known.iter().all(|dimensions| *dimensions == known[0]) {
            return Some(known[0].clone());
        }
        let name = self.code.name_of(key);
        let mut joined = Vec::with_capacity(rank);
        for at in 0..rank {
            let lowers = known.iter().map(|dimensions| dimensions[at].lower.clone()).collect();
            let lower = self.store.joined(&format!("lbound({name},{})", at + 1), conditions, lowers, region);
            let extents = known.iter().map(|dimensions| dimensions[at].extent.clone()).collect::<Option<Vec<_>>>()?;
            let text = if rank == 1 { format!("size({name})") } else { format!("size({name},{})", at + 1) };
            let extent = self.store.joined(&text, conditions, extents, region);
            let is_open = known.iter().any(|dimensions| dimensions[at].upper.is_none());
            let made = from_extent(lower, extent)?;
            joined.push(if is_open { DimensionBounds { upper: None, ..made } } else { made });
        }
        Some(joined.into())
    }
}

/// Returns the keys at which two maps differ.
fn differing<'m, V: PartialEq>(left: &'m BTreeMap<ArrayKey, V>, right: &'m BTreeMap<ArrayKey, V>) -> Vec<&'m ArrayKey> {
    let mut found = Vec::new();
    let mut others = right.iter().peekable();
    for (key, value) in left {
        found.extend(std::iter::from_fn(|| others.next_if(|(other, _)| *other < key)).map(|(other, _)| other));
        if others.next_if(|(other, _)| *other == key).is_none_or(|(_, other)| other != value) {
            found.push(key);
        }
    }
    found.extend(others.map(|(other, _)| other));
    found
}
