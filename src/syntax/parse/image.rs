//! Image control (clause 11.6 of the standard): SYNC, EVENT, LOCK, FORM TEAM, FAIL IMAGE, NOTIFY WAIT, and CRITICAL.

use super::io::unlock_file;
use super::lexical::{Input, ParseContext, Parsed, fail};
use super::reference::argument_list;
use crate::ast::expression::{ArgumentValue, ExpressionKind, LiteralKind};
use crate::ast::statement::StatementKind;

/// Defines the parsers of image control statements. Each entry gives the function's name, the statement's keywords, and
/// whether a parenthesised list follows them.
macro_rules! image_control {
    ($($(#[$doc:meta])* $name:ident = $keywords:literal, $list:expr;)*) => {
        $($(#[$doc])*
        pub(super) fn $name<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
            image_control(cx, input, $keywords, $list)
        })*
    };
}

image_control! {
    /// Parses R1164 sync-all-stmt, after the keywords.
    sync_all = "sync all", ListPresence::Optional;
    /// Parses R1166 sync-images-stmt.
    sync_images = "sync images", ListPresence::Required;
    /// Parses R1168 sync-memory-stmt.
    sync_memory = "sync memory", ListPresence::Optional;
    /// Parses R1169 sync-team-stmt.
    sync_team = "sync team", ListPresence::Required;
    /// Parses R1170 event-post-stmt.
    event_post = "event post", ListPresence::Required;
    /// Parses R1172 event-wait-stmt.
    event_wait = "event wait", ListPresence::Required;
    /// Parses F2023 R1179 notify-wait-stmt.
    notify_wait = "notify wait", ListPresence::Required;
    /// Parses R1175 form-team-stmt.
    form_team = "form team", ListPresence::Required;
    /// Parses R1163 fail-image-stmt.
    fail_image = "fail image", ListPresence::None;
    /// Parses R1179 lock-stmt.
    lock = "lock", ListPresence::Required;
}

/// Whether a parenthesised list follows the keywords of an image control statement.
enum ListPresence {
    None,
    Optional,
    Required,
}

fn image_control<'i>(
    cx: &ParseContext<'_>,
    input: Input<'i>,
    keywords: &str,
    presence: ListPresence,
) -> Parsed<'i, StatementKind> {
    let keywords = cx.intern(keywords.as_bytes());
    let is_absent = match presence {
        ListPresence::None => true,
        ListPresence::Optional => input.is_empty(),
        ListPresence::Required => false,
    };
    if is_absent {
        return Ok((input, StatementKind::ImageControl { keywords, arguments: None }));
    }
    let (rest, arguments) = argument_list(cx, input)?;
    if arguments.items.is_empty() && matches!(presence, ListPresence::Required) {
        return fail(rest, "an argument");
    }
    Ok((rest, StatementKind::ImageControl { keywords, arguments: Some(arguments) }))
}

/// Parses R1181 unlock-stmt, or the DEC statement that unlocks an I/O unit. The DEC form has no parentheses, or has a
/// number or `unit=` in them.
pub(super) fn unlock<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    if input.first() != Some(&b'(') || input.starts_with(b"(unit=") {
        return unlock_file(cx, input);
    }
    let (rest, arguments) = argument_list(cx, input)?;
    let is_number = arguments.items.first().is_some_and(|argument| match &argument.value {
        ArgumentValue::Expression(value) => {
            matches!(&value.kind, ExpressionKind::Literal(literal) if matches!(literal.kind, LiteralKind::Integer(_)))
        }
        _ => false,
    });
    if is_number {
        return unlock_file(cx, input);
    }
    Ok((rest, StatementKind::ImageControl { keywords: cx.intern(b"unlock"), arguments: Some(arguments) }))
}
