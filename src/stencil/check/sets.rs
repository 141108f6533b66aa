//! Converts code and specification to sets that can be compared.

use std::collections::{BTreeMap, BTreeSet};

use camfort_math::region::{
    ANY_FIXED, Component, DecodedIndex, Direction, Extent, IndexScheme, IntegerSet, Interval, UNKNOWN_FIXED,
    UnionNormalForm,
};
use camfort_solve::{Answer, Native, Solver};
use camfort_source::Span;

use crate::computations::{ClassifiedRead, Coordinate, Offsets, RelativeRead, specifiable_offsets};
use crate::infer::subscript_scheme;
use crate::spec::Approximation;

/// The two sets of indices that are compared for one array: the set that the code reads, and the specified set.
#[derive(Clone, Debug)]
pub(super) struct ComparedSets {
    /// The indices that the code reads.
    pub code: UnionNormalForm<IntegerSet>,
    /// The indices that the specification describes.
    pub specified: UnionNormalForm<IntegerSet>,
    /// The individual reads that make up `code`.
    pub reads: Vec<Offsets>,
    /// For each dimension, whether the comparison treats all fixed indices in that dimension as equal.
    is_fixed_merged: Vec<bool>,
}

impl ComparedSets {
    /// Builds the sets for the given reads and a region. A dimension in which every read is fixed is compared only if
    /// the region has fixed indices there. If the region allows any fixed index in a dimension, all fixed indices there
    /// are treated as equal.
    pub(super) fn new(reads: &[RelativeRead], region: &UnionNormalForm<Interval>) -> Self {
        let specified = region.to_index();
        let specifies_fixed = |dimension: usize| specified.constraints_in(dimension).any(has_fixed);
        let read_offsets = specifiable_offsets(reads, specifies_fixed);
        let code = union_of(read_offsets.iter(), specified.rank());
        let holds_any_fixed = |dimension| specified.constraints_in(dimension).any(|set| any_fixed().is_subset(set));
        let is_fixed_merged = (0..specified.rank()).map(holds_any_fixed).collect();
        ComparedSets { code, specified, reads: read_offsets, is_fixed_merged: Vec::new() }.merge_fixed(is_fixed_merged)
    }

    /// Returns the sets with all fixed indices treated as equal.
    pub(super) fn with_fixed_merged(&self) -> Self {
        self.clone().merge_fixed(vec![true; self.specified.rank()])
    }

    fn merge_fixed(self, is_fixed_merged: Vec<bool>) -> Self {
        if !is_fixed_merged.contains(&true) {
            return ComparedSets { is_fixed_merged, ..self };
        }
        ComparedSets {
            code: with_fixed_merged(&self.code, &is_fixed_merged),
            specified: with_fixed_merged(&self.specified, &is_fixed_merged),
            is_fixed_merged,
            ..self
        }
    }

    /// Returns the positions, in the list of reads, of the reads that are outside the specified set.
    pub(super) fn reads_outside(&self) -> Vec<usize> {
        let mut solver = Native::default();
        let is_outside = |index: &usize| {
            let read = union_of(std::iter::once(&self.reads[*index]), self.specified.rank());
            solver.difference(&with_fixed_merged(&read, &self.is_fixed_merged), &self.specified) != Answer::Empty
        };
        (0..self.reads.len()).filter(is_outside).collect()
    }

    /// Prepares an index vector on which the sets differ for use in a message. In each dimension whose fixed indices
    /// are treated as equal, a fixed index is replaced by the unknown fixed index.
    pub(super) fn reported_witness(&self, mut witness: Vec<i64>) -> Vec<i64> {
        for (code, is_merged) in witness.iter_mut().zip(&self.is_fixed_merged) {
            if *is_merged && (ANY_FIXED.0..=ANY_FIXED.1).contains(code) {
                *code = UNKNOWN_FIXED;
            }
        }
        witness
    }

    /// Returns whether either set contains a fixed index.
    pub(super) fn has_fixed_index(&self) -> bool {
        self.code.constraints().chain(self.specified.constraints()).any(has_fixed)
    }

    /// Returns the first dimension, counted from 0, in which the code uses a different loop variable from the specified
    /// one.
    pub(super) fn mismatched_dimension(&self, approximation: Approximation) -> Option<usize> {
        let has_mismatch = |dimension: &usize| {
            let (code, specified) = (directions(&self.code, *dimension), directions(&self.specified, *dimension));
            let both_have_some = !code.is_empty() && !specified.is_empty();
            both_have_some
                && match approximation {
                    Approximation::Exact => code != specified,
                    Approximation::AtMost => !code.is_subset(&specified),
                    Approximation::AtLeast => !specified.is_subset(&code),
                }
        };
        (0..self.code.rank().min(self.specified.rank())).find(has_mismatch)
    }
}

/// Returns the directions (the loop variables) of the offsets in one dimension of a union.
pub(super) fn directions(union: &UnionNormalForm<IntegerSet>, dimension: usize) -> BTreeSet<Direction> {
    let ranges = union.constraints_in(dimension).flat_map(IntegerSet::ranges);
    ranges.filter_map(|&(first, _)| DecodedIndex::decode(first).direction()).collect()
}

/// Returns the set of all index vectors that the given array reads access.
pub(super) fn union_of<'r>(reads: impl Iterator<Item = &'r Offsets>, rank: usize) -> UnionNormalForm<IntegerSet> {
    UnionNormalForm::new(rank, reads.map(subscript_scheme)).to_index()
}

fn any_fixed() -> IntegerSet {
    IntegerSet::from_ranges([ANY_FIXED]).unwrap_or_else(|| IntegerSet::single(ANY_FIXED.0))
}

fn has_fixed(set: &IntegerSet) -> bool {
    set.intersection(&any_fixed()).is_some()
}

/// Widens every fixed index in the given dimensions to all fixed indices.
fn with_fixed_merged(union: &UnionNormalForm<IntegerSet>, dimensions: &[bool]) -> UnionNormalForm<IntegerSet> {
    let widen = |(dimension, component): (usize, &Component<IntegerSet>)| match component {
        Component::Within(set) if dimensions[dimension] && has_fixed(set) => Component::Within(set.union(&any_fixed())),
        unchanged => unchanged.clone(),
    };
    let scheme = |scheme: &IndexScheme| IndexScheme::new(scheme.components.iter().enumerate().map(widen).collect());
    UnionNormalForm::new(union.rank(), union.schemes().iter().map(scheme))
}

/// Returns the groups of two or more references with the same subscripts, in source order.
pub(super) fn repeated_references(reads: &[ClassifiedRead]) -> Vec<BTreeSet<Span>> {
    let mut by_subscripts: BTreeMap<&[Coordinate], BTreeSet<Span>> = BTreeMap::new();
    for read in reads {
        by_subscripts.entry(&read.coordinates).or_default().insert(read.span);
    }
    by_subscripts.into_values().filter(|spans| spans.len() > 1).collect()
}
