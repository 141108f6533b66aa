//! The two sides of a comparison: the old and the new version.

use std::ops::{Index, IndexMut};

/// The old or the new version. It indexes a *pair*, which is an array of the form `[old, new]`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Side {
    Old,
    New,
}

impl Side {
    /// Returns the opposite version.
    #[must_use]
    pub fn other(self) -> Side {
        match self {
            Side::Old => Side::New,
            Side::New => Side::Old,
        }
    }

    /// Returns the adjective that messages use for the version.
    pub fn name(self) -> &'static str {
        match self {
            Side::Old => "old",
            Side::New => "new",
        }
    }

    /// Returns the two items of a pair, each with its side.
    pub fn enumerate<T>(pair: impl IntoIterator<Item = T>) -> impl Iterator<Item = (Side, T)> {
        [Side::Old, Side::New].into_iter().zip(pair)
    }
}

impl<T> Index<Side> for [T; 2] {
    type Output = T;

    fn index(&self, side: Side) -> &T {
        &self[side as usize]
    }
}

impl<T> IndexMut<Side> for [T; 2] {
    fn index_mut(&mut self, side: Side) -> &mut T {
        &mut self[side as usize]
    }
}
