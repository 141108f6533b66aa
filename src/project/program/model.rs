//! The facts that are collected from each file, and the whole-program model that combines them.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use camfort_diagnostics::Harmless;
use camfort_syntax::UnitId;
use serde::{Deserialize, Serialize};

use super::calls::{DesignatedCalls, FileCalls, FileLinkage, ProgramCalls};
use super::collector::Collector;
use super::data::{self, DataFacts, FileData};
use super::effects::{FileEffects, ProgramEffects};
use super::graph::{CallGraph, FileGraph};
use super::reachability::{FileEntries, Reachability};
use super::scan::{FileScan, ScannedText};
use crate::workspace::{FileView, Project, ResultCache};

/// The contribution of one file to the [`ProgramModel`].
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct FileModel {
    calls: FileLinkage,
    graph: FileGraph,
    effects: FileEffects,
    data: FileData,
    entries: FileEntries,
}

impl FileModel {
    /// Extracts the facts of a file.
    pub fn collect(view: &FileView<'_>) -> Self {
        let calls = DesignatedCalls::new(view);
        let text = ScannedText::new(&calls);
        let scan = FileScan::new(&text);
        FileModel {
            calls: FileLinkage::collect(&calls),
            graph: FileGraph::collect(&scan),
            effects: FileEffects::collect(&scan),
            data: data::collect(&scan, view.configuration().is_primary()),
            entries: FileEntries::collect(&scan),
        }
    }
}

/// The facts that hold in the whole program. The default value has no facts.
#[derive(Debug, Default)]
pub struct ProgramModel {
    /// External procedures, and the targets of procedure pointers and dummy procedures.
    pub calls: ProgramCalls,
    /// The variables and arguments that each procedure may change.
    pub effects: ProgramEffects,
    /// The facts about module variables, components and dummy arrays.
    pub data: DataFacts,
    reachability: Reachability,
    /// The project's cache, for results that may also depend on this model.
    pub cache: Option<ResultCache>,
}

#[derive(Serialize, Deserialize)]
struct CalleeFiles(Vec<PathBuf>);

impl ProgramModel {
    /// Collects the facts of all files of a project and combines them.
    pub fn new(collector: &mut Collector<'_, '_>) -> Self {
        let files = collector.collect(&FileModel::collect);
        ProgramModel::solve(&files.parts(|model| model), collector.project())
    }

    /// Combines the facts of all files of a project.
    pub fn solve(files: &[(&Path, &FileModel)], project: &Project) -> Self {
        let calls: Vec<_> = files.iter().map(|&(path, model)| (path, &model.calls)).collect();
        let data: Vec<_> = files.iter().map(|&(path, model)| (path, &model.data)).collect();
        let graphs: Vec<_> = files.iter().map(|(_, model)| &model.graph).collect();
        let effects: Vec<_> = files.iter().map(|(_, model)| &model.effects).collect();
        let effects = ProgramEffects::solve(CallGraph::new(&graphs), &effects);
        let data = data::solve(&data, &effects);
        let calls = ProgramCalls::solve(&calls, project);
        let entries: Vec<_> = files.iter().map(|&(path, model)| (path, &model.entries)).collect();
        let reachability = Reachability::solve(&effects.graph, &entries, project);
        let cache = project.cache().map(|cache| {
            let mut facts = calls.digests();
            effects.add_digests(&mut facts);
            data.add_digests(&mut facts);
            reachability.add_digests(&effects.graph, &mut facts);
            cache.with_facts(Arc::new(facts))
        });
        ProgramModel { calls, effects, data, reachability, cache }
    }

    /// Returns the reason why a procedure or main program of a file can never run, if there is one.
    pub fn unreachable_reason(&self, view: &FileView<'_>, unit: UnitId) -> Option<Harmless> {
        self.reachability.unreachable_reason(&self.effects.graph, view, unit)
    }

    /// Returns the files that define the callees whose summaries a file needs.
    pub fn callee_files(&self, view: &FileView<'_>) -> Vec<PathBuf> {
        let find = || CalleeFiles(FileCalls::new(view, &self.calls).dependencies());
        self.cache.as_ref().map_or_else(find, |cache| cache.get_or_compute(view, &find)).0
    }
}
