//! The intrinsic operators.

use std::cmp::Ordering;

use camfort_math::exact::Exact;
use camfort_semantics::names::OperatorName;
use camfort_source::Span;
use camfort_syntax::intrinsics::{ArithmeticOperation, compare_strings, integer_power, wrap_to_kind};
use camfort_syntax::{BinaryOperator, UnaryOperator};

use super::{Machine, Result};
use crate::hash::{hash_text, mix};
use crate::inputs::{Comparisons, Form};
use crate::trace::{Step, Trace};
use crate::value::{Data, Integer, Number, Operand, Type, Value};

use ArithmeticOperation::{Add, Divide, Multiply, Power, Subtract};

/// The number of nodes that are searched for the inputs from which a string comes.
const STRING_SEARCH: usize = 24;

impl Machine<'_> {
    pub(super) fn unary(&mut self, operator: UnaryOperator, mut operand: Operand) -> Result<Operand> {
        if operator == UnaryOperator::Not {
            operand = self.typed_operand(operand, Type::Logical)?;
        }
        if matches!(operator, UnaryOperator::Defined(_)) || matches!(operand.type_(), Type::Derived(_) | Type::Unknown)
        {
            return self.defined_operation(OperatorName::unary(operator), vec![operand], false);
        }
        self.elementwise(&[&operand], &mut |machine, values| {
            let data = match (operator, values[0].data.clone()) {
                (UnaryOperator::Not, Data::Logical(value)) => Data::Logical(!value),
                (UnaryOperator::Plus, data @ (Data::Integer(..) | Data::Real(..) | Data::Complex(..))) => data,
                (UnaryOperator::Minus, Data::Integer(integer, kind)) => {
                    machine.integer_operation(Subtract, Integer::constant(0), integer, kind)
                }
                (UnaryOperator::Minus, Data::Real(number, kind)) => Data::Real(number.negated(), kind),
                (UnaryOperator::Minus, Data::Complex(parts, kind)) => Data::Complex(parts.map(Number::negated), kind),
                _ => return machine.not_modelled("an operation on a value whose declaration is missing"),
            };
            Ok(Value { data, trace: values[0].trace })
        })
    }

    /// Applies a binary operator. `span` is that of the operation in the source.
    pub(super) fn binary(
        &mut self,
        mut operator: BinaryOperator,
        left: Operand,
        right: Operand,
        span: Span,
    ) -> Result<Operand> {
        let types = [self.operand_type(operator, right.type_()), self.operand_type(operator, left.type_())];
        let (left, right) = (self.typed_operand(left, types[0])?, self.typed_operand(right, types[1])?);
        let is_numeric = |type_: Type| matches!(type_, Type::Integer(_) | Type::Real(_) | Type::Complex(_));
        if let (BinaryOperator::Defined(name), Type::Logical) = (operator, left.type_())
            && self.file.text(name) == "xor"
        {
            operator = BinaryOperator::NotEquivalent;
        }
        let is_intrinsic = match (left.type_(), right.type_()) {
            (Type::Logical, Type::Logical) => operator.is_logical(),
            (Type::Character(_), Type::Character(_)) => {
                operator == BinaryOperator::Concatenate || operator.is_relational()
            }
            (left, right) => {
                is_numeric(left) && is_numeric(right) && (operator.is_numeric() || operator.is_relational())
            }
        };
        if !is_intrinsic {
            return self.defined_operation(OperatorName::binary(operator), vec![left, right], operator.is_relational());
        }
        if let BinaryOperator::And | BinaryOperator::Or = operator {
            return self.connective(operator == BinaryOperator::Or, &left, &right);
        }
        self.elementwise(&[&left, &right], &mut |machine, values| {
            machine.operation(operator, &values[0], &values[1], span)
        })
    }

    /// Applies `.and.` or `.or.`. An operand with the `deciding` value gives the result, even if the other is
    /// undefined.
    fn connective(&mut self, deciding: bool, left: &Operand, right: &Operand) -> Result<Operand> {
        self.require_conformance(left.shape(), right.shape())?;
        let shaped = if left.shape().is_empty() { right } else { left };
        let combine = |index: usize| match (left.element(index), right.element(index)) {
            (value @ Value { data: Data::Logical(holds), .. }, _) if holds == deciding => value,
            (_, value @ Value { data: Data::Logical(holds), .. }) if holds == deciding => value,
            (first, second) => Value {
                trace: self.join(first.trace, second.trace),
                data: if first.data.is_usable() { second.data } else { first.data },
            },
        };
        let elements = (0..shaped.elements().len()).map(combine).collect();
        Ok(Operand::shaped(shaped.shape().to_vec(), elements, Type::Logical))
    }

    /// Applies an intrinsic operator other than `.and.` and `.or.` to defined scalars.
    pub(super) fn operation(
        &mut self,
        operator: BinaryOperator,
        left: &Value,
        right: &Value,
        span: Span,
    ) -> Result<Value> {
        if let Some(operation) = ArithmeticOperation::from_operator(operator) {
            return self.arithmetic(operation, left, right, span);
        }
        let data = match (operator, &left.data, &right.data) {
            (BinaryOperator::Concatenate, Data::Text(first), Data::Text(second)) => {
                self.reserve(first.len() + second.len())?;
                Data::Text([&first[..], &second[..]].concat().into())
            }
            (_, Data::Logical(first), Data::Logical(second)) => {
                Data::Logical((first == second) == (operator == BinaryOperator::Equivalent))
            }
            _ => match self.order(left, right)? {
                // Negating a comparison is a common step, and changes its outcome only for NaN.
                None if self.invents_inputs() => Data::Undefined(Type::Logical),
                order => Data::Logical(match operator {
                    BinaryOperator::Equal => order == Some(Ordering::Equal),
                    BinaryOperator::NotEqual => order != Some(Ordering::Equal),
                    BinaryOperator::Less => order == Some(Ordering::Less),
                    BinaryOperator::LessEqual => order.is_some_and(Ordering::is_le),
                    BinaryOperator::Greater => order == Some(Ordering::Greater),
                    _ => order.is_some_and(Ordering::is_ge),
                }),
            },
        };
        if let (Data::Real(..), _) | (_, Data::Real(..)) = (&left.data, &right.data)
            && let (Data::Real(first, _), Data::Real(second, _)) = self.promoted(&left.data, &right.data)?
        {
            // All ways to write one test, or its negation, get the same hash.
            let difference = first.exact - second.exact;
            let tested = match operator {
                BinaryOperator::Greater | BinaryOperator::LessEqual => difference,
                BinaryOperator::Less | BinaryOperator::GreaterEqual => -difference,
                _ => difference * difference,
            };
            self.record_comparison(tested);
            return Ok(Value { data, trace: self.execution.traces.discretise([left.trace, right.trace]) });
        }
        Ok(Value { data, trace: self.join(left.trace, right.trace) })
    }

    /// Converts two numbers to their common type.
    pub(super) fn promoted(&mut self, left: &Data, right: &Data) -> Result<(Data, Data)> {
        let float_kind = |data: &Data| if let Type::Real(kind) | Type::Complex(kind) = data.type_() { kind } else { 0 };
        let kind = float_kind(left).max(float_kind(right));
        let type_ = match (left.type_(), right.type_()) {
            (first, second) if first == second => return Ok((left.clone(), right.clone())),
            (Type::Character(_), Type::Character(_)) => return Ok((left.clone(), right.clone())),
            (Type::Integer(first), Type::Integer(second)) => Type::Integer(first.max(second)),
            (Type::Complex(_), _) | (_, Type::Complex(_)) => Type::Complex(kind),
            _ => Type::Real(kind),
        };
        Ok((self.convert(left.clone(), type_)?, self.convert(right.clone(), type_)?))
    }

    pub(super) fn arithmetic(
        &mut self,
        operation: ArithmeticOperation,
        left: &Value,
        right: &Value,
        span: Span,
    ) -> Result<Value> {
        let data = match (operation, &left.data, &right.data) {
            (Power, &Data::Real(base, kind), Data::Integer(exponent, _)) => Data::Real(
                Number {
                    float: integer_power(base.float, exponent.value, kind),
                    exact: base.exact.power(exponent.value),
                },
                kind,
            ),
            (Power, &Data::Complex(base, kind), Data::Integer(exponent, _)) => {
                Data::Complex(complex_power(base, exponent.value, kind), kind)
            }
            _ => match self.promoted(&left.data, &right.data)? {
                (Data::Integer(first, kind), Data::Integer(second, _)) => {
                    self.integer_operation(operation, first, second, kind)
                }
                (Data::Real(base, kind), Data::Real(exponent, _)) if operation == Power => {
                    Data::Real(self.real_power(base, exponent, kind), kind)
                }
                (Data::Real(first, kind), Data::Real(second, _)) => {
                    Data::Real(first.apply(operation, second, kind), kind)
                }
                (Data::Complex(first, kind), Data::Complex(second, _)) if operation != Power => {
                    Data::Complex(complex_operation(operation, first, second, kind), kind)
                }
                (Data::Undefined(type_), _) | (_, Data::Undefined(type_)) => Data::Undefined(type_),
                _ => return self.not_modelled("a complex power"),
            },
        };
        let sensitivity = match operation {
            Add | Subtract => [true; 2],
            Divide => [true, !left.data.is_zero()],
            Multiply | Power => [!right.data.is_zero(), !left.data.is_zero()],
        };
        Ok(self.computed(data, [left.trace, right.trace], sensitivity, span))
    }

    /// Returns the result of an operation with its origin. See [`Step::Operation`] for `sensitivity`.
    pub(super) fn computed(&mut self, data: Data, operands: [Trace; 2], sensitivity: [bool; 2], span: Span) -> Value {
        let trace = match data {
            Data::Real(..) | Data::Complex(..) if operands != [Trace::NONE; 2] => {
                self.execution.traces.add(Step::Operation(span, data.fingerprint(), sensitivity), operands)
            }
            _ => self.join(operands[0], operands[1]),
        };
        Value { data, trace }
    }

    fn integer_operation(&mut self, operation: ArithmeticOperation, left: Integer, right: Integer, kind: u8) -> Data {
        let value = match operation {
            Add => Some(left.value.wrapping_add(right.value)),
            Subtract => Some(left.value.wrapping_sub(right.value)),
            Multiply => Some(left.value.wrapping_mul(right.value)),
            Divide | Power => operation.apply(left.value, right.value),
        };
        let form = match operation {
            Add => self.forms.combination((left.form, 1), (right.form, 1)),
            Subtract => self.forms.difference(left, right).form,
            Multiply => self.forms.product(left, right).form,
            Divide | Power if left.form == Form::CONSTANT && right.form == Form::CONSTANT => Form::CONSTANT,
            Divide => {
                if right.value == 0 {
                    self.record_hazard(|| "an integer is divided by zero".to_owned());
                }
                self.observe_tile_size(left, right);
                left.form.approximate()
            }
            Power => Form::UNKNOWN,
        };
        value.map_or(Data::Undefined(Type::Integer(kind)), |value| {
            Data::Integer(Integer { value: wrap_to_kind(value.into(), kind) as i64, form }, kind)
        })
    }

    /// Records a constant that divides or limits an integer which depends on the inputs.
    pub(super) fn observe_tile_size(&mut self, index: Integer, size: Integer) {
        if size.form == Form::CONSTANT {
            self.inputs.observe_modulus(self.forms.terms(index.form), index.value, size.value);
        }
    }

    fn real_power(&mut self, mut base: Number, exponent: Number, kind: u8) -> Number {
        let is_whole = exponent.float.abs() < 1e6 && exponent.exact == Exact::from_integer(exponent.float as i64);
        if base.float < 0.0 && !is_whole && self.invents_inputs() {
            self.execution.is_forced = true;
            base.float = -base.float;
        }
        let power = base.apply(Power, exponent, kind);
        let exact = match exponent.exact + exponent.exact == Exact::from_integer(1) {
            _ if is_whole => base.exact.power(exponent.float as i64),
            true => function_value("sqrt", &[base]),
            false => power.exact,
        };
        Number { exact, ..power }
    }

    /// Compares two numbers or strings. Returns `None` if either is NaN.
    pub(super) fn order(&mut self, left: &Value, right: &Value) -> Result<Option<Ordering>> {
        Ok(match self.promoted(&left.data, &right.data)? {
            (Data::Integer(first, _), Data::Integer(second, _)) => {
                if first.form.has_terms() || second.form.has_terms() {
                    let difference = self.forms.difference(first, second);
                    self.boundary = self.inputs.observe_comparison(self.forms.terms(difference.form), difference.value);
                }
                Some(first.value.cmp(&second.value))
            }
            (Data::Real(first, _), Data::Real(second, _)) => {
                match [left, right].map(|value| self.execution.traces.is_constant(value.trace)) {
                    [true, false] => self.inputs.observe_threshold(first),
                    [false, true] => self.inputs.observe_threshold(second),
                    _ => {}
                }
                self.real_order(first, second)
            }
            (Data::Complex(first, _), Data::Complex(second, _)) => {
                let is_equal = first.iter().zip(&second).all(|(one, other)| one.float == other.float);
                Some(if is_equal { Ordering::Equal } else { Ordering::Less })
            }
            (Data::Text(first), Data::Text(second)) => {
                for (variable, constant) in [(left.trace, &second), (right.trace, &first)] {
                    for input in self.execution.traces.nearest_inputs(variable, STRING_SEARCH) {
                        let id = self.execution.inputs[input as usize].id;
                        id.into_iter().for_each(|id| self.inputs.observe_string(id, constant));
                    }
                }
                Some(compare_strings(&first, &second))
            }
            _ => return self.not_modelled("a comparison of these types"),
        })
    }

    pub(super) fn real_order(&mut self, left: Number, right: Number) -> Option<Ordering> {
        let (order, is_equal) = (left.float.partial_cmp(&right.float)?, left.exact == right.exact);
        let hash = |number: Number| mix(self.inputs.scenario.real_seed, number.exact.residue());
        let forced = match self.inputs.scenario.comparisons {
            Comparisons::True => {
                self.execution.has_rounded_decision |= is_equal != order.is_eq();
                return Some(order);
            }
            _ if is_equal => Ordering::Equal,
            // A search for a maximum starts from a number such as `-huge(x)`, which must lose.
            _ if left.float.abs().max(right.float.abs()) >= 1e19 => order,
            Comparisons::ForcedByDifference if (left.exact - right.exact).is_positive() => Ordering::Greater,
            Comparisons::ForcedByDifference => Ordering::Less,
            Comparisons::ForcedByOrder => hash(left).cmp(&hash(right)),
        };
        self.execution.is_forced |= forced != order;
        self.execution.forced_outcomes = mix(self.execution.forced_outcomes, forced as u64);
        Some(forced)
    }
}

/// Returns the exact value that stands for the result of a mathematical function.
pub(super) fn function_value(function: &str, arguments: &[Number]) -> Exact {
    Exact::from_hash(arguments.iter().fold(hash_text(function), |hash, argument| mix(hash, argument.exact.residue())))
}

/// Applies an operation other than a power to complex numbers. Division uses Smith's algorithm, as gfortran does.
fn complex_operation(
    operation: ArithmeticOperation,
    [a, b]: [Number; 2],
    [c, d]: [Number; 2],
    kind: u8,
) -> [Number; 2] {
    let apply = |operation| move |left: Number, right: Number| left.apply(operation, right, kind);
    let (add, subtract, multiply, divide) = (apply(Add), apply(Subtract), apply(Multiply), apply(Divide));
    match operation {
        Multiply => [subtract(multiply(a, c), multiply(b, d)), add(multiply(a, d), multiply(b, c))],
        Divide if c.float.abs() < d.float.abs() => {
            let ratio = divide(c, d);
            let divisor = add(multiply(c, ratio), d);
            [divide(add(multiply(a, ratio), b), divisor), divide(subtract(multiply(b, ratio), a), divisor)]
        }
        Divide => {
            let ratio = divide(d, c);
            let divisor = add(multiply(d, ratio), c);
            [divide(add(multiply(b, ratio), a), divisor), divide(subtract(b, multiply(a, ratio)), divisor)]
        }
        Add | Subtract | Power => [a.apply(operation, c, kind), b.apply(operation, d, kind)],
    }
}

fn complex_power(base: [Number; 2], exponent: i64, kind: u8) -> [Number; 2] {
    let one = [Number::from_float(1.0), Number::from_float(0.0)];
    let mut square = if exponent < 0 { complex_operation(Divide, one, base, kind) } else { base };
    let (mut result, mut remaining) = (one, exponent.unsigned_abs());
    while remaining > 0 {
        if remaining % 2 == 1 {
            result = complex_operation(Multiply, result, square, kind);
        }
        (square, remaining) = (complex_operation(Multiply, square, square, kind), remaining / 2);
    }
    result
}
