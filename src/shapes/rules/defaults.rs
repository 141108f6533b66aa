//! The default field values for the rules of `shapes` (codes that start with A).

use camfort_diagnostics::{Harm, Rule};

/// The default fields for a rule that the commands `shapes` and `lint` report.
pub(super) const SHAPES_DEFAULTS: Rule = Rule { harm: Harm::Statement, commands: &["shapes", "lint"], ..Rule::DEFAULT };
