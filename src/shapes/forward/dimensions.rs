//! The bounds of arrays: from their declarations, from the symbolic state, or from whole-program facts.

use std::rc::Rc;

use camfort_math::symbolic::{Condition, Term, constant, variable_term};
use camfort_project::program::definitions::SizeOperand;
use camfort_semantics::names::{ScopeKind, Shape, SymbolId};
use camfort_semantics::values::ArrayKey;
use camfort_syntax::{ArraySpec, DimensionSpec, Expression, Reference, StatementId};

use super::entry::sum_term;
use super::obligation::NamedArray;
use super::state::{DimensionBounds, Dimensions, SymbolicState, explicit_dimension, from_extent};
use super::store::Aspect;
use super::unit::SymbolicUnit;

impl SymbolicUnit<'_> {
    /// Returns the dimensions of an array or component, if they have been evaluated or changed already.
    pub fn known_dimensions(&mut self, state: &SymbolicState, key: &ArrayKey) -> Option<Dimensions> {
        match self.changed_shape(state, key) {
            Some(dimensions) => dimensions,
            None if key.components.is_empty() => self.entry_dimensions(key),
            None => self.entry_arrays.get(key).cloned().flatten(),
        }
    }

    /// Returns the dimensions of a referenced array in a state. `symbol` is the symbol of the reference's first name.
    pub fn dimensions(
        &mut self,
        state: &SymbolicState,
        statement: StatementId,
        symbol: SymbolId,
        reference: &Reference,
    ) -> Option<Dimensions> {
        let key = ArrayKey::canonical(self.code.resolved, symbol, &reference.parts);
        let (_, prefix) = reference.parts.split_last()?;
        let is_one_array = prefix.iter().all(|part| part.lists.is_empty());
        if is_one_array && let Some(dimensions) = self.changed_shape(state, &key) {
            return dimensions.or_else(|| self.dimensions_from_facts(&key, state));
        }
        if reference.parts.len() == 1 {
            return self.entry_dimensions(&key);
        }
        let shapes = self.code.resolved.part_shapes(self.code.tree, statement, reference);
        let shape = (*shapes.last()?)?;
        if let Some(dimensions) = constant_dimensions(shape).filter(|dimensions| !dimensions.is_empty()) {
            return Some(dimensions);
        }
        if !is_one_array {
            return None;
        }
        if let Some(cached_dimensions) = self.entry_arrays.get(&key) {
            return cached_dimensions.clone();
        }
        let dimensions = self.deferred_dimensions(&key, usize::from(shape.rank));
        self.entry_arrays.insert(key, dimensions.clone());
        dimensions
    }

    /// Returns the dimensions that an array has on entry to the unit. The array must not be a component.
    pub fn entry_dimensions(&mut self, key: &ArrayKey) -> Option<Dimensions> {
        if let Some(cached_dimensions) = self.entry_arrays.get(key) {
            return cached_dimensions.clone();
        }
        // The bounds may refer to the array itself.
        self.entry_arrays.insert(key.clone(), None);
        let dimensions = self.compute_dimensions(key);
        self.entry_arrays.insert(key.clone(), dimensions.clone());
        dimensions
    }

    fn compute_dimensions(&mut self, key: &ArrayKey) -> Option<Dimensions> {
        let array = self.code.resolved.symbol(key.symbol);
        let shape = array.shape.as_ref()?;
        let constant_dimensions = constant_dimensions(shape);
        let rank = usize::from(shape.rank);
        if !key.components.is_empty() || rank == 0 {
            return None;
        }
        match self.code.file.declared_arrays.spec(key.symbol) {
            _ if array.is_allocatable || array.is_pointer => self.deferred_dimensions(key, rank),
            Some((statement, spec)) if spec.dimensions.len() == rank => {
                let owner = self.code.resolved.scope_kind(array.scope);
                let is_local = matches!(owner, ScopeKind::Unit(unit) if unit == self.code.flow.unit);
                if !is_local && constant_dimensions.is_none() {
                    return None;
                }
                self.declared_dimensions(&SymbolicState::default(), statement, spec, key)
            }
            _ if shape.bounds.len() == rank => constant_dimensions,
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
    ) -> Option<Dimensions> {
        let mut dimensions = Vec::with_capacity(spec.dimensions.len());
        for (index, dimension) in spec.dimensions.iter().enumerate() {
            let mut bound = |expression: &Expression| {
                let mut point = self.point_at(state, statement, &[], &Condition::True);
                point.is_integer(expression).then(|| point.integer(expression))
            };
            let (DimensionSpec::Explicit(lower, _) | DimensionSpec::Star(lower) | DimensionSpec::Colon(lower)) =
                dimension;
            let lower = lower.as_ref().map_or(Some(constant(1)), &mut bound)?;
            dimensions.push(match dimension {
                DimensionSpec::Explicit(_, upper) => {
                    let bounds = explicit_dimension(lower, bound(upper)?)?;
                    let is_open = self.code.resolved.symbol(key.symbol).is_placeholder_bound(index);
                    if is_open { DimensionBounds { upper: None, ..bounds } } else { bounds }
                }
                DimensionSpec::Star(_) => DimensionBounds { lower, upper: None, extent: None },
                DimensionSpec::Colon(_) => {
                    from_extent(lower, variable_term(self.entry_variable(key, Aspect::Extent(index))))?
                }
            });
        }
        Some(dimensions.into())
    }

    /// Returns the dimensions that an allocation or a pointer assignment gave an array before the unit was entered.
    fn deferred_dimensions(&mut self, key: &ArrayKey, rank: usize) -> Option<Dimensions> {
        let dimensions = (0..rank).map(|dimension| {
            let lower = variable_term(self.entry_variable(key, Aspect::LowerBound(dimension)));
            from_extent(lower, variable_term(self.entry_variable(key, Aspect::Extent(dimension))))
        });
        let dimensions = dimensions.collect::<Option<Dimensions>>()?;
        Some(self.with_allocation_bounds(key, dimensions, None))
    }

    /// Returns the lower and upper bounds that every allocation gives a deferred-shape array. If `state` is `None`, the
    /// bounds are in terms of entry values.
    fn allocation_bounds(&mut self, key: &ArrayKey, state: Option<&SymbolicState>) -> Option<Vec<Option<Term>>> {
        let sums = self.entry_values.allocation_sums(key)?;
        let mut value = |operand: &SizeOperand| match (operand, state) {
            (SizeOperand::Variable(name), Some(_)) => self.entry_values.fixed_value(&mut self.store.variables, name),
            (SizeOperand::Sibling(name), Some(state)) => {
                self.value(state, &self.code.sibling_component(key, name.name())?)
            }
            _ => self.entry_values.operand(&mut self.store.variables, operand, Some(key)),
        };
        Some(sums.iter().map(|sum| sum_term(sum.as_ref()?, &mut value)).collect())
    }

    /// Replaces the unknown bounds of a deferred-shape array with the bounds that every allocation gives it. If `state`
    /// is `None`, the bounds are in terms of entry values.
    pub(super) fn with_allocation_bounds(
        &mut self,
        key: &ArrayKey,
        dimensions: Dimensions,
        state: Option<&SymbolicState>,
    ) -> Dimensions {
        let bounds = self.allocation_bounds(key, state).filter(|bounds| bounds.len() == 2 * dimensions.len());
        let Some(bounds) = bounds else { return dimensions };
        let refine = |(original, bounds): (&DimensionBounds, &[Option<Term>])| {
            let dimension = match (bounds[0].clone(), bounds[1].clone()) {
                (lower, Some(upper)) => explicit_dimension(lower.unwrap_or_else(|| original.lower.clone()), upper),
                (Some(lower), None) => original.extent.clone().and_then(|extent| from_extent(lower, extent)),
                (None, None) => None,
            };
            dimension.unwrap_or_else(|| original.clone())
        };
        dimensions.iter().zip(bounds.chunks(2)).map(refine).collect()
    }

    /// Returns the dimensions of an array component after its parent object has changed, if whole-program facts
    /// determine all its bounds.
    fn dimensions_from_facts(&mut self, key: &ArrayKey, state: &SymbolicState) -> Option<Dimensions> {
        let bounds = self.allocation_bounds(key, Some(state))?;
        bounds.chunks(2).map(|pair| explicit_dimension(pair[0].clone()?, pair[1].clone()?)).collect()
    }

    /// Returns the dummy arrays of rank 2 or more whose declarations specify their shape.
    pub fn shaped_dummies(&mut self) -> Rc<[NamedArray]> {
        if let Some(cached_arrays) = &self.shaped_dummies {
            return Rc::clone(cached_arrays);
        }
        let mut arrays = Vec::new();
        for symbol in self.code.dummies.clone().into_iter().flatten() {
            let dummy = self.code.resolved.symbol(symbol);
            let is_shaped = dummy.shape.as_ref().is_some_and(|shape| shape.rank >= 2 && shape.is_explicit);
            if is_shaped && let Some(dimensions) = self.entry_dimensions(&ArrayKey::new(symbol, &[])) {
                let name = self.code.tree.names.text(dummy.name).to_owned();
                arrays.push(NamedArray::new(name, &dimensions));
            }
        }
        Rc::clone(self.shaped_dummies.insert(arrays.into()))
    }
}

/// Returns the declared dimensions of an array, if all their bounds are constant.
fn constant_dimensions(shape: &Shape) -> Option<Dimensions> {
    shape.bounds.iter().map(|bounds| explicit_dimension(constant(bounds.lower?), constant(bounds.upper?))).collect()
}
