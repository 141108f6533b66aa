//! Groups requirements into printed lines. Equal conditions that lead to the same failure point share a line. Long
//! approximate conditions are only counted, per failure point.

use std::collections::HashMap;
use std::ops::RangeInclusive;

use super::findings::format_location;
use crate::backward::text::text;
use crate::backward::{Kind, Requirement, SourceLocation, StateTerm, Undecided};

/// The maximum printed length of an approximate condition. If a failure point has several longer conditions, only their
/// number is printed.
const MAX_LENGTH: usize = 80;

/// The maximum printed length of a condition, if its failure point has no other condition.
const MAX_SOLE_CONDITION_LENGTH: usize = 400;

/// The key that groups requirements into a line: exactness, the condition if it is printed, the failure point and the
/// message.
type LineKey<'p> = (bool, Option<String>, &'p SourceLocation, Option<&'p str>);

/// One line of a listing.
#[derive(Debug)]
pub(super) struct RequirementLine<'p> {
    /// The requirements that this line shows, in the order in which the procedure tests them. They share a failure
    /// point.
    requirements: Vec<&'p Requirement>,
    /// The text of the condition, if all requirements of the line have the same condition and it is short enough to
    /// print.
    condition: Option<String>,
    /// The smallest and largest number of atomic conditions among the conditions that are not printed.
    atom_counts: RangeInclusive<usize>,
}

impl<'p> RequirementLine<'p> {
    /// Groups requirements into printed lines. The lines are ordered by their first requirement.
    pub(super) fn group(requirements: &[&'p Requirement]) -> Vec<RequirementLine<'p>> {
        let mut lines: Vec<RequirementLine<'p>> = Vec::new();
        let mut line_indices: HashMap<LineKey<'_>, usize> = HashMap::new();
        for &requirement in requirements {
            let term = requirement.displayed_condition();
            let condition = format!("{}{}", text(&term), omission_suffix(&requirement.condition, &term));
            let is_exact = !requirement.condition.has_unknown();
            let length = condition.chars().count();
            let is_printed = is_exact || length <= MAX_LENGTH;
            let atoms = atom_count(&term);
            let printed_text = is_printed.then(|| condition.clone());
            let key = (is_exact, printed_text, &requirement.location, requirement.message.as_deref());
            let index = *line_indices.entry(key).or_insert(lines.len());
            match lines.get_mut(index) {
                Some(line) => {
                    line.requirements.push(requirement);
                    line.atom_counts = *line.atom_counts.start().min(&atoms)..=*line.atom_counts.end().max(&atoms);
                    // The condition is no longer the only one at its stop.
                    if !is_printed {
                        line.condition = None;
                    }
                }
                None => lines.push(RequirementLine {
                    requirements: vec![requirement],
                    condition: (is_printed || length <= MAX_SOLE_CONDITION_LENGTH).then_some(condition),
                    atom_counts: atoms..=atoms,
                }),
            }
        }
        lines
    }

    /// Returns the text of the line's condition, or the number of conditions if they are not printed.
    pub(super) fn condition(&self) -> String {
        if let Some(condition) = &self.condition {
            return condition.clone();
        }
        let (minimum, maximum) = (self.atom_counts.start(), self.atom_counts.end());
        let size_text =
            if minimum == maximum { format!("{minimum} terms") } else { format!("{minimum} to {maximum} terms") };
        match self.requirements.len() {
            1 => format!("a condition that is too long to print ({size_text}), see --format json"),
            count => format!("{count} conditions that are too long to print ({size_text}), see --format json"),
        }
    }

    /// Formats the part of the line after the condition: whether the condition is exact, and the failure's location,
    /// message and call paths.
    pub(super) fn origin_text(&self) -> String {
        let Some(Requirement { condition, location, message, call_chain, .. }) = self.requirements.first() else {
            return String::new();
        };
        let unknown = condition.first_unknown();
        let exactness = if unknown.is_some() { "approx." } else { "exact" };
        let mut text = format!("{exactness:7} {}", format_failure_point(location, message.as_deref(), call_chain));
        match self.requirements.len() - 1 {
            0 => {}
            1 => text += " and one other path",
            other_count => text += &format!(" and {other_count} other paths"),
        }
        if let Some(unknown) = unknown {
            let name = &unknown.display_name;
            let effect = if name.is_empty() { "decides the path".to_owned() } else { format!("may change '{name}'") };
            let is_same_file = unknown.location.file == location.file;
            let origin = if is_same_file {
                format!("line {}", unknown.location.line)
            } else {
                format_location(&unknown.location)
            };
            text += &format!("  ({origin} {effect})");
        }
        text
    }
}

/// Returns the suffix ` .or. ?` or ` .and. ?` if `displayed_condition` omits operands of `condition`, or else an empty
/// string.
fn omission_suffix(condition: &StateTerm, displayed_condition: &StateTerm) -> &'static str {
    match condition.kind() {
        Kind::Any(_) if condition != displayed_condition => " .or. ?",
        Kind::All(_) if condition != displayed_condition => " .and. ?",
        _ => "",
    }
}

/// Counts the atomic conditions in a condition.
fn atom_count(condition: &StateTerm) -> usize {
    match condition.kind() {
        Kind::All(operands) | Kind::Any(operands) => operands.iter().map(atom_count).sum(),
        Kind::Not(operand) => atom_count(operand),
        Kind::Equivalent(left, right) => atom_count(left) + atom_count(right),
        Kind::ForAll(_, body) => atom_count(body),
        _ => 1,
    }
}

/// Returns the location, message, call path and reason of an undecided failure point.
pub(super) fn undecided_origin_text(failure: &Undecided) -> String {
    let Undecided { location, message, call_chain, reason } = failure;
    format!("undecided  {}  ({})", format_failure_point(location, message.as_deref(), call_chain), reason.text())
}

/// Formats a failure point, its message, and the calls that lead to it.
fn format_failure_point(location: &SourceLocation, message: Option<&str>, call_chain: &[SourceLocation]) -> String {
    let mut text = format_location(location);
    if let Some(message) = message {
        text += &format!("  \"{message}\"");
    }
    if !call_chain.is_empty() {
        let calls: Vec<String> = call_chain.iter().map(format_location).collect();
        text += &format!("  via {}", calls.join(", "));
    }
    text
}
