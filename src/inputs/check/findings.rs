//! Turns the faults in data files into findings.

use camfort_diagnostics::{Finding, Location, Rule};
use camfort_source::LineColumn;

use super::facts::{Catches, DataFault, DataPath, FactKind};
use crate::expression::DataType;
use crate::plan::{FailurePoint, Plan, PlanSite, place};
use crate::reasons::InputReason;
use crate::rules;

/// Converts the faults in data files to findings.
pub fn findings(plan: &Plan, data: &[DataPath], facts: &[DataFault]) -> Vec<Finding> {
    facts.iter().filter_map(|fact| Some(finding(plan, data.get(fact.data)?, fact))).collect()
}

/// Returns the rule and the message for a fault. `text` is the text at the fault.
pub(crate) fn fault_message(kind: &FactKind, text: &str) -> (&'static Rule, String) {
    match kind {
        FactKind::NotAValue(name, Some(data_type)) => (
            &rules::NOT_A_VALUE_OF_ITS_TYPE,
            format!("{} is not a valid {} value for '{name}'", quoted(text), type_name(*data_type)),
        ),
        FactKind::NotAValue(_, None) => (
            &rules::NOT_A_VALUE_OF_ITS_TYPE,
            format!("'{text}' is neither a variable of the namelist group nor a value"),
        ),
        FactKind::Breaks(condition) => {
            (&rules::BREAKS_CONDITION, format!("{} violates the condition '{condition}'", quoted(text)))
        }
        FactKind::EndsEarly(expected_item, _) => {
            (&rules::DATA_ENDS_EARLY, format!("The file ends before {expected_item} can be read"))
        }
        FactKind::LeftOver => (&rules::DATA_LEFT_OVER, "The program ends without reading this data".to_owned()),
        FactKind::UnknownName(group, _) => {
            (&rules::UNKNOWN_NAMELIST_VARIABLE, format!("'{text}' is not a variable of the namelist group '{group}'"))
        }
        FactKind::Subscript(name, true) if text.is_empty() => {
            (&rules::NAMELIST_SUBSCRIPT, format!("Too many values for '{name}': the repeat count is too large"))
        }
        FactKind::Subscript(name, true) => {
            (&rules::NAMELIST_SUBSCRIPT, format!("Too many values for '{name}': '{text}' is the first extra one"))
        }
        FactKind::Subscript(name, false) if text == "(" => {
            (&rules::NAMELIST_SUBSCRIPT, format!("Invalid subscripts for '{name}'"))
        }
        FactKind::Subscript(name, false) => {
            (&rules::NAMELIST_SUBSCRIPT, format!("The subscript {text} is outside the bounds of '{name}'"))
        }
        FactKind::Overflows(name, Some(data_type @ DataType::Integer(_)), _) => {
            (&rules::VALUE_OVERFLOWS, format!("{text} does not fit into '{name}', which is {data_type}"))
        }
        FactKind::Overflows(name, Some(data_type @ DataType::Character(_)), _) => {
            (&rules::VALUE_OVERFLOWS, format!("The string is truncated: '{name}' is {data_type}"))
        }
        FactKind::Overflows(name, ..) => {
            (&rules::VALUE_OVERFLOWS, format!("The value of '{name}' overflows to infinity"))
        }
    }
}

fn finding(plan: &Plan, data: &DataPath, fact: &DataFault) -> Finding {
    let text = &fact.found;
    let (rule, message) = fault_message(&fact.kind, text);
    let start = LineColumn { line: fact.place.line, column: fact.place.column };
    let length = u32::try_from(text.len()).unwrap_or(u32::MAX);
    let end = LineColumn { line: start.line, column: start.column.saturating_add(length) };
    let mut finding = Finding::new(rule, Location { path: data.path.clone(), start, end }, message);
    fact.kind.subject().into_iter().for_each(|name| finding.concerns(name));
    if let FactKind::UnknownName(_, Some(nearest)) = &fact.kind {
        finding.remark(format!("Did you mean '{nearest}'?"));
    }
    if let Some(failure) = &fact.failure {
        finding.remark(fails(plan, failure, fact.read));
    }
    if fact.is_approximate {
        finding.lower(InputReason::UncertainPath);
    }
    match fact.catches {
        Catches::Ends => finding.lower(InputReason::HandlerEnds),
        Catches::Perhaps => finding.lower(InputReason::HandlerMayContinue),
        Catches::GoesOn => finding.lower(InputReason::HandlerContinues),
        Catches::Not if matches!(fact.kind, FactKind::Overflows(.., false)) => {
            finding.lower(InputReason::SilentOverflow)
        }
        Catches::Not => {}
    }
    if fact.read.line > 0 {
        finding.record("read", &place(plan, fact.read));
    }
    finding
}

/// Quotes a value for a message.
fn quoted(text: &str) -> String {
    if text.starts_with('\'') { text.to_owned() } else { format!("'{text}'") }
}

fn type_name(data_type: DataType) -> &'static str {
    match data_type {
        DataType::Integer(_) => "integer",
        DataType::Real(_) => "real",
        DataType::Complex(_) => "complex",
        DataType::Logical(_) => "logical",
        DataType::Character(_) => "character",
    }
}

fn fails(plan: &Plan, failure: &FailurePoint, read: PlanSite) -> String {
    if failure.at == read {
        let reason = if failure.message.is_empty() { String::new() } else { format!(": {}", failure.message) };
        return format!("The READ at {} fails{reason}", place(plan, read));
    }
    format!("{}; the value is read at {}", stop_text(&place(plan, failure.at), &failure.message), place(plan, read))
}

/// Says where the program stops, and with which message or numeric stop code.
pub(crate) fn stop_text(location: &str, message: &str) -> String {
    match message.parse::<i64>() {
        Ok(code) => format!("The program stops at {location} with code {code}"),
        Err(_) if message.is_empty() => format!("The program stops at {location}"),
        Err(_) => format!("The program stops at {location} (\"{message}\")"),
    }
}
