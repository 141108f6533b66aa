//! Compares the verdicts on a program with its runs.

use std::collections::{BTreeMap, BTreeSet};

use super::run::Run;
use super::verdicts::{Obligation, Verdicts, Word};

/// The counts for the statements with one verdict.
#[derive(Clone, Copy, Default, Debug)]
pub struct Count {
    pub statements: usize,
    /// The statements that some run reached.
    pub reached: usize,
    /// The statements at which some run aborted.
    pub aborted: usize,
}

/// The totals over all programs.
#[derive(Default, Debug)]
pub struct Figures {
    /// The programs that were run.
    pub programs: usize,
    /// The programs that gfortran rejects.
    pub refused: usize,
    pub runs: usize,
    pub aborted_runs: usize,
    /// Statements by verdict.
    pub of: BTreeMap<Word, Count>,
    /// The disagreements between the analysis and the runs.
    pub disagreements: Vec<String>,
}

/// Compares the verdicts on a program with its runs. `joined` lists the lines whose statement includes the next line.
pub fn judge(
    verdicts: &Verdicts,
    joined: &BTreeSet<usize>,
    runs: &[([i64; 4], Run)],
    figures: &mut Figures,
) -> Vec<String> {
    let mut mismatches = BTreeSet::new();
    figures.programs += 1;
    for (sizes, run) in runs {
        figures.runs += 1;
        figures.aborted_runs += usize::from(run.aborted.is_some());
        mismatches.extend(
            disagreements(verdicts, joined, run)
                .into_iter()
                .map(|disagreement| format!("{disagreement} with {sizes:?}")),
        );
    }
    for (line, verdict) in &verdicts.of {
        let count = figures.of.entry(verdict.word).or_default();
        count.statements += 1;
        count.reached += usize::from(runs.iter().any(|(_, run)| run.seen.contains(line)));
        let is_aborted = |run: &Run| run.aborted.as_ref().is_some_and(|(abort_line, _)| abort_line == line);
        count.aborted += usize::from(runs.iter().any(|(_, run)| is_aborted(run)));
    }
    mismatches.into_iter().collect()
}

fn disagreements(verdicts: &Verdicts, joined: &BTreeSet<usize>, run: &Run) -> Vec<String> {
    let mut mismatches = Vec::new();
    for (line, verdict) in &verdicts.of {
        match verdict.word {
            Word::Fails | Word::Contradicts | Word::OnlyIf if run.finished.contains(line) => {
                let has_condition = verdicts.counting.get(line).is_some_and(|counting| counting.condition.is_some());
                let is_testable = verdict.word != Word::OnlyIf || has_condition;
                if is_testable {
                    mismatches.push(format!("line {line}: {:?}, but it does not fail", verdict.word));
                }
            }
            Word::Unreachable if run.seen.contains(line) => mismatches.push(format!("line {line}: reached")),
            Word::Fails
            | Word::Contradicts
            | Word::OnlyIf
            | Word::Unreachable
            | Word::Holds
            | Word::Assumed
            | Word::Undecided => {}
        }
    }
    if let Some((line, message)) = &run.aborted {
        let lines = *line..=line + usize::from(joined.contains(line));
        let obligations: Vec<&Obligation> =
            lines.filter_map(|line| verdicts.of.get(&line)).flat_map(|verdict| &verdict.obligations).collect();
        let word = verdicts.of.get(line).map(|verdict| verdict.word);
        if !obligations.iter().any(|obligation| obligation.is_open) {
            mismatches.push(format!("line {line}: {word:?}, but it fails: {message}"));
        } else if let Some((dimension, array)) = subscript(message) {
            let patterns =
                [format!("subscript {dimension} of '{array}("), format!("subscript {dimension} of '{array}'")];
            let mut subscript_obligations = obligations
                .iter()
                .filter(|obligation| patterns.iter().any(|pattern| obligation.text.contains(pattern)));
            if !subscript_obligations.any(|obligation| obligation.is_open) {
                mismatches.push(format!("line {line}: that subscript holds, but it fails: {message}"));
            }
        }
    }
    mismatches
}

/// Extracts the dimension and the array from gfortran's out-of-bounds message.
fn subscript(message: &str) -> Option<(&str, &str)> {
    let (_, rest) = message.split_once("of dimension ")?;
    let (dimension, rest) = rest.split_once(" of array '")?;
    let (array, _) = rest.split_once('\'')?;
    // For an array with a descriptor, gfortran prints the name of the descriptor.
    Some((dimension, array.split('.').next().unwrap_or(array)))
}
