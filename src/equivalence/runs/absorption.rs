//! Finds other rounding that no output of a run shows.
//!
//! In `h - dt/radius*(a + b + c)`, invented inputs near 1 make the second term tiny, so `h` gets the same bits however
//! `a + b + c` is grouped. With the program's true inputs it does not. So the operations themselves are compared.

use std::cell::LazyCell;

use camfort_interpreter::Execution;
use camfort_interpreter::trace::{Effect, Step, Trace};
use camfort_interpreter::value::Fingerprint;
use camfort_project::workspace::Side::{New, Old};
use rustc_hash::{FxHashMap, FxHashSet};

use super::differences::Difference;
use crate::coverage::Coverage;

/// Returns a difference if the changed statements of both runs compute a value on which an output depends, and the new
/// ones give it bits that the old run never has. `roots` are the origins of the outputs. Unrelated inputs must not be
/// equal in these runs.
pub(crate) fn absorbed_rounding<'e>(
    runs: &[Execution; 2],
    roots: &[Vec<Trace>; 2],
    coverage: &[Coverage; 2],
) -> Option<Difference<'e>> {
    let [old, new] = [Old, New].map(|side| changed_values(&runs[side], &roots[side], &coverage[side]));
    let old_stores = FxHashMap::from_iter(old.iter().map(|&(value, store)| (value.exact, store)));
    let old_values = FxHashSet::from_iter(old.iter().map(|&(value, _)| value));
    // `real(dble(a)*b)` passes through other bits, but ends with those of `a*b`.
    let shared = new.iter().filter(|(value, _)| old_values.contains(value));
    let shared = FxHashSet::from_iter(shared.map(|(value, _)| value.exact));
    // With `t = a + b`, `t - a` equals `b` in exact arithmetic, and both versions may compute both.
    let all_old_values = LazyCell::new(|| FxHashSet::from_iter(runs[Old].values()));

    for &(value, store) in new.iter().rev() {
        if let Some(&old_store) = old_stores.get(&value.exact)
            && !shared.contains(&value.exact)
            && !all_old_values.contains(&value)
        {
            return Some(Difference::Absorbed([old_store, store]));
        }
    }
    None
}

/// Returns the reals that the changed assignments compute on the way to the `roots`, the latest first, each with its
/// assignment.
fn changed_values(run: &Execution, roots: &[Trace], coverage: &Coverage) -> Vec<(Fingerprint, Trace)> {
    let mut values = Vec::new();
    // The operations of a statement come just before its own node.
    let mut store = None;
    for (trace, effect) in run.traces.effects(roots.iter().copied()) {
        let step = run.traces.step(trace);
        if let Some(site) = step.site() {
            store = coverage.goals.contains_key(&site).then_some(trace);
        }
        if let (Step::Operation(_, value, _) | Step::RealStore(_, value, _), Effect::Exact, Some(store)) =
            (step, effect, store)
        {
            values.push((*value, store));
        }
    }
    values
}
