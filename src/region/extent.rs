//! The interface shared by the representations of integer sets.

use super::line::ANY_FIXED;

/// A non-empty set of integers, in some representation, that can constrain a component of a scheme.
pub trait Extent: Clone + Ord {
    /// Returns the common elements, in the same form, or `None` if there are none.
    fn intersection(&self, other: &Self) -> Option<Self>;

    /// Returns whether this set is a subset of `other`.
    fn is_subset(&self, other: &Self) -> bool;

    /// Whether the integer is an element.
    fn holds(&self, value: i64) -> bool;
}

/// Treats an encoded [`DecodedIndex`](super::DecodedIndex) as a set with one element. The unknown fixed index instead
/// represents all fixed indices.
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
