//! The values of a unit's own variables on entry to it.

use camfort_semantics::names::{SymbolId, SymbolKind, TypeId};
use camfort_syntax::{Intent, UnitKind};

use super::conversion::converted;
use super::lower::ExpressionLowering;
use super::variables::UnitVariables;
use crate::backward::build;
use crate::backward::designator::{root_unless_substring, root_variable};
use crate::backward::inquiries::substitute_values;
use crate::backward::term::{Kind, StateTerm, VariableRoot};

/// Replaces each local variable in a precondition of the whole unit with its initial value, or else with an unknown
/// value.
pub(crate) fn substitute_initial_values(lowering: &ExpressionLowering<'_>, term: &StateTerm) -> StateTerm {
    let ExpressionLowering { variables, unknowns, .. } = *lowering;
    let Some(&first) = variables.flow.statements.first() else { return term.clone() };
    let is_local_or_output = |object: &StateTerm| {
        let symbol = root_variable(object).and_then(|root| variables.symbol_of(&root));
        let variable = symbol.map(|symbol| variables.resolved.symbol(symbol));
        variable.is_some_and(|variable| !variable.is_dummy || variable.intent == Some(Intent::Out))
    };
    let mut replace = unknowns.replacer(first);
    substitute_values(&unknowns.forget_allocations(term, first, &is_local_or_output), &mut |node| {
        let root = root_unless_substring(node)?;
        let symbol = variables.symbol_of(&root)?;
        let variable = variables.resolved.symbol(symbol);
        if let VariableRoot::Dummy(_) = root {
            let has_default = matches!(node.kind(), Kind::Component(..));
            return (variable.intent == Some(Intent::Out) && !has_default).then(|| replace(node));
        }
        if variable.in_common || matches!(variable.kind, SymbolKind::Parameter(_)) {
            return None;
        }
        Some(initial_value(lowering, symbol, node).unwrap_or_else(|| replace(node)))
    })
}

/// Returns the value of a variable or a component on entry, if its declaration initialises it for every call.
fn initial_value(lowering: &ExpressionLowering<'_>, symbol: SymbolId, node: &StateTerm) -> Option<StateTerm> {
    let UnitVariables { tree, resolved, flow, .. } = *lowering.variables;
    let is_main = tree.units[flow.unit].kind == UnitKind::MainProgram;
    let (statement, value) = match node.kind() {
        Kind::Value(_) if is_main => lowering.initial_values.variable_value(symbol)?,
        Kind::Component(object, member) => {
            let variable = resolved.symbol(symbol);
            if variable.is_saved && !is_main || variable.is_allocatable || variable.is_pointer {
                return None;
            }
            let type_ = derived_type_of(lowering.variables, object)?;
            lowering.initial_values.component_value(resolved, type_, &member.name)?
        }
        _ => return None,
    };
    let value = converted(lowering.expression(statement, value), node.type_());
    (build::is_constant(&value) || matches!(value.kind(), Kind::Array(_))).then_some(value)
}

pub(super) fn derived_type_of(variables: &UnitVariables<'_>, object: &StateTerm) -> Option<TypeId> {
    let resolved = variables.resolved;
    match object.kind() {
        Kind::Value(variable) => resolved.symbol(variables.symbol_of(&variable.root)?).type_?.derived(),
        Kind::Component(parent, member) => {
            resolved.component(derived_type_of(variables, parent)?, &member.name)?.type_?.derived()
        }
        _ => None,
    }
}
