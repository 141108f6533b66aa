//! Generates random programs that read small integers from the file `data`, and stop for some values.
//!
//! Every program terminates, because an uncounted loop reads in each iteration and never moves backward in a file.

use crate::inputs::data_random::Random;

/// The number of procedures in a program. Each may call the earlier ones, and every second one is a function.
const PROCEDURES: usize = 3;
/// The maximum nesting depth of constructs.
const MAX_DEPTH: usize = 3;
/// The number of lines in a data file.
const LINES: usize = 32;

/// Generates the source of a program.
pub fn program(random: &mut Random) -> String {
    let mut generator = Generator { random, procedure: 0, labels: 0, ahead: Vec::new(), loops: Vec::new() };
    let mut text = "module state\ninteger :: m = 1, n = 2, v(2) = 0\ncontains\n".to_owned();
    for number in 0..PROCEDURES {
        let (kind, result) = if is_function(number) { ("function", " result(l)") } else { ("subroutine", "") };
        text += &format!("{kind} next{number}(k){result}\nl = 0\n{}end {kind}\n", generator.block(1));
        generator.procedure += 1;
    }
    text += "end module\nuse state\nl = 0\nopen (10, file='data')\nread (10, *) k\n";
    text += &format!("{}{}\n{}", generator.block(0), generator.call(), generator.block(0));
    // The amount of data that is read at the end depends on all variables.
    text + "do i = 1, mod(k + l + m + n + v(1) + v(2), 4)\nread (10, *) j\nend do\nend\n"
}

/// Generates the lines of a data file.
pub fn data(random: &mut Random) -> Vec<String> {
    let mut value = || if random.below(60) == 0 { "x" } else { random.pick(&["0", "1", "2", "3"]) };
    (0..LINES).map(|_| format!("{} {}\n", value(), value())).collect()
}

fn is_function(procedure: usize) -> bool {
    procedure % 2 == 1
}

struct Generator<'r> {
    random: &'r mut Random,
    /// The index of the procedure being generated. The main program comes last.
    procedure: usize,
    /// The number of labels used so far.
    labels: usize,
    /// The later labels that a jump may target.
    ahead: Vec<usize>,
    /// The labels that name the enclosing DO constructs.
    loops: Vec<usize>,
}

impl Generator<'_> {
    fn block(&mut self, depth: usize) -> String {
        (0..1 + self.random.below(4)).map(|_| self.statement(depth) + "\n").collect()
    }

    fn statement(&mut self, depth: usize) -> String {
        match self.random.below(if depth < MAX_DEPTH { 16 } else { 11 }) {
            0 | 1 => self.read(),
            2..=4 => self.assignment(),
            5 => format!("if ({}) error stop", self.condition()),
            6 if depth == 0 => self.random.pick(&["rewind 10", "backspace 10"]).to_owned(),
            6 => format!("if ({}) {}", self.condition(), self.jump()),
            7 | 8 => format!("if ({}) then\n{}\n{}\nend if", self.condition(), self.statement(MAX_DEPTH), self.jump()),
            9 | 10 => self.call(),
            _ => self.construct(depth + 1),
        }
    }

    fn construct(&mut self, depth: usize) -> String {
        self.labels += 1;
        let (label, condition, variable) = (self.labels, self.condition(), self.variable());
        match self.random.below(11) {
            0 => format!("if ({condition}) then\n{}end if", self.block(depth)),
            1 => format!("if ({condition}) then\n{}else\n{}end if", self.block(depth), self.block(depth)),
            2 => {
                let [first_block, second_block] = [self.block(depth), self.block(depth)];
                format!("select case ({variable})\ncase (:0)\n{first_block}case (2, 3)\n{second_block}end select")
            }
            3 => format!(
                "do j = 1, 2\nif (j == {variable}) then\n{}\ngo to {label}\nend if\nend do\n{}{label} continue",
                self.assignment(),
                self.block(depth)
            ),
            4 | 5 => self.do_construct(label, &format!("i{label} = 1, min({variable}, 3)"), depth),
            6 => self.do_construct(label, &format!("while ({condition})\nread (10, *) {variable}"), depth),
            7 => {
                let read_loop = self.do_construct(label, &format!("\nread (10, *, end={label}) {variable}"), depth);
                format!("{read_loop}\n{label} continue")
            }
            8 => format!("{label} read (10, *) {variable}\n{}if ({condition}) go to {label}", self.block(depth)),
            _ => {
                self.ahead.push(label);
                let skipped_block = self.block(depth);
                self.ahead.pop();
                format!("{skipped_block}{label} continue")
            }
        }
    }

    fn do_construct(&mut self, label: usize, control: &str, depth: usize) -> String {
        self.loops.push(label);
        let body = self.block(depth);
        self.loops.pop();
        format!("loop{label}: do {control}\n{body}end do loop{label}")
    }

    fn assignment(&mut self) -> String {
        format!("{} = {}", self.variable(), self.value())
    }

    fn read(&mut self) -> String {
        let items = self.random.pick(&["k", "l", "m", "n", "k, m", "n, l", "v", "(v(j), j = 1, min(n, 2))"]);
        match (self.random.below(8), self.ahead.last()) {
            (0, _) => {
                let relation = self.random.pick(&["/=", "<", ">"]);
                format!("read (10, *, iostat=ios) {items}\nif (ios {relation} 0) {}", self.jump())
            }
            (1, Some(label)) => format!("read (10, *, {}={label}) {items}", self.random.pick(&["end", "err"])),
            (2, _) => format!("read (10, '(i1, 1x, i1)') {items}"),
            _ => format!("read (10, *) {items}"),
        }
    }

    fn jump(&mut self) -> String {
        let mut jumps = vec![self.random.pick(&["stop", "error stop", "continue", "continue"]).to_owned()];
        jumps.extend((self.procedure < PROCEDURES).then(|| "return".to_owned()));
        jumps.extend(self.ahead.iter().map(|label| format!("go to {label}")));
        jumps.extend(self.loops.iter().flat_map(|label| [format!("exit loop{label}"), format!("cycle loop{label}")]));
        jumps.swap_remove(self.random.below(jumps.len()))
    }

    fn call(&mut self) -> String {
        match self.random.below(self.procedure) {
            _ if self.procedure == 0 => "continue".to_owned(),
            callee if is_function(callee) => format!("l = next{callee}(k)"),
            callee => format!("call next{callee}({})", self.random.pick(&["k", "l"])),
        }
    }

    fn condition(&mut self) -> String {
        let relation = self.random.pick(&["==", "==", "<", ">"]);
        let comparison = format!("{} {relation} {}", self.variable(), self.value());
        match self.random.below(6) {
            0 | 1 => format!("{comparison} .and. {}", self.condition()),
            2 => format!(".not. ({comparison} .or. {})", self.condition()),
            _ => comparison,
        }
    }

    fn value(&mut self) -> String {
        match self.random.below(6) {
            0 => self.variable().to_owned(),
            1 => format!("{} + 1", self.variable()),
            2 => format!("mod({} + {}, 3)", self.variable(), self.variable()),
            _ => self.random.below(4).to_string(),
        }
    }

    fn variable(&mut self) -> &'static str {
        self.random.pick(&["k", "k", "l", "l", "m", "n", "v(1)", "v(2)"])
    }
}
