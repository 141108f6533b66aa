//! The resolution of calls, which `shapes`, `requires` and `inputs` share.
//!
//! A *call site* is a CALL statement, a function reference, a defined operation or a defined assignment. It is resolved
//! in two steps:
//!
//! 1. *Designation* needs only the file and the modules that it uses. It selects the specific procedures of generic
//!    names and bindings (`overload`), and yields module procedures, external names and procedure variables
//!    (`designation`).
//! 2. *Linking* needs the whole program ([`ProgramCalls`]). It finds the definitions of external names (`external`),
//!    the bodies in submodules (`separate`), and the targets of procedure variables (`indirect`).
//!
//! Entry point: [`FileCalls`], which holds the [`CallSite`]s of a file and the order of its procedures.

#![deny(clippy::wildcard_enum_match_arm)]

mod designated;
mod designation;
mod external;
mod file;
mod indirect;
mod linkage;
mod overload;
mod public;
mod separate;
mod site;

pub(super) use designated::{DesignatedCalls, qualified_name};
pub use external::ExternalProcedures;
pub use file::{CallComponent, FileCalls};
pub use linkage::{FileLinkage, ProgramCalls};
pub use public::PublicProcedures;
pub use site::{CallForm, CallResolution, CallSite, SiteArgument};
