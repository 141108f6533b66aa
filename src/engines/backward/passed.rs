//! Variables whose modification is still undetermined, because they are passed to mutually recursive procedures.

use rustc_hash::{FxHashMap, FxHashSet};

use crate::names::SymbolId;

/// An argument of an external procedure: its lower-case name, and the position of the dummy argument.
pub type ExternalArgument = (String, usize);

/// The reasons why variables may change: certainly, or only through mutually recursive external procedures.
#[derive(Default)]
pub struct Reasons {
    /// The variables that may change for a reason other than such a call.
    certain: FxHashSet<SymbolId>,
    /// The arguments by which each is passed to such procedures.
    passed_to: FxHashMap<SymbolId, Vec<ExternalArgument>>,
}

impl Reasons {
    /// Records that a variable may change for another reason.
    pub fn add_certain(&mut self, symbol: SymbolId) {
        self.certain.insert(symbol);
    }

    /// Records that a variable is passed to such a procedure.
    pub fn add_passed(&mut self, symbol: SymbolId, to: ExternalArgument) {
        self.passed_to.entry(symbol).or_default().push(to);
    }

    /// Returns the arguments through which variables are passed on, for the variables that have no other reason to
    /// change.
    pub fn passed_only(mut self) -> FxHashMap<SymbolId, Vec<ExternalArgument>> {
        self.passed_to.retain(|symbol, _| !self.certain.contains(symbol));
        self.passed_to
    }
}
