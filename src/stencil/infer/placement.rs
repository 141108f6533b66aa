//! Decides at which statements an array is specified, and records why it is left out at the others.
//!
//! A comment stands on the statement that shows a neighbour. If scalars bring a difference or an interpolation to a
//! later statement, the last one that has an operator states it too, because only that comment sees the sign in
//! `dudx - dvdy`:
//!
//! ```fortran
//! != stencil centered(depth=1, dim=1) :: a; pointed :: w
//! peak = max(a(i-1), a(i), a(i+1))*w(i)
//! != stencil diff(dim=1, at=1/2) :: u
//! slope = u(i+1) - u(i)
//! != stencil -diff(dim=1, at=1/2) :: u
//! b(i) = peak - slope
//! ```

use std::collections::{BTreeMap, BTreeSet};

use camfort_math::operator::Term;
use camfort_syntax::StatementId;

use super::array_source::ArraySource;
use super::protection::{Cause, Omission, OmittedArray, Protection};
use super::{CoveredArrays, Inference, InferredComputation, Reason};
use crate::StencilOptions;
use crate::computations::ComputationId;

/// The statements that get a comment.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Coverage {
    /// Those that complete a [named scheme](super::named_schemes).
    Schemes,
    /// Those that show a neighbour, or stand in for a load that lacks its comment.
    Neighbours,
    /// Also those to which scalars bring a difference or an interpolation.
    Formulas,
    /// Also those that a comment on a later statement of their formula covers. A list of operators needs these.
    Listing,
    /// Also the pointwise ones.
    All,
}

impl From<&StencilOptions> for Coverage {
    fn from(options: &StencilOptions) -> Self {
        match options {
            StencilOptions { annotates_all: true, .. } => Coverage::All,
            StencilOptions { schemes: true, .. } => Coverage::Schemes,
            _ => Coverage::Formulas,
        }
    }
}

impl Coverage {
    /// Returns the statements on which `check --require` demands a comment.
    pub(crate) fn required(options: &StencilOptions) -> Self {
        match Coverage::from(options) {
            Coverage::Formulas => Coverage::Neighbours,
            written => written,
        }
    }
}

impl Inference {
    /// Returns a computation for each statement that combines places on a grid, with its protection. The condition and
    /// the assignment of an IF statement are two computations, and the one with the better protection counts,
    /// unless the other has none.
    pub fn stencils(&self) -> impl Iterator<Item = (Protection, &InferredComputation)> {
        self.computations.chunk_by(|previous, next| previous.span == next.span).filter_map(|statement| {
            let stencils = statement.iter().filter_map(|computation| Some((computation.protection()?, computation)));
            stencils.max_by_key(|&(protection, _)| protection.precedence())
        })
    }

    /// Returns the computations with the specifications that `infer` writes. `lost_arrays` returns the lower-case names
    /// of the arrays whose specifications an update has just deleted above a statement. These are always replaced.
    pub(crate) fn selected(
        mut self,
        coverage: Coverage,
        covered_arrays: &CoveredArrays,
        lost_arrays: impl Fn(StatementId) -> BTreeSet<String>,
    ) -> Self {
        let placement = Placement::new(&self.computations, coverage, covered_arrays);
        let omissions = Vec::from_iter(self.computations.iter().map(|computation| placement.omissions(computation)));
        for (computation, omissions) in self.computations.iter_mut().zip(omissions) {
            let requested = computation.replacements_for(lost_arrays(computation.insertion_statement));
            for (name, omission) in omissions.into_iter().filter(|(name, _)| !requested.contains(name)) {
                computation.omit(&name, omission);
            }
            computation.stated = covered_arrays.get(&computation.id()).cloned().unwrap_or_default();
            computation.is_pointwise &= coverage != Coverage::All;
        }
        self.forget_covered_neighbours();
        match coverage {
            Coverage::Schemes => self.keep_named_schemes(),
            Coverage::Neighbours | Coverage::Formulas => self.find_covered_loads(),
            Coverage::Listing | Coverage::All => {}
        }
        self.computations.retain(|computation| {
            computation.is_root
                || !computation.specifications.is_empty()
                || computation.rejected().next().is_some()
                || computation.protection() == Some(Protection::Nothing)
        });
        for part in self.computations.iter_mut().filter(|computation| !computation.is_root) {
            // The root accounts for the arrays that only pass through a part. Their sources remain, because the part
            // still reads them.
            for omitted in std::mem::take(&mut part.omitted) {
                let sources =
                    part.sources.iter_mut().filter(|source| source.name.eq_ignore_ascii_case(&omitted.variable));
                sources.for_each(|source| source.shows_neighbour = false);
            }
            let is_shown = |name: &str| {
                part.sources.iter().any(|source| source.shows_neighbour && source.name.eq_ignore_ascii_case(name))
            };
            part.unspecified.retain(|array| part.span.encloses(array.span) || is_shown(&array.variable));
        }
        self
    }
}

/// For each lower-case name of an array, the parts for which a later statement of their formula has an operator.
#[derive(Default)]
pub(super) struct WeighedParts(BTreeMap<String, BTreeSet<StatementId>>);

impl WeighedParts {
    /// Records the arrays whose operators in a computation make those of its parts unnecessary.
    pub(super) fn record(&mut self, computation: &InferredComputation) {
        if computation.subordinate_parts().next().is_none() {
            return;
        }
        for source in computation.sources.iter().filter(|source| computation.has_scheme(source)) {
            self.0.entry(source.name.clone()).or_default().extend(computation.subordinate_parts());
        }
    }

    /// Returns whether a statement reads neighbours of an array, and no later statement of its formula has an operator
    /// for them. Only such a statement repeats the operator that its scalars bring.
    pub(super) fn is_last_reader(&self, statement: StatementId, source: &ArraySource) -> bool {
        source.reads_neighbour && !self.0.get(&source.name).is_some_and(|parts| parts.contains(&statement))
    }
}

/// Pairs of an assignment and the lower-case name of an array.
type AssignedArrays<'c> = BTreeSet<(StatementId, &'c str)>;

/// The facts about a whole file that decide whether an array is specified at a statement.
struct Placement<'c> {
    coverage: Coverage,
    covered_arrays: &'c CoveredArrays,
    /// The computation of each statement. Of the two in a one-line IF, it is the assignment.
    by_statement: BTreeMap<StatementId, &'c InferredComputation>,
    /// The arrays of parts that have no specification, while a later statement of their formula has one.
    covered_later: AssignedArrays<'c>,
    weighed_later: WeighedParts,
    /// The arrays of roots and their parts that the root reads. The index array in `k = cell(i); b(k) = 0` is not one.
    in_formulas: AssignedArrays<'c>,
}

impl<'c> Placement<'c> {
    fn new(computations: &'c [InferredComputation], coverage: Coverage, covered_arrays: &'c CoveredArrays) -> Self {
        let mut covered_later = AssignedArrays::new();
        let mut weighed_later = WeighedParts::default();
        for computation in computations.iter().filter(|computation| computation.is_assignment) {
            for name in covered_arrays.get(&computation.id()).into_iter().flat_map(BTreeMap::keys) {
                covered_later.extend(computation.parts.iter().map(|&part| (part, name.as_str())));
            }
            weighed_later.record(computation);
        }
        if matches!(coverage, Coverage::Schemes | Coverage::Listing) {
            covered_later.clear();
        }
        covered_later.retain(|&(statement, name)| {
            let id = ComputationId { statement, is_assignment: true };
            !covered_arrays.get(&id).is_some_and(|names| names.contains_key(name))
        });
        let by_statement = computations.iter().map(|computation| (computation.statement, computation)).collect();
        let mut in_formulas = AssignedArrays::new();
        for root in computations.iter().filter(|computation| coverage == Coverage::All && computation.is_root) {
            for source in &root.sources {
                let statements = source.other_statements.iter().chain([&root.statement]);
                in_formulas.extend(statements.map(|&statement| (statement, source.name.as_str())));
            }
        }
        Placement { coverage, covered_arrays, by_statement, covered_later, weighed_later, in_formulas }
    }

    /// Returns the arrays that are left out of the comment on a computation, each with the reason.
    fn omissions(&self, computation: &InferredComputation) -> Vec<(String, Omission)> {
        let shows_neighbour = |source: &ArraySource| source.shows_neighbour && self.needs_comment(computation, source);
        let is_stencil = computation.sources.iter().any(shows_neighbour);
        let omission =
            |source: &ArraySource| Some((source.name.clone(), self.omission(computation, source, is_stencil)?));
        computation.sources.iter().filter_map(omission).collect()
    }

    /// Returns the reason to leave an array out, if there is one. `is_stencil` is whether the statement shows a
    /// neighbour.
    fn omission(&self, computation: &InferredComputation, source: &ArraySource, is_stencil: bool) -> Option<Omission> {
        if computation.is_assignment && self.covered_later.contains(&(computation.statement, &source.name)) {
            return Some(Omission::Elsewhere);
        }
        if self.needs_comment(computation, source) {
            return None;
        }
        if self.coverage == Coverage::All {
            let is_in_formula = is_stencil || self.in_formulas.contains(&(computation.statement, &source.name));
            let is_written = source.is_named && is_in_formula || self.stands_in_for_part(computation, source);
            return (!is_written).then_some(Omission::Elsewhere);
        }

        if source.is_table {
            Some(Omission::TableOffset)
        } else if source.reads_neighbour {
            Some(Omission::Elsewhere)
        } else if source.is_uncertain && !(is_stencil && source.is_named) {
            Some(Omission::UnknownOffset)
        } else if source.is_named {
            // A wrong offset or name of a coefficient is a typical slip too.
            (!is_stencil).then_some(Omission::NoNeighbour)
        } else {
            let shows_neighbour = |part: &InferredComputation| part.sources.iter().any(|source| source.shows_neighbour);
            let mut parts = source.other_statements.iter().filter_map(|part| self.by_statement.get(part));
            Some(if parts.any(|part| shows_neighbour(part)) { Omission::Elsewhere } else { Omission::NoNeighbour })
        }
    }

    /// Returns whether the neighbours of an array are a reason to comment on a computation.
    fn needs_comment(&self, computation: &InferredComputation, source: &ArraySource) -> bool {
        if computation.is_limited(&source.name) {
            return true;
        } else if !source.reads_neighbour || source.is_table {
            return false;
        }
        let is_last = || self.weighed_later.is_last_reader(computation.statement, source);
        let is_bare_load = |part: &&InferredComputation| {
            part.is_load(&source.name)
                && !self.covered_arrays.get(&part.id()).is_some_and(|names| names.contains_key(&source.name))
        };
        let mut parts = source.other_statements.iter().filter_map(|part| self.by_statement.get(part));
        let is_wanted = self.coverage != Coverage::Neighbours || parts.any(is_bare_load);
        source.shows_neighbour || is_wanted && computation.has_scheme(source) && is_last()
    }

    /// Returns whether a root has reads of an array from a statement that has no computation, such as a CALL that
    /// gets the whole array.
    fn stands_in_for_part(&self, root: &InferredComputation, source: &ArraySource) -> bool {
        root.is_root && source.other_statements.iter().any(|part| !self.by_statement.contains_key(part))
    }
}

impl InferredComputation {
    /// Returns the parts that leave their operators to this computation.
    fn subordinate_parts(&self) -> impl Iterator<Item = StatementId> {
        // A carried scalar makes a later statement a part too, but the last word is that of the root.
        self.parts.iter().copied().filter(|&part| self.is_assignment && (self.is_root || part < self.statement))
    }

    /// Returns whether an array has an operator that is more than a copy of an element that another statement reads.
    fn has_scheme(&self, source: &ArraySource) -> bool {
        let sum = self.operator_of(&source.name);
        sum.is_some_and(|sum| source.is_named || sum.terms.len() > 1 || !sum.terms.iter().all(Term::is_element))
    }

    /// Returns the arrays that need a new specification after an update has deleted the specifications of
    /// `lost_arrays`. If a lost array is no longer read, it may have been renamed, so all arrays that the statement
    /// names need one.
    fn replacements_for(&self, mut lost_arrays: BTreeSet<String>) -> BTreeSet<String> {
        let is_read = |name: &String| self.sources.iter().any(|source| source.name == *name);
        let named_arrays = self.sources.iter().filter(|source| source.is_named).map(|source| &source.name);
        if !lost_arrays.iter().all(is_read) {
            return named_arrays.cloned().collect();
        }
        lost_arrays.retain(|name| named_arrays.clone().any(|named| named == name));
        lost_arrays
    }

    /// Removes the specifications of an array, and records the reason.
    pub(super) fn omit(&mut self, array: &str, omission: Omission) {
        let spelling = self.remove_specifications(|name| name.eq_ignore_ascii_case(array)).pop();
        self.omitted.extend(spelling.map(|variable| OmittedArray { variable, omission }));
        self.boundary_subscripts.retain(|subscript| !subscript.variable.eq_ignore_ascii_case(array));
    }

    /// Returns whether the computation gets no comment because its own subscripts show no neighbour.
    pub fn is_left_alone(&self) -> bool {
        // The arrays of an evidently pointwise computation need not be listed.
        self.specifications.is_empty() && (self.is_pointwise || !self.omitted.is_empty()) && self.protection().is_none()
    }

    /// Returns the strongest specification of the neighbours that the statement reads, unless some have none. Returns
    /// `None` if it is not a stencil.
    pub fn protection(&self) -> Option<Protection> {
        if self.unspecified.iter().any(|array| array.reason == Reason::NotAComputation) {
            return None;
        } else if !self.hidden_neighbours.is_empty() {
            return Some(Protection::Nothing);
        } else if self.reads_lone_neighbour {
            return None;
        }
        self.shown_neighbours().map(|source| self.protection_of(source)).max_by_key(|kind| kind.precedence())
    }

    /// Returns the specification of one array. A comment that the file has already counts in place of the inferred one.
    fn protection_of(&self, source: &ArraySource) -> Protection {
        match self.stated.get(&source.name) {
            Some(&stated) => stated,
            None if self.operator_of(&source.name).is_some() => Protection::Operator,
            None if self.specifies(&source.name) => Protection::Region,
            None => Protection::Nothing,
        }
    }

    /// Returns whether the statement has a specification of the places at which it reads an array. `pointed(dim=2)`
    /// is not one for `h(east,j) - h(west,j)`, nor `fixed(dim=1)` for `h(n+m) - h(n)`.
    pub(super) fn tells_places_apart(&self, array: &str) -> bool {
        self.sources.iter().filter(|source| source.name.eq_ignore_ascii_case(array)).any(|source| {
            let has_places = match self.protection_of(source) {
                Protection::Nothing => false,
                Protection::Region => !source.has_unnamed_place,
                Protection::Operator => true,
            };
            has_places && (source.reads_neighbour || !source.is_open)
        })
    }

    /// Returns whether the statement only moves a value from one place to another, as one that fills a ghost cell does.
    pub fn is_copy(&self) -> bool {
        self.is_assignment && self.reads_lone_neighbour && self.hidden_neighbours.is_empty()
    }

    /// Returns an array whose neighbours have no specification, with the reason.
    pub(super) fn unprotected_array(&self) -> Option<(&str, Cause)> {
        let mut sources = self.shown_neighbours().filter(|source| self.protection_of(source) == Protection::Nothing);
        let shown = sources
            .find_map(|source| self.unspecified.iter().find(|array| array.variable.eq_ignore_ascii_case(&source.name)));
        let shown = shown.map(|array| (array.variable.as_str(), Cause::Unspecifiable(array.reason)));
        shown.or_else(|| self.hidden_neighbours.first().map(|read| (read.variable.as_str(), read.cause)))
    }

    /// Returns the arrays whose neighbours the statement itself names, unless they are left out on purpose.
    fn shown_neighbours(&self) -> impl Iterator<Item = &ArraySource> {
        let is_omitted = |name: &str| self.omitted.iter().any(|array| array.variable.eq_ignore_ascii_case(name));
        let is_shown = |source: &ArraySource| source.shows_neighbour || self.is_limited(&source.name);
        self.sources.iter().filter(move |source| is_shown(source) && !is_omitted(&source.name))
    }
}
