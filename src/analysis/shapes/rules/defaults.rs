//! The fields that the A rules share.

use crate::diagnostics::Rule;

/// A rule that `shapes` and `lint` report.
pub(super) const OF_SHAPES: Rule = Rule { commands: &["shapes", "lint"], ..Rule::DEFAULT };
