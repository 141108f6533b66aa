//! The drawing of a stencil, which `explain` and the findings share.

use crate::common::Folder;

const SOURCE: &str = "\
subroutine relax(n, dx, p, w, r)
  real :: p(n,n), w(n,n), r(n,n)
  do j = 2, n - 1
    do i = 2, n - 1
      r(i,j) = 3*p(i-1,j) + 5*p(i+1,j) + 7*p(i,j-1) + 9*p(i,j+1) - 24*p(i,j)
      r(i,j) = w(i,j)*max(p(i-1,j), &
        p(i,j+1))
      != stencil diff2(dim=1) + diff2(dim=2) :: p
      r(i,j) = p(i-1,j) + p(i+1,j) + p(i,j-1) - p(i,j+1) - 4*p(i,j)
    end do
  end do
end subroutine
";

fn output(arguments: &[&str]) -> String {
    Folder::with(&[("a.f90", SOURCE)]).run(arguments).output
}

#[test]
fn the_weights_or_the_points_of_a_statement_are_drawn_as_a_grid() {
    insta::assert_snapshot!(output(&["explain", "a.f90:5"]) + &output(&["explain", "a.f90:6"]));
}

#[test]
fn any_line_of_a_statement_or_of_its_comment_selects_it() {
    for (place, same_place) in [("a.f90:5", "./a.f90:5:7"), ("a.f90:6", "a.f90:7"), ("a.f90:9", "a.f90:8")] {
        assert_eq!(output(&["explain", place]), output(&["explain", same_place]));
    }
}

#[test]
fn a_place_without_a_stencil_is_an_error() {
    for (place, expected) in [("a.f90:2", "has no array computation"), ("b.f90:5", "cannot read 'b.f90'")] {
        let ran = Folder::with(&[("a.f90", SOURCE)]).run(&["explain", place]);
        assert!(ran.status == 2 && ran.notes.contains(expected), "{}", ran.notes);
    }
}

#[test]
fn findings_and_specifications_keep_two_dimensions() {
    insta::assert_snapshot!(output(&["check"]) + &output(&["explain", "diff2(dim=1) + diff2(dim=2) :: p"]));
}

#[test]
fn a_read_without_a_weight_does_not_widen_the_grid() {
    let grid = |term: &str| {
        let text = SOURCE.replace("24*p(i,j)", &format!("24*p(i,j){term}"));
        let output = Folder::with(&[("a.f90", &text)]).run(&["explain", "a.f90:5"]).output;
        output.lines().find(|line| line.contains(" -24 ")).expect("the weights are drawn").to_owned()
    };
    assert_eq!(grid(" + p(i-3,j) - p(i-3,j)"), grid(""));
}
