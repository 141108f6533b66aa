//! Substitution in expressions.

use std::sync::Arc;

use super::build::{arithmetic, call, comparison, component, element, merge, negative};
use super::connect::{all, any, equivalent, not};
use super::formula::{Formula, FormulaSubscript, Kind, NamelistInput, QuantifiedRange};

/// Replaces the nodes for which `change` returns a value, without descending into the replacements. The other nodes are
/// rebuilt, which simplifies them.
pub fn substitute(formula: &Formula, change: &mut dyn FnMut(&Formula) -> Option<Formula>) -> Formula {
    if let Some(changed) = change(formula) {
        return changed;
    }
    let mut go = |part: &Formula| substitute(part, change);
    match formula.kind() {
        Kind::Integer(_)
        | Kind::Real(_)
        | Kind::Logical(_)
        | Kind::Text(_)
        | Kind::Value(_)
        | Kind::Unknown(_)
        | Kind::Bound(_) => formula.clone(),
        Kind::Input(input) => {
            let before = go(&input.before);
            Formula::new(Kind::Input(Arc::new(NamelistInput { before, ..(**input).clone() })))
        }
        Kind::Component(object, member) => {
            unless_same(formula, object, go(object), |object| component(object, member.clone()))
        }
        Kind::Element(array, subscripts) => {
            let mut is_same = true;
            let mut go = |part: &Formula| {
                let made = go(part);
                is_same &= made.is_same(part);
                made
            };
            let (array, subscripts) = (go(array), subscripts.iter().map(|subscript| subscript.map(&mut go)).collect());
            if is_same { formula.clone() } else { element(array, subscripts) }
        }
        Kind::Substring(text, first, last) => {
            let text = go(text);
            let (first, last) = (first.as_ref().map(&mut go), last.as_ref().map(&mut go));
            Formula::new(Kind::Substring(text, first, last))
        }
        Kind::Array(parts) => Formula::new(Kind::Array(parts.iter().map(go).collect())),
        Kind::Call(name, arguments) => {
            let made: Vec<Formula> = arguments.iter().map(go).collect();
            match (&**name, made.as_slice()) {
                _ if are_same(&made, arguments) => formula.clone(),
                ("merge", [one, other, mask]) => merge(mask, one, other),
                _ => call(name, made),
            }
        }
        Kind::Arithmetic(operator, left, right) => {
            let (one, other) = (go(left), go(right));
            if one.is_same(left) && other.is_same(right) { formula.clone() } else { arithmetic(*operator, one, other) }
        }
        Kind::Compare(relation, left, right) => {
            let (one, other) = (go(left), go(right));
            if one.is_same(left) && other.is_same(right) { formula.clone() } else { comparison(*relation, one, other) }
        }
        Kind::Equivalent(left, right) => equivalent(&go(left), &go(right)),
        Kind::Negative(operand) => unless_same(formula, operand, go(operand), negative),
        Kind::Not(operand) => unless_same(formula, operand, go(operand), |operand| not(&operand)),
        Kind::All(parts) | Kind::Any(parts) => {
            let made: Vec<Formula> = parts.iter().map(go).collect();
            match formula.kind() {
                _ if are_same(&made, parts) => formula.clone(),
                Kind::All(_) => all(made),
                _ => any(made),
            }
        }
        Kind::ForAll(counter, body) => {
            let range = [go(&counter.first), go(&counter.last), go(&counter.step)];
            let made = go(body);
            let is_same = made.is_same(body) && are_same(&range, [&counter.first, &counter.last, &counter.step]);
            if is_same { formula.clone() } else { again(counter, range, made) }
        }
    }
}

/// Returns whether the substituted formulas `made` are the same nodes as the original `parts`.
pub(super) fn are_same<'f>(made: &[Formula], parts: impl IntoIterator<Item = &'f Formula>) -> bool {
    made.iter().zip(parts).all(|(one, other)| one.is_same(other))
}

fn unless_same(formula: &Formula, part: &Formula, made: Formula, make: impl FnOnce(Formula) -> Formula) -> Formula {
    if made.is_same(part) { formula.clone() } else { make(made) }
}

/// Rebuilds a quantifier with a new range and body.
fn again(counter: &Arc<QuantifiedRange>, range: [Formula; 3], body: Formula) -> Formula {
    let variable = Formula::new(Kind::Bound(counter.number));
    super::connect::for_all(&variable, &counter.name, range, &body)
}

impl FormulaSubscript {
    /// Returns the subscript with `change` applied to each of its expressions.
    pub fn map(&self, change: &mut dyn FnMut(&Formula) -> Formula) -> FormulaSubscript {
        match self {
            FormulaSubscript::Index(index) => FormulaSubscript::Index(change(index)),
            FormulaSubscript::Section(first, last, step) => {
                let mut part = |part: &Option<Formula>| part.as_ref().map(&mut *change);
                FormulaSubscript::Section(part(first), part(last), part(step))
            }
        }
    }
}

/// Replaces every occurrence of `part` in `formula` with `by`.
pub fn replace(formula: &Formula, part: &Formula, by: &Formula) -> Formula {
    if part == by {
        return formula.clone();
    }
    substitute(formula, &mut |node| {
        if node == part { Some(by.clone()) } else { (!node.may_contain(part)).then(|| node.clone()) }
    })
}
