//! The result of inference: the computations of a file, each with its specifications.

use camfort_math::operator::OperatorSum;
use camfort_source::Span;
use camfort_syntax::StatementId;
use serde::{Deserialize, Serialize};

use super::array_source::ArraySource;
use super::limited::LimiterFault;
use super::loads::CoveredLoad;
use super::protection::{HiddenNeighbour, OmittedArray, StatedArrays};
use super::specification::{InferredSpecification, merged_lines};
use crate::computations::{ComputationId, Reason};
use crate::index_record::IndexRecord;
use crate::spec::ComputationKind;

/// The array computations of one file with their inferred specifications, in source order.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Inference {
    /// Every computation root of the file, and the parts that may be annotated in place of a root.
    pub computations: Vec<InferredComputation>,
    /// The limited schemes that fail a test, from which the check of the file makes its notes.
    #[serde(skip)]
    pub(crate) faults: Vec<LimiterFault>,
    /// Whether the builds must still agree on the specifications. Until then, none may replace another.
    #[serde(skip)]
    pub(super) awaits_builds: bool,
    #[serde(skip)]
    pub(super) covered_loads: Vec<CoveredLoad>,
}

impl Inference {
    /// Returns the position of a computation in the list.
    pub(super) fn position(&self, id: ComputationId) -> Option<usize> {
        self.computations.binary_search_by_key(&id, InferredComputation::id).ok()
    }

    /// Returns whether some specification has been replaced with a weaker one, whose text is not checked yet.
    pub(crate) fn is_weakened(&self) -> bool {
        self.computations.iter().any(|computation| computation.is_weakened)
    }
}

/// A computation root with the specifications of the arrays that it reads.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct InferredComputation {
    /// The statement that is the root of the computation.
    pub statement: StatementId,
    /// Whether the root is the statement's assignment, and not its condition, mask, bounds or arguments.
    pub is_assignment: bool,
    /// Whether the computation is a root, and not a part of one.
    pub is_root: bool,
    /// The statement above which the comments are inserted: the first one on the root's line.
    pub insertion_statement: StatementId,
    pub span: Span,
    /// The enclosing unit, as `module::procedure`.
    pub unit: String,
    /// Whether the computation is a `stencil` or an `access`, according to its left side. An individual specification
    /// may differ: it is an `access` if the left side has no DO variable and the array uses no other origin.
    pub kind: ComputationKind,
    /// Whether the computation reads a neighbour, or is a boundary rule.
    pub reads_neighbour: bool,
    /// Whether the computation is left alone because it evidently reads no neighbour, whatever `--all` would infer.
    pub is_pointwise: bool,
    /// The specifications, in the order of insertion.
    pub specifications: Vec<InferredSpecification>,
    /// The arrays without a specification, each with its reason.
    pub unspecified: Vec<UnspecifiedArray>,
    /// The arrays that could have a specification here, but that are left out.
    pub omitted: Vec<OmittedArray>,
    /// The arrays with a subscript whose special value at the array boundary is ignored.
    pub boundary_subscripts: Vec<BoundarySubscript>,
    /// The reads of the arrays that a specification can describe. The list is empty unless `lists_reads` is set in the
    /// options.
    #[serde(skip)]
    pub reads: Vec<ListedRead>,
    /// The weaker specifications of single arrays, strongest first, for preprocessor configurations that disagree.
    pub(super) alternatives: Vec<InferredSpecification>,
    /// Whether one of the `alternatives` or a bound has replaced a specification. Their texts are not checked yet.
    pub(super) is_weakened: bool,
    /// Whether the computation reads a single element, which is or may be at another place than the assigned one.
    pub(super) reads_lone_neighbour: bool,
    /// The reads by which the statement combines two places that no specification tells apart.
    pub(super) hidden_neighbours: Vec<HiddenNeighbour>,
    /// The specifications that the file has already.
    pub(super) stated: StatedArrays,
    /// The statements that read each array.
    pub(super) sources: Vec<ArraySource>,
    /// The lower-case names of the arrays that are read, but are not among the `sources` because they need no comment.
    pub(super) implied_arrays: Vec<String>,
    /// The assignments to the scalars that flow to the statement.
    pub(super) parts: Vec<StatementId>,
    /// The statements that flow into a limited scheme of the statement, each with the lower-case name of its array.
    #[serde(skip)]
    pub(super) scheme_parts: Vec<(StatementId, String)>,
}

impl InferredComputation {
    pub fn id(&self) -> ComputationId {
        ComputationId { statement: self.statement, is_assignment: self.is_assignment }
    }

    /// Returns the arrays whose inferred specifications `check` has rejected.
    pub fn rejected(&self) -> impl Iterator<Item = &UnspecifiedArray> {
        self.unspecified.iter().filter(|array| array.reason == Reason::RejectedByCheck)
    }

    /// Returns whether an array, given by its name in any letter case, has a specification.
    pub(super) fn specifies(&self, array: &str) -> bool {
        self.specifications.iter().any(|line| line.has_array(array))
    }

    /// Returns the operator of an array, given by its name in any letter case.
    pub(super) fn operator_of(&self, array: &str) -> Option<&OperatorSum> {
        self.specifications.iter().filter(|line| line.has_array(array)).find_map(|line| line.operator.as_ref())
    }

    /// Replaces the specifications of one array.
    pub(super) fn replace_specifications(&mut self, array: &str, replacements: Vec<InferredSpecification>) {
        self.is_weakened = true;
        self.remove_specifications(|name| name == array);
        let lines = std::mem::take(&mut self.specifications).into_iter().chain(replacements);
        self.specifications = merged_lines(lines.collect());
    }

    /// Removes the specifications of some arrays, and records these arrays as unspecified for the given reason.
    pub(super) fn withdraw(&mut self, reason: Reason, is_withdrawn: impl Fn(&str) -> bool) {
        let span = self.span;
        let names = self.remove_specifications(is_withdrawn);
        self.unspecified.extend(names.into_iter().map(|variable| UnspecifiedArray { variable, reason, span }));
    }

    /// Removes the specifications of some arrays, and returns their names.
    pub(super) fn remove_specifications(&mut self, is_removed: impl Fn(&str) -> bool) -> Vec<String> {
        self.alternatives.retain(|alternative| !is_removed(&alternative.variables[0]));
        let mut names = Vec::new();
        self.specifications.retain_mut(|specification| {
            names.extend(specification.variables.extract_if(.., |name| is_removed(name)));
            specification.other_regions.retain(|name, _| !is_removed(name));
            !specification.variables.is_empty()
        });
        names
    }
}

/// One read of an array.
#[derive(Clone, Debug)]
pub struct ListedRead {
    /// The array as spelt in its first read.
    pub variable: String,
    pub span: Span,
    /// Each subscript, relative to the left side.
    pub indices: Vec<IndexRecord>,
}

/// An array whose subscript has a special value at the array boundary, such as `mod(i, n) + 1` or `min(i + 1, n)`.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct BoundarySubscript {
    /// The array as spelt in the source.
    pub variable: String,
    pub span: Span,
}

/// An array without a specification.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct UnspecifiedArray {
    /// The array as spelt in the source.
    pub variable: String,
    /// The reason why the array has no specification.
    pub reason: Reason,
    /// The span of the source text that prevents a specification.
    pub span: Span,
}
