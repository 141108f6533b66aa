//! Evaluates expressions.

use camfort_math::exact::Exact;
use camfort_semantics::names::TypeCategory;
use camfort_syntax::*;
use smallvec::SmallVec;

use super::loops::IndexScope;
use super::lowered::{Link, List, Node, NodeKind};
use super::memory::Referent;
use super::{Machine, Result, World};
use crate::execution::Fault;
use crate::trace::Trace;
use crate::value::{Data, Integer, Number, Operand, Type, Value};

impl<'p, W: World<'p>> Machine<'p, W> {
    pub(crate) fn evaluate(&mut self, expression: &'p Expression) -> Result<Operand> {
        let node = self.node(expression);
        self.evaluate_node(&node)
    }

    pub(super) fn evaluate_node(&mut self, node: &Node<'p>) -> Result<Operand> {
        let mut result = Operand::NONE;
        self.evaluate_into(node, &mut result).map(|()| result)
    }

    /// Evaluates in place, because moving a value costs more than most operations on it.
    #[inline(always)]
    pub(super) fn evaluate_into(&mut self, node: &Node<'p>, result: &mut Operand) -> Result<()> {
        self.spend(1)?;
        match &node.kind {
            NodeKind::Reference(designator) => self.load_reference(designator, result)?,
            NodeKind::Chain(first, links) => self.chain(first, links, result)?,
            NodeKind::Literal(_, value) if let Some(data) = value.get() => result.set(data, Trace::NONE),
            NodeKind::Parenthesised(inner) => self.parenthesised(inner, result)?,
            kind => *result = self.compute(kind)?,
        }
        W::evaluated(self, node.is_watched.then_some(node.syntax), result)
    }

    /// Evaluates `(x)`. That is a value, which a later assignment to `x` must not change.
    fn parenthesised(&mut self, inner: &Node<'p>, result: &mut Operand) -> Result<()> {
        self.evaluate_into(inner, result)?;
        if matches!(result.type_(), Type::Derived(_)) {
            *result = self.copy_objects(result)?;
        }
        Ok(())
    }

    /// Evaluates the rarer kinds of nodes.
    #[inline(never)]
    fn compute(&mut self, kind: &NodeKind<'p>) -> Result<Operand> {
        match kind {
            NodeKind::Literal(literal, value) => {
                self.literal(literal).map(|data| value.get_or_init(|| data).clone().into())
            }
            NodeKind::Unary(operator, operand) => {
                let operand = self.evaluate_node(operand)?;
                self.unary(*operator, operand)
            }
            NodeKind::Complex(parts) => self.complex_constant(parts),
            NodeKind::Substring(string, range) => self.substring_of_constant(string, range),
            NodeKind::ArrayConstructor(type_spec, values) => self.array_constructor(*type_spec, values),
            NodeKind::Conditional(choices, otherwise) => self.conditional(choices, otherwise),
            _ => self.not_modelled("this form of expression"),
        }
    }

    #[cold]
    fn complex_constant(&mut self, [real, imaginary]: &[Node<'p>; 2]) -> Result<Operand> {
        let parts = [self.evaluate_node(real)?, self.evaluate_node(imaginary)?];
        // `(1, 2d0)` takes the kind of its more precise real part, and `(1, 2)` the default kind.
        let kinds = parts.iter().filter_map(|part| if let Type::Real(kind) = part.type_() { Some(kind) } else { None });
        let kind = kinds.max();
        self.elemental_intrinsic("cmplx", &parts.map(Some), kind)
    }

    #[cold]
    fn substring_of_constant(&mut self, string: &Node<'p>, range: &List<'p>) -> Result<Operand> {
        let string = self.evaluate_node(string)?;
        let view = self.temporary(&string)?;
        let part = self.substring(&view, range)?;
        self.load_all(&part)
    }

    #[cold]
    fn conditional(&mut self, choices: &'p [(Expression, Expression)], otherwise: &'p Expression) -> Result<Operand> {
        for (condition, value) in choices {
            let (holds, trace) = self.condition(condition)?;
            self.note_selector(trace);
            if holds {
                return self.evaluate(value);
            }
        }
        self.evaluate(otherwise)
    }

    #[inline(never)]
    fn chain(&mut self, first: &Node<'p>, links: &[Link<'p>], result: &mut Operand) -> Result<()> {
        self.evaluate_into(first, result)?;
        let mut other = Operand::NONE;
        for link @ &Link { operator, arithmetic, ref operand, span } in links {
            let Some(operation) = arithmetic else {
                self.apply_link(link, result)?;
                continue;
            };
            self.evaluate_into(operand, &mut other)?;
            match (&mut *result, &other) {
                (Operand::Scalar(left), Operand::Scalar(right)) if left.data.is_number() && right.data.is_number() => {
                    self.apply_arithmetic(operation, left, right, span)?
                }
                _ => *result = self.binary(operator, result.take(), other.take(), span)?,
            }
        }
        Ok(())
    }

    /// Applies an operator other than `+`, `-`, `*` and `/` to the `result` so far.
    #[inline(never)]
    fn apply_link(&mut self, link: &Link<'p>, result: &mut Operand) -> Result<()> {
        let is_decided = matches!(
            (link.operator, &result),
            (BinaryOperator::And, Operand::Scalar(Value { data: Data::Logical(false), .. }))
                | (BinaryOperator::Or, Operand::Scalar(Value { data: Data::Logical(true), .. }))
        );
        if is_decided && W::skips_operand(self, link.operand.syntax, &mut result.elements_mut()[0]) {
            return Ok(());
        }
        let mut other = match self.evaluate_node(&link.operand) {
            // The result does not need the faulty operand, as in `i <= n .and. a(i) > 0`.
            Err(halt) if is_decided && matches!(halt.kind, crate::HaltKind::Fault(_)) => return Ok(()),
            other => other?,
        };
        if link.operator == BinaryOperator::Power {
            std::mem::swap(result, &mut other);
        }
        *result = self.binary(link.operator, result.take(), other, link.span)?;
        Ok(())
    }

    pub(crate) fn scalar(&mut self, expression: &'p Expression) -> Result<Value> {
        let node = self.node(expression);
        self.scalar_node(&node)
    }

    fn scalar_node(&mut self, node: &Node<'p>) -> Result<Value> {
        match self.evaluate_node(node)? {
            Operand::Scalar(value) => Ok(value),
            Operand::Array(_) => self.fault("an array is used as a scalar"),
        }
    }

    /// Evaluates a subscript, a bound or another integer on which the whole statement depends.
    pub(crate) fn integer(&mut self, expression: &'p Expression) -> Result<Integer> {
        let node = self.node(expression);
        self.integer_node(&node)
    }

    pub(super) fn integer_node(&mut self, node: &Node<'p>) -> Result<Integer> {
        let value = self.expecting_integer(|machine| machine.scalar_node(node))?;
        self.as_integer(&value)
    }

    /// Evaluates a bound or a stride, which has a default.
    pub(super) fn integer_or(&mut self, node: &Option<Node<'p>>, default: Integer) -> Result<Integer> {
        node.as_ref().map_or(Ok(default), |node| self.integer_node(node))
    }

    /// Runs an evaluation whose result must be an integer. This gives undeclared operands their type.
    pub(crate) fn expecting_integer<T>(&mut self, evaluate: impl FnOnce(&mut Self) -> T) -> T {
        let outer = std::mem::replace(&mut self.expects_integer, true);
        let result = evaluate(self);
        self.expects_integer = outer;
        result
    }

    pub(crate) fn as_integer(&mut self, value: &Value) -> Result<Integer> {
        self.note_selector(value.trace);
        match value.data {
            Data::Integer(integer, _) => Ok(integer),
            Data::Undefined(_) => self.fault("an undefined integer is used"),
            Data::Token(_) => {
                let typed = W::typed(self, value.clone(), Type::Integer(4))?;
                self.as_integer(&typed)
            }
            _ => self.not_modelled("a subscript or bound that is not an integer"),
        }
    }

    /// Evaluates a scalar condition, and returns its value and origin.
    pub(crate) fn condition(&mut self, expression: &'p Expression) -> Result<(bool, Trace)> {
        let value = self.scalar(expression).or_else(|halt| W::recover_condition(self, expression, halt))?;
        let Value { data, trace } = W::typed(self, value, Type::Logical)?;
        match data {
            Data::Logical(holds) => Ok((holds, trace)),
            // The compilers that accept an integer here agree on these two values.
            Data::Integer(Integer { value: value @ (0 | 1), .. }, _) => Ok((value == 1, trace)),
            Data::Undefined(_) => self.fault(Fault::unknown_condition()),
            _ => self.not_modelled("a condition that is not known to be logical"),
        }
    }

    #[cold]
    fn literal(&mut self, literal: &Literal) -> Result<Data> {
        let text = self.file.text(literal.text);
        Ok(match literal.kind {
            LiteralKind::Logical(value) => Data::Logical(value),
            LiteralKind::Character if text.starts_with(['\'', '"']) => {
                Data::Text(string_contents(text).unwrap_or_default().as_bytes().into())
            }
            LiteralKind::Integer(Some(value)) => match self.literal_type(literal, TypeCategory::Integer)? {
                Type::Integer(kind) if kind != 4 || i32::try_from(value).is_ok() => {
                    Data::Integer(Integer::constant(value), kind)
                }
                _ => Data::Integer(Integer::constant(value), 8),
            },
            LiteralKind::Real => {
                let digits = text.split('_').next().unwrap_or(text).replace('d', "e");
                let kind = if self.literal_type(literal, TypeCategory::Real)? == Type::Real(4) { 4 } else { 8 };
                // Parsing as a double and then converting would round twice.
                let float = if kind == 4 { digits.parse::<f32>().map(f64::from) } else { digits.parse() };
                let Some((float, exact)) = float.ok().zip(Exact::from_decimal(&digits)) else {
                    return self.not_modelled(format!("the number {text}"));
                };
                Data::Real(Number { float, exact }, kind)
            }
            _ => return self.not_modelled(format!("the constant {text}")),
        })
    }

    fn literal_type(&mut self, literal: &Literal, category: TypeCategory) -> Result<Type> {
        let context = self.file.context(self.statement);
        if let Some(kind) = context.literal_type(literal).and_then(|type_| type_.kind.bytes()) {
            return self.intrinsic_type(category, kind, 0);
        }

        // Name resolution has no value for the `wp` in `1.0_wp`, so its declaration is executed.
        let name = self.file.text(literal.text).split_once('_').map_or("", |(_, name)| name);
        let constant = self.program.entity_named(self.file, self.scope(), name);
        let slot = constant.and_then(|constant| self.static_slot(self.program.home(constant)).ok());
        let value = slot.map(|slot| self.value_of(Referent::Whole(slot))).transpose()?;
        match value.map(|value| value.element(0).data) {
            Some(Data::Integer(kind, _)) if !kind.form.has_terms() => self.intrinsic_type(category, kind.value, 0),
            _ => W::missing_kind(self, name).and_then(|kind| self.intrinsic_type(category, kind, 0)),
        }
    }

    #[cold]
    fn array_constructor(&mut self, type_spec: Option<&'p TypeSpec>, items: &'p [Expression]) -> Result<Operand> {
        let mut type_ = type_spec.map(|type_spec| self.type_of_spec(type_spec, None)).transpose()?;
        let mut elements = Vec::new();
        let mut length = Integer::constant(0);
        self.for_each_item(items, IndexScope::Loop, &mut |machine, item| {
            let operand = machine.evaluate(item)?;
            let operand = machine.detach(operand)?;
            let element_type = *type_.get_or_insert(operand.type_());
            for Value { data, trace } in operand.elements() {
                elements.push(Value { data: machine.convert(data.clone(), element_type)?, trace: *trace });
            }
            // The form of an integer tells how it depends on the inputs. Only the extents of vectors are followed.
            if let [extent] = operand.shape() {
                length.form = machine.forms.combination((length.form, 1), (extent.form, 1));
            }
            Ok(())
        })?;

        // The length of a list that is only an implied DO is known as that of a loop is.
        if let [Expression { kind: ExpressionKind::ImpliedDo(implied), .. }] = items
            && implied.step.is_none()
        {
            let lower = self.integer(&implied.lower)?;
            let upper = self.integer(&implied.upper)?;
            let count = self.forms.extent(lower, upper);
            length.form = if count.value == elements.len() as i64 { count.form } else { count.form.approximate() };
        }
        length.value = elements.len() as i64;
        Ok(Operand::shaped(vec![length], elements, type_.unwrap_or(Type::Unknown)))
    }

    /// Applies a function to each element of conforming operands. If an argument is undefined, so is the result.
    pub(crate) fn elementwise(
        &mut self,
        operands: &[&Operand],
        function: &mut dyn FnMut(&mut Self, &[Value]) -> Result<Value>,
    ) -> Result<Operand> {
        let mut apply = |machine: &mut Self, values: &[Value]| {
            if !values.iter().any(|value| matches!(value.data, Data::Undefined(_))) {
                return function(machine, values);
            }
            // The function is applied to samples only to learn the type of its result.
            let samples = Vec::from_iter(values.iter().map(|value| Value::from(sample(value.data.type_()))));
            let operands = machine.join_all(values.iter().map(|value| value.trace));
            let trace = machine.traces.outweigh(operands);
            Ok(Value { data: Data::Undefined(function(machine, &samples)?.data.type_()), trace })
        };

        let arguments =
            |index: usize| operands.iter().map(|operand| operand.element(index)).collect::<SmallVec<Value, 3>>();
        let Some(array) = operands.iter().find(|operand| !operand.shape().is_empty()) else {
            return apply(self, &arguments(0)).map(Operand::Scalar);
        };
        operands.iter().try_for_each(|operand| self.require_conformance(array.shape(), operand.shape()))?;
        self.spend(array.elements().len())?;
        let elements =
            (0..array.elements().len()).map(|index| apply(self, &arguments(index))).collect::<Result<Vec<_>>>()?;
        let type_ = match elements.first() {
            Some(first) => first.data.type_(),
            None => apply(self, &arguments(0))?.data.type_(),
        };
        Ok(Operand::shaped(array.shape().to_vec(), elements, type_))
    }
}

fn sample(type_: Type) -> Data {
    let one = Number::from_float(1.0);
    match type_ {
        Type::Integer(kind) => Data::Integer(Integer::constant(1), kind),
        Type::Real(kind) => Data::Real(one, kind),
        Type::Complex(kind) => Data::Complex([one, one], kind),
        Type::Logical => Data::Logical(true),
        Type::Character(length) => Data::Text(vec![b' '; length as usize].into()),
        Type::Derived(_) | Type::Unknown => Data::Token(0),
    }
}
