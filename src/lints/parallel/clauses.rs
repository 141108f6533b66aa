//! Suggests corrections to the clauses of a directive.

use camfort_diagnostics::{Finding, Suggestion};
use camfort_semantics::names::SymbolId;
use camfort_source::Span;
use camfort_syntax::directives::Clause;

use super::file::ParallelFile;
use super::nest::ParallelConstruct;

/// The maximum length of a line in free source form.
const FREE_COLUMNS: usize = 132;

/// Adds advice to list a variable in a different clause. Also suggests the corrected directive if only one of its lines
/// has to change. `opening` is the text of the clause before the name, such as `private(` or `reduction(+:`.
pub(super) fn suggest_clause(
    file: &ParallelFile<'_>,
    finding: &mut Finding,
    construct: &ParallelConstruct<'_>,
    (symbol, name): (SymbolId, &str),
    opening: &str,
) {
    let is_upper_case = construct.directive.is_some() && file.text(construct.span).starts_with(char::is_uppercase);
    let new = format!("{}{name})", if is_upper_case { opening.to_uppercase() } else { opening.to_owned() });
    let place = if construct.directive.is_some() { "directive" } else { "DO statement" };
    let edit = match construct.listed(symbol) {
        Some(listed)
            if listed.list.is_none_or(|list| !matches!(list.name, "copy" | "copyout" | "create" | "present")) =>
        {
            finding.help(format!("remove '{name}' from its clause, and add '{new}' to the {place}"));
            listed.list.and_then(|list| Some((list.span, without_item(file, list, listed.span)? + &new)))
        }
        _ => {
            finding.help(format!("add '{new}' to the {place}"));
            Some((Span::new(construct.span.end, construct.span.end), format!(" {new}")))
        }
    };
    let is_from_macro = match construct.directive {
        Some(directive) => directive.is_from_macro,
        None => file.tree.is_from_macro(construct.statements.start),
    };
    if let Some((span, replacement)) = edit.filter(|(span, text)| !is_from_macro && fits_line(file, *span, text)) {
        finding.suggestions = vec![Suggestion { location: file.location(span), replacement }];
    }
}

/// Returns the text of a clause with one list item removed and a blank appended. The text is empty if no item is left.
fn without_item(file: &ParallelFile<'_>, clause: &Clause, item: Span) -> Option<String> {
    let (text, first) = (file.text(clause.span), clause.items.first()?);
    if !clause.blocks.is_empty() || text.contains(['\n', '\r']) {
        return None;
    }
    let others = clause.items.iter().filter(|other| other.span.start != item.start);
    let others: Vec<String> = others.map(|other| file.text(other.span)).collect();
    let opening = file.text(Span::new(clause.span.start, first.span.start));
    Some(if others.is_empty() { String::new() } else { format!("{opening}{}) ", others.join(", ")) })
}

/// Tests whether a line stays within the free-form length limit after a replacement. The code that applies fixes checks
/// the fixed-form limit.
fn fits_line(file: &ParallelFile<'_>, span: Span, replacement: &str) -> bool {
    let text = file.tree.source.texts.text_at(span.start);
    let line = text.line(text.line_at(span.start - text.base));
    line.len() + replacement.len() <= FREE_COLUMNS + (span.end - span.start) as usize
}
