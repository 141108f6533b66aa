//! Prints expressions as Fortran text.

use camfort_syntax::print::BindingStrength;

use super::tree::{CONCATENATE, DataExpression, DataOperator, DataSubscript, DataVariable, DataVariableId};

/// Formats an expression. With `is_loose`, a negated comparison is written as its opposite, ignoring NaNs.
pub(crate) fn expression_text(expression: &DataExpression, variables: &[DataVariable], is_loose: bool) -> String {
    Printer { variables, ignores_nan: is_loose }.text(expression, BindingStrength::Equivalence)
}

struct Printer<'v> {
    variables: &'v [DataVariable],
    ignores_nan: bool,
}

impl Printer<'_> {
    fn name(&self, variable: DataVariableId) -> &str {
        self.variables.get(variable.index()).map_or("?", |variable| &variable.name)
    }

    fn text(&self, expression: &DataExpression, outer_strength: BindingStrength) -> String {
        let (text, strength) = self.text_with_strength(expression);
        if strength < outer_strength { format!("({text})") } else { text }
    }

    fn list_text(&self, parts: &[DataExpression]) -> String {
        parts.iter().map(|part| self.text(part, BindingStrength::Equivalence)).collect::<Vec<_>>().join(", ")
    }

    fn joined_text(
        &self,
        parts: &[DataExpression],
        word: &str,
        strength: BindingStrength,
    ) -> (String, BindingStrength) {
        let parts: Vec<String> = parts.iter().map(|part| self.text(part, strength)).collect();
        (parts.join(word), strength)
    }

    fn text_with_strength(&self, expression: &DataExpression) -> (String, BindingStrength) {
        match expression {
            DataExpression::Constant(value) => {
                let text = value.to_string();
                let strength = if text.starts_with('-') { BindingStrength::Sum } else { BindingStrength::Primary };
                (text, strength)
            }
            DataExpression::Variable(variable) => (self.name(*variable).to_owned(), BindingStrength::Primary),
            DataExpression::Element(variable, subscripts) => {
                let subscripts: Vec<_> =
                    subscripts.iter().map(|subscript| self.text(subscript, BindingStrength::Equivalence)).collect();
                (subscripted(self.name(*variable), &subscripts), BindingStrength::Primary)
            }
            DataExpression::Section(variable, subscripts) => {
                let subscripts: Vec<_> = subscripts.iter().map(|subscript| self.subscript_text(subscript)).collect();
                (subscripted(self.name(*variable), &subscripts), BindingStrength::Primary)
            }
            DataExpression::Substring(parent, from, to) => {
                let parent = self.text(parent, BindingStrength::Primary);
                let from = self.text(from, BindingStrength::Equivalence);
                let to = to.as_ref().map_or(String::new(), |to| self.text(to, BindingStrength::Equivalence));
                (format!("{parent}({from}:{to})"), BindingStrength::Primary)
            }
            DataExpression::Not(operand) => self.negation_text(operand),
            DataExpression::Negate(operand) => {
                (format!("-{}", self.text(operand, BindingStrength::Product)), BindingStrength::Sum)
            }
            DataExpression::Binary(operator, left, right) => self.operation_text(*operator, left, right),
            DataExpression::And(parts) => self.joined_text(parts, " .and. ", BindingStrength::And),
            DataExpression::Or(parts) => self.joined_text(parts, " .or. ", BindingStrength::Or),
            DataExpression::Call(name, arguments) if name == CONCATENATE => {
                let operands =
                    arguments.iter().step_by(2).map(|operand| self.text(operand, BindingStrength::Concatenation));
                (operands.collect::<Vec<_>>().join("//"), BindingStrength::Sum)
            }
            DataExpression::FromText(read) => {
                let name = if read.is_status { "iostat" } else { "read" };
                let format = read.format.as_ref().map_or("*".to_owned(), |format| format!("'{format}'"));
                let items: Vec<&str> = read.items.iter().map(|(item, _)| item.as_str()).collect();
                let text = self.text(&read.text, BindingStrength::Equivalence);
                (format!("{name}({text}, {format}, {})", items.join(", ")), BindingStrength::Primary)
            }
            DataExpression::Call(name, arguments) => {
                (format!("{name}({})", self.list_text(arguments)), BindingStrength::Primary)
            }
            DataExpression::Array(parts) => (format!("[{}]", self.list_text(parts)), BindingStrength::Primary),
            DataExpression::All { variable, lower, upper, step, condition } => {
                let inner = self.text(condition, BindingStrength::Equivalence);
                let (lower, upper) =
                    (self.text(lower, BindingStrength::Equivalence), self.text(upper, BindingStrength::Equivalence));
                let step = if *step == 1 { String::new() } else { format!(", {step}") };
                (
                    format!("all([({inner}, {} = {lower}, {upper}{step})])", self.name(*variable)),
                    BindingStrength::Primary,
                )
            }
            DataExpression::Unknown => ("?".to_owned(), BindingStrength::Primary),
        }
    }

    fn negation_text(&self, operand: &DataExpression) -> (String, BindingStrength) {
        if self.ignores_nan
            && let DataExpression::Binary(operator, left, right) = operand
            && let Some(opposite) = operator.opposite()
        {
            return self.operation_text(opposite, left, right);
        }
        (format!(".not. {}", self.text(operand, BindingStrength::Comparison)), BindingStrength::Not)
    }

    fn operation_text(
        &self,
        operator: DataOperator,
        left: &DataExpression,
        right: &DataExpression,
    ) -> (String, BindingStrength) {
        let (strength, space) = match operator {
            DataOperator::Add | DataOperator::Subtract => (BindingStrength::Sum, " "),
            DataOperator::Multiply | DataOperator::Divide => (BindingStrength::Product, ""),
            DataOperator::Power => (BindingStrength::Power, ""),
            DataOperator::Equivalent | DataOperator::NotEquivalent => (BindingStrength::Equivalence, " "),
            _ => (BindingStrength::Comparison, " "),
        };
        let above = match strength {
            BindingStrength::Equivalence => BindingStrength::Or,
            BindingStrength::Comparison => BindingStrength::Sum,
            BindingStrength::Sum => BindingStrength::Product,
            BindingStrength::Product => BindingStrength::Power,
            _ => BindingStrength::Primary,
        };
        // Sums and products associate to the left. Powers are always parenthesised.
        let first = if matches!(strength, BindingStrength::Sum | BindingStrength::Product) { strength } else { above };
        let (left, right) = (self.text(left, first), self.text(right, above));
        (format!("{left}{space}{}{space}{right}", operator.text()), strength)
    }

    fn subscript_text(&self, subscript: &DataSubscript) -> String {
        match subscript {
            DataSubscript::Index(index) => self.text(index, BindingStrength::Equivalence),
            DataSubscript::Range(lower, upper, step) => {
                let text = |part: &Option<DataExpression>| {
                    part.as_ref().map_or(String::new(), |part| self.text(part, BindingStrength::Equivalence))
                };
                let step =
                    step.as_ref().map_or(String::new(), |step| format!(":{}", self.text(step, BindingStrength::Sum)));
                format!("{}:{}{step}", text(lower), text(upper))
            }
        }
    }
}

/// Formats a name with subscripts. For a component of an array of structures, the subscripts follow the structure's
/// name: `s(i)%x`.
fn subscripted(name: &str, subscripts: &[String]) -> String {
    let list = subscripts.join(", ");
    match name.split_once("()") {
        Some((before, after)) => format!("{before}({list}){after}"),
        None => format!("{name}({list})"),
    }
}
