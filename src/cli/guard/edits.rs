//! The edits of `guard --fix` and `guard --diff`, which stay in memory until all of them are known.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Path, PathBuf};

use camfort_diagnostics::counts::counted;
use camfort_diagnostics::edit::{self, LineChange};
use camfort_diagnostics::{Finding, Output, Severity, paths};
use camfort_guard::{ArrayFindings, changes_by_file, rewritten_text};
use camfort_project::workspace::{Driver, Project};

use super::GuardArguments;
use crate::fixing::{FileFixes, FixScope};
use crate::run::OutputSettings;
use crate::terminal::Terminal;

/// A test for whether a file may be edited.
pub(super) type IsEditable<'e> = &'e dyn Fn(&Path) -> bool;

/// The text of a file before and after all fixes.
#[derive(Clone)]
struct EditedText {
    old: Vec<u8>,
    new: Vec<u8>,
}

/// The files that the fixes change.
#[derive(Default)]
pub(super) struct EditedFiles {
    texts: BTreeMap<PathBuf, EditedText>,
    /// The reasons why some files could not be changed. The other files are still written.
    errors: Vec<anyhow::Error>,
    /// The files that have fixes but must not be edited.
    skipped_paths: BTreeSet<PathBuf>,
}

impl EditedFiles {
    /// Returns whether no file is changed.
    pub(super) fn is_empty(&self) -> bool {
        self.texts.is_empty()
    }

    /// Returns whether some file could not be changed.
    pub(super) fn has_failed(&self) -> bool {
        !self.errors.is_empty()
    }

    /// Returns a function that returns the new text of each changed file.
    pub(super) fn overlay(&self) -> impl Fn(&Path) -> Option<Vec<u8>> + use<> {
        let texts = self.texts.clone();
        move |path| Some(texts.get(path)?.new.clone())
    }

    fn add(&mut self, path: &Path, text: EditedText) {
        self.texts
            .entry(path.to_owned())
            .and_modify(|existing_text| existing_text.new.clone_from(&text.new))
            .or_insert(text);
    }

    /// Applies the replacements of the findings that the user would see. Returns whether any text changed.
    pub(super) fn repair(
        &mut self,
        project: &Project,
        groups: &[ArrayFindings],
        output: &Output,
        is_editable: IsEditable<'_>,
    ) -> anyhow::Result<bool> {
        let uses = groups.iter().flat_map(|group| &group.uses);
        let mut stale_uses: Vec<Finding> = uses.filter(|finding| finding.replacement().is_some()).cloned().collect();
        output.levels.apply(&mut stale_uses);
        stale_uses.retain(|finding| finding.severity >= output.lowest_severity.min(Severity::Warning));
        // A use inside subscripts is repaired before these subscripts move.
        stale_uses.sort_by_cached_key(|finding| (finding.location.path.clone(), finding.location.end));

        let mut is_changed = false;
        for findings in stale_uses.chunk_by(|left, right| left.location.path == right.location.path) {
            let path = &findings[0].location.path;
            if !is_editable(path) {
                self.skipped_paths.insert(path.clone());
                continue;
            }
            let view = project.read(path)?;
            let check = |text: &[u8]| view.with_text(text.to_vec()).front_end_findings();
            let fixes = FileFixes::new(FixScope::Code, &view, findings, &check);
            if !fixes.lines.is_empty() {
                self.add(view.path(), EditedText { old: view.bytes().to_vec(), new: fixes.applied_to(&view)? });
                is_changed = true;
            }
        }
        Ok(is_changed)
    }

    /// Applies the fixes of the findings about specification comments, and removes these findings.
    pub(super) fn update_comments(
        &mut self,
        driver: &Driver,
        project: &Project,
        findings: &mut Vec<Finding>,
        is_editable: IsEditable<'_>,
    ) {
        let (changes, skipped_changes): (Vec<_>, Vec<_>) =
            changes_by_file(findings).into_iter().partition(|(path, _)| is_editable(path));
        self.skipped_paths.extend(skipped_changes.into_iter().map(|(path, _)| path));
        findings.retain(|finding| finding.fix.is_none() || !is_editable(&finding.location.path));

        let rewrite = |(path, changes): &(PathBuf, Vec<LineChange>)| {
            let view = project.read(path)?;
            Ok(EditedText { old: view.bytes().to_vec(), new: rewritten_text(&view, changes)? })
        };
        for ((path, _), text) in changes.iter().zip(driver.map(&changes, rewrite)) {
            match text {
                Ok(text) => self.add(path, text),
                Err(error) => self.errors.push(error),
            }
        }
    }

    /// Writes the files if the settings ask for that, and prints the changes and the errors.
    pub(super) fn write(&mut self, settings: &OutputSettings, terminal: &mut Terminal) -> io::Result<()> {
        if settings.writes_files {
            for (path, text) in std::mem::take(&mut self.texts) {
                match edit::write_atomically(&path, &text.old, &text.new) {
                    Ok(()) => {
                        self.texts.insert(path, text);
                    }
                    Err(error) => self.errors.push(error.into()),
                }
            }
        }

        self.errors.iter().for_each(|error| terminal.note(&format!("error: {error:#}")));
        if settings.output.format.is_human_readable() {
            for (path, EditedText { old, new }) in &self.texts {
                terminal.print(&edit::unified_diff(path, old, new))?;
            }
        }
        Ok(())
    }

    /// Returns the lines that say how many files were edited, and how many were not.
    pub(super) fn summary(&self, arguments: &GuardArguments) -> String {
        let edited = match self.texts.len() {
            0 if !self.skipped_paths.is_empty() => "no file rewritten".to_owned(),
            0 if arguments.fix_code => "nothing to rewrite".to_owned(),
            0 => "no specification to rewrite".to_owned(),
            count if arguments.diff => format!("{} would be rewritten", counted(count, "file")),
            count => format!("{} rewritten", counted(count, "file")),
        };
        let Some(example) = self.skipped_paths.first() else { return edited };
        let files = counted(self.skipped_paths.len(), "file");
        let example = paths::text(example);
        format!(
            "{edited}; fixes are not applied to {files} outside the given paths or the checkout, such as '{example}'"
        )
    }
}
