//! The equalities that hold whenever two versions reach a pair of steps (Kildall 1973).
//!
//! At first, each variable is assumed to have the same term on all arrivals. A variable for which that fails *varies*.
//! The varying variables of both versions are divided into classes, whose members are equal on each arrival.

use std::collections::BTreeMap;

use rustc_hash::FxHashMap;

use super::values::{Symbols, Values};
use crate::term::Term;

/// The invariant of one meeting. A variable is known by its position among those of both versions.
#[derive(Default)]
pub(super) struct Invariant {
    /// The class of each varying variable.
    classes: BTreeMap<usize, usize>,
    class_count: usize,
    /// The fingerprints of the values with which this walk went on. The list is empty until the first arrival.
    assumed: Vec<u64>,
    is_refuted: bool,
}

impl Invariant {
    pub(super) fn is_assumed(&self) -> bool {
        !self.assumed.is_empty()
    }

    /// Returns whether all arrivals of this walk have agreed with the assumed values.
    pub(super) fn has_held(&self) -> bool {
        !self.is_refuted
    }

    /// Prepares for the next walk, and keeps the classes.
    pub(super) fn restart(&mut self) {
        self.assumed.clear();
        self.is_refuted = false;
    }

    /// Generalises the values of the first arrival: each class gets a new symbol.
    pub(super) fn assume(&mut self, values: &mut [Values<'_>; 2], symbols: &mut Symbols) {
        self.assumed = fingerprints(values).collect();
        self.weaken(values);

        let mut class_symbols = FxHashMap::default();
        let mut terms = Vec::from_iter(values.iter_mut().flat_map(|version| &mut version.terms));
        for (&position, class) in &self.classes {
            let symbol = class_symbols.entry(class).or_insert_with(|| symbols.next(terms[position].type_()));
            self.assumed[position] = symbol.fingerprint();
            *terms[position] = symbol.clone();
        }
    }

    /// Checks the values of a later arrival.
    pub(super) fn check(&mut self, values: &[Values<'_>; 2]) {
        let before = (self.classes.len(), self.class_count);
        self.weaken(values);
        self.is_refuted |= before != (self.classes.len(), self.class_count);
    }

    /// Adds varying variables and splits classes, until the invariant holds for these values too.
    fn weaken(&mut self, values: &[Values<'_>; 2]) {
        let mut new_classes = FxHashMap::default();
        for (position, (value, &assumed)) in fingerprints(values).zip(&self.assumed).enumerate() {
            let class = self.classes.get(&position).copied();
            if class.is_some() || value != assumed {
                let next = new_classes.len();
                self.classes.insert(position, *new_classes.entry((class, assumed, value)).or_insert(next));
            }
        }
        self.class_count = new_classes.len();
    }
}

fn fingerprints(values: &[Values<'_>; 2]) -> impl Iterator<Item = u64> {
    values.iter().flat_map(|version| &version.terms).map(Term::fingerprint)
}
