//! Array references with the values of their subscripts.

use std::borrow::Cow;

use camfort_semantics::expression::NamePath;
use camfort_semantics::names::ExpressionContext;
use camfort_semantics::values::ArrayKey;
use camfort_source::Span;
use camfort_syntax::{Name, Part, StatementId};

use super::Reason;
use crate::indices::Index;

/// One subscript with its span.
#[derive(Clone, Debug)]
pub struct Subscript {
    pub kind: SubscriptKind,
    pub span: Span,
    /// The spelling of the subscript, if it is a named constant.
    pub constant_name: Option<Box<str>>,
    /// The name and the number, if the subscript is written as their sum: `m` and -1 for `m-1`.
    pub name_with_offset: Option<(Name, i64)>,
    /// The [named part](crate::indices::Derivation::named_part) of its only value, or of the first index of a section.
    pub named_part: i32,
    /// If there is such a part, the text by which `fixed` can state a subscript that is a sum of names: `m-pad+1`.
    pub sum_of_names: Option<Box<str>>,
    /// If the subscript has several values, its one [exact](crate::indices::Evaluator::exact) value.
    pub exact: Option<Box<Index>>,
    /// Whether the subscript is a section whose length differs from that of the left side, or seems to.
    pub has_other_length: bool,
    /// Whether the subscript is a section, and it or the one on the left side has literal bounds.
    pub has_literal_bounds: bool,
    /// The indices of a section. They are recorded only for a comparison of two versions, or if its offset is unknown.
    pub section: Option<Box<SectionRange>>,
}

impl Subscript {
    /// Returns the index, if it is a known integer.
    pub(super) fn as_constant(&self) -> Option<i64> {
        if let [index] = self.values() { index.form.as_constant() } else { None }
    }

    /// Creates a subscript that is not a named constant.
    pub fn new(kind: SubscriptKind, span: Span) -> Self {
        Subscript {
            kind,
            span,
            constant_name: None,
            name_with_offset: None,
            named_part: 0,
            sum_of_names: None,
            exact: None,
            has_other_length: false,
            has_literal_bounds: false,
            section: None,
        }
    }

    /// Returns whether two subscripts are known to select the same element.
    pub(super) fn is_same_as(&self, other: &Subscript) -> bool {
        match (&self.kind, &other.kind) {
            (SubscriptKind::Aligned { offset: Ok(offset), .. }, SubscriptKind::Aligned { offset: Ok(other), .. }) => {
                offset == other
            }
            _ => {
                !self.values().is_empty()
                    && self.values().iter().map(|value| &value.form).eq(other.values().iter().map(|value| &value.form))
            }
        }
    }

    /// Returns the values of the subscript, unless it is aligned with the left side or cannot be described.
    pub fn values(&self) -> &[Index] {
        if let SubscriptKind::Index(values) | SubscriptKind::Range(values) = &self.kind { values } else { &[] }
    }
}

/// The forms of a subscript.
#[derive(Clone, Debug)]
pub enum SubscriptKind {
    /// One index, with the values that it may have.
    Index(Vec<Index>),
    /// Several indices that are all read: a short section, or the values in a short loop.
    Range(Vec<Index>),
    /// A section on the left side, or a section that corresponds to one.
    Aligned {
        /// The position of the corresponding section among the sections of the left side.
        axis: u32,
        /// The offset from the left side, or the reason why it is unknown.
        offset: Result<i64, Reason>,
        /// If the offset is unknown, the section's first index plus a multiple of the position on the left side.
        value: Option<Box<Index>>,
    },
    /// A subscript that cannot be described.
    Other(Reason),
    /// A subscript whose correspondence to the left side is unknown. It is a section in an array assignment, or part of
    /// a read inside a function.
    Unaligned(Reason),
}

/// The number of a read among all reads of its program unit.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct ReadId(pub(super) u32);

/// A reference to an array, or to something that may be one.
#[derive(Clone, Debug)]
pub struct ArrayReference {
    /// The identity by which the search for reads and a formula refer to the same read. An alias shares it.
    pub id: ReadId,
    pub array: ArrayKey,
    /// The array's name as spelt in this reference.
    pub spelling: NamePath,
    /// The span of the whole reference.
    pub span: Span,
    /// A number that distinguishes the reads made by one function reference, or 0 for a direct read.
    pub ordinal: u32,
    /// The statement that contains the reference.
    pub statement: StatementId,
    /// The subscripts of all parts of the reference, in order: `i`, `j` for `a(i)%b(j)`.
    pub subscripts: Vec<Subscript>,
    /// Whether the name is known to be an array, and so cannot be a function.
    pub is_known_array: bool,
    /// Whether the array is passed to a procedure that may read any of its elements.
    pub is_passed_to_unknown: bool,
    /// Whether the array is a factor of a matrix product, whose dimensions correspond to those of the result by
    /// position.
    pub is_factor: bool,
    /// Whether this repeats another read under the associate name of a section, so that a specification may use either
    /// name.
    pub is_alias: bool,
}

/// Returns the names in a reference as the source spells them, such as `Grid%T`.
pub(super) fn spelling(context: ExpressionContext<'_>, parts: &[Part]) -> NamePath {
    let mut designator = NamePath::default();
    for part in parts {
        let mut text = context.tree.written_name(context.statement, part.name);
        if text.is_none() && designator.is_empty() {
            text = declared_spelling(context, part.name.name);
        }
        designator.push(text.as_deref().unwrap_or(context.tree.names.text(part.name.name)));
    }
    designator
}

/// Returns a name as its declaration in this file spells it. This is needed because the text of a macro expansion does
/// not preserve letter case.
fn declared_spelling<'t>(context: ExpressionContext<'t>, name: Name) -> Option<Cow<'t, str>> {
    let symbol = context.resolved.symbol(context.resolved.symbol_at(context.statement, name)?);
    let source_name = context.tree.source.texts.bytes(symbol.declaration_span?);
    let is_same_name = source_name.eq_ignore_ascii_case(context.tree.names.text(name).as_bytes());
    is_same_name.then(|| String::from_utf8_lossy(source_name))
}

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
    pub(super) fn step(&self) -> Option<i64> {
        self.stride.as_ref().map_or(Some(1), |stride| stride.form.as_constant())
    }

    /// Returns the index of the element with the given number, counted from 1.
    pub(super) fn element(&self, number: &Index) -> Option<Index> {
        let steps = number.plus_scaled(&Index::constant(1), -1)?;
        self.first_index()?.plus_scaled(&steps, self.step()?)
    }
}
