//! Visits the expressions, designators and names inside expressions and types (clauses 7, 9 and 10).

use super::access::Access;
use super::visitor::Visitor;
use crate::ast::declaration::{KindSelector, Length, TypeSpec, TypeSpecKind};
use crate::ast::expression::*;

/// Visits the direct children of an expression. `access` is the access mode of the expression itself. The items of an
/// implied DO inherit the access mode of the enclosing list.
pub fn walk_expression<'t, V: Visitor<'t> + ?Sized>(visitor: &mut V, expression: &'t Expression, access: Access) {
    match &expression.kind {
        ExpressionKind::Literal(_) | ExpressionKind::Star | ExpressionKind::Nil => {}
        ExpressionKind::Complex(parts) => {
            visitor.expression(&parts.0, Access::Read);
            visitor.expression(&parts.1, Access::Read);
        }
        ExpressionKind::Reference(reference) => visitor.reference(reference, access),
        ExpressionKind::Substring(parent, range) => {
            visitor.expression(parent, Access::Read);
            walk_list(visitor, range, Access::Read);
        }
        ExpressionKind::Parenthesised(operand) | ExpressionKind::Unary(_, operand) => {
            visitor.expression(operand, Access::Read);
        }
        ExpressionKind::Binary(operations) => {
            operations.operands().for_each(|operand| visitor.expression(operand, Access::Read));
        }
        ExpressionKind::ArrayConstructor { type_spec, values } => {
            type_spec.iter().for_each(|type_spec| walk_type_spec(visitor, type_spec));
            values.iter().for_each(|value| visitor.expression(value, Access::Read));
        }
        ExpressionKind::ImpliedDo(implied_do) => walk_implied_do(visitor, implied_do, access),
        ExpressionKind::Conditional(branches, alternative) => {
            for (condition, value) in branches {
                visitor.expression(condition, Access::Read);
                visitor.expression(value, access);
            }
            visitor.expression(alternative, access);
        }
        ExpressionKind::PercentFunction(_, argument) => visitor.expression(argument, access),
        ExpressionKind::Repeat(count, value) => {
            visitor.expression(count, Access::Read);
            visitor.expression(value, access);
        }
    }
}

fn walk_implied_do<'t, V: Visitor<'t> + ?Sized>(visitor: &mut V, implied_do: &'t ImpliedDo, access: Access) {
    implied_do.items.iter().for_each(|item| visitor.expression(item, access));
    implied_do.type_spec.iter().for_each(|type_spec| walk_type_spec(visitor, type_spec));
    let is_in_io_list = matches!(access, Access::Input | Access::Output);
    let variable = if is_in_io_list { Access::DoVariable } else { Access::Index };
    visitor.name(implied_do.variable, variable);
    let bounds = [&implied_do.lower, &implied_do.upper].into_iter().chain(&implied_do.step);
    bounds.for_each(|bound| visitor.expression(bound, Access::Read));
}

/// Visits the subscripts and arguments of a reference whose own access mode is `access`. The actual arguments of a CALL
/// are visited as `Access::Argument`, and everything else as `Access::Read`.
pub fn walk_reference<'t, V: Visitor<'t> + ?Sized>(visitor: &mut V, reference: &'t Reference, access: Access) {
    let last = reference.parts.len().saturating_sub(1);
    for (position, part) in reference.parts.iter().enumerate() {
        let list_access = if position == last && access == Access::Called { Access::Argument } else { Access::Read };
        part.lists.iter().for_each(|list| walk_list(visitor, list, list_access));
        part.image.iter().for_each(|image| walk_list(visitor, image, Access::Read));
    }
}

/// Visits the items of a parenthesised list, giving each the mode `access`. The bounds of array sections are always
/// visited as reads.
pub fn walk_list<'t, V: Visitor<'t> + ?Sized>(visitor: &mut V, arguments: &'t ArgumentList, access: Access) {
    arguments.items.iter().for_each(|argument| walk_argument(visitor, argument, access));
}

/// Visits one subscript or actual argument, giving it the mode `access`.
pub fn walk_argument<'t, V: Visitor<'t> + ?Sized>(visitor: &mut V, argument: &'t Argument, access: Access) {
    walk_argument_value(visitor, &argument.value, access);
}

fn walk_argument_value<'t, V: Visitor<'t> + ?Sized>(visitor: &mut V, value: &'t ArgumentValue, access: Access) {
    match value {
        ArgumentValue::Expression(value) => visitor.expression(value, access),
        ArgumentValue::Section(section) => walk_section(visitor, section),
        ArgumentValue::Multiple(subscript) => walk_argument_value(visitor, subscript, Access::Read),
        ArgumentValue::AlternateReturn(_) | ArgumentValue::Omitted => {}
    }
}

fn walk_section<'t, V: Visitor<'t> + ?Sized>(visitor: &mut V, section: &'t Section) {
    let Section { lower, upper, stride } = section;
    lower.iter().chain(upper).chain(stride).for_each(|bound| visitor.expression(bound, Access::Read));
}

/// Visits the names and expressions in a type.
pub fn walk_type_spec<'t, V: Visitor<'t> + ?Sized>(visitor: &mut V, type_spec: &'t TypeSpec) {
    match &type_spec.kind {
        TypeSpecKind::Intrinsic { base: _, kind, length } => {
            length.iter().for_each(|length| walk_length(visitor, length));
            match kind {
                Some(KindSelector::Kind(kind)) => visitor.expression(kind, Access::Read),
                Some(KindSelector::Bytes(_)) | None => {}
            }
        }
        TypeSpecKind::Derived(name, parameters)
        | TypeSpecKind::Class(name, parameters)
        | TypeSpecKind::Macro(name, parameters) => {
            visitor.name(*name, Access::Named);
            parameters.iter().for_each(|parameters| walk_list(visitor, parameters, Access::Read));
        }
        TypeSpecKind::TypeOfIntrinsic(intrinsic_type) => walk_type_spec(visitor, intrinsic_type),
        TypeSpecKind::TypeOf(value) | TypeSpecKind::ClassOf(value) => visitor.expression(value, Access::Read),
        TypeSpecKind::Record(name) => visitor.name(*name, Access::Named),
        TypeSpecKind::ClassStar | TypeSpecKind::TypeStar | TypeSpecKind::Generic(_) => {}
    }
}

pub(super) fn walk_length<'t, V: Visitor<'t> + ?Sized>(visitor: &mut V, length: &'t Length) {
    match length {
        Length::Expression(value) => visitor.expression(value, Access::Read),
        Length::Assumed | Length::Deferred => {}
    }
}
