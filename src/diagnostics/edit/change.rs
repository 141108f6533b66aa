//! Replacing whole lines.

use std::collections::BTreeSet;

use camfort_source::line_end;
use serde::{Deserialize, Serialize};

use super::{line_end_at, lines, split_byte_order_mark, without_line_end};

/// A replacement of whole lines.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub struct LineChange {
    /// The number of the first line to replace, counted from 1. If `line_count` is 0, the new lines are inserted above
    /// this line.
    pub first_line: u32,
    pub line_count: u32,
    /// The new lines, without line ends.
    pub lines: Vec<Vec<u8>>,
}

impl LineChange {
    /// Returns the new lines as strings, or `None` if a line is not valid UTF-8.
    pub fn unicode_lines(&self) -> Option<Vec<&str>> {
        self.lines.iter().map(|line| std::str::from_utf8(line).ok()).collect()
    }

    fn start_index(&self) -> usize {
        self.first_line.max(1) as usize - 1
    }

    fn end_index(&self) -> usize {
        self.start_index() + self.line_count as usize
    }
}

/// Sorts changes by position and removes duplicates. If two changes conflict, the first one wins.
pub fn sorted_without_conflicts<'c>(changes: impl Iterator<Item = &'c LineChange>) -> Vec<LineChange> {
    let mut next = 0;
    let mut changes: Vec<LineChange> = changes.collect::<BTreeSet<_>>().into_iter().cloned().collect();
    changes.retain(|change| {
        let is_free = change.first_line >= next;
        next = next.max(change.first_line + change.line_count);
        is_free
    });
    changes
}

/// Applies sorted, non-overlapping changes to a text. The part of a change beyond the last line is ignored. Each new
/// line gets the line end of the line that it replaces, and all other bytes are preserved.
pub fn apply_changes(original_text: &[u8], changes: &[LineChange]) -> Vec<u8> {
    let (mark, text) = split_byte_order_mark(original_text);
    let lines = lines(text);
    let mut result = mark.to_vec();
    let mut next = 0;
    for change in changes {
        let first = change.start_index().clamp(next, lines.len());
        lines[next..first].iter().for_each(|line| result.extend_from_slice(line));
        let end = line_end_at(&lines, first.min(lines.len().saturating_sub(1)), line_end(text));
        for line in &change.lines {
            result.extend_from_slice(line);
            result.extend_from_slice(end);
        }
        next = change.end_index().clamp(first, lines.len());
    }
    lines[next..].iter().for_each(|line| result.extend_from_slice(line));
    result
}

/// Returns whether `edited_text` differs from `original_text` by exactly these changes. This function is implemented
/// independently of [`apply_changes`], so it can verify its result.
pub fn is_change_of(edited_text: &[u8], original_text: &[u8], changes: &[LineChange]) -> bool {
    let (old_mark, old) = split_byte_order_mark(original_text);
    let (new_mark, new) = split_byte_order_mark(edited_text);
    let line_end = line_end(new);
    let (old, new) = (lines(old), lines(new));
    let (mut old_index, mut new_index) = (0, 0);
    for change in changes {
        while old_index < change.start_index() {
            if old.get(old_index).is_none() || old.get(old_index) != new.get(new_index) {
                return false;
            }
            old_index += 1;
            new_index += 1;
        }
        for line in &change.lines {
            if new.get(new_index).is_none_or(|new_line| without_line_end(new_line, line_end) != line.as_slice()) {
                return false;
            }
            new_index += 1;
        }
        old_index += change.line_count as usize;
    }
    old_mark == new_mark && old_index <= old.len() && new_index <= new.len() && old[old_index..] == new[new_index..]
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn line_change(first_line: u32, line_count: u32, lines: &[&str]) -> LineChange {
        LineChange { first_line, line_count, lines: lines.iter().map(|line| line.as_bytes().to_vec()).collect() }
    }

    #[test]
    fn lines_are_replaced_removed_and_added() {
        let text = b"one\r\ntwo\nthree\nfour";
        let changes = [line_change(1, 1, &["1", "1b"]), line_change(2, 0, &["1c"]), line_change(3, 1, &[])];
        let edited_text = apply_changes(text, &changes);
        assert_eq!(edited_text, b"1\r\n1b\r\n1c\ntwo\nfour");
        assert!(is_change_of(&edited_text, text, &changes));
        assert!(!is_change_of(b"1\r\n1b\r\n1c\ntwo\nfive", text, &changes));
        assert!(!is_change_of(text, text, &changes));
    }

    proptest! {
        #[test]
        fn every_change_is_recognised(
            text in "(\u{feff})?(([ab]{0,2}\r?\n){0,6}|([ab]{0,2}\r){0,6})[ab]{0,2}",
            edits in prop::collection::vec((0u32..3, 0u32..3, prop::collection::vec("[xy]{0,2}", 0..3)), 0..3),
        ) {
            let count = lines(split_byte_order_mark(text.as_bytes()).1).len() as u32;
            let mut next = 1;
            let mut changes = Vec::new();
            for (skipped_count, replaced_count, lines) in edits {
                let first_line = next + skipped_count;
                // Nothing can be appended after a last line without a line end.
                if first_line + replaced_count > count {
                    break;
                }
                changes.push(LineChange { first_line, line_count: replaced_count, lines: lines.iter().map(|line| line.as_bytes().to_vec()).collect() });
                next = first_line + replaced_count;
            }
            let edited_text = apply_changes(text.as_bytes(), &changes);
            prop_assert!(is_change_of(&edited_text, text.as_bytes(), &changes));
        }
    }
}
