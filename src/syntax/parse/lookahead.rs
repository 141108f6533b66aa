//! Conditions on the text after a leading keyword.
//!
//! Fortran has no reserved words, and several statements begin with the same word. So each entry in the keyword tables
//! names one of these conditions.

use super::lexical::{Input, word_length};

/// A condition on the text after a keyword.
pub(super) type Lookahead = fn(Input<'_>) -> bool;

/// Accepts any text.
pub(super) fn any(_: Input<'_>) -> bool {
    true
}

/// Accepts only the end of the statement.
pub(super) fn end(rest: Input<'_>) -> bool {
    rest.is_empty()
}

/// Accepts text that starts with an opening parenthesis.
pub(super) fn parenthesis(rest: Input<'_>) -> bool {
    rest.first() == Some(&b'(')
}

/// Accepts the end of the statement, or an opening parenthesis.
pub(super) fn end_or_parenthesis(rest: Input<'_>) -> bool {
    end(rest) || parenthesis(rest)
}

/// Accepts text that starts with a digit.
pub(super) fn number(rest: Input<'_>) -> bool {
    rest.first().is_some_and(u8::is_ascii_digit)
}

/// Accepts anything except the rest of `double precision` or `double complex` in fixed form.
pub(super) fn not_double(rest: Input<'_>) -> bool {
    !(rest.starts_with(b"ubleprecision") || rest.starts_with(b"ublecomplex"))
}

/// Accepts the text after TYPE in the DEC output statement, but not in a type declaration or definition. That text is a
/// format (`*`, a label or a character constant) with an optional comma, or a name followed by a comma and items.
pub(super) fn output_list(rest: Input<'_>) -> bool {
    let length = word_length(rest);
    match rest.first() {
        Some(b'*' | b'\'' | b'"' | b'0'..=b'9') => true,
        Some(b'a'..=b'z') => rest.get(length) == Some(&b',') && rest.len() > length + 1,
        _ => false,
    }
}

/// Accepts text that starts with a slash.
pub(super) fn slash(rest: Input<'_>) -> bool {
    rest.first() == Some(&b'/')
}

/// Accepts the text after TYPE in a type definition: `type name`, `type :: name` or `type, attributes :: name`. Rejects
/// `type is (…)` and the DEC output statements `type *, x` and `type 10, x`.
pub(super) fn type_definition(rest: Input<'_>) -> bool {
    let is_guard = rest.strip_prefix(b"is").is_some_and(parenthesis);
    let name = rest.first().is_some_and(|byte| byte.is_ascii_alphabetic() || *byte == b'_');
    let length = word_length(rest);
    let nothing_but_parameters = matches!(rest.get(length), None | Some(b'('));
    rest.starts_with(b"::") || rest.starts_with(b",") || name && nothing_but_parameters && !is_guard
}
