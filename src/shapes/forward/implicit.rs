//! Applies the implicit effects before a statement to the symbolic state.

use std::collections::BTreeSet;

use camfort_semantics::flow::ImplicitEffect;
use camfort_semantics::names::{Storage, SymbolId};
use camfort_semantics::values::ArrayKey;

use super::state::SymbolicState;
use super::step::Execution;
use super::unit::SymbolicUnit;

impl SymbolicUnit<'_> {
    /// Assigns fresh values to the variables that may change just before a statement. `applied_effects` holds the
    /// effects that the state already reflects.
    pub(super) fn havoc_implicit(
        &mut self,
        state: &mut SymbolicState,
        execution: &Execution<'_>,
        applied_effects: &mut BTreeSet<ImplicitEffect>,
    ) {
        let code = self.code;
        let effects = code.flow.effects.implicit_in(execution.position..=execution.position);
        for effect in effects.filter(|&effect| applied_effects.insert(effect)) {
            let may_change = |storage: &Storage| {
                if let Storage::Module(name) = storage { code.callees.may_change_implicitly(name) } else { true }
            };
            let mut symbols: Vec<SymbolId> = match effect.variable() {
                Some(symbol) => vec![symbol],
                None => {
                    let variables = code.shared_variables().iter();
                    let variables = variables.filter(|variable| may_change(&variable.storage));
                    variables.map(|variable| variable.symbol).collect()
                }
            };
            let (counters, renewal) = (self.counters_at(execution), self.history.renewal(execution.enclosing_loops));
            symbols.retain(|&symbol| !self.is_constant(symbol, &counters));
            let old_state = state.clone();
            for symbol in symbols {
                let key = ArrayKey::new(symbol, &[]);
                for name in code.associated_with(&key).iter().chain([&key]) {
                    self.history.renew_value(state, name, renewal);
                }
                if !matches!(effect, ImplicitEffect::Value(_)) {
                    self.history.renew_shapes(&old_state, state, symbol, renewal);
                }
            }
        }
    }
}
