//! END statements in every spelling: `end`, `enddo`, `end do outer`, `endprogram`, `end interface operator(+)`, ….
//!
//! Entry point: [`end_statement`]. For unparsed statements, [`end_ahead`] finds the kind of END without parsing it.

use super::entity::generic_spec;
use super::lexical::{Input, ParseContext, Parsed, fail, identifier, keyword, optional_at, optional_last, skip_blank};
use super::reference::argument_list;
use crate::ast::declaration::GenericSpec;
use crate::ast::names::Identifier;
use crate::ast::statement::{EndKind, StatementKind};

/// The keywords that may follow END. If one is a prefix of another, the longer comes first.
const END_KEYWORDS: &[(&str, EndKind)] = &[
    ("associate", EndKind::Associate),
    ("block data", EndKind::BlockData),
    ("block", EndKind::Block),
    ("critical", EndKind::Critical),
    ("do", EndKind::Do),
    ("enumeration type", EndKind::EnumerationType),
    ("enum", EndKind::Enum),
    ("forall", EndKind::Forall),
    ("function", EndKind::Function),
    ("if", EndKind::If),
    ("interface", EndKind::Interface),
    ("map", EndKind::Map),
    ("module", EndKind::Module),
    ("procedure", EndKind::Procedure),
    ("program", EndKind::Program),
    ("requirement", EndKind::Requirement),
    ("select", EndKind::Select),
    ("structure", EndKind::Structure),
    ("submodule", EndKind::Submodule),
    ("subroutine", EndKind::Subroutine),
    ("team", EndKind::Team),
    ("template", EndKind::Template),
    ("type", EndKind::Type),
    ("union", EndKind::Union),
    ("where", EndKind::Where),
];

/// Parses any END statement. The rules are R1403, R1406, R1419, R1422, R1533, R1537, R1540, R1504, R730, R763, R1106,
/// R1110, R1114, R1118, R1132, R1138, R1143, R1151, R1155, R1049, R1054 and F2023 R769. The DEC extensions are END
/// STRUCTURE, END UNION and END MAP.
pub(crate) fn end_statement<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let Some((rest, end_kind)) = end_ahead(cx, input) else { return fail(input, "END") };
    let Some(end_kind) = end_kind else {
        return Ok((rest, StatementKind::End { kind: None, options: None, name: None }));
    };
    // R1114 end-change-team-stmt has a list before its name.
    let (rest, options) = match end_kind {
        EndKind::Team => optional_at(cx, b'(', rest, argument_list)?,
        _ => (rest, None),
    };
    let (rest, name) = match end_kind {
        EndKind::Interface => optional_last(cx, rest, end_of_interface)?,
        _ => optional_last(cx, rest, identifier)?,
    };
    Ok((rest, StatementKind::End { kind: Some(end_kind), options, name }))
}

/// Recognises an END statement by its keywords. Returns `None` for any other statement, and `Some((_, None))` for a
/// bare END.
pub(crate) fn end_ahead<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Option<(Input<'i>, Option<EndKind>)> {
    let rest = skip_blank(input.strip_prefix(b"end")?);
    if rest.is_empty() {
        return Some((rest, None));
    }
    END_KEYWORDS
        .iter()
        .find_map(|(keywords, end_kind)| keyword(cx, keywords, rest).ok().map(|(rest, ())| (rest, Some(*end_kind))))
}

/// Parses the generic specification after END INTERFACE (R1504), and returns its text as a name.
fn end_of_interface<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, Identifier> {
    let (rest, spec) = generic_spec(cx, input)?;
    let name = match spec {
        GenericSpec::Name(name) => name,
        _ => Identifier { name: cx.intern_between(input, rest), span: cx.span(input, rest) },
    };
    Ok((rest, name))
}
