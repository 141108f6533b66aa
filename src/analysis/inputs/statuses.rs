//! Jump threading for IOSTAT: a path on which the status is known bypasses the tests of that status.

use rustc_hash::FxHashMap;

use super::code::{CodeNodeId, NodeKind, successors};
use super::constants::{ConstantValues, evaluated, value};
use super::expression::{DataExpression, DataVariableId};
use super::program::InlinedProgram;
use super::reads;
use super::value::{DataType, Value};
use crate::limits;

/// How many nodes are copied behind a READ to see what its IOSTAT decides.
const MAX_COPIED: usize = 12;
/// How many are looked at to see whether it leads to a failure on all ways.
const MAX_LOOKED_AT: usize = 2_000;

/// Leads the ways behind READs, on which IOSTAT is known, past the branches that it decides.
pub fn thread_statuses(program: &mut InlinedProgram) {
    for node in 0..program.nodes.len() {
        let NodeKind::Read(read) = &program.nodes[node].kind else { continue };
        let ways = [read.end, read.error].map(|way| certain_failure(program, way?).or(way));
        if let NodeKind::Read(read) = &mut program.nodes[node].kind {
            [read.end, read.error] = ways;
        }
    }
    for node in 0..program.nodes.len() {
        let NodeKind::Assign(DataExpression::Variable(status), DataExpression::Constant(value), next) =
            &program.nodes[node].kind
        else {
            continue;
        };
        let (status, value, next) = (*status, value.clone(), *next);
        if let Some(target) = threaded(program, next, status, &value)
            && let NodeKind::Assign(_, _, next) = &mut program.nodes[node].kind
        {
            *next = target;
        }
    }
}

/// Where a way leads on which a variable has a value, if that, or what is made of it, decides a branch; nodes in
/// between are copied.
fn threaded(
    program: &mut InlinedProgram,
    from: CodeNodeId,
    variable: DataVariableId,
    value: &Value,
) -> Option<CodeNodeId> {
    let mut known: ConstantValues = std::iter::once((variable, value.clone())).collect();
    let mut between = Vec::new();
    let mut node = from;
    let mut target = None;
    for _ in 0..2 * MAX_COPIED {
        match &program.nodes[node].kind {
            NodeKind::Pass(next) => node = *next,
            NodeKind::Branch(condition, then, otherwise) => {
                match decided(program, condition, &known) {
                    Some(is_true) => node = if is_true { *then } else { *otherwise },
                    None => break,
                }
                target = Some((node, between.len()));
            }
            NodeKind::Assign(_, _, next) | NodeKind::Forget(_, next) => {
                execute(program, node, &mut known);
                between.push(node);
                node = *next;
            }
            _ => break,
        }
        if known.is_empty() || limits::exceeds!(between.len(), MAX_COPIED) {
            break;
        }
    }
    let (mut target, count) = target?;
    for &node in between[..count].iter().rev() {
        let mut copy = program.nodes[node].clone();
        if let NodeKind::Assign(_, _, next) | NodeKind::Forget(_, next) = &mut copy.kind {
            *next = target;
        }
        program.nodes.push(copy);
        target = program.nodes.len() - 1;
    }
    Some(target)
}

/// Whether a condition holds, if that depends on known variables alone.
fn decided(program: &InlinedProgram, condition: &DataExpression, known: &ConstantValues) -> Option<bool> {
    if !condition.mentions(&|variable| known.contains_key(&variable)) {
        return None;
    }
    evaluated(program, condition, known, |evaluator, it| evaluator.truth(it))
}

/// Changes what is known as a node does.
fn execute(program: &InlinedProgram, node: CodeNodeId, known: &mut ConstantValues) {
    let kind = &program.nodes[node].kind;
    let given = match kind {
        NodeKind::Assign(DataExpression::Variable(variable), assigned, _)
            if holds_default_integers(program, *variable) =>
        {
            value(program, assigned, known).filter(|it| matches!(it, Value::Integer(_))).map(|value| (*variable, value))
        }
        _ => None,
    };
    let changed = reads::changed(kind);
    known.retain(|variable, _| !changed.contains(variable));
    known.extend(given);
}

/// The failure that a status leads to from the node that sets it, if all ways from there fail: the test may stand
/// far behind the READ, where the process that has read joins the others.
fn certain_failure(program: &InlinedProgram, from: CodeNodeId) -> Option<CodeNodeId> {
    let mut met: FxHashMap<CodeNodeId, ConstantValues> = FxHashMap::default();
    // With whether the last branch on the way was decided.
    let mut pending = vec![(from, ConstantValues::default(), false)];
    let mut found = None;
    for _ in 0..MAX_LOOKED_AT {
        let Some((node, mut known, is_decided)) = pending.pop() else { return found };
        if let Some(before) = met.get(&node) {
            known.retain(|variable, value| before.get(variable) == Some(value));
            if known.len() == before.len() {
                continue;
            }
        }
        met.insert(node, known.clone());
        execute(program, node, &mut known);
        match &program.nodes[node].kind {
            NodeKind::Fail(_) => found = found.or(is_decided.then_some(node)),
            NodeKind::Read(_) if known.is_empty() => return None,
            NodeKind::Stop | NodeKind::Lost => return None,
            NodeKind::Branch(condition, then, otherwise) => match decided(program, condition, &known) {
                Some(is_true) => pending.push((if is_true { *then } else { *otherwise }, known, true)),
                None => pending.extend([(*then, known.clone(), false), (*otherwise, known, false)]),
            },
            kind => pending.extend(successors(kind).into_iter().map(|next| (next, known.clone(), is_decided))),
        }
    }
    None
}

/// Whether a variable is a scalar that holds what a default integer does.
fn holds_default_integers(program: &InlinedProgram, variable: DataVariableId) -> bool {
    let of = &program.variables[variable.index()];
    of.bounds.is_empty() && !of.is_opaque && matches!(of.data_type, Some(DataType::Integer(4 | 8)))
}
