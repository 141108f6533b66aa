//! The arrays that a procedure leaves allocated, and their bounds in its callers.

use camfort_math::symbolic::{Condition, Relation, Term};
use camfort_semantics::values::ArrayKey;
use camfort_syntax::forms::as_reference;
use camfort_syntax::{Reference, StatementKind};

use super::call::CallSubstitution;
use super::state::{Dimensions, explicit_dimension};
use super::step::Transition;
use super::store::EntryVariable;
use super::summary::CalleeAllocation;
use super::unit::SymbolicUnit;

impl SymbolicUnit<'_> {
    /// Returns the caller-visible arrays that have the same bounds at every exit of the unit. The bounds are in terms
    /// of entry values. Call this after symbolic execution of the unit.
    pub(super) fn allocations(&mut self) -> Vec<CalleeAllocation> {
        let exits = self.exits.paths.clone();
        let Some(((_, first), other_exits)) = exits.split_first() else { return Vec::new() };
        let mut allocations = Vec::new();
        for key in &self.code.mentioned.keys {
            let variable = self.code.resolved.symbol(key.symbol);
            let is_in_result = variable.is_result && !key.components.is_empty() && !self.code.is_shared(key.symbol);
            if !self.history.has_known_shape(key)
                || !(is_in_result || variable.is_dummy || self.code.is_shared(key.symbol))
            {
                continue;
            }
            let Some(Some(dimensions)) = self.changed_shape(first, key) else { continue };
            let bounds = dimensions.iter().map(|dimension| Some((dimension.lower.clone(), dimension.upper.clone()?)));
            let Some(bounds) = bounds.collect::<Option<Vec<_>>>() else { continue };
            let mut uses_only_entry_values = |term: &Term| {
                self.store.depends_only_on_entry(&Condition::compare(Relation::NotNegative, term.clone()))
            };
            if !bounds.iter().all(|(lower, upper)| uses_only_entry_values(lower) && uses_only_entry_values(upper)) {
                continue;
            }
            let root = self.code.root(key.symbol);
            let has_same_bounds =
                |(_, state): &(_, _)| self.changed_shape(state, key).flatten().as_ref() == Some(&dimensions);
            if (is_in_result || root != EntryVariable::Local) && other_exits.iter().all(has_same_bounds) {
                let components =
                    key.components.iter().map(|&name| self.code.tree.names.text(name).to_owned()).collect();
                allocations.push(CalleeAllocation { root, components, bounds });
            }
        }
        allocations
    }
}

impl Transition<'_, '_> {
    /// Records in the caller's state the bounds of the arrays that a called subroutine leaves allocated, or a
    /// function whose result is assigned.
    pub(super) fn apply_callee_allocations(&mut self, kind: &StatementKind) -> Option<()> {
        let id = self.execution.statement;
        let calls = self.code.calls(id);
        let (call, result) = if let StatementKind::Assignment { target, value } = kind {
            let call = calls.call_for(as_reference(value)?)?;
            // A defined assignment need not copy the bounds.
            if calls.operation_ending_with(value).is_some() {
                return None;
            }
            (call, Some(target))
        } else {
            (calls.all.iter().find(|call| !call.site.is_function)?, None)
        };
        let callee = call.callee().filter(|callee| !callee.allocations.is_empty())?;
        let mut point = self.unit.point(self.old_state, self.execution);
        let mut binding = CallSubstitution::new(callee, call.site);
        for CalleeAllocation { root, components, bounds } in &callee.allocations {
            let whole_object_key = |reference: &Reference| {
                if reference.arguments().next().is_none() { point.unit.code.key_of(id, reference) } else { None }
            };
            let object = match root {
                EntryVariable::Local => result.and_then(whole_object_key),
                // The assignment may replace any other array.
                _ if result.is_some() => None,
                EntryVariable::Dummy(position) => {
                    binding.actual_argument(*position).and_then(as_reference).and_then(whole_object_key)
                }
                EntryVariable::Global(name) => {
                    point.unit.code.global_symbol(name).map(|symbol| ArrayKey::new(symbol, &[]))
                }
            };
            let components =
                components.iter().map(|name| point.unit.code.tree.names.get(name)).collect::<Option<Vec<_>>>();
            let (Some(mut key), Some(components)) = (object, components) else { continue };
            key.components.extend(components);
            // Later changes are tracked only for the arrays that the unit names.
            if !point.unit.code.mentioned.contains(&key) {
                continue;
            }
            let dimension = |(lower, upper): &(Term, Term)| {
                let lower = binding.translate_term(&mut point, lower)?;
                explicit_dimension(lower, binding.translate_term(&mut point, upper)?)
            };
            if let Some(dimensions) = bounds.iter().map(dimension).collect::<Option<Dimensions>>() {
                point.unit.history.set_array(self.state, &key, Some(dimensions));
            }
        }
        Some(())
    }
}
