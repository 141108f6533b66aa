//! Syntax errors: which of them are warnings, which are notes, and which texts have none.

use serde_json::Value;

use crate::common::Folder;

/// Returns the F001, F006 and F008 findings of `lint` as `file:line code severity`. A note also has its first reason.
fn faults(files: &[(&str, &str)]) -> Vec<String> {
    let outcome = Folder::with(files).run(&["lint", "--select", "F001,F006,F008", "--format", "json"]);
    let document: Value = serde_json::from_str(&outcome.output).unwrap();
    let describe = |finding: &Value| {
        let (path, line) = (finding["path"].as_str().unwrap(), &finding["span"]["start"]["line"]);
        let reason = if finding["severity"] == "note" { finding["reasons"][0].as_str() } else { None };
        let words = [finding["code"].as_str(), finding["severity"].as_str(), reason];
        format!("{}:{line} {}", path.trim_start_matches("./"), Vec::from_iter(words.into_iter().flatten()).join(" "))
    };
    document["findings"].as_array().unwrap().iter().map(describe).collect()
}

/// Returns the findings of a subroutine whose body begins in line 2.
fn faults_of_body(body: &str) -> Vec<String> {
    faults(&[("a.F90", &format!("subroutine s(x)\n{body}\nend subroutine\n"))])
}

#[test]
fn a_mistake_in_a_branch_is_a_warning_and_a_message_for_the_user_is_a_note() {
    assert_eq!(faults_of_body("#ifdef A\nx = (1\n#endif"), ["a.F90:3 F001 warning"]);
    assert_eq!(faults_of_body("#ifdef A\nx = ???\n#endif"), ["a.F90:3 F001 note deliberate"]);
    assert_eq!(faults_of_body("#ifndef A\na.F90: no values provided for x.\n#endif"), ["a.F90:3 F001 note deliberate"]);
    assert_eq!(faults_of_body("#ifdef A\n#endif\nthis comment lost its sign."), ["a.F90:4 F001 warning"]);
    assert_eq!(faults_of_body("#ifdef A\ncall t('four words in quotes'\n#endif"), ["a.F90:3 F001 warning"]);
}

#[test]
fn a_line_that_is_valid_with_other_macros_is_a_note() {
    assert_eq!(
        faults_of_body("#ifdef MPI\nif (x > 0) then\n#endif\nx = 1\nend if"),
        ["a.F90:6 F006 note valid-elsewhere"]
    );
    assert_eq!(faults_of_body("#ifdef MPI\nx = 2\n#endif\nx = 1\nend if"), ["a.F90:6 F006 warning"]);
}

#[test]
fn one_mistake_gives_one_warning() {
    assert_eq!(faults_of_body("x = 1 +\n(2 + x)"), ["a.F90:2 F001 warning", "a.F90:3 F001 note consequence"]);
    assert_eq!(faults_of_body("x = 1 +\nx = 2\nx = (3"), ["a.F90:2 F001 warning", "a.F90:4 F001 warning"]);
    assert_eq!(
        faults_of_body("case (1)\nx = 1\nend select"),
        ["a.F90:2 F006 warning", "a.F90:4 F006 note consequence"]
    );
}

#[test]
fn incomplete_and_foreign_text_gives_notes() {
    assert_eq!(faults_of_body("if ( &\n#include \"generated.inc\"\n) x = 1"), ["a.F90:2 F001 note missing-include"]);
    assert_eq!(faults_of_body("#include \"generated.inc\"\nend do"), ["a.F90:3 F006 note missing-include"]);
    assert_eq!(
        faults(&[("a.f90", "module m\ncontains\nsubroutine s\nend subroutine\n")]),
        ["a.f90:1 F006 note open-module"]
    );
    let makefile = faults(&[("Makefile.f90", &"FC = fc\nall: $(OBJECTS)\n".repeat(10))]);
    assert!(makefile.len() == 10 && makefile.iter().all(|fault| fault.ends_with("not-fortran")), "{makefile:?}");
    let main = "subroutine s\ndo i = 1, 2\n#include \"tail.F90\"\nend subroutine\n";
    let tail = ("tail.F90", "x = i\nend do\n");
    assert!(faults(&[("a.F90", main), tail]).is_empty());
    assert_eq!(faults(&[("a.F90", &format!("#if 0\n{main}#endif\n")), tail]), ["tail.F90:2 F006 note included"]);
}

#[test]
fn code_for_both_forms_may_leave_the_columns_of_fixed_form() {
    let continued = format!("{:72}&\n     &  2\n", "      x = 1 +");
    let too_long = format!("      x = (1 +{:58}2)\n", "");
    for odd_lines in ["     END IF\n".to_owned(), too_long + "      END IF\n"] {
        let text =
            format!("      SUBROUTINE s(x)\n{continued}      IF (x.gt.0) THEN\n      x = 0\n{odd_lines}      END\n");
        assert_eq!(faults(&[("a.F", &text)]), [""; 0], "{text}");
    }
}

#[test]
fn one_mistake_does_not_change_the_form_of_an_included_file() {
    let continued = |next: &str| format!("{:72}&\n{next}\n", "      x = 1 +");
    let part =
        [continued("     &    2"), continued("          2"), "      x = 1\n     &    x = 2\n".to_owned()].concat();
    assert_eq!(faults(&[("a.F90", "#include \"part.h\"\nend\n"), ("part.h", &part)]), ["part.h:6 F001 warning"]);
}

#[test]
fn a_file_in_free_form_may_include_procedures_in_fixed_form() {
    let part =
        "      SUBROUTINE CUT(A)\n      DIMENSION A(2)\nC\n      DO 10 K=1,2\n   10 A(K)=0\n      END SUBROUTINE\n";
    assert_eq!(
        faults(&[("a.F90", "module m\ncontains\n#include \"cut.inc\"\nend module\n"), ("cut.inc", part)]),
        [""; 0]
    );
}

#[test]
fn unusual_directives_are_not_errors() {
    assert_eq!(faults_of_body("#define $OMP !\n#ifdef HEADER\n#include HEADER\n#endif"), [""; 0]);
}

#[test]
fn shapes_counts_syntax_errors_unless_they_are_selected() {
    let folder = Folder::with(&[("a.f90", "x = (\nend\n")]);
    let outcome = folder.run(&["shapes"]);
    assert!(
        outcome.output.is_empty() && outcome.notes.contains("1 line could not be parsed"),
        "{}{}",
        outcome.output,
        outcome.notes
    );
    assert!(folder.run(&["shapes", "--select", "F001"]).output.starts_with("warning[F001]"));
}

#[test]
fn several_versions_of_many_headers_are_a_convention() {
    for (count, expected) in [(10, "one/h0.h:1 F008 warning"), (11, "one/h0.h:1 F008 note many-versions")] {
        let version = |number| [(format!("one/h{number}.h"), "! one\n"), (format!("two/h{number}.h"), "! two\n")];
        let headers: Vec<(String, &str)> = (0..count).flat_map(version).collect();
        let mut files: Vec<(&str, &str)> = headers.iter().map(|(path, text)| (path.as_str(), *text)).collect();
        files.push(("a.F90", "#include \"h0.h\"\nend\n"));
        assert_eq!(faults(&files), [expected]);
    }
}

#[test]
fn a_further_configuration_does_not_trust_a_header_that_experiments_replace() {
    let main = |line: &str| format!("#include \"h0.h\"\nreal a(n)\n{line}\nend\n");
    let overruns = |line: &str, experiment: &str| {
        let version = |number| {
            [
                (format!("pkg/h{number}.h"), "integer, parameter :: n = 6\n".to_owned()),
                (format!("{experiment}/h{number}.h"), "integer, parameter :: n = 9\n".to_owned()),
            ]
        };
        let files: Vec<_> = (0..11).flat_map(version).chain([("pkg/a.F90".to_owned(), main(line))]).collect();
        let files: Vec<(&str, &str)> = files.iter().map(|(path, text)| (path.as_str(), text.as_str())).collect();
        Folder::with(&files).run(&["shapes", "--format", "concise"]).output.matches("A004").count()
    };
    assert_eq!(overruns("#ifdef MORE\na(7) = 0\n#endif", "tests/more"), 0);
    assert_eq!(overruns("#ifdef MORE\na(7) = 0\n#endif", "sibling"), 1);
    assert_eq!(overruns("a(7) = 0", "tests/more"), 1);
}
