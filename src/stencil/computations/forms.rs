//! Classifies the form of every index of a computation, for the survey (paper, section 2.1).
//!
//! [`super::relate`] stops at the first index that cannot be described, whereas this module gives every index a form.
//! The two agree: the reads of an array can be classified if and only if all their indices are neighbourhood or
//! absolute indices.

use camfort_semantics::flow::FlowPosition;
use camfort_source::Span;

use super::contribution::{Contribution, Root};
use super::coordinate::{Axis, Coordinate, classify_reference, classify_subscript, iterations_of};
use super::subscript::{ArrayReference, Subscript, SubscriptKind};
use super::unit::UnitContext;
use super::{Computation, Reason, relative};
use crate::indices::{Distance, IndexAtom, IndexSum, ValueContext};

/// The class of one subscript by its form, such as `i + c` or `f * i + c`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum IndexForm {
    /// `i + c`, or a section that is aligned with the left side: the axis and the offset.
    Neighbour(Axis, i64),
    /// `f * i + c` with a constant factor other than 0 and 1: the axis, the factor and the offset.
    Affine(Axis, i64, i64),
    /// An index that is invariant in the loops, such as `n`. The field is the index expression in normal form.
    Absolute(IndexSum),
    /// Any other index, with the reason why it cannot be described.
    Other(Reason),
}

/// An array read, with the form (such as `i + c`) of each subscript.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SurveyRead {
    /// One form per dimension. If some index is neither a neighbourhood index nor absolute, each index with several
    /// values is represented by its first value.
    pub indices: Vec<IndexForm>,
    pub span: Span,
    /// A number that distinguishes the reads made by one function reference, or 0 for a direct read.
    pub ordinal: u32,
}

/// An array computation, with the form (such as `i + c`) of every subscript on both sides.
#[derive(Clone, Debug)]
pub struct SurveyComputation {
    /// The description of the computation. Its assignment is either a computation root, or reads arrays only at
    /// absolute indices and is in a loop or assigns a whole array.
    pub computation: Computation,
    /// The forms of the indices on the left side, or `None` if the left side is a scalar.
    pub left: Option<Vec<IndexForm>>,
    /// The reads of each array, in the order of the arrays.
    pub reads: Vec<Vec<SurveyRead>>,
    /// Number of other assignments whose values flow to this assignment.
    pub contributing_assignments: usize,
}

/// Describes the computation of a root assignment, and determines the form of each of its subscripts.
pub(super) fn survey_computation(unit: &UnitContext<'_>, root: &Root) -> SurveyComputation {
    let by_array = relative::group_by_array(root);
    let reads = by_array.iter().map(|(_, contributions)| {
        contributions.iter().flat_map(|contribution| survey_reads(&unit.values, root.position, contribution)).collect()
    });
    SurveyComputation {
        left: left_forms(unit, root),
        reads: reads.collect(),
        contributing_assignments: root.contributing_assignments,
        computation: relative::relativise(unit, root, &by_array),
    }
}

/// Returns the reads of one reference: several if an index has several values.
fn survey_reads(values: &ValueContext<'_>, root: FlowPosition, contribution: &Contribution) -> Vec<SurveyRead> {
    let read: &ArrayReference = &contribution.read;
    let survey_read = |indices| SurveyRead { indices, span: read.span, ordinal: read.ordinal };
    let mut classified_reads = Vec::new();
    let Err((reason, blamed_span)) = classify_reference(values, root, contribution, &mut classified_reads) else {
        let form_of = |coordinate| match coordinate {
            Coordinate::Relative(axis, offset) => IndexForm::Neighbour(axis, offset),
            Coordinate::Absolute(index) => IndexForm::Absolute(index.form),
        };
        let forms = classified_reads.into_iter().map(|read| read.coordinates.into_iter().map(form_of).collect());
        return forms.map(survey_read).collect();
    };
    let path = FlowPath { root, read: contribution.position, distance: Distance::from_slice(&contribution.distance) };
    let mut indices: Vec<IndexForm> =
        read.subscripts.iter().map(|subscript| subscript_form(values, &path, subscript)).collect();
    let is_special = |form: &IndexForm| matches!(form, IndexForm::Affine(..) | IndexForm::Other(_));
    if !indices.iter().any(is_special) {
        // Each index is valid, but the pairing of their values is unknown.
        let dimension = read.subscripts.iter().position(|subscript| subscript.span == blamed_span).unwrap_or(0);
        if let Some(index) = indices.get_mut(dimension) {
            *index = IndexForm::Other(reason);
        }
    }
    vec![survey_read(indices)]
}

/// Returns the form of each subscript on the left side of a root assignment, or `None` if the left side is a scalar.
fn left_forms(unit: &UnitContext<'_>, root: &Root) -> Option<Vec<IndexForm>> {
    let Root { position, written: ref references, .. } = *root;
    let path = FlowPath { root: position, read: position, distance: Distance::new() };
    let form_of = |subscript: &Subscript| match &subscript.kind {
        // The sections of the left side define the axes.
        SubscriptKind::Aligned { axis, .. } => IndexForm::Neighbour(Axis::Section(*axis), 0),
        SubscriptKind::Index(_) | SubscriptKind::Window(_) | SubscriptKind::Other(_) | SubscriptKind::Unaligned(_) => {
            subscript_form(&unit.values, &path, subscript)
        }
    };
    let forms = references.iter().flat_map(|reference| &reference.subscripts).map(form_of);
    (!references.is_empty()).then(|| forms.collect())
}

/// The data-flow path from an array read to the root assignment that uses its value.
struct FlowPath {
    root: FlowPosition,
    read: FlowPosition,
    distance: Distance,
}

/// Returns the form of one subscript, using its first value if it has several.
fn subscript_form(values: &ValueContext<'_>, path: &FlowPath, subscript: &Subscript) -> IndexForm {
    let reason = match classify_subscript(values, path.root, path.read, &path.distance, subscript) {
        Ok(candidates) => match candidates.first_interior() {
            Some(Coordinate::Relative(axis, offset)) => return IndexForm::Neighbour(*axis, *offset),
            Some(Coordinate::Absolute(index)) => return IndexForm::Absolute(index.form.clone()),
            None => Reason::NonNeighbourIndex,
        },
        Err(reason) => reason,
    };
    affine_form(values, path, subscript).unwrap_or(IndexForm::Other(reason))
}

/// Returns the form of a subscript that is `f * i + c`.
fn affine_form(values: &ValueContext<'_>, path: &FlowPath, subscript: &Subscript) -> Option<IndexForm> {
    let SubscriptKind::Index(indices) = &subscript.kind else { return None };
    let [index] = indices.as_slice() else { return None };
    let (IndexAtom::Variable(symbol), factor) = index.form.single_term()? else { return None };
    let common_loop = values.common_loop(path.root, path.read);
    let (id, variable) =
        values.flow.induction_variables(common_loop).find(|(_, variable)| variable.symbol == *symbol)?;
    let shift = variable.change_over(iterations_of(&path.distance, id)?)?.checked_mul(factor)?;
    let offset = index.form.constant_term().checked_sub(shift)?;
    (factor != 1).then_some(IndexForm::Affine(Axis::Variable(*symbol), factor, offset))
}
