//! The verdicts of `guard --same-results` on the ports in `tests/fixtures/guard/residence`.
//!
//! A file is a port, and its first line gives the verdict: `!expect same`. The base is the file without its
//! directives, or the file itself if that verdict is `unchanged`. Each line `!slip VERDICT: OLD => NEW` makes a wrong
//! port of it. There, `\n` stands for a line break.

use std::fs;
use std::path::Path;

use libtest_mimic::Trial;
use serde_json::Value;

use crate::common::fixtures::{entries, fixture};
use crate::common::guarded::{guard, verdict, versions};
use crate::trial_for_each;

pub fn trials() -> Vec<Trial> {
    trial_for_each(entries(&fixture("guard/residence")), has_its_verdicts)
}

fn has_its_verdicts(case: &Path) {
    let text = fs::read_to_string(case).unwrap();
    let (head, code): (Vec<_>, Vec<_>) = text.lines().partition(|line| line.starts_with('!'));
    let expected = head[0].strip_prefix("!expect ").unwrap();
    let base = code.iter().filter(|line| expected == "unchanged" || !line.trim_start().starts_with("!$"));
    let base = Vec::from_iter(base.copied()).join("\n");
    let port = code.join("\n");
    assert_verdict(&base, &port, expected);

    for slip in &head[1..] {
        let slip = slip.strip_prefix("!slip ").unwrap().replace("\\n", "\n");
        let (expected, edit) = slip.split_once(": ").unwrap();
        let (old, new) = edit.split_once(" =>").unwrap();
        assert_eq!(port.matches(old).count(), 1, "{old}");
        assert_verdict(&base, &port.replace(old, new.trim_start()), expected);
    }
}

fn assert_verdict(base: &str, port: &str, expected: &str) {
    let result = guard(&versions(base, port), &["--same-results", "--format", "json"]);
    let document: Value = serde_json::from_str(&result.output).unwrap();
    assert_eq!(verdict(&document).replace('-', " "), expected, "{port}\n{:#}", document["findings"]);
}
