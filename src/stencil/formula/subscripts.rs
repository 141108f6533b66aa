//! The subscripts by which an operator names one element of an array, as in `diff(dim=1)/dz(k+1)`.

use camfort_semantics::expression::{Form, Operator, ResolvedExpression};

/// A variable plus a constant, or a constant alone.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ShiftedIndex {
    pub variable: Option<ResolvedExpression>,
    pub offset: i64,
}

impl ShiftedIndex {
    /// Recognises a subscript of one of the forms `k`, `k+1`, `2` and `-2`.
    pub(crate) fn of(subscript: &ResolvedExpression) -> Option<Self> {
        let (first, offset) = match (subscript.form().operators(), subscript.parts()) {
            ([Operator::ADD], [first, number]) => (first, number.as_integer()?),
            ([Operator::SUBTRACT], [first, number]) => (first, -number.as_integer()?),
            _ if let Some(offset) = subscript.as_integer() => return Some(ShiftedIndex { variable: None, offset }),
            _ => (subscript, 0),
        };
        let variable = matches!(first.form(), Form::Name(_)).then(|| first.clone());
        (variable.is_some() || *first.form() == Form::Omitted).then_some(ShiftedIndex { variable, offset })
    }

    /// Returns the subscript as an operator writes it.
    pub(crate) fn expression(self) -> ResolvedExpression {
        let Some(variable) = self.variable else { return ResolvedExpression::integer(self.offset) };
        let sign = if self.offset < 0 { Operator::SUBTRACT } else { Operator::ADD };
        variable
            .followed_by((self.offset != 0).then(|| (sign, ResolvedExpression::natural(self.offset.unsigned_abs()))))
    }
}

pub(super) fn is_constant(subscript: &ResolvedExpression) -> bool {
    ShiftedIndex::of(subscript).is_some_and(|index| index.variable.is_none())
}

/// Returns whether a reference has subscripts, and all are numbers.
pub(super) fn is_table_entry(reference: &ResolvedExpression) -> bool {
    reference.subscripts().is_some_and(|list| !list.is_empty() && list.iter().all(is_constant))
}

/// Returns a subscript that no expression denotes at the assignment.
pub(crate) fn unknown_subscript() -> ResolvedExpression {
    ResolvedExpression::leaf(Form::Unknown)
}

/// Returns an element of the same array as a reference, whose subscripts are not known.
pub(crate) fn unknown_element(reference: &ResolvedExpression) -> ResolvedExpression {
    reference.without_subscripts().with_subscripts([unknown_subscript()])
}
