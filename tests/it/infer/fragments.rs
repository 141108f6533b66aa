//! Included files with the suffix of a source file, which are analysed through the files that include them.

use crate::common::{Folder, git};

const HOST: &str = "subroutine slope(h, s)\nreal :: h(9), s(9)\ns(2:9) = h(1:8)\n#include \"loop.f90\"\nend\n";
const BODY: &str = "s(i) = h(i+1) - h(i)\n";
const COMMENT: &str = "!= stencil diff(dim=1, at=1/2) :: h\n";

/// Returns a project in which `host.F90` includes a loop, which includes its body.
fn project(body: &str, other_files: &[(&str, &str)]) -> Folder {
    let nest = "do i = 2, 8\ninclude 'body.f90'\nend do\n";
    let files = [("camfort.toml", ""), ("host.F90", HOST), ("loop.f90", nest), ("body.f90", body)];
    Folder::with(&[&files, other_files].concat())
}

fn procedure(body: &str) -> String {
    format!("subroutine p(h, s)\nreal h(9), s(9)\ndo i = 1, 8\n{body}end do\nend\n")
}

fn disabled_inclusion(name: &str) -> String {
    format!("#if 0\n#include \"{name}\"\n#endif\n")
}

#[test]
fn a_body_is_annotated_even_if_its_first_includer_does_not_compile_it() {
    let folder = project(BODY, &[("a.F90", &disabled_inclusion("body.f90"))]);
    folder.run(&["infer"]);
    assert_eq!(folder.text("body.f90"), format!("{COMMENT}{BODY}"));
    assert_eq!(folder.run(&["check", "--require"]).status, 0);
}

#[test]
fn a_wrong_offset_is_reported_once_and_is_not_fixed() {
    let body = format!("{COMMENT}{}", BODY.replace("i+1", "i-1"));
    let folder = project(&body, &[("other.F90", &HOST.replace("slope", "other"))]);
    let checked = folder.run(&["check", "--fix", "--fix-code", "--format", "concise"]);
    assert_eq!((checked.status, checked.output.lines().count()), (1, 1), "{}", checked.output);
    assert!(checked.output.contains("No automatic fix"), "{}", checked.output);
    assert_eq!(folder.run(&["check", "loop.f90"]).status, 1);
}

#[test]
fn a_host_that_is_not_named_is_neither_edited_nor_reported() {
    let folder = project(BODY, &[]);
    folder.run(&["infer", "body.f90"]);
    assert_eq!((folder.text("body.f90"), folder.text("host.F90").as_str()), (format!("{COMMENT}{BODY}"), HOST));
    assert_eq!(folder.run(&["check", "--require", "body.f90"]).status, 0);
}

#[test]
fn a_fragment_without_comments_is_copied_too() {
    let folder = project(BODY, &[]);
    folder.run(&["infer", "--output", "out"]);
    assert_eq!(folder.text("out/loop.f90"), folder.text("loop.f90"));
    assert_eq!(folder.text("out/body.f90"), format!("{COMMENT}{BODY}"));
}

#[test]
fn a_file_that_no_host_compiles_is_analysed_by_itself() {
    let source = procedure(BODY);
    let in_cycle = format!("{source}{}", disabled_inclusion("a.F90"));
    for source in [source, in_cycle] {
        let folder = Folder::with(&[("a.F90", &disabled_inclusion("b.F90")), ("b.F90", &source)]);
        folder.run(&["infer"]);
        assert!(folder.text("b.F90").contains(COMMENT), "{source}");
    }
}

#[test]
fn guard_compares_the_hosts_of_an_edited_fragment() {
    let folder = project(BODY, &[]);
    for arguments in [&["init", "-q"][..], &["add", "."], &["commit", "-qm", "old"]] {
        git(&folder, ".", arguments, "");
    }
    std::fs::write(folder.path("body.f90"), BODY.replace("i+1", "i-1")).expect("the folder is writable");
    for path in [".", "body.f90"] {
        assert!(folder.run(&["guard", "--same-results", path]).output.contains("G012"), "{path}");
    }
}

#[test]
fn whole_procedures_are_analysed_by_themselves_unless_they_need_a_macro_of_the_host() {
    let host = "#define SP\n#define STEP 1\n#include \"b.F90\"\n";
    for source in [
        format!("#ifdef SP\nsubroutine t\nend\n#else\n{}#endif\n", procedure(BODY)),
        format!("#ifndef SP\n{}#endif\n", procedure(&format!("{BODY}print *, 'SP'\n"))),
        procedure(&BODY.replace('1', "STEP")),
    ] {
        let folder = Folder::with(&[("a.F90", host), ("b.F90", &source)]);
        folder.run(&["infer"]);
        assert_eq!(folder.run(&["check", "--error-on-warning"]).status, 0, "{source}");
        folder.run(&["infer", "--update"]);
        assert!(folder.text("b.F90").contains(COMMENT), "{source}");
    }
}

#[test]
fn a_filter_selects_the_comments_of_a_fragment() {
    let host = "module m\ncontains\nInclude 'b.f90'\nend\n";
    let other = procedure(BODY).replace('p', "q").replace('h', "g");
    for filter in ["--lines=4", "--procedure=p", "--array=h"] {
        let folder = Folder::with(&[("camfort.toml", ""), ("a.f90", host), ("b.f90", &(procedure(BODY) + &other))]);
        folder.run(&["infer", filter, "b.f90"]);
        assert_eq!(folder.text("b.f90"), procedure(&format!("{COMMENT}{BODY}")) + &other, "{filter}");
    }
}

#[test]
fn a_namesake_of_a_fragment_has_its_own_host() {
    let other_host = procedure("include 'body.f90'\n");
    let folder = project(BODY, &[("x/a.f90", &other_host), ("x/body.f90", "s(i) = h(i+1)\n")]);
    folder.run(&["infer"]);
    assert!(folder.text("body.f90").starts_with(COMMENT) && folder.text("x/body.f90").contains("at=1)"));
}
