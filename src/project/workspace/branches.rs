//! Runs an analysis on every preprocessor configuration of a file, and merges the findings.
//!
//! The *primary* configuration is the one that the user's options define; *further* configurations override macros to
//! activate other `#if` branches. A further configuration overrides many unrelated macros at once, because each
//! configuration costs a whole analysis. Such a combination may never be built. So a finding that the primary
//! configuration does not have must be *confirmed*: the file is analysed again with only the overrides that one branch
//! needs. The finding is reported with these overrides as its condition.

use camfort_diagnostics::{Finding, Harmless, Location, Reason, Severity, paths, rules, sort_findings};
use camfort_source::limits::{Cutoff, Hint};
use camfort_source::{Configuration, NamedCombinations, Span};
use camfort_syntax::Tree;
use rustc_hash::{FxHashMap, FxHashSet};

use super::build_description::ListedOptions;
use super::reasons::ReadingReason;
use super::view::FileView;

/// The maximum number of additional analyses of one file. Each analysis tries to confirm a finding with only the macro
/// overrides that its own `#if` branch needs.
const MAX_CONFIRMATIONS: Cutoff = Cutoff::new(32, "configurations that confirm the findings of one file");
/// The number of additional analyses of a file after which a finding is no longer retried with the macro overrides of
/// other `#if` branches.
const MAX_SEARCHES_FOR_A_CAUSE: Hint = 10;

/// Analyses every configuration of a file. Returns the outcome of the primary configuration, which holds the merged
/// findings of all configurations, and the outcomes of the further configurations in the order of
/// [`FileView::configurations`].
pub fn analyse_branches<O>(
    view: &FileView<'_>,
    analyse: &dyn Fn(&FileView<'_>) -> O,
    findings: fn(&mut O) -> &mut Vec<Finding>,
) -> (O, Vec<O>) {
    let mut primary = analyse(view);
    let mut further_outcomes: Vec<O> = view.configurations()[1..].iter().map(analyse).collect();
    if !further_outcomes.is_empty() {
        let take_findings = |outcome: &mut O| std::mem::take(findings(outcome));
        let finding_lists = [&mut primary].into_iter().chain(&mut further_outcomes).map(take_findings).collect();
        *findings(&mut primary) = merge(view, finding_lists, &|view| take_findings(&mut analyse(view)));
    }
    lower_in_templates(view, findings(&mut primary));
    (primary, further_outcomes)
}

/// Lowers the errors in the branches of fypp. The primary configuration takes all their conditions as true, even
/// `N == 1` and `N == 2`.
fn lower_in_templates(view: &FileView<'_>, findings: &mut [Finding]) {
    for finding in findings.iter_mut().filter(|finding| finding.severity == Severity::Error && !keeps_severity(finding))
    {
        let source = &view.tree().source;
        let is_around = |&conditional: &Span| {
            let (path, start, end) = source.texts.locate(conditional);
            source.texts.bytes(conditional).trim_ascii_start().starts_with(b"#:")
                && path == finding.location.path
                && (start.line..=end.line).contains(&finding.location.start.line)
        };
        if source.is_fypp && source.conditionals.iter().any(is_around) {
            finding.lower_severity(ReadingReason::InTemplate);
        }
    }
}

/// Returns the merged findings of all configurations of a file.
pub fn findings_in_all_branches(view: &FileView<'_>, analyse: &dyn Fn(&FileView<'_>) -> Vec<Finding>) -> Vec<Finding> {
    analyse_branches(view, analyse, |findings| findings).0
}

/// The identity of a finding across preprocessor configurations. It excludes the message, which may differ, for example
/// in the value of a bound.
#[derive(Clone, PartialEq, Eq, Hash)]
enum FindingIdentity {
    Cause(&'static str, String),
    Location(&'static str, Location, Location),
}

fn identity(finding: &Finding) -> FindingIdentity {
    match &finding.cause {
        Some(cause) => FindingIdentity::Cause(finding.rule.code, cause.clone()),
        None => {
            FindingIdentity::Location(finding.rule.code, finding.location.clone(), finding.suspect_location().clone())
        }
    }
}

/// The findings of one configuration, grouped by identity.
type FindingGroups = FxHashMap<FindingIdentity, Vec<Finding>>;

fn group_by_identity(findings: impl Iterator<Item = Finding>) -> FindingGroups {
    let mut groups = FindingGroups::default();
    findings.for_each(|finding| groups.entry(identity(&finding)).or_default().push(finding));
    groups
}

/// Merges the findings of the configurations of a file, and sorts them by location.
fn merge(
    view: &FileView<'_>,
    finding_lists: Vec<Vec<Finding>>,
    analyse: &dyn Fn(&FileView<'_>) -> Vec<Finding>,
) -> Vec<Finding> {
    let views = view.configurations();
    let groups: Vec<FindingGroups> =
        finding_lists.iter().map(|findings| group_by_identity(findings.iter().cloned())).collect();
    let mut confirmation = FindingConfirmation { view, analyse, analysed: Vec::new(), parsed: Vec::new() };
    let (mut merged_findings, mut reported) = (Vec::new(), FxHashSet::default());
    for ((current_view, current_groups), findings) in views.iter().zip(&groups).zip(&finding_lists) {
        let (mut visited, mut combinations) = (FxHashSet::default(), None);
        for finding in findings {
            let key = identity(finding);
            if reported.contains(&key) || !visited.insert(key.clone()) {
                continue;
            }
            // Find the same finding in each configuration that compiles its line.
            let counterparts = (views.iter().zip(&groups))
                .filter(|(view, _)| view.is_active(&finding.location.path, finding.location.start.line))
                .map(|(_, groups)| groups.get(&key).and_then(|group| group.first()));
            let counterparts: Vec<Option<&Finding>> = counterparts.collect();
            if is_harmless(finding)
                && counterparts.iter().flatten().any(|counterpart| counterpart.severity > Severity::Note)
            {
                continue;
            }
            let accepted_findings = if finding.rule.needs_all_configurations {
                let has_same_notes = |counterpart: &Option<&Finding>| {
                    counterpart.is_some_and(|counterpart| counterpart.notes == finding.notes)
                };
                counterparts.iter().all(has_same_notes).then(|| current_groups[&key].clone())
            } else if current_view.configuration().is_primary() || is_about_other_file(view, finding) {
                Some(current_groups[&key].clone())
            } else {
                let named_combinations = || view.branch_model().named_combinations(current_view.configuration());
                let combinations = combinations.get_or_insert_with(named_combinations);
                confirmation.confirm(current_view, combinations, &current_groups[&key])
            };
            let Some(mut accepted_findings) = accepted_findings else { continue };
            if depends_on_combination(finding, &views, &finding_lists) {
                for finding in accepted_findings.iter_mut().filter(|finding| finding.severity > Severity::Note) {
                    finding.lower_severity(ReadingReason::ValidElsewhere);
                }
            }
            // A comment is only rewritten if the new text is right in every configuration.
            let fix = &accepted_findings[0].fix;
            if !counterparts.iter().all(|counterpart| counterpart.is_some_and(|counterpart| counterpart.fix == *fix)) {
                accepted_findings.iter_mut().for_each(|finding| finding.fix = None);
            }
            merged_findings.extend(accepted_findings);
            reported.insert(key);
        }
    }
    sort_findings(&mut merged_findings);
    merged_findings
}

/// Returns whether a finding cannot change a result in its own configuration. It may still do so in another.
fn is_harmless(finding: &Finding) -> bool {
    Harmless::for_finding(finding).is_some()
}

/// Returns whether a finding is a syntax error on a line that another configuration reads without an error.
/// `finding_lists` holds the findings of each view in `views`.
fn depends_on_combination(finding: &Finding, views: &[FileView<'_>], finding_lists: &[Vec<Finding>]) -> bool {
    let is_syntax_error = |candidate: &Finding| {
        [&rules::STATEMENT_NOT_UNDERSTOOD, &rules::UNBALANCED_CONSTRUCT].contains(&candidate.rule)
    };
    let (path, line) = (&finding.location.path, finding.location.start.line);
    let is_on_line = |candidate: &Finding| {
        let Location { path: candidate_path, start, end, .. } = &candidate.location;
        is_syntax_error(candidate) && candidate_path == path && (start.line..=end.line).contains(&line)
    };
    is_syntax_error(finding)
        && views
            .iter()
            .zip(finding_lists)
            .any(|(view, findings)| view.is_active(path, line) && !findings.iter().any(is_on_line))
}

/// Returns whether a finding is about reading a module or an included file. Many files report the same finding, and
/// adding a preprocessor condition would make these copies differ.
fn is_about_other_file(view: &FileView<'_>, finding: &Finding) -> bool {
    rules::ALL.contains(&finding.rule) && (finding.cause.is_some() || finding.location.path != view.path())
}

/// The state of the additional analyses that confirm the findings of one file.
struct FindingConfirmation<'c> {
    view: &'c FileView<'c>,
    analyse: &'c dyn Fn(&FileView<'_>) -> Vec<Finding>,
    analysed: Vec<(Configuration, FindingGroups)>,
    /// The findings of parsing and name resolution in each preprocessor configuration tried so far. Confirming these
    /// findings needs only parsing and name resolution, which cost much less than the analysis.
    parsed: Vec<(Configuration, FindingGroups)>,
}

impl FindingConfirmation<'_> {
    /// Checks that findings from a non-primary preprocessor configuration also occur with only the macros that one
    /// branch needs, and returns them with the macro settings under which they occur. Returns `None` if they need a
    /// combination of macros that no single `#if` branch requires.
    fn confirm(
        &mut self,
        further_view: &FileView<'_>,
        combinations: &mut NamedCombinations<'_>,
        group: &[Finding],
    ) -> Option<Vec<Finding>> {
        let finding = group.first()?;
        let marks = finding.marks.iter().map(|mark| &mark.location);
        let locations = [finding.suspect_location(), &finding.location].into_iter().chain(marks);
        let lines: Vec<_> = locations.map(|location| (location.path.as_path(), location.start.line)).collect();
        // A wrong specification must never go unreported, even if a limit is reached.
        let unconfirmed_findings =
            || keeps_severity(finding).then(|| with_condition(group, further_view.configuration()));
        for (attempt, combination) in combinations.candidates_near(&lines).enumerate() {
            if combination == *further_view.configuration() {
                return self.is_reliable(further_view, finding).then(|| with_condition(group, &combination));
            }
            let is_front_end = rules::ALL.contains(&finding.rule);
            let results = if is_front_end { &self.parsed } else { &self.analysed };
            let (count, cache_index) =
                (results.len(), results.iter().position(|(configuration, _)| *configuration == combination));
            if cache_index.is_none() {
                if attempt == 0 && MAX_CONFIRMATIONS.is_exceeded_by(count + 1) {
                    return unconfirmed_findings();
                }
                if attempt > 0 && count > MAX_SEARCHES_FOR_A_CAUSE {
                    continue;
                }
                self.analyse_in(combination, is_front_end);
            }
            let results = if is_front_end { &self.parsed } else { &self.analysed };
            let (combination, groups) = &results[cache_index.unwrap_or(count)];
            if let Some(confirmed_findings) = groups.get(&identity(finding))
                && (is_harmless(finding) || !confirmed_findings.iter().all(is_harmless))
            {
                // The findings of the front end alone lack the severities that the analysis has given them.
                return Some(with_condition(if is_front_end { group } else { confirmed_findings }, combination));
            }
        }
        combinations.is_exhausted().then(unconfirmed_findings).flatten()
    }

    /// Runs the analysis, or only the front end, on the file in a configuration, and stores the findings.
    fn analyse_in(&mut self, configuration: Configuration, is_front_end: bool) {
        let view = self.view.in_configuration(configuration.clone());
        let findings = if is_front_end { view.front_end_findings() } else { (self.analyse)(&view) };
        let groups = group_by_identity(findings.into_iter().filter(|finding| self.is_reliable(&view, finding)));
        let results = if is_front_end { &mut self.parsed } else { &mut self.analysed };
        results.push((configuration, groups));
    }

    /// Returns false if a finding is about code in a configuration whose constructs are unbalanced. Such a
    /// configuration cannot be compiled. A refuted specification is reported unless its own unit is unbalanced.
    fn is_reliable(&self, further_view: &FileView<'_>, finding: &Finding) -> bool {
        rules::ALL.contains(&finding.rule)
            || further_view.tree().nesting_errors.len() <= self.view.tree().nesting_errors.len()
            || keeps_severity(finding) && finding.cause.is_none() && !is_misread(further_view.tree(), &finding.location)
    }
}

/// Returns whether a location lies among statements whose structure is unknown.
fn is_misread(tree: &Tree, location: &Location) -> bool {
    let mut ids =
        tree.misread_statements().into_iter().flat_map(|(range, _)| range.start().index()..=range.end().index());
    ids.any(|id| Location::from_span(&tree.source.texts, tree.statements.raw[id].span).encloses(location))
}

/// Returns whether a finding keeps its severity even in a configuration that may never be built. This holds for the
/// rules about specifications (codes S…) and stale uses (codes G…).
fn keeps_severity(finding: &Finding) -> bool {
    finding.rule.code.starts_with(['S', 'G'])
}

/// Lowers each error that is not among the `others`, which a file has if the files that the compilation database omits
/// get the `listed` options.
pub fn lower_errors_missing_from(findings: &mut [Finding], others: &[Finding], listed: &ListedOptions) {
    let confirmed = FxHashSet::from_iter(others.iter().filter(|other| other.severity == Severity::Error).map(identity));
    for error in findings.iter_mut().filter(|finding| is_build_dependent_error(finding)) {
        if !confirmed.contains(&identity(error)) {
            error.lower_severity(ReadingReason::OmittedFiles { listed: paths::text(&paths::shortened(&listed.file)) });
        }
    }
}

/// Returns whether a finding is an error only if its build is a real one.
pub(crate) fn is_build_dependent_error(finding: &Finding) -> bool {
    finding.severity == Severity::Error && !keeps_severity(finding)
}

/// Returns copies of findings that state the configuration in which they occur.
pub fn with_condition(findings: &[Finding], configuration: &Configuration) -> Vec<Finding> {
    let mut findings = findings.to_vec();
    for finding in &mut findings {
        let reason = ReadingReason::OtherConfiguration { macros: configuration.description() };
        if keeps_severity(finding) {
            finding.add_remark(reason.sentence());
        } else {
            finding.lower_severity(reason);
        }
    }
    findings
}
