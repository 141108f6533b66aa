//! Runs the sessions that the documents and `tests/fixtures/guard/sessions.md` show. A session starts from one source
//! file, applies the changes in its `diff` blocks, and runs the commands in its `console` blocks, which must print the
//! text shown. A `fortran` block is a further file that its first line names, and an `sh` block is one Git command. A
//! line `…` in the output stands for any lines.

use regex::Regex;

use std::fs;
use std::path::Path;

use crate::common::{Folder, git};

/// The blocks of a section: language and text.
fn blocks(section: &str) -> Vec<(&str, String)> {
    let mut code_blocks = Vec::new();
    let mut lines = section.lines();
    while let Some(line) = lines.next() {
        if let Some(language) = line.strip_prefix("```").filter(|language| !language.is_empty()) {
            let text: Vec<&str> = lines.by_ref().take_while(|line| *line != "```").collect();
            code_blocks.push((language, text.join("\n") + "\n"));
        }
    }
    code_blocks
}

/// The commands of a console block, each with what it prints.
fn commands(text: &str) -> Vec<(&str, String)> {
    let mut transcript: Vec<(&str, String)> = Vec::new();
    for line in text.lines() {
        match (line.strip_prefix("$ camfort-rs "), transcript.last_mut()) {
            (Some(command), _) => transcript.push((command, String::new())),
            (None, Some((_, output))) => output.push_str(&format!("{line}\n")),
            (None, None) => panic!("a console block begins with a command: {text}"),
        }
    }
    transcript
}

fn read(path: &str) -> String {
    fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(path)).expect("part of the repository")
}

/// Returns a repository in which a copy of a source file is committed.
fn committed(directory: &str, name: &str) -> Folder {
    let folder = Folder::with(&[(name, &read(&format!("{directory}/{name}")))]);
    git(&folder, ".", &["init", "--quiet", "."], "");
    git(&folder, ".", &["add", "."], "");
    git(&folder, ".", &["commit", "--quiet", "--message", "The program as it was"], "");
    git(&folder, ".", &["tag", "v1"], "");
    folder
}

/// Runs the commands of a console block, and returns their number.
fn run_console(folder: &Folder, text: &str) -> usize {
    let transcript = commands(text);
    for (command, expected) in &transcript {
        let result = folder.run(&command.split_whitespace().collect::<Vec<_>>());
        let printed = format!("{}{}", result.output, result.notes).trim_end_matches('\n').to_owned() + "\n";
        let expected = expected.trim_end_matches('\n').to_owned() + "\n";
        let pattern = Vec::from_iter(expected.split("…\n").map(regex::escape)).join("(?:.*\n)+");
        if !Regex::new(&format!("^{pattern}$")).unwrap().is_match(&printed) {
            assert_eq!(printed, expected, "camfort-rs {command}");
        }
    }
    transcript.len()
}

/// Runs a session on a copy of a source file. Returns the number of commands.
fn run_session(session: &str, directory: &str, name: &str) -> usize {
    let folder = committed(directory, name);
    let mut count = 0;
    for (language, text) in blocks(session) {
        match language {
            "diff" => git(&folder, ".", &["apply", "--unidiff-zero", "-"], &text),
            "sh" => git(&folder, ".", &text.split_whitespace().skip(1).collect::<Vec<_>>(), ""),
            "fortran" => {
                let file =
                    text.lines().next().and_then(|line| line.strip_prefix("! ")).expect("a comment names the file");
                fs::write(folder.path(file), &text).expect("the folder is writable");
            }
            "console" => count += run_console(&folder, &text),
            other_language => panic!("a block of {other_language} in the session on {name}"),
        }
    }
    count
}

#[test]
fn the_tutorial_shows_what_happens() {
    assert_eq!(run_session(&read("docs/tutorial.md"), "docs", "basin.f90"), 7);
}

#[test]
fn the_readme_shows_what_happens() {
    let readme = read("README.md");
    assert!(readme.lines().count() <= 130);
    let [(_, infer), (_, check), (_, guard)] = &blocks(&readme)[..] else { panic!("it has three blocks") };
    let edit = |folder: &Folder, old: &str, new: &str| {
        fs::write(folder.path("heat.f90"), folder.text("heat.f90").replace(old, new)).unwrap();
    };
    let folder = committed("docs", "heat.f90");
    run_console(&folder, infer);
    folder.run(&["infer"]);
    edit(&folder, "- 2*t", "+ 2*t");
    edit(&folder, ", t(i+1,j))", ", t(i+2,j))");
    run_console(&folder, check);
    let folder = committed("docs", "heat.f90");
    edit(&folder, "tmax(n,m)", "tmax(m,n)");
    run_console(&folder, guard);
}

/// Returns the commands of a text that start a line or a step of a job, without their options for the output.
fn recipe(text: &str) -> Vec<String> {
    let command = Regex::new(r"(?m)^ +(?:- |run: )?camfort-rs (.*?)(?: --format.*| +#.*| \|\|.*)?$").unwrap();
    let with_base = |command: &str| command.replace("\"$BASE\"", "origin/main");
    command.captures_iter(text).map(|found| with_base(&found[1])).collect()
}

#[test]
fn all_recipes_for_ci_have_the_commands_of_the_readme() {
    let commands = recipe(&read("README.md"));
    assert_eq!(recipe(&read("packaging/action/action.yml")), commands);
    assert_eq!(recipe(&read("docs/how-to/ci.md")), [&commands[..]; 3].concat());
}

#[test]
fn the_recipe_passes_old_faults_and_fails_a_new_slip() {
    let folder = committed("docs", "basin.f90");
    fs::write(folder.path("old.f90"), "real :: a(3)\na(4) = 0\nprint *, a\nend\n").unwrap();
    git(&folder, ".", &["add", "."], "");
    git(&folder, ".", &["commit", "--quiet", "--message", "An old fault"], "");
    git(&folder, ".", &["update-ref", "refs/remotes/origin/main", "HEAD"], "");
    let commands = recipe(&read("README.md"));
    let statuses = || Vec::from_iter(commands.iter().map(|line| folder.run(&Vec::from_iter(line.split(' '))).status));
    folder.run(&["infer"]);
    assert_eq!(folder.run(&["lint"]).status, 1);
    assert_eq!(statuses(), [0, 0, 0, 0]);

    fs::write(folder.path("basin.f90"), folder.text("basin.f90").replacen(" - fx(", " + fx(", 1)).unwrap();
    assert!(matches!(statuses()[..], [1, _, 1, 1]), "{:?}", statuses());
}

#[test]
fn the_readme_the_help_and_the_guide_give_the_same_first_step() {
    let help = Folder::with(&[]).run(&["--help"]).output;
    assert!(help.contains("--same-results"), "{help}");
    let command = Regex::new(r"camfort-rs (infer|check|guard|lint)[a-z -]*").unwrap();
    for text in [help, read("README.md"), read("docs/how-to/adopting.md")] {
        assert_eq!(command.find(&text).unwrap().as_str(), "camfort-rs infer --diff");
    }
}

#[test]
fn the_guide_to_layouts_shows_what_happens() {
    let guide = read("docs/how-to/layout.md");
    let (shift, halo) = guide.split_once("## Widening a halo").unwrap();
    assert_eq!(run_session(shift, "docs", "basin.f90"), 2);
    assert_eq!(run_session(halo, "docs", "rod.f90"), 2);
}

#[test]
fn the_guide_to_porting_shows_what_happens() {
    assert_eq!(run_session(&read("docs/how-to/porting.md"), "docs", "mixing.f90"), 8);
}

#[test]
fn guard_follows_each_kind_of_layout_change() {
    let mut count = 0;
    for section in read("tests/fixtures/guard/sessions.md").split("\n## ").filter(|section| section.contains("```diff"))
    {
        let name = section.split("`tests/fixtures/guard/").nth(1).and_then(|rest| rest.split('`').next());
        count += run_session(section, "tests/fixtures/guard", name.expect("a program is named"));
    }
    assert!(count >= 9, "{count} commands");
}
