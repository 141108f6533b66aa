//! The X rules beyond the marked cases: `debug axes`, conventions and fixes.

use std::path::Path;

use camfort_lint_rules::ProgramFamily;
use camfort_lint_rules::axes::{self, Axes};
use camfort_project::workspace::{Project, SourceOptions};

use crate::common::Folder;

/// Returns a subroutine that sweeps over the arrays of [`plate`] with the given reference to `t`.
fn sweep(number: usize, reference: &str) -> String {
    format!(
        "subroutine sweep{number}()\n  use plate\n  do j = 1, ny\n    do i = 1, nx\n      \
         a(i,j) = b(i,j) + c(i,j)\n      c(i,j) = a(i,j)*b(i,j) + {reference}\n    end do\n  end do\nend subroutine\n"
    )
}

/// Returns a module with four arrays, and one subroutine for each reference.
fn plate(references: &[&str]) -> String {
    let module = "module plate\n  integer, parameter :: nx = 40, ny = 30\n  \
                  real :: a(nx,ny), b(nx,ny), c(nx,ny), t(nx,ny)\nend module\n";
    references.iter().enumerate().fold(module.to_owned(), |text, (number, reference)| text + &sweep(number, reference))
}

fn lint(files: &[(&str, &str)]) -> String {
    Folder::with(files).run(&["lint", "--select", "X", "--format", "concise"]).output
}

#[test]
fn a_deviation_that_recurs_is_a_convention() {
    let mut references = vec!["t(i,j)"; 12];
    references.push("t(j,i)");
    assert_eq!(lint(&[("a.f90", &plate(&references))]).matches("X002").count(), 1);
    references.extend(["t(j,i)"; 2]);
    assert_eq!(lint(&[("a.f90", &plate(&references))]).matches("X002").count(), 0);
}

#[test]
fn a_repeated_axis_is_accepted_in_a_matrix_and_as_a_convention() {
    let findings = |bounds: &str, arrays: usize| {
        let declarations: String = (0..arrays).map(|number| format!("  real :: table{number}({bounds})\n")).collect();
        let unit = format!("subroutine respond()\n  use plate\n{declarations}end subroutine\n");
        lint(&[("a.f90", &(plate(&["t(i,j)"; 40]) + &unit))]).matches("X001").count()
    };
    assert_eq!([findings("nx,ny,nx", 1), findings("nx,ny,nx,ny", 1), findings("nx,ny,nx", 6)], [1, 0, 0]);
}

#[test]
fn the_fix_puts_the_index_of_the_right_axis() {
    let folder = Folder::with(&[("a.f90", &plate(&["t(i,j)", "t(i,j)", "t(i,j)", "t(i,i)", "t(i,j)"]))]);
    folder.run(&["lint", "--select", "X", "--fix", "--fix-code"]);
    assert_eq!(folder.text("a.f90"), plate(&["t(i,j)"; 5]));
}

#[test]
fn debug_lists_axes_with_evidence_from_other_files() {
    let sweeps: String = (0..3).map(|number| sweep(number, "t(i,j)")).collect();
    let folder = Folder::with(&[("plate.f90", &plate(&[])), ("sweeps.f90", &sweeps), ("camfort.toml", "")]);
    let output = folder.run(&["debug", "axes", "plate.f90"]).output;
    for line in ["(nx)", "(ny): kept apart in 4 procedures", "array plate::t: "] {
        assert!(output.contains(line), "{output}");
    }
}

#[test]
fn equal_evidence_of_several_configurations_counts_once() {
    let (path, project) = (Path::new("a.f90"), Project::load(&[], SourceOptions::default()));
    let text = "subroutine s(nx, ny)\n  common /c/ a(9,9)\n  real :: b(nx,ny)\n  do j = 1, ny\n    do i = 1, nx\n      \
                a(i,j) = b(i,j)\n    end do\n    a(1:nx,j) = b(1:nx,j)\n  end do\nend subroutine\n";
    let view = project.view(path, text);
    let evidence = Axes::collect(&view);
    let dump = |copies: usize| {
        let mut family = Axes::default();
        family.solve(&vec![(path, &evidence); copies]);
        axes::dump(&view, family.model())
    };
    assert!(dump(1).contains("members: nx"), "{}", dump(1));
    assert_eq!(dump(3), dump(1));
}
