//! The edits of `guard --fix` and `guard --diff`, which stay in memory until all of them are known.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Path, PathBuf};

use camfort_diagnostics::counts::counted;
use camfort_diagnostics::edit::{self, LineChange};
use camfort_diagnostics::{Finding, paths};
use camfort_guard::RepairPlan;
use camfort_project::workspace::{Driver, Project};
use camfort_stencil::StencilOptions;
use camfort_stencil::edits::{Edit, EditChecker, EditKind};

use super::GuardArguments;
use crate::fixing::{FileFixes, accepted_by_bisection, with_fixes};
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

/// The proposed fixes of the comments in one file, in source order.
struct CommentFixes<'f> {
    path: &'f Path,
    old: Vec<u8>,
    fixes: Vec<&'f [LineChange]>,
}

impl<'f> CommentFixes<'f> {
    /// Returns the fixes whose comments hold wherever the file is compiled. The other files are read from `project`.
    fn accepted(&self, project: &Project, checker: &EditChecker) -> Vec<&'f [LineChange]> {
        let path = self.path;
        let includers = project.includers(path);
        let as_input = (includers.is_empty() || project.contains_file(path)).then_some(path);
        let project = project.with_texts(BTreeMap::from([(path.to_owned(), self.old.clone())]));
        let readers = includers.iter().map(PathBuf::as_path).chain(as_input).map(|reader| project.read(reader));
        let Ok(readers) = readers.collect::<io::Result<Vec<_>>>() else { return Vec::new() };
        accepted_by_bisection(&self.fixes, |fixes| {
            let text = &with_fixes(&self.old, fixes);
            readers.iter().all(|reader| checker.check(Edit { reader, path, text, kind: EditKind::Comments }).is_ok())
        })
    }
}

/// The files that the fixes change.
pub(super) struct EditedFiles {
    checker: EditChecker,
    texts: BTreeMap<PathBuf, EditedText>,
    /// The reasons why some files could not be changed. The other files are still written.
    errors: Vec<anyhow::Error>,
    /// The files that have fixes but must not be edited.
    skipped_paths: BTreeSet<PathBuf>,
}

impl EditedFiles {
    pub(super) fn new(options: &StencilOptions) -> Self {
        let checker = EditChecker::new(options);
        EditedFiles { checker, texts: BTreeMap::new(), errors: Vec::new(), skipped_paths: BTreeSet::new() }
    }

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

    /// Makes the edits of a plan.
    pub(super) fn repair(&mut self, project: &Project, mut plan: RepairPlan) -> anyhow::Result<()> {
        self.skipped_paths.append(&mut plan.skipped_paths);
        for (path, replacements) in &plan.replacements {
            let view = project.read(path)?;
            let check = |text: &[u8]| view.with_text(text.to_vec()).front_end_findings();
            let fixes = FileFixes::of_code(&view, &Vec::from_iter(replacements), &check);
            if !fixes.lines.is_empty() {
                let new = fixes.applied_to(&view, &self.checker)?;
                self.add(view.path(), EditedText { old: view.bytes().to_vec(), new });
            }
        }
        Ok(())
    }

    /// Applies the fixes of the findings about specification comments, and removes the findings that are fixed.
    pub(super) fn update_comments(
        &mut self,
        driver: &Driver,
        project: &Project,
        findings: &mut Vec<Finding>,
        is_editable: IsEditable<'_>,
    ) -> io::Result<()> {
        let mut by_file: BTreeMap<&Path, Vec<&[LineChange]>> = BTreeMap::new();
        for Finding { location, fix, .. } in findings.iter() {
            match fix {
                Some(fix) if is_editable(&location.path) => {
                    by_file.entry(&location.path).or_default().push(&fix.changes)
                }
                Some(_) => _ = self.skipped_paths.insert(location.path.clone()),
                None => {}
            }
        }
        let mut files = Vec::new();
        for (path, fixes) in by_file {
            files.push(CommentFixes { path, old: project.options().files.read(path)?, fixes });
        }

        // A comment may use a region variable that the fix of another file renumbers.
        let new_texts = files.iter().map(|file| (file.path.to_owned(), with_fixes(&file.old, &file.fixes)));
        let edited_project = project.with_texts(new_texts.collect());
        let accepted = driver.map(&files, |file| file.accepted(&edited_project, &self.checker));
        let mut applied = BTreeSet::new();
        for (CommentFixes { path, old, .. }, fixes) in files.into_iter().zip(accepted) {
            if !fixes.is_empty() {
                self.add(path, EditedText { new: with_fixes(&old, &fixes), old });
                applied.extend(fixes.into_iter().map(|changes| (path.to_owned(), changes.to_vec())));
            }
        }

        findings.retain(|Finding { location, fix, .. }| {
            fix.as_ref().is_none_or(|fix| !applied.contains(&(location.path.clone(), fix.changes.clone())))
        });
        for finding in
            findings.iter_mut().filter(|finding| finding.fix.is_some() && is_editable(&finding.location.path))
        {
            finding.fix = None;
            finding.add_remark("No automatic fix: the new text would not hold in every configuration and includer");
        }
        Ok(())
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
