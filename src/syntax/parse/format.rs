//! FORMAT (clause 13 of the standard). It is stored as text, and only its parentheses are checked.

use super::lexical::{Input, ParseContext, Parsed, fail, symbol};
use super::literal::quoted_length;
use crate::ast::statement::StatementKind;

/// Parses R1301 format-stmt, after the keyword.
pub(super) fn format<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (contents, ()) = symbol("(", input)?;
    let Some(length) = closing_parenthesis(contents) else {
        return fail(&input[input.len()..], "the closing parenthesis of the format");
    };
    let text = cx.intern(&contents[..length]);
    Ok((&contents[length + 1..], StatementKind::Format(text)))
}

/// Returns the offset of the parenthesis that closes a format. Quoted strings and Hollerith edit descriptors may
/// contain parentheses. A count that exceeds the remaining text does not start a Hollerith descriptor.
fn closing_parenthesis(text: Input<'_>) -> Option<usize> {
    let mut depth = 0usize;
    let mut offset = 0;
    let mut count = 0usize;
    while let Some(&byte) = text.get(offset) {
        offset += 1;
        match byte {
            b'0'..=b'9' => {
                count = count.saturating_mul(10).saturating_add(usize::from(byte - b'0'));
                continue;
            }
            b'h' | b'H' if count > 0 && count < text.len() - offset => offset += count,
            b'\'' | b'"' => offset += quoted_length(&text[offset - 1..], byte)? - 1,
            b'(' => depth += 1,
            b')' if depth == 0 => return Some(offset - 1),
            b')' => depth -= 1,
            _ => {}
        }
        count = 0;
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::with_cooked;
    use camfort_source::SourceForm;

    fn text(format_text: &str) -> Option<String> {
        with_cooked(SourceForm::Fixed, format_text, |cx, input| match format(cx, input) {
            Ok(([], StatementKind::Format(name))) => Some(cx.names.borrow().text(name).to_string()),
            _ => None,
        })
    }

    #[test]
    fn parentheses_count_only_outside_strings() {
        for contents in
            ["", "1x,2(i3,3(1x,f4.1,:,',')),/", "'it''s (odd'", "5hABC(D,i3", "2x4hEND),a", "' no newline'$", "1h1//1x"]
        {
            assert_eq!(text(&format!("({contents})")).as_deref(), Some(contents));
        }
        for invalid_text in ["(i5", "i5)", "(i5))", "('a)", "(2(i5)"] {
            assert_eq!(text(invalid_text), None, "{invalid_text}");
        }
    }
}
