//! Templates and generic subprograms from the next revision of the standard (J3/24-107 and later): TEMPLATE,
//! REQUIREMENT, REQUIRE, INSTANTIATE, DEFERRED and GENERIC SUBROUTINE. Their nesting is recognised, but they are not
//! analysed.
//!
//! They are accepted only in free form, because in fixed form too many names begin with these words.

use super::lexical::{Input, ParseContext, Parsed, identifier, keyword, optional};
use super::{derived_type, specification, unit};
use crate::ast::declaration::Attribute;
use crate::ast::names::Name;
use crate::ast::statement::StatementKind;

/// Parses a statement that belongs to templates or begins a generic subprogram. Returns `None` for any other statement.
pub(super) fn template_statement<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Option<Parsed<'i, StatementKind>> {
    if cx.is_fixed_form() || !matches!(input.first(), Some(b't' | b'r' | b'i' | b'd' | b'g')) {
        return None;
    }
    let after_keyword = |keywords| keyword(cx, keywords, input).ok().map(|(rest, ())| rest);
    if let Some(rest) = after_keyword("template").filter(|rest| begins_name(rest)) {
        return Some(template(cx, rest, false));
    }
    if let Some(rest) = after_keyword("requirement").filter(|rest| begins_name(rest)) {
        return Some(template(cx, rest, true));
    }
    if let Some(rest) = after_keyword("require").map(|rest| optional("::", rest).0).filter(|rest| begins_name(rest)) {
        return Some(verbatim_statement(cx, rest, StatementKind::Require));
    }
    if let Some(rest) = after_keyword("instantiate").map(|rest| optional("::", rest).0).filter(|rest| begins_name(rest))
    {
        return Some(verbatim_statement(cx, rest, StatementKind::Instantiate));
    }
    if let Some(rest) = after_keyword("deferred").filter(|rest| begins_name(rest)) {
        return Some(verbatim_statement(cx, rest, StatementKind::Deferred));
    }
    if input.starts_with(b"type,") && is_deferred_type(cx, input) {
        return Some(verbatim_statement(cx, input, StatementKind::Deferred));
    }
    let generic_header = after_keyword("generic").filter(|rest| unit::header_after_prefix(cx, rest));
    generic_header.map(|_| unit::header(cx, input))
}

fn begins_name(rest: Input<'_>) -> bool {
    rest.first().is_some_and(u8::is_ascii_alphabetic)
}

/// Parses `template name(parameters)` or `requirement name(parameters)`, after the keyword.
fn template<'i>(cx: &ParseContext<'_>, input: Input<'i>, is_requirement: bool) -> Parsed<'i, StatementKind> {
    let (rest, name) = identifier(cx, input)?;
    let (rest, parameters) = specification::optional_name_list(cx, rest)?;
    Ok((rest, StatementKind::Template { is_requirement, name, parameters }))
}

/// Parses a statement whose text after the keyword is stored unchanged.
fn verbatim_statement<'i>(
    cx: &ParseContext<'_>,
    input: Input<'i>,
    kind: impl FnOnce(Name) -> StatementKind,
) -> Parsed<'i, StatementKind> {
    Ok((&input[input.len()..], kind(cx.intern(input))))
}

/// Returns whether the statement is `type, deferred :: t`, which does not define a type and has no END.
fn is_deferred_type(cx: &ParseContext<'_>, input: Input<'_>) -> bool {
    let result = derived_type::derived_type(cx, &input[b"type".len()..]);
    let attributes = match &result {
        Ok((_, StatementKind::DerivedType { attributes, .. })) => attributes.as_slice(),
        _ => return memchr::memmem::find(input, b"deferred::").is_some(),
    };
    attributes.contains(&Attribute::Deferred)
}
