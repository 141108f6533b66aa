//! Schemes: Cartesian products that have one set of indices, or no constraint, for each array dimension.

use serde::{Deserialize, Serialize};

use super::extent::Extent;
use super::integers::IntegerSet;
use super::interval::Interval;
use crate::steps;

/// The constraint on one dimension of a Cartesian product (`Scheme`).
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub enum Component<T> {
    /// The dimension is constrained to a set.
    Within(T),
    /// The dimension is unconstrained, so it contains every integer.
    Unconstrained,
}

impl<T: Extent> Component<T> {
    /// Returns the intersection of the two components, or `None` if it is empty.
    pub fn intersection(&self, other: &Self) -> Option<Self> {
        match (self, other) {
            (Component::Unconstrained, _) => Some(other.clone()),
            (_, Component::Unconstrained) => Some(self.clone()),
            (Component::Within(left), Component::Within(right)) => left.intersection(right).map(Component::Within),
        }
    }

    pub fn is_subset(&self, other: &Self) -> bool {
        match (self, other) {
            (_, Component::Unconstrained) => true,
            (Component::Unconstrained, _) => false,
            (Component::Within(left), Component::Within(right)) => left.is_subset(right),
        }
    }

    pub fn contains(&self, value: i64) -> bool {
        self.constraint().is_none_or(|set| set.contains_value(value))
    }
}

impl<T> Component<T> {
    /// Returns the set to which the dimension is constrained, if there is one.
    pub fn constraint(&self) -> Option<&T> {
        if let Component::Within(set) = self { Some(set) } else { None }
    }

    /// Converts the component's set to another representation.
    pub fn map<U>(&self, convert: impl FnOnce(&T) -> U) -> Component<U> {
        match self {
            Component::Unconstrained => Component::Unconstrained,
            Component::Within(set) => Component::Within(convert(set)),
        }
    }

    pub fn is_unconstrained(&self) -> bool {
        matches!(self, Component::Unconstrained)
    }
}

/// A Cartesian product with one component per dimension. Its rank is the number of components.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct Scheme<T> {
    /// The components, in the order of the dimensions.
    pub components: Vec<Component<T>>,
}

/// A product in which each dimension is a finite set of integers or is unconstrained.
pub type IndexScheme = Scheme<IntegerSet>;
/// A product in which each dimension is an interval or is unconstrained. It is the meaning of a product of region
/// constants.
pub type IntervalScheme = Scheme<Interval>;
/// The meaning of one read: a product in which each dimension is one encoded [`DecodedIndex`](super::DecodedIndex) or
/// is unconstrained.
pub type SubscriptScheme = Scheme<i64>;

impl<T: Extent> Scheme<T> {
    pub fn new(components: Vec<Component<T>>) -> Self {
        steps::count();
        Scheme { components }
    }

    /// Returns the scheme that contains every point of the given rank.
    pub fn unconstrained(rank: usize) -> Self {
        Scheme { components: vec![Component::Unconstrained; rank] }
    }

    /// Returns the number of dimensions.
    pub fn rank(&self) -> usize {
        self.components.len()
    }

    /// Returns the sets of the constrained dimensions.
    pub fn constraints(&self) -> impl Iterator<Item = &T> {
        self.components.iter().filter_map(Component::constraint)
    }

    /// Returns whether every dimension of the scheme is unconstrained.
    pub fn is_unconstrained(&self) -> bool {
        self.components.iter().all(Component::is_unconstrained)
    }

    /// Returns the intersection of two schemes of equal rank, or `None` if it is empty.
    pub fn intersection(&self, other: &Self) -> Option<Self> {
        steps::count();
        let pairs = self.components.iter().zip(&other.components);
        pairs.map(|(left, right)| left.intersection(right)).collect::<Option<Vec<_>>>().map(Scheme::new)
    }

    /// Returns whether this scheme overlaps another scheme of equal rank.
    pub fn overlaps(&self, other: &Self) -> bool {
        steps::count();
        self.components.iter().zip(&other.components).all(|(left, right)| left.intersection(right).is_some())
    }

    /// Returns whether this scheme is a subset of another scheme of equal rank.
    pub fn is_subset(&self, other: &Self) -> bool {
        steps::count();
        self.components.iter().zip(&other.components).all(|(left, right)| left.is_subset(right))
    }

    /// Returns whether the scheme contains a vector, which must have the same rank.
    pub fn contains(&self, point: &[i64]) -> bool {
        steps::count();
        self.components.iter().zip(point).all(|(component, value)| component.contains(*value))
    }

    /// Converts the set in every constrained dimension to another representation.
    pub fn map<U: Extent>(&self, mut convert: impl FnMut(&T) -> U) -> Scheme<U> {
        Scheme::new(self.components.iter().map(|component| component.map(&mut convert)).collect())
    }
}

impl IntervalScheme {
    /// Returns the number of constrained dimensions, which equals the number of region constants in the printed
    /// product.
    pub fn constant_count(&self) -> usize {
        self.constraints().count()
    }

    /// Returns the number of elements in the scheme, ignoring unconstrained dimensions.
    pub fn size(&self) -> u128 {
        self.constraints().fold(1, |size, interval| size.saturating_mul(interval.size().into()))
    }
}
