//! Prints expressions, designators and their lists (clauses 7, 9 and 10).

use super::{Style, Writer};
use crate::ast::expression::*;

impl Writer<'_> {
    pub(super) fn expressions(&mut self, expressions: &[Expression]) {
        self.separated(expressions, Self::expression);
    }

    /// Prints R1022 expr.
    pub(super) fn expression(&mut self, expression: &Expression) {
        if let Some(text) = self.substitution.and_then(|substitution| substitution.expression(expression)) {
            return self.put(&text);
        }
        match &expression.kind {
            ExpressionKind::Literal(literal) => self.literal(literal),
            ExpressionKind::Complex(parts) => {
                let (real, imaginary) = &**parts;
                self.parenthesised_list([real, imaginary], Self::expression);
            }
            ExpressionKind::Reference(reference) => self.reference(reference),
            ExpressionKind::Substring(parent, range) => {
                self.expression(parent);
                self.argument_list(range);
            }
            ExpressionKind::Parenthesised(operand) => self.parenthesised(operand),
            ExpressionKind::Unary(operator, operand) => self.operation(|writer| {
                writer.unary_operator(*operator);
                writer.expression(operand);
            }),
            ExpressionKind::Binary(operations) => self.operation(|writer| {
                writer.expression(&operations.first);
                for (operator, term) in &operations.rest {
                    writer.binary_operator(*operator);
                    writer.expression(term);
                }
            }),
            ExpressionKind::ArrayConstructor { type_spec, values } => {
                self.put("[");
                self.optional_before(" :: ", type_spec.as_deref(), Self::bare_type_spec);
                self.expressions(values);
                self.put("]");
            }
            ExpressionKind::ImpliedDo(implied_do) => self.implied_do(implied_do),
            ExpressionKind::Conditional(branches, alternative) => {
                self.put("(");
                for (condition, value) in branches {
                    self.expression(condition);
                    self.put(" ? ");
                    self.expression(value);
                    self.put(" : ");
                }
                self.expression(alternative);
                self.put(")");
            }
            ExpressionKind::PercentFunction(name, argument) => {
                self.put("%");
                self.identifier(name);
                self.parenthesised_list([&**argument], Self::expression);
            }
            ExpressionKind::Star => self.put("*"),
            ExpressionKind::Nil => self.put(".nil."),
            ExpressionKind::Repeat(count, value) => {
                self.expression(count);
                self.put("*");
                self.expression(value);
            }
        }
    }

    fn literal(&mut self, literal: &Literal) {
        if self.style == Style::Bracketed {
            self.put(match literal.kind {
                LiteralKind::Integer(Some(_)) | LiteralKind::Character => "",
                LiteralKind::Integer(None) => "big:",
                LiteralKind::Real => "real:",
                LiteralKind::Logical(_) => "logical:",
                LiteralKind::Boz => "boz:",
                LiteralKind::Hollerith => "hollerith:",
            });
        }
        self.name(literal.text);
    }

    /// Prints R1001 `( expr )`. The bracketed style prints these source parentheses as `<…>`, to distinguish them from
    /// the parentheses that it adds.
    fn parenthesised(&mut self, operand: &Expression) {
        let (opener, closer) = match self.style {
            Style::Fortran => ("(", ")"),
            Style::Bracketed => ("<", ">"),
        };
        self.put(opener);
        self.expression(operand);
        self.put(closer);
    }

    /// Prints an operation by calling `write`. The bracketed style encloses it in parentheses.
    fn operation(&mut self, write: impl FnOnce(&mut Self)) {
        let is_bracketed = self.style == Style::Bracketed;
        self.put(if is_bracketed { "(" } else { "" });
        write(self);
        self.put(if is_bracketed { ")" } else { "" });
    }

    fn unary_operator(&mut self, operator: UnaryOperator) {
        match operator {
            UnaryOperator::Plus => self.put("+"),
            UnaryOperator::Minus => self.put("-"),
            UnaryOperator::Not => self.put(".not. "),
            UnaryOperator::Defined(name) => {
                self.put(".");
                self.name(name);
                self.put(". ");
            }
        }
    }

    fn binary_operator(&mut self, operator: BinaryOperator) {
        let is_tight = matches!(operator, BinaryOperator::Power | BinaryOperator::Multiply | BinaryOperator::Divide);
        let blank = if is_tight { "" } else { " " };
        self.put(blank);
        if let BinaryOperator::Defined(name) = operator {
            self.put(&format!(".{}.", self.names.text(name)));
        } else {
            self.put(operator.spellings()[0]);
        }
        self.put(blank);
    }

    /// Prints R774 ac-implied-do and the other implied DO forms.
    fn implied_do(&mut self, implied_do: &ImpliedDo) {
        self.put("(");
        self.expressions(&implied_do.items);
        self.put(", ");
        self.optional_before(" :: ", implied_do.type_spec.as_deref(), Self::bare_type_spec);
        self.identifier(&implied_do.variable);
        self.put(" = ");
        self.separated([&implied_do.lower, &implied_do.upper].into_iter().chain(&implied_do.step), Self::expression);
        self.put(")");
    }

    /// Prints R901 designator.
    pub(super) fn reference(&mut self, reference: &Reference) {
        if let Some(substitution) = self.substitution {
            return self.put(&substitution.reference(reference));
        }
        for (position, part) in reference.parts.iter().enumerate() {
            if position > 0 {
                self.put("%");
            }
            self.identifier(&part.name);
            part.lists.iter().for_each(|list| self.argument_list(list));
            if let Some(image) = &part.image {
                self.put("[");
                self.separated(&image.items, Self::argument);
                self.put("]");
            }
        }
    }

    /// Prints a kernel launch of CUDA Fortran.
    pub(super) fn kernel_launch(&mut self, call: &Reference, launch: &ArgumentList) {
        let mut kernel = call.clone();
        // A substitution needs the whole reference, with its arguments.
        let arguments = match kernel.parts.last_mut() {
            Some(last) if self.substitution.is_none() => last.lists.pop(),
            _ => None,
        };
        self.put("call ");
        self.reference(&kernel);
        self.put("<<<");
        self.separated(&launch.items, Self::argument);
        self.put(">>>");
        self.optional_arguments(&arguments);
    }

    pub(super) fn argument_list(&mut self, arguments: &ArgumentList) {
        self.parenthesised_list(&arguments.items, Self::argument);
    }

    /// Prints a parenthesised argument list, if there is one.
    pub(super) fn optional_arguments(&mut self, arguments: &Option<ArgumentList>) {
        arguments.iter().for_each(|arguments| self.argument_list(arguments));
    }

    /// Prints R1523 actual-arg-spec, R919 section-subscript.
    fn argument(&mut self, argument: &Argument) {
        self.optional_before("=", argument.keyword.as_ref(), Self::identifier);
        self.argument_value(&argument.value);
    }

    pub(super) fn argument_value(&mut self, value: &ArgumentValue) {
        match value {
            ArgumentValue::Expression(value) => self.expression(value),
            ArgumentValue::Section(section) => self.section(section),
            ArgumentValue::AlternateReturn(label) => {
                self.put("*");
                self.label(*label);
            }
            ArgumentValue::Omitted => {}
            ArgumentValue::Multiple(subscript) => {
                self.put("@");
                self.argument_value(subscript);
            }
        }
    }

    /// Prints R921 subscript-triplet.
    fn section(&mut self, section: &Section) {
        section.lower.iter().for_each(|lower| self.expression(lower));
        self.put(":");
        section.upper.iter().for_each(|upper| self.expression(upper));
        self.optional_after(":", section.stride.as_deref(), Self::expression);
    }
}
