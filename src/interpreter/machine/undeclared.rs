//! Values whose declarations are missing, because a library's modules or a generated file are not in the project.
//!
//! Such a value is a token. It becomes an input of a definite type where its use leaves no choice: in a condition, a
//! subscript, an assignment, or beside a real. Any other operation on it is a call that is not inlined, and so agrees
//! only with the same operation in the other version.

use camfort_syntax::BinaryOperator;

use super::calls::{Actual, Callee};
use super::invent::Source;
use super::references::Referent;
use super::{Machine, Result};
use crate::hash::{hash_text, mix};
use crate::value::{Data, Operand, Type, Value};

/// The number of nodes that are searched for the name of a token.
const NAME_SEARCH: usize = 4;

impl<'p> Machine<'p> {
    /// Returns the input of a type that a token stands for, and any other value unchanged.
    pub(super) fn typed(&mut self, value: Value, type_: Type) -> Result<Value> {
        let (Data::Token(key), false) = (&value.data, matches!(type_, Type::Unknown | Type::Derived(_))) else {
            return Ok(value);
        };
        let input = self.execution.traces.nearest_inputs(value.trace, NAME_SEARCH).first().copied();
        let name = input.map_or_else(
            || "an undeclared value".to_owned(),
            |input| self.execution.inputs[input as usize].element.to_string(),
        );
        let source = Source::new(&name, mix(*key, hash_text("typed")));
        let typed = self.invent_value(&source, source.scalar(), type_)?;
        Ok(Value { trace: self.join(typed.trace, value.trace), ..typed })
    }

    pub(super) fn typed_operand(&mut self, operand: Operand, type_: Type) -> Result<Operand> {
        if operand.type_() != Type::Unknown {
            return Ok(operand);
        }
        let elements =
            operand.elements().iter().map(|value| self.typed(value.clone(), type_)).collect::<Result<_>>()?;
        Ok(Operand::shaped(operand.shape().to_vec(), elements, type_))
    }

    /// Returns the type of an undeclared operand, given the operator and the type of the other operand.
    pub(super) fn operand_type(&self, operator: BinaryOperator, other: Type) -> Type {
        match other {
            _ if operator.is_logical() => Type::Logical,
            Type::Real(_) | Type::Character(_) => other,
            Type::Integer(_) if operator.is_relational() => other,
            Type::Integer(_) | Type::Unknown if self.expects_integer && operator.is_numeric() => Type::Integer(4),
            _ => Type::Unknown,
        }
    }

    /// Applies an operator or a function to values of which one is a token.
    pub(super) fn opaque_operation(
        &mut self,
        name: &str,
        operands: Vec<Operand>,
        result_type: Type,
    ) -> Result<Operand> {
        let actuals = operands.into_iter().map(|operand| Actual::positional(Referent::Value(operand))).collect();
        match self.invoke(&Callee { is_pure: true, result_type, ..Callee::unknown(name) }, actuals, true)? {
            Some(result) => self.value_of(result),
            None => self.not_modelled(name),
        }
    }
}
