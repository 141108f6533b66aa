//! Compares the requirements of a program with its runs.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::program::Program;
use super::run::{End, Run};
use crate::common::evaluate::{Environment, Truth, holds};

/// The totals over all programs.
#[derive(Default, Debug)]
pub struct Figures {
    pub programs: usize,
    pub runs: usize,
    /// Runs that ended inconclusively.
    pub other: usize,
    pub failing: usize,
    /// Runs in which an exact requirement is false.
    pub broken: usize,
    /// The failing runs among `broken`.
    pub broken_failing: usize,
    /// Runs that fail at a location whose exact requirement is false.
    pub found_at: usize,
    /// The number of runs that violate only approximate requirements, and how many of them fail.
    pub approximate: (usize, usize),
    /// The numbers of exact, approximate and undecided requirements.
    pub requirements: (usize, usize, usize),
    /// Runs that reached a call or procedure that is reported as always failing.
    pub certain: usize,
    /// The disagreements between the analysis and the runs.
    pub disagreements: Vec<String>,
}

/// The analysis results for one program.
pub struct Said<'r> {
    /// The JSON record of the entry procedure.
    pub procedure: &'r Value,
    /// The lines at which some procedure has an approximate or undecided requirement.
    pub approximate: BTreeSet<usize>,
    /// Calls that always stop the program, and procedures that never return.
    pub certain: BTreeMap<usize, String>,
}

/// Extracts the results for one program from the JSON output.
pub fn said<'r>(document: &'r Value, program: &Program) -> Said<'r> {
    let is_in_file = |record: &&Value| record["path"] == *program.file();
    let records = |part: &str| document[part].as_array().into_iter().flatten().filter(is_in_file);
    let procedure = records("procedures").find(|record| record["procedure"] == *program.name);
    let procedure = procedure.unwrap_or_else(|| panic!("{} is not listed", program.name));
    let mut approximate = BTreeSet::new();
    for procedure_record in records("procedures") {
        let open = procedure_record["requirements"]
            .as_array()
            .into_iter()
            .flatten()
            .filter(|requirement| requirement["exact"] != true);
        approximate.extend(open.chain(procedure_record["undecided"].as_array().into_iter().flatten()).map(line));
    }
    let certain_findings = records("findings").filter(|finding| finding["code"] == "R001" || finding["code"] == "R002");
    let certain_failures = certain_findings
        .map(|finding| (number(&finding["span"]["start"]["line"]), finding["code"].to_string()))
        .collect();
    Said { procedure, approximate, certain: certain_failures }
}

fn number(value: &Value) -> usize {
    value.as_u64().map_or(0, |value| value as usize)
}

fn line(requirement: &Value) -> usize {
    number(&requirement["at"]["line"])
}

impl Figures {
    /// Adds the requirements of a program to the totals.
    pub fn count(&mut self, report: &Said<'_>) {
        self.programs += 1;
        for requirement in report.procedure["requirements"].as_array().into_iter().flatten() {
            match requirement["exact"] == true {
                true => self.requirements.0 += 1,
                false => self.requirements.1 += 1,
            }
        }
        self.requirements.2 += report.procedure["undecided"].as_array().map_or(0, Vec::len);
    }

    /// Compares the results with one run, and returns the disagreements.
    pub fn judge(&mut self, report: &Said<'_>, environment: &Environment, run: &Run) -> Vec<String> {
        self.runs += 1;
        let failing = match run.end {
            End::Normal => None,
            End::At(line) => Some(line),
            End::Other(_) => {
                self.other += 1;
                return Vec::new();
            }
        };
        // If a procedure never returns, the failure is located at its call.
        let mut failure_lines: BTreeSet<usize> = failing.into_iter().collect();
        if failing.is_some() {
            failure_lines.extend(&run.reached);
        }
        let mut disagreements = Vec::new();
        let (mut exact, mut approximate, mut exactness_at_failure) = (BTreeSet::new(), BTreeSet::new(), Vec::new());
        for requirement in report.procedure["requirements"].as_array().into_iter().flatten() {
            let (truth, is_exact) = (holds(&requirement["condition"], environment), requirement["exact"] == true);
            if failure_lines.contains(&line(requirement)) {
                exactness_at_failure.push(is_exact);
            }
            match (truth, is_exact) {
                (Truth::False, true) => exact.insert(line(requirement)),
                (Truth::False, false) => approximate.insert(line(requirement)),
                (Truth::Unknown, true) => {
                    disagreements.push(format!(
                        "the exact one at {} has no value: {}",
                        line(requirement),
                        requirement["text"]
                    ));
                    false
                }
                (Truth::True, _) | (Truth::Unknown, false) => false,
            };
        }
        let has_failed = failing.is_some();
        self.failing += usize::from(has_failed);
        self.broken += usize::from(!exact.is_empty());
        self.broken_failing += usize::from(!exact.is_empty() && has_failed);
        if exact.is_empty() && !approximate.is_empty() {
            self.approximate.0 += 1;
            self.approximate.1 += usize::from(has_failed);
        }
        match failing {
            None if !exact.is_empty() => {
                disagreements.push(format!("exact ones at {exact:?} are false, but it does not fail"))
            }
            Some(_) if !exact.is_disjoint(&failure_lines) => self.found_at += 1,
            Some(line)
                if exactness_at_failure.iter().all(|is_exact| *is_exact)
                    && report.approximate.is_disjoint(&failure_lines) =>
            {
                let explanation =
                    if exactness_at_failure.is_empty() { "nothing is required" } else { "exact ones hold" };
                disagreements.push(format!("it fails at {line}, where {explanation}"));
            }
            None | Some(_) => {}
        }
        for (line, code) in report.certain.iter().filter(|(line, _)| run.reached.contains(line)) {
            self.certain += 1;
            if !has_failed {
                disagreements.push(format!("{code} at {line} was reached, but it does not fail"));
            }
        }
        disagreements
    }
}
