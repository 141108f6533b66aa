//! Specification statements: everything except actions and construct headers (clauses 7, 8, 14 and 15).
//!
//! Entry point: [`specification_statement`]. A table maps the leading keyword to one parser, so there is no
//! backtracking between statement forms. If a keyword also begins other statements (`type is (…)`, `endfile`), a
//! lookahead decides before any parser runs.

use thin_vec::ThinVec;

use super::entity::{attribute, attributes_and_colons, entity, generic_spec, intent_spec, plain_entity};
use super::lexical::{
    Input, ParseContext, Parsed, comma_list, fail, keyword, optional, parenthesised, slashed_name, to_end,
};
use super::lookahead::{Lookahead, any, end, parenthesis, slash, type_definition};
use super::macro_led::{declaration_of_named_type, macro_led, macro_led_by_keyword};
use super::reference::argument_list;
use super::template::template_statement;
use super::type_spec::{record_type, type_spec};
use super::{derived_type, end, specification, unit};
use crate::ast::declaration::{ArraySpec, Attribute, Coshape, Entity, GenericSpec};
use crate::ast::names::Identifier;
use crate::ast::statement::{StatementKind, TypeDeclaration};

/// A parser of a whole statement, including its leading keyword.
type DeclarationParser = for<'a, 'c, 'i> fn(&'a ParseContext<'c>, Input<'i>) -> Parsed<'i, StatementKind>;

/// A table entry for a leading keyword: its words, a test of the following text, and the parser of the whole statement.
type DeclarationKeyword = (&'static str, Lookahead, DeclarationParser);

/// The keywords that can begin a specification statement. If one keyword is a prefix of another, the longer comes
/// first.
const DECLARATION_KEYWORDS: &[DeclarationKeyword] = &[
    ("abstract interface", end, unit::interface),
    ("allocatable", any, |cx, input| attribute_statement(cx, input, "allocatable", Attribute::Allocatable)),
    ("asynchronous", any, |cx, input| attribute_statement(cx, input, "asynchronous", Attribute::Asynchronous)),
    ("attributes", parenthesis, cuda_attributes),
    ("automatic", any, |cx, input| attribute_statement(cx, input, "automatic", Attribute::Automatic)),
    ("bind", parenthesis, bind_statement),
    ("block data", any, unit::block_data),
    ("byte", any, type_declaration),
    ("character", any, type_declaration),
    ("class", parenthesis, type_declaration),
    ("classof", parenthesis, type_declaration),
    ("cluster_dims", parenthesis, unit::header),
    ("codimension", any, |cx, input| shape_statement(cx, input, "codimension")),
    ("common", any, specification::common),
    ("complex", any, type_declaration),
    ("contains", end, unit::contains),
    ("contiguous", any, |cx, input| attribute_statement(cx, input, "contiguous", Attribute::Contiguous)),
    ("data", any, specification::data),
    ("dimension", any, |cx, input| shape_statement(cx, input, "dimension")),
    ("double complex", any, type_declaration),
    ("double precision", any, type_declaration),
    ("elemental", any, unit::header),
    ("entry", any, unit::entry),
    ("enumeration type", any, derived_type::enumeration_type),
    ("enumerator", any, derived_type::enumerator),
    ("enum", any, derived_type::enumeration),
    ("equivalence", parenthesis, specification::equivalence),
    ("external", any, |cx, input| attribute_statement(cx, input, "external", Attribute::External)),
    ("final", any, derived_type::finaliser),
    ("function", any, unit::header),
    ("generic", any, derived_type::generic),
    ("implicit", any, specification::implicit),
    ("import", any, specification::import),
    ("impure", any, unit::header),
    ("integer", any, type_declaration),
    ("intent", parenthesis, intent_statement),
    ("interface", any, unit::interface),
    ("intrinsic", any, |cx, input| attribute_statement(cx, input, "intrinsic", Attribute::Intrinsic)),
    ("launch_bounds", parenthesis, unit::header),
    ("logical", any, type_declaration),
    ("map", end, derived_type::map),
    ("module", any, unit::module),
    ("namelist", slash, specification::namelist),
    ("non_recursive", any, unit::header),
    ("optional", any, |cx, input| attribute_statement(cx, input, "optional", Attribute::Optional)),
    ("parameter", any, specification::parameter),
    ("pointer", any, pointer_statement),
    ("private", any, |cx, input| access_statement(cx, input, "private", Attribute::Private)),
    ("procedure", any, derived_type::procedure),
    ("program", any, unit::program),
    ("protected", any, |cx, input| attribute_statement(cx, input, "protected", Attribute::Protected)),
    ("public", any, |cx, input| access_statement(cx, input, "public", Attribute::Public)),
    ("pure", any, unit::header),
    ("real", any, type_declaration),
    ("record", slash, record),
    ("recursive", any, unit::header),
    ("save", any, |cx, input| attribute_statement(cx, input, "save", Attribute::Save)),
    ("sequence", end, derived_type::sequence),
    ("simple", any, unit::header),
    ("static", any, |cx, input| attribute_statement(cx, input, "static", Attribute::Static)),
    ("structure", any, derived_type::structure),
    ("submodule", parenthesis, unit::submodule),
    ("subroutine", any, unit::header),
    ("target", any, |cx, input| attribute_statement(cx, input, "target", Attribute::Target)),
    ("typeof", parenthesis, type_declaration),
    ("type", parenthesis, type_declaration),
    ("type", type_definition, derived_type::derived_type),
    ("union", end, derived_type::union),
    ("use", any, specification::use_statement),
    ("value", any, |cx, input| attribute_statement(cx, input, "value", Attribute::Value)),
    ("volatile", any, |cx, input| attribute_statement(cx, input, "volatile", Attribute::Volatile)),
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
    let keyword_entry = DECLARATION_KEYWORDS
        .iter()
        .filter(|(keywords, ..)| keywords.as_bytes()[0] == first)
        .find(|(keywords, accepts_rest, _)| keyword(cx, keywords, input).is_ok_and(|(rest, ())| accepts_rest(rest)));
    let result = match keyword_entry {
        Some((_, _, parser)) => parser(cx, input),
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

/// Parses R829 allocatable-stmt, R831 asynchronous-stmt, R836, R850, R853, R855, R856, R859, R861, R862, R1511, R1519:
/// statements of the form `keyword [::] list`, with `/block/` among the items of SAVE and similar statements.
fn attribute_statement<'i>(
    cx: &ParseContext<'_>,
    input: Input<'i>,
    keywords: &'static str,
    attribute: Attribute,
) -> Parsed<'i, StatementKind> {
    let (rest, ()) = keyword(cx, keywords, input)?;
    entities_and_blocks(cx, rest, attribute)
}

/// Parses a DIMENSION (R848) or CODIMENSION (R834) statement. Each shape is stored with its entity, and the attribute's
/// own shape is empty.
fn shape_statement<'i>(cx: &ParseContext<'_>, input: Input<'i>, keywords: &'static str) -> Parsed<'i, StatementKind> {
    let (rest, ()) = keyword(cx, keywords, input)?;
    let empty_span = cx.span(rest, rest);
    let attribute = if keywords == "dimension" {
        Attribute::Dimension(ArraySpec { dimensions: Vec::new(), is_assumed_rank: false, span: empty_span })
    } else {
        Attribute::Codimension(Coshape { dimensions: Vec::new() })
    };
    entities_and_blocks(cx, rest, attribute)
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
    let (rest, ()) = keyword(cx, "bind", input)?;
    let (rest, arguments) = argument_list(cx, rest)?;
    entities_and_blocks(cx, rest, Attribute::Bind(arguments))
}

/// Parses R849 intent-stmt.
fn intent_statement<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, ()) = keyword(cx, "intent", input)?;
    let (rest, intent) = intent_spec(rest)?;
    entities_and_blocks(cx, rest, Attribute::Intent(intent))
}

/// Parses R853 pointer-stmt, or the Cray form `pointer (p, x)`.
fn pointer_statement<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, ()) = keyword(cx, "pointer", input)?;
    if rest.first() == Some(&b'(') {
        return specification::cray_pointers(cx, rest);
    }
    entities_and_blocks(cx, rest, Attribute::Pointer)
}

/// Parses the text after the keyword of an attribute statement. For SAVE, the text may be empty.
fn entities_and_blocks<'i>(cx: &ParseContext<'_>, input: Input<'i>, attribute: Attribute) -> Parsed<'i, StatementKind> {
    let (mut rest, has_colons) = optional("::", input);
    let (mut entities, mut blocks) = (Vec::new(), ThinVec::new());
    let may_be_empty = matches!(attribute, Attribute::Save | Attribute::Static | Attribute::Automatic) && !has_colons;
    if !(may_be_empty && rest.is_empty()) {
        (rest, ()) = block_or_entity(cx, rest, &mut entities, &mut blocks)?;
        while let Some(after_comma) = rest.strip_prefix(b",") {
            (rest, ()) = block_or_entity(cx, after_comma, &mut entities, &mut blocks)?;
        }
    }
    Ok((rest, StatementKind::AttributeStatement { attribute, entities, blocks, generics: ThinVec::new() }))
}

/// Parses R857 saved-entity, R833 bind-entity: `/block/` or an entity.
fn block_or_entity<'i>(
    cx: &ParseContext<'_>,
    input: Input<'i>,
    entities: &mut Vec<Entity>,
    blocks: &mut ThinVec<Identifier>,
) -> Parsed<'i, ()> {
    if input.starts_with(b"/") {
        let (rest, name) = slashed_name(cx, input)?;
        blocks.push(name);
        return Ok((rest, ()));
    }
    let (rest, value) = entity(cx, input)?;
    entities.push(value);
    Ok((rest, ()))
}

/// Parses R827 access-stmt.
fn access_statement<'i>(
    cx: &ParseContext<'_>,
    input: Input<'i>,
    keywords: &'static str,
    attribute: Attribute,
) -> Parsed<'i, StatementKind> {
    let (rest, ()) = keyword(cx, keywords, input)?;
    let (mut rest, has_colons) = optional("::", rest);
    let (mut entities, mut generics) = (Vec::new(), ThinVec::new());
    if has_colons || !rest.is_empty() {
        let (next, specs) = comma_list(rest, |input| access_item(cx, input))?;
        rest = next;
        for (spec, entity) in specs {
            match entity {
                Some(entity) => entities.push(entity),
                None => generics.push(spec),
            }
        }
    }
    Ok((rest, StatementKind::AttributeStatement { attribute, entities, blocks: ThinVec::new(), generics }))
}

/// Parses an item of a PUBLIC or PRIVATE statement (R828 access-id). The item is returned as a generic specification
/// and, if it is a plain name, also as an entity.
fn access_item<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, (GenericSpec, Option<Entity>)> {
    let (rest, spec) = generic_spec(cx, input)?;
    let parsed_entity = match spec {
        GenericSpec::Name(_) => Some(plain_entity(cx, input)?),
        _ => None,
    };
    match parsed_entity {
        Some((rest, entity)) => Ok((rest, (spec, Some(entity)))),
        None if rest.len() < input.len() => Ok((rest, (spec, None))),
        None => fail(input, "a name or an operator"),
    }
}
