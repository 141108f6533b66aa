//! Runs the sessions that the documents and `tests/sessions` show. A session starts from one source file,
//! applies the changes in its `diff` blocks, and runs the commands in its `console` blocks, which must print the text
//! shown. A `fortran` block is a further file that its first line names, and an `sh` block is one Git command.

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

/// Runs a session on a copy of a source file. Returns the number of commands.
fn run_session(session: &str, directory: &str, name: &str) -> usize {
    let folder = Folder::with(&[(name, &read(&format!("{directory}/{name}")))]);
    git(&folder, ".", &["init", "--quiet", "."], "");
    git(&folder, ".", &["add", "."], "");
    git(&folder, ".", &["commit", "--quiet", "--message", "The program as it was"], "");
    git(&folder, ".", &["tag", "v1"], "");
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
            "console" => {
                for (command, expected) in commands(&text) {
                    let result = folder.run(&command.split_whitespace().collect::<Vec<_>>());
                    let printed = format!("{}{}", result.output, result.notes);
                    let printed = printed.trim_end_matches('\n');
                    assert_eq!(printed, expected.trim_end_matches('\n'), "{name}: camfort-rs {command}");
                    count += 1;
                }
            }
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
    assert_eq!(run_session(&read("README.md"), "docs", "basin.f90"), 6);
}

#[test]
fn the_guide_to_layouts_shows_what_happens() {
    assert_eq!(run_session(&read("docs/how-to/layout.md"), "docs", "basin.f90"), 2);
}

#[test]
fn the_guide_to_porting_shows_what_happens() {
    assert_eq!(run_session(&read("docs/how-to/porting.md"), "docs", "mixing.f90"), 3);
}

#[test]
fn guard_follows_each_kind_of_layout_change() {
    let mut count = 0;
    for section in read("tests/sessions/guard.md").split("\n## ").filter(|section| section.contains("```diff")) {
        let name = section.split("`corpus/examples/").nth(1).and_then(|rest| rest.split('`').next());
        count += run_session(section, "corpus/examples", name.expect("a program is named"));
    }
    assert!(count >= 9, "{count} commands");
}
