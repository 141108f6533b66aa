//! The facts of one file, and the model that is solved from those of all files.

use std::path::Path;

use serde::{Deserialize, Serialize};

use super::collector::Collector;
use crate::workspace::FileView;

/// The contribution of one file to the [`ProgramModel`].
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct FileModel {}

impl FileModel {
    /// Extracts the facts of a file.
    pub fn collect(_view: &FileView<'_>) -> Self {
        FileModel {}
    }
}

/// The facts that hold in the whole program. The default value knows nothing.
#[derive(Debug, Default)]
pub struct ProgramModel {}

impl ProgramModel {
    /// Collects the facts of all files of a project and combines them.
    pub fn new(collector: &mut Collector<'_, '_>) -> Self {
        let files = collector.collect(&FileModel::collect);
        ProgramModel::solve(&files.parts(|model| model))
    }

    /// Combines the facts of all files.
    pub fn solve(_files: &[(&Path, &FileModel)]) -> Self {
        ProgramModel {}
    }
}
