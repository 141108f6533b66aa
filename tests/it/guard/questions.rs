//! The reviews of `guard`: their questions, their order, and the entries that accept them.

use crate::cli::git_checkouts::expect;
use crate::cli::since::{committed, edit};
use crate::common::Folder;

const STATE: &str = "module state\nreal :: u(64), v(64)\nend module\n";
const USERS: &str = "subroutine save\nuse state\ncall mean(u)\nopen (7, file='restart.dat')\nwrite (7) u\nwrite (7) 2*u\n\
                     u(1:64) = v\ncontains\nsubroutine mean(x)\nreal :: x(:)\nprint *, sum(x)\nend subroutine\nend\n";
const READER: &str = "subroutine load\nreal :: w(64)\nopen (newunit=iu, file='restart.dat')\nread (iu) w\nend\n";

fn longer_array() -> Folder {
    let folder = committed(&[("state.f90", STATE), ("save.f90", USERS), ("io.f90", READER)]);
    edit(&folder, "state.f90", "u(64)", "u(66)");
    folder
}

fn questions(folder: &Folder) -> Vec<String> {
    let output = folder.run(&["guard"]).output;
    output.lines().filter_map(|line| line.strip_prefix("warning[G004]: ")).map(str::to_owned).collect()
}

#[test]
fn a_review_asks_one_question_for_each_destination_and_files_come_before_calls() {
    let folder = longer_array();
    let change = "'u' now has 66 elements, not 64";
    assert_eq!(
        questions(&folder),
        [
            format!("{change}, so 'restart.dat' has another layout. Does its reader at ./io.f90:4 follow?"),
            format!("{change}. Does this use still select the right elements?"),
            format!("{change}. Does the called procedure follow?"),
        ]
    );
    assert!(!folder.run(&["guard"]).output.contains("G009"));
    expect(&folder, ".", "guard", 3, "G009");
}

#[test]
fn one_entry_accepts_one_question_for_the_uses_that_it_lists() {
    let folder = longer_array();
    folder.run(&["guard", "--write-baseline"]);
    assert_eq!(folder.text("camfort-baseline.txt").lines().filter(|line| line.starts_with("G004")).count(), 3);
    expect(&folder, ".", "guard --verbose", 0, "");

    edit(&folder, "save.f90", "write (7) u\n", "");
    expect(&folder, ".", "guard", 0, "");
    edit(&folder, "save.f90", "2*u", "3*u");
    assert_eq!(questions(&folder).len(), 1);
}

#[test]
fn an_assignment_that_reallocates_is_reported_as_that() {
    let text = "module m\nreal, allocatable :: post(:)\nreal :: ground(-3:9)\ncontains\nsubroutine measure\n\
                allocate (post(0:4))\nend subroutine\nsubroutine level\npost = ground(0:4)\nend subroutine\nend module\n";
    let folder = committed(&[("m.f90", text)]);
    edit(&folder, "m.f90", "post(0:4)", "post(0:6)");
    expect(&folder, ".", "guard", 3, "reallocate 'post', and its lower bound 0 becomes 1");
}

#[test]
fn an_excluded_user_needs_a_review_unless_it_has_its_own_copy_of_the_module() {
    let user = "subroutine probe\nuse state\nprint *, u(2)\nend\n";
    let settings = "exclude = ['tools', 'attic']\n";
    let files =
        [("state.f90", STATE), ("tools/probe.f90", user), ("attic/state.f90", STATE), ("attic/probe.f90", user)];
    let folder = committed(&[&files[..], &[("camfort.toml", settings)]].concat());
    edit(&folder, "state.f90", "u(64)", "u(0:63)");
    let output = folder.run(&["guard", "--verbose"]).output;
    assert!(output.contains("tools/probe.f90:3") && !output.contains("attic"), "{output}");
}

#[test]
fn the_report_counts_all_arrays_that_a_repair_reaches() {
    let module = "module m\nreal :: a(3,4)\nend module\n";
    let first = "subroutine one\nuse m\nuse others\nb = a\nend\n";
    let others = "module others\nreal :: b(3,4), c(3,4), d(3,4)\nend module\n";
    let second = "subroutine two\nuse others\nc = b\nd = c\nend\n";
    let folder = committed(&[("m.f90", module), ("one.f90", first), ("others.f90", others), ("two.f90", second)]);
    edit(&folder, "m.f90", "a(3,4)", "a(4,3)");
    let output = folder.run(&["guard"]).output;
    assert!(output.contains("The change reaches 'b', and a repair reaches 2 more arrays"), "{output}");
}

#[test]
fn only_a_syntax_error_that_the_edit_has_caused_is_an_error() {
    let (broken, foreign) = ("h(1) = = 1", "?? if (verbose) then");
    for (line, old, new, status) in [
        (broken, "h(1) =", "h(3) =", 3),
        (broken, "= 1\nh(2) =", "1\nh(2) = =", 1),
        (foreign, "h(2) = 2", "?? end if", 3),
        ("", "h(2) = 2", "?? end if", 1),
    ] {
        let text = &format!("subroutine bake(h)\nreal :: h(4)\n{line}\nh(2) = 2\nh(3) = 3\nh(4) = 4\nend\n");
        let folder = committed(&[("a.f90", text)]);
        edit(&folder, "a.f90", old, new);
        expect(&folder, ".", "guard", status, "");
    }
}

#[test]
fn a_stencil_that_becomes_pointwise_may_lose_its_comment() {
    let text = "subroutine tally(n, flux, net, total)\nreal :: flux(n+1), net(n), total(n)\ndo i = 1, n\n\
                != stencil -diff(dim=1, at=1/2) :: flux\ntotal(i) = flux(i) - flux(i+1)\nend do\nend\n";
    for (formula, status) in [("net(i)", 0), ("flux(i+1) - flux(i)", 1)] {
        let folder = committed(&[("a.f90", text)]);
        edit(&folder, "a.f90", "!= stencil -diff(dim=1, at=1/2) :: flux\n", "");
        edit(&folder, "a.f90", "flux(i) - flux(i+1)", formula);
        expect(&folder, ".", "guard", status, "");
    }
}

#[test]
fn loops_with_counters_of_a_module_or_with_branches_follow_a_swap_if_they_are_independent() {
    for (body, after, is_interchanged) in [
        ("#ifdef FLAT\na(i,j) = 1\n#else\na(i,j) = i\n#endif", "", true),
        ("a(i,j) = 1\n#ifdef X\na(i,j) = a(i,j) + i\n#endif\n#ifdef Y\na(i,j) = a(i,j) + j\n#endif", "", true),
        ("a(i,j) = 1\n#ifdef X\na(i,j) = a(i-1,j+1)\n#endif", "", false),
        ("#ifndef X\nt = 0\n#endif\nt = t + 1\na(i,j) = t", "", false),
        ("a(i,j) = 1\n#if 0\ncall show\n#endif", "", false),
        ("a(i,j) = 1", "print *, i", false),
    ] {
        let text = format!(
            "module counters\ninteger :: i, j\nend module\nsubroutine fill(n, m)\nuse counters\nreal :: a(n,m)\n\
             do j = 1, m-1\ndo i = 2, n\n{body}\nend do\nend do\n{after}\nend\n"
        );
        let folder = committed(&[("a.F90", &text)]);
        edit(&folder, "a.F90", "a(n,m)", "a(m,n)");
        folder.run(&["guard", "--fix-code"]);
        assert_eq!(folder.text("a.F90").contains("do i = 2, n\ndo j = 1, m-1"), is_interchanged, "{body}");
    }
}
