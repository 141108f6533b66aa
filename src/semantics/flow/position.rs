//! Positions of statements in the flow of a unit.

use oxc_index::define_index_type;

define_index_type! {
    /// The position of a statement in its unit: an index into [`UnitFlow::statements`](super::UnitFlow::statements).
    #[derive(Default)]
    pub struct FlowPosition = u32;
}
