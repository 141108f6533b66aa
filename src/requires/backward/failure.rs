//! The failure points of a unit, and their conditions.

use camfort_semantics::flow::FlowPosition;
use rustc_hash::FxHashMap;

use super::procedure::{Requirement, Undecided, UndecidedReason};
use super::term::{SourceLocation, StateTerm};

/// A point where the program may fail, with the condition that must hold there to avoid the failure.
#[derive(Clone, Debug)]
pub(super) struct Failure {
    /// The position of the statement that may fail.
    pub position: FlowPosition,
    /// Whether the failure is in the action of a one-line IF rather than in the IF's condition.
    pub is_in_action: bool,
    /// The condition that avoids the failure, in terms of the values at the statement.
    pub condition: StateTerm,
    pub location: SourceLocation,
    /// The message that the program prints when it fails.
    pub message: Option<String>,
    /// The calls that lead to the failure, outermost first.
    pub call_chain: Vec<SourceLocation>,
    /// Whether the failure is in a callee whose name several procedures of the project share. The program may then call
    /// a different procedure.
    pub has_ambiguous_callee: bool,
}

impl Failure {
    /// Builds the requirement that `condition` holds, with this failure's location and message.
    pub(super) fn requirement(&self, condition: StateTerm) -> Requirement {
        let Failure { location, message, call_chain, has_ambiguous_callee, .. } = self.clone();
        Requirement { condition, location, message, call_chain, has_ambiguous_callee }
    }

    /// Converts this failure to an `Undecided` entry, which has a reason in place of the condition.
    pub(super) fn undecided(&self, reason: UndecidedReason) -> Undecided {
        let Failure { location, message, call_chain, .. } = self.clone();
        Undecided { location, message, call_chain, reason }
    }
}

/// A statement that may end the program without a failure.
#[derive(Clone, Debug)]
pub(super) struct NormalEnd {
    pub position: FlowPosition,
    /// Whether the program ends in the action of a one-line IF rather than in the IF's condition.
    pub is_in_action: bool,
    /// The condition under which the statement does not end the program.
    pub continues_if: StateTerm,
    /// For a call, the condition under which the callee does not return, ignoring failures.
    pub no_return_if: Option<StateTerm>,
}

/// The failures of a unit, by statement.
#[derive(Clone, Debug, Default)]
pub(super) struct Failures {
    /// All failures, in statement order.
    pub all: Vec<Failure>,
    /// The statements that certainly fail. The value is `true` if only the action of a one-line IF fails.
    pub certain: FxHashMap<FlowPosition, bool>,
    /// The calls whose requirements are incomplete, because some failing statements lie deeper in the call chain than
    /// the limit allows.
    pub too_deep_calls: Vec<SourceLocation>,
    /// The statements at which the program may end normally, in source order.
    pub normal_ends: Vec<NormalEnd>,
}

impl Failures {
    pub(super) fn add(&mut self, failure: Failure) {
        if failure.condition.is_logical(false) {
            let is_in_action = self.certain.entry(failure.position).or_insert(failure.is_in_action);
            *is_in_action &= failure.is_in_action;
        }
        self.all.push(failure);
    }
}
