//! Wraps comment lines to a maximum length.

use super::LineInsertion;

/// Wraps the inserted lines after blanks, `*` and `+`, so that they fit in `columns` characters where possible. A
/// continued line ends with `&`. The next line repeats the indentation, comment sign and marker, followed by `&`.
/// Nothing is wrapped if `columns` is `None`.
pub fn wrap_insertions(insertions: Vec<LineInsertion>, columns: Option<usize>) -> Vec<LineInsertion> {
    let Some(columns) = columns else { return insertions };
    insertions.into_iter().flat_map(|insertion| wrap(insertion, columns)).collect()
}

fn wrap(insertion: LineInsertion, columns: usize) -> Vec<LineInsertion> {
    let Ok(text) = std::str::from_utf8(&insertion.text) else { return vec![insertion] };
    if text.chars().count() <= columns {
        return vec![insertion];
    }
    // The prefix consists of the indentation, the comment sign, the marker and one blank.
    let indent = text.len() - text.trim_start().len();
    let prefix_length = text[indent..].find(' ').map_or(text.len(), |position| indent + position + 1);
    let (prefix, mut rest) = text.split_at(prefix_length);
    let mut lines = Vec::new();
    let mut line_prefix = prefix.to_owned();
    while line_prefix.chars().count() + rest.chars().count() > columns {
        let width = columns.saturating_sub(line_prefix.chars().count() + " &".len());
        let Some(break_position) = wrap_position(rest, width) else { break };
        let (segment, remainder) = rest.split_at(break_position);
        lines.push(format!("{line_prefix}{} &", segment.trim_end()));
        line_prefix = format!("{prefix}& ");
        rest = remainder;
    }
    lines.push(format!("{line_prefix}{rest}"));
    let line = |text: String| LineInsertion { before_line: insertion.before_line, text: text.into_bytes() };
    lines.into_iter().map(line).collect()
}

/// Returns the last position at which `text` can be wrapped with at most `width` characters before it. If there is
/// none, returns the first position at which it can be wrapped.
fn wrap_position(text: &str, width: usize) -> Option<usize> {
    let break_points =
        text.char_indices().filter(|(position, sign)| matches!(sign, ' ' | '*' | '+') && *position + 1 < text.len());
    let ends =
        break_points.map(|(position, sign)| (position + sign.len_utf8(), text[..=position].trim_end().chars().count()));
    let (mut last, mut first) = (None, None);
    for (end, length) in ends.filter(|(end, _)| !text[..*end].trim().is_empty()) {
        first = first.or(Some(end));
        if length <= width {
            last = Some(end);
        }
    }
    last.or(first)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lines(text: &str, columns: usize) -> Vec<String> {
        let insertion = LineInsertion { before_line: 1, text: text.into() };
        let lines = wrap_insertions(vec![insertion], Some(columns));
        lines.into_iter().map(|line| String::from_utf8(line.text).expect("text")).collect()
    }

    #[test]
    fn lines_are_broken_where_nothing_is_torn() {
        let text = "  != stencil readOnce, pointed(dim=1)*centered(depth=1, dim=2) :: a";
        assert_eq!(lines(text, 80), [text]);
        let expected = ["  != stencil readOnce, pointed(dim=1)* &", "  != & centered(depth=1, dim=2) :: a"];
        assert_eq!(lines(text, 42), expected);
        // A word that is longer than a line is not broken.
        assert_eq!(lines("c= access readOnce", 3), ["c= access &", "c= & readOnce"]);
        assert!(lines(text, 24).iter().all(|line| line.len() <= 28));
    }
}
