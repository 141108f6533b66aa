//! Expressions as Fortran text.

use super::expression::{DataExpression, DataOperator, DataSubscript, DataVariable, DataVariableId};

/// How strongly an expression binds; what binds less than its surroundings is put into brackets.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum Strength {
    Equivalence,
    Or,
    And,
    Not,
    Comparison,
    Sum,
    Product,
    Power,
    Primary,
}

/// The text of an expression. A comparison that is negated because a NaN decides it otherwise is written as its
/// opposite if `is_loose`.
pub fn text(expression: &DataExpression, variables: &[DataVariable], is_loose: bool) -> String {
    Printer { variables, is_loose }.text(expression, Strength::Equivalence)
}

struct Printer<'v> {
    variables: &'v [DataVariable],
    is_loose: bool,
}

impl Printer<'_> {
    fn name(&self, variable: DataVariableId) -> &str {
        self.variables.get(variable.index()).map_or("?", |variable| &variable.name)
    }

    fn text(&self, expression: &DataExpression, around: Strength) -> String {
        let (text, strength) = self.piece(expression);
        if strength < around { format!("({text})") } else { text }
    }

    fn list(&self, parts: &[DataExpression]) -> String {
        parts.iter().map(|part| self.text(part, Strength::Equivalence)).collect::<Vec<_>>().join(", ")
    }

    fn joined(&self, parts: &[DataExpression], word: &str, strength: Strength) -> (String, Strength) {
        let parts: Vec<String> = parts.iter().map(|part| self.text(part, strength)).collect();
        (parts.join(word), strength)
    }

    fn piece(&self, expression: &DataExpression) -> (String, Strength) {
        match expression {
            DataExpression::Constant(value) => {
                let text = value.to_string();
                let strength = if text.starts_with('-') { Strength::Sum } else { Strength::Primary };
                (text, strength)
            }
            DataExpression::Variable(variable) => (self.name(*variable).to_owned(), Strength::Primary),
            DataExpression::Element(variable, subscripts) => {
                let subscripts: Vec<_> = subscripts.iter().map(|it| self.text(it, Strength::Equivalence)).collect();
                (subscripted(self.name(*variable), &subscripts), Strength::Primary)
            }
            DataExpression::Section(variable, subscripts) => {
                let subscripts: Vec<_> = subscripts.iter().map(|it| self.subscript(it)).collect();
                (subscripted(self.name(*variable), &subscripts), Strength::Primary)
            }
            DataExpression::Substring(of, from, to) => {
                let of = self.text(of, Strength::Primary);
                let from = self.text(from, Strength::Equivalence);
                let to = to.as_ref().map_or(String::new(), |to| self.text(to, Strength::Equivalence));
                (format!("{of}({from}:{to})"), Strength::Primary)
            }
            DataExpression::Not(of) => self.negated(of),
            DataExpression::Negate(of) => (format!("-{}", self.text(of, Strength::Product)), Strength::Sum),
            DataExpression::Binary(operator, left, right) => self.operation(*operator, left, right),
            DataExpression::And(parts) => self.joined(parts, " .and. ", Strength::And),
            DataExpression::Or(parts) => self.joined(parts, " .or. ", Strength::Or),
            DataExpression::Call(name, arguments) => (format!("{name}({})", self.list(arguments)), Strength::Primary),
            DataExpression::Array(parts) => (format!("[{}]", self.list(parts)), Strength::Primary),
            DataExpression::All { variable, lower, upper, step, condition } => {
                let inner = self.text(condition, Strength::Equivalence);
                let (lower, upper) = (self.text(lower, Strength::Equivalence), self.text(upper, Strength::Equivalence));
                let step = if *step == 1 { String::new() } else { format!(", {step}") };
                (format!("all([({inner}, {} = {lower}, {upper}{step})])", self.name(*variable)), Strength::Primary)
            }
            DataExpression::Unknown => ("?".to_owned(), Strength::Primary),
        }
    }

    fn negated(&self, of: &DataExpression) -> (String, Strength) {
        if self.is_loose
            && let DataExpression::Binary(operator, left, right) = of
            && let Some(opposite) = operator.opposite()
        {
            return self.operation(opposite, left, right);
        }
        (format!(".not. {}", self.text(of, Strength::Comparison)), Strength::Not)
    }

    fn operation(&self, operator: DataOperator, left: &DataExpression, right: &DataExpression) -> (String, Strength) {
        let (strength, space) = match operator {
            DataOperator::Add | DataOperator::Subtract => (Strength::Sum, " "),
            DataOperator::Multiply | DataOperator::Divide => (Strength::Product, ""),
            DataOperator::Power => (Strength::Power, ""),
            DataOperator::Equivalent | DataOperator::NotEquivalent => (Strength::Equivalence, " "),
            _ => (Strength::Comparison, " "),
        };
        let above = match strength {
            Strength::Equivalence => Strength::Or,
            Strength::Comparison => Strength::Sum,
            Strength::Sum => Strength::Product,
            Strength::Product => Strength::Power,
            _ => Strength::Primary,
        };
        // Sums and products go on to the left, powers to neither side.
        let first = if matches!(strength, Strength::Sum | Strength::Product) { strength } else { above };
        let (left, right) = (self.text(left, first), self.text(right, above));
        (format!("{left}{space}{}{space}{right}", operator.text()), strength)
    }

    fn subscript(&self, subscript: &DataSubscript) -> String {
        match subscript {
            DataSubscript::Index(index) => self.text(index, Strength::Equivalence),
            DataSubscript::Range(lower, upper, step) => {
                let text = |part: &Option<DataExpression>| {
                    part.as_ref().map_or(String::new(), |part| self.text(part, Strength::Equivalence))
                };
                let step = step.as_ref().map_or(String::new(), |step| format!(":{}", self.text(step, Strength::Sum)));
                format!("{}:{}{step}", text(lower), text(upper))
            }
        }
    }
}

/// A name with subscripts. Of an array of structures they stand behind the structure's name.
fn subscripted(name: &str, subscripts: &[String]) -> String {
    let list = subscripts.join(", ");
    match name.split_once("()") {
        Some((before, behind)) => format!("{before}({list}){behind}"),
        None => format!("{name}({list})"),
    }
}
