//! Finds the statements that combine two places, but have no specification that tells these places apart.
//!
//! The rule does not ask why a specification is missing. Every pair of places is *hidden* at first, unless its offset
//! is known, and stops being so only if a comment turns out to cover it.

use std::collections::BTreeSet;

use super::protection::{Cause, HiddenNeighbour};
use super::{Inference, InferredComputation, Omission, Protection, Reason};
use crate::computations::{ArrayAccess, Computation, parts_of};

impl Cause {
    /// Returns the reason why the array at a position in a computation has no comment on its places.
    fn of_array(computation: &Computation, index: usize) -> Self {
        match &computation.arrays[index] {
            Err(undescribed) => Cause::Unspecifiable(undescribed.reason),
            Ok(access) if let Some(open) = access.open_subscripts.first() => Cause::Unspecifiable(open.reason),
            Ok(_) if computation.is_displaced(index) => Cause::Omitted(Omission::TableOffset),
            Ok(access) if combines_iterations(access) => Cause::Omitted(Omission::NoNeighbour),
            Ok(_) => Cause::Unspecifiable(Reason::SymbolicOffset),
        }
    }
}

/// Returns the hidden neighbours of a computation, whether or not a comment covers them.
pub(super) fn hidden_neighbours(computation: &Computation) -> Vec<HiddenNeighbour> {
    let mut neighbours = Vec::new();
    if computation.reads_one_element && !computation.arrays.iter().flatten().any(combines_iterations) {
        return neighbours;
    }
    let arrays = computation.arrays.iter().enumerate();
    for (index, description) in arrays.filter(|(index, _)| !computation.implied_arrays.contains(index)) {
        let (array, spelling, _) = parts_of(description);
        let mut uncertain = computation.uncertain_arrays.iter().filter(|uncertain| uncertain.index == index);
        let span = uncertain.find_map(|uncertain| uncertain.combined_read).or_else(|| {
            let &(_, span) = computation.combined_reads.iter().find(|(combined, _)| combined == array)?;
            (computation.is_displaced(index) || !description.as_ref().is_ok_and(has_shown_neighbour)).then_some(span)
        });
        if let Some(span) = span {
            neighbours.push(HiddenNeighbour {
                variable: spelling.to_string(),
                cause: Cause::of_array(computation, index),
                span,
            });
        }
    }
    if let Some((spelling, span)) = &computation.omitted_neighbour {
        let cause = Cause::Unspecifiable(Reason::SearchLimit);
        neighbours.push(HiddenNeighbour { variable: spelling.to_string(), cause, span: *span });
    }
    neighbours
}

/// Returns whether some statement shows a neighbour of an array, and so is the one to be protected.
fn has_shown_neighbour(access: &ArrayAccess) -> bool {
    access.reads.iter().any(|read| read.is_neighbour && !read.is_carried)
}

/// Returns whether a scalar carries an element from an earlier iteration to one of this iteration.
fn combines_iterations(access: &ArrayAccess) -> bool {
    access.reads.iter().any(|read| read.is_carried) && access.reads.iter().any(|read| !read.is_carried)
}

impl Inference {
    /// Returns the unprotected statements.
    pub fn unprotected(&self) -> impl Iterator<Item = &InferredComputation> {
        self.stencils().filter(|(protection, _)| *protection == Protection::Nothing).map(|(_, computation)| computation)
    }

    /// Lets each hidden neighbour count once, even if a scalar brings it to many statements. It does not count at all
    /// if a comment covers it, there or at its own statement.
    pub(super) fn forget_covered_neighbours(&mut self) {
        let mut seen = BTreeSet::new();
        for index in 0..self.computations.len() {
            let mut reads = std::mem::take(&mut self.computations[index].hidden_neighbours);
            reads.retain(|read| {
                let (current, earlier) = (&self.computations[index], &self.computations[..index]);
                let preceding = &earlier[..earlier.partition_point(|other| other.span.start <= read.span.start)];
                let owner = preceding.last().filter(|other| other.span.encloses(read.span));
                // The comment on this statement says nothing about the parts that the limit has dropped.
                let is_dropped = matches!(read.cause, Cause::Unspecifiable(Reason::SearchLimit));
                let is_covered = !is_dropped && current.tells_places_apart(&read.variable)
                    || owner.is_some_and(|owner| owner.tells_places_apart(&read.variable));
                seen.insert(read.span) && !is_covered
            });
            self.computations[index].hidden_neighbours = reads;
        }
    }
}
