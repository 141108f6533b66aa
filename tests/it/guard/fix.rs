//! Tests how `guard` updates specifications and region variables after a change of layout.

use std::fs;

use crate::common::{Folder, Ran};

/// The old and the new version of a program.
struct Refactoring(Folder);

impl Refactoring {
    fn of(files: &[(&str, &str, &str)]) -> Self {
        let versions = files.iter().flat_map(|(name, before, after)| {
            [(format!("before/{name}"), (*before).to_owned()), (format!("now/{name}"), (*after).to_owned())]
        });
        let owned_files: Vec<(String, String)> = versions.collect();
        let borrowed_files: Vec<(&str, &str)> =
            owned_files.iter().map(|(name, text)| (name.as_str(), text.as_str())).collect();
        Refactoring(Folder::with(&borrowed_files))
    }

    fn guard(&self, options: &[&str]) -> Ran {
        let format: &[&str] = if options.contains(&"--format") { &[] } else { &["--format", "concise"] };
        let arguments = [&["guard", "--base", "before", "now"], format, options].concat();
        self.0.run(&arguments)
    }

    /// Returns the lines that `--fix` removes and adds. Asserts that `--diff` shows the same without writing, and that
    /// `check` and `guard` are clean afterwards.
    fn fixed(&self, files: &[&str]) -> String {
        let path = |file: &&str| format!("now/{file}");
        let before: Vec<String> = files.iter().map(|file| self.0.text(&path(file))).collect();
        let diff_run = self.guard(&["--diff"]);
        assert_eq!(before, files.iter().map(|file| self.0.text(&path(file))).collect::<Vec<_>>());
        let fixed = self.guard(&["--fix"]);
        assert_eq!(fixed.status, 0, "{}{}", fixed.output, fixed.notes);
        let changed = lines_changed(&fixed.output);
        assert_eq!(changed, lines_changed(&diff_run.output));
        let after: Vec<String> = files.iter().map(|file| self.0.text(&path(file))).collect();
        let second_run = self.guard(&["--fix"]);
        assert_eq!(second_run.status, 0);
        assert!(second_run.notes.contains("no specification to rewrite"), "{}", second_run.notes);
        assert_eq!(after, files.iter().map(|file| self.0.text(&path(file))).collect::<Vec<_>>());
        let guarded = self.guard(&[]);
        assert!(guarded.status == 0 && !guarded.output.contains("G007"), "{}", guarded.output);
        let checked = self.0.run(&["check", "now"]);
        assert_eq!((checked.status, checked.output.as_str()), (0, ""), "{after:?}");
        changed
    }

    /// Returns the findings about specifications.
    fn told(&self, options: &[&str]) -> Vec<String> {
        self.guard(options).output.lines().filter(|line| line.contains("G007")).map(str::to_owned).collect()
    }
}

#[test]
fn an_operator_moves_with_its_dimensions_and_keeps_its_factors() {
    let text = |bounds: &str, operator: &str, value: &str| {
        format!(
            "subroutine s(b, c, z, dx, dy, n, m)\nreal :: t({bounds}), b(n,m), c(5), z(m)\nt = 1\ndo j = 2, m - 1\n\
             do i = 2, n - 1\n!= stencil {operator} :: t\nb(i,j) = {value}\nend do\nend do\nend\n"
        )
    };
    let slopes = (
        "diff(dim=1)/dx + diff(dim=2, at=1/2, grid=z)",
        "(t(i+1,j) - t(i-1,j))/(2*dx) + (t(i,j+1) - t(i,j))/(z(j+1) - z(j))",
    );
    let step = ("value - dy*diff(dim=1, points=-1..0)", "t(i,j) - dy*(t(i,j) - t(i-1,j))");
    for ((operator, value), bounds, new_value, expected) in [
        (
            slopes,
            "m,n",
            "(t(j,i+1) - t(j,i-1))/(2*dx) + (t(j+1,i) - t(j,i))/(z(j+1) - z(j))",
            "diff(dim=2, along=1)/dx + diff(dim=1, along=2, at=1/2, grid=z)",
        ),
        (
            step,
            "0:n-1,m",
            "t(i-1,j) - dy*(t(i-1,j) - t(i-2,j))",
            "value(dim=1, at=-1) - dy*diff(dim=1, at=-1, points=-2..-1)",
        ),
    ] {
        let (before, after) = (text("n,m", operator, value), text(bounds, operator, new_value));
        let changes = Refactoring::of(&[("a.f90", &before, &after)]).fixed(&["a.f90"]);
        assert!(changes.ends_with(&format!("+!= stencil {expected} :: t\n")), "{changes}");
        // An operator that was wrong before is not a matter of the layout.
        let wrong = |text: &str| text.replace("!= stencil ", "!= stencil 2*");
        assert!(Refactoring::of(&[("a.f90", &wrong(&before), &wrong(&after))]).told(&[]).is_empty());
    }
}

/// The changed lines of a unified diff, without the blanks before them.
fn lines_changed(diff: &str) -> String {
    let is_change = |line: &&str| line.starts_with(['+', '-']) && !line.starts_with("+++") && !line.starts_with("---");
    diff.lines().filter(is_change).map(|line| format!("{}{}\n", &line[..1], line[1..].trim_start())).collect()
}

/// Returns a program with a loop over two dimensions.
fn program(declared: &str, above: &str, comments: &str, statement: &str) -> String {
    format!(
        "subroutine step(t, u, b, nx, ny, nz)\n  integer :: nx, ny, nz, i, j\n  real :: {declared}, b(nx,ny)\n{above}  do j = 2, ny - 1\n    do i = 2, nx - 1\n{comments}      {statement}\n    end do\n  end do\nend subroutine\n"
    )
}

const ROW: &str = "      != stencil readOnce, backward(depth=1, dim=1)*pointed(dim=2) :: t\n";

#[test]
fn the_comment_of_a_statement_that_follows_gets_the_inferred_specification() {
    let before = program("t(nx,ny)", "", ROW, "b(i,j) = t(i,j) - t(i-1,j)");
    let old = "-!= stencil readOnce, backward(depth=1, dim=1)*pointed(dim=2) :: t\n";
    let to = |declared: &str, statement: &str| {
        let after = program(declared, "", ROW, statement);
        Refactoring::of(&[("a.f90", &before, &after)]).fixed(&["a.f90"])
    };
    assert_eq!(
        to("t(ny,nx)", "b(i,j) = t(j,i) - t(j,i-1)"),
        format!(
            "{old}+!= stencil readOnce, pointed(along=2, dim=1)* &\n+!= & backward(along=1, depth=1, dim=2) :: t\n"
        )
    );
    assert_eq!(
        to("t(nz,nx,ny)", "b(i,j) = t(1,i,j) - t(1,i-1,j)"),
        format!("{old}+!= stencil readOnce, backward(depth=1, dim=2)*pointed :: t\n")
    );
    // A dimension is removed.
    assert_eq!(
        to("t(nx)", "b(i,j) = t(i) - t(i-1)"),
        format!("{old}+!= stencil readOnce, backward(depth=1, dim=1) :: t\n")
    );
    // A lower bound moves, and the loop stays the same.
    assert_eq!(
        to("t(0:nx-1,ny)", "b(i,j) = t(i-1,j) - t(i-2,j)"),
        format!("{old}+!= stencil readOnce, backward(depth=2, dim=1, nonpointed)*pointed :: t\n")
    );
    // If the code has another fault, the specification is not changed to match it.
    let after = program("t(ny,nx)", "", ROW, "b(i,j) = t(j,i) - t(j,i+1)");
    let faulty_refactoring = Refactoring::of(&[("a.f90", &before, &after)]);
    assert_eq!(faulty_refactoring.told(&[]), [""; 0]);
    assert_eq!(faulty_refactoring.guard(&["--fix"]).status, 1);
    assert_eq!(faulty_refactoring.0.text("now/a.f90"), after);
}

#[test]
fn reads_that_flow_to_a_statement_must_be_updated_too() {
    let comments = "      != stencil readOnce, backward(depth=1, dim=1)*pointed(dim=2) :: t\n";
    let text = |declared: &str, first: &str, second: &str| {
        program(declared, "", &format!("      west = {first}\n{comments}"), &format!("b(i,j) = {second} - west"))
    };
    let before = text("t(nx,ny), west", "t(i-1,j)", "t(i,j)");
    let partial_refactoring = Refactoring::of(&[("a.f90", &before, &text("t(ny,nx), west", "t(i-1,j)", "t(j,i)"))]);
    assert_eq!(partial_refactoring.told(&[]), [""; 0]);
    assert_eq!(partial_refactoring.guard(&["--diff"]).output, "");
    let complete_refactoring = Refactoring::of(&[("a.f90", &before, &text("t(ny,nx), west", "t(j,i-1)", "t(j,i)"))]);
    assert!(
        complete_refactoring.fixed(&["a.f90"]).ends_with(
            "+!= stencil readOnce, pointed(along=2, dim=1)* &\n+!= & backward(along=1, depth=1, dim=2) :: t\n"
        )
    );
}

#[test]
fn only_the_arrays_that_changed_are_rewritten() {
    let comments = "      != stencil readOnce, backward(depth=1, dim=1)*pointed(dim=2) :: t, u\n";
    let before = program("t(nx,ny), u(nx,ny)", "", comments, "b(i,j) = t(i,j) - t(i-1,j) + u(i,j) - u(i-1,j)");
    let after = program("t(ny,nx), u(nx,ny)", "", comments, "b(i,j) = t(j,i) - t(j,i-1) + u(i,j) - u(i-1,j)");
    assert_eq!(
        Refactoring::of(&[("a.f90", &before, &after)]).fixed(&["a.f90"]),
        "-!= stencil readOnce, backward(depth=1, dim=1)*pointed(dim=2) :: t, u\n\
         +!= stencil readOnce, pointed(along=2, dim=1)* &\n\
         +!= & backward(along=1, depth=1, dim=2) :: t\n\
         +!= stencil readOnce, backward(depth=1, dim=1)*pointed(dim=2) :: u\n"
    );
}

#[test]
fn faults_of_an_unchanged_array_are_left_to_check() {
    let comments = "      != stencil readOnce, backward(depth=1, dim=1)*pointed(dim=2) :: t, u\n";
    let before = program("t(nx,ny), u(nx,ny)", "", comments, "b(i,j) = t(i,j) - t(i-1,j) + u(i,j)");
    let after = program("t(ny,nx), u(nx,ny)", "", comments, "b(i,j) = t(j,i) - t(j,i-1) + u(i,j)");
    let refactoring = Refactoring::of(&[("a.f90", &before, &after)]);
    assert_eq!(
        lines_changed(&refactoring.guard(&["--diff"]).output),
        "-!= stencil readOnce, backward(depth=1, dim=1)*pointed(dim=2) :: t, u\n\
         +!= stencil readOnce, pointed(along=2, dim=1)* &\n\
         +!= & backward(along=1, depth=1, dim=2) :: t\n\
         +!= stencil readOnce, backward(depth=1, dim=1)*pointed(dim=2) :: u\n"
    );
}

#[test]
fn two_bounds_are_rewritten_together() {
    let comments = "      != stencil readOnce, atLeast, backward(depth=1, dim=1, nonpointed)*pointed(dim=2) :: t\n      \
                    != stencil readOnce, atMost, backward(depth=3, dim=1, nonpointed)*pointed(dim=2) :: t\n";
    let before = program("t(nx,ny)", "", comments, "b(i,j) = t(i-1,j) - t(i-3,j)");
    let after = program("t(ny,nx)", "", comments, "b(i,j) = t(j,i-1) - t(j,i-3)");
    assert_eq!(
        Refactoring::of(&[("a.f90", &before, &after)]).fixed(&["a.f90"]),
        "-!= stencil readOnce, atLeast, backward(depth=1, dim=1, nonpointed)*pointed(dim=2) :: t\n\
         -!= stencil readOnce, atMost, backward(depth=3, dim=1, nonpointed)*pointed(dim=2) :: t\n\
         +!= stencil readOnce, pointed(along=2, dim=1)* &\n\
         +!= & shifted(along=1, by=-1, dim=2) + pointed(along=2, dim=1)* &\n\
         +!= & shifted(along=1, by=-3, dim=2) :: t\n"
    );
}

#[test]
fn fixed_form_and_comments_over_several_lines_keep_their_signs() {
    let text = |declared: &str, statement: &str| {
        format!(
            "      subroutine s(t, b, nx, ny)\r\n      integer nx, ny, i, j\r\n      real {declared}, b(nx,ny)\r\n      do 10 j = 1, ny\r\n      do 10 i = 2, nx\r\nC= stencil readOnce, &\r\nC= &  backward(depth=1, dim=1)*pointed(dim=2) :: t\r\n10    b(i,j) = {statement}\r\n      end\r\n"
        )
    };
    let before = text("t(nx,ny)", "t(i,j) - t(i-1,j)");
    let refactoring = Refactoring::of(&[("a.f", &before, &text("t(ny,nx)", "t(j,i) - t(j,i-1)"))]);
    refactoring.fixed(&["a.f"]);
    let expected = text("t(ny,nx)", "t(j,i) - t(j,i-1)").replace(
        "C= stencil readOnce, &\r\nC= &  backward(depth=1, dim=1)*pointed(dim=2) :: t\r\n",
        "C= stencil readOnce, pointed(along=2, dim=1)* &\r\nC= & backward(along=1, depth=1, dim=2) :: t\r\n",
    );
    assert_eq!(refactoring.0.text("now/a.f"), expected);
}

const REGION: &str = "  != region :: r = backward(depth=1, dim=1)*pointed(dim=2)\n";
const NAMED: &str = "      != stencil readOnce, r :: t\n";

#[test]
fn a_region_variable_is_renumbered_if_all_that_name_it_follow() {
    let before = program("t(nx,ny)", REGION, NAMED, "b(i,j) = t(i,j) - t(i-1,j)");
    let to = |declared: &str, statement: &str| {
        let after = program(declared, REGION, NAMED, statement);
        Refactoring::of(&[("a.f90", &before, &after)]).fixed(&["a.f90"])
    };
    let old = "-!= region :: r = backward(depth=1, dim=1)*pointed(dim=2)\n";
    assert_eq!(
        to("t(ny,nx)", "b(i,j) = t(j,i) - t(j,i-1)"),
        format!("{old}+!= region :: r = pointed(along=2, dim=1)*backward(along=1, depth=1, dim=2)\n")
    );
    // A new dimension, indexed by a constant or by a variable of the left side.
    assert_eq!(
        to("t(nz,nx,ny)", "b(i,j) = t(1,i,j) - t(1,i-1,j)"),
        format!("{old}+!= region :: r = backward(depth=1, dim=2)*pointed(dim=3)\n")
    );
    assert_eq!(
        to("t(nx,ny,ny)", "b(i,j) = t(i,j,j) - t(i-1,j,j)"),
        format!("{old}+!= region :: r = backward(depth=1, dim=1)*pointed(dim=2)*pointed(along=2, dim=3)\n")
    );
    assert_eq!(to("t(nx)", "b(i,j) = t(i) - t(i-1)"), format!("{old}+!= region :: r = backward(depth=1, dim=1)\n"));
}

#[test]
fn regions_in_terms_of_each_other_are_renumbered_together() {
    let regions = "  != region :: back = backward(depth=1, dim=1)\n  != region :: here = pointed(dim=2)\n  \
                   != region :: r = back*here + pointed(dim=1)*backward(depth=1, dim=2)\n";
    let comments = "      != stencil readOnce, r :: t\n      != stencil readOnce, back*pointed(dim=2) :: u\n";
    let before =
        program("t(nx,ny), u(nx,ny)", regions, comments, "b(i,j) = t(i,j) - t(i-1,j) + t(i,j-1) + u(i,j) + u(i-1,j)");
    let after = program(
        "t(nx,ny,ny), u(nx,ny,ny)",
        regions,
        comments,
        "b(i,j) = t(i,j,j) - t(i-1,j,j) + t(i,j-1,j) + u(i,j,j) + u(i-1,j,j)",
    );
    assert_eq!(
        Refactoring::of(&[("a.f90", &before, &after)]).fixed(&["a.f90"]),
        "-!= region :: back = backward(depth=1, dim=1)\n\
         -!= region :: here = pointed(dim=2)\n\
         -!= region :: r = back*here + pointed(dim=1)*backward(depth=1, dim=2)\n\
         +!= region :: back = backward(depth=1, dim=1)*pointed(along=2, dim=3)\n\
         +!= region :: here = pointed(dim=2)*pointed(along=2, dim=3)\n\
         +!= region :: r = back*here + pointed(dim=1)*backward(depth=1, dim=2)*pointed(along=2, dim=3)\n"
    );
    // Region constants next to a region variable change together with it.
    let swapped =
        program("t(ny,nx), u(ny,nx)", regions, comments, "b(i,j) = t(j,i) - t(j,i-1) + t(j-1,i) + u(j,i) + u(j,i-1)");
    assert_eq!(
        Refactoring::of(&[("a.f90", &before, &swapped)]).fixed(&["a.f90"]),
        "-!= region :: back = backward(depth=1, dim=1)\n\
         -!= region :: here = pointed(dim=2)\n\
         -!= region :: r = back*here + pointed(dim=1)*backward(depth=1, dim=2)\n\
         +!= region :: back = backward(along=1, depth=1, dim=2)\n\
         +!= region :: here = pointed(along=2, dim=1)\n\
         +!= region :: r = back*here + backward(along=2, depth=1, dim=1)*pointed(along=1, dim=2)\n\
         -!= stencil readOnce, back*pointed(dim=2) :: u\n\
         +!= stencil readOnce, back*pointed(along=2, dim=1) :: u\n"
    );
}

#[test]
fn a_region_variable_stays_if_something_that_names_it_did_not_change() {
    let comments = "      != stencil readOnce, r :: t, u\n";
    let before = program("t(nx,ny), u(nx,ny)", REGION, comments, "b(i,j) = t(i,j) - t(i-1,j) + u(i,j) - u(i-1,j)");
    let after = program("t(ny,nx), u(nx,ny)", REGION, comments, "b(i,j) = t(j,i) - t(j,i-1) + u(i,j) - u(i-1,j)");
    assert_eq!(
        Refactoring::of(&[("a.f90", &before, &after)]).fixed(&["a.f90"]),
        "-!= stencil readOnce, r :: t, u\n\
         +!= stencil readOnce, r :: u\n\
         +!= stencil readOnce, pointed(along=2, dim=1)* &\n+!= & backward(along=1, depth=1, dim=2) :: t\n"
    );
    // Both arrays changed, in different ways.
    let after =
        program("t(ny,nx), u(nz,nx,ny)", REGION, comments, "b(i,j) = t(j,i) - t(j,i-1) + u(1,i,j) - u(1,i-1,j)");
    let refactoring = Refactoring::of(&[("a.f90", &before, &after)]);
    assert_eq!(
        lines_changed(&refactoring.guard(&["--fix"]).output),
        "-!= stencil readOnce, r :: t, u\n\
         +!= stencil readOnce, pointed(along=2, dim=1)* &\n\
         +!= & backward(along=1, depth=1, dim=2) :: t\n\
         +!= stencil readOnce, backward(depth=1, dim=2)*pointed :: u\n"
    );
}

#[test]
fn indices_that_moved_leave_a_region_variable_as_it_is() {
    let before = program("t(nx,ny)", REGION, NAMED, "b(i,j) = t(i,j) - t(i-1,j)");
    // If the loop moves too, no specification is out of date.
    let after =
        before.replace("t(nx,ny), b(nx,ny)", "t(0:nx-1,ny), b(0:nx-1,ny)").replace("i = 2, nx - 1", "i = 1, nx - 2");
    assert_ne!(after, before);
    assert_eq!(Refactoring::of(&[("a.f90", &before, &after)]).told(&[]), [""; 0]);
    // Otherwise the offsets change, and renumbering dimensions cannot update the declaration.
    let after = program("t(0:nx-1,ny)", REGION, NAMED, "b(i,j) = t(i-1,j) - t(i-2,j)");
    let refactoring = Refactoring::of(&[("a.f90", &before, &after)]);
    assert_eq!(
        lines_changed(&refactoring.guard(&["--fix"]).output),
        "-!= stencil readOnce, r :: t\n\
         +!= stencil readOnce, backward(depth=2, dim=1, nonpointed)*pointed :: t\n"
    );
}

#[test]
fn a_region_variable_that_becomes_empty_is_reported() {
    let region = "  != region :: r = backward(depth=1, dim=2, nonpointed)\n";
    let comment = "      != stencil readOnce, r*pointed(dim=1) :: t\n";
    let before = program("t(nx,ny)", region, comment, "b(i,j) = t(i,j-1)");
    let after = program("t(nx)", region, comment, "b(i,j) = t(i)");
    let refactoring = Refactoring::of(&[("a.f90", &before, &after)]);
    let messages = refactoring.told(&[]);
    assert!(
        messages.iter().any(|line| line.contains("'r' describes only the dimension that was removed")),
        "{messages:?}"
    );
    assert_eq!(
        lines_changed(&refactoring.guard(&["--fix"]).output),
        "-!= stencil readOnce, r*pointed(dim=1) :: t\n+!= stencil readOnce, pointed :: t\n"
    );
    assert_eq!(refactoring.0.run(&["check", "now", "--format", "concise"]).output.lines().count(), 1);
}

#[test]
fn a_specification_that_becomes_empty_is_reported_and_not_edited() {
    let comments = "      != stencil readOnce, pointed(dim=2) :: t\n";
    let before = program("t(nx,ny)", "", comments, "b(i,j) = t(1,j)");
    let after = program("t(nx)", "", comments, "b(i,j) = t(1)");
    let refactoring = Refactoring::of(&[("a.f90", &before, &after)]);
    assert_eq!(refactoring.told(&["--fix"]).len(), 1);
    assert!(refactoring.guard(&["--format", "full"]).output.contains("no specification can describe the new reads"));
    assert_eq!(refactoring.0.text("now/a.f90"), after);
}

const MODULE: &str =
    "module shapes\n  implicit none\n  != region :: r = backward(depth=1, dim=1)*pointed(dim=2)\nend module\n";

/// A program that uses the module.
fn using(declared: &str, statement: &str) -> String {
    program(declared, "", NAMED, statement).replace("nz)\n", "nz)\n  use shapes\n")
}

#[test]
fn a_region_variable_of_a_module_is_renumbered_for_all_files() {
    let before = using("t(nx,ny)", "b(i,j) = t(i,j) - t(i-1,j)");
    let after = using("t(ny,nx)", "b(i,j) = t(j,i) - t(j,i-1)");
    let rename = |text: &str| text.replace("step", "other");
    let files = [("m.f90", MODULE, MODULE), ("a.f90", &before, &after), ("b.f90", &rename(&before), &rename(&after))];
    assert_eq!(
        Refactoring::of(&files).fixed(&["a.f90", "b.f90", "m.f90"]),
        "-!= region :: r = backward(depth=1, dim=1)*pointed(dim=2)\n\
         +!= region :: r = pointed(along=2, dim=1)*backward(along=1, depth=1, dim=2)\n"
    );
    // A third file is unchanged, and shares only the module's name with the change.
    let unchanged = "subroutine third(p, q, k)\n  use shapes\n  integer :: k, l, m\n  real :: p(k,k), q(k,k)\n  do l = 1, k\n    do m = 2, k\n      != stencil readOnce, r :: p\n      q(m,l) = p(m,l) - p(m-1,l)\n    end do\n  end do\nend subroutine\n";
    let files = [files.as_slice(), &[("c.f90", unchanged, unchanged)]].concat();
    let expanded = "-!= stencil readOnce, r :: t\n+!= stencil readOnce, pointed(along=2, dim=1)* &\n+!= & backward(along=1, depth=1, dim=2) :: t\n";
    assert_eq!(Refactoring::of(&files).fixed(&["a.f90", "b.f90", "c.f90", "m.f90"]), expanded.repeat(2));
}

#[test]
fn components_are_followed() {
    let text = |declared: &str, first: &str, second: &str| {
        format!(
            "module shapes\n  type grid\n    real :: {declared}\n  end type\n{REGION}contains\n  subroutine step(g, b, w)\n    type(grid) :: g\n    real :: b(10,20), w\n    integer :: i, j\n    != stencil readOnce, r :: t\n    do j = 1, 20\n      do i = 2, 10\n        w = g%{first}\n        b(i,j) = w - g%{second}\n      end do\n    end do\n    do concurrent (j = 1:20, i = 2:10)\n      != stencil readOnce, r :: g%t\n      if (w > 0) b(i,j) = g%{first} - g%{second}\n    end do\n  end subroutine\nend module\n"
        )
    };
    let before = text("t(10,20)", "t(i,j)", "t(i-1,j)");
    let folder = Folder::with(&[("src/a.f90", &before), ("before/a.f90", &before)]);
    assert_eq!(folder.run(&["check", "src"]).status, 0);
    fs::write(folder.path("src/a.f90"), text("t(20,10)", "t(j,i)", "t(j,i-1)")).unwrap();
    assert_eq!(folder.run(&["check", "src"]).status, 1);
    let fixed = folder.run(&["guard", "--base", "before", "--fix", "src"]);
    assert_eq!(
        lines_changed(&fixed.output),
        "-!= region :: r = backward(depth=1, dim=1)*pointed(dim=2)\n\
         +!= region :: r = pointed(along=2, dim=1)*backward(along=1, depth=1, dim=2)\n"
    );
    assert_eq!(folder.run(&["check", "src"]).status, 0);
}

#[test]
fn a_half_done_refactoring_leaves_the_region_variable() {
    let before = using("t(nx,ny)", "b(i,j) = t(i,j) - t(i-1,j)");
    let after = using("t(ny,nx)", "b(i,j) = t(j,i) - t(j,i-1)");
    let rename = |text: &str| text.replace("step", "other");
    let partly_updated = rename(&before).replace("t(nx,ny), b", "t(ny,nx), b");
    let files = [("m.f90", MODULE, MODULE), ("a.f90", &before, &after), ("b.f90", &rename(&before), &partly_updated)];
    let refactoring = Refactoring::of(&files);
    assert_eq!(refactoring.guard(&["--fix"]).status, 1);
    assert_eq!(refactoring.0.text("now/m.f90"), MODULE);
    assert_eq!(refactoring.0.text("now/b.f90"), partly_updated);
}

#[test]
fn an_included_comment_is_edited_but_not_one_above_a_macro() {
    let body = |statement: &str| {
        format!("  do j = 2, ny - 1\n    do i = 2, nx - 1\n{ROW}      {statement}\n    end do\n  end do\n")
    };
    let host = |declared: &str| {
        format!(
            "subroutine step(t, b, nx, ny)\n  integer :: nx, ny, i, j\n  real :: {declared}, b(nx,ny)\n  include 'body.inc'\nend subroutine\n"
        )
    };
    let after = body("b(i,j) = t(j,i) - t(j,i-1)");
    let refactoring = Refactoring::of(&[
        ("a.f90", &host("t(nx,ny)"), &host("t(ny,nx)")),
        ("body.inc", &body("b(i,j) = t(i,j) - t(i-1,j)"), &after),
    ]);
    assert!(refactoring.guard(&[]).output.contains("pointed(along=2, dim=1)*backward(along=1, depth=1, dim=2) :: t"));
    assert_eq!(refactoring.guard(&["--fix"]).status, 0);
    assert!(refactoring.0.run(&["check", "now"]).notes.contains("1 specification, all hold"));
    assert_eq!(refactoring.0.text("now/a.f90"), host("t(ny,nx)"));

    let text =
        |declared: &str, statement: &str| format!("#define STEP {statement}\n{}", program(declared, "", ROW, "STEP"));
    let after = text("t(ny,nx)", "b(i,j) = t(j,i) - t(j,i-1)");
    let refactoring = Refactoring::of(&[("a.F90", &text("t(nx,ny)", "b(i,j) = t(i,j) - t(i-1,j)"), &after)]);
    refactoring.guard(&["--fix"]);
    assert_eq!(refactoring.0.text("now/a.F90"), after);
}

#[test]
fn a_declaration_in_an_included_file_is_reported_with_its_new_text() {
    let text = |declared: &str, statement: &str| program(declared, "  include 'r.inc'\n", NAMED, statement);
    let before = text("t(nx,ny)", "b(i,j) = t(i,j) - t(i-1,j)");
    let after = text("t(ny,nx)", "b(i,j) = t(j,i) - t(j,i-1)");
    let refactoring = Refactoring::of(&[("a.f90", &before, &after), ("r.inc", REGION, REGION)]);
    let messages = refactoring.told(&["--fix"]);
    assert!(matches!(messages.as_slice(), [line] if line.contains("r.inc")), "{messages:?}");
    assert!(
        messages[0].contains("region :: r = pointed(along=2, dim=1)*backward(along=1, depth=1, dim=2)"),
        "{messages:?}"
    );
    assert_eq!((refactoring.0.text("now/a.f90"), refactoring.0.text("now/r.inc")), (after, REGION.to_owned()));
}

#[cfg(unix)]
#[test]
fn a_file_that_cannot_be_written_holds_up_no_other() {
    let before = program("t(nx,ny)", "", ROW, "b(i,j) = t(i,j) - t(i-1,j)");
    let after = program("t(ny,nx)", "", ROW, "b(i,j) = t(j,i) - t(j,i-1)");
    let rename = |text: &str| text.replace("step", "other");
    let refactoring = Refactoring::of(&[("a.f90", &before, &after), ("b.f90", &rename(&before), &rename(&after))]);
    let path = refactoring.0.path("now/a.f90");
    let mut permissions = fs::metadata(&path).unwrap().permissions();
    permissions.set_readonly(true);
    fs::set_permissions(&path, permissions).unwrap();
    let outcome = refactoring.guard(&["--fix"]);
    assert_eq!(outcome.status, 2);
    assert!(outcome.notes.contains("a.f90' is read-only"), "{}", outcome.notes);
    assert_eq!(refactoring.0.text("now/a.f90"), after);
    assert!(refactoring.0.text("now/b.f90").contains("!= & backward(along=1, depth=1, dim=2) :: t"));
}

#[test]
fn two_arrays_of_one_statement_are_rewritten_at_once() {
    let comments = ROW.replace(":: t", ":: t; readOnce, backward(depth=1, dim=1)*pointed :: u");
    let before = program("t(nx,ny), u(nx,ny)", "", &comments, "b(i,j) = t(i,j) - t(i-1,j) + u(i,j) - u(i-1,j)");
    let after = program("t(ny,nx), u(ny,nx)", "", &comments, "b(i,j) = t(j,i) - t(j,i-1) + u(j,i) - u(j,i-1)");
    let fixed = Refactoring::of(&[("a.f90", &before, &after)]).fixed(&["a.f90"]);
    assert!(fixed.ends_with(
        "+!= stencil readOnce, pointed(along=2, dim=1)* &\n+!= & backward(along=1, depth=1, dim=2) :: t, u\n"
    ));
    assert_eq!(fixed.matches("+!= stencil").count(), 1, "{fixed}");
}

/// Replaces the bounds in a file, and returns its text after `--fix-code`, which must finish the change.
fn repaired(name: &str, text: &str, [old, new]: [&str; 2]) -> String {
    let refactoring = Refactoring::of(&[(name, text, &text.replacen(old, new, 1))]);
    let outcome = refactoring.guard(&["--fix", "--fix-code"]);
    assert_eq!(outcome.status, 0, "{}{}", outcome.output, outcome.notes);
    refactoring.0.text(&format!("now/{name}"))
}

#[test]
fn a_repair_continues_a_line_in_fixed_form_and_keeps_its_sequence_number() {
    let statement = "      curve = height(i-1,m) - 2.0*height(i,m) + 1.00000000*height(i+1,m)";
    let program = |line: &str| format!("      real height(7,3)\n{line}\n      end\n");
    let expected = |number: &str| {
        let first = "      curve = height(i-1,m-1) - 2.0*height(i,m-1) +";
        let first = if number.is_empty() { first.to_owned() } else { format!("{first:72}{number}") };
        program(&format!("{first}\n     &    1.00000000*height(i+1,m-1)")).replace("7,3", "7,0:2")
    };
    for number in ["", "RIDG0020"] {
        assert_eq!(repaired("a.f", &program(&format!("{statement}{number}")), ["7,3", "7,0:2"]), expected(number));
    }
}

#[test]
fn a_continuation_character_stays_in_its_column_when_subscripts_move() {
    for mark in ['x', '1', '_', '&'] {
        let program = |bounds: &str, first: &str, second: &str| {
            format!("      real a({bounds})\n      a({first},\n     {mark}{second}) = 1\n      end\n")
        };
        assert_eq!(repaired("a.f", &program("3,2", "i", "j"), ["3,2", "2,3"]), program("2,3", "j", "i"));
    }
}

#[test]
fn a_repair_continues_a_line_in_free_form_outside_character_constants() {
    let label = "a, b ".repeat(21);
    let text = format!("real :: t(7)\n!$ print *, t(k), t(l), '{label}' ! t(k)\nend\n");
    let expected = format!("real :: t(0:6)\n!$ print *, t(k-1), t(l-1), &\n!$ &   '{label}' ! t(k)\nend\n");
    assert_eq!(repaired("a.f90", &text, ["t(7)", "t(0:6)"]), expected);
}

#[test]
fn the_subscripts_in_a_directive_follow() {
    let text = "real :: t(7,3)\nt = 0\n!$acc update host(t(1:7, j)) device(t)\nend\n";
    let expected = "real :: t(3,7)\nt = 0\n!$acc update host(t(j, 1:7)) device(t)\nend\n";
    assert_eq!(repaired("a.f90", text, ["t(7,3)", "t(3,7)"]), expected);
}

#[test]
fn an_operator_follows_an_array_that_is_transposed_against_the_left_side() {
    let program = |bounds: &str, [outer, inner]: [&str; 2], operator: &str, difference: &str| {
        format!(
            "subroutine tilt(n, m, s, g)\nreal :: s({bounds}), g(n,m)\ndo {outer}\ndo {inner}\n\
             != stencil {operator} :: s\ng(i,j) = {difference}\nend do\nend do\nend\n"
        )
    };
    let (i, j) = ("i = 1, n", "j = 1, m - 1");
    let plain = program("n,m", [j, i], "diff(dim=2, at=1/2)", "s(i,j+1) - s(i,j)");
    let transposed = program("m,n", [i, j], "diff(dim=1, along=2, at=1/2)*value(dim=2, along=1)", "s(j+1,i) - s(j,i)");
    assert_eq!(repaired("a.f90", &plain, ["s(n,m)", "s(m,n)"]), transposed);
    assert_eq!(repaired("a.f90", &transposed, ["s(m,n)", "s(n,m)"]), plain);
}

#[test]
fn bounds_that_override_a_dimension_attribute_are_not_another_edit() {
    let text = "real, dimension(4,3) :: a, b\nb = 1\na = b\ndo i = 1, 3\ns = s + sum(b(:,i) - a(:,i))\nend do\nend\n";
    assert!(repaired("a.f90", text, [":: a,", ":: a(4,0:2),"]).contains("a(:,i-1)"));
}

#[test]
fn an_interface_body_must_not_change_without_its_procedure() {
    let text = "interface\nsubroutine fill(u)\nreal :: u(4,3)\nend\nend interface\nreal :: a(4,3)\ncall fill(a)\nend\n\
                subroutine fill(x)\nreal :: x(4,3)\nx(1,2) = 1\nend\n";
    for (bounds, status) in [("u(0:5,3)", 1), ("u(3,4)", 1), ("u(4,4)", 1), ("u(0:3,3)", 0), ("u(4,*)", 0)] {
        let outcome = Refactoring::of(&[("a.f90", text, &text.replace("u(4,3)", bounds))]).guard(&[]);
        assert_eq!(outcome.status, status, "{bounds}: {}", outcome.output);
    }
}

#[test]
fn a_note_lists_the_arrays_that_followed() {
    let text = "real :: a(4,2), b(4,2)\nb = a\ncall show(a)\nend\nsubroutine show(x)\nreal :: x(4,2)\nend\n";
    let refactoring = Refactoring::of(&[("a.f90", text, &text.replace("a(4,2)", "a(2,4)"))]);
    let notes = refactoring.guard(&["--fix", "--fix-code"]).notes;
    let followers =
        "  main program::b follows main program::a at now/a.f90:2\n  show::x follows main program::a at now/a.f90:3\n";
    assert!(
        notes.contains("note: 2 arrays follow the new layout, and 0 places") && notes.contains(followers),
        "{notes}"
    );
}

#[test]
fn nothing_is_edited_if_a_kept_name_is_misspelt() {
    let text = "real :: a(4,2), buffer(4,2)\nbuffer = a\nend\n";
    let refactoring = Refactoring::of(&[("a.f90", text, &text.replace("a(4,2)", "a(2,4)"))]);
    let outcome = refactoring.guard(&["--fix", "--fix-code", "--keep", "bufer"]);
    assert!(outcome.status == 2 && outcome.output.is_empty() && outcome.notes.contains("'bufer'"), "{}", outcome.notes);
}

/// Swaps an array that is passed to one of two namesakes, given the bounds in the second.
fn swap_with_namesakes(bounds: &str) -> (Refactoring, Ran) {
    let namesake = |bounds| format!("subroutine wrap(n, m, x)\nreal :: x({bounds})\nx(1,2) = 0\nend\n");
    let main = |bounds| format!("parameter (n = 4, m = 3)\nreal :: t({bounds})\ncall wrap(n, m, t)\nend\n");
    let refactoring = Refactoring::of(&[
        ("main.f90", &main("n,m"), &main("m,n")),
        ("parallel.f90", &namesake("n,m"), &namesake("n,m")),
        ("serial.f90", &namesake(bounds), &namesake(bounds)),
    ]);
    refactoring.guard(&["--fix", "--fix-code"]);
    let verdict = refactoring.guard(&[]);
    (refactoring, verdict)
}

#[test]
fn all_namesakes_of_a_callee_follow_a_swap() {
    let (refactoring, verdict) = swap_with_namesakes("n,m");
    assert_eq!(verdict.status, 0, "{}", verdict.output);
    for file in ["now/parallel.f90", "now/serial.f90"] {
        assert!(refactoring.0.text(file).contains("x(m,n)\nx(2,1) = 0"), "{file}");
    }
}

#[test]
fn a_namesake_with_other_bounds_needs_a_review_after_a_swap() {
    for bounds in ["n,m-1", "m,n", "2,6"] {
        assert_eq!(swap_with_namesakes(bounds).1.status, 3, "{bounds}");
    }
}
