//! `requires`: the conditions that must hold on entry to a procedure for it not to stop the program.
//!
//! This crate uses `camfort-project` and the crates below it, but no other analysis. Start with [`Requires`].
//!
//! The [backward engine](crate::backward) computes the requirements of each procedure. This crate turns them
//! into findings (`findings`), listings (`entry`, `requirement_line`, `condition`) and a JSON Schema (`schema`).
//! By default, `listing` selects only the requirements that a caller can act on (`actionable`).
//!
//! # Design
//!
//! - *Preconditions are propagated backward.* A condition is a Fortran expression over integers, reals, strings,
//!   logicals and arrays, so it can be shown in the program's own terms. Propagating it backward substitutes right-hand
//!   sides for variables, which preserves its form. The solver decides only validity, with all values encoded as
//!   integers (`backward/decide.rs`). A path that always fails at another check adds nothing to the condition. In a
//!   sequence of checks, each condition therefore stays as short as it is in the source. A value that is not modelled
//!   becomes an unknown with its source location, and a condition with an unknown is approximate.

mod actionable;
mod analysis;
pub mod backward;
mod condition;
mod counts;
#[cfg(feature = "schema")]
mod document_schema;
mod entry;
mod findings;
mod listing;
mod reasons;
mod requirement_line;
mod rules;
mod schema;

pub use actionable::GlobalInputs;
pub use analysis::{RequireOptions, Requires, RequiresOutcome};
pub use counts::RequirementCounts;
#[cfg(feature = "schema")]
pub use document_schema::document_schema;
pub use entry::{ArgumentRecord, ProcedureRequirements, RequirementsEntry};
pub use listing::RequirementSelection;
pub use rules::CALL_ALWAYS_FAILS;
pub use schema::schema;

/// The identifiers of the reasons that can lower a finding of the R rules.
pub const REASONS: &[&str] = reasons::FailureReason::IDENTIFIERS;
