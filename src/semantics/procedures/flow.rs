//! Builds the flow of a unit from its statements and from what its file shows about their callees.
//!
//! A callee in another file may change every argument that lacks INTENT(IN), and every shared variable. Reading those
//! callees here would make each file depend on most others. An analysis asks `camfort-project` about one call when
//! that call lies between a definition and a use that it needs.

use camfort_syntax::UnitId;

use super::file::FileProcedures;
use super::known::KnownProcedures;
use crate::flow::{Effects, UnitFlow, unit_flow};

impl FileProcedures<'_> {
    /// Returns the flow of a unit.
    pub fn flow(&self, unit: UnitId) -> UnitFlow {
        self.flow_from(unit, self.with_nonlocal_effects(unit, self.explicit_effects(unit)))
    }

    /// Returns the effects from which [`Self::flow`] starts, for an analysis that also has summaries of the callees.
    pub fn effects_for_flow(&self, unit: UnitId, known: &KnownProcedures<'_>) -> Effects {
        self.with_nonlocal_effects(unit, self.effects_with_known_callees(unit, known))
    }

    /// Returns the flow of a unit, given the effects of its statements.
    pub fn flow_from(&self, unit: UnitId, effects: Effects) -> UnitFlow {
        unit_flow(self.tree, self.resolved, unit, self.statements(unit).to_vec(), effects)
    }
}
