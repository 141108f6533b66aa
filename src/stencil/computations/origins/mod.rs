//! Origins other than DO variables: index lists, the arguments of point procedures, and boundary rows
//! (docs/reference/semantics.md, section 7).
//!
//! In `d(m,j) = f(m-1,j)`, the subscript `m-1` is both a fixed index and the offset -1 from the assigned row. Both
//! *interpretations* are true. `infer` chooses one by a heuristic, but `check` takes the one that the specification
//! uses. So no verdict depends on the heuristic, and a specification that ignores an origin holds too.

mod choice;
mod classify;
mod frame;

pub(super) use choice::{GridDimensions, Origins, may_have_offset};
pub use frame::{Interpretation, Interpretations, relate_to_origins};

use super::AbsoluteIndex;
use super::coordinate::encode_fixed_index;
use crate::indices::IndexSum;
use crate::spec::shifted_name;

/// The largest offset that suggests a neighbour. `f(100)` is not next to the row 1, and `w(k+192)` is part of a table.
const MAX_DISTANCE: u64 = 8;

/// The role of the variable in a subscript that has no DO variable.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum BaseKind {
    /// A scalar that each iteration sets to an unknown value, as in `i = list(p)`.
    List,
    /// An unchanged dummy argument that is neither a size nor a loop bound.
    Point,
    /// Any other fixed value. It is an origin only on the left side.
    Row,
}

/// A subscript without a DO variable, as a base plus a constant: `m` and -1 for `m-1`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct BasedIndex {
    /// The role of the base.
    pub kind: BaseKind,
    /// The spelling of the base, if it is a variable or a named constant.
    pub name: Option<Box<str>>,
    /// The value of the whole subscript.
    pub form: IndexSum,
    /// The constant that is added to the base.
    pub offset: i64,
}

impl BasedIndex {
    /// Returns the index with the same base and another constant, or `None` on overflow.
    pub fn with_offset(&self, offset: i64) -> Option<Self> {
        let form = self.form.clone().checked_add_constant(offset.checked_sub(self.offset)?)?;
        Some(BasedIndex { kind: self.kind, name: self.name.clone(), form, offset })
    }

    /// Returns the index as Fortran text, unless its base is an expression.
    pub fn text(&self) -> Option<String> {
        match &self.name {
            Some(name) => Some(shifted_name(name, self.offset)),
            None => self.form.as_constant().map(|value| value.to_string()),
        }
    }

    /// Returns the subscript as a fixed index whose name is not considered.
    pub fn absolute(&self) -> AbsoluteIndex {
        AbsoluteIndex { form: self.form.clone(), encoded: Some(encode_fixed_index(&self.form, None)) }
    }

    /// Returns the distance from an index with the same base. The value of a named constant may differ between builds,
    /// so `m` has no distance from `1` even if its value is known.
    fn distance_from(&self, origin: &BasedIndex) -> Option<i64> {
        let distance = self.form.distance_from(&origin.form)?;
        let has_same_base = match (&self.name, &origin.name) {
            _ if self.form.as_constant().is_none() => true,
            (Some(name), Some(origin_name)) => name.eq_ignore_ascii_case(origin_name),
            (None, None) => distance.unsigned_abs() <= MAX_DISTANCE,
            (Some(_), None) | (None, Some(_)) => false,
        };
        has_same_base.then_some(distance)
    }
}
