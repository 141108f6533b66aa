//! The counts that `infer` and `check` report.

use std::collections::BTreeMap;

use camfort_diagnostics::counts::{Additive, counted, table};

use super::infer::{Inference, Reason, Unspecified};
use crate::SpecificationVerdicts;

/// The numbers of specifications that `check` reports in its summary.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct CheckCounts {
    /// The number of specifications in comments.
    pub checked: usize,
    /// The number of specifications that hold.
    pub holding: usize,
}

impl Additive for CheckCounts {
    fn add(&mut self, other: &Self) {
        self.checked += other.checked;
        self.holding += other.holding;
    }
}

impl From<SpecificationVerdicts> for CheckCounts {
    fn from(verdicts: SpecificationVerdicts) -> Self {
        CheckCounts { checked: verdicts.specifications, holding: verdicts.holding }
    }
}

impl CheckCounts {
    /// Returns a summary such as `12 specifications, 9 hold`.
    pub fn sentence(&self) -> String {
        let specifications = counted(self.checked, "specification");
        match self.checked {
            0 => specifications,
            checked if checked == self.holding => format!("{specifications}, all hold"),
            _ => format!("{specifications}, {} hold", self.holding),
        }
    }
}

/// The numbers of computations and specifications that `infer` reports in its summary.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct InferenceCounts {
    /// The number of array computations.
    computations: usize,
    /// The number of computations with at least one specification.
    specified_computations: usize,
    /// The number of computations with a specification for every array, except arrays that are read only at fixed
    /// indices.
    fully_specified: usize,
    /// The number of computations in which no index is non-linear, read from an array or computed by a function.
    linear_computations: usize,
    /// The number of computations that are not annotated because they read no neighbour.
    left_alone: usize,
    /// The number of inferred specification lines.
    specifications: usize,
    /// The number of arrays without a specification, for each reason.
    unspecified: BTreeMap<Reason, usize>,
    /// The number of comment lines that were inserted, or would be inserted.
    pub insertions: usize,
}

impl Additive for InferenceCounts {
    fn add(&mut self, other: &Self) {
        self.computations += other.computations;
        self.specified_computations += other.specified_computations;
        self.fully_specified += other.fully_specified;
        self.linear_computations += other.linear_computations;
        self.specifications += other.specifications;
        self.left_alone += other.left_alone;
        self.insertions += other.insertions;
        for (&reason, count) in &other.unspecified {
            *self.unspecified.entry(reason).or_default() += count;
        }
    }
}

impl InferenceCounts {
    /// Returns the counts for one file, except the number of inserted lines.
    pub fn new(inference: &Inference) -> Self {
        let computations = &inference.computations;
        let mut unspecified = BTreeMap::new();
        for array in computations.iter().flat_map(|computation| &computation.unspecified) {
            *unspecified.entry(array.reason).or_default() += 1;
        }
        InferenceCounts {
            computations: computations.len(),
            specified_computations: computations
                .iter()
                .filter(|computation| !computation.specifications.is_empty())
                .count(),
            fully_specified: computations
                .iter()
                .filter(|computation| computation.unspecified.iter().all(is_shapeless))
                .count(),
            linear_computations: computations
                .iter()
                .filter(|computation| !computation.unspecified.iter().any(is_not_linear))
                .count(),
            specifications: computations.iter().map(|computation| computation.specifications.len()).sum(),
            unspecified,
            left_alone: computations.iter().filter(|computation| computation.is_left_alone).count(),
            insertions: 0,
        }
    }

    /// Returns a summary such as `12 specifications for 9 of 10 array computations`.
    pub fn sentence(&self) -> String {
        let total = counted(self.computations, "array computation");
        format!("{} for {} of {total}", counted(self.specifications, "specification"), self.specified_computations)
    }

    /// Returns the lines that account for the remaining computations, and for the arrays without a specification.
    pub fn omissions(&self, shows_reasons: bool) -> String {
        let remaining_count = self.computations - self.specified_computations - self.left_alone;
        let hint = if shows_reasons { "" } else { " (--report --why gives the reasons)" };
        let lines = [
            (self.left_alone, "pointwise computation", "left alone", " (--all annotates these too)"),
            (remaining_count, "other computation", "without any specification", ""),
            (self.unspecified.values().sum(), "array", "without a specification, over all computations", hint),
        ];
        let lines = lines.into_iter().filter(|&(count, ..)| count > 0);
        lines.map(|(count, noun, state, hint)| format!("{} {state}{hint}\n", counted(count, noun))).collect()
    }

    /// Formats the percentage of computations that have a specification for every array. Returns an empty string if
    /// there are no computations.
    pub fn shares(&self) -> String {
        let share = |denominator: usize| 100.0 * self.fully_specified as f64 / denominator.max(1) as f64;
        match self.computations {
            0 => String::new(),
            total => format!(
                "{} with a specification for every array that has a stencil shape:\n{:>8.1} % of all {total}\n{:>8.1} % of the {} without an indirect or non-linear index\n",
                counted(self.fully_specified, "array computation"),
                share(total),
                share(self.linear_computations),
                self.linear_computations,
            ),
        }
    }

    /// Formats the number of arrays without a specification for each reason, the most frequent first.
    pub fn table(&self) -> String {
        let reasons = self.unspecified.iter().map(|(reason, &count)| (count, reason.name(), reason.explanation()));
        table("array", " without a specification", reasons.collect())
    }
}

/// Returns whether an array lacks a specification because it is read only at fixed indices, and so is not a stencil.
fn is_shapeless(array: &Unspecified) -> bool {
    array.reason == Reason::AbsoluteOnly
}

fn is_not_linear(array: &Unspecified) -> bool {
    matches!(array.reason, Reason::IndirectIndex | Reason::NonNeighbourIndex)
}
