//! The edits of `guard --fix` and `guard --diff`, which stay in memory until all of them are known.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Path, PathBuf};

use anyhow::ensure;
use camfort_diagnostics::counts::counted;
use camfort_diagnostics::edit::LineChange;
use camfort_diagnostics::{Finding, paths};
use camfort_guard::RepairPlan;
use camfort_project::workspace::{Driver, FileView, Project};
use camfort_source::FileBytes;
use camfort_stencil::edits::{EditChecker, EditKind};

use super::GuardArguments;
use crate::fixing::{FileFixes, accepted_by_bisection, with_fixes};
use crate::plan::{Destination, EditPlan, FileEdit, PlanResult};
use crate::settings::Settings;
use crate::terminal::Terminal;

/// A test for whether a file may be edited.
pub(super) type IsEditable<'e> = &'e dyn Fn(&Path) -> bool;

/// The files that the fixes change.
pub(super) struct EditedFiles {
    checker: EditChecker,
    plan: EditPlan,
    /// The files that have fixes but must not be edited.
    skipped_paths: BTreeSet<PathBuf>,
}

impl EditedFiles {
    pub(super) fn new(settings: &Settings) -> Self {
        let (checker, plan) = (EditChecker::new(&settings.stencils), EditPlan::new(&settings.source.files));
        EditedFiles { checker, plan, skipped_paths: BTreeSet::new() }
    }

    /// Returns whether no file is changed.
    pub(super) fn is_empty(&self) -> bool {
        self.plan.edits().next().is_none()
    }

    /// Returns the new text of each changed file.
    pub(super) fn new_texts(&self) -> impl Iterator<Item = (&Path, FileBytes)> {
        self.plan.edits().map(|edit| (edit.path.as_path(), edit.new.clone()))
    }

    /// Makes the edits of a plan.
    pub(super) fn repair(&mut self, project: &Project, mut plan: RepairPlan) -> anyhow::Result<()> {
        self.skipped_paths.append(&mut plan.skipped_paths);
        for (path, replacements) in &plan.replacements {
            let view = project.read(path)?;
            let findings = |readers: &[FileView<'_>]| readers.iter().flat_map(FileView::front_end_findings).collect();
            let check = |text: &[u8]| view.with_text(text.to_vec()).with_readers(findings);
            let fixes = FileFixes::of_code(&view, &Vec::from_iter(replacements), &check);
            if !fixes.lines.is_empty() {
                let new = fixes.applied_to(&view, &self.checker)?;
                self.plan.add(FileEdit { changes_code: true, ..FileEdit::new(&view, new) });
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
            files.push((project.read(path)?, fixes));
        }

        // A comment may use a region variable that the fix of another file renumbers.
        let edited_project =
            project.with_texts(files.iter().map(|(file, fixes)| (file.path(), with_fixes(file.bytes(), fixes))));
        let accepted = driver.map(&files, |(file, fixes)| {
            let file = edited_project.view(file.path(), file.bytes());
            accepted_by_bisection(fixes, |fixes| {
                self.checker.check(&file, &with_fixes(file.bytes(), fixes), EditKind::Comments).is_ok()
            })
        });
        let mut applied = BTreeSet::new();
        for ((file, _), fixes) in files.iter().zip(accepted) {
            if !fixes.is_empty() {
                self.plan.add(FileEdit::new(file, with_fixes(file.bytes(), &fixes)));
                applied.extend(fixes.into_iter().map(|changes| (file.path().to_owned(), changes.to_vec())));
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

    /// Writes or prints the changes, and prints the errors.
    ///
    /// # Errors
    ///
    /// If a file cannot be written. The comparison then describes a program that does not exist.
    pub(super) fn carry_out(
        self,
        destination: &Destination,
        driver: &Driver,
        terminal: &mut Terminal,
    ) -> anyhow::Result<EditSummary> {
        let PlanResult { edits, failures } = self.plan.carry_out(destination, driver, terminal)?;
        failures.iter().for_each(|failure| terminal.note(&format!("error: {failure}")));
        ensure!(
            failures.is_empty(),
            "the fixes are incomplete; repeat the command without the fixes to see what is left"
        );
        Ok(EditSummary { file_count: edits.len(), skipped_paths: self.skipped_paths })
    }
}

/// The result of the fixes.
pub(super) struct EditSummary {
    /// The number of files that were changed, or would be.
    file_count: usize,
    skipped_paths: BTreeSet<PathBuf>,
}

impl EditSummary {
    /// Returns the clauses that say how many files were edited, and how many were not.
    pub(super) fn text(&self, arguments: &GuardArguments) -> String {
        let edited = match self.file_count {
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
