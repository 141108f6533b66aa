//! Tests of the command line: output, exit status and written files.

use std::fs;
use std::io::Read;
use std::process::Stdio;

use crate::common::{Folder, KERNEL};

const SPECIFICATION: &str = "    != stencil 2*interp(dim=1, at=-1/2) :: a\n";

pub fn specified_kernel() -> String {
    KERNEL.replace("    b(i)", &format!("{SPECIFICATION}    b(i)"))
}

/// A kernel with a specification that its code contradicts.
pub fn contradicted_kernel() -> String {
    specified_kernel().replace("2*interp(dim=1, at=-1/2)", "readOnce, centered(depth=1, dim=1)")
}

pub fn contains_line(text: &str, line: &str) -> bool {
    text.lines().any(|candidate| candidate == line)
}

#[test]
fn help_is_as_documented() {
    let folder = Folder::with(&[]);
    insta::assert_snapshot!("help", folder.run(&["--help"]).output);
    insta::assert_snapshot!("help_infer", folder.run(&["infer", "--help"]).output);
    insta::assert_snapshot!("help_debug", folder.run(&["debug", "--help"]).output);
    insta::assert_snapshot!("short_help_lint", folder.run(&["lint", "-h"]).output);
}

#[test]
fn the_examples_in_the_help_are_not_wrapped() {
    for command in ["lint", "check", "infer", "guard", "inputs", "shapes", "requires"] {
        let help = Folder::with(&[]).run(&[command, "-h"]).output;
        for line in help.split_once("Examples:\n").unwrap().1.lines().take_while(|line| !line.is_empty()) {
            assert!(line.contains("camfort-rs") || line.starts_with("    "), "{command}: {line}");
        }
    }
}

#[test]
fn every_command_is_in_a_group_of_the_help() {
    let folder = Folder::with(&[]);
    folder.run(&["man", "pages"]);
    let help = folder.run(&["-h"]).output;
    for page in fs::read_dir(folder.path("pages")).unwrap() {
        let page = page.unwrap().file_name().into_string().unwrap();
        let command = page.trim_end_matches(".1").split('-').nth(2);
        assert!(command.is_none_or(|command| help.contains(&format!("\n  {command} "))), "{page}");
    }
}

#[test]
fn an_option_without_effect_is_neither_shown_nor_accepted() {
    let folder = Folder::with(&[("a.f90", KERNEL)]);
    for (command, option) in [("shapes", "--paper"), ("requires", "--primary-only"), ("inputs", "--paper")] {
        let outcome = folder.run(&[command, option]);
        assert_eq!((outcome.status, outcome.notes), (2, format!("error: `{command}` has no option '{option}'\n")));
        assert!(!folder.run(&[command, "--help"]).output.contains(option));
    }
}

#[test]
fn wrong_usage_is_status_2() {
    let folder = Folder::with(&[("a.f90", KERNEL)]);
    let invalid_commands: &[&[&str]] = &[
        &[],
        &["frobnicate"],
        &["infer", "--diff", "--report", "a.f90"],
        &["infer", "--diff", "--format", "json", "a.f90"],
        &["infer", "--format", "sarif", "-"],
        &["check", "--format", "sarif", "--exclude", "[", "a.f90"],
        &["infer", "--format", "gitlab", "--output", ".", "a.f90"],
        &["infer", "--report", "--format", "xml", "a.f90"],
        &["infer", "--fixed-line-length", "3", "a.f90"],
        &["infer", "--jobs", "0", "a.f90"],
        &["infer", "--exclude", "[", "a.f90"],
        &["infer", "-", "a.f90"],
        &["infer", "--stdin-filename", "b.f90", "a.f90"],
        &["explain", "S999"],
    ];
    for arguments in invalid_commands {
        let outcome = folder.run(arguments);
        assert_eq!(outcome.status, 2, "{arguments:?}");
        assert_eq!(outcome.output, "", "{arguments:?}");
        assert!(!outcome.notes.is_empty(), "{arguments:?}");
    }
    assert_eq!(folder.text("a.f90"), KERNEL);
}

#[test]
fn an_unreadable_path_is_f002_and_the_others_go_on() {
    let folder = Folder::with(&[("a.f90", KERNEL)]);
    let outcome = folder.run(&["infer", "--format", "concise", "none.f90", "a.f90"]);
    assert_eq!(outcome.status, 2);
    assert_eq!(outcome.output, "none.f90:1:1: F002 error: Cannot read 'none.f90': No such file or directory\n");
    assert_eq!(folder.text("a.f90"), specified_kernel());
}

#[test]
fn warnings_count_when_asked() {
    let folder = Folder::with(&[("a.f90", "!= stensil\nend\n")]);
    assert_eq!(folder.run(&["infer", "a.f90"]).status, 0);
    assert_eq!(folder.run(&["infer", "--error-on-warning", "a.f90"]).status, 1);
    assert_eq!(folder.run(&["infer", "-q", "a.f90"]).output, "");
    assert_eq!(folder.run(&["infer", "-q", "a.f90"]).notes, "");
}

#[test]
fn standard_input_goes_to_standard_output() {
    let folder = Folder::with(&[]);
    let outcome = folder.run_with_input(&["infer", "-", "--stdin-filename", "a.f90"], KERNEL);
    assert_eq!((outcome.status, outcome.output), (0, specified_kernel()));
    let diff = folder.run_with_input(&["infer", "-", "--diff", "--stdin-filename", "src/a.f90"], KERNEL);
    assert!(diff.output.starts_with("--- a/src/a.f90\n+++ b/src/a.f90\n"), "{}", diff.output);
    let report = folder.run_with_input(&["infer", "-", "--report", "--format", "concise"], KERNEL);
    assert_eq!(report.output, "standard-input:5:5: stencil 2*interp(dim=1, at=-1/2) :: a\n");
}

#[test]
fn directories_are_searched_for_fortran_files() {
    let empty = "end\n";
    let folder = Folder::with(&[
        ("b.F90", empty),
        ("a.f", "      end\n"),
        ("notes.txt", "no program"),
        ("deep/c.for", "      end\n"),
        ("build/d.f90", empty),
        ("_build/d.f90", empty),
        ("target/d.f90", empty),
        (".hidden/d.f90", empty),
        ("old/e.f90", empty),
        ("gen/f.f90", empty),
        ("named.txt", empty),
    ]);
    let listed_files = |arguments: &[&str]| -> Vec<String> {
        let outcome = folder.run(&[&["infer", "--report", "--format", "jsonl"], arguments].concat());
        let records = outcome.output.lines().map(|line| serde_json::from_str::<serde_json::Value>(line).unwrap());
        records
            .filter(|record| record["type"] == "file")
            .map(|record| record["path"].as_str().unwrap().to_owned())
            .collect()
    };
    assert_eq!(listed_files(&["."]), ["./a.f", "./b.F90", "./deep/c.for", "./gen/f.f90", "./old/e.f90"]);
    assert_eq!(
        listed_files(&["--exclude", "old", "--exclude", "gen/*.f90", "."]),
        ["./a.f", "./b.F90", "./deep/c.for"]
    );
    assert_eq!(listed_files(&["named.txt", "a.f", "./a.f", "deep"]), ["./a.f", "deep/c.for", "named.txt"]);
    let missing_path_run = folder.run(&["infer", ".hidden/none", "-q"]);
    assert_eq!(missing_path_run.status, 2);
}

#[test]
fn no_fortran_file_is_a_warning() {
    let folder = Folder::with(&[("notes.txt", "no program")]);
    let outcome = folder.run(&["infer", "."]);
    assert_eq!((outcome.status, outcome.output.as_str()), (0, ""));
    assert_eq!(outcome.notes, "warning: no Fortran file found\n");
}

#[cfg(unix)]
#[test]
fn symbolic_links_are_followed_once() {
    use std::os::unix::fs::symlink;
    let folder = Folder::with(&[("src/a.f90", KERNEL), ("elsewhere/b.f90", KERNEL), (".git/HEAD", "")]);
    symlink("..", folder.path("src/loop")).unwrap();
    symlink("a.f90", folder.path("src/same.f90")).unwrap();
    symlink("../elsewhere/b.f90", folder.path("src/link.f90")).unwrap();
    let outcome = folder.run(&["infer", "src"]);
    assert_eq!(outcome.status, 0, "{}{}", outcome.output, outcome.notes);
    assert!(outcome.notes.starts_with("2 lines inserted into 2 files; "), "{}", outcome.notes);
    assert_eq!(folder.text("src/a.f90"), specified_kernel());
    assert_eq!(folder.text("elsewhere/b.f90"), specified_kernel());
    assert!(folder.path("src/link.f90").is_symlink());
}

#[cfg(unix)]
#[test]
fn a_read_only_file_is_refused_and_the_others_go_on() {
    use std::os::unix::fs::PermissionsExt;
    let folder = Folder::with(&[("a.f90", KERNEL), ("b.f90", KERNEL)]);
    fs::set_permissions(folder.path("a.f90"), fs::Permissions::from_mode(0o444)).unwrap();
    let outcome = folder.run(&["infer", "."]);
    assert_eq!(outcome.status, 2);
    assert!(contains_line(&outcome.notes, "error: './a.f90' is read-only"), "{}", outcome.notes);
    assert_eq!(folder.text("a.f90"), KERNEL);
    assert_eq!(folder.text("b.f90"), specified_kernel());
}

#[test]
fn a_closed_pipe_is_not_an_error() {
    let folder = Folder::with(&[("a.f90", &KERNEL.repeat(2000))]);
    let mut command = folder.command(&["infer", "--report", "a.f90"]);
    let mut child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    let mut first = [0; 20];
    child.stdout.take().unwrap().read_exact(&mut first).unwrap();
    // The pipe is now closed, long before all output is written.
    let ended = child.wait_with_output().unwrap();
    assert_eq!(ended.status.code(), Some(0));
    assert!(!String::from_utf8(ended.stderr).unwrap().to_lowercase().contains("pipe"));
}

#[test]
fn colours_come_when_asked_for_and_never_into_a_pipe() {
    let folder = Folder::with(&[("a.f90", &contradicted_kernel())]);
    assert!(!folder.run(&["infer", "--report", "a.f90"]).output.contains('\x1b'));
    let mut command = folder.command(&["infer", "--report", "a.f90"]);
    let coloured_run = command.env_remove("NO_COLOR").env("CLICOLOR_FORCE", "1").output().unwrap();
    assert!(String::from_utf8_lossy(&coloured_run.stdout).contains("\x1b[1m"));
}

#[test]
fn services_get_findings_alone() {
    let folder = Folder::with(&[("src/a.f90", KERNEL), ("src/b.f90", &contradicted_kernel())]);
    let output_in = |format: &str| {
        let outcome = folder.run(&["infer", "--report", "-q", "--format", format, "src", "none.f90"]);
        assert_eq!((outcome.status, outcome.notes.as_str()), (2, ""), "{format}");
        outcome.output
    };
    let parsed = |format: &str| serde_json::from_str::<serde_json::Value>(&output_in(format)).unwrap();
    let results = &parsed("sarif")["runs"][0]["results"];
    assert_eq!(
        results.as_array().unwrap().iter().map(|result| &result["ruleId"]).collect::<Vec<_>>(),
        ["F002", "S010"]
    );
    let issues = parsed("gitlab");
    assert_eq!(issues[1]["location"], serde_json::json!({"path": "src/b.f90", "lines": {"begin": 6, "end": 6}}));
    assert_eq!(output_in("github").lines().count(), 2);
    let suites = quick_junit::Report::deserialize_from_str(&output_in("junit")).unwrap().test_suites;
    let failures = |suite: &quick_junit::TestSuite| (suite.name.to_string(), suite.failures);
    let expected = [("none.f90".into(), 1), ("src/a.f90".into(), 0), ("src/b.f90".into(), 1)];
    assert_eq!(suites.iter().map(failures).collect::<Vec<_>>(), expected);
}

#[test]
fn completions_are_made_for_every_shell() {
    for shell in ["bash", "zsh", "fish", "elvish", "powershell"] {
        let outcome = Folder::with(&[]).run(&["completions", shell]);
        assert!(outcome.status == 0 && outcome.output.contains("regions"), "{shell}");
    }
}

#[test]
fn every_command_has_a_man_page() {
    let folder = Folder::with(&[]);
    assert_eq!(folder.run(&["man", "share/man1"]).status, 0);
    let page = folder.text("share/man1/camfort-rs-check.1");
    assert!(page.contains("\\-\\-baseline") && page.starts_with(".ie"), "{page}");
    for name in ["camfort-rs", "camfort-rs-infer", "camfort-rs-guard", "camfort-rs-server"] {
        assert!(folder.path(&format!("share/man1/{name}.1")).exists(), "{name}");
    }
    std::fs::write(folder.path("file"), "").unwrap();
    assert_eq!(folder.run(&["man", "file/man1"]).status, 2);
}

#[test]
fn the_names_of_camfort_are_known() {
    let folder = Folder::with(&[("a.f90", KERNEL)]);
    let report = folder.run(&["stencils-infer", "--format", "concise", "a.f90"]);
    assert_eq!(report.output, "a.f90:5:5: stencil 2*interp(dim=1, at=-1/2) :: a\n");
    assert_eq!(folder.text("a.f90"), KERNEL);
    folder.run(&["stencils-synth", "a.f90", "--inplace"]);
    assert_eq!(folder.text("a.f90"), specified_kernel());
    assert!(!folder.run(&["--help"]).output.contains("stencils-"));
}

#[test]
fn the_names_of_camfort_do_not_edit_what_camfort_leaves_alone() {
    let contradicted = contradicted_kernel();
    let files = [("a.f90", KERNEL), ("src/b.f90", KERNEL), ("out/c.f90", &contradicted)];
    let folder = Folder::with(&files);
    for (arguments, advice) in [
        ("stencils-synth a.f90 new.f90", "`camfort-rs infer --output DIR a.f90`"),
        ("stencils-synth a.f90 src/b.f90", "`camfort-rs infer --output DIR a.f90`"),
        ("stencils-synth src out", "`camfort-rs infer --output out src`"),
        ("stencils-synth src new(1)", "`camfort-rs infer --output 'new(1)' src`"),
        ("stencils-synth a.f90 src --inplace", "`camfort-rs infer a.f90`"),
        ("stencils-synth a.f90", "`camfort-rs infer a.f90`"),
        ("stencils-synth", "`camfort-rs infer .`"),
        ("stencils-synth --inplace", "PATH"),
        ("stencils-synth out --inplace --update", "`camfort-rs infer --update PATH`"),
        ("stencils-infer out --remove", "`camfort-rs infer --remove PATH`"),
        ("stencils-check out --fix", "`camfort-rs check`"),
    ] {
        let outcome = folder.run(&Vec::from_iter(arguments.split(' ')));
        assert!(outcome.status == 2 && outcome.notes.contains(advice), "{arguments}: {}", outcome.notes);
        assert!(files.iter().all(|&(name, text)| folder.text(name) == text), "{arguments}");
    }
}

#[test]
fn every_phase_has_a_dump() {
    let folder = Folder::with(&[("a.f90", KERNEL)]);
    let expected = [
        ("statements", "b(i)=a(i)+a(i-1)"),
        ("tree", "Assignment  b(i) = (a(i) + a((i - 1)))"),
        ("names", "Subroutine step"),
        ("flow", "loop 0: lines 4-6: i step 1"),
        ("computations", "5:5 stencil in step"),
    ];
    for (phase, part) in expected {
        let outcome = folder.run(&["debug", phase, "a.f90"]);
        assert!(outcome.status == 0 && outcome.output.contains(part), "{phase}: {}", outcome.output);
    }
    assert_eq!(folder.run(&["debug", "tree", "none.f90"]).status, 2);
}

/// Reading a device may never end, and reading a pipe without a writer blocks forever.
#[cfg(unix)]
#[test]
fn only_regular_files_are_read() {
    let including = format!("#include \"/dev/zero\"\n{KERNEL}");
    let folder = Folder::with(&[("a.F90", &including), ("b.F90", &including.replace("/dev/zero", "pipe"))]);
    let status = std::process::Command::new("mkfifo").args([folder.path("pipe"), folder.path("c.f90")]).status();
    assert!(status.unwrap().success());
    let outcome = folder.run(&["check", "--format", "concise", "-v", "a.F90", "b.F90"]);
    assert_eq!(outcome.output.matches("F003").count(), 2, "{}", outcome.output);
    for path in ["/dev/zero", "c.f90"] {
        let outcome = folder.run(&["check", "--format", "concise", path]);
        assert!(
            outcome.status == 2 && outcome.output.contains("not a regular file"),
            "{}{}",
            outcome.output,
            outcome.notes
        );
    }
    // Such a file is skipped when a directory is searched.
    assert_eq!(folder.run(&["infer", "--report", "--list", "."]).status, 0);
    for arguments in [&["survey", "merge", "/dev/zero"][..], &["survey", "--partial", "pipe", "a.F90"]] {
        let outcome = folder.run(arguments);
        assert!(
            outcome.status == 2 && outcome.notes.contains("not a regular file"),
            "{arguments:?}: {}",
            outcome.notes
        );
    }
}

#[test]
fn without_a_path_the_current_directory_is_meant() {
    let folder = Folder::with(&[("src/kernel.f90", KERNEL)]);
    for arguments in [&["infer", "--report"][..], &["check", "--require"], &["survey"]] {
        let (without_path, with_path) = (folder.run(arguments), folder.run(&[arguments, &["."]].concat()));
        assert_eq!((&without_path.output, without_path.status), (&with_path.output, with_path.status), "{arguments:?}");
        assert!(!without_path.output.is_empty() && without_path.status < 2, "{}", without_path.notes);
    }
}

#[cfg(feature = "long-tests")]
mod long {
    use super::*;

    #[test]
    fn output_does_not_depend_on_the_number_of_threads() {
        let files: Vec<(String, String)> =
            (0..150).map(|number| (format!("src/f{number}.f90"), KERNEL.repeat(1 + number % 7))).collect();
        let files: Vec<(&str, &str)> = files.iter().map(|(name, text)| (name.as_str(), text.as_str())).collect();
        let folder = Folder::with(&files);
        for format in ["full", "concise", "json", "jsonl", "junit"] {
            let run =
                |jobs| folder.run(&["infer", "--report", "--list", "--format", format, "--jobs", jobs, "src"]).output;
            let serial_output = run("1");
            assert!(serial_output.contains("f149.f90"));
            assert_eq!(serial_output, run("7"), "{format}");
        }
        let diff = |jobs| folder.run(&["infer", "--diff", "--jobs", jobs, "src"]).output;
        assert_eq!(diff("1"), diff("7"));
    }
}
