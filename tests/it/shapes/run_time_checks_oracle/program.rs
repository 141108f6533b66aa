//! A generated program, in one version for analysis and one with probes for execution. Both have the same line numbers.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;

/// The conditions that are tested when a statement is executed.
#[derive(Clone, Default)]
pub struct Watch {
    /// Logical expressions for the rules of the standard that gfortran does not check.
    pub canaries: Vec<String>,
    /// Logical expressions that are true if the sections and arrays are not empty.
    pub operands: Vec<String>,
    /// The condition under which the next line is executed as part of this statement, if it ever is.
    pub next: Option<String>,
}

impl Watch {
    /// Returns a watch with only the conditions that the operands are not empty.
    pub fn operands(operands: Vec<String>) -> Self {
        Watch { operands, ..Watch::default() }
    }

    /// Adds the condition that an array has the shape of an expression.
    pub fn shape(mut self, array: &str, expression: &str) -> Self {
        // SHAPE may be negative if an upper bound is far below its lower bound.
        self.canaries.push(format!("all(max(shape({array}), 0) == max(shape({expression}), 0))"));
        self
    }
}

/// The extra conditions under which a verdict applies. The line counts as reached only if they hold.
#[derive(Clone, Default, Debug)]
pub struct Counting {
    /// A logical expression.
    pub condition: Option<String>,
    /// The lines in called procedures that must be reached too.
    pub lines: BTreeSet<usize>,
}

/// The instrumentation of a line.
enum Probe {
    /// No probe. The text is inserted before the line.
    Plain(String),
    /// A probe that runs when the statement is executed.
    Statement(Watch),
    /// The condition and the action of an IF statement, with a probe that runs when the action is executed.
    If(String, String, Watch),
}

struct Line {
    depth: usize,
    text: String,
    probe: Probe,
    /// The first and last lines of the outermost construct that ends here, if there is one.
    ends: Option<(usize, usize)>,
}

/// The lines of a program.
#[derive(Default)]
pub struct Program {
    lines: Vec<Line>,
    depth: usize,
    /// The first lines of the constructs that are still open.
    open: Vec<usize>,
}

impl Program {
    fn push(&mut self, text: impl Into<String>, probe: Probe) {
        self.lines.push(Line { depth: self.depth, text: text.into(), probe, ends: None });
    }

    /// Adds a line without a probe, such as a declaration.
    pub fn plain(&mut self, text: impl Into<String>) {
        self.push(text, Probe::Plain(String::new()));
    }

    /// Adds a line that is preceded by `before` in the executed version.
    pub fn after(&mut self, before: &str, text: impl Into<String>) {
        self.push(text, Probe::Plain(before.to_owned()));
    }

    /// Adds a statement with a probe.
    pub fn statement(&mut self, text: impl Into<String>, watch: Watch) {
        self.push(text, Probe::Statement(watch));
        self.end_outermost();
    }

    /// Adds an IF statement.
    pub fn guarded(&mut self, condition: &str, action: &str, watch: Watch) {
        self.push(format!("if ({condition}) {action}"), Probe::If(condition.into(), action.into(), watch));
        self.end_outermost();
    }

    /// Adds the first statement of a construct.
    pub fn open(&mut self, text: impl Into<String>, watch: Watch) {
        self.push(text, Probe::Statement(watch));
        self.open.push(self.lines.len());
        self.depth += 1;
    }

    /// Adds an ELSE or CASE line.
    pub fn middle(&mut self, text: impl Into<String>) {
        self.depth -= 1;
        self.plain(text);
        self.depth += 1;
    }

    /// Adds the last statement of a construct.
    pub fn close(&mut self, text: impl Into<String>) {
        self.depth -= 1;
        self.plain(text);
        let first = self.open.pop().unwrap_or(self.lines.len());
        if self.open.is_empty() {
            self.ends(first);
        }
    }

    fn end_outermost(&mut self) {
        if self.open.is_empty() {
            self.ends(self.lines.len());
        }
    }

    fn ends(&mut self, first: usize) {
        let last = self.lines.len();
        if let Some(line) = self.lines.last_mut() {
            line.ends = Some((first, last));
        }
    }

    /// Returns the lines whose statement includes the next line.
    pub fn joined(&self) -> BTreeSet<usize> {
        let is_joined = |line: &Line| matches!(&line.probe, Probe::Statement(watch) if watch.next.is_some());
        (1..).zip(&self.lines).filter(|(_, line)| is_joined(line)).map(|(number, _)| number).collect()
    }

    /// Returns the source for analysis.
    pub fn text(&self) -> String {
        let indented = |line: &Line| format!("{}{}\n", "  ".repeat(line.depth), line.text);
        self.lines.iter().map(indented).collect()
    }

    /// Returns the source for execution.
    pub fn probed(&self, counting: &BTreeMap<usize, Counting>) -> String {
        let no_counting = Counting::default();
        let counting_at = |number: usize| counting.get(&number).unwrap_or(&no_counting);
        let mut out = String::new();
        for (line, number) in self.lines.iter().zip(1..) {
            let probes = |watch: &Watch| probes(watch, number, [counting_at(number), counting_at(number + 1)]);
            let after = counting_at(number).lines.iter().fold(String::new(), |mut after, line| {
                let _ = write!(after, "; call oracle_called({number}, {line})");
                after
            });
            let _ = match &line.probe {
                Probe::Plain(before) => write!(out, "{before}{}", line.text),
                Probe::Statement(watch) => write!(out, "{}; {}{after}", probes(watch), line.text),
                Probe::If(condition, action, watch) => {
                    write!(out, "if ({condition}) then; {}; {action}{after}; end if", probes(watch))
                }
            };
            if let Some((first, last)) = line.ends {
                let _ = write!(out, "; call oracle_done({first}, {last})");
            }
            out.push('\n');
        }
        out
    }
}

/// Returns the probes for a statement. The two `Counting` values are for its line and the next line.
fn probes(watch: &Watch, number: usize, [counting, next_counting]: [&Counting; 2]) -> String {
    let conjunction = |conditions: &mut dyn Iterator<Item = &String>| {
        let parts: Vec<String> = conditions.map(|condition| format!("({condition})")).collect();
        if parts.is_empty() { ".true.".to_owned() } else { parts.join(" .and. ") }
    };
    let counts = conjunction(&mut watch.operands.iter().chain(&counting.condition));
    let call_count = counting.lines.len();
    let mut parts = vec![format!("call oracle_reach({number}, {counts}, {call_count})")];
    if let Some(condition) = &watch.next {
        let counts = conjunction(&mut [condition].into_iter().chain(&watch.operands).chain(&next_counting.condition));
        parts.push(format!("call oracle_reach({}, {counts}, 0)", number + 1));
        parts.push(format!("call oracle_reach({number}, {counts}, {call_count})"));
    }
    parts.extend(watch.canaries.iter().map(|canary| format!("if (.not. ({canary})) call oracle_broken()")));
    parts.join("; ")
}

/// The module that the probes call. However the run ends, it prints the current line, the lines that were reached, and
/// those that were reached in a completed construct.
pub const TRACE: &str = "\
module oracle_trace
  use iso_c_binding
  implicit none
  integer, parameter :: oracle_most = 2000
  integer :: oracle_current = 0, oracle_steps = 0, oracle_depth = 0, oracle_stack(1000)
  integer :: oracle_begun(oracle_most) = 0, oracle_counted(oracle_most) = 0, oracle_waiting(oracle_most) = 0
  logical :: oracle_seen(oracle_most) = .false., oracle_reached(oracle_most) = .false.
  logical :: oracle_finished(oracle_most) = .false.
  interface
    integer(c_int) function oracle_atexit(action) bind(c, name='atexit')
      import
      type(c_funptr), value :: action
    end function
    integer(c_int) function oracle_limit(resource, limits) bind(c, name='setrlimit')
      import
      integer(c_int), value :: resource
      integer(c_long), intent(in) :: limits(2)
    end function
  end interface
contains
  subroutine oracle_reach(line, counts, called)
    integer, intent(in) :: line, called
    logical, intent(in) :: counts
    oracle_current = line
    oracle_steps = oracle_steps + 1
    if (oracle_steps > 1000000) stop 4
    oracle_seen(line) = .true.
    oracle_begun(line) = oracle_steps
    oracle_waiting(line) = merge(called, -1, counts)
    if (counts .and. called == 0) oracle_reached(line) = .true.
    if (counts) oracle_counted(line) = oracle_steps
  end subroutine
  subroutine oracle_called(line, of_procedure)
    integer, intent(in) :: line, of_procedure
    if (oracle_counted(of_procedure) < oracle_begun(line)) return
    oracle_waiting(line) = oracle_waiting(line) - 1
    if (oracle_waiting(line) == 0) oracle_reached(line) = .true.
  end subroutine
  subroutine oracle_enter()
    oracle_depth = oracle_depth + 1
    oracle_stack(oracle_depth) = oracle_current
  end subroutine
  subroutine oracle_leave()
    oracle_current = oracle_stack(oracle_depth)
    oracle_depth = oracle_depth - 1
  end subroutine
  subroutine oracle_done(first, last)
    integer, intent(in) :: first, last
    where (oracle_reached(first:last)) oracle_finished(first:last) = .true.
    oracle_reached(first:last) = .false.
  end subroutine
  subroutine oracle_broken()
    write (0, '(a)') 'canary'
    stop 3
  end subroutine
  subroutine oracle_finish() bind(c)
    integer :: line
    write (0, '(a,i0)') 'current ', oracle_current
    do line = 1, oracle_most
      if (oracle_seen(line)) write (0, '(a,i0)') 'seen ', line
      if (oracle_finished(line)) write (0, '(a,i0)') 'finished ', line
    end do
  end subroutine
end module
";
