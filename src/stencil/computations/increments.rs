//! Statements that add to a scalar. `s = s + a(i+1) - a(i)` is described by its *increment*, `a(i+1) - a(i)`, because
//! the earlier terms of `s` have their own statements, and may depend on a branch. A specification may also describe
//! the *total*, as in the paper.

use camfort_math::operator::Rational;
use camfort_semantics::flow::{FlowPosition, VariableId};
use camfort_source::limits;

use super::Computation;
use super::contribution::Root;
use super::search::FlowSearch;
use super::unit::UnitContext;
use crate::formula::{MAX_NODES, Operation};

/// Returns the increment of an assignment, if that adds to a scalar whose earlier terms read arrays.
pub(super) fn increment_of(
    unit: &UnitContext<'_>,
    search: &mut FlowSearch<'_, '_>,
    total: &Computation,
    describe: &dyn Fn(&Root) -> Computation,
) -> Option<Computation> {
    if !total.is_assignment || total.is_pointwise {
        return None;
    }
    let position = unit.values.flow.position(total.statement)?;
    let increment = search.increment(position, accumulator(unit, position)?);
    if increment.contributions.len() == search.contributions(position).contributions.len() {
        return None;
    }
    let Computation { is_root, is_part, is_origin_root, .. } = *total;
    Some(Computation { is_root, is_part, is_origin_root, ..describe(&increment) })
}

/// Returns the scalar that an assignment sets, if it is also a term of the right side.
fn accumulator(unit: &UnitContext<'_>, position: FlowPosition) -> Option<VariableId> {
    let variable = unit.values.assigned_scalar(position)?;
    let statement =
        unit.assignment(position).filter(|statement| !limits::exceeds!(statement.nodes.len(), MAX_NODES))?;
    let mut terms = Vec::from_iter(statement.nodes.indices().next_back());
    while let Some(term) = terms.pop() {
        let node = statement.nodes.get(term)?;
        if node.coefficient != Rational::ONE {
            continue;
        }
        if let Operation::Sum(operands) = &node.operation {
            terms.extend(operands);
        } else if statement.scalars.iter().any(|(id, scalar)| *id == term && scalar.variable == Some(variable)) {
            return Some(variable);
        }
    }
    None
}
