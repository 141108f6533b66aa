//! Random procedures that define and read a few local variables, mostly but not always in a valid order.

use std::fmt::Write;

use crate::common::random::Random;

/// The external procedures. `lint` does not see them.
pub const SUPPORT: &str = "\
subroutine trace(event, line)
  character(*) :: event
  write (0, '(a,1x,i0)') event, line
  flush (0)
end subroutine
subroutine unknown(x, n)
  real :: x(-1:n+2)
  x = 1.0
end subroutine
";

/// The start of each module, with procedures whose summaries `lint` computes.
const PRELUDE: &str = "\
module NAME_module
implicit none
contains
subroutine fill(n, x, first, last)
integer :: n, first, last, i
real :: x(-1:n+2)
do i = first, last
x(i) = 1.0
end do
end subroutine
subroutine fill_shifted(x, count)
real, intent(inout) :: x(:)
integer, intent(in) :: count
x(3:count+2) = 1.0
end subroutine
subroutine add_up(n, x, first, last, total)
integer :: n, first, last, i
real :: x(-1:n+2), total
total = 0.0
do i = first, last
total = total + 0.01*x(i)
end do
end subroutine
subroutine NAME(n, m, p, q)
integer, intent(in) :: n, m
logical, intent(in) :: p, q
real :: s, t, sink, a(-1:n+2), b(-1:n+2), c(-1:n+2, -1:m+2)
real, allocatable :: w(:)
integer :: i, j, k, last
last = n
";

/// A module with one random procedure.
pub struct RandomProgram {
    /// The name of the procedure.
    pub name: String,
    /// The statements of the procedure, each with whether it is traced.
    statements: Vec<(String, bool)>,
    random: Random,
    /// The counters of the enclosing loops.
    counters: Vec<&'static str>,
    /// The variables that an earlier statement has defined at least in part.
    touched: Vec<&'static str>,
    labels: u32,
}

impl RandomProgram {
    pub fn new(seed: u64) -> Self {
        let (name, random) = (format!("case{seed}"), Random(seed.wrapping_mul(0x9e37_79b9_7f4a_7c15)));
        let (statements, counters, defined_variables) = (Vec::new(), Vec::new(), Vec::new());
        let mut program = RandomProgram { name, statements, random, counters, touched: defined_variables, labels: 0 };
        for _ in 0..program.random.between(3, 7) {
            program.statement(0);
        }
        program
    }

    /// Returns the source that `lint` reads.
    pub fn text(&self) -> String {
        self.render(false)
    }

    /// Returns the source that is compiled. It prints the lines of [`Self::text`] as they are executed.
    pub fn traced_text(&self) -> String {
        self.render(true)
    }

    fn render(&self, has_trace: bool) -> String {
        let mut text = PRELUDE.replace("NAME", &self.name);
        for ((statement, is_traced), line) in self.statements.iter().zip(PRELUDE.lines().count() + 1..) {
            if has_trace && *is_traced {
                writeln!(text, "call trace('begin', {line})\n{statement}\ncall trace('end', {line})").unwrap();
            } else {
                writeln!(text, "{statement}").unwrap();
            }
        }
        text + "end subroutine\nend module\n"
    }

    fn control(&mut self, text: impl Into<String>) {
        self.statements.push((text.into(), false));
    }

    fn action(&mut self, text: impl Into<String>) {
        self.statements.push((text.into(), true));
    }

    fn block(&mut self, depth: u32) {
        for _ in 0..self.random.between(1, 2) {
            self.statement(depth + 1);
        }
    }

    fn statement(&mut self, depth: u32) {
        match self.random.below(if depth < 3 { 20 } else { 10 }) {
            0..=5 => self.assignment(),
            6 => self.call(),
            7 => self.allocation(),
            8 => self.section_assignment(),
            9 => self.jump(),
            10..=15 if self.counters.len() < 3 => self.do_loop(depth),
            16 => self.skipped_block(depth),
            17 if depth == 0 => self.repeated_block(depth),
            _ => self.branches(depth),
        }
    }

    /// Returns a bound near the lower or the upper end of a dimension.
    fn bound(&mut self, size: &str, is_upper: bool) -> String {
        let offset = *self.random.pick(&[-1, 0, 0, 0, 1]);
        let size = if size == "n" && self.random.chance(20) { "last" } else { size };
        if is_upper { format!("{size}{offset:+}") } else { (1 + offset).to_string() }
    }

    fn do_loop(&mut self, depth: u32) {
        let counter = *["i", "j", "k"].iter().find(|counter| !self.counters.contains(counter)).unwrap();
        let size = if counter == "j" { "m" } else { "n" };
        let (lower, upper) = (self.bound(size, false), self.bound(size, true));
        let range = match self.random.below(10) {
            0 | 1 => format!("{upper}, {lower}, -1"),
            2 => format!("{lower}, {upper}, 2"),
            3 | 4 if counter == "k" => format!("{lower}, i-1"),
            _ => format!("{lower}, {upper}"),
        };
        self.control(format!("do {counter} = {range}"));
        self.counters.push(counter);
        self.block(depth);
        self.counters.pop();
        self.control("end do");
    }

    fn condition(&mut self) -> String {
        if self.counters.is_empty() || self.random.chance(40) {
            return (*self.random.pick(&["p", ".not. p", "q", "p .and. q", "n > m", "last == n"])).to_owned();
        }
        let counter = *self.random.pick(&self.counters);
        format!("{counter} {}", self.random.pick(&["> 1", "== 1", "< n", "== n", "> 2", "< m", "/= 0"]))
    }

    fn branches(&mut self, depth: u32) {
        let condition = self.condition();
        self.control(format!("if ({condition}) then"));
        self.block(depth);
        if self.random.chance(40) {
            self.control("else");
            self.block(depth);
        }
        self.control("end if");
    }

    fn jump(&mut self) {
        let actions: &[&str] = if self.counters.is_empty() {
            &["return", "last = n - 1"]
        } else {
            &["cycle", "exit", "return", "last = n - 1"]
        };
        let (condition, action) = (self.condition(), self.random.pick(actions));
        self.control(format!("if ({condition}) {action}"));
    }

    fn skipped_block(&mut self, depth: u32) {
        self.labels += 1;
        let (condition, label) = (self.condition(), self.labels);
        self.control(format!("if ({condition}) go to {label}"));
        self.block(depth);
        self.control(format!("{label} continue"));
    }

    /// Adds a block that a backward jump executes up to twice.
    fn repeated_block(&mut self, depth: u32) {
        self.labels += 1;
        let label = self.labels;
        self.control("last = n");
        self.control(format!("{label} continue"));
        self.block(depth);
        self.control("last = last - 1");
        self.control(format!("if (last == n - 1) go to {label}"));
        self.control("last = n");
    }

    /// Returns a subscript for a dimension of some size, if possible with the counter of a loop over that size.
    fn subscript(&mut self, size: &str, is_read: bool) -> String {
        let matching_counters: Vec<&str> =
            self.counters.iter().copied().filter(|&counter| (counter == "j") == (size == "m")).collect();
        if matching_counters.is_empty() || self.random.chance(10) {
            let is_upper = self.random.chance(50);
            return self.bound(size, is_upper);
        }
        let offset = if is_read || self.random.chance(20) { self.random.between(-1, 1) } else { 0 };
        format!("{}{offset:+}", self.random.pick(&matching_counters))
    }

    fn element(&mut self, variable: &str, is_read: bool) -> String {
        match variable {
            "a" | "b" => format!("{variable}({})", self.subscript("n", is_read)),
            "c" => format!("c({}, {})", self.subscript("n", is_read), self.subscript("m", is_read)),
            _ => variable.to_owned(),
        }
    }

    fn assignment(&mut self) {
        let variables = ["s", "t", "a", "a", "b", "c"];
        let value = if self.random.chance(8) || !self.touched.is_empty() && self.random.chance(55) {
            let from_all = self.touched.is_empty() || self.random.chance(10);
            let source = *self.random.pick(if from_all { &variables[..] } else { &self.touched });
            format!("0.5*{} + 1.0", self.element(source, true))
        } else {
            "1.0".to_owned()
        };
        let variable = *self.random.pick(&variables);
        let target = self.element(variable, false);
        self.action(format!("{target} = {value}"));
        self.touched.push(variable);
    }

    fn section_assignment(&mut self) {
        let (lower, upper) = (self.bound("n", false), self.bound("n", true));
        if self.touched.contains(&"a") && self.random.chance(50) {
            self.action(format!("b({lower}:{upper}) = 0.5*a({lower}:{upper})"));
            self.touched.push("b");
        } else {
            self.action(format!("a({lower}:{upper}) = 1.0"));
            self.touched.push("a");
        }
    }

    fn call(&mut self) {
        let (array, lower, upper) = (*self.random.pick(&["a", "b"]), self.bound("n", false), self.bound("n", true));
        let call = match self.random.below(if self.touched.contains(&array) { 8 } else { 4 }) {
            0 => format!("unknown({array}, n)"),
            1 => format!("fill_shifted({array}, {upper})"),
            2 | 3 => format!("fill(n, {array}, {lower}, {upper})"),
            _ => format!("add_up(n, {array}, {lower}, {upper}, sink)"),
        };
        self.action(format!("call {call}"));
        self.touched.push(array);
    }

    fn allocation(&mut self) {
        let statements = [
            "allocate(w(n))",
            "allocate(w(n))",
            "w = [1.0, 2.0]",
            "if (.not. allocated(w)) allocate(w(n))",
            "if (allocated(w)) deallocate(w)",
            "deallocate(w)",
            "w(1) = 1.0",
        ];
        for _ in 0..self.random.between(1, 2) {
            let statement = *self.random.pick(&statements);
            self.action(statement);
        }
    }
}
