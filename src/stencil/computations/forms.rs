//! Classifies the form of every index of a computation, for the survey (paper, section 2.1).
//!
//! As in the paper, only DO variables and sections are origins here. So the reads of an array can be described only if
//! all their indices are neighbourhood or absolute indices.

use camfort_semantics::flow::FlowPosition;
use camfort_source::Span;

use super::classify::{Classifier, iterations_of};
use super::contribution::{Contribution, Root};
use super::coordinate::{Axis, ClassifiedRead, Coordinate, LeftSide};
use super::subscript::{Subscript, SubscriptKind};
use super::unit::UnitContext;
use super::{Computation, Reason, describe};
use crate::indices::{IndexAtom, IndexSum};

/// The class of one subscript by its form, such as `i + c` or `f * i + c`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum IndexForm {
    /// `i + c`, or a section that is aligned with the left side: the axis and the offset.
    Neighbour(Axis, i64),
    /// `f * i + c` with a constant factor other than 0 and 1: the axis, the factor and the offset.
    Affine(Axis, i64, i64),
    /// An index that is invariant in the loops, such as `n`. The field is the index expression in normal form.
    Absolute(IndexSum),
    /// Any other index in normal form, with the reason why it cannot be described.
    Other(IndexSum, Reason),
}

/// An array read, with the form (such as `i + c`) of each subscript.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SurveyRead {
    /// One form per dimension. A reference with an index that is neither a neighbourhood index nor absolute has only
    /// one read.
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
    let by_array = describe::group_by_array(unit, root);
    let formula = describe::plain_formula(unit, root, describe::may_combine_elements(&by_array));
    let computation = describe::describe(unit, None, root, &by_array, formula);
    let forms = |contribution: &&Contribution| survey_reads(unit, root.position, &computation.left, contribution);
    let reads = by_array.iter().map(|contributions| contributions.iter().flat_map(forms).collect()).collect();
    SurveyComputation {
        left: left_forms(unit, root),
        reads,
        contributing_assignments: root.contributing_assignments,
        computation,
    }
}

/// Returns the reads of one reference: several if an index has several values.
fn survey_reads(
    unit: &UnitContext<'_>,
    root: FlowPosition,
    left: &LeftSide,
    contribution: &Contribution,
) -> Vec<SurveyRead> {
    let Contribution { ref read, position, ref distance, .. } = *contribution;
    let classifier = Classifier { unit, root, left: Some(left), position, distance };
    let mut reads: Vec<ClassifiedRead> = classifier.reads(read).collect();
    if let Some(index) = reads.iter().position(|read| read.first_obstacle().is_some()) {
        reads = vec![reads.swap_remove(index)];
    }
    let survey_read = |classified: ClassifiedRead| {
        let forms = classified.coordinates.into_iter().zip(&read.subscripts);
        let indices = forms.map(|(coordinate, subscript)| form_of(&classifier, coordinate, subscript)).collect();
        SurveyRead { indices, span: read.span, ordinal: read.ordinal }
    };
    reads.into_iter().map(survey_read).collect()
}

/// Returns the form of each subscript on the left side of a root assignment, or `None` if the left side is a scalar.
fn left_forms(unit: &UnitContext<'_>, root: &Root) -> Option<Vec<IndexForm>> {
    let position = root.position;
    let classifier = Classifier { unit, root: position, left: None, position, distance: &[] };
    let form = |subscript: &Subscript| {
        let mut coordinates = classifier.left_coordinates(subscript);
        let index = coordinates.iter().position(|coordinate| coordinate.reason().is_some()).unwrap_or(0);
        form_of(&classifier, coordinates.swap_remove(index), subscript)
    };
    Some(root.statement.written.as_ref()?.subscripts.iter().map(form).collect())
}

fn form_of(classifier: &Classifier<'_, '_>, coordinate: Coordinate, subscript: &Subscript) -> IndexForm {
    match coordinate {
        Coordinate::Relative(axis, offset) => IndexForm::Neighbour(axis, offset),
        Coordinate::Absolute(index) => IndexForm::Absolute(index.form),
        Coordinate::Other(sum, reason) => affine_form(classifier, subscript).unwrap_or(IndexForm::Other(sum, reason)),
    }
}

/// Returns the form of a subscript that is `f * i + c`.
fn affine_form(classifier: &Classifier<'_, '_>, subscript: &Subscript) -> Option<IndexForm> {
    let values = &classifier.unit.values;
    let SubscriptKind::Index(indices) = &subscript.kind else { return None };
    let [index] = indices.as_slice() else { return None };
    let (IndexAtom::Variable(symbol), factor) = index.form.single_term()? else { return None };
    let common_loop = values.common_loop(classifier.root, classifier.position);
    let (id, variable) =
        values.flow.induction_variables(common_loop).find(|(_, variable)| variable.symbol == *symbol)?;
    let shift = variable.change_over(iterations_of(classifier.distance, id)?)?.checked_mul(factor)?;
    let offset = index.form.constant_term().checked_sub(shift)?;
    (factor != 1).then_some(IndexForm::Affine(Axis::Variable(*symbol), factor, offset))
}
