//! Tests of the region algebra: examples with known answers, and algebraic laws.

#[path = "../../../../tests/common/timeout.rs"]
mod timeout;

mod examples;
mod extended;
mod laws;

use super::{
    Component, DecodedIndex, Direction, IntervalKind, IntervalScheme, Scheme, SubscriptScheme, UnionNormalForm,
};

/// Creates a read from one offset per dimension. `None` is an absolute index.
pub(crate) fn read(offsets: &[Option<i64>]) -> SubscriptScheme {
    Scheme::new(offsets.iter().map(|offset| offset.map_or(Component::Unconstrained, Component::Within)).collect())
}

/// Formats a union. Each dimension is P, B, F or C with its depth, and `o` if nonpointed; S with amount and depth; X
/// with a fixed index or `?`; or `*` if unconstrained. The suffix `>p` means along dimension p of the left side, and
/// `>` means free.
pub(crate) fn text(union: &UnionNormalForm<super::Interval>) -> String {
    union.schemes().iter().map(scheme_text).collect::<Vec<_>>().join(" + ")
}

fn scheme_text(scheme: &IntervalScheme) -> String {
    let factor = |component: &Component<super::Interval>| match component {
        Component::Unconstrained => "*".to_owned(),
        Component::Within(interval) => interval_text(interval),
    };
    scheme.components.iter().map(factor).collect::<Vec<_>>().join("")
}

fn interval_text(interval: &super::Interval) -> String {
    let hole = if interval.contains_zero() { "" } else { "o" };
    let set = match interval.kind() {
        IntervalKind::Pointed => "P".to_owned(),
        IntervalKind::Backward => format!("B{}{hole}", interval.depth()),
        IntervalKind::Forward => format!("F{}{hole}", interval.depth()),
        IntervalKind::Centered => format!("C{}{hole}", interval.depth()),
        IntervalKind::Asymmetric => format!("[{}..{}]{hole}", interval.lower(), interval.upper()),
        IntervalKind::Shifted if interval.depth() == 0 => format!("S({})", interval.shift()),
        IntervalKind::Shifted => format!("S({},{})", interval.shift(), interval.depth()),
        IntervalKind::Fixed => match interval.fixed_index() {
            Some(DecodedIndex::Fixed(value)) => format!("X({value})"),
            Some(DecodedIndex::UnknownFixed) => "X?".to_owned(),
            index => format!("{index:?}"),
        },
    };
    match interval.direction() {
        Some(Direction::Along(dimension)) => format!("{set}>{dimension}"),
        Some(Direction::Free) => format!("{set}>"),
        Some(Direction::Usual) | None => set,
    }
}
