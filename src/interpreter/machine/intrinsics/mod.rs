//! The intrinsic procedures. This file binds their arguments, and has the inquiry functions and the subroutines.

mod arrays;
mod elemental;
mod representation;

use camfort_source::Span;
use camfort_syntax::Expression;
use camfort_syntax::intrinsics::{self, Intrinsic, IntrinsicClass, ResultType, largest_integer};

use super::actual::Actual;
use super::callee::Callee;
use super::memory::{Referent, Slot, Status, Storage, View};
use super::{Machine, Result, World};
use crate::forms::Form;
use crate::machine::world::Event;
use crate::trace::{Step, Trace};
use crate::value::{Data, Integer, Number, Operand, Type, Value};

impl<'p, W: World<'p>> Machine<'p, W> {
    /// Calls an intrinsic procedure by its generic or specific name. `span` is that of the arguments.
    pub(super) fn call_intrinsic(
        &mut self,
        name: &str,
        mut actuals: Vec<Actual<'p>>,
        is_function: bool,
        span: Span,
    ) -> Result<Option<Referent<'p>>> {
        let row = if is_function { intrinsics::function(name) } else { None };
        // COMMAND_ARGUMENT_COUNT and LOC count as impure, because argument values do not determine their results.
        let Some(row) = row
            .filter(|row| row.class != IntrinsicClass::Impure && !matches!(row.name, "command_argument_count" | "loc"))
        else {
            return self.call_impure_intrinsic(name, actuals, is_function);
        };

        if row.class == IntrinsicClass::Elemental {
            self.load_arguments(&mut actuals)?;
        }
        if let "lbound" | "ubound" = row.name {
            for actual in &mut actuals {
                let Some(expression) = actual.expression else { continue };
                actual.referent = self.without_result_bounds(expression, actual.referent.clone());
            }
        }
        let kind_position = row.position("kind");
        let is_kind = |&(index, actual): &(usize, &Actual<'p>)| {
            actual.keyword.map_or(Some(index) == kind_position, |keyword| keyword == "kind")
        };
        let kind_expression = actuals.iter().enumerate().find(is_kind).and_then(|(_, actual)| actual.expression);
        let mut arguments = self.intrinsic_arguments(row, actuals);
        if row.arguments.iter().zip(&arguments).any(|(dummy, argument)| !dummy.is_optional && argument.is_none()) {
            return self.fault(format!("an argument of {} is missing", name.to_uppercase()));
        }
        let kind_argument = kind_position.and_then(|position| arguments[position].take());
        let kind = match kind_argument {
            Some(argument) => Some(self.requested_kind(argument, kind_expression)?),
            None if name == "dcmplx" => Some(self.real_kind(self.dialect().double_kind())?),
            None if row.result == ResultType::Integer => Some(self.dialect().integer_kind()).filter(|&kind| kind != 4),
            None => None,
        };

        if row.name == "null" {
            let slot = self.add_slot(Slot::empty(Type::Unknown, 0, Storage::Pointer))?;
            return Ok(Some(Referent::Whole(slot)));
        }
        let value = if row.is_inquiry() {
            self.inquire(row.name, &arguments, kind.unwrap_or(4))?
        } else if let ("transfer", [Some(source), Some(mold), size]) = (row.name, &arguments[..])
            && let Some(mold) = self.describe(mold).filter(|&(type_, _)| type_ != Type::Unknown)
            && self.describe(source).is_some_and(|(type_, _)| type_ != Type::Unknown)
        {
            // The mold need not have a value.
            let source = self.value_of(source.clone())?;
            let size = size.clone().map(|size| self.value_of(size)).transpose()?;
            let size = size.map(|size| self.as_integer(&size.element(0))).transpose()?;
            self.reinterpret(&source, mold, size)?
        } else if matches!(row.name, "this_image" | "num_images") && arguments.iter().all(Option::is_none) {
            let [image, count] = W::images(self)?;
            Operand::Scalar(if row.name == "this_image" { image } else { count })
        } else {
            let values =
                arguments.into_iter().map(|argument| argument.map(|argument| self.value_of(argument)).transpose());
            let values = values.collect::<Result<Vec<_>>>()?;
            if values.iter().flatten().any(|value| value.type_() == Type::Unknown) {
                let operands =
                    values.into_iter().flatten().chain(kind.map(|kind| Data::integer(kind.into()).into())).collect();
                // A conversion has a known result type even if the declaration of its argument is missing.
                let result_type = match row.name {
                    "real" => Type::Real(self.real_kind(kind.unwrap_or(self.dialect().real_kind()))?),
                    "int" | "nint" | "floor" | "ceiling" => Type::Integer(kind.unwrap_or(4)),
                    _ => Type::Unknown,
                };
                return Ok(Some(Referent::Value(self.opaque_operation(row.name, operands, result_type)?)));
            }
            self.operation_span = span;
            match row.class {
                IntrinsicClass::Elemental => self.elemental_intrinsic(row.name, &values, kind)?,
                _ => self.transform(row, &values, kind.unwrap_or(4))?,
            }
        };
        Ok(Some(Referent::Value(value)))
    }

    /// Replaces the arguments that have selectors by their values, which may be outweighed together with these.
    fn load_arguments(&mut self, actuals: &mut [Actual<'p>]) -> Result<()> {
        actuals.iter().for_each(|actual| _ = self.take_selector(actual.selector));
        for actual in actuals.iter_mut().filter(|actual| actual.selector != Trace::NONE) {
            if self.is_present(&actual.referent) {
                let mut value = self.value_of(actual.referent.clone())?;
                self.select_elements(&mut value, actual.selector);
                actual.referent = Referent::Value(value);
            }
        }
        Ok(())
    }

    /// Returns the actual arguments in the order of the dummy arguments. An absent one is `None`, except for PRESENT.
    fn intrinsic_arguments(&self, row: &Intrinsic, actuals: Vec<Actual<'p>>) -> Vec<Option<Referent<'p>>> {
        let mut arguments = vec![None; row.arguments.len().max(actuals.len())];
        // `atan(x=a)` is a form of its own, and not `atan(y, x)` without Y.
        let has_one = actuals.len() == 1;
        for (index, actual) in actuals.into_iter().enumerate() {
            let keyword = actual.keyword.filter(|&keyword| !has_one || keyword != "x");
            let mut position = keyword.and_then(|keyword| row.position(keyword)).unwrap_or(index);
            // In `sum(a, mask)`, the mask stands in the place of DIM.
            let is_mask = matches!(self.describe(&actual.referent), Some((Type::Logical, _)));
            if is_mask && row.position("dim") == Some(position) {
                position = row.position("mask").unwrap_or(position);
            }
            // An inquiry such as `associated(p, q)` takes a disassociated pointer as it is.
            let is_optional = !row.is_inquiry() && row.arguments.get(position).is_none_or(|dummy| dummy.is_optional);
            let is_absent = !self.is_present(&actual.referent) || is_optional && self.is_unallocated(&actual.referent);
            let is_passed = row.name == "present" || !is_absent;
            arguments[position] = is_passed.then_some(actual.referent);
        }
        arguments
    }

    /// Evaluates a KIND argument, which may be the undeclared `wp` in `real(i, wp)`.
    fn requested_kind(&mut self, argument: Referent<'p>, expression: Option<&Expression>) -> Result<u8> {
        let value = self.value_of(argument)?.element(0);
        let kind = self.as_integer(&value)?;
        let bytes = if kind.form.has_terms() {
            let context = self.file.context(self.statement);
            W::missing_kind(self, &expression.map_or_default(|expression| context.text(expression.span)))?
        } else {
            kind.value
        };
        match bytes {
            1 | 2 | 4 | 8 => Ok(bytes as u8),
            other => self.not_modelled(format!("the kind {other}")),
        }
    }

    fn call_impure_intrinsic(
        &mut self,
        name: &str,
        actuals: Vec<Actual<'p>>,
        is_function: bool,
    ) -> Result<Option<Referent<'p>>> {
        match (name, &actuals[..]) {
            ("move_alloc", [first, second]) => {
                let (from, to) = if first.keyword == Some("to") { (second, first) } else { (first, second) };
                let (&Referent::Whole(from), &Referent::Whole(to)) = (&from.referent, &to.referent) else {
                    return self.not_modelled("this MOVE_ALLOC");
                };
                let moved = &self.memory.slots[from];
                self.associate(to, moved.allocated_view().cloned(), moved.allocation.trace);
                self.associate(from, None, Trace::NONE);
                Ok(None)
            }
            ("abort" | "exit", _) => {
                let code = actuals.first().map(|code| self.value_of(code.referent.clone())).transpose()?;
                self.stop(name == "abort", code.map(|code| code.element(0))).map(|()| None)
            }
            ("mvbits" | "c_f_pointer" | "c_f_procpointer" | "move_alloc", _) => self.not_modelled(name.to_uppercase()),
            _ => {
                let is_real = intrinsics::procedure(name).is_some_and(|row| row.result == ResultType::Real);
                let result_type = if is_real {
                    Type::Real(self.real_kind(self.dialect().real_kind())?)
                } else if name.starts_with("c_") {
                    Type::Unknown
                } else {
                    Type::Integer(self.dialect().integer_kind())
                };
                let callee =
                    Callee { takes_sequences: false, is_intrinsic: true, result_type, ..Callee::unknown(name) };
                self.invoke(&callee, actuals, is_function)
            }
        }
    }

    fn query(&mut self, status: Status) -> Operand {
        if let Some(input) = status.input {
            W::observe(self, Event::Query(input));
        }
        Operand::Scalar(Value { data: Data::Logical(status.holds), trace: status.trace })
    }

    fn inquire(&mut self, name: &str, arguments: &[Option<Referent<'p>>], kind: u8) -> Result<Operand> {
        let [Some(subject), rest @ ..] = arguments else { return self.not_modelled(name.to_uppercase()) };
        let second = rest.first().cloned().flatten();
        let slot = if let Referent::Whole(id) = subject { Some(self.memory.slots[*id].clone()) } else { None };
        match (name, slot, second) {
            ("present", Some(slot), _) => Ok(self.query(slot.presence)),
            ("allocated" | "associated", Some(slot), None) => Ok(self.query(slot.allocation)),
            ("associated", Some(slot), Some(target))
                if slot.procedure.is_none() && self.describe(&target).is_some() =>
            {
                let is_null = matches!(target, Referent::Whole(target) if !self.memory.slots[target].allocation.holds);
                let mut status = Status { holds: false, ..slot.allocation };
                if let Some(pointee) = slot.allocated_view()
                    && !is_null
                {
                    let other = self.view_of(&target)?;
                    self.spend(pointee.length())?;
                    // By the standard, `associated(p, t)` is false for arrays of size zero and for empty strings.
                    status.holds = pointee.length() > 0
                        && pointee.type_ != Type::Character(0)
                        && lengths(pointee).eq(lengths(&other))
                        && characters(pointee) == characters(&other)
                        && (0..pointee.length()).all(|index| pointee.address(index) == other.address(index));
                }
                Ok(self.query(status))
            }
            ("size" | "shape" | "lbound" | "ubound", _, dimension) => {
                self.inquire_bounds(name, subject, dimension, kind)
            }
            ("storage_size", slot, _)
                if let Some((Type::Derived(key), _)) = self.describe(subject)
                    && slot.as_ref().is_some_and(|slot| !slot.is_polymorphic) =>
            {
                Ok(Data::Integer(Integer::constant(self.record_bits(key)?), kind).into())
            }
            _ => {
                let answer = self.describe(subject).and_then(|(type_, rank)| inquire_type(name, type_, rank, kind));
                let Some(data) = answer else {
                    return self.not_modelled(format!("{} of this argument", name.to_uppercase()));
                };
                // An invented string has one length, but real ones have many.
                let trace = if name == "len" { self.inquiry_trace() } else { Trace::NONE };
                Ok(Operand::Scalar(Value { data, trace }))
            }
        }
    }

    /// Returns the origin of the answer to an inquiry, if that is not a constant.
    fn inquiry_trace(&mut self) -> Trace {
        self.traces.add(Step::Join, [Trace::NONE; 2])
    }

    fn inquire_bounds(
        &mut self,
        name: &str,
        array: &Referent<'p>,
        dimension: Option<Referent<'p>>,
        kind: u8,
    ) -> Result<Operand> {
        let view = self.view_of(array)?;
        // A condition on a bound that depends on the inputs must not pass for a constant.
        let mut bounds = view.dimensions.iter().flat_map(|axis| [axis.lower, axis.upper]).chain(view.assumed_size);
        let trace = if bounds.all(|bound| bound.form == Form::CONSTANT) { Trace::NONE } else { self.inquiry_trace() };
        let integer = |integer: Integer| Value { data: Data::Integer(integer, kind), trace };
        let answers = match name {
            "size" if dimension.is_none() => return Ok(Operand::Scalar(integer(self.size(&view)))),
            "size" | "shape" => self.shape(&view),
            _ => {
                let bound = |axis: &super::memory::Dimension| match (name, axis.length()) {
                    // An empty dimension has the bounds 1:0, whatever its declaration.
                    (_, 0) => Integer::constant((name == "lbound").into()),
                    ("lbound", _) => axis.lower,
                    _ => axis.upper,
                };
                view.dimensions.iter().map(bound).collect()
            }
        };
        let Some(dimension) = dimension else {
            return Ok(Operand::vector(answers.into_iter().map(integer).collect(), Type::Integer(kind)));
        };
        let dimension = self.value_of(dimension)?;
        Ok(Operand::Scalar(integer(answers[self.dimension_index(&dimension, answers.len())?])))
    }

    /// Converts a DIM argument to an index from 0.
    fn dimension_index(&mut self, dimension: &Operand, rank: usize) -> Result<usize> {
        let dimension = self.as_integer(&dimension.element(0))?;
        let message = || format!("DIM is {} for an array of rank {rank}", dimension.value);
        let is_valid = self.require_order(Integer::constant(1), dimension, message)?
            && self.require_order(dimension, Integer::constant(rank as i64), message)?;
        if is_valid { Ok(dimension.value as usize - 1) } else { self.fault(message()) }
    }
}

fn lengths(view: &View) -> impl Iterator<Item = i64> {
    view.dimensions.iter().map(|dimension| dimension.length())
}

/// Returns the start and the length of the characters that a view has in each string.
fn characters(view: &View) -> Option<(u32, u32)> {
    let Type::Character(length) = view.type_ else { return None };
    Some((view.substring.map_or(0, |(start, _)| start), length))
}

/// Evaluates an inquiry function that depends only on a type and a rank.
fn inquire_type(name: &str, type_: Type, rank: usize, result_kind: u8) -> Option<Data> {
    let by_precision = |kind: u8, single: i64, double: i64| Data::integer(if kind == 4 { single } else { double });
    let real = |kind: u8, single: f32, double: f64| {
        Data::Real(Number::from_float(if kind == 4 { single.into() } else { double }), kind)
    };
    Some(match (name, type_) {
        ("rank", _) => Data::integer(rank as i64),
        ("len", Type::Character(length)) if length != super::memory::UNKNOWN_LENGTH => {
            Data::Integer(Integer::constant(length.into()), result_kind)
        }
        ("new_line", _) => Data::Text(b"\n"[..].into()),
        ("kind", Type::Integer(kind) | Type::Real(kind) | Type::Complex(kind)) => Data::integer(kind.into()),
        ("kind", Type::Character(_)) => Data::integer(1),
        ("storage_size", _) => Data::integer(8 * representation::byte_count(type_)? as i64),
        ("bit_size", Type::Integer(kind)) => Data::Integer(Integer::constant(8 * i64::from(kind)), kind),
        ("digits", Type::Integer(kind)) => Data::integer(8 * i64::from(kind) - 1),
        ("huge", Type::Integer(kind)) => Data::Integer(Integer::constant(largest_integer(kind) as i64), kind),
        ("range", Type::Integer(kind)) => Data::integer(largest_integer(kind).ilog10().into()),
        ("radix", _) => Data::integer(2),
        ("huge", Type::Real(kind)) => real(kind, f32::MAX, f64::MAX),
        ("tiny", Type::Real(kind)) => real(kind, f32::MIN_POSITIVE, f64::MIN_POSITIVE),
        ("epsilon", Type::Real(kind)) => real(kind, f32::EPSILON, f64::EPSILON),
        ("digits", Type::Real(kind)) => by_precision(kind, 24, 53),
        ("maxexponent", Type::Real(kind)) => by_precision(kind, 128, 1024),
        ("minexponent", Type::Real(kind)) => by_precision(kind, -125, -1021),
        ("precision", Type::Real(kind) | Type::Complex(kind)) => by_precision(kind, 6, 15),
        ("range", Type::Real(kind) | Type::Complex(kind)) => by_precision(kind, 37, 307),
        _ => return None,
    })
}
