//! Gradual adoption: known findings, changed lines, selected rules, and what a run prints where.

use std::fs;

use crate::common::{Folder, KERNEL, git};

const WRONG: &str = "    != stencil readOnce, forward(depth=1, dim=1) :: a\n    b(i)";

/// Returns the kernel with a specification that contradicts it.
fn wrong() -> String {
    KERNEL.replace("    b(i)", WRONG)
}

/// Returns the same subroutine under another name.
fn called(name: &str, text: &str) -> String {
    text.replace("subroutine step", &format!("subroutine {name}"))
}

/// A report on many files lists specifications only on request, or if they are selected by name.
#[test]
fn a_report_on_many_files_prints_counts() {
    let star = KERNEL.replace("a(i-1)", "a(2*i)");
    let two_kernels = KERNEL.to_owned() + &KERNEL.replace(" + a(i-1)", "");
    let folder = Folder::with(&[("src/both.f90", &two_kernels), ("src/none.f90", "end\n"), ("src/star.f90", &star)]);
    let outcome = folder.run(&["infer", "--all", "--report", "src"]);
    insta::assert_snapshot!(outcome.output, @r"
    src/both.f90: 2 specifications to insert, 1 with neighbours
    src/star.f90: 1 statement unprotected
    ");
    let listing = folder.run(&["infer", "--report", "--list", "src"]).output;
    assert!(listing.contains("= stencil 2*interp(dim=1, at=-1/2) :: a"), "{listing}");
    for options in [&["--procedure", "step"][..], &["--array", "a"], &["--format", "concise"]] {
        let outcome = folder.run(&[&["infer", "--report", "src"], options].concat());
        assert!(outcome.output.contains("at=-1/2) :: a"), "{options:?}: {}", outcome.output);
    }
    folder.run(&["infer", "src"]);
    assert_eq!(folder.run(&["infer", "--report", "src"]).output, "src/star.f90: 1 statement unprotected\n");
    assert_eq!(folder.run(&["infer", "--list", "src"]).status, 2);
}

#[test]
fn baseline_findings_stay_hidden_when_they_move() {
    let folder = Folder::with(&[("src/a.f90", &wrong())]);
    let baseline_run = folder.run(&["check", "--baseline", "known.txt", "--write-baseline", "src"]);
    assert_eq!((baseline_run.status, baseline_run.output.as_str()), (0, ""), "{}", baseline_run.notes);
    assert!(baseline_run.notes.ends_with("1 finding written to 'known.txt'\n"), "{}", baseline_run.notes);
    let text = folder.text("known.txt");
    assert!(text.lines().count() == 2 && text.contains("S010 ") && text.contains(" src/a.f90\n"), "{text}");

    let moved_source = format!("! a new line\n\n{}", wrong().replace("      b(i)", "        b(i)"));
    fs::write(folder.path("src/a.f90"), moved_source).unwrap();
    let outcome = folder.run(&["check", "--baseline", "known.txt", "src"]);
    assert_eq!((outcome.status, outcome.output.as_str()), (0, ""), "{}", outcome.notes);
    assert!(outcome.notes.ends_with("1 finding hidden by the baseline 'known.txt'\n"), "{}", outcome.notes);
    let from_below = folder.run_in("src", &["check", "--baseline", "../known.txt", "."]);
    assert_eq!((from_below.status, from_below.output.as_str()), (0, ""), "{}", from_below.notes);

    // A second identical finding is new, and a removed finding is counted as gone.
    fs::write(folder.path("src/a.f90"), format!("{}{}", wrong(), called("again", &wrong()))).unwrap();
    let outcome = folder.run(&["check", "--format", "concise", "--baseline", "known.txt", "src"]);
    assert_eq!((outcome.status, outcome.output.lines().count()), (1, 1), "{}", outcome.output);
    fs::write(folder.path("src/a.f90"), KERNEL).unwrap();
    let outcome = folder.run(&["check", "--baseline", "known.txt", "src"]);
    assert!(outcome.status == 0 && outcome.notes.contains("1 no longer found"), "{}", outcome.notes);
    folder.run(&["check", "--baseline", "known.txt", "--write-baseline", "src"]);
    let outcome = folder.run(&["check", "--baseline", "known.txt", "src"]);
    assert!(outcome.status == 0 && !outcome.notes.contains("baseline"), "{}", outcome.notes);
}

#[test]
fn a_baseline_that_can_t_be_used_fails_the_run() {
    let folder = Folder::with(&[("a.f90", &wrong()), ("known.txt", "S010\n")]);
    let assert_fails = |arguments: &[&str], words: &str| {
        let outcome = folder.run(arguments);
        assert!(outcome.status == 2 && outcome.notes.contains(words), "{arguments:?}: {}", outcome.notes);
    };
    assert_fails(&["check", "--baseline", "known.txt", "a.f90"], "not a baseline");
    assert_fails(&["check", "--baseline", "none.txt", "a.f90"], "cannot read");

    assert_fails(&["check", "--baseline", "new.txt", "--write-baseline", "a.f90", "missing.f90"], "was not written");
    assert!(!folder.path("new.txt").exists());
}

#[test]
fn a_configured_baseline_keeps_the_entries_that_a_run_did_not_check() {
    let config = ("camfort.toml", "baseline = \"known.txt\"\n");
    let folder = Folder::with(&[("src/a.f90", &wrong()), ("src/b.f90", &called("other", &wrong())), config]);
    assert!(folder.run(&["lint"]).notes.contains("--write-baseline creates it"));
    let write = |arguments: &[&str]| {
        assert_eq!(folder.run_in("src", &[arguments, &["--write-baseline"]].concat()).status, 0);
        folder.text("known.txt").matches("S010").count()
    };
    for arguments in [&["lint"][..], &["lint", "a.f90"], &["lint", "--select", "A"], &["shapes"]] {
        assert_eq!(write(arguments), 2, "{arguments:?}");
        let outcome = folder.run_in("src", arguments);
        assert!(outcome.status == 0 && !outcome.notes.contains("no longer found"), "{}", outcome.notes);
    }
    assert_eq!(folder.run(&["lint", "--baseline", "none"]).status, 1);
    fs::write(folder.path("src/a.f90"), KERNEL).unwrap();
    fs::remove_file(folder.path("src/b.f90")).unwrap();
    assert_eq!(write(&["lint"]), 0);
}

#[test]
fn a_configuration_cannot_direct_the_baseline_at_another_file() {
    for (file, words) in [("../known.txt", "outside"), (".git/config", "hidden"), ("a.f90", "not a baseline")] {
        let folder = Folder::with(&[("code/a.f90", KERNEL), ("code/camfort.toml", &format!("baseline = '{file}'"))]);
        let outcome = folder.run_in("code", &["lint", "--write-baseline"]);
        assert!(outcome.status == 2 && outcome.notes.contains(words), "{file}: {}", outcome.notes);
        assert_eq!(folder.text("code/a.f90"), KERNEL);
    }
}

#[test]
fn fixing_skips_findings_in_the_baseline() {
    let folder = Folder::with(&[("a.f90", &wrong())]);
    folder.run(&["check", "--baseline", "known.txt", "--write-baseline", "a.f90"]);
    let outcome = folder.run(&["check", "--fix", "--baseline", "known.txt", "a.f90"]);
    assert!(outcome.status == 0 && outcome.notes.contains("nothing to fix"), "{}", outcome.notes);
    assert_eq!(folder.text("a.f90"), wrong());
}

/// Returns a repository with a faulty file at the tag `v1`, and then applies a change.
fn repository(change: impl Fn(&Folder)) -> Folder {
    let folder = Folder::with(&[("src/a.f90", &wrong())]);
    git(&folder, ".", &["init", "--quiet", "."], "");
    git(&folder, ".", &["add", "."], "");
    git(&folder, ".", &["commit", "--quiet", "--message", "Before"], "");
    git(&folder, ".", &["tag", "v1"], "");
    change(&folder);
    folder
}

/// Returns the locations of the findings that `v1` does not have.
fn since(folder: &Folder) -> Vec<String> {
    let outcome = folder.run(&["check", "--format", "concise", "--since", "v1", "src"]);
    assert_ne!(outcome.status, 2, "{}", outcome.notes);
    outcome.output.lines().map(|line| line.split(": ").next().unwrap().to_owned()).collect()
}

#[test]
fn only_changes_since_a_revision_are_reported() {
    assert!(since(&repository(|_| {})).is_empty());
    // Moving lines creates no new finding, but adding a subroutine does.
    let folder = repository(|folder| {
        let text = format!("! moved\n{}{}", wrong(), called("other", &wrong()));
        fs::write(folder.path("src/a.f90"), text).unwrap();
    });
    assert_eq!(since(&folder).len(), 1);
    assert!(since(&folder)[0].starts_with("src/a.f90:1"), "{:?}", since(&folder));
    // The fingerprint depends on the line of the finding, but not on its specification.
    for (text, count) in [(wrong().replace("depth=1", "depth=2"), 0), (wrong().replace("a(i-1)", "a(i-2)"), 1)] {
        let folder = repository(|folder| fs::write(folder.path("src/a.f90"), &text).unwrap());
        assert_eq!(since(&folder).len(), count, "{text}");
    }
    // A file that is not in the revision is new, whether or not git tracks it.
    let folder = repository(|folder| fs::write(folder.path("src/b.f90"), called("other", &wrong())).unwrap());
    assert!(since(&folder).iter().all(|location| location.starts_with("src/b.f90")) && since(&folder).len() == 1);
    git(&folder, ".", &["add", "."], "");
    assert_eq!(since(&folder).len(), 1);
}

#[test]
fn a_subscript_in_a_statement_of_its_own_is_a_change_too() {
    let text = "\
subroutine step(t, q, n)
  integer :: n, i
  real :: t(n), q(n), west
  do i = 2, n - 1
    west = t(i-1)
    != stencil readOnce, backward(depth=1, dim=1) :: t
    q(i) = t(i) - west
  end do
end subroutine
";
    let folder = Folder::with(&[("src/a.f90", text)]);
    git(&folder, ".", &["init", "--quiet", "."], "");
    git(&folder, ".", &["add", "."], "");
    git(&folder, ".", &["commit", "--quiet", "--message", "Before"], "");
    git(&folder, ".", &["tag", "v1"], "");
    fs::write(folder.path("src/a.f90"), text.replace("t(i-1)", "t(i+1)")).unwrap();
    assert_eq!(since(&folder), ["src/a.f90:7:5"]);
}

#[test]
fn a_revision_that_can_t_be_read_fails_the_run() {
    let folder = repository(|_| {});
    let outcome = folder.run(&["check", "--since", "v9", "src"]);
    assert!(outcome.status == 2 && outcome.notes.contains("not a revision of the repository"), "{}", outcome.notes);
    let outcome = Folder::with(&[("a.f90", KERNEL)]).run(&["check", "--since", "v1", "a.f90"]);
    assert!(outcome.status == 2 && outcome.notes.contains("not in a git repository"), "{}", outcome.notes);
}

#[test]
fn rules_are_selected_by_code_name_and_beginning() {
    let folder = Folder::with(&[("a.f90", &wrong())]);
    let status = |arguments: &[&str]| folder.run(&[&["check", "a.f90"], arguments].concat()).status;
    assert_eq!(status(&["--select", "S010"]), 1);
    assert_eq!(status(&["--select", "s01"]), 1);
    assert_eq!(status(&["--select", "F"]), 0);
    assert_eq!(status(&["--select", "F,S"]), 1);
    assert_eq!(status(&["--select", "S", "--ignore", "S010"]), 0);
    assert_eq!(status(&["--ignore", "S01"]), 0);
    fs::write(folder.path("camfort.toml"), "[rules]\nS010 = \"off\"\n").unwrap();
    assert_eq!(status(&[]), 0);
    assert_eq!(status(&["--select", "S"]), 0);
    assert_eq!(status(&["--select", "S010"]), 1);
    let outcome = folder.run(&["check", "--select", "S0100", "a.f90"]);
    assert!(outcome.status == 2 && outcome.notes.contains("did you mean 'S010'?"), "{}", outcome.notes);
    let outcome = folder.run(&["check", "--ignore", "Z", "a.f90"]);
    assert!(outcome.status == 2 && outcome.notes.contains("unknown rule 'Z'"), "{}", outcome.notes);
}

#[test]
fn findings_need_not_fail_the_run() {
    let folder = Folder::with(&[("a.f90", &wrong())]);
    let outcome = folder.run(&["check", "--exit-zero", "a.f90"]);
    assert!(outcome.status == 0 && outcome.output.contains("S010"));
    assert_eq!(folder.run(&["check", "--exit-zero", "missing.f90"]).status, 2);
}

#[test]
fn output_can_go_to_a_file() {
    let folder = Folder::with(&[("a.f90", &wrong())]);
    let reference_run = folder.run(&["check", "--format", "json", "a.f90"]);
    let outcome = folder.run(&["check", "--format", "json", "--output-file", "out.json", "a.f90"]);
    assert_eq!((outcome.status, outcome.output.as_str()), (1, ""));
    assert_eq!(folder.text("out.json"), reference_run.output);
    let outcome = folder.run(&["check", "--output-file", "none/out.json", "a.f90"]);
    assert!(outcome.status == 2 && outcome.notes.contains("cannot write"), "{}", outcome.notes);
    // A run that cannot start leaves the existing output file unchanged.
    folder.run(&["check", "--output-file", "out.json", "--exclude", "[", "a.f90"]);
    assert_eq!(folder.text("out.json"), reference_run.output);
}

#[test]
fn a_skipped_build_directory_is_named_when_no_file_is_found() {
    let folder = Folder::with(&[("build/source/a.f90", KERNEL)]);
    let warning = "warning: no Fortran file found; './build' is searched only if you name it\n";
    assert_eq!(folder.run(&["lint"]).notes, warning);
    assert!(folder.run(&["lint", "build"]).notes.starts_with("1 file: "));
}

#[test]
fn the_files_of_a_run_are_shown_without_reading_them() {
    let folder = Folder::with(&[
        ("src/a.f90", &wrong()),
        ("src/build/made.f90", KERNEL),
        ("src/.hidden/b.f90", KERNEL),
        ("src/old.f90", KERNEL),
        ("src/notes.txt", ""),
    ]);
    let outcome = folder.run(&["infer", "--show-files", "--exclude", "old.f90", "src"]);
    assert_eq!((outcome.status, outcome.output.as_str()), (0, "src/a.f90\n"));
    assert_eq!(
        outcome.notes,
        "note: 'src/.hidden' is skipped: hidden\nnote: 'src/build' is skipped: a build directory\n\
         note: 'src/old.f90' is skipped: excluded\n"
    );
    assert_eq!(folder.text("src/a.f90"), wrong());
    assert_eq!(folder.run(&["check", "--show-files", "missing"]).status, 2);
}

#[test]
fn inference_is_narrowed_to_a_procedure_lines_or_an_array() {
    let two = KERNEL.replace("b(i) = a(i)", "b(i) = c(i) + a(i)").replace("b(n)", "b(n), c(n)");
    let text = format!("{KERNEL}{}", called("other", &two));
    let folder = Folder::with(&[("a.f90", &text)]);
    let report = |arguments: &[&str]| {
        let outcome =
            folder.run(&[&["infer", "--all", "--report", "--format", "concise", "a.f90"], arguments].concat());
        outcome.output.lines().map(|line| line.split(": ").next().unwrap().to_owned()).collect::<Vec<_>>()
    };
    assert_eq!(report(&[]), ["a.f90:5:5", "a.f90:12:5", "a.f90:12:5"]);
    assert_eq!(report(&["--procedure", "STEP"]), ["a.f90:5:5"]);
    assert_eq!(report(&["--lines", "8-20"]), ["a.f90:12:5", "a.f90:12:5"]);
    assert_eq!(report(&["--lines", "5"]), ["a.f90:5:5"]);
    assert_eq!(report(&["--array", "C"]), ["a.f90:12:5"]);
    assert_eq!(report(&["--array", "a", "--procedure", "other"]), ["a.f90:12:5"]);
    assert!(report(&["--procedure", "none"]).is_empty());
    assert_eq!(folder.run(&["infer", "--report", "--lines", "1-2", "."]).status, 2);
    assert_eq!(folder.run(&["infer", "--report", "--lines", "3-1", "a.f90"]).status, 2);
    folder.run(&["infer", "--all", "--array", "c", "a.f90"]);
    assert_eq!(folder.text("a.f90").lines().count(), text.lines().count() + 1);
}

#[test]
fn an_array_that_shares_its_specification_is_specified_alone() {
    let shared = KERNEL.replace("a(i) + a(i-1)", "a(i) + c(i)").replace("b(n)", "b(n), c(n)");
    let folder = Folder::with(&[("a.f90", &shared)]);
    let outcome = folder.run(&["infer", "--all", "--report", "--format", "concise", "--array", "c", "a.f90"]);
    assert_eq!(outcome.output, "a.f90:5:5: stencil pointed :: c\n");
}

#[test]
fn long_lines_are_broken_and_mean_the_same() {
    let star = KERNEL
        .replace("a(n), b(n)", "a(n,n), b(n,n)")
        .replace("b(i) = a(i) + a(i-1)", "b(i,i) = max(a(i,i+1), a(i-1,i), a(i+1,i))");
    let folder = Folder::with(&[("a.f90", &star)]);
    let outcome = folder.run(&["infer", "a.f90"]);
    assert_eq!(outcome.status, 0, "{}", outcome.notes);
    let text = folder.text("a.f90");
    assert!(text.contains(" &\n    != & "), "{text}");
    assert!(text.lines().all(|line| line.len() <= 80), "{text}");
    assert!(folder.run(&["check", "a.f90"]).notes.contains("1 specification, all hold"), "{text}");
    assert!(folder.run(&["infer", "a.f90"]).notes.ends_with("nothing to insert\n"));
}

#[cfg(feature = "long-tests")]
mod long {
    use super::*;
    #[cfg(target_os = "linux")]
    use crate::common::on_terminal;

    /// `infer` asks before it inserts many lines, but only on a terminal.
    #[cfg(target_os = "linux")]
    #[test]
    fn many_insertions_need_confirmation_on_a_terminal() {
        let statements = "b(i) = a(i) - a(i-1)\n".repeat(1001);
        let text = format!("subroutine step(a, b, n)\nreal a(n), b(n)\ndo i = 1, n\n{statements}end do\nend\n");
        let folder = Folder::with(&[("a.f90", &text)]);
        let (status, screen) = on_terminal(&folder, "infer a.f90", "n\n");
        assert!(
            status == 2 && screen.contains("Continue? [y/N]") && screen.contains("nothing was inserted"),
            "{screen}"
        );
        assert_eq!(folder.text("a.f90"), text);
        for (arguments, answer) in [("infer a.f90", "y\n"), ("infer --yes a.f90", "\n")] {
            let folder = Folder::with(&[("a.f90", &text)]);
            let (status, screen) = on_terminal(&folder, arguments, answer);
            assert_eq!((status, screen.contains("Continue?")), (0, arguments == "infer a.f90"), "{screen}");
            assert!(folder.text("a.f90").lines().count() == 2002 + 5, "{screen}");
        }
        assert_eq!(folder.run(&["infer", "a.f90"]).status, 0);
        assert_ne!(folder.text("a.f90"), text);
    }
}
