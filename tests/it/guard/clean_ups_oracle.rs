//! The oracle for clean-ups under `guard --same-results`: whatever it calls the same must print the same bits when
//! compiled with gfortran.
//!
//! Each random procedure is written twice. The second version has clean-ups that are made without regard to their
//! conditions, so many of them are slips: any operands are exchanged, a temporary has any type, and so on.

use std::fmt::Write;

use crate::common::random::Random;
use crate::common::{Folder, compiled_output, sample_size};

const PROCEDURES: usize = sample_size(16, 100);

/// The variables. `bump` changes `g` and `h`.
const VARIABLES: [&str; 11] = ["x", "y", "s", "t", "u", "m", "n", "g", "h", "a(i)", "a(2)"];

/// Constants, each with another that is or seems equal.
const CONSTANTS: [[&str; 2]; 7] = [
    ["0.5d0", "(1d0/2)"],
    ["0.5", "0.5d0"],
    ["0.1d0", "0.1"],
    ["0.3d0", "(0.1d0 + 0.2d0)"],
    ["2", "2."],
    ["2.", "2.0"],
    ["3", "(7/2)"],
];

const MODULE: &str = "module state
real(8) :: g, h
contains
subroutine bump(v)
real(8) :: v
v = v + h
h = g/3
g = g + 1
end subroutine
end module
";

const DECLARATIONS: &str = "use state
real(8) :: x, y, a(4), t, u, t8
real :: s, t4
integer :: m, n, i, k
t = x/3
u = y/7
i = 1
";

/// The old and the new text of some code.
type Pair = [String; 2];

fn both(write: impl Fn(usize) -> String) -> Pair {
    [0, 1].map(write)
}

struct Generator {
    random: Random,
    /// The internal procedures of the new version.
    helpers: String,
    label_count: usize,
}

impl Generator {
    fn expression(&mut self, depth: usize) -> Pair {
        if depth == 0 {
            let variable = *self.random.pick(&VARIABLES);
            let [old, new] = if self.random.chance(75) { [variable; 2] } else { *self.random.pick(&CONSTANTS) };
            return [old, if self.random.chance(15) { new } else { old }].map(str::to_owned);
        }
        let [a, b, c] = [depth - 1, 0, 0].map(|depth| self.expression(depth));
        let [first, second] = [(); 2].map(|()| *self.random.pick(&["+", "+", "*", "-"]));
        let mut pair = both(|side| format!("({} {first} {}) {second} {}/4", a[side], b[side], c[side]));
        match self.random.below(25) {
            0 | 1 => pair[1] = format!("({} {first} {}) {second} {}/4", b[1], a[1], c[1]),
            2 => pair[1] = format!("{} {first} ({} {second} {}/4)", a[1], b[1], c[1]),
            _ => {}
        }
        both(|side| format!("({})", pair[side]))
    }

    fn block(&mut self, depth: usize) -> Pair {
        let [first, second] = [depth, 0].map(|depth| self.statement(depth));
        let mut pair = both(|side| format!("{}{}", first[side], second[side]));
        match self.random.below(25) {
            0 | 1 => pair[1] = format!("{}{}", second[1], first[1]),
            2 => pair[1] = second[1].clone(),
            _ => {}
        }
        pair
    }

    fn statement(&mut self, depth: usize) -> Pair {
        match self.random.below(if depth == 0 { 5 } else { 13 }) {
            0 => {
                let argument = self.random.pick(&["x", "t", "u", "a(i)"]);
                both(|_| format!("call bump({argument})\n"))
            }
            1..=4 => self.assignment(),
            5..=7 => self.early_operand(depth - 1),
            // Loops are not nested, because all have the same index.
            8 | 9 if depth == 2 => self.do_loop(),
            10 => self.nested_tests(),
            _ => self.branch(depth - 1),
        }
    }

    /// Returns an assignment, which may move into a helper.
    fn assignment(&mut self) -> Pair {
        let target = *self.random.pick(&VARIABLES);
        let value = self.expression(1);
        let mut pair = both(|side| format!("{target} = {}\n", value[side]));
        if self.random.chance(15) && !["s", "m", "n"].contains(&target) {
            let name = format!("helper{}", self.label());
            let attribute = self.random.pick(&["", "", "", ", value"]);
            writeln!(self.helpers, "subroutine {name}(v)\nreal(8){attribute} :: v\nv = {}\nend subroutine", value[1])
                .unwrap();
            pair[1] = format!("call {name}({target})\n");
        }
        pair
    }

    /// Returns a statement and an assignment. In the new version, an operand of the assignment gets a name before both.
    fn early_operand(&mut self, depth: usize) -> Pair {
        let between = self.statement(depth);
        let operand_depth = self.random.below(2) as usize;
        let operand = self.expression(operand_depth);
        let target = self.random.pick(&VARIABLES);
        let new = match *self.random.pick(&["t8", "t8", "t4", "k", "w", "w"]) {
            "w" => format!("associate (w => {})\n{}{target} = w/3\nend associate\n", operand[1], between[1]),
            name => format!("{name} = {}\n{}{target} = {name}/3\n", operand[1], between[1]),
        };
        [format!("{}{target} = {}/3\n", between[0], operand[0]), new]
    }

    /// Returns two nested tests, which the new version combines.
    fn nested_tests(&mut self) -> Pair {
        let [[first, opposite], [second, _]] = [self.condition(), self.condition()];
        let body = self.statement(0);
        let combined = match self.random.below(4) {
            0 => format!("{first} .or. {second}"),
            1 => format!(".not. ({opposite} .or. .not. {second})"),
            _ => format!("{second} .and. {first}"),
        };
        [format!("if ({first}) then\nif ({second}) {}end if\n", body[0]), format!("if ({combined}) {}", body[1])]
    }

    /// Returns a condition, and another that is or seems its opposite.
    fn condition(&mut self) -> Pair {
        let [left, right] = *self.random.pick(&[["m", "n"], ["m + 1", "n"], ["i", "2"], ["x", "y"], ["t", "0"]]);
        let operators = *self.random.pick(&[["<", ">="], ["<=", ">"], ["==", "/="], ["<", ">"], [">", "< 1 +"]]);
        operators.map(|operator| format!("{left} {operator} {right}"))
    }

    fn branch(&mut self, depth: usize) -> Pair {
        let [test, opposite] = self.condition();
        let [yes, no] = [self.block(depth), self.statement(0)];
        let [middle, end] = [self.label(), self.label()];
        let mut pair = both(|side| format!("if ({test}) then\n{}else\n{}end if\n", yes[side], no[side]));
        match self.random.below(4) {
            0 => pair[1] = format!("if ({opposite}) then\n{}else\n{}end if\n", no[1], yes[1]),
            1 => {
                pair[1] = format!(
                    "if ({test}) goto {middle}\n{}goto {end}\n{middle} continue\n{}{end} continue\n",
                    no[1], yes[1]
                )
            }
            _ => {}
        }
        pair
    }

    fn do_loop(&mut self) -> Pair {
        let [test, _] = self.condition();
        let [before, after] = [self.block(1), self.statement(0)];
        let labels @ [last, next] = [self.label(), self.label()];
        let choice = self.random.below(2) as usize;
        let jump = ["cycle", "exit"][if self.random.chance(85) { choice } else { 1 - choice }];
        let target = labels[choice];
        [
            format!(
                "do {last} i = 1, 3\n{}if ({test}) goto {target}\n{}{last} continue\n{next} continue\n",
                before[0], after[0]
            ),
            format!("do i = 1, 3\n{}if ({test}) {jump}\n{}end do\n", before[1], after[1]),
        ]
    }

    fn label(&mut self) -> usize {
        self.label_count += 1;
        self.label_count
    }
}

fn procedure(number: usize, seed: u64) -> Pair {
    let mut generator = Generator { random: Random(seed), helpers: String::new(), label_count: 0 };
    let body = generator.block(2);
    let helpers = ["", &generator.helpers];
    both(|side| {
        format!(
            "subroutine p{number}(x, y, s, m, n, a)\n{DECLARATIONS}{}y = y + t\ncontains\n{}end\n",
            body[side], helpers[side]
        )
    })
}

/// Returns a program that prints one line for each procedure, with the bits of its results for 20 inputs.
fn driver() -> String {
    let mut text = "use state\nreal(8) :: x, y, a(4)\n".to_owned();
    for number in 0..PROCEDURES {
        writeln!(text, "do j = 1, 20\ncall set\ncall p{number}(x, y, s, m, n, a)\ncall show\nend do\nprint *").unwrap();
    }
    text + "contains
subroutine set
x = 3*sin(1d0*j); y = merge(x, cos(2d0*j), j > 17); s = sin(3.*j); m = mod(j, 4); n = mod(j, 5) - 1
a = sin([4d0, 5d0, 6d0, 7d0]*j); g = sin(8d0*j); h = sin(9d0*j)
end subroutine
subroutine show
write (*, '(11z17)', advance='no') x, y, s, m, n, a, g, h
end subroutine
end
"
}

/// Checks one program, and returns the numbers of its procedures that are cleared and that differ.
fn check_program(seed: u64) -> [usize; 2] {
    let pairs = Vec::from_iter((0..PROCEDURES).map(|number| procedure(number, 1000 * seed + number as u64)));
    let [old, new] = both(|side| MODULE.to_owned() + &String::from_iter(pairs.iter().map(|pair| pair[side].as_str())));
    let folder = Folder::with(&[("old/a.f90", &old), ("new/a.f90", &new), ("driver.f90", &driver())]);
    let outputs = ["old/a.f90", "new/a.f90"].map(|file| compiled_output(&folder, &[file, "driver.f90"]));
    let differs = Vec::from_iter(outputs[0].lines().zip(outputs[1].lines()).map(|(old, new)| old != new));
    assert_eq!(differs.len(), PROCEDURES);

    let result = folder.run(&["guard", "--same-results", "--base", "old", "--format", "json", "new"]);
    let document: serde_json::Value = serde_json::from_str(&result.output).unwrap();
    let mut cleared = 0;
    for (number, [old, new]) in pairs.iter().enumerate() {
        let result =
            document["results"].as_array().unwrap().iter().find(|result| result["procedure"] == format!("p{number}"));
        let is_equal = result.is_none_or(|result| result["verdict"] == "same");
        assert!(!(is_equal && differs[number]), "seed {seed}:\n{old}\n{new}");
        cleared += usize::from(is_equal && old != new);
    }
    [cleared, differs.into_iter().filter(|&differs| differs).count()]
}

#[test]
fn cleared_procedures_print_the_same_bits() {
    for seed in 0..sample_size(1, 3) {
        // The oracle must not pass because nothing is cleared, or because nothing differs.
        let counts = check_program(seed);
        assert!(counts.iter().all(|&count| count >= PROCEDURES / 8), "seed {seed}: {counts:?}");
    }
}
