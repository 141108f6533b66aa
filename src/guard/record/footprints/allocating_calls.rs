//! Records the calls that may allocate an argument.

use std::collections::BTreeMap;

use camfort_semantics::flow::FlowPosition;
use camfort_semantics::names::{InterfaceDummy, ProcedureInterface, SpecificName, SymbolKind};
use camfort_syntax::forms::as_reference;
use camfort_syntax::{Argument, Expression, Intent, Name, StatementKind};

use super::values::UnitValues;
use crate::snapshot::footprints::AllocatingCall;

/// Returns the whole arrays that a CALL statement passes to allocatable or pointer dummy arguments.
pub(super) fn allocating_calls(values: &UnitValues<'_>, position: FlowPosition) -> Vec<AllocatingCall> {
    let (file, id) = (values.file, values.flow.statements[position]);
    let StatementKind::Call { procedure } = values.statement(position).kind.executed_statement() else {
        return Vec::new();
    };
    let arguments = Vec::from_iter(procedure.arguments());
    let Some((name, interface)) = callee(values, position, procedure.parts[0].name.name, &arguments) else {
        return Vec::new();
    };
    let associations = arguments.iter().enumerate().filter_map(|(index, argument)| {
        Some((interface.dummy_for(argument, index, &file.tree.names)?, argument.expression()?))
    });
    let integers = associations.clone().filter(|(dummy, _)| dummy.type_.is_some_and(|type_| type_.is_integer()));
    let is_whole_array = |value| {
        let reference = as_reference(value);
        reference.and_then(|reference| reference.parts.last()).is_some_and(|last| last.lists.is_empty())
            && file.context(id).is_array(value)
    };
    let arrays = associations
        .filter(|(dummy, value)| (dummy.attributes.allocatable || dummy.attributes.pointer) && is_whole_array(value));
    let call = |(dummy, array): (&InterfaceDummy, &Expression)| AllocatingCall {
        procedure: name.to_owned(),
        dummy: dummy.name.to_string(),
        is_output: dummy.attributes.intent == Some(Intent::Out),
        integers: BTreeMap::from_iter(
            integers.clone().map(|(dummy, value)| (dummy.name.to_string(), values.evaluate_in_names(position, value))),
        ),
        location: file.provenance(array.span),
    };
    arrays.map(call).collect()
}

/// Returns the name and the interface of a subroutine. For a generic name, returns the first specific procedure whose
/// dummy arguments have the ranks of the arguments.
fn callee<'t>(
    values: &UnitValues<'t>,
    position: FlowPosition,
    name: Name,
    arguments: &[&Argument],
) -> Option<(&'t str, &'t ProcedureInterface)> {
    let (file, id) = (values.file, values.flow.statements[position]);
    let kind = &file.resolved.symbol(values.symbol(position, name)?).kind;
    if !matches!(kind, SymbolKind::Generic { .. }) {
        return Some((file.text(name), kind.interface()?));
    }
    let accepts = |interface: &ProcedureInterface| {
        arguments.iter().enumerate().all(|(index, argument)| {
            let (Some(dummy), Some(value)) =
                (interface.dummy_for(argument, index, &file.tree.names), argument.expression())
            else {
                return false;
            };
            let rank = dummy.shape.as_ref().map_or(0, |shape| shape.bounds.len());
            file.resolved.rank(file.tree, id, value).is_none_or(|actual| actual as usize == rank)
        })
    };
    let specifics = file.resolved.specifics(file.tree, file.resolved.scope_of(id), file.text(name));
    specifics.procedures.into_iter().find_map(|specific| {
        let name = match specific.name {
            SpecificName::Symbol(symbol) => values.name(symbol),
            SpecificName::InModule(origin) => origin.name,
            SpecificName::External(name) => name,
        };
        Some((name, specific.interface.filter(|interface| accepts(interface))?))
    })
}
