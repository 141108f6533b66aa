//! Lists the references in some statements.

use std::ops::Range;

use camfort_interpreter::program::{Entity, File, ProgramUnit};
use camfort_semantics::names::SymbolKind;
use camfort_syntax::visit::Access;
use camfort_syntax::{Reference, StatementId};

/// A reference that starts with a known name.
#[derive(Clone, Copy)]
pub(crate) struct Mention<'p> {
    /// The entity that the first name denotes.
    pub(crate) entity: Entity<'p>,
    pub(crate) statement: StatementId,
    pub(crate) reference: &'p Reference,
    pub(crate) access: Access,
}

/// Returns the references in some statements of a file, in source order.
pub(crate) fn mentions<'p>(file: &'p File, range: &Range<StatementId>) -> Vec<Mention<'p>> {
    let mut mentions = Vec::new();
    for statement in (range.start.index()..range.end.index()).map(StatementId::new) {
        file.walk_entities(statement, |entity, reference, access| {
            mentions.push(Mention { entity, statement, reference, access })
        });
    }
    mentions
}

/// Returns the references to variables in some statements of a unit's file.
pub(crate) fn variable_mentions<'p>(unit: ProgramUnit<'p>, range: &Range<StatementId>) -> Vec<Mention<'p>> {
    let mut mentions = mentions(unit.file, range);
    mentions.retain(|mention| matches!(mention.entity.symbol().kind, SymbolKind::Variable));
    mentions
}
