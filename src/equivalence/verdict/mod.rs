//! The verdict on one procedure, from its runs in all configurations.
//!
//! Entry point: [`schedule::run_all`]; result: a [`ProcedureResult`] for each procedure, which `judgement` draws from
//! its searches. `gaps` explains the untested statements, and `not_compared` writes the finding for an obstacle. The
//! functions here and in `unpaired` then reconcile the results of callers and callees. `changed_code` records the code
//! that each finding stands for, `causes` keeps one finding for each edit, and `other_changes` adds the changes that no
//! run tests. `other_builds` compares the verdicts for two builds, and `settled` finds the runs that the second can
//! skip. `unmodelled_options` withdraws the verdicts that a compiler option may change. `residence` adds what a change
//! does to the data on a device, in the whole program.

mod causes;
mod changed_code;
mod gaps;
mod judgement;
mod not_compared;
mod other_builds;
mod other_changes;
pub(super) mod residence;
pub(super) mod schedule;
mod settled;
pub(super) mod unmodelled_options;
pub(super) mod unpaired;

use std::cmp::Reverse;
use std::path::PathBuf;

use camfort_diagnostics::counts::counted;
use camfort_diagnostics::{Finding, Location, Note, paths};
use camfort_guard::PlainStatement;
use camfort_interpreter::parallel::Copies;
use camfort_interpreter::program::{Entity, ProgramUnit};
use camfort_project::workspace::Side::{self, New};
use camfort_semantics::identity::UnitPath;
use camfort_source::{LineColumn, SliceOrder};
use camfort_syntax::StatementKind;
use rustc_hash::FxHashMap;
use serde::Serialize;

pub(super) use self::causes::merge_causes;
pub(super) use self::changed_code::add_changed_code;
pub(super) use self::not_compared::OTHER_TEST;
pub(super) use self::other_builds::{OtherBuild, reconcile, untried_macros};
pub(super) use self::other_changes::{OtherChange, untested_text};
pub(super) use self::settled::Settled;
use super::cause::Cause;
use super::changes::structure::{called_names, callees_at, running_units};
use super::obstacle::Obstacle;
use super::selection::ChangedProcedure;
use super::wording::{heading, location, spelling};
use crate::rules;

/// The outcomes of comparing a procedure, the best first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Verdict {
    /// All outputs had the same bits in every run, and each change had an effect; or else the statements of both
    /// versions have the same normal forms.
    Same,
    /// The same holds in exact arithmetic, but some bits differ.
    SameUpToRounding,
    /// No difference was found, but the runs were not a full test.
    NotCompared,
    /// A run gave other values, assigned other elements or made other calls.
    Differs,
}

/// The result for one changed procedure, or for one change outside the procedures that were run.
#[derive(Clone, Debug)]
pub struct ProcedureResult {
    /// The procedure with its hosts, in lower case: `module::procedure`.
    pub procedure: String,
    /// The procedure, if the result is that of a whole one. Otherwise `procedure` is the unit or the file of a change.
    pub unit: Option<UnitPath>,
    /// The whole procedure in the new version.
    pub location: Location,
    /// The same in the old version, if the result is that of a whole procedure.
    pub(crate) old_location: Option<Location>,
    /// The file of the old version.
    pub old_path: PathBuf,
    /// The file of the new version, which differs from that of `location` if it includes the procedure.
    pub path: PathBuf,
    pub verdict: Verdict,
    /// The kind of the reason, if the verdict is "not compared".
    pub(crate) cause: Option<Cause>,
    /// Why the procedure was not compared or was not run itself, or else which shortcuts its runs took.
    pub reason: Option<String>,
    /// The number of valid runs of both versions.
    pub runs: usize,
    /// The number of those runs that differed by more than rounding, credibly or not.
    differing_runs: usize,
    /// The steps of all runs.
    pub(crate) steps: u64,
    /// Whether the runs took a shortcut.
    has_shortcuts: bool,
    /// Whether a kernel was cleared without a run.
    has_unrun_kernel: bool,
    /// The copies between the host and the device in the runs of the new version.
    copies: Copies,
    pub(crate) findings: Vec<Finding>,
    /// The notes of the findings that quote the old version of a marked statement.
    quotations: Vec<Note>,
    /// Whether its OpenMP or OpenACC directives changed.
    pub has_changed_directives: bool,
    /// The dummy arguments in lower case.
    pub dummies: Vec<String>,
    /// The statements on which the verdict "same" may withdraw a static finding.
    pub plain_statements: Vec<PlainStatement>,
    /// The name as the source spells it, and its location.
    name: String,
    heading: Location,
    /// The paths of the callees that only this procedure's runs have tested, each with its changed statements that the
    /// constant arguments of this procedure kept from running.
    tested_callees: Vec<(UnitPath, Vec<Position>)>,
    /// For each version, the paths of the callees without verdicts of their own that the runs reached.
    pub(crate) reached: [Vec<UnitPath>; 2],
    /// The finding of a caller that keeps it from testing this procedure's new arguments.
    blocking_finding: Option<Location>,
}

/// The JSON record of a [`ProcedureResult`].
#[derive(Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ResultRecord<'r> {
    /// The file of the procedure's new version.
    path: String,
    /// The procedure's first line there.
    line: u32,
    /// The procedure with its hosts, in lower case: `module::procedure`. For another change, its unit or its file.
    procedure: &'r str,
    verdict: Verdict,
    /// The kind of the reason, if the verdict is `not-compared`.
    cause: Option<Cause>,
    /// Why the procedure was not compared or was not run itself, or else which shortcuts its runs took.
    reason: Option<&'r str>,
    /// The number of valid runs of both versions.
    runs: usize,
    /// The number of those runs that differed by more than rounding, whether or not the difference was credible.
    #[serde(rename = "differingRuns")]
    differing_runs: usize,
}

impl ProcedureResult {
    fn new(procedure: &ChangedProcedure<'_>, verdict: Verdict, reason: Option<String>) -> Self {
        let statements = procedure.variants.iter().flat_map(|variant| plain_statements(variant.units[New]));
        ProcedureResult {
            has_changed_directives: procedure.has_changed_directives,
            plain_statements: statements.collect(),
            ..ProcedureResult::for_units(procedure.variants[0].units, verdict, reason)
        }
    }

    /// Creates a result without runs or findings, given the old and the new version.
    pub(crate) fn for_units(units @ [_, unit]: [ProgramUnit<'_>; 2], verdict: Verdict, reason: Option<String>) -> Self {
        let [old_path, path] = units.map(|unit| unit.file.tree.source.texts.root().path.clone());
        let [old_whole, whole] = units.map(|unit| {
            let bounds = &unit.file.tree.units[unit.id];
            let [first, last] = [bounds.first, bounds.last].map(|id| location(unit.file, id));
            Location { end: last.end.max(first.end), ..first }
        });
        ProcedureResult {
            unit: Some(unit.path()),
            old_location: Some(old_whole),
            old_path,
            path,
            reason,
            dummies: unit.dummies().iter().flatten().map(|dummy| dummy.name().to_owned()).collect(),
            name: spelling(unit),
            heading: heading(unit),
            ..ProcedureResult::for_lines(unit.path().to_string(), whole, verdict)
        }
    }

    /// Creates a result without runs or findings for some lines of a unit or a file.
    fn for_lines(name: String, location: Location, verdict: Verdict) -> Self {
        ProcedureResult {
            procedure: name.clone(),
            unit: None,
            old_location: None,
            old_path: location.path.clone(),
            path: location.path.clone(),
            heading: location.clone(),
            location,
            verdict,
            cause: None,
            reason: None,
            runs: 0,
            differing_runs: 0,
            steps: 0,
            has_shortcuts: false,
            has_unrun_kernel: false,
            copies: Copies::default(),
            findings: Vec::new(),
            quotations: Vec::new(),
            has_changed_directives: false,
            dummies: Vec::new(),
            plain_statements: Vec::new(),
            name,
            tested_callees: Vec::new(),
            reached: Default::default(),
            blocking_finding: None,
        }
    }

    /// Returns the result for a procedure without changed statements, if none of its changed callees differs.
    /// [`inherit_from_callees`] withdraws it if one is not compared.
    pub(crate) fn without_runs(procedure: &ChangedProcedure<'_>) -> Self {
        if let Some(obstacle) = &procedure.untestable_change {
            return ProcedureResult::untested(procedure, obstacle.clone());
        }
        let reason = if procedure.has_changed_directives {
            "only its declarative directives or hints changed"
        } else if procedure.has_moves {
            "its statements are the same, apart from renamings, moves and new array layouts"
        } else if procedure.is_respelled {
            "both versions simplify to the same code"
        } else {
            "only procedures that it calls changed, and they give the same results"
        };
        ProcedureResult::new(procedure, Verdict::Same, Some(reason.to_owned()))
    }

    pub(crate) fn untested(procedure: &ChangedProcedure<'_>, obstacle: Obstacle) -> Self {
        let cause = Some(obstacle.cause);
        let (reason, finding) = obstacle.report(&procedure.variants[0]);
        let result = ProcedureResult::new(procedure, Verdict::NotCompared, Some(reason));
        ProcedureResult { cause, findings: vec![finding], ..result }
    }

    /// Returns the result for a procedure whose arguments changed, given the results for all others.
    pub(crate) fn from_callers<'r>(
        procedure: &ChangedProcedure<'_>,
        others: impl Iterator<Item = &'r ProcedureResult>,
    ) -> Self {
        let result = ProcedureResult::new(procedure, Verdict::Same, None);
        let path = procedure.unit().path();
        let tests = others.flat_map(|caller| caller.tested_callees.iter().map(move |test| (caller, test)));
        let tests =
            Vec::from_iter(tests.filter(|(_, (callee, _))| *callee == path).map(|(caller, test)| (caller, &test.1)));

        let is_blamed = |finding: &Finding| {
            result.location.encloses(&finding.location) && finding.rule != &rules::RESULTS_NOT_COMPARED
        };
        // A caller may differ for another reason, so it counts only if its finding marks this procedure.
        let blaming = tests.iter().filter(|(caller, _)| caller.findings.iter().any(is_blamed));
        let blaming = blaming.min_by_key(|(caller, _)| Reverse(caller.verdict));
        let cleared = Vec::from_iter(tests.iter().filter(|(caller, _)| caller.verdict <= Verdict::SameUpToRounding));
        // Other callers may be unchanged, and may reach the statements that these callers disable.
        let is_tested = |statement: &Position| cleared.iter().any(|(_, disabled)| !disabled.contains(statement));
        let clearing = cleared.first().copied().filter(|(_, disabled)| disabled.iter().all(is_tested));

        let mismatch = procedure.variants.iter().find_map(|variant| variant.signature().mismatch());
        let (change, dummy) = mismatch.unwrap_or_else(|| {
            let name = procedure.variants[0].signature().assumed_argument().map_or("", Entity::name);
            (format!("the argument '{name}' has another meaning"), None)
        });
        match (&procedure.untestable_change, blaming.filter(|test| test.0.verdict == Verdict::Differs).or(clearing)) {
            (Some(obstacle), _) => ProcedureResult::untested(procedure, obstacle.clone()),
            (None, Some(test)) => {
                let (caller, _) = blaming.unwrap_or(test);
                let reason = format!("{change}, so it was tested through its caller '{}'", caller.procedure);
                let verdict = caller.verdict;
                let cause = (verdict == Verdict::NotCompared).then_some(Cause::ChangedArguments);
                ProcedureResult { verdict, cause, reason: Some(reason), ..result }
            }
            (None, None) => {
                let caller = tests.first().map(|&(caller, _)| caller);
                let obstacle = untested_by_callers(&change, caller);
                let declaration = dummy.and_then(|dummy| {
                    Some(Location::from_span(&dummy.file.tree.source.texts, dummy.symbol().declaration_span?))
                });
                let obstacle = obstacle.marking(declaration.filter(|found| result.location.encloses(found)));
                let mut findings = caller.into_iter().flat_map(|caller| &caller.findings);
                let blocking = findings.find(|finding| finding.rule != &rules::ROUNDING_DIFFERS);
                ProcedureResult {
                    blocking_finding: blocking.map(|finding| finding.location.clone()),
                    ..ProcedureResult::untested(procedure, obstacle)
                }
            }
        }
    }

    /// Withdraws the verdict "same", because of a finding of another analysis. `reason` is a clause.
    pub fn withdraw_clearance(&mut self, cause: Cause, reason: String) {
        if self.verdict < Verdict::NotCompared {
            self.verdict = Verdict::NotCompared;
            self.cause = Some(cause);
            self.reason = Some(reason);
        }
    }

    /// Returns the entry for the `results` of the JSON document.
    pub fn record(&self) -> ResultRecord<'_> {
        let ProcedureResult { procedure, location, verdict, reason, runs, .. } = self;
        debug_assert_eq!(self.cause.is_some(), *verdict == Verdict::NotCompared);
        ResultRecord {
            path: paths::text(&location.path),
            line: location.start.line,
            procedure,
            verdict: *verdict,
            cause: self.cause,
            reason: reason.as_deref(),
            runs: *runs,
            differing_runs: self.differing_runs,
        }
    }
}

/// Returns the statements of a procedure in which only the values of the elements matter, and not their addresses.
fn plain_statements(procedure: ProgramUnit<'_>) -> Vec<PlainStatement> {
    let file = procedure.file;
    let ids = running_units(procedure).into_iter().flat_map(ProgramUnit::statements).copied();
    let plain_ids = ids.filter(|&id| {
        let passes_arrays = matches!(
            file.tree.statements[id].kind.executed_statement(),
            StatementKind::Call { .. }
                | StatementKind::InputOutput(_)
                | StatementKind::PointerAssignment { .. }
                | StatementKind::Unparsed(_)
                | StatementKind::MacroStatement(_)
        );
        !passes_arrays && callees_at(file, id).is_empty() && !file.has_implicit_call(id)
    });
    plain_ids.map(|id| PlainStatement { location: location(file, id), is_tested: false }).collect()
}

/// Returns the obstacle for a `change` of arguments, given the first caller whose runs reached the procedure.
fn untested_by_callers(change: &str, caller: Option<&ProcedureResult>) -> Obstacle {
    let (failure, advice) = match caller {
        Some(ProcedureResult { name, .. }) => (
            format!("its caller '{name}' is not known to give the same results"),
            format!("first resolve the findings for '{name}' and for its other callees"),
        ),
        None => ("no run of a caller reached it".to_owned(), "add its callers to the paths".to_owned()),
    };
    let reason = format!("{change}, so only a caller can test it, and {failure}");
    let help = format!("{advice}; or test the change in another way, and then accept it with --write-baseline");
    Obstacle::new(Cause::ChangedArguments, reason).with_help(help)
}

/// Gives no procedure a better verdict than its changed callees have. Its own runs may never have reached their
/// changes. The findings stay with the callees. `results` has an entry for each of the `procedures`.
pub(crate) fn inherit_from_callees(procedures: &[ChangedProcedure<'_>], results: &mut [ProcedureResult]) {
    let mut by_name: FxHashMap<&str, Vec<usize>> = FxHashMap::default();
    for (index, procedure) in procedures.iter().enumerate() {
        by_name.entry(procedure.unit().name()).or_default().push(index);
    }

    let mut calls = Vec::new();
    for (caller, procedure) in procedures.iter().enumerate() {
        let unit = procedure.unit();
        let program = &procedure.variants[0].pair.programs[New];
        let mut names = Vec::from_iter(called_names(unit).into_iter().filter(|name| by_name.contains_key(name)));
        names.order();
        for name in names {
            let body = program.procedure(unit.file, unit.scope(), name).map(ProgramUnit::key);
            // If the name cannot be resolved, any changed procedure of that name may be the callee.
            let is_callee = |&callee: &usize| body.is_none_or(|body| body == procedures[callee].unit().key());
            calls.extend(by_name[name].iter().copied().filter(is_callee).map(|callee| (caller, callee)));
        }
    }

    // A caller of a procedure that differs has no witness itself, so it is only "not compared".
    let inherited = |results: &[ProcedureResult], callee: usize| results[callee].verdict.min(Verdict::NotCompared);
    while let Some(&(caller, callee)) =
        calls.iter().find(|&&(caller, callee)| results[caller].verdict < inherited(results, callee))
    {
        let state = match results[callee].verdict {
            Verdict::Same | Verdict::SameUpToRounding => "rounds differently",
            Verdict::NotCompared => "was not compared",
            Verdict::Differs => "differs",
        };
        results[caller].reason = Some(format!("its callee '{}' {state}", results[callee].procedure));
        results[caller].verdict = inherited(results, callee);
        if results[caller].verdict == Verdict::NotCompared {
            results[caller].cause = Some(Cause::Callee);
        }
    }
}

/// Moves the errors that mark a statement of a cleared procedure to the procedure that differs. That statement only
/// passed on a wrong value.
pub(crate) fn acquit_cleared_procedures(results: &mut [ProcedureResult]) {
    let is_cleared = |result: &&ProcedureResult| result.verdict == Verdict::Same && result.runs > 0;
    let cleared_locations = Vec::from_iter(results.iter().filter(is_cleared).map(|result| result.location.clone()));
    for result in results.iter_mut().filter(|result| result.verdict == Verdict::Differs) {
        let is_acquitted = |finding: &&mut Finding| {
            let mut others = cleared_locations.iter().filter(|cleared| !cleared.encloses(&result.location));
            others.any(|cleared| cleared.encloses(&finding.location))
        };
        for finding in result.findings.iter_mut().filter(is_acquitted) {
            finding.location = result.heading.clone();
            finding.marks.clear();
            finding.notes.retain(|note| !result.quotations.contains(note));
            finding.blame(result.heading.clone(), "passes different inputs to a procedure that works as before");
        }
    }
}

/// A version, and the place and meaning of a statement in it. Configurations in which it means the same agree on this.
type Position = (Side, PathBuf, LineColumn, u64);

/// Returns the line that sums up the verdicts.
pub fn closing_text(results: &[ProcedureResult]) -> String {
    let (procedures, others): (Vec<_>, Vec<_>) = results.iter().partition(|result| result.unit.is_some());
    let mut text = match procedures.len() {
        0 => "no procedure changed, so none was run".to_owned(),
        count => format!("{} changed: {}", counted(count, "procedure"), tally_text(&procedures)),
    };
    if !others.is_empty() {
        text += &format!("; {}: {}", counted(others.len(), "other change"), tally_text(&others));
    }
    text
}

/// Returns a clause for each verdict that some results have.
fn tally_text(results: &[&ProcedureResult]) -> String {
    let phrases = [
        (Verdict::Same, ["gave the same results, bit for bit"; 2]),
        (Verdict::SameUpToRounding, ["gave the same results up to rounding"; 2]),
        (Verdict::Differs, ["differs", "differ"]),
        (Verdict::NotCompared, ["was not compared", "were not compared"]),
    ];
    let parts = phrases.into_iter().filter_map(|(verdict, phrases)| {
        let count = results.iter().filter(|result| result.verdict == verdict).count();
        (count > 0).then(|| format!("{count} {}", phrases[usize::from(count > 1)]))
    });
    let mut shortened = results.iter().filter(|result| result.has_shortcuts && result.verdict < Verdict::NotCompared);
    let mut parts = Vec::from_iter(parts);
    if let Some(ProcedureResult { procedure, reason, .. }) = shortened.next() {
        parts.push(format!("the test of '{procedure}' took a shortcut ({})", reason.as_deref().unwrap_or_default()));
    }
    if let count @ 1.. = shortened.count() {
        parts.push(format!("so did {count} more, which `--format json` lists"));
    }
    parts.join("; ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::changes::files::Files;

    fn lines(first: u32, last: u32) -> Location {
        Location {
            path: "model.f90".into(),
            start: LineColumn { line: first, column: 1 },
            end: LineColumn { line: last, column: 9 },
        }
    }

    /// Returns the result of one run of a procedure with ten lines.
    fn result(name: &str, first_line: u32, verdict: Verdict, findings: Vec<Finding>) -> ProcedureResult {
        ProcedureResult {
            runs: 1,
            findings,
            heading: lines(first_line, first_line),
            ..ProcedureResult::for_lines(name.to_owned(), lines(first_line, first_line + 9), verdict)
        }
    }

    fn difference_in(line: u32) -> Vec<Finding> {
        vec![Finding::new(&rules::RESULTS_DIFFER, lines(line, line), String::new())]
    }

    #[test]
    fn an_edit_is_reported_once_for_the_procedure_that_contains_it() {
        let mut results = [
            result("caller", 1, Verdict::Differs, difference_in(15)),
            result("callee", 11, Verdict::Differs, difference_in(15)),
        ];
        merge_causes(&[], &Files::default(), &mut results);
        assert_eq!(results.each_ref().map(|result| result.findings.len()), [0, 1]);
        assert_eq!(results[1].findings[0].notes, [Note::Remark("This also affects 'caller'".to_owned())]);
    }

    #[test]
    fn a_finding_leaves_a_cleared_callee_and_loses_its_quotation() {
        let [quotation, inputs] = ["quotation", "inputs"].map(|text| Note::Remark(text.to_owned()));
        let mut caller = result("caller", 1, Verdict::Differs, difference_in(15));
        caller.findings[0].notes = vec![quotation.clone(), inputs.clone()];
        caller.quotations.push(quotation);

        let mut results = [caller, result("callee", 11, Verdict::Same, Vec::new())];
        acquit_cleared_procedures(&mut results);
        assert_eq!(results[0].findings[0].location, lines(1, 1));
        assert_eq!(results[0].findings[0].notes, [inputs]);
    }

    #[test]
    fn withdrawing_a_clearance_does_not_hide_a_difference() {
        let after_withdrawal = |verdict| {
            let mut result = result("step", 1, verdict, Vec::new());
            result.withdraw_clearance(Cause::OtherFinding, String::new());
            (result.verdict, result.cause)
        };
        assert_eq!(after_withdrawal(Verdict::SameUpToRounding), (Verdict::NotCompared, Some(Cause::OtherFinding)));
        assert_eq!(after_withdrawal(Verdict::Differs), (Verdict::Differs, None));
    }
}
