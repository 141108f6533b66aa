//! Prints expressions as Fortran text.

use camfort_syntax::print::BindingStrength;

use super::tree::{CONCATENATE, DataExpression, DataOperator, DataSubscript, DataVariable, DataVariableId};

/// Formats an expression. With `ignores_nan`, a negated comparison is written as its opposite.
pub(crate) fn expression_text(expression: &DataExpression, variables: &[DataVariable], ignores_nan: bool) -> String {
    Printer { variables, ignores_nan }.plain_text(expression)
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

    /// Formats an expression where it needs no parentheses.
    fn plain_text(&self, expression: &DataExpression) -> String {
        self.text(expression, BindingStrength::Equivalence)
    }

    fn list_text(&self, expressions: &[DataExpression]) -> String {
        expressions.iter().map(|expression| self.plain_text(expression)).collect::<Vec<_>>().join(", ")
    }

    fn text_with_strength(&self, expression: &DataExpression) -> (String, BindingStrength) {
        let join = |operands: &[DataExpression], separator: &str, strength: BindingStrength| {
            (operands.iter().map(|operand| self.text(operand, strength)).collect::<Vec<_>>().join(separator), strength)
        };
        let primary = match expression {
            DataExpression::Constant(value) => match value.to_string() {
                text if text.starts_with('-') => return (text, BindingStrength::Sum),
                text => text,
            },
            DataExpression::Variable(variable) => self.name(*variable).to_owned(),
            DataExpression::Element(array, subscripts) => subscripted(self.name(*array), &self.list_text(subscripts)),
            DataExpression::Section(array, subscripts) => {
                let subscripts: Vec<_> = subscripts.iter().map(|subscript| self.subscript_text(subscript)).collect();
                subscripted(self.name(*array), &subscripts.join(", "))
            }
            DataExpression::Substring(parent, start, end) => {
                let end = end.as_ref().map_or(String::new(), |end| self.plain_text(end));
                format!("{}({}:{end})", self.text(parent, BindingStrength::Primary), self.plain_text(start))
            }
            DataExpression::Not(operand) => return self.negation_text(operand),
            DataExpression::Negate(operand) => {
                return (format!("-{}", self.text(operand, BindingStrength::Product)), BindingStrength::Sum);
            }
            DataExpression::Binary(operator, left, right) => return self.operation_text(*operator, left, right),
            DataExpression::And(conjuncts) => return join(conjuncts, " .and. ", BindingStrength::And),
            DataExpression::Or(disjuncts) => return join(disjuncts, " .or. ", BindingStrength::Or),
            DataExpression::Call(name, arguments) if name == CONCATENATE => {
                let operands =
                    arguments.iter().step_by(2).map(|operand| self.text(operand, BindingStrength::Concatenation));
                return (operands.collect::<Vec<_>>().join("//"), BindingStrength::Sum);
            }
            DataExpression::FromText(read) => {
                let name = if read.is_status { "iostat" } else { "read" };
                let format = read.format.as_ref().map_or("*".to_owned(), |format| format!("'{format}'"));
                let items: Vec<&str> = read.items.iter().map(|(item, _)| item.as_str()).collect();
                format!("{name}({}, {format}, {})", self.plain_text(&read.text), items.join(", "))
            }
            DataExpression::Call(name, arguments) => format!("{name}({})", self.list_text(arguments)),
            DataExpression::Array(elements) => format!("[{}]", self.list_text(elements)),
            DataExpression::All { variable, lower, upper, step, condition } => {
                let [condition, lower, upper] = [condition, lower, upper].map(|operand| self.plain_text(operand));
                let step = if *step == 1 { String::new() } else { format!(", {step}") };
                format!("all([({condition}, {} = {lower}, {upper}{step})])", self.name(*variable))
            }
            DataExpression::Unknown => "?".to_owned(),
        };
        (primary, BindingStrength::Primary)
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
        let next_strength = match strength {
            BindingStrength::Equivalence => BindingStrength::Or,
            BindingStrength::Comparison => BindingStrength::Sum,
            BindingStrength::Sum => BindingStrength::Product,
            BindingStrength::Product => BindingStrength::Power,
            _ => BindingStrength::Primary,
        };
        // Sums and products associate to the left. Powers are always parenthesised.
        let first =
            if matches!(strength, BindingStrength::Sum | BindingStrength::Product) { strength } else { next_strength };
        let (left, right) = (self.text(left, first), self.text(right, next_strength));
        (format!("{left}{space}{}{space}{right}", operator.syntax().spellings()[0]), strength)
    }

    fn subscript_text(&self, subscript: &DataSubscript) -> String {
        match subscript {
            DataSubscript::Index(index) => self.plain_text(index),
            DataSubscript::Range(lower, upper, step) => {
                let text = |bound: &Option<DataExpression>| {
                    bound.as_ref().map_or(String::new(), |bound| self.plain_text(bound))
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
fn subscripted(name: &str, subscripts: &str) -> String {
    match name.split_once("()") {
        Some((prefix, suffix)) => format!("{prefix}({subscripts}){suffix}"),
        None => format!("{name}({subscripts})"),
    }
}
