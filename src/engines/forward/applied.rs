//! The state that a unit keeps about the facts of the whole program. `program_facts` and `stated` fill it.

use rustc_hash::{FxHashMap, FxHashSet};

use crate::names::SymbolId;
use crate::program::data::{DataFacts, StatedFact};
use crate::symbolic::{SymbolicVariable, Term};

/// The derived and the stated facts of a program.
#[derive(Clone, Copy)]
pub struct ProgramFacts<'t> {
    /// The facts that were derived from the code.
    pub derived: &'t DataFacts,
    /// The facts of the configuration.
    pub stated: &'t [StatedFact],
}

/// The use of the facts of the program in one unit.
pub(super) struct AppliedFacts<'t> {
    pub(super) program: ProgramFacts<'t>,
    /// The name of the unit.
    pub(super) procedure: &'t str,
    /// The entry values of module variables by data name. The unit need not be able to name them.
    pub(super) variables: FxHashMap<String, SymbolicVariable>,
    /// The module variables of the unit that cannot change while it runs.
    pub(super) fixed: FxHashSet<SymbolId>,
    /// For each entry value, a sentence about each fact in its definition.
    pub(super) value_sources: FxHashMap<SymbolicVariable, Vec<String>>,
    /// The same for the bounds of arrays, by their names in the unit.
    pub(super) array_sources: FxHashMap<String, String>,
}

impl<'t> AppliedFacts<'t> {
    pub(super) fn new(program: ProgramFacts<'t>, procedure: &'t str) -> Self {
        let (variables, fixed, value_sources, array_sources) = Default::default();
        AppliedFacts { program, procedure, variables, fixed, value_sources, array_sources }
    }

    /// Returns whether a variable is a size of a module that cannot change while the unit runs.
    pub(super) fn is_fixed(&self, symbol: SymbolId) -> bool {
        self.fixed.contains(&symbol)
    }

    pub(super) fn is_fixed_name(&self, name: &str) -> bool {
        self.program.derived.is_fixed_in(name, self.procedure)
    }
}

/// A stated fact that a unit contradicts.
#[derive(Clone, Debug)]
pub struct FactContradiction<'t> {
    /// The fact.
    pub fact: &'t StatedFact,
    /// Whether the assignments of the unit make it false. Otherwise it is false on entry.
    pub is_assigned: bool,
    /// A sentence about each other fact that it contradicts.
    pub sources: Vec<String>,
}

/// The state of the stated facts in one unit.
#[derive(Default)]
pub(super) struct StatedInUnit<'t> {
    /// The facts that are assumed on entry.
    pub(super) assumed: Vec<&'t StatedFact>,
    /// The values of the names that the unit does not have.
    pub(super) unknown: FxHashMap<&'t str, Term>,
    pub(super) contradictions: Vec<FactContradiction<'t>>,
}
