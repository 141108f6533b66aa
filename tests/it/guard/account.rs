//! Tests that `guard` reports each mention of a changed array that it cannot account for, and no other.

use std::collections::BTreeSet;

use crate::common::Folder;
use crate::common::guarded::{guard, is_error_or_review, status_of, version};

#[test]
fn the_marked_lines_are_reported() {
    let mut failures = String::new();
    let tables = [
        include_str!("../../fixtures/guard/changes/account.txt"),
        include_str!("../../fixtures/guard/changes/bounds.txt"),
        include_str!("../../fixtures/guard/changes/elements.txt"),
        include_str!("../../fixtures/guard/changes/uses.txt"),
    ];
    for case in tables.into_iter().flat_map(|table| table.split("\n\n")) {
        let mut parts = case.split("! file ");
        let title = parts.next().unwrap();
        let mut files = vec![("new/camfort.toml".to_owned(), String::new())];
        let mut expected = BTreeSet::new();
        for (name, text) in parts.map(|part| part.split_once('\n').unwrap()) {
            files.extend([(format!("old/{name}"), version(text, 0)), (format!("new/{name}"), version(text, 1))]);
            for (line, number) in text.lines().zip(1..) {
                expected.extend(line.split_once(" ! ").map(|(_, code)| format!("{name}:{number} {code}")));
            }
        }

        let folder = Folder::with(&Vec::from_iter(files.iter().map(|(name, text)| (name.as_str(), text.as_str()))));
        let run = guard(&folder, &["--format", "concise", "--verbose"]);
        let errors = run.output.lines().filter(|line| is_error_or_review(line)).filter_map(|line| {
            let (place, rest) = line.split_once(": ")?;
            let code = rest.split(' ').next()?;
            Some(format!("{} {code}", place.trim_start_matches("./").rsplit_once(':')?.0))
        });
        if BTreeSet::from_iter(errors) != expected || run.status != status_of(&run.output) {
            failures += &format!("{title}{}{}\n", run.output, run.notes);
        }
    }
    assert!(failures.is_empty(), "{failures}");
}
