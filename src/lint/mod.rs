//! `lint`: runs every rule family that needs no annotation, and checks any stencil specifications that the source
//! contains.
//!
//! [`Lint`] finds nothing by itself. It passes one view of each file to the other analyses and combines their findings.
//!
//! - The *file-local* families (`local`) need only the file and the declarations that it uses. They are fast enough to
//!   run at each edit.
//! - The *interprocedural* families (A, X and R001) need facts from other files.
//! - *Flood control* (`flood`) keeps one fault from producing many findings.
//! - [`compare_twins`] prepares the picture of a twin finding for the HTML page.

mod analysis;
mod comparison;
pub mod flood;
mod local;
mod stencil_sketch;

pub use analysis::{Lint, LintOptions, with_local_findings};
pub use comparison::compare_twins;
pub use local::twin_findings_in;
