//! Arguments that do not match their dummy arguments: shifted arrays (A007) and short strings (A008).

use std::collections::BTreeMap;

use camfort_math::symbolic::{Condition, Term, constant, sum};
use camfort_semantics::procedures::literal_text;
use camfort_syntax::forms::{as_name, as_reference};
use camfort_syntax::visit::{Access, walk_references};
use camfort_syntax::{
    ArgumentValue, DoControl, Expression, ExpressionKind, Reference, Section, StatementId, StatementKind,
};

use super::collect::ObligationCollector;
use super::reasons::Mitigation;
use super::rules;
use super::storage::has_same_layout;
use crate::forward::{
    Amount, CallSubstitution, DimensionBounds, ExplicitArgument, Point, ProcedureCall, Subject, Tolerance,
    extent_product, signed_extents,
};

impl ObligationCollector {
    /// Checks that an explicit-shape dummy array does not shift the elements of a whole array of the same rank that is
    /// passed to it. Elements shift if the extents differ, as with `a(0:n,m)` passed to `b(n,m)`.
    pub(super) fn check_dummy_bounds(
        &mut self,
        point: &mut Point<'_, '_>,
        argument: &ExplicitArgument<'_>,
    ) -> Option<()> {
        let ExplicitArgument { dummy, actual, extents, lower_bounds, .. } = argument;
        let dimensions = point.whole_array_dimensions(actual).filter(|dimensions| dimensions.len() == extents.len())?;
        // An array of one element is a placeholder for an argument that the call does not use.
        let constant_extent = |dimension: &DimensionBounds| dimension.extent.as_ref().and_then(Term::as_constant);
        if dimensions.iter().all(|dimension| constant_extent(dimension).is_some_and(|extent| extent <= 1)) {
            return None;
        }
        let actual_extents = signed_extents(&dimensions)?;
        if has_same_layout(&actual_extents, extents) || is_reshaped(&actual_extents, extents) {
            return None;
        }
        let mut requirements = Vec::new();
        for (index, dimension) in dimensions.iter().enumerate() {
            let mut alternatives = vec![Condition::equal(&dimension.signed_extent()?, &extents[index])?];
            // A different extent shifts nothing if the dummy argument has only one column.
            let single_column_conditions =
                extents[index + 1..].iter().map(|extent| Condition::at_most(extent, &constant(1)));
            let mut is_unshifted = single_column_conditions.collect::<Option<Vec<_>>>()?;
            is_unshifted.push(Condition::equal(&dimension.lower, &lower_bounds[index])?);
            alternatives.push(Condition::all(is_unshifted));
            requirements.push(Condition::any(alternatives));
        }
        let harmless_if = Some(Condition::all(requirements)).filter(|condition| *condition != Condition::True)?;
        // A spare first plane is assumed to be harmless if the caller only passes the array to procedures.
        let leading_count = actual_extents.len() - 1;
        if actual_extents[..leading_count] == extents[..leading_count] && is_only_passed(point, actual) {
            return None;
        }
        let variables = &point.unit.store.variables;
        let range = |lower: &Term, extent: &Term| {
            let upper = variables.text(&sum(lower, extent)?.checked_add_constant(-1)?);
            Some(if lower.as_constant() == Some(1) { upper } else { format!("{}:{upper}", variables.text(lower)) })
        };
        let actual_bounds = dimensions.iter().zip(&actual_extents).map(|(bounds, extent)| range(&bounds.lower, extent));
        let dummy_bounds = lower_bounds.iter().zip(extents).map(|(lower, extent)| range(lower, extent));
        let array = point.text(actual.span);
        let message = format!(
            "'{array}' has the bounds ({}), but the dummy argument '{dummy}' has ({}), so the elements are shifted",
            actual_bounds.collect::<Option<Vec<_>>>()?.join(","),
            dummy_bounds.collect::<Option<Vec<_>>>()?.join(",")
        );
        let has_elements = extents.iter().filter_map(|extent| Condition::at_most(&constant(1), extent));
        // Sizes are assumed to be above 1, except where the actual argument shows that 1 is meant.
        let trailing_dimensions = extents.iter().zip(dimensions.iter()).skip(1);
        let has_columns = trailing_dimensions
            .filter(|(extent, bounds)| extent.as_constant().is_none() && constant_extent(bounds) != Some(1));
        let has_columns = has_columns.filter_map(|(extent, _)| Condition::at_most(&constant(2), extent));
        self.under_condition(Condition::all(has_elements.chain(has_columns)), |collector| {
            let (rule, subjects) = (&rules::DUMMY_BOUNDS_DIFFER, vec![array, dummy.to_string()]);
            if let Some(anomaly) = collector.record_anomaly(rule, actual.span, harmless_if, message, subjects) {
                // A routine for vectors, such as a norm, is often given a vector with other bounds on purpose.
                anomaly.mitigation = (extents.len() == 1).then_some(Mitigation::VectorRoutine);
            }
        });
        Some(())
    }

    /// Checks that a whole row of a global array is not passed to a dummy argument that covers only a subdomain. The
    /// caller uses the same indices if all its loops over the row have the bounds of the dummy argument.
    pub(super) fn check_subdomain(&mut self, point: &mut Point<'_, '_>, argument: &ExplicitArgument<'_>) -> Option<()> {
        let ExplicitArgument { dummy, actual, extents, lower_bounds, .. } = argument;
        let ([lower], [extent]) = (&lower_bounds[..], &extents[..]) else { return None };
        if lower.as_constant().is_some() {
            return None;
        }
        let array = as_reference(actual).filter(|array| array.parts.len() == 1)?;
        let dimensions = point.dimensions(array)?;
        let index = whole_dimension(array, dimensions.len())?;
        let [first, last] = [dimensions[index].lower.as_constant()?, dimensions[index].upper.as_ref()?.as_constant()?];
        let upper = sum(lower, extent)?.checked_add_constant(-1)?;
        let loops = loops_over(point, array, index).filter(|loops| !loops.is_empty())?;
        if loops.iter().any(|[start, end]| point.integer(start) != *lower || point.integer(end) != upper)
            || argument.is_changed && is_work_space(point, actual)
        {
            return None;
        }

        let (text, variables) = (point.text(actual.span), &point.unit.store.variables);
        let message = format!(
            "'{text}' has the bounds ({first}:{last}), but the dummy argument '{dummy}' has ({0}:{1}), so the elements \
             are shifted unless {0} is {first}",
            variables.text(lower),
            variables.text(&upper)
        );
        self.under_condition(Condition::equal(lower, &constant(first))?.not(), |collector| {
            let subjects = vec![text, dummy.to_string()];
            collector.record_anomaly(&rules::DUMMY_BOUNDS_DIFFER, actual.span, Condition::False, message, subjects);
        });
        Some(())
    }

    /// Checks that each string argument of a call is at least as long as its scalar dummy argument (Fortran 2023,
    /// 15.5.2.5).
    pub(super) fn check_string_lengths(&mut self, point: &mut Point<'_, '_>, call: &ProcedureCall<'_>) -> Option<()> {
        let callee = call.callee()?;
        if !callee.dummies.iter().any(|dummy| dummy.type_.is_some_and(|type_| type_.length.is_some())) {
            return None;
        }
        let mut binding = CallSubstitution::new(callee, call.site);
        for (position, dummy) in callee.dummies.iter().enumerate() {
            if let (Some(dummy_length), Some(actual)) = (dummy.string_length(), binding.actual_argument(position))
                && let Some(length) = string_length(point, actual).filter(|&length| length < dummy_length)
            {
                let actual_text = format!("argument {} of '{}' has the length", position + 1, callee.name);
                let dummy_text = format!("the dummy argument '{}' has the length", dummy.name);
                let subject = Subject::Sizes {
                    available: Amount::new(actual_text, constant(length)).with_quoted_code(&callee.name),
                    required: Amount::new(dummy_text, constant(dummy_length)).with_quoted_code(&dummy.name),
                };
                let accesses = binding.translate_accesses(point, &dummy.footprint);
                let fit_conditions =
                    accesses.iter().filter_map(|last| Condition::at_most(&last.position, &constant(length)));
                let tolerance = Some(Tolerance::UnusedSurplus(Condition::all(fit_conditions)));
                let rule = &rules::SUBSTRING_OUT_OF_BOUNDS;
                self.require_with_tolerance(rule, actual.span, Some(Condition::False), subject, tolerance);
            }
        }
        Some(())
    }
}

/// Returns the dimension, from 0, of a vector `a` or of the colon in `a(:,j)`.
fn whole_dimension(array: &Reference, rank: usize) -> Option<usize> {
    if array.as_name().is_some() {
        return (rank == 1).then_some(0);
    }
    let sections = array.arguments().take(rank).enumerate().filter(|(_, subscript)| subscript.expression().is_none());
    let [(index, section)] = Vec::from_iter(sections)[..] else { return None };
    (section.value == ArgumentValue::Section(Section { lower: None, upper: None, stride: None })).then_some(index)
}

/// Returns the bounds of the DO loop of each single subscript of an array in a dimension. Returns `None` if a subscript
/// is not a DO variable, or if its lower bound is assigned later.
fn loops_over<'t>(point: &Point<'_, 't>, array: &Reference, dimension: usize) -> Option<Vec<[&'t Expression; 2]>> {
    let tree = point.unit.code.tree;
    let bounds = |header: StatementId, subscript: &Expression| {
        let StatementKind::Do { control: DoControl::Counted { variable, lower, upper, .. }, .. } =
            &tree.statements[header].kind
        else {
            return None;
        };
        (as_name(subscript)? == variable.parts[0].name.name).then_some((header, [&**lower, &**upper]))
    };
    let mut loops = BTreeMap::new();
    for (id, reference, _) in array_mentions(point, array) {
        if let Some(subscript) = reference.arguments().nth(dimension).and_then(|subscript| subscript.expression()) {
            let (header, bounds) =
                tree.constructs_around(id).find_map(|construct| bounds(*construct.headers.first()?, subscript))?;
            loops.insert(header, bounds);
        }
    }
    let unchanged_bounds = loops.into_iter().map(|(header, bounds @ [lower, _])| {
        let mentions = array_mentions(point, as_reference(lower)?);
        mentions.iter().all(|&(id, _, access)| id <= header || access != Access::Assigned).then_some(bounds)
    });
    unchanged_bounds.collect()
}

/// Returns whether a unit neither prepares nor uses the values in an array that it passes to a procedure, so that their
/// layout cannot matter. This holds in the last call of a unit that only passes a local array to procedures. It also
/// holds if, apart from calls, the previous reference is not an assignment and the next one refills the array.
pub(super) fn is_work_space(point: &Point<'_, '_>, actual: &Expression) -> bool {
    let ExpressionKind::Reference(array) = &actual.kind else { return false };
    let mut mentions = array_mentions(point, array);
    let is_last_use = mentions.last().is_none_or(|&(id, ..)| id <= point.statement);
    mentions.retain(|&(.., access)| access != Access::Argument);
    let (earlier_mentions, later_mentions) =
        mentions.split_at(mentions.partition_point(|&(id, ..)| id <= point.statement));
    let is_same_statement = |mention: &ArrayMention<'_>, next: &ArrayMention<'_>| mention.0 == next.0;
    let previous_mentions = earlier_mentions.chunk_by(is_same_statement).next_back().unwrap_or_default();
    let is_prepared = previous_mentions.iter().any(|&(.., access)| access == Access::Assigned);
    let refills = |&(_, reference, access): &ArrayMention<'_>| {
        let is_literal = |subscript: &Expression| matches!(subscript.kind, ExpressionKind::Literal(_));
        let is_one_element = reference.arguments().next().is_some()
            && reference.arguments().all(|subscript| subscript.expression().is_some_and(is_literal));
        access == Access::Assigned && !is_one_element
    };
    let is_refilled = later_mentions.chunk_by(is_same_statement).next().is_some_and(|next| next.iter().all(refills));
    is_last_use && mentions.is_empty() && is_local(point, array) || is_refilled && !is_prepared
}

/// Returns whether an array is a local variable that its unit only passes to procedures.
fn is_only_passed(point: &Point<'_, '_>, actual: &Expression) -> bool {
    let ExpressionKind::Reference(array) = &actual.kind else { return false };
    is_local(point, array) && array_mentions(point, array).iter().all(|&(.., access)| access == Access::Argument)
}

fn is_local(point: &Point<'_, '_>, array: &Reference) -> bool {
    let code = point.unit.code;
    point.symbol(array).is_some_and(|symbol| !code.is_shared(symbol) && !code.resolved.symbol(symbol).is_dummy)
}

/// A reference to an array, with its statement and its role there.
type ArrayMention<'t> = (StatementId, &'t Reference, Access);

/// Returns the references of a unit that read, assign or pass an array, in source order.
fn array_mentions<'t>(point: &Point<'_, 't>, array: &Reference) -> Vec<ArrayMention<'t>> {
    let (tree, mut mentions) = (point.unit.code.tree, Vec::new());
    for &id in &point.unit.code.flow.statements {
        walk_references(&tree.names, &tree.statements[id].kind, &mut |reference, access| {
            let is_same_array = reference.parts.first().is_some_and(|part| part.name.name == array.parts[0].name.name);
            if is_same_array && matches!(access, Access::Read | Access::Output | Access::Assigned | Access::Argument) {
                mentions.push((id, reference, access));
            }
        });
    }
    mentions
}

/// Returns whether a procedure deliberately views the storage of an array in another shape: the size of the dummy
/// argument is that of the leading dimensions of the actual argument, or the dummy argument has only one row.
fn is_reshaped(actual: &[Term], dummy: &[Term]) -> bool {
    let [rows, _, ..] = dummy else { return false };
    let has_size =
        |rank: usize| extent_product(&actual[..rank]).is_some_and(|size| extent_product(dummy) == Some(size));
    rows.as_constant() == Some(1) || *rows != actual[0] && (1..=actual.len()).any(has_size)
}

/// Returns the constant length of a character literal or of a scalar variable that is not a dummy argument. Dummy
/// arguments are excluded because the string that is passed may be longer than declared.
fn string_length(point: &Point<'_, '_>, string: &Expression) -> Option<i64> {
    let tree = point.unit.code.tree;
    if let ExpressionKind::Literal(literal) = &string.kind {
        let text = literal_text(tree, string)?;
        let has_kind_prefix = !tree.names.text(literal.text).starts_with(['\'', '"']);
        // A literal that is continued in fixed form includes the blanks up to the end of the line.
        let (_, start, end) = tree.source.texts.locate(string.span);
        return if has_kind_prefix || start.line != end.line { None } else { i64::try_from(text.len()).ok() };
    }

    let ExpressionKind::Reference(reference) = &string.kind else { return None };
    reference.as_name()?;
    let variable = point.variable(reference)?;
    let is_exact = variable.shape.is_none() && !variable.is_dummy && !variable.is_equivalenced;
    variable.type_.filter(|type_| is_exact && type_.is_character())?.length
}
