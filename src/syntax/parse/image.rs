//! Image control (clause 11.6 of the standard): SYNC, EVENT, LOCK, FORM TEAM, FAIL IMAGE and NOTIFY WAIT.

use super::io;
use super::lexical::{Input, ParseContext, Parsed, fail, optional_last};
use super::reference::argument_list;
use crate::ast::expression::{ArgumentValue, ExpressionKind, LiteralKind};
use crate::ast::input_output::IoOperation;
use crate::ast::statement::StatementKind;

/// Parses an image control statement after its keywords: R1163 fail-image-stmt to R1179 lock-stmt, or F2023 R1179
/// notify-wait-stmt. The keyword table decides whether a list may or must follow.
pub(super) fn parse<'i>(cx: &ParseContext<'_>, input: Input<'i>, keywords: &str) -> Parsed<'i, StatementKind> {
    let needs_argument = !matches!(keywords, "sync all" | "sync memory");
    let keywords = cx.intern(keywords.as_bytes());
    let (rest, arguments) = optional_last(cx, input, argument_list)?;
    if needs_argument && arguments.as_ref().is_some_and(|arguments| arguments.items.is_empty()) {
        return fail(rest, "an argument");
    }
    Ok((rest, StatementKind::ImageControl { keywords, arguments }))
}

/// Parses R1181 unlock-stmt, or the DEC statement that unlocks an I/O unit. The DEC form has no parentheses, or has a
/// number or `unit=` in them.
pub(super) fn unlock<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    if input.first() != Some(&b'(') || input.starts_with(b"(unit=") {
        return io::parse(cx, input, IoOperation::UnlockFile);
    }
    let (rest, arguments) = argument_list(cx, input)?;
    let is_number = arguments.items.first().is_some_and(|argument| match &argument.value {
        ArgumentValue::Expression(value) => {
            matches!(&value.kind, ExpressionKind::Literal(literal) if matches!(literal.kind, LiteralKind::Integer(_)))
        }
        _ => false,
    });
    if is_number {
        return io::parse(cx, input, IoOperation::UnlockFile);
    }
    Ok((rest, StatementKind::ImageControl { keywords: cx.intern(b"unlock"), arguments: Some(arguments) }))
}
