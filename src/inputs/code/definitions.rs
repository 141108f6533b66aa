//! The variables that a READ statement assigns.

use super::graph::{InputItem, NodeKind, ReadForm, ReadStatement};
use crate::expression::{DataExpression, DataVariableId};

/// Returns the variables that a READ may define.
pub(crate) fn defined_variables(read: &ReadStatement) -> Vec<DataVariableId> {
    let mut definitions = Vec::new();
    if let ReadForm::Namelist(_, variables) = &read.form {
        definitions.extend(variables.iter().map(|member| member.variable));
    }
    read.items.iter().for_each(|item| add_item_variables(item, &mut definitions));
    definitions
}

fn add_item_variables(item: &InputItem, definitions: &mut Vec<DataVariableId>) {
    match item {
        InputItem::Reference(reference, _) => definitions.extend(base_variable(reference)),
        InputItem::Loop { variable, items, .. } => {
            definitions.push(*variable);
            items.iter().for_each(|item| add_item_variables(item, definitions));
        }
        InputItem::Unknown(_) => {}
    }
}

/// Returns the variables that a node may change.
pub(crate) fn changed_variables(kind: &NodeKind) -> Vec<DataVariableId> {
    match kind {
        NodeKind::Assign(target, ..) => base_variable(target).into_iter().collect(),
        NodeKind::Forget(variables, _) => variables.clone(),
        NodeKind::Allocate(variable, ..) => vec![*variable],
        NodeKind::Do(do_loop) => vec![do_loop.variable],
        NodeKind::Read(read) => defined_variables(read),
        NodeKind::Open(statement) => statement.new_unit.into_iter().collect(),
        _ => Vec::new(),
    }
}

/// Returns the variable that a reference names: `a` for `a`, `a(i)` or `a(1:n)`.
pub(crate) fn base_variable(reference: &DataExpression) -> Option<DataVariableId> {
    match reference {
        DataExpression::Variable(variable)
        | DataExpression::Element(variable, _)
        | DataExpression::Section(variable, _) => Some(*variable),
        DataExpression::Substring(parent, ..) => base_variable(parent),
        _ => None,
    }
}
