//! The interface that every family of rules implements.

use std::path::Path;

use camfort_diagnostics::{Finding, Rule};
use camfort_project::workspace::FileView;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::context::FileContext;

/// A group of rules that share an analysis, and the first letter of their codes.
pub trait Family: Sync {
    /// Returns the rules of the family. The family is not run on a file in which they are all turned off.
    fn rules(&self) -> &'static [&'static Rule];

    /// Returns whether the family reads a file as it is compiled with OpenMP: with `!$` lines, and with `_OPENMP`
    /// defined.
    fn needs_openmp(&self) -> bool {
        false
    }

    /// Returns the findings in one preprocessor configuration of a file, in any order.
    ///
    /// Each finding has the level of its rule, unless a [reason](camfort_diagnostics::Reason) has lowered it. The
    /// caller applies the user's levels and `allow` comments, and merges and sorts the findings of all families.
    fn check(&self, file: &FileContext<'_>) -> Vec<Finding>;
}

/// A family that needs facts about the whole program. Both steps run before any file is checked.
pub trait ProgramFamily: Family {
    /// The facts about one file. They are cached between runs.
    type Facts: Send + Serialize + DeserializeOwned;

    /// Returns the facts about one preprocessor configuration of a file.
    fn collect(view: &FileView<'_>) -> Self::Facts;

    /// Combines the facts about all files, and keeps the result for [`Family::check`]. A path occurs once for each of
    /// its configurations.
    fn solve(&mut self, files: &[(&Path, &Self::Facts)]);
}
