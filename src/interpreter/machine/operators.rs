//! The intrinsic operators.

use std::cmp::Ordering;

use camfort_math::exact::Exact;
use camfort_semantics::names::OperatorName;
use camfort_source::Span;
use camfort_syntax::intrinsics::{ArithmeticOperation, compare_strings, integer_power};
use camfort_syntax::{BinaryOperator, UnaryOperator};

use super::actual::Actual;
use super::algorithms::Algorithm;
use super::callee::Callee;
use super::complex::{complex_operation, complex_power};
use super::memory::Referent;
use super::world::Event;
use super::{Machine, Result, World};
use crate::execution::LostTerm;
use crate::forms::Form;
use crate::hash::{hash_text, mix};
use crate::trace::{Slope, Step, Trace};
use crate::value::{Data, Integer, Number, Operand, Type, Value};

use ArithmeticOperation::{Add, Divide, Multiply, Power, Subtract};

impl<'p, W: World<'p>> Machine<'p, W> {
    pub(crate) fn unary(&mut self, operator: UnaryOperator, mut operand: Operand) -> Result<Operand> {
        if operator == UnaryOperator::Not {
            operand = self.typed_operand(operand, Type::Logical)?;
        }
        let is_intrinsic = match operator {
            UnaryOperator::Plus | UnaryOperator::Minus => is_numeric(operand.type_()),
            UnaryOperator::Not => operand.type_() == Type::Logical,
            UnaryOperator::Defined(_) => false,
        };
        if !is_intrinsic {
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
            let span = machine.file.tree.statements[machine.statement].span;
            Ok(match operator {
                UnaryOperator::Minus => machine.computed(data, [values[0].trace, Trace::NONE], [-1.0, 0.0], span),
                _ => Value { data, trace: values[0].trace },
            })
        })
    }

    /// Applies a binary operator. `span` is that of the operation in the source.
    pub(crate) fn binary(
        &mut self,
        mut operator: BinaryOperator,
        left: Operand,
        right: Operand,
        span: Span,
    ) -> Result<Operand> {
        if let (Operand::Scalar(left), Operand::Scalar(right)) = (&left, &right)
            && left.data.is_number()
            && right.data.is_number()
            && (operator.is_numeric() || is_intrinsic_operation(operator, left.data.type_(), right.data.type_()))
        {
            return self.operation(operator, left, right, span).map(Operand::Scalar);
        }
        let types = [self.operand_type(operator, right.type_()), self.operand_type(operator, left.type_())];
        let left = self.typed_operand(left, types[0])?;
        let right = self.typed_operand(right, types[1])?;
        // `.xor.` is a common extension, which is parsed as a defined operator.
        if let (BinaryOperator::Defined(name), Type::Logical) = (operator, left.type_())
            && self.file.text(name) == "xor"
            && self.file.names.specifics(&self.file.tree, self.scope(), ".xor.").procedures.is_empty()
        {
            operator = BinaryOperator::NotEquivalent;
        }

        // A program may define an operator for arrays of different ranks, such as `matrix*vector`.
        let ranks = [left.shape().len(), right.shape().len()];
        let may_conform = ranks[0] == ranks[1] || ranks.contains(&0);
        if !may_conform || !is_intrinsic_operation(operator, left.type_(), right.type_()) {
            if let (Operand::Scalar(left), Operand::Scalar(right)) = (&left, &right)
                && let Some(value) = W::missing_operation(self, operator, [left, right], span)
            {
                return Ok(Operand::Scalar(value));
            }
            return self.defined_operation(OperatorName::binary(operator), vec![left, right], operator.is_relational());
        }

        // One operand may decide these although the other is undefined, as in `i <= n .and. a(i) > 0`.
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
            (Value { data: data @ Data::Logical(holds), trace }, second) if holds == deciding => {
                let is_needed = !matches!(second.data, Data::Logical(holds) if holds == deciding);
                Value { data, trace: if is_needed { trace } else { self.traces.outweigh(trace) } }
            }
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
    pub(crate) fn operation(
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
                None if W::IS_NAN_UNDEFINED => Data::Undefined(Type::Logical),
                order => Data::Logical(operator.holds(order)),
            },
        };

        let is_equality = matches!(operator, BinaryOperator::Equal | BinaryOperator::NotEqual);
        if let (Data::Real(..), _) | (_, Data::Real(..)) = (&left.data, &right.data)
            && let (Data::Real(first, _), Data::Real(second, _)) = self.promoted(&left.data, &right.data)?
        {
            // All ways to write one test, or its negation, get the same hash.
            let difference = first.exact - second.exact;
            let exact = match operator {
                BinaryOperator::Greater | BinaryOperator::LessEqual => difference,
                BinaryOperator::Less | BinaryOperator::GreaterEqual => -difference,
                _ => difference * difference,
            };
            let tested = Number { float: (first.float - second.float).abs(), exact };
            W::observe(self, Event::RealTest(tested, [left.trace, right.trace]));

            return Ok(Value { data, trace: self.comparison([left, right], is_equality) });
        }

        // An integer that is not linear in the inputs may have been computed from reals.
        let is_computed = |value: &Value| matches!(value.data, Data::Integer(Integer { form: Form::UNKNOWN, .. }, _));
        let mut trace = if is_computed(left) || is_computed(right) {
            self.comparison([left, right], is_equality)
        } else {
            self.join(left.trace, right.trace)
        };
        // A run with `n = 9` does not tell `n > 3` from `n > 4`.
        if let (Data::Integer(first, _), Data::Integer(second, _)) = (&left.data, &right.data) {
            let outcomes =
                [-1, 0, 1].map(|step| operator.holds(Some(first.value.saturating_add(step).cmp(&second.value))));
            if outcomes == [outcomes[1]; 3] {
                trace = self.traces.outweigh(trace);
            }
        }
        Ok(Value { data, trace })
    }

    /// Returns the origin of the outcome of a test whether one real exceeds another, or equals it.
    pub(crate) fn comparison(&mut self, operands: [&Value; 2], is_equality: bool) -> Trace {
        let [left, right] = operands.map(|operand| operand.data.to_float().unwrap_or(0.0));
        self.traces.compare(operands.map(|operand| operand.trace), reversing_change(left, right, is_equality))
    }

    /// Converts two numbers to their common type.
    pub(crate) fn promoted(&mut self, left: &Data, right: &Data) -> Result<(Data, Data)> {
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

    pub(crate) fn arithmetic(
        &mut self,
        operation: ArithmeticOperation,
        left: &Value,
        right: &Value,
        span: Span,
    ) -> Result<Value> {
        let mut result = left.clone();
        self.apply_arithmetic(operation, &mut result, right, span).map(|()| result)
    }

    /// Replaces the left operand of an operation by its result.
    #[inline(always)]
    pub(super) fn apply_arithmetic(
        &mut self,
        operation: ArithmeticOperation,
        left: &mut Value,
        right: &Value,
        span: Span,
    ) -> Result<()> {
        let (first, second, kind) = match (&left.data, &right.data) {
            (&Data::Real(first, kind), &Data::Real(second, other_kind)) if operation != Power => {
                (first, second, kind.max(other_kind))
            }
            (&Data::Integer(first, _), &Data::Real(second, kind)) if operation != Power => {
                (self.integer_as_real(first, kind), second, kind)
            }
            (&Data::Real(first, kind), &Data::Integer(second, _)) if operation != Power => {
                (first, self.integer_as_real(second, kind), kind)
            }
            _ => return self.other_arithmetic(operation, left, right, span).map(|result| *left = result),
        };
        let number = first.apply(operation, second, kind);
        let trace = if self.traces.is_recording() {
            self.record_real_operation(operation, [left, right], number, kind, span)
        } else {
            Trace::NONE
        };
        left.set(Data::Real(number, kind), trace);
        Ok(())
    }

    /// Applies a power, or an operation whose result is not real.
    #[inline(never)]
    fn other_arithmetic(
        &mut self,
        operation: ArithmeticOperation,
        left: &Value,
        right: &Value,
        span: Span,
    ) -> Result<Value> {
        let data = match (operation, &left.data, &right.data) {
            // An integer exponent is not converted to a real: `x**2` is a product, and is valid for negative `x`.
            (Power, &Data::Real(base, kind), Data::Integer(exponent, _)) => {
                let float = integer_power(base.float, exponent.value, kind);
                Data::Real(Number { float, exact: base.exact.power(exponent.value) }, kind)
            }
            (Power, &Data::Complex(base, kind), Data::Integer(exponent, _)) => {
                Data::Complex(complex_power(base, exponent.value, kind), kind)
            }
            (_, &Data::Integer(first, kind), &Data::Integer(second, other_kind)) => {
                if operation == Divide {
                    self.observe_division(left, right);
                }
                self.integer_operation(operation, first, second, kind.max(other_kind))
            }
            _ => match self.promoted(&left.data, &right.data)? {
                (Data::Real(base, kind), Data::Real(exponent, _)) => {
                    self.real_power(base, exponent, kind, [left.trace, right.trace])
                }
                (Data::Complex(first, kind), Data::Complex(second, _)) => {
                    Data::Complex(complex_operation(operation, first, second, kind), kind)
                }
                (Data::Undefined(type_), _) | (_, Data::Undefined(type_)) => Data::Undefined(type_),
                _ => return self.not_modelled("an operation on these types"),
            },
        };
        Ok(Value { trace: self.record_operation(operation, [left, right], &data, span), data })
    }

    /// Records an operation with a real result. Each arm inlines a specialised copy.
    #[inline(never)]
    fn record_real_operation(
        &mut self,
        operation: ArithmeticOperation,
        operands: [&Value; 2],
        number: Number,
        kind: u8,
        span: Span,
    ) -> Trace {
        let result = Data::Real(number, kind);
        match operation {
            Add => self.record_operation(Add, operands, &result, span),
            Subtract => self.record_operation(Subtract, operands, &result, span),
            Multiply => self.record_operation(Multiply, operands, &result, span),
            Divide | Power => self.record_operation(operation, operands, &result, span),
        }
    }

    /// Reports an operation, and returns the origin of its result.
    #[inline(always)]
    fn record_operation(
        &mut self,
        operation: ArithmeticOperation,
        [left, right]: [&Value; 2],
        data: &Data,
        span: Span,
    ) -> Trace {
        let float = |data: &Data| data.to_float().unwrap_or_else(|| f64::from(u8::from(!data.is_zero())));
        let (x, y) = (float(&left.data), float(&right.data));
        let slopes = match operation {
            Add => [1.0; 2],
            Subtract => [1.0, -1.0],
            Multiply => [y, x],
            Divide => [1.0 / y, -x / y / y],
            Power => [y * proportional_slope(data, &left.data), x],
        };
        let trace = self.origin(data, [left.trace, right.trace], slopes, span);
        if data.type_().is_floating() {
            W::observe(self, Event::Operation(&[left, right], data, trace));
        }
        if trace != Trace::NONE
            && let Some(lost) = lost_term(operation, [(x, left), (y, right)], data, trace)
        {
            W::observe(self, Event::LostTerm(trace, lost));
        }
        trace
    }

    /// Returns the result of an operation with its origin. See [`Step::Operation`] for `slopes`.
    pub(crate) fn computed(&mut self, data: Data, operands: [Trace; 2], slopes: [f64; 2], span: Span) -> Value {
        Value { trace: self.origin(&data, operands, slopes, span), data }
    }

    #[inline(always)]
    fn origin(&mut self, data: &Data, operands: [Trace; 2], slopes: [f64; 2], span: Span) -> Trace {
        if matches!(data, Data::Real(..) | Data::Complex(..)) && operands != [Trace::NONE; 2] {
            let [first, second] = if data.is_usable() { slopes } else { [0.0; 2] };
            return self
                .traces
                .add(Step::Operation(span, data.fingerprint(), [Slope::new(first), Slope::new(second)]), operands);
        }
        let mut weighed =
            |side: usize| if slopes[side] == 0.0 { self.traces.outweigh(operands[side]) } else { operands[side] };
        let first = weighed(0);
        let second = weighed(1);
        self.join(first, second)
    }

    /// Reports a division of an integer by zero.
    pub(crate) fn observe_division(&mut self, dividend: &Value, divisor: &Value) {
        if let (Data::Integer(..), Data::Integer(Integer { value: 0, .. }, _)) = (&dividend.data, &divisor.data) {
            W::observe(self, Event::DivisionByZero(divisor.trace));
        }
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
                W::observe(self, Event::Modulus(left, right));
                // `n/2` is not linear in the inputs, but still depends on the inputs of `n`.
                left.form.approximate()
            }
            Power => Form::UNKNOWN,
        };
        Data::wrapped_integer(value, form, kind)
    }

    fn real_power(&mut self, mut base: Number, exponent: Number, kind: u8, operands: [Trace; 2]) -> Data {
        let is_whole = exponent.float.abs() < 1e6 && exponent.exact == Exact::from_integer(exponent.float as i64);
        if base.float < 0.0 && !is_whole && W::mirrors(self, base) {
            base.float = -base.float;
        }
        let power = base.apply(Power, exponent, kind);

        // `x**2.0` has the exact value of `x*x`, and `x**0.5` that of `sqrt(x)`.
        let is_half = exponent.exact + exponent.exact == Exact::from_integer(1);
        if is_whole {
            Data::Real(Number { exact: base.exact.power(exponent.float as i64), ..power }, kind)
        } else if is_half {
            let root = Number { exact: function_value("sqrt", &[base]), ..power };
            self.by_algorithm(Algorithm::Power, Data::Real(root, kind), operands)
        } else {
            Data::Real(power, kind)
        }
    }

    /// Compares two numbers or strings. Returns `None` if either is NaN.
    pub(crate) fn order(&mut self, left: &Value, right: &Value) -> Result<Option<Ordering>> {
        let promoted = self.promoted(&left.data, &right.data)?;
        W::observe(self, Event::Order([left, right], &promoted));
        Ok(match promoted {
            (Data::Integer(first, _), Data::Integer(second, _)) => Some(first.value.cmp(&second.value)),
            (Data::Real(first, _), Data::Real(second, _)) => W::real_order(self, first, second),
            (Data::Complex(first, _), Data::Complex(second, _)) => {
                let is_equal = first.iter().zip(&second).all(|(one, other)| one.float == other.float);
                Some(if is_equal { Ordering::Equal } else { Ordering::Less })
            }
            (Data::Text(first), Data::Text(second)) => Some(compare_strings(&first, &second)),
            _ => return self.not_modelled("a comparison of these types"),
        })
    }

    pub(crate) fn typed_operand(&mut self, operand: Operand, type_: Type) -> Result<Operand> {
        if operand.type_() != Type::Unknown {
            return Ok(operand);
        }
        let elements =
            operand.elements().iter().map(|value| W::typed(self, value.clone(), type_)).collect::<Result<_>>()?;
        Ok(Operand::shaped(operand.shape().to_vec(), elements, type_))
    }

    /// Returns the type of an undeclared operand, given the operator and the type of the other operand.
    pub(crate) fn operand_type(&self, operator: BinaryOperator, other: Type) -> Type {
        match other {
            _ if operator.is_logical() => Type::Logical,
            Type::Real(_) | Type::Character(_) => other,
            Type::Integer(_) if operator.is_relational() => other,
            Type::Integer(_) | Type::Unknown if self.expects_integer && operator.is_numeric() => Type::Integer(4),
            _ => Type::Unknown,
        }
    }

    /// Applies an operator or a function to values of which one has a missing type.
    pub(crate) fn opaque_operation(
        &mut self,
        name: &str,
        operands: Vec<Operand>,
        result_type: Type,
    ) -> Result<Operand> {
        let actuals = operands.into_iter().map(|operand| Actual::positional(Referent::Value(operand))).collect();
        let callee = Callee { is_pure: true, is_intrinsic: true, result_type, ..Callee::unknown(name) };
        match self.invoke(&callee, actuals, true)? {
            Some(result) => self.value_of(result),
            None => self.not_modelled(name),
        }
    }
}

pub(super) fn is_numeric(type_: Type) -> bool {
    matches!(type_, Type::Integer(_) | Type::Real(_) | Type::Complex(_))
}

/// Returns whether table 10.2 has an operator for two types.
fn is_intrinsic_operation(operator: BinaryOperator, left: Type, right: Type) -> bool {
    match (left, right) {
        (Type::Logical, Type::Logical) => operator.is_logical(),
        (Type::Character(_), Type::Character(_)) => operator == BinaryOperator::Concatenate || operator.is_relational(),
        _ if !is_numeric(left) || !is_numeric(right) => false,
        (Type::Complex(_), _) | (_, Type::Complex(_)) => {
            operator.is_numeric() || matches!(operator, BinaryOperator::Equal | BinaryOperator::NotEqual)
        }
        _ => operator.is_numeric() || operator.is_relational(),
    }
}

/// Returns the term that an operation on reals has absorbed, or its result if that has underflowed.
#[inline(always)]
fn lost_term(
    operation: ArithmeticOperation,
    operands: [(f64, &Value); 2],
    result: &Data,
    origin: Trace,
) -> Option<LostTerm> {
    let &Data::Real(Number { float, exact }, kind) = result else { return None };
    let least = if kind == 4 { f32::MIN_POSITIVE.into() } else { f64::MIN_POSITIVE };
    let is_suspect = match operation {
        Add | Subtract => float.abs() == operands[0].0.abs() || float.abs() == operands[1].0.abs(),
        Multiply | Divide | Power => float.abs() < least,
    };
    if !is_suspect {
        return None;
    }
    let [larger, smaller] =
        if operands[0].0.abs() < operands[1].0.abs() { [operands[1], operands[0]] } else { operands };
    let (term, increase, is_underflow) = match operation {
        _ if !larger.0.is_finite() => return None,
        Add | Subtract if smaller.0 != 0.0 && float.abs() == larger.0.abs() => {
            (smaller.1.trace, larger.0.copysign(smaller.0), false)
        }
        // After an underflow, the further factors may come in any order.
        Multiply | Divide | Power if exact != Exact::ZERO => (origin, (1e3 * least).copysign(float), smaller.0 != 0.0),
        Add | Subtract | Multiply | Divide | Power => return None,
    };
    Some(LostTerm { term, increase, is_underflow, operands: unordered_hash([operands[0].1, operands[1].1]) })
}

#[cold]
fn unordered_hash(values: [&Value; 2]) -> u64 {
    let [first, second] = values.map(|value| value.data.fingerprint()).map(|hash| mix(hash.exact, hash.bits));
    first.wrapping_add(second)
}

/// Returns the change of `left - right` that gives their comparison the other outcome, with a margin.
fn reversing_change(left: f64, right: f64, is_equality: bool) -> f64 {
    /// The margin that takes all the usual inputs of an array across a threshold, if one of them is at it.
    const SPREAD: f64 = 1.5;
    let difference = left - right;
    let smaller = left.abs().min(right.abs());
    let margin = SPREAD.min(0.5 * if smaller > 0.0 { smaller } else { difference.abs() });
    match difference {
        0.0 => 0.5_f64.max(0.01 * left.abs()),
        _ if is_equality => -difference,
        _ => -difference - margin.copysign(difference),
    }
}

/// Estimates the slope of a function as if its result were proportional to its argument. The estimate is not 0.
pub(crate) fn proportional_slope(result: &Data, argument: &Data) -> f64 {
    let slope = result.to_float().zip(argument.to_float()).map(|(result, argument)| result / argument);
    slope.filter(|slope| slope.is_normal()).unwrap_or(1.0)
}

/// Returns the exact value that stands for the result of a mathematical function.
pub(crate) fn function_value(function: &str, arguments: &[Number]) -> Exact {
    if let ("hypot", &[x, y]) = (function, arguments) {
        return function_value("sqrt", &[Number { exact: x.exact * x.exact + y.exact * y.exact, ..x }]);
    }
    Exact::from_hash(arguments.iter().fold(hash_text(function), |hash, argument| mix(hash, argument.exact.residue())))
}
