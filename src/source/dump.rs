//! The prescanner's result as text, for `camfort-rs debug statements FILE`.

use std::fmt::Write;

use super::prescanned::Prescanned;

/// Prints one statement per line: `line:column`, its label (or `-`), and its cooked text. Invalid UTF-8 is shown as
/// replacement characters. A statement of an included file has the file's name before its position.
pub fn dump(prescanned: &Prescanned) -> String {
    let mut output = String::new();
    for statement in &prescanned.statements {
        let (path, start, _) = prescanned.texts.locate(statement.span);
        if !prescanned.texts.is_in_root(statement.span) {
            let _ = write!(output, "{}:", path.display());
        }
        let label = statement.label.map_or_else(|| "-".to_owned(), |label| label.to_string());
        let text = String::from_utf8_lossy(prescanned.text(statement));
        // Writing to a string can't fail.
        let _ = writeln!(output, "{}:{}\t{label}\t{text}", start.line, start.column);
    }
    output
}
