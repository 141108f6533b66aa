//! Decides at which statements an array is specified, if its reads flow through scalars.
//!
//! A comment stands on the statement that has the subscripts. One region for all the scalars of a formula would be too
//! loose to show a slip, and would name arrays that the reader cannot see:
//!
//! ```fortran
//! != access readOnce, centered(depth=1, dim=1) :: a
//! peak = max(a(i-1), a(i), a(i+1))
//! != access diff2(dim=1) :: a
//! bend = a(i-1) - 2*a(i) + a(i+1)
//! b(i) = peak + nu*bend
//! ```
//!
//! A later statement specifies the array only if it shows weights or offsets that the earlier ones cannot show.

use std::collections::{BTreeMap, BTreeSet};

use camfort_math::operator::{Operator, OperatorSum, Term};
use camfort_math::region::Direction;
use camfort_syntax::{StatementId, Tree};

use super::InferredComputation;
use crate::computations::{
    ArrayAccess, Computation, ComputationId, RelativeRead, specifiable_offsets, statements_on_line,
};

/// The most terms that a comment repeats in order to show their relative signs. It admits a Laplacian, but not a whole
/// equation such as `dudt = advection + diffusion`.
const MAX_REPEATED_TERMS: usize = 3;

/// The places in which a computation reads one array.
#[derive(Clone, Debug)]
pub(super) struct ArraySource {
    /// The name of the array, in lower case.
    pub name: String,
    /// The statements on other lines that read the array.
    pub other_statements: BTreeSet<StatementId>,
    /// Whether the line of the computation reads the array.
    pub is_named: bool,
    /// Whether the array is also the left side.
    is_assigned: bool,
    /// Whether one statement on that line has several reads of it.
    is_combined: bool,
    /// The number of different elements that are read, if components count as one.
    pub element_count: usize,
    /// Whether the array is read at a neighbour, or as in a boundary rule.
    pub reads_neighbour: bool,
    /// Whether such a read is on the line of the computation.
    pub names_neighbour: bool,
    /// Whether a scalar carries a neighbour from an earlier iteration.
    is_carried: bool,
    /// Whether some read is not in the same preprocessor branch as the computation.
    spans_branches: bool,
}

impl ArraySource {
    /// Returns the sources of all described arrays of a computation.
    pub(super) fn all(tree: &Tree, computation: &Computation) -> Vec<Self> {
        let arrays = computation.arrays.iter().enumerate();
        arrays.filter_map(|(index, array)| Some(Self::new(tree, computation, index, array.as_ref().ok()?))).collect()
    }

    fn new(tree: &Tree, computation: &Computation, index: usize, access: &ArrayAccess) -> Self {
        let line = statements_on_line(tree, computation.statement);
        let (direct, others): (Vec<&RelativeRead>, Vec<_>) =
            access.reads.iter().partition(|read| line.contains(&read.statement));
        let other_statements = BTreeSet::from_iter(others.iter().map(|read| read.statement));
        let is_boundary_rule = computation.boundary_arrays.contains(&index);
        let is_neighbour = |read: &RelativeRead| computation.reads_neighbour && (read.is_neighbour || is_boundary_rule);
        ArraySource {
            name: access.spelling.to_ascii_lowercase(),
            is_named: !direct.is_empty(),
            is_assigned: computation.left.array.as_ref() == Some(&access.array),
            is_combined: direct.windows(2).any(|pair| pair[0].statement == pair[1].statement),
            element_count: BTreeSet::from_iter(specifiable_offsets(&access.reads, |dimension| {
                access.interpretation.dimension(dimension).uses_fixed
            }))
            .len(),
            reads_neighbour: access.reads.iter().any(is_neighbour),
            names_neighbour: direct.into_iter().any(is_neighbour),
            is_carried: others.iter().any(|read| read.is_carried && is_neighbour(read)),
            spans_branches: other_statements.iter().any(|&other| {
                let [part, whole] = [other, computation.statement].map(|statement| tree.statements[statement].span);
                tree.source.leaves_conditional(part, whole) || tree.source.leaves_conditional(whole, part)
            }),
            other_statements,
        }
    }
}

/// The arrays to specify, each as a computation and a lower-case name.
pub(super) type Placement = BTreeSet<(ComputationId, String)>;

/// Returns the arrays that the level `neighbours` specifies in a file without comments.
pub(super) fn place_arrays(computations: &[InferredComputation]) -> Placement {
    let assignments = Assignments::new(computations);
    let mut placement = Placement::new();
    let mut deferred = Placement::new();
    for computation in computations {
        let is_stencil = assignments.is_stencil(computation);
        for source in &computation.sources {
            let key = |computation: &InferredComputation| (computation.id(), source.name.clone());
            if !source.reads_neighbour {
                // A wrong offset or name of a coefficient is a typical slip too.
                if source.is_named && is_stencil {
                    placement.insert(key(computation));
                }
                continue;
            }
            if assignments.shows_neighbours(computation, source) {
                placement.insert(key(computation));
            }

            let parts = source.other_statements.iter().filter_map(|&part| assignments.specifier(part, &source.name));
            let fetches = Vec::from_iter(parts.filter(|part| only_fetches(part, &source.name)));
            if assignments.shows_weights(computation, source) && !source.spans_branches {
                // The operator says it all. But configurations that disagree on it would leave no comment anywhere.
                deferred.extend(fetches.into_iter().map(key));
            } else if fetches.iter().any(|part| part.names_neighbour_of(&source.name)) {
                // Beside `west = a(i-1)`, `centre = a(i)` is a point of the stencil too.
                placement.extend(fetches.into_iter().map(key));
                placement.extend(source.is_named.then(|| key(computation)));
            }
        }
    }
    &placement - &deferred
}

/// Returns whether a part fetches one element of an array for a later formula, as `west = a(i-1)` does.
fn only_fetches(part: &InferredComputation, array: &str) -> bool {
    let has_scheme = part.operator_of(array).is_some_and(|sum| !sum.terms.iter().all(Term::is_element));
    !has_scheme && part.source(array).is_some_and(|source| !source.is_combined)
}

impl InferredComputation {
    /// Returns the source of an array, given by its name in any letter case.
    pub(super) fn source(&self, array: &str) -> Option<&ArraySource> {
        self.sources.iter().find(|source| source.name.eq_ignore_ascii_case(array))
    }

    fn names_neighbour_of(&self, array: &str) -> bool {
        self.source(array).is_some_and(|source| source.names_neighbour)
    }
}

/// The described assignments of a file.
struct Assignments<'c>(BTreeMap<StatementId, &'c InferredComputation>);

impl<'c> Assignments<'c> {
    fn new(computations: &'c [InferredComputation]) -> Self {
        let assignments = computations.iter().filter(|computation| computation.is_assignment);
        Assignments(assignments.map(|computation| (computation.statement, computation)).collect())
    }

    /// Returns the computation whose specification covers the reads of an array in an assignment. It is an earlier one
    /// if several on one line read the array.
    fn specifier(&self, statement: StatementId, array: &str) -> Option<&'c InferredComputation> {
        let line = self.0.get(&statement)?.insertion_statement..=statement;
        self.0.range(line).rev().map(|(_, part)| *part).find(|part| part.specification_of(array).is_some())
    }

    /// Returns whether the other arrays of a statement are the coefficients of a stencil.
    fn is_stencil(&self, computation: &InferredComputation) -> bool {
        // `f(i) = f(i) + slope*rdx(i)` completes a stencil, but `f(i) = f(i) + slope` only stores one.
        let has_coefficient = computation.sources.iter().any(|source| source.is_named && !source.is_assigned);
        computation.is_root && computation.reads_neighbour && has_coefficient
            || computation
                .sources
                .iter()
                .any(|source| source.reads_neighbour && self.shows_neighbours(computation, source))
    }

    /// Returns whether a statement shows something about the neighbours of an array that its parts do not.
    fn shows_neighbours(&self, computation: &InferredComputation, source: &ArraySource) -> bool {
        source.names_neighbour || self.shows_weights(computation, source) || self.shows_offsets(computation, source)
    }

    /// Returns whether the operator of an array is more than a multiple of that of an earlier part. `east - west` shows
    /// a difference, and `bend_x + bend_y` the relative sign of its terms, but `-slope` would only repeat a comment.
    fn shows_weights(&self, computation: &InferredComputation, source: &ArraySource) -> bool {
        let Some(sum) = computation.operator_of(&source.name) else { return false };
        if source.is_named {
            // No earlier part knows the weight of `u(i)` in `u(i) + r*bend`.
            return true;
        }
        let earlier_parts = computation.parts.iter().filter(|&&part| part < computation.statement);
        let earlier_sums = earlier_parts.filter_map(|part| self.0.get(part)?.operator_of(&source.name));
        let earlier_schemes = Vec::from_iter(earlier_sums.map(schemes));
        let mut shown = schemes(sum);
        if shown.iter().any(|scheme| !earlier_schemes.iter().any(|earlier| earlier.contains(scheme))) {
            return true;
        }

        // Means such as `k_east` and `k_west` are coefficients. Their signs belong to the differences that they weigh.
        shown.retain(|scheme| scheme.iter().any(|operator| operator.derivative > 0));
        shown.len() > 1
            && sum.terms.len() <= MAX_REPEATED_TERMS
            && !earlier_schemes.iter().any(|earlier| shown.is_subset(earlier))
    }

    /// Returns whether only a root can show which neighbours of an array are read. That is so if a part cannot have a
    /// comment, or if the offsets arise later, as in `t = a(i); b(i+1) = t` and with a carried scalar.
    fn shows_offsets(&self, root: &InferredComputation, source: &ArraySource) -> bool {
        if !root.is_root {
            return false;
        }
        let parts =
            source.other_statements.iter().map(|&part| self.specifier(part, &source.name)?.source(&source.name));
        let Some(parts) = parts.collect::<Option<Vec<_>>>() else { return true };
        source.is_carried || !parts.iter().any(|part| part.names_neighbour)
    }
}

/// Returns the differences and interpolations of each term, without those properties that depend on the left side.
fn schemes(sum: &OperatorSum) -> BTreeSet<Vec<Operator>> {
    let scheme = |term: &Term| {
        let operators = term.operators.iter().filter(|operator| !operator.is_shift());
        operators.map(|operator| Operator { direction: Direction::Usual, ..operator.clone() }).collect()
    };
    sum.terms.iter().filter(|term| !term.is_element()).map(scheme).collect()
}
