//! The state of the preprocessor: its macros, its open conditionals and the macro use that it is reading.

use std::collections::HashSet;
use std::path::Path;

use memchr::memmem;

use super::expand::ArgumentScan;
use super::expression::parse_integer;
use super::kinds::{is_cuda, is_pfunit};
use super::macros::{Macro, MacroTable};
use crate::configuration::{MacroSetting, OPENMP_MACRO};
use crate::options::PrescanOptions;
use crate::span::Span;

/// The state of the preprocessor.
#[derive(Default)]
pub(crate) struct Preprocessor {
    pub macros: MacroTable,
    /// Whether the file is pFUnit input.
    pub(super) is_pfunit: bool,
    /// Whether the file's name enables CUDA Fortran, so that its `!@cuf` lines are statements.
    pub is_cuda: bool,
    /// The conditionals that are open, outermost first.
    pub conditionals: Vec<Conditional>,
    /// The start of the current run of inactive lines.
    pub(super) inactive_from: Option<u32>,
    /// The text of a macro call whose arguments continue on the next line.
    pub(super) pending_use: PendingUse,
    /// The names of the include files that have already been reported.
    pub(super) reported_files: HashSet<String>,
}

impl Preprocessor {
    /// Initialises the state before the first line.
    pub(crate) fn prepare(&mut self, path: &Path, bytes: &[u8], options: &PrescanOptions) {
        self.is_cuda = is_cuda(path);
        self.is_pfunit = is_pfunit(path, bytes);
        for define in &options.defines {
            let text = definition_text(define);
            match Macro::parse(&text) {
                Ok(definition) if options.configuration.keeps_name(&definition.name) => {
                    let value = parse_integer(text[definition.name.len()..].trim_ascii());
                    self.macros.define_example(&definition.name, value.unwrap_or(1));
                }
                Ok(definition) => self.macros.define(definition),
                // No text can use what is not a name.
                Err(_) => {}
            }
        }
        for macro_override in &options.configuration.overrides {
            let name = macro_override.name.as_bytes();
            match macro_override.setting {
                MacroSetting::Undefined => self.macros.undefine(name),
                MacroSetting::Exact(value) => {
                    self.macros.define(Macro::object_like(name, value.to_string().as_bytes()))
                }
                MacroSetting::Example(value) => self.macros.define_example(name, value),
                MacroSetting::Switched(_) | MacroSetting::OtherDefault => {}
            }
        }
        if options.configuration.has_openmp {
            let (name, date) = OPENMP_MACRO;
            self.macros.define(Macro::object_like(name.as_bytes(), date.to_string().as_bytes()));
        }
        let is_location_macro =
            |position: usize| bytes[..position].ends_with(b"__LIN") || bytes[..position].ends_with(b"__FIL");
        if memmem::find_iter(bytes, b"E__").any(is_location_macro) {
            self.macros.enable_location_macros();
        }
    }

    /// Returns whether a file is compiled with OpenMP. A configuration without `_OPENMP` is a serial build.
    pub(crate) fn has_openmp(&self, options: &PrescanOptions) -> bool {
        options.configuration.has_openmp
            || options.dialect.openmp == Some(true) && self.macros.is_defined(OPENMP_MACRO.0.as_bytes())
    }

    /// Returns whether the current lines are inactive.
    pub(super) fn is_skipping(&self) -> bool {
        self.conditionals.last().is_some_and(|conditional| !conditional.is_active)
    }
}

/// Converts the operand of `-D` to the text after `#define`.
pub(super) fn definition_text(define: &str) -> Vec<u8> {
    let (head, value) = define.split_once('=').unwrap_or((define, "1"));
    format!("{} {value}", head.trim()).into_bytes()
}

/// A preprocessor conditional whose `#endif` has not been reached yet.
pub(crate) struct Conditional {
    /// The span of the line that opened the conditional.
    pub(super) span: Span,
    /// Whether the enclosing lines are active.
    pub(super) is_reachable: bool,
    /// Whether one of the conditional's branches has already been active.
    pub(super) has_taken_branch: bool,
    pub(super) is_active: bool,
    /// Whether no `#elif` or `#else` has been seen.
    pub(super) is_first_branch: bool,
    pub(super) has_else: bool,
    /// Whether the lines since the last directive are prose that stops the compiler.
    pub(super) is_in_prose: bool,
}

/// A macro use whose argument list is not closed yet.
#[derive(Default)]
pub(super) struct PendingUse {
    pub text: Vec<u8>,
    pub origins: Vec<u32>,
    /// The progress in scanning the argument list.
    pub argument_scan: ArgumentScan,
    /// The delimiter of the unclosed character constant at the end of the pending text, if there is one.
    pub quote: Option<u8>,
}
