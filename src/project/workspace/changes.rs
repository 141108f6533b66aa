//! Maps line numbers between two versions of a file.

use std::hash::Hash;

use camfort_diagnostics::edit::differences;
use similar::{Algorithm, DiffOp};

/// Maps the lines of an old version of a file to the lines of the new version.
#[derive(Debug)]
pub struct LineMap(Vec<DiffOp>);

impl LineMap {
    /// Compares two versions, given as their lines.
    pub fn new<L: Hash + Eq>(old: &[L], new: &[L]) -> Self {
        LineMap(differences(Algorithm::Myers, old, new))
    }

    /// Returns the new index of a line, or `None` if it was deleted. Indices count from 0. An edited line maps to the
    /// line that replaces it.
    pub fn new_index(&self, old_index: usize) -> Option<usize> {
        let operation = self.0.iter().find(|operation| operation.old_range().contains(&old_index))?;
        let offset = old_index - operation.old_range().start;
        let mut replacement = operation.new_range();
        replacement.clone().nth(offset).or_else(|| replacement.next_back())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_move_are_edited_or_are_deleted() {
        let map = LineMap::new(&["a", "b", "c", "d", "e"], &["new", "a", "edited", "c", "e"]);
        let indices: Vec<_> = (0..6).map(|index| map.new_index(index)).collect();
        assert_eq!(indices, [Some(1), Some(2), Some(3), None, Some(4), None]);
    }
}
