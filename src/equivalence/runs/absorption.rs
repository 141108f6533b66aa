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

/// Returns a difference if both runs compute a value on which an output depends, and one gives it bits that the other
/// never has. `roots` are the origins of the outputs. Unrelated inputs must not be equal in these runs.
pub(crate) fn absorbed_rounding<'e>(runs: &[Execution; 2], roots: &[Vec<Trace>; 2]) -> Option<Difference<'e>> {
    let [old_values, new_values] = [Old, New].map(|side| last_values(&runs[side], &roots[side]));
    let pairs = new_values.iter().filter_map(|(exact, &new)| Some((*old_values.get(exact)?, new)));
    let rounded = pairs.filter(|(old, new)| old.value != new.value);

    // With `t = a + b`, `t - a` equals `b` in exact arithmetic, and both versions may compute both.
    let computed = runs.each_ref().map(|run| LazyCell::new(|| FxHashSet::from_iter(run.values())));
    let replaced =
        rounded.filter(|(old, new)| !computed[Old].contains(&new.value) || !computed[New].contains(&old.value));

    let (old, new) = replaced.min_by_key(|(_, new)| new.origin)?;
    Some(Difference::Absorbed([runs[Old].traces.statement_of(old.origin), runs[New].traces.statement_of(new.origin)]))
}

#[derive(Clone, Copy)]
struct ComputedReal {
    value: Fingerprint,
    origin: Trace,
}

/// Returns the reals that a run computes on the way to the `roots`, by their exact values. Of equal ones the last
/// counts, because `real(dble(a)*b)` passes through other bits, but ends with those of `a*b`.
fn last_values(run: &Execution, roots: &[Trace]) -> FxHashMap<u64, ComputedReal> {
    let mut values = FxHashMap::default();
    for (origin, effect) in run.traces.effects(roots.iter().copied()) {
        if let (&Step::Operation(_, value, _) | &Step::RealStore(_, value, _), Effect::Exact) =
            (run.traces.step(origin), effect)
        {
            values.entry(value.exact).or_insert(ComputedReal { value, origin });
        }
    }
    values
}
