//! The command-line options that affect settings, before they are combined with the configuration.

use std::path::PathBuf;

use camfort_diagnostics::Format;

use super::arguments::SourceArguments;

/// The command-line options that determine settings. A command omits the options that it does not have.
#[derive(Clone, Debug, Default)]
pub(super) struct Flags {
    pub source: SourceArguments,
    pub baseline: Option<PathBuf>,
    pub isolated: bool,
    pub exclude: Vec<String>,
    pub all: bool,
    pub require: bool,
    pub regions: bool,
    pub schemes: bool,
    pub format: Option<Format>,
    pub error_on_warning: bool,
    pub exit_zero: bool,
    pub select: Vec<String>,
    pub ignore: Vec<String>,
}
