//! Type definitions and their contents (clauses 7.5 and 7.6, DEC structures): derived types, type-bound and declared
//! procedures, generics, enumerations and STRUCTURE.
//!
//! Each parser starts after its keyword and returns the unconsumed text.

use super::entity::{attributes_and_colons, entity, generic_spec, plain_entity};
use super::expression::expression;
use super::lexical::{
    Input, ParseContext, Parsed, comma_list, identifier, identifiers, optional, optional_after, optional_at,
    parenthesised, slashed_name, symbol,
};
use super::type_spec::{type_spec, type_spec_ahead};
use crate::ast::declaration::{Attribute, Binding};
use crate::ast::expression::Expression;
use crate::ast::names::Identifier;
use crate::ast::statement::{StatementKind, TypeSpecOrName};

/// Parses R727 derived-type-stmt.
pub(super) fn derived_type<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, attributes) = attributes_and_colons(cx, input)?;
    let (rest, name) = identifier(cx, rest)?;
    let (rest, parameters) = match rest.first() {
        Some(b'(') => parenthesised(cx, rest, |input| identifiers(cx, input))?,
        _ => (rest, Vec::new()),
    };
    Ok((rest, StatementKind::DerivedType { attributes, name, parameters }))
}

/// Parses a statement that begins with PROCEDURE: R749 type-bound-procedure-stmt, R1512 procedure-declaration-stmt or
/// R741 proc-component-def-stmt.
///
/// A statement with an interface in parentheses is a declaration, unless it has DEFERRED, which makes it a binding.
/// `procedure [::] names` in an interface block (R1506) is parsed as a binding here. The block builder knows the
/// context, and turns it into a [`StatementKind::ModuleProcedure`].
pub(super) fn procedure<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let is_parenthesised = input.first() == Some(&b'(');
    let (rest, interface) = match input {
        [b'(', b')', ..] => (&input[2..], None),
        [b'(', ..] => {
            let (rest, interface) = parenthesised(cx, input, |input| procedure_interface(cx, input))?;
            (rest, Some(interface))
        }
        _ => (input, None),
    };
    let (rest, attributes) = attributes_and_colons(cx, rest)?;
    let binding_interface = match interface {
        None if !is_parenthesised => None,
        Some(TypeSpecOrName::Name(name)) if attributes.contains(&Attribute::Deferred) => Some(name),
        _ => {
            let (rest, entities) = comma_list(rest, |input| entity(cx, input))?;
            let (attributes, entities) = (attributes.into(), entities.into());
            return Ok((rest, StatementKind::ProcedureDeclaration { interface, attributes, entities }));
        }
    };
    let (rest, bindings) = comma_list(rest, |input| binding(cx, input))?;
    Ok((rest, StatementKind::TypeBoundProcedure { interface: binding_interface, attributes, bindings }))
}

/// Parses R1513 proc-interface.
fn procedure_interface<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, TypeSpecOrName> {
    if type_spec_ahead(cx, input) {
        let (rest, spec) = type_spec(cx, input)?;
        return Ok((rest, TypeSpecOrName::Type(spec)));
    }
    let (rest, name) = identifier(cx, input)?;
    Ok((rest, TypeSpecOrName::Name(name)))
}

/// Parses R750 type-bound-proc-decl.
fn binding<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, Binding> {
    let (rest, name) = identifier(cx, input)?;
    let (rest, target) = optional_after(cx, "=>", rest, identifier)?;
    Ok((rest, Binding { name, target }))
}

/// Parses R751 type-bound-generic-stmt, R1510 generic-stmt.
pub(super) fn generic<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, attributes) = attributes_and_colons(cx, input)?;
    let (rest, spec) = generic_spec(cx, rest)?;
    let (rest, ()) = symbol("=>", rest)?;
    let (rest, targets) = identifiers(cx, rest)?;
    Ok((rest, StatementKind::Generic { attributes, spec, targets }))
}

/// Parses R753 final-procedure-stmt.
pub(super) fn finaliser<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, _) = optional("::", input);
    let (rest, names) = identifiers(cx, rest)?;
    Ok((rest, StatementKind::Final(names)))
}

/// Parses R760 enum-def-stmt.
pub(super) fn enumeration<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (mut rest, mut attributes) = (input, Vec::new());
    while let Some(after_comma) = rest.strip_prefix(b",") {
        let (next, attribute) = super::entity::attribute(cx, after_comma)?;
        attributes.push(attribute);
        rest = next;
    }
    let (rest, name) = optional_after(cx, "::", rest, identifier)?;
    Ok((rest, StatementKind::Enum { attributes, name }))
}

/// Parses R761 enumerator-def-stmt, F2023 R768 enumeration-enumerator-stmt.
pub(super) fn enumerator<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, _) = optional("::", input);
    let (rest, enumerators) = comma_list(rest, |input| enumerator_value(cx, input))?;
    Ok((rest, StatementKind::Enumerator(enumerators)))
}

/// Parses R762 enumerator.
fn enumerator_value<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, (Identifier, Option<Expression>)> {
    let (rest, name) = identifier(cx, input)?;
    let (rest, value) = optional_after(cx, "=", rest, expression)?;
    Ok((rest, (name, value)))
}

/// Parses F2023 R767 enumeration-type-stmt.
pub(super) fn enumeration_type<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, attributes) = attributes_and_colons(cx, input)?;
    let (rest, name) = identifier(cx, rest)?;
    Ok((rest, StatementKind::EnumerationType { attributes, name }))
}

/// Parses the DEC STRUCTURE statement: a name between slashes and, if the structure is nested, the fields that have its
/// type.
pub(super) fn structure<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, name) = optional_at(cx, b'/', input, slashed_name)?;
    let (rest, entities) = match rest.is_empty() {
        true => (rest, Vec::new()),
        false => comma_list(rest, |input| plain_entity(cx, input))?,
    };
    Ok((rest, StatementKind::Structure { name, entities }))
}
