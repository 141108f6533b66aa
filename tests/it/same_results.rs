//! `guard --same-results`: its verdicts on pairs of versions, its witnesses, and its options.

use serde_json::Value;

use crate::common::{Folder, Ran, git, root};

fn versions(old: &str, new: &str) -> Folder {
    Folder::with(&[("old/a.F90", old), ("new/a.F90", new), ("new/camfort.toml", "")])
}

fn guard(folder: &Folder, options: &[&str]) -> Ran {
    folder.run_in("new", &[&["guard", "--base", "../old"], options].concat())
}

fn document(folder: &Folder) -> Value {
    let result = guard(folder, &["--same-results", "--format", "json"]);
    serde_json::from_str(&result.output).unwrap_or_else(|_| panic!("{}", result.notes))
}

/// Returns the worst verdict in a JSON document.
fn verdict(document: &Value) -> &str {
    let verdicts = Vec::from_iter(document["results"].as_array().unwrap().iter().map(|result| &result["verdict"]));
    let mut worst_first = ["differs", "not-compared", "same-up-to-rounding", "same"].into_iter();
    worst_first.find(|verdict| verdicts.iter().any(|own| own == verdict)).unwrap_or("none")
}

/// Returns a subroutine with some usual arguments.
fn kernel(body: &str) -> String {
    format!("subroutine step(n, m, c, a, b)\ninteger :: n, m, i, k\nreal(8) :: c, a(n), b(n)\n{body}\nend subroutine\n")
}

/// The first line of each new version gives the verdict. A line that ends in `! guilty` must be blamed.
#[test]
fn each_pair_has_its_verdict() {
    let mut failures = Vec::new();
    let cases = Vec::from_iter(
        std::fs::read_dir(root().join("tests/fixtures/results")).unwrap().map(|entry| entry.unwrap().path()),
    );
    for case in &cases {
        let [old, new] = ["old.f90", "new.f90"].map(|name| std::fs::read_to_string(case.join(name)).unwrap());
        let expected = new.lines().next().unwrap().trim_start_matches("!expect ").replace(' ', "-");
        let document = document(&versions(&old, &new));
        let blames = |line: usize| {
            document["findings"]
                .as_array()
                .unwrap()
                .iter()
                .any(|own| own["difference"].is_object() && own["span"]["start"]["line"] == line + 1)
        };
        if verdict(&document) != expected
            || new.lines().position(|line| line.ends_with("! guilty")).is_some_and(|line| !blames(line))
        {
            failures.push(format!("{}: {document}", case.display()));
        }
    }
    assert!(failures.is_empty() && cases.len() > 20, "{failures:#?}");
}

#[test]
fn a_witness_has_the_line_the_inputs_and_the_values_in_every_format() {
    let folder =
        versions(&kernel("do i = 2, n\nb(i) = c*b(i-1) + a(i)\nend do"), &kernel("b(2:n) = c*b(1:n-1) + a(2:n)"));
    let result = guard(&folder, &["--same-results"]);
    assert_eq!(result.status, 1);
    assert!(result.output.contains("^^^^^^ the old version never computes this value"), "{}", result.output);
    assert!(result.notes.ends_with("1 procedure changed: 1 differs\n"), "{}", result.notes);
    for format in ["full", "concise", "json", "jsonl", "sarif", "github", "gitlab", "junit", "html"] {
        let output = guard(&folder, &["--same-results", "--format", format]).output;
        assert!(output.contains("G012") && (format == "concise" || output.contains("b(3) was")), "{format}: {output}");
    }
    let lines = guard(&folder, &["--same-results", "--format", "jsonl"]).output;
    assert!(lines.lines().last().unwrap().starts_with(r#"{"type":"result","path":"#), "{lines}");
    assert!(!guard(&folder, &["--format", "json"]).output.contains("results"));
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
        &kernel("b(2:n) = a(2:n) - eoshift(a(2:n), -1, a(1))"),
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
fn runaway_code_is_not_compared() {
    for (body, reason) in [
        ("do\nk = 1\nend do", "steps"),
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
        ("new/u.f90", &user("b = a*g")),
        ("new/camfort.toml", ""),
    ]);
    assert!(guard(&folder, &["--same-results", "u.f90"]).notes.contains("1 gave the same results, bit for bit"));
    std::fs::write(folder.path("new/u.f90"), user("b = g*a")).unwrap();
    std::fs::write(folder.path("new/c.f90"), constants("9.8d0")).unwrap();
    assert_eq!(verdict(&document(&folder)), "differs");
}
