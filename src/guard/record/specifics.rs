//! Finds the specific procedures that a call through a generic name or a binding may reach.

use camfort_semantics::names::{InterfaceDummy, PassedObject, SpecificName, SpecificProcedure, SymbolKind};
use camfort_syntax::{Argument, Expression, Reference, StatementId};

use super::units::FileRecorder;

/// A procedure with an explicit interface whose dummy arguments have the ranks of the arguments of a call.
pub(super) struct SpecificCall<'a> {
    pub procedure: &'a str,
    /// Each actual argument with its dummy argument, in the order of the call.
    pub associations: Vec<(&'a InterfaceDummy, &'a Expression)>,
    /// The dummy argument that gets `grid` in `call grid%create(n)`.
    pub object: Option<&'a InterfaceDummy>,
}

/// Returns the procedures that a reference may call. For each binding, that of the declared type comes first.
pub(super) fn specific_calls<'a>(
    file: &FileRecorder<'a>,
    id: StatementId,
    call: &'a Reference,
) -> Vec<SpecificCall<'a>> {
    let mut calls = Vec::new();
    let Some(list) = call.parts.last().and_then(|last| last.lists.first()) else { return calls };
    for (specific, passed_object) in candidates(file, id, call).unwrap_or_default() {
        let Some(interface) = specific.interface else { continue };
        let mut dummies = Vec::from_iter(&interface.dummies);
        let position = match passed_object {
            PassedObject::First => (!dummies.is_empty()).then_some(0),
            PassedObject::Named(name) => dummies.iter().position(|dummy| dummy.name == *name),
            PassedObject::NoPass => None,
        };
        let object = position.map(|position| dummies.remove(position));

        let Some(associations) = associate_arguments(file, id, &dummies, &list.items) else { continue };
        let procedure = match specific.name {
            SpecificName::Symbol(symbol) => file.text(file.resolved.symbol(symbol).name),
            SpecificName::InModule(origin) => origin.name,
            SpecificName::External(name) => name,
        };
        calls.push(SpecificCall { procedure, associations, object });
    }
    calls
}

/// Pairs each actual argument with its dummy argument. Returns `None` if one is missing or has another rank.
fn associate_arguments<'a>(
    file: &FileRecorder<'_>,
    id: StatementId,
    dummies: &[&'a InterfaceDummy],
    arguments: &'a [Argument],
) -> Option<Vec<(&'a InterfaceDummy, &'a Expression)>> {
    let mut associations = Vec::new();
    for (index, argument) in arguments.iter().enumerate() {
        let names = dummies.iter().map(|dummy| dummy.name.as_str());
        let dummy = *dummies.get(argument.dummy_index(index, names, &file.tree.names)?)?;
        let value = argument.expression()?;

        let dummy_rank = dummy.shape.as_ref().map_or(0, |shape| shape.bounds.len());
        let actual_rank = file.resolved.rank(file.tree, id, value);
        if actual_rank.is_some_and(|rank| rank as usize != dummy_rank) {
            return None;
        }
        associations.push((dummy, value));
    }
    Some(associations)
}

/// Returns the procedures that a reference may call, each with the dummy argument that gets the object.
fn candidates<'t>(
    file: &FileRecorder<'t>,
    id: StatementId,
    call: &Reference,
) -> Option<Vec<(SpecificProcedure<'t>, &'t PassedObject<String>)>> {
    let (last, parents) = call.parts.split_last()?;
    let name = file.text(last.name.name);
    let scope = file.resolved.scope_of(id);
    if !parents.is_empty() {
        let object = file.resolved.type_of(file.tree, id, &Reference { parts: parents.iter().cloned().collect() })?;
        let mut procedures = Vec::new();
        for binding in file.resolved.specific_bindings(object, name) {
            procedures.extend(binding.procedures.iter().flatten().map(|&procedure| (procedure, binding.passed_object)));
        }
        return Some(procedures);
    }

    let procedures = match file.resolved.symbol(file.resolved.symbol_at(id, last.name.name)?).kind {
        SymbolKind::Generic { .. } => file.resolved.specifics(file.tree, scope, name).procedures,
        _ => vec![file.resolved.procedure_in_scope(file.tree, scope, name)?],
    };
    Some(procedures.into_iter().map(|procedure| (procedure, &PassedObject::NoPass)).collect())
}
