//! The files that `guard` compares, edits and reports on when a change affects other parts of the project.

use std::fs;

use crate::cli::git_checkouts::{CALM, FILL, STATE, expect, model, run_git, transpose};
use crate::cli::since::{committed, edit};
use crate::common::Folder;

#[test]
fn a_changed_layout_is_compared_in_the_whole_project() {
    let folder = model();
    transpose(&folder, "grid/state.f90");
    run_git(&folder, ".", &["add --all"]);
    for (directory, arguments) in [
        (".", "guard grid/state.f90"),
        (".", "guard --staged grid"),
        (".", "guard step/calm.f90"),
        ("grid", "guard"),
        ("step", "guard"),
    ] {
        expect(&folder, directory, arguments, 1, "calm.f90:8:3: G002");
    }
    expect(&folder, ".", "guard tools", 0, "");
}

#[test]
fn the_cause_of_a_new_layout_may_be_outside_the_declaration() {
    let allocatable =
        "real, allocatable :: a(:)\ninteger :: k\ncontains\nsubroutine make\nallocate(a(k:4))\nend subroutine";
    for (declaration, name, old, code) in [
        ("use sizes\nreal :: a(k:4)", "sizes.f90", "module sizes\ninteger, parameter :: k = 1\nend\n", "A004"),
        (allocatable, "start.f90", "subroutine start\nuse state\nk = 1\ncall make\nend\n", "G004"),
        ("include 'my-array.h'", "my-array.h", "real :: a(1:4)\n", "G002"),
        ("real, allocatable :: a(:)", "make.f90", "subroutine make\nuse state\nallocate(a(1:4))\nend\n", "G002"),
    ] {
        let (state, path) = (format!("module state\n{declaration}\nend\n"), format!("grid/{name}"));
        let user = "subroutine put\n  use state\n  a(1) = 0\nend\n";
        let folder = committed(&[("state.f90", &state), ("put.f90", user), (&path, old)]);
        fs::write(folder.path(&path), old.replace("1:4", "5:8").replace("= 1", "= 2")).unwrap();
        for named_path in [".", &path, "grid"] {
            expect(&folder, ".", &format!("guard --error-on-warning {named_path}"), 1, code);
        }
    }
}

#[test]
fn an_unchanged_user_shows_that_an_array_moved() {
    let modules = "module sizes\n  real :: wind(4,3)\nend module\nmodule state\n  use sizes\nend module\n";
    let folder = committed(&[("grid/state.f90", modules), ("step/calm.f90", CALM)]);
    edit(&folder, "grid/state.f90", "  real :: wind(4,3)\n", "");
    edit(&folder, "grid/state.f90", "use sizes", "real :: wind(3,4)");
    ["guard", "guard grid"].iter().for_each(|command| drop(expect(&folder, ".", command, 1, "'wind(4,1)' was not")));
}

#[test]
fn a_call_that_allocates_an_array_concerns_its_users() {
    let state = "module state\n  real, allocatable :: wind(:,:)\ncontains\n  subroutine reserve(a, m, n)\n    \
                 real, allocatable :: a(:,:)\n    allocate (a(m,n))\n  end subroutine\nend module\n";
    let start = "subroutine start\n  use state\n  call reserve(wind, 4, 3)\nend subroutine\n";
    let folder = committed(&[("grid/state.f90", state), ("step/calm.f90", CALM), ("tools/start.f90", start)]);
    edit(&folder, "tools/start.f90", "4, 3", "3, 4");
    ["guard", "guard tools"].iter().for_each(|command| drop(expect(&folder, ".", command, 1, "'wind(4,1)' was not")));
}

#[test]
fn only_the_files_whose_statements_a_header_changes_are_compared() {
    let header = "#ifdef WIDE\n#define PLANE 4,3\n#endif\n#define LEVELS 5\n";
    let user = |name: &str, bounds: &str| {
        format!(
            "#include \"sizes.h\"\nsubroutine {name}\n#ifdef WIDE\nreal :: a({bounds})\na(4,1) = len(__FILE__)\n#endif\nend\n"
        )
    };
    let folder =
        committed(&[("sizes.h", header), ("a.F90", &user("one", "PLANE")), ("b.F90", &user("two", "4,LEVELS"))]);
    edit(&folder, "sizes.h", "#define LEVELS", "/* The number of levels. */\n#define LEVELS");
    edit(&folder, "b.F90", "#endif\n", "#endif\n! The end.\n");
    expect(&folder, ".", "guard -v", 0, "2 files are unchanged and unaffected");
    edit(&folder, "sizes.h", "4,3", "3,4");
    let text = expect(&folder, ".", "guard -v", 1, "a.F90:5:1: G002");
    assert!(text.contains("1 file is unchanged and unaffected"), "{text}");
}

#[test]
fn a_use_is_found_in_a_file_that_its_user_includes() {
    for (user, included) in [("#include \"body.h\"\n", "calm.h"), ("include 'calm.inc'\n", "calm.inc")] {
        let body = format!("#include \"{included}\"\n");
        let folder = committed(&[("state.f90", STATE), ("user.F90", user), ("body.h", &body), (included, CALM)]);
        transpose(&folder, "state.f90");
        expect(&folder, ".", "guard", 1, &format!("{included}:8:3: G002"));
    }
}

#[test]
fn a_change_is_found_in_a_header_that_another_header_includes() {
    let user = "subroutine put(a)\n#include \"all.h\"\nreal :: a(PLANE)\na(4,1) = FIRST\nend\n";
    let sizes = "#define PLANE 4,3\n#define FIRST 1.0\n";
    let folder = committed(&[("put.F90", user), ("all.h", "#include \"sizes.h\"\n"), ("sizes.h", sizes)]);
    edit(&folder, "sizes.h", "1.0", "2.0");
    expect(&folder, ".", "guard --same-results", 1, "G012");
    edit(&folder, "sizes.h", "4,3", "3,4");
    expect(&folder, ".", "guard", 1, "put.F90:4:1: G002");
}

#[test]
fn a_use_is_found_through_the_body_of_a_macro() {
    let header = "#ifndef PLAIN\n#define IMPORT use state\n#endif\n";
    let user = "#include \"names.h\"\nsubroutine put\nIMPORT\nwind(4,1) = 0\nend subroutine\n";
    let folder = committed(&[("state.f90", STATE), ("put.F90", user), ("names.h", header)]);
    transpose(&folder, "state.f90");
    expect(&folder, ".", "guard", 1, "put.F90:4:1: G002");
}

#[test]
fn a_moved_line_number_is_not_a_change() {
    let text = "subroutine put(a)\nreal :: a(4), b(4)\ndo i = 2, 4\nif (failed(a(i-1), __LINE__, __FILE__)) return\n\
                a(i) = a(i-1)\nend do\nend\n";
    let folder = committed(&[("put.F90", text)]);
    edit(&folder, "put.F90", "real :: a(4), b(4)", "! One line more.\nreal :: a(4)");
    assert!(!expect(&folder, ".", "guard", 0, "1 procedure changed").contains("G010"));
    expect(&folder, ".", "guard --same-results --error-on-warning", 0, "no procedure changed");
}

#[test]
fn a_comment_does_not_connect_two_files() {
    let other = "! This subroutine computes nothing.\nsubroutine other\nend subroutine\n";
    let folder = committed(&[("fill.f90", &format!("! It computes.\n{FILL}")), ("other.f90", other)]);
    edit(&folder, "fill.f90", "w(4)", "w(3)");
    expect(&folder, ".", "guard -v", 0, "1 file is unchanged and unaffected");
}

#[test]
fn a_header_of_options_connects_no_files() {
    let options = "/*\n   A subroutine designed for tiles.\n*/\n#define OTHER\n#ifdef OTHER\n#undef OTHER\n#endif\n";
    let [fill, other] = [FILL, "subroutine other\nend subroutine\n"].map(|text| format!("#include \"all.h\"\n{text}"));
    let folder = committed(&[("fill.F90", &fill), ("other.F90", &other), ("all.h", options)]);
    edit(&folder, "fill.F90", "w(4)", "w(3)");
    expect(&folder, ".", "guard -v", 0, "1 file is unchanged and unaffected");
}

#[test]
fn a_region_stays_if_a_file_that_begins_with_a_directive_shares_it() {
    let regions = "module regions\n!= region :: r = forward(depth=1, dim=1)*pointed(dim=2)\nend module\n";
    let user = |name: &str| {
        format!(
            "#ifdef X\n#endif\nsubroutine {name}(a, b)\nuse regions\nreal :: a(9,8), b(9,8)\ndo j = 1, 7\ndo i = 1, 8\n\
             != stencil readOnce, r :: a\nb(i,j) = a(i,j) + a(i+1,j)\nend do\nend do\nend\n"
        )
    };
    let folder = committed(&[("regions.f90", regions), ("s.F90", &user("s")), ("t.F90", &user("t"))]);
    edit(&folder, "s.F90", "a(9,8), b(9,8)", "a(8,9), b(8,9)");
    edit(&folder, "s.F90", "b(i,j) = a(i,j) + a(i+1,j)", "b(j,i) = a(j,i) + a(j,i+1)");
    expect(&folder, ".", "guard --fix", 0, "1 file rewritten");
    assert_eq!(folder.text("regions.f90"), regions);
    expect(&folder, ".", "check", 0, "all hold");
}

#[test]
fn only_the_named_files_are_edited() {
    let folder = model();
    transpose(&folder, "grid/state.f90");
    expect(&folder, ".", "guard --fix-code grid", 1, "not applied to 1 file outside the given paths");
    assert_eq!(folder.text("step/calm.f90"), CALM);
    expect(&folder, "step", "guard --fix-code", 0, "1 file rewritten");
    assert!(folder.text("step/calm.f90").contains("wind(1,4)"));
}

#[test]
fn other_findings_are_reported_only_for_the_named_files() {
    let folder = model();
    edit(&folder, "step/calm.f90", "0.5*wind(i,j)", "0.5*wind(i-1,j)");
    expect(&folder, ".", "guard", 1, "G008");
    edit(&folder, "tools/fill.f90", "  w(4)", "  x = 1\n  w(4)");
    assert!(!expect(&folder, ".", "guard tools", 0, "1 procedure changed").contains("G008"));
}

#[test]
fn a_directory_as_the_base_supplies_the_rest_of_the_project_or_says_that_it_does_not() {
    let folder = Folder::with(&[
        ("old/grid/state.f90", STATE),
        ("old/step/calm.f90", CALM),
        ("new/grid/state.f90", STATE),
        ("new/step/calm.f90", CALM),
    ]);
    transpose(&folder, "new/grid/state.f90");
    expect(&folder, "new", "guard --base ../old grid", 0, "only the files at the given paths were compared");
    fs::write(folder.path("new/camfort.toml"), "").unwrap();
    expect(&folder, "new", "guard --base ../old grid/state.f90", 1, "calm.f90:8:3: G002");
    expect(&folder, "new/grid", "guard --base ../../old/grid", 0, "only the files at the given paths were compared");
}

#[test]
fn only_a_comparison_of_results_parses_the_assumptions() {
    let folder = committed(&[("a.f90", STATE), ("camfort.toml", "[guard]\nassume = ['nx + 1']\n")]);
    expect(&folder, ".", "lint", 0, "");
    expect(&folder, ".", "guard --same-results", 2, "camfort.toml:2: the assumption");
}

#[test]
fn an_edited_subscript_is_checked_with_its_callees_and_without_the_other_files() {
    let step = "subroutine step(a)\nreal :: a(4)\nk = 2\ncall advance(k, a)\na(k) = a(4)\nend\n";
    // Neither a size in COMMON nor another procedure of the callee's file makes the third file matter.
    let advance = "subroutine advance(k, a)\ncommon /grid/ n\nreal :: a(n)\nprint *, k, a\nend\n\
                   subroutine finish\ncall other\nend\n";
    let folder = committed(&[("step.f90", step), ("advance.f90", advance), ("other.f90", "subroutine other\nend\n")]);
    edit(&folder, "step.f90", "a(k)", "a(k+3)");

    let outcome = folder.command(&["guard"]).env("CAMFORT_LOG", "info").output().unwrap();
    let [output, log] = [&outcome.stdout, &outcome.stderr].map(|bytes| String::from_utf8_lossy(bytes));
    assert!(output.contains("A004"), "{output}");
    // Each version has the edited file and its callee modelled, one at a time.
    let collected = Vec::from_iter(log.lines().filter(|line| line.contains("collect{")));
    assert!(collected.len() == 4 && collected.iter().all(|line| line.contains("files=1}")), "{log}");
}

#[test]
fn an_edited_subscript_is_first_examined_only_in_its_procedure_and_callers() {
    let text = "module m\ninterface generic\nmodule procedure edited\nend interface\ncontains\n\
                subroutine edited(a, k)\nreal :: a(:)\na(1) = a(k)\nend subroutine\n\
                subroutine caller()\nreal :: a(5)\na = 0\ncall generic(a, 4)\nend subroutine\n\
                subroutine other(b)\nreal :: b(3)\nb(1) = b(2)\nend subroutine\nend module\n";
    for (read, has_overrun) in [("a(k+1)", false), ("a(k+2)", true)] {
        let folder = Folder::with(&[("old/m.f90", text), ("new/m.f90", &text.replace("a(k)", read))]);
        let outcome = folder.command(&["guard", "--base", "old", "new"]).env("CAMFORT_LOG", "debug").output().unwrap();
        let log = String::from_utf8(outcome.stderr).unwrap();
        assert_eq!(outcome.status.code(), Some(i32::from(has_overrun)));
        assert!(log.contains("analysed=2 of=3"), "{log}");
        assert_eq!(log.contains("analysed=3 of=3"), has_overrun, "{log}");
    }
}
