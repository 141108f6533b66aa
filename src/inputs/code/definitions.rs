//! The variables that a READ statement assigns.

use super::graph::{InputItem, NodeKind, ReadForm, ReadStatement};
use crate::expression::{DataExpression, DataVariableId};

/// Returns the variables that a READ may define.
pub(crate) fn defined_variables(read: &ReadStatement) -> Vec<DataVariableId> {
    let mut found = Vec::new();
    if let ReadForm::Namelist(_, variables) = &read.form {
        found.extend(variables.iter().map(|it| it.variable));
    }
    read.items.iter().for_each(|item| add(item, &mut found));
    found
}

fn add(item: &InputItem, found: &mut Vec<DataVariableId>) {
    match item {
        InputItem::Reference(place, _) => found.extend(variable_of(place)),
        InputItem::Loop { variable, items, .. } => {
            found.push(*variable);
            items.iter().for_each(|item| add(item, found));
        }
        InputItem::Unknown(_) => {}
    }
}

/// Returns the variables that a node may change.
pub(crate) fn changed_variables(kind: &NodeKind) -> Vec<DataVariableId> {
    match kind {
        NodeKind::Assign(place, ..) => variable_of(place).into_iter().collect(),
        NodeKind::Forget(variables, _) => variables.clone(),
        NodeKind::Allocate(variable, ..) => vec![*variable],
        NodeKind::Do(of) => vec![of.variable],
        NodeKind::Read(read) => defined_variables(read),
        NodeKind::Open(open) => open.new_unit.into_iter().collect(),
        _ => Vec::new(),
    }
}

/// Returns the variable that a reference names: `a` for `a`, `a(i)` or `a(1:n)`.
pub(crate) fn variable_of(place: &DataExpression) -> Option<DataVariableId> {
    match place {
        DataExpression::Variable(variable)
        | DataExpression::Element(variable, _)
        | DataExpression::Section(variable, _) => Some(*variable),
        DataExpression::Substring(of, ..) => variable_of(of),
        _ => None,
    }
}
