//! The behaviour of a file's procedures: their effects, their purity, and the resolution of references to them.
//!
//! - *effects* of a statement: the scalars that it defines, uses or may change;
//! - *implicit effect*: an effect that no statement shows, such as that of a final procedure or of an OpenMP clause;
//! - *purity*: whether a procedure changes only its own variables, as far as its file shows;
//! - *summary*: the facts about a procedure that its callers need. It depends on the summaries of its own callees
//!   ([`Summaries`]).
//!
//! Entry points: [`FileProcedures`] for a file, and [`FileProcedures::flow`] for one of its units.

#![deny(clippy::wildcard_enum_match_arm)]

mod called;
mod effects;
mod file;
mod flow;
mod heading;
mod hidden;
mod implicit;
mod known;
mod namelist;
mod nonlocal;
mod purity;
mod sharing;
mod stops;
mod summaries;
#[cfg(test)]
#[allow(clippy::wildcard_enum_match_arm, reason = "a test fails on what it does not expect")]
mod tests;

pub use effects::{effects, effects_with_known_callees};
pub use file::{FileProcedures, ProcedureLocation, SharedImplicitEffects};
pub use heading::{HeadingVariable, ProcedureHeading, dummy_symbols};
pub use hidden::{HiddenText, includes_among_code, may_lack_code, parse_fragment, unit_may_lack_code};
pub use known::{ArgumentEffect, ArgumentEffects, KnownProcedures, NonlocalArrays};
pub use namelist::{namelist_symbols, transferred_namelist};
pub use sharing::{Sharing, common_members, listed_names};
pub use stops::{
    Ending, StopReport, announces_normal_end, format_text, is_error_message, literal_text, mentions_end_of_file,
    opening_message,
};
pub use summaries::{Dependencies, Summaries};
