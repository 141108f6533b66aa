//! Whether arrays fit, before the run: shapes that differ, subscripts out of bounds, arguments that are too small, and
//! what is right only on a square grid.
//!
//! Each statement says what it demands of shapes and bounds (`statement`, `collect`, `intrinsic`); what becomes of that
//! the engine of [obligations](crate::engines::forward) finds out; the words are made here (`text`). A
//! finding that probably does no harm becomes a note (`mitigation`).

mod analysis;
mod arguments;
mod buffers;
mod collect;
mod file;
mod guards;
mod intrinsic;
mod kept;
mod listed;
mod mitigation;
mod provenance;
mod rules;
mod statement;
mod storage;
mod subscript;
mod substring;
mod summary;
#[cfg(test)]
mod tests;
mod text;

pub use analysis::{ShapeOptions, Shapes, ShapesOutcome};
pub use kept::ShapesOfFile;
pub use listed::{ListedProcedure, Shown};
