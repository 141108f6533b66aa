//! `guard --same-results`: its verdicts on pairs of versions, its witnesses, and its options.

use serde_json::Value;

use crate::common::guarded::{guard, verdict, versions};
use crate::common::{Folder, git};

fn document(folder: &Folder) -> Value {
    let result = guard(folder, &["--same-results", "--format", "json"]);
    serde_json::from_str(&result.output).unwrap_or_else(|_| panic!("{}", result.notes))
}

/// Returns a subroutine with some usual arguments.
fn kernel(body: &str) -> String {
    format!("subroutine step(n, m, c, a, b)\ninteger :: n, m, i, k\nreal(8) :: c, a(n), b(n)\n{body}\nend subroutine\n")
}

#[test]
fn every_verdict_but_same_fails_in_every_format_until_it_is_accepted() {
    let old = kernel("b = a + b");
    for (code, body, status) in [
        ("G012", "b = a - b", 1),
        ("G013", "b(2:) = a(2:) + b(2:)", 1),
        ("G013", "b = a + b\nprint *, n", 3),
        ("G014", "b = (3*a + 3*b)/3", 1),
        ("G015", "b = min(a + b, 1d30)", 3),
    ] {
        let level = if status == 1 { "error" } else { "warning" };
        let folder = versions(&old, &kernel(body));
        let result = guard(&folder, &["--same-results"]);
        assert!(result.status == status && result.output.contains(&format!("{level}[{code}]")), "{}", result.output);
        assert!(result.notes.ends_with(" with --write-baseline\n"), "{}", result.notes);
        let marks = ["<failure".to_owned(), format!(r#""level":"{level}""#), format!("::{level}")];
        for (format, mark) in ["junit", "sarif", "github"].into_iter().zip(marks) {
            let result = guard(&folder, &["--same-results", "--format", format]);
            let has_mark = result.output.replace(": ", ":").contains(&mark);
            assert!(result.status == status && has_mark, "{code} {format}: {}", result.output);
        }
        assert_eq!(guard(&folder, &["--same-results", "--ignore", code]).status, 0);
        let accepted = versions(&old, &kernel(body));
        for options in [&["--same-results", "--write-baseline"][..], &["--same-results"]] {
            assert_eq!(guard(&accepted, options).status, 0, "{code}");
        }

        std::fs::write(folder.path("new/camfort.toml"), format!("[rules]\n{code} = \"note\"\n")).unwrap();
        let result = guard(&folder, &["--same-results"]);
        assert!(result.status == 0 && !result.notes.contains("accept"), "{}", result.notes);
    }
}

#[test]
fn a_review_names_the_invented_value_that_keeps_the_runs_from_an_edit() {
    let body = "if (nf90_inq_varid(m, 'a', k) /= 7*k*k + 31415) return\nb = a + b";
    let result = guard(&versions(&kernel(body), &kernel(&format!("{body}\nb = b + 0*a"))), &["--same-results"]);
    assert_eq!(result.status, 3, "{}", result.output);
    assert!(result.output.contains("depends on the invented 'nf90_inq_varid(…)'"), "{}", result.output);
}

#[test]
fn a_value_that_is_no_longer_finite_is_not_rounding() {
    let folder = versions(&kernel("b = 0\nwhere (a /= 0) b = c/a"), &kernel("b = c/a"));
    let result = guard(&folder, &["--same-results=algebraic"]);
    assert!(result.status == 1 && result.output.contains("G012"), "{}", result.output);
}

#[test]
fn a_wrong_constant_is_blamed_and_not_the_clean_up_around_it() {
    let body = "do i = 1, n\nt = b(i) + share*a(i)\nb(i) = t*t\nend do";
    let old = kernel(&format!("real(8) share, t\ndata share /0.25d0/\n{body}"));
    let new = kernel(&format!("double precision :: t\nreal(8), parameter :: share = -0.25d0\n{body}"));
    let output = guard(&versions(&old, &new), &["--same-results", "--format", "concise"]).output;
    assert!(output.lines().any(|line| line.contains("G012") && line.contains("'share'")), "{output}");
}

#[test]
fn an_edit_in_one_copy_of_a_module_leaves_the_other_copies_alone() {
    let module =
        |arguments, factor| format!("module m\ncontains\nsubroutine f({arguments})\nx = {factor}*x\nend\nend\n");
    let caller = |arguments| format!("subroutine step(k, x)\nuse m\ncall f({arguments})\nend\n");
    let folder = Folder::with(&[
        ("old/full/m.f90", &module("k, x", 2)),
        ("old/full/step.f90", &caller("k, x")),
        ("old/simple/m.f90", &module("k, x", 3)),
        ("old/simple/step.f90", &caller("k, x")),
        ("new/full/m.f90", &module("x", 2)),
        ("new/full/step.f90", &caller("x")),
        ("new/simple/m.f90", &module("k, x", 3)),
        ("new/simple/step.f90", &caller("k, x")),
    ]);
    let result = folder.run(&["guard", "--same-results", "--base", "old", "--format", "json", "new"]);
    let document: Value = serde_json::from_str(&result.output).unwrap();
    let needs_no_run = document["results"].as_array().unwrap().iter().all(|result| result["runs"] == 0);
    assert!(result.status == 0 && needs_no_run, "{document:#}");
}

/// Asserts that an edit passes, whether `guard` runs in the root of the repository or in a directory below it.
#[track_caller]
fn assert_passes_in_any_directory(old: &[(&str, &str)], new: &[(&str, &str)]) {
    let folder = Folder::with(old);
    for arguments in [&["init", "--quiet", "."][..], &["add", "."], &["commit", "--quiet", "--message", "First"]] {
        git(&folder, ".", arguments, "");
    }
    new.iter().for_each(|(name, text)| std::fs::write(folder.path(name), text).unwrap());
    for (directory, path) in [(".", "."), ("src", "."), ("src", "..")] {
        let result = folder.run_in(directory, &["guard", "--same-results", path]);
        assert_eq!(result.status, 0, "'{path}' in '{directory}': {}{}", result.output, result.notes);
    }
}

#[test]
fn the_callers_of_reordered_arguments_are_found_from_any_directory() {
    let callee = |arguments| format!("subroutine lower({arguments})\nx = x - c\nend\n");
    let caller = |arguments| format!("subroutine step(x, c)\ncall lower({arguments})\nend\n");
    assert_passes_in_any_directory(
        &[("src/a.f90", &callee("x, c")), ("src/b.f90", &caller("x, c"))],
        &[("src/a.f90", &callee("c, x")), ("src/b.f90", &caller("c, x"))],
    );
}

#[test]
fn a_procedure_is_followed_to_another_file_from_any_directory() {
    let lower = |name| format!("subroutine {name}(x, c)\nx = x - c\nif (x < 0) x = 0\nend\n");
    let step = |name| format!("subroutine step(x, c)\ncall {name}(x, 2*c)\nend\n");
    let idle = "subroutine idle\nend\n";
    assert_passes_in_any_directory(
        &[("src/a.f90", &(lower("lower") + &step("lower"))), ("src/b.f90", idle)],
        &[("src/a.f90", &step("reduce")), ("src/b.f90", &(lower("reduce") + idle))],
    );
}

#[test]
fn the_layout_in_one_copy_of_a_module_is_found_from_any_directory() {
    let module = |bounds, element| {
        format!("module m\nreal :: t({bounds})\ncontains\nsubroutine f(x)\nx = t({element})\nend\nend\n")
    };
    assert_passes_in_any_directory(
        &[("src/full/m.f90", &module("4,6", "1,2")), ("src/simple/m.f90", &module("4,6", "3,2"))],
        &[("src/full/m.f90", &module("6,4", "2,1")), ("src/simple/m.f90", &module("4,6", "3,1+1"))],
    );
}

#[test]
fn only_a_new_syntax_error_fails() {
    let (right, wrong) = ("b = (a + c)*b", "b = (a + c*b");
    for options in [&[][..], &["--same-results"]] {
        let result = guard(&versions(&kernel(right), &kernel(wrong)), options);
        assert!(result.status == 1 && result.output.contains("error[F001]"), "{}", result.output);
        assert!(result.output.contains("a.F90:4:"), "{}", result.output);
    }
    let unclosed = guard(&versions(&kernel(right), &kernel("do i = 1, n\nb(i) = c")), &[]);
    assert!(unclosed.status == 1 && unclosed.output.contains("error[F006]"), "{}", unclosed.output);
    let in_branch = |body: &str| kernel(&format!("#ifdef FAST\n{body}\n#endif"));
    assert_eq!(guard(&versions(&in_branch(right), &in_branch(wrong)), &[]).status, 1);
    assert_eq!(guard(&versions(&kernel(wrong), &kernel(&format!("c = 0\n{wrong}"))), &[]).status, 0);
}

#[test]
fn the_base_is_named_if_nothing_changed() {
    let unchanged = guard(&versions(&kernel("b = a"), &kernel("b = a ! a copy")), &[]);
    assert!(unchanged.notes.contains("no statement differs from the base '../old'"), "{}", unchanged.notes);
    let changed = guard(&versions(&kernel("b = a"), &kernel("b = c")), &[]);
    assert!(!changed.notes.contains("the base"), "{}", changed.notes);
}

#[test]
fn only_a_new_race_in_a_changed_procedure_fails() {
    let with = |directive: &str, value: &str| {
        kernel(&format!("real(8) :: t\n{directive}\ndo i = 1, n\nt = {value}\nb(i) = t*t\nend do"))
    };
    let (right, wrong) = ("!$omp parallel do private(t)", "!$omp parallel do");
    let folder = versions(&with("", "c*a(i)"), &with(wrong, "c*a(i)"));
    let result = guard(&folder, &["--same-results"]);
    assert!(
        result.status == 1 && result.output.contains("error[P0") && result.output.contains("'t'"),
        "{}",
        result.output
    );
    assert_eq!(verdict(&document(&folder)), "differs");
    assert!(!result.output.contains("[G01"), "one fault has one finding: {}", result.output);
    assert!(guard(&folder, &["--same-results", "--ignore", "P"]).output.contains("error[G012]: 'step' now has a race"));
    assert_eq!(guard(&versions(&with("", "c*a(i)"), &with(right, "c*a(i)")), &["--same-results"]).status, 0);
    assert_eq!(guard(&versions(&with(wrong, "c*a(i)"), &with(wrong, "a(i)*c")), &["--same-results"]).status, 0);
}

#[test]
fn an_old_race_is_recognised_beside_a_namesake_of_its_procedure() {
    let module = |module: &str, procedure: &str, scalar: &str| {
        format!(
            "module {module}\ncontains\nsubroutine {procedure}(n, a)\nreal :: a(n), {scalar}\n!$omp parallel do\n\
             do i = 1, n\n{scalar} = 2*a(i)\na(i) = {scalar}*{scalar}\nend do\nend subroutine\nend module\n"
        )
    };
    for (procedure, scalar) in [("work", "scratch"), ("labour", "t")] {
        let folder = Folder::with(&[
            ("old/p.f90", &module("p", "work", "t")),
            ("old/q.f90", &module("q", "work", "t")),
            ("new/p.f90", &module("p", "work", "tmp")),
            ("new/q.f90", &module("q", procedure, scalar)),
            ("new/camfort.toml", ""),
        ]);
        let result = guard(&folder, &["--same-results"]);
        assert_eq!(result.status, 0, "{}{}", result.output, result.notes);
    }
}

#[test]
fn a_caller_is_not_the_same_unless_its_changed_callees_are() {
    let program = |product: &str, value: &str| {
        let caller = kernel(&format!("b = {product}\nif (m*m == 1522756) call rare(b(1))"));
        format!("{caller}subroutine rare(x)\nreal(8) :: x\nx = {value}\nend subroutine\n")
    };
    let caller = |product: &str, value: &str| {
        let document = document(&versions(&program("c*a", "2*x"), &program(product, value)));
        document["results"][0]["verdict"].as_str().unwrap().to_owned()
    };
    for product in ["c*a", "a*c", "(-a)*(-c)"] {
        assert_eq!([caller(product, "x + x"), caller(product, "3*x")], ["same", "not-compared"]);
    }
}

#[test]
fn a_witness_has_the_line_the_inputs_and_the_values_in_every_format() {
    let folder =
        versions(&kernel("do i = 2, n\nb(i) = c*b(i-1) + a(i)\nend do"), &kernel("b(2:n) = c*b(1:n-1) + a(2:n)"));
    let result = guard(&folder, &["--same-results"]);
    assert_eq!(result.status, 1);
    assert!(result.output.contains("^^^^^^ this edit causes the difference"), "{}", result.output);
    assert!(result.notes.contains("1 procedure changed: 1 differs;"), "{}", result.notes);
    for format in ["full", "concise", "json", "jsonl", "sarif", "github", "gitlab", "junit", "html"] {
        let output = guard(&folder, &["--same-results", "--format", format]).output;
        let parts = ["G012", "b(3) was", "Line 5 of the old version", "b(i) = c*b(i-1) + a(i)"];
        assert!(parts.iter().all(|part| output.contains(part)), "{format}: {output}");
    }
    let lines = guard(&folder, &["--same-results", "--format", "jsonl"]).output;
    assert!(lines.lines().last().unwrap().starts_with(r#"{"type":"result","path":"#), "{lines}");
    assert!(!guard(&folder, &["--format", "json"]).output.contains("results"));
}

#[test]
fn one_edit_gives_one_error_with_its_callers_under_it() {
    let program = |value: &str| {
        let callers = ["first", "second"].map(|name| format!("subroutine {name}(x)\ncall scale(x)\nprint *, x\nend\n"));
        format!("{}subroutine scale(x)\nx = {value}\nend\n", callers.concat())
    };
    let result = guard(&versions(&program("2*x"), &program("3*x")), &["--same-results"]);
    assert_eq!(result.output.matches("error[").count(), 1, "{}", result.output);
    assert!(
        result.output.contains("'scale' gives other") && result.output.contains("also affects 'first' and 'second'"),
        "{}",
        result.output
    );
}

#[test]
fn a_witness_lists_at_most_six_inputs() {
    let program = |sign: &str| {
        format!("subroutine step(i, j, k, l, m, n, i1, i2, x)\nx = x {sign} (i + j + k + l + m + n + i1 + i2)\nend\n")
    };
    let document = document(&versions(&program("+"), &program("-")));
    let finding = document["findings"].as_array().unwrap().iter().find(|own| own["code"] == "G012").unwrap();
    let sentence = finding["notes"][1].as_str().unwrap();
    assert!(sentence.matches(" = ").count() == 6 && sentence.contains("further inputs"), "{sentence}");
    assert_eq!(finding["difference"]["inputs"].as_object().unwrap().len(), 9);
}

#[test]
fn a_missing_module_is_named_with_the_step_that_would_decide() {
    let with = |body: &str| kernel(body).replacen('\n', "\nuse thermodynamics\n", 1);
    for (old, new) in [
        ("b(1) = saturation(c)", "b(1) = lookup(c)"),
        ("b = a", "b = gravity*a"),
        ("b = table(:)", "b = -table(:)"),
        ("field(1) = c", "field(1) = -c"),
    ] {
        let result = guard(&versions(&with(old), &with(new)), &["--same-results"]);
        let has_advice = result.output.contains("help: add the source of module 'thermodynamics' to the paths");
        assert!(result.status == 3 && result.output.contains("warning[G015]") && has_advice, "{}", result.output);
    }
}

#[test]
fn a_difference_that_is_not_credible_is_still_shown() {
    let result = guard(&versions(&kernel("b = b + c*a"), &kernel("call daxpy(n, c, a, 1, b, 1)")), &["--same-results"]);
    for part in
        ["warning[G015]", "calls 'daxpy', whose source is missing", "`b = b + c*a`", "add the source of 'daxpy'"]
    {
        assert!(result.output.contains(part), "{}", result.output);
    }
}

#[test]
fn a_renamed_macro_is_not_compared_until_both_names_are_set() {
    let with = |name: &str| kernel(&format!("b = a\n#ifdef {name}\nb = c*b\n#endif"));
    let folder = versions(&with("GRASS"), &with("_GRASS_"));
    assert_eq!(verdict(&document(&folder)), "not-compared");
    assert_eq!(guard(&folder, &["--same-results", "-DGRASS", "-D_GRASS_"]).status, 0);
    assert_eq!(verdict(&document(&versions(&kernel("b = a"), &with("GRASS")))), "differs");
}

#[test]
fn a_variable_that_is_set_between_two_calls_is_observed_alike() {
    let tests = Vec::from_iter((1..=80).map(|index| format!("if (len_trim(text) > {index}) print *, code\n"))).concat();
    let program = |product: &str| {
        let body = format!(
            "call report('start')\nif (m > 2) then\ntext = 'twice'\ncall report('twice')\nend if\nb = {product}\ncall report('stop')"
        );
        let report = format!("subroutine report(code)\nuse notes\ncharacter(*) :: code\n{tests}text = ' '\nend\n");
        format!(
            "module notes\ncharacter(200) :: text\nend\n{report}{}",
            kernel(&body).replacen('\n', "\nuse notes\n", 1)
        )
    };
    assert_eq!(verdict(&document(&versions(&program("c*a"), &program("(-a)*(-c)")))), "same");
}

#[test]
fn a_shortcut_is_reported() {
    for (size, reason) in [
        (9, "unchanged code was skipped in line 4"),
        (900_000, "named sizes were reduced and only the statements around the edit were run"),
    ] {
        let [old, new] = ["c*a", "(-a)*(-c)"].map(|product| {
            format!(
                "subroutine step(a, c)\nparameter (nx = {size}); real a(nx)\na = {product}\nc = erfc_scaled(c)\nend\n"
            )
        });
        let folder = versions(&old, &new);
        assert_eq!(document(&folder)["results"][0]["reason"], reason);
        assert!(guard(&folder, &["--same-results"]).notes.contains("' took a shortcut ("));
    }
}

#[test]
fn rounding_is_an_error_unless_it_is_accepted() {
    let folder = versions(&kernel("b = a/c"), &kernel("b = a*(1/c)"));
    let (bitwise, algebraic) = (guard(&folder, &["--same-results"]), guard(&folder, &["--same-results=algebraic"]));
    assert!(bitwise.status == 1 && bitwise.output.contains("G014"), "{}", bitwise.output);
    assert!(
        algebraic.status == 0 && algebraic.notes.contains("1 gave the same results up to rounding"),
        "{}",
        algebraic.notes
    );
}

#[test]
fn a_cleared_procedure_loses_its_static_notes() {
    let folder = versions(
        &kernel("do i = 2, n\nb(i) = a(i) - a(i-1)\nend do"),
        &kernel("if (n > 0) b(2:n) = a(2:n) - eoshift(a(2:n), -1, a(1))"),
    );
    assert!(guard(&folder, &[]).output.contains("note[G0"));
    assert_eq!(guard(&folder, &["--same-results"]).output, "");
}

#[test]
fn assumptions_exclude_impossible_inputs() {
    let source = |body: &str| {
        format!(
            "module grid\ninteger :: nz, nzm\nreal(8) :: dz, dzi\nlogical :: dry\nend module\n{}",
            kernel(body).replacen('\n', "\nuse grid\n", 1)
        )
    };
    let folder = versions(&source("b(:nzm) = a(:nzm)/dz"), &source("if (.not. dry) b(:nz-1) = a(:nz-1)*dzi"));
    assert_eq!(verdict(&document(&folder)), "differs");
    let with = |assumptions: &str| {
        std::fs::write(folder.path("new/camfort.toml"), format!("[guard]\nassume = [{assumptions}]\n")).unwrap()
    };
    with(r#""nzm == nz - 1", "dzi == 1/dz", ".not. dry", "other == 1""#);
    assert!(
        document(&folder)["findings"]
            .as_array()
            .unwrap()
            .iter()
            .all(|finding| finding["code"] != "G012" && finding["code"] != "G013")
    );
    for (assumptions, error) in [
        (r#""nzm = nz - 1""#, "is not a logical Fortran expression"),
        (r#""nz + 1""#, "is not a logical Fortran expression"),
        (r#""nz > 4", "nz < 3""#, "contradict"),
        (r#""nzm == nz - 1", "nz == nzm - 1""#, "contradict"),
        (r#""dry", ".not. dry""#, "contradict"),
    ] {
        with(assumptions);
        let result = guard(&folder, &["--same-results"]);
        assert!(result.status == 2 && result.notes.contains(error), "{assumptions}: {}", result.notes);
    }
}

#[test]
fn the_staged_version_is_run() {
    let folder = Folder::with(&[("a.f90", &kernel("b = max(a, c)"))]);
    for arguments in [&["init", "--quiet", "."][..], &["add", "."], &["commit", "--quiet", "--message", "First"]] {
        git(&folder, ".", arguments, "");
    }
    std::fs::write(folder.path("a.f90"), kernel("b = a")).unwrap();
    git(&folder, ".", &["add", "."], "");
    std::fs::write(folder.path("a.f90"), kernel("b = max(c, a)")).unwrap();
    assert_eq!(folder.run(&["guard", "--same-results", "--staged"]).status, 1);
    assert_eq!(folder.run(&["guard", "--same-results"]).status, 0);
}

#[test]
fn a_transposed_array_gives_the_same_results_once_its_uses_are_repaired() {
    let fields = |bounds: &str| {
        format!(
            "module fields\ninteger :: nx, ny\nreal(8), allocatable :: t(:,:)\ncontains\nsubroutine create\nallocate(t({bounds}))\nend subroutine\nend module\n"
        )
    };
    let user = "subroutine smooth\nuse fields\ninteger :: i, j\ndo j = 1, ny\ndo i = 2, nx\nt(i,j) = t(i,j) - t(i-1,j)\nend do\nend do\nend subroutine\n";
    let folder = Folder::with(&[
        ("old/m.f90", &fields("nx,ny")),
        ("old/u.f90", user),
        ("new/m.f90", &fields("0:ny-1,nx")),
        ("new/u.f90", user),
        ("new/camfort.toml", ""),
    ]);
    assert_eq!(verdict(&document(&folder)), "differs");
    let result = guard(&folder, &["--same-results", "--fix", "--fix-code"]);
    assert!(
        result.status == 0 && result.notes.contains("2 procedures changed: 2 gave the same results, bit for bit"),
        "{}{}",
        result.output,
        result.notes
    );
}

#[test]
fn modules_and_constants_come_from_files_that_are_not_named() {
    let constants = |value: &str| format!("module constants\nreal(8), parameter :: g = {value}\nend module\n");
    let user = |body: &str| kernel(body).replacen('\n', "\nuse constants\n", 1);
    let folder = Folder::with(&[
        ("old/c.f90", &constants("9.81d0")),
        ("old/u.f90", &user("b = g*a")),
        ("new/c.f90", &constants("9.81d0")),
        ("new/u.f90", &user("b = (-a)*(-g)")),
        ("new/camfort.toml", ""),
    ]);
    assert!(guard(&folder, &["--same-results", "u.f90"]).notes.contains("1 gave the same results, bit for bit"));
    std::fs::write(folder.path("new/u.f90"), user("b = g*a")).unwrap();
    std::fs::write(folder.path("new/c.f90"), constants("9.8d0")).unwrap();
    assert_eq!(verdict(&document(&folder)), "differs");
}

/// Returns the findings of `--same-results` for two bodies of [`kernel`], as text.
fn findings_text(old: &str, new: &str) -> String {
    guard(&versions(&kernel(old), &kernel(new)), &["--same-results", "--quiet"]).output
}

#[test]
fn an_edit_is_shown_beside_an_old_statement_of_its_own_kind() {
    let text = findings_text("do k = n, m, -1\nc = c + 1\nend do\nb(1) = c", "m = max(n, m, k - k)\nb(1) = c");
    assert!(text.contains("error[G01") && !text.contains("of the old version: `do k"), "{text}");
    let (sum, rest) = ("b(1) = a(1) + c*a(2)", "do i = 3, n\nb(i) = a(i)\nend do\nm = 1");
    let text = findings_text(&format!("{sum}\n{rest}"), &format!("{rest}\n{}", sum.replace('+', "-")));
    assert!(text.contains(&format!("Line 4 of the old version is the most similar: `{sum}`")), "{text}");
}

#[test]
fn a_moved_statement_is_described_by_both_its_places() {
    let text = findings_text("do i = 1, n\nc = 2*c\nb(i) = c\nend do", "do i = 1, n\nb(i) = c\nend do\nc = 2*c");
    assert!(text.contains("it was inside `do i = 1, n`, and is now outside it"), "{text}");
}

#[test]
fn the_advice_names_the_case_that_no_run_had() {
    let text = findings_text("b(1) = c", "b(1) = c\nif (c*c < 0) b(1) = 0");
    assert!(text.contains("G015") && text.contains("describe inputs for which the condition is true"), "{text}");
    let text = findings_text("if (c*c < 0) then\nb(1) = 0\nend if", "if (c*c < 0) then\nb(1) = 1\nend if");
    assert!(text.contains("G015") && text.contains("b(1) was 0.0 and is now 1.0"), "{text}");
    // Here even the statements around the edit do not test it.
    let text = findings_text("if (c*c < 0) then\nb = a\nend if", "if (c*c < 0) then\nb = min(a, 1d30)\nend if");
    assert!(text.contains("for which `if (c*c < 0) then` goes the other way"), "{text}");
}

#[test]
fn code_for_an_argument_that_became_optional_is_left_to_reading() {
    let new = "optional c\nif (m == 1) then\nif (present(c)) then\nb(1) = c\nelse\nb(1) = 0\nend if\nend if";
    let text = findings_text("if (m == 1) then\nb(1) = c\nend if", new);
    assert!(text.contains("the optional argument 'c'") && !text.contains("assume"), "{text}");
}

#[cfg(feature = "long-tests")]
mod long {
    use super::*;

    /// An equal share of the budget would not even pay for starting the runs of one procedure.
    #[test]
    fn small_procedures_do_not_run_out_in_a_large_commit() {
        let [old, new] = ["a + a", "2*a"].map(|value| {
            let procedure = |index| format!("subroutine s{index}(a, b)\nif (a > b) b = {value}\nend\n");
            String::from_iter((0..600).map(procedure))
        });
        assert_eq!(verdict(&document(&versions(&old, &new))), "same");
    }

    #[test]
    fn runaway_code_is_not_compared() {
        for (body, reason) in [
            ("do\nk = 1\nend do", "executed statements"),
            ("block\nreal, allocatable :: w(:,:)\nallocate(w(2000000000,2000000000))\nend block", "memory"),
            (
                "call down(1)\ncontains\nrecursive subroutine down(k)\ninteger :: k\ncall down(k + 1)\nend subroutine",
                "nested calls",
            ),
        ] {
            let document = document(&versions(&kernel("b = a"), &kernel(&format!("b = a\n{body}"))));
            assert_eq!(verdict(&document), "not-compared");
            assert!(document["results"][0]["reason"].as_str().unwrap().contains(reason), "{document}");
        }
    }
}

#[test]
fn an_assignment_to_a_namesake_in_a_construct_does_not_overwrite_an_initial_value() {
    for construct in ["block\nreal x\nx = 3\nend block", "associate (x => y)\nx = 3\nend associate"] {
        let [old, new] =
            [1, 2].map(|value| format!("program p\nreal :: y, x = {value}\n{construct}\nprint *, x\nend\n"));
        let folder = Folder::with(&[("old/a.f90", &old), ("new/a.f90", &new)]);
        let output = folder.run(&["guard", "--same-results", "--base", "old", "new"]).output;
        assert!(output.contains("'x' has another initial value"), "{output}");
    }
}

const PORTED_STEP: &str = "subroutine step(u)\nreal :: u(4)\ninclude 'kernel.inc'\nend\n\
                           program main\nreal :: u(4)\nu = 1\ninclude 'enter.inc'\ncall step(u)\nprint *, u\nend\n";

#[test]
fn directives_in_included_files_are_followed_through_the_program() {
    let kernel = "do i = 1, 4\nu(i) = 2*u(i)\nend do\n";
    let mut files = Vec::new();
    let ported = format!("!$acc parallel loop\n{kernel}");
    for (side, kernel) in [("old", kernel), ("new", &ported)] {
        let texts = [("a.f90", PORTED_STEP), ("kernel.inc", kernel), ("enter.inc", "!$acc enter data copyin(u)\n")];
        files.extend(texts.map(|(name, text)| (format!("{side}/{name}"), text)));
    }
    let folder = Folder::with(&Vec::from_iter(files.iter().map(|(name, text)| (name.as_str(), *text))));
    let result = folder.run(&["guard", "--same-results", "--base", "old", "new"]);
    assert_eq!(result.status, 1, "{}", result.output);
    assert!(
        result.output.contains("stale read of 'u'") && result.output.contains("u(i) = 2*u(i)"),
        "{}",
        result.output
    );
}

#[test]
fn a_directive_that_a_macro_gives_is_not_compared() {
    let text = |line| format!("#define ACC !$acc\nsubroutine step(u)\nreal :: u(4)\n{line}\nu = 2*u\nend\n");
    let result = guard(&versions(&text(""), &text("ACC update device(u)")), &["--same-results"]);
    assert_eq!(result.status, 3, "{}", result.output);
}
