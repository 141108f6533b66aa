//! Probes: the operands and statements that a run watches.
//!
//! Two runs that agree say nothing about an operand that had no effect in them. So each evaluation of a watched operand
//! is a node of the [dependence graph](crate::trace), which shows whether the value has reached an output.

use rustc_hash::{FxHashMap, FxHashSet};

use crate::execution::Decision;
pub use crate::program::ExpressionId;
use crate::program::Site;

/// The distance by which a computed subscript is steered, so that the usual spread of reals cannot undo the step.
pub(crate) const INDEX_SPREAD: f64 = 3.0;

/// The ways in which a statement uses an operand.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum OperandRole {
    /// The statement uses the value.
    Value,
    /// A condition or a clause of one. Its two cases are true and false.
    Clause,
    /// An argument of ABS or SIGN. Its two cases are negative (true) and not negative.
    Signed,
    /// An argument of a function such as FLOOR or MODULO, which agrees with INT or MOD unless it is negative. It has
    /// the cases of [`Signed`](OperandRole::Signed), if an input decides them.
    Rounded,
    /// A subscript, which must have two values if reals or a limit decide it.
    Subscript,
    /// A bound or the step of a loop. It has an effect only through the first or the last iteration.
    Bound,
    /// An actual argument, a target or a selector, which other statements may change.
    Reference,
}

impl OperandRole {
    /// Returns the cases that must be tested separately. A role without such cases has only `true`.
    pub fn cases(self) -> &'static [bool] {
        if matches!(self, OperandRole::Clause | OperandRole::Signed | OperandRole::Rounded) {
            &[true, false]
        } else {
            &[true]
        }
    }
}

/// An operand that a run watches.
#[derive(Clone, Copy, Debug)]
pub struct Probe {
    /// The use of the operand in its statement.
    pub role: OperandRole,
    /// Whether the operand is a constant expression. Any other real is not tested where it is zero, because a sum with
    /// zero equals the difference.
    pub is_constant: bool,
}

/// The parts of a program that a run watches.
#[derive(Clone, Debug, Default)]
pub struct Probes {
    /// The operands, for [`Execution::operands`](crate::Execution::operands).
    pub operands: FxHashMap<ExpressionId, Probe>,
    /// The statements, for [`Execution::digests`](crate::Execution::digests).
    pub statements: FxHashSet<Site>,
}

/// The evaluations of one watched operand in a run.
#[derive(Clone, Copy, Debug, Default)]
pub struct Evaluation {
    /// The cases that occurred with a value that can be tested. An operand that can be steered to another case has
    /// an origin, and perhaps a boundary.
    pub cases: Decision,
    /// Whether the operand is real or complex.
    pub is_real: bool,
    /// The least and the greatest value of a subscript.
    pub range: Option<[i64; 2]>,
}
