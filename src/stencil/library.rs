//! Supplies the facts about other files that the computations of a file need.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;

use camfort_project::workspace::{PerFile, Project, SummaryLookup};
use camfort_semantics::names::ImportOrigin;

use crate::computations::{FileReadSummaries, SummaryLibrary, defined_module_variables, module_value};
use crate::formula::Formula;

/// For each file, the module variables that any of its configurations may define.
pub(crate) type Definers = PerFile<BTreeSet<String>>;

/// Supplies the read summaries of the procedures in other files.
impl SummaryLibrary for SummaryLookup<'_, FileReadSummaries> {
    fn file_summaries(&self, file: &Path) -> Option<Arc<FileReadSummaries>> {
        self.file_summary(file)
    }
}

/// Supplies the values of module variables too, for which it may have to parse every file of the program.
pub(crate) struct ProgramLibrary<'p> {
    pub summaries: &'p dyn SummaryLibrary,
    pub project: &'p Project,
    pub definers: &'p Definers,
}

impl SummaryLibrary for ProgramLibrary<'_> {
    fn file_summaries(&self, file: &Path) -> Option<Arc<FileReadSummaries>> {
        self.summaries.file_summaries(file)
    }

    fn module_value(&self, origin: &ImportOrigin<'_>, is_constant: bool, indices: &[i64]) -> Option<Formula> {
        let value_in = |path: &Path| {
            let view = self.project.read(path).ok()?;
            let view = view.in_any_build();
            module_value(view.tree(), view.names(), origin, indices)
        };
        let variable = format!("{}::{}", origin.module, origin.name);
        let mut others = self.definers(&variable).filter(|path| *path != origin.file);
        let own_value = value_in(origin.file)?;
        match (is_constant, own_value) {
            (true, value) => value,
            (false, Some(value)) => others.next().is_none().then_some(value),
            (false, None) => others.next().filter(|_| others.next().is_none()).and_then(value_in)?,
        }
    }

    fn may_be_defined_outside(&self, file: &Path, variable: &str) -> bool {
        self.definers(variable).any(|path| path != file)
    }
}

impl ProgramLibrary<'_> {
    /// Returns the files that may define a module variable, which is given as `module::name`.
    fn definers(&self, variable: &str) -> impl Iterator<Item = &Path> {
        let find = |path: &Path| {
            let views = self.project.read(path).ok()?.configurations();
            Some(views.iter().flat_map(|view| defined_module_variables(view.tree(), view.names())).collect())
        };
        self.project.all_paths().filter(move |path| {
            self.definers.get_or_compute(path, find).is_none_or(|defined| defined.contains(variable))
        })
    }
}
