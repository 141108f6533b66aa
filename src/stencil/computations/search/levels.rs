//! Records why the depth-first search for reads skipped some definitions below a node.

use std::rc::Rc;

use fixedbitset::FixedBitSet;

/// A set of depths (levels) on the current path of the depth-first search, where the root assignment is at level 0.
/// `None` is the empty set. The set is reference-counted, so that a statement can share it with its ancestors.
pub(super) type PathLevels = Option<Rc<FixedBitSet>>;

/// The reasons why the search below a statement is incomplete. Each reason is an ancestor on the search path,
/// identified by its level.
#[derive(Clone, Default)]
pub(super) struct Pruning {
    /// The path levels of the ancestors whose variable had an earlier value that the search skipped.
    pub(super) earlier_values: PathLevels,
    /// The path levels of the ancestors to which a data-flow cycle leads back.
    pub(super) cycles: PathLevels,
}

impl Pruning {
    /// Returns the depth on the search path of the deepest ancestor that made the search incomplete, or `None` if the
    /// search is complete.
    pub(super) fn deepest_ancestor(&self) -> Option<usize> {
        let deepest = |levels: &PathLevels| levels.as_ref().and_then(|levels| levels.maximum());
        deepest(&self.earlier_values).max(deepest(&self.cycles))
    }

    /// Adds the reasons why the search below another statement is incomplete.
    pub(super) fn join(&mut self, other: &Pruning) {
        join(&mut self.earlier_values, &other.earlier_values);
        join(&mut self.cycles, &other.cycles);
    }
}

pub(super) fn insert(levels: &mut PathLevels, level: usize) {
    Rc::make_mut(levels.get_or_insert_default()).grow_and_insert(level);
}

/// Removes one search-path depth from the set `levels`, and returns whether the set contained it.
pub(super) fn remove(levels: &mut PathLevels, level: usize) -> bool {
    let is_present = levels.as_ref().is_some_and(|levels| levels.contains(level));
    if is_present && let Some(levels) = levels {
        Rc::make_mut(levels).remove(level);
    }
    is_present
}

pub(super) fn join(levels: &mut PathLevels, other_levels: &PathLevels) {
    match (levels, other_levels) {
        (_, None) => {}
        (levels @ None, Some(other_levels)) => *levels = Some(Rc::clone(other_levels)),
        (Some(levels), Some(other_levels)) if other_levels.is_subset(levels) => {}
        (Some(levels), Some(other_levels)) => Rc::make_mut(levels).union_with(other_levels),
    }
}
