//! Builds atoms from the syntax tree.

use camfort_syntax::print::{Style, expression_text};
use camfort_syntax::{
    Argument, ArgumentValue, BinaryOperator, Expression, ExpressionKind, NameTable, Reference, Section, UnaryOperator,
};

use super::{Atom, Precedence};

/// Returns the text of an expression without blanks.
pub(crate) fn text_of(expression: &Expression, names: &NameTable) -> String {
    expression_text(expression, names, Style::Fortran).chars().filter(|character| !character.is_whitespace()).collect()
}

impl Atom {
    /// Converts an expression. Literals, and forms that are rare in an index such as `[(k,k=1,n)]`, go by their text.
    pub(crate) fn from_expression(expression: &Expression, names: &NameTable) -> Self {
        arithmetic(expression, names).unwrap_or_else(|| Atom::from_text(&text_of(expression, names)))
    }
}

/// Converts a reference or an arithmetic operation.
#[expect(clippy::wildcard_enum_match_arm, reason = "any other expression is converted by its text")]
fn arithmetic(expression: &Expression, names: &NameTable) -> Option<Atom> {
    let convert = |operand: &Expression| Atom::from_expression(operand, names);
    match &expression.kind {
        ExpressionKind::Reference(designator) => reference(designator, names),
        ExpressionKind::Parenthesised(operand) => Some(convert(operand).in_parentheses()),
        ExpressionKind::Unary(UnaryOperator::Minus, operand) => {
            Some(Atom::omitted().followed_by(Precedence::Sum, vec![("-", convert(operand))]))
        }
        ExpressionKind::Binary(chain) => {
            let (precedence, _) = arithmetic_operator(chain.rest[0].0)?;
            let mut rest = Vec::new();
            for (operator, operand) in &chain.rest {
                let (_, text) = arithmetic_operator(*operator)?;
                rest.push((text, convert(operand)));
            }
            Some(convert(&chain.first).followed_by(precedence, rest))
        }
        _ => None,
    }
}

fn arithmetic_operator(operator: BinaryOperator) -> Option<(Precedence, &'static str)> {
    match operator {
        BinaryOperator::Add => Some((Precedence::Sum, "+")),
        BinaryOperator::Subtract => Some((Precedence::Sum, "-")),
        BinaryOperator::Multiply => Some((Precedence::Product, "*")),
        BinaryOperator::Divide => Some((Precedence::Product, "/")),
        BinaryOperator::Power => Some((Precedence::Power, "**")),
        _ => None,
    }
}

/// Converts a reference without an image selector.
fn reference(reference: &Reference, names: &NameTable) -> Option<Atom> {
    let mut parent: Option<Atom> = None;
    for part in &reference.parts {
        if part.image.is_some() {
            return None;
        }
        let name = names.text(part.name.name);
        let mut atom = parent.map_or_else(|| Atom::name(name), |parent| parent.with_component(name));
        for list in &part.lists {
            let arguments: Option<Vec<Atom>> = list.items.iter().map(|item| argument(item, names)).collect();
            atom = atom.with_arguments(arguments?);
        }
        parent = Some(atom);
    }
    parent
}

fn argument(argument: &Argument, names: &NameTable) -> Option<Atom> {
    let convert = |expression: &Expression| Atom::from_expression(expression, names);
    let value = match &argument.value {
        ArgumentValue::Expression(value) => convert(value),
        ArgumentValue::Section(Section { lower, upper, stride }) => {
            Atom::section([lower, upper, stride].map(|part| part.as_deref().map(convert)))
        }
        ArgumentValue::AlternateReturn(_) | ArgumentValue::Omitted | ArgumentValue::Multiple(_) => return None,
    };
    Some(match argument.keyword {
        Some(keyword) => value.with_keyword(names.text(keyword.name)),
        None => value,
    })
}
