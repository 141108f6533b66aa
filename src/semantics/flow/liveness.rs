//! Liveness: whether a value may be read before it is overwritten.
//!
//! The two searches work on any flow graph, and leave it to the caller to say what each step does.
//! [`first_access`] follows one variable forwards, and looks at no step beyond those that overwrite it.
//! [`live_variables`] solves for all variables at once, as the removal of dead code needs.
//! [`Liveness`](crate::values::accesses::Liveness) applies both to the statements of a unit.

use std::hash::Hash;

use fixedbitset::FixedBitSet;
use oxc_index::{Idx, IndexVec, index_vec};
use rustc_hash::FxHashSet;

/// The first thing that some code does with a variable. Of several accesses in one statement, the greatest counts.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum FirstAccess {
    /// The code does not read the value, and may leave it in place.
    None,
    /// Every path that goes on overwrites the value without reading it.
    Overwrite,
    /// The code may read the value, which is therefore *live* before it.
    Read,
}

/// Returns the first access to a variable on the paths from some steps, given the `access` of each step. The code ends
/// at the steps without successors.
pub fn first_access<S: Copy + Eq + Hash, I: IntoIterator<Item = S>>(
    starts: impl IntoIterator<Item = S>,
    successors: impl Fn(S) -> I,
    mut access: impl FnMut(S) -> FirstAccess,
) -> FirstAccess {
    let mut pending = Vec::from_iter(starts);
    let mut visited = FxHashSet::default();
    let mut reaches_end = false;
    while let Some(step) = pending.pop() {
        if !visited.insert(step) {
            continue;
        }
        match access(step) {
            FirstAccess::Read => return FirstAccess::Read,
            FirstAccess::Overwrite => {}
            FirstAccess::None => {
                let count = pending.len();
                pending.extend(successors(step));
                reaches_end |= pending.len() == count;
            }
        }
    }
    if reaches_end { FirstAccess::None } else { FirstAccess::Overwrite }
}

/// Returns the variables that are live before each of `step_count` steps, as sets of their indices.
///
/// `transfer` turns the set after a step into the set before it, and must be monotone. If it adds the operands of an
/// assignment only when the target is live, then a counter that only `n = n + 1` reads is dead (*strong liveness*).
/// `order` lists the steps to visit. The fewest rounds are needed if each comes after its successors.
pub fn live_variables<S: Idx, I: IntoIterator<Item = S>>(
    step_count: usize,
    order: &[S],
    successors: impl Fn(S) -> I,
    mut transfer: impl FnMut(S, &mut FixedBitSet),
) -> IndexVec<S, FixedBitSet> {
    let mut live = index_vec![FixedBitSet::new(); step_count];
    let mut variables = FixedBitSet::new();
    let mut has_grown = true;
    while std::mem::take(&mut has_grown) {
        for &step in order {
            variables.clear();
            successors(step).into_iter().for_each(|successor| variables.union_with(&live[successor]));
            transfer(step, &mut variables);
            if !variables.is_subset(&live[step]) {
                live[step].union_with(&variables);
                has_grown = true;
            }
        }
    }
    live
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::flow::FlowPosition;

    /// A loop between steps 1 and 2, which step 1 leaves for the last step.
    const SUCCESSORS: [&[usize]; 4] = [&[1], &[2, 3], &[1], &[]];

    fn successors(step: usize) -> impl Iterator<Item = usize> {
        SUCCESSORS[step].iter().copied()
    }

    #[test]
    fn a_value_is_overwritten_only_if_every_path_overwrites_it() {
        use FirstAccess::*;
        let first = |accesses: [FirstAccess; 4]| first_access([0], successors, |step| accesses[step]);
        assert_eq!(first([None, None, Overwrite, Read]), Read);
        assert_eq!(first([None, None, Overwrite, None]), None);
        assert_eq!(first([None, Overwrite, Read, Read]), Overwrite);
    }

    #[test]
    fn a_read_in_a_loop_is_live_in_the_earlier_iterations() {
        // Step 1 reads variable 0, and step 0 overwrites it.
        let order = [3, 2, 1, 0].map(FlowPosition::new);
        let next = |step: FlowPosition| successors(step.index()).map(FlowPosition::new);
        let live = live_variables(4, &order, next, |step, live| match step.index() {
            0 => live.clear(),
            1 => live.grow_and_insert(0),
            _ => {}
        });
        assert_eq!(Vec::from_iter(live.iter().map(|live| live.contains(0))), [false, true, true, false]);
    }
}
