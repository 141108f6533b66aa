//! Records the arguments from which a callee may compute the bounds of an array.

use camfort_semantics::flow::FlowPosition;
use camfort_semantics::names::{InterfaceDummy, PassedObject, SpecificName, SpecificProcedure, SymbolKind};
use camfort_syntax::forms::as_reference;
use camfort_syntax::{Argument, Expression, Reference};

use super::values::UnitValues;
use crate::snapshot::footprints::ResolvedCall;

/// Records a reference to a procedure. For a generic name, the callee is the first specific procedure whose dummy
/// arguments have the ranks of the arguments.
pub(super) fn resolved_call(values: &UnitValues<'_>, position: FlowPosition, call: &Reference) -> Option<ResolvedCall> {
    let file = values.file;
    let arguments = &call.parts.last()?.lists.first()?.items;
    let (name, associations) = candidates(values, position, call)?.into_iter().find_map(|(specific, object)| {
        let dummies = without_passed_object(&specific.interface?.dummies, object);
        Some((specific.name, associate_arguments(values, position, &dummies, arguments)?))
    })?;
    let procedure = match name {
        SpecificName::Symbol(symbol) => values.name(symbol),
        SpecificName::InModule(origin) => origin.name,
        SpecificName::External(name) => name,
    };

    let mut integers = Vec::new();
    let mut arrays = Vec::new();
    for (dummy, value) in associations {
        let is_whole =
            as_reference(value).and_then(|variable| variable.parts.last()).is_some_and(|last| last.lists.is_empty());
        if (dummy.attributes.allocatable || dummy.attributes.pointer) && dummy.shape.is_some() && is_whole {
            arrays.push((dummy.name.clone(), file.provenance(value.span)));
        } else if dummy.type_.is_some_and(|type_| type_.is_integer()) {
            integers.push((dummy.name.clone(), values.evaluate_in_names(position, value)));
        }
    }
    let location = file.provenance(call.span());
    Some(ResolvedCall { procedure: procedure.to_owned(), integers: integers.into_iter().collect(), arrays, location })
}

/// Returns the dummy arguments other than the one that gets `grid` in `call grid%create(n)`.
fn without_passed_object<'d>(dummies: &'d [InterfaceDummy], object: &PassedObject<String>) -> Vec<&'d InterfaceDummy> {
    match object {
        PassedObject::First => dummies.iter().skip(1).collect(),
        PassedObject::Named(name) => dummies.iter().filter(|dummy| dummy.name != *name).collect(),
        PassedObject::NoPass => dummies.iter().collect(),
    }
}

/// Pairs each actual argument with its dummy argument. Returns `None` if one is missing or has another rank.
fn associate_arguments<'a>(
    values: &UnitValues<'_>,
    position: FlowPosition,
    dummies: &[&'a InterfaceDummy],
    arguments: &'a [Argument],
) -> Option<Vec<(&'a InterfaceDummy, &'a Expression)>> {
    let file = values.file;
    let mut associations = Vec::new();
    for (index, argument) in arguments.iter().enumerate() {
        let names = dummies.iter().map(|dummy| dummy.name.as_str());
        let dummy = *dummies.get(argument.dummy_index(index, names, &file.tree.names)?)?;
        let value = argument.expression()?;

        let dummy_rank = dummy.shape.as_ref().map_or(0, |shape| shape.bounds.len());
        let actual_rank = file.resolved.rank(file.tree, values.flow.statements[position], value);
        if actual_rank.is_some_and(|rank| rank as usize != dummy_rank) {
            return None;
        }
        associations.push((dummy, value));
    }
    Some(associations)
}

/// Returns the procedures that a reference may call, each with the dummy argument that gets the object.
fn candidates<'t>(
    values: &UnitValues<'t>,
    position: FlowPosition,
    call: &Reference,
) -> Option<Vec<(SpecificProcedure<'t>, &'t PassedObject<String>)>> {
    let file = values.file;
    let id = values.flow.statements[position];
    let (last, parents) = call.parts.split_last()?;
    let name = file.text(last.name.name);
    let scope = file.resolved.scope_of(id);
    if !parents.is_empty() {
        let object = file.resolved.type_of(file.tree, id, &Reference { parts: parents.iter().cloned().collect() })?;
        let bindings = file.resolved.specific_bindings(object, name).into_iter();
        return Some(
            bindings.filter_map(|binding| Some(((*binding.procedures.first()?)?, binding.passed_object))).collect(),
        );
    }

    let procedures = match file.resolved.symbol(values.symbol(position, last.name.name)?).kind {
        SymbolKind::Generic { .. } => file.resolved.specifics(file.tree, scope, name).procedures,
        _ => vec![file.resolved.procedure_in_scope(file.tree, scope, name)?],
    };
    Some(procedures.into_iter().map(|procedure| (procedure, &PassedObject::NoPass)).collect())
}
