//! The description of an array computation.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use camfort_math::region::DecodedIndex;
use camfort_semantics::names::SymbolId;
use camfort_semantics::values::ArrayKey;
use camfort_source::Span;
use camfort_syntax::{StatementId, UnitId};

use super::coordinate::{ClassifiedRead, LeftSide};
use super::{Interpretations, Reason, RelativeReads};
use crate::spec::ComputationKind;

/// The indices of one read, which the paper calls a subscript scheme. Each dimension has an encoded index (see
/// [`camfort_math::region::DecodedIndex`]), or `None` if it is unconstrained.
pub type Offsets = Vec<Option<i64>>;

/// The spellings of named constants that form whole subscripts, keyed by dimension (from 0) and encoded index.
pub type ConstantNames = BTreeMap<(usize, i64), Box<str>>;

/// One read of an array, relative to the element that the computation assigns.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct RelativeRead {
    /// The index in each dimension, relative to the assigned element.
    pub offsets: Offsets,
    pub span: Span,
    /// The statement that contains the read: the root assignment, or a statement whose value flows to the root.
    pub statement: StatementId,
}

/// The reads of one array whose values flow into one assignment, the root of the computation.
#[derive(Clone, Debug)]
pub struct ArrayAccess {
    pub array: ArrayKey,
    /// The array's name as spelt in the first read.
    pub spelling: String,
    /// Whether the array's specification is a `stencil` or an `access`.
    pub kind: ComputationKind,
    /// The reads of the array, relative to the assigned element.
    pub reads: Vec<RelativeRead>,
    /// Whether no two reads have the same subscripts.
    pub read_once: bool,
    /// For each array dimension, the dimension of the assignment's left side (from 1) whose loop variable it uses by
    /// default.
    pub default_dimensions: Vec<Option<usize>>,
    /// Whether the index of one dimension is unknown, so that only an upper bound can be inferred.
    pub is_partial: bool,
    /// The names of the constants that are used as fixed indices.
    pub constant_names: ConstantNames,
    /// The span of a subscript, such as `min(i+1, n)`, whose special value at the array boundary is ignored.
    pub boundary_subscript: Option<Span>,
    /// The reads before they are made relative to the left side. The list is filled only if the caller requested
    /// specific statements, as `check` does.
    pub classified: Vec<ClassifiedRead>,
    /// The description that `infer` uses, if the array's specification has chosen other origins.
    pub inferred: Option<Box<ArrayAccess>>,
}

impl ArrayAccess {
    pub(super) fn new(
        array: ArrayKey,
        spelling: String,
        relation: RelativeReads,
        classified_reads: Vec<ClassifiedRead>,
    ) -> Self {
        let RelativeReads { kind, reads, read_once, default_dimensions, constant_names } = relation;
        let boundary_subscript = classified_reads.iter().find_map(|read| read.boundary_subscript);
        ArrayAccess {
            array,
            spelling,
            kind,
            reads,
            read_once,
            default_dimensions,
            is_partial: false,
            constant_names,
            boundary_subscript,
            classified: classified_reads,
            inferred: None,
        }
    }

    /// Returns whether some read has an offset other than 0.
    pub fn reads_neighbour(&self) -> bool {
        self.distances().next().is_some()
    }

    /// Returns the magnitudes of the offsets other than 0.
    pub(super) fn distances(&self) -> impl Iterator<Item = u64> {
        self.reads.iter().flat_map(|read| &read.offsets).flatten().filter_map(|&code| {
            let DecodedIndex::Offset(_, offset) = DecodedIndex::decode(code) else { return None };
            (offset != 0).then_some(offset.unsigned_abs())
        })
    }
}

/// An array whose reads no stencil specification can describe, with the reason and the location of the cause.
#[derive(Clone, Debug)]
pub struct UndescribedArray {
    pub array: ArrayKey,
    /// The array's name as spelt in the first read.
    pub spelling: String,
    pub reason: Reason,
    /// The span of the subscript or reference that prevents a description.
    pub span: Span,
    /// The reads with each subscript classified as an offset or a fixed index. The list is filled only if every
    /// subscript could be classified and the caller requested specific statements, as `check` does.
    pub classified: Vec<ClassifiedRead>,
    /// The reads, with each subscript that cannot be classified left unconstrained. The list is filled only if three
    /// conditions hold: those subscripts are all in one dimension, the other subscripts yield no upper bound, and the
    /// caller requested specific statements.
    pub partly_classified: Box<[ClassifiedRead]>,
    /// A description of the reads with one dimension left unconstrained. It is present if only that dimension prevents
    /// a full description.
    pub partial: Option<Box<ArrayAccess>>,
}

impl UndescribedArray {
    pub(super) fn new(array: ArrayKey, spelling: String, reason: Reason, span: Span) -> Self {
        let (classified, partly_classified) = (Vec::new(), Box::default());
        UndescribedArray { array, spelling, reason, span, classified, partly_classified, partial: None }
    }

    /// Returns the partial description of the reads, which is valid only as an upper bound (`atMost`).
    pub fn upper_bound(&self) -> Option<&ArrayAccess> {
        self.partial.as_deref()
    }

    /// Returns the reads with the subscripts that cannot be classified left unconstrained. Those subscripts must all be
    /// in one dimension, or else the list is empty.
    pub fn partial_reads(&self) -> &[ClassifiedRead] {
        self.upper_bound().map_or(&self.partly_classified, |access| &access.classified)
    }
}

/// An array computation: an assignment (the *root*), with the arrays whose elements flow into its value.
#[derive(Clone, Debug)]
pub struct Computation {
    /// The assignment that is the root of the computation.
    pub statement: StatementId,
    /// The program unit that contains the assignment.
    pub unit: UnitId,
    /// The left side of the assignment, which determines whether the computation is a `stencil` or an `access`.
    pub left: LeftSide,
    /// Whether the assignment is a computation root, that is, it depends on an array read that varies with a loop or
    /// section, or on a neighbour of another origin. Any other assignment is described only at the caller's request.
    pub is_root: bool,
    /// Whether the assignment is a root only because of an origin that is not a DO variable.
    pub is_origin_root: bool,
    /// The enclosing induction variables, innermost first, each with the statements of its loop. The list is empty
    /// unless the caller asked for specific statements, as `check` does.
    pub loops: Vec<(SymbolId, RangeInclusive<StatementId>)>,
    /// The arrays, in the order of their first reads.
    pub arrays: Vec<Result<ArrayAccess, UndescribedArray>>,
    /// The positions in `arrays` of the arrays that only supply origins, as `list` does in `i = list(p)`.
    pub index_lists: Vec<usize>,
    /// The possible interpretations of the arrays that have a subscript without a DO variable, by their positions in
    /// `arrays`. The map is empty unless the caller asked for specific statements.
    pub interpretations: BTreeMap<usize, Interpretations>,
}
