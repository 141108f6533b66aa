//! The command-line options that affect settings, before they are combined with the configuration.

use std::path::PathBuf;

use camfort_diagnostics::Format;
use camfort_project::workspace::FixedLineLength;
use camfort_solve::DecisionProcedure;

use super::arguments::{FormArgument, SourceArguments};

/// The command-line options that determine settings. A command omits the options that it does not have.
#[derive(Clone, Debug, Default)]
pub(super) struct Flags {
    pub form: Option<FormArgument>,
    pub fixed_line_length: Option<FixedLineLength>,
    pub include: Vec<PathBuf>,
    pub define: Vec<String>,
    pub undefine: Vec<String>,
    pub compile_commands: Option<PathBuf>,
    pub baseline: Option<PathBuf>,
    pub primary_only: bool,
    pub isolated: bool,
    pub exclude: Vec<String>,
    pub all: bool,
    pub require: bool,
    pub solver: Option<DecisionProcedure>,
    pub paper: bool,
    pub fixed: bool,
    pub regions: bool,
    pub format: Option<Format>,
    pub error_on_warning: bool,
    pub exit_zero: bool,
    pub select: Vec<String>,
    pub ignore: Vec<String>,
    pub allow_commands: bool,
}

impl SourceArguments {
    /// Returns the options that determine settings.
    pub(super) fn flags(&self) -> Flags {
        Flags {
            form: self.form,
            fixed_line_length: self.fixed_line_length,
            include: self.include.clone(),
            define: self.define.clone(),
            undefine: self.undefine.clone(),
            compile_commands: self.compile_commands.clone(),
            primary_only: self.primary_only,
            paper: self.paper,
            solver: self.solver,
            allow_commands: self.allow_commands,
            ..Flags::default()
        }
    }
}
