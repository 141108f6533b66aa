//! The verdict on one procedure, from its runs in all configurations.

use std::collections::BTreeMap;
use std::path::PathBuf;

use anyhow::bail;
use camfort_diagnostics::counts::counted;
use camfort_diagnostics::{Finding, Location, Note, paths};
use camfort_interpreter::execution::{Budget, Resource};
use camfort_interpreter::inputs::Assumption;
use camfort_interpreter::program::{Entity, ProgramUnit, Site, UnitKey};
use camfort_source::{LineColumn, join_with_and};

use rustc_hash::{FxHashMap, FxHashSet};
use serde::Serialize;

use crate::snapshot::affine::renamed_text;

use super::cause::Cause;
use super::changes::{called_names, location};
use super::gaps::{gap_obstacle, newly_optional_argument};
use super::obstacle::Obstacle;
use super::procedures::ChangedProcedure;
use super::report::{Evidence, is_alike};
use super::runner::Runner;
use super::search::Search;
use super::variant::Variant;
use super::witness::{heading, listed, spelling};
use crate::rules;
use crate::side::Side::{self, New, Old};

/// The outcomes of comparing a procedure, the best first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Verdict {
    /// All outputs had the same bits in every run, and a slip in any change would have shown.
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
    /// The file of the old version.
    pub old_path: PathBuf,
    /// The file of the new version, which differs from that of `location` if it includes the procedure.
    pub path: PathBuf,
    pub verdict: Verdict,
    /// The kind of the reason, if the verdict is "not compared".
    pub(super) cause: Option<Cause>,
    /// Why the procedure was not compared or was not run itself, or else which shortcuts its runs took.
    pub reason: Option<String>,
    /// The number of valid runs of both versions.
    pub runs: usize,
    /// The number of those runs that differed by more than rounding, credibly or not.
    differing_runs: usize,
    /// Whether the runs took a shortcut.
    has_shortcuts: bool,
    /// The steps that the runs took, and the resource of which they had too little.
    pub(super) steps: u64,
    pub(super) shortage: Option<Resource>,
    pub findings: Vec<Finding>,
    /// The notes of the findings that quote the old version of a marked statement.
    quotations: Vec<Note>,
    /// Whether its OpenMP or OpenACC directives changed.
    pub has_changed_directives: bool,
    /// The dummy arguments in lower case.
    pub dummies: Vec<String>,
    /// The name as the source spells it, and its location.
    name: String,
    heading: Location,
    /// The paths of the callees that only this procedure's runs have tested, each with its changed statements that the
    /// constant arguments of this procedure kept from running.
    tested_callees: Vec<(String, Vec<Position>)>,
    /// For each version, the paths of the callees without verdicts of their own that the runs reached.
    pub(super) reached: [Vec<String>; 2],
    /// The new text of its own name and of its variables, where they have changed.
    new_names: FxHashMap<String, String>,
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
        let Variant { pair, units: units @ [old, new] } = procedure.variants[0];
        let names = pair.surroundings.correspondence.unit(New, &new.path(), &new.file.tree.source.texts.root().path);
        let names = names.into_iter().flat_map(|unit_pair| unit_pair.new_names.clone());
        ProcedureResult {
            has_changed_directives: procedure.has_changed_directives,
            new_names: names.chain([(old.name().to_owned(), new.name().to_owned())]).collect(),
            ..ProcedureResult::for_units(units, verdict, reason)
        }
    }

    /// Creates a result without runs or findings, given the old and the new version.
    pub(super) fn for_units(units @ [_, unit]: [ProgramUnit<'_>; 2], verdict: Verdict, reason: Option<String>) -> Self {
        let [old_path, path] = units.map(|unit| unit.file.tree.source.texts.root().path.clone());
        let [first, last] =
            [unit.file.tree.units[unit.id].first, unit.file.tree.units[unit.id].last].map(|id| location(unit.file, id));
        ProcedureResult {
            procedure: unit.path(),
            old_path,
            path,
            location: Location { end: last.end.max(first.end), ..first },
            verdict,
            cause: None,
            reason,
            runs: 0,
            differing_runs: 0,
            has_shortcuts: false,
            steps: 0,
            shortage: None,
            findings: Vec::new(),
            quotations: Vec::new(),
            has_changed_directives: false,
            dummies: unit.dummies().iter().flatten().map(|dummy| dummy.name().to_owned()).collect(),
            name: spelling(unit),
            heading: heading(unit),
            tested_callees: Vec::new(),
            reached: Default::default(),
            new_names: FxHashMap::default(),
        }
    }

    /// Returns the result for a procedure whose statements did not change, if none of its changed callees differs.
    /// [`inherit_from_callees`] withdraws it if one is not compared.
    pub(super) fn without_runs(procedure: &ChangedProcedure<'_>) -> Self {
        if let Some(obstacle) = &procedure.untestable_change {
            return ProcedureResult::untested(procedure, obstacle.clone());
        }
        let reason = if procedure.has_changed_directives {
            "only its directives changed"
        } else if procedure.has_moves {
            "its statements are the same, given the assumed pairs and the new layouts"
        } else {
            "only its callees changed, and they are the same"
        };
        ProcedureResult::new(procedure, Verdict::Same, Some(reason.to_owned()))
    }

    pub(super) fn untested(procedure: &ChangedProcedure<'_>, obstacle: Obstacle) -> Self {
        let cause = Some(obstacle.cause);
        let (reason, finding) = obstacle.report(&procedure.variants[0]);
        ProcedureResult {
            cause,
            findings: vec![finding],
            ..ProcedureResult::new(procedure, Verdict::NotCompared, Some(reason))
        }
    }

    /// Returns the result for a procedure whose arguments changed, given the results for all others.
    pub(super) fn from_callers<'r>(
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
        let blaming = tests.iter().find(|(caller, _)| caller.findings.iter().any(is_blamed));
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
            (None, Some((caller, _))) => {
                let reason = format!("{change}, so it was run through '{}'", caller.procedure);
                let verdict = blaming.map_or(caller.verdict, |test| test.0.verdict);
                let cause = (verdict == Verdict::NotCompared).then_some(Cause::ChangedArguments);
                ProcedureResult { verdict, cause, reason: Some(reason), ..result }
            }
            (None, None) => {
                let callers = Vec::from_iter(tests.iter().map(|(caller, _)| format!("'{}'", caller.name)));
                let obstacle = match callers.first() {
                    Some(caller) => Obstacle::new(Cause::ChangedArguments, format!("{change}, so only a caller can test it, and its caller {caller} is not known to give the same results"))
                        .with_help(format!("first resolve the findings for {caller} and for its other callees; or test the change in another way, and then accept it with `! camfort: allow(G015)`")),
                    None => Obstacle::new(Cause::ChangedArguments, format!("{change}, so only a caller can test it, and no run of a caller reached it"))
                        .with_help("add its callers to the paths; or test the change in another way, and then accept it with `! camfort: allow(G015)`"),
                };
                let declaration = dummy.and_then(|dummy| {
                    Some(Location::from_span(&dummy.file.tree.source.texts, dummy.symbol().declaration_span?))
                });
                ProcedureResult::untested(
                    procedure,
                    obstacle.marking(declaration.filter(|found| result.location.encloses(found))),
                )
            }
        }
    }

    /// Replaces the old names of the procedure and of its variables in a lower-case text by the new ones.
    pub fn with_new_names(&self, text: &str) -> String {
        renamed_text(text, &self.new_names)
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

/// Gives no procedure a better verdict than its changed callees have. Its own runs may never have reached their
/// changes. The findings stay with the callees. `results` has an entry for each of the `procedures`.
pub(super) fn inherit_from_callees(procedures: &[ChangedProcedure<'_>], results: &mut [ProcedureResult]) {
    let mut by_name: FxHashMap<&str, Vec<usize>> = FxHashMap::default();
    for (index, procedure) in procedures.iter().enumerate() {
        by_name.entry(procedure.unit().name()).or_default().push(index);
    }

    let mut calls = Vec::new();
    for (caller, procedure) in procedures.iter().enumerate() {
        let unit = procedure.unit();
        let program = &procedure.variants[0].pair.programs[New];
        let mut names = Vec::from_iter(called_names(unit).into_iter().filter(|name| by_name.contains_key(name)));
        names.sort_unstable();
        for name in names {
            let body = program.procedure(unit.file, unit.scope(), name).map(ProgramUnit::key);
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

/// Keeps one finding for each edit, preferably that of the procedure which contains it. The other procedures that the
/// edit affects become a remark under that finding.
pub(super) fn merge_causes(results: &mut [ProcedureResult]) {
    let mut causes: BTreeMap<(PathBuf, u32), Vec<(usize, Finding)>> = BTreeMap::new();
    for (index, result) in results.iter_mut().enumerate() {
        for finding in result.findings.drain(..) {
            causes
                .entry((finding.location.path.clone(), finding.location.start.line))
                .or_default()
                .push((index, finding));
        }
    }

    for mut findings in causes.into_values() {
        let is_rounding = |finding: &Finding| finding.rule == &rules::ROUNDING_DIFFERS;
        // The user may accept rounding, which must not hide another finding.
        findings.sort_by_key(|(index, finding)| {
            (
                is_rounding(finding),
                finding.rule == &rules::RESULTS_NOT_COMPARED,
                !results[*index].location.encloses(&finding.location),
            )
        });
        let (owner, mut finding) = findings.remove(0);
        let mut others = Vec::from_iter(
            findings
                .iter()
                .filter(|(index, _)| *index != owner)
                .map(|(index, _)| format!("'{}'", results[*index].name)),
        );
        others.dedup();
        if !others.is_empty() {
            finding.add_remark(format!("This also affects {}", listed(others)));
        }
        results[owner].findings.push(finding);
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
            finding.notes.retain(|note| !result.quotations.contains(note));
            finding.blame(result.heading.clone(), "a callee that is the same as before gets other inputs");
        }
    }
}

/// A version, and the place and text of a statement in it. Configurations that expand it alike agree on this.
type Position = (Side, PathBuf, LineColumn, Vec<u8>);

fn position(variant: &Variant<'_>, side: Side, site: Site) -> Option<Position> {
    let file = variant.pair.programs[side].file(site.file)?;
    let Location { path, start, .. } = location(file, site.statement);
    Some((side, path, start, file.source_text(site.statement).to_vec()))
}

/// Runs a procedure in the configurations that its changed statements need. `budget` has the steps for all runs.
///
/// # Errors
///
/// If the assumptions excluded every run.
pub(super) fn judge(
    procedure: &ChangedProcedure<'_>,
    assumptions: &[Assumption],
    budget: Budget,
) -> anyhow::Result<ProcedureResult> {
    let mut result = ProcedureResult::new(procedure, Verdict::Same, None);
    let mut tally = Tally::default();
    for variant in &procedure.variants {
        if result.runs > 0 && !tally.has_open_change(variant) {
            continue;
        }

        let mut search =
            Search::new(*variant, assumptions, Budget { steps: budget.steps.saturating_sub(result.steps), ..budget });
        for side in [Old, New] {
            search.runner.coverage[side].goals.retain(|&site, _| tally.is_open(variant, side, site));
        }
        if procedure.is_unchanged {
            search.run_unchanged();
        } else {
            search.run();
        }
        if let Some(index) = search.runner.failed_assumption
            && !search.runner.has_passed_assumptions
        {
            bail!(
                "no inputs of '{}' satisfy the assumption '{}' together with the others; they may contradict each other",
                result.procedure,
                assumptions[index].text()
            );
        }

        add_runs(&mut result, &mut search);
        tally.add_coverage(&search);
        // With more steps, the runs might have closed the gaps.
        if search.runner.is_spent() && !tally.gaps.is_empty() {
            result.shortage.get_or_insert(Resource::Steps);
        }
        tally.add_outcome(search);
    }

    let obstacle = tally.main_obstacle(procedure, result.shortage);
    Ok(conclude(result, tally.findings, procedure.variants[0], obstacle))
}

/// A changed statement that the runs in one configuration did not test.
struct UntestedStatement<'p> {
    variant: Variant<'p>,
    side: Side,
    site: Site,
    obstacle: Obstacle,
}

/// The outcomes of the searches in the configurations so far.
#[derive(Default)]
struct Tally<'p> {
    findings: Vec<(Evidence, Finding)>,
    /// The first obstacle of any search.
    obstacle: Option<(Variant<'p>, Obstacle)>,
    /// The changed statements that some configuration has tested. No other needs to test them again.
    tested: FxHashSet<Position>,
    gaps: Vec<UntestedStatement<'p>>,
}

impl<'p> Tally<'p> {
    /// Returns whether no configuration has tested a statement yet.
    fn is_open(&self, variant: &Variant<'_>, side: Side, site: Site) -> bool {
        position(variant, side, site).is_some_and(|position| !self.tested.contains(&position))
    }

    fn has_open_change(&self, variant: &Variant<'_>) -> bool {
        [Old, New].into_iter().any(|side| {
            variant.changed_ids(side).any(|id| self.is_open(variant, side, variant.units[side].file.site(id)))
        })
    }

    /// Records which statements a finished search has tested, and which it has not.
    fn add_coverage(&mut self, search: &Search<'p>) {
        let variant = search.runner.variant;
        for side in [New, Old] {
            let gaps = search.gaps(side);
            for (&site, goal) in &search.runner.coverage[side].goals {
                // A constant that disables a statement may have another value in the next configuration.
                if !goal.is_disabled() && gaps.iter().all(|&(open, _)| open != site) {
                    self.tested.extend(position(&variant, side, site));
                }
            }
            for (site, gap) in gaps {
                let obstacle = gap_obstacle(&search.runner, (side, site), gap);
                self.gaps.push(UntestedStatement { variant, side, site, obstacle });
            }
        }
    }

    /// Takes the obstacle and the new findings of a finished search.
    fn add_outcome(&mut self, search: Search<'p>) {
        let Search { runner, mut findings, .. } = search;
        let rejection = (runner.run_count == 0).then(|| no_valid_inputs(runner.rejection));
        if let Some(obstacle) = runner.obstacle.or(rejection) {
            self.obstacle.get_or_insert((runner.variant, obstacle));
        }

        findings.retain(|(_, finding)| !self.findings.iter().any(|(_, known)| is_alike(finding, known)));
        self.findings.append(&mut findings);
    }

    /// Returns the obstacle of the first statement that no configuration has tested, with the lines of the others.
    fn first_gap(&self) -> Option<(Variant<'p>, Obstacle)> {
        let mut gaps = self.gaps.iter().filter(|gap| self.is_open(&gap.variant, gap.side, gap.site));
        let first = gaps.next()?;
        let others = gaps.filter_map(|gap| position(&gap.variant, gap.side, gap.site));
        let mut lines = Vec::from_iter(others.map(|(side, _, start, _)| match side {
            Old => format!("{} (old)", start.line),
            New => start.line.to_string(),
        }));
        lines.dedup();

        let mut obstacle = first.obstacle.clone();
        if !lines.is_empty() {
            let noun = if lines.len() == 1 { "line" } else { "lines" };
            obstacle.reason += &format!("; the runs also failed to test {noun} {}", listed(lines));
        }
        Some((first.variant, obstacle))
    }

    /// Returns the one obstacle to report, with its configuration.
    fn main_obstacle(
        &self,
        procedure: &ChangedProcedure<'p>,
        shortage: Option<Resource>,
    ) -> Option<(Variant<'p>, Obstacle)> {
        let mut obstacle = self.obstacle.clone().or_else(|| self.first_gap());

        // A lack of budget may explain any obstacle, except for a difference that a run has shown.
        let shows_difference = obstacle.as_ref().is_some_and(|(_, known)| known.difference.is_some());
        if let Some(resource) = shortage
            && !shows_difference
        {
            let (variant, known) =
                obstacle.unwrap_or_else(|| (procedure.variants[0], Obstacle::new(Cause::Budget, "")));
            let reason = format!("the runs were cut short, because the budget for {resource} ran out");
            let help = "the budget is fixed, and all changed procedures share it: run the command again with only this \
                        file as its path";
            obstacle =
                Some((variant, Obstacle { cause: Cause::Budget, reason, is_shortage: true, ..known }.with_help(help)));
        }

        match obstacle {
            Some((variant, obstacle)) => Some((variant, obstacle.with_doubt(&variant))),
            None => Some((procedure.variants[0], procedure.untestable_change.clone()?)),
        }
    }
}

/// Returns the obstacle of a search without a valid run, given the latest reason why a scenario had none.
fn no_valid_inputs(rejection: Option<Obstacle>) -> Obstacle {
    let Some(rejection) = rejection else { return Obstacle::new(Cause::NoValidInputs, "no valid inputs were found") };
    let reason = format!("no valid inputs were found, because {}", rejection.reason);
    Obstacle { cause: Cause::NoValidInputs, reason, ..rejection }
        .with_help("state the relations between the inputs under `[guard] assume` in camfort.toml")
}

/// Adds the counts, the shortcuts and the callees of a finished search to a result.
fn add_runs(result: &mut ProcedureResult, search: &mut Search<'_>) {
    let runner = &search.runner;
    result.runs += runner.run_count;
    result.steps += runner.steps;
    result.differing_runs += search.differing_runs;
    result.shortage = result.shortage.or(runner.shortage);
    result.quotations.append(&mut search.quotations);
    if !search.shortcuts.is_empty() {
        result.has_shortcuts = true;
        result.reason = Some(join_with_and(std::mem::take(&mut search.shortcuts)));
    }

    result.tested_callees.extend(tested_callees(runner));
    for (side, reached) in Side::enumerate(&mut result.reached) {
        let path = |&(file, id): &UnitKey| Some(ProgramUnit { file: runner.program(side).file(file)?, id }.path());
        reached.extend(runner.tested_callees[side].iter().filter_map(path));
    }
}

/// Returns the [tested callees](ProcedureResult::tested_callees) of a finished search.
fn tested_callees(runner: &Runner<'_>) -> Vec<(String, Vec<Position>)> {
    let callees = runner.tested_callees[New].iter().filter_map(|&(file, id)| {
        let callee = ProgramUnit { file: runner.program(New).file(file)?, id };
        let old_callee = runner.variant.counterpart(New, callee)?;
        Some((callee.path(), disabled_statements(runner, [old_callee, callee])))
    });
    callees.collect()
}

/// Returns the changed statements in both versions of a callee that constants kept from running.
fn disabled_statements(runner: &Runner<'_>, callee: [ProgramUnit<'_>; 2]) -> Vec<Position> {
    let mut disabled = Vec::new();
    for (side, unit) in Side::enumerate(callee) {
        for (&site, goal) in &runner.coverage[side].goals {
            let is_in_callee = site.file == unit.file.id && unit.file.tree.unit_of[site.statement] == Some(unit.id);
            if !is_in_callee || !goal.is_disabled() {
                continue;
            }
            let condition = match &goal.lead {
                Some(lead) if !goal.has_run => lead.obstacle,
                _ => site.statement,
            };
            // No unchanged caller can reach the code under `if (present(mask))`, if that argument is new.
            if side == Old || newly_optional_argument(callee, condition).is_none() {
                disabled.extend(position(&runner.variant, side, site));
            }
        }
    }
    disabled
}

/// Chooses the findings to report, and the verdict. A difference outweighs an obstacle, which outweighs rounding.
fn conclude<'p>(
    mut result: ProcedureResult,
    mut findings: Vec<(Evidence, Finding)>,
    variant: Variant<'p>,
    mut obstacle: Option<(Variant<'p>, Obstacle)>,
) -> ProcedureResult {
    let is_rounding = |finding: &Finding| finding.rule == &rules::ROUNDING_DIFFERS;
    if findings.iter().any(|(_, finding)| is_rounding(finding)) {
        // If `x` is rounded differently, `if (x > limit)` may take the other branch without any slip.
        let count = findings.len();
        findings.retain(|(evidence, finding)| *evidence > Evidence::RoundedDecision || is_rounding(finding));
        let reason = "the exact values differ in a run in which rounding decided a comparison";
        if findings.len() < count {
            obstacle.get_or_insert((variant, Obstacle::new(Cause::RoundedComparison, reason)));
        }
    }

    // A slip shows in many runs, and those with weaker evidence say nothing new about it.
    let strongest = findings
        .iter()
        .filter(|(_, finding)| finding.rule == &rules::RESULTS_DIFFER)
        .map(|(evidence, _)| *evidence)
        .max();
    findings.retain(|(evidence, finding)| finding.rule != &rules::RESULTS_DIFFER || Some(*evidence) == strongest);
    result.findings = findings.into_iter().map(|(_, finding)| finding).collect();
    result.findings.sort_by_key(|finding| finding.rule.code);
    let mut lines = FxHashSet::default();
    result.findings.retain(|finding| lines.insert((finding.location.path.clone(), finding.location.start.line)));

    if !result.findings.iter().all(is_rounding) {
        result.verdict = Verdict::Differs;
        result.shortage = None;
    } else if let Some((variant, obstacle)) = obstacle {
        result.cause = Some(obstacle.cause);
        let (reason, finding) = obstacle.report(&variant);
        result.findings.push(finding);
        result.verdict = Verdict::NotCompared;
        result.reason = Some(reason);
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
    let shortened =
        results.iter().filter(|result| result.has_shortcuts && result.verdict < Verdict::NotCompared).count();
    let mut parts = Vec::from_iter(parts);
    if shortened > 0 {
        parts.push(format!("{shortened} took a shortcut, which `--format json` describes"));
    }

    match results.len() {
        0 => "no procedure changed, so none was run".to_owned(),
        count => format!("{} changed: {}", counted(count, "procedure"), parts.join("; ")),
    }
}
