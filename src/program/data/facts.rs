//! The facts about data that hold in the whole program.

use std::fmt;
use std::path::{Path, PathBuf};

use rustc_hash::FxHashMap;

use super::record::DataLine;
use super::size::{SizeSum, bounds_distance};

/// The statement from which a fact was derived. It is displayed as `path:line`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FactOrigin {
    path: PathBuf,
    line: u32,
}

impl FactOrigin {
    pub(super) fn new(file: &Path, line: &DataLine) -> Self {
        FactOrigin { path: line.included.as_deref().unwrap_or(file).to_path_buf(), line: line.number }
    }
}

impl fmt::Display for FactOrigin {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}:{}", self.path.strip_prefix(".").unwrap_or(&self.path).display(), self.line)
    }
}

/// A fact about one size or deferred array.
#[derive(Clone, Debug)]
pub struct DataFact {
    /// The content of the fact.
    pub kind: DataFactKind,
    /// The first definition, or the declaration if there is no definition.
    pub origin: FactOrigin,
}

/// The content of a [`DataFact`]. The operands of the sums are module variables and sibling components.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum DataFactKind {
    /// A size keeps its initial value.
    Initial(i64),
    /// A size only gets constant values. These are the smallest and the largest.
    Range(i64, i64),
    /// A size equals a sum of other sizes whenever it is defined.
    Relation(SizeSum),
    /// The lower and the upper bound of each dimension, where they are known, whenever an array is allocated.
    Bounds(Vec<Option<SizeSum>>),
}

/// The extent of an assumed-shape dummy argument in all calls of its procedure.
#[derive(Clone, Debug)]
pub struct CallerFact {
    /// The name of the dummy argument.
    pub dummy: String,
    /// The dimension, from 0.
    pub dimension: usize,
    /// The extent in terms of module variables and dummy arguments on entry. A negative sum means the extent 0.
    pub extent: SizeSum,
    /// The first call.
    pub origin: FactOrigin,
}

/// The facts about the data of a program. The default value knows nothing.
#[derive(Debug, Default)]
pub struct DataFacts {
    pub(super) facts: FxHashMap<String, DataFact>,
    /// The facts from callers, by the name of the procedure, which is unique.
    pub(super) from_callers: FxHashMap<String, Vec<CallerFact>>,
}

impl DataFacts {
    /// Returns the fact about a data name.
    pub fn fact(&self, name: &str) -> Option<&DataFact> {
        self.facts.get(name)
    }

    /// Returns the extent of a deferred array in a dimension, if both its bounds are known.
    pub(super) fn extent(&self, array: &str, dimension: usize) -> Option<SizeSum> {
        let DataFactKind::Bounds(bounds) = &self.fact(array)?.kind else { return None };
        bounds_distance(bounds.get(2 * dimension)?.as_ref()?, bounds.get(2 * dimension + 1)?.as_ref()?)
    }

    /// Returns the facts that hold at all calls of a procedure.
    pub fn caller_facts(&self, procedure: &str) -> &[CallerFact] {
        self.from_callers.get(procedure).map_or(&[], Vec::as_slice)
    }
}
