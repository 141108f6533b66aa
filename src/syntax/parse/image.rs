//! Image control (clause 11.6 of the standard): SYNC, EVENT, LOCK, FORM TEAM, FAIL IMAGE and NOTIFY WAIT.

use super::io;
use super::lexical::{Input, ParseContext, Parsed, fail, optional_last};
use super::reference::argument_list;
use crate::ast::expression::{ArgumentValue, ExpressionKind, LiteralKind};
use crate::ast::input_output::IoOperation;
use crate::ast::statement::StatementKind;

/// Parses the rest of R1163 fail-image-stmt, R1164 sync-all-stmt or R1168 sync-memory-stmt, which need no argument.
pub(super) fn plain<'i>(cx: &ParseContext<'_>, input: Input<'i>, keywords: &str) -> Parsed<'i, StatementKind> {
    let keywords = cx.intern(keywords.as_bytes());
    let (rest, arguments) = optional_last(cx, input, argument_list)?;
    Ok((rest, StatementKind::ImageControl { keywords, arguments }))
}

/// Parses the rest of any other statement from R1166 sync-images-stmt to R1179 lock-stmt, or of F2023 R1179
/// notify-wait-stmt.
pub(super) fn parse<'i>(cx: &ParseContext<'_>, input: Input<'i>, keywords: &str) -> Parsed<'i, StatementKind> {
    let keywords = cx.intern(keywords.as_bytes());
    let (rest, arguments) = argument_list(cx, input)?;
    if arguments.items.is_empty() {
        return fail(rest, "an argument");
    }
    Ok((rest, StatementKind::ImageControl { keywords, arguments: Some(arguments) }))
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
