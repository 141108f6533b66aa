//! The conditions on the edges between basic blocks.

use std::cmp::Ordering;

use camfort_math::symbolic::{Condition, constant};
use camfort_semantics::flow::{BlockId, BranchChoice, FlowPosition};
use camfort_syntax::{CaseRange, Expression, StatementKind};
use thin_vec::ThinVec;

use super::point::Point;
use super::store::VariableOrigin;

/// Returns the condition of each edge that leaves the block ending at `position`. DO statements are handled by the
/// loop traversal.
pub(super) fn edge_conditions(
    point: &mut Point<'_, '_>,
    position: FlowPosition,
    targets: &[BlockId],
) -> Vec<Condition> {
    let (tree, flow) = (point.unit.code.tree, point.unit.code.flow);
    if targets.len() < 2 {
        return vec![Condition::True; targets.len()];
    }
    let is_loop = matches!(tree.statements[flow.statements[position]].kind, StatementKind::Do { .. });
    let choice = if is_loop { None } else { flow.branch(tree, position, targets) };
    let conditions = choice.and_then(|choice| match choice {
        BranchChoice::Test { condition, outcomes } => {
            let condition = point.condition(condition);
            let edge_condition = |is_true| if is_true { condition.clone() } else { condition.not() };
            Some(outcomes.into_iter().map(edge_condition).collect())
        }
        BranchChoice::Case { selector, cases } => select_case(point, targets, selector, &cases),
        BranchChoice::Comparison { value, outcomes } => comparison_conditions(point, value, &outcomes),
    });
    conditions.unwrap_or_else(|| targets.iter().map(|_| unknown_condition(point)).collect())
}

/// Returns a new Boolean variable as the condition of a branch that is not modelled.
fn unknown_condition(point: &mut Point<'_, '_>) -> Condition {
    Condition::Logical(point.fresh("a branch", VariableOrigin::Opaque(ThinVec::new())), true)
}

fn select_case(
    point: &mut Point<'_, '_>,
    targets: &[BlockId],
    selector: &Expression,
    cases: &[(BlockId, &[CaseRange])],
) -> Option<Vec<Condition>> {
    let is_integer = point.is_integer(selector);
    let value = is_integer.then(|| point.integer(selector));
    let reads = point.variables_read(selector);
    let mut case_edges: Vec<(BlockId, Condition)> = Vec::new();
    for &(block, ranges) in cases {
        let condition = match &value {
            Some(value) => {
                let in_range = ranges.iter().map(|range| in_range(point, value, range)).collect::<Option<Vec<_>>>();
                Condition::any(in_range?)
            }
            None => {
                let reads = reads.iter().copied().collect();
                let origin =
                    if point.is_data(selector) { VariableOrigin::Data(reads) } else { VariableOrigin::Opaque(reads) };
                Condition::Logical(point.fresh("a case", origin), true)
            }
        };
        case_edges.push((block, condition));
    }
    // The default applies to CASE DEFAULT (an invalid program may have several) and to the code after the construct.
    let default = Condition::all(case_edges.iter().map(|(_, condition)| condition.not()));
    let case_edge = |target: &BlockId| case_edges.iter().find(|(block, _)| block == target);
    Some(targets.iter().map(|target| case_edge(target).map_or(&default, |(_, condition)| condition).clone()).collect())
}

fn in_range(point: &mut Point<'_, '_>, value: &camfort_math::symbolic::Term, range: &CaseRange) -> Option<Condition> {
    match range {
        CaseRange::Value(expression) => Condition::equal(value, &point.integer(expression)),
        CaseRange::Range(lower, upper) => {
            let lower = match lower {
                Some(lower) => Condition::at_most(&point.integer(lower), value)?,
                None => Condition::True,
            };
            let upper = match upper {
                Some(upper) => Condition::at_most(value, &point.integer(upper))?,
                None => Condition::True,
            };
            Some(Condition::all([lower, upper]))
        }
    }
}

/// Returns the conditions on the edges of a computed GO TO or an arithmetic IF, if it tests an integer.
fn comparison_conditions(
    point: &mut Point<'_, '_>,
    expression: &Expression,
    outcomes: &[Vec<(Ordering, i64)>],
) -> Option<Vec<Condition>> {
    let value = point.is_integer(expression).then(|| point.integer(expression))?;
    let compare = |&(order, bound): &(Ordering, i64)| match order {
        Ordering::Less => Condition::less(&value, &constant(bound)),
        Ordering::Equal => Condition::equal(&value, &constant(bound)),
        Ordering::Greater => Condition::less(&constant(bound), &value),
    };
    outcomes
        .iter()
        .map(|comparisons| comparisons.iter().map(compare).collect::<Option<Vec<_>>>().map(Condition::any))
        .collect()
}
