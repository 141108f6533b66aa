//! Completion inside a specification comment.

use camfort_source::LineColumn;
use camfort_stencil::AssistOutcome;
use camfort_stencil::spec::{WORDS, WordKind};
use gen_lsp_types::{CompletionItem, CompletionItemKind};

use super::lines::PositionMap;

/// Returns the words of the language, or after `::` and `grid=` the arrays of the next statement. Returns `None`
/// outside a comment with the marker `=`.
pub(super) fn completions(
    outcome: &AssistOutcome,
    positions: &PositionMap<'_>,
    cursor: LineColumn,
) -> Option<Vec<CompletionItem>> {
    let line = String::from_utf8_lossy(positions.line(cursor.line));
    let before: String = line.chars().take(cursor.column as usize - 1).collect();
    let comment = match before.trim_start().strip_prefix('!') {
        Some(comment) => comment,
        None if outcome.is_fixed_form => before.strip_prefix(['c', 'C', '*'])?,
        None => return None,
    };
    let text = comment.trim_start().strip_prefix('=')?.trim_start();
    let item =
        |label: &str, kind| CompletionItem { label: label.to_owned(), kind: Some(kind), ..CompletionItem::default() };
    let before_word = text.trim_end_matches(|character: char| character.is_alphanumeric() || "_% ".contains(character));
    let is_grid = ["grid=", "widths="].iter().any(|attribute| before_word.to_ascii_lowercase().ends_with(attribute));
    if is_grid || text.starts_with(['s', 'a', 'S', 'A', '&']) && text.rsplit(';').next()?.contains("::") {
        let computation =
            outcome.computations.iter().find(|computation| computation.location.start.line > cursor.line)?;
        return Some(computation.arrays.iter().map(|array| item(&array.name, CompletionItemKind::Variable)).collect());
    }
    let last_call = text.rsplit(')').next()?.rsplit_once('(').map(|(callee, _)| callee.to_ascii_lowercase());
    let kinds = match last_call.filter(|callee| callee.ends_with(char::is_alphanumeric)) {
        _ if text.chars().all(char::is_alphabetic) => &[WordKind::Keyword][..],
        Some(_) => &[WordKind::Attribute, WordKind::OperatorAttribute],
        None => &[WordKind::Operator, WordKind::Region, WordKind::Modifier, WordKind::OperatorModifier],
    };
    let words = WORDS.iter().filter(|word| kinds.contains(&word.kind));
    Some(
        words
            .map(|word| CompletionItem {
                detail: Some(word.meaning.replace('`', "")),
                ..item(word.usage, CompletionItemKind::Keyword)
            })
            .collect(),
    )
}
