//! Finds stencils that were probably never right, without any specification.
//!
//! Most real slips are in the first version of their statement, so `infer` would record them as intended. Both rules
//! look for one small change that makes the weights much more regular than they are.

mod near_operator;
mod symmetry;

use std::collections::BTreeSet;

use camfort_diagnostics::{Finding, Location, Rule};
use camfort_math::Budget;
use camfort_math::operator::Weights;
use camfort_math::region::{DecodedIndex, Direction};
use camfort_project::workspace::FileView;
use camfort_semantics::names::ExpressionContext;
use camfort_syntax::forms::as_reference;
use camfort_syntax::visit::{walk_indices, walk_references};
use camfort_syntax::{ConstructKind, Name, Reference, StatementId, Tree};

use crate::computations::{
    ArrayAccess, BasedIndex, ClassifiedRead, Computation, GridFormula, Request, Selection, computations,
};
use crate::formula::{ElementId, MAX_SEARCH_STEPS, StatedNames, WrittenGroup};
use crate::rules;
use crate::spec::ComputationKind;

/// The rules of this module.
pub static RULES: [&Rule; 2] = [&rules::NEAR_OPERATOR, &rules::BROKEN_SYMMETRY];

/// The least number of elements in a suspect stencil. Two are no evidence: `a(i+1) + a(i)` and `a(i+1) - a(i)` are
/// both ordinary.
const MIN_READS: usize = 3;

/// One array of a computation that has a formula.
struct Stencil<'c> {
    tree: &'c Tree,
    computation: &'c Computation,
    formula: &'c GridFormula,
    access: &'c ArrayAccess,
}

/// A way in which a condition depends on the indices of a stencil.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum IndexTest {
    None,
    /// It reads an array there, as in `wet(i,j)`.
    Mask,
    /// It tests an index itself, as in `k == 1`.
    Position,
}

/// Each occurrence of a name without subscripts or components in a statement.
#[derive(Default)]
struct PlainNames {
    all: Vec<Name>,
    in_subscripts: Vec<Name>,
}

impl PlainNames {
    fn new(tree: &Tree, statement: StatementId) -> Self {
        let mut names = PlainNames::default();
        walk_references(&tree.names, &tree.statements[statement].kind, &mut |reference, _| {
            names.all.extend(reference.as_name().map(|name| name.name));
            walk_indices(reference, &mut |index| {
                names.in_subscripts.extend(as_reference(index).and_then(Reference::as_name).map(|name| name.name));
            });
        });
        names
    }

    /// Returns how a condition with these names depends on some indices.
    fn test_of(&self, indices: &[Name]) -> IndexTest {
        let count = |names: &[Name]| names.iter().filter(|name| indices.contains(name)).count();
        match count(&self.all) {
            0 => IndexTest::None,
            all if all > count(&self.in_subscripts) => IndexTest::Position,
            _ => IndexTest::Mask,
        }
    }
}

/// Identifies a suspect stencil in two versions of a file, wherever its statement stands.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct SlipKey {
    /// The text of the statement, in lower case and without blanks.
    statement: String,
    /// The name of the array, in lower case.
    array: String,
    /// The suspect weights. The text of `b(i) = left + right` does not show them.
    weights: Weights,
}

/// Returns the findings for one configuration of a file.
///
/// Parts are examined too: a stencil that is assigned to `t` has no weights in the root `b(i) = max(t, 0.0)`.
pub fn file_slips(view: &FileView<'_>) -> Vec<(SlipKey, Finding)> {
    let tree = view.tree();
    let resolved = view.names();
    let mut slips = Vec::new();
    for computation in
        computations(tree, resolved, &BTreeSet::new(), Request { selection: Selection::Stencils, ..Request::ALL })
    {
        let statement = computation.statement;
        let text = || ExpressionContext { tree, resolved, statement }.text(tree.statements[statement].span);
        for (index, access) in computation.arrays.iter().enumerate() {
            if let Ok(access) = access
                && let Some((weights, finding)) = suspect_weights(tree, &computation, index)
            {
                slips.push((
                    SlipKey { statement: text(), array: access.spelling.to_ascii_lowercase(), weights },
                    finding,
                ));
            }
        }
    }
    slips
}

/// Returns the finding for the array at a position in a computation, if its stencil is suspect.
pub fn slip_finding(tree: &Tree, computation: &Computation, index: usize) -> Option<Finding> {
    suspect_weights(tree, computation, index).map(|(_, finding)| finding)
}

/// Returns the first suspect weights of the array at a position in a computation, with their finding.
fn suspect_weights(tree: &Tree, computation: &Computation, index: usize) -> Option<(Weights, Finding)> {
    let access = computation.arrays[index].as_ref().ok().filter(|access| access.reads.len() >= MIN_READS)?;
    let stencil = Stencil { tree, computation, formula: computation.formula_for(index).ok()?, access };
    let budget = &mut Budget::new(MAX_SEARCH_STEPS);
    let weights = stencil.formula.weights(access, StatedNames::default()).ok()?;

    // Without their values, the constants of a high-order stencil separate its terms. With them, they may join terms
    // that do not belong together.
    let has_other_group = |groups: &Vec<WrittenGroup>| !groups.iter().all(near_operator::is_operator);
    let suspect_groups = |reading| weights.groups(reading, budget).filter(has_other_group);
    let readings: Vec<Vec<WrittenGroup>> =
        weights.extreme_readings().into_iter().map(suspect_groups).collect::<Option<_>>()?;

    // The weights of a product of masks say little about its terms.
    let is_linear =
        |group: &WrittenGroup| !group.fields.contains(&stencil.formula.samples[group.occurrences[0].element].field);
    let mut groups = readings.iter().flatten().filter(|group| is_linear(group) && !near_operator::is_operator(group));
    let (group, finding) = groups
        .clone()
        .find_map(|group| Some((group, stencil.near_operator(group)?)))
        .or_else(|| groups.find_map(|group| Some((group, stencil.broken_symmetry(group)?))))?;
    Some((group.merged.weights.clone(), finding))
}

impl Stencil<'_> {
    fn finding(&self, rule: &'static Rule, message: String) -> Finding {
        let mut finding =
            crate::attach::finding(self.tree, rule, self.tree.statements[self.computation.statement].span, message);
        finding.add_subject(&self.access.spelling);
        finding
    }

    /// Returns whether moving a read of a group to an offset in a dimension (from 0) may take it out of the grid. A
    /// stencil in a boundary row, or under a test of its indices, is narrower than its scheme on purpose.
    fn may_leave_grid(&self, group: &WrittenGroup, dimension: usize, offset: i64) -> bool {
        let offsets = || group.occurrences.iter().map(|occurrence| occurrence.offsets[dimension]);
        let is_wider = offsets().all(|other| other < offset) || offsets().all(|other| other > offset);
        is_wider && (self.is_row(dimension) || self.index_test() != IndexTest::None)
    }

    /// Returns whether the reads keep to fixed rows in a dimension (from 0), as those of `b(1,j) = a(2,j) - a(1,j)` do.
    fn is_row(&self, dimension: usize) -> bool {
        let is_invariant = |read: &ClassifiedRead| read.based_index(dimension).is_some_and(BasedIndex::is_invariant);
        let index = self.access.reads[0].offsets[dimension].map(DecodedIndex::decode);
        let is_free = self.access.kind == ComputationKind::Access
            || index.and_then(DecodedIndex::direction) == Some(Direction::Free);
        !is_free && self.access.classified.iter().any(is_invariant)
    }

    /// Returns how the conditions around the statement depend on its indices.
    fn index_test(&self) -> IndexTest {
        let statement = self.computation.statement;
        let indices = PlainNames::new(self.tree, statement).in_subscripts;
        let choices = self.tree.constructs_around(statement).filter(|construct| construct.kind != ConstructKind::Do);
        let headers = choices.flat_map(|construct| &construct.headers);
        headers.map(|&header| PlainNames::new(self.tree, header).test_of(&indices)).max().unwrap_or(IndexTest::None)
    }

    /// Marks a reference whose offset in one dimension (from 0) should be another one.
    fn blame_offset(&self, finding: &mut Finding, element: ElementId, dimension: usize, [old, new]: [i64; 2]) {
        for read in self.access.reads.iter().filter(|read| read.element == Some(element)) {
            let label = format!("has the offset {old} in dimension {}, and not {new}", dimension + 1);
            finding.blame(Location::from_span(&self.tree.source.texts, read.span), label);
        }
    }
}
