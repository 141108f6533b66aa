//! The file dependency graph and its strongly connected components.
//!
//! Files are read when they are first reached. Tarjan's algorithm completes a component once all its dependencies are
//! known.

use std::collections::HashMap;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use super::{FileView, Project};

/// A function that returns the files on which a file may depend.
pub type FileDependencies<'f> = &'f (dyn Fn(&FileView<'_>) -> Vec<PathBuf> + Sync);

/// The id of a strongly connected component of the file dependency graph. Most components are a single file.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct SccId(usize);

/// The strongly connected components found so far.
#[derive(Debug, Default)]
pub(super) struct Order(Mutex<HashMap<PathBuf, SccId>>);

/// The path of the depth-first search.
#[derive(Default)]
struct SearchPath {
    /// The index of each file in `open`.
    numbers: HashMap<PathBuf, usize>,
    /// The files whose strongly connected component is not complete, in the order of discovery.
    open: Vec<PathBuf>,
}

/// The parameters of a depth-first search of the dependency graph.
struct Exploration<'e> {
    project: &'e Project,
    asks: FileDependencies<'e>,
    /// The callback for each file that is not in a dependency cycle. It is called after all dependencies of the file
    /// have been visited.
    alone: &'e dyn Fn(&FileView<'_>, SccId),
}

impl Order {
    /// Returns the strongly connected component of a file, if the search has completed that component.
    pub(super) fn cycle_of(&self, file: &Path) -> Option<SccId> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).get(file).copied()
    }

    /// Finds the strongly connected components of a file and of all its dependencies. The caller may pass the file's
    /// view if it already has one. `alone` is called for each file that is not in a cycle, after the file's
    /// dependencies, unless another thread has reached the file first.
    pub(super) fn explore(
        &self,
        project: &Project,
        asks: FileDependencies<'_>,
        file: &Path,
        view: Option<&FileView<'_>>,
        alone: &dyn Fn(&FileView<'_>, SccId),
    ) {
        self.visit(&Exploration { project, asks, alone }, file, view, &mut SearchPath::default());
    }

    /// Visits a file in Tarjan's algorithm. Returns the lowest stack index of an unfinished file that this file depends
    /// on, or `None` if the file's strongly connected component is complete.
    fn visit(
        &self,
        exploration: &Exploration<'_>,
        file: &Path,
        view: Option<&FileView<'_>>,
        way: &mut SearchPath,
    ) -> Option<usize> {
        if let Some(&number) = way.numbers.get(file) {
            return Some(number);
        }
        if self.cycle_of(file).is_some() {
            return None;
        }
        let number = way.open.len();
        way.numbers.insert(file.to_path_buf(), number);
        way.open.push(file.to_path_buf());
        let read = if view.is_none() { exploration.project.read(file).ok() } else { None };
        let view = view.or(read.as_ref());
        let mut least = number;
        for needed in view.map(exploration.asks).unwrap_or_default() {
            least = self.visit(exploration, &needed, None, way).map_or(least, |other| least.min(other));
        }
        if least < number {
            return Some(least);
        }
        let closed: Vec<PathBuf> = way.open.drain(number..).collect();
        way.numbers.retain(|_, open| *open < number);
        let is_alone = closed.len() == 1;
        let cycle = self.close(closed);
        if let Some((view, cycle)) = view.zip(cycle).filter(|_| is_alone) {
            (exploration.alone)(view, cycle);
        }
        None
    }

    /// Records `files` as a complete strongly connected component, unless another thread has already done so.
    fn close(&self, files: Vec<PathBuf>) -> Option<SccId> {
        let mut cycles = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let cycle = SccId(cycles.len());
        for file in files {
            cycles.entry(file).or_insert(cycle);
        }
        (cycles.len() > cycle.0).then_some(cycle)
    }
}
