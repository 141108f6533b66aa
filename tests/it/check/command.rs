//! Tests of the output, exit status and fixes of `camfort-rs check`.

use std::fs;

use crate::common::{Folder, KERNEL};

/// Returns the test kernel with the given specification.
fn specified(comment: &str) -> String {
    KERNEL.replace("    b(i)", &format!("    {comment}\n    b(i)"))
}

const RIGHT: &str = "!= stencil 2*interp(dim=1, at=-1/2) :: a";
const WRONG: &str = "!= stencil readOnce, forward(depth=1, dim=1) :: a";

#[test]
fn the_exit_status_says_whether_all_hold() {
    let folder =
        Folder::with(&[("right.f90", &specified(RIGHT)), ("wrong.f90", &specified(WRONG)), ("none.f90", KERNEL)]);
    let outcome = folder.run(&["check", "right.f90"]);
    assert_eq!((outcome.status, outcome.output.as_str()), (0, ""));
    assert_eq!(outcome.notes, "1 file: 1 specification, all hold\n");
    let unspecified_run = folder.run(&["check", "none.f90"]);
    assert!(
        unspecified_run.status == 0 && unspecified_run.notes.contains("1 file: 0 specifications\n"),
        "{}",
        unspecified_run.notes
    );
    let outcome = folder.run(&["check", "."]);
    assert_eq!(outcome.status, 1);
    assert_eq!(
        outcome.notes,
        "3 files: 2 specifications, 1 hold; 1 error\n\
        help: if the code is right, `camfort-rs infer --update` rewrites the comments\n"
    );
    assert_eq!(folder.run(&["check", "missing.f90", "right.f90"]).status, 2);
    assert_eq!(folder.run(&["stencils-check", "right.f90"]).status, 0);
}

#[test]
fn a_wrong_sign_is_shown_at_its_place() {
    let text = "\
subroutine step(t, q, n)
  integer :: n, i, j
  real :: t(n, n), q(n, n), west
  do j = 2, n - 1
    do i = 2, n - 1
      west = t(i+1, j)
      != stencil readOnce, backward(depth=1, dim=1)*pointed(dim=2) :: t
      q(i, j) = t(i, j) - west
    end do
  end do
end subroutine
";
    let folder = Folder::with(&[("a.f90", text)]);
    insta::assert_snapshot!(folder.run(&["check", "a.f90"]).output);
}

#[test]
fn every_solver_gives_the_same_answer() {
    let folder = Folder::with(&[("wrong.f90", &specified(WRONG))]);
    let outputs: Vec<String> =
        ["z3", "native", "both"].iter().map(|solver| folder.run(&["check", "--solver", solver, "."]).output).collect();
    assert!(outputs[0].contains("S010") && outputs.iter().all(|output| *output == outputs[0]));
    assert_eq!(folder.run(&["check", "--solver", "guess", "."]).status, 2);
}

#[test]
fn only_safe_fixes_are_applied_by_default() {
    let text = specified("!= stencil readOnce, reflexive(dim=1) :: a");
    let folder = Folder::with(&[("a.f90", &text), ("b.f90", &specified("!= stencil backward(depth=1, dim=1) :: a"))]);
    let outcome = folder.run(&["check", "--paper", "--fix", "."]);
    assert!(outcome.notes.contains("2 errors; 1 file fixed\nhelp: if the code is right"), "{}", outcome.notes);
    // Only the safe part of a comment's fixes is applied.
    assert_eq!(folder.text("a.f90"), specified("!= stencil readOnce, pointed(dim=1) :: a"));
    // A missing `readOnce` may mean that the code should read an element twice.
    assert_eq!(folder.text("b.f90"), specified("!= stencil backward(depth=1, dim=1) :: a"));
    assert_eq!(folder.run(&["infer", "--update", "."]).status, 0);
    assert_eq!(folder.text("a.f90"), specified(RIGHT));
}

#[test]
fn code_is_repaired_on_request_if_the_repair_is_unique() {
    // With two neighbouring reads, the whole stencil could have been shifted.
    let shifted = Folder::with(&[("a.f90", &specified(WRONG))]);
    assert_eq!(shifted.run(&["check", "--fix", "--fix-code", "a.f90"]).status, 1);
    let folder = Folder::with(&[("a.f90", &specified(WRONG).replace("a(i-1)", "0*n + a( i + 2 )"))]);
    let diff_run = folder.run(&["check", "--diff", "--fix-code", "a.f90"]);
    assert!(
        diff_run.output.contains("-    b(i) = a(i) + 0*n + a( i + 2 )\n+    b(i) = a(i) + 0*n + a(i+1)\n"),
        "{}",
        diff_run.output
    );
    let outcome = folder.run(&["check", "--fix", "--fix-code", "a.f90"]);
    assert_eq!((outcome.status, outcome.output), (0, diff_run.output), "{}", outcome.notes);
    // The code is unchanged if there is no repair, or more than one.
    let ambiguous_source = "subroutine s(a, b, n)\n  integer :: n, i\n  real :: a(n), b(n)\n  do i = 3, n - 2\n\
                   != stencil readOnce, centered(depth=1, dim=1) :: a\n    b(i) = a(i-2) + a(i+2) + a(i)\n  end do\nend\n";
    let folder = Folder::with(&[("a.f90", ambiguous_source)]);
    let outcome = folder.run(&["check", "--fix", "--fix-code", "a.f90"]);
    assert_eq!((outcome.status, folder.text("a.f90").as_str()), (1, ambiguous_source), "{}", outcome.output);
}

#[test]
fn a_safe_fix_changes_only_its_own_specification() {
    let overlong = "readOnce, backward(depth=1, dim=1) + forward(depth=1, dim=1) :: a";
    for (comments, expected) in [
        (format!("!= stencil {overlong}\n"), "!= stencil readOnce, centered(depth=1, dim=1) :: a\n"),
        (
            format!("!> STENCIL reflexive(dim=1) :: b; {overlong} ! why\n"),
            "!> STENCIL pointed(dim=1) :: b ! why\n!> stencil readOnce, centered(depth=1, dim=1) :: a\n",
        ),
        (
            "!= stencil pointed :: b\n!= stencil 3*value + diff2(dim=1) :: a; pointed :: b\n".to_owned(),
            "!= stencil pointed :: b\n!= stencil 3*value + diff2(dim=1) :: a\n",
        ),
    ] {
        assert_eq!(fixed_with(&comments, "b(i) = a(i-1) + a(i) + a(i+1) + b(i)*b(i)", ""), expected);
    }
}

#[test]
fn missing_specifications_are_inserted_as_infer_inserts_them() {
    let after = |group: &str, command: &[&str]| {
        let kernel = format!(
            "subroutine s(a, b, c, n)\nreal a(n), b(n), c(n)\ndo i = 2, n\n{group}b(i) = a(i-1)*c(i)\nend do\nend\n"
        );
        let folder = Folder::with(&[("a.f90", &kernel), ("c.inc", "!= stencil readOnce, pointed :: c\n")]);
        assert_eq!(folder.run(command).status, 0, "{group}");
        folder.text("a.f90")
    };
    for group in ["", "!= stencil readOnce, pointed :: c ! mine\n", "include 'c.inc'\n"] {
        assert_eq!(after(group, &["check", "--require", "--fix", "a.f90"]), after(group, &["infer", "a.f90"]));
    }
}

#[test]
fn the_variable_of_a_loop_is_spelt_as_in_the_source() {
    let text = "SUBROUTINE S(A, B, N)\nREAL A(N), B(N,N)\nDO JY = 1, N\nDO IX = 1, N\n\
                != stencil readOnce, pointed(dim=1) :: A\nB(IX,JY) = A(JY)\nEND DO\nEND DO\nEND\n";
    let output = Folder::with(&[("a.f90", text)]).run(&["check", "a.f90"]).output;
    assert!(output.contains("runs over 'JY'") && output.contains("runs over 'IX'"), "{output}");
}

#[test]
fn line_numbers_are_not_part_of_the_program() {
    let text = specified(WRONG).replace("end subroutine", "  if (n < 0) call fail(__LINE__)\nend subroutine");
    let folder = Folder::with(&[("a.F90", &text), ("b.F90", &text.replace(&format!("    {WRONG}\n"), ""))]);
    assert_eq!(folder.run(&["infer", "--update", "a.F90"]).status, 0);
    assert_eq!(folder.run(&["infer", "b.F90"]).status, 0);
    assert_eq!(folder.text("b.F90"), folder.text("a.F90"));
}

#[test]
fn an_inactive_branch_of_an_included_file_is_reported_once() {
    // No configuration can give the macro that value: only the main file does.
    let included = format!("#if WIDE * WIDE == 49\n{}#endif\n", specified(RIGHT));
    let main = "#define WIDE 7\n#include \"step.F90\"\n#undef WIDE\n#include \"step.F90\"\n#include \"step.inc\"\n";
    let folder = Folder::with(&[("step.F90", &included), ("step.inc", &included), ("main.F90", main)]);
    let locations = |arguments: &[&str]| -> Vec<String> {
        let outcome = folder.run(&[&["check", "--format", "concise", "-q"], arguments].concat());
        outcome.output.lines().map(|line| line.split(" error").next().unwrap().to_owned()).collect()
    };
    // A finding in an include-only file is reported through the file that includes it. The branch of step.F90 is
    // checked in its first inclusion.
    assert_eq!(locations(&["."]), ["step.inc:6:8: S009"]);
    assert_eq!(locations(&["main.F90"]), ["step.inc:6:8: S009"]);
    // The main file counts its active specification and the one in the inactive include.
    let notes = folder.run(&["check", "."]).notes;
    assert!(notes.contains(": 2 specifications, 1 hold, 1 not checked; 1 error\n"), "{notes}");
    // A branch that the user has excluded is only counted.
    let notes = folder.run(&["check", "--primary-only", "."]).notes;
    assert!(notes.contains(": 2 specifications, 1 hold, 1 not checked\n"), "{notes}");
}

#[test]
fn the_branches_of_a_header_are_counted_in_all_configurations() {
    let unchecked = "#ifdef EAST\n!= stencil pointed :: a\nb(i) = a(i)\n#endif\n";
    let pair = "!= stencil value(dim=1, at=1) :: a; pointed :: c\nb(i) = a(i+1) + c(i)";
    for body in [
        format!("#ifdef WIDE\n{pair}\n#endif\n#include \"step.h\""),
        format!("{pair}\n#ifdef WIDE\nb(i) = 0\n#include \"step.h\"\n#endif"),
    ] {
        let text = format!("#undef EAST\nsubroutine s\nreal :: a(9), b(9), c(9)\ndo i = 1, 8\n{body}\nend do\nend\n");
        let notes = Folder::with(&[("a.F90", &text), ("step.h", unchecked)]).run(&["check", "a.F90"]).notes;
        assert!(notes.contains("3 specifications, 2 hold, 1 not checked"), "{body}: {notes}");
    }
}

#[test]
fn standard_input_is_filtered() {
    let folder = Folder::with(&[]);
    let fixed = folder.run_with_input(&["infer", "--update", "-", "--stdin-filename", "a.f90"], &specified(WRONG));
    assert_eq!((fixed.status, fixed.output), (0, specified(RIGHT)));
    let unchanged = folder.run_with_input(&["check", "--fix", "-", "--stdin-filename", "a.f90"], KERNEL);
    assert_eq!((unchanged.status, unchanged.output.as_str()), (0, KERNEL));
    assert_eq!(folder.run_with_input(&["check", "--fix", "--format", "json", "-"], KERNEL).status, 2);
    let checked = folder.run_with_input(&["check", "-", "--stdin-filename", "a.f90"], &specified(WRONG));
    assert!(checked.status == 1 && checked.output.contains("a.f90:6:5"), "{}", checked.output);
}

#[test]
fn missing_specifications_can_be_required_and_inserted() {
    let folder = Folder::with(&[("a.f90", KERNEL), ("plain.f90", &KERNEL.replace("a(i) + a(i-1)", "a(i)"))]);
    assert_eq!(folder.run(&["check", "."]).status, 0);
    let required = folder.run(&["check", "--require", "--format", "concise", "."]);
    let messages: Vec<&str> = required.output.lines().map(|line| line.split_once("; ").unwrap().0).collect();
    assert_eq!((required.status, messages), (1, vec!["./a.f90:5:5: S020 error: No specification for 'a'"]));

    assert_eq!(folder.run(&["check", "--require", "--fix", "."]).status, 0);
    assert_eq!(folder.text("a.f90"), specified(RIGHT));
}

#[test]
fn severities_are_a_matter_of_configuration() {
    let folder = Folder::with(&[("a.f90", &specified(WRONG)), ("camfort.toml", "[rules]\nS010 = \"warning\"\n")]);
    let outcome = folder.run(&["check", "a.f90"]);
    assert!(outcome.status == 0 && outcome.output.starts_with("warning[S010]"), "{}", outcome.output);
    assert_eq!(folder.run(&["check", "--error-on-warning", "a.f90"]).status, 1);
    fs::write(folder.path("camfort.toml"), "require = true\n[rules]\nregion-differs = \"off\"\n").unwrap();
    assert_eq!(folder.run(&["check", "a.f90"]).output, "");

    let table = folder.run(&["check", "--statistics", "--config", "none.toml", "a.f90"]);
    assert_eq!(table.status, 2);
    fs::remove_file(folder.path("camfort.toml")).unwrap();
    let table = folder.run(&["check", "--statistics", "a.f90"]);
    assert!(table.notes.contains("1  S010  region-differs"), "{}", table.notes);
}

#[test]
fn a_warning_that_fails_the_run_is_printed_even_when_quiet() {
    let folder = Folder::with(&[("a.f90", "!= stensil\nend\n")]);
    let quiet = folder.run(&["check", "-q", "a.f90"]);
    assert_eq!((quiet.status, quiet.output.as_str(), quiet.notes.as_str()), (0, "", ""));
    let strict = folder.run(&["check", "-q", "--error-on-warning", "a.f90"]);
    assert!(strict.status == 1 && strict.output.starts_with("warning[S022]"), "{}{}", strict.output, strict.notes);
}

#[test]
fn unwritable_files_are_reported_and_left_unchanged() {
    let folder = Folder::with(&[("a.f90", &specified(WRONG)), ("b.f90", &specified(WRONG))]);
    let mut permissions = fs::metadata(folder.path("a.f90")).unwrap().permissions();
    permissions.set_readonly(true);
    fs::set_permissions(folder.path("a.f90"), permissions).unwrap();
    let outcome = folder.run(&["infer", "--update", "."]);
    assert!(outcome.status == 2 && outcome.notes.contains("a.f90"), "{}", outcome.notes);
    // A change that was not made is not reported.
    assert!(outcome.notes.contains("b.f90:5: 'a' was") && !outcome.notes.contains("a.f90:5"), "{}", outcome.notes);
    assert_eq!((folder.text("a.f90"), folder.text("b.f90")), (specified(WRONG), specified(RIGHT)));
}

/// Returns the comments after `--fix` with the given configuration.
fn fixed_with(comments: &str, statement: &str, config: &str) -> String {
    let before = "subroutine s(a, b, n)\n  integer :: n, i\n  real :: a(n), b(n)\n  do i = 2, n - 1\n";
    let following = format!("{statement}\n  end do\nend subroutine\n");
    let folder = Folder::with(&[("a.f90", &format!("{before}{comments}{following}")), ("camfort.toml", config)]);
    let outcome = folder.run(&["check", "--fix", "-q", "--format", "json", "a.f90"]);
    assert!(outcome.status < 2, "{}", outcome.notes);
    let after = folder.text("a.f90");
    after.strip_prefix(before).and_then(|rest| rest.strip_suffix(&following)).unwrap().to_owned()
}

#[test]
fn fixing_changes_nothing_that_is_allowed_or_off() {
    let allowed = "! camfort: allow(S010)\n";
    let old_word = "!= stencil readOnce, reflexive(dim=1) :: a\n";
    let new_word = "!= stencil readOnce, pointed(dim=1) :: a\n";
    let rule_off = "[rules]\nS010 = \"off\"\n";
    assert_eq!(fixed_with(&[allowed, old_word].concat(), "b(i) = a(i+1)", ""), [allowed, new_word].concat());
    assert_eq!(fixed_with(old_word, "b(i) = a(i+1)", rule_off), new_word);
    // The reverse case: the old spelling and the overlong expression are both allowed.
    let missing = "!= stencil reflexive(dim=1) :: a\n";
    let words_off = "[rules]\nS017 = \"off\"\n";
    assert_eq!(fixed_with("!= stencil reflexive(dim=1) :: a, a\n", "b(i) = a(i) + a(i)", words_off), missing);
    let long = "!= stencil readOnce, reflexive(dim=1) + pointed(dim=1) :: a\n";
    assert_eq!(fixed_with(long, "b(i) = a(i)", "[rules]\nS021 = \"off\"\n"), long.replace("reflexive", "pointed"));
}

#[test]
fn inference_says_why_it_leaves_a_file_as_it_is() {
    let two = specified(WRONG).replace("  end do\n", "    b(i) = 2*a(i)\n  end do\n");
    let folder = Folder::with(&[("a.f90", &two), ("camfort.toml", "[rules]\nS010 = \"off\"\n")]);
    let outcome = folder.run(&["infer", "a.f90"]);
    assert_eq!((outcome.status, outcome.output.as_str(), folder.text("a.f90")), (0, "", two));
    assert!(
        outcome.notes.contains("note: 'a.f90' was not modified: its specifications have errors (S010)"),
        "{}",
        outcome.notes
    );
    // An allowed finding is not an error, and the array still counts as specified.
    let allowed = specified(WRONG).replace("    !=", "    ! camfort: allow(S010)\n    !=");
    let folder = Folder::with(&[("a.f90", &allowed)]);
    let outcome = folder.run(&["infer", "a.f90"]);
    assert_eq!((outcome.status, folder.text("a.f90")), (0, allowed));
    assert!(outcome.notes.ends_with("nothing to insert\n"), "{}", outcome.notes);
}

#[test]
fn a_hint_shows_the_reference_as_it_should_be_written() {
    let text = "\
subroutine s(a, b, n)
  integer :: n, i, j, k
  real :: a(n, n), b(n, n)
  do j = 2, n
    do k = 2, n
      do i = 2, n - 1
        != stencil readOnce, pointed(dim=1)*pointed(dim=2, free) :: a
        b(i+1, j) = a(i+1, k+1)
        != stencil readOnce, pointed(dim=1)*pointed(dim=2) :: a
        b(i+1, j) = a(i, &  ! a comment
          ! another
          & j)
      end do
    end do
  end do
end subroutine
      ";
    let fixed = "\
      subroutine s(a, b, n)
      real a(n, n), b(n, n)
      do 10 j = 2, n
      do 10 i = 2, n
c= stencil readOnce, pointed(dim=1)*pointed(dim=2) :: a
10    B(I, J) = A(I-1,
     1 J)
      end
";
    let folder = Folder::with(&[("a.f90", text), ("b.f", fixed)]);
    let output = folder.run(&["check", "--format", "concise", "."]).output;
    // An offset on the left side shifts only the reads that use the same loop variable.
    assert!(
        output.contains("8:21 reads offset (0, 1 free)") && output.contains("offset (0, 0 free), that is 'a(i+1,k)'"),
        "{output}"
    );
    // A reference over several lines.
    assert!(output.contains("is changed to 'b(i,j)', or 'a(i,j)' is changed to 'a(i+1,j)'"), "{output}");
    assert!(output.contains("if 'A(I-1,J)' is changed to 'A(I,J)'"), "{output}");
}

#[test]
fn hints_stay_within_bounds() {
    // The largest integer has no successor, so these offsets must not overflow.
    let lines: String = ["9223372036854775807", "-9223372036854775807", "-9223372036854775807 - 1"]
        .map(|offset| format!("    != stencil readOnce, pointed(dim=1) :: a\n    b(i) = a(i + ({offset}))\n"))
        .concat();
    let folder = Folder::with(&[("a.f90", &KERNEL.replace("    b(i) = a(i) + a(i-1)\n", &lines))]);
    let outcome = folder.run(&["check", "--format", "concise", "a.f90"]);
    assert!(outcome.status == 1 && outcome.output.lines().count() == 3, "{}{}", outcome.output, outcome.notes);
    // The correct reference has the name of another array, and there are too many reads to try them all.
    let renamed = |count: usize| {
        let reads: Vec<String> = (1..count).map(|offset| format!("a(i+{offset})")).collect();
        let sum = reads.join(" + &\n");
        let body = format!("    != stencil readOnce, forward(depth=1, dim=1) :: c\n    b(i) = c(i) + &\n{sum}\n");
        let text = KERNEL.replace("a(n)", "a(n), c(n)").replace("    b(i) = a(i) + a(i-1)\n", &body);
        let output = Folder::with(&[("a.f90", &text)]).run(&["check", "--format", "concise", "a.f90"]).output;
        assert!(output.contains("S010"), "{output}");
        output.contains("'a(i+1)' in line 7 is changed to 'c(i+1)'")
    };
    assert!(renamed(10) && !renamed(300));
}

#[test]
fn subscripts_among_which_are_sections_are_changed_back() {
    let text = "subroutine s(v, n)\n  integer :: n\n  real :: v(n+1,n+1)\n  \
                != stencil readOnce, pointed(dim=2) :: v\n  v(n+1,:) = v(:,n)\nend subroutine\n";
    let output = Folder::with(&[("a.f90", text)]).run(&["check", "a.f90"]).output;
    assert!(output.contains("The code matches the specification if 'v(:,n)' is changed to 'v(n,:)'"), "{output}");
}

/// Among the repairs for one statement, prefer one that also repairs the others. Here, shifting the left side would
/// repair only one.
#[test]
fn the_repair_that_clears_the_most_statements_is_preferred() {
    let text = "subroutine s(a, c, x, y, n)\n  integer :: n, i\n  real :: a(n), c(n), x(n), y(n), r\n  \
                do i = 2, n-2\n    r = a(i+2)\n    \
                != stencil readOnce, forward(depth=1, dim=1, nonpointed) :: a\n    x(i) = r\n    \
                != stencil readOnce, forward(depth=1, dim=1, nonpointed) :: a, c\n    y(i) = r + c(i+1)\n  \
                end do\nend subroutine\n";
    let output = Folder::with(&[("a.f90", text)]).run(&["check", "a.f90"]).output;
    assert_eq!(
        output.matches("matches the specification if 'a(i+2)' in line 5 is changed to 'a(i+1)'\n").count(),
        2,
        "{output}"
    );
}

#[test]
fn a_chain_of_region_variables_is_followed_once() {
    // Each region variable is used four times by the next, so expanding every use would take exponential time.
    let mut text = "module m0\n  != region :: r0 = backward(depth=1, dim=1)\nend module\n".to_owned();
    for level in 1..40 {
        let (inner, last) = (format!("r{}", level - 1), level - 1);
        text += &format!(
            "module m{level}\n  use m{last}\n  != region :: r{level} = {inner}+{inner}+{inner}+{inner}\nend module\n"
        );
    }
    text += &specified("!= stencil readOnce, r39 :: a").replace("  integer", "  use m39\n  integer");
    let folder = Folder::with(&[("a.f90", &text)]);
    let outcome = folder.run(&["check", "--format", "concise", "a.f90"]);
    assert!(
        outcome.status == 0 && outcome.notes.contains("1 specification, all hold"),
        "{}{}",
        outcome.output,
        outcome.notes
    );
}

#[test]
fn findings_in_an_included_file_are_reported_once() {
    let loop_of = |body: &str| KERNEL.replace("    b(i) = a(i) + a(i-1)\n", body);
    let included = specified(WRONG);
    let included = included.split_once("i = 2, n\n").unwrap().1.split_once("  end do").unwrap().0;
    let source = loop_of("#include \"body.inc\"\n#include \"body.inc\"\n");
    let files = [("body.inc", included), ("one.F90", source.as_str()), ("two.F90", source.as_str())];
    let folder = Folder::with(&files);
    for (format, sign) in [
        ("full", "error[S010]"),
        ("concise", "S010"),
        ("json", "\"S010\""),
        ("jsonl", "\"S010\""),
        ("sarif", "\"ruleId\":\"S010\""),
        ("github", "title=S010"),
        ("gitlab", "S010:"),
        ("junit", "testcase name=\"S010"),
    ] {
        let outcome = folder.run(&["check", "--format", format, "."]);
        assert_eq!((outcome.status, outcome.output.matches(sign).count()), (1, 1), "{format}: {}", outcome.output);
        assert!(outcome.notes.contains("; 1 error\n"), "{format}: {}", outcome.notes);
    }
    // A different finding at the same location is still reported.
    let variant_source =
        source.replace("a(n), b(n)", "a(n), b(n+1)").replace("#include \"body.inc\"\n#", "#define b(i) b(i+1)\n#");
    let folder = Folder::with(&[("body.inc", included), ("one.F90", &source), ("two.F90", &variant_source)]);
    let outcome = folder.run(&["check", "--format", "concise", "."]);
    assert_eq!(outcome.output.matches("S010").count(), 2, "{}", outcome.output);
}

#[test]
fn the_lines_of_a_file_that_is_included_twice_are_shown_once() {
    let text = "\
subroutine s(a, b, n)
  integer :: n, i
  real :: a(n), b(n), x
  do i = 2, n - 1
#include \"read.inc\"
#include \"read.inc\"
    != stencil readOnce, pointed(dim=1) :: a
    b(i) = x
  end do
end subroutine
";
    let folder = Folder::with(&[("read.inc", "    x = a(i+1)\n"), ("a.F90", text)]);
    let output = folder.run(&["check", "."]).output;
    assert_eq!(output.matches("x = a(i+1)").count(), 1, "{output}");
}

#[test]
fn lines_may_end_with_a_carriage_return() {
    for end in ["\r", "\r\n"] {
        let text = |comment: &str| specified(comment).replace('\n', end);
        let folder = Folder::with(&[("a.f90", &text(WRONG))]);
        let outcome = folder.run(&["check", "--format", "concise", "a.f90"]);
        assert!(outcome.output.starts_with("a.f90:6:5: S010"), "{}", outcome.output);
        assert_eq!(folder.run(&["infer", "--update", "-q", "--format", "json", "a.f90"]).status, 0);
        assert_eq!(folder.text("a.f90"), text(RIGHT));
        let unspecified_source = KERNEL.replace('\n', end);
        let folder = Folder::with(&[("a.f90", &unspecified_source)]);
        assert_eq!(folder.run(&["infer", "-q", "a.f90"]).status, 0);
        assert_eq!(folder.text("a.f90"), text(RIGHT));
    }
    // The same applies in an inactive branch.
    let branch = format!("#if 0\n{}#endif\n", specified(RIGHT)).replace('\n', "\r");
    let folder = Folder::with(&[("a.F90", &branch)]);
    let output = folder.run(&["check", "--format", "concise", "a.F90"]).output;
    assert!(output.starts_with("a.F90:6:8: S009"), "{output}");
}

#[test]
fn an_unknown_is_not_the_loop_variable() {
    let text =
        "use m\nreal b(9), q(9)\ndo i = 1, 9\n!= stencil pointed(dim=1) :: q\nb(i) = q(i+h) + q(i)\nend do\nend\n";
    let outcome = Folder::with(&[("a.f90", text)]).run(&["check", "a.f90"]);
    assert!(outcome.output.contains("'h' is unknown"), "{}", outcome.output);
}

#[test]
fn an_unknown_is_spelt_as_in_the_source() {
    let text =
        "use m\nreal b(9), q(9)\ndo i = 1, 9\n!= stencil pointed(dim=1) :: q\nb(i) = q(i+Ha&\n&Lo)\nend do\nend\n";
    let outcome = Folder::with(&[("a.f90", text)]).run(&["check", "a.f90"]);
    assert!(outcome.output.contains("'HaLo' is unknown"), "{}", outcome.output);
}

#[test]
fn an_unknown_is_not_spelt_as_the_macro_that_produces_it() {
    let text = "#define THE_H h\nuse m\nreal b(9), q(9)\ndo i = 1, 9\n!= stencil pointed(dim=1) :: q\nb(i) = q(i+THE_H)\nend do\nend\n";
    let outcome = Folder::with(&[("a.F90", text)]).run(&["check", "a.F90"]);
    assert!(outcome.output.contains("'h' is unknown"), "{}", outcome.output);
}

#[test]
fn statements_that_only_resemble_macros_do_not_suggest_fixed_form() {
    let text = "      CHECKED(call start(p), ierr)\n".repeat(3) + "      end\n";
    let outcome = Folder::with(&[("a.F90", &text)]).run(&["check", "--verbose", "a.F90"]);
    assert!(outcome.output.contains("F001") && !outcome.output.contains("F005"), "{}", outcome.output);
}
