//! The values of the scalars that reach an index through assignments (`ip = i + 1; … a(ip)`) and calls.
//!
//! A scalar that changes in the unit is replaced by the right sides of its reaching assignments. A value from an
//! earlier iteration is shifted by the loop's step. If that is impossible, the scalar's [version](super::versions) is
//! an atom.

use std::cell::LazyCell;
use std::rc::Rc;

use camfort_semantics::flow::{
    Definition, DefinitionKind, FlowPosition, ReachingDefinition, SsaValue, VariableId, canonical_symbol, selector_of,
};
use camfort_semantics::names::{ScopeKind, SymbolId, SymbolKind};
use camfort_source::limits::{Cutoff, Threshold};
use camfort_syntax::forms::ShiftedExpression;
use camfort_syntax::{Expression, StatementKind};

use super::context::ValueContext;
use super::evaluator::Evaluator;
use super::index::{Index, MAX_VALUES, OpaqueDependencies, computed, scaled_sums};
use super::iterations::Iterations;
use super::opaque::OpaqueKey;

/// The maximum length of a chain of assignments that is followed.
const MAX_DEPTH: Cutoff = Cutoff::new(64, "assignments in the chain that defines a subscript");
/// The maximum number of assignments and calls that may give a scalar its value at one use.
const MAX_DEFINITIONS: Cutoff = Cutoff::new(64, "statements that may define one scalar in a subscript");
/// The maximum number of assignments between an index and the constant after which it is named.
const MAX_NAMING_ASSIGNMENTS: Threshold = 64;
/// The maximum number of queries for scalar values in one unit. Beyond this limit, scalars are atoms.
const MAX_QUERIES: Cutoff = Cutoff::new(1 << 16, "values of scalars in the subscripts of one procedure");

impl<'t> ValueContext<'t> {
    /// Returns the values of a scalar at a position, or `None` if it is a loop counter or never changes in the unit. If
    /// `is_exact` is set, there is only one value.
    pub fn scalar_values(&self, position: FlowPosition, symbol: SymbolId, is_exact: bool) -> Option<Rc<[Index]>> {
        let symbol = canonical_symbol(self.resolved, symbol);
        if self.is_loop_counter(position, symbol) {
            return None;
        }
        let key = (position, symbol, is_exact);
        if let Some(cached_values) = self.memo.values.borrow().get(&key) {
            return Some(Rc::clone(cached_values));
        }
        if let Some((origin, offset)) = (self.named_origin)(self.flow.statements[position], symbol) {
            let values = self.scalar_values(position, origin, is_exact).map(|values| values.to_vec());
            let values =
                scaled_sums(&values.unwrap_or_else(|| vec![Index::variable(origin)]), &[Index::constant(offset)], 1);
            return Some(computed(values?).into());
        }
        let version = self.version(position, symbol, None)?;
        let atom = || Rc::from([self.scalar_atom(position, symbol, version)]);
        let selector = selector_of(self.tree, self.resolved, symbol);
        if self.resolved.symbol(symbol).shape.is_some() || selector.is_none() && !self.is_integer(symbol) {
            return Some(atom());
        }

        let query_count = self.memo.query_count.get() + 1;
        self.memo.query_count.set(query_count);
        if MAX_QUERIES.is_exceeded_by(query_count) || MAX_DEPTH.is_exceeded_by(self.memo.in_progress.borrow().len()) {
            self.memo.abandoned_queries.borrow_mut().extend(self.memo.in_progress.borrow().iter());
            return Some(atom());
        }
        let is_new_query = self.memo.in_progress.borrow_mut().insert(key);
        if !is_new_query {
            // The variable depends on itself.
            return Some(atom());
        }

        let evaluator = Evaluator { is_exact, ..Evaluator::new(self, position) };
        let values = match selector {
            // An assignment to the associate name replaces the value of its selector.
            Some(_) if self.flow.effects.changes_anywhere(symbol) => None,
            // The selector is evaluated at the start of the construct.
            Some((statement, selector)) => {
                let start = self.flow.position(statement);
                start.and_then(|start| evaluator.assigned_values(symbol, start, selector))
            }
            None => match self.only_assignment(position, symbol) {
                Some((definition, value)) => evaluator.assigned_values(symbol, definition, value),
                None if is_exact => None,
                None => {
                    let call = self.only_call(position, symbol);
                    let returned = call.and_then(|call| evaluator.returned_values(symbol, call));
                    returned.or_else(|| self.reaching_values(&evaluator, symbol))
                }
            },
        };
        self.memo.in_progress.borrow_mut().remove(&key);
        let values = values.map_or_else(atom, Rc::from);

        // Cache incomplete results too, or a forking chain would use the whole budget. They are valid only for the
        // current query, because a direct query may get further.
        let mut cache = self.memo.values.borrow_mut();
        if self.memo.in_progress.borrow().is_empty() {
            self.memo.abandoned_queries.borrow_mut().drain(..).for_each(|query| drop(cache.remove(&query)));
        }
        cache.insert(key, Rc::clone(&values));
        Some(values)
    }

    /// Returns the only named constant from which a scalar may get `value` through assignments that only add literals,
    /// with the value of that constant: `kx` after `k = kx; nl1 = k - 1`. The scalar may be that constant itself.
    pub fn constant_source(&self, position: FlowPosition, symbol: SymbolId, value: i64) -> Option<(SymbolId, i64)> {
        let mut pending = vec![(position, symbol, value)];
        let mut constants = Vec::new();
        for _ in 0..MAX_NAMING_ASSIGNMENTS {
            let Some((position, symbol, value)) = pending.pop() else { break };
            if matches!(self.resolved.symbol(symbol).kind, SymbolKind::Parameter(Some(known)) if known == value) {
                constants.push((symbol, value));
            }

            // With `im = i - 1` in the interior and `im = nx` at the border, only one assignment gives the value.
            let usage = self.traceable_use(position, symbol);
            let definitions = usage
                .and_then(|usage| self.flow.reaching_unless(usage, |count| MAX_VALUES.is_exceeded_by(count)))
                .unwrap_or_default();
            pending.extend(definitions.iter().filter_map(|reaching| {
                let definition = self.flow.effects.definitions[reaching.definition];
                let ShiftedExpression { name, offset, .. } = ShiftedExpression::new(self.right_side(definition)?);
                let source = self.resolved.symbol_at(self.flow.statements[definition.position], name?)?;
                Some((definition.position, source, value.checked_sub(offset)?))
            }));
        }

        // On a square grid, both `nx` and `ny` give the value.
        constants.dedup();
        if let [constant] = constants[..] { Some(constant) } else { None }
    }

    fn scalar_atom(&self, position: FlowPosition, symbol: SymbolId, version: FlowPosition) -> Index {
        let assigned_version = self.assigned_version(position, symbol);
        let dependencies = OpaqueDependencies { version: Some(version), assigned_version, ..Default::default() };
        let mut atom = Index::opaque(OpaqueKey::Scalar(symbol, version), dependencies);
        // The variable of a finished loop is more likely a slip than an origin.
        let is_finished_counter =
            version < self.flow.statements.last_idx() && self.is_loop_counter(version + 1, symbol);
        atom.derivation.source = (!is_finished_counter).then_some((symbol, 0));
        atom
    }

    /// Returns the position and the right side of the assignment that certainly gives a scalar its value at a position.
    pub(super) fn only_assignment(
        &self,
        position: FlowPosition,
        symbol: SymbolId,
    ) -> Option<(FlowPosition, &'t Expression)> {
        let definitions = &self.flow.effects.definitions;
        let mut value = self.flow.values.value_by_use[self.traceable_use(position, symbol)?]?;
        let mut calls = Vec::new();
        while let SsaValue::MaybeDefined(call, previous) = self.flow.values.all[value]
            && is_by_call(definitions[call])
            && !MAX_DEFINITIONS.is_exceeded_by(calls.len())
        {
            calls.push(definitions[call]);
            value = previous?;
        }
        let SsaValue::Defined(definition) = self.flow.values.all[value] else { return None };
        let definition = definitions[definition];
        let right_side = self.right_side(definition)?;

        let is_current = calls.into_iter().all(|call| self.keeps_value(call))
            && self.hidden_version_since(position, symbol, definition.position) < Some(definition.position);
        is_current.then_some((definition.position, right_side))
    }

    /// Returns whether a definition stands for a call that turns out not to change its variable.
    fn keeps_value(&self, definition: Definition) -> bool {
        let symbol = self.flow.effects.variables.symbol(definition.variable);
        is_by_call(definition) && self.survives_call(definition.position, symbol)
    }

    /// Returns the definitions that reach a use, without the calls that leave an assigned value as it is.
    fn real_definitions(&self, use_index: usize) -> Option<Vec<ReachingDefinition>> {
        let mut definitions = self.flow.reaching_unless(use_index, |count| MAX_DEFINITIONS.is_exceeded_by(count))?;
        let definition = |reaching: &ReachingDefinition| self.flow.effects.definitions[reaching.definition];
        if definitions.iter().any(|reaching| self.right_side(definition(reaching)).is_some()) {
            definitions.retain(|reaching| !self.keeps_value(definition(reaching)));
        }
        (!MAX_VALUES.is_exceeded_by(definitions.len())).then_some(definitions)
    }

    /// Returns the position of the CALL that is the last statement before a position that may change a scalar.
    fn only_call(&self, position: FlowPosition, symbol: SymbolId) -> Option<FlowPosition> {
        let value = self.flow.values.value_by_use[self.traceable_use(position, symbol)?]?;
        let (SsaValue::Defined(definition) | SsaValue::MaybeDefined(definition, _)) = self.flow.values.all[value]
        else {
            return None;
        };
        let call = self.flow.effects.definitions[definition].position;
        let is_call = matches!(self.statement(call).kind, StatementKind::Call { .. });
        (is_call && self.hidden_version(position, symbol) <= Some(call)).then_some(call)
    }

    /// Returns the use of a scalar at a position, unless the condition of a one-line IF may change it before the
    /// action.
    fn traceable_use(&self, position: FlowPosition, symbol: SymbolId) -> Option<usize> {
        let variable = self.flow.effects.variables.get(symbol, Vec::new())?;
        let is_changed = |definition: &Definition| {
            definition.variable == variable
                && matches!(definition.kind, DefinitionKind::FunctionArgument | DefinitionKind::Other)
        };
        let has_action = self.statement(position).kind.action().is_some();
        let is_unclear = has_action && self.flow.effects.definitions_at(position).iter().any(is_changed);
        if is_unclear { None } else { self.use_index(position, variable) }
    }

    fn right_side(&self, definition: Definition) -> Option<&'t Expression> {
        let is_whole = || self.assigned_scalar(definition.position) == Some(definition.variable);
        let (_, value) = self.assignment(definition.position)?;
        // If a comparison counted the steps `n = n + 1`, one more step would change all indices after it.
        let is_step = self.is_comparing && self.is_update(definition.position, definition.variable);
        (definition.kind == DefinitionKind::Assignment && is_whole() && !is_step).then_some(value)
    }

    /// Returns the scalar that the statement at a position assigns as a whole, perhaps as the action of a one-line IF.
    pub fn assigned_scalar(&self, position: FlowPosition) -> Option<VariableId> {
        let statement = self.flow.statements[position];
        let StatementKind::Assignment { target, .. } = self.tree.statements[statement].kind.executed_statement() else {
            return None;
        };
        let has_substring = target.parts.iter().any(|part| !part.lists.is_empty());
        if has_substring { None } else { self.scalar_variable(statement, target) }
    }

    /// Returns the values of a scalar that several assignments may reach, if they describe it better than an atom does.
    fn reaching_values(&self, evaluator: &Evaluator<'_, 't>, symbol: SymbolId) -> Option<Vec<Index>> {
        let position = evaluator.position;
        let use_index = self.traceable_use(position, symbol)?;
        let usage = self.flow.effects.uses[use_index];
        let outermost_loop = self.flow.loops.around(position).last();
        // After `if (wet) k = i + 1`, a dummy argument `k` may still have a value that no assignment shows.
        if self.has_value_on_entry(symbol) && self.flow.may_read_entry_value(use_index) {
            return None;
        }

        let mut definitions = Vec::new();
        let mut alternatives = Vec::new();
        let reaching_definitions = self.real_definitions(use_index)?;
        let first = self.flow.effects.definitions[reaching_definitions.first()?.definition].position;
        let first = outermost_loop.map_or(first, |id| first.min(*self.flow.positions_of(id).start()));
        let hidden_version = LazyCell::new(|| self.hidden_version_since(position, symbol, first));
        for &reaching in &reaching_definitions {
            let definition = self.flow.effects.definitions[reaching.definition];
            let Some(distance) = self.distance(use_index, reaching, false) else { continue };
            let is_carried = !distance.is_empty() || definition.position >= position;
            let defined_values = match self.right_side(definition) {
                Some(right_side) => evaluator.assigned_values(symbol, definition.position, right_side),
                None => evaluator.returned_values(symbol, definition.position),
            }?;
            // A call may change a shared variable without naming it. For a carried value, any call in the loop counts.
            let may_be_overwritten = match outermost_loop {
                Some(id) if is_carried => self.begins_in(id, *hidden_version),
                _ => *hidden_version >= Some(definition.position),
            };
            if may_be_overwritten {
                return None;
            }

            // Only a jump lets a statement reach itself without an iteration of a DO loop.
            let is_repeated = definition.position == position && distance.is_empty();
            let mut values = Vec::new();
            for value in defined_values {
                let is_of_unknown_age =
                    |version| is_repeated || self.is_in_jump_loop(version, definition.position, position);
                let mut value = self
                    .shifted_by(value, &distance)
                    .filter(|value| !value.inside.version.is_some_and(is_of_unknown_age))?;
                // Only the values of one execution are paired with those of other scalars.
                if is_carried || reaching_definitions.len() > 1 {
                    value.derivation.origin = (!is_carried).then(|| self.flow.control.block_of[definition.position]);
                }
                values.push(value);
            }
            definitions.push((definition.position, is_carried));
            alternatives.push(values);
        }

        // Several values describe `if (u > 0) k = i - 1`, or a choice between fixed indices in a loop.
        let is_neighbour = |value: &Index| {
            evaluator.has_counter(value)
                || value.derivation.source.is_some_and(|(source, _)| source != symbol) && value.offset() != 0
        };
        let is_chosen_in_loop =
            definitions.iter().any(|&(definition, _)| self.common_loop(position, definition).is_some());
        let is_fixed = |value: &Index| self.is_invariant(position, value) && !value.inside.indirect;
        let is_useful = alternatives.len() == 1
            || alternatives.iter().flatten().any(is_neighbour)
            || is_chosen_in_loop && alternatives.iter().flatten().all(is_fixed);
        if !is_useful {
            return None;
        }

        let is_excluded = |iterations: &Iterations<'_, '_>, number: usize| {
            let (definition, is_carried) = definitions[number];
            !is_carried && !iterations.passes_value(usage.variable, definition, position)
        };
        let conditions =
            || definitions.iter().flat_map(|&(definition, _)| self.conditions_around(definition)).collect();
        let values = self.join_alternatives(position, alternatives, conditions, is_excluded);
        (!values.is_empty() && !MAX_VALUES.is_exceeded_by(values.len())).then_some(values)
    }

    /// Returns whether a variable may be defined when the unit is entered.
    pub(crate) fn has_value_on_entry(&self, symbol: SymbolId) -> bool {
        let variable = self.resolved.symbol(symbol);
        let is_hosted =
            matches!(self.resolved.scope_kind(variable.scope), ScopeKind::Unit(unit) if unit != self.flow.unit);
        is_hosted || variable.is_dummy || variable.is_saved || variable.in_common || variable.use_associated
    }

    /// Returns whether a value computed at `defined` has the same meaning at `position`. It must not depend on a loop
    /// that ends between the two.
    pub(super) fn is_current(&self, position: FlowPosition, defined: FlowPosition, value: &Index) -> bool {
        let common_loop = self.common_loop(position, defined);
        let loops = self.flow.loops.around(defined);
        loops.take_while(|&id| Some(id) != common_loop).all(|id| self.is_invariant_in(id, value))
    }
}

/// Returns whether a definition is that by a callee which may also leave the variable as it is.
fn is_by_call(definition: Definition) -> bool {
    matches!(definition.kind, DefinitionKind::CallArgument | DefinitionKind::FunctionArgument) && !definition.kills
}

impl Evaluator<'_, '_> {
    /// Returns the values that a scalar got from the expression `value` at the position `defined`, or `None` if they
    /// have no meaning at the evaluator's position.
    fn assigned_values(&self, symbol: SymbolId, defined: FlowPosition, value: &Expression) -> Option<Vec<Index>> {
        let evaluator = Evaluator { is_exact: self.is_exact, ..Evaluator::new(self.values, defined) };
        self.received_values(symbol, defined, evaluator.evaluate(value))
    }

    /// Like [`Self::assigned_values`], for the statement at the position `call` if that is a CALL.
    fn returned_values(&self, symbol: SymbolId, call: FlowPosition) -> Option<Vec<Index>> {
        let StatementKind::Call { procedure, .. } = self.values.statement(call).kind.executed_statement() else {
            return None;
        };
        let values = self.values.call_results?(&Evaluator::new(self.values, call), procedure, Some(symbol))?;
        self.received_values(symbol, call, values)
    }

    fn received_values(&self, symbol: SymbolId, defined: FlowPosition, values: Vec<Index>) -> Option<Vec<Index>> {
        let mut values = computed(values);
        for value in &mut values {
            if !self.values.is_current(self.position, defined, value) {
                return None;
            }
            if value.form.as_constant().is_none() {
                value.derivation.source.get_or_insert((symbol, value.form.constant_term()));
            }
            if self.values.common_loop(self.position, defined).is_none() && !self.values.is_summarising {
                // For the loops around the use, this is a number like any other.
                (value.inside.indirect, value.inside.calls) = (false, false);
            }
        }
        Some(values)
    }
}
