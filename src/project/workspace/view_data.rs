//! The parsed forms of a file, which views share, and the cache in which a run keeps them between its phases.

use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, OnceLock, PoisonError, Weak};

use camfort_semantics::names::Resolved;
use camfort_source::dependencies::TracedCell;
use camfort_source::{BranchModel, Configuration, SourceTexts, VaryingMacros};
use camfort_syntax::Tree;
use rustc_hash::FxHashMap;

use super::outline::FileOutline;
use super::procedure_texts::ProcedureTexts;

/// The maximum memory, in bytes, for the syntax trees and names that a project caches.
const MAX_CACHED_BYTES: usize = 200 << 20;
/// The approximate memory that a parsed file needs for each byte of its statements.
const MEMORY_PER_BYTE: usize = 18;
/// The approximate memory that a parsed file needs for each symbol, including the symbol's declarations.
const MEMORY_PER_SYMBOL: usize = 600;

/// The text of a file in one configuration, and the results that are computed from it on first use.
#[derive(Debug, Default)]
pub(super) struct ViewData {
    pub path: PathBuf,
    pub bytes: Arc<Vec<u8>>,
    pub configuration: Configuration,
    /// The same text in the primary configuration, if this is another configuration and that view still exists.
    pub primary: Weak<ViewData>,
    pub text_digest: OnceLock<u128>,
    pub tree: TracedCell<Arc<Tree>>,
    pub names: TracedCell<Resolved>,
    pub branch_model: TracedCell<BranchModel>,
    pub varying_macros: TracedCell<Arc<VaryingMacros>>,
    pub further_configurations: TracedCell<Vec<Arc<ViewData>>>,
    /// Whether the further configurations were omitted, because they cannot change the result of the analysis.
    pub omits_further_configurations: OnceLock<()>,
    pub all_texts: TracedCell<SourceTexts>,
    pub procedure_texts: TracedCell<ProcedureTexts>,
    pub is_repeated: TracedCell<Vec<bool>>,
    pub outline: TracedCell<FileOutline>,
}

/// The parsed files that a project caches for the later phases of a run.
#[derive(Debug, Default)]
pub(super) struct ParsedFiles(Mutex<ParsedTable>);

#[derive(Debug, Default)]
struct ParsedTable {
    by_path: FxHashMap<PathBuf, Arc<ViewData>>,
    /// The estimated memory of the files in all configurations, in bytes.
    size: usize,
}

impl ParsedFiles {
    /// Returns the cached file with a path, if it was parsed from the same bytes.
    pub(super) fn get(&self, path: &Path, bytes: &[u8]) -> Option<Arc<ViewData>> {
        let cached_view = self.0.lock().unwrap_or_else(PoisonError::into_inner).by_path.get(path).cloned();
        cached_view.filter(|data| **data.bytes == *bytes)
    }

    /// Adds a file with this number of bytes in its statements and this number of symbols, unless the cache would
    /// become too large.
    pub(super) fn insert(&self, data: &Arc<ViewData>, bytes: usize, symbol_count: usize) {
        let size = MEMORY_PER_BYTE * bytes + MEMORY_PER_SYMBOL * symbol_count;
        let mut table = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if table.size + size <= MAX_CACHED_BYTES {
            table.size += size;
            table.by_path.insert(data.path.clone(), Arc::clone(data));
        }
    }
}
