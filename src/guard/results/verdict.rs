//! The verdict on one procedure, from its runs in all configurations.

use std::path::PathBuf;

use anyhow::bail;
use camfort_diagnostics::counts::counted;
use camfort_diagnostics::{Finding, Location, Severity, paths};
use camfort_interpreter::inputs::Assumption;
use camfort_interpreter::program::{ProgramUnit, Site};
use camfort_source::LineColumn;
use rustc_hash::FxHashSet;
use serde::Serialize;

use super::changes::{ChangedProcedure, Variant, location};
use super::coverage::Gap;
use super::search::{Evidence, Obstacle, Search, is_alike};
use super::versions::{NEW, OLD};
use super::witness::{heading, spelling};
use crate::rules;

/// The outcomes of comparing a procedure, the best first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Verdict {
    /// All outputs had the same bits in every run, and every changed statement counted.
    Same,
    /// The same holds in exact arithmetic, but some bits differ.
    SameUpToRounding,
    /// No difference was found, but the runs were not a full test.
    NotCompared,
    /// A run gave other values, assigned other elements or made other calls.
    Differs,
}

/// The result for one changed procedure.
#[derive(Clone, Debug)]
pub struct ProcedureResult {
    /// The procedure with its hosts, in lower case: `module::procedure`.
    pub procedure: String,
    /// The whole procedure in the new version.
    pub location: Location,
    pub verdict: Verdict,
    /// Why the procedure was not compared, or was not run itself.
    pub reason: Option<String>,
    /// The number of valid runs of both versions.
    pub runs: usize,
    pub findings: Vec<Finding>,
    /// The dummy arguments in lower case.
    pub dummies: Vec<String>,
    heading: Location,
    /// The paths of the callees that only this procedure's runs have tested.
    tested_callees: Vec<String>,
}

/// The JSON record of a [`ProcedureResult`].
#[derive(Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ResultRecord<'r> {
    /// The file of the procedure's new version.
    path: String,
    /// The procedure's first line there.
    line: u32,
    /// The procedure with its hosts, in lower case: `module::procedure`.
    procedure: &'r str,
    verdict: Verdict,
    /// Why the procedure was not compared, or was not run itself.
    reason: Option<&'r str>,
    /// The number of valid runs of both versions.
    runs: usize,
}

impl ProcedureResult {
    fn new(unit: ProgramUnit<'_>, verdict: Verdict, reason: Option<String>) -> Self {
        let [first, last] =
            [unit.file.tree.units[unit.id].first, unit.file.tree.units[unit.id].last].map(|id| location(unit.file, id));
        ProcedureResult {
            procedure: unit.path(),
            location: Location { end: last.end.max(first.end), ..first },
            verdict,
            reason,
            runs: 0,
            findings: Vec::new(),
            dummies: unit.dummies().iter().flatten().map(|dummy| dummy.name().to_owned()).collect(),
            heading: heading(unit),
            tested_callees: Vec::new(),
        }
    }

    /// Returns the result for a procedure that did not change itself, given the worst verdict on its callees.
    pub(super) fn from_callees(procedure: &ChangedProcedure<'_>, verdict: Verdict) -> Self {
        let reason = if verdict == Verdict::Same {
            "only its callees changed, and they are the same"
        } else {
            "a callee changed and was not compared"
        };
        ProcedureResult::new(procedure.unit(), verdict, Some(reason.to_owned()))
    }

    /// Returns the result for a procedure whose arguments changed, given the results for all others.
    pub(super) fn from_callers<'r>(
        procedure: &ChangedProcedure<'_>,
        others: impl Iterator<Item = &'r ProcedureResult>,
    ) -> Self {
        let (unit, path) = (procedure.unit(), procedure.unit().path());
        let callers = Vec::from_iter(others.filter(|other| other.tested_callees.contains(&path)));
        let own = ProcedureResult::new(unit, Verdict::Same, None).location;
        let is_blamed = |caller: &&&ProcedureResult| {
            caller
                .findings
                .iter()
                .any(|finding| own.encloses(&finding.location) && finding.rule != &rules::RESULTS_NOT_COMPARED)
        };
        let is_cleared = |caller: &&&ProcedureResult| caller.verdict <= Verdict::SameUpToRounding;
        if let Some(caller) = callers
            .iter()
            .find(is_blamed)
            .or(callers.iter().find(is_cleared))
            .filter(|_| procedure.untestable_change.is_none())
        {
            return ProcedureResult::new(
                unit,
                caller.verdict,
                Some(format!("its arguments changed, so it was run through '{}'", caller.procedure)),
            );
        }
        let reason = "its arguments changed, and no caller among the compared procedures has tested it";
        let finding = not_compared(unit, reason, heading(unit));
        ProcedureResult {
            findings: vec![finding],
            ..ProcedureResult::new(unit, Verdict::NotCompared, Some(reason.to_owned()))
        }
    }

    /// Returns the entry for the `results` of the JSON document.
    pub fn record(&self) -> ResultRecord<'_> {
        let ProcedureResult { procedure, location, verdict, reason, runs, .. } = self;
        ResultRecord {
            path: paths::text(&location.path),
            line: location.start.line,
            procedure,
            verdict: *verdict,
            reason: reason.as_deref(),
            runs: *runs,
        }
    }
}

/// Moves the errors that mark a statement of a cleared procedure to the procedure that differs. That statement only
/// passed on a wrong value.
pub(super) fn acquit_cleared_procedures(results: &mut [ProcedureResult]) {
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
            finding.blame(result.heading.clone(), "a callee that is the same as before gets other inputs");
        }
    }
}

fn not_compared(unit: ProgramUnit<'_>, reason: &str, location: Location) -> Finding {
    Finding::new(
        &rules::RESULTS_NOT_COMPARED,
        location,
        format!("The results of '{}' are not compared: {reason}", spelling(unit)),
    )
}

/// A version, and the place and text of a statement in it. Configurations that expand it alike agree on this.
type Position = (usize, PathBuf, LineColumn, Vec<u8>);

fn position(variant: &Variant<'_>, side: usize, site: Site) -> Option<Position> {
    let file = variant.pair.programs[side].file(site.file)?;
    let Location { path, start, .. } = location(file, site.statement);
    Some((side, path, start, file.source_text(site.statement).to_vec()))
}

/// Runs a procedure in the configurations that its changed statements need.
///
/// # Errors
///
/// If the assumptions excluded every run.
pub(super) fn judge(procedure: &ChangedProcedure<'_>, assumptions: &[Assumption]) -> anyhow::Result<ProcedureResult> {
    let mut result = ProcedureResult::new(procedure.unit(), Verdict::Same, None);
    let (mut findings, mut obstacle) = (Vec::<(Evidence, Finding)>::new(), None);
    let (mut counted_positions, mut gaps) = (FxHashSet::<Position>::default(), Vec::new());
    for variant in &procedure.variants {
        let is_open = |side: usize| {
            let mut sites = variant.own_changes(side).map(|id| variant.units[side].file.site(id));
            sites.any(|site| position(variant, side, site).is_some_and(|own| !counted_positions.contains(&own)))
        };
        if result.runs > 0 && !is_open(OLD) && !is_open(NEW) {
            continue;
        }
        let mut search = Search::new(*variant, assumptions);
        for side in [OLD, NEW] {
            search.coverage[side]
                .goals
                .retain(|&site, _| position(variant, side, site).is_some_and(|own| !counted_positions.contains(&own)));
        }
        search.run();
        let has_other_differences = search.findings.iter().any(|(_, finding)| finding.rule != &rules::ROUNDING_DIFFERS);
        if let Some(mut finding) = search.precondition.take() {
            if !has_other_differences && search.run_count > 0 {
                (finding.rule, finding.severity) = (&rules::EFFECTS_DIFFER, Severity::Warning);
                finding.add_remark("The results are the same for the sizes that avoid this fault");
            }
            search.findings.insert(0, (Evidence::True, finding));
        }
        if let Some(index) = search.failed_assumption.filter(|_| !search.has_passed_assumptions) {
            bail!(
                "no inputs of '{}' satisfy the assumption '{}' together with the others; they may contradict each other",
                result.procedure,
                assumptions[index].text()
            );
        }
        result.runs += search.run_count;
        result.tested_callees.extend(
            search.tested_callees[NEW].iter().filter_map(|&(file, id)| {
                Some(ProgramUnit { file: variant.pair.programs[NEW].file(file)?, id }.path())
            }),
        );
        for side in [NEW, OLD] {
            let open = search.gaps(side);
            let closed = search.coverage[side].goals.keys().filter(|site| open.iter().all(|(other, _)| other != *site));
            counted_positions.extend(closed.filter_map(|&site| position(variant, side, site)));
            gaps.extend(open.into_iter().map(|(site, gap)| (*variant, side, site, gap)));
        }
        let rejection = (search.run_count == 0).then(|| match search.rejection.take() {
            Some(Obstacle { reason, place }) => {
                Obstacle { reason: format!("no valid inputs were found, because {reason}"), place }
            }
            None => Obstacle { reason: "no valid inputs were found".to_owned(), place: None },
        });
        obstacle = obstacle.or(search.obstacle.or(rejection).map(|obstacle| (*variant, obstacle)));
        search.findings.retain(|(_, finding)| !findings.iter().any(|(_, known)| is_alike(finding, known)));
        findings.append(&mut search.findings);
    }
    gaps.retain(|(variant, side, site, _)| {
        position(variant, *side, *site).is_some_and(|own| !counted_positions.contains(&own))
    });
    let obstacle = obstacle
        .or(gaps.first().map(|&(variant, side, site, gap)| (variant, gap_obstacle(side, site, gap, gaps.len()))));
    let untestable = procedure.untestable_change.map(|reason| Obstacle { reason: reason.to_owned(), place: None });
    let obstacle = obstacle.or(untestable.map(|obstacle| (procedure.variants[0], obstacle)));
    Ok(conclude(result, findings, obstacle))
}

fn gap_obstacle(side: usize, site: Site, gap: Gap, count: usize) -> Obstacle {
    let reason = match gap {
        Gap::NeverRan => "no run reached a changed statement".to_owned(),
        Gap::NeverWas(outcome) => format!("a changed condition was never {outcome}"),
        Gap::NoInfluence => "a changed statement had no influence on an output in any run".to_owned(),
    };
    let others = if count > 1 {
        format!(", and {} did not count either", counted(count - 1, "other statement"))
    } else {
        String::new()
    };
    Obstacle { reason: reason + &others, place: Some((side, site)) }
}

fn conclude(
    mut result: ProcedureResult,
    mut findings: Vec<(Evidence, Finding)>,
    obstacle: Option<(Variant<'_>, Obstacle)>,
) -> ProcedureResult {
    let is_rounding = |finding: &Finding| finding.rule == &rules::ROUNDING_DIFFERS;
    if findings.iter().any(|(_, finding)| is_rounding(finding)) {
        findings.retain(|(evidence, finding)| *evidence > Evidence::RoundedDecision || is_rounding(finding));
    }
    // A slip shows in many runs, and those with weaker evidence say nothing new about it.
    let strongest = findings
        .iter()
        .filter(|(_, finding)| finding.rule == &rules::RESULTS_DIFFER)
        .map(|(evidence, _)| *evidence)
        .max();
    findings.retain(|(evidence, finding)| finding.rule != &rules::RESULTS_DIFFER || Some(*evidence) == strongest);
    result.findings = findings.into_iter().map(|(_, finding)| finding).collect();
    let errors = Vec::from_iter(
        result
            .findings
            .iter()
            .filter(|finding| finding.rule == &rules::RESULTS_DIFFER)
            .map(|finding| finding.location.start.line),
    );
    result
        .findings
        .retain(|finding| finding.rule == &rules::RESULTS_DIFFER || !errors.contains(&finding.location.start.line));
    if !result.findings.iter().all(is_rounding) {
        result.verdict = Verdict::Differs;
    } else if let Some((variant, Obstacle { mut reason, place })) = obstacle {
        let unit = variant.units[NEW];
        let statement = place.and_then(|(side, site)| {
            Some((side, location(variant.pair.programs[side].file(site.file)?, site.statement)))
        });
        let location = match statement {
            Some((NEW, location)) => location,
            Some((_, old)) => {
                let name = old.path.file_name().unwrap_or_default().to_string_lossy();
                reason = format!("{reason} (line {} of the old {name})", old.start.line);
                heading(unit)
            }
            None => heading(unit),
        };
        result.findings.push(not_compared(unit, &reason, location));
        (result.verdict, result.reason) = (Verdict::NotCompared, Some(reason));
    } else if !result.findings.is_empty() {
        result.verdict = Verdict::SameUpToRounding;
    }
    result
}

/// Returns the line that sums up the verdicts.
pub fn closing_text(results: &[ProcedureResult]) -> String {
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
    match results.len() {
        0 => "no procedure changed, so none was run".to_owned(),
        count => format!("{} changed: {}", counted(count, "procedure"), Vec::from_iter(parts).join("; ")),
    }
}
