//! Extends a comparison from the named paths to their project, because a changed layout concerns all uses of the array.
//!
//! Comparing a whole project takes many times longer than comparing one file. So a run starts with the named files and
//! the other files whose declarations were edited, and continues with the whole project only if an array differs. It
//! starts with the whole project if an edit may reach the arrays of other files (module `edits`). The findings that are
//! not about layouts are reported only for the named files.

mod edits;

use std::path::{Path, PathBuf};

use camfort_diagnostics::Finding;
use camfort_project::workspace::Driver;
use camfort_project::workspace::program::Versions;
use rustc_hash::FxHashSet;

use self::edits::LayoutEdits;
use crate::compare::ProgramComparison;
use crate::findings::GuardOutcome;
use crate::record::affected::Reach;
use crate::snapshot::Snapshot;

/// The files that a run of `guard` compares.
#[derive(Debug)]
pub struct Scope {
    /// The files at the named paths.
    pub named: Versions,
    /// The unchanged files that are compared.
    pub reach: Reach,
    rest: ProjectRest,
}

/// The files of the project that were not named.
#[derive(Debug)]
enum ProjectRest {
    /// There are none.
    Empty,
    /// Their old versions are unknown.
    Unknown,
    Known(Box<WiderVersions>),
}

/// The named files together with other files of their project.
#[derive(Debug)]
struct WiderVersions {
    compared: Versions,
    /// The whole project, as long as `compared` is only a part of it.
    project: Option<Versions>,
    /// Whether a named file or an included file has an edit that may change a layout.
    has_named_cause: bool,
}

impl WiderVersions {
    fn new(named: &Versions, project: Versions, edits: &LayoutEdits, reach: Reach) -> Self {
        let named_files = || named.old.files.iter().chain(&named.new.files);
        let has_named_cause = edits.has_changed_include || named_files().any(|file| edits.contains(file));
        if reach == Reach::Users {
            return WiderVersions { compared: project, project: None, has_named_cause };
        }
        let (names, mut compared) = (FxHashSet::from_iter(named_files().map(|file| &file.name)), project.clone());
        for program in [&mut compared.old, &mut compared.new] {
            program.files.retain(|file| names.contains(&file.name) || edits.contains(file));
        }
        WiderVersions { compared, project: Some(project), has_named_cause }
    }
}

impl Scope {
    /// Chooses the files to compare first. `project` is the result of [`Versions::whole_project`].
    pub fn new(driver: &Driver, named: Versions, project: Option<Versions>) -> Self {
        let file_count = |versions: &Versions| versions.old.files.len() + versions.new.files.len();
        let all_files = project.as_ref().unwrap_or(&named);
        let edits = LayoutEdits::new(driver, all_files);
        let reach = if edits.reach_other_files(driver, &all_files.new) { Reach::Users } else { Reach::Definitions };
        let rest = match project {
            None => ProjectRest::Unknown,
            Some(project) if file_count(&project) == file_count(&named) => ProjectRest::Empty,
            Some(project) => ProjectRest::Known(Box::new(WiderVersions::new(&named, project, &edits, reach))),
        };
        Scope { named, reach, rest }
    }

    /// Returns the versions to record and compare.
    pub fn compared(&self) -> &Versions {
        if let ProjectRest::Known(wider) = &self.rest { &wider.compared } else { &self.named }
    }

    /// Extends the scope to all users in the project if the comparison of a part has found an array that differs.
    /// Returns whether the versions must be compared again.
    pub fn widen(&mut self, comparison: &ProgramComparison) -> bool {
        if self.reach == Reach::Users || comparison.arrays.is_empty() && !comparison.has_removed_global_array {
            return false;
        }
        self.reach = Reach::Users;
        if let ProjectRest::Known(wider) = &mut self.rest
            && let Some(project) = wider.project.take()
        {
            wider.compared = project;
        }
        true
    }

    /// Replaces the current text of each file for which `overlay` returns one.
    pub fn add_overlay(&mut self, overlay: impl Fn(&Path) -> Option<Vec<u8>> + Send + Sync + 'static) {
        self.named.new.options.files = self.named.new.options.files.clone().with_overlay(overlay);
        if let ProjectRest::Known(wider) = &mut self.rest {
            for versions in wider.project.iter_mut().chain([&mut wider.compared]) {
                versions.new.options.files = self.named.new.options.files.clone();
            }
        }
    }

    /// Returns a test for whether a path in a finding is that of a named file, or of a file that one of them includes.
    pub fn is_named(&self, snapshot: &Snapshot) -> impl Fn(&Path) -> bool + use<> {
        let paths = matches!(self.rest, ProjectRest::Known(_)).then(|| {
            let names: FxHashSet<&String> = self.named.new.files.iter().map(|file| &file.name).collect();
            let mut paths: FxHashSet<&PathBuf> = self.named.new.files.iter().map(|file| &file.path).collect();
            for unit in snapshot.units.iter().filter(|unit| names.contains(&unit.file)) {
                paths.extend(unit.arrays.iter().map(|array| &*array.provenance.path));
                paths.extend(unit.statements.iter().map(|statement| &*statement.provenance.path));
            }
            FxHashSet::from_iter(paths.into_iter().cloned())
        });
        move |path| paths.as_ref().is_none_or(|paths| paths.contains(path))
    }

    /// Removes the results that do not concern the named files. `snapshot` is that of the new version.
    pub fn narrow(&self, outcome: &mut GuardOutcome, snapshot: &Snapshot) {
        let ProjectRest::Known(wider) = &self.rest else { return };
        let is_named = self.is_named(snapshot);
        let is_in_named_file = |finding: &Finding| is_named(&finding.location.path);
        let GuardOutcome { comparison, groups, footprints, comments, results: _, unused_suppressions } = outcome;
        footprints.retain(is_in_named_file);
        unused_suppressions.retain(is_in_named_file);
        comparison.footprints.changes.retain(|unit| unit.iter().all(|change| is_in_named_file(&change.finding)));
        if !wider.has_named_cause {
            comparison.arrays.retain(|array| array.uses.iter().any(|array_use| is_named(&array_use.location.path)));
            groups.retain(|group| comparison.arrays.iter().any(|array| array.array == group.array));
            comments.retain(is_in_named_file);
        }
    }

    /// Returns a sentence that says where the uses of changed arrays were looked for, unless that is evident.
    pub fn closing_line(&self, comparison: &ProgramComparison) -> Option<&'static str> {
        let sentence = match self.rest {
            ProjectRest::Empty => return None,
            ProjectRest::Unknown => "only the files at the given paths were compared; uses in other files may be stale",
            ProjectRest::Known(_) => "a layout changed, so its uses were compared in the whole project",
        };
        comparison.has_changed_layout().then_some(sentence)
    }
}
