//! Prints expressions as Fortran text.

use std::path::Path;
use std::sync::Arc;

use camfort_syntax::print::BindingStrength;

use super::relation::SignedRelation;
use super::sections::as_section;
use super::term::{Kind, QuantifiedRange, Real, SourceLocation, StateTerm, TermOperator, TermSubscript, Type, Unknown};

pub fn text(term: &StateTerm) -> String {
    text_and_strength(term).0
}

fn text_and_strength(term: &StateTerm) -> (String, BindingStrength) {
    match term.kind() {
        Kind::Integer(value) if *value < 0 => (value.to_string(), BindingStrength::Sum),
        Kind::Integer(value) => (value.to_string(), BindingStrength::Primary),
        Kind::Real(value) => {
            let text = real(*value);
            let strength = if text.starts_with('-') { BindingStrength::Sum } else { BindingStrength::Primary };
            (text, strength)
        }
        Kind::Logical(value) => ((if *value { ".true." } else { ".false." }).to_owned(), BindingStrength::Primary),
        Kind::Text(value) => (format!("'{}'", value.replace('\'', "''")), BindingStrength::Primary),
        Kind::Value(variable) => (variable.name.to_string(), BindingStrength::Primary),
        Kind::Input(input) => text_and_strength(&input.variable),
        Kind::Unknown(unknown) => (unknown.display_name.to_string(), BindingStrength::Primary),
        Kind::BoundVariable(number) => (format!("i{number}"), BindingStrength::Primary),
        Kind::Component(object, member) => (format!("{}%{}", text(object), member.name), BindingStrength::Primary),
        Kind::Element(array, subscripts) => {
            let subscript_texts: Vec<String> = subscripts.iter().map(subscript).collect();
            (format!("{}({})", text(array), subscript_texts.join(", ")), BindingStrength::Primary)
        }
        Kind::Substring(parent, first, last) => {
            let bound = |bound: &Option<StateTerm>| bound.as_ref().map(text).unwrap_or_default();
            (format!("{}({}:{})", text(parent), bound(first), bound(last)), BindingStrength::Primary)
        }
        Kind::Array(elements) => (format!("[{}]", comma_list(elements)), BindingStrength::Primary),
        Kind::Call(name, arguments) => (format!("{name}({})", comma_list(arguments)), BindingStrength::Primary),
        Kind::Arithmetic(operator, left, right) => arithmetic(*operator, left, right),
        Kind::Negative(operand) => {
            (format!("-{}", operand_text(operand, BindingStrength::Product)), BindingStrength::Sum)
        }
        Kind::Compare(relation, left, right) => (comparison(*relation, left, right), BindingStrength::Comparison),
        Kind::Not(operand) => (format!(".not. {}", operand_text(operand, BindingStrength::Not)), BindingStrength::Not),
        Kind::All(conjuncts) => (joined(conjuncts, " .and. ", BindingStrength::And), BindingStrength::And),
        Kind::Any(disjuncts) => (disjunction(disjuncts), BindingStrength::Or),
        Kind::Equivalent(left, right) => (
            format!("{} .eqv. {}", operand_text(left, BindingStrength::Or), operand_text(right, BindingStrength::Or)),
            BindingStrength::Equivalence,
        ),
        Kind::ForAll(counter, body) => (for_all(counter, body), BindingStrength::Primary),
    }
}

/// Prints an operand, in parentheses if its operator binds less tightly.
fn operand_text(term: &StateTerm, minimum_strength: BindingStrength) -> String {
    let (text, strength) = text_and_strength(term);
    if strength < minimum_strength { format!("({text})") } else { text }
}

fn comma_list(terms: &[StateTerm]) -> String {
    terms.iter().map(text).collect::<Vec<_>>().join(", ")
}

fn joined(operands: &[StateTerm], operator: &str, strength: BindingStrength) -> String {
    operands.iter().map(|operand| operand_text(operand, strength)).collect::<Vec<_>>().join(operator)
}

/// Prints a disjunction. Its conjunctions are parenthesised for readability.
fn disjunction(disjuncts: &[StateTerm]) -> String {
    let write = |disjunct: &StateTerm| match disjunct.kind() {
        Kind::All(_) => format!("({})", text(disjunct)),
        _ => operand_text(disjunct, BindingStrength::Or),
    };
    disjuncts.iter().map(write).collect::<Vec<_>>().join(" .or. ")
}

fn subscript(subscript: &TermSubscript) -> String {
    match subscript {
        TermSubscript::Index(index) => compact_text(index),
        TermSubscript::Section(first, last, step) => {
            let bound_text = |bound: &Option<StateTerm>| bound.as_ref().map(compact_text).unwrap_or_default();
            let step = step.as_ref().map(|step| format!(":{}", compact_text(step))).unwrap_or_default();
            format!("{}:{}{step}", bound_text(first), bound_text(last))
        }
    }
}

/// Formats a sum without blanks, as in subscripts.
fn compact_text(term: &StateTerm) -> String {
    text(term).replace(" + ", "+").replace(" - ", "-")
}

fn arithmetic(operator: TermOperator, left: &StateTerm, right: &StateTerm) -> (String, BindingStrength) {
    let (sign, strength, right_level) = match operator {
        TermOperator::Add => (" + ", BindingStrength::Sum, BindingStrength::Product),
        TermOperator::Subtract => (" - ", BindingStrength::Sum, BindingStrength::Product),
        TermOperator::Multiply => ("*", BindingStrength::Product, BindingStrength::Power),
        TermOperator::Divide => ("/", BindingStrength::Product, BindingStrength::Power),
        TermOperator::Power => ("**", BindingStrength::Power, BindingStrength::Power),
        TermOperator::Concatenate => ("//", BindingStrength::Concatenation, BindingStrength::Sum),
    };
    let left_level = if operator == TermOperator::Power { BindingStrength::Primary } else { strength };
    (format!("{}{sign}{}", operand_text(left, left_level), operand_text(right, right_level)), strength)
}

fn comparison(relation: SignedRelation, left: &StateTerm, right: &StateTerm) -> String {
    let [left, right] = [left, right].map(|side| operand_text(side, BindingStrength::Concatenation));
    format!("{left} {} {right}", relation.without_nan().symbol())
}

/// Formats a real number as a literal of its kind.
fn real(literal: Real) -> String {
    let digits =
        if literal.kind == 4 { format!("{:?}", literal.value() as f32) } else { format!("{:?}", literal.value()) };
    // `1e-6` as `1.0e-6`.
    let digits = match digits.split_once('e') {
        Some((number, exponent)) if !number.contains('.') => format!("{number}.0e{exponent}"),
        _ => digits,
    };
    match (literal.kind, digits.contains('e')) {
        (4, _) => digits,
        (8, true) => digits.replace('e', "d"),
        (8, false) => format!("{digits}d0"),
        (kind, _) => format!("{digits}_{kind}"),
    }
}

/// Prints a quantified condition as `all(…)` over array sections if possible, or else over an array constructor.
fn for_all(counter: &QuantifiedRange, body: &StateTerm) -> String {
    if let Some(section) = as_section(counter, body) {
        return format!("all({})", text(&section));
    }
    let location = SourceLocation { file: Arc::from(Path::new("")), line: 0, column: 0 };
    let name = Unknown { id: 0, display_name: counter.name.clone(), location, type_: Type::Integer(4), rank: 0 };
    let name = StateTerm::new(Kind::Unknown(Arc::new(name)));
    let bound = StateTerm::new(Kind::BoundVariable(counter.id));
    let body = super::substitute::replace(body, &bound, &name);
    let step = if counter.step.as_integer() == Some(1) { String::new() } else { format!(", {}", text(&counter.step)) };
    format!("all([({}, {} = {}, {}{step})])", text(&body), counter.name, text(&counter.first), text(&counter.last))
}
