//! Directives as text, for `camfort-rs debug tree FILE`.

use super::{Style, expression_text};
use crate::ast::names::NameTable;
use crate::ast::tree::{StatementId, Tree};
use crate::directives::{Clause, DirectiveFault, DirectiveId, Directives};

/// Formats a directive on one line, followed by its parse error or by the line numbers of the statements that it
/// governs.
pub(super) fn directive_text(tree: &Tree, directives: &Directives, id: DirectiveId) -> String {
    let directive = &directives.all[id];
    let mut words = vec![directive.api.sentinel().to_owned()];
    words.extend(directive.is_end.then(|| "end".to_owned()));
    words.extend(directive.leaves.iter().map(|leaf| leaf.name().to_owned()));
    for clause in &directive.clauses {
        // A list directly after the name is stored as a clause of that name.
        if directive.leaves.last().is_some_and(|leaf| leaf.name() == clause.name) {
            words.pop();
        }
        words.push(clause_text(clause, &directives.names));
    }
    let region = directives.regions.binary_search_by_key(&id, |region| region.directive).ok();
    let remark = match (&directive.fault, region.map(|index| &directives.regions[index])) {
        (Some(DirectiveFault::UnknownName(name)), _) => format!("Not understood: Unknown directive '{name}'"),
        (Some(DirectiveFault::UnknownClause(name, _)), _) => format!("Not understood: Unknown clause '{name}'"),
        (Some(DirectiveFault::Syntax(reason)), _) => format!("Not understood: {reason}"),
        (None, Some(region)) if !region.is_well_formed => {
            "Not analysed: a region of this nest is improperly nested or has a faulty directive".to_owned()
        }
        (None, Some(region)) if !region.statements.is_empty() => {
            let line = |id: StatementId| tree.source.texts.locate(tree.statements[id].span).1.line;
            format!("Governs lines {} to {}", line(region.statements.start), line(region.statements.end - 1))
        }
        (None, _) => return words.join(" "),
    };
    format!("{}  ! {remark}", words.join(" "))
}

fn clause_text(clause: &Clause, names: &NameTable) -> String {
    let values = clause.items.iter().map(|item| expression_text(item, names, Style::Bracketed));
    let blocks = clause.common_blocks.iter().map(|block| format!("/{}/", names.text(block.name)));
    let items = values.chain(blocks).collect::<Vec<_>>().join(", ");
    match (clause.modifiers.as_str(), items.as_str()) {
        ("", "") => clause.name.to_owned(),
        ("", arguments) | (arguments, "") => format!("{}({arguments})", clause.name),
        (modifiers, items) => format!("{}({modifiers}: {items})", clause.name),
    }
}
