//! Lowers binary operations.

use camfort_syntax::{BinaryOperator, ExpressionKind, Operations, StatementId};

use super::expression::ExpressionLowerer;
use crate::expression::{CONCATENATE, DataExpression, DataOperator, DataType, Value};

impl ExpressionLowerer<'_> {
    /// Lowers a chain of binary operations of equal precedence, such as `a + b - c`.
    pub(super) fn operations(&mut self, statement: StatementId, operations: &Operations) -> DataExpression {
        let is_power = matches!(operations.rest[0].0, BinaryOperator::Power);
        if is_power && operations.rest.len() > 1 {
            return DataExpression::Unknown;
        }
        if matches!(operations.rest[0].0, BinaryOperator::Concatenate) {
            return self.concatenation(statement, operations).unwrap_or(DataExpression::Unknown);
        }
        let mut result = self.expression(statement, &operations.first);
        for (operator, operand) in &operations.rest {
            let operand = self.expression(statement, operand);
            result = match operator {
                BinaryOperator::And => result.and(operand),
                BinaryOperator::Or => result.or(operand),
                BinaryOperator::Concatenate | BinaryOperator::Defined(_) => DataExpression::Unknown,
                BinaryOperator::Power => DataExpression::binary(DataOperator::Power, result, operand),
                BinaryOperator::Multiply => DataExpression::binary(DataOperator::Multiply, result, operand),
                BinaryOperator::Divide => DataExpression::binary(DataOperator::Divide, result, operand),
                BinaryOperator::Add => DataExpression::binary(DataOperator::Add, result, operand),
                BinaryOperator::Subtract => DataExpression::binary(DataOperator::Subtract, result, operand),
                BinaryOperator::Equal => DataExpression::binary(DataOperator::Equal, result, operand),
                BinaryOperator::NotEqual => DataExpression::binary(DataOperator::NotEqual, result, operand),
                BinaryOperator::Less => DataExpression::binary(DataOperator::Less, result, operand),
                BinaryOperator::LessEqual => DataExpression::binary(DataOperator::LessEqual, result, operand),
                BinaryOperator::Greater => DataExpression::binary(DataOperator::Greater, result, operand),
                BinaryOperator::GreaterEqual => DataExpression::binary(DataOperator::GreaterEqual, result, operand),
                BinaryOperator::Equivalent => DataExpression::binary(DataOperator::Equivalent, result, operand),
                BinaryOperator::NotEquivalent => DataExpression::binary(DataOperator::NotEquivalent, result, operand),
            };
        }
        result
    }

    /// Lowers `a // b` to a call of [`CONCATENATE`], if the length of each left operand is known.
    fn concatenation(&mut self, statement: StatementId, operations: &Operations) -> Option<DataExpression> {
        let mut operands =
            std::iter::once(&operations.first).chain(operations.rest.iter().map(|(_, operand)| operand)).rev();
        let mut result = self.expression(statement, operands.next()?);
        for operand in operands {
            let left = self.expression(statement, operand);
            let is_literal = matches!(operand.kind, ExpressionKind::Literal(_)) && !self.tree.ends_with_blank(operand);
            let length = match &left {
                DataExpression::Variable(variable) | DataExpression::Element(variable, _) => {
                    let DataType::Character(length) = self.variables[variable.index()].variable.data_type? else {
                        return None;
                    };
                    DataExpression::integer(length?.into())
                }
                DataExpression::Constant(Value::Character(text)) if is_literal => {
                    DataExpression::integer(i64::try_from(text.len()).ok()?)
                }
                DataExpression::Call(name, text) if name == "trim" => {
                    DataExpression::Call("len_trim".to_owned(), text.clone())
                }
                _ => return None,
            };
            result = DataExpression::Call(CONCATENATE.to_owned(), vec![left, length, result]);
        }
        Some(result).filter(|result| !result.has_unknown())
    }
}
