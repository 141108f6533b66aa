//! The offset 1 is written in 25 ways, and is then raised to 2 in 12 ways, through calls and aliases. Each command must
//! be right about its value, or say that it cannot tell.

use rayon::prelude::*;

use crate::common::{Folder, sample_size};

/// A way to write the offset 1: its name, the statements that prepare it, and its expression.
const WAYS: [(&str, &str, &str); 25] = [
    ("literal", "", "1"),
    ("local constant", "", "local_one"),
    ("module constant", "", "one"),
    ("renamed constant", "", "renamed_one"),
    ("constant expression", "", "(3*one - 1)/2"),
    ("element of a constant", "", "steps(2)"),
    ("enumerator", "", "first"),
    ("macro", "", "UNIT_STEP"),
    ("intrinsic function", "", "max(one, 0)"),
    ("length", "", "len('x')"),
    ("size", "", "size(ghosts)"),
    ("lower bound", "", "lbound(r, 1)"),
    ("local variable", "m = 1", "m"),
    ("initial value", "", "saved"),
    ("DATA", "", "given"),
    ("protected variable", "", "pad"),
    ("set-up routine", "", "halo"),
    ("component", "", "grid%halo"),
    ("COMMON", "", "border"),
    ("dummy argument", "", "passed"),
    ("output argument", "call get_width(m)", "m"),
    ("function", "", "width()"),
    ("statement function", "", "next(0)"),
    ("pointer", "held = 1; p => held", "p"),
    ("associate name", "", "named"),
];

/// A way to add 1 to an index: its name, the index, and the statements.
const CHANGES: [(&str, &str, &str); 12] = [
    ("module procedure", "k", "call raise(k, 1)"),
    ("external procedure", "k", "call raise_outside(k, 1)"),
    ("argument passed on", "k", "call pass_on(k, 1)"),
    ("function", "k", "ignored = raised(k, 1)"),
    ("generic name", "k", "call raise_any(k, 1)"),
    ("binding", "k", "call grid%advance(k, 1)"),
    ("procedure pointer", "k", "chosen => raise; call chosen(k, 1)"),
    ("internal procedure", "k", "call raise_in_host(1)"),
    ("module variable", "shared", "call raise_shared(1)"),
    ("COMMON under another name", "in_common", "call raise_common(1)"),
    ("pointer", "aimed", "alias => aimed; alias = alias + 1"),
    ("EQUIVALENCE", "left", "right = right + 1"),
];

const SETTINGS: &str = "module settings
  implicit none
  integer, parameter :: one = 1, other_one = 1, steps(2) = [5, 1]
  enum, bind(c)
    enumerator :: zeroth, first
  end enum
  integer, protected :: pad = 1
  integer :: halo, shared
  type mesh
    integer :: halo
  contains
    procedure, nopass :: advance => raise
  end type
  type(mesh) :: grid
  interface raise_any
    module procedure raise
  end interface
contains
  subroutine set_up
    integer :: border, in_common
    common /indices/ border, in_common
    halo = 1
    grid%halo = 1
    border = 1
  end subroutine
  subroutine get_width(w)
    integer, intent(out) :: w
    w = 1
  end subroutine
  integer function width()
    width = 1
  end function
  subroutine raise(k, step)
    integer :: k, step
    k = k + step
  end subroutine
  subroutine pass_on(k, step)
    integer :: k, step
    call raise(k, step)
  end subroutine
  integer function raised(k, step)
    integer :: k, step
    k = k + step
    raised = 0
  end function
  subroutine raise_shared(step)
    integer :: step
    shared = shared + step
  end subroutine
end module
subroutine raise_outside(k, step)
  integer :: k, step
  k = k + step
end subroutine
subroutine raise_common(step)
  integer :: step, unused, counter
  common /indices/ unused, counter
  counter = counter + step
end subroutine
";

const KERNEL: &str = "#define UNIT_STEP 1
subroutine fill(q, r, passed)
  use settings, renamed_one => other_one
  implicit none
  real, intent(in) :: q(BOUNDS)
  real, intent(out) :: r(30)
  integer, intent(in) :: passed
  integer, parameter :: local_one = 1
  real :: ghosts(1)
  integer :: j, k, m, next, given, ignored, left, right, border, in_common
  integer :: saved = 1
  integer, target :: held, aimed
  integer, pointer :: p, alias
  procedure(raise), pointer :: chosen
  common /indices/ border, in_common
  equivalence (left, right)
  data given /1/
  next(m) = m + 1
  associate (named => 1)
PREPARATION
    do j = 1, 30
COMMENT
      r(j) = q(INDEX) - q(START)
    end do
  end associate
contains
  subroutine raise_in_host(step)
    integer :: step
    k = k + step
  end subroutine
end subroutine
program main
  use settings
  real :: q(64), r(30)
  q = 1
  call set_up
  call fill(q, r, 1)
  print *, r
end program
";

/// An offset with its true value.
struct Offset {
    name: String,
    preparation: String,
    expression: &'static str,
    value: i64,
}

/// Returns the kernel that subtracts the element at `start` from the one at `index`.
fn kernel(bounds: &str, preparation: &str, [index, start]: [&str; 2]) -> String {
    let text = KERNEL.replace("BOUNDS", bounds).replace("PREPARATION", preparation);
    text.replace("INDEX", index).replace("START", start)
}

impl Offset {
    fn kernel(&self, bounds: &str, start: &str) -> String {
        kernel(bounds, &self.preparation, [&format!("j + {}", self.expression), start])
    }

    /// Returns the faults of all commands. Each is given code that is right for the value 1, and then for 2.
    fn faults(&self) -> Vec<String> {
        let mut faults = Vec::new();
        for assumed in [1, 2] {
            let is_right = assumed == self.value;
            let mut judge = |command: &str, status: i32| {
                if status == i32::from(is_right) || status == 2 {
                    faults.push(format!("{}: {command} has the status {status} if {assumed} is right", self.name));
                }
            };

            let old = kernel("40", "", ["j", "1"]);
            let new = self.kernel(&format!("{}:{}", 1 + assumed, 40 + assumed), &(1 + assumed).to_string());
            judge("guard", compare(&old, &new, &[]));

            let old = kernel("40", &self.preparation, [&format!("j + {assumed}"), "1"]);
            judge("the gate", compare(&old, &self.kernel("40", "1"), &["--same-results"]));

            if let Some(status) = check(&self.kernel("40", ["j", "j + 1"][assumed as usize - 1]), assumed) {
                judge("check", status);
            }
        }

        // `lint` may miss an overrun, but must not invent one.
        let folder = project(&self.kernel(&format!("{}:{}", 1 + self.value, 30 + self.value), "9"), "");
        let linted = folder.run(&["lint", "--select", "A,L,U"]);
        faults.extend((linted.status != 0).then(|| format!("{}: lint finds\n{}", self.name, linted.output)));
        faults
    }
}

fn project(kernel: &str, comment: &str) -> Folder {
    Folder::with(&[("settings.f90", SETTINGS), ("kernel.F90", &kernel.replace("COMMENT", comment))])
}

fn compare(old: &str, new: &str, options: &[&str]) -> i32 {
    let [old, new] = [old, new].map(|kernel| project(kernel, ""));
    let base = old.path("");
    new.run(&[&["guard", "--base", base.to_str().unwrap(), "."], options].concat()).status
}

/// Returns the status of `check` for the claim of an offset and of the one before it, unless it cannot check that.
fn check(kernel: &str, offset: i64) -> Option<i32> {
    let centre = if offset == 1 { "" } else { ", nonpointed" };
    let comment = format!("      != stencil forward(depth={offset}, dim=1{centre}) :: q");
    let checked = project(kernel, &comment).run(&["check"]);
    let cannot_tell = ["S015", "S018"].iter().any(|code| checked.output.contains(code));
    (!cannot_tell).then_some(checked.status)
}

fn assert_consistent(offsets: Vec<Offset>) {
    let faults: Vec<String> = offsets.par_iter().flat_map(Offset::faults).collect();
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

#[test]
fn no_command_is_wrong_about_a_way_to_write_an_offset() {
    let offset = |(name, preparation, expression): (&str, &str, _)| Offset {
        name: name.to_owned(),
        preparation: preparation.to_owned(),
        expression,
        value: 1,
    };
    assert_consistent(WAYS.map(offset).into());
}

#[test]
fn no_command_misses_a_change_through_a_call_or_an_alias() {
    let mut offsets = Vec::new();
    for (way, preparation, expression) in WAYS.into_iter().take(sample_size(1, WAYS.len())) {
        for (change, index, statements) in CHANGES {
            let preparation = format!("{preparation}\n{index} = {expression}\n{statements}");
            offsets.push(Offset { name: format!("{way}, {change}"), preparation, expression: index, value: 2 });
        }
    }
    assert_consistent(offsets);
}
