//! Tests which names denote the same array.

use super::*;

#[test]
fn components_are_arrays_too() {
    let before = "\
module grids
  type grid
    real :: t(4,5)
  end type
contains
  subroutine fill(g)
    type(grid) :: g
    g%t(1,2) = 0
    g%t(2,3) = 0
  end subroutine
end module
";
    let after = before.replace("t(4,5)", "t(5,4)").replace("t(1,2)", "t(2,1)");
    assert_eq!(lines_with_class(&compare_sources(before, &after), UseClass::Stale), [9]);
}

#[test]
fn separate_programs_are_kept_apart() {
    let program = |bounds: &str, index: &str| {
        format!(
            "program main\n  common /fields/ t{bounds}\n  call fill(t)\n  t{index} = 0\nend\n\
             subroutine fill(t)\n  real :: t{bounds}\n  t{index} = 0\nend\n"
        )
    };
    let (first_program, second_program) = (program("(10,20)", "(1,2)"), program("(30)", "(3)"));
    let before = snapshot(&[("one/a.f90", &first_program)]);
    // A second program with the same names does not change the first.
    let both_programs = snapshot(&[("one/a.f90", &first_program), ("other/a.f90", &second_program)]);
    assert!(reported_uses(&compare(before, both_programs.clone())).is_empty());
    let changed_program = program("(20,10)", "(1,2)");
    let comparison =
        compare(both_programs, snapshot(&[("one/a.f90", &changed_program), ("other/a.f90", &second_program)]));
    assert_eq!(lines_with_class(&comparison, UseClass::Stale), [4, 8], "{:?}", reported_uses(&comparison));
}

#[test]
fn other_names_of_an_array_are_the_array() {
    let before = "\
module grids
  type grid
    real :: t(4,5)
  end type
  interface
    module subroutine fill(x)
      real :: x(4,5)
    end subroutine
  end interface
contains
  subroutine work(g)
    type(grid) :: g
    associate (q => g%t)
      q(1,2) = 0
    end associate
    block
      real :: t(4,5)
      t(1,2) = 0
    end block
  end subroutine
end module
submodule (grids) inner
contains
  module procedure fill
    x(1,2) = 0
    x(2,3) = 0
  end procedure
end submodule
";
    let after = before.replacen("t(4,5)", "t(5,4)", 1).replace("x(4,5)", "x(5,4)").replace("x(1,2)", "x(2,1)");
    assert_eq!(
        lines_with_class(&compare_sources(before, &after), UseClass::Stale),
        [14, 26],
        "{:?}",
        reported_uses(&compare_sources(before, &after))
    );
}

#[test]
fn blank_common_loses_members_like_a_named_block() {
    for block in ["/c/", "//"] {
        let reader = format!("subroutine get(r)\ncommon {block} x, y\nr = x\nend\n");
        let before = format!("subroutine put(r)\ncommon {block} x, y\nx = r\ny = 0\nend\n{reader}");
        let after = format!("module m\nreal :: x\nend\nsubroutine put(r)\nuse m\nx = r\nend\n{reader}");
        let [lost, _] = compare_sources(&before, &after).correspondence.unshared_members;
        assert_eq!(Vec::from_iter(lost.iter().map(ToString::to_string)), [format!("{block}y")]);
    }
}

/// Returns a module of 10 lines, whose type has an array with some bounds. Line 8 uses that array.
fn module_with_type(module: &str, attribute: &str, bounds: &str) -> String {
    format!(
        "module {module}\n type{attribute} :: grid\n real :: t({bounds})\n end type\n type(grid) :: g\ncontains\n \
         subroutine clear(i, j)\n g%t(i,j) = 0\n end subroutine\nend module\n"
    )
}

#[test]
fn types_of_one_name_differ_unless_the_standard_joins_them() {
    for (attribute, stale_lines) in [("", &[8][..]), (", bind(c)", &[8, 13, 18])] {
        let program = |bounds| module_with_type("ice", attribute, bounds) + &module_with_type("sea", attribute, "3,5");
        assert_eq!(lines_with_class(&compare_sources(&program("3,5"), &program("5,3")), UseClass::Stale), stale_lines);
    }
}

#[test]
fn a_type_keeps_its_components_in_another_module() {
    let comparison = compare_sources(&module_with_type("ice", "", "3,5"), &module_with_type("sea", "", "5,3"));
    assert_eq!(lines_with_class(&comparison, UseClass::Stale), [8]);
}
