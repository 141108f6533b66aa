//! Supplies the facts about other files that the computations of a file need.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use camfort_project::program::definitions::{Definitions, Place, Relation};
use camfort_project::program::effects::CalleeEffects;
use camfort_project::workspace::{FileView, Memo, Project, SummaryLookup};
use camfort_semantics::identity::{EntityId, UnitPath};
use camfort_semantics::names::ImportOrigin;
use camfort_semantics::procedures::FileProcedures;
use camfort_source::dependencies::Traced;
use camfort_source::limits::{self, Cutoff, ReachedCutoffs};

use crate::builds::follow_for_any_build;
use crate::computations::{
    FileReadSummaries, FollowedSummary, ProcedureName, SummaryLibrary, array_in_file, constant_in_module, value_in_file,
};
use crate::formula::{ArrayDefinition, Formula};

/// Supplies the read summaries of the procedures in other files.
impl SummaryLibrary for SummaryLookup<'_, FileReadSummaries> {
    fn file_summaries(&self, file: &Path) -> Option<Arc<FileReadSummaries>> {
        self.file_summary(file)
    }
}

/// The maximum number of files through which a followed formula leads.
const MAX_FOREIGN_CALLS: Cutoff = Cutoff::new(4, "nested calls between files in one formula");

/// The statements of a relation, which identify it.
type RelationKey = Vec<Vec<(Place, usize)>>;

/// A named constant by its file, its module and its name, with the subscripts of one element.
type ConstantKey = (PathBuf, String, String, Vec<i64>);

/// The values that files have requested from other files. Each is derived once in a run.
#[derive(Debug, Default)]
pub(crate) struct ForeignValues {
    constants: Memo<ConstantKey, Traced<Option<Formula>>>,
    elements: Memo<(RelationKey, EntityId, Vec<i64>), Traced<Option<Formula>>>,
    arrays: Memo<RelationKey, Traced<Option<ArrayDefinition>>>,
    /// The followed summaries, each by its file, its name and the [depth](ForeignLibrary::depth) of its caller.
    procedures: Memo<(PathBuf, ProcedureName, usize), Traced<Option<FollowedSummary>>>,
}

/// Supplies the values of shared variables too, for which it may have to parse every file that mentions them.
pub(crate) struct ProgramLibrary<'p> {
    pub summaries: &'p dyn SummaryLibrary,
    pub project: &'p Project,
    /// The file that is being analysed.
    pub file: &'p Path,
    pub definitions: &'p Definitions,
    pub values: &'p ForeignValues,
    /// For each variable that has a definition but no relation, a clause that gives the reason.
    pub obstacles: RefCell<BTreeMap<String, String>>,
    /// The cutoffs that the searches for relations have reached. Most variables are searched for in vain, as fields
    /// that a long routine computes are, so these matter only for a claim that remains unchecked.
    pub cutoffs: RefCell<ReachedCutoffs>,
}

impl SummaryLibrary for ProgramLibrary<'_> {
    fn file_summaries(&self, file: &Path) -> Option<Arc<FileReadSummaries>> {
        self.summaries.file_summaries(file)
    }

    fn callee_effects<'t>(&'t self, procedures: &'t FileProcedures<'t>) -> Option<CalleeEffects<'t>> {
        Some(CalleeEffects::new(procedures, self.project, self.definitions))
    }

    fn is_array_component(&self, name: &str) -> bool {
        self.project.assigns_element_of_component(name)
    }

    fn followed_summary(&self, file: &Path, procedure: &ProcedureName) -> Option<FollowedSummary> {
        self.foreign().followed_summary(file, procedure)
    }

    fn constant_value(&self, origin: &ImportOrigin<'_>, indices: &[i64]) -> Option<Formula> {
        self.foreign().constant_value(origin, indices)
    }

    fn relation(&self, variable: &EntityId, indices: &[i64], reader: &UnitPath) -> Option<Arc<Relation>> {
        let (answer, cutoffs) =
            limits::watch(|| self.definitions.value_for_file(self.project, variable, indices, reader, self.file));
        self.cutoffs.borrow_mut().extend(cutoffs);
        if let Err(Some(obstacle)) = &answer {
            self.obstacles.borrow_mut().insert(variable.name().to_owned(), obstacle.to_string());
        }
        answer.ok()
    }

    fn related_value(&self, relation: &Relation, variable: &EntityId, indices: &[i64]) -> Option<Formula> {
        self.values.elements.get_or_trace(&(relation.sequences.clone(), variable.clone(), indices.to_vec()), || {
            let view = self.file_of(relation)?;
            value_in_file(view.tree(), view.names(), relation, variable, indices)
        })
    }

    fn related_array(&self, relation: &Relation) -> Option<ArrayDefinition> {
        self.values.arrays.get_or_trace(&relation.sequences, || {
            let view = self.file_of(relation)?;
            array_in_file(view.tree(), view.names(), relation)
        })
    }
}

impl<'p> ProgramLibrary<'p> {
    fn foreign(&self) -> ForeignLibrary<'p> {
        ForeignLibrary { project: self.project, values: self.values, depth: 0 }
    }

    /// Returns the file of a relation's first statement, in the configuration that has it.
    fn file_of(&self, relation: &Relation) -> Option<FileView<'p>> {
        let (place, _) = relation.sequences.first()?.first()?;
        Some(self.project.read(&place.file).ok()?.configurations().get(place.configuration)?.in_any_build())
    }
}

/// Supplies the facts that are the same for every file that asks.
struct ForeignLibrary<'p> {
    project: &'p Project,
    values: &'p ForeignValues,
    /// The number of calls between files that have led here.
    depth: usize,
}

impl SummaryLibrary for ForeignLibrary<'_> {
    fn file_summaries(&self, _: &Path) -> Option<Arc<FileReadSummaries>> {
        None
    }

    fn followed_summary(&self, file: &Path, procedure: &ProcedureName) -> Option<FollowedSummary> {
        if MAX_FOREIGN_CALLS.is_exceeded_by(self.depth + 1) {
            return None;
        }
        let library = &ForeignLibrary { depth: self.depth + 1, ..*self };
        self.values.procedures.get_or_trace(&(file.to_path_buf(), procedure.clone(), self.depth), || {
            follow_for_any_build(&self.project.read(file).ok()?, library, procedure)
        })
    }

    fn constant_value(&self, origin: &ImportOrigin<'_>, indices: &[i64]) -> Option<Formula> {
        let key = (origin.file.to_path_buf(), origin.module.to_owned(), origin.name.to_owned(), indices.to_vec());
        self.values.constants.get_or_trace(&key, || {
            let view = self.project.read(origin.file).ok()?.in_any_build();
            constant_in_module(view.tree(), view.names(), origin, indices)
        })
    }
}
