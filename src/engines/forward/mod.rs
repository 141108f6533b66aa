//! Obligations: what must hold whenever a statement is executed, else the program fails there.
//!
//! An analysis says what statements demand ([`DemandSource`]); here it is found out what becomes of that. A unit is
//! walked through once (`walk`), with what its variables are in terms of what they were on entry (`state`, `point`,
//! `step`), and under what each block is reached (`edges`, `join`). What a statement demands is asked of the iteration
//! that reaches it and of the first and last ones of the loops around it (`instance`), and judged (`judge`): it holds
//! whatever the values, it fails whenever the statement is reached, or it is taken for granted. What a procedure takes
//! for granted is plain data ([`ProcedureSummary`]), which becomes a demand where the procedure is called (`call`);
//! what it tests before it comes back is known behind the call (`returns`).
//!
//! Glossary. *Place*: an integer (or truth value) of which a unit knows nothing but what is said of it. *Region*: a
//! loop, or the unit. *Opaque*: not followed. *Exact*: not depending on what is opaque.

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
