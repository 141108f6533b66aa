//! Converts computations to specifications (paper, section 6.3).

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use camfort_math::operator::OperatorSum;
use camfort_math::region::{
    Component, InferredRegions, Interval, RegionLanguage, Scheme, SubscriptScheme, UnionNormalForm, infer_regions,
};
use camfort_project::workspace::OnceMap;
use camfort_source::Span;
use camfort_syntax::Tree;

use super::operator::{ArrayOperator, implied_components, with_factors_of};
use super::place::InsertionPoints;
use super::placement::ArraySource;
use super::{
    Alternatives, BoundarySubscript, Inference, InferredComputation, InferredOperator, InferredSpecification,
    ListedRead, Reason, UnspecifiedArray, operator_of,
};
use crate::StencilOptions;
use crate::computations::{
    ArrayAccess, Computation, ConstantNames, Offsets, RelativeRead, UndescribedArray, specifiable_offsets,
    to_paper_model,
};
use crate::formula::OperatorCache;
use crate::index_record::index_records;
use crate::spec::{Approximation, ComputationKind, Region, Specification, union_to_region, union_to_short_region};

/// The features of the specification language that inferred specifications may use.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Language {
    /// Whether to use only the paper's language, without `along`, `free`, `fixed` and `shifted`.
    pub paper: bool,
    /// Whether to infer `fixed` regions even for a dimension in which every read has a fixed index.
    pub fixed: bool,
    /// Whether to write only regions, and no operators.
    pub regions: bool,
}

/// Infers the specifications of all computations of a file.
pub fn infer(tree: &Tree, computations: &[Computation], options: &StencilOptions, cache: &DraftCache) -> Inference {
    let roots = computations.iter().filter(|computation| computation.is_root || computation.is_part);
    let insertion_points = InsertionPoints::new(tree, computations.iter(), options.paper);
    Inference {
        has_only_regions: options.regions,
        computations: roots.map(|root| infer_computation(tree, root, &insertion_points, options, cache)).collect(),
    }
}

/// The properties of an array's reads that determine its specifications.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct ReadPattern {
    reads: Vec<SubscriptScheme>,
    paper: bool,
    kind: ComputationKind,
    read_once: bool,
    constant_names: ConstantNames,
    /// The result of [`implied_components`], or nothing if every dimension is to be named.
    implied: Vec<Option<Component<Interval>>>,
}

impl ReadPattern {
    fn new(access: &ArrayAccess, language: Language) -> Self {
        let is_retained = |dimension| language.fixed || access.interpretation.dimension(dimension).uses_fixed;
        let reads = if language.paper {
            access.reads.iter().map(|read| subscript_scheme(&to_paper_model(&read.offsets))).collect()
        } else {
            specifiable_offsets(&access.reads, is_retained).iter().map(subscript_scheme).collect()
        };
        let ArrayAccess { kind, read_once, ref constant_names, .. } = *access;
        let constant_names = constant_names.clone();
        ReadPattern { reads, paper: language.paper, kind, read_once, constant_names, implied: Vec::new() }
    }

    /// Returns the pattern of the array at a position in a computation, for regions in their short form.
    fn for_array(computation: &Computation, index: usize, access: &ArrayAccess, language: Language) -> Self {
        let implied =
            if language.paper { Vec::new() } else { implied_components(computation, index, access, language.fixed) };
        ReadPattern { implied, ..ReadPattern::new(access, language) }
    }

    /// Returns the regions for these reads: one exact region, one or two bounds, or nothing.
    fn regions(&self) -> Vec<(Approximation, UnionNormalForm<Interval>)> {
        let language = if self.paper { RegionLanguage::Paper } else { RegionLanguage::Extended };
        match infer_regions(&self.reads, language) {
            InferredRegions::Exact(region) => vec![(Approximation::Exact, region)],
            InferredRegions::Bounds { at_least, at_most } => {
                let lower = at_least.map(|region| (Approximation::AtLeast, region));
                // An upper bound that allows every offset says nothing.
                let says_something = !at_most.schemes().iter().any(Scheme::is_unconstrained);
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

    /// Returns the specification of one region, in the shorter of its two forms.
    fn draft(&self, approximation: Approximation, region: UnionNormalForm<Interval>) -> Option<InferredSpecification> {
        let ReadPattern { kind, read_once, ref constant_names, .. } = *self;
        let name = |dimension: usize, code| constant_names.get(&(dimension - 1, code)).map(ToString::to_string);

        let expressions =
            [Some(union_to_region(&region, &name)?), union_to_short_region(&region, &name, &self.implied)];
        let expression = expressions.into_iter().flatten().min_by_key(|expression| expression.to_string().len())?;
        let specification = Specification { kind, read_once, approximation, region: expression, variables: Vec::new() };
        let variables = Vec::new();
        let constant_names = constant_names.clone();
        Some(InferredSpecification {
            head: specification.head(),
            is_plain_pointed: specification.region == Region::Pointed,
            variables,
            kind,
            read_once,
            approximation,
            region,
            other_regions: BTreeMap::new(),
            constant_names,
            operator: None,
        })
    }
}

/// A cache of the inferred specifications for each pattern of reads, shared by all threads. The same patterns recur
/// throughout a code base.
#[derive(Debug, Default)]
pub struct DraftCache {
    regions: OnceMap<ReadPattern, Arc<[Option<InferredSpecification>]>>,
    operators: OperatorCache,
}

impl DraftCache {
    fn drafts(&self, pattern: ReadPattern) -> Arc<[Option<InferredSpecification>]> {
        self.regions.get_or_init(pattern.clone(), || pattern.drafts().into())
    }
}

/// Returns the specifications of the array at a position in a computation, given the drafts for its reads. An operator
/// replaces an exact region.
fn array_lines(
    computation: &Computation,
    index: usize,
    access: &ArrayAccess,
    drafts: &[Option<InferredSpecification>],
    language: Language,
    operators: Option<&OperatorCache>,
) -> Vec<InferredSpecification> {
    let mut lines: Vec<_> = drafts.iter().flatten().cloned().collect();
    for line in &mut lines {
        line.variables.push(access.spelling.clone());
    }

    // An operator cannot state the fixed index of `a(i+1,1) - a(i,1)`, which `language.fixed` requests.
    if let [line] = &mut lines[..]
        && line.approximation == Approximation::Exact
        && !(language.paper || language.regions || language.fixed && line.has_fixed_index())
        && let Some(name) = operator_of(computation, index, access, operators)
    {
        *line = with_operator(line.clone(), name);
    }
    lines
}

/// Returns the specification that states an operator in place of the region of one array.
pub(super) fn with_operator(region: InferredSpecification, operator: ArrayOperator) -> InferredSpecification {
    let ArrayOperator { kind, sum, plain } = operator;
    InferredSpecification {
        head: format!("{kind} {sum}"),
        is_plain_pointed: false,
        kind,
        operator: Some(InferredOperator {
            sum,
            alternatives: vec![Alternatives { kind, plain, region: region.clone() }],
        }),
        ..region
    }
}

/// Merges the specifications that differ only in their arrays, and sorts the result.
pub(super) fn merged_lines(mut lines: Vec<InferredSpecification>) -> Vec<InferredSpecification> {
    lines.sort_by(|left, right| left.head.cmp(&right.head).then(right.region.rank().cmp(&left.region.rank())));
    lines.dedup_by(|next, first| {
        let is_same = next.head == first.head;
        if is_same {
            move_arrays(next, first);
        }
        is_same
    });

    for line in &mut lines {
        line.variables.sort_by_cached_key(|name| (name.to_ascii_lowercase(), name.clone()));
    }
    lines.sort_by_cached_key(InferredSpecification::sort_key);
    lines
}

/// Moves the arrays of a specification to another one that has the same text.
fn move_arrays(source: &mut InferredSpecification, target: &mut InferredSpecification) {
    if let (Some(operator), Some(source_operator)) = (&mut target.operator, &mut source.operator) {
        operator.alternatives.append(&mut source_operator.alternatives);
    }
    for name in source.variables.drain(..) {
        // `pointed` means another region for `dx(i)` than for `h(i,j)`.
        let region = source.other_regions.get(&name).unwrap_or(&source.region);
        if *region != target.region {
            target.other_regions.insert(name.clone(), region.clone());
        }
        target.variables.push(name);
    }
}

fn infer_computation(
    tree: &Tree,
    computation: &Computation,
    points: &InsertionPoints<'_>,
    options: &StencilOptions,
    cache: &DraftCache,
) -> InferredComputation {
    let mut inferred = InferredComputation {
        statement: computation.statement,
        is_assignment: computation.is_assignment,
        is_root: computation.is_root,
        sources: ArraySource::all(tree, computation),
        parts: computation.parts.clone(),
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
        part_spans: part_spans(tree, computation),
        reads: if options.lists_reads { listed_reads(computation) } else { Vec::new() },
    };

    // Operators decide where a comment stands, so `Inference::selected` replaces them only afterwards.
    let language = Language { paper: options.paper, fixed: options.fixed, regions: false };
    let mut lines = Vec::new();
    let arrays = computation.arrays.iter().enumerate();
    for (index, array) in arrays.filter(|(index, _)| !computation.implied_arrays.contains(index)) {
        let access = match array {
            Ok(access) => access,
            Err(undescribed) => {
                let UndescribedArray { reason, span, .. } = *undescribed;
                inferred.unspecified.push(UnspecifiedArray { variable: undescribed.spelling.clone(), reason, span });
                continue;
            }
        };
        if access.kind == ComputationKind::Stencil {
            inferred.kind = access.kind;
        }

        let drafts = cache.drafts(ReadPattern::for_array(computation, index, access, language));
        let obstacle = points.obstacle(computation, &access.spelling);
        let variable = || access.spelling.clone();
        if let Some(reason) = obstacle {
            inferred.unspecified.push(UnspecifiedArray { variable: variable(), reason, span: inferred.span });
        } else if let Some(span) = access.other_length {
            inferred.unspecified.push(UnspecifiedArray { variable: variable(), reason: Reason::SectionLength, span });
        } else if drafts.is_empty() {
            let open = access.open_subscripts.first().map(|open| (open.reason, open.span));
            let (reason, span) = open.unwrap_or((Reason::AbsoluteOnly, blamed_read(access).unwrap_or(inferred.span)));
            inferred.unspecified.push(UnspecifiedArray { variable: variable(), reason, span });
        } else {
            let boundary_subscript =
                access.boundary_subscript.map(|span| BoundarySubscript { variable: variable(), span });
            inferred.boundary_subscripts.extend(boundary_subscript);
            lines.extend(array_lines(computation, index, access, &drafts, language, Some(&cache.operators)));
        }
    }
    inferred.specifications = merged_lines(lines);
    inferred
}

/// Returns the spans of the other statements that contribute two reads of one array to a computation.
fn part_spans(tree: &Tree, computation: &Computation) -> Vec<Span> {
    let reads = computation.arrays.iter().flatten().flat_map(|access| access.reads.windows(2));
    let pairs =
        reads.filter(|pair| pair[0].statement == pair[1].statement && pair[0].statement != computation.statement);
    let statements: BTreeSet<_> = pairs.map(|pair| pair[0].statement).collect();
    statements.into_iter().map(|statement| tree.statements[statement].span).collect()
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
pub fn specifications_of(
    computation: &Computation,
    index: usize,
    language: Language,
    stated: Option<&OperatorSum>,
) -> Vec<String> {
    let Ok(access) = &computation.arrays[index] else { return Vec::new() };
    let access = access.inferred.as_deref().unwrap_or(access);
    let drafts = ReadPattern::for_array(computation, index, access, language).drafts();
    let mut lines = array_lines(computation, index, access, &drafts, language, None);
    for line in &mut lines {
        if let (Some(inferred), Some(stated)) = (&line.operator, stated)
            && let Some(sum) = with_factors_of(computation, index, &inferred.sum, stated)
        {
            line.head = format!("{} {sum}", line.kind);
        }
    }
    lines.iter().map(InferredSpecification::text).collect()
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
            reads.push(ListedRead { variable: access.spelling.clone(), span: read.span, indices });
        }
    }
    reads
}
