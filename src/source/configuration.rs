//! Configurations: the ways in which the preprocessor can be run on one file.
//!
//! The *primary* configuration is the one that the user, the build description and the source define. A *further*
//! configuration overrides some macros in order to activate other branches.

use serde::{Deserialize, Serialize};
use std::path::PathBuf;

/// The state to which a preprocessor configuration sets a macro that it overrides.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub enum MacroSetting {
    /// The macro is not defined.
    Undefined,
    /// The macro is defined as a number that a conditional compares it with, like the 4 in `#if ORDER == 4`.
    Exact(i64),
    /// The macro is defined, and has this value in `#if` conditions. It is not expanded in Fortran text, because the
    /// value is arbitrary: choosing 1 to satisfy `#ifdef NX` must not imply that `real a(NX)` has one element.
    Example(i64),
}

/// The override of one macro. It acts like `-D` or `-U`.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct MacroOverride {
    /// The name of the macro.
    pub name: String,
    /// The macro's state at the start of the file.
    pub setting: MacroSetting,
    /// The `#define` and `#undef` lines that the override disables, because they set this macro as a build option in a
    /// header. Each entry is a file and the byte offset of the line.
    pub skipped_options: Vec<(PathBuf, u32)>,
}

/// A configuration of the preprocessor. The default is the primary configuration.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default, Serialize, Deserialize)]
pub struct Configuration {
    /// The differences from the primary configuration, at most one for each macro.
    pub overrides: Vec<MacroOverride>,
    /// Whether lines after the sentinel `!$` are code, and `_OPENMP` is defined.
    pub has_openmp: bool,
    /// The macros that `#define` defines only for conditions, so that Fortran text keeps their names.
    pub unexpanded: Vec<String>,
}

impl Configuration {
    /// Returns whether no macro is overridden.
    pub fn is_primary(&self) -> bool {
        self.overrides.is_empty()
    }

    /// Returns the overrides in words, such as `MASKING and UV_COR are defined and ORDER is 4`.
    pub fn description(&self) -> String {
        let (mut defined_names, mut clauses) = (Vec::new(), Vec::new());
        for MacroOverride { name, setting, .. } in &self.overrides {
            match setting {
                MacroSetting::Example(1) => defined_names.push(name.clone()),
                MacroSetting::Undefined => clauses.push(format!("{name} is not defined")),
                MacroSetting::Exact(value) | MacroSetting::Example(value) => clauses.push(format!("{name} is {value}")),
            }
        }
        if !defined_names.is_empty() {
            let verb = if defined_names.len() == 1 { "is" } else { "are" };
            clauses.insert(0, format!("{} {verb} defined", join_with_and(defined_names)));
        }
        join_with_and(clauses)
    }
}

/// Joins items with commas and a final "and".
pub fn join_with_and(mut phrases: Vec<String>) -> String {
    let last = phrases.pop().unwrap_or_default();
    if phrases.is_empty() { last } else { format!("{} and {last}", phrases.join(", ")) }
}
