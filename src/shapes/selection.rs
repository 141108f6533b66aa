//! Restricts the analysis to some procedures and their callees, so that its cost follows the size of an edit.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use camfort_project::program::ProgramModel;
use camfort_project::program::calls::FileCalls;
use camfort_project::workspace::{FileView, Project};
use camfort_semantics::procedures::ProcedureLocation;
use camfort_syntax::UnitId;

/// The lower-case names of procedures without their modules and hosts, by file. A main program may have the empty name.
pub type ProcedureNames = BTreeMap<PathBuf, BTreeSet<String>>;

/// Some procedures, with all those whose summaries they need.
#[derive(Debug, Default)]
pub struct Selection {
    procedures: ProcedureNames,
    /// The files that the selected procedures of each file call in its primary configuration.
    callee_files: BTreeMap<PathBuf, BTreeSet<PathBuf>>,
}

impl Selection {
    /// Selects some procedures in all configurations of their files, and their direct and indirect callees.
    pub fn new(project: &Project, program: &ProgramModel, roots: &ProcedureNames) -> Self {
        let mut selection = Selection::default();
        let mut pending = roots.clone();
        while let Some((path, mut names)) = pending.pop_first() {
            let selected = selection.procedures.entry(path.clone()).or_default();
            names.retain(|name| selected.insert(name.clone()));
            if !names.is_empty()
                && let Ok(view) = project.read(&path)
            {
                // A caller in another file sees only the primary configuration.
                let views = if roots.contains_key(&path) { view.configurations() } else { vec![view] };
                views.iter().for_each(|view| selection.follow_calls(view, program, &mut pending));
            }
        }
        selection
    }

    /// Adds to `pending` the procedures in other files that the selected ones of a view call, directly or through
    /// others in this file.
    fn follow_calls(&mut self, view: &FileView<'_>, program: &ProgramModel, pending: &mut ProcedureNames) {
        let calls = FileCalls::new(view, &program.calls);
        let mut units = Vec::from_iter(view.tree().units.indices().filter(|&unit| self.contains(view, unit)));
        let mut visited = BTreeSet::from_iter(units.iter().copied());
        while let Some(unit) = units.pop() {
            units.extend(calls.callees(unit).into_iter().filter(|&callee| visited.insert(callee)));
            let sites = calls.procedures.statements(unit).iter().flat_map(|&id| calls.sites(id));
            for callee in sites.flat_map(|site| calls.summarised_callees(site)) {
                let ProcedureLocation::OtherFile { file, name, .. } = callee else { continue };
                pending.entry(file.to_path_buf()).or_default().insert(name.to_owned());
                if view.configuration().is_primary() {
                    self.callee_files.entry(view.path().to_path_buf()).or_default().insert(file.to_path_buf());
                }
            }
        }
    }

    /// Returns whether a unit is a root, or is needed by another file.
    pub(super) fn contains(&self, view: &FileView<'_>, unit: UnitId) -> bool {
        self.procedures.get(view.path()).is_some_and(|names| names.contains(view.tree().unit_name_text(unit)))
    }

    pub(super) fn callee_files(&self, caller: &Path) -> Vec<PathBuf> {
        self.callee_files.get(caller).into_iter().flatten().cloned().collect()
    }
}
