//! Recognises the reasons for lowering a finding: the code violates its declarations, but probably does no harm.

use camfort_math::symbolic::{
    Condition, Relation, SymbolicVariable, Term, any_variable, difference, product, sum, variable_term,
};
use camfort_semantics::names::SymbolKind;
use camfort_semantics::values::ArrayKey;

use super::reasons::Mitigation;
use super::rules;
use super::storage::element_count;
use crate::forward::{
    Aspect, BoundedSubscript, CheckedStatement, DummyAccess, EntryVariable, Equality, Obligation, Subject,
    SymbolicUnit, Tolerance, VariableOrigin, Verdict, condition_variables, term_variables,
};

/// The names of the arrays in a unit for which an out-of-bounds access has already been reported.
#[derive(Default)]
pub(super) struct ReportedOverruns<'j>(Vec<&'j str>);

impl<'j> ReportedOverruns<'j> {
    /// Records the arrays that a statement with a finding accesses out of bounds. If the statement instead requires
    /// particular sizes, and subscripts an array that was recorded earlier, returns a reason to downgrade its finding.
    pub(super) fn consequence(&mut self, statement: &'j CheckedStatement) -> Option<Mitigation> {
        if !matches!(statement.verdict, Verdict::Contradicts(_) | Verdict::OnlyIf(_)) {
            self.0.extend(statement.out_of_bounds_array());
            return None;
        }
        let array = self.0.iter().find(|array| statement.unproved_subscript_count(array) > 0)?;
        Some(Mitigation::Consequence { array: (*array).to_owned() })
    }
}

/// Returns the reason why the finding of a statement is only a note, if there is one.
pub(super) fn mitigation(unit: &mut SymbolicUnit<'_>, statement: &CheckedStatement) -> Option<Mitigation> {
    if !statement.verdict.is_reported() {
        return None;
    }
    for obligation in statement.blamed_obligations() {
        let guarded_path = Condition::all([statement.path_condition.clone(), obligation.guard.clone()]);
        let reason = tolerance_mitigation(unit, statement, obligation)
            .or_else(|| switch_mitigation(unit, &guarded_path))
            .or_else(|| empty_array(unit, obligation, &guarded_path))
            .or_else(|| empty_argument(unit, obligation, &guarded_path))
            .or_else(|| configured_size(unit, statement, obligation, &guarded_path))
            .or_else(|| unused_option(unit, obligation, &guarded_path))
            .or_else(|| option_of_callers(unit, obligation, &guarded_path))
            .or_else(|| zero_capacity(unit, statement, obligation));
        if reason.is_some() {
            return reason;
        }
    }
    if let Verdict::Fails(number, None) = statement.verdict {
        return untracked_test(unit, statement, &statement.obligations[number]);
    }

    let Verdict::OnlyIf(equality) = &statement.verdict else { return None };
    if may_be_one_by_design(unit, statement, equality) {
        return Some(Mitigation::DeliberateOne);
    }
    may_be_equal_by_design(unit, statement, equality).then_some(Mitigation::DeliberatelyEqual)
}

fn tolerance_mitigation(
    unit: &mut SymbolicUnit<'_>,
    statement: &CheckedStatement,
    obligation: &Obligation,
) -> Option<Mitigation> {
    match obligation.tolerance.as_ref()? {
        Tolerance::MultiColumnWalk => Some(Mitigation::Walk),
        Tolerance::UnusedSurplus(_) => {
            (!unit.checker().exceeds_tolerance(statement, obligation)).then_some(Mitigation::UnusedSurplus)
        }
    }
}

fn switch_mitigation(unit: &SymbolicUnit<'_>, path_condition: &Condition) -> Option<Mitigation> {
    let is_simple = |conjunct: &&Condition| matches!(conjunct, Condition::Logical(..) | Condition::Compare(..));
    let is_constant = |conjunct: &&Condition| !conjunct.any_variable(&mut |variable| !unit.is_named_constant(variable));
    let variables = condition_variables(path_condition.conjuncts().iter().filter(is_simple).find(is_constant)?);
    Some(Mitigation::Switch { name: unit.store.variables.info(*variables.first()?).text.to_string() })
}

/// Recognises a failure that rests on the sizes that all calls pass, in a branch that another argument selects. The
/// calls may never select it; if one does, the check of that call reports it.
fn option_of_callers(unit: &mut SymbolicUnit<'_>, obligation: &Obligation, path: &Condition) -> Option<Mitigation> {
    let requirement = std::slice::from_ref(&obligation.condition);
    let sizes = unit.store.dependency_closure(requirement);
    let dummy_aspect = |unit: &SymbolicUnit<'_>, variable| {
        let VariableOrigin::Entry(entry) = &unit.store.variables.info(variable).origin else { return None };
        matches!(entry.root, EntryVariable::Dummy(_)).then_some(entry.aspect)
    };
    let has_passed_size = sizes.iter().any(|&size| matches!(dummy_aspect(unit, size), Some(Aspect::Extent(_))));
    if !has_passed_size || unit.fact_sources(requirement, &[]).is_empty() {
        return None;
    }
    let branches = Vec::from_iter(path.conjuncts().iter().filter(|test| !unit.store.mentions_counter(test)).cloned());
    let tested_variables = unit.store.dependency_closure(&branches);
    let is_option = |variable: &SymbolicVariable| {
        !sizes.contains(variable) && matches!(dummy_aspect(unit, *variable), Some(Aspect::Value | Aspect::Present))
    };
    let option = tested_variables.into_iter().find(is_option)?;
    Some(Mitigation::OptionOfCallers { name: unit.store.variables.info(option).text.to_string() })
}

/// Recognises a branch that is reached only if the subscripted array is empty. For example, the array is declared as
/// `depth(nr)`, a switch sets `level = nr` or `level = -1`, and `if (level == -1) x = depth(k)` follows.
fn empty_array(unit: &mut SymbolicUnit<'_>, obligation: &Obligation, path_condition: &Condition) -> Option<Mitigation> {
    let Subject::Subscript(BoundedSubscript { array, lower, upper: Some(upper), .. }) = &obligation.subject else {
        return None;
    };
    let has_elements = Condition::at_most(lower, upper)
        .filter(|condition| !matches!(condition, Condition::True | Condition::False))?;
    if has_elements.any_variable(&mut |variable| !unit.is_named_constant(variable)) {
        return None;
    }
    let query = unit.store.with_definitions(Condition::all([path_condition.clone(), has_elements]));
    unit.solver.is_impossible(&[query]).then(|| Mitigation::EmptyArray { array: array.clone() })
}

/// Recognises a call that passes an array without elements. Its size is then 0, or a negative number that serves as a
/// flag.
fn empty_argument(
    unit: &mut SymbolicUnit<'_>,
    obligation: &Obligation,
    path_condition: &Condition,
) -> Option<Mitigation> {
    let Subject::Sizes { available, .. } = &obligation.subject else { return None };
    if !available.counts_elements {
        return None;
    }
    let has_elements = Condition::at_most(&Term::constant(1), &available.number)?;
    let query = unit.store.with_definitions(Condition::all([path_condition.clone(), has_elements]));
    unit.solver.is_impossible(&[query]).then_some(Mitigation::EmptyArgument)
}

/// Recognises a branch that is meant for a build of the program with larger arrays. An example is
/// `if (p == 5) x = area(p)`, where `area` is declared as `area(npanel)` and `npanel` is the constant 2.
fn configured_size(
    unit: &mut SymbolicUnit<'_>,
    statement: &CheckedStatement,
    obligation: &Obligation,
    path_condition: &Condition,
) -> Option<Mitigation> {
    let Subject::Subscript(BoundedSubscript { array, value, lower, upper: Some(upper), .. }) = &obligation.subject
    else {
        return None;
    };
    let is_configured =
        statement.arrays.iter().any(|named_array| named_array.name == *array && named_array.has_named_bounds);
    let only_upper = upper.as_constant().or_else(|| unit.checker().unique_value(&Condition::True, upper));
    let has_one_element = only_upper.is_some() && only_upper == lower.as_constant();
    let is_set_elsewhere = upper.as_constant().is_none() || !unit.fact_sources(&[], &[array.as_str()]).is_empty();
    if !(is_configured && upper.as_constant().is_some() || has_one_element && is_set_elsewhere) {
        return None;
    }
    if matches!(statement.verdict, Verdict::Contradicts(_)) {
        return Some(Mitigation::Placeholder { array: array.clone() });
    }
    let in_subscript = unit.store.dependency_closure(&[Condition::at_most(value, upper)?]);
    for tested_variable in unit.store.tested_integers(path_condition) {
        let fit_condition = Condition::at_most(&variable_term(tested_variable), upper)?;
        let fits_on_path = unit.store.with_definitions(Condition::all([path_condition.clone(), fit_condition.clone()]));
        let fits_elsewhere = unit.store.with_definitions(fit_condition);
        if !unit.solver.is_impossible(&[fits_on_path]) || unit.solver.is_impossible(&[fits_elsewhere]) {
            continue;
        }
        // The variable must be a count of the array's elements: it limits the subscript, or it selects this case.
        let limits_subscript = |conjunct: &Condition| {
            conjunct.mentions(tested_variable)
                && conjunct.any_variable(&mut |variable| in_subscript.contains(&variable))
        };
        if path_condition.conjuncts().iter().any(limits_subscript)
            || unit.checker().unique_value(path_condition, &variable_term(tested_variable)).is_some()
        {
            let variable = unit.store.variables.info(tested_variable).text.to_string();
            return Some(Mitigation::ConfiguredSize { variable, array: array.clone() });
        }
    }
    // A subscript with a constant first or last value is wrong whatever the data are.
    let is_outside = |unit: &SymbolicUnit<'_>, excess: Option<Term>| {
        let largest =
            excess.and_then(|excess| unit.store.largest_value(&statement.enclosing_loops, &excess)?.as_constant());
        largest.is_some_and(|largest| largest > 0)
    };
    // If a variable has the size, a branch may be meant for another value of it.
    let is_conditional = path_condition.conjuncts().iter().any(|conjunct| !unit.store.mentions_counter(conjunct));
    let upper = only_upper.filter(|_| !is_conditional).map_or(upper.clone(), Term::constant);
    let is_certain = is_outside(unit, difference(lower, value)) || is_outside(unit, difference(value, &upper));
    (has_one_element && !is_certain).then(|| Mitigation::Placeholder { array: array.clone() })
}

/// Recognises conditional code for a disabled option: the subscript is a module variable that is always 0.
fn unused_option(
    unit: &mut SymbolicUnit<'_>,
    obligation: &Obligation,
    path_condition: &Condition,
) -> Option<Mitigation> {
    let Subject::Subscript(BoundedSubscript { value, .. }) = &obligation.subject else { return None };
    if path_condition.conjuncts().iter().all(|conjunct| unit.store.mentions_counter(conjunct)) {
        return None;
    }

    let variable = value.as_variable()?;
    let VariableOrigin::Entry(entry) = &unit.store.variables.info(variable).origin else { return None };
    let is_unused = matches!(entry.root, EntryVariable::Global(_))
        && unit.checker().unique_value(&Condition::True, value) == Some(0);
    is_unused.then(|| Mitigation::UnusedIndex { name: unit.store.variables.text(value) })
}

/// Recognises code for a feature that is disabled by a size constant of 0, as in `parameter (maxnests = 0)`. There are
/// three cases: the constant is part of a declared bound, the constant is passed to the procedure, or every allocation
/// leaves the array empty.
fn zero_capacity(
    unit: &mut SymbolicUnit<'_>,
    statement: &CheckedStatement,
    obligation: &Obligation,
) -> Option<Mitigation> {
    match &obligation.subject {
        Subject::Subscript(BoundedSubscript { array, lower, upper, .. }) => {
            let is_empty = Condition::at_most(lower, upper.as_ref()?) == Some(Condition::False);
            let is_unused =
                statement.arrays.iter().any(|named_array| named_array.name == *array && named_array.has_zero_capacity)
                    || is_empty && !unit.fact_sources(&[], &[array.as_str()]).is_empty();
            is_unused.then(|| Mitigation::ZeroCapacity { name: array.clone() })
        }
        Subject::Callee { .. } => {
            let (code, calls) = (unit.code, unit.code.calls(statement.statement));
            let call = calls.all.iter().find(|call| call.site.span == obligation.span)?;
            let callee = call.callee()?;
            call.site.arguments.iter().zip(callee.dummy_positions(call.site)).find_map(|(argument, position)| {
                let name = argument.reference()?.as_name()?.name;
                let symbol = code.resolved.symbol(code.resolved.symbol_at(statement.statement, name)?);
                let is_zero = matches!(symbol.kind, SymbolKind::Parameter(Some(0)));
                (is_zero && callee.is_size_argument(position?))
                    .then(|| Mitigation::ZeroCapacity { name: code.tree.names.text(name).to_owned() })
            })
        }
        Subject::Shapes { .. } | Subject::Sizes { .. } => None,
    }
}

/// Recognises a branch that is taken only if the result of a search or call lies beyond the end of the array, which may
/// never happen. A branch for 0 or for the last index does not count, because searches do return these values.
fn untracked_test(
    unit: &mut SymbolicUnit<'_>,
    statement: &CheckedStatement,
    obligation: &Obligation,
) -> Option<Mitigation> {
    let Subject::Subscript(subscript) = &obligation.subject else { return None };
    let opaque_variable =
        term_variables(&subscript.value).into_iter().find(|&variable| unit.store.is_opaque(variable))?;
    let guarded_path = Condition::all([statement.path_condition.clone(), obligation.guard.clone()]);
    let is_test = |conjunct: &Condition| conjunct.mentions(opaque_variable) && !unit.store.mentions_counter(conjunct);
    let (tests, other_conjuncts): (Vec<_>, Vec<_>) = guarded_path.conjuncts().iter().cloned().partition(is_test);
    if tests.is_empty() || tests.iter().any(|test| matches!(test, Condition::Compare(Relation::Zero, _))) {
        return None;
    }
    let within_array = Condition::at_most(&variable_term(opaque_variable), subscript.upper.as_ref()?)?;
    let within_array = unit.store.with_definitions(Condition::all([guarded_path, within_array]));
    if !unit.solver.is_impossible(&[within_array]) {
        return None;
    }
    let without_tests =
        unit.store.with_definitions(Condition::all(other_conjuncts.into_iter().chain([obligation.condition.clone()])));
    let name = unit.store.variables.info(opaque_variable).text.to_string();
    unit.solver.is_possible(&[without_tests]).then_some(Mitigation::UntrackedTest { name })
}

/// Returns whether code that works only if an extent equals 1 may be written that way on purpose. It is taken to be a
/// mistake if the extent is a dummy argument, the 1 does not come from a named constant, and the statement is not a
/// case that another argument selects, as in `if (rule == 2)`.
fn may_be_one_by_design(unit: &SymbolicUnit<'_>, statement: &CheckedStatement, equality: &Equality) -> bool {
    let is_argument = |variable| is_argument_value(unit, variable);
    let is_unit_extent = |extent: &Option<Term>| extent.as_ref().and_then(Term::as_constant) == Some(1);
    let selects_case = |conjunct: &Condition| {
        let Condition::Compare(Relation::Zero, term) = conjunct else { return false };
        let is_selector =
            |variable| is_argument(variable) && !any_variable(&equality.left.1, &mut |size| size == variable);
        term.constant_term() != 0 && term.atoms().count() == 1 && any_variable(term, &mut { is_selector })
    };
    let comes_from_call = |obligation: &Obligation| {
        obligation.rule == &rules::ARGUMENT_TOO_SMALL || matches!(obligation.subject, Subject::Callee { .. })
    };
    equality.right.is_none()
        && (statement.path_condition.conjuncts().iter().any(selects_case)
            || any_variable(&equality.left.1, &mut |variable| !is_argument(variable))
            || statement.unproved_obligations().any(comes_from_call)
            || statement.arrays.iter().any(|array| array.has_named_bounds && array.extents.iter().any(is_unit_extent)))
}

/// Returns whether code that works only if two extents are equal may be written that way on purpose, as most code for
/// matrices is. It is taken to be a mistake only if the procedure receives the two sizes as separate arguments. It
/// does not receive them if it only matches the whole shape of an array that is allocated elsewhere.
fn may_be_equal_by_design(unit: &mut SymbolicUnit<'_>, statement: &CheckedStatement, equality: &Equality) -> bool {
    let Some((_, right)) = &equality.right else { return false };
    let is_set_elsewhere = |extent: &Term| any_variable(extent, &mut |variable| !is_argument_value(unit, variable));
    let matches_shapes =
        statement.unproved_obligations().all(|obligation| matches!(obligation.subject, Subject::Shapes { .. }));
    is_set_elsewhere(right)
        || is_set_elsewhere(&equality.left.1)
        || matches_shapes && !unit.fact_sources(&[], &[equality.array.as_str()]).is_empty()
}

/// Returns whether a symbolic variable is the value of a dummy argument on entry.
fn is_argument_value(unit: &SymbolicUnit<'_>, variable: SymbolicVariable) -> bool {
    let VariableOrigin::Entry(entry) = &unit.store.variables.info(variable).origin else { return false };
    matches!((&entry.root, entry.aspect), (EntryVariable::Dummy(_), Aspect::Value))
}

/// Returns the condition under which an access beyond the declared end of a dummy array stays within the actual
/// argument. `accesses` are the statement's references to dummy arrays.
pub(super) fn within_actual_condition(
    unit: &mut SymbolicUnit<'_>,
    statement: &CheckedStatement,
    accesses: &[DummyAccess],
) -> Option<Condition> {
    let Verdict::Fails(number, _) = statement.verdict else { return None };
    let obligation = &statement.obligations[number];
    let enclosing_accesses = accesses.iter().filter(|access| access.span.encloses(obligation.span));
    let access = enclosing_accesses.max_by_key(|access| access.span.start)?;
    let key = ArrayKey::new(access.dummy, &[]);
    let dimensions = unit.entry_dimensions(&key)?;
    let loops = [statement.enclosing_loops.as_slice(), &obligation.regions].concat();
    let storage = variable_term(unit.entry_variable(&key, Aspect::Storage));
    match &obligation.subject {
        Subject::Subscript(BoundedSubscript { array, dimension: (dimension, rank), value, lower, .. })
            if dimension == rank && *array == unit.code.name_of(&key) =>
        {
            let offset = difference(value, lower)?;
            let below_start = unit.store.largest_value(&loops, &offset.clone().checked_mul(-1)?)?;
            let slice_count = unit.store.largest_value(&loops, &offset)?.checked_add_constant(1)?;
            let required = product(&slice_count, &element_count(dimensions.get(..rank - 1)?)?)?;
            let is_above_start = Condition::at_most(&below_start, &Term::constant(0))?;
            let has_elements =
                dimensions.iter().filter_map(|bounds| Condition::at_most(&bounds.lower, bounds.upper.as_ref()?));
            let is_within = Condition::all([is_above_start, Condition::at_most(&required, &storage)?]);
            Some(Condition::implies(&Condition::all(has_elements), is_within))
        }
        Subject::Sizes { available, required }
            if obligation.rule == &rules::ARGUMENT_TOO_SMALL && access.span == obligation.span =>
        {
            let shortfall = unit.store.largest_value(&loops, &difference(&required.number, &available.number)?)?;
            Condition::at_most(&sum(&element_count(&dimensions)?, &shortfall)?, &storage)
        }
        Subject::Subscript(_) | Subject::Sizes { .. } | Subject::Shapes { .. } | Subject::Callee { .. } => None,
    }
}
