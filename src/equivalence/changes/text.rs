//! The difference between the two versions of each text, without comments and layout.
//!
//! This needs no parser, so it also sees templates and the lines that no configuration compiles.

use std::ops::Range;
use std::path::PathBuf;

use camfort_diagnostics::Location;
use camfort_diagnostics::edit::hunks;
use camfort_project::workspace::Side::{self, New, Old};
use camfort_project::workspace::digest;
use camfort_source::{Configuration, LineColumn, SourceText};

use super::conditions::{Conditions, distinguishing_configurations};

/// A statement, a directive or a line for a preprocessor.
#[derive(Clone, Debug)]
pub(crate) struct Item {
    pub(crate) text: String,
    /// The numbers of its lines, of which there is at least one.
    pub(crate) lines: Vec<u32>,
    /// The conditions under which its lines are compiled.
    pub(crate) conditions: Conditions,
}

impl Item {
    /// Returns the keyword and the rest of a line for the C preprocessor.
    pub(crate) fn directive(&self) -> Option<(&str, &str)> {
        let text = self.text.strip_prefix('#')?;
        let (keyword, rest) = text.split_at(text.bytes().take_while(u8::is_ascii_alphabetic).count());
        Some((keyword, rest.trim()))
    }

    /// Returns the names and numbers in lower case.
    pub(crate) fn words(&self) -> impl Iterator<Item = String> {
        camfort_source::words(self.text.as_bytes()).map(|word| String::from_utf8_lossy(word).to_lowercase())
    }
}

/// Returns the items of a text in their order.
pub(crate) fn items(source: &SourceText) -> Vec<Item> {
    let plain = source.plain();
    let mut lines = vec![Vec::new(); plain.items.len()];
    for line in 1..=source.line_count() {
        if let Some(index) = plain.index_at(LineColumn { line, column: 1 }) {
            lines[index].push(line);
        }
    }

    let mut items: Vec<Item> = Vec::new();
    for (item, mut lines) in plain.items.iter().zip(lines) {
        let mut text = String::from_utf8_lossy(&item.text).into_owned();
        // `#!` starts a comment of fypp.
        if item.is_comment || text.is_empty() || text.starts_with("#!") {
            continue;
        }
        if let Some(rest) = text.strip_prefix('#') {
            // `#  define` means the same as `#define`.
            text = format!("#{}", rest.trim());
        }
        if lines.is_empty() {
            // It follows a semicolon.
            lines.push(items.last().and_then(|previous| previous.lines.last().copied()).unwrap_or(1));
        }
        match items.last_mut() {
            // A directive continues after a backslash for the C preprocessor, and after `&` for fypp.
            Some(previous) if previous.text.starts_with('#') && previous.text.ends_with(['\\', '&']) => {
                previous.text.extend(lines.iter().map(|&line| String::from_utf8_lossy(source.line(line).trim_ascii())));
            }
            _ => items.push(Item { text, lines, conditions: Conditions::default() }),
        }
    }
    Conditions::assign(&mut items);
    items
}

/// Both versions of a source file, an included file or a template. A version that lacks the file has no items.
pub(crate) struct ChangedText {
    pub(crate) sources: [SourceText; 2],
    pub(crate) items: [Vec<Item>; 2],
    /// The ranges of items that replace each other.
    pub(crate) hunks: Vec<[Range<usize>; 2]>,
    /// The configurations in which changed conditions may select other lines, or `None` if they are too many.
    pub(crate) configurations: Option<Vec<Configuration>>,
}

impl ChangedText {
    pub(crate) fn new(sources: [SourceText; 2]) -> Self {
        let items = sources.each_ref().map(items);
        let [old, new] =
            items.each_ref().map(|items| Vec::from_iter(items.iter().map(|item| (&item.text, &item.conditions))));
        let hunks = hunks(&old, &new);
        let changed = Vec::from_iter(hunks.iter().map(|hunk| [Old, New].map(|side| &items[side][hunk[side].clone()])));
        ChangedText { configurations: distinguishing_configurations(&changed), sources, items, hunks }
    }

    pub(crate) fn path(&self, side: Side) -> &PathBuf {
        &self.sources[side].path
    }

    pub(crate) fn changed_items(&self, side: Side) -> impl Iterator<Item = &Item> {
        self.hunks.iter().flat_map(move |hunk| &self.items[side][hunk[side].clone()])
    }

    /// Returns a hash of the old and the new items of the hunk with an index.
    pub(crate) fn hunk_digest(&self, hunk: usize) -> u128 {
        let texts = |side: Side| self.items[side][self.hunks[hunk][side].clone()].iter().map(|item| &item.text);
        digest(&[Old, New].map(|side| Vec::from_iter(texts(side))))
    }

    /// Returns a hash of all hunks.
    pub(crate) fn digest(&self) -> u128 {
        digest(&Vec::from_iter((0..self.hunks.len()).map(|hunk| self.hunk_digest(hunk))))
    }

    /// Returns the first changed line of the new version, or else the place of the first deleted one.
    pub(crate) fn first_changed_place(&self) -> Option<Location> {
        let new_lines = self.changed_items(New).map(|item| Location::whole_line(&self.sources[New], item.lines[0]));
        let old_lines = self.changed_items(Old).map(|item| self.new_place(item.lines[0]));
        new_lines.chain(old_lines).next()
    }

    /// Returns the line of the new version that has the place of an old line.
    pub(crate) fn new_place(&self, old_line: u32) -> Location {
        let old = self.items[Old].partition_point(|item| item.lines[0] < old_line);
        let new = match self.hunks.iter().rfind(|hunk| hunk[Old].start <= old) {
            Some(hunk) if hunk[Old].contains(&old) => hunk[New].start,
            Some(hunk) => hunk[New].end + old - hunk[Old].end,
            None => old,
        };
        let item = self.items[New].get(new).or(self.items[New].last());
        Location::whole_line(&self.sources[New], item.map_or(1, |item| item.lines[0]))
    }
}
