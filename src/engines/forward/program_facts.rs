//! Applies the facts of the whole program to one unit.
//!
//! A fact about a size becomes part of the definition of the size's entry value, so messages keep the names of the
//! source. The known bounds of a deferred array replace its unknown bounds. Each use records the origin of the fact, so
//! that a finding can show it.

use crate::names::{SymbolId, SymbolKind};
use crate::program::data::{DataClass, DataFact, DataFactKind, SizeOperand, SizeSum, data_class};
use crate::symbolic::{Condition, SymbolicVariable, Term, constant, maximum, place_term};
use crate::values::ArrayKey;

use super::place::{Aspect, EntryValue, EntryVariable, PlaceInfo, PlaceOrigin};
use super::region::LoopRegionId;
use super::state::{ArrayElement, DimensionBounds, Dimensions, SymbolicState};
use super::unit::{SymbolicUnit, explicit_dimension, from_extent};

impl<'t> SymbolicUnit<'t> {
    /// Finds the module variables that cannot change while the unit runs.
    pub(super) fn find_fixed_variables(&mut self) {
        let is_fixed = |&symbol: &SymbolId| {
            let class = data_class(self.tree, self.resolved, symbol, &[]);
            matches!(class, DataClass::Size(name) if self.applied.is_fixed_name(&name))
        };
        self.applied.fixed = self.mentioned.keys().copied().filter(is_fixed).collect();
    }

    /// Returns the entry value of a variable if it is a size of a module.
    pub(super) fn module_size(&mut self, key: &ArrayKey, text: &str) -> Option<SymbolicVariable> {
        match data_class(self.tree, self.resolved, key.symbol, &key.components) {
            DataClass::Size(name) if key.components.is_empty() => {
                let place = self.variable_place(&name);
                self.places.rename(place, text);
                Some(place)
            }
            _ => None,
        }
    }

    /// Returns the value of a size of a module by its data name, if it cannot change while the unit runs.
    pub(super) fn fixed_value(&mut self, name: &str) -> Option<Term> {
        self.applied.is_fixed_name(name).then(|| place_term(self.variable_place(name)))
    }

    fn variable_place(&mut self, name: &str) -> SymbolicVariable {
        if let Some(&known) = self.applied.variables.get(name) {
            return known;
        }
        let root = EntryVariable::Global(name.to_owned());
        let origin = PlaceOrigin::Entry(EntryValue { root, components: Vec::new(), aspect: Aspect::Value }.into());
        let text = name.rsplit(':').next().unwrap_or(name).into();
        let place = self.places.add(PlaceInfo { text, region: LoopRegionId::new(0), origin, definition: None });
        self.applied.variables.insert(name.to_owned(), place);
        if let Some(fact) = self.applied.program.derived.fact(name) {
            self.define_size(place, fact, None);
        }
        place
    }

    /// Adds the facts about a new entry value, other than a module variable, to its definition.
    pub(super) fn apply_facts(&mut self, key: &ArrayKey, aspect: Aspect, place: SymbolicVariable) {
        match aspect {
            Aspect::Value if !key.components.is_empty() => {
                if let DataClass::Size(name) = data_class(self.tree, self.resolved, key.symbol, &key.components)
                    && let Some(fact) = self.applied.program.derived.fact(&name)
                {
                    self.define_size(place, fact, Some(key));
                }
            }
            Aspect::Extent(dimension) if key.components.is_empty() && self.dummies.contains(&Some(key.symbol)) => {
                self.define_extent(place, key, dimension);
            }
            Aspect::Value | Aspect::Extent(_) | Aspect::Lower(_) | Aspect::Present | Aspect::Storage => {}
        }
    }

    fn define_size(&mut self, place: SymbolicVariable, fact: &DataFact, component: Option<&ArrayKey>) -> Option<()> {
        let (value, name, origin) = (place_term(place), self.places.info(place).text.clone(), &fact.origin);
        let (condition, source) = match &fact.kind {
            DataFactKind::Initial(initial) => (
                Condition::equal(&value, &constant(*initial))?,
                format!("'{name}' is initialised to {initial} at {origin} and never changed"),
            ),
            DataFactKind::Range(least, most) => {
                let limits =
                    [Condition::at_most(&constant(*least), &value)?, Condition::at_most(&value, &constant(*most))?];
                let values =
                    if least == most { least.to_string() } else { format!("constants from {least} to {most}") };
                (Condition::all(limits), format!("'{name}' is only ever set to {values}, as at {origin}"))
            }
            DataFactKind::Relation(sum) => {
                let term = self.sum_term(sum, component, None)?;
                (
                    Condition::equal(&value, &term)?,
                    format!("'{name}' is set to {} at {origin}", self.places.text(&term)),
                )
            }
            DataFactKind::Bounds(_) => return None,
        };
        self.add_fact(place, condition, source);
        Some(())
    }

    fn define_extent(&mut self, place: SymbolicVariable, dummy: &ArrayKey, dimension: usize) -> Option<()> {
        let name = self.name_of(dummy);
        let facts = self.applied.program.derived.caller_facts(self.applied.procedure);
        let fact = facts.iter().find(|fact| fact.dummy == name && fact.dimension == dimension)?;
        let extent = self.sum_term(&fact.extent, None, None)?;
        let source = format!(
            "every call passes an array '{name}' with the extent {} in dimension {}, as at {}",
            self.places.text(&extent),
            dimension + 1,
            fact.origin
        );
        self.add_fact(place, Condition::equal(&place_term(place), &maximum(vec![constant(0), extent])?)?, source);
        Some(())
    }

    /// Adds a condition to the definition of an entry value. `source` is the sentence that says why it holds.
    pub(super) fn add_fact(&mut self, place: SymbolicVariable, condition: Condition, source: String) {
        let known = self.places.info(place).definition.clone();
        self.places.define(place, Condition::all(known.into_iter().chain([condition])));
        self.applied.value_sources.entry(place).or_default().push(source);
    }

    /// Converts a sum to a term. Siblings are those of `component`. Without a state, all values are those on entry.
    fn sum_term(&mut self, sum: &SizeSum, component: Option<&ArrayKey>, state: Option<&SymbolicState>) -> Option<Term> {
        let mut term = constant(sum.constant_term());
        for (operand, factor) in sum.terms() {
            let value = match operand {
                SizeOperand::Variable(name) if state.is_some() => self.fixed_value(name)?,
                SizeOperand::Variable(name) => place_term(self.variable_place(name)),
                SizeOperand::Sibling(name) => {
                    let mut key = component?.clone();
                    *key.components.last_mut()? = self.tree.names.get(name.rsplit('%').next()?)?;
                    self.value(state.unwrap_or(&SymbolicState::default()), &key)?
                }
                SizeOperand::Local(name, element) => self.dummy_value(name, *element)?,
                SizeOperand::Extent(..) => return None,
            };
            term = term.checked_add_multiple(&value, factor)?;
        }
        Some(term)
    }

    /// Returns the entry value of a dummy argument, or of one of its elements.
    fn dummy_value(&mut self, name: &str, element: Option<i64>) -> Option<Term> {
        let is_named = |&symbol: &SymbolId| {
            let dummy = self.resolved.symbol(symbol);
            self.tree.names.text(dummy.name) == name && matches!(dummy.kind, SymbolKind::Variable)
        };
        let array = ArrayKey { symbol: self.dummies.iter().flatten().copied().find(is_named)?, components: Vec::new() };
        let Some(subscript) = element else { return self.value(&SymbolicState::default(), &array) };
        let element = ArrayElement { array, values: None, subscripts: vec![constant(subscript)] };
        let new = || self.places.term(format!("{name}({subscript})"), LoopRegionId::new(0), PlaceOrigin::Element);
        Some(self.elements.entry(element).or_insert_with(new).clone())
    }

    /// Returns the bounds that every allocation gives a deferred array, lower and upper for each dimension. Without a
    /// state they are in terms of entry values.
    fn allocation_bounds(&mut self, key: &ArrayKey, state: Option<&SymbolicState>) -> Option<Vec<Option<Term>>> {
        let (DataClass::Allocatable(name) | DataClass::Pointer(name)) =
            data_class(self.tree, self.resolved, key.symbol, &key.components)
        else {
            return None;
        };
        let DataFact { kind: DataFactKind::Bounds(bounds), origin } = self.applied.program.derived.fact(&name)? else {
            return None;
        };
        let array = self.name_of(key);
        self.applied.array_sources.entry(array).or_insert_with_key(|it| format!("'{it}' is allocated at {origin}"));
        Some(bounds.iter().map(|bound| self.sum_term(bound.as_ref()?, Some(key), state)).collect())
    }

    /// Replaces the unknown bounds of a deferred array by those that every allocation gives it. Without a state
    /// they are the bounds on entry.
    pub(super) fn with_allocation_bounds(
        &mut self,
        key: &ArrayKey,
        unknown: Dimensions,
        state: Option<&SymbolicState>,
    ) -> Dimensions {
        let bounds = self.allocation_bounds(key, state).filter(|bounds| bounds.len() == 2 * unknown.len());
        let Some(bounds) = bounds else { return unknown };
        let known = |(unknown, bounds): (&DimensionBounds, &[Option<Term>])| {
            let dimension = match (bounds[0].clone(), bounds[1].clone()) {
                (lower, Some(upper)) => explicit_dimension(lower.unwrap_or_else(|| unknown.lower.clone()), upper),
                (Some(lower), None) => unknown.extent.clone().and_then(|extent| from_extent(lower, extent)),
                (None, None) => None,
            };
            dimension.unwrap_or_else(|| unknown.clone())
        };
        unknown.iter().zip(bounds.chunks(2)).map(known).collect()
    }

    /// Returns the dimensions of a component after a change of its object, if the facts give all its bounds.
    pub(super) fn dimensions_from_facts(&mut self, key: &ArrayKey, state: &SymbolicState) -> Option<Dimensions> {
        let bounds = self.allocation_bounds(key, Some(state))?;
        bounds.chunks(2).map(|pair| explicit_dimension(pair[0].clone()?, pair[1].clone()?)).collect()
    }

    /// Describes each whole-program fact on which the given conditions and arrays depend, in one sentence each.
    pub fn fact_sources(&mut self, conditions: &[Condition], arrays: &[&str]) -> Vec<String> {
        let places = self.closure(conditions);
        let of_arrays = arrays.iter().filter_map(|&array| self.applied.array_sources.get(array));
        let of_values = places.iter().filter_map(|place| self.applied.value_sources.get(place)).flatten();
        let mut sources: Vec<String> = Vec::new();
        for source in of_arrays.chain(of_values) {
            if !sources.contains(source) {
                sources.push(source.clone());
            }
        }
        sources
    }
}
