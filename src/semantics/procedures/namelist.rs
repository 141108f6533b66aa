//! Namelist groups, and the statements that read them.

use camfort_syntax::forms::as_name;
use camfort_syntax::{InputOutput, Name, StatementId, StatementKind, Tree};

use crate::names::{Resolved, SymbolId, SymbolKind};

/// Returns the namelist group that a statement reads or writes.
pub fn transferred_namelist(tree: &Tree, resolved: &Resolved, id: StatementId, transfer: &InputOutput) -> Option<Name> {
    let group = as_name(transfer.format_or_group(&tree.names)?)?;
    let symbol = resolved.symbol_at(id, group)?;
    matches!(resolved.symbol(symbol).kind, SymbolKind::Namelist).then_some(group)
}

/// Returns the variables of a namelist group of this file, in order.
pub fn namelist_symbols(tree: &Tree, resolved: &Resolved, id: StatementId, group: Name) -> Vec<SymbolId> {
    let symbol = resolved.symbol_at(id, group);
    let mut variables = Vec::new();
    for (statement_id, statement) in tree.statements.iter_enumerated() {
        let StatementKind::Namelist(groups) = &statement.kind else { continue };
        for declaration in groups.iter().filter(|declaration| declaration.name.is_some_and(|name| name.name == group)) {
            if resolved.symbol_at(statement_id, group) == symbol {
                let members = declaration.entities.iter().map(|entity| entity.name);
                variables.extend(members.filter_map(|name| resolved.symbol_at(statement_id, name.name)));
            }
        }
    }
    variables
}
