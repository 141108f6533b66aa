//! Computations in included files: `infer` annotates such a file where all files that include it agree.

use crate::common::Folder;

const BODY: &str = "    b(i) = a(i) - a(i-1)\n";
const ANNOTATED: &str = "    != stencil diff(dim=1, at=-1/2) :: a\n    b(i) = a(i) - a(i-1)\n";

/// Returns a subroutine that includes its body inside `loops` loops.
fn includer(name: &str, loops: usize, declaration: &str) -> String {
    let body = "  do i = 2, n\n    include 'body.inc'\n  end do\n".repeat(loops);
    format!("subroutine {name}(a, b, n)\n  integer :: n, i\n  {declaration}\n  real :: b(n)\n{body}end subroutine\n")
}

/// A folder `src` with two files that include a body.
fn folder(second: &str) -> Folder {
    Folder::with(&[
        ("src/one.f90", &includer("one", 1, "real :: a(n)")),
        ("src/two.f90", second),
        ("src/body.inc", BODY),
    ])
}

#[test]
fn a_file_is_annotated_where_all_that_include_it_agree() {
    let folder = folder(&includer("two", 2, "real :: a(n)"));
    let diff = folder.run(&["infer", "--diff", "src"]);
    assert!(
        diff.output.contains("+++ b/src/body.inc\n") && diff.output.matches("\n+ ").count() == 1,
        "{}",
        diff.output
    );
    assert!(diff.notes.contains("1 line would be inserted into 1 file"), "{}", diff.notes);
    let inserted = folder.run(&["infer", "-v", "src"]);
    assert!(inserted.notes.contains("1 line inserted into 1 file"), "{}", inserted.notes);
    assert_eq!(folder.text("src/body.inc"), ANNOTATED);
    assert!(folder.run(&["infer", "src"]).notes.contains("nothing to insert"));
    let checked = folder.run(&["check", "src"]);
    assert_eq!((checked.status, checked.output.as_str()), (0, ""));
}

#[test]
fn copies_of_included_files_are_written_too() {
    let folder = folder(&includer("two", 1, "real :: a(n)"));
    assert_eq!(folder.run(&["infer", "--output", "out", "src"]).status, 0);
    assert_eq!((folder.text("out/src/body.inc").as_str(), folder.text("src/body.inc").as_str()), (ANNOTATED, BODY));
}

/// The second file includes it outside a loop with another declaration of `a`, or with `a` as a function.
#[test]
fn a_file_is_left_alone_where_they_disagree() {
    let components = "subroutine two(a, b)\n  real :: a(3), b(3)\n  i = 3\n  include 'body.inc'\nend subroutine\n";
    let function = includer("two", 1, "real, external :: a");
    for second in [components, &function] {
        let folder = folder(second);
        let report = folder.run(&["infer", "--report", "--why", "src"]);
        assert!(report.output.contains("inside-include"), "{}", report.output);
        assert!(folder.run(&["infer", "src"]).notes.contains("nothing to insert"), "{second}");
        assert_eq!(folder.text("src/body.inc"), BODY);
    }
}

/// If only one includer is named, the others are unknown. Excluded files are never edited.
#[test]
fn only_files_below_the_paths_given_are_annotated() {
    let folder = folder(&includer("two", 1, "real :: a(n)"));
    for arguments in [&["infer", "src/one.f90"][..], &["infer", "--exclude", "*.inc", "src"]] {
        assert!(folder.run(arguments).notes.contains("nothing to insert"), "{arguments:?}");
        assert_eq!(folder.text("src/body.inc"), BODY);
    }
}

/// A branch that another file does not compile is not a disagreement, but a wrong specification is.
#[test]
fn branches_that_a_file_does_not_compile_do_not_count() {
    let second = includer("two", 1, "real :: a(n)").replace("include 'body.inc'", "#include \"body.inc\"");
    let first = second.replace("subroutine two", "#define ONE\nsubroutine one");
    let body = format!("#ifdef ONE\n{BODY}#endif\n    b(i) = 2 * b(i)\n");
    let folder = Folder::with(&[("one.F90", &first), ("two.F90", &second), ("body.inc", &body)]);
    folder.run(&["infer", "--all", "."]);
    let expected = format!("#ifdef ONE\n{ANNOTATED}#endif\n    != stencil pointed :: b\n    b(i) = 2 * b(i)\n");
    assert_eq!(folder.text("body.inc"), expected);
    let faulty_includer = second.replace("  do i", "  != region :: nonsense = centre(1)\n  do i");
    let folder = Folder::with(&[("one.F90", &first), ("two.F90", &faulty_includer), ("body.inc", &body)]);
    folder.run(&["infer", "--all", "."]);
    assert_eq!(folder.text("body.inc"), body);
}

/// A file that is both named and included is annotated only where both readings agree.
#[test]
fn a_named_file_must_agree_with_its_includers() {
    let work = "#ifndef SHIFT\n#define SHIFT 1\n#endif\nsubroutine WORK(a, b, n)\n  integer :: n, i\n  \
                real :: a(n), b(n)\n  \
                do i = 3, n\n    b(i) = a(i-SHIFT)\n    b(i) = 2 * b(i)\n  end do\nend subroutine\n";
    let including_source = "#define SHIFT 2\n#define WORK work_by_two\n#include \"work.F90\"\n";
    let folder = Folder::with(&[("work.F90", work), ("twice.F90", including_source)]);
    folder.run(&["infer", "--all", "."]);
    let expected = work.replace("    b(i) = 2", "    != stencil pointed :: b\n    b(i) = 2");
    assert_eq!(folder.text("work.F90"), expected);
    assert_eq!(folder.run(&["check", "."]).output, "");
    assert!(folder.run(&["infer", "--all", "."]).notes.contains("nothing to insert"));
}

/// Each inclusion, in one file or in several, compiles only one of the branches.
#[test]
fn a_branch_that_another_inclusion_compiles_is_checked() {
    let body = format!("#if CASE == 1\n{BODY}#else\n{BODY}#endif\n");
    let case = |number: u32| {
        let text = includer(&format!("s{number}"), 1, "real :: a(n)");
        format!("#undef CASE\n#define CASE {number}\n{}", text.replace("    include", "#include").replace('\'', "\""))
    };
    for (first, second) in [(case(1) + &case(2), String::new()), (case(1), case(2))] {
        let folder = Folder::with(&[("one.F90", &first), ("two.F90", &second), ("body.inc", &body)]);
        folder.run(&["infer"]);
        assert_eq!(folder.text("body.inc"), body.replace(BODY, ANNOTATED));
        assert_eq!(folder.run(&["check"]).output, "");
    }
}

#[test]
fn the_comment_sign_is_not_a_disagreement() {
    let source = "c     Fixed form.\n      real a(9), b(9)\n      b(2:9) = a(2:9) - a(1:8)\n      end\n";
    let folder = Folder::with(&[("inner/step.f", source), ("wrapper.F", "#include \"inner/step.f\"\n")]);
    folder.run(&["infer"]);
    assert!(folder.text("inner/step.f").contains("\nc= stencil"));
}

#[test]
fn the_other_branch_of_a_conditional_in_an_included_file_adds_no_read() {
    let comment = "!= stencil diff(dim=1, at=1/2) :: a";
    let header = format!("do i = 1, 8\n#ifdef A\nt = a(i)\n#else\n{comment}\nb(i) = a(i+1) - a(i)\n#endif\nend do\n");
    let main = "real a(9), b(9)\n#include \"step.h\"\nend\n";
    let checked = Folder::with(&[("step.h", &header), ("main.F90", main)]).run(&["check"]);
    assert!(checked.output.is_empty() && checked.notes.contains("all hold"), "{}", checked.output);
}
