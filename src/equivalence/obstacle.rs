//! The reasons why a procedure is not compared.

use camfort_diagnostics::{Finding, Location};
use camfort_interpreter::Label;
use camfort_interpreter::program::Site;
use camfort_project::workspace::Side;

use super::cause::Cause;

/// A reason why a procedure is not compared.
#[derive(Clone, Debug)]
pub(crate) struct Obstacle {
    pub(crate) cause: Cause,
    /// A clause.
    pub(crate) reason: String,
    /// The step that would decide the comparison, in the imperative.
    pub(crate) help: Option<String>,
    /// The version and the statement that it concerns.
    pub(crate) place: Option<(Side, Site)>,
    /// The difference that would be an error, if it were credible.
    pub(crate) difference: Option<Box<Finding>>,
    /// The code to mark in the new version, if that is not a statement.
    pub(crate) location: Option<Location>,
    /// The variable or the callee that it concerns, in lower case.
    pub(crate) name: Option<String>,
    /// Whether the budget ran out. That leaves every edit untested, and no missing module explains it.
    pub(crate) is_shortage: bool,
    /// Whether it only says that a statement never ran, and names nothing that was in the way.
    pub(crate) is_unexplained: bool,
}

impl Obstacle {
    /// Creates an obstacle that concerns no single statement.
    pub(crate) fn new(cause: Cause, reason: impl Into<String>) -> Self {
        Obstacle {
            cause,
            reason: reason.into(),
            help: None,
            place: None,
            difference: None,
            location: None,
            name: None,
            is_shortage: false,
            is_unexplained: false,
        }
    }

    /// Creates the objection to a difference in some statements that were run without those before them.
    pub(crate) fn of_invented_state() -> Self {
        let reason = "no run of the whole procedure tested the edit, and the statements around it differ for values \
                      that the earlier statements may never produce";
        Obstacle::new(Cause::UnusualInputs, reason)
    }

    pub(crate) fn at(self, side: Side, site: Site) -> Self {
        Obstacle { place: Some((side, site)), ..self }
    }

    pub(crate) fn about(self, name: &str) -> Self {
        Obstacle { name: Some(name.to_owned()), ..self }
    }

    pub(crate) fn marking(self, location: Option<Location>) -> Self {
        Obstacle { location, ..self }
    }

    pub(crate) fn with_help(self, help: impl Into<String>) -> Self {
        Obstacle { help: Some(help.into()), ..self }
    }
}

/// Returns the objection to a difference that depends on the bounds of an array.
pub(crate) fn guessed_bounds(array: &Label) -> Obstacle {
    let reason = format!(
        "the runs had to guess the bounds of arrays such as '{array}', and the versions differ only for some guesses"
    );
    let help = format!(
        "state the bounds under `[guard] assume` in camfort.toml, as in \"lbound({array}, 1) == 0\" and \
         \"ubound({array}, 1) == nx\""
    );
    Obstacle::new(Cause::GuessedBounds, reason).with_help(help)
}
