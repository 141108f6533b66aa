//! Every command must treat one kernel alike in each kind of program unit.

use crate::common::{Folder, Ran};

const ARGUMENTS: &str = "integer, intent(in) :: n\nreal, intent(inout) :: u(50)";

const KERNEL: &str = "\
real :: w(4), v(50), unset
integer :: i, slot
namelist /run/ slot
if (n < 3) error stop 'too few'
open (10, file='run.nml')
read (10, run)
if (slot < 1) error stop 'no slot'
do i = 2, 49
  v(i) = u(i-1) - 2*u(i) + u(i+1)
end do
u(2:49) = v(2:49)
w(slot) = 1.0
w(5) = unset
print *, w";

/// The kernel without its input and its faults, so that it can be run.
const ARITHMETIC: &str = "integer :: i\ndo i = 2, 49\n  u(i) = u(i-1) - 2*u(i) + u(i+1)\nend do";

/// The ways to hold a kernel: a name, and the files. `@` stands for the kernel, and `$` for the declarations of its
/// arguments.
const LAYOUTS: [(&str, &[&str]); 10] = [
    ("main program", &["program step\ninteger, parameter :: n = 9\nreal :: u(50) = 1\n@\nend"]),
    ("external subroutine", &["subroutine step(n, u)\n$\n@\nend", "real :: u(50) = 1\ncall step(9, u)\nend"]),
    ("external function", &["function step(n, u)\n$\n@\nstep = 1\nend", "real :: u(50) = 1\nx = step(9, u)\nend"]),
    ("internal", &["real :: z(50) = 1\ncall step(9, z)\ncontains\nsubroutine step(n, u)\n$\n@\nend subroutine\nend"]),
    ("module subroutine", &["module api\ncontains\nsubroutine step(n, u)\n$\n@\nend subroutine\nend", CALLER]),
    (
        "separate subroutine",
        &[INTERFACE, "submodule (api) body\ncontains\nmodule subroutine step(n, u)\n$\n@\nend subroutine\nend", CALLER],
    ),
    (
        "separate procedure",
        &[INTERFACE, "submodule (api) body\ncontains\nmodule procedure step\n@\nend procedure\nend", CALLER],
    ),
    (
        "nested submodule",
        &[
            INTERFACE,
            "submodule (api) middle\nend",
            "submodule (api:middle) body\ncontains\nmodule procedure step\n@\nend procedure\nend",
            CALLER,
        ],
    ),
    (
        "separate procedure in its module",
        &[
            "module api\ninterface\nmodule subroutine step(n, u)\n$\nend subroutine\nend interface\n\
             contains\nmodule procedure step\n@\nend procedure\nend",
            CALLER,
        ],
    ),
    (
        "separate function",
        &[
            "module api\ninterface\nmodule function step(n, u) result(r)\n$\nreal :: r\nend function\nend interface\nend",
            "submodule (api) body\ncontains\nmodule procedure step\n@\nr = 1\nend procedure\nend",
            "use api\nreal :: u(50) = 1\nx = step(9, u)\nend",
        ],
    ),
];
const INTERFACE: &str = "module api\ninterface\nmodule subroutine step(n, u)\n$\nend subroutine\nend interface\nend";
const CALLER: &str = "use api\nreal :: u(50) = 1\ncall step(9, u)\nend";

fn project(files: &[&str], kernel: &str) -> Folder {
    let folder = Folder::with(&[("run.nml", "&run slot = 0 /\n")]);
    for (index, text) in files.iter().enumerate() {
        let text = text.replace('$', ARGUMENTS).replace('@', kernel) + "\n";
        std::fs::write(folder.path(&format!("{index}.f90")), text).unwrap();
    }
    folder
}

/// Asserts that the output of a run contains each expected text, in each layout.
fn assert_in_layouts(layouts: &[(&str, &[&str])], expected: &[&str], run: impl Fn(&[&str]) -> Ran) {
    for (layout, files) in layouts {
        let Ran { output, notes, .. } = run(files);
        for text in expected {
            assert!(output.contains(text), "{layout}: no '{text}' in\n{output}{notes}");
        }
    }
}

#[test]
fn each_command_analyses_the_kernel() {
    let commands: [(&[&str], &[&str]); 7] = [
        (&["infer", "--diff"], &["!= stencil"]),
        (&["lint"], &["A004", "'unset'"]),
        (&["shapes", "--possible"], &["A004", "slot <= 4"]),
        (&["requires", "--entry", "step"], &["no slot"]),
        (&["requires", "--entry", "step", "--schema"], &["\"slot\"", "slot >= 1"]),
        (&["inputs"], &["&run"]),
        (&["inputs", "--check", "run.nml"], &["I002", "no slot"]),
    ];
    for (command, expected) in commands {
        assert_in_layouts(&LAYOUTS, expected, |files| project(files, KERNEL).run(command));
    }
}

#[test]
fn check_rejects_a_wrong_specification() {
    let kernel = KERNEL.replace("  v(i) =", "  != stencil pointed(dim=1) :: u\n  v(i) =");
    assert_in_layouts(&LAYOUTS, &["S010"], |files| project(files, &kernel).run(&["check"]));
}

#[test]
fn survey_counts_the_kernel() {
    for (layout, files) in LAYOUTS {
        let survey = |kernel: &str| project(files, kernel).run(&["survey", "."]).output;
        assert_ne!(survey(ARITHMETIC), survey(&ARITHMETIC.replace("u(i-1)", "u(i)")), "{layout}");
    }
}

#[test]
fn guard_finds_a_stale_use_and_a_changed_result() {
    assert_in_layouts(&LAYOUTS, &["error[G", "w(slot)"], |files| {
        let (old, new) = (project(files, KERNEL), project(files, &KERNEL.replace("w(4)", "w(0:3)")));
        new.run(&["guard", "--base", old.path("").to_str().unwrap(), "."])
    });
    assert_in_layouts(&LAYOUTS[1..], &["error[G", "3*u(i)"], |files| {
        let (old, new) = (project(files, ARITHMETIC), project(files, &ARITHMETIC.replace("2*", "3*")));
        new.run(&["guard", "--same-results", "--base", old.path("").to_str().unwrap(), "."])
    });
}

#[test]
fn a_call_is_checked_against_the_body() {
    let kernel = "if (n < 10) error stop 'too few'\nu(n) = 0";
    assert_in_layouts(&LAYOUTS[1..], &["R001"], |files| project(files, kernel).run(&["requires"]));
    assert_in_layouts(&LAYOUTS[1..], &["A021"], |files| project(files, "u(n+50) = 0").run(&["shapes"]));
}
