//! Subscripts as coordinates: relative to an axis, absolute, or neither.
//!
//! A [`ClassifiedRead`] no longer depends on the unit's flow. The remaining steps ([`super::relative`]) are pure
//! arithmetic, so they can be repeated for hypothetical reads.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use camfort_math::region::{DecodedIndex, UNKNOWN_FIXED};
use camfort_semantics::names::SymbolId;
use camfort_semantics::values::ArrayKey;
use camfort_source::Span;
use camfort_syntax::StatementId;

use super::Reason;
use super::subscript::{Subscript, SubscriptKind};
use crate::formula::ElementId;
use crate::indices::{Index, IndexAtom, IndexSum};
use crate::spec::{ComputationKind, shifted_name};

/// The loop variable or array section along which a subscript varies.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Axis {
    /// An induction variable.
    Variable(SymbolId),
    /// A section of an array assignment, identified by its position among the sections of the left side.
    Section(u32),
}

/// The loop variable of each subscript of an assigned array element, or `None` for a subscript without one.
pub(super) type Frame = Rc<[Option<Axis>]>;

/// A classified subscript of a read.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Coordinate {
    /// A neighbourhood index such as `i+1`: the axis and the offset.
    Relative(Axis, i64),
    /// An absolute index such as `1` or `n`, which does not vary with the loops.
    Absolute(AbsoluteIndex),
    /// Any other index, with the reason why it is neither. It may still be an offset from another origin.
    Other(IndexSum, Reason),
}

impl Coordinate {
    /// Returns the loop variable or section that the subscript varies with, if it is a neighbourhood index.
    pub fn axis(&self) -> Option<Axis> {
        if let Coordinate::Relative(axis, _) = self { Some(*axis) } else { None }
    }

    /// Returns the reason why the subscript is neither a neighbourhood index nor absolute, if that is so.
    pub fn reason(&self) -> Option<Reason> {
        if let Coordinate::Other(_, reason) = self { Some(*reason) } else { None }
    }

    /// Returns the value of the subscript, unless it is aligned with a section.
    pub(super) fn value(&self) -> Option<IndexSum> {
        match self {
            Coordinate::Relative(Axis::Section(_), _) => None,
            Coordinate::Relative(Axis::Variable(symbol), offset) => {
                Some(IndexSum::atom(IndexAtom::Variable(*symbol)).with_constant(*offset))
            }
            Coordinate::Absolute(AbsoluteIndex { form, .. }) | Coordinate::Other(form, _) => Some(form.clone()),
        }
    }

    /// Returns the constant by which this index exceeds another, if there is one.
    pub fn distance_from(&self, other: &Coordinate) -> Option<i64> {
        if let (Coordinate::Relative(axis, offset), Coordinate::Relative(other_axis, other_offset)) = (self, other) {
            return if axis == other_axis { offset.checked_sub(*other_offset) } else { None };
        }
        self.value()?.distance_from(&other.value()?)
    }
}

/// A subscript that uses no induction variable of the loops around its computation, such as `1` or `n`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct AbsoluteIndex {
    /// The index expression in normal form.
    pub form: IndexSum,
    /// The index encoded as an integer, or `None` if the subscript covers several indices, as a section does.
    pub encoded: Option<i64>,
}

impl AbsoluteIndex {
    pub fn constant(value: i64) -> Self {
        let form = IndexSum::constant(value);
        AbsoluteIndex { encoded: Some(encode_fixed_index(&form, None)), form }
    }
}

/// The way in which the base of a subscript varies.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum BaseKind {
    /// A value that the loops do not assign.
    Fixed,
    /// Such a value that is a dummy argument, and is neither a size nor a loop bound.
    Point,
    /// A value that depends on the iteration, as `2*i` and `list(p)` do.
    Moving,
    /// A section that moves with one on the left side, from another first index.
    Section,
    /// A section whose elements are all read for one result.
    Reduced,
}

/// A subscript that is not a neighbourhood index, as a base plus a constant: `m` and -1 for `m-1`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct BasedIndex {
    pub kind: BaseKind,
    /// The spelling of the base, if it is a named constant, or the first scalar that held the value.
    pub name: Option<Box<str>>,
    /// The subscript as written, if it is another name, or a sum of names, plus a constant.
    pub written: Option<Box<str>>,
    /// Whether the `offset` has the value of a named constant, so that only the written text stays true.
    pub hides_constant: bool,
    /// The subscript as a named constant plus a number, if its name is that constant or was computed from it.
    pub from_constant: Option<Box<str>>,
    /// The value of the whole subscript.
    pub form: IndexSum,
    /// The constant that is added to the base.
    pub offset: i64,
    /// The value of the name in the subscript, if that is a known number: 2 for `k-1` after `k = 2`.
    pub value_of_name: Option<i64>,
}

impl BasedIndex {
    pub fn is_invariant(&self) -> bool {
        matches!(self.kind, BaseKind::Fixed | BaseKind::Point)
    }

    /// Returns the index with the same base and another constant, or `None` on overflow.
    pub fn with_offset(&self, offset: i64) -> Option<Self> {
        let form = self.form.clone().checked_add_constant(offset.checked_sub(self.offset)?)?;
        Some(BasedIndex { written: None, from_constant: None, form, offset, ..self.clone() })
    }

    /// Returns the index as Fortran text, unless its base is an expression.
    pub fn text(&self) -> Option<String> {
        match &self.name {
            Some(name) => Some(shifted_name(name, self.offset)),
            None => self.form.as_constant().map(|value| value.to_string()),
        }
    }

    /// Returns a coordinate with this value.
    pub fn coordinate(&self) -> Coordinate {
        let form = self.form.clone();
        if self.is_invariant() {
            Coordinate::Absolute(AbsoluteIndex { encoded: Some(encode_fixed_index(&form, None)), form })
        } else {
            Coordinate::Other(form, Reason::NonNeighbourIndex)
        }
    }

    /// Returns the value without its constant term.
    pub(super) fn base(&self) -> IndexSum {
        self.form.clone().with_constant(0)
    }
}

/// The left side of a computation's root assignment, and the other origins that all its arrays share.
#[derive(Clone, Debug)]
pub struct LeftSide {
    /// `Stencil` if the left side has an index relative to a loop variable or section, and `Access` otherwise.
    pub kind: ComputationKind,
    /// Each loop variable or section on the left side, with its offset: `i` with 1 for `b(i+1)`.
    pub axes: BTreeMap<Axis, i64>,
    /// The loop variable or section of each subscript, or `None` for a subscript that is not of a form such as `i+1` or
    /// `:`.
    pub subscripts: Vec<Option<Axis>>,
    /// The subscripts that are neither neighbourhood indices nor absolute, as in `b(2*i)`, each with the reason.
    pub other_subscripts: Vec<(Reason, Span)>,
    /// The array that is assigned, or `None` if the left side is a scalar.
    pub array: Option<ArrayKey>,
    /// The reference as written, or `None` if the left side is a scalar.
    pub written: Option<WrittenReference>,
    /// Whether the left side has no subscripts and no known declaration, so that it may be an array or a scalar.
    pub may_be_array: bool,
    /// The reason why no array of the computation can be described, with its location.
    pub problem: Option<(Reason, Span)>,
    /// Each sum, without its constant, to which the reads of some array add different constants in one dimension.
    pub common_parts: BTreeSet<IndexSum>,
    /// The dimensions (from 0) whose subscript is a constant, around which some array is read at several others, as in
    /// `d(1) = f(2) - f(1)`.
    pub numbered_rows: BTreeSet<usize>,
    /// Whether the left side is a scalar, and has the kind and the loop variables of the array that it flows to.
    pub has_frame: bool,
    /// The loop variables of the reads that an assigned array lacks, in alphabetical order. `along` counts them after
    /// the dimensions of the array.
    pub further_axes: Vec<Axis>,
    /// Whether the value comes from one element or section of another array.
    pub is_copied: bool,
    /// Whether the computation is inside a loop.
    pub is_in_loop: bool,
}

impl LeftSide {
    /// Gives a scalar the loop variable of each subscript of an array.
    pub(super) fn take_frame(&mut self, frame: &[Option<Axis>]) {
        self.kind = ComputationKind::Stencil;
        self.axes = frame.iter().flatten().map(|&axis| (axis, 0)).collect();
        self.subscripts = frame.to_vec();
        self.has_frame = true;
    }

    /// Returns the left side as it is written.
    pub(super) fn without_frame(&self) -> Cow<'_, LeftSide> {
        if !self.has_frame {
            return Cow::Borrowed(self);
        }
        let (kind, axes, subscripts) = (ComputationKind::Access, BTreeMap::new(), Vec::new());
        Cow::Owned(LeftSide { kind, axes, subscripts, has_frame: false, ..self.clone() })
    }

    /// Returns the subscripts that are not neighbourhood indices but can be origins, each with its dimension (from 0).
    pub fn bases(&self) -> impl Iterator<Item = (usize, &BasedIndex)> {
        let subscripts = self.written.iter().flat_map(|target| &target.subscripts);
        subscripts.enumerate().filter_map(|(dimension, subscript)| Some((dimension, subscript.based.as_deref()?)))
    }

    /// Returns the dimensions (from 0) whose subscripts move with the loops or are sections.
    pub(super) fn moving_dimensions(&self) -> impl Iterator<Item = usize> {
        let moves = |dimension| {
            self.bases().any(|(base_dimension, index)| base_dimension == dimension && index.kind == BaseKind::Moving)
        };
        (0..self.subscripts.len()).filter(move |&dimension| self.subscripts[dimension].is_some() || moves(dimension))
    }

    /// Returns the loop variable or section of the subscript in a dimension (from 1), or else the further axis.
    pub fn axis(&self, dimension: usize) -> Option<Axis> {
        self.subscripts.iter().copied().chain(self.further_axes.iter().copied().map(Some)).nth(dimension - 1)?
    }

    /// Returns the number by which `along` names one of the further axes.
    pub(super) fn further_dimension(&self, axis: Axis) -> Option<usize> {
        Some(self.subscripts.len() + self.further_axes.iter().position(|further| *further == axis)? + 1)
    }

    /// Returns the offset of `axis` on the left side, such as 1 for `i` in `b(i+1)`. Returns 0 if the left side does
    /// not use `axis`.
    pub fn origin(&self, axis: Axis) -> i64 {
        self.axes.get(&axis).copied().unwrap_or(0)
    }
}

/// An array read with one value for each subscript.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ClassifiedRead {
    /// The classified subscripts, one per dimension.
    pub coordinates: Vec<Coordinate>,
    pub subscripts: Vec<WrittenSubscript>,
    pub span: Span,
    /// A number that distinguishes the reads made by one function reference, or 0 for a direct read.
    pub ordinal: u32,
    /// The statement that contains the read: the root assignment, or a statement whose value flows to the root.
    pub statement: StatementId,
    /// Whether every subscript is written directly, as in `i+1`, and not computed by another statement.
    pub is_direct: bool,
    /// Whether the read was made in an earlier iteration.
    pub is_carried: bool,
    /// Whether the array is a factor of a matrix product.
    pub is_factor: bool,
    /// The span of a subscript, such as `min(i+1, n)`, whose special value at the array boundary is ignored.
    pub boundary_subscript: Option<Span>,
    /// The reference in the computation's formula that makes this read.
    pub element: Option<ElementId>,
}

impl ClassifiedRead {
    /// Returns the subscript in a dimension (from 0) as a base plus a constant, unless it is a neighbourhood index.
    pub fn based_index(&self, dimension: usize) -> Option<&BasedIndex> {
        self.subscripts.get(dimension)?.based.as_deref()
    }

    /// Returns whether some subscript has a [base](Self::based_index).
    pub(crate) fn has_base(&self) -> bool {
        self.subscripts.iter().any(|subscript| subscript.based.is_some())
    }

    /// Returns whether the subscript in a dimension (from 0) may select another element in each iteration, or several.
    pub(super) fn moves_in(&self, dimension: usize) -> bool {
        let is_one_index =
            matches!(self.coordinates[dimension], Coordinate::Absolute(AbsoluteIndex { encoded: Some(_), .. }));
        self.based_index(dimension).map_or(!is_one_index, |index| !index.is_invariant())
    }

    /// Returns the reason and the location of the first subscript that is neither a neighbourhood index nor absolute.
    pub(super) fn first_obstacle(&self) -> Option<(Reason, Span)> {
        let mut subscripts = self.coordinates.iter().zip(&self.subscripts);
        subscripts.find_map(|(coordinate, subscript)| Some((coordinate.reason()?, subscript.span)))
    }
}

/// The source location and subscripts of an array reference.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct WrittenReference {
    pub span: Span,
    pub subscripts: Vec<WrittenSubscript>,
}

/// The source location and syntactic form of one subscript.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct WrittenSubscript {
    pub span: Span,
    /// The constant term of the subscript, such as 1 for `i+1`. It is 0 for a section.
    pub constant: i64,
    /// The spelling of the subscript, if it is a named constant.
    pub constant_name: Option<Box<str>>,
    /// Whether the subscript is written directly, is computed, or selects several indices.
    pub form: WrittenForm,
    /// The subscript as a base plus a constant, if it is not a neighbourhood index and other origins are considered.
    pub based: Option<Box<BasedIndex>>,
    /// Whether the subscript is a section whose length differs from that of the left side, or seems to.
    pub has_other_length: bool,
    /// Whether the subscript is a section, and it or the one on the left side has literal bounds.
    pub has_literal_bounds: bool,
}

/// The written form of a subscript.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum WrittenForm {
    /// An index that is written directly: `i+1`.
    Direct,
    /// An index that is computed by another statement, such as `ip`, or is read from an array, such as `next(i)`.
    Computed,
    /// An index with several possible values, such as `min(i+1, n)`.
    Selected,
    /// Several indices: an array section, a vector subscript, or a dimension of a whole array.
    Several,
}

impl WrittenSubscript {
    pub(super) fn new(subscript: &Subscript) -> Self {
        let values: &[Index] = if let SubscriptKind::Index(values) = &subscript.kind { values } else { &[] };
        let form = match values {
            _ if values.iter().all(|value| value.inside.runs_over) => WrittenForm::Several,
            [value] if !value.derivation.is_computed && !value.inside.indirect => WrittenForm::Direct,
            [_] => WrittenForm::Computed,
            _ => WrittenForm::Selected,
        };
        WrittenSubscript {
            span: subscript.span,
            constant: values.first().map_or(0, |value| value.form.constant_term()),
            constant_name: subscript.constant_name.clone(),
            form,
            based: None,
            has_other_length: subscript.has_other_length,
            has_literal_bounds: subscript.has_literal_bounds,
        }
    }
}

/// Encodes a fixed index as an integer. The encoding uses the index's value if that is known, or else the name of the
/// constant. Any other index is encoded as the unknown fixed index.
pub(super) fn encode_fixed_index(form: &IndexSum, constant_name: Option<&str>) -> i64 {
    let index = match (form.as_constant(), constant_name) {
        (Some(value), _) => DecodedIndex::Fixed(value),
        (None, Some(name)) => DecodedIndex::named(name),
        (None, None) => DecodedIndex::UnknownFixed,
    };
    index.encode().unwrap_or(UNKNOWN_FIXED)
}
