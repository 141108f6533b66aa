//! The facts that are collected from each file, and the whole-program model that combines them.

use std::hash::Hash;
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::calls::{DesignatedCalls, FileLinkage, ProgramCalls};
use super::collector::Collector;
use super::data::{self, DataFacts, FileData};
use super::effects::{FileEffects, ProgramEffects};
use super::graph::{CallGraph, FileGraph};
use super::scan::{FileScan, ScannedText};
use crate::workspace::{FileCache, FileView, Project, SummaryCache, digest, serialised_digest};

/// The contribution of one file to the [`ProgramModel`].
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct FileModel {
    calls: FileLinkage,
    graph: FileGraph,
    effects: FileEffects,
    data: FileData,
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
    /// A hash of the model, or `None` if serialisation fails. It changes when a call, a side effect, a fact about data
    /// or the line of such a fact changes.
    pub digest: Option<u128>,
}

impl ProgramModel {
    /// Collects the facts of all files of a project and combines them.
    pub fn new(collector: &mut Collector<'_, '_>) -> Self {
        let files = collector.collect(&FileModel::collect);
        ProgramModel::solve(&files.parts(|model| model), collector.project())
    }

    /// Returns the cache for summaries that depend on this model and on the given options.
    pub fn summary_cache(&self, files: Option<&FileCache>, options: &impl Hash) -> Option<SummaryCache> {
        Some(SummaryCache { files: files?.clone(), options: digest(options), program: self.digest? })
    }

    /// Combines the facts of all files of a project.
    pub fn solve(files: &[(&Path, &FileModel)], project: &Project) -> Self {
        let calls: Vec<_> = files.iter().map(|&(path, model)| (path, &model.calls)).collect();
        let data: Vec<_> = files.iter().map(|&(path, model)| (path, &model.data)).collect();
        let graphs: Vec<_> = files.iter().map(|(_, model)| &model.graph).collect();
        let effects: Vec<_> = files.iter().map(|(_, model)| &model.effects).collect();
        let effects_digest = serialised_digest(&(&graphs, &effects));
        let effects = ProgramEffects::solve(CallGraph::new(&graphs), &effects);
        let data = data::solve(&data, &effects);
        let calls = ProgramCalls::solve(&calls, project.paths());
        let digest = effects_digest.map(|of_effects| digest(&(of_effects, calls.digest(), data.digest())));
        ProgramModel { calls, effects, data, digest }
    }
}
