//! Tests `inputs` on programs with the structure of large ones: several files, and much code that reads no input.

use crate::common::{Folder, root};

/// Checks `data` as `run.nml` against the sources at a path, and returns both output streams.
fn checked(source: &str, data: &str, arguments: &[&str]) -> String {
    let folder = Folder::with(&[("main.f90", source), ("run.nml", data)]);
    let outcome = folder.run(&[&["inputs", "--isolated", "--format=concise", "--check=run.nml"], arguments].concat());
    let notes = outcome.notes.split_inclusive('\n').filter(|line| !line.contains("% analysed"));
    outcome.output + &notes.collect::<String>()
}

#[test]
fn groups_and_defaults_come_from_other_files() {
    let model = root().join("tests/fixtures/inputs/model").display().to_string();
    for (data, expected) in [
        ("&run halo = 5 /\n", "no problems found in the data"),
        ("&run halo = 6 /\n", "run.nml:1:13: I002 error"),
        ("&run hallo = 1 /\n", "run.nml:1:6: I005 error"),
    ] {
        let printed = checked("", data, &[&model]);
        assert!(printed.starts_with(expected), "{data}: {printed}");
    }
}

#[test]
fn computing_code_leaves_room_for_reading_code() {
    let work = "call work(x)\n".repeat(200);
    let source = format!(
        "{work}call configure()\n{work}end\nsubroutine work(x)\n{}end\n\
         subroutine configure()\nread *, n\ncall validate(n)\nend\nsubroutine validate(n)\nif (n < 1) stop 1\nend\n",
        "x = x + 1\n".repeat(200)
    );
    let printed = checked(&source, "0\n", &["main.f90"]);
    assert!(printed.starts_with("run.nml:1:1: I002 error"), "{printed}");
}

#[test]
fn unchecked_input_is_reported() {
    let source = "logical, external :: is_root\nif (is_root()) then\nread *, n\nelse\nread *, x\nend if\nend\n";
    let printed = checked(source, "x\n", &["main.f90"]);
    assert!(printed.starts_with("error: 'run.nml' is not checked: it is unknown"), "{printed}");
}

#[test]
fn a_fault_after_a_possible_end_is_not_an_error() {
    let source = "logical, external :: is_enough\nread *, n\nif (is_enough(n)) stop\nread *, m\nend\n";
    let printed = checked(source, "1\n", &["main.f90"]);
    assert!(printed.starts_with("run.nml:2:1: I003 warning"), "{printed}");
}

#[test]
fn crossing_paths_are_not_enumerated() {
    let tests: String =
        (0..60).map(|number| format!("if (x > {number}) then\nx = f(x)\nif (x < 0) go to 9\nend if\n")).collect();
    let printed = checked(&format!("{tests}x = 0\n9 read *, n\nend\n"), "x\n", &["main.f90"]);
    assert!(printed.starts_with("run.nml:1:1: I001 error"), "{printed}");
}

#[test]
fn rounds_that_get_no_further_are_given_up() {
    for round in ["read (5, layout()) n", "read (5, *) n\nrewind 5"] {
        let source = format!("character(9), external :: layout\ndo\n{round}\nend do\nend\n");
        let printed = checked(&source, "1\n2\n", &["main.f90"]);
        assert!(printed.contains("'run.nml' is not checked"), "{printed}");
    }
}

#[test]
fn a_sum_of_reals_is_checked_if_it_is_the_same_in_any_order() {
    let program = "real :: w(3)\nread (*, *) w\nif (sum(w) > 100.0) error stop 'weights'\nend\n";
    for (data, status) in [("50 50 0.5\n", 1), ("50 49.5 0.5\n", 0), ("101 1e10 -1e10\n", 0)] {
        let folder = crate::common::Folder::with(&[("a.f90", program), ("w.txt", data)]);
        assert_eq!(folder.run(&["inputs", "--check", "*=w.txt", "a.f90"]).status, status, "{data}");
    }
}

#[test]
fn a_file_that_several_programs_may_read_is_not_guessed() {
    let model = "character(80) :: name\nread *, name\nopen (7, file=name)\nread (7, *) name\nend\n";
    let tool = "character(80) :: name\ncall getarg(1, name)\nopen (8, file=name)\nread (8, *) n\nend\n";
    let plot = "open (7, file='plot.in')\nread (7, *)\nend\n";
    let sources = [("model.f90", model), ("tool.f90", tool), ("plot.f90", plot)];
    let folder = Folder::with(&[&sources[..], &[("earth.txt", "title\n"), ("plot.in", "title\n")]].concat());
    let check = |arguments: &[&str]| folder.run(&[&["inputs", "--check"], arguments].concat());

    let unclear = check(&["earth.txt"]);
    assert_eq!((unclear.status, unclear.output.as_str()), (2, ""));
    assert!(
        sources.iter().all(|(name, _)| unclear.notes.contains(&format!("{name}' is a candidate"))),
        "{}",
        unclear.notes
    );
    assert!(check(&["7=earth.txt"]).notes.contains("2 programs may read it"));
    assert_eq!(check(&["7=earth.txt", "model.f90"]).status, 0);
    assert_eq!(check(&["8=earth.txt"]).status, 1);
    assert_eq!(check(&["plot.in"]).status, 0);
}

#[test]
fn a_keyword_is_found_through_a_case_conversion() {
    let raise = "if (s(k:k) >= 'a' .and. s(k:k) <= 'z') t(k:k) = achar(iachar(s(k:k)) - 32)";
    let lower =
        "j = ichar(s(k:k))\nif (j > 64 .and. j < 91) then\nt(k:k) = char(j + 32)\nelse\nt(k:k) = s(k:k)\nend if";
    let (fixed, assumed) = ("character(20) :: s, t\nt = s", "character(*) :: s\ncharacter(len(s)) :: t");
    let functions = [
        (true, "BOX", format!("{fixed}\ndo k = 1, 20\n{raise}")),
        (true, "BOX", format!("{assumed}\nt = s\ndo k = 1, len_trim(s)\n{raise}")),
        (true, "box", format!("{assumed}\ndo k = 1, len(s)\n{lower}")),
        (false, "BOX", format!("{fixed}\ndo k = 1, 2\n{raise}")),
        (false, "BOX", format!("{fixed}\ndo k = 1, 20\n{}", raise.replace("'z'", "'w'"))),
        (false, "BOX", format!("{fixed}\ndo k = 1, 20\nif (k == 1) then\n{raise}\nend if")),
    ];
    for (is_conversion, keyword, function) in functions {
        let source = format!(
            "character(20) :: word\nreal :: box(3)\nopen (10, file='job.in')\ndo\nread (10, *) word\nword = f(word)\n\
             if (trim(adjustl(word)) == '{keyword}') exit\nend do\nread (10, *) box\n\
             contains\nfunction f(s) result(t)\n{function}\nend do\nend function\nend\n"
        );
        let folder = Folder::with(&[("a.f90", &source), ("job.in", "title\nBox\n1.0 2.x 3.0\n")]);
        let output = folder.run(&["inputs", "--check", "job.in"]).output;
        assert_eq!(output.contains("I001"), is_conversion, "{function}\n{output}");
    }
}
