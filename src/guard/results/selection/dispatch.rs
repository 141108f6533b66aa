//! Finds the calls of bindings that may reach other procedures than before, for an object of an extended type. The
//! invented objects of a run have only their declared types.

use std::collections::BTreeSet;

use camfort_interpreter::program::ProgramUnit;
use camfort_syntax::StatementId;
use camfort_syntax::visit::walk_references;

use crate::results::cause::Cause;
use crate::results::changes::meaning::Meanings;
use crate::results::changes::resolution::Dispatch;
use crate::results::changes::statements::{called_names, running_units};
use crate::results::changes::variant::Variant;
use crate::results::obstacle::Obstacle;
use crate::side::Side::{self, New, Old};

/// Returns the obstacle for a changed statement with a polymorphic call that the other version does not make.
pub(super) fn changed_dispatch(variant: &Variant<'_>) -> Option<Obstacle> {
    [New, Old].into_iter().find_map(|side| {
        let unit = variant.units[side];
        let calls = polymorphic_calls(variant, side, unit, variant.changed_ids(side));
        if calls.is_empty() {
            return None;
        }
        let others = all_dispatches(variant, side.other());
        let (id, _) = calls.into_iter().find(|(_, dispatch)| !others.contains(dispatch))?;
        let reason = "a binding may call another procedure than before for an extended type, which no run has";
        Some(Obstacle::new(Cause::ChangedBinding, reason).at(side, unit.file.site(id)))
    })
}

/// Returns the polymorphic calls in one version of a procedure, and in its callees, to which they may have moved.
fn all_dispatches(variant: &Variant<'_>, side: Side) -> BTreeSet<Dispatch> {
    let unit = variant.units[side];
    let callees = called_names(unit)
        .into_iter()
        .filter_map(|name| variant.pair.programs[side].procedure(unit.file, unit.scope(), name));
    let units = running_units(unit).into_iter().chain(callees);
    let calls = units.flat_map(|unit| polymorphic_calls(variant, side, unit, unit.statements().iter().copied()));
    calls.map(|(_, dispatch)| dispatch).collect()
}

fn polymorphic_calls(
    variant: &Variant<'_>,
    side: Side,
    unit: ProgramUnit<'_>,
    ids: impl Iterator<Item = StatementId>,
) -> Vec<(StatementId, Dispatch)> {
    let meanings = Meanings::new(unit, side, variant.pair);
    let tree = &unit.file.tree;
    let mut calls = Vec::new();
    for id in ids {
        walk_references(&tree.names, &tree.statements[id].kind, &mut |reference, _| {
            let dispatches = meanings.writer(id).bindings(reference).into_iter();
            calls.extend(dispatches.filter(|dispatch| !dispatch.overriders.is_empty()).map(|dispatch| (id, dispatch)));
        });
    }
    calls
}
