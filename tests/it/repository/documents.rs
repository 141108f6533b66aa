//! Tests of the documents and comments: links and paths must exist, file names must be portable, and comments must be
//! short lines of plain English.

use std::path::{Path, PathBuf};

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// Returns the Markdown files at the top level, below `docs`, and in the folders that have a README.
fn documents() -> Vec<PathBuf> {
    let folders = ["", "corpus", "fuzz", "grammar", "packaging/action", "tests", "tests/schemas"];
    let entries = folders.iter().flat_map(|folder| std::fs::read_dir(root().join(folder)).unwrap());
    let mut files: Vec<PathBuf> = entries.map(|entry| entry.unwrap().path()).collect();
    files.extend(walkdir::WalkDir::new(root().join("docs")).into_iter().map(|entry| entry.unwrap().into_path()));
    files.retain(|file| file.extension().is_some_and(|extension| extension == "md"));
    files.sort();
    files
}

/// Returns the text without its code blocks, whose paths are only examples.
fn prose(text: &str) -> String {
    let mut fenced = false;
    let mut prose = String::new();
    for line in text.lines() {
        if line.trim_start().starts_with("```") {
            fenced = !fenced;
        } else if !fenced && !line.starts_with("    ") {
            prose.push_str(line);
            prose.push('\n');
        }
    }
    prose
}

/// Returns each piece of text between `open` and `close`.
fn between<'a>(text: &'a str, open: &str, close: &str) -> Vec<&'a str> {
    let pieces = text.split(open).skip(1);
    pieces.filter_map(|piece| piece.split_once(close)).map(|(inner, _)| inner).collect()
}

/// Returns the words, without surrounding punctuation.
fn words(prose: &str) -> Vec<&str> {
    let is_mark = |character: char| character.is_whitespace() || "`'\"()[]<>,;:|#".contains(character);
    prose.split(is_mark).map(|word| word.trim_end_matches('.')).collect()
}

/// Returns the anchor that Markdown renderers generate for a heading.
fn anchor(heading: &str) -> String {
    let allowed_characters =
        heading.trim().chars().filter(|character| character.is_alphanumeric() || matches!(character, ' ' | '-' | '_'));
    allowed_characters.map(|character| if character == ' ' { '-' } else { character.to_ascii_lowercase() }).collect()
}

/// Returns whether a path exists. Its last component may contain one `*`.
fn exists(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let Some((before, after)) = name.split_once('*') else { return path.exists() };
    let folder = path.parent().unwrap_or(path);
    let names = std::fs::read_dir(folder).into_iter().flatten().map(|entry| entry.unwrap().file_name());
    names.into_iter().any(|name| name.to_string_lossy().starts_with(before) && name.to_string_lossy().ends_with(after))
}

/// Returns whether a word looks like a path in this repository: it begins with a top-level folder or ends in `.rs`.
fn is_repository_path(word: &str) -> bool {
    let folders = [".ci/", "benches/", "corpus/", "docs/", "fuzz/", "grammar/", "src/", "tests/"];
    folders.iter().any(|folder| word.starts_with(folder)) || word.ends_with(".rs")
}

fn broken_links(file: &Path, prose: &str) -> Vec<String> {
    let folder = file.parent().unwrap();
    let mut broken = Vec::new();
    for link in between(prose, "](", ")") {
        if link.contains("://") {
            continue;
        }
        let (path, fragment) = link.split_once('#').unwrap_or((link, ""));
        let target = if path.is_empty() { file.to_path_buf() } else { folder.join(path) };
        let has_anchor = || {
            let text = std::fs::read_to_string(&target).unwrap();
            text.lines().any(|line| line.starts_with('#') && anchor(line.trim_start_matches('#')) == fragment)
        };
        if !target.exists() || !(fragment.is_empty() || has_anchor()) {
            broken.push(format!("{}: link {link}", file.display()));
        }
    }
    broken
}

#[test]
fn links_and_paths_resolve() {
    let mut broken = Vec::new();
    let mut paths = 0;
    for file in documents() {
        let prose = prose(&std::fs::read_to_string(&file).unwrap());
        broken.extend(broken_links(&file, &prose));
        for word in words(&prose).into_iter().filter(|word| is_repository_path(word)) {
            paths += 1;
            if !exists(&root().join(word)) && !exists(&root().join("src").join(word)) {
                broken.push(format!("{}: path {word}", file.display()));
            }
        }
    }
    assert!(broken.is_empty(), "{}", broken.join("\n"));
    assert!(paths >= 10, "only {paths} paths were found: are they still recognised?");
}

#[test]
fn broken_links_and_paths_are_found() {
    let readme = root().join("README.md");
    let text =
        "See [there](docs/gone.md), [here](CONTRIBUTING.md#style), [no](CONTRIBUTING.md#gone) and `src/gone.rs`.";
    assert_eq!(broken_links(&readme, text).len(), 2);
    assert!(words(text).contains(&"src/gone.rs"));
    assert!(is_repository_path("src/gone.rs") && is_repository_path("flow/gone.rs") && !is_repository_path("a.f90"));
    assert!(exists(&root().join("tests/it/m*.rs")) && !exists(&root().join("tests/gone*.rs")));
}

#[test]
fn names_of_files_are_portable() {
    let folders = ["benches", "corpus", "docs", "fuzz/fuzz_targets", "grammar", "src", "tests"];
    let mut count = 0;
    for entry in folders.iter().flat_map(|folder| walkdir::WalkDir::new(root().join(folder))) {
        let entry = entry.unwrap();
        let name = entry.file_name().to_str().unwrap();
        assert!(
            !name.contains(|character: char| character.is_control() || "<>:\"\\|?*".contains(character)),
            "Windows has no file '{name}'"
        );
        count += 1;
    }
    assert!(count > 400, "only {count} files and folders were found");
}

/// `cargo fmt` limits the length of code lines, but not of comments.
#[test]
fn comments_end_before_column_120() {
    let folders = ["benches", "fuzz/fuzz_targets", "src", "tests"];
    let entries = folders.iter().flat_map(|folder| walkdir::WalkDir::new(root().join(folder)));
    let files = entries.map(|entry| entry.unwrap().into_path());
    let mut long = Vec::new();
    for file in files.filter(|file| file.extension().is_some_and(|extension| extension == "rs")) {
        let text = std::fs::read_to_string(&file).unwrap();
        let is_long = |line: &str| line.trim_start().starts_with("//") && line.chars().count() > 120;
        let numbers = (1..).zip(text.lines()).filter(|&(_, line)| is_long(line)).map(|(number, _)| number);
        long.extend(numbers.map(|number: usize| format!("{}:{number}", file.display())));
    }
    assert!(long.is_empty(), "comments with lines of more than 120 columns:\n{}", long.join("\n"));
}

/// Phrases that plain English replaces with a standard term, each with its replacement.
const DIALECT: [(&str, &str); 18] = [
    ("a person", "the user"),
    ("anew", "again"),
    ("came of", "the result of"),
    ("come about", "originate"),
    ("comes about", "originates"),
    ("for granted", "assumed"),
    ("give back", "return"),
    ("given back", "returned"),
    ("gives back", "returns"),
    ("held against", "checked against"),
    ("in front of", "before"),
    ("of today", "current"),
    ("of which nothing is known", "unknown"),
    ("passed over", "skipped"),
    ("told apart", "distinguished"),
    ("what became of", "the result for"),
    ("what becomes of", "the result for"),
    ("where it stands", "its location"),
];

/// A run of comment lines, reduced to lower-case words with a blank on each side.
struct CommentBlock {
    line: usize,
    words: String,
}

fn comment_blocks(source: &str) -> Vec<CommentBlock> {
    let lines: Vec<(usize, &str)> = (1..).zip(source.lines().map(str::trim_start)).collect();
    let kind = |line: &str| (line.starts_with("//"), line.starts_with("//!"));
    let mut blocks = Vec::new();
    for run in lines.chunk_by(|(_, previous), (_, next)| kind(previous) == kind(next)) {
        let (line, first) = run[0];
        let (is_comment, _) = kind(first);
        if is_comment {
            let words = run
                .iter()
                .flat_map(|(_, text)| text.split(|character: char| !character.is_alphanumeric() && character != '_'));
            let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
            blocks.push(CommentBlock { line, words: format!(" {} ", words.join(" ").to_lowercase()) });
        }
    }
    blocks
}

fn dialect_in(block: &CommentBlock) -> Vec<(&'static str, &'static str)> {
    DIALECT.into_iter().filter(|(phrase, _)| block.words.contains(&format!(" {phrase} "))).collect()
}

#[test]
fn comments_use_standard_terms() {
    let source = root().join("src");
    let files = walkdir::WalkDir::new(&source).sort_by_file_name().into_iter().map(|entry| entry.unwrap().into_path());
    let mut faults = Vec::new();
    for file in files.filter(|file| file.extension().is_some_and(|extension| extension == "rs")) {
        for block in comment_blocks(&std::fs::read_to_string(&file).unwrap()) {
            for (phrase, replacement) in dialect_in(&block) {
                faults.push(format!("{}:{}: '{phrase}' (try '{replacement}')", file.display(), block.line));
            }
        }
    }
    assert!(faults.is_empty(), "rewrite these sentences in plain English:\n{}", faults.join("\n"));
}

#[test]
fn dialect_is_found_across_lines_but_not_in_code_or_inside_words() {
    let source = "//! Gives\n//! back a value.\n/// A personal note on `anew_count`.\nfn anew() {}\n  // Begin anew.\n";
    let actual: Vec<_> = comment_blocks(source).iter().map(|block| (block.line, dialect_in(block))).collect();
    let (returns, anew_hits) = (vec![("gives back", "returns")], vec![("anew", "again")]);
    assert_eq!(actual, [(1, returns), (3, vec![]), (5, anew_hits)]);
}
