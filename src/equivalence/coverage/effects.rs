//! Follows the data flow of one run, to find the statements and operands that have had an effect.
//!
//! A mistake in a changed statement shows in one of three places:
//!
//! - in an output that was compared, or in the choice to skip a branch that has changed an output in another run;
//! - in the statement's own digest, if the statement was edited in place and its digest has agreed with the other
//!   version's in every run. Both versions then did the same there, whatever the later use of the value;
//! - in a comparison of reals that both versions make, unless they have also made different ones in some run. A value
//!   that only meets a threshold rarely shows in an output.

use camfort_interpreter::Execution;
use camfort_interpreter::probe::ExpressionId;
use camfort_interpreter::program::Site;
use camfort_interpreter::trace::{Effect, Step, Trace};
use camfort_interpreter::value::Fingerprint;
use rustc_hash::{FxHashMap, FxHashSet};

/// The strongest effects of the executions of one statement.
#[derive(Clone, Copy, Default)]
pub(crate) struct StatementEffects {
    /// The effect of the values that it has assigned.
    pub(crate) stores: Effect,
    /// The same, for the values that differ from the previous ones.
    pub(crate) changes: Effect,
    /// The effect of its decisions, allocations and calls.
    pub(crate) others: Effect,
}

/// The effects of the parts of a run on some of its values.
#[derive(Default)]
pub(crate) struct Effects {
    pub(crate) statements: FxHashMap<Site, StatementEffects>,
    /// The effect of each watched operand in each case.
    pub(super) operands: FxHashMap<(ExpressionId, bool), Effect>,
    /// The positions of the inputs with an exact effect.
    pub(crate) exact_inputs: Vec<u32>,
}

impl Effects {
    fn new(run: &Execution, results: impl IntoIterator<Item = Trace>) -> Self {
        let raise = |known: &mut Effect, effect: Effect| *known = effect.max(*known);
        let mut effects = Effects::default();
        for (trace, effect) in run.traces.effects(&Vec::from_iter(results)) {
            match *run.traces.step(trace) {
                Step::RealStore(site, _, is_new) | Step::Store(site, is_new) => {
                    let statement = effects.statements.entry(site).or_default();
                    raise(&mut statement.stores, effect);
                    raise(&mut statement.changes, if is_new { effect } else { Effect::None });
                }
                Step::Statement(site) | Step::Call(site, _) => {
                    raise(&mut effects.statements.entry(site).or_default().others, effect)
                }
                Step::Operand(id, case) => raise(effects.operands.entry((id, case)).or_default(), effect),
                Step::Input(index) if effect == Effect::Exact => effects.exact_inputs.push(index),
                _ => {}
            }
        }
        effects
    }

    /// Returns whether a statement has had an effect that is not hidden.
    pub(crate) fn has_statement(&self, site: Site) -> bool {
        self.statements.get(&site).is_some_and(|effects| effects.stores.max(effects.others) > Effect::Hidden)
    }
}

/// The effects in one run on each of the three places in which a mistake may show.
pub(crate) struct RunEffects {
    pub(crate) outputs: Effects,
    pub(super) digests: Effects,
    pub(super) comparisons: Effects,
}

impl RunEffects {
    /// `outputs` are the origins of the compared outputs, and `other_comparisons` the hashes of the comparisons in the
    /// other version's run. The `effective_statements` have had an effect, and the `open_statements` still need
    /// evidence.
    pub(crate) fn new(
        run: &Execution,
        outputs: &[Trace],
        other_comparisons: &FxHashSet<u64>,
        [effective_statements, open_statements]: [&FxHashSet<Site>; 2],
    ) -> Self {
        let decisions = run.decisions.iter();
        let skips = decisions.filter(|(site, decision)| !decision.outcomes[1] && effective_statements.contains(site));
        let outputs = outputs.iter().chain(&run.surplus).chain(skips.map(|(_, decision)| &decision.trace));
        let outputs = Effects::new(run, outputs.copied());
        if open_statements.is_empty() {
            return RunEffects { outputs, digests: Effects::default(), comparisons: Effects::default() };
        }
        // Two undefined values agree whatever their operands were.
        let is_defined = |trace| run.traces.step(trace).value() != Some(Fingerprint::UNDEFINED);
        let executions =
            run.traces.executions().filter(|&(trace, site)| open_statements.contains(&site) && is_defined(trace));
        let shared_comparisons = run.comparisons.iter().filter(|(test, _)| other_comparisons.contains(&test.exact));
        RunEffects {
            outputs,
            digests: Effects::new(run, executions.map(|(trace, _)| trace)),
            comparisons: Effects::new(run, shared_comparisons.flat_map(|&(_, operands)| operands)),
        }
    }
}
