//! Runs the first command of the README.

use crate::common::{Folder, fortran_files, root};

#[test]
fn the_first_command_of_the_readme_shows_comments_and_changes_no_file() {
    let readme = std::fs::read_to_string(root().join("README.md")).unwrap();
    let (_, command) = readme.lines().find_map(|line| line.split_once("cargo run -- ")).unwrap();
    let sources = || fortran_files(&root().join("corpus")).into_iter().map(|path| std::fs::read(path).unwrap());
    let before: Vec<_> = sources().collect();
    let result = Folder::with(&[]).run_in(root().to_str().unwrap(), &command.split_whitespace().collect::<Vec<_>>());
    assert_eq!(result.status, 0, "{}", result.notes);
    assert!(result.output.lines().filter(|line| line.starts_with('+') && line.contains("= stencil ")).count() >= 4);
    assert!(result.output.contains("*diff("), "an operator");
    assert!(result.output.contains(" centered("), "a region");
    assert!(sources().eq(before));
}
