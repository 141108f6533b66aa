//! Finds stencils that were probably never right, without any specification.
//!
//! Most real slips are in the first version of their statement, so `infer` would record them as intended. Both rules
//! look for one small change that makes the weights much more regular than they are.

mod near_operator;
mod symmetry;

use std::collections::BTreeSet;

use camfort_diagnostics::{Finding, Location, Rule};
use camfort_project::workspace::FileView;
use camfort_semantics::names::ExpressionContext;
use camfort_syntax::Tree;

use crate::computations::{ArrayAccess, Computation, GridFormula, NoLibrary, computations};
use crate::formula::{ElementId, WrittenGroup};
use crate::rules;

/// The rules of this module.
pub static RULES: [&Rule; 2] = [&rules::NEAR_OPERATOR, &rules::BROKEN_SYMMETRY];

/// One array of a computation that has a formula.
struct Stencil<'c> {
    tree: &'c Tree,
    computation: &'c Computation,
    formula: &'c GridFormula,
    access: &'c ArrayAccess,
}

/// Returns the findings for one configuration of a file, each with the text of its statement.
pub fn file_slips(view: &FileView<'_>) -> Vec<(String, Finding)> {
    let (tree, resolved, mut slips) = (view.tree(), view.names(), Vec::new());
    for computation in computations(tree, resolved, false, &BTreeSet::new(), &NoLibrary) {
        let statement = computation.statement;
        let text = || ExpressionContext { tree, resolved, statement }.text(tree.statements[statement].span);
        let findings = (0..computation.arrays.len()).filter_map(|index| slip_finding(tree, &computation, index));
        slips.extend(findings.map(|finding| (text(), finding)));
    }
    slips
}

/// Returns the finding for the array at a position in a computation, if its stencil is suspect.
pub fn slip_finding(tree: &Tree, computation: &Computation, index: usize) -> Option<Finding> {
    let access = computation.arrays[index].as_ref().ok().filter(|access| access.reads.len() >= 3)?;
    let stencil = Stencil { tree, computation, formula: computation.formula_for(index).ok()?, access };
    let weights = stencil.formula.weights(access).ok()?;
    // Without their values, the constants of a high-order stencil separate its terms. With them, they may join terms
    // that do not belong together.
    let has_only_operators = |groups: &[WrittenGroup]| groups.iter().all(near_operator::is_operator);
    let readings: Vec<Vec<WrittenGroup>> =
        weights.readings().map_while(|groups| (!has_only_operators(&groups)).then_some(groups)).collect();
    if readings.len() < weights.reading_count() {
        return None;
    }
    let mut groups = readings.iter().flatten().filter(|group| !near_operator::is_operator(group));
    groups
        .clone()
        .find_map(|group| stencil.near_operator(group))
        .or_else(|| groups.find_map(|group| stencil.broken_symmetry(group)))
}

impl Stencil<'_> {
    fn finding(&self, rule: &'static Rule, message: String) -> Finding {
        let mut finding =
            crate::attach::finding(self.tree, rule, self.tree.statements[self.computation.statement].span, message);
        finding.add_subject(&self.access.spelling);
        finding
    }

    /// Marks a reference whose offset in one dimension (from 0) should be another one.
    fn blame_offset(&self, finding: &mut Finding, element: ElementId, dimension: usize, [old, new]: [i64; 2]) {
        for read in self.access.reads.iter().filter(|read| read.element == Some(element)) {
            let label = format!("has the offset {old} in dimension {}, and not {new}", dimension + 1);
            finding.blame(Location::from_span(&self.tree.source.texts, read.span), label);
        }
    }
}
