//! The weakest-precondition engine behind `requires`. It computes the condition on entry to a procedure under which a
//! given condition holds at a statement.
//!
//! A condition is a [`Formula`]: a Fortran expression over the values of variables at one program point. It is
//! propagated backward, statement by statement. An assignment substitutes its right side for the variable, a branch
//! adds an implication, a loop adds a quantifier, and a call substitutes the callee's known results. Anything that is
//! not modelled becomes an unknown value, tagged with its source location.

mod arguments;
mod bind;
pub mod build;
mod cache;
mod changes;
mod characters;
mod connect;
mod context;
mod decide;
mod edges;
mod effects;
mod ends;
mod facts;
mod failure;
mod file;
mod formula;
mod given_back;
mod inert;
mod inquiries;
mod intrinsic;
mod linear;
mod literal;
mod loops;
mod lower;
mod options;
mod passed;
mod procedure;
mod propagate;
mod relation;
mod reporting;
mod sections;
mod sources;
mod step;
mod substitute;
mod summary;
pub mod text;
mod through_loops;
mod typing;
mod unit;

pub use bind::ArgumentAssociation;
pub use connect::{all, any, equivalent, for_all, implies, not};
pub use decide::Decider;
pub use effects::base;
pub use failure::{Failure, Failures};
pub use file::{FileConditions, Options, PreconditionSummary};
pub use formula::{
    ComponentReference, Formula, FormulaOperator, FormulaSubscript, FormulaVariable, Kind, NamelistInput,
    QuantifiedRange, Real, SourceLocation, Type, Unknown, VariableRoot,
};
pub use options::{FailureOptions, FatalArgument, FatalProcedure};
pub use procedure::{CalleeDummy, Ends, GivenUp, ProcedureContract, Requirement, Undecided};
pub use propagate::{BackwardAnalysis, Goal, Precondition};
pub use relation::{RelationalOperator, SignedRelation};
pub use sections::as_section;
pub use substitute::{replace, substitute};
pub use summary::{FailingCall, UnitRequirements};
pub(crate) use text::BindingStrength;
pub use unit::{Callee, CalleeLookup, PreconditionContext, type_of};
