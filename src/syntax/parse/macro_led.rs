//! Statements that begin with an undefined macro, which the build system or a missing file would define. They are
//! declarations (`KPP_REAL X, Y(N)`, `MYREAL*8 q`, `PetscScalar :: x`), subprograms (`DEVICE subroutine s`,
//! `MYREAL FUNCTION f(x)`) and interfaces (`MY_ABSTRACT interface`).
//!
//! In valid Fortran a name never follows a name that is not a keyword, so only a typing error such as `cal foo(x)` can
//! be misread. A word that is almost a keyword is therefore not taken for a macro. A lower-case word is taken for a
//! type only if it has an underscore or the file is preprocessed. The block builder rejects a declaration with a macro
//! type if it follows executable statements.

use super::entity::{attributes_and_colons, entity, has_double_colon};
use super::lexical::{
    Input, ParseContext, Parsed, comma_list, digits, keyword, optional_after, skip_blank, to_end, word_length,
};
use super::macro_word::{gap_in_name, macro_word};
use super::type_spec::{char_length, macro_type_spec};
use super::unit;
use crate::ast::declaration::{TypeSpec, TypeSpecKind};
use crate::ast::names::Identifier;
use crate::ast::statement::{StatementKind, TypeDeclaration};

/// Parses a statement that begins with an undefined macro. Returns `None` if it does not begin with a macro, or begins
/// with a word that `is_keyword` accepts.
pub(super) fn macro_led<'i>(
    cx: &ParseContext<'_>,
    input: Input<'i>,
    is_keyword: fn(&[u8]) -> bool,
) -> Option<Parsed<'i, StatementKind>> {
    let starts_name = input.first().is_some_and(|&byte| byte.is_ascii_alphabetic() || byte == b'_');
    if !starts_name || is_keyword(&input[..word_length(input)]) {
        return None;
    }
    if has_double_colon(input) {
        return Some(declaration_with_colons(cx, input));
    }
    let Some((name, after_name)) = macro_word(cx, input) else { return declaration_with_arguments(cx, input) };
    if is_keyword(cx.names.borrow().text(name.name).as_bytes()) {
        return None;
    }
    if is_written_as_macro(cx, name)
        && let Ok((rest @ [], ())) = keyword(cx, "interface", after_name)
    {
        return Some(unit::interface(cx, rest));
    }
    if unit::header_after_prefix(cx, after_length(after_name)) {
        return Some(unit::header(cx, input));
    }
    may_be_type(cx, name, after_name).then(|| declaration(cx, name, after_name))
}

/// Parses a declaration whose type is a macro that the user has configured as a type.
pub(super) fn declaration_of_named_type<'i>(
    cx: &ParseContext<'_>,
    input: Input<'i>,
) -> Option<Parsed<'i, StatementKind>> {
    let ends_word = |length: usize| match input.get(length) {
        Some(b' ' | b'*' | b',' | b':') => true,
        Some(_) => gap_in_name(cx, input, word_length(input)) == Some(length),
        None => false,
    };
    let mut type_macros = cx.source.type_macros.iter().map(String::as_bytes);
    let name = type_macros.find(|name| input.starts_with(name) && ends_word(name.len()))?;
    if has_double_colon(input) {
        return Some(declaration_with_colons(cx, input));
    }
    let rest = &input[name.len()..];
    let type_name = Identifier { name: cx.intern(name), span: cx.span(input, rest) };
    let rest = skip_blank(rest);
    match unit::header_after_prefix(cx, after_length(rest)) {
        true => Some(unit::header(cx, input)),
        false => Some(declaration(cx, type_name, rest)),
    }
}

/// Like [`macro_led`], for a fixed-form statement whose macro name starts with a keyword. For example, `REAL_T X`
/// declares `X` with the type `REAL_T`, and not a REAL variable `_TX`.
pub(super) fn macro_led_by_keyword<'i>(
    cx: &ParseContext<'_>,
    input: Input<'i>,
    is_keyword: fn(&[u8]) -> bool,
) -> Option<Parsed<'i, StatementKind>> {
    if !cx.is_fixed_form() || !input[..word_length(input)].contains(&b'_') {
        return None;
    }
    let (_, rest) = macro_word(cx, input)?;
    let text = &input[..input.len() - rest.len()];
    let is_marked = text.contains(&b'_') && text != b"non_recursive";
    macro_led(cx, input, is_keyword).filter(|result| is_marked && result.is_ok())
}

/// Skips a leading length such as `*8`.
fn after_length(input: Input<'_>) -> Input<'_> {
    input.strip_prefix(b"*").and_then(|length| digits(length).ok()).map_or(input, |(rest, _)| rest)
}

/// Returns whether a word that is not a keyword may be a macro for a type, given the text after the word.
fn may_be_type(cx: &ParseContext<'_>, name: Identifier, rest: Input<'_>) -> bool {
    let spelling = cx.source.texts.bytes(name.span);
    let entities = after_length(rest);
    let names_follow = entities.first().is_some_and(u8::is_ascii_alphabetic);
    // `integer4` is not a typing error, because a digit is typed on purpose.
    let is_deliberate = spelling.iter().any(u8::is_ascii_digit) || cx.is_preprocessed() && is_prefixed_type(spelling);
    let is_slip = || !is_deliberate && is_almost_keyword(spelling);
    if !names_follow || spelling.len() < 2 || is_slip() {
        return false;
    }
    // A plain word followed by one name with parentheses is more likely a misspelt CALL.
    let is_call = || entities.get(word_length(entities)) == Some(&b'(') && !entities.contains(&b',');
    let names = cx.names.borrow();
    let is_marked = names.text(name.name).bytes().any(|byte| byte.is_ascii_digit() || byte == b'_');
    has_capitals(cx, name) || spelling.contains(&b'_') || cx.is_preprocessed() && (is_marked || !is_call())
}

/// Returns whether a word is in capitals and consists of one letter and a type keyword, such as `WREAL` or `ZCOMPLEX`.
fn is_prefixed_type(spelling: &[u8]) -> bool {
    matches!(spelling.get(1..), Some(b"REAL" | b"INTEGER" | b"COMPLEX" | b"LOGICAL"))
}

/// Parses a declaration such as `PetscChar(80) name = ''`. Only a macro can have an argument list before a name.
fn declaration_with_arguments<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Option<Parsed<'i, StatementKind>> {
    let (rest, type_spec) = macro_type_spec(cx, input).ok()?;
    let TypeSpecKind::Macro(name, Some(_)) = &type_spec.kind else { return None };
    let is_macro = is_written_as_macro(cx, *name) && !is_almost_keyword(cx.source.texts.bytes(name.span));
    if !is_macro || !rest.first().is_some_and(u8::is_ascii_alphabetic) {
        return None;
    }
    let (rest, entities) = to_end(comma_list(rest, |input| entity(cx, input))).ok()?;
    let declaration = TypeDeclaration { type_spec, attributes: Vec::new(), entities };
    Some(Ok((rest, StatementKind::TypeDeclaration(Box::new(declaration)))))
}

/// Returns whether a word looks like a macro: the file is preprocessed and the word has capital letters.
fn is_written_as_macro(cx: &ParseContext<'_>, name: Identifier) -> bool {
    cx.is_preprocessed() && has_capitals(cx, name)
}

fn has_capitals(cx: &ParseContext<'_>, name: Identifier) -> bool {
    cx.source.texts.bytes(name.span).iter().any(u8::is_ascii_uppercase)
}

/// Parses a declaration whose type is the macro `name`, such as `KPP_REAL t, u(3)` or `MYREAL*8 q`.
fn declaration<'i>(cx: &ParseContext<'_>, name: Identifier, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let type_spec = TypeSpec { kind: TypeSpecKind::Macro(name, None), span: name.span };
    let (rest, length) = optional_after(cx, "*", input, char_length)?;
    let (rest, mut entities) = to_end(comma_list(rest, |input| entity(cx, input)))?;
    for entity in &mut entities {
        entity.length = entity.length.take().or_else(|| length.clone());
    }
    let declaration = TypeDeclaration { type_spec, attributes: Vec::new(), entities };
    Ok((rest, StatementKind::TypeDeclaration(Box::new(declaration))))
}

fn declaration_with_colons<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, type_spec) = macro_type_spec(cx, input)?;
    let (rest, attributes) = attributes_and_colons(cx, rest)?;
    let (rest, entities) = comma_list(rest, |input| entity(cx, input))?;
    Ok((rest, StatementKind::TypeDeclaration(Box::new(TypeDeclaration { type_spec, attributes, entities }))))
}

/// The keywords that are followed by a name, and whose misspellings could be mistaken for macros.
const KEYWORDS_BEFORE_NAMES: [&str; 44] = [
    "allocatable",
    "associate",
    "block",
    "call",
    "case",
    "character",
    "class",
    "common",
    "complex",
    "contains",
    "continue",
    "cycle",
    "data",
    "deallocate",
    "dimension",
    "double",
    "else",
    "end",
    "enddo",
    "endif",
    "entry",
    "equivalence",
    "exit",
    "external",
    "function",
    "goto",
    "implicit",
    "include",
    "integer",
    "interface",
    "intrinsic",
    "logical",
    "module",
    "optional",
    "parameter",
    "print",
    "program",
    "read",
    "real",
    "return",
    "save",
    "select",
    "subroutine",
    "write",
];

/// Returns whether one insertion, deletion, substitution or transposition turns a word into a keyword.
fn is_almost_keyword(spelling: &[u8]) -> bool {
    let word = String::from_utf8_lossy(spelling).to_ascii_lowercase();
    word.len() > 2 && KEYWORDS_BEFORE_NAMES.iter().any(|keyword| strsim::osa_distance(&word, keyword) <= 1)
}
