//! Finds the changes in the treatment of objects that runs cannot see. The invented objects of a run have only their
//! declared types, and only the components that both versions have are compared.

use std::cell::LazyCell;
use std::collections::BTreeSet;

use camfort_interpreter::program::ProgramUnit;
use camfort_project::workspace::Side::{self, New, Old};
use camfort_semantics::names::{BaseType, ExpressionContext};
use camfort_syntax::visit::walk_references;
use camfort_syntax::{Reference, StatementId};

use crate::cause::Cause;
use crate::changes::callees::Callee;
use crate::changes::meaning::Meanings;
use crate::changes::structure::{called_names, running_units};
use crate::changes::variant::Variant;
use crate::obstacle::Obstacle;

/// Returns the obstacle for a statement that treats a whole object differently. If `a = b` loses its defined
/// assignment, both may share the target of a pointer, and yet all values agree. They also agree if the `n` in
/// `write (9) n` has another kind.
pub(super) fn changed_object(variant: &Variant<'_>) -> Option<Obstacle> {
    for new in running_units(variant.units[New]) {
        let Some(old) = variant.counterpart(New, new) else { continue };
        let meanings =
            LazyCell::new(|| [(old, Old), (new, New)].map(|(unit, side)| Meanings::new(unit, side, variant.pair)));
        for changed in variant.changed_statements(New, new).iter() {
            let Some(partner) = changed.partner else { continue };
            let [before, after] = [(old, Old, partner), (new, New, changed.id)].map(|(unit, side, id)| {
                meanings[side].normaliser(id).whole_objects(&unit.file.tree.statements[id].kind)
            });
            // If one version has no whole object, the edit may have spelt out its components, which the runs test.
            let is_same_use = old.file.source_text(partner) == new.file.source_text(changed.id)
                || !before.is_empty() && !after.is_empty();
            if is_same_use && before != after {
                let reason = "a variable or namelist has a new type or members, or a new assignment or I/O procedure";
                return Some(Obstacle::new(Cause::ChangedDeclaration, reason).at(New, new.file.site(changed.id)));
            }

            let [before, after] =
                [(Old, partner), (New, changed.id)].map(|(side, id)| meanings[side].normaliser(id).unchecked_sizes());
            let is_resized =
                before.into_iter().zip(after).any(|sizes| matches!(sizes, (Some(old), Some(new)) if old != new));
            if is_resized && old.file.source_text(partner).eq_ignore_ascii_case(new.file.source_text(changed.id)) {
                let reason = "a value that is read, written or passed without an interface has another kind or length";
                return Some(Obstacle::new(Cause::ChangedDeclaration, reason).at(New, new.file.site(changed.id)));
            }
        }
    }
    None
}

/// Returns the obstacle for a changed statement with a polymorphic call that the other version does not make.
pub(super) fn changed_dispatch(variant: &Variant<'_>) -> Option<Obstacle> {
    [New, Old].into_iter().find_map(|side| {
        let unit = variant.units[side];
        let calls = polymorphic_calls(variant, side, unit, variant.changed_ids(side));
        if calls.is_empty() {
            return None;
        }
        let others = polymorphic_callees(variant, side.other());
        let (id, _) = calls.into_iter().find(|(_, callee)| !others.contains(callee))?;
        let reason = "a binding may call another procedure than before for an extended type, which no run has";
        Some(Obstacle::new(Cause::ChangedBinding, reason).at(side, unit.file.site(id)))
    })
}

/// Returns the polymorphic calls in one version of a procedure, and in its callees, to which they may have moved.
fn polymorphic_callees(variant: &Variant<'_>, side: Side) -> BTreeSet<Callee> {
    let unit = variant.units[side];
    let callees = called_names(unit)
        .into_iter()
        .filter_map(|name| variant.pair.programs[side].procedure(unit.file, unit.scope(), name));
    let units = running_units(unit).into_iter().chain(callees);
    let calls = units.flat_map(|unit| polymorphic_calls(variant, side, unit, unit.statements().iter().copied()));
    calls.map(|(_, callee)| callee).collect()
}

fn polymorphic_calls(
    variant: &Variant<'_>,
    side: Side,
    unit: ProgramUnit<'_>,
    ids: impl Iterator<Item = StatementId>,
) -> Vec<(StatementId, Callee)> {
    let meanings = Meanings::new(unit, side, variant.pair);
    let tree = &unit.file.tree;
    // The users of a library may extend its types, and override any binding that both versions have.
    let is_library = LazyCell::new(|| !variant.pair.programs[side].is_called_by_main_program(variant.units[side]));
    let unpaired = || variant.pair.surroundings.correspondence.unpaired(side).iter().map(|one| one.path.to_string());
    let mut calls = Vec::new();
    for id in ids {
        walk_references(&tree.names, &tree.statements[id].kind, &mut |reference, _| {
            let may_be_overridden = |callee: &Callee| {
                !callee.overriders.is_empty()
                    || callee.is_method_other_than(unpaired())
                        && has_polymorphic_object(unit.file.context(id), reference)
                        && *is_library
            };
            let callees = meanings.normaliser(id).callees(reference).into_iter();
            calls.extend(callees.filter(may_be_overridden).map(|callee| (id, callee)));
        });
    }
    calls
}

/// Returns whether the `s` in a call `s%area()` is declared with CLASS.
fn has_polymorphic_object(context: ExpressionContext<'_>, call: &Reference) -> bool {
    let mut object = call.clone();
    object.parts.pop();
    !object.parts.is_empty()
        && context.declared_type(&object).is_some_and(|type_| matches!(type_.base, BaseType::Class(_)))
}
