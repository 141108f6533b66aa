//! A unit under analysis: its symbolic variables, its state on entry, and the known facts.

use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use rustc_hash::{FxHashMap, FxHashSet};

use crate::flow::{FlowPosition, UnitFlow, selector_of};
use crate::names::{Resolved, ScopeKind, SymbolId};
use crate::solve::conditions::ConditionSolver;
use crate::symbolic::{Atom, Condition, SymbolicVariable, Term, constant, difference, maximum, place_term};
use crate::syntax::{ArraySpec, DimensionSpec, Expression, ExpressionKind, Reference, StatementId, Tree};
use crate::values::ArrayKey;

use super::applied::{AppliedFacts, ProgramFacts, StatedInUnit};
use super::called::StatementCalls;
use super::declared::{DeclaredArrays, Mentioned};
use super::definition::Deferred;
use super::facts::Facts;
use super::initial::InitialValues;
use super::obligation::{DemandSource, NamedArray};
use super::place::{Aspect, EntryValue, EntryVariable, PlaceInfo, PlaceOrigin, Places};
use super::point::Point;
use super::region::{LoopRegion, LoopRegionId, LoopRegions, Replacements};
use super::state::{ArrayElement, DimensionBounds, Dimensions, SymbolicState};
use super::summary::Callees;

/// A unit under analysis.
pub struct SymbolicUnit<'t> {
    /// The syntax tree of the file.
    pub tree: &'t Tree,
    /// The resolved names of the file.
    pub resolved: &'t Resolved,
    /// The flow of the unit.
    pub flow: &'t UnitFlow,
    /// The arrays that the file declares.
    pub declared: &'t DeclaredArrays<'t>,
    /// The initial values that the file declares.
    pub initial: &'t InitialValues<'t>,
    /// The analysis that generates the obligations.
    pub source: &'t dyn DemandSource,
    /// The summaries of its callees.
    pub callees: &'t dyn Callees,
    /// Its dummy arguments in order.
    pub dummies: Vec<Option<SymbolId>>,
    /// Variables of this unit or its hosts that internal procedures may change.
    pub changed_by_internal: &'t BTreeSet<SymbolId>,
    /// The scalars and arrays that it mentions, keyed by the base name.
    pub mentioned: BTreeMap<SymbolId, BTreeSet<ArrayKey>>,
    /// The associate names, each with the part of a variable that it denotes.
    pub(super) associations: Vec<(SymbolId, ArrayKey)>,
    /// Its symbolic variables.
    pub places: Places,
    /// Its loops.
    pub regions: LoopRegions,
    /// The solver for conditions.
    pub solver: ConditionSolver,
    /// The positions of calls that may end the program, according to the known summaries.
    pub stopping_calls: Vec<FlowPosition>,
    /// The guard of each conditional call, keyed by the truth variable for "the call returns".
    pub leading_to_calls: FxHashMap<SymbolicVariable, Condition>,
    /// The first statement with a call that may end the program under unknown conditions.
    pub(super) unmodelled_end: Option<StatementId>,
    /// The conditions that hold because calls returned.
    pub(super) came_back: FxHashSet<Condition>,
    /// The path condition and the state at each exit of the unit.
    pub(super) exits: Vec<(Condition, SymbolicState)>,
    /// The use of the facts that were derived from the whole program.
    pub(super) applied: AppliedFacts<'t>,
    /// The use of the facts of the configuration.
    pub(super) stated: StatedInUnit<'t>,
    /// Whether calls are temporarily assumed to return.
    pub takes_calls_to_return: bool,
    /// The facts recorded so far.
    pub facts: Facts,
    calls: FxHashMap<StatementId, Rc<StatementCalls<'t>>>,
    entry_places: FxHashMap<(ArrayKey, Aspect), SymbolicVariable>,
    /// The variable or named constant that each symbolic entry value represents.
    pub(super) entry_symbols: FxHashMap<SymbolicVariable, SymbolId>,
    /// The variables that may be arguments of functions whose declarations are missing.
    pub(super) passed_to_undeclared: OnceCell<FxHashSet<SymbolId>>,
    entry_arrays: FxHashMap<ArrayKey, Option<Dimensions>>,
    inquired_bounds: FxHashMap<(LoopRegionId, Term, Term), Term>,
    /// The integer arrays whose elements are referenced, keyed by the positions at which they may change.
    pub(super) changed_arrays: FxHashMap<FlowPosition, Vec<ArrayKey>>,
    /// The values of array elements that were read.
    pub(super) elements: FxHashMap<ArrayElement, Term>,
    pub(super) replacements: Replacements,
    /// The symbolic variables whose definitions have not been built yet.
    pub(super) deferred: FxHashMap<SymbolicVariable, Deferred>,
}

/// The inputs for the analysis of a unit.
pub struct UnitParts<'t> {
    /// The syntax tree of the file.
    pub tree: &'t Tree,
    /// The resolved names of the file.
    pub resolved: &'t Resolved,
    /// The flow of the unit.
    pub flow: &'t UnitFlow,
    /// The arrays that the file declares.
    pub declared: &'t DeclaredArrays<'t>,
    /// The initial values that the file declares.
    pub initial: &'t InitialValues<'t>,
    /// The analysis that generates the obligations.
    pub source: &'t dyn DemandSource,
    /// The summaries of its callees.
    pub callees: &'t dyn Callees,
    /// Its dummy arguments in order.
    pub dummies: Vec<Option<SymbolId>>,
    /// Variables of this unit or its hosts that internal procedures may change.
    pub changed_by_internal: &'t BTreeSet<SymbolId>,
    /// The facts of the whole program.
    pub program: ProgramFacts<'t>,
}

impl<'t> SymbolicUnit<'t> {
    /// Creates a unit that has not been executed yet.
    pub fn new(parts: UnitParts<'t>, regions: LoopRegions, solver: ConditionSolver) -> Self {
        let UnitParts {
            tree,
            resolved,
            flow,
            declared,
            initial,
            source,
            callees,
            dummies,
            changed_by_internal,
            program,
        } = parts;
        let Mentioned { variables: mentioned, changed_arrays } = Mentioned::new(tree, resolved, flow);
        let mut made = SymbolicUnit {
            tree,
            resolved,
            flow,
            declared,
            initial,
            source,
            callees,
            dummies,
            changed_by_internal,
            mentioned,
            associations: Vec::new(),
            places: Places::default(),
            regions,
            solver,
            stopping_calls: Vec::new(),
            leading_to_calls: FxHashMap::default(),
            unmodelled_end: None,
            came_back: FxHashSet::default(),
            exits: Vec::new(),
            applied: AppliedFacts::new(program, tree.unit_name(flow.unit).map_or("", |name| tree.names.text(name))),
            stated: StatedInUnit::default(),
            takes_calls_to_return: false,
            facts: Facts::default(),
            calls: FxHashMap::default(),
            entry_places: FxHashMap::default(),
            entry_symbols: FxHashMap::default(),
            passed_to_undeclared: OnceCell::new(),
            entry_arrays: FxHashMap::default(),
            inquired_bounds: FxHashMap::default(),
            changed_arrays,
            elements: FxHashMap::default(),
            replacements: Replacements::default(),
            deferred: FxHashMap::default(),
        };
        let associations = made.mentioned.keys().filter_map(|&name| {
            let (id, selector) = selector_of(tree, resolved, name)?;
            let ExpressionKind::Reference(reference) = &selector.kind else { return None };
            Some((name, made.key_of(id, reference)?))
        });
        made.associations = associations.collect();
        made.find_fixed_variables();
        for (position, &id) in flow.statements.iter_enumerated() {
            let calls = made.found_calls(id);
            if calls.has_stop() {
                made.stopping_calls.push(position);
            }
            made.calls.insert(id, Rc::new(calls));
        }
        made
    }

    /// Returns the calls of a statement.
    pub fn calls(&self, id: StatementId) -> Rc<StatementCalls<'t>> {
        self.calls.get(&id).cloned().unwrap_or_default()
    }

    /// Returns the value of a scalar in a state, or `None` if it may change without being named.
    pub fn value(&mut self, state: &SymbolicState, key: &ArrayKey) -> Option<Term> {
        if !self.has_own_values(key.symbol) {
            return None;
        }
        if let Some(term) = state.scalars.get(key) {
            return Some(term.clone());
        }
        // A component that only callees name has changed whenever its parent has.
        let whole = |length: usize| ArrayKey { symbol: key.symbol, components: key.components[..length].to_vec() };
        let is_mentioned = || self.mentioned.get(&key.symbol).is_some_and(|keys| keys.contains(key));
        if (0..key.components.len()).any(|length| state.scalars.contains_key(&whole(length))) && !is_mentioned() {
            return None;
        }
        Some(place_term(self.entry_place(key, Aspect::Value)))
    }

    /// Returns whether a variable changes only where it is named, or in a procedure that can access it.
    pub(super) fn has_own_values(&self, symbol: SymbolId) -> bool {
        let of = self.resolved.symbol(symbol);
        !(of.is_volatile || of.equivalenced || of.is_pointer || of.is_target)
    }

    /// Returns the symbolic variable for an entry value.
    pub fn entry_place(&mut self, key: &ArrayKey, aspect: Aspect) -> SymbolicVariable {
        if let Some(&known) = self.entry_places.get(&(key.clone(), aspect)) {
            return known;
        }
        let names = &self.tree.names;
        let components: Vec<String> = key.components.iter().map(|&name| names.text(name).to_owned()).collect();
        let mut name = names.text(self.resolved.symbol(key.symbol).name).to_owned();
        components.iter().for_each(|component| name += &format!("%{component}"));
        let text = match aspect {
            Aspect::Value => name,
            Aspect::Extent(dimension) => match self.rank_of(key) {
                Some(1) => format!("size({name})"),
                _ => format!("size({name},{})", dimension + 1),
            },
            Aspect::Lower(dimension) => format!("lbound({name},{})", dimension + 1),
            Aspect::Present => format!("present({name})"),
            Aspect::Storage => format!("the storage of {name}"),
        };
        let module_size = if aspect == Aspect::Value { self.module_size(key, &text) } else { None };
        let place = module_size.unwrap_or_else(|| {
            let origin = PlaceOrigin::Entry(EntryValue { root: self.root(key.symbol), components, aspect }.into());
            self.places.add(PlaceInfo { text: text.into(), region: LoopRegionId::new(0), origin, definition: None })
        });
        if let Aspect::Extent(_) = aspect
            && let Some(definition) = Condition::at_most(&constant(0), &place_term(place))
        {
            self.places.define(place, definition);
        }
        self.entry_symbols.insert(place, key.symbol);
        self.entry_places.insert((key.clone(), aspect), place);
        self.apply_facts(key, aspect, place);
        place
    }

    fn rank_of(&self, key: &ArrayKey) -> Option<u8> {
        if !key.components.is_empty() {
            return None;
        }
        self.resolved.symbol(key.symbol).shape.as_ref().map(|shape| shape.rank)
    }

    /// Returns the identity by which callers know a variable.
    pub fn root(&self, symbol: SymbolId) -> EntryVariable {
        if let Some(at) = self.dummies.iter().position(|dummy| *dummy == Some(symbol)) {
            return EntryVariable::Dummy(at);
        }
        self.declared.global_name(self.tree, self.resolved, symbol).map_or(EntryVariable::Local, EntryVariable::Global)
    }

    /// Returns the symbol of the variable that all units know by a name, if this unit mentions it.
    pub(super) fn global_symbol(&self, name: &str) -> Option<SymbolId> {
        let is_this = |root: EntryVariable| matches!(root, EntryVariable::Global(global) if global == name);
        self.mentioned.keys().copied().find(|&symbol| is_this(self.root(symbol)))
    }

    /// Returns the value of a variable with this program-wide name, if the unit mentions it.
    pub fn global(&mut self, state: &SymbolicState, name: &str, components: &[String], aspect: Aspect) -> Option<Term> {
        if aspect == Aspect::Value
            && let Some(value) = self.fixed_value(name)
        {
            return Some(value);
        }
        let symbol = self.global_symbol(name)?;
        let components = components.iter().map(|component| self.tree.names.get(component)).collect::<Option<_>>()?;
        let key = ArrayKey { symbol, components };
        match aspect {
            Aspect::Value => self.value(state, &key),
            Aspect::Present | Aspect::Storage => None,
            Aspect::Extent(at) => self.known_dimensions(state, &key)?.get(at)?.extent.clone(),
            Aspect::Lower(at) => Some(self.known_dimensions(state, &key)?.get(at)?.lower.clone()),
        }
    }

    /// Returns the dimensions of an array or component, if they have been evaluated or changed already.
    pub fn known_dimensions(&mut self, state: &SymbolicState, key: &ArrayKey) -> Option<Dimensions> {
        match state.arrays.get(key) {
            Some(known) => known.clone(),
            None if key.components.is_empty() => self.entry_dimensions(key),
            None => self.entry_arrays.get(key).cloned().flatten(),
        }
    }

    /// Returns whether a variable is non-local or may be changed by an internal procedure.
    pub fn is_shared(&self, symbol: SymbolId) -> bool {
        let of = self.resolved.symbol(symbol);
        let owner = self.resolved.scope_kind(of.scope);
        let is_of_host = matches!(owner, ScopeKind::Unit(unit) if unit != self.flow.unit);
        // A name that may be declared in a missing file may be in COMMON or in a module.
        of.is_doubtful || of.in_common || of.use_associated || is_of_host || self.changed_by_internal.contains(&symbol)
    }

    /// Returns the dimensions of a referenced array in a state. `symbol` is the symbol of the reference's first name.
    pub fn dimensions(
        &mut self,
        state: &SymbolicState,
        statement: StatementId,
        symbol: SymbolId,
        reference: &Reference,
    ) -> Option<Dimensions> {
        let key = ArrayKey::new(symbol, &reference.parts);
        let (_, before) = reference.parts.split_last()?;
        let is_one_array = before.iter().all(|part| part.lists.is_empty());
        if is_one_array && let Some(known) = state.arrays.get(&key) {
            return known.clone().or_else(|| self.dimensions_from_facts(&key, state));
        }
        if reference.parts.len() == 1 {
            return self.entry_dimensions(&key);
        }
        let shapes = self.resolved.shapes(self.tree, statement, reference);
        let shape = (*shapes.last()?)?.clone();
        let is_constant = !shape.bounds.is_empty()
            && shape.bounds.iter().all(|bounds| bounds.lower.is_some() && bounds.upper.is_some());
        if is_constant {
            return shape.bounds.iter().map(|bounds| constant_dimension(bounds.lower?, bounds.upper?)).collect();
        }
        if !is_one_array {
            return None;
        }
        if let Some(known) = self.entry_arrays.get(&key) {
            return known.clone();
        }
        let made = self.deferred(&key, usize::from(shape.rank));
        self.entry_arrays.insert(key, made.clone());
        made
    }

    /// Returns the dimensions on entry of an array that is not a component.
    pub fn entry_dimensions(&mut self, key: &ArrayKey) -> Option<Dimensions> {
        if let Some(known) = self.entry_arrays.get(key) {
            return known.clone();
        }
        // The bounds may refer to the array itself.
        self.entry_arrays.insert(key.clone(), None);
        let made = self.make_dimensions(key);
        self.entry_arrays.insert(key.clone(), made.clone());
        made
    }

    fn make_dimensions(&mut self, key: &ArrayKey) -> Option<Dimensions> {
        let of = self.resolved.symbol(key.symbol);
        let shape = of.shape.as_ref()?;
        let known: Option<Dimensions> =
            shape.bounds.iter().map(|bounds| constant_dimension(bounds.lower?, bounds.upper?)).collect();
        let rank = usize::from(shape.rank);
        if !key.components.is_empty() || rank == 0 {
            return None;
        }
        let (is_dummy, in_common, is_overlaid) = (of.is_dummy, of.in_common, of.equivalenced);
        let is_deferred = of.is_allocatable || of.is_pointer;
        match self.declared.spec(key.symbol) {
            Some((statement, spec)) if spec.dimensions.len() == rank => {
                if is_deferred {
                    return self.deferred(key, rank);
                }
                let owner = self.resolved.scope_kind(of.scope);
                let is_own = matches!(owner, ScopeKind::Unit(unit) if unit == self.flow.unit);
                if !is_own && known.is_none() {
                    return None;
                }
                // For an array that overlays other storage (EQUIVALENCE, a Cray pointer), an extent of 1 is not a limit
                // either.
                let has_open_end =
                    is_dummy || is_overlaid || (in_common && self.declared.is_last_in_common(key.symbol));
                self.declared_dimensions(&SymbolicState::default(), statement, spec, key, has_open_end)
            }
            _ if is_deferred => self.deferred(key, rank),
            _ if shape.bounds.len() == rank => known,
            _ => None,
        }
    }

    /// Evaluates the declared dimensions of an array in a state.
    pub fn declared_dimensions(
        &mut self,
        state: &SymbolicState,
        statement: StatementId,
        spec: &ArraySpec,
        key: &ArrayKey,
        has_open_end: bool,
    ) -> Option<Dimensions> {
        let rank = spec.dimensions.len();
        let mut dimensions = Vec::with_capacity(rank);
        for (at, dimension) in spec.dimensions.iter().enumerate() {
            let mut bound = |expression: &Expression| {
                let mut point = self.point_on_entry(state, statement);
                if point.is_integer(expression) { Some(point.integer(expression)) } else { None }
            };
            let is_last = at + 1 == rank;
            dimensions.push(match dimension {
                DimensionSpec::Explicit(lower, upper) => {
                    let is_one = lower.is_none() && is_last && has_open_end;
                    let lower = lower.as_ref().map_or(Some(constant(1)), &mut bound)?;
                    let upper = bound(upper)?;
                    let is_open = is_one && upper.as_constant() == Some(1);
                    let made = explicit_dimension(lower, upper)?;
                    if is_open { DimensionBounds { upper: None, ..made } } else { made }
                }
                DimensionSpec::Star(lower) => {
                    let lower = lower.as_ref().map_or(Some(constant(1)), &mut bound)?;
                    DimensionBounds { lower, upper: None, extent: None }
                }
                DimensionSpec::Colon(lower) => {
                    let lower = lower.as_ref().map_or(Some(constant(1)), &mut bound)?;
                    let extent = place_term(self.entry_place(key, Aspect::Extent(at)));
                    from_extent(lower, extent)?
                }
            });
        }
        Some(dimensions.into())
    }

    /// Returns the dimensions that an allocation or a pointer assignment gave an array before the unit was entered.
    fn deferred(&mut self, key: &ArrayKey, rank: usize) -> Option<Dimensions> {
        let unknown = (0..rank).map(|at| {
            let lower = place_term(self.entry_place(key, Aspect::Lower(at)));
            from_extent(lower, place_term(self.entry_place(key, Aspect::Extent(at))))
        });
        let unknown = unknown.collect::<Option<Dimensions>>()?;
        Some(self.with_allocation_bounds(key, unknown, None))
    }

    /// Creates a point at which declarations are evaluated.
    fn point_on_entry<'p>(&'p mut self, state: &'p SymbolicState, statement: StatementId) -> Point<'p, 't> {
        Point { unit: self, state, statement, chain: Vec::new(), reached: Condition::True, bound: Vec::new() }
    }

    /// Returns the dummy arrays of rank 2 or more whose declarations specify their shape.
    pub fn shaped_dummies(&mut self) -> Vec<NamedArray> {
        let mut found = Vec::new();
        for symbol in self.dummies.clone().into_iter().flatten() {
            let of = self.resolved.symbol(symbol);
            let is_shaped = of.shape.as_ref().is_some_and(|shape| shape.rank >= 2 && shape.is_explicit);
            if !is_shaped {
                continue;
            }
            let name = self.tree.names.text(of.name).to_owned();
            if let Some(dimensions) = self.entry_dimensions(&ArrayKey { symbol, components: Vec::new() }) {
                let extents = dimensions.iter().map(|dimension| dimension.extent.clone()).collect();
                found.push(NamedArray { name, extents, is_contract: false, has_named_bounds: false });
            }
        }
        found
    }

    /// Returns the symbolic variable for the result of a bound inquiry. The first request creates and defines it.
    pub fn inquired_bound(
        &mut self,
        of: (LoopRegionId, Term, Term),
        make: impl FnOnce(&mut Self) -> (Term, Condition),
    ) -> Term {
        if let Some(known) = self.inquired_bounds.get(&of) {
            return known.clone();
        }
        let (term, definition) = make(self);
        if let Some((Atom::SymbolicVariable(place), 1)) = term.single_term() {
            self.places.define(*place, definition);
        }
        self.inquired_bounds.insert(of, term.clone());
        term
    }

    /// Adds a region inside a statement, for FORALL or an implied DO.
    pub fn local_region(&mut self, parent: LoopRegionId) -> LoopRegionId {
        let (first, end) = (FlowPosition::new(1), FlowPosition::new(0));
        self.regions.push(LoopRegion { parent: Some(parent), first, end, ..LoopRegion::default() })
    }

    /// Returns the inputs of an opaque variable.
    pub fn read_behind(&self, place: SymbolicVariable) -> &[SymbolicVariable] {
        match &self.places.info(place).origin {
            PlaceOrigin::Opaque(reads) | PlaceOrigin::Data(reads) => reads,
            PlaceOrigin::Entry(_) | PlaceOrigin::Element | PlaceOrigin::Counted | PlaceOrigin::Joined => &[],
        }
    }

    /// Returns variables together with the inputs of the opaque ones, sorted.
    pub(super) fn with_read_behind(&self, mut places: Vec<SymbolicVariable>) -> Vec<SymbolicVariable> {
        let behind: Vec<SymbolicVariable> = places.iter().flat_map(|&place| self.read_behind(place)).copied().collect();
        places.extend(behind);
        places.sort_unstable();
        places.dedup();
        places
    }
}

/// Creates a dimension with constant bounds.
fn constant_dimension(lower: i64, upper: i64) -> Option<DimensionBounds> {
    explicit_dimension(constant(lower), constant(upper))
}

/// Creates a dimension with these bounds.
pub fn explicit_dimension(lower: Term, upper: Term) -> Option<DimensionBounds> {
    let extent = extent_between(&lower, &upper)?;
    Some(DimensionBounds { lower, upper: Some(upper), extent: Some(extent) })
}

/// Returns the number of integers between two bounds.
pub fn extent_between(lower: &Term, upper: &Term) -> Option<Term> {
    maximum(vec![constant(0), difference(upper, lower)?.checked_add_constant(1)?])
}

/// Creates a dimension from a lower bound and an extent.
pub fn from_extent(lower: Term, extent: Term) -> Option<DimensionBounds> {
    let upper = crate::symbolic::sum(&lower, &extent)?.checked_add_constant(-1)?;
    Some(DimensionBounds { lower, upper: Some(upper), extent: Some(extent) })
}

/// Creates dimensions with these extents and lower bounds of 1.
pub fn dimensions_of_extents(extents: Vec<Term>) -> Option<Dimensions> {
    let made: Option<Vec<DimensionBounds>> =
        extents.into_iter().map(|extent| from_extent(constant(1), extent)).collect();
    made.map(Rc::from)
}
