//! Probes: the operands and statements that a run watches, and the deliberate slips that it can make in them.
//!
//! Two runs that agree say nothing about an operand that had no effect in them. So a run records how each watched
//! operand was evaluated, and can be repeated with a slip in that operand to see whether the slip shows.

use camfort_syntax::Expression;
use rustc_hash::{FxHashMap, FxHashSet};

use crate::execution::Decision;
use crate::program::Site;

/// The identity of an expression. It is valid as long as the program that contains the expression.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ExpressionId(usize);

impl From<&Expression> for ExpressionId {
    /// Spans would not do, because all expressions in the expansion of a macro have the same.
    fn from(expression: &Expression) -> Self {
        ExpressionId(std::ptr::from_ref(expression).addr())
    }
}

/// The ways in which a statement uses an operand.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum OperandRole {
    /// The statement uses the value.
    Value,
    /// A condition or a clause of one. Its two cases are true and false.
    Clause,
    /// An argument of ABS or SIGN. Its two cases are negative (true) and not negative.
    Signed,
    /// A bound or the step of a loop, with the least change that always makes the loop shorter.
    Bound(i64),
    /// An actual argument, a target or a selector, which other statements may change.
    Reference,
}

impl OperandRole {
    /// Returns the cases that must be tested separately. A role without such cases has only `true`.
    pub fn cases(self) -> &'static [bool] {
        if matches!(self, OperandRole::Clause | OperandRole::Signed) { &[true, false] } else { &[true] }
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
#[derive(Debug, Default)]
pub struct Probes {
    /// The operands, for [`Execution::operands`](crate::Execution::operands).
    pub operands: FxHashMap<ExpressionId, Probe>,
    /// The statements, for [`Execution::digests`](crate::Execution::digests).
    pub statements: FxHashSet<Site>,
}

/// A deliberate mistake in one run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Slip {
    /// A statement is not executed, nor is the construct that it opens.
    Omission(Site),
    /// A watched operand has another value, and an argument is replaced by a copy with other values.
    Operand {
        /// The operand.
        id: ExpressionId,
        /// The [case](OperandRole::cases) in which the value changes.
        case: bool,
        /// The change of an integer, and of a real in quarters of its value. With 0, only the exact value of a real
        /// changes, so that all true comparisons keep their outcomes.
        step: i64,
    },
}

/// The evaluations of one watched operand in a run.
#[derive(Clone, Copy, Debug, Default)]
pub struct Evaluation {
    /// The cases that occurred with a value that can be tested. Only a clause has an origin and a boundary.
    pub cases: Decision,
    /// Whether the operand is real or complex.
    pub is_real: bool,
}
