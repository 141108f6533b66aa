//! Conditional forward jumps, which old code uses in place of IF blocks.

use camfort_semantics::flow::UnitFlow;
use camfort_syntax::{StatementId, StatementKind, Tree, declarative};
use rustc_hash::FxHashMap;

/// A conditional forward jump.
#[derive(Clone, Copy, Debug)]
pub(super) struct Jump {
    /// The statement that jumps.
    pub from: StatementId,
    /// The target of the jump.
    pub to: StatementId,
}

/// Returns the conditional forward jumps of a unit.
pub(super) fn jumps(tree: &Tree, flow: &UnitFlow) -> Vec<Jump> {
    let labelled = flow.statements.iter().filter_map(|&id| Some((tree.statements[id].label?, id)));
    let targets: FxHashMap<u32, StatementId> = labelled.collect();
    let mut found = Vec::new();
    for &from in &flow.statements {
        let kind = &tree.statements[from].kind;
        let labels: &[u32] = match kind.executed() {
            StatementKind::GoTo(label) if kind.action().is_some() => std::slice::from_ref(label),
            StatementKind::ArithmeticIf(_, labels) => labels,
            StatementKind::ComputedGoTo(labels, _) => labels,
            declarative!()
            | StatementKind::Assignment { .. }
            | StatementKind::PointerAssignment { .. }
            | StatementKind::Call { .. }
            | StatementKind::Allocate { .. }
            | StatementKind::Deallocate { .. }
            | StatementKind::Nullify(_)
            | StatementKind::GoTo(_)
            | StatementKind::AssignedGoTo(..)
            | StatementKind::Assign(..)
            | StatementKind::Continue
            | StatementKind::Cycle(_)
            | StatementKind::Exit(_)
            | StatementKind::Return(_)
            | StatementKind::Stop { .. }
            | StatementKind::Pause(_)
            | StatementKind::InputOutput(_)
            | StatementKind::ImageControl { .. }
            | StatementKind::If { .. }
            | StatementKind::IfThen(_)
            | StatementKind::ElseIf(..)
            | StatementKind::Else(_)
            | StatementKind::Do { .. }
            | StatementKind::SelectCase(_)
            | StatementKind::Case { .. }
            | StatementKind::SelectType(_)
            | StatementKind::TypeGuard(..)
            | StatementKind::SelectRank(_)
            | StatementKind::RankCase(..)
            | StatementKind::Where { .. }
            | StatementKind::WhereConstruct(_)
            | StatementKind::ElseWhere(..)
            | StatementKind::Forall { .. }
            | StatementKind::ForallConstruct(_)
            | StatementKind::Associate(_)
            | StatementKind::Block
            | StatementKind::Critical(_)
            | StatementKind::ChangeTeam { .. }
            | StatementKind::End { .. }
            | StatementKind::CrayPointer(_)
            | StatementKind::MacroStatement(_)
            | StatementKind::Unparsed(_) => &[],
        };
        let targets = labels.iter().filter_map(|label| targets.get(label));
        found.extend(targets.filter(|&&to| from < to).map(|&to| Jump { from, to }));
    }
    found
}
