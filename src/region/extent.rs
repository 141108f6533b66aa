//! What the forms of sets of integers have in common.

use super::line::ANY_FIXED;

/// What a component of a scheme can be constrained to: a non-empty set of integers of some form.
pub trait Extent: Clone + Ord {
    /// The common elements, in the same form; `None` if there are none.
    fn intersection(&self, other: &Self) -> Option<Self>;

    /// Whether every element is one of the other.
    fn is_subset(&self, other: &Self) -> bool;

    /// Whether the integer is an element.
    fn holds(&self, value: i64) -> bool;
}

/// The integer of a [`DecodedIndex`](super::DecodedIndex); that of a fixed index of which nothing is known stands for
/// all of them.
impl Extent for i64 {
    fn intersection(&self, other: &Self) -> Option<Self> {
        if self.is_subset(other) { Some(*self) } else { other.is_subset(self).then_some(*other) }
    }

    fn is_subset(&self, other: &Self) -> bool {
        self == other || other.holds(*self)
    }

    fn holds(&self, value: i64) -> bool {
        let (first, any) = ANY_FIXED;
        *self == value || *self == any && (first..=any).contains(&value)
    }
}
