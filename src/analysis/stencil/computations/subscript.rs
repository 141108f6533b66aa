//! References to arrays by their subscripts.

use std::borrow::Cow;

use super::Reason;
use crate::source::Span;
use crate::syntax::{Name, Part, StatementId};
use crate::values::{ArrayKey, ExpressionContext, Index};

/// One subscript with its place.
#[derive(Clone, Debug)]
pub struct Subscript {
    /// What it is.
    pub kind: SubscriptKind,
    /// Where it stands.
    pub span: Span,
    /// The name of the constant that is all of it, as spelt, if one is.
    pub constant_name: Option<Box<str>>,
}

impl Subscript {
    /// One that is no named constant.
    pub fn new(kind: SubscriptKind, span: Span) -> Self {
        Subscript { kind, span, constant_name: None }
    }
}

/// The forms of a subscript.
#[derive(Clone, Debug)]
pub enum SubscriptKind {
    /// One index, with the values that it may have.
    Index(Vec<Index>),
    /// Several indices, all of which are read: a section of some few elements that a function such as SUM runs over.
    Window(Vec<Index>),
    /// A section that is aligned with an axis of the left side, or is one.
    Aligned {
        /// Which axis.
        axis: u32,
        /// How far each element lies from the one on the left, or why that can't be said.
        offset: Result<i64, Reason>,
    },
    /// Something of which nothing can be said.
    Other(Reason),
    /// The same of a section in an array-valued assignment, or of what a function reads: it moves in a way that is not
    /// known.
    Unaligned(Reason),
}

/// A reference to an array, or to something that may be one.
#[derive(Clone, Debug)]
pub struct ArrayReference {
    /// The array.
    pub array: ArrayKey,
    /// Its name as spelt here.
    pub spelling: String,
    /// The whole reference.
    pub span: Span,
    /// Tells the reads of one reference to a function apart; 0 for what is read where it is written.
    pub ordinal: u32,
    /// The statement it stands in.
    pub statement: StatementId,
    /// The subscripts of all parts in order.
    pub subscripts: Vec<Subscript>,
    /// Whether it is known to be an array; else it may as well be a function.
    pub declared: bool,
    /// Whether it is handed to a procedure that may read any element of it.
    pub is_handed_over: bool,
    /// Whether it is a factor of a matrix product, whose dimensions are those of the result by their places.
    pub is_factor: bool,
}

/// The names of the parts as the source spells them.
pub(super) fn spelling(context: ExpressionContext<'_>, parts: &[Part]) -> String {
    let mut spelt = String::new();
    for part in parts {
        if !spelt.is_empty() {
            spelt.push('%');
        }
        let written = context.tree.written_name(context.statement, part.name);
        let text = written.or_else(|| spelt.is_empty().then(|| declared_spelling(context, part.name.name)).flatten());
        spelt.push_str(text.as_deref().unwrap_or(context.tree.names.text(part.name.name)));
    }
    spelt
}

/// Returns a name as its declaration in this file spells it. The text that a macro produces has no letter case.
fn declared_spelling<'t>(context: ExpressionContext<'t>, name: Name) -> Option<Cow<'t, str>> {
    let symbol = context.resolved.symbol(context.resolved.symbol_at(context.statement, name)?);
    let written = context.tree.source.texts.bytes(symbol.declared?);
    written.eq_ignore_ascii_case(context.tree.names.text(name).as_bytes()).then(|| String::from_utf8_lossy(written))
}
