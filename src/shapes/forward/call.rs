//! Instantiates a callee's preconditions as proof obligations at the call site.

use camfort_diagnostics::Rule;
use camfort_math::symbolic::{Condition, Relation, SymbolicVariable, Term, constant, place_term, substitute};
use camfort_project::program::calls::CallSite;
use camfort_semantics::names::{BaseType, SymbolType};
use camfort_semantics::values::ArrayKey;
use camfort_syntax::{Expression, ExpressionKind, Reference};
use rustc_hash::FxHashMap;
use thin_vec::ThinVec;

use super::code::ProcedureCall;
use super::footprint::{Footprint, LastAccess};
use super::obligation::{Obligation, Subject};
use super::point::Point;
use super::state::DimensionBounds;
use super::store::{Aspect, EntryValue, EntryVariable, PlaceInfo, PlaceOrigin};
use super::summary::ProcedureSummary;

/// Maps the symbolic variables of a callee to terms of the caller, for one call.
pub struct CallSubstitution<'c> {
    callee: &'c ProcedureSummary,
    /// The actual argument of each dummy argument.
    actual: Vec<Option<&'c Expression>>,
    terms: FxHashMap<SymbolicVariable, Term>,
}

impl<'c> CallSubstitution<'c> {
    /// Binds the actual arguments of a call to the callee's dummy arguments.
    pub fn new(callee: &'c ProcedureSummary, site: &'c CallSite<'_>) -> Self {
        let mut actual = vec![None; callee.dummies.len()];
        for (argument, position) in site.arguments.iter().zip(callee.positions(site)) {
            if let Some(slot) = position.and_then(|index| actual.get_mut(index)) {
                *slot = argument.expression();
            }
        }
        CallSubstitution { callee, actual, terms: FxHashMap::default() }
    }

    /// Returns the actual argument of a dummy argument.
    pub fn actual(&self, dummy: usize) -> Option<&'c Expression> {
        self.actual.get(dummy).copied().flatten()
    }

    /// Translates a term of the callee into the caller's terms.
    pub fn term(&mut self, point: &mut Point<'_, '_>, term: &Term) -> Option<Term> {
        let mut variables = Vec::new();
        camfort_math::symbolic::places_of(term, &mut variables);
        self.bind(point, variables)?;
        substitute(term, &|variable| self.terms.get(&variable).cloned())
    }

    /// Translates a condition of the callee into the caller's terms.
    pub fn condition(&mut self, point: &mut Point<'_, '_>, condition: &Condition) -> Option<Condition> {
        let mut variables = Vec::new();
        condition.places(&mut variables);
        self.bind(point, variables)?;
        condition.substitute(&|variable| self.terms.get(&variable).cloned())
    }

    /// Translates the callee's furthest accesses to a dummy array into the caller's terms. Omits the accesses that the
    /// arguments of this call rule out.
    pub fn accesses(&mut self, point: &mut Point<'_, '_>, footprint: &Footprint) -> Vec<LastAccess> {
        let bound = footprint.ends.iter().filter_map(|access| {
            let guard = self.condition(point, &access.guard).filter(|guard| *guard != Condition::False)?;
            Some(LastAccess { position: self.term(point, &access.position)?, guard })
        });
        bound.collect()
    }

    fn bind(&mut self, point: &mut Point<'_, '_>, variables: Vec<SymbolicVariable>) -> Option<()> {
        let mut pending = variables;
        let mut copied: Vec<(SymbolicVariable, SymbolicVariable)> = Vec::new();
        while let Some(variable) = pending.pop() {
            if self.terms.contains_key(&variable) {
                continue;
            }
            let info = self.callee.places.get(variable.0 as usize)?;
            let caller_term = match &info.origin {
                PlaceOrigin::Entry(entry) => self.entry(point, entry),
                PlaceOrigin::Element
                | PlaceOrigin::Counted
                | PlaceOrigin::Joined
                | PlaceOrigin::Opaque(_)
                | PlaceOrigin::Data(_) => None,
            };
            let term = match caller_term {
                Some(term) => term,
                None => {
                    let origin = match &info.origin {
                        PlaceOrigin::Entry(_)
                        | PlaceOrigin::Element
                        | PlaceOrigin::Opaque(_)
                        | PlaceOrigin::Data(_) => PlaceOrigin::Opaque(ThinVec::new()),
                        origin @ (PlaceOrigin::Counted | PlaceOrigin::Joined) => origin.clone(),
                    };
                    let region = point.region();
                    let copy = PlaceInfo { text: info.text.clone(), region, origin, definition: None };
                    let copy = point.unit.store.places.add(copy);
                    if let Some(definition) = &info.definition {
                        definition.places(&mut pending);
                    }
                    copied.push((variable, copy));
                    place_term(copy)
                }
            };
            self.terms.insert(variable, term);
        }
        for (variable, copy) in copied {
            if let Some(definition) = &self.callee.places[variable.0 as usize].definition {
                let definition = definition.substitute(&|variable| self.terms.get(&variable).cloned())?;
                point.unit.store.places.define(copy, definition);
            }
        }
        Some(())
    }

    /// Returns the caller's term for an entry value of the callee.
    fn entry(&self, point: &mut Point<'_, '_>, entry: &EntryValue) -> Option<Term> {
        match &entry.root {
            EntryVariable::Local => None,
            EntryVariable::Global(name) => point.unit.global(point.state, name, &entry.components, entry.aspect),
            EntryVariable::Dummy(position) => match entry.aspect {
                Aspect::Present => self.present(point, *position),
                Aspect::Storage => point.unit.source.storage(point, self.actual(*position)?),
                Aspect::Value if entry.components.is_empty() => value(point, self.actual(*position)?),
                Aspect::Value | Aspect::Extent(_) | Aspect::Lower(_) if !entry.components.is_empty() => {
                    self.component(point, *position, entry)
                }
                Aspect::Extent(dimension) => point.shape(self.actual(*position)?)?.get(dimension).cloned(),
                Aspect::Lower(dimension) => {
                    Some(point.whole_array(self.actual(*position)?)?.get(dimension)?.lower.clone())
                }
                Aspect::Value => None,
            },
        }
    }

    fn present(&self, point: &mut Point<'_, '_>, position: usize) -> Option<Term> {
        let Some(actual) = self.actual(position) else { return Some(constant(0)) };
        if let ExpressionKind::Reference(reference) = &actual.kind
            && let Some(symbol) = point.symbol(reference)
            && reference.as_name().is_some()
        {
            let variable = point.unit.code.resolved.symbol(symbol);
            if variable.is_optional {
                let key = ArrayKey { symbol, components: Vec::new() };
                return Some(place_term(point.unit.entry_place(&key, Aspect::Present)));
            }
        }
        // An actual argument that is not allocated or associated counts as absent.
        if let ExpressionKind::Reference(reference) = &actual.kind
            && reference.parts.last().is_some_and(|part| part.lists.is_empty())
            && (point.unit.code.is_allocatable(point.statement, reference)
                || point.unit.code.has_pointer_component(point.statement, reference)
                || point.unit.code.resolved.symbol(point.symbol(reference)?).is_pointer)
        {
            return None;
        }
        Some(constant(1))
    }

    /// Returns the caller's term for a component of an argument.
    fn component(&self, point: &mut Point<'_, '_>, position: usize, entry: &EntryValue) -> Option<Term> {
        let ExpressionKind::Reference(reference) = &self.actual(position)?.kind else { return None };
        if reference.parts.iter().any(|part| !part.lists.is_empty()) {
            return None;
        }
        let symbol = camfort_semantics::flow::canonical(point.unit.code.resolved, point.symbol(reference)?);
        let mut key = ArrayKey::canonical(point.unit.code.resolved, symbol, &reference.parts);
        for component in &entry.components {
            key.components.push(point.unit.code.tree.names.get(component)?);
        }
        match entry.aspect {
            Aspect::Value => point.unit.value(point.state, &key),
            Aspect::Extent(dimension) => point.unit.known_dimensions(point.state, &key)?.get(dimension)?.extent.clone(),
            Aspect::Lower(dimension) => {
                Some(point.unit.known_dimensions(point.state, &key)?.get(dimension)?.lower.clone())
            }
            Aspect::Present | Aspect::Storage => None,
        }
    }
}

/// Returns the integer or logical value of an actual argument.
fn value(point: &mut Point<'_, '_>, actual: &Expression) -> Option<Term> {
    if point.is_integer(actual) {
        return Some(point.integer(actual));
    }
    let is_logical = match &actual.kind {
        ExpressionKind::Reference(reference) => {
            let type_ = point.unit.code.resolved.type_of(point.unit.code.tree, point.statement, reference);
            type_.is_some_and(|type_| type_.base == BaseType::Logical)
        }
        ExpressionKind::Literal(_) | ExpressionKind::Binary(_) | ExpressionKind::Unary(..) => true,
        ExpressionKind::Complex(_)
        | ExpressionKind::Substring(..)
        | ExpressionKind::Parenthesised(_)
        | ExpressionKind::ArrayConstructor { .. }
        | ExpressionKind::ImpliedDo(_)
        | ExpressionKind::Conditional(..)
        | ExpressionKind::PercentFunction(..)
        | ExpressionKind::Nil
        | ExpressionKind::Star
        | ExpressionKind::Repeat(..) => false,
    };
    is_logical.then(|| point.truth(actual))
}

/// Instantiates a callee's preconditions as obligations under `rule`.
///
/// The callee's loops, like the caller's, are assumed to run at least once. The callee's branches are not assumed to be
/// taken: a statement in a branch constrains only the calls that take the branch.
pub fn callee_obligations(point: &mut Point<'_, '_>, call: &ProcedureCall<'_>, rule: &'static Rule) -> Vec<Obligation> {
    let mut obligations = Vec::new();
    let Some(callee) = call.callee() else { return obligations };
    let caller_path = &point.unit.code.tree.source.texts.root().path;
    let mut binding = CallSubstitution::new(callee, call.site);
    for assumption in callee.assumptions.iter().filter(|assumption| assumption.is_exact || assumption.depends_on_data) {
        let is_counter = |variable: SymbolicVariable| callee.places[variable.0 as usize].origin == PlaceOrigin::Counted;
        let (loops, branches): (Vec<_>, Vec<_>) = assumption
            .guard
            .conjuncts()
            .iter()
            .cloned()
            .partition(|part| part.any_place(&mut |variable| is_counter(variable)));
        let Some(branches) = binding.condition(point, &Condition::all(branches)) else { continue };
        let Some(loops) = binding.condition(point, &Condition::all(loops)) else { continue };
        let Some(condition) = binding.condition(point, &assumption.condition) else { continue };
        // A test that a counter has one particular value also counts as a branch.
        let is_equality = |part: &Condition| matches!(part, Condition::Compare(Relation::Zero, _));
        let (equalities, loops): (Vec<_>, Vec<_>) = loops.conjuncts().iter().cloned().partition(is_equality);
        let guard = Condition::implies(&branches, Condition::all(loops));
        let condition = Condition::implies(&Condition::all(equalities.into_iter().chain([branches])), condition);
        // Other data may avoid the statement, so the call is never certain to fail.
        let avoided = assumption.depends_on_data.then(|| {
            let origin = PlaceOrigin::Data(ThinVec::new());
            let info = PlaceInfo { text: "the data".into(), region: point.region(), origin, definition: None };
            Condition::Logical(point.unit.store.places.add(info), true)
        });
        let condition = Condition::any(avoided.into_iter().chain([condition]));
        let span = call.site.span;
        let file = (assumption.file != *caller_path).then(|| assumption.file.clone());
        let procedure = callee.name.clone();
        let subject = Subject::Callee { procedure, file, line: assumption.line, text: assumption.all_texts() };
        obligations.push(Obligation { rule, span, guard, condition, regions: Vec::new(), subject, tolerance: None });
    }
    obligations
}

/// Records which of the callees' provisos hold at the calls of a statement. A proviso is a condition on the arguments
/// that makes a finding in the callee harmless.
pub fn note_provisos(point: &mut Point<'_, '_>) {
    let calls = point.unit.code.calls(point.statement);
    for call in calls.all.iter().chain(&calls.operations) {
        let Some(callee) = call.callee() else { continue };
        if callee.provisos.is_empty() {
            continue;
        }
        let mut binding = CallSubstitution::new(callee, call.site);
        let mut proviso_results = Vec::new();
        for proviso in &callee.provisos {
            let condition = binding.condition(point, proviso);
            proviso_results.push(condition.is_some_and(|condition| {
                let broken = point.unit.checker().with_known([point.reached.clone(), condition.not()], true);
                point.unit.solver.is_impossible(&broken)
            }));
        }
        point.unit.code.callees.note_call(call.site, &proviso_results);
    }
}

/// Returns the extents of a called function's result.
pub fn result_shape(point: &mut Point<'_, '_>, reference: &Reference) -> Option<Vec<Term>> {
    let calls = point.unit.code.calls(point.statement);
    let call = calls.made_by(reference)?;
    let callee = call.callee()?;
    let mut binding = CallSubstitution::new(callee, call.site);
    let extents = callee.result.as_ref()?;
    extents.iter().map(|extent| binding.term(point, extent)).collect()
}

/// Returns whether the elements of an actual argument and of its dummy argument differ in storage size, as when complex
/// numbers are passed as pairs of reals. Their element counts are then not comparable.
fn has_other_elements(point: &Point<'_, '_>, dummy: Option<SymbolType>, actual: &Expression) -> bool {
    let ExpressionKind::Reference(reference) = &actual.kind else {
        return dummy.is_some_and(|dummy| dummy.is_character());
    };
    let Some(actual) = point.unit.code.resolved.type_of(point.unit.code.tree, point.statement, reference) else {
        return false;
    };
    let Some(dummy) = dummy else { return false };
    if dummy.is_character() || actual.is_character() {
        return dummy.is_character() != actual.is_character() || dummy.length != actual.length;
    }
    matches!((dummy.bytes(), actual.bytes()), (Some(dummy_bytes), Some(actual_bytes)) if dummy_bytes != actual_bytes)
}

/// Returns whether an array overlays other storage (EQUIVALENCE, a Cray pointer), so that its extents do not limit it.
fn is_overlaid(point: &Point<'_, '_>, actual: &Expression) -> bool {
    let ExpressionKind::Reference(reference) = &actual.kind else { return false };
    point.symbol(reference).is_some_and(|symbol| point.unit.code.resolved.symbol(symbol).equivalenced)
}

/// An actual argument whose dummy argument has an explicit shape. All terms are expressed in the caller's variables.
pub struct ExplicitArgument<'a> {
    /// The name of the dummy argument.
    pub dummy: String,
    /// The actual argument.
    pub actual: &'a Expression,
    /// Whether the callee may change the dummy argument.
    pub is_changed: bool,
    /// The extents of the dummy argument, as `upper - lower + 1`. They may be negative.
    pub extents: Vec<Term>,
    /// The lower bounds of the dummy argument.
    pub lower_bounds: Vec<Term>,
    /// The positions, in array element order, of the furthest elements of the dummy argument that the callee may access
    /// in this call.
    pub accessed: Vec<Term>,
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
    let dummy_position = (*callee.positions(call.site).get(position)?)?;
    let dummy = callee
        .dummies
        .get(dummy_position)
        .filter(|dummy| dummy.is_explicit || is_string && dummy.string_length().is_some())?;
    let mut binding = CallSubstitution::new(callee, call.site);
    Some(binding.accesses(point, &dummy.footprint))
}

/// Returns the arguments of a call whose dummy arguments have an explicit shape.
pub fn explicit_arguments<'a>(point: &mut Point<'_, '_>, call: &ProcedureCall<'a>) -> Vec<ExplicitArgument<'a>> {
    let mut arguments = Vec::new();
    let Some(callee) = call.callee() else { return arguments };
    for (argument, position) in call.site.arguments.iter().zip(callee.positions(call.site)) {
        let Some(position) = position else { continue };
        let (Some(dummy), Some(actual)) = (callee.dummies.get(position), argument.expression()) else { continue };
        let Some(dimensions) = dummy.dimensions.as_ref().filter(|_| dummy.is_explicit) else { continue };
        // Without an upper bound, the dummy argument needs only the storage that exists.
        let Some(distances) = dimensions.iter().map(DimensionBounds::distance).collect::<Option<Vec<Term>>>() else {
            continue;
        };
        if has_other_elements(point, dummy.type_, actual) || is_overlaid(point, actual) {
            continue;
        }
        let mut binding = CallSubstitution::new(callee, call.site);
        let extents: Option<Vec<Term>> = distances.iter().map(|distance| binding.term(point, distance)).collect();
        let accessed = binding.accesses(point, &dummy.footprint).into_iter().map(|access| access.position).collect();
        let lower_bounds: Option<Vec<Term>> =
            dimensions.iter().map(|dimension| binding.term(point, &dimension.lower)).collect();
        let (Some(extents), Some(lower_bounds)) = (extents, lower_bounds) else { continue };
        arguments.push(ExplicitArgument {
            dummy: dummy.name.clone(),
            actual,
            is_changed: dummy.is_changed,
            extents,
            lower_bounds,
            accessed,
        });
    }
    arguments
}
