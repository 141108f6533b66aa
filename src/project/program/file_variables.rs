//! What a file says about its variables, for the analyses that follow their values through a unit.

use std::collections::BTreeSet;

use camfort_semantics::names::SymbolId;
use camfort_semantics::procedures::FileProcedures;

use super::{DeclaredArrays, InitialValues};

/// The facts about the variables of a file that all its units share.
pub struct FileVariables<'t> {
    /// The arrays that the file declares.
    pub declared_arrays: DeclaredArrays<'t>,
    /// The initial values that the file declares.
    pub initial_values: InitialValues<'t>,
    /// The variables of hosts that their internal procedures may change.
    pub changed_by_internal: BTreeSet<SymbolId>,
}

impl<'t> FileVariables<'t> {
    /// Collects the facts from the file that has these procedures.
    pub fn new(procedures: &FileProcedures<'t>) -> Self {
        FileVariables {
            declared_arrays: DeclaredArrays::new(procedures.tree, procedures.resolved),
            initial_values: InitialValues::new(procedures.tree, procedures.resolved),
            changed_by_internal: procedures.changed_by_internal(&procedures.internal_effects()),
        }
    }
}
