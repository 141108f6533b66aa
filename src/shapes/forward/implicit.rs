//! Applies the implicit effects before a statement to the symbolic state.

use std::collections::BTreeSet;

use camfort_project::program::variable_name;
use camfort_semantics::flow::ImplicitEffect;
use camfort_semantics::names::SymbolId;
use camfort_semantics::values::ArrayKey;

use super::state::SymbolicState;
use super::step::Execution;
use super::unit::SymbolicUnit;

impl SymbolicUnit<'_> {
    /// Assigns fresh values to the variables that may change just before a statement. `applied` holds the effects that
    /// the state already reflects.
    pub(super) fn havoc_implicit(
        &mut self,
        state: &mut SymbolicState,
        at: &Execution<'_>,
        applied: &mut BTreeSet<ImplicitEffect>,
    ) {
        let code = self.code;
        for effect in code.flow.effects.implicit_in(at.position..=at.position).filter(|&effect| applied.insert(effect))
        {
            let may_be_changed = |&symbol: &SymbolId| {
                let name = || variable_name(code.tree, code.resolved, symbol);
                code.is_shared(symbol) && name().is_none_or(|name| code.callees.may_change_implicitly(&name))
            };
            let mut changed: Vec<SymbolId> = match effect.variable() {
                Some(symbol) => vec![symbol],
                None => code.mentioned.keys().copied().filter(may_be_changed).collect(),
            };
            changed.retain(|&symbol| !self.is_constant_in(symbol, at));
            for symbol in changed {
                let key = ArrayKey { symbol, components: Vec::new() };
                for name in code.associated_with(&key).iter().chain([&key]) {
                    self.havoc_variable(state, name, at);
                }
                if !matches!(effect, ImplicitEffect::Value(_)) {
                    self.havoc_arrays(&state.clone(), state, symbol, at);
                }
            }
        }
    }
}
