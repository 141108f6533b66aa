//! Array computations: the elements of each array that an assignment reads, relative to its left side.
//!
//! - *root*: an assignment in a loop whose value depends on an array read with an induction variable in its subscripts;
//! - *neighbourhood index*: `i + c` for an induction variable `i`;
//! - *absolute index*: an index that has no induction variable and is invariant in the loops;
//! - *relativisation*: if the left side has `i + c`, every read index over `i` is shifted by `-c`;
//! - *consistency*: in each dimension, the reads use variables of the left side, use a single other variable, or are
//!   absolute;
//! - *multiplicity*: whether two reads that flow to the root have the same subscripts.
//!
//! Entry point: [`computations`]; result: a list of [`Computation`]. Reads are [`Offsets`], the paper's subscript
//! schemes.

#![deny(clippy::wildcard_enum_match_arm)]

mod alignment;
mod call;
mod called;
mod computation;
mod constructor;
mod contribution;
mod coordinate;
mod dimension;
mod dump;
mod forms;
mod function;
mod origins;
mod passed;
mod reader;
mod reads;
mod reason;
mod relative;
mod roots;
mod search;
mod section;
mod subscript;
mod summarise;
mod unit;

pub use computation::{ArrayAccess, Computation, ConstantNames, Offsets, RelativeRead, UndescribedArray};
pub use coordinate::{
    AbsoluteIndex, Axis, ClassifiedRead, Coordinate, LeftSide, WrittenForm, WrittenReference, WrittenSubscript,
};
pub use dump::dump;
pub use forms::{IndexForm, SurveyComputation, SurveyRead};
pub use function::{
    FileReadSummaries, FunctionArray, FunctionDummy, FunctionIndex, FunctionRead, FunctionReads, FunctionSubscript,
    NoLibrary, SummaryLibrary,
};
pub use origins::{BaseKind, BasedIndex, Interpretation, Interpretations, relate_to_origins};
pub use reason::Reason;
pub use relative::{RelativeReads, relate, specifiable_offsets, to_paper_model};
pub use subscript::{ArrayReference, Subscript, SubscriptKind};
pub use summarise::file_summaries;

use std::collections::BTreeSet;

use camfort_semantics::flow::{assignment_of, unit_flow};
use camfort_semantics::names::{ExpressionContext, Resolved};
use camfort_semantics::procedures::FileProcedures;
use camfort_syntax::{StatementId, StatementKind, Tree};

use crate::indices::{ScalarMemo, ValueContext};
use contribution::Root;
use function::ReadSummaries;
use origins::{GridDimensions, Origins, may_have_offset};
use reads::is_array_valued;
use roots::ExtraAssignments;
use unit::UnitContext;

/// Returns all computations of a file in source order: the roots, and the assignments in `specified_statements`, which
/// have a specification. `library` supplies the summaries of functions in other files.
pub fn computations(
    tree: &Tree,
    resolved: &Resolved,
    paper_mode: bool,
    specified_statements: &BTreeSet<StatementId>,
    library: &dyn SummaryLibrary,
) -> Vec<Computation> {
    let may_be_root = |id| may_be_in_root(tree, resolved, paper_mode, id) || !paper_mode && may_have_offset(tree, id);
    let is_needed =
        |statements: &[StatementId]| statements.iter().any(|&id| specified_statements.contains(&id) || may_be_root(id));
    computations_of_units(tree, resolved, paper_mode, specified_statements, library, is_needed)
}

/// Returns the roots of a file in source order, with only DO variables and sections as origins.
pub fn loop_computations(
    tree: &Tree,
    resolved: &Resolved,
    paper_mode: bool,
    library: &dyn SummaryLibrary,
) -> Vec<Computation> {
    let mut computations = Vec::new();
    let is_needed =
        |statements: &[StatementId]| statements.iter().any(|&id| may_be_in_root(tree, resolved, paper_mode, id));
    for_each_unit(tree, resolved, paper_mode, library, is_needed, |unit| {
        let describe = |root: &Root| describe_computation(unit, None, root, false);
        computations.extend(unit.describe_roots(ExtraAssignments::Requested(&BTreeSet::new()), describe).0);
    });
    computations.sort_by_key(|computation: &Computation| computation.statement);
    computations
}

/// Returns the [`computations`] of the program units that hold one of `specified_statements`. No other unit is
/// analysed.
pub fn specified_computations(
    tree: &Tree,
    resolved: &Resolved,
    paper_mode: bool,
    specified_statements: &BTreeSet<StatementId>,
    library: &dyn SummaryLibrary,
) -> Vec<Computation> {
    if specified_statements.is_empty() {
        return Vec::new();
    }
    let is_needed = |statements: &[StatementId]| statements.iter().any(|id| specified_statements.contains(id));
    computations_of_units(tree, resolved, paper_mode, specified_statements, library, is_needed)
}

fn computations_of_units(
    tree: &Tree,
    resolved: &Resolved,
    paper_mode: bool,
    specified_statements: &BTreeSet<StatementId>,
    library: &dyn SummaryLibrary,
    is_needed: impl Fn(&[StatementId]) -> bool,
) -> Vec<Computation> {
    let mut computations = Vec::new();
    let grids = GridDimensions::new(tree, resolved);
    for_each_unit(tree, resolved, paper_mode, library, is_needed, |unit| {
        let flow = unit.values.flow;
        let (Some(&first), Some(&last)) = (flow.statements.first(), flow.statements.last()) else { return };
        let positions =
            specified_statements.range(first..=last).filter_map(|&statement| flow.position(statement)).collect();
        let origins = (!paper_mode).then(|| Origins::new(unit, &grids));
        let describe =
            |root: &Root| describe_computation(unit, origins.as_ref(), root, !specified_statements.is_empty());
        let (roots, covered_positions) = unit.describe_roots(ExtraAssignments::Requested(&positions), describe);
        computations.extend(roots);
        if !paper_mode {
            computations.extend(unit.origin_roots(covered_positions, describe));
        }
    });
    // A specified assignment may also be the root of an origin.
    computations.sort_by_key(|computation: &Computation| (computation.statement, !computation.is_root));
    computations.dedup_by_key(|computation| computation.statement);
    computations
}

/// Returns the computations of a file for the survey, in source order. Besides the roots, these are the assignments in
/// loops or to whole arrays that read only at absolute indices.
pub fn survey_computations(
    tree: &Tree,
    resolved: &Resolved,
    paper_mode: bool,
    library: &dyn SummaryLibrary,
) -> Vec<SurveyComputation> {
    let mut computations = Vec::new();
    let is_needed =
        |statements: &[StatementId]| statements.iter().any(|&id| may_be_in_root(tree, resolved, paper_mode, id));
    for_each_unit(tree, resolved, paper_mode, library, is_needed, |unit| {
        let describe = |root: &Root| forms::survey_computation(unit, root);
        computations.extend(unit.describe_roots(ExtraAssignments::FixedReads, describe).0);
    });
    computations.sort_by_key(|entry: &SurveyComputation| entry.computation.statement);
    computations
}

/// Analyses each program unit whose list of statements `is_needed` accepts.
fn for_each_unit(
    tree: &Tree,
    resolved: &Resolved,
    paper_mode: bool,
    library: &dyn SummaryLibrary,
    is_needed: impl Fn(&[StatementId]) -> bool,
    mut visit: impl FnMut(&UnitContext<'_>),
) {
    let procedures = FileProcedures::new(tree, resolved);
    let summaries = ReadSummaries::new(&procedures, library);
    let changed_by_internal = procedures.changed_by_internal(&procedures.internal_effects());
    for (unit, statements) in procedures.all_statements().iter_enumerated() {
        // The computations of a template or generic subprogram depend on its instance.
        if tree.is_generic(unit) || !is_needed(statements) {
            continue;
        }
        let flow = unit_flow(tree, resolved, unit, statements.clone(), summaries.conservative_effects(unit));
        let names_in_unparsed = relative::names_in_unparsed(tree, resolved, &flow);
        let values = ValueContext {
            tree,
            resolved,
            flow: &flow,
            paper_mode,
            changed_by_internal: &changed_by_internal,
            lower_bounds: &summaries.lower_bounds,
            is_summarising: false,
            memo: ScalarMemo::default(),
        };
        visit(&UnitContext::new(values, &names_in_unparsed, &summaries));
    }
}

/// Returns whether a statement opens a loop, or assigns a whole array or a section. A unit without such a statement has
/// no roots that vary with a loop or section.
fn may_be_in_root(tree: &Tree, resolved: &Resolved, paper_mode: bool, id: StatementId) -> bool {
    let kind = &tree.statements[id].kind;
    let context = ExpressionContext { tree, resolved, statement: id };
    matches!(kind, StatementKind::Do { .. } | StatementKind::ForallConstruct(_) | StatementKind::Forall { .. })
        || !paper_mode && assignment_of(kind).is_some_and(|(target, _, _)| is_array_valued(context, target))
}

/// Builds the `Computation` for a root assignment. `keep_classified` also retains the reads as written, which are
/// needed to check a specification.
fn describe_computation(
    unit: &UnitContext<'_>,
    origins: Option<&Origins<'_, '_>>,
    root: &Root,
    keep_classified: bool,
) -> Computation {
    let by_array = relative::group_by_array(root);
    let mut computation = relative::relativise(unit, root, &by_array);
    if let Some(origins) = origins {
        origins.apply(root, &by_array, &mut computation);
    }
    if keep_classified {
        let loops = &unit.values.flow.loops;
        let induction_variables = unit.values.flow.induction_variables(loops.innermost(root.position));
        computation.loops = induction_variables
            .map(|(id, variable)| (variable.symbol, loops.loops[id].header..=loops.loops[id].last_statement))
            .collect();
    } else {
        computation.interpretations.clear();
        for array in &mut computation.arrays {
            match array {
                Ok(access) => access.classified = Vec::new(),
                Err(undescribed) => {
                    undescribed.classified = Vec::new();
                    undescribed.partly_classified = Box::default();
                    undescribed.partial.iter_mut().for_each(|access| access.classified = Vec::new());
                }
            }
        }
    }
    computation
}
