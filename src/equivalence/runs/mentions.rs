//! Lists the variables that some statements mention.

use std::ops::Range;

use camfort_interpreter::program::{Entity, ProgramUnit};
use camfort_semantics::names::SymbolKind;
use camfort_syntax::visit::{Access, walk_references};
use camfort_syntax::{Reference, StatementId};

/// A reference to a variable.
pub(super) struct Mention<'p> {
    pub(super) variable: Entity<'p>,
    pub(super) reference: &'p Reference,
    pub(super) access: Access,
}

/// Returns the references to variables in some statements of a unit's file.
pub(super) fn mentions<'p>(ProgramUnit { file, .. }: ProgramUnit<'p>, range: &Range<StatementId>) -> Vec<Mention<'p>> {
    let mut mentions = Vec::new();
    for id in (range.start.index()..range.end.index()).map(StatementId::new) {
        walk_references(&file.tree.names, &file.tree.statements[id].kind, &mut |reference, access| {
            let symbol = file.names.symbol_at(id, reference.parts[0].name.name);
            mentions.extend(symbol.map(|id| Mention { variable: Entity { file, id }, reference, access }));
        });
    }
    mentions.retain(|mention| matches!(mention.variable.symbol().kind, SymbolKind::Variable));
    mentions
}
