//! The description of an array computation.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use super::Reason;
use super::coordinate::{ClassifiedRead, LeftSide};
use crate::analysis::stencil::spec::ComputationKind;
use crate::names::SymbolId;
use crate::source::Span;
use crate::syntax::{StatementId, UnitId};
use crate::values::ArrayKey;

/// The indices of one read, which the paper calls a subscript scheme. Each dimension has an encoded index (see
/// [`crate::region::DecodedIndex`]), or `None` if it is unconstrained.
pub type Offsets = Vec<Option<i64>>;

/// The spellings of named constants that form whole subscripts, keyed by dimension (from 0) and encoded index.
pub type ConstantNames = BTreeMap<(usize, i64), Box<str>>;

/// One read of an array, relative to the element that the computation assigns.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct RelativeRead {
    /// The offsets.
    pub offsets: Offsets,
    /// The span of the array reference.
    pub span: Span,
    /// The statement that contains the read: the root assignment, or a statement whose value flows to the root.
    pub statement: StatementId,
}

/// The reads of one array that flow to one root assignment.
#[derive(Clone, Debug)]
pub struct ArrayAccess {
    /// The array.
    pub array: ArrayKey,
    /// The array's name as spelt in the first read.
    pub spelling: String,
    /// Whether the array's specification is a `stencil` or an `access`.
    pub kind: ComputationKind,
    /// The reads.
    pub reads: Vec<RelativeRead>,
    /// Whether no two reads have the same subscripts.
    pub read_once: bool,
    /// For each array dimension, the dimension of the left side (from 1) whose loop variable is expected there.
    pub usual: Vec<Option<usize>>,
    /// Whether the index of one dimension is unknown, so that only an upper bound can be inferred.
    pub is_partial: bool,
    /// The names of the constants that are used as fixed indices.
    pub constant_names: ConstantNames,
    /// The span of a subscript, such as `min(i+1, n)`, whose special value at the array boundary is ignored.
    pub border: Option<Span>,
    /// The reads before they are made relative to the left side. The list is empty unless the caller asked for specific
    /// statements, as `check` does.
    pub classified: Vec<ClassifiedRead>,
}

/// An array whose reads cannot be described, with the reason and its location.
#[derive(Clone, Debug)]
pub struct Undescribed {
    /// The array.
    pub array: ArrayKey,
    /// The array's name as spelt in the first read.
    pub spelling: String,
    /// The reason why the reads cannot be described.
    pub reason: Reason,
    /// The span of the subscript or reference that prevents a description.
    pub span: Span,
    /// The classified reads. The list is empty unless the caller asked for specific statements and every subscript
    /// could be classified.
    pub classified: Vec<ClassifiedRead>,
    /// The classified reads, with the offending subscripts left unconstrained. The list is filled only if those
    /// subscripts are all in one dimension, the other subscripts yield no upper bound, and the caller asked for
    /// specific statements.
    pub partly_classified: Box<[ClassifiedRead]>,
    /// The description with one dimension left unconstrained, if the reason lies only in that dimension.
    pub partial: Option<Box<ArrayAccess>>,
}

impl Undescribed {
    /// Returns the partial description of the reads, which is valid only as an upper bound (`atMost`).
    pub fn at_most(&self) -> Option<&ArrayAccess> {
        self.partial.as_deref()
    }

    /// Returns the reads with the offending subscripts unconstrained, if these are in one dimension.
    pub fn open_reads(&self) -> &[ClassifiedRead] {
        self.at_most().map_or(&self.partly_classified, |access| &access.classified)
    }
}

/// One computation root with the arrays that flow to it, in the order of their first reads.
#[derive(Clone, Debug)]
pub struct Computation {
    /// The assignment that is the root of the computation.
    pub statement: StatementId,
    /// The program unit that contains the assignment.
    pub unit: UnitId,
    /// The left side of the assignment, which determines whether the computation is a `stencil` or an `access`.
    pub left: LeftSide,
    /// Whether the assignment is a computation root. Other assignments are described only because the caller asked for
    /// them.
    pub is_root: bool,
    /// The enclosing induction variables, innermost first, each with the statements of its loop. The list is empty
    /// unless the caller asked for specific statements, as `check` does.
    pub loops: Vec<(SymbolId, RangeInclusive<StatementId>)>,
    /// The arrays, in the order of their first reads.
    pub arrays: Vec<Result<ArrayAccess, Undescribed>>,
}
