//! Compiles programs with gfortran's run-time checks, and runs them.

use std::collections::BTreeSet;
use std::fmt::Write;
use std::path::{Path, PathBuf};
use std::process::Command;

use super::program::TRACE;
use crate::common::compiled_with_checks;

/// The observations from one run.
#[derive(Debug, Default)]
pub struct Run {
    /// The lines that were executed.
    pub seen: BTreeSet<usize>,
    /// The lines that were executed in a completed construct, while the conditions of their verdicts held.
    pub finished: BTreeSet<usize>,
    /// The line at which the program aborted, and the message.
    pub aborted: Option<(usize, String)>,
}

/// A batch of compiled programs.
pub struct Compiled {
    executable: PathBuf,
}

/// The names of the programs that are compiled together, with their texts.
pub type Texts = [(String, String)];

impl Compiled {
    /// Compiles a batch. The error lists the programs that gfortran rejects.
    pub fn new(texts: &Texts, directory: &Path) -> Result<Self, (BTreeSet<String>, String)> {
        let mut source = TRACE.to_owned();
        for (name, text) in texts {
            let _ = write!(source, "# 1 \"{name}.f90\"\n{text}");
        }
        source.push_str(&main_program(texts));
        compiled_with_checks(&source, directory).map(|executable| Compiled { executable }).map_err(|errors| {
            let refused = texts.iter().filter(|(name, _)| errors.contains(&format!("{name}.f90:")));
            (refused.map(|(name, _)| name.clone()).collect(), errors)
        })
    }

    /// Runs the program with the given number, counted from 1. Returns `None` if the run is inconclusive.
    pub fn run(&self, number: usize, sizes: [i64; 4]) -> Option<Run> {
        let mut command = Command::new(&self.executable);
        command.current_dir(self.executable.parent().unwrap());
        command.arg(number.to_string()).args(sizes.map(|size| size.to_string()));
        let output = command.output().expect("it can be run");
        let error_output = String::from_utf8_lossy(&output.stderr);
        let mut run = Run::default();
        let number_of = |text: &str| text.parse::<usize>().ok();
        let (mut current, mut line, mut error) = (None, None, None);
        for text in error_output.lines() {
            if let Some(text) = text.strip_prefix("seen ") {
                run.seen.extend(number_of(text));
            } else if let Some(text) = text.strip_prefix("finished ") {
                run.finished.extend(number_of(text));
            } else if let Some(text) = text.strip_prefix("current ") {
                current = number_of(text);
            } else if let Some(text) = text.strip_prefix("At line ") {
                line = text.split(' ').next().and_then(number_of);
            } else if let Some(text) = text.strip_prefix("Fortran runtime error: ") {
                error = Some(text.to_owned());
            } else if text == "canary" {
                error = Some(text.to_owned());
            }
        }
        // A run without a trace was killed by a signal, as after five seconds of CPU time. Some functions of
        // gfortran's runtime never return for negative extents.
        let current = current?;
        // Ignore two kinds of message. Two empty arrays conform whatever their bounds are, and allocation status is not
        // a question of shape.
        let ignored_messages = ["instead of -", "is not allocated", "DEALLOCATE unallocated"];
        if error.as_ref().is_some_and(|error| ignored_messages.iter().any(|text| error.contains(text))) {
            return None;
        }
        run.aborted = error.map(|error| (line.unwrap_or(current), error));
        Some(run)
    }
}

/// Returns the main program, which calls the selected entry procedure with the given sizes.
fn main_program(texts: &Texts) -> String {
    let mut out = String::from("program oracle\n  use oracle_trace\n");
    for (name, _) in texts {
        let _ = writeln!(out, "  use {name}_module, only: {name}");
    }
    out.push_str(
        "  implicit none\n  character(20) :: text\n  integer :: arguments(5), number\n  \
         number = oracle_atexit(c_funloc(oracle_finish)) + oracle_limit(0, [5_c_long, 5_c_long])\n  do number = 1, 5\n    \
         call get_command_argument(number, text)\n    read (text, *) arguments(number)\n  end do\n  \
         select case (arguments(1))\n",
    );
    for ((name, _), number) in texts.iter().zip(1..) {
        let _ =
            writeln!(out, "  case ({number})\n    call {name}(arguments(2), arguments(3), arguments(4), arguments(5))");
    }
    out.push_str("  end select\nend program\n");
    out
}
