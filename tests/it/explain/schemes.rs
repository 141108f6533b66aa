//! The list of schemes, in `explain` and on the page of `infer`.

use crate::common::Folder;

const OPERATORS: &str = "\
module operators
contains
subroutine slope_high(n, dx, q, d)
  real :: dx, q(n), d(n)
  d(1) = (-3*q(1) + 4*q(2) - q(3))/(2*dx)
  do i = 3, n - 2
    d(i) = (q(i+2) + 2*q(i+1) - 2*q(i-1) - q(i-2))/(8*dx) ! <script>x
  end do
  d(n) = d(n-1)
end subroutine
subroutine step(n, dx, r, t, u, v, w, s)
  real :: t(n,n), u(n,n), v(n,n), w(n,n), s(n,n)
  do j = 3, n - 2
    do i = 3, n - 2
      s(i,j) = t(i,j) + r*(t(i-1,j) + t(i+1,j) + t(i,j-1) + t(i,j+1) - 4*t(i,j))
      dvdx = (v(i+1,j) - v(i,j))/dx
      dudy = (u(i,j+1) - u(i,j))/dx
      w(i,j) = dvdx - dudy
      s(i,j) = (7*(t(i,j) + t(i+1,j)) - t(i-1,j) - t(i+2,j))/12*w(i,j)
      s(i,j) = max(t(i-1,j), t(i+1,j))
      s(i,j) = u(i-1,j)
    end do
  end do
end subroutine
subroutine offset(n, a)
  real :: a(n)
  a(2:n) = a(2:n) - a(1:n-1)
end subroutine
subroutine clear(a)
  real :: a(:)
  a = 0
end subroutine
end module
";

fn folder() -> Folder {
    Folder::with(&[("src/a.f90", OPERATORS)])
}

/// Returns the schemes of a file without their line numbers.
fn unnumbered(folder: &Folder) -> Vec<String> {
    let output = folder.run(&["explain", "src/a.f90"]).output;
    output.lines().map(|line| line.split_once(": ").map_or(line, |(_, rest)| rest).to_owned()).collect()
}

#[test]
fn each_scheme_of_a_file_is_listed_once() {
    insta::assert_snapshot!(folder().run(&["explain", "src/a.f90"]).output);
}

#[test]
fn a_procedure_is_found_by_its_name() {
    let folder = folder();
    for name in ["slope_high", "SLOPE_High", "operators::slope_high"] {
        let output = folder.run(&["explain", name]).output;
        assert!(
            output.contains("line 7: first derivative, order 2; reach -2..2") && !output.contains("step"),
            "{output}"
        );
    }
    assert_eq!(folder.run(&["explain", "operators"]).output.matches("operators::").count(), 3);
    assert_eq!(folder.run(&["explain", "clear"]).output, "'clear' has no stencil.\n");
}

#[test]
fn a_procedure_may_be_in_an_included_file_or_in_an_inactive_branch() {
    let procedure =
        |name| format!("subroutine {name}(a, b)\nreal :: a(9), b(9)\nb(2:) = a(2:) - a(:8)\nend subroutine\n");
    let host = format!("#include \"inner.h\"\n#ifdef RARE\n{}#endif\n", procedure("rare"));
    let folder = Folder::with(&[("a.F90", &host), ("inner.h", &procedure("inner"))]);
    for name in ["inner", "rare"] {
        let output = folder.run(&["explain", name]).output;
        assert_eq!(output.matches("first derivative at -1/2, order 2").count(), 1, "{output}");
    }
}

#[test]
fn a_word_wins_over_a_procedure() {
    assert!(folder().run(&["explain", "offset"]).output.contains("The distance of a read"));
    assert!(folder().run(&["explain", "operators::offset"]).output.contains("first derivative"));
}

#[test]
fn an_unknown_procedure_or_file_is_an_error() {
    for (topic, expected) in [("dvdx", "unknown rule, term or procedure 'dvdx'"), ("b.f90", "cannot read 'b.f90'")] {
        let ran = folder().run(&["explain", topic]);
        assert!(ran.status == 2 && ran.notes.contains(expected), "{}", ran.notes);
    }
}

#[test]
fn the_list_depends_neither_on_the_comments_nor_on_the_settings_for_them() {
    let expected = unnumbered(&folder());
    for arguments in [&["infer"][..], &["infer", "--regions"]] {
        let annotated = folder();
        annotated.run(arguments);
        assert_eq!(unnumbered(&annotated), expected);
    }

    let at_result = OPERATORS.replace("      w(i,j) =", "!= stencil forward(depth=1, dim=1)*pointed :: v\nw(i,j) =");
    assert_eq!(unnumbered(&Folder::with(&[("src/a.f90", &at_result)])), expected);
    assert_eq!(unnumbered(&Folder::with(&[("src/a.f90", OPERATORS), ("camfort.toml", "regions = true")])), expected);
}

#[test]
fn the_page_has_the_schemes_of_annotated_code_with_their_weights() {
    let folder = folder();
    folder.run(&["infer"]);
    let page = folder.run(&["infer", "--report", "--format", "html"]).output.replace("&#x2f;", "/");
    for part in ["operators::slope_high", "<td>-1/8</td><td>-1/4</td>", "&lt;script&gt;x", "Laplacian"] {
        assert!(page.contains(part), "{part}: {page}");
    }
}
