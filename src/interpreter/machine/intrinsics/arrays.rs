//! The transformational intrinsic functions.

use std::cmp::Ordering;

use camfort_syntax::intrinsics::ArithmeticOperation::{Add, Multiply};
use camfort_syntax::intrinsics::Intrinsic;

use super::elemental::trimmed_length;
use crate::forms::Form;
use crate::machine::algorithms::{Algorithm, euclidean_norm};
use crate::machine::operators::{function_value, proportional_slope};
use crate::machine::{Machine, Result, World};
use crate::trace::Trace;
use crate::value::{Data, Integer, Number, Operand, Type, Value};

/// The positions of an array's elements, grouped into lines along one dimension, with the shape of the set of lines.
struct Lines {
    positions: Vec<Vec<usize>>,
    shape: Vec<Integer>,
}

impl Lines {
    /// Without a dimension, all elements form one line.
    fn new(array: &Operand, dimension: Option<usize>) -> Lines {
        let Some(dimension) = dimension else {
            return Lines { positions: vec![(0..array.elements().len()).collect()], shape: Vec::new() };
        };
        let mut shape = array.shape().to_vec();
        let length = shape.remove(dimension).value as usize;
        let inner = count(&shape[..dimension]);
        let outer = count(&shape[dimension..]);
        let line =
            |index: usize| (0..length).map(|step| index % inner + inner * (step + length * (index / inner))).collect();
        Lines { positions: (0..inner * outer).map(line).collect(), shape }
    }
}

fn count(shape: &[Integer]) -> usize {
    shape.iter().fold(1_usize, |count, extent| count.saturating_mul(extent.value.max(0) as usize))
}

impl<'p, W: World<'p>> Machine<'p, W> {
    pub(super) fn transform(
        &mut self,
        function: &Intrinsic,
        arguments: &[Option<Operand>],
        kind: u8,
    ) -> Result<Operand> {
        let name = function.name;
        let named = |keyword: &str| function.position(keyword).and_then(|position| arguments[position].as_ref());
        // These come first, because `selected_real_kind(r=30)` has no first argument.
        if let ("selected_real_kind" | "selected_int_kind", None) = (name, named("radix")) {
            let mut values = Vec::new();
            for argument in arguments.iter().take(2) {
                values.push(self.integer_or_zero(argument.as_ref())?.value);
            }
            let kind = function.evaluation.and_then(|rule| rule.evaluate_scalars(&values));
            return Ok(Data::integer(kind.unwrap_or(-1)).into());
        }

        let Some(Some(array)) = arguments.first() else { return self.not_modelled(name.to_uppercase()) };
        let second = arguments.get(1).and_then(Option::as_ref);
        let rank = array.shape().len();
        // The DIM of SPREAD refers to the result, which has one more dimension.
        let dimension = named("dim")
            .map(|dimension| self.dimension_index(dimension, rank + usize::from(name == "spread")))
            .transpose()?;
        self.spend(array.elements().len())?;

        match (name, second, array.element(0)) {
            ("sum" | "product" | "maxval" | "minval" | "norm2", ..) => {
                self.reduce(name, array, dimension, named("mask"), kind)
            }
            ("count" | "any" | "all", ..) => self.reduce(name, array, dimension, None, kind),
            // Compilers disagree on the type in which such a value is compared.
            ("findloc", Some(value), _) if value.type_() != array.type_() && matches!(value.type_(), Type::Real(_)) => {
                self.not_modelled("FINDLOC of a real of another type")
            }
            ("maxloc" | "minloc" | "findloc", ..) => {
                let is_backward = named("back").is_some_and(|back| matches!(back.element(0).data, Data::Logical(true)));
                self.find_position(name, array, [named("value"), named("mask")], dimension, is_backward, kind)
            }
            ("dot_product" | "matmul", Some(other), _) => self.multiply_matrices(name, array, other),
            ("transpose", ..) if rank == 2 => {
                let elements =
                    Lines::new(array, Some(1)).positions.into_iter().flatten().map(|position| array.element(position));
                Ok(Operand::shaped(vec![array.shape()[1], array.shape()[0]], elements.collect(), array.type_()))
            }
            ("reshape", Some(shape), _) => self.reshape(array, shape, named("pad"), named("order")),
            ("spread", ..) => self.spread(array, dimension.unwrap_or(0), named("ncopies")),
            ("cshift" | "eoshift", Some(shift), _) if rank > 0 => {
                self.shift(array, shift, (name == "eoshift").then(|| named("boundary")), dimension.unwrap_or(0))
            }
            ("pack", Some(mask), _) => self.pack(array, mask, named("vector")),
            ("unpack", Some(mask), _) => {
                let mut elements = Vec::from_iter(
                    (0..mask.elements().len()).filter_map(|position| Some(named("field")?.element(position))),
                );
                for (index, position) in self.selected(0..elements.len(), Some(mask))?.into_iter().enumerate() {
                    elements[position] = array.element(index);
                }
                Ok(Operand::shaped(mask.shape().to_vec(), elements, array.type_()))
            }
            ("trim", _, Value { data: Data::Text(text), trace }) => {
                Ok(Operand::Scalar(Value { data: Data::Text(text[..trimmed_length(&text)].into()), trace }))
            }
            ("repeat", Some(copies), Value { data: Data::Text(text), trace }) => {
                let copies = self.as_integer(&copies.element(0))?.value.max(0) as usize;
                self.reserve(copies.saturating_mul(text.len()))?;
                Ok(Operand::Scalar(Value { data: Data::Text(text.repeat(copies).into()), trace }))
            }
            ("trim" | "repeat", _, value @ Value { data: Data::Undefined(_), .. }) => Ok(Operand::Scalar(value)),
            _ => self.not_modelled(name.to_uppercase()),
        }
    }

    fn integer_or_zero(&mut self, argument: Option<&Operand>) -> Result<Integer> {
        argument.map_or(Ok(Integer::constant(0)), |argument| self.as_integer(&argument.element(0)))
    }

    fn spread(&mut self, array: &Operand, dimension: usize, copies: Option<&Operand>) -> Result<Operand> {
        let copies = self.integer_or_zero(copies)?;
        let mut shape = array.shape().to_vec();
        shape.insert(dimension, Integer { value: copies.value.max(0), ..copies });
        self.spend(count(&shape))?;

        // Each block of the result repeats `inner` consecutive elements of the array.
        let inner = count(&shape[..dimension]);
        let block = count(&shape[..=dimension]);
        let elements = (0..count(&shape)).map(|index| array.element(index % inner + inner * (index / block))).collect();
        Ok(Operand::shaped(shape, elements, array.type_()))
    }

    fn pack(&mut self, array: &Operand, mask: &Operand, vector: Option<&Operand>) -> Result<Operand> {
        self.require_conformance(array.shape(), mask.shape())?;
        let selected = self.selected(0..array.elements().len(), Some(mask))?;
        let mut elements = Vec::from_iter(selected.into_iter().map(|position| array.element(position)));
        if let Some(vector) = vector {
            elements.extend(vector.elements().iter().skip(elements.len()).cloned());
        }
        let length = Integer { value: elements.len() as i64, form: Form::UNKNOWN };
        Ok(Operand::shaped(vec![length], elements, array.type_()))
    }

    /// Returns the positions that a mask selects. The present statement then depends on the mask.
    fn selected(&mut self, positions: impl IntoIterator<Item = usize>, mask: Option<&Operand>) -> Result<Vec<usize>> {
        let Some(mask) = mask else { return Ok(positions.into_iter().collect()) };
        let mut selected = Vec::new();
        for position in positions {
            let Value { data: Data::Logical(holds), trace } = mask.element(position) else {
                return self.fault("a mask has an undefined element");
            };
            self.note_selector(trace);
            if holds {
                selected.push(position);
            }
        }
        Ok(selected)
    }

    /// Evaluates a reduction, such as SUM or ANY, in array element order. `kind` is that of the result of COUNT.
    fn reduce(
        &mut self,
        name: &str,
        array: &Operand,
        dimension: Option<usize>,
        mask: Option<&Operand>,
        kind: u8,
    ) -> Result<Operand> {
        self.require_conformance(array.shape(), mask.map_or(&[], Operand::shape))?;
        let lines = Lines::new(array, dimension);
        let span = self.operation_span;
        let largest = super::inquire_type("huge", array.type_(), 0, 4);
        // These are also the results for an empty array.
        let start = match (name, largest) {
            ("any" | "all", _) => Data::Logical(name == "all"),
            ("count", _) => Data::computed_integer(0, kind),
            ("sum" | "norm2" | "product", _) => {
                self.convert(Data::integer((name == "product").into()), array.type_())?
            }
            ("minval", Some(largest)) => largest,
            ("maxval", Some(Data::Real(largest, kind))) => Data::Real(largest.negated(), kind),
            ("maxval", Some(Data::Integer(largest, kind))) => {
                Data::Integer(Integer::constant(-largest.value - 1), kind)
            }
            _ => return self.not_modelled(format!("{} of this type", name.to_uppercase())),
        };

        let mut results = Vec::new();
        for line in lines.positions {
            let mut result = Value::from(start.clone());
            let positions = self.selected(line, mask)?;
            for (index, &position) in positions.iter().enumerate() {
                let value = array.element(position);
                result = match (name, &result.data, &value.data) {
                    ("sum", ..) => self.arithmetic(Add, &result, &value, span)?,
                    ("product", ..) => self.arithmetic(Multiply, &result, &value, span)?,
                    ("norm2", ..) => self
                        .arithmetic(Multiply, &value, &value, span)
                        .and_then(|square| self.arithmetic(Add, &result, &square, span))?,
                    // The first element replaces the start value, which would win against an infinite element.
                    ("maxval" | "minval", ..) if index == 0 => value,
                    ("maxval" | "minval", ..) => self.extremum(name == "maxval", &result, &value)?,
                    ("count", &Data::Integer(total, _), &Data::Logical(holds)) => Value {
                        data: Data::Integer(total.plus(holds.into()), kind),
                        trace: self.join(result.trace, value.trace),
                    },
                    // One true element decides ANY, and one false element decides ALL. The result depends on it alone.
                    (_, Data::Logical(holds), _) if *holds == (name == "any") => break,
                    (_, _, Data::Logical(holds)) if *holds == (name == "any") && name != "count" => value,
                    (_, _, Data::Logical(_)) => Value { trace: self.join(result.trace, value.trace), ..result },
                    _ => Data::Undefined(start.type_()).into(),
                };
            }
            results.push(if name == "norm2" { self.norm(result, array, &positions) } else { result });
        }
        Ok(Operand::shaped(lines.shape, results, start.type_()))
    }

    /// Returns NORM2 of some elements. The plain sum of their `squares` gives only its exact value and its origin.
    fn norm(&mut self, squares: Value, array: &Operand, positions: &[usize]) -> Value {
        let Data::Real(sum, kind) = squares.data else { return squares };
        let elements = positions.iter().filter_map(|&position| array.element(position).data.to_float());
        let norm = Number { float: euclidean_norm(elements, kind), exact: function_value("sqrt", &[sum]) };
        let operands = [squares.trace, Trace::NONE];
        let data = self.by_algorithm(Algorithm::Norm, Data::Real(norm, kind), operands);
        let slope = proportional_slope(&data, &squares.data);
        self.computed(data, operands, [slope, 0.0], self.operation_span)
    }

    /// Evaluates MAXLOC, MINLOC, or FINDLOC of the `wanted` value.
    fn find_position(
        &mut self,
        name: &str,
        array: &Operand,
        [wanted, mask]: [Option<&Operand>; 2],
        dimension: Option<usize>,
        is_backward: bool,
        kind: u8,
    ) -> Result<Operand> {
        self.require_conformance(array.shape(), mask.map_or(&[], Operand::shape))?;
        let lines = Lines::new(array, dimension);
        let mut results = Vec::new();
        for line in lines.positions {
            let mut positions = self.selected(line, mask)?;
            let mut found = None;
            let mut trace = Trace::NONE;
            // The first of equal elements wins below, so BACK only needs the reverse order.
            if is_backward {
                positions.reverse();
            }
            for position in positions {
                let value = array.element(position);
                let rival = wanted.map_or(array.element(found.unwrap_or(position)), |wanted| wanted.element(0));
                let order = match (&value.data, &rival.data) {
                    (Data::Undefined(_), _) | (_, Data::Undefined(_)) => {
                        return self.fault("an undefined element is searched");
                    }
                    (Data::Logical(first), Data::Logical(second)) => Some(first.cmp(second)),
                    _ => self.order(&value, &rival)?,
                };
                // The position depends on every element that was compared, and not only on the chosen one.
                trace = self.join(trace, value.trace);
                trace = self.join(trace, rival.trace);
                let is_better = match name {
                    "findloc" => found.is_none() && order == Some(Ordering::Equal),
                    "maxloc" => found.is_none() || order == Some(Ordering::Greater),
                    _ => found.is_none() || order == Some(Ordering::Less),
                };
                if is_better {
                    found = Some(position);
                }
            }

            // The position becomes subscripts from 1, which are 0 if nothing was found.
            for axis in (0..array.shape().len()).filter(|&axis| dimension.is_none_or(|dimension| dimension == axis)) {
                let subscript = found.map_or(0, |position| {
                    position / count(&array.shape()[..axis]) % array.shape()[axis].value as usize + 1
                });
                results.push(Value { data: Data::computed_integer(subscript as i64, kind), trace });
            }
        }
        Ok(if dimension.is_some() {
            Operand::shaped(lines.shape, results, Type::Integer(kind))
        } else {
            Operand::vector(results, Type::Integer(kind))
        })
    }

    /// Evaluates DOT_PRODUCT or MATMUL, adding the terms in the order of their subscripts.
    fn multiply_matrices(&mut self, name: &str, left: &Operand, right: &Operand) -> Result<Operand> {
        let (Some((inner, rows)), Some((other_inner, columns))) =
            (left.shape().split_last(), right.shape().split_first())
        else {
            return self.fault("a scalar is used as an array");
        };
        self.require_conformance(&[*inner], &[*other_inner])?;
        // The standard defines the complex DOT_PRODUCT as `sum(conjg(a)*b)`.
        let is_conjugated = name == "dot_product" && matches!(left.type_(), Type::Complex(_));
        let left =
            &if is_conjugated { self.elemental_intrinsic("conjg", &[Some(left.clone())], None)? } else { left.clone() };
        let type_ = self.promoted(&Data::Undefined(left.type_()), &Data::Undefined(right.type_()))?.0.type_();
        if type_ == Type::Logical {
            return self.not_modelled(format!("{} of logicals", name.to_uppercase()));
        }

        let algorithm = match (rows, columns) {
            ([], []) => None,
            (_, []) => Some(Algorithm::MatrixTimesVector),
            ([], _) => Some(Algorithm::VectorTimesMatrix),
            _ => Some(Algorithm::MatrixProduct),
        };
        let shape = [rows, columns].concat();
        let length = inner.value as usize;
        let span = self.operation_span;
        self.spend(count(&shape).saturating_mul(length + 1))?;
        let mut elements = Vec::new();
        for index in 0..count(&shape) {
            let row = index % count(rows);
            let column = index / count(rows);
            let mut sum = Value::from(self.convert(Data::integer(0), type_)?);
            for step in 0..length {
                let factors = [left.element(row + count(rows) * step), right.element(step + length * column)];
                let product = self.arithmetic(Multiply, &factors[0], &factors[1], span)?;
                sum = self.arithmetic(Add, &sum, &product, span)?;
            }
            elements.push(match algorithm {
                Some(algorithm) => {
                    let operands = [sum.trace, Trace::NONE];
                    self.computed(self.by_algorithm(algorithm, sum.data, operands), operands, [1.0, 0.0], span)
                }
                None => sum,
            });
        }
        Ok(Operand::shaped(shape, elements, type_))
    }

    fn reshape(
        &mut self,
        source: &Operand,
        shape: &Operand,
        pad: Option<&Operand>,
        order: Option<&Operand>,
    ) -> Result<Operand> {
        let extents = shape.elements().iter().map(|extent| self.as_integer(extent));
        let mut shape = extents.collect::<Result<Vec<_>>>()?;
        shape.iter_mut().for_each(|extent| extent.value = extent.value.max(0));
        let axis = |number: &Value| self.dimension_index(&Operand::Scalar(number.clone()), shape.len());
        let order = match order {
            Some(order) => order.elements().iter().map(axis).collect::<Result<_>>()?,
            None => Vec::from_iter(0..shape.len()),
        };
        self.spend(count(&shape))?;
        if pad.is_none() {
            let [needed, given] = [&shape[..], source.shape()]
                .map(|shape| shape.iter().fold(Integer::constant(1), |size, &extent| self.forms.product(size, extent)));
            let message = || format!("RESHAPE needs {} elements, but has {}", needed.value, given.value);
            self.require_order(needed, given, message)?;
        }

        let mut elements = vec![Value::from(Data::Undefined(source.type_())); count(&shape)];
        for index in 0..elements.len() {
            let mut rest = index;
            let mut position = 0;
            for &axis in &order {
                position += rest % shape[axis].value as usize * count(&shape[..axis]);
                rest /= shape[axis].value as usize;
            }
            let value = pad
                .zip(index.checked_sub(source.elements().len()))
                .map_or_else(|| source.element(index), |(pad, index)| pad.element(index));
            if let Some(element) = elements.get_mut(position) {
                *element = value;
            }
        }
        Ok(Operand::shaped(shape, elements, source.type_()))
    }

    /// Evaluates CSHIFT, or EOSHIFT if there is a `boundary`, which may itself be absent.
    fn shift(
        &mut self,
        array: &Operand,
        shift: &Operand,
        boundary: Option<Option<&Operand>>,
        dimension: usize,
    ) -> Result<Operand> {
        // These are the standard's defaults for BOUNDARY. Conversion pads the empty string with blanks.
        let default = match array.type_() {
            Type::Logical => Data::Logical(false),
            Type::Character(_) => Data::Text([].into()),
            _ => Data::integer(0),
        };
        let mut elements = array.elements().to_vec();
        for (index, line) in Lines::new(array, Some(dimension)).positions.iter().enumerate() {
            let distance = self.as_integer(&shift.element(index))?.value;
            let length = line.len() as i64;
            for (step, &position) in (0_i64..).zip(line) {
                let from = step.saturating_add(distance);
                let is_outside = !(0..length).contains(&from);
                elements[position] = match boundary {
                    Some(Some(boundary)) if is_outside => boundary.element(index),
                    Some(None) if is_outside => self.convert(default.clone(), array.type_())?.into(),
                    _ => array.element(line[from.rem_euclid(length) as usize]),
                };
            }
        }
        Ok(Operand::shaped(array.shape().to_vec(), elements, array.type_()))
    }
}
