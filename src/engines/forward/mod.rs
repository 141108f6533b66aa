//! The symbolic execution engine behind `shapes`. It checks *obligations*: conditions that must hold whenever a
//! statement is executed.
//!
//! An analysis supplies the obligations of each statement ([`DemandSource`]). The engine visits a unit once (`walk`).
//! It expresses each variable in terms of the values on entry (`state`, `point`, `step`), and computes the path
//! condition of each block (`edges`, `join`). An obligation is instantiated at the current, first and last iteration of
//! the enclosing loops (`instance`). It then either holds for all values, fails whenever the statement is reached, or
//! is assumed.
//!
//! The assumptions of a procedure form its [`ProcedureSummary`], and become obligations at its call sites (`call`).
//! Conditions that the procedure tests before returning are known after the call (`returns`).
//!
//! - *symbolic variable* (or *place*): an integer or Boolean that is constrained only by the recorded facts;
//! - *region*: a loop, or the whole unit;
//! - *opaque*: not modelled;
//! - *exact*: independent of all opaque values.

mod allocation;
mod applied;
mod call;
mod call_effects;
mod called;
mod counts;
mod declared;
mod defined;
mod definition;
mod dump;
mod edges;
mod element;
mod equality;
mod estimate;
mod facts;
mod footprint;
mod gap;
mod harmless;
mod induction;
mod initial;
mod inquiry;
mod instance;
mod join;
mod known;
mod obligation;
mod place;
mod point;
mod program_facts;
mod region;
mod reshape;
mod returns;
mod state;
mod stated;
mod step;
mod summarise;
mod summary;
mod typed;
mod unchanged;
mod unit;
mod verdict;
mod walk;

pub use applied::{FactContradiction, ProgramFacts};
pub use call::{
    CallSubstitution, ExplicitArgument, callee_demands, explicit_arguments, note_provisos, passed_footprint,
    result_shape,
};
pub use called::ProcedureCall;
pub use counts::VerdictCounts;
pub use declared::DeclaredArrays;
pub use dump::dump;
pub use footprint::{DummyAccess, Footprint, LastAccess, is_at_least};
pub use gap::{Gap, truths};
pub use initial::InitialValues;
pub use instance::Instance;
pub use obligation::{
    Amount, Anomaly, BoundedSubscript, DemandSource, NamedArray, Obligation, StatementObligations, Subject, Tolerance,
};
pub use place::{Aspect, EntryValue, EntryVariable, PlaceInfo, PlaceOrigin, Places, unclamped};
pub use point::Point;
pub use region::{Counter, Iteration, LoopRegion, LoopRegionId, LoopRegions, NotAnalysed, regions};
pub use reshape::allocated_bounds;
pub use state::{DimensionBounds, Dimensions, SymbolicState};
pub use summarise::summarise;
pub use summary::{Assumption, Callees, DummySummary, ProcedureSummary, SharedChanges, SummaryParts};
pub use unit::{SymbolicUnit, UnitParts, explicit_dimension, extent_between, from_extent};
pub use verdict::{CheckedStatement, Equality, Verdict, is_of_callee};
pub use walk::{PointVisitor, concurrent, step_of};
