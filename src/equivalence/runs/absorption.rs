//! Finds other rounding that no output of a run shows.
//!
//! In `h - dt/radius*(a + b + c)`, invented inputs near 1 make the second term tiny, so `h` gets the same bits however
//! `a + b + c` is grouped. With the program's true inputs it does not. Nor does a run come close enough to the limit in
//! `a + b + c > 1`. So the operations themselves are compared.

use camfort_interpreter::Execution;
use camfort_interpreter::trace::Trace;
use camfort_interpreter::value::Fingerprint;
use camfort_project::workspace::Side::{self, New, Old};
use rustc_hash::{FxHashMap, FxHashSet};

use super::differences::Difference;

/// Some reals of each run, with their origins.
type Reals = [Vec<(Fingerprint, Trace)>; 2];

/// Returns a difference if both runs compute a value on which an output depends, and each uses it with bits that the
/// other does not. `roots` are the origins of the outputs. Unrelated inputs must not be equal in these runs.
pub(crate) fn absorbed_rounding<'e>(runs: &[Execution; 2], roots: &[Vec<Trace>; 2]) -> Option<Difference<'e>> {
    let used = [Old, New].map(|side| runs[side].traces.used_reals(&roots[side]));
    // Most edits keep the values of one version in their order, which needs no hashing to see.
    if [Old, New].into_iter().any(|side| is_subsequence(&used[side], &used[side.other()])) {
        return None;
    }
    let used = one_sided(used);
    // `a + b > c` and `a > c - b` have no value in common but the difference between their operands.
    let tests = |side: Side| {
        let Execution { traces, comparisons, .. } = &runs[side];
        let origins = FxHashSet::from_iter(used[side].iter().map(|&(_, origin)| origin));
        let own = |operands: [Trace; 2]| operands.into_iter().find(|&trace| origins.contains(&traces.source(trace)));
        Vec::from_iter(comparisons.iter().rev().filter_map(|&(test, operands)| Some((test, own(operands)?))))
    };
    let [old, new] = first_common(&used).or_else(|| first_common(&one_sided([Old, New].map(tests))))?;
    Some(Difference::Absorbed([runs[Old].traces.statement_of(old), runs[New].traces.statement_of(new)]))
}

/// Returns whether all `reals` are among the `others`, in the same order.
fn is_subsequence(reals: &[(Fingerprint, Trace)], others: &[(Fingerprint, Trace)]) -> bool {
    let mut others = others.iter();
    reals.iter().all(|(value, _)| others.any(|(other, _)| other == value))
}

/// Keeps the reals whose bits the other run lacks.
fn one_sided(mut reals: Reals) -> Reals {
    let values = reals.each_ref().map(|reals| FxHashSet::from_iter(reals.iter().map(|&(value, _)| value)));
    for side in [Old, New] {
        reals[side].retain(|(value, _)| !values[side.other()].contains(value));
    }
    reals
}

/// Returns the origins of the oldest exact value that both runs have. The reals are listed the youngest first.
fn first_common([old, new]: &Reals) -> Option<[Trace; 2]> {
    // One side is not enough. With `t = a + b`, `t - a` equals `b` in exact arithmetic, but has not replaced it.
    let old_origins = FxHashMap::from_iter(old.iter().map(|&(value, origin)| (value.exact, origin)));
    new.iter().rev().find_map(|&(value, origin)| Some([*old_origins.get(&value.exact)?, origin]))
}
