//! `lint`: runs every rule family that needs no annotation, and checks any stencil specifications that the source
//! contains.
//!
//! [`Lint`] finds nothing by itself. It prepares the [families](camfort_lint_rules::Family), and passes them to the
//! [`Reporter`], which applies levels and `allow` comments to the findings of all of them, and merges and sorts these.
//!
//! - The [*file* families](camfort_lint_rules::FILE_FAMILIES) need only the file and the declarations that it uses.
//!   They are fast enough to run at each edit.
//! - The *program* families (A, M, X, L007 and, on request, R001) need facts from other files.
//! - *Flood control* ([`flood`]) keeps one fault from producing many findings.
//! - [`compare_twins`] prepares the picture of a twin finding for the HTML page.

mod analysis;
mod comparison;
pub mod flood;
mod report;
mod stencil_sketch;

pub use analysis::{ArrayRules, Lint, LintOptions, LintOutcome};
pub use comparison::compare_twins;
pub use report::Reporter;
