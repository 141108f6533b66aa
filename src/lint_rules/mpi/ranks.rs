//! Finds the statements that only one rank executes.

use std::cell::LazyCell;
use std::ops::Range;

use camfort_semantics::flow::{Jumps, own_statements};
use camfort_syntax::BinaryOperator::{And, Equal, Greater, GreaterEqual, Less, LessEqual, NotEqual, Or};
use camfort_syntax::StatementKind::{Case, Cycle, ElseIf, Exit, GoTo, If, IfThen, Return, SelectCase, Stop};
use camfort_syntax::forms::{ShiftedExpression, as_reference, unparenthesised};
use camfort_syntax::{CaseRange, ConstructKind, Expression, ExpressionKind, StatementId, Tree, UnaryOperator};
use oxc_index::{IndexVec, index_vec};

/// Parts of the usual names for a rank, and for a flag that is true on one rank.
const RANK_STEMS: [&str; 10] = ["rank", "root", "master", "main", "proc", "task", "node", "myid", "mype", "monitor"];
/// The usual names that are too short to be recognised as parts.
const RANK_NAMES: [&str; 10] = ["me", "iam", "nid", "id", "my_id", "pe", "my_pe", "mpp_pe", "lwp", "lwm"];
/// Parts of names that contain a stem, but stand for a number of ranks or for something unrelated.
const NON_RANK_STEMS: [&str; 11] =
    ["domain", "remain", "preproc", "postproc", "nproc", "ntask", "nnode", "procs", "tasks", "nodes", "ranks"];

/// Returns, for each statement, whether a test of a rank lets only one rank execute it.
pub(super) fn root_only_statements(tree: &Tree) -> IndexVec<StatementId, bool> {
    let mut root_only = index_vec![false; tree.statements.len()];
    walk_guards(tree, &mut |operand, guarded_range| {
        if is_named_like_rank(tree, operand) {
            root_only[guarded_range].raw.fill(true);
        }
    });
    root_only
}

/// Tests whether an operand has a usual name for a rank, or for a flag that is true on one rank.
fn is_named_like_rank(tree: &Tree, operand: &Expression) -> bool {
    let last = as_reference(operand).and_then(|reference| reference.parts.last());
    let name = last.map_or("", |part| tree.names.text(part.name.name));
    let has_any = |stems: &[&str]| stems.iter().any(|stem| name.contains(stem));
    RANK_NAMES.contains(&name) || has_any(&RANK_STEMS) && (!has_any(&NON_RANK_STEMS) || name.starts_with("main"))
}

/// Visits each condition's [`rank_selectors`], with the statements that only one rank executes if the selector is a
/// rank. A one-line IF counts as its action, and a CASE with one value as a test for equality.
fn walk_guards(tree: &Tree, visit: &mut dyn FnMut(&Expression, Range<StatementId>)) {
    let jumps =
        LazyCell::new(|| Vec::from_iter(own_statements(tree).iter().map(|statements| Jumps::new(tree, statements))));
    #[expect(clippy::wildcard_enum_match_arm, reason = "other statements may continue with the next statement")]
    let destination = |jump: StatementId| match tree.statements[jump].kind.executed_statement() {
        GoTo(label) => jumps[tree.unit_of[jump]?.index()].labelled(*label),
        Return(_) | Stop { .. } => {
            tree.unit_of[jump].map(|unit| tree.units[unit].contains.unwrap_or(tree.units[unit].last))
        }
        Cycle(_) | Exit(_) => {
            let mut blocks = tree.constructs_around(jump);
            blocks.find(|block| block.kind == ConstructKind::Do).map(|block| block.last)
        }
        _ => None,
    };
    for (id, statement) in tree.statements.iter_enumerated() {
        let block = tree.construct_of[id].map(|construct| &tree.constructs[construct]);
        if let (Case { ranges, .. }, Some(block)) = (&statement.kind, block)
            && let [CaseRange::Value(_)] = ranges[..]
            && let Some(SelectCase(selector)) = block.headers.first().map(|&header| &tree.statements[header].kind)
        {
            visit(unparenthesised(selector), id..block.branch_end(id));
        }
        let (condition, next, end) = if let If { condition, .. } = &statement.kind {
            (condition, id + 1, destination(id).unwrap_or(id))
        } else if let IfThen(condition) | ElseIf(condition, _) = &statement.kind
            && let Some(block) = block
        {
            let next = block.branch_end(id);
            let always_jumps = next > id && tree.statements[next - 1].kind.action().is_none();
            (condition, next, always_jumps.then(|| destination(next - 1)).flatten().unwrap_or(id).max(block.last))
        } else {
            continue;
        };
        for (outcome, branch) in
            [(true, id..next), (false, next..end)].into_iter().filter(|(_, branch)| !branch.is_empty())
        {
            rank_selectors(condition, outcome).into_iter().for_each(|operand| visit(operand, branch.clone()));
        }
    }
}

/// Returns the operands that, if one is a rank or a flag for a rank, give a condition this outcome on only one rank.
fn rank_selectors(condition: &Expression, outcome: bool) -> Vec<&Expression> {
    let condition = unparenthesised(condition);
    if let ExpressionKind::Unary(UnaryOperator::Not, operand) = &condition.kind {
        return rank_selectors(operand, !outcome);
    }
    let ExpressionKind::Binary(operations) = &condition.kind else {
        return Vec::from_iter(outcome.then_some(condition));
    };
    let (operator, right) = &operations.rest[0];
    let is_literal_one = || ShiftedExpression::new(right) == ShiftedExpression::literal(1);
    match (operator, outcome) {
        (And, true) | (Or, false) => {
            operations.operands().flat_map(|operand| rank_selectors(operand, outcome)).collect()
        }
        (Equal | LessEqual, true) | (NotEqual | Greater, false) => operations.operands().collect(),
        (Less, true) | (GreaterEqual, false) if is_literal_one() => operations.operands().collect(),
        _ => Vec::new(),
    }
}
