//! Tests the default output of `guard`: its opening lines, its examples, and its notes on stencils.

use crate::cli::since::{committed, edit};
use crate::common::Folder;

const MODEL: &str = "\
subroutine step(n, m, t, rate)
  integer :: n, m, i, j
  real :: t(n,m), rate(n,m), a(n,m), b(n,m), c(n), d(n), slope
  a = 0
  a(1,2) = 1
  a(1,3) = 1
  a(1,4) = 1
  a(1,5) = 1
  a(1,6) = 1
  b = a
  call outside(a)
  do j = 1, m
    do i = 2, n
      slope = t(i,j) - t(i-1,j)
      rate(i,j) = 2*slope
    end do
  end do
end subroutine
";

/// Returns the folder of a committed source after some edits.
fn edited(source: &str, edits: &[(&str, &str)]) -> Folder {
    let folder = committed(&[("a.f90", source)]);
    edits.iter().for_each(|(old, new)| edit(&folder, "a.f90", old, new));
    folder
}

#[test]
fn the_report_opens_with_the_arrays_and_shows_three_repairable_uses() {
    let folder = edited(MODEL, &[("a(n,m)", "a(m,n)"), ("c(n), d(n)", "c(0:n-1), d(0:n-1)")]);
    let brief = folder.run(&["guard", "--base", "HEAD.."]);
    let lines = Vec::from_iter(brief.output.lines().take_while(|line| !line.is_empty()));
    let [swapped, reached, settled] = lines[..] else { panic!("{}", brief.output) };
    assert!(swapped.contains("'step::a' changed from (n,m) to (m,n)"), "{swapped}");
    assert!(swapped.ends_with("7 uses left, and `camfort-rs guard --base HEAD.. --fix-code` repairs 6"), "{swapped}");
    assert!(reached.contains("The change reaches 'b'; 1 use left"), "{reached}");
    assert!(settled.ends_with("The layout is new for 'c', 'd'; no use is left"), "{settled}");
    assert_eq!(brief.output.matches("error[G002]").count(), 3, "{}", brief.output);
    assert!(brief.output.contains("is passed to 'outside'") && brief.output.contains("repairs 4 more uses"));

    let concise = folder.run(&["guard", "--base", "HEAD..", "--format", "concise"]);
    assert_eq!((concise.status, &concise.notes), (brief.status, &brief.notes));
    assert_eq!(concise.output.matches("G002 error").count(), 6, "{}", concise.output);
    assert_eq!(folder.run(&["guard", "--verbose"]).output.matches("error[G002]").count(), 7);
}

#[test]
fn a_note_on_a_stencil_names_the_edited_variable() {
    let message = |source: &str, change| edited(source, &[change]).run(&["guard", "--format", "concise"]).output;
    let sign = message(MODEL, ("- t(i-1,j)", "+ t(i-1,j)"));
    assert!(sign.contains("'slope' was edited. The formula of 'rate' changed"), "{sign}");
    let offset = message(&MODEL.replace("slope = ", "if (n == 1 .or. i > m) slope = "), ("t(i-1,j)", "t(i-2,j)"));
    assert!(offset.contains("'slope' was edited. 'rate' reads 't' at other offsets"), "{offset}");
    let constants =
        MODEL.replace("  a = 0", "  real, parameter :: p = 1, q = 2\n  a = 0").replace("2*slope", "p*slope/q");
    assert!(message(&constants, ("p = 1, q = 2", "unused = 5, p = 1, q = 3")).contains("'q' was edited"));
    for own_edit in [("2*slope", "3*slope"), ("i = 2, n", "i = 3, n")] {
        let text = message(MODEL, own_edit);
        assert!(text.contains("'rate'") && !text.contains("was edited"), "{text}");
    }
}

#[test]
fn a_repair_reports_the_edits_of_the_author_but_not_its_own() {
    let source =
        MODEL.replace("  call outside(a)\n", "").replace("2*slope", "2*slope\n      t(i,j) = t(i-1,j)/size(a, 1)");
    let notes = |edits: &[(&str, &str)]| {
        let repaired = edited(&source, edits).run(&["guard", "--fix-code", "--format", "concise"]);
        assert!(repaired.status == 0 && repaired.output.contains("size(a, 2)"), "{}", repaired.output);
        Vec::from_iter(repaired.output.lines().filter(|line| line.contains(": G010 ")).map(str::to_owned))
    };
    let swap = ("a(n,m)", "a(m,n)");
    assert_eq!(notes(&[swap]), [""; 0]);
    let [slip] = &notes(&[swap, ("2*slope", "3*slope")])[..] else { panic!("one note is expected") };
    assert!(slip.contains("'rate'"), "{slip}");
}

#[test]
fn a_repair_keeps_the_note_on_a_constant_from_another_file() {
    let module = "module m\n  real, parameter :: c = 0.5\n  real :: a(3,4), t(9), r(9)\nend module\n";
    let user = "subroutine u\n  use m\n  a(1,2) = 1\n  do i = 2, 9\n    r(i) = c*(t(i) - t(i-1))\n  end do\nend\n";
    let folder = committed(&[("m.f90", module), ("u.f90", user)]);
    edit(&folder, "m.f90", "0.5\n  real :: a(3,4)", "0.25\n  real :: a(4,3)");
    assert!(folder.run(&["guard", "--fix-code", "--verbose"]).output.contains("note[G010]"));
}

#[test]
fn the_uses_that_a_repair_leaves_are_all_shown() {
    let user = format!("subroutine u\n  use m\n{}end\n", "  a(1,2) = 1\n".repeat(5));
    let folder = committed(&[("m.f90", "module m\n  real :: a(3,4)\nend module\n"), ("u.f90", &user)]);
    edit(&folder, "m.f90", "a(3,4)", "a(4,3)");
    assert_eq!(folder.run(&["guard", "--fix-code", "m.f90"]).output.matches("error[G002]").count(), 5);
    assert!(folder.run(&["guard", "--ignore", "G002"]).output.contains("no use is left"));
}

#[test]
fn a_pointer_that_takes_the_new_layout_is_not_an_edited_array() {
    let source =
        "subroutine s\n  real, target :: a(3,4)\n  real, pointer :: p(:,:)\n  p => a\n  p(1,2) = a(1,3)\nend\n";
    let ran = edited(source, &[("a(3,4)", "a(4,3)")]).run(&["guard"]);
    let lines = Vec::from_iter(ran.output.lines().take(2));
    assert!(lines[0].contains("'s::a' changed") && lines[1].contains("The change reaches 'p'"), "{}", ran.output);
}

#[test]
fn a_call_inside_a_macro_is_followed() {
    let source = "#define START(x) call start(x)\nsubroutine s(n)\n  real :: a(9)\n  START(n)\n  a(n) = 1\nend\n";
    let folder = committed(&[("a.F90", source)]);
    edit(&folder, "a.F90", "a(9)", "a(0:8)");
    assert_eq!(folder.run(&["guard", "--fix-code"]).status, 0);
    assert!(folder.text("a.F90").contains("a(n-1) = 1"));
}

#[test]
fn staged_files_are_not_repaired() {
    let folder = edited(MODEL, &[("a(n,m)", "a(m,n)")]);
    for command in ["guard", "check", "lint"] {
        let refused = folder.run(&[command, "--staged", "--fix-code"]);
        assert!(refused.status == 2 && refused.notes.contains("add --diff"), "{}", refused.notes);
        assert_eq!(folder.run(&[command, "--staged", "--fix-code", "--diff"]).status, 0);
    }
}

#[test]
fn no_repair_is_promised_for_an_array_that_may_have_unknown_callers() {
    let source = "\
subroutine apply(p, n, m)
  real :: p(n,m)
  call clear(p, n, m)
end
subroutine clear(x, n, m)
  real :: x(n,m)
  x(1,2) = 0
end
subroutine top
  external apply
  call solve(apply)
end
";
    let swap = [("x(n,m)", "x(m,n)"), ("x(1,2)", "x(2,1)")];
    let folder = edited(source, &swap);
    let ran = folder.run(&["guard"]);
    assert!(ran.output.contains("`--fix-code` keeps it") && !ran.output.contains("repairs"), "{}", ran.output);
    assert!(folder.run(&["guard", "--fix-code"]).output.contains("one of the arrays keeps its layout"));

    let known_callers = edited(&source.replace("  call solve(apply)\n", ""), &swap).run(&["guard"]);
    assert!(known_callers.output.contains("--fix-code` repairs"), "{}", known_callers.output);
}

#[test]
fn a_use_whose_review_an_error_replaces_is_left() {
    let source = "\
subroutine s(n, m, u)
  interface
    subroutine pack(n, m, field)
      real :: field(n,m)
    end subroutine
  end interface
  procedure(pack), pointer :: f
  real :: u(n,m)
  f => pack
  call f(n, m, u)
end
subroutine pack(n, m, field)
  real :: field(n,m)
end
";
    let ran = edited(source, &[("u(n,m)", "u(m,n)")]).run(&["guard"]);
    assert!(ran.output.contains("error[A013]") && ran.output.contains("1 use left"), "{}", ran.output);
}

#[test]
fn long_bounds_are_left_to_the_verbose_report() {
    let [first, second] =
        ["x", "y"].map(|axis| format!("first_{axis}-width_of_the_halo:last_{axis}+width_of_the_halo"));
    let source = format!("subroutine s\n  use grid\n  real :: a({first},{second})\n  a(1,2) = 0\nend\n");
    let folder = edited(&source, &[(&format!("{first},{second}"), &format!("{second},{first}"))]);
    let ran = folder.run(&["guard"]);
    assert!(ran.output.contains("'s::a' has a new layout: dimensions 1 and 2 were swapped; 1 use"), "{}", ran.output);
    assert!(folder.run(&["guard", "--verbose"]).output.contains("'s::a' changed from (first_x"));
}

#[test]
fn a_use_that_never_had_the_rank_of_its_array_is_a_review() {
    let ran = edited("subroutine s\n  real :: t(4,6)\n  t(1,2,3) = 0\nend\n", &[("t(4,6)", "t(6,4)")]).run(&["guard"]);
    assert!(ran.status == 3 && ran.output.contains("neither the old nor the new rank"), "{}", ran.output);

    // This use had the rank of its own branch.
    let source = "subroutine s\n#ifdef A\n  real :: t(4,6,2)\n#else\n  real :: t(4,6)\n#endif\n\
        #ifdef A\n  t(1,2,1) = 0\n#else\n  t(1,2) = 0\n#endif\nend\n";
    let edits = [("t(4,6,2)", "t(4,6,2,3)"), ("t(4,6)", "t(4,6,1,3)"), ("t(1,2)", "t(1,2,1,1)")];
    let ran = edited(source, &edits).run(&["guard"]);
    assert!(ran.status == 1 && ran.output.contains("but the array now has rank 4"), "{}", ran.output);
}

#[test]
fn a_use_that_may_belong_to_a_copy_of_the_program_points_to_exclude() {
    let module = "module header\n  real :: u(4,6)\nend module\n";
    let user = "subroutine start\n  use header\n  u(1,6) = 1\nend\n";
    let folder = committed(&[("model/header.f90", module), ("copy/header.f90", module), ("case/start.f90", user)]);
    edit(&folder, "model/header.f90", "u(4,6)", "u(6,4)");
    assert!(folder.run(&["guard"]).output.contains("list the others under `exclude`"));
}
