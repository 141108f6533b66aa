//! Records the arguments from which a callee may compute the bounds of an array.

use camfort_semantics::flow::FlowPosition;
use camfort_semantics::names::{InterfaceDummy, PassedObject, SpecificName, SpecificProcedure, SymbolKind};
use camfort_syntax::forms::as_reference;
use camfort_syntax::{Expression, Reference};

use super::values::UnitValues;
use crate::snapshot::footprints::ResolvedCall;

/// Records a reference to a procedure. For a generic name, the callee is the first specific procedure whose dummy
/// arguments have the ranks of the arguments.
pub(super) fn resolved_call(values: &UnitValues<'_>, position: FlowPosition, call: &Reference) -> Option<ResolvedCall> {
    let (file, id) = (values.file, values.flow.statements[position]);
    let arguments = &call.parts.last()?.lists.first()?.items;
    let (name, associations) = candidates(values, position, call)?.into_iter().find_map(|(specific, object)| {
        let is_object = |(index, dummy): &(usize, &InterfaceDummy)| match object {
            PassedObject::First => *index == 0,
            PassedObject::Named(name) => dummy.name == *name,
            PassedObject::NoPass => false,
        };
        let dummies = specific.interface?.dummies.iter().enumerate().filter(|dummy| !is_object(dummy));
        let dummies = Vec::from_iter(dummies.map(|(_, dummy)| dummy));
        let associations = arguments.iter().enumerate().map(|(index, argument)| {
            let names = dummies.iter().map(|dummy| dummy.name.as_str());
            let (dummy, value) =
                (*dummies.get(argument.dummy_index(index, names, &file.tree.names)?)?, argument.expression()?);
            let rank = dummy.shape.as_ref().map_or(0, |shape| shape.bounds.len());
            file.resolved.rank(file.tree, id, value).is_none_or(|own| own as usize == rank).then_some((dummy, value))
        });
        Some((specific.name, associations.collect::<Option<Vec<(&InterfaceDummy, &Expression)>>>()?))
    })?;
    let procedure = match name {
        SpecificName::Symbol(symbol) => values.name(symbol),
        SpecificName::InModule(origin) => origin.name,
        SpecificName::External(name) => name,
    };
    let (mut integers, mut arrays) = (Vec::new(), Vec::new());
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

/// Returns the procedures that a reference may call, each with the dummy argument that gets the object.
fn candidates<'t>(
    values: &UnitValues<'t>,
    position: FlowPosition,
    call: &Reference,
) -> Option<Vec<(SpecificProcedure<'t>, &'t PassedObject<String>)>> {
    let (file, id) = (values.file, values.flow.statements[position]);
    let (last, parents) = call.parts.split_last()?;
    let (name, scope) = (file.text(last.name.name), file.resolved.scope_of(id));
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
