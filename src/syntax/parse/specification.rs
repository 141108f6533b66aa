//! Specification statements that refer to names declared elsewhere (clauses 8.5 to 8.10 and 14.2): PARAMETER, DATA,
//! COMMON, EQUIVALENCE, NAMELIST, IMPLICIT, USE, IMPORT and Cray pointers.
//!
//! Each parser starts after its keyword and returns the unconsumed text.

use super::entity::{generic_spec, plain_entity, slashed_values};
use super::expression::{expression, operand};
use super::lexical::{
    Input, ParseContext, Parsed, comma_list, fail, identifier, identifiers, keyword, optional, optional_after,
    optional_at, optional_last, parenthesised, slashed_name, symbol,
};
use super::reference::reference;
use super::type_spec::implicit_type_spec;
use crate::ast::declaration::{CrayPointer, DataSet, Entity, EquivalenceSet, NamedGroup, TypeSpec, UseItem};
use crate::ast::expression::Expression;
use crate::ast::names::Identifier;
use crate::ast::statement::{ImplicitRule, StatementKind};

/// Parses R851 parameter-stmt, or the DEC form without parentheses.
pub(super) fn parameter<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let constant_list = |input| comma_list(input, |input| named_constant(cx, input));
    let (rest, constants) = match input.first() {
        Some(b'(') => parenthesised(cx, input, constant_list)?,
        _ => constant_list(input)?,
    };
    Ok((rest, StatementKind::Parameter(constants)))
}

/// Parses R852 named-constant-def.
fn named_constant<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, (Identifier, Expression)> {
    let (rest, name) = identifier(cx, input)?;
    let (rest, ()) = symbol("=", rest)?;
    let (rest, value) = expression(cx, rest)?;
    Ok((rest, (name, value)))
}

/// Parses R837 data-stmt.
pub(super) fn data<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let mut rest = input;
    let mut sets = Vec::new();
    loop {
        let (next, set) = data_set(cx, rest)?;
        sets.push(set);
        if next.is_empty() {
            return Ok((next, StatementKind::Data(sets)));
        }
        (rest, _) = optional(",", next);
    }
}

/// Parses R838 data-stmt-set. Its objects are single operands, because the slash after them is not a division.
fn data_set<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, DataSet> {
    let (rest, objects) = comma_list(input, |input| operand(cx, input))?;
    let (rest, values) = slashed_values(cx, rest)?;
    Ok((rest, DataSet { objects, values }))
}

/// Parses R873 common-stmt.
pub(super) fn common<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, groups) = named_groups(cx, input)?;
    Ok((rest, StatementKind::Common(groups)))
}

/// Parses R868 namelist-stmt.
pub(super) fn namelist<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, groups) = named_groups(cx, input)?;
    Ok((rest, StatementKind::Namelist(groups)))
}

/// Parses `[/name/] entities [,] /name/ entities …`. The first group may omit its slashes, and a name may be empty.
fn named_groups<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, Vec<NamedGroup>> {
    let mut groups = Vec::new();
    let mut rest = input;
    loop {
        let (next, name) = match rest.strip_prefix(b"//") {
            Some(next) => (next, None),
            None => optional_at(cx, b'/', rest, slashed_name)?,
        };
        let (next, mut entities) = entities_of_group(cx, next)?;
        (rest, _) = optional(",", next);
        entities.shrink_to_fit();
        groups.push(NamedGroup { name, entities });
        if rest.first() != Some(&b'/') {
            groups.shrink_to_fit();
            return Ok((rest, groups));
        }
    }
}

/// Parses the entities after a name between slashes. Stops before a comma that the next such name follows.
pub(super) fn entities_of_group<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, Vec<Entity>> {
    let (mut rest, first) = plain_entity(cx, input)?;
    let mut entities = vec![first];
    while let Some(after_comma) = rest.strip_prefix(b",").filter(|rest| rest.first() != Some(&b'/')) {
        let (next, entity) = plain_entity(cx, after_comma)?;
        entities.push(entity);
        rest = next;
    }
    Ok((rest, entities))
}

/// Parses R870 equivalence-stmt.
pub(super) fn equivalence<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, sets) = comma_list(input, |input| equivalence_set(cx, input))?;
    Ok((rest, StatementKind::Equivalence(sets)))
}

/// Parses R871 equivalence-set.
fn equivalence_set<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, EquivalenceSet> {
    parenthesised(cx, input, |input| comma_list(input, |input| reference(cx, input)))
}

/// Parses R863 implicit-stmt. The older `implicit undefined (a-z)` means the same as IMPLICIT NONE.
pub(super) fn implicit<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    if let Ok((rest, ())) = keyword(cx, "none", input) {
        let (rest, specifiers) = optional_name_list(cx, rest)?;
        return Ok((rest, StatementKind::Implicit(ImplicitRule::None(specifiers))));
    }
    if let Ok((rest, ())) = keyword(cx, "undefined", input) {
        let (rest, _) = letter_ranges(cx, rest)?;
        return Ok((rest, StatementKind::Implicit(ImplicitRule::None(Vec::new()))));
    }
    let (rest, types) = comma_list(input, |input| implicit_spec(cx, input))?;
    Ok((rest, StatementKind::Implicit(ImplicitRule::Types(types))))
}

/// Parses a parenthesised list of names, which may be empty or missing.
pub(super) fn optional_name_list<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, Vec<Identifier>> {
    match input {
        [b'(', b')', rest @ ..] => Ok((rest, Vec::new())),
        [b'(', ..] => parenthesised(cx, input, |input| identifiers(cx, input)),
        _ => Ok((input, Vec::new())),
    }
}

/// Parses R864 implicit-spec.
fn implicit_spec<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, (TypeSpec, Vec<(u8, u8)>)> {
    let (rest, type_spec) = implicit_type_spec(cx, input)?;
    let (rest, letters) = letter_ranges(cx, rest)?;
    Ok((rest, (type_spec, letters)))
}

fn letter_ranges<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, Vec<(u8, u8)>> {
    parenthesised(cx, input, |input| comma_list(input, letter_range))
}

/// Parses R865 letter-spec.
fn letter_range(input: Input<'_>) -> Parsed<'_, (u8, u8)> {
    let is_letter = |byte: u8| byte.is_ascii_lowercase() || matches!(byte, b'$' | b'_');
    match *input {
        [first, b'-', last, ..] if is_letter(first) && is_letter(last) => Ok((&input[3..], (first, last))),
        [letter, ..] if is_letter(letter) => Ok((&input[1..], (letter, letter))),
        _ => fail(input, "a letter"),
    }
}

/// Parses R1409 use-stmt.
pub(super) fn use_statement<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, nature) = match input.strip_prefix(b",") {
        Some(after_comma) => {
            let (rest, nature) = identifier(cx, after_comma)?;
            let (rest, ()) = symbol("::", rest)?;
            (rest, Some(nature))
        }
        None => (optional("::", input).0, None),
    };
    let (rest, module) = identifier(cx, rest)?;
    let (mut rest, has_comma) = optional(",", rest);
    let has_only = has_comma && rest.starts_with(b"only:") && !rest.starts_with(b"only::");
    if has_only {
        rest = &rest[b"only:".len()..];
    }
    let (rest, items) = match has_comma && !(has_only && rest.is_empty()) {
        true => comma_list(rest, |input| use_item(cx, input))?,
        false => (rest, Vec::new()),
    };
    Ok((rest, StatementKind::Use { nature, module, has_only, items }))
}

/// Parses R1411 rename, R1412 only.
fn use_item<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, UseItem> {
    let (rest, local) = generic_spec(cx, input)?;
    let (rest, remote) = optional_after(cx, "=>", rest, generic_spec)?;
    Ok((rest, UseItem { local, remote }))
}

/// Parses R867 import-stmt.
pub(super) fn import<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, mode) = optional_after(cx, ",", input, identifier)?;
    let (rest, names) = match mode {
        Some(_) => optional_after(cx, ":", rest, identifiers)?,
        None => optional_last(cx, optional("::", rest).0, identifiers)?,
    };
    Ok((rest, StatementKind::Import { mode, names: names.unwrap_or_default() }))
}

/// Parses the pairs of a Cray POINTER statement, `pointer (p, x), (q, y(10))`, starting at the first parenthesis.
pub(super) fn cray_pointers<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, pointers) = comma_list(input, |input| parenthesised(cx, input, |input| cray_pointer(cx, input)))?;
    Ok((rest, StatementKind::CrayPointer(pointers)))
}

fn cray_pointer<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, CrayPointer> {
    let (rest, pointer) = identifier(cx, input)?;
    let (rest, ()) = symbol(",", rest)?;
    let (rest, pointee) = plain_entity(cx, rest)?;
    Ok((rest, CrayPointer { pointer, pointee }))
}
