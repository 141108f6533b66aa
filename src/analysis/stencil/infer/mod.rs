//! Infers the specifications of a file's array computations (paper, section 6.3).
//!
//! Result: [`Inference`], plain data for the renderers and the editor.

mod analysis;
mod branches;
mod convert;
mod included;
mod insertions;
mod narrowing;
mod outcome;
mod place;
mod report;
#[cfg(test)]
mod tests;

pub use analysis::{Infer, InferOptions};
pub use convert::{DraftCache, InferenceOptions, Language, infer, regions_of, scheme, specifications_of};
pub use included::IncludedInsertions;
pub use insertions::{Covered, InsertionPoint, insertion_point, insertions, remaining};
pub use narrowing::InferenceFilter;
pub use outcome::InferOutcome;
pub use place::{InsertionPoints, is_included_or_expanded};
pub use report::{ComputationRecord, ListedComputation, ReportSelection};

use super::computations::ConstantNames;
pub use super::computations::Reason;
use super::index_record::IndexRecord;
pub use super::spec::{Approximation, ComputationKind};
use crate::region::{Component, Interval, IntervalKind, Unf};
use crate::source::Span;
use crate::syntax::StatementId;

/// The inference for one file, in source order.
#[derive(Clone, Debug, Default)]
pub struct Inference {
    /// Every computation root of the file.
    pub computations: Vec<InferredComputation>,
}

/// A computation root with the specifications of the arrays that it reads.
#[derive(Clone, Debug)]
pub struct InferredComputation {
    /// The assignment that is the root of the computation.
    pub statement: StatementId,
    /// The statement above which its comments go: the root, or the opening of an enclosing construct on the same line.
    pub above: StatementId,
    /// The span of the root.
    pub span: Span,
    /// The enclosing unit, as `module::procedure`.
    pub unit: String,
    /// The kind that its left side has. A single specification may differ (`access` for arrays whose induction
    /// variables are inconsistent with the left side).
    pub kind: ComputationKind,
    /// The specifications, one per line to be inserted, in the order of insertion.
    pub specifications: Vec<InferredSpecification>,
    /// The arrays without a specification, each with its reason.
    pub unspecified: Vec<Unspecified>,
    /// The arrays whose boundary reads are ignored.
    pub borders: Vec<Border>,
    /// The reads of the describable arrays, if they were requested.
    pub reads: Vec<ListedRead>,
}

impl InferredComputation {
    /// Removes the specifications, and lists their arrays as unspecified for a reason.
    fn withdraw(&mut self, reason: Reason) {
        let span = self.span;
        let names = self.specifications.drain(..).flat_map(|specification| specification.variables);
        self.unspecified.extend(names.map(|variable| Unspecified { variable, reason, span }));
    }
}

/// One read of an array.
#[derive(Clone, Debug)]
pub struct ListedRead {
    /// The array as spelt in its first read.
    pub variable: String,
    /// The reference.
    pub span: Span,
    /// Each subscript, relative to the left side.
    pub indices: Vec<IndexRecord>,
}

/// An array with an index that has a different value at the boundary: `mod(i, n) + 1`, `min(i + 1, n)`.
#[derive(Clone, Debug)]
pub struct Border {
    /// The array as spelt in the source.
    pub variable: String,
    /// The index.
    pub span: Span,
}

/// One specification line.
#[derive(Clone, Debug)]
pub struct InferredSpecification {
    /// The specification without comment sign and marker: `stencil readOnce, pointed(dim=1) :: a`.
    pub text: String,
    /// The variables as spelt in the source, sorted.
    pub variables: Vec<String>,
    /// Kind of this line.
    pub kind: ComputationKind,
    /// Whether no subscript is read twice.
    pub read_once: bool,
    /// Exact or one of two bounds.
    pub approximation: Approximation,
    /// The union normal form that the text denotes; for variables of different rank, that for the highest.
    pub region: Unf<Interval>,
    /// The names of the fixed indices in it.
    pub constant_names: ConstantNames,
}

impl InferredSpecification {
    /// Returns the key by which the lines of a group are sorted.
    pub(super) fn order(&self) -> (String, Approximation, ComputationKind) {
        let first = self.variables.first().map_or(String::new(), |name| name.to_ascii_lowercase());
        (first, self.approximation, self.kind)
    }

    /// Whether its every constant is `pointed`.
    pub fn is_trivial(&self) -> bool {
        let is_pointed = |component: &Component<Interval>| match component {
            Component::Every => true,
            Component::Within(interval) => interval.shape() == IntervalKind::Pointed,
        };
        self.region.schemes().iter().flat_map(|scheme| &scheme.components).all(is_pointed)
    }
}

/// An array without a specification.
#[derive(Clone, Debug)]
pub struct Unspecified {
    /// The array as spelt in the source.
    pub variable: String,
    /// The reason why it has none.
    pub reason: Reason,
    /// The source span that is to blame.
    pub span: Span,
}
