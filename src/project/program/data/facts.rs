//! The facts about module variables, components and dummy arrays that hold throughout the program.

use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use camfort_source::dependencies::{FactDigests, FactKey, FactKind};
use rustc_hash::{FxHashMap, FxHashSet};

use super::record::DataLine;
use super::size::{SizeSum, bounds_distance};
use crate::program::model::WholeProgram;

/// The statement from which a fact was derived. It is displayed as `path:line`.
#[derive(Clone, PartialEq, Eq, Debug, Hash)]
pub struct FactOrigin {
    path: PathBuf,
    line: u32,
}

impl FactOrigin {
    pub(super) fn new(file: &Path, line: &DataLine) -> Self {
        FactOrigin { path: line.included_path.as_deref().unwrap_or(file).to_path_buf(), line: line.number }
    }
}

impl fmt::Display for FactOrigin {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}:{}", self.path.strip_prefix(".").unwrap_or(&self.path).display(), self.line)
    }
}

/// A fact about one size (integer scalar) or deferred array (ALLOCATABLE or POINTER array).
#[derive(Clone, Debug, Hash)]
pub struct DataFact {
    pub kind: DataFactKind,
    /// The first statement that sets the variable or component, or its declaration if no statement sets it.
    pub origin: FactOrigin,
}

/// The content of a [`DataFact`]. The operands of the sums are module variables and other components of the same
/// object.
#[derive(Clone, PartialEq, Eq, Debug, Hash)]
pub enum DataFactKind {
    /// The integer scalar always keeps this initial value.
    Initial(i64),
    /// The integer scalar is assigned only constants, between this minimum and this maximum.
    Range(i64, i64),
    /// Whenever the integer scalar is defined, it equals this linear sum of other integer scalars.
    Relation(SizeSum),
    /// Whenever the array is allocated, it has these lower and upper bounds. `None` is an unknown bound.
    Bounds(Vec<Option<SizeSum>>),
}

/// The extent that an assumed-shape dummy argument has, or the value that a scalar has, in every call of its procedure.
#[derive(Clone, Debug, Hash)]
pub struct CallerFact {
    pub dummy: String,
    /// The dimension, from 0, or `None` for the value of a scalar.
    pub dimension: Option<usize>,
    /// The extent in terms of module variables and dummy arguments on entry. A negative sum means the extent 0.
    pub extent: SizeSum,
    /// The location of the first call.
    pub origin: FactOrigin,
}

/// The facts about the module variables, components and dummy arrays of a program. The default value has no facts.
#[derive(Debug, Default)]
pub struct DataFacts {
    pub(super) facts: FxHashMap<String, DataFact>,
    /// The extents of dummy arrays that were derived from the calls of each procedure, keyed by the procedure's unique
    /// name.
    pub(super) caller_facts: FxHashMap<String, Vec<CallerFact>>,
    /// The data names to which nothing in the project can give storage.
    pub(super) never_allocated: FxHashSet<String>,
    /// The program whose facts these are, if they have not been derived yet.
    whole: Option<Arc<WholeProgram>>,
}

impl DataFacts {
    /// Creates facts that are derived when the first one is looked up.
    pub(in crate::program) fn deferred_to(whole: Arc<WholeProgram>) -> Self {
        DataFacts { whole: Some(whole), ..DataFacts::default() }
    }

    fn derived(&self) -> &DataFacts {
        self.whole.as_ref().map_or(self, |whole| &whole.model().data)
    }

    /// Adds a hash of each fact and its origin.
    pub(in crate::program) fn add_digests(&self, digests: &mut FactDigests) {
        self.facts.iter().for_each(|(name, fact)| digests.add(FactKey::new(FactKind::Data, name), fact));
        self.caller_facts.iter().for_each(|(name, facts)| digests.add(FactKey::new(FactKind::Data, name), facts));
    }

    /// Returns whether nothing in the project can allocate or associate the deferred array with a data name. The answer
    /// has no digest, so a cached result must not depend on it.
    pub fn is_never_allocated(&self, array: &str) -> bool {
        self.derived().never_allocated.contains(array)
    }

    /// Returns the fact about the variable or component with a data name such as `grid::nx`.
    pub fn fact(&self, name: &str) -> Option<&DataFact> {
        FactKey::new(FactKind::Data, name).record();
        self.derived().facts.get(name)
    }

    /// Returns the extent of an ALLOCATABLE or POINTER array in a dimension, if both bounds of that dimension are
    /// known.
    pub(super) fn extent(&self, array: &str, dimension: usize) -> Option<SizeSum> {
        let DataFactKind::Bounds(bounds) = &self.fact(array)?.kind else { return None };
        bounds_distance(bounds.get(2 * dimension)?.as_ref()?, bounds.get(2 * dimension + 1)?.as_ref()?)
    }

    /// Returns the extents that the assumed-shape dummy arguments of a procedure have in every call.
    pub fn caller_facts(&self, procedure: &str) -> &[CallerFact] {
        FactKey::new(FactKind::Data, procedure).record();
        self.derived().caller_facts.get(procedure).map_or(&[], Vec::as_slice)
    }
}
