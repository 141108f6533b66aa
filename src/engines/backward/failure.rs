//! The failure points of a unit, and their conditions.

use rustc_hash::FxHashMap;

use super::formula::{Formula, SourceLocation};
use super::procedure::{GivenUp, Requirement, Undecided};
use crate::flow::FlowPosition;

/// A condition that must hold where a statement is executed, else the program fails there.
#[derive(Clone, Debug)]
pub struct Failure {
    /// The statement.
    pub position: FlowPosition,
    /// Whether it belongs to the action of a one-line IF, and not to its condition.
    pub is_in_action: bool,
    /// The condition, over the values at the statement.
    pub condition: Formula,
    /// The location of the failure.
    pub at: SourceLocation,
    /// The message that the program prints there.
    pub message: Option<String>,
    /// The calls that lead there, the outermost first.
    pub via: Vec<SourceLocation>,
    /// Whether it depends on one of several procedures with the same name, so that another may be called instead.
    pub is_one_of_several: bool,
}

impl Failure {
    /// Returns the requirement that this failure imposes through a condition.
    pub fn requirement(&self, condition: Formula) -> Requirement {
        let Failure { at, message, via, is_one_of_several, .. } = self.clone();
        Requirement { condition, at, message, via, is_one_of_several }
    }

    /// Records this failure as undecided, without its condition.
    pub fn undecided(&self, reason: GivenUp) -> Undecided {
        Undecided { at: self.at.clone(), message: self.message.clone(), via: self.via.clone(), reason }
    }
}

/// A statement that may end the program without a failure.
#[derive(Clone, Debug)]
pub struct NormalEnd {
    /// The position of the statement.
    pub position: FlowPosition,
    /// Whether it belongs to the action of a one-line IF, and not to its condition.
    pub is_in_action: bool,
    /// The condition under which the statement does not end the program.
    pub passes: Formula,
    /// For a call, the condition under which it does not return, ignoring failures.
    pub stays: Option<Formula>,
}

/// The failures of a unit, by statement.
#[derive(Clone, Debug, Default)]
pub struct Failures {
    /// All of them, in the order of the statements.
    pub all: Vec<Failure>,
    /// For each statement that certainly fails, whether only its action does.
    pub certain: FxHashMap<FlowPosition, bool>,
    /// The calls whose requirements are incomplete, because some failing statements are too many calls away.
    pub too_deep: Vec<SourceLocation>,
    /// The statements at which the program may end normally, in source order.
    pub ends: Vec<NormalEnd>,
}

impl Failures {
    /// Records a failure.
    pub fn add(&mut self, failure: Failure) {
        if failure.condition.is_logical(false) {
            let is_in_action = self.certain.entry(failure.position).or_insert(failure.is_in_action);
            *is_in_action &= failure.is_in_action;
        }
        self.all.push(failure);
    }
}
