//! The formulas that have been built for one unit.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

use rustc_hash::FxHashMap;

use super::formula::{Formula, SourceLocation, VariableRoot};
use crate::flow::FlowPosition;
use crate::names::SymbolId;
use crate::syntax::StatementId;

/// The formulas of the variables, constants and expressions of a unit, each built when it is first needed.
#[derive(Default)]
pub(super) struct FormulaCache {
    pub variables: RefCell<FxHashMap<SymbolId, Formula>>,
    /// The values of named constants.
    pub constants: RefCell<FxHashMap<SymbolId, Formula>>,
    pub places: RefCell<FxHashMap<StatementId, SourceLocation>>,
    /// Expressions by their statement and their address.
    pub expressions: RefCell<FxHashMap<(StatementId, usize), Formula>>,
    /// The effects of the READ statements of namelist groups.
    pub namelist_reads: RefCell<FxHashMap<FlowPosition, Rc<NamelistRead>>>,
    unknowns: Cell<u32>,
}

impl FormulaCache {
    /// Returns a number that no unknown value of the unit has yet.
    pub fn next_unknown(&self) -> u32 {
        self.unknowns.set(self.unknowns.get() + 1);
        self.unknowns.get()
    }
}

/// The effect of a READ of a namelist group.
pub(super) struct NamelistRead {
    /// Each variable of the group, with the value that is read into it.
    pub inputs: BTreeMap<VariableRoot, (Formula, Formula)>,
    /// The other variables that the statement changes, such as that of IOSTAT.
    pub others: Vec<SymbolId>,
}
