//! The parts of the statements that control loops and selections.

use super::declaration::*;
use super::expression::{Expression, Reference};
use super::names::{Identifier, Name};

/// The loop control of a DO statement (R1123).
#[derive(Clone, PartialEq, Debug)]
pub enum DoControl {
    /// No control: `do`.
    Forever,
    /// `variable = lower, upper [, step]`.
    Counted {
        /// The loop variable.
        variable: Reference,
        /// The loop variable's first value.
        lower: Box<Expression>,
        /// The loop variable's limit.
        upper: Box<Expression>,
        /// The step, or `None` for the default of 1.
        step: Option<Box<Expression>>,
    },
    /// `while (condition)`.
    While(Expression),
    /// `concurrent header locality`.
    Concurrent(Box<ConcurrentHeader>),
}

/// The header of a DO CONCURRENT or FORALL (R1125 concurrent-header), with any locality specifications (R1129).
#[derive(Clone, PartialEq, Debug)]
pub struct ConcurrentHeader {
    /// The type of the indices, as in `integer :: i = 1:n`.
    pub type_spec: Option<TypeSpec>,
    /// The indices with their ranges, such as `i = 1:n` (R1126 concurrent-control).
    pub controls: Vec<ConcurrentControl>,
    /// The mask expression, if there is one.
    pub mask: Option<Expression>,
    /// The locality specifications, such as `local(a)` (R1130).
    pub locality: Vec<Locality>,
}

/// R1130 locality-spec: `local(a)`, `default(none)`, `reduce(+: a)`.
#[derive(Clone, PartialEq, Debug)]
pub struct Locality {
    /// The keyword: `local`, `local_init`, `shared`, `default`, `reduce`.
    pub keyword: Identifier,
    /// The operation of REDUCE, as text.
    pub operation: Option<Name>,
    /// The names in the parentheses.
    pub names: Vec<Identifier>,
}

/// R1126 concurrent-control `variable = lower : upper [: step]`.
#[derive(Clone, PartialEq, Debug)]
pub struct ConcurrentControl {
    /// The index name.
    pub variable: Identifier,
    /// The index's first value.
    pub lower: Expression,
    /// The index's limit.
    pub upper: Expression,
    /// The step, if it is written.
    pub step: Option<Expression>,
}

/// A value or range of values in a CASE statement (R1146 case-value-range).
#[derive(Clone, PartialEq, Debug)]
pub enum CaseRange {
    /// One value.
    Value(Expression),
    /// `lower : upper`. Either bound may be absent.
    Range(Option<Expression>, Option<Expression>),
}

/// R1154 type-guard-stmt.
#[derive(Clone, PartialEq, Debug)]
pub enum TypeGuard {
    /// `type is (…)`.
    TypeIs(TypeSpec),
    /// `class is (…)`.
    ClassIs(TypeSpec),
    /// `class default`.
    Default,
}

/// R1150 select-rank-case-stmt.
#[derive(Clone, PartialEq, Debug)]
pub enum RankCase {
    /// `rank (n)`.
    Rank(Expression),
    /// `rank (*)`.
    Star,
    /// `rank default`.
    Default,
}
