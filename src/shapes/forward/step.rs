//! The effect of a statement on the symbolic state.

use std::collections::BTreeSet;

use camfort_math::symbolic::{Atom, Condition, constant};
use camfort_project::program::variable_name;
use camfort_semantics::flow::{FlowPosition, canonical, is_statement_function};
use camfort_semantics::names::{BaseType, PartClass, SymbolId, SymbolKind};
use camfort_semantics::values::ArrayKey;
use camfort_syntax::{Expression, Intent, Reference, StatementId, StatementKind, declarative};
use thin_vec::ThinVec;

use super::code::StatementCalls;
use super::point::Point;
use super::region::LoopRegionId;
use super::state::{DimensionBounds, Dimensions, SymbolicState, from_extent};
use super::store::PlaceOrigin;
use super::unit::SymbolicUnit;

/// The position and path condition of a statement's execution.
#[derive(Clone)]
pub struct Execution<'s> {
    pub position: FlowPosition,
    /// The loops that enclose the statement.
    pub chain: &'s [LoopRegionId],
    /// The path condition.
    pub reached: &'s Condition,
}

impl<'t> SymbolicUnit<'t> {
    /// Executes a statement.
    pub fn step(&mut self, state: &mut SymbolicState, at: &Execution<'_>) {
        let tree = self.code.tree;
        let id = self.code.flow.statements[at.position];
        let before = state.clone();
        let kind = &tree.statements[id].kind;
        self.act(&before, state, at, id, kind);
    }

    pub(super) fn point<'p>(
        &'p mut self,
        state: &'p SymbolicState,
        at: &Execution<'_>,
        statement: StatementId,
    ) -> Point<'p, 't> {
        let chain = at.chain.to_vec();
        let bound = chain.iter().flat_map(|&region| self.store.regions[region].names.clone()).collect();
        Point { unit: self, state, statement, chain, reached: at.reached.clone(), bound }
    }

    fn act(
        &mut self,
        before: &SymbolicState,
        state: &mut SymbolicState,
        at: &Execution<'_>,
        id: StatementId,
        kind: &'t StatementKind,
    ) {
        if let StatementKind::If { condition, action } = kind {
            let value = self.point(before, at, id).condition(condition);
            let mut evaluated = before.clone();
            self.define_what_unknown_may(&mut evaluated, at, id, &StatementKind::IfThen(condition.clone()));
            let mut changed = evaluated.clone();
            self.act(&evaluated, &mut changed, at, id, &action.kind);
            let region = at.chain.last().copied().unwrap_or_default();
            *state = self.join(&[(value.not(), evaluated), (value, changed)], region);
            return;
        }
        let known = self.apply(before, state, at, id, kind);
        // Callers can also enter here.
        if let StatementKind::Entry { .. } = kind {
            for &symbol in self.code.mentioned.keys() {
                self.havoc_variable(state, &ArrayKey { symbol, components: Vec::new() }, at);
                self.havoc_arrays(before, state, symbol, at);
            }
        }
        for reference in self.code.reshaped_by(id, kind) {
            if let Some(symbol) = self.code.resolved.symbol_at(id, reference.parts[0].name.name) {
                self.code.forget_aliases(state, canonical(self.code.resolved, symbol));
            }
        }
        self.define_what_unknown_may(state, at, id, kind);
        self.havoc_defined(before, state, at, &known, &mut BTreeSet::new());
        if let StatementKind::Call { procedure } = kind {
            self.move_allocation(before, state, id, procedure);
            self.allocate_by_callee(before, state, at, id);
        }
    }

    /// Applies the effects of a statement that are modelled. Returns the scalars whose new values are known.
    fn apply(
        &mut self,
        before: &SymbolicState,
        state: &mut SymbolicState,
        at: &Execution<'_>,
        id: StatementId,
        kind: &'t StatementKind,
    ) -> BTreeSet<ArrayKey> {
        let mut known: BTreeSet<ArrayKey> = BTreeSet::new();
        match kind {
            StatementKind::Assignment { target, value } if !is_statement_function(self.code.resolved, id, target) => {
                self.assign(before, state, at, id, target, value, &mut known);
            }
            StatementKind::Allocate { objects, options, .. } => {
                for object in objects {
                    self.allocate(before, state, at, id, object, options);
                }
            }
            StatementKind::Deallocate { objects, .. } | StatementKind::Nullify(objects) => {
                for object in objects {
                    if let Some(key) = self.code.key_of(id, object) {
                        state.set_array(key, None);
                    }
                }
            }
            StatementKind::PointerAssignment { target, value } => {
                self.point_to(before, state, at, id, target, value);
            }
            StatementKind::Associate(_) => self.associate(before, state, at, id, kind),
            StatementKind::Block => self.declare_in_block(before, state, id),
            // The variables that these define get unknown values.
            StatementKind::End { .. }
            | StatementKind::CrayPointer(_)
            | StatementKind::Assignment { .. }
            | StatementKind::Call { .. }
            | StatementKind::GoTo(_)
            | StatementKind::ComputedGoTo(..)
            | StatementKind::AssignedGoTo(..)
            | StatementKind::Assign(..)
            | StatementKind::ArithmeticIf(..)
            | StatementKind::Continue
            | StatementKind::Cycle(_)
            | StatementKind::Exit(_)
            | StatementKind::Return(_)
            | StatementKind::Stop { .. }
            | StatementKind::Pause(_)
            | StatementKind::InputOutput(_)
            | StatementKind::ImageControl { .. }
            | StatementKind::If { .. }
            | StatementKind::IfThen(_)
            | StatementKind::ElseIf(..)
            | StatementKind::Else(_)
            | StatementKind::Do { .. }
            | StatementKind::SelectCase(_)
            | StatementKind::Case { .. }
            | StatementKind::SelectType(_)
            | StatementKind::TypeGuard(..)
            | StatementKind::SelectRank(_)
            | StatementKind::RankCase(..)
            | StatementKind::Where { .. }
            | StatementKind::WhereConstruct(_)
            | StatementKind::ElseWhere(..)
            | StatementKind::Forall { .. }
            | StatementKind::ForallConstruct(_)
            | StatementKind::Critical(_)
            | StatementKind::ChangeTeam { .. }
            | StatementKind::MacroStatement(_)
            | StatementKind::Unparsed(_)
            | declarative!() => {}
        }
        known
    }

    #[allow(clippy::too_many_arguments, reason = "they are the statement and its position")]
    fn assign(
        &mut self,
        before: &SymbolicState,
        state: &mut SymbolicState,
        at: &Execution<'_>,
        id: StatementId,
        target: &'t Reference,
        value: &'t Expression,
        known: &mut BTreeSet<ArrayKey>,
    ) {
        let Some(key) = self.code.key_of(id, target) else { return };
        let last_has_list = target.parts.last().is_some_and(|part| !part.lists.is_empty());
        let class = self.code.resolved.classify(self.code.tree, id, target).last().copied();
        let type_ = self.code.resolved.type_of(self.code.tree, id, target).filter(|_| !last_has_list);
        let is_logical = type_.is_some_and(|type_| type_.base == BaseType::Logical);
        let is_integer = type_.is_some_and(|type_| type_.is_integer());
        match class {
            Some(PartClass::Scalar) if is_logical && !self.code.tree.hides(id) => {
                let truth = self.point(before, at, id).truth(value);
                state.set_scalar(key.clone(), truth);
                known.insert(key.clone());
            }
            Some(PartClass::Scalar) if is_integer && !self.code.tree.hides(id) => {
                let mut point = self.point(before, at, id);
                let is_number = point.is_integer(value);
                let term = if is_number { Some(point.integer(value)) } else { None };
                if let Some(term) = term {
                    state.set_scalar(key.clone(), term);
                    known.insert(key.clone());
                }
            }
            Some(PartClass::Array { rank: 1.. }) if !last_has_list && self.code.is_allocatable(id, target) => {
                let mut point = self.point(before, at, id);
                let (old, whole) = (point.dimensions(target), point.whole_array(value));
                let shape = point.shape(value).filter(|_| !point.is_defined_assignment(target, value));
                let new = match shape {
                    // Assigning a scalar does not change the shape.
                    Some(extents) if extents.is_empty() => old,
                    Some(extents) => self.reallocated(old, whole, extents, at),
                    None => old.map(|old| self.fresh_dimensions(&key, old.len(), at)),
                };
                state.set_array(key.clone(), new);
            }
            _ => {}
        }
        // The components of a structure are reallocated or get new targets (10.2.1.3).
        if self.code.is_structure(id, target) {
            self.code.forget_components(state, &key);
        }
    }

    /// Assigns fresh values to all variables that the statement may define, except those whose new value is known.
    /// `renewed` holds the variables that already have fresh values. Renewing a large structure for each of its
    /// references would take quadratic memory.
    fn havoc_defined(
        &mut self,
        before: &SymbolicState,
        state: &mut SymbolicState,
        at: &Execution<'_>,
        known: &BTreeSet<ArrayKey>,
        renewed: &mut BTreeSet<ArrayKey>,
    ) {
        let mut renew = |unit: &mut Self, state: &mut SymbolicState, key: &ArrayKey| {
            if renewed.insert(key.clone()) {
                unit.havoc_variable(state, key, at);
            }
        };
        let id = self.code.flow.statements[at.position];
        let calls = self.code.flow.effects.calls.binary_search(&at.position).is_ok();
        let definitions = &self.code.flow.effects.definitions;
        let first = definitions.as_raw_slice().partition_point(|definition| definition.position < at.position);
        let defined: Vec<ArrayKey> = definitions
            .iter()
            .skip(first)
            .take_while(|definition| definition.position == at.position)
            .map(|definition| ArrayKey {
                symbol: canonical(self.code.resolved, self.code.flow.effects.variables.symbol(definition.variable)),
                components: self.code.flow.effects.variables.components(definition.variable).to_vec(),
            })
            .chain(self.code.changed_arrays.get(&at.position).into_iter().flatten().cloned())
            .collect();
        if defined.is_empty() && !calls {
            return;
        }
        let called = self.code.calls(id);
        let StatementCalls { kept, shared_changes: changed, reshaped, objects, .. } = &*called;
        for key in defined.into_iter().chain(objects.iter().cloned()) {
            for alias in self.code.associated_with(&key).iter().filter(|_| !kept.contains(&key)) {
                renew(self, state, alias);
            }
            // An assignment to a component counts as a definition of the structure, but changes no other component.
            let is_assigned = known.iter().any(|assigned| {
                *assigned == key
                    || !calls && assigned.symbol == key.symbol && assigned.components.starts_with(&key.components)
            });
            if !is_assigned && !kept.contains(&key) && !self.is_constant_in(key.symbol, at) {
                renew(self, state, &key);
                if calls {
                    self.note_what_calls_read(before, state, at, &key);
                }
            }
        }
        if calls && !changed.is_empty() {
            let is_changed = |&symbol: &SymbolId| {
                let in_common = self.code.resolved.symbol(symbol).in_common;
                self.code.is_shared(symbol)
                    && !self.is_constant_in(symbol, at)
                    && changed.has(in_common, || self.code.root(symbol))
                    && variable_name(self.code.tree, self.code.resolved, symbol).is_none_or(|it| called.may_reach(&it))
            };
            let shared: Vec<SymbolId> = self.code.mentioned.keys().copied().filter(is_changed).collect();
            for symbol in shared {
                renew(self, state, &ArrayKey { symbol, components: Vec::new() });
                self.havoc_arrays(before, state, symbol, at);
            }
        }
        if calls {
            for &symbol in reshaped {
                self.code.forget_aliases(state, symbol);
                self.havoc_arrays(before, state, symbol, at);
            }
        }
    }

    /// Assigns fresh values to variables such as `x` in `f(x)` if the declaration of `f` is missing. `f` may be a
    /// function that defines its arguments.
    fn define_what_unknown_may(
        &mut self,
        state: &mut SymbolicState,
        at: &Execution<'_>,
        id: StatementId,
        kind: &StatementKind,
    ) {
        for key in self.code.arguments_of_undeclared(id, kind) {
            if !self.is_constant_in(key.symbol, at) {
                self.havoc_variable(state, &key, at);
            }
        }
    }

    /// Records that a logical variable may depend on a call's arguments if that call defines the variable.
    fn note_what_calls_read(
        &mut self,
        before: &SymbolicState,
        state: &SymbolicState,
        at: &Execution<'_>,
        key: &ArrayKey,
    ) {
        let of = self.code.resolved.symbol(key.symbol);
        let is_logical = key.components.is_empty() && of.type_.is_some_and(|type_| type_.base == BaseType::Logical);
        let place = state.scalars.get(key).and_then(|term| match term.single_term() {
            Some((Atom::SymbolicVariable(place), 1)) => Some(*place),
            _ => None,
        });
        let Some(place) = place.filter(|_| is_logical) else { return };
        let id = self.code.flow.statements[at.position];
        let arguments = self.code.calls(id).arguments();
        let mut point = self.point(before, at, id);
        let reads: Vec<_> = arguments.into_iter().flat_map(|argument| point.reads(argument)).collect();
        self.store.places.add_reads(place, reads);
    }

    /// Assigns fresh values to everything that the statements may change. They must have the same enclosing loops.
    /// Arrays that are assigned as a whole keep their shapes here, because `havoc_assigned` handles them.
    pub fn havoc_at(&mut self, before: &SymbolicState, state: &mut SymbolicState, statements: &[Execution<'_>]) {
        let (mut renewed, mut applied) = (BTreeSet::new(), BTreeSet::new());
        for at in statements {
            self.havoc_implicit(state, at, &mut applied);
            let id = self.code.flow.statements[at.position];
            self.havoc_defined(before, state, at, &BTreeSet::new(), &mut renewed);
            let kind = self.code.tree.statements[id].kind.executed();
            if self.code.assigned_array(id, kind).is_none() {
                for reference in self.code.reshaped_by(id, kind) {
                    self.havoc_shape(before, state, at, reference);
                }
            }
        }
    }

    /// Forgets the shape of a referenced array and of its components.
    pub(super) fn havoc_shape(
        &mut self,
        before: &SymbolicState,
        state: &mut SymbolicState,
        at: &Execution<'_>,
        reference: &Reference,
    ) {
        let id = self.code.flow.statements[at.position];
        let symbol = reference.parts.first().and_then(|part| self.code.resolved.symbol_at(id, part.name.name));
        if let Some(symbol) = symbol {
            self.havoc_arrays(before, state, canonical(self.code.resolved, symbol), at);
            self.code.forget_aliases(state, canonical(self.code.resolved, symbol));
        }
    }

    /// Returns whether a statement cannot change a variable: a named constant, a dummy argument with INTENT(IN), the
    /// variable of an enclosing loop, or a module variable that no callee changes.
    pub(super) fn is_constant_in(&self, symbol: SymbolId, at: &Execution<'_>) -> bool {
        let of = self.code.resolved.symbol(symbol);
        let is_counter = at.chain.iter().any(|&region| {
            let id = self.store.regions[region].of_loop;
            id.is_some_and(|id| {
                let of = &self.code.flow.loops.loops[id];
                of.first != at.position && self.code.counted_by(of.header) == Some(symbol)
            })
        });
        is_counter
            || self.entry.applied.is_fixed(symbol)
            || of.intent == Some(Intent::In)
            || matches!(of.kind, SymbolKind::Parameter(_))
    }

    /// Assigns fresh values to a variable and all its components.
    pub fn havoc_variable(&mut self, state: &mut SymbolicState, key: &ArrayKey, at: &Execution<'_>) {
        let region = at.chain.last().copied().unwrap_or_default();
        let keys: Vec<ArrayKey> = self
            .code
            .mentioned
            .get(&key.symbol)
            .into_iter()
            .flatten()
            .filter(|other| *other != key && other.components.starts_with(&key.components))
            .cloned()
            .chain([key.clone()])
            .collect();
        for key in keys {
            let text = self.code.name_of(&key);
            let term = self.store.places.term(text, region, PlaceOrigin::Opaque(ThinVec::new()));
            state.set_scalar(key, term);
        }
    }

    /// Forgets the shapes of the allocatable and pointer arrays in a variable, including the variable itself.
    pub fn havoc_arrays(
        &mut self,
        before: &SymbolicState,
        state: &mut SymbolicState,
        symbol: SymbolId,
        at: &Execution<'_>,
    ) {
        let of = self.code.resolved.symbol(symbol);
        let is_deferred = of.is_allocatable || of.is_pointer;
        let keys: Vec<ArrayKey> = self.code.mentioned.get(&symbol).into_iter().flatten().cloned().collect();
        for key in keys {
            if key.components.is_empty() && !is_deferred {
                continue;
            }
            let rank = match before.arrays.get(&key) {
                Some(Some(dimensions)) => Some(dimensions.len()),
                Some(None) => None,
                None if key.components.is_empty() => self.entry_dimensions(&key).map(|dimensions| dimensions.len()),
                None => None,
            };
            let mut new = rank.map(|rank| self.fresh_dimensions(&key, rank, at));
            if key.components.is_empty() {
                new = new.map(|unknown| {
                    self.entry.with_allocation_bounds(&mut self.store.places, &key, unknown, Some(state))
                });
            }
            if new.is_some() || !key.components.is_empty() {
                state.set_array(key, new);
            }
        }
    }

    /// Creates dimensions with unknown bounds.
    pub(super) fn fresh_dimensions(&mut self, key: &ArrayKey, rank: usize, at: &Execution<'_>) -> Dimensions {
        let region = at.chain.last().copied().unwrap_or_default();
        let name = self.code.name_of(key);
        let mut dimensions = Vec::with_capacity(rank);
        for dimension in 1..=rank {
            let lower = self.store.places.term(
                format!("lbound({name},{dimension})"),
                region,
                PlaceOrigin::Opaque(ThinVec::new()),
            );
            let text = if rank == 1 { format!("size({name})") } else { format!("size({name},{dimension})") };
            let extent = self.store.places.term(text, region, PlaceOrigin::Opaque(ThinVec::new()));
            if let (Some(definition), Some((Atom::SymbolicVariable(place), _))) =
                (Condition::at_most(&constant(0), &extent), extent.single_term())
            {
                self.store.places.define(*place, definition);
            }
            dimensions.push(from_extent(lower, extent).unwrap_or(DimensionBounds {
                lower: constant(1),
                upper: None,
                extent: None,
            }));
        }
        dimensions.into()
    }
}
