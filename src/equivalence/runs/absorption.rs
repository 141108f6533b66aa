//! Finds other rounding that no output of a run shows.
//!
//! In `h - dt/radius*(a + b + c)`, invented inputs near 1 make the second term tiny, so `h` gets the same bits however
//! `a + b + c` is grouped. With the program's true inputs it does not. So the operations themselves are compared.

use camfort_interpreter::Execution;
use camfort_interpreter::trace::Trace;
use camfort_project::workspace::Side::{self, New, Old};
use rustc_hash::{FxHashMap, FxHashSet};

use super::differences::Difference;

/// Returns a difference if both runs compute a value on which an output depends, and each uses it with bits that the
/// other does not. `roots` are the origins of the outputs. Unrelated inputs must not be equal in these runs.
pub(crate) fn absorbed_rounding<'e>(runs: &[Execution; 2], roots: &[Vec<Trace>; 2]) -> Option<Difference<'e>> {
    let used = [Old, New].map(|side| runs[side].traces.used_reals(&roots[side]));
    let values = used.each_ref().map(|used| FxHashSet::from_iter(used.iter().map(|&(value, _)| value)));
    // One side is not enough. With `t = a + b`, `t - a` equals `b` in exact arithmetic, but has not replaced it.
    let only_in = |side: Side| {
        let other_values = &values[side.other()];
        used[side].iter().filter(move |(value, _)| !other_values.contains(value))
    };

    let old_origins = FxHashMap::from_iter(only_in(Old).map(|&(value, origin)| (value.exact, origin)));
    let (old, new) = only_in(New).rev().find_map(|&(value, origin)| Some((*old_origins.get(&value.exact)?, origin)))?;
    Some(Difference::Absorbed([runs[Old].traces.statement_of(old), runs[New].traces.statement_of(new)]))
}
