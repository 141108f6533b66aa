//! Finds the statements that only one rank executes.

use camfort_syntax::forms::{as_reference, unparenthesised};
use camfort_syntax::{
    BinaryOperator, Expression, ExpressionKind, Name, StatementId, StatementKind, Tree, UnaryOperator,
};
use oxc_index::{IndexVec, index_vec};
use rustc_hash::FxHashSet;

/// Parts of the usual names for a rank, and for a flag that is true on one rank.
const RANK_STEMS: [&str; 10] = ["rank", "root", "master", "main", "proc", "task", "node", "myid", "mype", "monitor"];
/// The usual names that are too short to be recognised as parts.
const RANK_NAMES: [&str; 10] = ["me", "iam", "nid", "id", "my_id", "pe", "my_pe", "mpp_pe", "lwp", "lwm"];

/// Returns for each statement whether only one rank executes it. A one-line IF counts as its action.
pub(super) fn root_only(tree: &Tree) -> IndexVec<StatementId, bool> {
    let ranks = FxHashSet::from_iter(tree.statements.iter().filter_map(|statement| {
        let StatementKind::Call { procedure } = statement.kind.executed() else { return None };
        let is_inquiry = tree.names.text(procedure.parts[0].name.name) == "mpi_comm_rank";
        last_name(procedure.arguments().nth(1).filter(|_| is_inquiry)?.expression()?)
    }));
    let is_rank = |name: Name| {
        let text = tree.names.text(name);
        let has_stem = |stem: &&str| text.contains(stem) && !text.contains("domain");
        ranks.contains(&name) || RANK_NAMES.contains(&text) || RANK_STEMS.iter().any(has_stem)
    };
    let mut marks = index_vec![false; tree.statements.len()];
    // The root alone executes the statements before `end`. The other ranks rejoin it at `label`, if they jumped.
    let (mut end, mut label) = (StatementId::new(0), None);
    for (id, statement) in tree.statements.iter_enumerated() {
        if label.is_some() && statement.label == label {
            (end, label) = (id, None);
        }
        marks[id] |= id < end;
        let Some(unit) = tree.unit_of[id].filter(|_| !marks[id]).map(|unit| &tree.units[unit]) else { continue };
        if let StatementKind::If { condition, action } = &statement.kind {
            marks[id] = selects_root(condition, true, &is_rank);
            let target = if let StatementKind::GoTo(target) = action.kind { Some(target) } else { None };
            let leaves = target.is_some() || matches!(action.kind, StatementKind::Return(_));
            if leaves && selects_root(condition, false, &is_rank) {
                (end, label) = (unit.contains.unwrap_or(unit.last), target);
            }
        } else if let StatementKind::IfThen(condition) | StatementKind::ElseIf(condition, _) = &statement.kind
            && let Some(construct) = tree.construct_of[id].map(|construct| &tree.constructs[construct])
        {
            let next =
                *construct.headers.get(construct.headers.partition_point(|&it| it <= id)).unwrap_or(&construct.last);
            for (outcome, branch) in [(true, id..next), (false, next..construct.last)] {
                if !branch.is_empty() && selects_root(condition, outcome, &is_rank) {
                    marks[branch].raw.fill(true);
                }
            }
        }
    }
    marks
}

/// Tests whether a condition has this outcome on only one rank.
fn selects_root(condition: &Expression, outcome: bool, is_rank: &dyn Fn(Name) -> bool) -> bool {
    let names_rank = |operand: &Expression| last_name(operand).is_some_and(is_rank);
    let kind = &unparenthesised(condition).kind;
    if let ExpressionKind::Unary(UnaryOperator::Not, operand) = kind {
        return selects_root(operand, !outcome, is_rank);
    }
    let ExpressionKind::Binary(operations) = kind else { return outcome && names_rank(condition) };
    let mut operands = operations.operands();
    match (operations.rest[0].0, outcome) {
        (BinaryOperator::And, true) | (BinaryOperator::Or, false) => {
            operands.any(|it| selects_root(it, outcome, is_rank))
        }
        (BinaryOperator::Equal, true) | (BinaryOperator::NotEqual | BinaryOperator::Greater, false) => {
            operands.any(names_rank)
        }
        _ => false,
    }
}

fn last_name(expression: &Expression) -> Option<Name> {
    Some(as_reference(expression)?.parts.last()?.name.name)
}
