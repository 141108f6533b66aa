//! The identity of the parts of an index that are not linear sums of variables.

use camfort_semantics::expression::ResolvedExpression;
use camfort_semantics::flow::FlowPosition;
use camfort_semantics::names::SymbolId;
use camfort_source::Span;
use camfort_syntax::{StatementId, UnitId};

use super::index::{IndexAtom, IndexSum};

/// The identity of an opaque atom: atoms with equal keys have equal values. Texts are in lower case, without blanks.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum OpaqueKey {
    /// A non-linear expression, with the values of the scalars in it that are replaced, and the latest version of its
    /// other variables.
    Expression(ResolvedExpression, Vec<(SymbolId, ReplacedValues)>, Option<FlowPosition>),
    /// One version of a scalar that changes in the unit.
    Scalar(SymbolId, FlowPosition),
    /// The value of a scalar on entry to a host of the unit.
    OnEntry(SymbolId, Option<UnitId>),
    /// The lower bound of a dimension of an array, with the variable that contains the array.
    LowerBound(SymbolId, ResolvedExpression, usize),
    /// A lower bound that a statement sets, by its text.
    WrittenBound(String, StatementId),
    /// An index that the named function reads, whatever its arguments.
    InFunction(String, IndexSum),
    /// The positions in a section of unknown length, by the section's text.
    Section(String),
    /// The positions in a section whose last index exceeds its first by this sum.
    Range(IndexSum),
    /// The values of the named variable of an implied DO.
    ImpliedDo(String),
    /// The index of the assigned element in the section with this number on the left side.
    LeftSection(usize),
    /// The unknown distance between the variable of an implied DO and the index of the assigned element.
    UnknownShift,
    /// A subscript that cannot be classified, and equals no other.
    Unclassified(Span),
}

/// The values of a variable inside a non-linear expression.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum ReplacedValues {
    /// The possible values, in normal form.
    Listed(Vec<IndexSum>),
    /// The values at a position, which are too large to list.
    At(FlowPosition),
}

/// Returns the number of sums and atoms in some values, including those that are listed inside opaque atoms.
pub(super) fn size(values: &[IndexSum]) -> usize {
    let mut total = values.len();
    for atom in values.iter().flat_map(IndexSum::atoms) {
        total += 1;
        if let IndexAtom::Opaque(key) = atom
            && let OpaqueKey::Expression(_, replacements, _) = &**key
        {
            for (_, values) in replacements {
                total += if let ReplacedValues::Listed(values) = values { size(values) } else { 1 };
            }
        }
    }
    total
}
