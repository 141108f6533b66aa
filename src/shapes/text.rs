//! Builds the findings of `shapes` and their messages.

use camfort_diagnostics::counts::capitalised;
use camfort_diagnostics::{Finding, Location, Rule};
use camfort_math::symbolic::{Atom, Condition, SymbolicVariable, Term, substitute, variable_term};

use super::reasons::Mitigation;
use super::rules;
use crate::forward::{
    BoundedSubscript, CheckedStatement, Counter, Equality, Instance, Obligation, Subject, SymbolicUnit, Verdict,
    is_at_least, term_variables,
};

/// The maximum number of obligations that one finding lists.
const MAX_REQUIREMENTS: usize = 6;

/// Returns the finding for a checked statement, or `None` if the statement's verdict does not need to be reported.
/// `statements` holds the checked statements of the unit.
pub(super) fn finding(
    unit: &mut SymbolicUnit<'_>,
    checked: &CheckedStatement,
    statements: &[CheckedStatement],
) -> Option<Finding> {
    let obligation = |&(id, number): &(_, usize)| {
        statements.iter().find(|candidate| candidate.statement == id)?.obligations.get(number)
    };
    let earlier_obligations: Vec<&Obligation> = checked.earlier_obligations.iter().filter_map(obligation).collect();
    let mut finding = match &checked.verdict {
        Verdict::Holds | Verdict::Assumed | Verdict::Unreachable | Verdict::Undecided(_) => return None,
        Verdict::Fails(number, instance) => failure_finding(unit, checked, *number, instance.as_ref()),
        Verdict::Contradicts(with_earlier) => contradiction_finding(unit, checked, *with_earlier, &earlier_obligations),
        Verdict::OnlyIf(equality) => equality_finding(unit, checked, equality, &earlier_obligations),
    };
    add_doubt(unit, checked.doubt, &mut finding);
    Some(finding)
}

fn add_doubt(unit: &SymbolicUnit<'_>, doubt: Option<SymbolicVariable>, finding: &mut Finding) {
    if let Some(unknown) = doubt {
        finding.lower_severity(Mitigation::UnknownPath { test: unit.store.variables.info(unknown).text.to_string() });
    }
}

/// Returns the findings for a statement's anomalies (code that is suspicious but need not fail), at most one per rule.
/// If `has_error` is set, the statement already has an error, and no further finding about array bounds is returned.
pub(super) fn anomaly_findings(
    unit: &mut SymbolicUnit<'_>,
    statement: &CheckedStatement,
    has_error: bool,
) -> Vec<Finding> {
    let has_rule = |rule: &Rule| statement.anomalies.iter().any(|anomaly| anomaly.rule == rule);
    let mut findings: Vec<Finding> = Vec::new();
    for anomaly in &statement.anomalies {
        let is_shifted = anomaly.rule == &rules::DUMMY_BOUNDS_DIFFER;
        let concerns_bounds = is_shifted || anomaly.rule == &rules::RELIES_ON_SHORT_CIRCUIT;
        let is_repeated = findings.iter().any(|finding| finding.rule == anomaly.rule);
        if concerns_bounds && (has_error || is_repeated) || is_shifted && has_rule(&rules::PERMUTED_EXTENTS) {
            continue;
        }
        let mut finding = Finding::new(anomaly.rule, location(unit, statement), anomaly.message.clone());
        if let Some(mitigation) = anomaly.mitigation.clone() {
            finding.lower_severity(mitigation);
        }
        add_doubt(unit, anomaly.doubt, &mut finding);
        anomaly.subjects.iter().for_each(|subject| finding.add_subject(subject));
        finding.blame(Location::from_span(&unit.code.tree.source.texts, anomaly.span), "here");
        let array = anomaly.subjects.first().map(String::as_str);
        for source in unit.fact_sources(std::slice::from_ref(&anomaly.harmless_if), array.as_slice()) {
            finding.add_remark(source);
        }
        findings.push(finding);
    }
    findings
}

pub(super) fn location(unit: &SymbolicUnit<'_>, statement: &CheckedStatement) -> Location {
    Location::from_span(&unit.code.tree.source.texts, unit.code.tree.statements[statement.statement].span)
}

pub(super) fn record_failed_obligation(unit: &SymbolicUnit<'_>, obligation: &Obligation, finding: &mut Finding) {
    finding.blame(Location::from_span(&unit.code.tree.source.texts, obligation.span), "fails here");
    obligation.subject.quoted_code().into_iter().for_each(|code| finding.add_subject(code));
}

fn failure_finding(
    unit: &mut SymbolicUnit<'_>,
    statement: &CheckedStatement,
    number: usize,
    instance: Option<&Instance>,
) -> Finding {
    let obligation = &statement.obligations[number];
    let mut message = failure_message(unit, obligation, instance);
    if let Some(name) = ambiguous_name(unit, obligation, instance) {
        message += &format!(" (with two different values of '{name}')");
    }
    let mut finding = Finding::new(obligation.rule, location(unit, statement), message);
    record_failed_obligation(unit, obligation, &mut finding);
    if let Some(instance) = instance {
        add_iteration_notes(unit, instance, obligation, &mut finding);
    }
    add_known_values(unit, statement, obligation, instance, &mut finding);
    finding
}

/// Returns a name that stands for two values in a message, such as those before and after a READ statement.
fn ambiguous_name(unit: &SymbolicUnit<'_>, obligation: &Obligation, instance: Option<&Instance>) -> Option<String> {
    let terms = obligation.subject.terms().into_iter();
    let variables: Vec<_> = terms.flat_map(|term| term_variables(&in_iteration(unit, term, instance))).collect();
    let name = |variable: &SymbolicVariable| &unit.store.variables.info(*variable).text;
    let ambiguous_variable =
        variables.iter().find(|&left| variables.iter().any(|right| right != left && name(right) == name(left)))?;
    Some(name(ambiguous_variable).to_string())
}

/// Adds to a finding the values that the variables in a failing obligation must have when the statement fails.
fn add_known_values(
    unit: &mut SymbolicUnit<'_>,
    statement: &CheckedStatement,
    obligation: &Obligation,
    instance: Option<&Instance>,
    finding: &mut Finding,
) {
    let path_condition = match instance {
        Some(instance) => instance.path_condition.clone(),
        None => Condition::all([statement.path_condition.clone(), obligation.guard.clone()]),
    };
    for term in obligation.subject.terms() {
        let term = in_iteration(unit, term, instance);
        if term.as_constant().is_none()
            && let Some(value) = unit.checker().unique_value(&path_condition, &term)
        {
            finding.add_remark(format!("{} is {value} here", unit.store.variables.text(&term)));
        }
    }
}

/// Returns the message for a failing obligation. If `instance` identifies the failing loop iteration, the message
/// describes that iteration.
fn failure_message(unit: &SymbolicUnit<'_>, obligation: &Obligation, instance: Option<&Instance>) -> String {
    let variables = &unit.store.variables;
    let iteration_clause = instance.map_or(String::new(), |instance| iteration_text(unit, instance));
    match &obligation.subject {
        Subject::Subscript(subscript) if obligation.rule == &rules::SUBSTRING_OUT_OF_BOUNDS => {
            let position = variables.text(&in_iteration(unit, &subscript.value, instance));
            let bounds = subscript.bounds_text(variables);
            format!(
                "'{}' uses character {position}{iteration_clause}, but '{}' has the characters {bounds}",
                subscript.reference, subscript.array
            )
        }
        Subject::Subscript(subscript) => {
            let value = in_iteration(unit, &subscript.value, instance);
            format!(
                "'{}' is outside the bounds of '{}': subscript {} is {}{iteration_clause}, {}",
                subscript.reference,
                subscript.array,
                subscript.dimension.0,
                variables.text(&value),
                violated_bounds_text(unit, subscript, &value)
            )
        }
        Subject::Shapes { left, right, dimension } => format!(
            "'{}' and '{}' have different extents in dimension {dimension}{iteration_clause}: {} and {}",
            left.0,
            right.0,
            variables.text(&in_iteration(unit, &left.1, instance)),
            variables.text(&in_iteration(unit, &right.1, instance))
        ),
        Subject::Sizes { available, required } => format!(
            "{}{iteration_clause}, but {}",
            capitalised(&available.text(&variables.text(&in_iteration(unit, &available.number, instance)))),
            required.text(&variables.text(&in_iteration(unit, &required.number, instance)))
        ),
        Subject::Callee { procedure, file, line, text } => {
            let location = match file {
                Some(file) => format!("{}:{line}", file.display()),
                None => format!("line {line}"),
            };
            format!(
                "Call to '{procedure}'{iteration_clause} violates its precondition: {text} (required at {location})"
            )
        }
    }
}

/// Describes the bounds that a subscript violates. A value such as `m` looks valid beside the bounds `1:m`, and fails
/// only for the sizes with which the statement is reached. The text then names the violated bound.
fn violated_bounds_text(unit: &SymbolicUnit<'_>, subscript: &BoundedSubscript, value: &Term) -> String {
    let variables = &unit.store.variables;
    match &subscript.upper {
        Some(upper) if is_at_least(upper, value) && !is_at_least(&subscript.lower, value) => {
            format!("which is below the lower bound {} here", variables.text(&subscript.lower))
        }
        Some(upper) if is_at_least(value, &subscript.lower) && !is_at_least(value, upper) => {
            format!("which is above the upper bound {} here", variables.text(upper))
        }
        _ => format!("but the bounds are {}", subscript.bounds_text(variables)),
    }
}

/// Replaces each loop counter in a term by its value in the failing iteration, which `instance` identifies.
fn in_iteration(unit: &SymbolicUnit<'_>, term: &Term, instance: Option<&Instance>) -> Term {
    let Some(instance) = instance else { return term.clone() };
    let replace = |variable: SymbolicVariable| {
        instance.iterations.iter().find_map(|iteration| {
            let counters = &unit.store.regions[iteration.region].counters;
            let index = counters.iter().position(|counter| counter.variable == variable)?;
            iteration.value(&unit.store.regions, index)
        })
    };
    substitute(term, &replace).unwrap_or_else(|| term.clone())
}

/// Formats the values of the loop counters in `instance` for a message: ` at i = 1`.
fn iteration_text(unit: &SymbolicUnit<'_>, instance: &Instance) -> String {
    let mut bindings = Vec::new();
    for iteration in &instance.iterations {
        for counter in &unit.store.regions[iteration.region].counters {
            let value = in_iteration(unit, &counter.value, Some(instance));
            bindings.push(format!("{} = {}", counter.name, unit.store.variables.text(&value)));
        }
    }
    if bindings.is_empty() { String::new() } else { format!(" at {}", bindings.join(", ")) }
}

/// Adds a note with the range of each loop in which the failing iteration occurs.
fn add_iteration_notes(unit: &SymbolicUnit<'_>, instance: &Instance, obligation: &Obligation, finding: &mut Finding) {
    for iteration in &instance.iterations {
        if iteration.shift != 0 {
            continue;
        }
        let region = &unit.store.regions[iteration.region];
        let Some(id) = region.do_loop else { continue };
        let line = unit.code.line_of(unit.code.flow.loops.loops[id].header);
        for (index, counter) in region.counters.iter().enumerate() {
            let is_last = iteration.is_last(index);
            let bound = unit.store.variables.text(if is_last { &counter.upper } else { &counter.lower });
            let verb = if is_last { "ends" } else { "begins" };
            finding.add_remark(format!("the loop over '{}' {verb} at {bound} (line {line})", counter.name));
            if let Subject::Subscript(subscript) = &obligation.subject
                && let Some(hint) = fix_hint(unit, subscript, counter, is_last, instance)
            {
                finding.add_remark(hint);
            }
        }
    }
}

/// Suggests a single change that would fix the failure: a different start or end of a loop, or a wider array bound.
fn fix_hint(
    unit: &SymbolicUnit<'_>,
    subscript: &BoundedSubscript,
    counter: &Counter,
    is_last: bool,
    instance: &Instance,
) -> Option<String> {
    let slope = subscript.value.coefficient(&Atom::SymbolicVariable(counter.variable));
    if slope.abs() != 1 || counter.value != variable_term(counter.variable) {
        return None;
    }
    let value = in_iteration(unit, &subscript.value, Some(instance));
    let underrun = subscript.lower.distance_from(&value).filter(|&distance| distance > 0);
    let overrun = subscript.upper.as_ref().and_then(|upper| value.distance_from(upper));
    let excess = underrun.or(overrun).filter(|&distance| distance > 0)?;
    let end = if is_last { counter.last.clone()? } else { counter.first.clone() };
    let direction = if underrun.is_some() { slope } else { -slope };
    let suggested_end = end.checked_add_constant(excess.checked_mul(direction)?)?;
    let preposition = if is_last { "to" } else { "from" };
    let side = if underrun.is_some() { "lower" } else { "upper" };
    let wider_bound = unit.store.variables.text(&value);
    let suggested_end = unit.store.variables.text(&suggested_end);
    Some(format!(
        "to stay within the bounds, run the loop {preposition} {suggested_end}, or make the {side} bound {wider_bound}"
    ))
}

/// Adds a remark for each of the first few unproven obligations. The obligations for the lower and upper bound of a
/// subscript have the same text, which is shown once. Also blames the `earlier_obligations` on which the finding rests.
fn list_requirements(
    unit: &SymbolicUnit<'_>,
    statement: &CheckedStatement,
    earlier_obligations: &[&Obligation],
    finding: &mut Finding,
) {
    if !earlier_obligations.is_empty() {
        finding.blame(location(unit, statement), "the fault is either here or in the earlier code");
    }
    for obligation in earlier_obligations {
        let earlier_location = Location::from_span(&unit.code.tree.source.texts, obligation.span);
        finding.blame(earlier_location, obligation.text(&unit.store.variables));
    }
    finding.marks.dedup();
    let mut texts: Vec<String> = Vec::new();
    for text in statement.unproved_obligations().map(|obligation| obligation.text(&unit.store.variables)) {
        if !texts.contains(&text) {
            texts.push(text);
        }
    }
    texts.iter().take(MAX_REQUIREMENTS).for_each(|text| finding.add_remark(format!("in this statement, {text}")));
    if texts.len() > MAX_REQUIREMENTS {
        finding.add_remark(format!("and {} more", texts.len() - MAX_REQUIREMENTS));
    }
}

fn contradiction_finding(
    unit: &SymbolicUnit<'_>,
    statement: &CheckedStatement,
    with_earlier: bool,
    earlier_obligations: &[&Obligation],
) -> Finding {
    let message = if with_earlier {
        "The array sizes that this statement requires contradict those of earlier statements"
    } else {
        "The array sizes that this statement requires contradict each other"
    };
    let mut finding = Finding::new(&rules::CONTRADICTORY_SIZES, location(unit, statement), message);
    let quoted_code = statement.unproved.iter().flat_map(|&number| statement.obligations[number].subject.quoted_code());
    quoted_code.for_each(|code| finding.add_subject(code));
    list_requirements(unit, statement, earlier_obligations, &mut finding);
    finding
}

fn equality_finding(
    unit: &SymbolicUnit<'_>,
    statement: &CheckedStatement,
    equality: &Equality,
    earlier_obligations: &[&Obligation],
) -> Finding {
    let variables = &unit.store.variables;
    let Equality { array, left, right, slack } = equality;
    let concerns_callee =
        statement.unproved_obligations().all(|obligation| obligation.rule == &rules::CALL_BREAKS_ASSUMPTION);
    let left_extent = variables.extent_text(&left.1);
    let (rule, condition) = match right {
        Some(right) => {
            let right_extent = variables.extent_text(&right.1);
            let relation = match slack {
                // Two different values can have the same name, for example before and after an assignment.
                0 if left_extent == right_extent => {
                    format!("are equal: they come from two different values of {left_extent}")
                }
                0 => format!("are equal: {left_extent} = {right_extent}"),
                _ => format!("differ by at most {slack}: they are {left_extent} and {right_extent}"),
            };
            let condition = format!("extents of '{array}' in dimensions {} and {} {relation}", left.0, right.0);
            (&rules::ONLY_WHEN_SQUARE, condition)
        }
        None => (&rules::ONLY_WHEN_ONE, format!("extent of '{array}' in dimension {} is 1: {left_extent} = 1", left.0)),
    };
    let (rule, noun) = if concerns_callee { (&rules::CALL_BREAKS_ASSUMPTION, "call") } else { (rule, "statement") };
    let mut finding =
        Finding::new(rule, location(unit, statement), format!("The {noun} is correct only if the {condition}"));
    if let Some(other_array) =
        earlier_obligations.iter().flat_map(|obligation| obligation.subject.quoted_code()).find(|name| name != array)
    {
        finding.message =
            format!("An earlier use of '{other_array}' and this {noun} are both correct only for special sizes");
        finding.add_remark(format!("both are correct only if the {condition}"));
    }
    finding.add_subject(array);
    if concerns_callee {
        finding.lower_severity(Mitigation::ValidForSomeExtents);
    }
    list_requirements(unit, statement, earlier_obligations, &mut finding);
    finding
}
