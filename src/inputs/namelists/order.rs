//! Uses the nesting of constructs to decide which statements of a procedure are certainly executed.

use camfort_syntax::{ConstructId, StatementId, StatementKind, Tree};

/// Returns whether `inner` lies, at any depth, in the block that directly contains `outer`. The opening statement of a
/// construct belongs to the block around the construct.
pub(super) fn is_in_block_of(tree: &Tree, inner: StatementId, outer: StatementId) -> bool {
    let Some(construct) = enclosing(tree, outer) else { return true };
    let construct = &tree.constructs[construct];
    let block = |id: StatementId| construct.headers.partition_point(|&header| header < id);
    inner <= construct.last && block(inner) == block(outer) && !construct.headers[1..].contains(&outer)
}

fn enclosing(tree: &Tree, id: StatementId) -> Option<ConstructId> {
    let innermost = tree.construct_of[id]?;
    let construct = &tree.constructs[innermost];
    if construct.headers.first() == Some(&id) { construct.parent } else { Some(innermost) }
}

/// Returns `first` and the later statements of its unit that are executed whenever `first` is, unless the program stops
/// with an error first. The list ends at the first statement that may jump.
pub(super) fn certain_from(tree: &Tree, first: StatementId) -> Vec<StatementId> {
    let Some(unit) = tree.unit_of[first] else { return Vec::new() };
    let is_nested = enclosing(tree, first).is_some();
    let mut certain = Vec::new();
    for id in (first.index()..=tree.units[unit].last.index()).map(StatementId::new) {
        if tree.unit_of[id] != Some(unit) {
            continue;
        }
        let kind = &tree.statements[id].kind;
        let is_certain = is_in_block_of(tree, first, id);
        certain.extend(is_certain.then_some(id));
        let leaves_loop = matches!(kind.executed(), StatementKind::Exit(_) | StatementKind::Cycle(_));
        let may_end = matches!(kind.executed(), StatementKind::Stop { error: false, code: None, .. });
        if may_end || may_jump(kind.executed()) || (is_nested && leaves_loop) {
            break;
        }
    }
    certain
}

fn may_jump(kind: &StatementKind) -> bool {
    matches!(
        kind,
        StatementKind::Return(_)
            | StatementKind::GoTo(_)
            | StatementKind::ComputedGoTo(..)
            | StatementKind::AssignedGoTo(..)
            | StatementKind::ArithmeticIf(..)
            | StatementKind::MacroStatement(_)
            | StatementKind::Unparsed(_)
    )
}
