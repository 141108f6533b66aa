//! The lowered files of a project as one program: callees, control flow, storage and side effects.

mod branches;
mod effects;
mod flow;
mod linked;
mod storage;

pub use effects::{ChangeSummary, EffectTable};
pub use flow::{FlowTable, LoopBody, ProcedureFlow};
pub use linked::{LinkedFile, LinkedProgram, ProcedureNumber};
pub use storage::{SlotNumber, SlotTable};
