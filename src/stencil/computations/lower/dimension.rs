//! The dimensions of an array reference.

use camfort_source::Span;
use camfort_syntax::{Expression, Section};

use crate::computations::subscript::Subscript;
use crate::indices::Index;

/// The indices of an array section.
#[derive(Clone, Default, Debug)]
pub struct SectionRange {
    /// The first index, or `None` if it is unknown. It may be a symbol for the lower bound of the dimension.
    pub lower: Option<Index>,
    /// The limit, if it is written.
    pub upper: Option<Index>,
    /// The stride, if it is not 1.
    pub stride: Option<Index>,
    /// Whether no lower bound is written.
    pub is_lower_omitted: bool,
    /// Whether the lower bound of the dimension is unknown, and so may or may not be 1.
    pub has_unknown_lower_bound: bool,
    /// The lower bound of the dimension, if it is a known constant.
    pub declared_lower: Option<i64>,
    /// Whether both bounds are written as numbers.
    pub has_literal_bounds: bool,
}

impl SectionRange {
    /// Returns the first index. An unknown lower bound of a whole dimension is assumed to be 1.
    pub(super) fn first_index(&self) -> Option<Index> {
        if self.has_unknown_lower_bound { Some(Index::constant(1)) } else { self.lower.clone() }
    }

    /// Returns the stride if it is a constant.
    pub(in crate::computations) fn step(&self) -> Option<i64> {
        self.stride.as_ref().map_or(Some(1), |stride| stride.form.as_constant())
    }

    /// Returns the index of the element with the given number, counted from 1.
    pub(super) fn element(&self, number: &Index) -> Option<Index> {
        let steps = number.plus_scaled(&Index::constant(1), -1)?;
        self.first_index()?.plus_scaled(&steps, self.step()?)
    }
}

/// One dimension of a reference to an array.
#[derive(Clone, Debug)]
pub(super) struct ReferenceDimension<'e> {
    pub kind: DimensionKind<'e>,
    /// The span of the subscript, or of the array's name if the whole array is referenced.
    pub span: Span,
}

/// The kinds of subscripts in a dimension.
#[derive(Clone, Debug)]
#[expect(clippy::large_enum_variant, reason = "a few of these live on the stack while one reference is read")]
pub(super) enum DimensionKind<'e> {
    /// A section, with its syntax if that is in the current statement.
    Section(SectionRange, Option<&'e Section>),
    /// A vector subscript (R923): an array of indices.
    Vector(&'e Expression),
    Index(Subscript),
    /// Anything else, such as a section of a name that may not be an array.
    Unknown,
}

impl ReferenceDimension<'_> {
    /// Returns whether the subscript selects several elements.
    pub(super) fn is_section(&self) -> bool {
        matches!(self.kind, DimensionKind::Section(..) | DimensionKind::Vector(_))
    }
}
