//! Finds the edited assignments and loops that no configuration of the preprocessor compiles.
//!
//! They have no footprints, so `--same-stencils` cannot tell whether a stencil changed, and must say so.

use std::collections::BTreeMap;
use std::path::PathBuf;

use camfort_diagnostics::{Finding, Location};
use camfort_project::workspace::{FileView, digest};
use camfort_source::disabled_lines;
use camfort_source::plain::PlainItem;
use rustc_hash::FxHashSet;

use crate::rules::USE_NOT_COMPARED;

/// The assignments and DO statements of some files as they are written, in all preprocessor branches.
#[derive(Debug, Default)]
pub(crate) struct WrittenAssignments {
    /// The hashes of their texts.
    texts: FxHashSet<u128>,
    /// For each source file and included file, the lines that are never compiled, with the hashes of their statements.
    uncompiled: BTreeMap<PathBuf, BTreeMap<Location, u128>>,
}

impl WrittenAssignments {
    /// Collects those of a file and of the files that it includes.
    pub(super) fn new(view: &FileView<'_>) -> Self {
        let views = view.all_builds();
        let mut assignments = WrittenAssignments::default();
        for text in view.all_texts().all() {
            let plain = text.plain();
            let is_disabled = disabled_lines(text);
            let uncompiled = assignments.uncompiled.entry(text.path.clone()).or_default();
            for (line, index) in plain.lines().filter(|&(_, index)| is_assignment(&plain.items[index])) {
                let hash = digest(&plain.items[index].text);
                assignments.texts.insert(hash);
                if !views.iter().any(|view| view.is_active(&text.path, line)) && !is_disabled(line) {
                    uncompiled.insert(Location::whole_line(text, line), hash);
                }
            }
        }
        assignments
    }

    /// Adds those of another file. A line of an included file counts as compiled if either file compiles it.
    pub(super) fn merge(&mut self, other: WrittenAssignments) {
        self.texts.extend(other.texts);
        for (path, lines) in other.uncompiled {
            let known = self.uncompiled.entry(path);
            known.and_modify(|known| known.retain(|line, _| lines.contains_key(line))).or_insert(lines);
        }
    }

    /// Returns an error for each statement with an uncompiled line that the `old` version lacks.
    pub(crate) fn uncompiled_edits(&self, old: &WrittenAssignments) -> Vec<Finding> {
        let mut seen = FxHashSet::default();
        let lines = self.uncompiled.values().flatten();
        let edits = lines.filter(|(_, hash)| !old.texts.contains(hash) && seen.insert(**hash));
        Vec::from_iter(edits.map(|(line, _)| {
            let message =
                "This statement has changed, but is not compared: no preprocessor configuration compiles this line";
            let mut finding = Finding::new(&USE_NOT_COMPARED, line.clone(), message);

            finding.set_help("select its branch with -D or -U, or raise `max-configurations` in camfort.toml");
            finding
        }))
    }
}

/// Returns whether an item is a statement with an equals sign outside parentheses and before any character constant.
fn is_assignment(item: &PlainItem) -> bool {
    if item.is_comment || item.text.starts_with(b"#") {
        return false;
    }
    let mut depth = 0;
    item.text.iter().take_while(|byte| !b"'\"".contains(byte)).any(|&byte| {
        depth += i32::from(byte == b'(') - i32::from(byte == b')');
        depth == 0 && byte == b'='
    })
}
