//! Analyses the procedures of a file, and combines their results.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

use camfort_diagnostics::Severity;
use camfort_math::symbolic::Term;
use camfort_project::program::FileVariables;
use camfort_project::program::calls::{CallSite, FileCalls, PublicProcedures};
use camfort_project::program::effects::CallChanges;
use camfort_project::workspace::{FileView, SummaryLookup};
use camfort_semantics::flow::unit_flow;
use camfort_semantics::identity::EntityId;
use camfort_semantics::names::SymbolId;
use camfort_semantics::procedures::ProcedureLocation;
use camfort_semantics::values::ArrayKey;
use camfort_solve::DecisionProcedure;
use camfort_solve::conditions::{ConditionSolver, SharedAnswers};
use camfort_syntax::{Expression, StatementId, Tree, UnitId};
use serde::{Deserialize, Serialize};

use super::collect::ObligationCollector;
use super::kept::{FileShapeSummary, OutOfBoundsFinding, ProvisionalFinding, UnitShapes};
use super::mitigation::{ReportedOverruns, mitigation, within_actual_condition};
use super::reasons::Mitigation;
use super::schedule::ScheduledComponent;
use super::storage::element_count;
use super::{invocation, possible, provenance, statement, text};
use crate::forward::{
    Callees, CheckedStatement, Footprint, Point, ProcedureSummary, ProgramFacts, ShapeSource, SymbolicUnit, UnitCode,
    Verdict, VerdictCounts, check_statement, record_provisos, regions,
};

/// Computes shapes with the collector of obligations.
struct CollectedShapes;

impl ShapeSource for CollectedShapes {
    fn shape(&self, point: &mut Point<'_, '_>, expression: &Expression) -> Option<Vec<Term>> {
        ObligationCollector::default().shape(point, expression)
    }

    fn passed_element_count(&self, point: &mut Point<'_, '_>, actual: &Expression) -> Option<Term> {
        invocation::passed_element_count(point, actual)
    }
}

/// The results of the units of one component of the call graph.
#[derive(Serialize, Deserialize)]
pub(super) struct ComponentShapes {
    units: Vec<(UnitId, UnitShapes, Option<Arc<ProcedureSummary>>)>,
    /// The provisos that hold at the component's calls.
    satisfied_provisos: SatisfiedProvisos,
}

/// For each callee in the file, one flag per provisional finding: whether the condition that excuses the finding holds
/// at all calls.
#[derive(Default, Serialize, Deserialize)]
struct SatisfiedProvisos(BTreeMap<UnitId, Vec<bool>>);

impl SatisfiedProvisos {
    fn add_call(&mut self, callee: UnitId, proviso_results: &[bool]) {
        let combined_results = self.0.entry(callee).or_insert_with(|| proviso_results.to_vec());
        combined_results.iter_mut().zip(proviso_results).for_each(|(always_holds, holds)| *always_holds &= holds);
    }
}

/// The options for the analysis of one file.
#[derive(Clone)]
pub(super) struct FileRequest<'v> {
    pub solver: DecisionProcedure,
    /// The cache of solver answers, which is shared between files.
    pub answers: Arc<SharedAnswers>,
    /// The facts about variables that hold throughout the program.
    pub facts: ProgramFacts<'v>,
    /// Whether to find examples for checks that fail only for some values.
    pub report_possible: bool,
    /// Whether to print the verdicts as text.
    pub dump: bool,
}

impl FileShapeSummary {
    /// Combines the results of the components of a file. No proviso excuses a finding unless `has_all_callers` is set.
    pub(super) fn new(calls: &FileCalls<'_>, components: Vec<Arc<ComponentShapes>>, has_all_callers: bool) -> Self {
        let (mut outcomes, mut procedures) = (BTreeMap::new(), BTreeMap::new());
        let mut provisos = SatisfiedProvisos::default();
        for component in &components {
            if has_all_callers {
                component.satisfied_provisos.0.iter().for_each(|(&callee, results)| provisos.add_call(callee, results));
            }
            for (unit, outcome, summary) in &component.units {
                outcomes.insert(*unit, outcome.clone());
                procedures.extend(summary.clone().map(|summary| (*unit, summary)));
            }
        }
        for (unit, outcome) in &mut outcomes {
            outcome.resolve_provisional(provisos.0.get(unit).map_or(&[], Vec::as_slice));
        }
        let procedures = PublicProcedures::new(&calls.procedures, |unit| procedures.get(&unit).cloned());
        FileShapeSummary { procedures, outcomes }
    }

    /// Returns the units that have an error or a warning.
    pub(super) fn units_with_certain_findings(&self) -> BTreeSet<UnitId> {
        let has_any = |outcome: &UnitShapes| outcome.findings.iter().any(|finding| finding.severity > Severity::Note);
        self.outcomes.iter().filter(|(_, outcome)| has_any(outcome)).map(|(&unit, _)| unit).collect()
    }

    /// Formats the proof obligations of the units and their verdicts as text.
    pub(super) fn dump(&self, tree: &Tree) -> String {
        let texts = self.outcomes.iter().map(|(&unit, outcome)| format!("{}\n{}", tree.unit_path(unit), outcome.dump));
        texts.collect::<Vec<_>>().join("\n")
    }
}

/// The inputs for analysing the program units of one file.
pub(super) struct UnitAnalysis<'v> {
    pub(super) calls: &'v FileCalls<'v>,
    variables: FileVariables<'v>,
    other_summaries: &'v SummaryLookup<'v, FileShapeSummary>,
    request: &'v FileRequest<'v>,
    pub(super) path: &'v Path,
    /// The summaries of the current component and its callees.
    pub(super) summaries: RefCell<BTreeMap<UnitId, Arc<ProcedureSummary>>>,
    satisfied_provisos: RefCell<SatisfiedProvisos>,
}

/// A visitor that checks the proof obligations of each statement, and collects the verdicts.
#[derive(Default)]
struct CheckingVisitor {
    seeks_counterexamples: bool,
    checked: Vec<CheckedStatement>,
    /// For each checked statement, the reason why its finding is only a note, if there is such a reason.
    mitigations: Vec<Option<Mitigation>>,
    footprints: BTreeMap<SymbolId, Footprint>,
}

impl CheckingVisitor {
    fn statement(&mut self, point: &mut Point<'_, '_>) {
        let mut obligations = statement::obligations(point);
        let accesses = std::mem::take(&mut obligations.accesses);
        if let Some(mut statement) = check_statement(point, obligations, self.seeks_counterexamples) {
            statement.proviso = if let Verdict::OnlyIf(equality) = &statement.verdict {
                Some(equality.condition())
            } else {
                within_actual_condition(point.unit, &statement, &accesses)
            };
            self.mitigations.push(mitigation(point.unit, &statement));
            self.checked.push(statement);
        }
        for access in accesses {
            let dimensions = point.unit.entry_dimensions(&ArrayKey::new(access.dummy, &[]));
            let size = dimensions.and_then(|dimensions| element_count(&dimensions));
            let footprint = self.footprints.entry(access.dummy).or_default();
            access.last_accesses.into_iter().for_each(|end| footprint.add(end, size.as_ref()));
        }
        record_provisos(point);
    }
}

impl<'v> UnitAnalysis<'v> {
    pub(super) fn new(
        view: &'v FileView<'_>,
        calls: &'v FileCalls<'v>,
        summaries: &'v SummaryLookup<'v, FileShapeSummary>,
        request: &'v FileRequest<'v>,
    ) -> Self {
        UnitAnalysis {
            calls,
            variables: FileVariables::new(&calls.procedures),
            other_summaries: summaries,
            request,
            path: view.path(),
            summaries: RefCell::default(),
            satisfied_provisos: RefCell::default(),
        }
    }

    /// Analyses a component, given the results of the components that it calls.
    pub(super) fn analyse_component(
        &self,
        component: &ScheduledComponent,
        callees: &[&ComponentShapes],
    ) -> ComponentShapes {
        let summaries = callees.iter().flat_map(|callee| &callee.units);
        self.summaries.replace(summaries.filter_map(|(unit, _, summary)| Some((*unit, summary.clone()?))).collect());
        if component.is_recursive {
            self.seed_cycle(&component.units);
        }
        let outcomes: Vec<_> = component.units.iter().map(|&unit| (unit, self.analyse_unit(unit))).collect();
        let mut known_summaries = self.summaries.take();
        let units =
            outcomes.into_iter().map(|(unit, outcome)| (unit, outcome, known_summaries.remove(&unit))).collect();
        ComponentShapes { units, satisfied_provisos: self.satisfied_provisos.take() }
    }

    fn analyse_unit(&self, unit: UnitId) -> UnitShapes {
        if self.calls.procedures.statements(unit).is_empty() {
            return UnitShapes::default();
        }
        // A unit that cannot be analysed counts as one undecided obligation.
        let counts = VerdictCounts { obligations: 1, undecided: 1, ..VerdictCounts::default() };
        let outcome = self.with_unit(unit, |symbolic_unit| self.outcome(symbolic_unit, unit));
        outcome.unwrap_or(UnitShapes { counts, ..UnitShapes::default() })
    }

    fn procedure_summary(&self, location: &ProcedureLocation<'_>) -> Option<Arc<ProcedureSummary>> {
        match *location {
            ProcedureLocation::ThisFile(unit) => self.summaries.borrow().get(&unit).cloned(),
            ProcedureLocation::OtherFile { file, module, name } => {
                self.other_summaries.procedure_summary(file, module, name, self.calls.procedures.tree)
            }
        }
    }

    /// Runs a closure on a fresh symbolic unit, if the unit can be analysed.
    pub(super) fn with_unit<R>(&self, unit: UnitId, action: impl FnOnce(&mut SymbolicUnit<'_>) -> R) -> Option<R> {
        let procedures = &self.calls.procedures;
        let (tree, resolved) = (procedures.tree, procedures.resolved);
        let statements = procedures.statements(unit).to_vec();
        if statements.is_empty() {
            return None;
        }
        let flow = unit_flow(tree, resolved, unit, statements, procedures.effects(unit));
        let regions = regions(tree, &flow)?;
        let solver = ConditionSolver::new(self.request.solver, self.request.answers.clone());
        let code = UnitCode::new(tree, resolved, &flow, &self.variables, self);
        Some(action(&mut SymbolicUnit::new(&code, regions, &CollectedShapes, self.request.facts, solver)))
    }

    fn outcome(&self, symbolic_unit: &mut SymbolicUnit<'_>, unit: UnitId) -> UnitShapes {
        let mut visitor =
            CheckingVisitor { seeks_counterexamples: self.request.report_possible, ..CheckingVisitor::default() };
        symbolic_unit.walk(&mut |point| visitor.statement(point));
        let CheckingVisitor { checked: statements, mitigations, footprints, .. } = visitor;
        let mut outcome = UnitShapes::default();
        let mut overruns = ReportedOverruns::default();
        for (statement, mitigation) in statements.iter().zip(mitigations) {
            outcome.counts.add_statement(statement);
            let mut finding = text::finding(symbolic_unit, statement, &statements);
            if let Some(finding) = &mut finding {
                if let Some(mitigation) = mitigation {
                    finding.lower_severity(mitigation);
                }
                if finding.severity > Severity::Note
                    && let Some(consequence) = overruns.consequence(statement)
                {
                    finding.lower_severity(consequence);
                }
                provenance::add_fact_remarks(symbolic_unit, statement, finding);
            }
            if finding.is_some()
                && let Some(array) = statement.out_of_bounds_array()
            {
                let (finding_index, array) = (outcome.findings.len(), array.to_owned());
                outcome.out_of_bounds.push(OutOfBoundsFinding { finding_index, statement: statement.statement, array });
            }
            let has_error = finding.as_ref().is_some_and(|finding| finding.severity == Severity::Error);
            if let Verdict::OnlyIf(_) = statement.verdict {
                outcome.provisional.extend(finding.map(Box::new).map(ProvisionalFinding::Equality));
            } else {
                let overrun = statement.proviso.as_ref().map(|_| ProvisionalFinding::Overrun(outcome.findings.len()));
                outcome.provisional.extend(overrun);
                outcome.findings.extend(finding);
            }
            outcome.findings.extend(text::anomaly_findings(symbolic_unit, statement, has_error));
        }
        outcome.findings.extend(possible::findings(symbolic_unit, &statements));
        outcome.findings.extend(provenance::contradicted_facts(symbolic_unit));
        if self.request.dump {
            outcome.dump = crate::forward::dump(symbolic_unit, &statements);
        }
        if let Some(procedure) = self.summary(symbolic_unit, &statements, footprints) {
            self.summaries.borrow_mut().insert(unit, Arc::new(procedure));
        }
        outcome
    }
}

impl Callees for UnitAnalysis<'_> {
    fn sites(&self, statement: StatementId) -> &[CallSite<'_>] {
        self.calls.sites(statement)
    }

    fn summaries(&self, site: &CallSite<'_>) -> Vec<Option<Arc<ProcedureSummary>>> {
        let locations = self.calls.summarised_callees(site);
        if locations.is_empty() {
            vec![None]
        } else {
            locations.iter().map(|location| self.procedure_summary(location)).collect()
        }
    }

    fn changes(&self, site: &CallSite<'_>) -> CallChanges<'_> {
        self.request.facts.effects.call_changes(&self.calls.procedures, site)
    }

    fn may_change_implicitly(&self, variable: &EntityId) -> bool {
        self.request.facts.effects.may_change_implicitly(variable)
    }

    fn record_provisos(&self, site: &CallSite<'_>, proviso_results: &[bool]) {
        if let Some(ProcedureLocation::ThisFile(unit)) = site.known_callee() {
            self.satisfied_provisos.borrow_mut().add_call(unit, proviso_results);
        }
    }
}
