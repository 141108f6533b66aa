//! The values of the scalars that reach an index through assignments (`ip = i + 1; … a(ip)`).
//!
//! A scalar that is invariant in the enclosing loops stays symbolic. Any other scalar is replaced by the right sides of
//! its reaching assignments, if all are known. A value from an earlier iteration is shifted by the loop's step. A value
//! from outside the loops is an unknown constant.

use std::rc::Rc;

use camfort_semantics::flow::{
    DefinitionKind, FlowPosition, LoopId, ReachingDefinition, VariableId, canonical_symbol, selector_of,
};
use camfort_semantics::names::{Symbol, SymbolId, SymbolKind};
use camfort_source::limits;
use camfort_syntax::visit::walk_subexpressions;
use camfort_syntax::{Expression, ExpressionKind, Intent, StatementKind};

use super::context::ValueContext;
use super::evaluator::Evaluator;
use super::index::{Index, IndexAtom, IndexSelection, VALUES, computed};
use super::opaque::OpaqueKey;

/// The maximum length of a chain of assignments that is followed.
const DEPTH: usize = 64;
/// The maximum number of queries for scalar values in one unit. Beyond this limit, scalars stay symbolic.
const QUESTIONS: usize = 1 << 16;
/// The smallest difference between two values of a scalar for which one value counts as a periodic wrap-around of the
/// other.
const MIN_WRAP_DISTANCE: i64 = 4;

/// The part of the program in which a variable must be invariant to stay symbolic.
#[derive(Clone, Copy)]
enum LoopOrUnit {
    Loop(LoopId),
    Unit,
}

impl ValueContext<'_> {
    /// Returns whether a variable is the counter of a loop around a position.
    pub fn is_loop_counter(&self, position: FlowPosition, symbol: SymbolId) -> bool {
        self.loop_with_counter(position, symbol).is_some()
    }

    /// Returns the loop around a position whose counter is the given variable.
    pub(super) fn loop_with_counter(&self, position: FlowPosition, symbol: SymbolId) -> Option<LoopId> {
        let mut counters = self.flow.induction_variables(self.flow.loops.innermost(position));
        counters.find(|(_, variable)| variable.symbol == symbol).map(|(id, _)| id)
    }

    pub fn is_integer(&self, symbol: SymbolId) -> bool {
        self.resolved.symbol(symbol).type_.is_some_and(|type_| type_.is_integer())
    }

    /// Returns whether the unit is being summarised for its callers and the variable is a dummy argument that the unit
    /// never changes.
    pub fn is_fixed_dummy(&self, symbol: SymbolId) -> bool {
        self.is_summarising && self.resolved.symbol(symbol).is_dummy && !self.changes(LoopOrUnit::Unit, symbol)
    }

    /// Returns the loop or unit in which a change of a variable affects an index at this position.
    fn invariance_scope(&self, position: FlowPosition) -> Option<LoopOrUnit> {
        match self.flow.loops.self_and_ancestors(self.flow.loops.innermost(position)).last() {
            _ if self.is_summarising => Some(LoopOrUnit::Unit),
            outermost_loop => outermost_loop.map(LoopOrUnit::Loop),
        }
    }

    /// Returns whether a scalar may keep its value through a whole iteration, because some path does not certainly
    /// define it.
    pub fn may_keep_value(&self, id: LoopId, variable: VariableId) -> bool {
        let header = *self.flow.positions_of(id).start();
        self.has_kill_free_path(id, variable, header, header)
    }

    /// Returns whether a path within one iteration leads from one position to another without certainly defining a
    /// scalar.
    pub fn has_kill_free_path(&self, id: LoopId, variable: VariableId, start: FlowPosition, end: FlowPosition) -> bool {
        let mut cache = self.memo.kill_free_paths.borrow_mut();
        *cache
            .entry((id, variable, start, end))
            .or_insert_with(|| self.flow.has_kill_free_path(id, variable, start, end))
    }

    /// Returns the values of a scalar at a position, if it varies and all its values are known.
    pub fn scalar_values(&self, position: FlowPosition, symbol: SymbolId) -> Option<Rc<[Index]>> {
        if self.paper_mode {
            return None;
        }
        let symbol = canonical_symbol(self.resolved, symbol);
        let variable = self.resolved.symbol(symbol);
        let is_associated = matches!(variable.kind, SymbolKind::AssociateName { .. });
        let may_be_index = variable.shape.is_none() && (is_associated || self.is_integer(symbol));
        if !may_be_index || self.is_loop_counter(position, symbol) {
            return None;
        }
        let scope = self.invariance_scope(position)?;
        let key = (position, symbol);
        if let Some(cached_values) = self.memo.values.borrow().get(&key) {
            return cached_values.clone();
        }
        if !is_associated && (!self.changes(scope, symbol) || self.may_change_indirectly(scope, symbol)) {
            return None;
        }
        let query_count = self.memo.query_count.get() + 1;
        self.memo.query_count.set(query_count);
        if limits::exceeds!(query_count, QUESTIONS) || limits::exceeds!(self.memo.in_progress.borrow().len(), DEPTH) {
            self.memo.abandoned_queries.borrow_mut().extend(self.memo.in_progress.borrow().iter());
            return None;
        }
        if !self.memo.in_progress.borrow_mut().insert(key) {
            // The variable depends on itself.
            return None;
        }
        let values = if is_associated {
            self.selector_values(position, symbol)
        } else {
            self.reaching_values(position, symbol, scope)
        };
        self.memo.in_progress.borrow_mut().remove(&key);
        let values: Option<Rc<[Index]>> = values.map(Rc::from);
        // Cache incomplete results too, or a forking chain would use the whole budget. They are valid only for the
        // current query, because a direct query may get further.
        let mut cache = self.memo.values.borrow_mut();
        if self.memo.in_progress.borrow().is_empty() {
            self.memo.abandoned_queries.borrow_mut().drain(..).for_each(|query| drop(cache.remove(&query)));
        }
        cache.insert(key, values.clone());
        values
    }

    /// Returns the values of an associate name whose selector is an expression. The selector is evaluated at the start
    /// of the construct.
    fn selector_values(&self, use_position: FlowPosition, symbol: SymbolId) -> Option<Vec<Index>> {
        let (statement, selector) = selector_of(self.tree, self.resolved, symbol)?;
        let position = self.flow.position(statement)?;
        let values = computed(Evaluator::new(self, position).evaluate(selector), false);
        values.iter().all(|value| self.has_same_meaning(use_position, position, value)).then_some(values)
    }

    /// Returns the values that the reaching assignments give to a scalar at a position.
    fn reaching_values(&self, position: FlowPosition, symbol: SymbolId, scope: LoopOrUnit) -> Option<Vec<Index>> {
        let variable = self.flow.effects.variables.get(symbol, Vec::new())?;
        let mut uses = self.flow.uses_at(position);
        let use_index = uses.find(|&index| self.flow.effects.uses[index].variable == variable)?;
        if self.may_change_in_condition(position, variable) {
            return None;
        }
        let definitions = self.flow.reaching_at_most(use_index, VALUES)?;
        let mut values: Vec<Index> = Vec::new();
        for &reaching_definition in &definitions {
            let definition_position = self.flow.effects.definitions[reaching_definition.definition].position;
            let distance = self.conservative_distance(use_index, reaching_definition);
            let is_same_execution = distance.is_empty() && self.is_inside_loop_of(position, definition_position);
            let is_one_of_several = definitions.len() > 1;
            let selection =
                if is_one_of_several { self.selection(definition_position, position) } else { IndexSelection::Always };
            for mut value in self.assigned_values(position, symbol, reaching_definition, &distance, scope)? {
                if !is_same_execution {
                    // The origin of an earlier value does not pair it with other values.
                    value.derivation.origin = None;
                } else if is_one_of_several {
                    value.derivation.origin = Some(self.flow.control.block_of[definition_position]);
                }
                value.derivation.selection = value.derivation.selection.max(selection);
                if !values.contains(&value) {
                    values.push(value);
                }
            }
        }
        (!values.is_empty()).then(|| without_wraps(values))
    }

    /// Returns whether the innermost loop around a definition also encloses the use, so that the value was not carried
    /// out of a loop.
    fn is_inside_loop_of(&self, position: FlowPosition, definition_position: FlowPosition) -> bool {
        let enclosing_loop = self.flow.loops.innermost(definition_position);
        enclosing_loop.is_none() || self.common_loop(position, definition_position) == enclosing_loop
    }

    /// Whether the condition of a one-line IF may change a variable before its action uses it.
    fn may_change_in_condition(&self, position: FlowPosition, variable: VariableId) -> bool {
        let id = self.flow.statements[position];
        let is_conditional = matches!(
            self.tree.statements[id].kind,
            StatementKind::If { .. } | StatementKind::Where { .. } | StatementKind::Forall { .. }
        );
        is_conditional
            && self.flow.effects.definitions_at(position).iter().any(|definition| {
                definition.variable == variable
                    && matches!(definition.kind, DefinitionKind::FunctionArgument | DefinitionKind::Other)
            })
    }

    /// Returns the values that one reaching assignment gives, adjusted for the number of iterations between the
    /// assignment and the use.
    fn assigned_values(
        &self,
        position: FlowPosition,
        symbol: SymbolId,
        reaching: ReachingDefinition,
        distance: &[(LoopId, Option<i64>)],
        scope: LoopOrUnit,
    ) -> Option<Vec<Index>> {
        let definition = self.flow.effects.definitions[reaching.definition];
        let definition_position = definition.position;
        if let LoopOrUnit::Loop(outermost_loop) = scope
            && !self.flow.positions_of(outermost_loop).contains(&definition_position)
        {
            // The value is unknown, but invariant in the loops.
            return Some(vec![Index::unknown(OpaqueKey::Assigned(symbol, definition_position))]);
        }
        if definition.kind != DefinitionKind::Assignment {
            return None;
        }
        let (_, value) = self.assignment(definition_position)?;
        let wraps = distance.is_empty() && self.is_variable_self_shift(definition_position, symbol, value);
        let mut values = computed(Evaluator::new(self, definition_position).evaluate(value), false);
        for value in &mut values {
            if !self.has_same_meaning(position, definition_position, value) {
                return None;
            }
            value.derivation.wraps |= wraps;
            for &(id, iterations) in distance {
                self.shift_by_iterations(value, id, iterations)?;
            }
        }
        Some(values)
    }

    /// Returns whether a value computed at `defined` has the same meaning at `position`. Each of its variables must be
    /// unchanged, or be the counter of a loop around both positions.
    pub fn has_same_meaning(&self, position: FlowPosition, defined: FlowPosition, value: &Index) -> bool {
        let common_loop = self.common_loop(position, defined);
        let scope = self.invariance_scope(defined);
        value.variables().all(|symbol| match self.loop_with_counter(defined, symbol) {
            Some(counter_loop) => self.flow.loops.self_and_ancestors(common_loop).any(|id| id == counter_loop),
            None => {
                let changes = scope.is_some_and(|scope| self.changes(scope, symbol));
                !changes && !self.is_loop_counter(position, symbol)
            }
        })
    }

    /// Returns whether a value is invariant in all loops around a position.
    pub fn is_invariant(&self, position: FlowPosition, value: &Index) -> bool {
        let Some(scope) = self.invariance_scope(position) else { return true };
        let mut symbols = value.variables().chain(value.inside.arrays.iter().copied());
        !value.inside.calls && !symbols.any(|symbol| self.changes(scope, symbol))
    }

    /// Rewrites a value that was computed some `iterations` earlier in terms of the current loop counter: with step 1,
    /// `i` from the previous iteration becomes `i - 1`.
    fn shift_by_iterations(&self, value: &mut Index, id: LoopId, iterations: Option<i64>) -> Option<()> {
        for variable in &self.flow.loops.loops[id].variables {
            if value.inside.variables.contains(&variable.symbol) {
                return None;
            }
            let coefficient = value.form.coefficient(&IndexAtom::Variable(variable.symbol));
            if coefficient != 0 {
                let displacement = variable.change_over(iterations?)?.checked_mul(coefficient)?;
                let form = std::mem::take(&mut value.form);
                value.form = form.checked_add_constant(displacement.checked_neg()?)?;
            }
        }
        Some(())
    }

    /// Returns whether an assignment shifts a scalar by a variable or a named constant, as in a periodic wrap-around:
    /// `im = im + n`.
    fn is_variable_self_shift(&self, position: FlowPosition, symbol: SymbolId, value: &Expression) -> bool {
        let statement = self.flow.statements[position];
        let ExpressionKind::Binary(..) = value.kind else { return false };
        let (mut mentions_itself, mut mentions_other) = (false, false);
        walk_subexpressions(value, &mut |subexpression| {
            if let ExpressionKind::Reference(reference) = &subexpression.kind {
                let first = reference.parts.first().and_then(|part| self.resolved.symbol_at(statement, part.name.name));
                match first.map(|first| canonical_symbol(self.resolved, first) == symbol) {
                    Some(true) => mentions_itself = true,
                    _ => mentions_other = true,
                }
            }
        });
        mentions_itself && mentions_other
    }

    /// Returns whether a variable or array may change in a loop or unit, directly or through an alias.
    fn changes(&self, scope: LoopOrUnit, symbol: SymbolId) -> bool {
        let symbol = canonical_symbol(self.resolved, symbol);
        let variable = self.resolved.symbol(symbol);
        if let SymbolKind::AssociateName { statement, .. } = variable.kind {
            // The name stands for an expression, evaluated where the construct begins.
            let is_inside = self.flow.position(statement).is_some_and(|position| self.is_in_scope(scope, position));
            return is_inside || self.is_changed(scope, symbol);
        }
        self.is_changed(scope, symbol) || self.may_change_indirectly(scope, symbol)
    }

    pub fn changes_in_unit(&self, symbol: SymbolId) -> bool {
        self.changes(LoopOrUnit::Unit, symbol)
    }

    pub fn may_change_in_loop(&self, loop_id: LoopId, symbol: SymbolId) -> bool {
        self.changes(LoopOrUnit::Loop(loop_id), symbol)
    }

    fn is_in_scope(&self, scope: LoopOrUnit, position: FlowPosition) -> bool {
        match scope {
            LoopOrUnit::Loop(id) => self.flow.positions_of(id).contains(&position),
            LoopOrUnit::Unit => true,
        }
    }

    fn is_changed(&self, scope: LoopOrUnit, symbol: SymbolId) -> bool {
        match scope {
            LoopOrUnit::Loop(id) => self.flow.changes_in(id, symbol),
            LoopOrUnit::Unit => self.flow.effects.changes_anywhere(symbol),
        }
    }

    /// Returns whether a variable may change other than through its own name in this unit.
    fn may_change_indirectly(&self, scope: LoopOrUnit, symbol: SymbolId) -> bool {
        let variable = self.resolved.symbol(symbol);
        // Any procedure can change COMMON and module variables, and internal procedures can change their host's.
        let is_shared = variable.in_common || variable.use_associated || variable.is_doubtful;
        let by_calls = (is_shared || self.changed_by_internal.contains(&symbol)) && variable.intent != Some(Intent::In);
        let has_aliases = |candidate: &Symbol| candidate.is_equivalenced || candidate.is_pointer || candidate.is_target;
        let calls = || match scope {
            LoopOrUnit::Loop(id) => self.flow.has_impure_call_in(id),
            LoopOrUnit::Unit => !self.flow.effects.calls.is_empty(),
        };
        let others_change = || match scope {
            LoopOrUnit::Loop(id) => {
                self.flow.changed_in(id).any(|changed_symbol| has_aliases(self.resolved.symbol(changed_symbol)))
            }
            LoopOrUnit::Unit => true,
        };
        variable.is_volatile || (by_calls && calls()) || (has_aliases(variable) && others_change())
    }
}

/// Drops the values that a periodic index has only after wrapping around, and keeps the values with the smaller
/// constant offset.
fn without_wraps(mut values: Vec<Index>) -> Vec<Index> {
    let distance = |value: &Index| value.form.constant_term().unsigned_abs();
    let distances = |wraps: bool| values.iter().filter(move |value| value.derivation.wraps == wraps).map(distance);
    let (Some(wrapped_distance), Some(unwrapped_distance)) = (distances(true).min(), distances(false).max()) else {
        return values;
    };
    let is_wrap_around = wrapped_distance.abs_diff(unwrapped_distance) >= MIN_WRAP_DISTANCE.unsigned_abs();
    // A step that data selects is a real offset, and not a wrap-around.
    let by_data = values.iter().any(|value| value.derivation.selection == IndexSelection::Data);
    if is_wrap_around && !by_data && values.iter().all(|value| value.form.has_same_terms(&values[0].form)) {
        let keeps_wrapped = wrapped_distance < unwrapped_distance;
        values.retain(|value| value.derivation.wraps == keeps_wrapped);
        values.iter_mut().for_each(|value| value.derivation.at_border = true);
    }
    values.iter_mut().for_each(|value| value.derivation.wraps = false);
    values
}
