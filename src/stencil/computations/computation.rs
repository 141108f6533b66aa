//! The description of an array computation.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use camfort_semantics::expression::NamePath;
use camfort_semantics::names::SymbolId;
use camfort_semantics::values::ArrayKey;
use camfort_source::Span;
use camfort_syntax::{StatementId, UnitId};
use serde::{Deserialize, Serialize};

use super::access::{ArrayAccess, Description, UndescribedArray, classified_mut, parts_of};
use super::coordinate::{ClassifiedRead, LeftSide};
use super::relative::{StatementReads, relate};
use super::{GridAssignment, Interpretation, Reason};
use crate::formula::Obstacle;
use crate::spec::ComputationKind;

/// The identity of a computation in its file. A one-line IF may have two computations.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct ComputationId {
    pub statement: StatementId,
    /// Whether the computation is the statement's assignment, and not its condition, mask, bounds or arguments.
    pub is_assignment: bool,
}

/// An array computation: an assignment (the *root*), with the arrays whose elements flow into its value. The condition,
/// mask, bounds and arguments of a statement form a computation too, which has no left side.
#[derive(Clone, Debug)]
pub struct Computation {
    /// The statement that is the root of the computation.
    pub statement: StatementId,
    /// Whether the root is an assignment.
    pub is_assignment: bool,
    /// The program unit that contains the root.
    pub unit: UnitId,
    /// The left side of the assignment, which determines whether the computation is a `stencil` or an `access`.
    pub left: LeftSide,
    /// Whether the statement is a computation root, that is, it depends on an array read that varies with a loop or
    /// section, or reads a neighbour or two elements of one array. Any other statement is described only at the
    /// caller's request.
    pub is_root: bool,
    /// Whether the statement may get a comment although it is not a root. A scalar that flows to a root may.
    pub is_part: bool,
    /// The assignments to the scalars that flow to this statement, in source order. A very long list is
    /// incomplete.
    pub parts: Vec<StatementId>,
    /// The array and the span of a read with an offset in an assignment that is missing from `parts`.
    pub omitted_neighbour: Option<(NamePath, Span)>,
    /// Whether the statement is a root although no read of it varies with a DO variable or a section.
    pub is_origin_root: bool,
    /// Whether the computation is a root that evidently reads no neighbour, is the only computation on its line,
    /// and has no specification.
    pub is_pointwise: bool,
    /// Whether the computation reads only one element of one array.
    pub reads_one_element: bool,
    pub formula_kind: FormulaKind,
    pub index_reading: IndexReading,
    /// Whether the computation reads a neighbour, or is a boundary rule.
    pub reads_neighbour: bool,
    /// The positions in `arrays` of the arrays that are read as in a boundary rule, such as `a(0) = a(n)`.
    pub boundary_arrays: Vec<usize>,
    /// The positions in `arrays` of the arrays that are read as tables, so that their offsets are not those of a grid.
    pub tables: Vec<usize>,
    /// The positions in `arrays` of the arrays whose offsets would change with a named constant.
    pub other_layouts: Vec<usize>,
    /// The arrays whose descriptions may lack a neighbour.
    pub uncertain_arrays: Vec<UncertainArray>,
    /// The arrays that are read at two places, whether or not their offsets are known, each with one of these reads.
    pub combined_reads: Vec<(ArrayKey, Span)>,
    /// The enclosing induction variables, innermost first, each with the statements of its loop. The list is empty
    /// unless the caller asked for specific statements, as `check` does.
    pub loops: Vec<(SymbolId, RangeInclusive<StatementId>)>,
    /// The arrays, in the order of their first reads.
    pub arrays: Vec<Description>,
    /// The arithmetic of the assignment. It is recorded only if an array may have an operator.
    pub formula: Result<Box<GridAssignment>, Obstacle>,
    /// The positions in `arrays` of the arrays whose weights in `formula` may differ in another build.
    pub varying_weights: Vec<usize>,
    /// The positions in `arrays` of the arrays that `infer` does not mention, because another specification implies
    /// them. An example is `list` in `i = list(p)`, which only supplies an origin.
    pub implied_arrays: Vec<usize>,
    /// For each position in `arrays`, the later computations on the same line that read the array, with their left
    /// sides. One specification covers all these reads together.
    pub shared_arrays: BTreeMap<usize, Vec<(LeftSide, Description)>>,
    /// The positions in `arrays` of the arrays that another assignment on the line reads with the other
    /// [kind](Self::kind_of).
    pub contested_arrays: Vec<usize>,
    /// The description with the earlier terms of a sum, if this one has only the increment. It is present only if the
    /// file has specifications, or the request [keeps it](super::Request::keeps_details).
    pub total: Option<Box<Computation>>,
}

/// The way in which the formula and the reads of a computation were found.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum FormulaKind {
    Plain,
    /// Its loops and sums are unrolled. Such a computation only serves for operators.
    Detailed,
    /// It also follows branches and small local arrays. Such a computation only serves for `limited` operators.
    Followed,
}

/// The interpretation of returned indices, of indices with several values, and of those that a call does not change.
/// Both interpretations are true, so a specification may use either.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum IndexReading {
    /// It has no such index.
    Plain,
    /// The indices are [followed](crate::indices::ValueContext::follows_indices), as `infer` does by itself.
    Followed,
    /// A result is an origin of its own, and all values at a point count.
    AsWritten,
}

/// An array that may be read at a neighbour which no description shows, as in `p(i-side)`.
#[derive(Clone, Copy, Debug)]
pub struct UncertainArray {
    /// The position of the array in its computation.
    pub index: usize,
    /// The span of a read that is combined with another place on the grid, as in `p(i-side) - p(i)`.
    pub combined_read: Option<Span>,
}

impl Computation {
    pub fn id(&self) -> ComputationId {
        ComputationId { statement: self.statement, is_assignment: self.is_assignment }
    }

    /// Returns the word that selects the array at a position in `arrays`, among the computations on its line. It is
    /// `access` for a scalar, even if that has a frame.
    pub fn kind_of(&self, index: usize) -> ComputationKind {
        if self.left.has_frame {
            return ComputationKind::Access;
        }
        self.arrays[index].as_ref().map_or(self.left.kind, |access| access.as_inferred().kind)
    }

    /// Returns whether the offsets of the array at a position in `arrays` are large, or depend on a named constant.
    pub(crate) fn is_displaced(&self, index: usize) -> bool {
        self.other_layouts.contains(&index) || self.arrays[index].as_ref().is_ok_and(ArrayAccess::has_far_offset)
    }

    /// Removes the description of each array for which `obstacle` returns a reason and its location.
    pub(crate) fn withdraw(&mut self, obstacle: impl Fn(&ArrayAccess) -> Option<(Reason, Span)>) {
        for (index, description) in self.arrays.iter_mut().enumerate() {
            if let Some(problem) = description.as_ref().ok().and_then(&obstacle) {
                if let Some(read) = description.iter().flat_map(|access| &access.reads).find(|read| read.is_neighbour) {
                    self.uncertain_arrays.push(UncertainArray { index, combined_read: Some(read.span) });
                }
                let (array, spelling, _) = parts_of(description);
                *description = Err(UndescribedArray::new(array, spelling, problem));
            }
        }
    }

    /// Returns the formula that has all reads of the array at a position in `arrays`.
    ///
    /// # Errors
    ///
    /// The reason why there is none.
    pub fn formula_for(&self, index: usize) -> Result<&GridAssignment, &Obstacle> {
        if self.shared_arrays.contains_key(&index) {
            return Err(&Obstacle::NoFormula);
        }
        if self.varying_weights.contains(&index) { Err(&Obstacle::DependsOnBuild) } else { self.formula.as_deref() }
    }

    /// Frees the classified reads that inference does not need.
    pub(super) fn forget_unneeded_reads(&mut self) {
        for index in 0..self.arrays.len() {
            if self.formula.is_err() && !self.has_interpretations(index) {
                *classified_mut(&mut self.arrays[index]) = Vec::new();
            }
        }
    }

    /// Returns whether the weights may differ in another build.
    pub(crate) fn has_build_dependent_formula(&self) -> bool {
        matches!(self.formula, Err(Obstacle::DependsOnBuild))
    }

    /// Returns whether the description of the array at a position in `arrays` depends on its interpretation.
    pub fn has_interpretations(&self, index: usize) -> bool {
        let (.., reads) = parts_of(&self.arrays[index]);
        let has_base = reads.iter().any(ClassifiedRead::has_base);
        let LeftSide { kind, has_frame, ref further_axes, .. } = self.left;
        let has_own_axes = kind == ComputationKind::Stencil && !has_frame && further_axes.is_empty();
        !reads.is_empty() && (has_base || !has_own_axes || !self.shared_arrays.is_empty())
    }

    /// Returns whether a statement that reads the array at a position in `arrays` has a constant subscript on its left.
    pub(crate) fn has_constant_on_left(&self, index: usize) -> bool {
        let mut bases = self.descriptions_on_line(index).flat_map(|(left, _)| left.bases());
        bases.any(|(_, base)| base.form.as_constant().is_some())
    }

    /// Describes the array at a position in `arrays` under an interpretation, together with its other reads on the
    /// line.
    ///
    /// # Errors
    ///
    /// The reason why no specification can describe the reads in this way.
    pub fn describe(&self, index: usize, interpretation: &Interpretation) -> Description {
        let mut description = self.measure(index, interpretation);
        // An empty list shows that some reads of the line are unknown, and must stay empty.
        if self.descriptions_on_line(index).all(|(_, description)| !parts_of(description).2.is_empty()) {
            *classified_mut(&mut description) = parts_of(&self.arrays[index]).2.to_vec();
        }
        description
    }

    /// Like [`Self::describe`], but the result has no classified reads.
    pub(crate) fn measure(&self, index: usize, interpretation: &Interpretation) -> Description {
        let (array, spelling, _) = parts_of(&self.arrays[index]);
        let mut parts = Vec::new();
        for (left, description) in self.descriptions_on_line(index) {
            match parts_of(description) {
                (.., []) => return description.clone(),
                (.., reads) => parts.push((left, reads)),
            }
        }
        if interpretation.selects_stencils && parts.iter().any(|(left, _)| left.array.is_some()) {
            parts.retain(|(left, _)| left.array.is_some());
            let is_in_place = |part: &StatementReads<'_>| {
                let access = relate(array, spelling, &[*part], interpretation);
                access.is_ok_and(|access| access.kind == ComputationKind::Stencil && !access.reads_neighbour())
            };
            parts.drain(..parts.iter().position(|part| !is_in_place(part)).unwrap_or(0));
        }
        relate(array, spelling, &parts, interpretation)
    }

    /// Returns the description of an array in each statement of the line, with the left side there.
    fn descriptions_on_line(&self, index: usize) -> impl Iterator<Item = (&LeftSide, &Description)> {
        let others = self.shared_arrays.get(&index).into_iter().flatten();
        [(&self.left, &self.arrays[index])].into_iter().chain(others.map(|(left, description)| (left, description)))
    }
}
