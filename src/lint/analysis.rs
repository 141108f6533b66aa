//! The analysis `lint`, file by file.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;

use camfort_diagnostics::{Allowances, Finding, Levels, Registry, Rule};
use camfort_lints::axes::{self, ProgramAxes, StatedAxes};
use camfort_project::analysis::{Analysis, AnalysisState, Context};
use camfort_project::program::{Collector, FileModel, ProgramModel};
use camfort_project::workspace::{FileView, SummaryLookup};
use camfort_requires::{CALL_ALWAYS_FAILS, RequireOptions, Requires};
use camfort_shapes::{ShapeOptions, Shapes};
use camfort_stencil::{Check, CheckOptions, CheckOutcome};

use super::{flood, local};

/// The options of the analyses that `lint` combines.
#[derive(Clone, Debug)]
pub struct LintOptions {
    /// The options for the S rules. Their rule registry and severity levels also apply to the file-local rules.
    pub check: CheckOptions,
    /// The options for the A rules.
    pub shapes: ShapeOptions,
    /// The options for rule R001.
    pub requires: RequireOptions,
    /// The meanings of array dimensions (axes) that the user has stated, for the X rules.
    pub axes: StatedAxes,
}

/// Runs all rule families on one syntax tree of each file. A family is skipped if all its rules are turned off.
pub struct Lint {
    check: AnalysisState<Check>,
    shapes: AnalysisState<Shapes>,
    requires: AnalysisState<Requires>,
    stated_axes: StatedAxes,
    axes: Arc<ProgramAxes>,
    registry: Registry,
    levels: Levels,
}

impl Analysis for Lint {
    const NAME: &'static str = "lint";
    /// Empty, because each rule family registers its own rules.
    const RULES: &'static [&'static Rule] = &[];
    const HAS_DEPENDENCIES: bool = true;
    const NEEDS_WHOLE_PROGRAM: bool = true;
    type Options = LintOptions;
    /// Empty, because the combined analyses store their own summaries.
    type Summary = ();
    /// The findings are in source order and have their configured severities. At most one rule reports on each token.
    type Outcome = CheckOutcome;

    fn new(options: LintOptions) -> Self {
        let LintOptions { check, shapes, requires, axes } = options;
        Lint {
            registry: check.stencils.rules,
            levels: check.stencils.levels.clone(),
            check: AnalysisState::new(check),
            shapes: AnalysisState::new(shapes),
            requires: AnalysisState::new(requires),
            stated_axes: axes,
            axes: Arc::default(),
        }
    }

    /// Collects the whole-program information for all rule families in one pass over the files.
    fn prepare(&mut self, collector: &mut Collector<'_, '_>) {
        let needs_axes = collector.project().paths().iter().any(|path| self.levels.is_any_on(axes::RULES, path));
        let program = Arc::new(if needs_axes {
            let files = collector.collect(&|view| (FileModel::collect(view), axes::collect(view)));
            self.axes = Arc::new(axes::solve(&files.parts(|(_, axes)| axes), &self.stated_axes));
            ProgramModel::solve(&files.parts(|(model, _)| model), collector.project())
        } else {
            ProgramModel::new(collector)
        });
        self.shapes.analysis_mut().set_program(Arc::clone(&program), collector.cache());
        self.requires.analysis_mut().set_program(program, collector.cache());
    }

    fn dependencies(&self, view: &FileView<'_>) -> Vec<PathBuf> {
        self.shapes.analysis().dependencies(view)
    }

    /// Computes both interprocedural summaries from one syntax tree. Otherwise each analysis would parse the file of a
    /// callee for itself.
    fn summarise(&self, view: &FileView<'_>, _: &SummaryLookup<'_, ()>) {
        self.shapes.summarise(view);
        self.requires.summarise(view);
    }

    fn analyse(&self, view: &FileView<'_>, context: &Context<'_, ()>) -> CheckOutcome {
        let checked = self.check.analyse(view);
        let mut findings = checked.findings;
        findings.extend(self.interprocedural_findings(view, context));
        let findings = with_local_findings(view, self.registry, &self.levels, findings);
        CheckOutcome { findings, ..checked }
    }

    fn merge_branches(view: &FileView<'_>, analyse: &dyn Fn(&FileView<'_>) -> CheckOutcome) -> CheckOutcome {
        Check::merge_branches(view, analyse)
    }
}

impl Lint {
    /// Returns the axes of the program's arrays, which the X rules use. The result is empty if the X rules are turned
    /// off.
    pub fn axes(&self) -> &Arc<ProgramAxes> {
        &self.axes
    }

    /// Returns the findings of the rule families that need facts from other files. Each family repeats the front end's
    /// findings, so the result contains duplicates.
    pub fn interprocedural_findings(&self, view: &FileView<'_>, context: &Context<'_, ()>) -> Vec<Finding> {
        let needs_shapes = self.levels.is_any_on(Shapes::RULES, view.path());
        let needs_requires = self.levels.is_any_on(&[&CALL_ALWAYS_FAILS], view.path());
        if needs_shapes && needs_requires && view.configuration().is_primary() {
            context.summaries.of_view(view);
        }
        let mut findings = Vec::new();
        if needs_shapes {
            findings.extend(self.shapes.analyse(view).findings);
        }
        if needs_requires {
            findings.extend(self.requires.analyse(view).findings);
        }
        if self.levels.is_any_on(axes::RULES, view.path()) {
            let (all, is_judged) = (axes::findings(view, &self.axes), |rule: &Rule| axes::RULES.contains(&rule));
            findings.extend(Allowances::unsuppressed(&view.tree().source, self.registry, &self.levels, all, is_judged));
        }
        findings.retain(|finding| finding.rule.is_reported_by(Self::NAME));
        findings
    }
}

/// Adds the findings of the file-local rule families to the findings of other analyses. Returns all findings in source
/// order and with their configured severities. At most one rule reports on each token.
pub fn with_local_findings(
    view: &FileView<'_>,
    registry: Registry,
    levels: &Levels,
    mut findings: Vec<Finding>,
) -> Vec<Finding> {
    findings.extend(local::findings(view, registry, levels));
    levels.apply(&mut findings);
    let mut findings = flood::one_rule_per_token(view.tree(), without_copies(findings));
    findings.sort_by(|left, right| (&left.location, left.rule).cmp(&(&right.location, right.rule)));
    findings
}

/// Removes duplicate findings, keeping the first. Duplicates arise because every analysis reports the faults in the
/// source text and in `allow` comments.
fn without_copies(mut findings: Vec<Finding>) -> Vec<Finding> {
    let mut seen = BTreeSet::new();
    findings.retain(|finding| seen.insert((finding.rule, finding.location.clone(), finding.text())));
    findings
}
