//! The listing of a file's computations. Human-readable formats show a selection, and JSON shows everything.

use std::collections::BTreeMap;

use camfort_diagnostics::render::json::{SpanRecord, path_text};
use camfort_diagnostics::render::quotation::{position_text, quoted};
use camfort_diagnostics::{Entry, Location, Palette, Scheme};
use camfort_math::operator::{OperatorSum, Term};
use camfort_math::region::{Interval, UnionNormalForm};
use camfort_source::{SourceTexts, Span};
use serde::Serialize;

use super::{
    Approximation, BoundarySubscript, Inference, InferredComputation, InferredSpecification, ListedRead, StatedArrays,
    without_covered,
};
use crate::drawing::weight_grid;
use crate::index_record::{IndexRecord, RangeRecord, range_records};

/// Which details of each computation the human-readable formats show.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct ReportSelection {
    /// Whether to show the specifications.
    pub specifications: bool,
    /// Whether to show the weights of their operators.
    pub weights: bool,
}

/// An array computation in the output of `infer`, with the details to show.
#[derive(Clone, Copy, Debug)]
pub struct ListedComputation<'i> {
    pub computation: &'i InferredComputation,
    /// The details of the computation to show.
    pub selection: ReportSelection,
    /// The lower-case names of the arrays that already have a specification. These arrays are omitted, so that only new
    /// specifications are shown.
    pub covered: Option<&'i StatedArrays>,
    pub schemes: &'i [Scheme],
}

impl ListedComputation<'_> {
    fn shown_specifications(&self) -> &[InferredSpecification] {
        if self.selection.specifications { &self.computation.specifications } else { &[] }
    }

    fn is_covered(&self, variable: &str) -> bool {
        self.covered.is_some_and(|covered_arrays| covered_arrays.contains_key(&variable.to_ascii_lowercase()))
    }
}

impl Entry for ListedComputation<'_> {
    const NAME: &'static str = "computation";

    fn span(&self) -> Span {
        self.computation.span
    }

    fn unit(&self) -> &str {
        &self.computation.unit
    }

    fn lines(&self, texts: &SourceTexts, palette: &Palette) -> Vec<String> {
        let Palette { faint, good, .. } = palette;
        let mut lines = Vec::new();
        for specification in self.shown_specifications() {
            let Some(text) = without_covered(specification, self.covered) else { continue };
            lines.push(format!("{faint}={faint:#} {good}{text}{good:#}"));
            if self.selection.weights
                && let Some(weights) = specification.weights()
            {
                lines.extend(weight_grid(&weights).into_iter().map(|row| format!("{faint}    {row}{faint:#}")));
            }
        }

        let shows_specification = !lines.is_empty();
        if shows_specification {
            let subscripts = self.computation.boundary_subscripts.iter();
            let subscripts = subscripts.filter(|subscript| !self.is_covered(&subscript.variable));
            lines.extend(subscripts.map(|subscript| format!("{faint}= {}{faint:#}", boundary_text(texts, subscript))));
        }
        lines
    }

    fn sentences(&self) -> Vec<(Span, String)> {
        let texts = self.shown_specifications().iter().filter_map(|line| without_covered(line, self.covered));
        texts.map(|text| (self.computation.span, text)).collect()
    }

    fn schemes(&self) -> &[Scheme] {
        self.schemes
    }

    fn json<'e>(&'e self, texts: &'e SourceTexts) -> impl Serialize + 'e {
        ComputationRecord::new(texts, self.computation)
    }
}

/// Returns the note that a subscript's special value at the array boundary is ignored.
fn boundary_text(texts: &SourceTexts, subscript: &BoundarySubscript) -> String {
    let index = quoted(texts.bytes(subscript.span)).unwrap_or_else(|| "its index".to_owned());
    let array = &subscript.variable;
    format!("the specification of '{array}' covers interior points only: {index} differs at the boundary")
}

/// Returns a line for each unprotected statement, with the array and the reason.
pub fn unprotected_lines(texts: &SourceTexts, inference: &Inference) -> String {
    let mut lines = String::new();
    for computation in inference.unprotected() {
        let Some((variable, cause)) = computation.unprotected_array() else { continue };
        let (name, explanation) = cause.texts();
        let location = Location::from_span(texts, computation.span);
        let position = position_text(&location.path, location.start);
        lines += &format!("{position}: '{variable}': {name}: {explanation}\n");
    }
    lines
}

/// An assignment, a condition or a CALL that reads arrays.
#[derive(Serialize, Debug)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "ComputationRecord"))]
pub struct ComputationRecord<'i> {
    path: String,
    span: SpanRecord,
    /// The program unit, as module::procedure.
    unit: &'i str,
    #[cfg_attr(feature = "schema", schemars(extend("enum" = ["stencil", "access"])))]
    kind: &'static str,
    specifications: Vec<SpecificationRecord<'i>>,
    unspecified: Vec<UnspecifiedRecord<'i>>,
    omitted: Vec<OmittedRecord<'i>>,
    /// Arrays with an index whose boundary value is ignored, such as `mod(i, n) + 1` where it wraps around.
    borders: Vec<BorderRecord<'i>>,
    /// The reads of the arrays that can be described.
    reads: Vec<ReadRecord<'i>>,
}

/// One read of an array.
#[derive(Serialize, Debug)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "ReadRecord"))]
struct ReadRecord<'i> {
    variable: &'i str,
    span: SpanRecord,
    /// Each subscript, relative to the left side.
    indices: &'i [IndexRecord],
}

/// An array with an index that has a different value at the boundary.
#[derive(Serialize, Debug)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "BorderRecord"))]
struct BorderRecord<'i> {
    variable: &'i str,
    span: SpanRecord,
}

impl<'i> ComputationRecord<'i> {
    fn new(texts: &SourceTexts, computation: &'i InferredComputation) -> Self {
        let InferredComputation { span, unit, kind, specifications, unspecified, reads, .. } = computation;
        let boxes = |region: &UnionNormalForm<Interval>, line: &InferredSpecification| {
            region.schemes().iter().map(|scheme| range_records(scheme, &line.constant_names)).collect()
        };
        let specifications = specifications.iter().map(|line| SpecificationRecord {
            text: line.text(),
            kind: line.kind.keyword(),
            variables: &line.variables,
            read_once: line.read_once,
            approximation: match line.approximation {
                Approximation::Exact => "exact",
                Approximation::AtLeast => "atLeast",
                Approximation::AtMost => "atMost",
            },
            region: boxes(&line.region, line),
            other_regions: line
                .other_regions
                .iter()
                .map(|(name, region)| (name.as_str(), boxes(region, line)))
                .collect(),
            operator: line
                .operator
                .as_ref()
                .map(|operator| operator.terms.iter().map(|term| TermRecord::new(term, line.region.rank())).collect()),
        });
        let unspecified = unspecified.iter().map(|array| UnspecifiedRecord {
            variable: &array.variable,
            reason: array.reason.name(),
            span: SpanRecord::new(texts, array.span),
        });
        let omitted = computation
            .omitted
            .iter()
            .map(|array| OmittedRecord { variable: &array.variable, reason: array.omission.name() });
        let borders = computation
            .boundary_subscripts
            .iter()
            .map(|BoundarySubscript { variable, span }| BorderRecord { variable, span: SpanRecord::new(texts, *span) });
        let reads = reads.iter().map(|ListedRead { variable, span, indices }| ReadRecord {
            variable,
            span: SpanRecord::new(texts, *span),
            indices,
        });
        ComputationRecord {
            path: path_text(&texts.root().path),
            span: SpanRecord::new(texts, *span),
            unit,
            kind: kind.keyword(),
            specifications: specifications.collect(),
            unspecified: unspecified.collect(),
            omitted: omitted.collect(),
            borders: borders.collect(),
            reads: reads.collect(),
        }
    }
}

/// One specification. `region` is its union normal form: a list of boxes, each with one range for each dimension.
#[derive(Serialize, Debug)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "SpecificationRecord"))]
#[serde(rename_all = "camelCase")]
struct SpecificationRecord<'i> {
    /// Without comment sign and marker.
    text: String,
    #[cfg_attr(feature = "schema", schemars(extend("enum" = ["stencil", "access"])))]
    kind: &'static str,
    #[cfg_attr(feature = "schema", schemars(length(min = 1)))]
    variables: &'i [String],
    read_once: bool,
    #[cfg_attr(feature = "schema", schemars(extend("enum" = ["exact", "atMost", "atLeast"])))]
    approximation: &'static str,
    #[cfg_attr(feature = "schema", schemars(length(min = 1)))]
    region: Vec<Vec<RangeRecord>>,
    /// The arrays for which the same text means another region, each with that region.
    other_regions: BTreeMap<&'i str, Vec<Vec<RangeRecord>>>,
    /// The terms of the operator that the text states in place of the region, or null.
    operator: Option<Vec<TermRecord>>,
}

/// One term of an operator.
#[derive(Serialize, Debug)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "TermRecord"))]
struct TermRecord {
    /// The term with its factor, such as `-1/2*diff(dim=1)/dx`.
    text: String,
    /// The power of each named factor, such as -1 for `dx`. The weights do not include these factors.
    factors: BTreeMap<String, i32>,
    /// The offsets that have a weight, with one number for each dimension.
    offsets: Vec<Vec<i64>>,
    /// The weight of each of these offsets as an exact fraction, such as `-2/3`.
    weights: Vec<String>,
    /// Whether the term allows no other weights. If its order is lower than its points allow, these are an example.
    unique: bool,
}

impl TermRecord {
    fn new(term: &Term, rank: usize) -> Self {
        let weights = term.weights(rank).unwrap_or_default();
        let (offsets, weights) = weights.entries().map(|(point, weight)| (point.to_vec(), weight.to_string())).unzip();
        let factors = term.names.powers().map(|(name, power)| (name.to_owned(), power)).collect();
        let text = OperatorSum { terms: vec![term.clone()] }.to_string();
        TermRecord { text, factors, offsets, weights, unique: !term.has_free_weights() }
    }
}

/// An array without a specification.
#[derive(Serialize, Debug)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "UnspecifiedRecord"))]
struct UnspecifiedRecord<'i> {
    variable: &'i str,
    #[cfg_attr(feature = "schema", schemars(extend("enum" = super::Reason::ALL.map(super::Reason::name))))]
    reason: &'static str,
    span: SpanRecord,
}

/// An array that could have a specification, but that `infer` leaves out.
#[derive(Serialize, Debug)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "OmittedRecord"))]
struct OmittedRecord<'i> {
    variable: &'i str,
    #[cfg_attr(feature = "schema", schemars(extend("enum" = super::Omission::ALL.map(super::Omission::name))))]
    reason: &'static str,
}
