//! The resolution of calls.
//!
//! A *call site* is a CALL statement, a function reference, a defined operation or a defined assignment. It is resolved
//! in two steps:
//!
//! 1. *Designation* needs only the file and the modules that it uses. It selects the *overloads* of generic names,
//!    bindings and operators (`finder`, `overload`), and yields module procedures, external names and procedure
//!    variables (`designation`).
//! 2. *Linking* needs the whole program ([`ProgramCalls`]). It finds the definitions of external names (`external`),
//!    the bodies in submodules (`separate`), and the targets of procedure variables (`indirect`).
//!
//! Entry points: [`FileCalls`] holds the [`CallSite`]s of a file and the order of its procedures. [`call_site`] selects
//! the overloads of one reference, and reads no other file.

#![deny(clippy::wildcard_enum_match_arm)]

mod designated;
mod designation;
mod external;
mod file;
mod finder;
mod indirect;
mod linkage;
mod overload;
mod public;
mod separate;
mod site;

pub use designated::DesignatedCalls;
pub use designation::{Designation, designate_specific};
pub use external::ExternalProcedures;
pub use file::{CallComponent, FileCalls};
pub use finder::{assignment_overloads, call_site, constructor_function, operator_overloads};
pub use linkage::{FileLinkage, ProgramCalls};
pub use overload::{ActualArgument, ArgumentFit, Overload, accepts_derived, fit};
pub use public::PublicProcedures;
pub use site::{CallForm, CallResolution, CallSite, SiteArgument};
