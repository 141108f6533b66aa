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
use camfort_interpreter::trace::{Effect, Influence, Step, Trace};
use camfort_interpreter::value::Fingerprint;
use rustc_hash::{FxHashMap, FxHashSet};

/// The strongest effects of the executions of one statement.
#[derive(Clone, Copy, Default)]
pub(crate) struct StatementEffects<E = Effect> {
    /// The effect of the values that it has assigned.
    pub(crate) stores: E,
    /// The same, for the values that differ from the previous ones.
    pub(crate) changes: E,
    /// The effect of its decisions, allocations and calls.
    pub(crate) others: E,
}

/// The effects of the parts of a run on some of its values.
#[derive(Default)]
pub(crate) struct Effects {
    pub(crate) statements: FxHashMap<Site, StatementEffects>,
    /// The effect of each watched operand in each case.
    pub(super) operands: FxHashMap<(ExpressionId, bool), Effect>,
    /// The positions of the inputs with an exact effect. Only the effects on the outputs have them.
    pub(crate) exact_inputs: Vec<u32>,
}

impl Effects {
    /// Returns the effects on each of up to three sets of results.
    fn on_each(run: &Execution, results: &[&[Trace]]) -> [Effects; 3] {
        let mut statements: FxHashMap<Site, StatementEffects<Influence>> = FxHashMap::default();
        let mut operands: FxHashMap<(ExpressionId, bool), Influence> = FxHashMap::default();
        let mut exact_inputs = Vec::new();
        run.traces.visit_effects(results, |_, step, influence| match *step {
            Step::RealStore(site, _, is_new) | Step::Store(site, is_new) => {
                let StatementEffects { stores, changes, .. } = statements.entry(site).or_default();
                *stores |= influence;
                if is_new {
                    *changes |= influence;
                }
            }
            Step::Statement(site) | Step::Call(site, _) => statements.entry(site).or_default().others |= influence,
            Step::Operand(id, case) => *operands.entry((id, case)).or_default() |= influence,
            Step::Input(index) if influence.on(0) == Effect::Exact => exact_inputs.push(index),
            _ => {}
        });

        let mut all = <[Effects; 3]>::default();
        all[0].exact_inputs = exact_inputs;
        for (set, effects) in all.iter_mut().enumerate() {
            for (&site, &StatementEffects { stores, changes, others }) in &statements {
                let [stores, changes, others] = [stores, changes, others].map(|influence| influence.on(set));
                if stores.max(others) > Effect::None {
                    effects.statements.insert(site, StatementEffects { stores, changes, others });
                }
            }
            let operands = operands.iter().map(|(&operand, influence)| (operand, influence.on(set)));
            effects.operands.extend(operands.filter(|&(_, effect)| effect > Effect::None));
        }
        all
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
        let outputs = Vec::from_iter(outputs.copied());
        let [outputs, digests, comparisons] = if open_statements.is_empty() {
            Effects::on_each(run, &[&outputs])
        } else {
            // Two undefined values agree whatever their operands were.
            let is_defined = |trace| run.traces.step(trace).value() != Some(Fingerprint::UNDEFINED);
            let executions =
                run.traces.executions().filter(|&(trace, site)| open_statements.contains(&site) && is_defined(trace));
            let digests = Vec::from_iter(executions.map(|(trace, _)| trace));
            let shared = run.comparisons.iter().filter(|(test, _)| other_comparisons.contains(&test.exact));
            let comparisons = Vec::from_iter(shared.flat_map(|&(_, operands)| operands));
            Effects::on_each(run, &[&outputs, &digests, &comparisons])
        };
        RunEffects { outputs, digests, comparisons }
    }
}
