//! Infers the specifications of a file's array computations (paper, section 6.3).
//!
//! Result: [`Inference`], plain data for the renderers and the editor.

mod analysis;
mod branches;
mod convert;
mod describe;
mod included;
mod insertions;
mod narrowing;
mod operator;
mod outcome;
mod place;
mod placement;
mod report;
mod selection;
#[cfg(test)]
mod tests;

pub use analysis::{Infer, InferOptions, RequestedArrays};
pub use convert::{DraftCache, Language, infer, regions_of, specifications_of, subscript_scheme};
pub use describe::describe_reads;
pub use included::IncludedInsertions;
pub use insertions::{CommentStyle, CoveredArrays, without_covered};
pub use narrowing::InferenceFilter;
pub use operator::{ArrayOperator, operator_of};
pub use outcome::InferOutcome;
pub use place::{InsertionPoints, is_included_or_expanded};
pub use report::{ComputationRecord, ListedComputation, ReportSelection};
pub use selection::{Annotation, Omission, OmittedArray};

pub use super::computations::Reason;
use std::collections::BTreeMap;

use super::computations::{ComputationId, ConstantNames};
use super::index_record::IndexRecord;
pub use super::spec::{Approximation, ComputationKind};
use camfort_math::operator::{OperatorSum, Weights};
use camfort_math::region::{Component, Interval, IntervalKind, UnionNormalForm};
use camfort_source::Span;
use camfort_syntax::StatementId;
use placement::ArraySource;

/// The array computations of one file with their inferred specifications, in source order.
#[derive(Clone, Debug, Default)]
pub struct Inference {
    /// Every computation root of the file, and the parts that may be annotated in place of a root.
    pub computations: Vec<InferredComputation>,
    /// Whether each selected operator is replaced with its region.
    has_only_regions: bool,
}

/// A computation root with the specifications of the arrays that it reads.
#[derive(Clone, Debug)]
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
    /// The arrays that could have a specification here, but that the level of annotation leaves out.
    pub omitted: Vec<OmittedArray>,
    /// The arrays with a subscript whose special value at the array boundary is ignored.
    pub boundary_subscripts: Vec<BoundarySubscript>,
    /// The spans of the other statements that contribute several reads of one array.
    pub part_spans: Vec<Span>,
    /// The reads of the arrays that a specification can describe. The list is empty unless `lists_reads` is set in the
    /// options.
    pub reads: Vec<ListedRead>,
    /// The statements that read each array.
    sources: Vec<ArraySource>,
    /// The assignments to the scalars that flow to the statement.
    parts: Vec<StatementId>,
}

impl InferredComputation {
    pub fn id(&self) -> ComputationId {
        ComputationId { statement: self.statement, is_assignment: self.is_assignment }
    }

    /// Returns the first specification of an array, given by its name in any letter case.
    fn specification_of(&self, array: &str) -> Option<&InferredSpecification> {
        self.specifications.iter().find(|line| line.variables.iter().any(|name| name.eq_ignore_ascii_case(array)))
    }

    /// Returns the operator of an array, given by its name in any letter case.
    fn operator_of(&self, array: &str) -> Option<&OperatorSum> {
        Some(&self.specification_of(array)?.operator.as_ref()?.sum)
    }

    /// Replaces the operators of some arrays with their regions.
    fn use_regions(&mut self, is_selected: impl Fn(&str) -> bool) {
        self.replace_operators(is_selected, |alternatives| alternatives.region);
    }

    /// Removes the optional factors from the operators of some arrays.
    fn omit_factors(&mut self, is_selected: impl Fn(&str) -> bool) {
        self.replace_operators(is_selected, |Alternatives { kind, plain, region }| {
            convert::with_operator(region, ArrayOperator { kind, sum: plain.clone(), plain })
        });
    }

    /// Replaces the operator of each selected array with the line that `replace` makes of its alternatives.
    fn replace_operators(
        &mut self,
        is_selected: impl Fn(&str) -> bool,
        replace: impl Fn(Alternatives) -> InferredSpecification,
    ) {
        let mut lines = std::mem::take(&mut self.specifications);
        let mut replacements = Vec::new();
        for line in &mut lines {
            let Some(operator) = &mut line.operator else { continue };
            let selected = operator.alternatives.extract_if(.., |alternatives| is_selected(alternatives.array()));
            replacements.extend(selected.map(&replace));
            line.variables.retain(|name| !is_selected(name));
            line.other_regions.retain(|name, _| !is_selected(name));
        }
        lines.retain(|line| !line.variables.is_empty());
        lines.append(&mut replacements);
        self.specifications = convert::merged_lines(lines);
    }

    /// Removes the specifications of some arrays, and records these arrays as unspecified for the given reason.
    fn withdraw(&mut self, reason: Reason, is_withdrawn: impl Fn(&str) -> bool) {
        let span = self.span;
        let names = self.remove_specifications(is_withdrawn);
        self.unspecified.extend(names.into_iter().map(|variable| UnspecifiedArray { variable, reason, span }));
    }

    /// Removes the specifications of some arrays, and returns their names.
    fn remove_specifications(&mut self, is_removed: impl Fn(&str) -> bool) -> Vec<String> {
        let mut names = Vec::new();
        self.specifications.retain_mut(|specification| {
            names.extend(specification.variables.extract_if(.., |name| is_removed(name)));
            specification.other_regions.retain(|name, _| !is_removed(name));
            if let Some(operator) = &mut specification.operator {
                operator.alternatives.retain(|alternatives| !is_removed(alternatives.array()));
            }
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
#[derive(Clone, Debug)]
pub struct BoundarySubscript {
    /// The array as spelt in the source.
    pub variable: String,
    pub span: Span,
}

/// One specification.
#[derive(Clone, Debug)]
pub struct InferredSpecification {
    /// The text before the list of arrays: `stencil readOnce, pointed(dim=1)`.
    head: String,
    /// Whether the text has `pointed` without arguments as its whole region.
    is_plain_pointed: bool,
    /// The names of the arrays as spelt in the source, sorted.
    pub variables: Vec<String>,
    /// Whether this line is a `stencil` or an `access`.
    pub kind: ComputationKind,
    /// Whether no element is read twice.
    pub read_once: bool,
    /// Whether the specification is exact, an upper bound or a lower bound.
    pub approximation: Approximation,
    /// The region that is read, in union normal form. If the specified arrays have different regions, it is the region
    /// of an array with the highest rank.
    pub region: UnionNormalForm<Interval>,
    /// The arrays for which the same text means another region, each with that region.
    pub other_regions: BTreeMap<String, UnionNormalForm<Interval>>,
    /// The names of the constants that the region uses as fixed indices.
    pub constant_names: ConstantNames,
    /// The operator that the text states in place of the region.
    pub operator: Option<InferredOperator>,
}

/// An inferred operator.
#[derive(Clone, Debug)]
pub struct InferredOperator {
    pub sum: OperatorSum,
    /// The alternatives for each array.
    alternatives: Vec<Alternatives>,
}

/// The weaker specifications of one array, for preprocessor configurations that do not agree on its operator.
#[derive(Clone, Debug)]
struct Alternatives {
    /// The kind of the specification that states `plain`.
    kind: ComputationKind,
    /// The operator without its optional factors.
    plain: OperatorSum,
    region: InferredSpecification,
}

impl Alternatives {
    fn array(&self) -> &str {
        &self.region.variables[0]
    }
}

impl InferredSpecification {
    /// Returns the specification without comment sign and marker: `stencil readOnce, pointed(dim=1) :: a`.
    pub fn text(&self) -> String {
        format!("{} :: {}", self.head, self.variables.join(", "))
    }

    /// Returns the key by which the specification lines above one statement are sorted.
    pub(super) fn sort_key(&self) -> (bool, String, Approximation, ComputationKind) {
        let first = self.variables.first().map_or(String::new(), |name| name.to_ascii_lowercase());
        (self.is_plain_pointed, first, self.approximation, self.kind)
    }

    /// Returns the weights of the operator if every symbolic factor is 1, or `None` for a region.
    pub fn weights(&self) -> Option<Weights> {
        let terms = self.operator.as_ref()?.sum.terms.iter().filter_map(|term| term.weights(self.region.rank()).ok());
        Weights::sum(terms.flat_map(|weights| Vec::from_iter(weights.entries())))
    }

    fn has_fixed_index(&self) -> bool {
        let mut components = self.region.schemes().iter().flat_map(|scheme| &scheme.components);
        components.any(|component| matches!(component, Component::Within(interval) if interval.fixed_index().is_some()))
    }

    /// Returns whether every region constant in the specification is `pointed`.
    pub fn is_trivial(&self) -> bool {
        let is_pointed = |component: &Component<Interval>| match component {
            Component::Unconstrained => true,
            Component::Within(interval) => interval.kind() == IntervalKind::Pointed,
        };
        self.region.schemes().iter().flat_map(|scheme| &scheme.components).all(is_pointed)
    }
}

/// An array without a specification.
#[derive(Clone, Debug)]
pub struct UnspecifiedArray {
    /// The array as spelt in the source.
    pub variable: String,
    /// The reason why the array has no specification.
    pub reason: Reason,
    /// The span of the source text that prevents a specification.
    pub span: Span,
}
