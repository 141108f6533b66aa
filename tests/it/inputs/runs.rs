//! Tests the run of a program on its data: what it finds, which files it reaches, and where it gives up.

use crate::common::Folder;

/// Makes the static check give up, so that only the run can find anything.
const OPAQUE_START: &str = "k = 1\ndo j = 1, command_argument_count()\nk = 2\nend do\nif (k == 2) read (10, *) k\n";

/// Returns a program that opens `in.dat` on unit 10.
fn program(declarations: &str, body: &str) -> String {
    format!("{declarations}\nopen (10, file='in.dat', status='old')\n{OPAQUE_START}{body}\nend\n")
}

/// Checks `in.dat` in a folder, and returns the findings followed by the closing lines.
fn check(folder: &Folder) -> String {
    let ran = folder.run(&["inputs", "--format=concise", "--verbose", "--check=in.dat"]);
    ran.output + &ran.notes
}

#[track_caller]
fn assert_checks(source: &str, cases: &[(&str, &str)]) {
    for (data, expected) in cases {
        let printed = check(&Folder::with(&[("a.f90", source), ("in.dat", data)]));
        assert!(printed.contains(expected), "{data}: {printed}");
        assert_eq!(printed.matches("in.dat:").count(), usize::from(expected.contains(": I00")), "{data}: {printed}");
    }
}

#[test]
fn the_value_that_an_error_counter_has_counted_is_marked() {
    let body = "read (10, *) n\nread (10, *) (thick(k), k = 1, n)\nbad = 0\ndo k = 1, n\n\
                if (thick(k) <= 0 .or. thick(k) > 9) bad = bad + 1\nend do\nif (bad > 0) error stop 'invalid layers'";
    assert_checks(
        &program("real :: thick(4)", body),
        &[
            ("3\n1 2 3\n", "the run read all of 'in.dat', and ended normally"),
            ("3\n1 -2 3\n", "in.dat:2:3: I002 error: '-2' makes the program stop; The program stops at ./a.f90:14"),
            ("3\n1 2 30\n", "in.dat:2:5: I002 error"),
            ("5\n1 2 3 4 5\n", "in.dat:1:1: I002 error: '5' makes the program fail"),
            ("3\n1 x 3\n", "in.dat:2:3: I001 error: 'x' is not a valid real value for 'thick'"),
            ("3\n1 2\n", "in.dat:3:1: I003 error"),
        ],
    );
}

#[test]
fn a_computed_divisor_of_zero_fails_unless_it_is_guarded() {
    let source = |test: &str| program("", &format!("read (10, *) x, n\nm = int(x)\nif ({test}) print *, n"));
    assert_checks(&source("mod(n, m) == 0"), &[("0.5 7\n", "in.dat:1:1: I002 error"), ("1.5 0\n", "ended normally")]);
    assert_checks(&source("m > 0 .and. n/m > 1"), &[("0.5 7\n", "ended normally")]);
}

#[test]
fn a_plain_stop_is_judged_by_the_message_of_its_branch() {
    let source =
        |branch: &str| program("", &format!("read (10, *) n\nif (n < 1) then\n{branch}\nstop\nend if\nprint *, n"));
    for (branch, expected) in [
        ("print *, 'Pick a positive count'", "in.dat:1:1: I002 warning"),
        ("call complain('invalid count')", "in.dat:1:1: I002 error"),
        ("print *, 'Below the recommended count'", "in.dat:1:1: I002 warning"),
        ("print *, 'Nothing to do'", "in.dat:1:1: I002 note"),
        ("", "in.dat:1:1: I002 note"),
    ] {
        let source = source(branch) + "subroutine complain(text)\ncharacter(*) text\nprint *, text\nend\n";
        assert_checks(&source, &[("0\n", expected), ("1\n", "ended normally")]);
    }
}

#[test]
fn the_end_of_a_time_loop_is_not_a_finding() {
    let body = "read (10, *) last\ndo\nk = k + 1\nif (k > last) exit\nend do\ncall finish";
    let source = program("", body) + "subroutine finish\nprint *, 'Elapsed time'\nstop\nend\n";
    assert_checks(&source, &[("3\n", "no problems found")]);
}

#[test]
fn the_normal_ends_of_old_programs_give_no_warning() {
    for (body, data) in [
        ("1 read (10, *, end=9) x\ngo to 1\n9 print *, 'rms error =', x\nstop", "1.\n2.\n"),
        ("read (10, *) x\nif (x < 1) then\nprint *, 'root', x, 'error =', x\ny = 2*x\nstop\nend if", "0.5\n"),
        ("1 read (10, *) x\nif (x < 0) go to 9\ngo to 1\n9 print *, 'Goodbye'\nstop\n8 continue", "1.\n-1.\n"),
        ("read (10, *) x\nt = 0\ndo\nt = t + 1\nif (t > x) then\nprint *, 'See out.dat'\nstop\nend if\nend do", "3.\n"),
        ("read (10, *) x\nif (x < 0) go to 9\ny = 2*x\nprint *, 'Result', y\nstop\n9 stop 1", "3.\n"),
    ] {
        let printed = check(&Folder::with(&[("a.f90", &program("", body)), ("in.dat", data)]));
        assert!(!printed.contains(" error:") && !printed.contains(" warning:"), "{body}: {printed}");
    }
}

#[test]
fn a_formatted_field_is_marked_alone() {
    let source = program("", "read (10, '(3i2)') i, j, m\nif (j > 50 .or. j == 0) error stop");
    assert_checks(
        &source,
        &[("109911\n", "1:3: I002 error: '99' makes"), ("10   7\n", "1:3: I002 error: A blank field")],
    );
}

#[test]
fn an_optional_file_that_is_absent_hides_no_other_fault() {
    let body = "inquire (file='restart', exist=found)\nif (found) go to 5\nk = 0\n5 read (10, *) x\nif (exp(x) > 2) error stop";
    assert_checks(&program("logical found", body), &[("1.\n", "in.dat:1:1: I002 error")]);
}

#[test]
fn a_failure_that_no_value_decides_is_a_note() {
    assert_checks(&program("", "read (10, *) n\nerror stop 'no licence'"), &[("3\n", "in.dat:1:1: I002 note")]);
}

#[test]
fn a_stop_after_a_search_depends_on_the_word() {
    let search = "subroutine find(word)\ncharacter(4) :: word, words(2) = ['euler', 'heun ']\ndo k = 1, 2\n\
                  if (word == words(k)) return\nend do\nerror stop 1\nend\n";
    let source = program("character(4) word", "read (10, *) word\ncall find(word)") + search;
    assert_checks(&source, &[("heun\n", "ended normally"), ("  huen\n", "in.dat:1:3: I002 error: 'huen'")]);
}

#[test]
fn a_line_that_is_read_again_keeps_its_columns() {
    let body = "do\nread (10, '(a)', end=9) line\nif (line(1:1) == '#') cycle\nbackspace (10)\nread (10, '(a)') line\n\
                read (line(3:), *) a, b\nif (b < a) error stop\nend do\n9 rewind (10)\nread (10, *) line";
    assert_checks(
        &program("character(40) line", body),
        &[
            ("# range\nx 1 2\n", "ended normally"),
            (
                "# range\nx 1 2\ny 4  3\n",
                "in.dat:3:3: I002 error: '4' makes the program stop; 3:3 this value; 3:6 or this value",
            ),
            ("x 1 b\n", "in.dat:1:5: I001 error"),
            ("x 1\n", "in.dat:1:3: I003 error: The line ends before 'b' can be read"),
        ],
    );
}

#[test]
fn a_handled_fault_is_reported_only_if_the_program_then_stops() {
    let source = |reaction: &str| program("", &format!("read (10, *, iostat=k) n\nif (k /= 0) {reaction}"));
    assert_checks(&source("stop 2"), &[("x\n", "in.dat:1:1: I001 error")]);
    assert_checks(&source("n = 1"), &[("x\n", "ended normally")]);
}

#[test]
fn a_group_from_a_module_is_compared_with_a_file_beside_it() {
    let module = "module settings\ntype grid\ninteger :: n = 1\nend type\ntype(grid) :: g\nnamelist /run/ g\nend\n";
    let body = "read (10, nml=run)\nopen (11, file='depth.txt')\nread (11, *) m\nif (g%n /= m) error stop";
    let source = program("use settings", body);
    for (data, expected) in [("&run g%n = 4 /\n", "ended normally"), ("&run g%n = 3 /\n", "in.dat:1:12: I002 error")] {
        let files = [("m.f90", module), ("a.f90", &source), ("in.dat", data), ("depth.txt", "4\n")];
        let printed = check(&Folder::with(&files));
        assert!(printed.contains(expected) && printed.contains("all of 'depth.txt'"), "{printed}");
    }
}

#[test]
fn a_program_that_asks_for_the_name_of_its_file_gets_it() {
    for (start, given) in [
        ("call get_command_argument(1, name)\nif (name == '') error stop 'usage'", "given 'in.dat',"),
        ("if (iargc() /= 2) error stop 'usage'\ncall getarg(1, name)", "given 'in.dat output',"),
        ("read *, name", "given 'in.dat',"),
    ] {
        let source =
            format!("character(20) name\n{start}\nopen (7, file=name, status='old')\nread (7, *) n\nk = 8/n\nend\n");
        let printed = check(&Folder::with(&[("a.f90", &source), ("in.dat", "0\n")]));
        assert!(printed.starts_with("in.dat:1:1: I002 error") && printed.contains(given), "{printed}");
    }
}

#[test]
fn the_run_gives_up_where_it_would_have_to_guess() {
    for (statements, reason) in [
        ("call cpu_time(t)\nif (t > 1) read (10, *) k", "a condition depends on an undefined value"),
        ("call cpu_time(t)\nif (t > 1) k = 2\nif (k > 1) stop", "a condition depends on an undefined value"),
        ("call start_up(k)", "the procedure 'start_up' is not modelled"),
        ("call execute_command_line('touch made')", "is not modelled"),
        ("open (11, file='made', form='unformatted')\nwrite (11) 1\nrewind (11)\nread (11) k", "unformatted"),
        ("open (11, file='other', status='old')", "'other' is not beside the data"),
        ("do\nend do", "the budget for executed statements ran out"),
        ("allocate (a(2000000000))", "the budget for memory ran out"),
        ("do\nread (10, *, iostat=k) x\nrewind (10)\nend do", "the budget for executed statements ran out"),
        ("open (11, file='defaults/in.dat', status='old')", "which is out of reach"),
        ("do k = 20, 1000000\nopen (k)\nend do", "it opens too many files"),
        ("rewind (10)\nread (10, '(9999(9999(9999(tl1))),i1)') k", "by so long a format"),
        ("do\nwrite (word, '(*(:))') n\nend do", "the budget for executed statements ran out"),
        ("call descend", "the budget for nested calls ran out"),
    ] {
        let body = format!("read (10, *) n\n{statements}\nif (sin(real(n)) > 0) error stop");
        let source = program("real, allocatable :: a(:)\ncharacter(9) word", &body)
            + "recursive subroutine descend\ncall descend\nend\n";
        let folder = Folder::with(&[("a.f90", &source), ("in.dat", "1\n")]);
        let printed = check(&folder);
        assert!(printed.contains(reason) && !printed.contains("I002"), "{statements}: {printed}");
        assert!(!folder.path("made").exists() && folder.text("in.dat") == "1\n");
    }
}

#[test]
fn the_run_goes_on_after_a_harmless_unknown() {
    for statements in [
        "call system_clock(ticks)\nif (ticks < last) wraps = wraps + 1",
        "if (unset > 9000) then\nunset = 9000\nprint *, 'clipped'\nend if",
        "if (n < 10*spacing(1.0)) error stop\nif (aimag(sqrt(cmplx(-n, 1.0))) > 100) error stop",
    ] {
        let body = format!("read (10, *) n\n{statements}\nif (exp(4.0/n) > 3) error stop 'too coarse'");
        let cases = [("80\n", "ended normally"), ("2\n", "in.dat:1:1: I002 error")];
        assert_checks(&program("integer :: ticks, last = -1, wraps = 0", &body), &cases);
    }
}

#[test]
fn a_deck_is_followed_through_a_copy_that_stays_in_memory() {
    for connection in ["status='scratch'", "file='made'"] {
        let body = format!(
            "open (11, {connection})\ndo j = 1, 2\nread (10, '(a)') line\nif (line(1:1) /= '#') write (11, '(a)') line\n\
             end do\nrewind 11\nread (11, *) m, n\nif (exp(4.0/n) > 3) error stop 'too coarse'"
        );
        let source = program("character(80) line", &body);
        assert_checks(&source, &[("# cells\n1 80\n", "ended normally"), ("# cells\n1 x\n", "in.dat:2:3: I001 error")]);
        let folder = Folder::with(&[("a.f90", &source), ("in.dat", "# cells\n1 2\n")]);
        assert!(check(&folder).contains("in.dat:2:3: I002 error") && !folder.path("made").exists());
    }
}

#[test]
fn a_program_that_appends_suffixes_gets_the_stem() {
    let source = "character(40) stem\ncall get_command_argument(1, stem)\n\
                  open (11, file=trim(stem)//'.wind', status='old')\nread (11, *) wind\n\
                  open (10, file=trim(stem)//'.dat', status='old')\nread (10, *) n\nif (exp(wind/n) > 3) error stop\nend\n";
    let printed = check(&Folder::with(&[("a.f90", source), ("in.dat", "2\n"), ("in.wind", "4\n")]));
    assert!(printed.contains("I002 error"), "{printed}");
}

#[test]
fn a_file_that_the_program_names_is_not_its_main_deck_too() {
    let source = "character(80) deck, extra\nextra = 'in.dat'\nif (command_argument_count() > 0) then\n\
                  call get_command_argument(1, deck)\nopen (10, file=deck, status='old')\nread (10, *) nx, ny\n\
                  read (10, '(a)') extra\nelse\nread (*, *) nx, ny\nend if\n\
                  open (11, file=extra, status='old')\nread (11, *) depth, drag\nend\n";
    let printed = check(&Folder::with(&[("a.f90", source), ("in.dat", "12.5 0.002\n")]));
    assert!(!printed.contains(" error: "), "{printed}");
}

#[test]
fn an_operand_that_a_compiler_may_skip_causes_no_failure() {
    for statement in [
        "where (m /= 0) m = 6/m",
        "where (m /= 0)\nm = 6/m\nend where",
        "k = sum(6/m, mask=m /= 0)",
        "k = sum(6/m, m /= 0)",
        "k = merge(6/m(2), 0, m(2) /= 0)",
        "k = size(table(:, m(2)))",
        "allocate (none(0, 2))\nnone(1:0, m(2)) = 0",
    ] {
        let declarations = "integer :: m(2), table(2, 2)\ninteger, allocatable :: none(:, :)";
        assert_checks(&program(declarations, &format!("read (10, *) m\n{statement}")), &[("1 0\n", "the run read")]);
    }
}

#[test]
fn no_other_file_is_taken_for_the_named_one() {
    let check_in = |source: &str, files: &[(&str, &str)], argument: &str| {
        let ran = Folder::with(&[&[("a.f90", source)], files].concat()).run(&["inputs", argument]);
        assert!(ran.notes.contains("the run read") && !ran.output.contains("I002"), "{}{}", ran.output, ran.notes);
    };
    let read = |name: &str, variable: &str| format!("open (11, file='{name}')\nread (11, *) {variable}\nclose (11)\n");
    let two_names = read("run/in.dat", "m") + &read("in.dat", "n") + "if (sin(real(n - m)) == 0) error stop\nend\n";
    check_in(&two_names, &[("run/in.dat", "1\n")], "--check=run/in.dat");
    let elsewhere = "logical found\nlimit = 0\ninquire (file='limit', exist=found)\nif (found) limit = 9\n".to_owned()
        + &read("run/in.dat", "n")
        + "if (exp(real(n)) > limit) error stop\nend\n";
    check_in(&elsewhere, &[("run/in.dat", "1\n"), ("limit", "")], "--check=run/in.dat");
}

#[test]
#[cfg(unix)]
fn only_plain_files_beside_the_data_are_read() {
    let secret = "hunter2\n";
    let folder =
        Folder::with(&[("secret", secret), ("run/.hidden", secret), ("run/sub/secret", secret), ("run/in.dat", "1\n")]);
    std::os::unix::fs::symlink("../secret", folder.path("run/link")).unwrap();
    let absolute = folder.path("secret").display().to_string();
    for name in ["../secret", "./.hidden", "sub/secret", "link", "sub", "/dev/zero", &absolute] {
        let body =
            format!("read (10, *) n\nopen (11, file=&\n'{name}')\nread (11, *) word\nif (n > 0) error stop word");
        std::fs::write(folder.path("run/a.f90"), program("character(9) word", &body)).unwrap();
        let ran = folder.run_in("run", &["inputs", "--check=in.dat"]);
        assert!(
            ran.notes.contains("which is out of reach") && !ran.output.contains("hunter2"),
            "{name}: {}",
            ran.notes
        );
    }
}

#[test]
fn a_deck_passes_only_if_one_of_its_values_was_tested() {
    let copy = "open (11, status='scratch')\nif (line(1:1) /= '#') write (11, '(a)') line\nrewind 11\nread (11, *) n";
    for start in ["", OPAQUE_START] {
        for (body, status) in [
            (copy, 0),
            ("call missing(line)", 2),
            ("print *, line", 0),
            ("read (line, *) n\ncall missing(n)", 0),
            ("if (line /= '3') error stop 'bad mode'\ncall missing()", 0),
            ("select case (line)\ncase ('3')\ncall missing()\ncase default\nerror stop 'bad mode'\nend select", 0),
        ] {
            let source =
                format!("character(80) line\nopen (10, file='in.dat')\n{start}read (10, '(a)') line\n{body}\nend\n");
            let ran = Folder::with(&[("a.f90", &source), ("in.dat", "3\n")]).run(&["inputs", "--check=in.dat"]);
            let printed = ran.output + &ran.notes;
            assert_eq!((ran.status, printed.contains("no problems")), (status, status == 0), "{source}{printed}");
            assert_eq!(printed.contains("no test of a value"), status == 2, "{source}{printed}");
        }
    }
}

#[test]
fn an_mpi_program_runs_as_one_rank_whose_number_and_count_cause_no_finding() {
    let start = "call mpi_init(ierr)\ncall mpi_comm_rank(mpi_comm_world, me, ierr)\n\
                 call mpi_comm_size(mpi_comm_world, np, ierr)\nif (me == 0) read (10, *) n\n\
                 call mpi_bcast(n, 1, mpi_integer, 0, mpi_comm_world, ierr)";
    let source = |test: &str| program("use mpi", &format!("{start}\nif ({test}) error stop 'invalid'"));
    assert_checks(
        &source("n < 1"),
        &[("4\n", "ended normally"), ("0\n", "in.dat:1:1: I002 error"), ("x\n", "in.dat:1:1: I001 error")],
    );
    assert_checks(&source("n /= np"), &[("4\n", "")]);
    assert_checks(&source("n > me"), &[("4\n", "")]);
}
