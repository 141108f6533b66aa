//! Statements that add to a scalar. `s = s + a(i+1) - a(i)` is described by its *increment*, `a(i+1) - a(i)`, because
//! the earlier terms of `s` have their own statements, and may depend on a branch. A specification may also describe
//! the *total*, as in the paper.

use camfort_math::operator::Rational;
use camfort_semantics::flow::{FlowPosition, VariableId};
use camfort_source::limits;

use super::Computation;
use super::contribution::Root;
use super::lines::is_only_assignment;
use super::parts::{MAX_SHORT_SUM, chain_length};
use super::search::FlowSearch;
use super::unit::UnitContext;
use crate::formula::{MAX_NODES, Operation};

/// Returns the increment of an assignment that adds to a scalar with many definitions, without a search of the earlier
/// terms. Returns `None` if the increment reads no array.
pub(super) fn term_of_long_sum(
    unit: &UnitContext<'_>,
    search: &mut FlowSearch<'_, '_>,
    position: FlowPosition,
) -> Option<Root> {
    let statement = unit.values.flow.statements[position];
    if chain_length(unit, position) <= MAX_SHORT_SUM || !is_only_assignment(unit.values.tree, statement) {
        return None;
    }
    let increment = search.increment(position, accumulator(unit, position)?);
    (!increment.contributions.is_empty()).then_some(Root { is_root: false, ..increment })
}

/// Returns the increment of an assignment, if that adds to a scalar whose earlier terms read arrays. `total` has all
/// reads that flow to the assignment. The comment above a line with several assignments covers all their reads, and so
/// describes totals.
fn increment_of(unit: &UnitContext<'_>, search: &mut FlowSearch<'_, '_>, total: &Root) -> Option<Root> {
    let is_increment = total.accumulator.is_some();
    let statement = unit.values.flow.statements[total.position];
    if !total.is_assignment || is_increment || !is_only_assignment(unit.values.tree, statement) {
        return None;
    }
    let increment = search.increment(total.position, accumulator(unit, total.position)?);
    (increment.contributions.len() != total.contributions.len()).then_some(increment)
}

/// Describes a statement that is not a root, by its increment if it has one.
pub(super) fn describe_non_root(
    unit: &UnitContext<'_>,
    search: &mut FlowSearch<'_, '_>,
    total: &Root,
    keeps_total: bool,
    describe: &dyn Fn(&Root) -> Computation,
) -> Computation {
    let Some(increment) = increment_of(unit, search, total) else { return describe(total) };
    // The late totals of a long sum are too deep for a formula, but `infer` never specifies them.
    let total = keeps_total.then(|| Box::new(limits::ignore(|| describe(total))));
    Computation { total, ..describe(&Root { is_root: false, ..increment }) }
}

/// Returns the description of the increment of a root, given that of its total.
pub(super) fn root_increment(
    unit: &UnitContext<'_>,
    search: &mut FlowSearch<'_, '_>,
    total: &Computation,
    describe: &dyn Fn(&Root) -> Computation,
) -> Option<Computation> {
    if !total.is_assignment || total.is_pointwise {
        return None;
    }
    let position = unit.values.flow.position(total.statement)?;
    // Few roots add to a scalar, and only these are searched again.
    accumulator(unit, position)?;
    let root = search.contributions(position);
    let increment = describe(&increment_of(unit, search, &root)?);
    let Computation { is_root, is_origin_root, ref omitted_neighbour, .. } = *total;
    Some(Computation { is_root, is_origin_root, omitted_neighbour: omitted_neighbour.clone(), ..increment })
}

/// Returns the scalar that an assignment sets, if it is also a term of the right side.
fn accumulator(unit: &UnitContext<'_>, position: FlowPosition) -> Option<VariableId> {
    let variable = unit.values.assigned_scalar(position)?;
    let statement = unit.assignment(position).filter(|statement| !MAX_NODES.is_exceeded_by(statement.nodes.len()))?;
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
