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

/// The subscript scheme of one read. Each dimension has an encoded index (see [`crate::region::DecodedIndex`]), or
/// `None` if it is unconstrained.
pub type Offsets = Vec<Option<i64>>;

/// The spellings of named constants that form whole subscripts, keyed by dimension (from 0) and encoded index.
pub type ConstantNames = BTreeMap<(usize, i64), Box<str>>;

/// One read of an array, relative to the root.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct RelativeRead {
    /// The offsets.
    pub offsets: Offsets,
    /// The reference.
    pub span: Span,
    /// The statement that contains it: the root, or a statement that flows to the root.
    pub statement: StatementId,
}

/// The reads of one array by a root.
#[derive(Clone, Debug)]
pub struct ArrayAccess {
    /// The array.
    pub array: ArrayKey,
    /// Its name as spelt in the first read.
    pub spelling: String,
    /// The kind of the specification it gets.
    pub kind: ComputationKind,
    /// The reads.
    pub reads: Vec<RelativeRead>,
    /// Whether no two of them have the same subscripts.
    pub read_once: bool,
    /// For each dimension, the dimension of the left side (from 1) that it follows by default.
    pub usual: Vec<Option<usize>>,
    /// Whether the index of one dimension is unknown, so that only an upper bound can be inferred.
    pub is_partial: bool,
    /// The names of its fixed indices.
    pub constant_names: ConstantNames,
    /// The subscript whose boundary values are ignored, if there is one.
    pub border: Option<Span>,
    /// The reads before relativisation. It is empty unless some statement was requested.
    pub classified: Vec<ClassifiedRead>,
}

/// An array whose reads cannot be described, with the reason and its location.
#[derive(Clone, Debug)]
pub struct Undescribed {
    /// The array.
    pub array: ArrayKey,
    /// Its name as spelt in the first read.
    pub spelling: String,
    /// The reason why the reads cannot be described.
    pub reason: Reason,
    /// The subscript or reference to blame.
    pub span: Span,
    /// The classified reads, if some statement was requested and the reason is not in the subscripts. Otherwise it is
    /// empty.
    pub classified: Vec<ClassifiedRead>,
    /// The classified reads with the offending subscripts unconstrained. It is empty unless those subscripts are in one
    /// dimension, the others give no bound, and some statement was requested.
    pub partly_classified: Box<[ClassifiedRead]>,
    /// The description with one dimension left unconstrained, if the reason lies only in that dimension.
    pub partial: Option<Box<ArrayAccess>>,
}

impl Undescribed {
    /// Returns the description that is valid as an upper bound.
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
    /// The unit that contains it.
    pub unit: UnitId,
    /// Its left side, which determines the kind.
    pub left: LeftSide,
    /// Whether it is a root, as opposed to an assignment that was only requested.
    pub is_root: bool,
    /// The enclosing induction variables, innermost first, each with the statements of its loop. It is empty unless
    /// some statement was requested.
    pub loops: Vec<(SymbolId, RangeInclusive<StatementId>)>,
    /// The arrays, in the order of their first reads.
    pub arrays: Vec<Result<ArrayAccess, Undescribed>>,
}
