//! Applies the facts that the configuration states to one unit, and finds the code that contradicts them.
//!
//! A stated fact holds on entry to every unit in which its names are dummy arguments, shared variables or named
//! constants. A plain name that is not declared in the unit stands for one unknown integer in all facts.

use camfort_math::symbolic::{Condition, constant};
use camfort_project::program::data::StatedFact;
use camfort_semantics::flow::canonical_symbol;
use camfort_semantics::identity::EntityPath;
use camfort_semantics::names::{SymbolKind, SymbolType};
use camfort_semantics::values::ArrayKey;
use camfort_syntax::Name;

use super::entry::FactContradiction;
use super::region::LoopRegionId;
use super::state::SymbolicState;
use super::store::VariableOrigin;
use super::unit::SymbolicUnit;

impl<'t> SymbolicUnit<'t> {
    /// Adds each fact that the configuration states to the definitions of the entry values that the fact mentions. A
    /// fact that contradicts those definitions is not added.
    pub(super) fn assume_stated_facts(&mut self) {
        for fact in self.entry_values.applied_facts.program.stated {
            let Some(condition) = self.stated_condition(fact, &SymbolicState::default()) else { continue };
            let query = self.store.with_definitions(condition.clone());
            if self.solver.is_impossible(&[query]) {
                let sources = self.fact_sources(&[condition], &[]);
                self.stated_facts.contradictions.push(FactContradiction { fact, is_assigned: false, sources });
                continue;
            }
            let source = format!("the configuration states '{}' ({})", fact.text, fact.location);
            let (facts, variables) = (&mut self.entry_values.applied_facts, &mut self.store.variables);
            condition
                .for_each_variable(|variable| facts.add_fact(variables, variable, condition.clone(), source.clone()));
            self.stated_facts.assumed.push(fact);
        }
    }

    /// Returns the stated facts that are false on entry or at an exit of the unit. Call this after symbolic execution
    /// of the unit.
    pub fn contradicted_facts(&mut self) -> Vec<FactContradiction<'t>> {
        let mut contradictions = self.stated_facts.contradictions.clone();
        for fact in self.stated_facts.assumed.clone() {
            let is_broken = self.exits.paths.clone().into_iter().any(|(path_condition, state)| {
                let Some(condition) = self.stated_condition(fact, &state) else { return false };
                let fact_query = self.store.with_definitions(Condition::all([path_condition.clone(), condition]));
                let reachability_query = self.store.with_definitions(path_condition);
                self.solver.is_impossible(&[fact_query]) && self.solver.is_possible(&[reachability_query])
            });
            if is_broken {
                contradictions.push(FactContradiction { fact, is_assigned: true, sources: Vec::new() });
            }
        }
        contradictions
    }

    /// Returns a fact as a condition on the values in a state, or `None` if it does not apply to the unit.
    fn stated_condition(&mut self, fact: &'t StatedFact, state: &SymbolicState) -> Option<Condition> {
        let mut term = constant(fact.sum.constant_term());
        for (path, factor) in fact.sum.terms() {
            let value = match self.stated_variable(path) {
                Some(key) if let SymbolKind::Parameter(Some(value)) = self.code.resolved.symbol(key.symbol).kind => {
                    constant(value)
                }
                Some(key) => self.value(state, &key)?,
                None if !path.components.is_empty() => return None,
                None => {
                    let new = || {
                        self.store.variables.fresh_term(path.root.name(), LoopRegionId::new(0), VariableOrigin::Element)
                    };
                    self.stated_facts.undeclared_values.entry(path).or_insert_with(new).clone()
                }
            };
            term = term.checked_add_multiple(&value, factor)?;
        }
        Some(Condition::compare(fact.relation, term))
    }

    /// Returns the integer scalar that a designator in a stated fact refers to, or `None` if it is a local variable.
    fn stated_variable(&self, designator: &EntityPath) -> Option<ArrayKey> {
        let names: Vec<Name> = designator.names().map(|name| self.code.tree.names.get(name)).collect::<Option<_>>()?;
        let (&first, components) = names.split_first()?;
        let last = *self.code.flow.statements.last()?;
        let symbol = canonical_symbol(self.code.resolved, self.code.resolved.symbol_at(last, first)?);
        let variable = self.code.resolved.symbol(symbol);
        let is_visible = matches!(variable.kind, SymbolKind::Parameter(_))
            || matches!(variable.kind, SymbolKind::Variable) && (variable.is_dummy || self.code.is_shared(symbol));
        let component = |type_: SymbolType, &name: &Name| {
            let component = self.code.resolved.component(type_.derived()?, self.code.tree.names.text(name))?;
            if component.shape.is_none() { component.type_ } else { None }
        };
        let type_ = components.iter().try_fold(variable.type_?, component)?;
        (is_visible && variable.shape.is_none() && type_.is_integer())
            .then(|| ArrayKey { symbol, components: components.to_vec() })
    }
}
