//! Type and rank of an expression.

use camfort_syntax::intrinsics::{self, ResultShape, ResultType};

use super::term::{Kind, StateTerm, TermOperator, TermSubscript, Type};

/// Returns the type and the rank of the expression whose top node is `kind`.
pub(super) fn type_and_rank(kind: &Kind) -> (Type, u8) {
    match kind {
        Kind::Integer(_) | Kind::BoundVariable(_) => (Type::Integer(4), 0),
        Kind::Real(real) => (Type::Real(real.kind), 0),
        Kind::Logical(_) | Kind::ForAll(..) => (Type::Logical, 0),
        // A connective of masks is a mask.
        Kind::All(operands) | Kind::Any(operands) => {
            (Type::Logical, operands.iter().map(StateTerm::rank).max().unwrap_or(0))
        }
        Kind::Text(text) => (Type::Character(u32::try_from(text.len()).ok()), 0),
        Kind::Value(variable) => (variable.type_, variable.rank),
        Kind::Input(input) => (input.variable.type_(), input.variable.rank()),
        Kind::Unknown(unknown) => (unknown.type_, unknown.rank),
        Kind::Component(object, member) => (member.type_, object.rank().saturating_add(member.rank)),
        Kind::Element(array, subscripts) => (array.type_(), rank_of_element(array, subscripts)),
        Kind::Substring(text, ..) => (Type::Character(None), text.rank()),
        Kind::Array(elements) => (elements.first().map_or(Type::Other, StateTerm::type_), 1),
        Kind::Arithmetic(operator, left, right) => {
            let rank = left.rank().max(right.rank());
            let type_ = match operator {
                TermOperator::Concatenate => Type::Character(None),
                _ => promoted_type(left.type_(), right.type_()),
            };
            (type_, rank)
        }
        Kind::Negative(operand) => (operand.type_(), operand.rank()),
        Kind::Not(operand) => (Type::Logical, operand.rank()),
        Kind::Compare(_, left, right) | Kind::Equivalent(left, right) => (Type::Logical, left.rank().max(right.rank())),
        Kind::Call(name, arguments) => call_type_and_rank(name, arguments),
    }
}

fn rank_of_element(array: &StateTerm, subscripts: &[TermSubscript]) -> u8 {
    let rank = |subscript: &TermSubscript| match subscript {
        TermSubscript::Index(index) => index.rank(),
        TermSubscript::Section(..) => 1,
    };
    let subscript_rank: u8 = subscripts.iter().map(rank).sum();
    // In `a%b(i)`, the object `a` may be an array too.
    let object_rank = if let Kind::Component(object, _) = array.kind() { object.rank() } else { 0 };
    subscript_rank.saturating_add(object_rank)
}

/// Returns the result type of an arithmetic operation on operands of these two types (clause 10.1.9.3).
fn promoted_type(left: Type, right: Type) -> Type {
    match (left, right) {
        (Type::Integer(left_kind), Type::Integer(right_kind)) => Type::Integer(left_kind.max(right_kind)),
        (Type::Real(left_kind), Type::Real(right_kind)) => Type::Real(left_kind.max(right_kind)),
        (real @ Type::Real(_), Type::Integer(_)) | (Type::Integer(_), real @ Type::Real(_)) => real,
        (left, right) if left == right => left,
        _ => Type::Other,
    }
}

fn call_type_and_rank(name: &str, arguments: &[StateTerm]) -> (Type, u8) {
    let first = arguments.first().map_or(Type::Other, StateTerm::type_);
    let max_rank = arguments.iter().map(StateTerm::rank).max().unwrap_or(0);
    let Some(function) = intrinsics::function(name) else {
        // The inquiry functions of the module IEEE_ARITHMETIC.
        let is_test = matches!(name, "is_nan" | "ieee_is_nan" | "ieee_is_finite");
        return (if is_test { Type::Logical } else { first }, max_rank);
    };
    let type_ = match function.result {
        ResultType::OfArgument => first,
        ResultType::Integer => Type::Integer(4),
        ResultType::Real => Type::Real(4),
        ResultType::Double => Type::Real(8),
        ResultType::Logical => Type::Logical,
        ResultType::Character => Type::Character(None),
        ResultType::Other => Type::Other,
    };
    let has_dim =
        function.position("dim").and_then(|position| arguments.get(position)).is_some_and(|dim| dim.rank() == 0);
    let rank = match function.shape {
        ResultShape::Reduction | ResultShape::Location if has_dim => max_rank.saturating_sub(1),
        ResultShape::Scalar | ResultShape::Reduction | ResultShape::VectorProduct => 0,
        ResultShape::Bounds => u8::from(!has_dim),
        ResultShape::Location | ResultShape::Packed => 1,
        ResultShape::Spread => max_rank.saturating_add(1),
        ResultShape::MatrixProduct => arguments.iter().map(StateTerm::rank).min().unwrap_or(0),
        ResultShape::Reshaped if let Some(Kind::Array(extents)) = arguments.get(1).map(StateTerm::kind) => {
            u8::try_from(extents.len()).unwrap_or(u8::MAX)
        }
        _ => max_rank,
    };
    (type_, rank)
}
