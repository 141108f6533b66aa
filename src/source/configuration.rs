//! Configurations: the ways in which the preprocessor can be run on one file.
//!
//! The *primary* configuration is the one that the user, the build description and the source define. A *further*
//! configuration overrides some macros in order to activate other branches.

use serde::{Deserialize, Serialize};
use std::path::PathBuf;

use crate::Dialect;

/// The macro that a compiler defines with OpenMP, and the date of OpenMP 5.2.
pub const OPENMP_MACRO: (&str, i64) = ("_OPENMP", 202111);
/// The macro that a compiler defines with OpenACC, and the date of OpenACC 3.3.
pub const OPENACC_MACRO: (&str, i64) = ("_OPENACC", 202211);

/// The start of the name of a macro that stands for a condition of fypp. The condition holds unless it is defined.
/// The name has a second line, which tells equal conditions apart if their variables may have been set in between.
pub(crate) const FYPP_PREFIX: &str = "#:if ";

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
    /// The macro's `#define` in the source gives it this number, as if the user had edited that line.
    Switched(i64),
    /// The macro does not have the default that the source gives it under `#ifndef`, as if the user had passed `-D`.
    /// The first number in that default is replaced by its [`other_setting`]. A default without one is not expanded.
    OtherDefault,
}

/// Returns another number that a user may choose for a size or a kind. It is a valid kind if the given one is.
pub fn other_setting(number: i64) -> i64 {
    match number {
        4 => 8,
        8 => 4,
        _ => number.wrapping_add(1),
    }
}

/// The override of one macro.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct MacroOverride {
    /// The name of the macro.
    pub name: String,
    /// The macro's state.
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
    /// Whether lines after the sentinel `!$` are code, and `_OPENMP` is defined, whatever the file's dialect says.
    pub has_openmp: bool,
    /// The macros that are defined only for conditions, so that Fortran text keeps their names.
    pub unexpanded: Vec<String>,
}

impl Configuration {
    /// Returns whether no macro is overridden.
    pub fn is_primary(&self) -> bool {
        self.overrides.is_empty()
    }

    /// Returns whether a condition of fypp is overridden.
    pub fn has_template_condition(&self) -> bool {
        self.overrides.iter().any(|macro_override| macro_override.name.starts_with(FYPP_PREFIX))
    }

    /// Returns whether a macro is [unexpanded](Configuration::unexpanded).
    pub(crate) fn keeps_name(&self, name: &[u8]) -> bool {
        self.unexpanded.iter().any(|unexpanded| unexpanded.as_bytes() == name)
    }

    /// Returns the value to which a macro is [switched](MacroSetting::Switched).
    pub(crate) fn switch_value(&self, name: &[u8]) -> Option<i64> {
        self.overrides.iter().find_map(|macro_override| match macro_override.setting {
            MacroSetting::Switched(value) if macro_override.name.as_bytes() == name => Some(value),
            _ => None,
        })
    }

    /// Returns the macros that do not have their [defaults](MacroSetting::OtherDefault).
    pub fn replaced_defaults(&self) -> impl Iterator<Item = &str> {
        let replaced = self.overrides.iter().filter(|other| other.setting == MacroSetting::OtherDefault);
        replaced.map(|macro_override| &*macro_override.name)
    }

    /// Returns the configuration with another setting for one macro.
    #[must_use]
    pub fn with_override(mut self, name: &str, setting: MacroSetting) -> Self {
        self.overrides.retain(|other| other.name != name);
        self.overrides.push(MacroOverride { name: name.to_owned(), setting, skipped_options: Vec::new() });
        self
    }

    /// Returns the configuration in which a file of some dialect is compiled with OpenMP, or without it.
    #[must_use]
    pub fn with_openmp(self, has_openmp: bool, dialect: Dialect) -> Self {
        let configuration = Configuration { has_openmp, ..self };
        if !has_openmp && dialect.openmp == Some(true) {
            return configuration.with_override(OPENMP_MACRO.0, MacroSetting::Undefined);
        }
        configuration
    }

    /// Returns the overrides in words, such as `MASKING and UV_COR are defined and ORDER is 4`.
    pub fn description(&self) -> String {
        let (mut defined_names, mut clauses) = (Vec::new(), Vec::new());
        for MacroOverride { name, setting, .. } in &self.overrides {
            match setting {
                _ if let Some(condition) = name.strip_prefix(FYPP_PREFIX).and_then(|rest| rest.lines().next()) => {
                    clauses.push(format!("the condition '{condition}' is false"));
                }
                MacroSetting::Example(1) => defined_names.push(name.clone()),
                MacroSetting::OtherDefault => clauses.push(format!("{name} does not have its default value")),
                MacroSetting::Undefined => clauses.push(format!("{name} is not defined")),
                MacroSetting::Exact(value) | MacroSetting::Example(value) | MacroSetting::Switched(value) => {
                    clauses.push(format!("{name} is {value}"));
                }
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
