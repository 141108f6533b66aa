//! Decides whether a change of array dimensions has made a stencil specification out of date.
//!
//! A specification's claim about an array is *out of date* if it is wrong now, all uses of the array were updated
//! correctly, and the claim would be right without the change. A claim that was already wrong is not reported.

use std::path::PathBuf;

use camfort_diagnostics::Location;
use camfort_math::region::{Budget, Component, IntegerSet, Interval, Scheme, Unf};
use camfort_source::LineColumn;
use rustc_hash::FxHashMap;

use super::comments::{CommentClaim, ReadArray, SpecificationComment};
use super::compare::ProgramComparison;
use super::layout::Layout;
use super::region::{STEPS, in_dimensions};
use super::report::UseClass;
use camfort_stencil::infer::{Approximation, scheme};

/// A file path with a line and column.
type SourcePosition = (PathBuf, LineColumn);

fn position(location: &Location) -> SourcePosition {
    (location.path.clone(), location.start)
}

/// The results of a comparison, indexed by the statements and references of the new program.
pub struct UseOutcomes<'c> {
    statements: FxHashMap<SourcePosition, StatementOutcome>,
    /// The change of dimensions for the array in each reference, keyed by the reference's position.
    references: FxHashMap<SourcePosition, &'c Layout>,
}

/// The result of comparing the array uses of one statement with their old versions.
#[derive(Clone, Copy)]
struct StatementOutcome {
    /// Whether all array uses in the statement were updated correctly.
    follow: bool,
    /// Whether the indices of an array in the statement were shifted.
    shift: bool,
}

/// The effect of the program's change on the reads of one array that a specification comment names.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ReadChange {
    /// The change affects no statement of the stencil computation.
    Nothing,
    /// Every use is up to date.
    Follows {
        /// The change of the array's dimensions.
        layout: Layout,
        /// Whether shifted indices may have changed the offsets relative to the left side of the assignment.
        shift: bool,
    },
    /// At least one use was not updated correctly.
    Otherwise,
}

impl<'c> UseOutcomes<'c> {
    /// Indexes the array uses of a comparison by their source positions.
    pub fn new(comparison: &'c ProgramComparison) -> Self {
        let mut outcomes = UseOutcomes { statements: FxHashMap::default(), references: FxHashMap::default() };
        for array in &comparison.arrays {
            let shift = array.layout.shift.iter().any(|&shift| shift != 0);
            for array_use in &array.uses {
                let outcome = outcomes
                    .statements
                    .entry(position(&array_use.statement.location()))
                    .or_insert(StatementOutcome { follow: true, shift: false });
                outcome.follow &= array_use.class == UseClass::Follows;
                outcome.shift |= shift;
                outcomes.references.insert(position(&array_use.place.location()), &array.layout);
            }
        }
        outcomes
    }

    /// Returns the effect of the program's change on the reads of one array in a stencil computation.
    pub fn change(&self, read: &ReadArray) -> ReadChange {
        let statements = read.reads.iter().map(|(statement, _)| statement).chain([&read.root]);
        let outcome: Vec<StatementOutcome> =
            statements.filter_map(|statement| self.statements.get(&position(statement)).copied()).collect();
        if outcome.is_empty() {
            return ReadChange::Nothing;
        }
        if !outcome.iter().all(|outcome| outcome.follow) {
            return ReadChange::Otherwise;
        }
        let layout = read.reads.iter().find_map(|(_, reference)| self.references.get(&position(reference)));
        let rank = read.offsets.first().map_or(0, Vec::len);
        ReadChange::Follows {
            layout: layout.map_or_else(|| Layout::same(rank), |layout| (*layout).clone()),
            shift: outcome.iter().any(|outcome| outcome.shift),
        }
    }

    /// Returns whether a specification comment is out of date for the array in `claim`.
    pub fn is_old(&self, comment: &SpecificationComment, claim: &CommentClaim) -> bool {
        let Some(read) = claim.read.as_ref().filter(|_| !claim.holds) else { return false };
        match self.change(read) {
            ReadChange::Follows { layout, shift } => was_right(comment, read, &layout, shift),
            ReadChange::Nothing | ReadChange::Otherwise => false,
        }
    }
}

/// Returns whether a specification comment would match the reads if the array's dimensions had not changed. Only the
/// dimensions that exist in both versions are compared.
fn was_right(comment: &SpecificationComment, read: &ReadArray, layout: &Layout, shift: bool) -> bool {
    let specification = &comment.specification;
    let has_layout_rank = read.offsets.iter().all(|offsets| offsets.len() == layout.rank());
    let keeps_dimensions = layout.added().is_empty() && layout.dropped().is_empty();
    // Adding or removing a dimension can change whether two reads are equal.
    if !has_layout_rank || (keeps_dimensions && specification.read_once != read.read_once) {
        return false;
    }
    let Some(meaning) = comment.meaning.as_ref().map(Unf::<Interval>::to_index) else { return false };
    let is_beyond = |scheme: &Scheme<IntegerSet>| {
        scheme.components.iter().skip(layout.old_rank).any(|component| !component.is_every())
    };
    if meaning.schemes().iter().any(is_beyond) {
        return false;
    }
    let retained_dimensions = layout.kept();
    let old: Vec<(usize, i64)> = retained_dimensions.iter().map(|&(old, _)| (old, 0)).collect();
    let new: Vec<(usize, i64)> = retained_dimensions.iter().map(|&(_, new)| (new, 0)).collect();
    let reads = Unf::new(layout.rank(), read.offsets.iter().map(scheme)).to_index();
    let (Some(mut claimed), Some(code)) = (in_dimensions(&meaning, &old), in_dimensions(&reads, &new)) else {
        return false;
    };
    if shift {
        // A bound cannot be shifted, because it depends on the origin.
        if specification.approximation != Approximation::Exact {
            return true;
        }
        // The lowest offsets give the shift between the code and the claim.
        let shift_in = |dimension: usize| {
            lowest(&code, dimension)
                .zip(lowest(&claimed, dimension))
                .map_or(0, |(code_offset, claimed_offset)| code_offset.saturating_sub(claimed_offset))
        };
        let moves: Vec<(usize, i64)> =
            (0..retained_dimensions.len()).map(|dimension| (dimension, shift_in(dimension))).collect();
        let Some(shifted_claim) = in_dimensions(&claimed, &moves) else { return false };
        claimed = shifted_claim;
    }
    let is_inside = |inner: &Unf<IntegerSet>, outer: &Unf<IntegerSet>| {
        inner.uncovered(outer, &mut Budget::new(STEPS)).map_or(true, |uncovered_point| uncovered_point.is_none())
    };
    let is_lower = specification.approximation == Approximation::AtMost || is_inside(&claimed, &code);
    let is_upper = specification.approximation == Approximation::AtLeast || is_inside(&code, &claimed);
    is_lower && is_upper
}

/// Returns the lowest offset that a stencil region allows in one dimension, ignoring the terms that leave the dimension
/// unconstrained.
fn lowest(region: &Unf<IntegerSet>, dimension: usize) -> Option<i64> {
    let lowest_in_scheme = |scheme: &Scheme<IntegerSet>| match &scheme.components[dimension] {
        Component::Within(set) => set.ranges().first().map(|range| range.0),
        Component::Every => None,
    };
    region.schemes().iter().filter_map(lowest_in_scheme).min()
}
