//! Applies and checks the relations between inputs that the user has stated.

use std::cell::LazyCell;

use camfort_semantics::names::SymbolKind;
use camfort_syntax::visit::walk_subexpressions;
use camfort_syntax::*;

use super::source::Source;
use super::{Frame, Machine, Result};
use crate::execution::HaltKind;
use crate::inputs::{Assumption, STATEMENT};
use crate::machine::memory::View;
use crate::program::Entity;
use crate::trace::Trace;
use crate::value::Data;

impl<'p> Machine<'p> {
    /// Gives a new input the value that an assumption such as `nzm == nz - 1` states for it, if there is one.
    pub(super) fn apply_assumed_definition(&mut self, view: &View, source: &Source) -> Result<()> {
        let name = LazyCell::new(|| source.name.to_string());
        for assumption in self.world.assumptions {
            let Some(value) = assumption.definition(&name) else { continue };
            let evaluate =
                |machine: &mut Self| machine.in_assumption(assumption, value, |machine| machine.evaluate(value));
            // Assumptions such as `a == b` and `b == a` would otherwise recurse.
            if self.world.defining.contains(&source.name) {
                continue;
            }
            let Some(value) = self.as_definition(source, evaluate) else { continue };
            if value.elements().iter().all(|element| !matches!(element.data, Data::Undefined(_))) {
                let shape = self.shape(view);
                self.require_conformance(&shape, value.shape())?;
                return self.initialise_all(view, &value);
            }
        }
        Ok(())
    }

    /// Runs `action` with the names in a part of an assumption bound to the variables that the tested procedure can
    /// see.
    fn in_assumption<T>(
        &mut self,
        assumption: &'p Assumption,
        expression: &'p Expression,
        action: impl FnOnce(&mut Self) -> Result<T>,
    ) -> Result<T> {
        self.nested(|machine| {
            let mut frame = Frame::without_unit(&assumption.file);
            let entry = machine.program.signature(machine.world.entry);
            // Frame 1 has the arguments of the tested procedure.
            machine.frame = 1;
            machine.file = entry.file;
            let mut names = Vec::new();
            walk_subexpressions(expression, &mut |operand| {
                if let ExpressionKind::Reference(reference) = &operand.kind {
                    names.extend(assumption.file.entity_at(STATEMENT, reference));
                }
            });

            for name in names {
                let entity = machine.program.entity_named(entry.file, entry.scope(), name.name());

                // A name that cannot be bound makes the evaluation fail, if it is needed.
                let slot = match entity.filter(is_input) {
                    Some(entity) if entity.file.id == entry.file.id => machine.slot_of(entity.id).ok(),
                    Some(entity) => machine.static_slot(entity).ok(),
                    None => None,
                };
                frame.slots.extend(slot.map(|slot| (name.id, slot)));
            }

            machine.enter(frame);
            machine.statement = STATEMENT;
            action(machine)
        })
    }

    /// Ends the run, or records a violation, if the inputs do not satisfy an assumption about them.
    pub(super) fn check_assumptions(&mut self) -> Result<()> {
        for (index, assumption) in self.world.assumptions.iter().enumerate() {
            for conjunct in assumption.conjuncts() {
                let site = self.site();
                let known_violations = self.world.execution.violations.len();
                let holds = self.in_assumption(assumption, conjunct, |machine| machine.assume(conjunct));
                // An assumption is not a statement of the program, so its violations are reported at the procedure.
                for violation in &mut self.world.execution.violations[known_violations..] {
                    violation.site = site;
                }
                if let Ok(Some(trace)) = holds {
                    return Err(self.halt(HaltKind::Excluded(index, trace)));
                }
            }
        }
        Ok(())
    }

    /// Returns the origin of a condition if it is false. A comparison of integers then also gives a constraint.
    fn assume(&mut self, condition: &'p Expression) -> Result<Option<Trace>> {
        let values = self.evaluate(condition)?;
        let Some(failure) = values.elements().iter().find(|value| !matches!(value.data, Data::Logical(true))) else {
            return Ok(None);
        };
        if let ExpressionKind::Binary(chain) = &condition.kind
            && let [(operator, right)] = &chain.rest[..]
            && let (Data::Integer(left, _), Data::Integer(right, _)) =
                (self.evaluate(&chain.first)?.element(0).data, self.evaluate(right)?.element(0).data)
        {
            // Constraints have the form `low <= high`. For integers, `a < b` is `a + 1 <= b`.
            let orders = match operator {
                BinaryOperator::Less => vec![(left.plus(1), right)],
                BinaryOperator::LessEqual => vec![(left, right)],
                BinaryOperator::Greater => vec![(right.plus(1), left)],
                BinaryOperator::GreaterEqual => vec![(right, left)],
                BinaryOperator::Equal => vec![(left, right), (right, left)],
                _ => Vec::new(),
            };
            for (low, high) in orders {
                self.require_order(low, high, || "an assumption does not hold")?;
            }
        }
        Ok(Some(failure.trace))
    }
}

/// Returns whether an assumption may refer to an entity.
fn is_input(entity: &Entity<'_>) -> bool {
    let symbol = entity.symbol();
    symbol.is_dummy || entity.is_global() || matches!(symbol.kind, SymbolKind::Parameter(_))
}
