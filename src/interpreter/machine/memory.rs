//! The data of a run: cells, views, slots and the objects of derived types.

use std::ops::Range;
use std::rc::Rc;

use camfort_source::limits::Threshold;
use oxc_index::IndexVec;
use rustc_hash::FxHashMap;
use smallvec::SmallVec;

use super::callee::Callee;
use crate::forms::InputId;
use crate::program::{Component, DerivedType};
use crate::trace::Trace;
pub(crate) use crate::value::SlotId;
use crate::value::{Data, Integer, Operand, RecordId, Type, Value};

/// The number of cells that get memory together. An array costs only the pages that a run touches.
const PAGE: usize = 64;
/// The size of the address space. A run that needs more ends as if its budget for memory had run out.
pub(super) const MAX_ADDRESSES: Threshold = 1 << 28;
/// The length in a declared type that stands for `*` or `:`.
pub(crate) const UNKNOWN_LENGTH: u32 = u32::MAX;

#[derive(Clone, Debug)]
pub(crate) struct Cell {
    pub(crate) value: Value,
    /// Whether a statement has assigned the cell. Otherwise it holds an input or an initial value.
    pub(crate) is_written: bool,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Dimension {
    pub(crate) lower: Integer,
    pub(crate) upper: Integer,
    pub(crate) stride: i64,
}

impl Dimension {
    pub(crate) fn length(&self) -> i64 {
        self.upper.value.saturating_sub(self.lower.value).saturating_add(1).max(0)
    }

    /// Returns the number of positions from the lower bound to an index.
    #[inline]
    pub(crate) fn distance(&self, index: i64) -> i64 {
        index.saturating_sub(self.lower.value).saturating_mul(self.stride)
    }
}

#[derive(Clone, Debug)]
pub(crate) struct View {
    /// The addresses of the positions, unless the positions are addresses themselves.
    pub(crate) list: Option<Rc<[usize]>>,
    /// The position of the first element.
    pub(crate) offset: i64,
    pub(crate) dimensions: Vec<Dimension>,
    pub(crate) type_: Type,
    /// For a substring, its offset and the length of the whole string.
    pub(crate) substring: Option<(u32, u32)>,
    /// For an element of a contiguous array, that array. Sequence association passes the rest of it.
    pub(crate) parent: Option<Rc<View>>,
    /// For an array of assumed size, the number of its elements.
    pub(crate) assumed_size: Option<Integer>,
}

impl View {
    /// Creates a view of consecutive positions.
    pub(crate) fn contiguous(offset: i64, type_: Type, bounds: &[(Integer, Integer)]) -> View {
        let mut dimensions = Vec::new();
        let mut stride = 1;
        for &(lower, upper) in bounds {
            let dimension = Dimension { lower, upper, stride };
            stride = stride.saturating_mul(dimension.length());
            dimensions.push(dimension);
        }
        View { list: None, offset, dimensions, type_, substring: None, parent: None, assumed_size: None }
    }

    /// Creates a view of any addresses, with lower bounds of 1.
    pub(crate) fn listed(addresses: Vec<usize>, type_: Type, shape: &[Integer]) -> View {
        View { list: Some(addresses.into()), ..View::contiguous(0, type_, &bounds_from_one(shape)) }
    }

    pub(crate) fn length(&self) -> usize {
        let length = self.dimensions.iter().fold(1_i64, |length, dimension| length.saturating_mul(dimension.length()));
        self.assumed_size.map_or(length, |size| size.value.max(0)) as usize
    }

    pub(crate) fn bounds(&self) -> Vec<(Integer, Integer)> {
        self.dimensions.iter().map(|dimension| (dimension.lower, dimension.upper)).collect()
    }

    pub(crate) fn is_contiguous(&self) -> bool {
        let mut stride = 1_i64;
        self.dimensions.iter().all(|dimension| {
            let is_dense = dimension.stride == stride || dimension.length() <= 1;
            stride = stride.saturating_mul(dimension.length());
            is_dense
        })
    }

    /// Returns the address of the element with this index in array element order. Address 0 belongs to no variable, and
    /// takes the accesses of a run that has already violated a bound.
    #[inline]
    pub(crate) fn address(&self, mut index: usize) -> usize {
        let mut position = self.offset;
        for dimension in &self.dimensions {
            let length = dimension.length().max(1) as usize;
            position = position.saturating_add(((index % length) as i64).saturating_mul(dimension.stride));
            index /= length;
        }
        self.address_at(position)
    }

    /// Returns the smallest range of addresses that holds all elements.
    pub(crate) fn span(&self) -> Range<usize> {
        let first = self.address(0);
        if self.list.is_none() && self.is_contiguous() {
            return first..first + self.length();
        }
        let addresses = (0..self.length()).map(|index| self.address(index));
        addresses.fold(first..first, |span, address| span.start.min(address)..span.end.max(address + 1))
    }

    /// Returns the index in array element order of the element at an address.
    pub(crate) fn index_of(&self, address: usize) -> Option<usize> {
        if self.list.is_none() {
            if !self.may_have_position(address as i64) {
                return None;
            }
            if self.is_contiguous() {
                return address.checked_sub(self.address(0)).filter(|&index| index < self.length());
            }
        }
        (0..self.length()).find(|&index| self.address(index) == address)
    }

    /// Returns false if a position lies before or after all elements.
    fn may_have_position(&self, position: i64) -> bool {
        let reach = |one: &Dimension| one.stride.saturating_abs().saturating_mul(one.length());
        let reach = self.dimensions.iter().map(reach).fold(0, i64::saturating_add);
        self.assumed_size.is_some() || position.abs_diff(self.offset) <= reach as u64
    }

    /// Returns the address of a position.
    #[inline(always)]
    pub(crate) fn address_at(&self, position: i64) -> usize {
        let position = usize::try_from(position).ok().filter(|&position| position < MAX_ADDRESSES);
        position
            .and_then(|position| self.list.as_ref().map_or(Some(position), |list| list.get(position).copied()))
            .unwrap_or(0)
    }

    #[inline(always)]
    pub(crate) fn subscripts(&self, mut index: usize) -> SmallVec<i64, 4> {
        let mut subscripts = SmallVec::new();
        for dimension in &self.dimensions {
            let length = dimension.length().max(1) as usize;
            subscripts.push(dimension.lower.value + (index % length) as i64);
            index /= length;
        }
        subscripts
    }

    /// Returns the part of a cell's value that the view has: a substring, or the parent of an extended object.
    pub(super) fn seen_part(&self, Value { data, trace }: Value) -> Value {
        let data = match (data, self.type_, self.substring) {
            (Data::Text(text), Type::Character(length), Some((start, _))) => {
                Data::Text(text.get(start as usize..(start + length) as usize).unwrap_or_default().into())
            }
            (Data::Record(record, _), Type::Derived(key), _) => Data::Record(record, key),
            (_, Type::Character(0), _) => Data::Text([].into()),
            (Data::Undefined(_), type_, _) => Data::Undefined(type_),
            (data, ..) => data,
        };
        Value { data, trace }
    }

    /// Returns an element or a section that starts at a position.
    pub(crate) fn part(&self, offset: i64, dimensions: Vec<Dimension>) -> View {
        View { list: self.list.clone(), offset, dimensions, parent: None, assumed_size: None, ..*self }
    }

    /// Returns the element at a position. `call f(a(3))` may pass the rest of the array, so it records its array.
    pub(crate) fn element_at(array: Rc<View>, position: i64) -> Rc<View> {
        let element = array.part(position, Vec::new());
        Rc::new(View { parent: array.is_contiguous().then_some(array), ..element })
    }

    pub(crate) fn element(&self, index: usize) -> View {
        View { substring: self.substring, ..View::contiguous(self.address(index) as i64, self.type_, &[]) }
    }
}

/// Returns an address that no cell has, and that stands for the association of a pointer or an allocatable variable.
pub(crate) fn association_address(slot: SlotId) -> usize {
    MAX_ADDRESSES + slot.index()
}

/// Returns whether an address is [that of an association](association_address).
#[inline]
pub(crate) fn is_association(address: usize) -> bool {
    address >= MAX_ADDRESSES
}

pub(crate) fn bounds_from_one(shape: &[Integer]) -> Vec<(Integer, Integer)> {
    shape.iter().map(|&extent| (Integer::constant(1), extent)).collect()
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Storage {
    Fixed,
    Allocatable,
    Pointer,
}

impl Storage {
    pub(crate) fn new(is_allocatable: bool, is_pointer: bool) -> Storage {
        match (is_allocatable, is_pointer) {
            (true, _) => Storage::Allocatable,
            (_, true) => Storage::Pointer,
            _ => Storage::Fixed,
        }
    }
}

/// A condition that is either known, or is an input.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Status {
    pub(crate) holds: bool,
    pub(crate) input: Option<InputId>,
    pub(crate) trace: Trace,
}

impl Status {
    pub(crate) fn known(holds: bool) -> Status {
        Status { holds, input: None, trace: Trace::NONE }
    }

    /// Returns the origin of a status that is not an input.
    pub(crate) fn known_origin(self) -> Trace {
        if self.input.is_none() { self.trace } else { Trace::NONE }
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Slot<'p> {
    /// The data. An input has a view even if it is absent or not allocated, so that a run can go on after using it.
    pub(crate) view: Option<Rc<View>>,
    /// The target of a dummy procedure or a procedure pointer.
    pub(crate) procedure: Option<Box<Callee<'p>>>,
    pub(crate) declared_type: Type,
    pub(crate) is_polymorphic: bool,
    pub(crate) rank: usize,
    pub(crate) storage: Storage,
    /// Whether the variable is allocated or associated.
    pub(crate) allocation: Status,
    pub(crate) presence: Status,
    /// The world's number for the variable's input, and whether the variable was allocated at first.
    pub(crate) input: Option<(usize, bool)>,
    /// Whether a statement has allocated, deallocated or associated the variable.
    pub(crate) is_reassociated: bool,
}

impl Slot<'_> {
    pub(crate) fn empty(declared_type: Type, rank: usize, storage: Storage) -> Self {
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

    /// Returns the data, if the variable is allocated or associated.
    pub(crate) fn allocated_view(&self) -> Option<&Rc<View>> {
        if self.allocation.holds { self.view.as_ref() } else { None }
    }

    /// Returns the data, unless the variable is absent or not allocated.
    #[inline(always)]
    pub(crate) fn usable_view(&self) -> Option<&Rc<View>> {
        if self.presence.holds { self.allocated_view() } else { None }
    }

    /// Returns the world's number for the variable's input, unless a statement has given the variable other cells.
    pub(crate) fn current_input(&self) -> Option<usize> {
        if self.is_reassociated { None } else { self.input.map(|(number, _)| number) }
    }

    /// Returns whether an allocation chooses the type or length, as for `class(t)` and `character(:)`.
    pub(crate) fn has_flexible_type(&self) -> bool {
        self.is_polymorphic || self.declared_type == Type::Character(UNKNOWN_LENGTH)
    }

    /// Returns a procedure pointer that is not associated.
    pub(crate) fn procedure_pointer() -> Self {
        Slot::empty(Type::Unknown, 0, Storage::Pointer)
    }

    pub(crate) fn fixed(view: Rc<View>) -> Self {
        let empty = Slot::empty(view.type_, view.dimensions.len(), Storage::Fixed);
        Slot { view: Some(view), ..empty }
    }
}

/// The meaning of a reference or an actual argument.
#[derive(Clone, Debug)]
pub(crate) enum Referent<'p> {
    /// A whole variable or component, with its allocation status.
    Whole(SlotId),
    /// An element, a section or a substring.
    Part(Rc<View>),
    Value(Operand),
    Procedure(Box<Callee<'p>>),
}

/// A derived type with all its components, the inherited ones first.
#[derive(Debug)]
pub(crate) struct RecordType<'p> {
    /// The type and the types that it extends.
    pub(crate) ancestry: Vec<DerivedType<'p>>,
    pub(crate) components: Vec<Component<'p>>,
    pub(crate) positions: FxHashMap<&'p str, usize>,
    /// Whether the type has or inherits a generic binding for assignment.
    pub(crate) has_bound_assignment: bool,
}

#[derive(Debug)]
pub(crate) struct Record<'p> {
    pub(crate) type_: Rc<RecordType<'p>>,
    /// The components that have been used.
    pub(crate) slots: Vec<Option<SlotId>>,
}

#[derive(Debug, Default)]
pub(crate) struct Memory<'p> {
    pages: Vec<Option<Box<[Option<Cell>; PAGE]>>>,
    pub(crate) last_address: usize,
    pub(super) bytes: usize,

    pub(crate) slots: IndexVec<SlotId, Slot<'p>>,
    pub(crate) records: IndexVec<RecordId, Record<'p>>,
}

impl Memory<'_> {
    /// Adds to the number of bytes in use. The next check of the budget notices them.
    pub(crate) fn count(&mut self, bytes: usize) {
        self.bytes = self.bytes.saturating_add(bytes);
    }

    #[inline(always)]
    pub(crate) fn cell(&self, address: usize) -> Option<&Cell> {
        self.pages.get(address / PAGE)?.as_ref()?[address % PAGE].as_ref()
    }

    #[inline]
    pub(crate) fn cell_mut(&mut self, address: usize) -> &mut Option<Cell> {
        if self.pages.len() <= address / PAGE {
            self.pages.resize(address / PAGE + 1, None);
        }
        let page = self.pages[address / PAGE].get_or_insert_with(|| new_page(&mut self.bytes));
        &mut page[address % PAGE]
    }

    /// Returns the cells of a variable, unless it is absent or not allocated.
    pub(crate) fn cells_of(&self, referent: &Referent<'_>) -> Option<Rc<View>> {
        match referent {
            Referent::Whole(slot) => self.slots[*slot].usable_view(),
            Referent::Part(view) => Some(view),
            Referent::Value(_) | Referent::Procedure(_) => None,
        }
        .cloned()
    }

    /// Returns the addresses in a contiguous view whose cells have a value.
    pub(crate) fn filled_addresses(&self, view: &View) -> Vec<usize> {
        let start = view.offset as usize;
        let length = view.length();
        let pages = (start / PAGE..(start + length).div_ceil(PAGE).min(self.pages.len()))
            .filter(|&page| self.pages[page].is_some());
        let addresses = pages.flat_map(|page| (page * PAGE).max(start)..((page + 1) * PAGE).min(start + length));
        addresses.filter(|&address| self.cell(address).is_some()).collect()
    }
}

#[cold]
fn new_page(bytes: &mut usize) -> Box<[Option<Cell>; PAGE]> {
    *bytes += PAGE * size_of::<Cell>();
    Box::new([const { None }; PAGE])
}
