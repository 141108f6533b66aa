//! Converts computations to specifications (paper, section 6.3).

use std::collections::BTreeMap;
use std::fmt::Display;
use std::sync::Arc;

use camfort_math::operator::OperatorSum;
use camfort_math::region::{
    Component, DecodedIndex, InferredRegions, Interval, IntervalKind, RegionLanguage, Scheme, SubscriptScheme,
    UnionNormalForm, infer_regions,
};
use camfort_project::workspace::OnceMap;
use camfort_source::Span;
use camfort_source::dependencies::Traced;
use camfort_syntax::{StatementId, Tree};

use super::array_source::ArraySource;
use super::demand::{Demand, Need};
use super::operator::{ArrayOperator, OperatorCache, with_factors_of, written_operator};
use super::place::InsertionPoints;
use super::placement::WeighedParts;
use super::short_form::implied_components;
use super::specification::merged_lines;
use super::unprotected::hidden_neighbours;
use super::{
    BoundarySubscript, Inference, InferredComputation, InferredSpecification, ListedRead, Reason, StatedArrays,
    UnspecifiedArray,
};
use crate::StencilOptions;
use crate::computations::{
    ArrayAccess, Computation, ConstantNames, Description, Interpretation, Offsets, RelativeRead, at_statement,
    parts_of, specifiable_offsets,
};
use crate::formula::ProfileCache;
use crate::index_record::index_records;
use crate::spec::{Approximation, ComputationKind, Region, union_to_region, union_to_short_region};

/// The features of the specification language that inferred specifications may use.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Language {
    /// Whether to use only the paper's language, without `along`, `free`, `fixed` and `shifted`.
    pub paper: bool,
    /// Whether to write `fixed` even for a dimension in which every read has a fixed index, as the replacement of a
    /// specification with `fixed` does.
    pub fixed: bool,
    /// Whether to write only regions, and no operators.
    pub regions: bool,
    /// Whether a region says `readOnce` if no element is read twice.
    pub read_once: bool,
}

impl From<&StencilOptions> for Language {
    fn from(&StencilOptions { paper, regions, .. }: &StencilOptions) -> Self {
        Language { paper, fixed: false, regions, read_once: paper || regions }
    }
}

/// Returns whether the printed specifications of one array would hold above a statement.
pub(crate) type TextCheck<'c> = dyn Fn(StatementId, &[String]) -> bool + 'c;

/// Infers the specifications of all computations of a file. They are not checked, and so must not be written.
pub fn infer(tree: &Tree, computations: &[Computation], options: &StencilOptions, cache: &DraftCache) -> Inference {
    let request = InferenceRequest {
        demand: &Demand::All,
        has_builds: false,
        options,
        cache,
        detailed: &[],
        followed: &[],
        profiles: &ProfileCache::default(),
        holds: &|_, _| true,
    };
    infer_demanded(tree, computations, request)
}

/// The specifications of a file that are wanted, and the way to write them.
#[derive(Clone, Copy)]
pub(crate) struct InferenceRequest<'r> {
    pub demand: &'r Demand<'r>,
    /// Whether to add the weaker alternatives on which preprocessor configurations may agree.
    pub has_builds: bool,
    pub options: &'r StencilOptions,
    pub cache: &'r DraftCache,
    /// Some of the computations with the values from the set-up, in source order.
    pub detailed: &'r [Computation],
    /// The followed computations of the statements that may be limited schemes, in source order.
    pub followed: &'r [Computation],
    pub profiles: &'r ProfileCache,
    /// The test that each specification must pass if it may be written.
    pub holds: &'r TextCheck<'r>,
}

/// Infers at least the demanded specifications of a file.
pub(crate) fn infer_demanded(tree: &Tree, computations: &[Computation], request: InferenceRequest<'_>) -> Inference {
    let points = InsertionPoints::new(tree);
    let mut weighed_later = WeighedParts::default();
    // A quick search for missing comments does not compare the builds.
    let awaits_builds = request.has_builds && !matches!(request.demand, Demand::Missing(_));
    let mut inference = Inference { awaits_builds, ..Inference::default() };
    for computation in computations.iter().rev().filter(|computation| computation.is_root || computation.is_part) {
        let infer = || infer_computation(tree, computation, &points, &weighed_later, request);
        let inferred = at_statement(tree, computation.statement, infer);
        weighed_later.record(&inferred);
        inference.computations.push(inferred);
    }
    inference.computations.reverse();
    inference.add_limited(tree, &points, request);
    inference
}

/// The properties of an array's reads that determine its specifications.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct ReadPattern {
    reads: Vec<SubscriptScheme>,
    language: Language,
    kind: ComputationKind,
    read_once: bool,
    constant_names: ConstantNames,
    /// The result of [`implied_components`], or nothing if every dimension is to be named.
    implied: Vec<Option<Component<Interval>>>,
}

impl ReadPattern {
    fn new(access: &ArrayAccess, language: Language) -> Self {
        let is_retained = |dimension| language.fixed || access.interpretation.dimension(dimension).uses_fixed;
        let reads = specifiable_offsets(&access.reads, is_retained).iter().map(subscript_scheme).collect();
        let ArrayAccess { kind, read_once, ref constant_names, .. } = *access;
        let constant_names = constant_names.clone();
        ReadPattern { reads, language, kind, read_once, constant_names, implied: Vec::new() }
    }

    /// Returns the regions for these reads: one exact region, one or two bounds, or nothing.
    fn regions(&self) -> Vec<(Approximation, UnionNormalForm<Interval>)> {
        let language = if self.language.paper { RegionLanguage::Paper } else { RegionLanguage::Extended };
        match infer_regions(&self.reads, language) {
            InferredRegions::Exact(region) => vec![(Approximation::Exact, region)],
            InferredRegions::Bounds { at_least, at_most } => {
                let lower = at_least.map(|region| (Approximation::AtLeast, region));
                let says_something = !at_most.schemes().iter().any(allows_everything);
                let upper = says_something.then_some((Approximation::AtMost, at_most));
                lower.into_iter().chain(upper).collect()
            }
            InferredRegions::Nothing => Vec::new(),
        }
    }

    /// Returns the specification, without arrays, for each inferred region. An entry is `None` if the specification
    /// language cannot express the region.
    fn drafts(&self) -> Vec<Option<InferredSpecification>> {
        self.regions().into_iter().map(|(approximation, region)| self.draft(approximation, region)).collect()
    }

    /// Returns the specification of one region.
    fn draft(&self, approximation: Approximation, region: UnionNormalForm<Interval>) -> Option<InferredSpecification> {
        let ReadPattern { language, kind, read_once, ref constant_names, .. } = *self;
        let constant_names = constant_names.clone();
        Some(InferredSpecification {
            body: region_text(&region, &constant_names, &self.implied, language)?,
            states_read_once: read_once && language.read_once,
            is_linearised: false,
            variables: Vec::new(),
            kind,
            read_once,
            approximation,
            region,
            other_regions: BTreeMap::new(),
            constant_names,
            operator: None,
            tuned_weights: None,
        })
    }
}

/// Returns whether an upper bound allows every offset, or every fixed index and no neighbour.
fn allows_everything(scheme: &Scheme<Interval>) -> bool {
    let mut limits = scheme.constraints().filter(|interval| **interval != Interval::ANY_FIXED);
    let has_any_fixed = scheme.constraints().any(|interval| *interval == Interval::ANY_FIXED);
    limits.all(|interval| has_any_fixed && interval.kind() == IntervalKind::Pointed)
}

/// Returns a region as a bound that has the same meaning in every preprocessor configuration. It has no bare `pointed`,
/// whose meaning depends on the reads.
pub(super) fn as_bound(exact: &InferredSpecification, approximation: Approximation) -> Option<InferredSpecification> {
    let body = region_text(&exact.region, &exact.constant_names, &[], Language::default())?;
    Some(InferredSpecification { body, approximation, states_read_once: false, ..exact.clone() })
}

/// Prints a region in the shorter of its two forms, unless the language cannot express it. `implied` is the result of
/// [`implied_components`], or nothing if every dimension is to be named.
fn region_text(
    region: &UnionNormalForm<Interval>,
    constant_names: &ConstantNames,
    implied: &[Option<Component<Interval>>],
    language: Language,
) -> Option<String> {
    let name = |dimension: usize, code| constant_names.get(&(dimension - 1, code)).map(ToString::to_string);
    let text = |mut expression: Region| {
        if language.paper {
            return expression.to_string();
        }
        expression.abbreviate();
        text_for_rank(&expression, region.rank())
    };
    let expressions = [Some(union_to_region(region, &name)?), union_to_short_region(region, &name, implied)];
    expressions.into_iter().flatten().map(text).min_by_key(String::len)
}

/// Prints a region or an operator for an array of the given rank.
fn text_for_rank(body: &dyn Display, rank: usize) -> String {
    if rank == 1 { format!("{body:#}") } else { body.to_string() }
}

/// A cache of the inferred specifications for each pattern of reads, shared by all threads. The same patterns recur
/// throughout a code base.
#[derive(Debug, Default)]
pub struct DraftCache {
    regions: OnceMap<ReadPattern, Traced<Arc<[Option<InferredSpecification>]>>>,
    operators: OperatorCache,
}

impl DraftCache {
    fn drafts(&self, pattern: ReadPattern) -> Arc<[Option<InferredSpecification>]> {
        self.regions.get_or_init(pattern.clone(), || Traced::new(|| pattern.drafts().into())).into_inner()
    }
}

/// One array of a computation, with the way in which its specifications are written.
struct ArrayWriter<'a> {
    computation: &'a Computation,
    /// The computation with the values from the set-up, if that has any.
    detailed: Option<&'a Computation>,
    /// The position of the array in the computation.
    index: usize,
    access: &'a ArrayAccess,
    /// Whether the statement names a neighbour of the array, and does not only get some through scalars.
    shows_neighbour: bool,
    /// Whether preprocessor configurations may disagree, so that weaker specifications are needed too.
    has_builds: bool,
    language: Language,
    cache: &'a DraftCache,
}

impl ArrayWriter<'_> {
    fn operator(&self) -> Option<ArrayOperator> {
        let ArrayWriter { computation, detailed, index, access, shows_neighbour, cache, .. } = *self;
        written_operator(computation, detailed, index, access, shows_neighbour, &cache.operators)
    }

    /// Returns the regions of some reads of the array in their short form: an exact one, one or two bounds, or nothing.
    fn regions(&self, access: &ArrayAccess) -> Vec<InferredSpecification> {
        let mut pattern = ReadPattern::new(access, self.language);
        if !self.language.paper {
            pattern.implied = implied_components(self.computation, self.index, access, self.language.fixed);
        }
        let with_array = |draft: &InferredSpecification| InferredSpecification {
            variables: vec![self.access.spelling.to_string()],
            ..draft.clone()
        };
        self.cache.drafts(pattern).iter().flatten().map(with_array).collect()
    }

    /// Returns the specifications of the array, and the weaker alternatives to an operator, strongest first.
    fn specifications(&self) -> (Vec<InferredSpecification>, Vec<InferredSpecification>) {
        let ArrayWriter { access, shows_neighbour, has_builds, language, .. } = *self;
        let regions = self.regions(access);

        // An operator cannot state the fixed index of `a(i+1,1) - a(i,1)`, which `language.fixed` requests.
        if let [region] = &regions[..]
            && region.approximation == Approximation::Exact
            && !(language.paper || language.regions || language.fixed && region.has_fixed_index())
            && let Some(operator) = self.operator()
        {
            let ArrayOperator { kind, sum, plain, tuned_weights, is_linearised, needs_region, allows_region } =
                operator;
            let stating = |sum| InferredSpecification { is_linearised, ..with_operator(region, kind, sum) };
            let mut alternatives = Vec::new();
            if has_builds {
                alternatives.push(stating(plain));
                alternatives.extend(shows_neighbour.then(|| region.clone()));
            }
            // Only the region can name the row in `d(last,j) = f(inner,j) - f(inner,j-1)`.
            let is_named_row = |&(dimension, code): &(usize, i64)| {
                access.interpretation.dimension(dimension).uses_fixed
                    && matches!(DecodedIndex::decode(code), DecodedIndex::Fixed(_))
                    && sum.direction(dimension + 1).is_none()
            };
            let needs_region = needs_region || shows_neighbour && access.constant_names.keys().any(is_named_row);
            let row = (needs_region && allows_region).then(|| region.clone());
            let line = InferredSpecification { tuned_weights, ..stating(sum) };
            return ([line].into_iter().chain(row).collect(), alternatives);
        }
        (regions, Vec::new())
    }

    /// Returns the replacement for specifications that `check` rejects: the regions if these hold, or else nothing.
    fn fallback(&self, statement: StatementId, holds: &TextCheck<'_>) -> Vec<InferredSpecification> {
        let regions = self.regions(self.access);
        if holds(statement, &texts(&regions)) { regions } else { Vec::new() }
    }

    /// Returns the exact region of the array as an `access`, if the statement assigns a scalar that has a frame. In
    /// another preprocessor configuration, the scalar may feed another array, or none.
    fn region_without_frame(&self) -> Option<InferredSpecification> {
        if !self.computation.left.has_frame {
            return None;
        }
        let interpretation = Interpretation { ignores_frame: true, ..self.access.interpretation.clone() };
        let access = self.computation.describe(self.index, &interpretation).ok()?;
        self.regions(&access).pop().filter(|region| region.approximation == Approximation::Exact)
    }
}

fn texts(specifications: &[InferredSpecification]) -> Vec<String> {
    specifications.iter().map(InferredSpecification::text).collect()
}

/// Returns the specification that states an operator in place of the region of one array.
fn with_operator(region: &InferredSpecification, kind: ComputationKind, sum: OperatorSum) -> InferredSpecification {
    let body = text_for_rank(&sum, region.region.rank());
    InferredSpecification { body, states_read_once: false, kind, operator: Some(sum), ..region.clone() }
}

/// Returns the specification that states a `limited` operator for an array, if its reads have an exact region.
pub(super) fn limited_line(access: &ArrayAccess, operator: ArrayOperator) -> Option<InferredSpecification> {
    let pattern = ReadPattern::new(access, Language::default());
    let [Some(region)] = &pattern.drafts()[..] else { return None };
    let line = with_operator(region, operator.kind, operator.sum);
    (line.approximation == Approximation::Exact)
        .then(|| InferredSpecification { variables: vec![access.spelling.to_string()], ..line })
}

/// Returns a computation without its arrays and specifications.
pub(super) fn unannotated(
    tree: &Tree,
    computation: &Computation,
    points: &InsertionPoints<'_>,
    options: &StencilOptions,
) -> InferredComputation {
    InferredComputation {
        statement: computation.statement,
        is_assignment: computation.is_assignment,
        is_root: computation.is_root,
        sources: Vec::new(),
        alternatives: Vec::new(),
        is_weakened: false,
        reads_lone_neighbour: computation.reads_one_element
            && (computation.reads_neighbour || !computation.uncertain_arrays.is_empty()),
        hidden_neighbours: hidden_neighbours(computation),
        stated: StatedArrays::new(),
        implied_arrays: computation
            .implied_arrays
            .iter()
            .map(|&index| parts_of(&computation.arrays[index]).1.to_ascii_lowercase())
            .collect(),
        parts: computation.parts.clone(),
        scheme_parts: Vec::new(),
        insertion_statement: points.insertion_statement(computation.statement).unwrap_or(computation.statement),
        span: tree.statements[computation.statement].span,
        unit: tree.unit_path(computation.unit),
        kind: computation.left.kind,
        reads_neighbour: computation.reads_neighbour,
        omitted: Vec::new(),
        is_pointwise: computation.is_pointwise,
        specifications: Vec::new(),
        unspecified: Vec::new(),
        boundary_subscripts: Vec::new(),
        reads: if options.lists_reads { listed_reads(computation) } else { Vec::new() },
    }
}

fn infer_computation<'c>(
    tree: &Tree,
    computation: &'c Computation,
    points: &InsertionPoints<'_>,
    weighed_later: &WeighedParts,
    InferenceRequest { demand, has_builds, options, cache, detailed, holds, .. }: InferenceRequest<'_>,
) -> InferredComputation {
    let mut inferred = unannotated(tree, computation, points, options);
    let language = Language::from(options);
    let detailed = detailed.binary_search_by_key(&computation.id(), Computation::id).ok().map(|found| &detailed[found]);
    let mut lines = Vec::new();
    let arrays = computation.arrays.iter().enumerate().filter(|(index, _)| !computation.implied_arrays.contains(index));
    let with_source = |(index, array): (usize, &'c Description)| {
        (index, array.as_ref().map(|access| (access, ArraySource::new(tree, computation, index, access))))
    };
    let arrays = Vec::from_iter(arrays.map(with_source));
    let is_stencil = arrays.iter().flat_map(|(_, array)| array).any(|(_, source)| source.shows_neighbour);
    for (index, array) in arrays {
        let (access, source) = match array {
            Ok(described) => described,
            Err(undescribed) => {
                let (variable, reason, span) = (undescribed.spelling.to_string(), undescribed.reason, undescribed.span);
                inferred.unspecified.push(UnspecifiedArray { variable, reason, span });
                continue;
            }
        };
        if access.kind == ComputationKind::Stencil {
            inferred.kind = access.kind;
        }

        let need = demand.need(computation, access, &source, is_stencil, weighed_later);
        let (shows_neighbour, is_brought) = (source.shows_neighbour, source.is_brought());
        inferred.sources.push(source);
        if need == Need::Nothing || (need == Need::Sample && !lines.is_empty()) {
            continue;
        }
        let language =
            Language { regions: language.regions || matches!(need, Need::Sample | Need::Regions), ..language };
        let writer = ArrayWriter { computation, detailed, index, access, shows_neighbour, has_builds, language, cache };
        let (specifications, alternatives) = writer.specifications();
        let may_be_written = matches!(need, Need::Regions | Need::Specifications)
            || specifications.iter().any(|specification| specification.operator.is_some());
        let obstacle = points.obstacle(computation, &access.spelling);
        let obstacle = obstacle.or(access.has_unlike_statements.then_some(Reason::SeveralStatementsOnLine));
        let variable = || access.spelling.to_string();
        if let Some(reason) = obstacle {
            inferred.unspecified.push(UnspecifiedArray { variable: variable(), reason, span: inferred.span });
        } else if let Some(span) = access.other_length {
            inferred.unspecified.push(UnspecifiedArray { variable: variable(), reason: Reason::SectionLength, span });
        } else if specifications.is_empty() {
            let open = access.open_subscripts.first().map(|open| (open.reason, open.span));
            let (reason, span) = open.unwrap_or((Reason::AbsoluteOnly, blamed_read(access).unwrap_or(inferred.span)));
            inferred.unspecified.push(UnspecifiedArray { variable: variable(), reason, span });
        } else if may_be_written && !holds(inferred.insertion_statement, &texts(&specifications)) {
            let (reason, span) = (Reason::RejectedByCheck, inferred.span);
            inferred.unspecified.push(UnspecifiedArray { variable: variable(), reason, span });
            lines.extend(writer.fallback(inferred.insertion_statement, holds));
        } else {
            let boundary_subscript =
                access.boundary_subscript.map(|span| BoundarySubscript { variable: variable(), span });
            inferred.boundary_subscripts.extend(boundary_subscript);
            lines.extend(specifications);
            inferred.alternatives.extend(alternatives);
            if has_builds && may_be_written && !is_brought {
                inferred.alternatives.extend(writer.region_without_frame());
            }
        }
    }
    inferred.specifications = merged_lines(lines);
    inferred
}

/// Converts the offsets of a read to a `SubscriptScheme`, the form that region inference takes.
pub fn subscript_scheme(offsets: &Offsets) -> SubscriptScheme {
    Scheme::new(offsets.iter().map(|offset| offset.map_or(Component::Unconstrained, Component::Within)).collect())
}

/// Returns the regions of one array: one exact region, one or two bounds, or nothing.
pub fn regions_of(access: &ArrayAccess, language: Language) -> Vec<(Approximation, UnionNormalForm<Interval>)> {
    ReadPattern::new(access, language).regions()
}

/// Returns the inferred specifications of the array at a position in a computation, one per line. An operator keeps the
/// factors of the `stated` one, if it holds with them.
pub(crate) fn specifications_of(
    tree: &Tree,
    computation: &Computation,
    index: usize,
    language: Language,
    stated: Option<&OperatorSum>,
    holds: &TextCheck<'_>,
) -> Vec<String> {
    let Ok(access) = &computation.arrays[index] else { return Vec::new() };
    let access = access.as_inferred();
    if access.has_unlike_statements {
        return Vec::new();
    }
    let ArraySource { shows_neighbour, .. } = ArraySource::new(tree, computation, index, access);
    let cache = &DraftCache::default();
    let writer =
        ArrayWriter { computation, detailed: None, index, access, shows_neighbour, has_builds: false, language, cache };
    let (mut lines, _) = writer.specifications();
    for line in &mut lines {
        if let (Some(inferred), Some(stated)) = (&line.operator, stated)
            && let Some(sum) = with_factors_of(computation, index, inferred, stated)
        {
            *line = with_operator(line, line.kind, sum);
        }
    }
    if !holds(computation.statement, &texts(&lines)) {
        lines = writer.fallback(computation.statement, holds);
    }
    texts(&lines)
}

/// Returns the span of the read to report when an array gets no specification: the first read with only absolute
/// indices, or else the first read.
fn blamed_read(access: &ArrayAccess) -> Option<Span> {
    let is_absolute = |read: &&RelativeRead| read.offsets.iter().all(Option::is_none);
    access.reads.iter().find(is_absolute).or(access.reads.first()).map(|read| read.span)
}

/// Returns the reads of a computation, array by array.
fn listed_reads(computation: &Computation) -> Vec<ListedRead> {
    let mut reads = Vec::new();
    for access in computation.arrays.iter().flatten() {
        for read in &access.reads {
            let indices = index_records(&read.offsets, &access.constant_names);
            reads.push(ListedRead { variable: access.spelling.to_string(), span: read.span, indices });
        }
    }
    reads
}
