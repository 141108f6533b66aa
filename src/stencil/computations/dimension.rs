//! The dimensions of an array reference.

use camfort_source::Span;
use camfort_syntax::{ArgumentValue, Expression, Section};

use crate::indices::Index;

/// The first index and the stride of an array section.
#[derive(Clone, Debug)]
pub(super) struct SectionStart {
    /// The first index, or `None` if it is unknown. It may be a symbol for the lower bound of the dimension.
    pub lower: Option<Vec<Index>>,
    /// Whether no lower bound is written.
    pub is_lower_omitted: bool,
    /// Whether the lower bound of the dimension is unknown, and so may or may not be 1.
    pub has_unknown_lower_bound: bool,
    /// The stride, if it is not 1.
    pub stride: Option<Vec<Index>>,
}

impl SectionStart {
    /// Creates the start of a section that does not simply begin at the lower bound of its dimension.
    pub(super) fn explicit(lower: Option<Vec<Index>>, stride: Option<Vec<Index>>) -> Self {
        SectionStart { lower, is_lower_omitted: false, has_unknown_lower_bound: false, stride }
    }
}

/// One dimension of a reference to an array.
#[derive(Debug)]
pub(super) struct ReferenceDimension<'e> {
    pub kind: DimensionKind<'e>,
    /// The span of the subscript, or of the array's name if the whole array is referenced.
    pub span: Span,
}

/// The kinds of subscripts in a dimension.
#[derive(Debug)]
pub(super) enum DimensionKind<'e> {
    /// A section, with its syntax. The syntax is `None` for a dimension of a whole array.
    Section(SectionStart, Option<&'e Section>),
    /// A vector subscript (R923): an array of indices.
    Vector(&'e Expression),
    Index(&'e Expression),
    /// Anything else, such as a section of a name that may not be an array.
    Unknown(&'e ArgumentValue),
}

impl ReferenceDimension<'_> {
    /// Returns whether the subscript selects several elements.
    pub(super) fn is_section(&self) -> bool {
        matches!(self.kind, DimensionKind::Section(..) | DimensionKind::Vector(_))
    }
}
