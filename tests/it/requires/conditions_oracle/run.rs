//! Compiles programs with gfortran and runs them.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use super::program::Program;
use crate::common::compiled_with_checks;

/// How a run ended.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum End {
    /// Without a failure.
    Normal,
    /// At the failing statement in this line.
    At(usize),
    /// With a run-time error or after five seconds of CPU time.
    Other(String),
}

/// The observations from one run.
#[derive(Debug)]
pub struct Run {
    /// The lines of the calls and procedures that were reached.
    pub reached: BTreeSet<usize>,
    pub end: End,
}

/// External procedures that the programs call, but that the analysis does not see.
const OUTSIDE: &str = "\
subroutine oracle_at(line)
  integer, intent(in) :: line
  write (0, '(a, i0)') 'reached ', line
end subroutine
subroutine oracle_fatal(text)
  character(*), intent(in) :: text
  error stop text
end subroutine
subroutine oracle_report(text, level)
  character(*), intent(in) :: text
  integer, intent(in) :: level
  if (level == 3) error stop text
end subroutine
subroutine xerbla(text, number)
  character(*), intent(in) :: text
  integer, intent(in) :: number
  stop text
end subroutine
subroutine oracle_unknown(number)
  integer, intent(inout) :: number
  number = mod(3 * number + 1, 7)
end subroutine
";

/// The main program, up to the cases that call each entry. Resource 0 is the CPU time.
const MAIN_PROGRAM_START: &str = "\
program oracle
  use iso_c_binding
  interface
    integer(c_int) function setrlimit(resource, limits) bind(c)
      import
      integer(c_int), value :: resource
      integer(c_long), intent(in) :: limits(2)
    end function
  end interface
  character(20) :: text
  integer :: number
  number = setrlimit(0, [5_c_long, 5_c_long])
  call get_command_argument(1, text)
  read (text, *) number
  select case (number)
";

/// Compiles programs together.
pub fn compile(programs: &[Program], directory: &Path) -> Result<PathBuf, String> {
    let mut source = OUTSIDE.to_owned();
    for program in programs {
        let _ = write!(source, "# 1 \"{}\"\n{}", program.file(), program.probed());
    }
    source.push_str(MAIN_PROGRAM_START);
    for (program, number) in programs.iter().zip(1..) {
        let _ = writeln!(source, "  case ({number})\n    call drive_{}()", program.name);
    }
    source.push_str("  end select\n  write (0, '(a)') 'passed'\nend program\n");
    compiled_with_checks(&source, directory)
}

/// Runs the program with the given number, counted from 1.
pub fn run(executable: &Path, number: usize, input: &str) -> Run {
    let mut command = Command::new(executable);
    command.current_dir(executable.parent().unwrap());
    command.arg(number.to_string()).stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::piped());
    let mut child = command.spawn().expect("it can be run");
    // A program may end without reading its input, so a write error is not a failure.
    let _ = child.stdin.take().expect("it has an input").write_all(input.as_bytes());
    let output = child.wait_with_output().expect("it ends");
    let error_output = String::from_utf8_lossy(&output.stderr).into_owned();
    let reached_lines = error_output.lines().filter_map(|line| line.strip_prefix("reached ")?.parse().ok()).collect();
    let last =
        error_output.lines().rfind(|line| !line.starts_with("reached ") && !line.trim().is_empty()).unwrap_or("");
    let stop_code = last.strip_prefix("ERROR STOP ").or_else(|| last.strip_prefix("STOP "));
    let end =
        match (stop_code.map(|stop_code| stop_code.trim_start_matches("at ").trim().parse()), output.status.code()) {
            (Some(Ok(0)), _) => End::Normal,
            (Some(Ok(line)), _) => End::At(line),
            (None, Some(0)) if last == "passed" || last.is_empty() => End::Normal,
            (None, Some(code)) if last.is_empty() => End::At(code as usize),
            _ => End::Other(format!("{:?} {last}", output.status.code())),
        };
    Run { reached: reached_lines, end }
}
