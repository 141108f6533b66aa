//! The results of inquiry functions: the extents and bounds of arrays.

use camfort_math::symbolic::{Condition, Term, constant, sum, variable_term};
use camfort_syntax::ArgumentList;
use camfort_syntax::intrinsics::Intrinsic;

use super::point::Point;
use super::state::{DimensionBounds, extent_product};
use super::store::{VariableOrigin, term_variables};

impl Point<'_, '_> {
    /// Evaluates SIZE, LBOUND or UBOUND with a scalar result.
    pub(super) fn inquiry(&mut self, function: &Intrinsic, arguments: &ArgumentList) -> Option<Term> {
        let names = &self.unit.code.tree.names;
        let array = function.argument("array", arguments, names)?;
        let dimension = match function.argument("dim", arguments, names) {
            None if function.name == "size" => None,
            None => return None,
            Some(dimension) => Some(usize::try_from(self.context().integer_constant(dimension)?).ok()?.checked_sub(1)?),
        };
        let array_dimensions = self.whole_array_dimensions(array);
        let Some(dimension) = dimension else { return extent_product(&self.shape(array)?) };
        match (function.name, array_dimensions) {
            // The shape of an assumed-size array is not known, but that of its leading dimensions is.
            ("size", Some(dimensions)) => dimensions.get(dimension)?.extent.clone(),
            (name, Some(dimensions)) => {
                let text = format!("{name}({},{})", self.text(array.span), dimension + 1);
                self.inquired_bound(dimensions.get(dimension)?, name == "lbound", text)
            }
            ("lbound", None) => self.shape(array)?.get(dimension).map(|_| constant(1)),
            (_, None) => self.shape(array)?.get(dimension).cloned(),
        }
    }

    /// Evaluates LBOUND or UBOUND for a dimension of a whole array. If the extent is zero, LBOUND is 1 and UBOUND is 0
    /// (Fortran 2023, 16.9.119 and 16.9.213).
    fn inquired_bound(&mut self, dimension: &DimensionBounds, is_lower: bool, text: String) -> Option<Term> {
        let DimensionBounds { lower, extent, .. } = dimension;
        // The last dimension of an assumed-size array is never empty.
        let Some(extent) = extent else { return is_lower.then(|| lower.clone()) };
        let bound = if is_lower { lower.clone() } else { sum(lower, extent)?.checked_add_constant(-1)? };
        if lower.as_constant() == Some(1) || extent.as_constant().is_some_and(|extent| extent > 0) {
            return Some(bound);
        }
        let empty_bound = constant(i64::from(is_lower));
        let region = self.innermost_varying_region(&term_variables(&bound));
        let (store, key) = (&mut self.unit.store, (region, bound.clone(), empty_bound.clone()));
        let result = store.inquired_bounds.entry(key).or_insert_with(|| {
            let variable = store.variables.fresh(text, region, VariableOrigin::Joined);
            let term = variable_term(variable);
            let one = constant(1);
            let non_empty_case = [Condition::at_most(&one, extent), Condition::equal(&term, &bound)];
            let empty_case = [Condition::less(extent, &one), Condition::equal(&term, &empty_bound)];
            let conjunction = |conjuncts: [Option<Condition>; 2]| Condition::all(conjuncts.into_iter().flatten());
            store.variables.define(variable, Condition::any([conjunction(non_empty_case), conjunction(empty_case)]));
            term
        });
        Some(result.clone())
    }
}
