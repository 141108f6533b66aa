//! The oracle for `guard --same-results`: writes one random kernel in two styles, perhaps with a slip in the second,
//! and lets gfortran decide whether the results differ. The kernel also uses a module, and calls procedures that are
//! not inlined.

use std::fmt::Write;

use crate::common::random::Random;
use crate::common::{Folder, compiled_output, sample_size};

const ARRAYS: [&str; 3] = ["a", "b", "c"];

/// An array element at an offset from `(i,j)`.
type Read = (usize, [i64; 2]);

/// One assignment over the grid. Its formula has `#0` to `#2` for its reads.
#[derive(Clone)]
struct Step {
    target: usize,
    formula: String,
    reads: [Read; 3],
    /// The first value of `i`.
    start: i64,
    /// The operator with which the first read is compared with `w`, if the assignment has a condition.
    condition: Option<&'static str>,
}

#[derive(Clone, Copy, PartialEq)]
enum Style {
    Loops,
    Interchanged,
    Reversed,
    Tiled,
    Concurrent,
    Sections,
    Temporary,
    Helper,
    GoTo,
}

const STYLES: [Style; 9] = {
    use Style::*;
    [Loops, Interchanged, Reversed, Tiled, Concurrent, Sections, Temporary, Helper, GoTo]
};

impl Step {
    fn new(target: usize, random: &mut Random) -> Step {
        let formulas = [
            "w*(#0 - #1) + #2",
            "(#0 + #1) + #2/3",
            "#0/max(0.01d0, #1) - #2",
            "min(#0, #1)*abs(#2)",
            "#0 - 0.25d0*(#1 + #2)",
        ];
        let mut read = || ((target + 1 + random.below(2) as usize) % 3, [random.between(-1, 1), random.between(-1, 1)]);
        let reads = [read(), read(), read()];
        Step {
            target,
            formula: (*random.pick(&formulas)).to_owned(),
            reads,
            start: 1,
            condition: random.chance(30).then_some(">"),
        }
    }

    /// Makes a slip, which may happen to change nothing.
    fn slip(&mut self, random: &mut Random) {
        let read = &mut self.reads[random.below(3) as usize];
        match random.below(6) {
            0 => read.1.swap(0, 1),
            1 => read.1[0] = (read.1[0] + 2) % 3 - 1,
            2 => self.start = 2,
            3 if self.condition.is_some() => self.condition = Some(*random.pick(&[">=", "<"])),
            _ => {
                let edits = [
                    (" - ", " + "),
                    ("max(0.01d0, #1)", "#1"),
                    ("0.01d0", "0.001d0"),
                    ("0.25d0", "0.24d0"),
                    ("(#0 + #1) + #2/3", "#0 + (#1 + #2/3)"),
                    ("abs", ""),
                    ("min", "max"),
                ];
                let edits = Vec::from_iter(edits.into_iter().filter(|(from, _)| self.formula.contains(from)));
                let (from, to) = random.pick(&edits);
                self.formula = self.formula.replace(from, to);
            }
        }
    }

    /// Returns the statements, and adds any internal procedure to `helpers`.
    fn text(&self, style: Style, number: usize, helpers: &mut String) -> String {
        let start = self.start;
        let element = |(array, [di, dj]): Read| match style {
            Style::Sections => format!("{}({}:nx{di:+},{}:ny{dj:+})", ARRAYS[array], start + di, 1 + dj),
            _ => format!("{}(i{di:+},j{dj:+})", ARRAYS[array]),
        };
        let reads = self.reads.map(element);
        let fill = |first: &str| self.formula.replace("#0", first).replace("#1", &reads[1]).replace("#2", &reads[2]);
        let (target, condition) =
            (element((self.target, [0, 0])), self.condition.map(|operator| format!("{} {operator} w", reads[0])));
        let guarded = |keyword: &str, action: String| {
            condition.as_ref().map_or(action.clone(), |condition| format!("{keyword} ({condition}) {action}"))
        };
        let statement = guarded("if", format!("{target} = {}", fill(&reads[0])));
        let nest = |outer: &str, inner: &str, body: &str| format!("do {outer}\ndo {inner}\n{body}\nend do\nend do\n");
        let (rows, columns) = (format!("i = {start}, nx"), "j = 1, ny");
        match style {
            Style::Loops => nest(columns, &rows, &statement),
            Style::Interchanged => nest(&rows, columns, &statement),
            Style::Reversed => nest("j = ny, 1, -1", &rows, &statement),
            Style::Tiled => format!(
                "do tile = {start}, nx, 8\n{}end do\n",
                nest(columns, "i = tile, min(tile + 7, nx)", &statement)
            ),
            Style::Concurrent => format!("do concurrent (i = {start}:nx, j = 1:ny)\n{statement}\nend do\n"),
            Style::Sections => guarded("where", format!("{target} = {}\n", fill(&reads[0]))),
            Style::Temporary => nest(
                columns,
                &rows,
                &format!("t = {}\n{}", reads[0], guarded("if", format!("{target} = {}", fill("t")))),
            ),
            Style::Helper => {
                let _ = write!(
                    helpers,
                    "subroutine row{number}(j)\ninteger :: i, j\ndo {rows}\n{statement}\nend do\nend subroutine\n"
                );
                format!("do {columns}\ncall row{number}(j)\nend do\n")
            }
            Style::GoTo => {
                let skip = condition
                    .as_ref()
                    .map_or(String::new(), |condition| format!("if (.not. ({condition})) go to {number}\n"));
                nest(columns, &rows, &format!("{skip}{target} = {}\n{number} continue", fill(&reads[0])))
            }
        }
    }
}

/// The statements that use the module, each in two forms that give the same results.
const ACTIONS: [[&str; 2]; 9] = [
    ["call relax(w, a(1,1), b(2,1))", "call relax(y=b(2,1), weight=w, x=a(1,1))"],
    ["call advance()", "call advance"],
    ["c(1,2) = noise() + w", "t = noise()\nc(1,2) = w + t"],
    ["b(1,1) = b(1,1)*gain", "b(1,1) = gain*b(1,1)"],
    ["a(2,2) = a(2,2) + state", "a(2,2) = a(2,2) + real(state, 8)"],
    ["gain = gain + c(2,1)/8", "t = c(2,1)/8\ngain = t + gain"],
    [
        "if (state > 20) call relax(gain, c(1,1), a(1,1))",
        "if (20 < state) then\ncall relax(gain, c(1,1), a(1,1))\nend if",
    ],
    ["call outside(b(1,2), state)", "call outside(b(1,1+1), state)"],
    ["state = state + 3", "state = 3 + state"],
];

/// A module whose procedures call others, and so are not inlined.
const MODULE: &str = "\
module shared
integer :: state = 7
real(8) :: gain = 0.75d0
contains
subroutine advance()
call bump(75)
end subroutine
subroutine bump(factor)
integer :: factor
state = mod(factor*state + 74, 101)
end subroutine
real(8) function noise()
call advance()
noise = state/101d0
end function
subroutine relax(weight, x, y)
real(8) :: weight, x, y
call bump(3)
x = x + weight*(y - x)*gain
end subroutine
end module
";

/// Drops or repeats one of the actions, or exchanges it with the next.
fn slip_in_actions(actions: &mut Vec<usize>, random: &mut Random) {
    let index = random.below(actions.len() as u64 - 1) as usize;
    match random.below(4) {
        0 => _ = actions.remove(index),
        1 => actions.insert(index, actions[index]),
        _ => actions.swap(index, index + 1),
    }
}

/// Returns a version of the program. The old one has the first form of each action.
fn kernel(steps: &[Step], actions: &[usize], is_old: bool, random: &mut Random) -> String {
    let mut helpers = String::new();
    let mut body = String::from_iter(
        steps.iter().zip(1..).map(|(step, number)| step.text(*random.pick(&STYLES), number, &mut helpers)),
    );
    for &action in actions {
        let _ = writeln!(body, "{}", ACTIONS[action][usize::from(!is_old && random.chance(50))]);
    }
    // Without an edit, the procedure would get no verdict.
    let last = if is_old { "c(0,0) = w*a(0,0)" } else { "c(0,0) = a(0,0)*w" };
    format!(
        "{MODULE}subroutine step(nx, ny, w, a, b, c)\nuse shared\ninteger :: nx, ny, i, j, tile\nreal(8) :: w, t\nreal(8), dimension(0:nx+1,0:ny+1) :: a, b, c\n{body}{last}\ncontains\n{helpers}end subroutine\n"
    )
}

/// A program that prints the results on several grids, for smooth values, ties and small values. It drops the
/// sign of a zero. It also has a procedure whose source `guard` does not see.
const DRIVER: &str = "\
use shared
do mode = 1, 3
  call run(mode, 4, 7)
  call run(mode, 19, 3)
end do
contains
subroutine run(mode, nx, ny)
  real(8) :: u(0:nx+1,0:ny+1,3)
  u = reshape([(sin(1.7d0*k*k), k = 1, size(u))], shape(u))
  if (mode == 2) u = anint(2*u)/2 + 1.5d0
  if (mode == 3) u = u/200
  call step(nx, ny, merge(1d0, 0.003d0, mode == 2), u(:,:,1), u(:,:,2), u(:,:,3))
  print '(4z17)', merge(0d0, u, u == 0), gain, state
end subroutine
end
subroutine outside(x, count)
  real(8) :: x
  integer :: count
  x = x/2 + count
  count = count + 5
end subroutine
";

#[test]
fn verdicts_agree_with_the_compiled_programs() {
    let (mut unchanged, mut cleared, mut changed, mut caught) = (0, 0, 0, 0);
    for seed in 0..sample_size(4, 120) {
        let random = &mut Random(seed);
        // A step that a later one overwrites has no influence, so that an edit to it would rightly not be compared.
        let targets = (random.below(3) as usize..).take(random.between(1, 3) as usize);
        let mut steps = Vec::from_iter(targets.map(|target| Step::new(target % 3, random)));
        let action_count = if seed % 4 < 2 { 0 } else { random.between(2, 4) };
        let mut actions = Vec::from_iter((0..action_count).map(|_| random.below(ACTIONS.len() as u64) as usize));
        let (old, has_slip) = (kernel(&steps, &actions, true, random), seed % 2 == 1);
        if has_slip && actions.is_empty() {
            let index = random.below(steps.len() as u64) as usize;
            steps[index].slip(random);
        } else if has_slip {
            slip_in_actions(&mut actions, random);
        }
        let new = kernel(&steps, &actions, false, random);
        let folder = Folder::with(&[("old/a.f90", &old), ("new/a.f90", &new), ("driver.f90", DRIVER)]);
        let differs = compiled_output(&folder, &["old/a.f90", "driver.f90"])
            != compiled_output(&folder, &["new/a.f90", "driver.f90"]);
        let result = folder.run(&["guard", "--same-results", "--base", "old", "--format", "json", "new"]);
        let document: serde_json::Value = serde_json::from_str(&result.output).unwrap();
        let verdict = document["results"][0]["verdict"].as_str();
        let verdict = verdict.unwrap_or_else(|| panic!("seed {seed}: no verdict\n{old}\n{new}\n{}", result.output));
        let is_reported = matches!(verdict, "differs" | "same-up-to-rounding");
        assert!(
            !(differs && (verdict == "same" || result.status == 0)) && (has_slip || !is_reported),
            "seed {seed}: {verdict}\n{old}\n{new}\n{}",
            result.output
        );
        (unchanged, cleared) = (unchanged + u32::from(!has_slip), cleared + u32::from(!has_slip && verdict == "same"));
        // A callee without source may do nothing, so it is no witness if only one version calls it.
        let is_evident = differs && old.contains("call outside") == new.contains("call outside");
        (changed, caught) = (changed + u32::from(is_evident), caught + u32::from(is_evident && is_reported));
    }
    // The oracle must not pass because nothing is compared.
    let is_enough = 10 * cleared >= 9 * unchanged && 20 * caught >= 19 * changed;
    assert!(
        is_enough,
        "{cleared} of {unchanged} refactorings were cleared, and {caught} of {changed} slips were caught"
    );
}
