//! Turns the uses of variables into accesses, by evaluating their subscripts and applying the summaries of callees.

use camfort_math::symbolic::{Condition, SymbolicVariable, Term, constant};
use camfort_source::Span;
use camfort_syntax::{Argument, ArgumentValue, ArraySpec, DimensionSpec, ExpressionKind, Reference, Tree};
use rustc_hash::FxHashMap;

use super::model::{AccessKind, AccessSubscript, DataAccess, SymbolicRange};
use super::section::AccessSection;
use super::uses::{SummarisedCall, VariableUse};
use super::values::ScalarState;
use crate::names::{Resolved, SymbolId};
use crate::values::ArrayKey;

/// The accesses and the array bounds that a forward pass has found so far.
pub(super) struct AccessRecorder<'t> {
    tree: &'t Tree,
    resolved: &'t Resolved,
    pub accesses: Vec<DataAccess>,
    pub bounds: FxHashMap<SymbolId, Vec<SymbolicRange>>,
}

impl<'t> AccessRecorder<'t> {
    pub(super) fn new(tree: &'t Tree, resolved: &'t Resolved) -> Self {
        AccessRecorder { tree, resolved, accesses: Vec::new(), bounds: FxHashMap::default() }
    }

    /// Records the declared bounds of an array.
    pub(super) fn declare(&mut self, state: &mut ScalarState<'_, '_>, symbol: SymbolId, shape: &ArraySpec) {
        let variable = self.resolved.symbol(symbol);
        let mut ranges = Vec::new();
        for (index, dimension) in shape.dimensions.iter().enumerate() {
            let (lower, upper) = match dimension {
                DimensionSpec::Explicit(lower, upper) => (lower, Some(upper)),
                DimensionSpec::Colon(lower) | DimensionSpec::Star(lower) => (lower, None),
            };
            let lower = lower.as_ref().map_or(constant(1), |lower| state.integer(lower));
            let is_deferred = variable.is_allocatable || variable.is_pointer;
            let upper = match upper {
                Some(upper) if !variable.is_placeholder_bound(index) => Some(state.integer(upper)),
                _ => None,
            };
            ranges.push(SymbolicRange { lower: (!is_deferred).then_some(lower), upper });
        }
        self.bounds.insert(symbol, ranges);
    }

    /// Evaluates the subscripts of one use of a variable, and records the resulting accesses.
    pub(super) fn record(&mut self, state: &mut ScalarState<'_, '_>, guard: &Condition, usage: &VariableUse<'t>) {
        let sections = if usage.kind == AccessKind::Read {
            usage.callee.as_ref().and_then(SummarisedCall::sections)
        } else {
            None
        };
        let access = DataAccess {
            statement: usage.statement,
            span: usage.span,
            variable: ArrayKey::canonical(self.resolved, usage.symbol, usage.parts),
            kind: usage.kind,
            subscripts: self.subscripts(state, usage),
            innermost_loop: state.scope,
            guard: guard.clone(),
            is_masked: usage.is_masked,
            is_by_callee: usage.is_by_callee,
            callee_read: sections.and_then(|dummy| dummy.reads.first()).map(|&(_, span)| span),
            is_whole: usage.parts.len() <= 1 && usage.parts.iter().all(|part| part.lists.is_empty()),
        };
        let call = match &usage.callee {
            Some(call) if !access.subscripts.is_empty() => call,
            _ => return self.accesses.push(access),
        };
        match self.callee_accesses(state, call, &access) {
            Some(accesses) => self.accesses.extend(accesses),
            None => self.accesses.push(DataAccess { subscripts: as_inexact(access.subscripts), ..access }),
        }
    }

    fn subscripts(&self, state: &mut ScalarState<'_, '_>, usage: &VariableUse<'t>) -> Vec<AccessSubscript> {
        let variable_rank = self.resolved.symbol(usage.symbol).shape.as_ref().map(|shape| shape.rank);
        let ranks: Vec<Option<u8>> = if usage.parts.len() > 1 {
            let shapes =
                self.resolved.part_shapes(self.tree, usage.statement, &Reference { parts: usage.parts.into() });
            shapes.iter().map(|shape| shape.map(|shape| shape.rank)).collect()
        } else if variable_rank.is_some() {
            vec![variable_rank]
        } else {
            return Vec::new();
        };
        let is_anywhere = usage.may_access_any_element || usage.kind == AccessKind::Allocate;
        let mut subscripts = Vec::new();
        for (index, rank) in ranks.into_iter().enumerate() {
            let Some(rank) = rank.map(usize::from) else { continue };
            match usage.parts.get(index).and_then(|part| part.lists.first()) {
                Some(arguments) if !is_anywhere && arguments.items.len() == rank => {
                    subscripts.extend(arguments.items.iter().map(|argument| self.subscript(state, argument)));
                }
                Some(_) => subscripts.extend(vec![AccessSubscript::Within(SymbolicRange::default()); rank]),
                None => subscripts.extend(vec![AccessSubscript::Range(SymbolicRange::default()); rank]),
            }
        }
        subscripts
    }

    fn subscript(&self, state: &mut ScalarState<'_, '_>, argument: &Argument) -> AccessSubscript {
        let unknown = AccessSubscript::Within(SymbolicRange::default());
        match &argument.value {
            ArgumentValue::Expression(index) => match state.term(index) {
                Some(term) => AccessSubscript::Index(term),
                None if self.resolved.rank(self.tree, state.statement, index) == Some(0) => {
                    AccessSubscript::Index(state.integer(index))
                }
                None => unknown,
            },
            ArgumentValue::Section(section) => {
                let lower = section.lower.as_ref().map(|bound| state.integer(bound));
                let upper = section.upper.as_ref().map(|bound| state.integer(bound));
                match section.stride.as_ref().map_or(Some(1), |stride| state.integer(stride).as_constant()) {
                    Some(1) => AccessSubscript::Range(SymbolicRange { lower, upper }),
                    Some(2..) => AccessSubscript::Within(SymbolicRange { lower, upper }),
                    Some(..0) => AccessSubscript::Within(SymbolicRange { lower: upper, upper: lower }),
                    Some(0) | None => unknown,
                }
            }
            ArgumentValue::AlternateReturn(_) | ArgumentValue::Omitted | ArgumentValue::Multiple(_) => unknown,
        }
    }

    /// Returns one access for each array section that a callee accesses through an actual argument. Returns `None`
    /// unless all sections can be expressed in the caller's terms.
    fn callee_accesses(
        &self,
        state: &mut ScalarState<'_, '_>,
        call: &SummarisedCall<'t>,
        access: &DataAccess,
    ) -> Option<Vec<DataAccess>> {
        let dummy = call.sections()?;
        if dummy.bounds.is_empty() {
            return Some(vec![access.clone()]);
        }
        if !access.variable.components.is_empty() {
            return None;
        }
        let sections: Vec<(&AccessSection, Option<Span>)> = if access.kind.may_write() {
            dummy.writes.iter().map(|section| (section, None)).collect()
        } else {
            dummy.reads.iter().map(|(section, span)| (section, Some(*span))).collect()
        };
        let declared_bounds = self.bounds.get(&access.variable.symbol)?;
        let mut actual = access.subscripts.clone();
        for (subscript, bounds) in actual.iter_mut().zip(declared_bounds) {
            *subscript = subscript.with_declared_bounds(bounds);
        }
        let entry_values: FxHashMap<SymbolicVariable, Term> = (call.summary.entry_values.iter())
            .filter_map(|(variable, key)| Some((*variable, self.callee_entry_value(state, call, key)?)))
            .collect();
        let mut accesses = Vec::new();
        for (section, callee_read) in sections {
            let subscripts = dummy.translate(section, &actual, &|variable| entry_values.get(&variable).cloned())?;
            let is_exact = !subscripts.iter().any(|subscript| matches!(subscript, AccessSubscript::Within(_)));
            let kind = if is_exact && access.kind.may_write() { AccessKind::Write } else { access.kind };
            accesses.push(DataAccess { kind, subscripts, callee_read, ..access.clone() });
        }
        (!accesses.is_empty()).then_some(accesses)
    }

    /// Returns the value that an integer variable has on entry to the callee, expressed in the caller's terms.
    fn callee_entry_value(
        &self,
        state: &mut ScalarState<'_, '_>,
        call: &SummarisedCall<'t>,
        key: &ArrayKey,
    ) -> Option<Term> {
        let (dummies, names) = (&call.summary.dummies, &self.tree.names);
        let mut symbols = dummies.iter().map(|dummy| dummy.as_ref().map(|dummy| dummy.symbol));
        let Some(dummy) = symbols.position(|symbol| symbol == Some(key.symbol)) else {
            let namesake = self.resolved.symbol_at(state.statement, self.resolved.symbol(key.symbol).name);
            return (namesake == Some(key.symbol)).then(|| state.integer_variable(key.clone()));
        };
        let dummy_names = || dummies.iter().map(|dummy| dummy.as_ref().map_or("*", |dummy| names.text(dummy.name)));
        let mut arguments = call.arguments.items.iter().enumerate();
        let (_, argument) = arguments
            .find(|(position, candidate)| candidate.dummy_index(*position, dummy_names(), names) == Some(dummy))?;
        let actual = argument.expression()?;
        if key.components.is_empty() {
            return state.term(actual);
        }
        let ExpressionKind::Reference(object) = &actual.kind else { return None };
        if object.parts.iter().any(|part| !part.lists.is_empty()) {
            return None;
        }
        let mut component = state.key(object)?;
        component.components.extend(&key.components);
        Some(state.integer_variable(component))
    }
}

/// Returns subscripts that select some unknown elements among those that `subscripts` select.
fn as_inexact(subscripts: Vec<AccessSubscript>) -> Vec<AccessSubscript> {
    let weaken = |subscript| match subscript {
        AccessSubscript::Range(range) => AccessSubscript::Within(range),
        AccessSubscript::Index(_) | AccessSubscript::Within(_) => subscript,
    };
    subscripts.into_iter().map(weaken).collect()
}
