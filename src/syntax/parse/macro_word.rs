//! Recognises the name of an undefined macro at the start of a statement or among the prefixes of a subprogram.

use super::lexical::{Input, ParseContext, identifier, skip_blank, word_length};
use crate::ast::names::Identifier;

/// Returns the name at the start of a statement and the remaining text, if another name or a length such as `*8`
/// follows. In fixed form, the name ends at the first blank in the source.
pub(super) fn macro_word<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Option<(Identifier, Input<'i>)> {
    let length = word_length(input);
    let end = match input.get(length) {
        Some(b'*') if !cx.is_fixed_form() || gap_in_name(cx, input, length).is_none() => length,
        Some(b' ') => length,
        _ => gap_in_name(cx, input, length)?,
    };
    let rest = &input[end..];
    identifier(cx, input).ok()?;
    let name = cx.intern(&input[..end]);
    Some((Identifier { name, span: cx.span(input, rest) }, skip_blank(rest)))
}

/// Returns the offset at which the source has a blank inside the first name of a fixed-form statement. The cooked text
/// has lost that blank: `KPP_REAL X` becomes one name.
pub(super) fn gap_in_name(cx: &ParseContext<'_>, input: Input<'_>, length: usize) -> Option<usize> {
    if !cx.is_fixed_form() {
        return None;
    }
    let offset = cx.offset(input);
    let is_gap =
        |position: &u32| cx.source.span(position - 1, *position).end < cx.source.span(*position, position + 1).start;
    (offset + 1..offset + length as u32).find(is_gap).map(|position| (position - offset) as usize)
}
