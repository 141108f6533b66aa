//! The interface shared by the representations of integer sets.

use super::line::ANY_FIXED;

/// A non-empty set of integers, in any representation, that can constrain one dimension of a `Scheme`.
pub trait Extent: Clone + Ord {
    /// Returns the intersection of the two sets, or `None` if it is empty.
    fn intersection(&self, other: &Self) -> Option<Self>;

    fn is_subset(&self, other: &Self) -> bool;

    fn contains_value(&self, value: i64) -> bool;
}

/// Treats an encoded [`DecodedIndex`](super::DecodedIndex) as a set with one element. The unknown fixed index instead
/// represents all fixed indices.
impl Extent for i64 {
    fn intersection(&self, other: &Self) -> Option<Self> {
        if self.is_subset(other) { Some(*self) } else { other.is_subset(self).then_some(*other) }
    }

    fn is_subset(&self, other: &Self) -> bool {
        self == other || other.contains_value(*self)
    }

    fn contains_value(&self, value: i64) -> bool {
        let (first, any_fixed) = ANY_FIXED;
        *self == value || *self == any_fixed && (first..=any_fixed).contains(&value)
    }
}
