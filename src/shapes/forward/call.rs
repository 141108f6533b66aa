//! Instantiates a callee's preconditions as proof obligations at the call site.

use camfort_math::symbolic::{Condition, Relation, SymbolicVariable, Term, constant, substitute, variable_term};
use camfort_project::program::calls::CallSite;
use camfort_semantics::names::SymbolType;
use camfort_semantics::values::ArrayKey;
use camfort_syntax::{Expression, ExpressionKind, Reference};
use rustc_hash::FxHashMap;
use thin_vec::ThinVec;

use super::code::ProcedureCall;
use super::footprint::{Footprint, LastAccess};
use super::obligation::Subject;
use super::point::Point;
use super::state::signed_extents;
use super::store::{Aspect, EntryValue, EntryVariable, VariableOrigin, condition_variables, term_variables};
use super::summary::{DummySummary, ProcedureSummary};

/// Maps the symbolic variables of a callee to terms of the caller, for one call.
pub struct CallSubstitution<'c> {
    callee: &'c ProcedureSummary,
    actual_arguments: Vec<Option<&'c Expression>>,
    terms: FxHashMap<SymbolicVariable, Term>,
}

impl<'c> CallSubstitution<'c> {
    /// Binds the actual arguments of a call to the callee's dummy arguments.
    pub fn new(callee: &'c ProcedureSummary, site: &'c CallSite<'_>) -> Self {
        let mut actual = vec![None; callee.dummies.len()];
        for (argument, position) in site.arguments.iter().zip(callee.dummy_positions(site)) {
            if let Some(slot) = position.and_then(|index| actual.get_mut(index)) {
                *slot = argument.expression();
            }
        }
        CallSubstitution { callee, actual_arguments: actual, terms: FxHashMap::default() }
    }

    pub fn actual_argument(&self, dummy: usize) -> Option<&'c Expression> {
        self.actual_arguments.get(dummy).copied().flatten()
    }

    /// Translates a term of the callee into the caller's terms.
    pub fn translate_term(&mut self, point: &mut Point<'_, '_>, term: &Term) -> Option<Term> {
        self.bind(point, term_variables(term))?;
        substitute(term, &|variable| self.terms.get(&variable).cloned())
    }

    /// Translates a condition of the callee into the caller's terms.
    pub fn translate_condition(&mut self, point: &mut Point<'_, '_>, condition: &Condition) -> Option<Condition> {
        self.bind(point, condition_variables(condition))?;
        condition.substitute(&|variable| self.terms.get(&variable).cloned())
    }

    /// Translates the callee's furthest accesses to a dummy array into the caller's terms. Omits the accesses that the
    /// arguments of this call rule out.
    pub fn translate_accesses(&mut self, point: &mut Point<'_, '_>, footprint: &Footprint) -> Vec<LastAccess> {
        let bound = footprint.last_accesses.iter().filter_map(|access| {
            let guard = self.translate_condition(point, &access.guard).filter(|guard| *guard != Condition::False)?;
            Some(LastAccess { position: self.translate_term(point, &access.position)?, guard })
        });
        bound.collect()
    }

    fn bind(&mut self, point: &mut Point<'_, '_>, mut pending: Vec<SymbolicVariable>) -> Option<()> {
        let mut copies: Vec<(SymbolicVariable, SymbolicVariable)> = Vec::new();
        while let Some(variable) = pending.pop() {
            if self.terms.contains_key(&variable) {
                continue;
            }
            let info = self.callee.variables.get(variable.0 as usize)?;
            if let VariableOrigin::Entry(entry_value) = &info.origin
                && let Some(term) = self.entry_term(point, entry_value)
            {
                self.terms.insert(variable, term);
                continue;
            }
            let is_modelled = matches!(info.origin, VariableOrigin::Counter | VariableOrigin::Joined);
            let origin = if is_modelled { info.origin.clone() } else { VariableOrigin::Opaque(ThinVec::new()) };
            let copy = point.fresh(info.text.clone(), origin);
            if let Some(definition) = &info.definition {
                definition.collect_variables(&mut pending);
            }
            copies.push((variable, copy));
            self.terms.insert(variable, variable_term(copy));
        }
        for (variable, copy) in copies {
            if let Some(definition) = &self.callee.variables[variable.0 as usize].definition {
                let definition = definition.substitute(&|variable| self.terms.get(&variable).cloned())?;
                point.unit.store.variables.define(copy, definition);
            }
        }
        Some(())
    }

    /// Returns the caller's term for an entry value of the callee.
    fn entry_term(&self, point: &mut Point<'_, '_>, entry_value: &EntryValue) -> Option<Term> {
        match &entry_value.root {
            EntryVariable::Local => None,
            EntryVariable::Global(name) => {
                point.unit.global_value(point.state, name, &entry_value.components, entry_value.aspect)
            }
            EntryVariable::Dummy(position) => match entry_value.aspect {
                Aspect::Present => self.presence_term(point, *position),
                Aspect::Storage => {
                    point.unit.shape_source.passed_element_count(point, self.actual_argument(*position)?)
                }
                Aspect::Value | Aspect::Extent(_) | Aspect::LowerBound(_) if !entry_value.components.is_empty() => {
                    self.component_term(point, *position, entry_value)
                }
                Aspect::Value => argument_value(point, self.actual_argument(*position)?),
                Aspect::Extent(dimension) => point.shape(self.actual_argument(*position)?)?.get(dimension).cloned(),
                Aspect::LowerBound(dimension) => {
                    Some(point.whole_array_dimensions(self.actual_argument(*position)?)?.get(dimension)?.lower.clone())
                }
            },
        }
    }

    fn presence_term(&self, point: &mut Point<'_, '_>, position: usize) -> Option<Term> {
        let Some(actual) = self.actual_argument(position) else { return Some(constant(0)) };
        let ExpressionKind::Reference(reference) = &actual.kind else { return Some(constant(1)) };
        if let Some(symbol) = point.symbol(reference)
            && reference.as_name().is_some()
            && point.unit.code.resolved.symbol(symbol).is_optional
        {
            return Some(variable_term(point.unit.entry_variable(&ArrayKey::new(symbol, &[]), Aspect::Present)));
        }
        // An actual argument that is not allocated or associated counts as absent.
        if reference.parts.last().is_some_and(|part| part.lists.is_empty())
            && (point.unit.code.is_allocatable(point.statement, reference)
                || point.unit.code.has_pointer_component(point.statement, reference)
                || point.variable(reference)?.is_pointer)
        {
            return None;
        }
        Some(constant(1))
    }

    /// Returns the caller's term for a component of an argument.
    fn component_term(&self, point: &mut Point<'_, '_>, position: usize, entry_value: &EntryValue) -> Option<Term> {
        let ExpressionKind::Reference(reference) = &self.actual_argument(position)?.kind else { return None };
        if reference.parts.iter().any(|part| !part.lists.is_empty()) {
            return None;
        }
        let mut key = point.unit.code.key_of(point.statement, reference)?;
        for component in &entry_value.components {
            key.components.push(point.unit.code.tree.names.get(component)?);
        }
        point.unit.aspect_value(point.state, &key, entry_value.aspect)
    }
}

/// Returns the integer or logical value of an actual argument.
fn argument_value(point: &mut Point<'_, '_>, actual: &Expression) -> Option<Term> {
    if point.is_integer(actual) {
        return Some(point.integer(actual));
    }
    let is_logical = if let ExpressionKind::Reference(reference) = &actual.kind {
        point.is_logical(reference)
    } else {
        matches!(actual.kind, ExpressionKind::Literal(_) | ExpressionKind::Binary(_) | ExpressionKind::Unary(..))
    };
    is_logical.then(|| point.logical_term(actual))
}

/// Instantiates a callee's preconditions, and passes the guard, the condition and the subject of each to `require`.
///
/// The callee's loops, like the caller's, are assumed to run at least once. The callee's branches are not assumed to be
/// taken: a statement in a branch constrains only the calls that take the branch.
pub fn callee_obligations(
    point: &mut Point<'_, '_>,
    call: &ProcedureCall<'_>,
    mut require: impl FnMut(Condition, Condition, Subject),
) {
    let Some(callee) = call.callee() else { return };
    let caller_path = &point.unit.code.tree.source.texts.root().path;
    let mut binding = CallSubstitution::new(callee, call.site);
    for assumption in &callee.assumptions {
        let is_counter =
            |variable: SymbolicVariable| callee.variables[variable.0 as usize].origin == VariableOrigin::Counter;
        let is_loop_range = |conjunct: &Condition| conjunct.any_variable(&mut |variable| is_counter(variable));
        let (loops, branches): (Vec<_>, Vec<_>) = assumption.guard.conjuncts().iter().cloned().partition(is_loop_range);
        let Some(branches) = binding.translate_condition(point, &Condition::all(branches)) else { continue };
        let Some(loops) = binding.translate_condition(point, &Condition::all(loops)) else { continue };
        let Some(condition) = binding.translate_condition(point, &assumption.condition) else { continue };
        // A test that a counter has one particular value also counts as a branch.
        let is_equality = |conjunct: &Condition| matches!(conjunct, Condition::Compare(Relation::Zero, _));
        let (equalities, loops): (Vec<_>, Vec<_>) = loops.conjuncts().iter().cloned().partition(is_equality);
        let guard = Condition::implies(&branches, Condition::all(loops));
        let condition = Condition::implies(&Condition::all(equalities.into_iter().chain([branches])), condition);
        let file = (callee.file != *caller_path).then(|| callee.file.clone());
        let procedure = callee.name.clone();
        let subject = Subject::Callee { procedure, file, line: assumption.line, text: assumption.all_texts() };
        require(guard, condition, subject);
    }
}

/// Records which of the callees' provisos hold at the calls of a statement. A proviso is a condition on the arguments
/// that makes a finding in the callee harmless.
pub fn record_provisos(point: &mut Point<'_, '_>) {
    let calls = point.unit.code.calls(point.statement);
    for call in calls.all.iter().chain(&calls.operations) {
        let Some(callee) = call.callee().filter(|callee| !callee.provisos.is_empty()) else { continue };
        let mut binding = CallSubstitution::new(callee, call.site);
        let mut proviso_results = Vec::new();
        for proviso in &callee.provisos {
            let condition = binding.translate_condition(point, proviso);
            proviso_results.push(condition.is_some_and(|condition| {
                let violation =
                    point.unit.checker().with_background([point.path_condition.clone(), condition.not()], true);
                point.unit.solver.is_impossible(&violation)
            }));
        }
        point.unit.code.callees.record_provisos(call.site, &proviso_results);
    }
}

/// Returns the extents of a called function's result.
pub fn result_shape(point: &mut Point<'_, '_>, reference: &Reference) -> Option<Vec<Term>> {
    let calls = point.unit.code.calls(point.statement);
    let call = calls.call_for(reference)?;
    let callee = call.callee()?;
    let mut binding = CallSubstitution::new(callee, call.site);
    let extents = callee.result_extents.as_ref()?;
    extents.iter().map(|extent| binding.translate_term(point, extent)).collect()
}

/// Returns whether the elements of an actual argument and of its dummy argument differ in storage size, as when complex
/// numbers are passed as pairs of reals. Their element counts are then not comparable.
fn element_sizes_differ(point: &Point<'_, '_>, dummy: Option<SymbolType>, actual: &Expression) -> bool {
    let ExpressionKind::Reference(reference) = &actual.kind else {
        return dummy.is_some_and(|dummy| dummy.is_character());
    };
    let (Some(actual), Some(dummy)) = (point.type_of(reference), dummy) else { return false };
    if dummy.is_character() || actual.is_character() {
        return dummy.is_character() != actual.is_character() || dummy.length != actual.length;
    }
    matches!((dummy.bytes(), actual.bytes()), (Some(dummy_bytes), Some(actual_bytes)) if dummy_bytes != actual_bytes)
}

/// Returns whether an array overlays other storage (EQUIVALENCE, a Cray pointer), so that its extents do not limit it.
fn is_overlaid(point: &Point<'_, '_>, actual: &Expression) -> bool {
    let ExpressionKind::Reference(reference) = &actual.kind else { return false };
    point.variable(reference).is_some_and(|variable| variable.is_equivalenced)
}

/// An actual argument whose dummy argument has an explicit shape. All terms are expressed in the caller's variables.
pub struct ExplicitArgument<'a> {
    pub dummy: String,
    pub actual: &'a Expression,
    /// Whether the callee may change the dummy argument.
    pub is_changed: bool,
    /// The extents of the dummy argument, as `upper - lower + 1`. They may be negative.
    pub extents: Vec<Term>,
    pub lower_bounds: Vec<Term>,
    /// The positions, in array element order, of the furthest elements of the dummy argument that the callee may access
    /// in this call.
    pub accessed_positions: Vec<Term>,
}

/// Returns the furthest accesses in the callee's [`Footprint`] for the argument at `position`, in the caller's terms.
/// The list is empty if the callee is unknown. Returns `None` if the argument is not passed by sequence association;
/// the callee then sees exactly the actual argument. `is_string` says whether the argument is a scalar string.
pub fn passed_footprint(
    point: &mut Point<'_, '_>,
    call: &ProcedureCall<'_>,
    position: usize,
    is_string: bool,
) -> Option<Vec<LastAccess>> {
    let Some(callee) = call.callee() else { return Some(Vec::new()) };
    let dummy_position = (*callee.dummy_positions(call.site).get(position)?)?;
    let is_sequence = |dummy: &&DummySummary| dummy.has_explicit_shape || is_string && dummy.string_length().is_some();
    let dummy = callee.dummies.get(dummy_position).filter(is_sequence)?;
    let mut binding = CallSubstitution::new(callee, call.site);
    Some(binding.translate_accesses(point, &dummy.footprint))
}

/// Returns the arguments of a call whose dummy arguments have an explicit shape.
pub fn explicit_arguments<'a>(point: &mut Point<'_, '_>, call: &ProcedureCall<'a>) -> Vec<ExplicitArgument<'a>> {
    let mut arguments = Vec::new();
    let Some(callee) = call.callee() else { return arguments };
    for (argument, position) in call.site.arguments.iter().zip(callee.dummy_positions(call.site)) {
        let Some(position) = position else { continue };
        let (Some(dummy), Some(actual)) = (callee.dummies.get(position), argument.expression()) else { continue };
        if !dummy.has_explicit_shape {
            continue;
        }
        let Some(dimensions) = &dummy.dimensions else { continue };
        // Without an upper bound, the dummy argument needs only the storage that exists.
        let Some(distances) = signed_extents(dimensions) else { continue };
        if element_sizes_differ(point, dummy.type_, actual) || is_overlaid(point, actual) {
            continue;
        }
        let mut binding = CallSubstitution::new(callee, call.site);
        let extents: Option<Vec<Term>> =
            distances.iter().map(|distance| binding.translate_term(point, distance)).collect();
        let accesses = binding.translate_accesses(point, &dummy.footprint);
        let accessed_positions = accesses.into_iter().map(|access| access.position).collect();
        let lower_bounds: Option<Vec<Term>> =
            dimensions.iter().map(|dimension| binding.translate_term(point, &dimension.lower)).collect();
        let (Some(extents), Some(lower_bounds)) = (extents, lower_bounds) else { continue };
        let (dummy, is_changed) = (dummy.name.clone(), dummy.is_changed);
        arguments.push(ExplicitArgument { dummy, actual, is_changed, extents, lower_bounds, accessed_positions });
    }
    arguments
}
