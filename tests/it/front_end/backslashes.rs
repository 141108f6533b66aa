//! Lines that end in a backslash.

use crate::common::Folder;

#[test]
fn a_backslash_joins_lines_unless_it_may_be_fortran() {
    for (name, text, statement_count) in [
        ("a.f90", "x = 1 \\ \r\n     + 2\r\n", 1),
        ("a.f", "      x = 1 + \\ \nc\n      y = 2 \\\n      + 3\n", 2),
        ("a.f90", "x = 'a\\\nb'\ny = 2\n", 2),
        ("a.F", "c comment\r\n      x = 'a\\ \r\n      b'\r\n", 1),
        ("a.F90", "x = 1 ! \\ \ny = 2\n", 1),
        ("a.f90", "x = 1 ! \\\n! \\\ny = 2\n", 2),
        ("a.f", "      x = 1H\\\n      y = 2\n     \\\n      z = 3\n", 3),
        ("a.f", "      x = 'a\\\n     &b'\n    1 format(a,\\\n     &)\n", 2),
        ("a.f", &format!("{:72}\\\n      y = 2\n", "      x = 1"), 2),
    ] {
        let statements = Folder::with(&[(name, text)]).run(&["debug", "statements", name]).output;
        assert!(statements.lines().count() == statement_count && !statements.contains('&'), "{text}{statements}");
    }
}

#[test]
fn a_joined_statement_is_annotated_and_repaired() {
    let source = "real q(9), r(9)\ndo i = 2, 7\nr(i) = q(i-1) \\\n+ q(i+1)\nend do\nend\n";
    let folder = Folder::with(&[("a.f90", source)]);
    folder.run(&["infer"]);
    let annotated = folder.text("a.f90");
    assert!(annotated.contains(":: q\nr(i) = q(i-1) \\\n+"), "{annotated}");

    let folder = Folder::with(&[("a.f90", &annotated.replace("i+1", "i+2"))]);
    folder.run(&["check", "--fix", "--fix-code"]);
    assert_eq!(folder.text("a.f90"), annotated);
}
