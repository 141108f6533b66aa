//! Array references as positions in array element order. This finds the part of a dummy array that a statement
//! accesses, and subscripts that deliberately run into the next column.

use camfort_math::symbolic::{
    Atom, Condition, Term, any_variable, constant, difference, product, substitute, sum, variable_term,
};
use camfort_semantics::names::SymbolId;
use camfort_source::Span;
use camfort_syntax::{Argument, ArgumentValue, ExpressionKind, Reference, Section};

use super::collect::ObligationCollector;
use crate::forward::{
    DimensionBounds, DummyAccess, LastAccess, LoopRegionId, Point, ProcedureCall, Tolerance, is_at_least,
    passed_footprint,
};

impl ObligationCollector {
    /// If a reference names a dummy array, records the last element that the reference accesses.
    pub(super) fn record_access(&mut self, point: &mut Point<'_, '_>, reference: &Reference, span: Span) {
        let Some(dummy) = dummy_array(point, reference) else { return };
        let last = last_position(point, reference);
        self.record_last_position(point, dummy, span, last);
    }

    /// If a reference names a dummy string, records the last character that the reference accesses.
    pub(super) fn record_string_access(&mut self, point: &mut Point<'_, '_>, reference: &Reference, span: Span) {
        let Some((dummy, length)) = dummy_string(point, reference) else { return };
        let characters = DimensionBounds { lower: constant(1), upper: Some(constant(length)), extent: None };
        let last = match reference.arguments().next() {
            Some(range) => last_subscript(point, range, &characters).and_then(|last| largest_reached(point, &last)),
            None => characters.upper,
        };
        self.record_last_position(point, dummy, span, last);
    }

    fn record_last_position(&mut self, point: &Point<'_, '_>, dummy: SymbolId, span: Span, last: Option<Term>) {
        let guard = point.unit.store.entry_conjuncts(&Condition::all([point.path_condition.clone(), self.guard()]));
        let last_accesses = last.map(|position| LastAccess { position, guard }).into_iter().collect();
        self.obligations.accesses.push(DummyAccess { dummy, span, last_accesses });
    }

    /// Records which elements a callee accesses in each of the caller's dummy arrays that the call passes on. These
    /// accesses replace the accesses that were recorded for the actual argument itself.
    pub(super) fn record_passed_on(&mut self, point: &mut Point<'_, '_>, call: &ProcedureCall<'_>) {
        for (position, argument) in call.site.arguments.iter().enumerate() {
            let Some(actual) = argument.expression() else { continue };
            let ExpressionKind::Reference(reference) = &actual.kind else { continue };
            let Some(access) = self.obligations.accesses.iter_mut().rfind(|access| access.span == actual.span) else {
                continue;
            };
            let subscripts = reference.parts[0].lists.first().map(|list| &list.items);
            if subscripts.is_some_and(|subscripts| subscripts.iter().any(|subscript| subscript.expression().is_none()))
            {
                continue;
            }
            let is_string = dummy_string(point, reference).is_some();
            let Some(ends) = passed_footprint(point, call, position, is_string) else { continue };
            let Some(argument_access) = access.last_accesses.pop() else { continue };
            let first = if subscripts.is_some() { argument_access.position } else { constant(1) };
            let shifted_accesses = ends.iter().filter_map(|end| {
                let position = sum(&first, &largest_reached(point, &end.position)?)?.checked_add_constant(-1)?;
                let guard =
                    Condition::all([argument_access.guard.clone(), point.unit.store.entry_conjuncts(&end.guard)]);
                Some(LastAccess { position, guard })
            });
            access.last_accesses = shifted_accesses.collect();
        }
    }
}

/// Returns the dummy array of explicit shape or assumed size that a reference begins with.
fn dummy_array(point: &Point<'_, '_>, reference: &Reference) -> Option<SymbolId> {
    if reference.parts.len() != 1 {
        return None;
    }
    let symbol = point.unit.code.first_symbol(point.statement, reference)?;
    let is_dummy = point.unit.code.resolved.symbol(symbol).is_dummy && point.unit.code.dummies.contains(&Some(symbol));
    (is_dummy && point.unit.code.file.declared_arrays.has_explicit_shape(symbol)).then_some(symbol)
}

/// Returns the scalar dummy string of constant length that a reference names, and that length.
fn dummy_string(point: &Point<'_, '_>, reference: &Reference) -> Option<(SymbolId, i64)> {
    let symbol = point.symbol(reference)?;
    let variable = point.unit.code.resolved.symbol(symbol);
    let length = variable.type_.filter(|type_| type_.is_character() && variable.is_scalar_variable())?.length?;
    point.unit.code.dummies.contains(&Some(symbol)).then_some((symbol, length))
}

/// Returns the position, in array element order, of the last element that a reference accesses in its enclosing loops.
/// If the largest value of a subscript is unknown, the lower bound of its dimension is used.
fn last_position(point: &mut Point<'_, '_>, reference: &Reference) -> Option<Term> {
    let dimensions = point.dimensions(reference)?;
    // An assumed-size array has no last element, and can only be passed on.
    let Some(subscripts) = reference.parts[0].lists.first() else {
        return element_count(&dimensions).or(Some(constant(1)));
    };
    let mut position = constant(1);
    for (index, (subscript, dimension)) in subscripts.items.iter().zip(dimensions.iter()).enumerate() {
        let last = last_subscript(point, subscript, dimension);
        if let Some(largest) = last.and_then(|last| largest_reached(point, &last)) {
            let offset = difference(&largest, &dimension.lower)?;
            position = sum(&position, &product(&offset, &element_count(&dimensions[..index])?)?)?;
        }
    }
    Some(position)
}

/// Returns the largest value that a term is known to reach in the loops around a point. A search loop, which may be
/// left early, need not reach its last iteration.
fn largest_reached(point: &Point<'_, '_>, term: &Term) -> Option<Term> {
    let runs_to_end = |region: &LoopRegionId| point.unit.store.regions[*region].exits.targets.is_empty();
    let loops: Vec<LoopRegionId> = point.enclosing_loops.iter().copied().filter(runs_to_end).collect();
    point.unit.store.largest_value(&loops, term)
}

/// Returns the value of a scalar subscript, or the upper bound of a section without a stride.
fn last_subscript(point: &mut Point<'_, '_>, argument: &Argument, dimension: &DimensionBounds) -> Option<Term> {
    let ArgumentValue::Section(Section { upper, stride: None, .. }) = &argument.value else {
        return Some(point.integer(argument.expression()?));
    };
    upper.as_ref().map(|upper| point.integer(upper)).or_else(|| dimension.upper.clone())
}

/// Returns the number of elements of an array with these dimensions, assuming that no dimension is empty.
pub(super) fn element_count(dimensions: &[DimensionBounds]) -> Option<Term> {
    dimensions.iter().try_fold(constant(1), |count, dimension| product(&count, &dimension.signed_extent()?))
}

/// Recognises a subscript that deliberately runs over several columns, as in `g(i,1)` for `i = 1, nx*ny`.
///
/// `dimensions` starts at the subscript's own dimension, and `later_subscripts` holds the later subscripts. The loop
/// must cover at least two columns without leaving the array. An off-by-one error or a loop over the wrong dimension
/// does not count.
pub(super) fn walk_tolerance(
    point: &mut Point<'_, '_>,
    value: &Term,
    dimensions: &[DimensionBounds],
    later_subscripts: &[Argument],
) -> Option<Tolerance> {
    let [current, next, ..] = dimensions else { return None };
    let last = point.unit.store.largest_in_loops(&point.enclosing_loops, value).filter(|last| last != value)?;
    let (length, column_length) =
        (difference(&last, &current.lower)?.checked_add_constant(1)?, current.signed_extent()?);
    let columns = column_count(&length, &column_length);
    // A linear length cannot equal or nearly fill a product of two variable extents.
    let is_product = column_length.as_constant().is_none()
        && next.signed_extent().is_some_and(|distance| distance.as_constant().is_none());
    let ranks = if is_product && is_linear(&length) { 0..0 } else { 2..dimensions.len() + 1 };
    let counts: Vec<Term> = ranks.map_while(|rank| element_count(&dimensions[..rank])).collect();
    let whole_rank = counts.iter().position(|count| *count == length).map(|index| index + 2);
    let is_partial = counts.first().is_some_and(|plane_size| nearly_fills(&length, plane_size));
    let has_whole_columns = is_variable_multiple(&length, &column_length);
    if columns.is_none() && whole_rank.is_none() && !is_partial && !has_whole_columns {
        return None;
    }
    let subscripts = later_subscripts
        .iter()
        .map(|subscript| Some(point.integer(subscript.expression()?)))
        .collect::<Option<Vec<_>>>()?;
    let is_at_start =
        |rank: usize| dimensions[1..rank].iter().zip(&subscripts).all(|(bounds, value)| bounds.lower == *value);
    if whole_rank.or(is_partial.then_some(2)).is_some_and(is_at_start) {
        return Some(Tolerance::MultiColumnWalk);
    }
    // The next subscript selects the first column: it is fixed, or it advances by as many columns as the walk covers.
    let start = subscripts.first()?;
    let counters = || point.enclosing_loops.iter().flat_map(|&region| &point.unit.store.regions[region].counters);
    let advances = any_variable(start, &mut |variable| counters().any(|counter| counter.variable == variable));
    let is_walk = match columns {
        None => has_whole_columns && whole_rank.is_none() && !advances,
        Some(columns) if advances => {
            start.terms().all(|(atom, factor)| matches!(atom, Atom::SymbolicVariable(_)) && factor % columns == 0)
        }
        Some(columns) => {
            let last_column = start.clone().checked_add_constant(columns - 1)?;
            next.upper.as_ref().is_none_or(|upper| is_at_least(upper, &last_column))
        }
    };
    is_walk.then_some(Tolerance::MultiColumnWalk)
}

fn is_linear(term: &Term) -> bool {
    term.atoms().all(|atom| matches!(atom, Atom::SymbolicVariable(_)))
}

/// Returns whether `length` is the size of a plane minus a few columns or elements, as `nx*(ny-1) + 1` is for `nx*ny`.
fn nearly_fills(length: &Term, plane_size: &Term) -> bool {
    let is_positive = |margin: &Term| {
        margin.as_constant().map_or_else(|| margin.terms().all(|(_, factor)| factor > 0), |margin| margin > 0)
    };
    !is_linear(plane_size)
        && difference(plane_size, length).is_some_and(|margin| is_linear(&margin) && is_positive(&margin))
}

/// Returns whether `length` is the product of the variable `column_length` and a factor that is not constant.
fn is_variable_multiple(length: &Term, column_length: &Term) -> bool {
    let without_column =
        substitute(length, &|variable| (variable_term(variable) == *column_length).then(|| constant(0)));
    without_column == Some(constant(0)) && length.atoms().any(|atom| matches!(atom, Atom::Application(_)))
}

/// Returns the number of columns that `length` consecutive elements touch, if that number is constant and the elements
/// fill at least two columns.
fn column_count(length: &Term, column_length: &Term) -> Option<i64> {
    if let (Some(length), Some(column_length)) = (length.as_constant(), column_length.as_constant()) {
        return (column_length > 1 && length / column_length >= 2).then(|| (length - 1) / column_length + 1);
    }
    let (atom, factor) = column_length.terms().next()?;
    let count = length.coefficient(atom).checked_div(factor)?;
    (count >= 2 && column_length.clone().checked_mul(count)? == *length).then_some(count)
}

/// Returns whether two lists of extents differ at most in extents of 1, which do not affect the order of elements.
pub(super) fn has_same_layout(left: &[Term], right: &[Term]) -> bool {
    let is_significant = |extent: &&Term| extent.as_constant() != Some(1);
    left.iter().filter(is_significant).eq(right.iter().filter(is_significant))
}
