//! Reserves, loads and stores cells, and converts the values that are stored.

use std::rc::Rc;

use camfort_syntax::intrinsics::{whole_number, wrap_to_kind};

use super::memory::{Cell, MAX_ADDRESSES, Slot, UNKNOWN_LENGTH, View, bounds_from_one};
use super::records::Copying;
use super::world::{Event, Use};
use super::{Machine, Result, World};
use crate::execution::Resource;
use crate::hash::mix;
use crate::trace::{Step, Trace};
use crate::value::{Data, Fingerprint, Integer, Number, Operand, SlotId, Type, Value};

impl<'p, W: World<'p>> Machine<'p, W> {
    #[inline]
    pub(crate) fn reserve(&mut self, bytes: usize) -> Result<()> {
        self.memory.count(bytes);
        let is_exceeded = self.memory.bytes.saturating_add(self.traces.bytes()) > self.budget.bytes;
        if is_exceeded { Err(self.shortage(Resource::Memory)) } else { Ok(()) }
    }

    pub(crate) fn add_slot(&mut self, slot: Slot<'p>) -> Result<SlotId> {
        self.reserve(size_of::<Slot<'_>>() + size_of::<View>())?;
        Ok(self.memory.slots.push(slot))
    }

    /// Returns a view of new, undefined cells.
    pub(crate) fn new_view(&mut self, type_: Type, bounds: &[(Integer, Integer)]) -> Result<Rc<View>> {
        let view = View::contiguous(self.memory.last_address as i64 + 1, type_, bounds);
        // An empty array has an address too, so that regions stay in order.
        self.memory.last_address = self.memory.last_address.saturating_add(view.length().max(1));
        if self.memory.last_address >= MAX_ADDRESSES {
            return Err(self.shortage(Resource::Memory));
        }
        Ok(Rc::new(view))
    }

    /// Returns a view of new cells that hold a value.
    pub(crate) fn temporary(&mut self, operand: &Operand) -> Result<Rc<View>> {
        let view = self.new_view(operand.type_(), &bounds_from_one(operand.shape()))?;
        for (index, value) in operand.elements().iter().enumerate() {
            self.initialise(view.address(index), value.clone());
        }
        Ok(view)
    }

    /// Gives a cell a value without counting that as an assignment.
    pub(crate) fn initialise(&mut self, address: usize, value: Value) {
        *self.memory.cell_mut(address) = Some(Cell { value, is_written: false });
    }

    pub(crate) fn shape(&mut self, view: &View) -> Vec<Integer> {
        view.dimensions.iter().map(|dimension| self.forms.extent(dimension.lower, dimension.upper)).collect()
    }

    /// Returns the upper bound of a dimension with this lower bound and number of elements.
    pub(crate) fn upper_bound(&mut self, lower: Integer, extent: Integer) -> Integer {
        let form = self.forms.combination((extent.form, 1), (lower.form, 1));
        Integer { value: lower.value.saturating_add(extent.value) - 1, form }
    }

    pub(crate) fn size(&mut self, view: &View) -> Integer {
        let shape = self.shape(view);
        view.assumed_size.unwrap_or_else(|| {
            shape.into_iter().fold(Integer::constant(1), |size, extent| self.forms.product(size, extent))
        })
    }

    /// Returns the whole contents of a cell, and creates them if the cell has none.
    #[inline]
    fn load_cell(&mut self, address: usize, type_: Type) -> Result<Value> {
        if let Some(cell) = self.memory.cell(address) {
            if cell.is_written {
                W::check_load(self, address)?;
            }
            return Ok(cell.value.clone());
        }
        let value = match (W::input(self, address)?, type_) {
            (Some(input), _) => input,
            (None, Type::Derived(key)) => Data::Record(self.new_record(key)?, key).into(),
            (None, _) => return Ok(Data::Undefined(type_).into()),
        };
        self.initialise(address, value.clone());
        Ok(value)
    }

    /// Loads a cell of a numeric variable if it has an integer or a real, and returns whether it has.
    #[inline(always)]
    pub(super) fn load_number(&mut self, address: usize, result: &mut Operand) -> Result<bool> {
        match self.memory.cell(address) {
            Some(&Cell {
                value: Value { data: ref data @ (Data::Real(..) | Data::Integer(..)), trace },
                is_written,
            }) => {
                result.set(data, trace);
                self.note_read(address, is_written).map(|()| true)
            }
            _ => Ok(false),
        }
    }

    /// Reports the read of a cell that has a value.
    #[inline(always)]
    pub(super) fn note_read(&mut self, address: usize, is_written: bool) -> Result<()> {
        W::access(self, address, Use::Read);
        if is_written { W::check_load(self, address) } else { Ok(()) }
    }

    /// Returns the element with this index in array element order.
    #[inline]
    pub(crate) fn load(&mut self, view: &View, index: usize) -> Result<Value> {
        self.load_at(view, view.address(index))
    }

    /// Returns the element of a view at an address.
    #[inline]
    pub(crate) fn load_at(&mut self, view: &View, address: usize) -> Result<Value> {
        // The cell of an object only refers to its components.
        if !matches!(view.type_, Type::Derived(_)) {
            W::access(self, address, Use::Read);
        }
        let value = self.load_cell(address, view.type_)?;
        if value.data.is_number() { Ok(value) } else { Ok(view.seen_part(value)) }
    }

    pub(crate) fn load_all(&mut self, view: &View) -> Result<Operand> {
        if view.dimensions.is_empty() {
            return self.load(view, 0).map(Operand::Scalar);
        }
        self.spend(view.length())?;
        let elements = (0..view.length()).map(|index| self.load(view, index)).collect::<Result<_>>()?;
        Ok(Operand::shaped(self.shape(view), elements, view.type_))
    }

    /// Assigns to the element with this index in array element order, as the present statement.
    pub(crate) fn store(&mut self, view: &View, index: usize, value: Value) -> Result<()> {
        if let (Type::Derived(_), Data::Record(..)) = (view.type_, &value.data) {
            return self.copy_element(view, index, value, Copying::Value);
        }
        self.store_at(view, index, view.address(index), value)
    }

    /// Like [`Machine::store`], but takes the address of the element. The value must have an intrinsic type.
    #[inline]
    pub(super) fn store_at(&mut self, view: &View, index: usize, address: usize, value: Value) -> Result<()> {
        let Value { data, trace } = match (&value.data, view.type_) {
            (&Data::Real(_, kind), Type::Real(declared)) | (&Data::Integer(_, kind), Type::Integer(declared))
                if kind == declared =>
            {
                value
            }
            _ => self.assignable(view, address, value)?,
        };
        let trace = if self.traces.is_recording() { self.record_store(index, address, &data, trace) } else { trace };
        match self.memory.cell_mut(address) {
            Some(cell) => {
                cell.value.set(data, trace);
                cell.is_written = true;
            }
            empty => *empty = Some(Cell { value: Value { data, trace }, is_written: true }),
        }
        self.reserve(0)
    }

    /// Converts a value to the contents that its assignment gives a cell.
    #[inline(never)]
    fn assignable(&mut self, view: &View, address: usize, value: Value) -> Result<Value> {
        let value = W::typed(self, value, view.type_)?;
        if matches!((&value.data, view.type_), (Data::Real(..), Type::Integer(_))) {
            self.observe_truncation([&value].into_iter());
        }
        let mut data = self.convert(value.data, view.type_)?;
        // A cell holds a whole string, and `s(2:3) = 'ab'` keeps the rest of it.
        if let (Some((start, whole_length)), Data::Text(part)) = (view.substring, &data) {
            let whole = self.load_cell(address, Type::Character(whole_length))?;
            let mut text = if let Data::Text(text) = &whole.data { text.to_vec() } else { Vec::new() };
            text.resize(whole_length as usize, b' ');
            text[start as usize..][..part.len()].copy_from_slice(part);
            self.note_selector(whole.trace);
            data = Data::Text(text.into());
        }
        Ok(Value { data, trace: value.trace })
    }

    /// Reports an assignment before it takes place, and returns the origin of the cell's new value.
    #[inline(never)]
    fn record_store(&mut self, index: usize, address: usize, data: &Data, origin: Trace) -> Trace {
        let fingerprint = data.fingerprint();
        W::observe(self, Event::Store(index, fingerprint.exact));
        let previous = self.memory.cell(address);
        let is_new = previous.is_none_or(|cell| cell.value.data.fingerprint() != fingerprint);
        let overwritten = previous.filter(|cell| cell.is_written).map(|cell| cell.value.trace);
        W::access(self, address, if is_new { Use::Write } else { Use::Repetition });
        let step = match data {
            Data::Real(..) | Data::Complex(..) | Data::Undefined(Type::Real(_)) => Step::RealStore(
                self.site(),
                if data.is_usable() { fingerprint } else { Fingerprint::UNDEFINED },
                is_new,
            ),
            _ => Step::Store(self.site(), is_new),
        };
        match overwritten {
            Some(trace) => W::observe(self, Event::Overwrite(trace)),
            None => W::observe(self, Event::FirstStore(address)),
        }
        let context = self.context();
        self.traces.add(step, [origin, context])
    }

    /// Converts an integer to a real.
    #[inline]
    pub(super) fn integer_as_real(&mut self, integer: Integer, kind: u8) -> Number {
        if kind == 4 {
            W::observe(self, Event::SinglePrecision(integer));
        }
        Number::from_integer(integer.value, kind)
    }

    /// Reports the arguments of an operation that drops a fraction or a multiple, if one is a variable real.
    pub(crate) fn observe_truncation<'v>(&mut self, arguments: impl Iterator<Item = &'v Value> + Clone) {
        let has_fraction = |value: &Value| value.data.to_float().is_some_and(|float| float.fract() != 0.0);
        if let Some(real) = arguments.clone().find(|value| has_fraction(value) && !self.traces.is_constant(value.trace))
        {
            let hash = arguments.fold(0, |hash, value| mix(hash, value.data.fingerprint().exact));
            W::observe(self, Event::Truncation(real, hash));
        }
    }

    /// Converts a value as intrinsic assignment does.
    pub(crate) fn convert(&mut self, data: Data, type_: Type) -> Result<Data> {
        Ok(match (data, type_) {
            (Data::Undefined(_), _) => Data::Undefined(type_),
            (Data::Integer(Integer { value, form }, _), Type::Integer(kind)) => {
                Data::wrapped_integer(Some(value), form, kind)
            }
            (Data::Integer(integer, _), Type::Real(kind)) => Data::Real(self.integer_as_real(integer, kind), kind),
            (Data::Integer(integer, _), Type::Complex(kind)) => {
                Data::Complex([Number::from_integer(integer.value, kind), Number::ZERO], kind)
            }
            (Data::Real(number, _) | Data::Complex([number, _], _), Type::Integer(kind)) => {
                to_integer("int", number.float, kind)
            }
            (data @ (Data::Real(..) | Data::Complex(..)), _) if data.type_() == type_ => data,
            (
                data @ (Data::Real(number, _) | Data::Complex([number, _], _)),
                Type::Real(kind) | Type::Complex(kind),
            ) => {
                let imaginary = if let Data::Complex([_, imaginary], _) = data { imaginary } else { Number::ZERO };
                let converted = match type_ {
                    Type::Real(_) => Data::Real(number.rounded(kind), kind),
                    _ => Data::Complex([number, imaginary].map(|part| part.rounded(kind)), kind),
                };
                W::observe(self, Event::Conversion(&data, &converted));
                converted
            }
            (Data::Text(text), Type::Character(length))
                if text.len() == length as usize || length == UNKNOWN_LENGTH =>
            {
                Data::Text(text)
            }
            (Data::Text(text), Type::Character(length)) => {
                self.spend(length as usize / 16)?;
                self.reserve(length as usize / 16)?;
                let mut padded = text.to_vec();
                padded.resize(length as usize, b' ');
                Data::Text(padded.into())
            }
            (data @ Data::Logical(_), Type::Logical) | (data @ Data::Record(..), Type::Derived(_)) => data,
            (data @ Data::Token(_), Type::Unknown) => data,
            (Data::Token(_), _) | (_, Type::Unknown) => {
                return self.not_modelled("a value whose declaration is missing");
            }
            _ => return self.not_modelled("a conversion between these types"),
        })
    }
}

/// Applies INT, NINT, FLOOR or CEILING. The result is undefined if it does not fit.
pub(crate) fn to_integer(function: &str, value: f64, kind: u8) -> Data {
    let whole = whole_number(function, value).filter(|whole| whole.is_finite()).map(|whole| whole as i128);
    match whole.filter(|&whole| wrap_to_kind(whole, kind) == whole) {
        Some(whole) => Data::computed_integer(whole as i64, kind),
        None => Data::Undefined(Type::Integer(kind)),
    }
}
