//! Infers the specifications of a file's array computations (paper, section 6.3).
//!
//! Result: [`Inference`], plain data for the renderers and the editor. Read `specification`, `protection` and
//! `inference` for this data, and then `convert`, which builds it.

mod analysis;
mod array_source;
mod branches;
mod candidates;
mod convert;
mod demand;
mod describe;
mod included;
mod inference;
mod insertions;
mod limited;
mod loads;
mod named_schemes;
mod narrowing;
mod operator;
mod outcome;
mod place;
mod placement;
mod protection;
mod report;
mod schemes;
mod short_form;
mod specification;
#[cfg(test)]
mod tests;
mod unit_schemes;
mod unprotected;

pub use analysis::{Infer, InferOptions, RequestedArrays};
pub use convert::{DraftCache, Language, infer, regions_of, subscript_scheme};
pub(crate) use convert::{InferenceRequest, infer_demanded, specifications_of};
pub(crate) use demand::{Demand, OpenComments, WrittenComments};
pub use describe::describe_reads;
pub use included::IncludedInsertions;
pub use inference::{BoundarySubscript, Inference, InferredComputation, ListedRead, UnspecifiedArray};
pub use insertions::{CommentStyle, without_covered};
pub use limited::LimiterFault;
pub(crate) use limited::limited_replacement;
pub use narrowing::InferenceFilter;
pub use operator::{ArrayOperator, operator_of};
pub use outcome::InferOutcome;
pub use place::{InsertionPoints, is_expanded};
pub(crate) use placement::Coverage;
pub use protection::{CoveredArrays, Omission, OmittedArray, Protection, StatedArrays};
pub use report::{ComputationRecord, ListedComputation, ReportSelection, unprotected_lines};
pub use specification::InferredSpecification;
pub use unit_schemes::{UnitSchemes, unit_schemes};

pub use super::computations::Reason;
pub use super::spec::{Approximation, ComputationKind};
