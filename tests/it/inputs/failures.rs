//! The statements that count as failures, and the tests of a setting that lead to them.

use crate::common::{Folder, Ran};

const HELPERS: &str = "module helpers
interface between
module procedure between_integers, between_reals
end interface
contains
logical function between_integers(x, low, high)
integer :: x, low, high
between_integers = x >= low .and. x <= high
end function
logical function between_reals(x, low, high)
real :: x, low, high
between_reals = x >= low .and. x <= high
end function
logical function divides(i, j)
divides = mod(j, i) == 0
end function
logical function is_logged(i)
print *, i
do while (i > 9)
read *, i
end do
is_logged = i > 0
end function
subroutine demand(condition)
logical :: condition
if (.not. condition) error stop
end subroutine
subroutine finish
call leave
end subroutine
subroutine leave
call exit(0)
end subroutine
subroutine maybe_finish
read *, k
if (k > 0) stop
end subroutine
subroutine expect_up(s)
character(2) :: s
call expect_whole(s)
end subroutine
subroutine expect_whole(s)
character(*) :: s
if (s /= 'up') error stop
end subroutine
subroutine expect_start(s, length)
character(length) :: s
if (s /= 'up') error stop
end subroutine
subroutine expect_second(s)
character(2) :: s(2)
if (s(2) /= 'wi') error stop
end subroutine
subroutine lower(s)
character(2) :: s
s = 'do'
end subroutine
end module
";

/// Checks the values of a namelist group for a program with some further statements.
fn check(statements: &str, values: &str) -> Ran {
    let main = format!(
        "program main\nuse helpers\ncharacter(8) :: name = 'up', names(2)\ncharacter(30) :: text\nlogical :: is_valid\n\
         integer, allocatable :: a(:)\nnamelist /g/ n, m, x, name, names\nn = 1\nm = 1\nx = 1\n\
         open (10, file='run.nml')\nread (10, g)\n{statements}\nend\n"
    );
    let folder =
        Folder::with(&[("helpers.f90", HELPERS), ("main.f90", &main), ("run.nml", &format!("&g {values} /\n"))]);
    folder.run(&["inputs", "--check", "run.nml", "--error-on-warning"])
}

fn assert_verdicts(cases: &[(&str, &str, &str)]) {
    for (statements, right, wrong) in cases {
        let [right, wrong] = [right, wrong].map(|values| check(statements, values));
        assert_eq!((right.status, wrong.status), (0, 1), "{statements}\n{}{}", right.output, wrong.output);
    }
}

fn assert_accepted(cases: &[(&str, &str)]) {
    for (statements, values) in cases {
        let outcome = check(statements, values);
        // The run warns about a STOP after any message.
        let is_plain_stop =
            outcome.output.contains("so this may be what you intend") && !outcome.output.contains("error[");
        assert!(outcome.status == 0 || is_plain_stop, "{statements}\n{}", outcome.output);
    }
}

#[test]
fn a_test_is_followed_through_generic_functions() {
    assert_verdicts(&[
        ("if (.not. between(n, 1, 3)) error stop", "n = 3", "n = 4"),
        ("if (.not. (between(n, 1, 3) .and. between(x, 0., 1.))) error stop", "x = 0.5", "x = 2"),
        ("call demand(between(n, 1, 3))", "n = 3", "n = 4"),
        ("is_valid = between(n, 1, 3) .and. m > 0\ncall demand(is_valid)", "n = 3", "n = 4"),
        ("if (m > 5) then\nprint *, m\nelse if (.not. between(n, 1, 3)) then\nerror stop\nend if", "m=6, n=4", "n=4"),
    ]);
    assert_accepted(&[("if (n > 0 .and. divides(n, 8)) print *, n", "n = 0")]);
}

#[test]
fn a_test_through_another_function_is_counted_as_skipped() {
    let outcome = check("if (.not. is_logged(n)) error stop", "n = 0");
    let text = outcome.output + &outcome.notes;
    assert!(text.contains("1 condition on unknown values skipped, as at ./main.f90:13"), "{text}");
}

#[test]
fn a_call_that_never_returns_is_a_failure_after_an_error_message() {
    assert_verdicts(&[
        ("if (n < 1) then\ntext = 'Error: no cells'\nprint *, text\ncall finish\nend if", "n = 1", "n = 0"),
        ("if (n < 1) then\nprint *, 'n is too small'\ncall exit(0)\nend if", "n = 1", "n = 0"),
        ("if (n < 1) then\nprint *, 'invalid n'\nstop 0\nend if", "n = 1", "n = 0"),
        ("if (n < 1) then\nprint *, 'Error: using no cells'\nstop\nend if", "n = 1", "n = 0"),
        ("if (n < 1) then\nprint *, 'Input error = ', n\ncall finish\nend if", "n = 1", "n = 0"),
        ("if (n < 1) then\nprint '(\"invalid n\", i3)', n\ncall finish\nend if", "n = 1", "n = 0"),
        ("if (n < 1) then\nprint 9, n\n9 format ('invalid n', i3)\nstop\nend if", "n = 1", "n = 0"),
    ]);
    assert_accepted(&[
        ("if (n < 1) then\nprint *, 'nothing to do'\ncall finish\nend if", "n = 0"),
        ("if (n < 1) then\nprint *, 'invalid n, using 5'\ncall finish\nend if", "n = 0"),
        ("if (n < 1) then\ntext = 'error.dat'\nprint *, text\ncall finish\nend if", "n = 0"),
        ("if (n < 1) then\ntext = 'an error'\nprint *, x\nstop\nend if", "n = 0"),
        ("if (n < 1) then\nprint *, 'invalid n'\ncall maybe_finish\nend if", "n = 0"),
        ("if (n < 1) then\nprint *, 'L2 error = ', x\ncall finish\nend if", "n = 0"),
        ("if (n < 1) then\nprint 9\n9 format ('not run', 1(/'normal end'))\nstop\nend if", "n = 0"),
    ]);
}

#[test]
fn requires_and_the_reading_plan_agree_on_such_a_failure() {
    let test = "if (n < 1) then\nprint *, 'invalid n'\ncall finish\nend if";
    let main = format!(
        "program main\nuse helpers\nread *, n\ncall load(n)\nend\nsubroutine load(n)\nuse helpers\n{test}\nend\n"
    );
    let folder = Folder::with(&[("helpers.f90", HELPERS), ("main.f90", &main)]);
    for arguments in [&["requires", "--entry", "load"][..], &["inputs"]] {
        let output = folder.run(arguments).output;
        assert!(output.contains("n >= 1"), "{output}");
    }
}

#[test]
fn an_integer_division_by_a_setting_of_zero_is_a_failure() {
    assert_verdicts(&[
        ("k = 12/n", "n = 3", "n = 0"),
        ("do i = 1, m\nif (mod(i, n) == 0) print *, i\nend do", "m = 0, n = 0", "m = 500, n = 0"),
        ("if (x > 0 .and. mod(m, n) == 0) print *, m", "n = 2", "n = 0"),
        ("allocate (a(modulo(m, n - 1)))", "n = 2", "n = 1"),
        ("do i = 1, m/n\nprint *, i\nend do", "n = 2", "n = 0"),
    ]);
    assert_accepted(&[
        ("y = x/n", "n = 0"),
        ("if (n > 0) k = 12/n", "n = 0"),
        ("if (n > 0 .and. mod(m, n) == 0) print *, m", "n = 0"),
        ("k = 12/max(n, 1)", "n = 0"),
    ]);
}

#[test]
fn a_string_is_cut_where_its_argument_is_bound() {
    assert_verdicts(&[
        ("call expect_up(name)", "name = 'upwind'", "name = 'centred'"),
        ("call expect_up(names(2))", "names = 'a', 'upwind'", "names = 'up', 'a'"),
        ("call expect_up(trim(name)//'  ')", "name = 'upwind'", "name = 'u'"),
        ("call expect_up(name)\nif (name /= 'upwind') error stop", "name = 'upwind'", "name = 'upward'"),
    ]);
    assert_accepted(&[
        ("call expect_start(name, 2)", "name = 'upwind'"),
        ("call expect_second(names)", "names = 'upwind', 'a'"),
        ("call lower(name)\nif (name /= 'downward') error stop", "name = 'upwnward'"),
    ]);
}

#[test]
fn a_missing_group_is_reported_if_a_helper_demands_it() {
    for (need, test) in [("character(*)", "'needed'"), ("logical", ".true.")] {
        let comparison = if need == "logical" { "need" } else { "trim(need) /= 'optional'" };
        let main = format!(
            "program main\nnamelist /grid/ n\nnamelist /pump/ x\nopen (10, file='run.nml')\nread (10, grid)\n\
             read (10, pump, iostat=i)\ncall demand(i, {test})\ncontains\nsubroutine demand(code, need)\n\
             integer :: code\n{need} :: need\nif (code < 0) then\nif ({comparison}) error stop\nend if\nend\nend\n"
        );
        let folder = Folder::with(&[("main.f90", &main), ("run.nml", "&grid n = 4 /\n")]);
        let outcome = folder.run(&["inputs", "--check", "run.nml"]);
        assert_eq!(outcome.status, 1, "{}", outcome.output);
    }
}
