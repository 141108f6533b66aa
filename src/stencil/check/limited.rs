//! Checks `limited` operators, and explains the tests that they fail.

use camfort_diagnostics::Finding;
use camfort_math::operator::{Operator, OperatorSum, Point, Rational, Weights, simple_rational};
use camfort_source::join_with_and;

use super::attributed::AttributedFinding;
use super::claim::Claim;
use super::conformance::Violation;
use super::input::CheckInput;
use super::verdict::Verdict;
use crate::attach::finding;
use crate::computations::{ArrayAccess, FormulaKind};
use crate::drawing::labelled_grids;
use crate::formula::{FailedTest, LimitedFailure, Obstacle};
use crate::infer::LimiterFault;
use crate::rules;

/// Returns the reason why the formula of a `limited` claim may lack reads, so that not even its points can be judged.
pub(super) fn incomplete_formula(claim: &Claim<'_>) -> Option<Obstacle> {
    match claim.formula() {
        _ if claim.computation.formula_kind != FormulaKind::Followed => Some(Obstacle::NotFollowed),
        Ok(assignment) => assignment.formula.unfollowed_value().map(Obstacle::unevaluated),
        Err(_) => None,
    }
}

/// Returns how the formula of a claim differs from a `limited` operator, or `None` if it passes the tests.
pub(super) fn limited_violation(
    input: CheckInput<'_>,
    claim: &Claim<'_>,
    access: &ArrayAccess,
    sum: &OperatorSum,
) -> Option<Violation> {
    let formula = claim.formula().map_err(Obstacle::clone).and_then(|formula| formula.limited(access, &sum.names()));
    match formula.and_then(|formula| formula.failure(&sum.terms[0], &input.detail.profiles)) {
        Ok(failure) => failure.map(|failure| Violation::Limited(Box::new(failure))),
        Err(obstacle) => Some(Violation::UnknownWeights(obstacle)),
    }
}

/// Keeps an update from deleting the `limited` claim of a finding, unless it is certain to write one that is as strong.
pub(super) fn keep_from_update(input: CheckInput<'_>, entry: &mut AttributedFinding) {
    // The builds of a file may not agree on the replacement.
    if !(entry.has_replacement && input.scopes.tree.source.conditionals.is_empty()) {
        entry.stale_claims.clear();
        entry.is_left_to_author = Verdict::from_rule(entry.finding.rule) == Verdict::Fails;
    }
}

/// Returns the words that name a failed test, after the subject "the scheme".
pub(super) fn headline(failure: &LimitedFailure, operator: &Operator) -> String {
    match &failure.test {
        FailedTest::Slope { order, .. } => {
            let stated = operator.order.or(operator.accuracy()).unwrap_or_default();
            format!("fails the slope test: it has order {order}, not {stated}")
        }
        FailedTest::Number(ratio) => format!("is {} times the specified value", number_text(*ratio)),
        FailedTest::Power(name) => format!("does not have the factor '{name}' as specified"),
        FailedTest::Level(_) => "fails the level test: its limiting changes if a constant is added".to_owned(),
        FailedTest::Jump { overshoot, .. } => {
            format!("fails the jump test: it overshoots by {} % of the jump", rounded(100.0 * overshoot, 2))
        }
    }
}

/// Completes a finding with the numbers of a failed test.
pub(super) fn explain(finding: &mut Finding, failure: &LimitedFailure, operator: &Operator) {
    match failure.test {
        FailedTest::Slope { ref weights, .. } => add_weights(finding, weights, operator),
        FailedTest::Level(shift) => {
            // The number has two digits of its difference from 1.
            let digits = 2 + (shift / (shift - 1.0)).abs().log10().clamp(0.0, 12.0).ceil() as usize;
            finding.add_remark(format!("Adding 1 to rough data adds {} to the value", rounded(shift, digits)));
            finding.add_remark("In a WENO scheme, a wrong coefficient of a smoothness indicator has this effect");
        }
        FailedTest::Jump { after, is_up, is_scale_dependent, .. } => {
            let direction = if is_up { "up" } else { "down" };
            finding.add_remark(format!("The data jump {direction} between the offsets {after} and {}", after + 1));
            if is_scale_dependent {
                finding.add_remark("The limiting depends on the units, and vanishes for large values");
            }
        }
        FailedTest::Number(_) | FailedTest::Power(_) => {}
    }
    let values = failure.scenario.iter().map(|(name, value)| format!("'{name}' is {value}"));
    let conditions =
        Vec::from_iter(values.chain(failure.has_negative_data.then(|| "the data are negative".to_owned())));
    if !conditions.is_empty() {
        finding.add_remark(format!("This is so if {}", join_with_and(conditions)));
    }
}

/// Adds a table of the weights on a slope, beside those of the stated order if the same points determine them.
fn add_weights(finding: &mut Finding, weights: &[(i64, f64)], operator: &Operator) {
    let on_line = |weights: Vec<(i64, Rational)>| {
        let point = |offset| Point::from_iter(std::iter::repeat_n(0, operator.dimension - 1).chain([offset]));
        Weights::sum(weights.into_iter().map(|(offset, weight)| (point(offset), weight)))
    };
    let fractions = weights.iter().map(|&(offset, weight)| Some((offset, fraction(weight)?)));
    let Some(code) = fractions.collect::<Option<_>>().and_then(on_line) else { return };

    let on_same_points = Operator { points: code.extent(operator.dimension - 1), ..operator.clone() };
    let unique = [operator, &on_same_points].into_iter().filter(|operator| operator.free_count() == 0);
    let specified = unique.filter_map(|operator| on_line(operator.weights().ok()?)).next();
    let rows = specified.iter().map(|weights| ("specified", weights)).chain([("code, on a slope", &code)]);
    finding.add_table(labelled_grids(&Vec::from_iter(rows)));
}

/// Returns the simple fraction that a measured number is, or else its first four decimal places.
fn fraction(number: f64) -> Option<Rational> {
    let with_places = |scale: f64| simple_rational((number * scale).round() / scale);
    with_places(1e12).or_else(|| with_places(1e4))
}

fn number_text(number: f64) -> String {
    fraction(number)
        .filter(|_| number.abs() > 1e-4)
        .map_or_else(|| rounded(number, 2), camfort_math::operator::number_text)
}

/// Formats a number with some significant digits.
fn rounded(number: f64, digits: usize) -> String {
    let text = format!("{number:.0$e}", digits - 1);
    if (1e-4..1e6).contains(&number.abs()) { text.parse().unwrap_or(number).to_string() } else { text }
}

/// Returns the note on a formula that has an order on a slope, but fails another test.
pub(super) fn fault_finding(input: CheckInput<'_>, fault: &LimiterFault) -> AttributedFinding {
    let LimiterFault { statement, array, operator, failure, repetitions } = fault;
    let order = operator.order.unwrap_or_default();
    let message = format!("The scheme for '{array}' has order {order}, but {}", headline(failure, operator));
    let mut finding = finding(input.scopes.tree, &rules::LIMITER_FAILS, input.statement_span(*statement), message);
    explain(&mut finding, failure, operator);
    if let Some(&next) = repetitions.first() {
        let line = input.statement_location(next).start.line;
        finding.add_remark(match repetitions.len() {
            1 => format!("Line {line} fails in the same way"),
            count => format!("{count} more statements fail in the same way, from line {line} on"),
        });
    }
    finding.add_subject(&array.to_ascii_lowercase());
    AttributedFinding::for_statement(finding, *statement, &[])
}
