//! Linear sums of integer variables and array extents, such as `nx + 2`, as plain data.

use camfort_math::symbolic::Affine;
use camfort_semantics::identity::{EntityId, EntityPath};
use serde::{Deserialize, Serialize};

/// An integer that a [`SizeSum`] refers to.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub enum SizeOperand {
    /// A variable of a module or of a main program.
    Variable(EntityId),
    /// Another component of the object that the sum describes.
    Sibling(EntityId),
    /// A variable of one procedure or a part of it (`n`, `g%nx`), with a constant subscript if it is a rank-1 array.
    Local(EntityPath, Option<i64>),
    /// The extent of an array in one dimension. Dimensions count from 0.
    Extent(Box<SizeOperand>, usize),
}

impl SizeOperand {
    /// Returns the variable or the component, if the operand is one that all procedures know.
    pub fn shared_variable(&self) -> Option<&EntityId> {
        if let SizeOperand::Variable(variable) | SizeOperand::Sibling(variable) = self { Some(variable) } else { None }
    }
}

/// The extent of each dimension of an array, where it is known. A negative sum means the extent 0.
pub(in crate::program) type KnownExtents = Vec<Option<SizeSum>>;

/// A linear sum of integer variables and array extents, such as `nx + 2`.
pub type SizeSum = Affine<SizeOperand>;

/// Replaces every operand of a sum. Returns `None` if `replace` returns `None`, or on overflow.
pub(in crate::program) fn replace_operands(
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
pub(in crate::program) fn bounds_distance(lower: &SizeSum, upper: &SizeSum) -> Option<SizeSum> {
    upper.clone().checked_add_multiple(lower, -1)?.checked_add_constant(1)
}

/// Solves `name = value` for `operand`, if `value` is that operand plus a constant.
pub(in crate::program) fn solve_for(operand: &SizeOperand, name: SizeOperand, value: &SizeSum) -> Option<SizeSum> {
    (value.single_term()? == (operand, 1)).then_some(())?;
    SizeSum::atom(name).checked_add_constant(value.constant_term().checked_neg()?)
}
