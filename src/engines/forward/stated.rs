//! Applies the facts of the configuration to one unit, and finds the code that contradicts them.
//!
//! A stated fact holds on entry to every unit in which its names are dummy arguments, shared variables or named
//! constants. A plain name that the unit does not have stands for one unknown integer in all facts.

use crate::flow::canonical;
use crate::names::{SymbolKind, SymbolType};
use crate::program::data::{SizeOperand, StatedFact};
use crate::symbolic::{Condition, constant};
use crate::syntax::Name;
use crate::values::ArrayKey;

use super::applied::FactContradiction;
use super::place::PlaceOrigin;
use super::region::LoopRegionId;
use super::state::SymbolicState;
use super::unit::SymbolicUnit;

impl<'t> SymbolicUnit<'t> {
    /// Adds each stated fact to the definitions of its entry values, unless it contradicts them.
    pub(super) fn assume_stated_facts(&mut self) {
        for fact in self.applied.program.stated {
            let Some(condition) = self.stated_condition(fact, &SymbolicState::default()) else { continue };
            let known = self.with_definitions(condition.clone());
            if self.solver.is_impossible(&[known]) {
                let sources = self.fact_sources(&[condition], &[]);
                self.stated.contradictions.push(FactContradiction { fact, is_assigned: false, sources });
                continue;
            }
            let source = format!("the configuration states '{}' ({})", fact.text, fact.place);
            condition.each_place(|place| self.add_fact(place, condition.clone(), source.clone()));
            self.stated.assumed.push(fact);
        }
    }

    /// Returns the stated facts that are false on entry or at an exit of the unit. Call it after the walk.
    pub fn contradicted_facts(&mut self) -> Vec<FactContradiction<'t>> {
        let mut found = self.stated.contradictions.clone();
        for fact in self.stated.assumed.clone() {
            let is_broken = self.exits.clone().into_iter().any(|(reached, state)| {
                let Some(condition) = self.stated_condition(fact, &state) else { return false };
                let holding = self.with_definitions(Condition::all([reached.clone(), condition]));
                let reached = self.with_definitions(reached);
                self.solver.is_impossible(&[holding]) && self.solver.is_possible(&[reached])
            });
            found.extend(is_broken.then_some(FactContradiction { fact, is_assigned: true, sources: Vec::new() }));
        }
        found
    }

    /// Returns a fact as a condition on the values in a state, or `None` if it does not apply to the unit.
    fn stated_condition(&mut self, fact: &'t StatedFact, state: &SymbolicState) -> Option<Condition> {
        let mut term = constant(fact.sum.constant_term());
        for (operand, factor) in fact.sum.terms() {
            let SizeOperand::Local(name, _) = operand else { return None };
            let value = match self.stated_variable(name) {
                Some(key) => match self.resolved.symbol(key.symbol).kind {
                    SymbolKind::Parameter(Some(value)) => constant(value),
                    _ => self.value(state, &key)?,
                },
                None if name.contains('%') => return None,
                None => {
                    let new = || self.places.term(name.as_str(), LoopRegionId::new(0), PlaceOrigin::Element);
                    self.stated.unknown.entry(name).or_insert_with(new).clone()
                }
            };
            term = term.checked_add_multiple(&value, factor)?;
        }
        Some(Condition::compare(fact.relation, term))
    }

    /// Returns the integer scalar that a designator in a fact means, unless it is a local variable.
    fn stated_variable(&self, designator: &str) -> Option<ArrayKey> {
        let names: Vec<Name> = designator.split('%').map(|name| self.tree.names.get(name)).collect::<Option<_>>()?;
        let (&first, components) = names.split_first()?;
        let symbol = canonical(self.resolved, self.resolved.symbol_at(*self.flow.statements.last()?, first)?);
        let variable = self.resolved.symbol(symbol);
        let is_visible = match variable.kind {
            SymbolKind::Parameter(_) => true,
            SymbolKind::Variable => variable.is_dummy || self.is_shared(symbol),
            _ => false,
        };
        let component = |type_: SymbolType, &name: &Name| {
            let component = self.resolved.component(type_.derived()?, self.tree.names.text(name))?;
            component.type_.filter(|_| component.shape.is_none())
        };
        let type_ = components.iter().try_fold(variable.type_?, component)?;
        (is_visible && variable.shape.is_none() && type_.is_integer())
            .then(|| ArrayKey { symbol, components: components.to_vec() })
    }
}
