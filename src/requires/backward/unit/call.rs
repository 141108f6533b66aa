//! The precondition of a call.

use std::sync::Arc;

use rustc_hash::FxHashMap;

use super::bind::ArgumentAssociation;
use super::callee::Callee;
use super::lower::ExpressionLowering;
use crate::backward::build;
use crate::backward::designator::{Overlap, overlap, root_unless_substring};
use crate::backward::inquiries::substitute_values;
use crate::backward::procedure::ProcedureContract;
use crate::backward::term::{Kind, StateTerm, TermVariable, VariableRoot};

/// The effect of a call on one value.
enum ValueAfterCall<'p> {
    Unchanged,
    /// The new value is this term over the callee's entry values.
    Returned(&'p StateTerm),
    Unknown,
}

impl<'c> ArgumentAssociation<'c> {
    /// Returns the precondition of the call for the postcondition `term`, by substituting the values that the callee
    /// returns.
    pub(super) fn precondition(&self, term: &StateTerm) -> StateTerm {
        let ExpressionLowering { unknowns, changes, .. } = *self.lowering;
        let statement = self.callee.site.statement;
        let mut term = unknowns.forget_allocations(term, statement, &|object| self.precondition(object) != *object);
        if self.may_change_targets() {
            term = unknowns.forget_all(&term, &changes.pointer_targets, statement);
        }
        let mut replace = unknowns.replacer(statement);
        let mut bound: FxHashMap<StateTerm, StateTerm> = FxHashMap::default();
        substitute_values(&term, &mut |node| match self.value_after(node)? {
            ValueAfterCall::Unchanged => None,
            ValueAfterCall::Returned(value) => {
                let value = bound.entry(value.clone()).or_insert_with(|| self.translate(value));
                Some(if matches!(value.kind(), Kind::Unknown(_)) { replace(node) } else { value.clone() })
            }
            ValueAfterCall::Unknown => Some(replace(node)),
        })
    }

    /// Returns the effect of the call on a variable or a part of one, or `None` if `node` is any other expression.
    fn value_after(&self, node: &StateTerm) -> Option<ValueAfterCall<'c>> {
        let ExpressionLowering { variables, changes, .. } = *self.lowering;
        let (root, procedure) = (root_unless_substring(node)?, self.contract);
        let outcome_of = |value: Option<&'c StateTerm>| value.map_or(ValueAfterCall::Unknown, ValueAfterCall::Returned);
        for position in self.dummies_of(&root).filter(|&position| procedure.dummies[position].is_changed) {
            match overlap(self.actual_argument(position)?, node) {
                Overlap::None => {}
                Overlap::Inside(steps) => return Some(outcome_of(returned_value(procedure, position, &steps))),
                Overlap::SameIf(_) | Overlap::Partial => return Some(ValueAfterCall::Unknown),
            }
        }
        if !procedure.changed_variables.is_empty()
            && procedure.changed_variables.contains(&variables.root_in_callee(&root))
        {
            return Some(outcome_of(procedure.returned_values.get(node)));
        }
        let is_reachable =
            || changes.exposed_to_calls.contains(&root) || root.is_shared() && self.callee.may_change(&root);
        let may_change = procedure.may_change_anything && is_reachable();
        Some(if may_change { ValueAfterCall::Unknown } else { ValueAfterCall::Unchanged })
    }
}

impl ExpressionLowering<'_> {
    /// Returns the precondition of a call. Without a contract, every variable that the call may change becomes unknown.
    pub(super) fn before_call(&self, callee: &Callee<'_>, term: &StateTerm) -> StateTerm {
        if let Some(binding) = self.arguments_of(callee) {
            return binding.precondition(term);
        }
        let statement = callee.site.statement;
        let Some(position) = self.variables.flow.position(statement) else { return term.clone() };
        let mut roots = self.variables.changeable_roots(self.changes.changed_at(position));
        let object = callee.site.object().and_then(|object| self.variables.first_symbol(statement, object));
        roots.extend(object.map(|symbol| self.variables.root(symbol)));
        roots.extend_from_slice(&self.changes.exposed_to_calls);
        let term = self.unknowns.forget_all(term, &roots, statement);
        self.unknowns.forget_shared(&term, statement, &|root| callee.may_change(root))
    }
}

/// Returns the value that a procedure returns in a dummy argument, or in the component of it that `steps` selects.
fn returned_value<'p>(procedure: &'p ProcedureContract, position: usize, steps: &[StateTerm]) -> Option<&'p StateTerm> {
    let dummy = &procedure.dummies[position];
    let mut designator = build::value(Arc::new(TermVariable {
        root: VariableRoot::Dummy(position as u32),
        name: dummy.name.as_str().into(),
        type_: dummy.type_,
        rank: 0,
        is_optional: false,
        is_allocatable: false,
        is_constant: false,
    }));
    for step in steps {
        let Kind::Component(_, member) = step.kind() else { return None };
        designator = build::component(designator, member.clone());
    }
    procedure.returned_values.get(&designator)
}
