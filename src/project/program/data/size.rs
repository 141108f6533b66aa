//! Linear sums of integer variables and array extents, such as `nx + 2`, as plain data.

use camfort_math::symbolic::Affine;
use serde::{Deserialize, Serialize};

/// An integer that a [`SizeSum`] refers to.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub enum SizeOperand {
    /// A module variable, identified by its data name, such as `grid::nx`.
    Variable(String),
    /// Another component of the object that the sum describes, identified by its data name.
    Sibling(String),
    /// A variable of one procedure as it is written (`n`, `g%nx`), with a constant subscript if it is a rank-1 array.
    Local(String, Option<i64>),
    /// The extent of an array in one dimension. Dimensions count from 0.
    Extent(Box<SizeOperand>, usize),
}

/// A linear sum of integer variables and array extents, such as `nx + 2`.
pub type SizeSum = Affine<SizeOperand>;

/// Replaces every operand of a sum. Returns `None` if `replace` returns `None`, or on overflow.
pub(super) fn replace_operands(
    sum: &SizeSum,
    replace: &mut dyn FnMut(&SizeOperand) -> Option<SizeSum>,
) -> Option<SizeSum> {
    let mut result = SizeSum::constant(sum.constant_term());
    for (operand, factor) in sum.terms() {
        result = result.checked_add_multiple(&replace(operand)?, factor)?;
    }
    Some(result)
}

/// Returns `upper - lower + 1`, which is the extent of a dimension unless it is negative.
pub(super) fn bounds_distance(lower: &SizeSum, upper: &SizeSum) -> Option<SizeSum> {
    upper.clone().checked_add_multiple(lower, -1)?.checked_add_constant(1)
}

/// Solves `name = value` for `operand`, if `value` is that operand plus a constant.
pub(super) fn solve_for(operand: &SizeOperand, name: SizeOperand, value: &SizeSum) -> Option<SizeSum> {
    (value.single_term()? == (operand, 1)).then_some(())?;
    SizeSum::atom(name).checked_add_constant(value.constant_term().checked_neg()?)
}
