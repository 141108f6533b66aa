//! Exit status.

use std::process::ExitCode;

/// The exit status of a run. The numbers are part of the interface.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Exit {
    /// No finding of severity error.
    Clean = 0,
    /// At least one error was found in the code, or a warning with `--error-on-warning`.
    Findings = 1,
    /// The run is incomplete because of bad usage, an unreadable path or an internal error.
    Failure = 2,
    /// `guard` has found no errors, but some warnings need a review.
    Review = 3,
}

impl From<Exit> for ExitCode {
    fn from(exit: Exit) -> Self {
        ExitCode::from(exit as u8)
    }
}
