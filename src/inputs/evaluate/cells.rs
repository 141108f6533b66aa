//! The known values of variables while a data file is being checked.

use camfort_source::limits;

use crate::data::DataPosition;
use crate::expression::{DataVariable, DataVariableId, Value};

/// The maximum number of elements that are stored for an array.
const MAX_ELEMENTS: usize = 1 << 24;

/// The location from which a value was read.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) struct ReadOrigin {
    /// The value's sequence number among all values read.
    pub sequence_number: u64,
    /// The index of the data file.
    pub file: u32,
    /// The value's position in that file.
    pub position: DataPosition,
}

/// The state of a scalar variable or of one array element.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Cell {
    /// The value, if it is known.
    pub value: Option<Value>,
    /// The location from which the value was read, if it came from a data file.
    pub origin: Option<ReadOrigin>,
    /// Whether the value violated a condition. The intended value is then unknown.
    pub violated_condition: bool,
}

/// The state of all variables.
#[derive(Clone, Debug)]
pub(crate) struct Store {
    /// The elements of each variable in array element order, up to the last element that was defined. A scalar has one.
    cells: Vec<Vec<Cell>>,
    /// The lower and upper bounds of each variable's dimensions.
    bounds: Vec<Vec<[Option<i64>; 2]>>,
}

impl Store {
    /// Creates a store in which all values are unknown.
    pub(crate) fn new(variables: &[DataVariable]) -> Self {
        let bounds = variables.iter().map(|variable| variable.bounds.clone()).collect();
        Store { cells: vec![Vec::new(); variables.len()], bounds }
    }

    pub(crate) fn bounds(&self, variable: DataVariableId) -> &[[Option<i64>; 2]] {
        self.bounds.get(variable.index()).map_or(&[], Vec::as_slice)
    }

    /// Sets the bounds of an array and makes its elements unknown.
    pub(crate) fn allocate(&mut self, variable: DataVariableId, bounds: Vec<[Option<i64>; 2]>) {
        self.forget(variable);
        if let Some(stored_bounds) =
            self.bounds.get_mut(variable.index()).filter(|stored_bounds| stored_bounds.len() == bounds.len())
        {
            *stored_bounds = bounds;
        }
    }

    /// Returns the scalar or array element of `variable` that holds the value read at `origin`.
    pub(crate) fn find_by_origin(&mut self, variable: DataVariableId, origin: ReadOrigin) -> Option<&mut Cell> {
        self.cells.get_mut(variable.index())?.iter_mut().find(|cell| cell.origin == Some(origin))
    }

    /// Returns an element by its index in array element order, or `None` if it was never defined.
    pub(crate) fn element(&self, variable: DataVariableId, number: usize) -> Option<&Cell> {
        self.cells.get(variable.index())?.get(number)
    }

    /// Returns a scalar or element for modification, or `None` if its index exceeds `MAX_ELEMENTS`.
    pub(crate) fn cell_mut(&mut self, variable: DataVariableId, number: usize) -> Option<&mut Cell> {
        let cells = self.cells.get_mut(variable.index())?;
        if limits::reached!(MAX_ELEMENTS, number >= MAX_ELEMENTS) {
            return None;
        }
        if number >= cells.len() {
            cells.resize_with(number + 1, Cell::default);
        }
        cells.get_mut(number)
    }

    /// Sets a scalar or an element. If the element's index is unknown, the whole variable becomes unknown.
    pub(crate) fn set(&mut self, variable: DataVariableId, number: Option<usize>, value: Cell) {
        let Some(number) = number else { return self.forget(variable) };
        if let Some(cell) = self.cell_mut(variable, number) {
            *cell = value;
        }
    }

    pub(crate) fn forget(&mut self, variable: DataVariableId) {
        if let Some(cells) = self.cells.get_mut(variable.index()) {
            cells.clear();
        }
    }
}

/// Returns an element's index in array element order, if the subscripts are within the bounds.
pub(crate) fn element_index(bounds: &[[Option<i64>; 2]], subscripts: &[i128]) -> Option<usize> {
    if bounds.len() != subscripts.len() {
        return None;
    }
    let (mut number, mut stride) = (0usize, 1usize);
    for (bounds, &subscript) in bounds.iter().zip(subscripts) {
        let lower = i128::from(bounds[0]?);
        let offset = usize::try_from(subscript - lower).ok()?;
        if bounds[1].is_some_and(|upper| subscript > i128::from(upper)) {
            return None;
        }
        number = number.checked_add(offset.checked_mul(stride)?)?;
        // The extent of the last dimension does not count.
        stride = match bounds[1] {
            Some(upper) => stride.checked_mul(usize::try_from(i128::from(upper) - lower + 1).ok()?)?,
            None => 0,
        };
    }
    Some(number)
}
