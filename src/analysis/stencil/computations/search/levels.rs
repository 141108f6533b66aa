//! Records why the search below a node is incomplete.

use std::rc::Rc;

use fixedbitset::FixedBitSet;

/// A set of depths (levels) on the current search path, where level 0 is the root. `None` is the empty set. A statement
/// shares the set with its ancestors on the path.
pub(super) type PathLevels = Option<Rc<FixedBitSet>>;

/// The reasons why the search below a statement is incomplete. Each reason is an ancestor on the search path,
/// identified by its level.
#[derive(Clone, Default)]
pub(super) struct LeftOut {
    /// The ancestors for which the search skipped an earlier value of the variable that they define.
    pub(super) history: PathLevels,
    /// The ancestors to which a cycle leads back.
    pub(super) rings: PathLevels,
}

impl LeftOut {
    /// Returns the deepest of these levels.
    pub(super) fn deepest(&self) -> Option<usize> {
        let deepest = |levels: &PathLevels| levels.as_ref().and_then(|levels| levels.maximum());
        deepest(&self.history).max(deepest(&self.rings))
    }

    /// Adds the reasons why the search below another statement is incomplete.
    pub(super) fn join(&mut self, other: &LeftOut) {
        join(&mut self.history, &other.history);
        join(&mut self.rings, &other.rings);
    }
}

pub(super) fn insert(levels: &mut PathLevels, level: usize) {
    let levels = Rc::make_mut(levels.get_or_insert_default());
    levels.grow(level + 1);
    levels.insert(level);
}

/// Removes a level, and returns whether it was present.
pub(super) fn remove(levels: &mut PathLevels, level: usize) -> bool {
    let is_there = levels.as_ref().is_some_and(|levels| levels.contains(level));
    if is_there && let Some(levels) = levels {
        Rc::make_mut(levels).remove(level);
    }
    is_there
}

pub(super) fn join(levels: &mut PathLevels, others: &PathLevels) {
    match (levels, others) {
        (_, None) => {}
        (levels @ None, Some(others)) => *levels = Some(Rc::clone(others)),
        (Some(levels), Some(others)) if others.is_subset(levels) => {}
        (Some(levels), Some(others)) => Rc::make_mut(levels).union_with(others),
    }
}
