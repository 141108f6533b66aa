//! `guard --write-baseline`: an entry accepts one pair of old and new code, and nothing else.

use std::fs;

use crate::common::{Folder, Ran, git};

const BASELINE: &str = "camfort-baseline.txt";
const RESULTS: &str = "--same-results";

const COOL: &str = "\
module air
real, parameter :: gain = 0.9
real :: floor = 1
contains
subroutine cool(n, dx, t, rate, loss)
real :: dx, t(n), rate(n), loss
do i = 2, n - 1
rate(i) = gain*(t(i) - t(i-1))/dx
end do
loss = 2*loss + floor
end subroutine
subroutine heat(q)
q = q + 1
end subroutine
end module
";
const CENTRED: (&str, &str) = ("(t(i) - t(i-1))/dx", "(t(i+1) - t(i-1))/(2*dx)");

fn run_git(folder: &Folder, command: &str) {
    git(folder, ".", &Vec::from_iter(command.split(' ')), "");
}

fn commit(folder: &Folder) {
    run_git(folder, "add -A");
    run_git(folder, "commit -qm change");
}

fn repository(files: &[(&str, &str)]) -> Folder {
    let folder = Folder::with(files);
    run_git(&folder, "init -q -b main");
    commit(&folder);
    folder
}

#[track_caller]
fn edit(folder: &Folder, file: &str, (old, new): (&str, &str)) {
    let text = folder.text(file);
    assert!(text.contains(old), "{old}");
    fs::write(folder.path(file), text.replacen(old, new, 1)).unwrap();
}

#[track_caller]
fn guard(folder: &Folder, arguments: &[&str], status: i32) -> Ran {
    let result = folder.run(&[&["guard"], arguments].concat());
    assert_eq!(result.status, status, "{arguments:?}: {}{}", result.output, result.notes);
    result
}

/// Accepts an edit of a text, and then asserts the exit status after each of some later edits.
#[track_caller]
fn assert_later_edits(option: &str, text: &str, accepted: (&str, &str), later: &[((&str, &str), i32)]) {
    let folder = repository(&[("a.f90", text)]);
    edit(&folder, "a.f90", accepted);
    assert!(matches!(folder.run(&["guard", option]).status, 1 | 3));
    guard(&folder, &[option, "--write-baseline"], 0);
    guard(&folder, &[option], 0);

    let accepted_text = folder.text("a.f90");
    for &(replacement, status) in later {
        edit(&folder, "a.f90", replacement);
        let result = folder.run(&["guard", option]);
        assert_eq!(result.status, status, "{replacement:?}: {}{}", result.output, result.notes);
        fs::write(folder.path("a.f90"), &accepted_text).unwrap();
    }
}

#[test]
fn an_accepted_difference_hides_no_later_edit_on_which_its_procedure_depends() {
    let later = [
        (("do i", "! The interior only.\n  DO i"), 0),
        (("q + 1", "1 + q"), 0),
        (("t(i+1) -", "t(i+1) +"), 1),
        (("2*loss", "3*loss"), 1),
        (("0.9", "0.8"), 1),
        (("floor = 1", "floor = 2"), 1),
        (("do i", "!$omp simd\ndo i"), 1),
    ];
    assert_later_edits(RESULTS, COOL, CENTRED, &later);
    assert_later_edits(RESULTS, COOL, ("2*loss", "3*loss"), &[(("floor = 1", "floor = 2"), 1)]);
}

#[test]
fn an_accepted_difference_hides_no_later_edit_of_a_new_helper() {
    let helper = (
        "q = q + 1\nend subroutine",
        "q = raised(q)\nend subroutine\nfunction raised(q)\nraised = q + 2\nend function",
    );
    assert_later_edits(RESULTS, COOL, helper, &[(("q + 2", "q + 3"), 1)]);
}

#[test]
fn a_default_and_a_line_that_is_not_a_statement_can_be_accepted() {
    assert_later_edits(RESULTS, COOL, ("floor = 1", "floor = 2"), &[(("floor = 2", "floor = 3"), 1)]);
    let text = "module m\ninclude 'a.inc'\nend\n";
    assert_later_edits(RESULTS, text, ("a.inc", "b.inc"), &[(("b.inc", "c.inc"), 3)]);
}

#[test]
fn a_stale_use_is_accepted_for_one_layout() {
    let text = "subroutine s(x)\nreal :: a(4,6)\ncommon /c/ a\nx = a(1,2)\nend\n";
    assert_later_edits("--verbose", text, ("a(4,6)", "a(6,4)"), &[(("a(6,4)", "a(0:3,6)"), 1)]);
}

#[test]
fn an_entry_does_not_hold_for_other_old_code() {
    let folder = repository(&[("a.f90", COOL)]);
    edit(&folder, "a.f90", CENTRED);
    guard(&folder, &[RESULTS, "--write-baseline"], 0);
    edit(&folder, "a.f90", (CENTRED.1, "(t(i) + t(i-1))/dx"));
    commit(&folder);
    // An entry that no longer applies is no error.
    guard(&folder, &[RESULTS, "--error-on-warning"], 0);
    edit(&folder, "a.f90", ("(t(i) + t(i-1))/dx", CENTRED.1));
    guard(&folder, &[RESULTS], 1);
}

#[test]
fn a_reviewer_can_read_an_entry_and_it_needs_no_configuration() {
    let folder = repository(&[("src/a.f90", COOL)]);
    edit(&folder, "src/a.f90", CENTRED);
    let result = folder.run_in("src", &["guard", RESULTS, "--write-baseline"]);
    assert!(result.status == 0 && result.notes.contains("1 finding accepted"), "{}", result.notes);
    let baseline = folder.text(BASELINE);
    let parts = ["G012 error", " cool src/a.f90\t'cool' gives other results", CENTRED.0];
    assert!(parts.iter().all(|part| baseline.contains(part)), "{baseline}");

    assert!(guard(&folder, &[RESULTS], 0).notes.contains("1 finding accepted by the baseline"));
    guard(&folder, &[RESULTS, "--baseline", "none"], 1);
    run_git(&folder, "add src");
    guard(&folder, &[RESULTS, "--staged"], 1);
    run_git(&folder, "add -A");
    guard(&folder, &[RESULTS, "--staged"], 0);
}

#[test]
fn guard_and_lint_keep_the_entries_of_each_other() {
    let overrun = "subroutine s(x)\nreal :: a(4)\na = 0\nx = a(5)\nend\n";
    let folder = repository(&[("a.f90", COOL), ("b.f90", overrun)]);
    edit(&folder, "a.f90", CENTRED);
    assert_eq!(folder.run(&["lint"]).status, 1);
    for arguments in [&["lint"][..], &["guard", RESULTS], &["lint"]] {
        assert_eq!(folder.run(&[arguments, &["--write-baseline"]].concat()).status, 0);
    }
    let result = folder.run(&["lint"]);
    assert!(result.status == 0 && !result.notes.contains("no longer found"), "{}", result.notes);
    guard(&folder, &[RESULTS], 0);
}

#[test]
fn two_branches_that_both_create_the_baseline_merge() {
    let folder = repository(&[("a.f90", COOL), ("b.f90", &COOL.replace("air", "sea"))]);
    for (branch, file) in [("one", "a.f90"), ("two", "b.f90")] {
        run_git(&folder, &format!("checkout -q -b {branch} main"));
        edit(&folder, file, CENTRED);
        guard(&folder, &[RESULTS, "--write-baseline"], 0);
        commit(&folder);
    }
    run_git(&folder, "merge -q --no-edit one");
    guard(&folder, &[RESULTS, "--base", "main"], 0);
    guard(&folder, &[RESULTS, "--base", "main", "--baseline", "none"], 1);
}

#[cfg(unix)]
#[test]
fn no_link_redirects_the_baseline_or_the_attributes() {
    let outside = Folder::with(&[("attributes", ""), ("baseline", "")]);
    let folder = repository(&[("a.f90", COOL)]);
    edit(&folder, "a.f90", CENTRED);
    std::os::unix::fs::symlink(outside.path("attributes"), folder.path(".gitattributes")).unwrap();
    guard(&folder, &[RESULTS, "--write-baseline"], 0);

    fs::remove_file(folder.path(BASELINE)).unwrap();
    std::os::unix::fs::symlink(outside.path("baseline"), folder.path(BASELINE)).unwrap();
    guard(&folder, &[RESULTS, "--write-baseline"], 2);
    assert_eq!([outside.text("attributes"), outside.text("baseline")], ["", ""]);
}

#[test]
fn a_use_that_is_not_compared_fails_until_it_is_accepted() {
    let folder = repository(&[("a.f90", "real :: snow(4,3)\nsnow(1,3) = 0\ncall archive(snow)\nend\n")]);
    edit(&folder, "a.f90", ("snow(4,3)\nsnow(1,3)", "snow(3,4)\nsnow(3,1)"));
    assert!(guard(&folder, &[], 3).notes.contains("accept them with --write-baseline"));
    guard(&folder, &["--write-baseline"], 0);
    guard(&folder, &[], 0);
    edit(&folder, "a.f90", ("snow(3,1)", "snow(1,3)"));
    guard(&folder, &[], 1);
}
