//! Selects the specifications that `infer` writes at each [`Annotation`] level, and records why it omits the others.

use std::collections::BTreeSet;

use camfort_syntax::StatementId;

use super::placement::{ArraySource, Placement, place_arrays};
use super::{CoveredArrays, Inference, InferredComputation};
use crate::computations::ComputationId;

/// The arrays that get a specification. Each level includes the arrays of those before it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Annotation {
    /// An array of which an assignment combines two elements with an operator, or three or more in any way.
    Schemes,
    /// Every array of a statement that reads a neighbour.
    Neighbours,
    /// Every array of an array computation. As in the paper, the comment stands on its last statement.
    All,
}

/// The reason why an array is left out of the comment on a statement, although it could be specified there.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Omission {
    /// The statement that names the array reads no neighbour.
    NoNeighbour,
    /// The level is [`Annotation::Schemes`], and the array does not form one.
    NoScheme,
    /// The reads belong to the comment on another statement of the same formula.
    Elsewhere,
}

impl Omission {
    pub const ALL: [Omission; 3] = [Omission::NoNeighbour, Omission::NoScheme, Omission::Elsewhere];

    /// Returns the name used in reports and JSON.
    pub fn name(self) -> &'static str {
        match self {
            Omission::NoNeighbour => "no-neighbour",
            Omission::NoScheme => "no-scheme",
            Omission::Elsewhere => "other-statement",
        }
    }

    /// Returns a human-readable explanation.
    pub fn explanation(self) -> &'static str {
        match self {
            Omission::NoNeighbour => "no subscript in its statement has a known offset (--all covers it)",
            Omission::NoScheme => "the reads do not form a scheme (--annotate neighbours covers them)",
            Omission::Elsewhere => "the reads belong to another statement of the same formula",
        }
    }
}

/// An array that the level of annotation leaves out.
#[derive(Clone, Debug)]
pub struct OmittedArray {
    /// The array as spelt in the source.
    pub variable: String,
    pub omission: Omission,
}

impl Inference {
    /// Returns the computations with the specifications that `infer` writes at a level. `lost_arrays` returns the
    /// lower-case names of the arrays whose specifications an update has just deleted above a statement. These are
    /// replaced at any level.
    pub(crate) fn selected(
        mut self,
        level: Annotation,
        covered_arrays: &CoveredArrays,
        lost_arrays: impl Fn(StatementId) -> BTreeSet<String>,
    ) -> Self {
        let selector = Selector::new(&self.computations, level, covered_arrays);
        self.computations.retain_mut(|computation| {
            let requested = computation.replacements_for(lost_arrays(computation.insertion_statement));
            for source in computation.sources.clone().iter().filter(|source| !requested.contains(&source.name)) {
                if let Some(omission) = selector.omission(computation, source) {
                    computation.omit(&source.name, omission);
                }
            }
            if self.has_only_regions {
                computation.use_regions(|_| true);
            }
            computation.is_pointwise &= level != Annotation::All;
            if computation.is_root {
                return true;
            }
            // The root accounts for the arrays that only pass through a part.
            computation.omitted.retain(|array| array.omission == Omission::NoScheme);
            computation.unspecified.retain(|array| computation.span.encloses(array.span));
            !computation.specifications.is_empty() || !computation.omitted.is_empty()
        });
        self
    }
}

/// The facts about a whole file that decide whether an array is specified at a statement.
struct Selector {
    level: Annotation,
    placement: Placement,
    /// The arrays of parts that have no specification, while a later statement of their formula has one.
    covered_later: Placement,
}

impl Selector {
    fn new(computations: &[InferredComputation], level: Annotation, covered_arrays: &CoveredArrays) -> Self {
        let mut covered_later = Placement::new();
        for computation in computations.iter().filter(|computation| computation.is_assignment) {
            for name in covered_arrays.get(&computation.id()).into_iter().flatten() {
                covered_later.extend(computation.parts.iter().map(|&part| (assignment(part), name.clone())));
            }
        }
        covered_later.retain(|(id, name)| !covered_arrays.get(id).is_some_and(|names| names.contains(name)));
        Selector { level, placement: place_arrays(computations), covered_later }
    }

    /// Returns the reason to leave an array out of the comment on a computation, if there is one.
    fn omission(&self, computation: &InferredComputation, source: &ArraySource) -> Option<Omission> {
        if self.level == Annotation::All {
            return (!computation.is_root).then_some(Omission::Elsewhere);
        }
        if self.covered_later.contains(&(computation.id(), source.name.clone())) {
            return Some(Omission::Elsewhere);
        }
        let is_placed_at = |id| self.placement.contains(&(id, source.name.clone()));
        if !is_placed_at(computation.id()) {
            let is_in_part = source.other_statements.iter().any(|&part| is_placed_at(assignment(part)));
            // The comments on its parts say nothing of `a(i)` in `b(i) = a(i) - r*upwind`.
            let is_lost = computation.is_root && source.is_named;
            let is_elsewhere = !is_lost && (is_in_part || source.reads_neighbour);
            return Some(if is_elsewhere { Omission::Elsewhere } else { Omission::NoNeighbour });
        }
        let fewest_elements = if computation.operator_of(&source.name).is_some() { 2 } else { 3 };
        let is_scheme = computation.is_assignment && source.element_count >= fewest_elements;
        (self.level == Annotation::Schemes && !is_scheme).then_some(Omission::NoScheme)
    }
}

fn assignment(statement: StatementId) -> ComputationId {
    ComputationId { statement, is_assignment: true }
}

impl InferredComputation {
    /// Returns the arrays that replace those whose specifications were deleted. An array that is no longer read may
    /// have been renamed to any other.
    fn replacements_for(&self, mut lost_arrays: BTreeSet<String>) -> BTreeSet<String> {
        if lost_arrays.iter().any(|name| self.source(name).is_none()) {
            let names_any = self.sources.iter().any(|source| source.is_named);
            let candidates = self.sources.iter().filter(|source| source.is_named || !names_any);
            lost_arrays.extend(candidates.map(|source| source.name.clone()));
        }
        lost_arrays
    }

    /// Removes the specifications of an array, and records the reason.
    fn omit(&mut self, array: &str, omission: Omission) {
        let spelling = self.remove_specifications(|name| name.eq_ignore_ascii_case(array)).pop();
        self.omitted.extend(spelling.map(|variable| OmittedArray { variable, omission }));
        self.boundary_subscripts.retain(|subscript| !subscript.variable.eq_ignore_ascii_case(array));
    }

    /// Returns the chief reason why the level gives the computation no comment at all, if it does not.
    pub fn omission(&self) -> Option<Omission> {
        if !self.specifications.is_empty() {
            return None;
        }
        // The arrays of an evidently pointwise computation need not be listed.
        self.omitted.iter().map(|array| array.omission).max().or(self.is_pointwise.then_some(Omission::NoNeighbour))
    }
}
