//! Turns the raw findings of rule families into the findings that a user sees.

use std::collections::BTreeSet;

use camfort_diagnostics::{Finding, Levels, Location, Registry, Rule, Suppressions, sort_findings};
use camfort_lint_rules::context::FileContext;
use camfort_lint_rules::{Family, consequence, replacements, twins};
use camfort_project::analysis::Analysis;
use camfort_project::program::ProgramModel;
use camfort_project::workspace::{FileView, findings_in_all_branches};
use camfort_source::Span;
use camfort_syntax::{Statement, StatementId};

use super::{Lint, flood};

/// Runs rule families, and applies the user's choices to their findings.
#[derive(Clone, Copy, Debug)]
pub struct Reporter<'l> {
    /// The rules that `allow` comments can name.
    pub rules: Registry,
    /// The configured levels of the rules.
    pub levels: &'l Levels,
}

impl Reporter<'_> {
    /// Runs `families` on one preprocessor configuration of a file, and adds their findings to `findings`, which come
    /// from the front end and the stencil checker.
    ///
    /// The result is in source order and has the configured severities. It omits the findings that an `allow` comment
    /// suppresses, and includes the comments that suppress nothing. At most one rule reports on each token: if two are
    /// equally certain, the family that is listed first wins. Findings that cannot change a result become notes;
    /// without `program`, every procedure counts as reachable.
    pub fn findings(
        self,
        file: &FileContext<'_>,
        program: Option<&ProgramModel>,
        families: &[&dyn Family],
        mut findings: Vec<Finding>,
    ) -> Vec<Finding> {
        let view = file.view;
        let enabled_families =
            families.iter().copied().filter(|family| self.levels.is_any_on(family.rules(), view.path()));
        let (parallel_families, serial_families): (Vec<_>, Vec<_>) =
            enabled_families.partition(|family| family.needs_openmp());
        findings.extend(self.unsuppressed_findings(file, program, &serial_families));
        findings.extend(match parallel_families.first().and_then(|_| view.with_openmp()) {
            Some(with_openmp) => {
                self.unsuppressed_findings(&FileContext::new(&with_openmp), program, &parallel_families)
            }
            None => self.unsuppressed_findings(file, program, &parallel_families),
        });
        self.levels.apply(&mut findings);
        let findings = flood::without_consequences(flood::without_duplicates(findings));
        let mut findings = flood::one_rule_per_token(view.tree(), findings);
        replacements::withhold_unsafe(view, &mut findings);
        sort_findings(&mut findings);
        findings
    }

    /// Returns the findings of the twin rules within the given statements, in all configurations of a file. `infer`
    /// reports them, because a specification inferred from such a statement would record the mistake as intended.
    pub fn twin_findings_in(self, view: &FileView<'_>, statements: &[Span]) -> Vec<Finding> {
        if !self.levels.is_any_on(twins::RULES, view.path()) || !may_have_twin_findings(view, statements) {
            return Vec::new();
        }
        let check = |view: &FileView<'_>| self.findings(&FileContext::new(view), None, &[&twins::Twins], Vec::new());
        let mut findings = findings_in_all_branches(view, &check);
        findings.retain(|finding| {
            let encloses =
                |&span: &Span| Location::from_span(view.all_texts(), span).encloses(finding.suspect_location());
            twins::RULES.contains(&finding.rule) && statements.iter().any(encloses)
        });
        findings
    }

    /// Runs families on a file, and applies the `allow` comments that are active in its configuration.
    fn unsuppressed_findings(
        self,
        file: &FileContext<'_>,
        program: Option<&ProgramModel>,
        families: &[&dyn Family],
    ) -> Vec<Finding> {
        if families.is_empty() {
            return Vec::new();
        }
        // The A and R families have rules that only their own commands report, or only with an option.
        let is_lint_rule = |rule: &Rule| rule.is_reported_by(Lint::NAME) && rule.options.is_empty();
        let mut suppressions = Suppressions::read(&file.tree().source, self.rules);
        let mut findings = Vec::new();
        for family in families {
            let mut family_findings = family.check(file);
            family_findings.retain(|finding| is_lint_rule(finding.rule) && !suppressions.suppress(finding, None));
            sort_findings(&mut family_findings);
            findings.append(&mut family_findings);
        }
        if !self.levels.reports_harmless() {
            consequence::lower_harmless(file, program, &mut findings);
        }
        let was_run = |rule: &Rule| is_lint_rule(rule) && families.iter().any(|family| family.rules().contains(&rule));
        findings.extend(suppressions.unused_findings(was_run));
        findings
    }
}

/// Returns whether the twin rules may report one of the given statements, which is rare. Each statement is tested in
/// the first configuration that compiles it.
fn may_have_twin_findings(view: &FileView<'_>, statements: &[Span]) -> bool {
    let mut untested_starts: BTreeSet<u32> = statements.iter().map(|span| span.start).collect();
    view.configurations().iter().any(|configuration| {
        let translate = view.all_texts().span_converter(configuration.texts());
        let mut take = |statement: &Statement| {
            let Span { start, end } = translate(statement.span);
            untested_starts.extract_if(start..=end.max(start), |_| true).count() > 0
        };
        let all_statements = configuration.tree().statements.iter_enumerated();
        let statement_ids: Vec<StatementId> =
            all_statements.filter(|(_, statement)| take(statement)).map(|(id, _)| id).collect();
        !statement_ids.is_empty() && twins::may_report(configuration, &statement_ids)
    })
}
