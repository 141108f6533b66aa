//! Cells, views and slots.

use std::rc::Rc;

use camfort_syntax::intrinsics::{whole_number, wrap_to_kind};
use oxc_index::IndexVec;
use smallvec::SmallVec;

use super::calls::Callee;
use super::invent::Source;
use super::records::Record;
use super::relations::Shared;
use super::{Machine, Result};
use crate::execution::HaltKind;
use crate::hash::mix;
use crate::inputs::InputId;
use crate::trace::{Step, Trace};
pub(super) use crate::value::SlotId;
use crate::value::{Data, Integer, Number, Operand, RecordId, Type, Value};

/// The number of cells that get memory together. An array costs only the pages that a run touches.
const PAGE: usize = 64;
const MAX_ADDRESSES: usize = 1 << 28;
/// The maximum number of bytes in cells, slots and strings.
const MAX_BYTES: usize = 400 << 20;
/// The length in a declared type that stands for `*` or `:`.
pub(super) const UNKNOWN_LENGTH: u32 = u32::MAX;

#[derive(Clone, Debug)]
pub(super) struct Cell {
    pub(super) value: Value,
    /// Whether a statement has assigned the cell. Otherwise it holds an input or an initial value.
    pub(super) is_written: bool,
}

/// The addresses of one input variable.
#[derive(Debug)]
pub(super) struct Region {
    pub(super) view: Rc<View>,
    pub(super) length: usize,
    pub(super) source: Source,
    pub(super) is_written: bool,
    /// Whether the initial values in the declarations apply, in place of invented ones.
    pub(super) is_initialised: bool,
    /// The variable, if the program's set-up may define its elements.
    pub(super) shared: Option<Shared>,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Dimension {
    pub(super) lower: Integer,
    pub(super) upper: Integer,
    pub(super) stride: i64,
}

impl Dimension {
    pub(super) fn length(&self) -> i64 {
        self.upper.value.saturating_sub(self.lower.value).saturating_add(1).max(0)
    }
}

#[derive(Clone, Debug)]
pub(super) struct View {
    /// The addresses of the positions, unless the positions are addresses themselves.
    pub(super) list: Option<Rc<[usize]>>,
    /// The position of the first element.
    pub(super) offset: i64,
    pub(super) dimensions: Vec<Dimension>,
    pub(super) type_: Type,
    /// For a substring, its offset and the length of the whole string.
    pub(super) substring: Option<(u32, u32)>,
    /// For an element of a contiguous array, that array. Sequence association passes the rest of it.
    pub(super) parent: Option<Rc<View>>,
    /// For an array of assumed size, the number of its elements.
    pub(super) assumed_size: Option<Integer>,
}

impl View {
    /// Creates a view of consecutive positions.
    pub(super) fn contiguous(offset: i64, type_: Type, bounds: &[(Integer, Integer)]) -> View {
        let (mut dimensions, mut stride) = (Vec::new(), 1);
        for &(lower, upper) in bounds {
            let dimension = Dimension { lower, upper, stride };
            stride = stride.saturating_mul(dimension.length());
            dimensions.push(dimension);
        }
        View { list: None, offset, dimensions, type_, substring: None, parent: None, assumed_size: None }
    }

    /// Creates a view of any addresses, with lower bounds of 1.
    pub(super) fn listed(addresses: Vec<usize>, type_: Type, shape: &[Integer]) -> View {
        View { list: Some(addresses.into()), ..View::contiguous(0, type_, &bounds_from_one(shape)) }
    }

    pub(super) fn length(&self) -> usize {
        let length = self.dimensions.iter().fold(1_i64, |length, dimension| length.saturating_mul(dimension.length()));
        self.assumed_size.map_or(length, |size| size.value.max(0)) as usize
    }

    pub(super) fn bounds(&self) -> Vec<(Integer, Integer)> {
        self.dimensions.iter().map(|dimension| (dimension.lower, dimension.upper)).collect()
    }

    pub(super) fn is_contiguous(&self) -> bool {
        let mut stride = 1_i64;
        self.dimensions.iter().all(|dimension| {
            let is_dense = dimension.stride == stride || dimension.length() <= 1;
            stride = stride.saturating_mul(dimension.length());
            is_dense
        })
    }

    /// Returns the address of the element with this index in array element order. Address 0 belongs to no variable, and
    /// takes the accesses of a run that has already violated a bound.
    pub(super) fn address(&self, mut index: usize) -> usize {
        let mut position = self.offset;
        for dimension in &self.dimensions {
            let length = dimension.length().max(1) as usize;
            position = position.saturating_add(((index % length) as i64).saturating_mul(dimension.stride));
            index /= length;
        }
        let position = usize::try_from(position).ok().filter(|&position| position < MAX_ADDRESSES);
        position
            .and_then(|position| self.list.as_ref().map_or(Some(position), |list| list.get(position).copied()))
            .unwrap_or(0)
    }

    pub(super) fn subscripts(&self, mut index: usize) -> SmallVec<[i64; 4]> {
        let subscript = |dimension: &Dimension| {
            let length = dimension.length().max(1) as usize;
            let subscript = dimension.lower.value + (index % length) as i64;
            index /= length;
            subscript
        };
        self.dimensions.iter().map(subscript).collect()
    }

    pub(super) fn element(&self, index: usize) -> View {
        View { substring: self.substring, ..View::contiguous(self.address(index) as i64, self.type_, &[]) }
    }
}

pub(super) fn bounds_from_one(shape: &[Integer]) -> Vec<(Integer, Integer)> {
    shape.iter().map(|&extent| (Integer::constant(1), extent)).collect()
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Storage {
    Fixed,
    Allocatable,
    Pointer,
}

/// A condition that is either known, or is an input.
#[derive(Clone, Copy, Debug)]
pub(super) struct Status {
    pub(super) holds: bool,
    pub(super) input: Option<InputId>,
    pub(super) trace: Trace,
}

impl Status {
    pub(super) fn known(holds: bool) -> Status {
        Status { holds, input: None, trace: Trace::NONE }
    }
}

#[derive(Clone, Debug)]
pub(super) struct Slot<'p> {
    /// The data. An input has a view even if it is absent or not allocated, so that a run can go on after using it.
    pub(super) view: Option<Rc<View>>,
    /// The target of a dummy procedure or a procedure pointer.
    pub(super) procedure: Option<Box<Callee<'p>>>,
    pub(super) declared_type: Type,
    pub(super) is_polymorphic: bool,
    pub(super) rank: usize,
    pub(super) storage: Storage,
    /// Whether the variable is allocated or associated.
    pub(super) allocation: Status,
    pub(super) presence: Status,
    /// The region that holds the variable's input, and whether the variable was allocated at first.
    pub(super) input: Option<(usize, bool)>,
    /// Whether a statement has allocated, deallocated or associated the variable.
    pub(super) is_reassociated: bool,
}

impl Slot<'_> {
    pub(super) fn empty(declared_type: Type, rank: usize, storage: Storage) -> Self {
        Slot {
            view: None,
            procedure: None,
            declared_type,
            is_polymorphic: false,
            rank,
            storage,
            allocation: Status::known(storage == Storage::Fixed),
            presence: Status::known(true),
            input: None,
            is_reassociated: false,
        }
    }

    pub(super) fn fixed(view: Rc<View>) -> Self {
        let empty = Slot::empty(view.type_, view.dimensions.len(), Storage::Fixed);
        Slot { view: Some(view), ..empty }
    }
}

#[derive(Debug, Default)]
pub(super) struct Memory<'p> {
    pages: Vec<Option<Box<[Option<Cell>]>>>,
    last_address: usize,
    bytes: usize,
    /// The inputs, in the order of their addresses.
    pub(super) regions: Vec<Region>,
    pub(super) slots: IndexVec<SlotId, Slot<'p>>,
    pub(super) records: IndexVec<RecordId, Record<'p>>,
}

impl Memory<'_> {
    pub(super) fn cell(&self, address: usize) -> Option<&Cell> {
        self.pages.get(address / PAGE)?.as_ref()?[address % PAGE].as_ref()
    }

    pub(super) fn cell_mut(&mut self, address: usize) -> &mut Option<Cell> {
        if self.pages.len() <= address / PAGE {
            self.pages.resize(address / PAGE + 1, None);
        }
        let page = self.pages[address / PAGE].get_or_insert_with(|| {
            self.bytes += PAGE * size_of::<Cell>();
            vec![None; PAGE].into()
        });
        &mut page[address % PAGE]
    }

    /// Returns the addresses in a region whose cells have a value.
    pub(super) fn filled_addresses(&self, region: usize) -> Vec<usize> {
        let (start, length) = (self.regions[region].view.offset as usize, self.regions[region].length);
        let pages = (start / PAGE..(start + length).div_ceil(PAGE).min(self.pages.len()))
            .filter(|&page| self.pages[page].is_some());
        let addresses = pages.flat_map(|page| (page * PAGE).max(start)..((page + 1) * PAGE).min(start + length));
        addresses.filter(|&address| self.cell(address).is_some()).collect()
    }

    pub(super) fn region_at(&self, address: usize) -> Option<usize> {
        let index = self.regions.partition_point(|region| region.view.offset as usize <= address).checked_sub(1)?;
        (address < self.regions[index].view.offset as usize + self.regions[index].length).then_some(index)
    }
}

impl<'p> Machine<'p> {
    pub(super) fn reserve(&mut self, bytes: usize) -> Result<()> {
        self.memory.bytes = self.memory.bytes.saturating_add(bytes);
        if self.memory.bytes > MAX_BYTES { Err(self.halt(HaltKind::Budget("memory"))) } else { Ok(()) }
    }

    pub(super) fn add_slot(&mut self, slot: Slot<'p>) -> Result<SlotId> {
        self.reserve(size_of::<Slot<'_>>() + size_of::<View>())?;
        Ok(self.memory.slots.push(slot))
    }

    /// Returns a view of new, undefined cells.
    pub(super) fn new_view(&mut self, type_: Type, bounds: &[(Integer, Integer)]) -> Result<Rc<View>> {
        let view = View::contiguous(self.memory.last_address as i64 + 1, type_, bounds);
        // An empty array has an address too, so that regions stay in order.
        self.memory.last_address = self.memory.last_address.saturating_add(view.length().max(1));
        if self.memory.last_address >= MAX_ADDRESSES {
            return Err(self.halt(HaltKind::Budget("memory")));
        }
        Ok(Rc::new(view))
    }

    /// Returns a view of new cells that hold a value.
    pub(super) fn temporary(&mut self, operand: &Operand) -> Result<Rc<View>> {
        let view = self.new_view(operand.type_(), &bounds_from_one(operand.shape()))?;
        for (index, value) in operand.elements().iter().enumerate() {
            self.initialise(view.address(index), value.clone());
        }
        Ok(view)
    }

    /// Gives a cell a value without counting that as an assignment.
    pub(super) fn initialise(&mut self, address: usize, value: Value) {
        *self.memory.cell_mut(address) = Some(Cell { value, is_written: false });
    }

    pub(super) fn shape(&mut self, view: &View) -> Vec<Integer> {
        view.dimensions.iter().map(|dimension| self.forms.extent(dimension.lower, dimension.upper)).collect()
    }

    pub(super) fn size(&mut self, view: &View) -> Integer {
        let shape = self.shape(view);
        view.assumed_size.unwrap_or_else(|| {
            shape.into_iter().fold(Integer::constant(1), |size, extent| self.forms.product(size, extent))
        })
    }

    /// Returns the whole contents of a cell, and creates them if the cell has none.
    fn load_cell(&mut self, address: usize, type_: Type) -> Result<Value> {
        match self.memory.cell(address) {
            Some(cell) if cell.is_written && !self.defining.is_empty() && self.memory.region_at(address).is_some() => {
                return self.not_modelled("a relation with a variable that has already changed");
            }
            Some(cell) => return Ok(cell.value.clone()),
            None => {}
        }
        let value = match (self.memory.region_at(address), type_) {
            (Some(region), _) => self.invent_element(region, address)?,
            (None, Type::Derived(key)) => Data::Record(self.new_record(key, None)?, key).into(),
            (None, _) => return Ok(Data::Undefined(type_).into()),
        };
        self.initialise(address, value.clone());
        Ok(value)
    }

    /// Returns the element with this index in array element order.
    pub(super) fn load(&mut self, view: &View, index: usize) -> Result<Value> {
        let Value { data, trace } = self.load_cell(view.address(index), view.type_)?;
        let data = match (data, view.type_, view.substring) {
            (Data::Text(text), Type::Character(length), Some((start, _))) => {
                Data::Text(text.get(start as usize..(start + length) as usize).unwrap_or_default().into())
            }
            (Data::Record(record, _), Type::Derived(key), _) => Data::Record(record, key),
            (_, Type::Character(0), _) => Data::Text([].into()),
            (Data::Undefined(_), type_, _) => Data::Undefined(type_),
            (data, ..) => data,
        };
        Ok(Value { data, trace })
    }

    pub(super) fn load_all(&mut self, view: &View) -> Result<Operand> {
        if view.dimensions.is_empty() {
            return self.load(view, 0).map(Operand::Scalar);
        }
        self.spend(view.length())?;
        let elements = (0..view.length()).map(|index| self.load(view, index)).collect::<Result<_>>()?;
        Ok(Operand::shaped(self.shape(view), elements, view.type_))
    }

    /// Assigns to the element with this index in array element order, as the present statement.
    pub(super) fn store(&mut self, view: &View, index: usize, value: Value) -> Result<()> {
        let address = view.address(index);
        if let (Type::Derived(key), Data::Record(source, _)) = (view.type_, &value.data) {
            let Data::Record(target, _) = self.load_cell(address, view.type_)?.data else { return Ok(()) };
            return self.copy_record(key, *source, target);
        }
        let value = self.typed(value, view.type_)?;
        let mut data = self.convert(value.data, view.type_)?;
        if let (Some((start, whole_length)), Data::Text(part)) = (view.substring, &data) {
            let whole = self.load_cell(address, Type::Character(whole_length))?;
            let mut text = if let Data::Text(text) = &whole.data { text.to_vec() } else { Vec::new() };
            text.resize(whole_length as usize, b' ');
            text[start as usize..][..part.len()].copy_from_slice(part);
            self.note_selector(whole.trace);
            data = Data::Text(text.into());
        }
        let fingerprint = data.fingerprint();
        self.add_to_digest(mix(index as u64, fingerprint.exact));
        let step = match data {
            Data::Real(..) | Data::Complex(..) | Data::Undefined(Type::Real(_)) => {
                let is_new = self.memory.cell(address).is_none_or(|cell| cell.value.data.fingerprint() != fingerprint);
                Step::RealStore(self.site(), fingerprint, is_new)
            }
            _ => Step::Statement(self.site()),
        };
        let context = self.context();
        let trace = self.execution.traces.add(step, [value.trace, context]);
        let previous = self.memory.cell_mut(address).replace(Cell { value: Value { data, trace }, is_written: true });
        if !previous.is_some_and(|cell| cell.is_written) {
            self.reserve(0)?;
            if let Some(region) = self.memory.region_at(address) {
                self.memory.regions[region].is_written = true;
            }
        }
        Ok(())
    }

    /// Converts a value as intrinsic assignment does.
    pub(super) fn convert(&mut self, data: Data, type_: Type) -> Result<Data> {
        let zero = Number::from_float(0.0);
        Ok(match (data, type_) {
            (Data::Undefined(_), _) => Data::Undefined(type_),
            (Data::Integer(integer, _), Type::Integer(kind)) => {
                Data::Integer(Integer { value: wrap_to_kind(integer.value.into(), kind) as i64, ..integer }, kind)
            }
            (Data::Integer(integer, _), Type::Real(kind)) => {
                Data::Real(Number::from_integer(integer.value, kind), kind)
            }
            (Data::Integer(integer, _), Type::Complex(kind)) => {
                Data::Complex([Number::from_integer(integer.value, kind), zero], kind)
            }
            (Data::Real(number, _) | Data::Complex([number, _], _), Type::Integer(kind)) => {
                to_integer("int", number.float, kind)
            }
            (Data::Real(number, _) | Data::Complex([number, _], _), Type::Real(kind)) => {
                Data::Real(number.rounded(kind), kind)
            }
            (Data::Real(number, _), Type::Complex(kind)) => Data::Complex([number.rounded(kind), zero], kind),
            (Data::Complex(parts, _), Type::Complex(kind)) => Data::Complex(parts.map(|part| part.rounded(kind)), kind),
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
pub(super) fn to_integer(function: &str, value: f64, kind: u8) -> Data {
    let whole = whole_number(function, value).filter(|whole| whole.is_finite()).map(|whole| whole as i128);
    match whole.filter(|&whole| wrap_to_kind(whole, kind) == whole) {
        Some(whole) => Data::Integer(Integer { value: whole as i64, form: crate::inputs::Form::UNKNOWN }, kind),
        None => Data::Undefined(Type::Integer(kind)),
    }
}
