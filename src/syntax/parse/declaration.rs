//! Specification statements: everything except actions and construct headers (clauses 7, 8, 14 and 15).
//!
//! Entry point: [`specification_statement`]. A table maps the leading keyword to one parser, so there is no
//! backtracking between statement forms. If a keyword also begins other statements (`type is (…)`, `endfile`), a
//! lookahead decides before any parser runs.

use thin_vec::ThinVec;

use self::Form::{Gives, Rest, Whole};
use super::entity::{attribute, attributes_and_colons, entity, generic_spec, intent_spec, plain_entity};
use super::lexical::{
    Input, ParseContext, Parsed, Parser, comma_list, keyword, optional, parenthesised, slashed_name, to_end,
};
use super::lookahead::{Lookahead, any, end, parenthesis, slash, type_definition};
use super::macro_led::{declaration_of_named_type, macro_led, macro_led_by_keyword};
use super::reference::argument_list;
use super::template::template_statement;
use super::type_spec::{record_type, type_spec};
use super::{derived_type, end, specification, unit};
use crate::ast::declaration::{ArraySpec, Attribute, Coshape, GenericSpec};
use crate::ast::statement::{StatementKind, TypeDeclaration};

/// How the statement that begins with a keyword is parsed.
enum Form {
    /// The parser takes the whole statement, because the keyword is a type or a prefix, or may be one.
    Whole(Parser<StatementKind>),
    /// The parser takes the text after the keyword.
    Rest(Parser<StatementKind>),
    /// The statement is `keyword [::] list`, and gives this attribute to the items, as R829 allocatable-stmt does.
    Gives(Attribute),
}

/// A table entry for a leading keyword: its words, a test of the following text, and the form of the statement.
type DeclarationKeyword = (&'static str, Lookahead, Form);

/// The keywords that can begin a specification statement. If one keyword is a prefix of another, the longer comes
/// first.
const DECLARATION_KEYWORDS: &[DeclarationKeyword] = &[
    ("abstract interface", end, Rest(unit::abstract_interface)),
    ("allocatable", any, Gives(Attribute::Allocatable)),
    ("asynchronous", any, Gives(Attribute::Asynchronous)),
    ("attributes", parenthesis, Whole(cuda_attributes)),
    ("automatic", any, Gives(Attribute::Automatic)),
    ("bind", parenthesis, Rest(bind_statement)),
    ("block data", any, Rest(unit::block_data)),
    ("byte", any, Whole(type_declaration)),
    ("character", any, Whole(type_declaration)),
    ("class", parenthesis, Whole(type_declaration)),
    ("classof", parenthesis, Whole(type_declaration)),
    ("cluster_dims", parenthesis, Whole(unit::header)),
    ("codimension", any, Rest(codimension_statement)),
    ("common", any, Rest(specification::common)),
    ("complex", any, Whole(type_declaration)),
    ("contains", end, Rest(|_, rest| Ok((rest, StatementKind::Contains)))),
    ("contiguous", any, Gives(Attribute::Contiguous)),
    ("data", any, Rest(specification::data)),
    ("dimension", any, Rest(dimension_statement)),
    ("double complex", any, Whole(type_declaration)),
    ("double precision", any, Whole(type_declaration)),
    ("elemental", any, Whole(unit::header)),
    ("entry", any, Rest(unit::entry)),
    ("enumeration type", any, Rest(derived_type::enumeration_type)),
    ("enumerator", any, Rest(derived_type::enumerator)),
    ("enum", any, Rest(derived_type::enumeration)),
    ("equivalence", parenthesis, Rest(specification::equivalence)),
    ("external", any, Gives(Attribute::External)),
    ("final", any, Rest(derived_type::finaliser)),
    ("function", any, Whole(unit::header)),
    ("generic", any, Rest(derived_type::generic)),
    ("implicit", any, Rest(specification::implicit)),
    ("import", any, Rest(specification::import)),
    ("impure", any, Whole(unit::header)),
    ("integer", any, Whole(type_declaration)),
    ("intent", parenthesis, Rest(intent_statement)),
    ("interface", any, Rest(unit::interface)),
    ("intrinsic", any, Gives(Attribute::Intrinsic)),
    ("launch_bounds", parenthesis, Whole(unit::header)),
    ("logical", any, Whole(type_declaration)),
    ("map", end, Rest(|_, rest| Ok((rest, StatementKind::Map)))),
    ("module", any, Whole(unit::module)),
    ("namelist", slash, Rest(specification::namelist)),
    ("non_recursive", any, Whole(unit::header)),
    ("optional", any, Gives(Attribute::Optional)),
    ("parameter", any, Rest(specification::parameter)),
    ("pointer", any, Rest(pointer_statement)),
    ("private", any, Rest(|cx, rest| access_statement(cx, rest, Attribute::Private))),
    ("procedure", any, Rest(derived_type::procedure)),
    ("program", any, Rest(unit::program)),
    ("protected", any, Gives(Attribute::Protected)),
    ("public", any, Rest(|cx, rest| access_statement(cx, rest, Attribute::Public))),
    ("pure", any, Whole(unit::header)),
    ("real", any, Whole(type_declaration)),
    ("record", slash, Whole(record)),
    ("recursive", any, Whole(unit::header)),
    ("save", any, Gives(Attribute::Save)),
    ("sequence", end, Rest(|_, rest| Ok((rest, StatementKind::Sequence)))),
    ("simple", any, Whole(unit::header)),
    ("static", any, Gives(Attribute::Static)),
    ("structure", any, Rest(derived_type::structure)),
    ("submodule", parenthesis, Rest(unit::submodule)),
    ("subroutine", any, Whole(unit::header)),
    ("target", any, Gives(Attribute::Target)),
    ("typeof", parenthesis, Whole(type_declaration)),
    ("type", parenthesis, Whole(type_declaration)),
    ("type", type_definition, Rest(derived_type::derived_type)),
    ("union", end, Rest(|_, rest| Ok((rest, StatementKind::Union)))),
    ("use", any, Rest(specification::use_statement)),
    ("value", any, Gives(Attribute::Value)),
    ("volatile", any, Gives(Attribute::Volatile)),
];

/// Parses a specification statement, a program unit header or an END statement. Returns `None` for any other leading
/// keyword.
///
/// `input` is the whole statement without its label and construct name. It must not be an assignment.
pub(super) fn specification_statement<'i>(
    cx: &ParseContext<'_>,
    input: Input<'i>,
) -> Option<Parsed<'i, StatementKind>> {
    if let Some(result) = template_statement(cx, input) {
        return Some(to_end(result));
    }
    let first = *input.first()?;
    let mut candidates = DECLARATION_KEYWORDS.iter().filter(|(keywords, ..)| keywords.as_bytes()[0] == first);
    let keyword_entry = candidates.find_map(|(keywords, accepts_rest, form)| {
        let (rest, ()) = keyword(cx, keywords, input).ok()?;
        accepts_rest(rest).then_some((form, rest))
    });
    let result = match keyword_entry {
        Some((Whole(parser), _)) => parser(cx, input),
        Some((Rest(parser), rest)) => parser(cx, rest),
        Some((Gives(attribute), rest)) => entities_and_blocks(cx, rest, attribute.clone()),
        // END may be joined to the next keyword, so it is not a separate word in either form.
        None if end::end_ahead(cx, input).is_some() => end::end_statement(cx, input),
        None => macro_led(cx, input, is_leading_keyword)?,
    };
    Some(to_end(result))
}

/// Parses a declaration whose type is a macro. Either the user has configured the macro as a type, or the source is in
/// fixed form and the macro's name begins with a keyword.
pub(super) fn declaration_by_macro<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Option<Parsed<'i, StatementKind>> {
    declaration_of_named_type(cx, input).or_else(|| macro_led_by_keyword(cx, input, is_leading_keyword))
}

/// Returns whether a word is a keyword that begins a specification statement.
fn is_leading_keyword(word: &[u8]) -> bool {
    DECLARATION_KEYWORDS.iter().any(|(keywords, ..)| keywords.as_bytes() == word)
}

/// Parses R801 type-declaration-stmt, R737 data-component-def-stmt, DEC RECORD; or a FUNCTION statement that begins
/// with its type.
fn type_declaration<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, type_spec) = type_spec(cx, input)?;
    if unit::has_function_after_type(cx, rest) {
        return unit::header(cx, input);
    }
    let (rest, attributes) = attributes_and_colons(cx, rest)?;
    // `character*8, name`: a comma after the type is allowed without attributes (R722).
    let (rest, _) = optional(",", rest);
    let (rest, entities) = comma_list(rest, |input| entity(cx, input))?;
    Ok((rest, StatementKind::TypeDeclaration(Box::new(TypeDeclaration { type_spec, attributes, entities }))))
}

/// Parses the DEC RECORD statement, which may name several structures: `record /a/ x, y, /b/ z`.
fn record<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let mut declarations = Vec::new();
    let mut rest = input;
    loop {
        let (next, type_spec) = if declarations.is_empty() { type_spec(cx, rest)? } else { record_type(cx, rest)? };
        let (next, entities) = specification::entities_of_group(cx, next)?;
        declarations.push(TypeDeclaration { type_spec, attributes: Vec::new(), entities });
        rest = match next.strip_prefix(b",") {
            Some(after_comma) => after_comma,
            None if declarations.len() == 1 => {
                let declaration = declarations.swap_remove(0);
                return Ok((next, StatementKind::TypeDeclaration(Box::new(declaration))));
            }
            None => return Ok((next, StatementKind::Records(declarations))),
        };
    }
}

/// Parses R848 dimension-stmt. Each shape is stored with its entity, and the attribute's own shape is empty.
fn dimension_statement<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let shape = ArraySpec { dimensions: Vec::new(), is_assumed_rank: false, span: cx.span(input, input) };
    entities_and_blocks(cx, input, Attribute::Dimension(shape))
}

/// Parses R834 codimension-stmt, like [`dimension_statement`].
fn codimension_statement<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    entities_and_blocks(cx, input, Attribute::Codimension(Coshape { dimensions: Vec::new() }))
}

/// Parses CUDA Fortran's `attributes(device) [::] a, b`, or the header of a subprogram that begins in the same way.
fn cuda_attributes<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let header = unit::header(cx, input);
    if header.is_ok() || unit::header_after_prefix(cx, input) {
        return header;
    }
    let (rest, ()) = keyword(cx, "attributes", input)?;
    let (rest, attribute) = parenthesised(cx, rest, |input| attribute(cx, input))?;
    entities_and_blocks(cx, rest, attribute)
}

/// Parses R832 bind-stmt.
fn bind_statement<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, arguments) = argument_list(cx, input)?;
    entities_and_blocks(cx, rest, Attribute::Bind(arguments))
}

/// Parses R849 intent-stmt.
fn intent_statement<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, intent) = intent_spec(input)?;
    entities_and_blocks(cx, rest, Attribute::Intent(intent))
}

/// Parses R853 pointer-stmt, or the Cray form `pointer (p, x)`.
fn pointer_statement<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    if input.first() == Some(&b'(') {
        return specification::cray_pointers(cx, input);
    }
    entities_and_blocks(cx, input, Attribute::Pointer)
}

/// Parses the text after the keyword of an attribute statement: entities and `/block/` (R857 saved-entity, R833
/// bind-entity). For SAVE, the text may be empty.
fn entities_and_blocks<'i>(cx: &ParseContext<'_>, input: Input<'i>, attribute: Attribute) -> Parsed<'i, StatementKind> {
    let (mut rest, has_colons) = optional("::", input);
    let (mut entities, mut blocks) = (Vec::new(), ThinVec::new());
    let may_be_empty = matches!(attribute, Attribute::Save | Attribute::Static | Attribute::Automatic) && !has_colons;
    if !(may_be_empty && rest.is_empty()) {
        (rest, _) = comma_list(rest, |input| {
            if input.starts_with(b"/") {
                let (rest, name) = slashed_name(cx, input)?;
                blocks.push(name);
                return Ok((rest, ()));
            }
            let (rest, entity) = entity(cx, input)?;
            entities.push(entity);
            Ok((rest, ()))
        })?;
    }
    Ok((rest, StatementKind::AttributeStatement { attribute, entities, blocks, generics: ThinVec::new() }))
}

/// Parses R827 access-stmt. The plain names among its items become entities.
fn access_statement<'i>(cx: &ParseContext<'_>, input: Input<'i>, attribute: Attribute) -> Parsed<'i, StatementKind> {
    let (mut rest, has_colons) = optional("::", input);
    let (mut entities, mut generics) = (Vec::new(), ThinVec::new());
    if has_colons || !rest.is_empty() {
        (rest, _) = comma_list(rest, |input| {
            let (rest, spec) = generic_spec(cx, input)?;
            if !matches!(spec, GenericSpec::Name(_)) {
                generics.push(spec);
                return Ok((rest, ()));
            }
            let (rest, entity) = plain_entity(cx, input)?;
            entities.push(entity);
            Ok((rest, ()))
        })?;
    }
    Ok((rest, StatementKind::AttributeStatement { attribute, entities, blocks: ThinVec::new(), generics }))
}
