//! The summary of a procedure for its callers, as plain data.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::formula::{Formula, SourceLocation, Type, VariableRoot};
use crate::syntax::Intent;

/// A procedure, described without spans into trees.
#[derive(Clone, Debug, Default)]
pub struct ProcedureContract {
    /// Its name, lower case.
    pub name: String,
    /// Its dummy arguments.
    pub dummies: Vec<CalleeDummy>,
    /// Its requirements, in the order of the failing statements.
    pub requirements: Vec<Requirement>,
    /// The failure points whose condition could not be computed.
    pub undecided: Vec<Undecided>,
    /// Whether it never returns, whatever the values.
    pub always_fails: bool,
    /// The condition under which it ends the program normally.
    pub ends: Ends,
    /// The variables that it may change other than its arguments.
    pub changes: BTreeSet<VariableRoot>,
    /// Whether it may change anything that is not local.
    pub changes_anything: bool,
    /// The values that it returns in arguments and non-local variables.
    pub values: BTreeMap<Formula, Formula>,
    /// The result of a function.
    pub result: Option<Formula>,
    /// Whether it only checks and reports, as an assertion or an abort routine does.
    pub only_reports: bool,
    /// Whether it represents several candidates. Only the variables that all of them leave unchanged are then known.
    pub is_one_of_several: bool,
}

/// The condition under which a procedure ends the program normally, for example by a STOP without a code.
#[derive(Clone, Debug, Default)]
pub enum Ends {
    /// The procedure never ends the program normally.
    #[default]
    Never,
    /// Unless this is true on entry.
    Unless(Formula),
    /// The condition is unknown.
    Perhaps,
}

impl ProcedureContract {
    /// Combines the contracts of several candidates. The result may change whatever any of them changes.
    pub fn one_of(several: &[Arc<ProcedureContract>]) -> Option<ProcedureContract> {
        let (first, others) = several.split_first()?;
        let mut made = ProcedureContract {
            name: first.name.clone(),
            dummies: first.dummies.clone(),
            changes: first.changes.clone(),
            changes_anything: first.changes_anything,
            is_one_of_several: true,
            ends: if several.iter().all(|one| matches!(one.ends, Ends::Never)) { Ends::Never } else { Ends::Perhaps },
            ..ProcedureContract::default()
        };
        for other in others {
            if other.dummies.len() != made.dummies.len() {
                return None;
            }
            for (dummy, of_other) in made.dummies.iter_mut().zip(&other.dummies) {
                dummy.is_changed |= of_other.is_changed;
            }
            made.changes.extend(other.changes.iter().cloned());
            made.changes_anything |= other.changes_anything;
        }
        Some(made)
    }
}

/// A dummy argument.
#[derive(Clone, Debug)]
pub struct CalleeDummy {
    /// Its name in lower case, or `*` for an alternate return.
    pub name: String,
    /// Its type.
    pub type_: Type,
    /// Its rank.
    pub rank: u8,
    /// INTENT.
    pub intent: Option<Intent>,
    /// OPTIONAL.
    pub is_optional: bool,
    /// Whether the procedure may change it.
    pub is_changed: bool,
    /// Whether its subscripts begin at 1.
    pub begins_at_one: bool,
    /// Whether it is an array whose shape is declared, and need not be the actual argument's.
    pub has_own_shape: bool,
}

/// A failure point whose condition could not be computed.
#[derive(Clone, Debug)]
pub struct Undecided {
    /// The location of the failure.
    pub at: SourceLocation,
    /// The message that the program prints there.
    pub message: Option<String>,
    /// The calls that lead there, the outermost first.
    pub via: Vec<SourceLocation>,
    /// The reason why there is no condition.
    pub reason: GivenUp,
}

/// The reason why a condition could not be computed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum GivenUp {
    /// It exceeded the limit on size or on work.
    TooLarge,
    /// Control jumps into a loop of the procedure.
    JumpIntoLoop,
    /// All its parts became unknown.
    NothingKnown,
    /// It depends on a recursive call.
    CallsItself,
    /// The failing statement is too many calls away.
    TooDeep,
}

impl GivenUp {
    /// Returns the reason as it is printed.
    pub fn text(self) -> &'static str {
        match self {
            GivenUp::TooLarge => "too large",
            GivenUp::JumpIntoLoop => "control jumps into a loop",
            GivenUp::NothingKnown => "the condition is unknown",
            GivenUp::CallsItself => "the procedure calls itself",
            GivenUp::TooDeep => "too many nested calls",
        }
    }
}

/// A condition that must hold on entry to a procedure.
#[derive(Clone, Debug)]
pub struct Requirement {
    /// The condition, over the values on entry.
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
