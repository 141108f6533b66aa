//! The symbolic variables of a unit: their origins, their definitions, and their instances in the iterations of loops.

mod choice;
mod counter;
mod definition;
mod estimate;
mod facts;
mod instance;
mod known;
mod place;
mod table;
#[cfg(test)]
mod tests;

pub(super) use choice::BranchConditions;
pub use definition::boolean_variables;
pub(super) use facts::{FactOrigin, Facts, Implication};
pub(super) use instance::CalleeStops;
pub use instance::Instance;
pub use place::{
    Aspect, EntryValue, EntryVariable, VariableInfo, VariableOrigin, VariableTable, condition_variables,
    term_variables, unclamped,
};
pub use table::ValueStore;
