//! The parts of a project that a comparison of two versions leaves out, because the clone does not have them.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use camfort_diagnostics::counts::counted;
use camfort_diagnostics::paths;

use super::Revision;

/// The parts of a project that could not be read.
#[derive(Clone, Debug, Default)]
pub struct CloneGaps {
    /// The source files that a sparse checkout omits and a partial clone has not fetched.
    pub(super) sources: BTreeSet<PathBuf>,
    /// The submodules that are not checked out, and whose commit has changed.
    pub(super) changed_submodules: BTreeSet<PathBuf>,
    /// The other submodules that are not checked out.
    pub(super) unchanged_submodules: BTreeSet<PathBuf>,
}

impl CloneGaps {
    /// Returns the gaps of all these versions that lie in one of the project directories.
    pub fn new<'r>(versions: impl IntoIterator<Item = &'r Revision>, projects: &[PathBuf]) -> Self {
        let mut gaps = CloneGaps::default();
        versions.into_iter().for_each(|version| gaps.add(version.gaps.clone()));
        for paths in [&mut gaps.sources, &mut gaps.changed_submodules, &mut gaps.unchanged_submodules] {
            paths.retain(|path| projects.iter().any(|project| path.starts_with(project)));
        }
        gaps
    }

    pub(super) fn add(&mut self, other: CloneGaps) {
        self.sources.extend(other.sources);
        self.changed_submodules.extend(other.changed_submodules);
        self.unchanged_submodules.extend(other.unchanged_submodules);
    }

    /// Returns the submodules that are not checked out, and whose commit has changed.
    pub fn changed_submodules(&self) -> &BTreeSet<PathBuf> {
        &self.changed_submodules
    }

    /// Returns a sentence about the source files that could not be read, if there are any.
    pub fn sources_text(&self) -> Option<String> {
        let (example, count) = (display_path(self.sources.first()?), counted(self.sources.len(), "source file"));
        Some(format!(
            "the result is unknown for {count} that this partial clone has not fetched, such as '{example}': widen the \
             sparse checkout"
        ))
    }

    /// Returns a sentence for each changed submodule that could not be read, and for each unchanged one if
    /// `lists_unchanged` is set.
    pub fn submodule_texts(&self, lists_unchanged: bool) -> impl Iterator<Item = String> {
        let mut submodules = Vec::from_iter(&self.changed_submodules);
        if lists_unchanged {
            submodules.extend(&self.unchanged_submodules);
        }
        submodules
            .into_iter()
            .map(|path| format!("the submodule '{}' is not checked out, so it is not compared", display_path(path)))
    }
}

fn display_path(path: &Path) -> String {
    paths::text(&paths::relative(&paths::canonical(Path::new(".")), path))
}
