//! Analyses the procedures of a file, callees first.

use std::collections::BTreeMap;
use std::sync::Arc;

use camfort_project::program::calls::{CallComponent, CallResolution, CallSite, FileCalls, PublicProcedures};
use camfort_project::program::effects::ProgramEffects;
use camfort_project::program::{FailureOptions, FileVariables, ProgramModel};
use camfort_project::workspace::{FileView, StoredSummary, SummaryLookup};
use camfort_semantics::flow::{FlowPosition, unit_flow};
use camfort_semantics::identity::EntityId;
use camfort_semantics::procedures::ProcedureLocation;
use camfort_solve::DecisionProcedure;
use camfort_solve::conditions::SharedAnswers;
use camfort_syntax::{Reference, StatementId, UnitId};
use serde::{Deserialize, Serialize};

use super::decide::Decider;
use super::procedure::ProcedureContract;
use super::sources::failures;
use super::summary::{UnitRequirements, summarise};
use super::unit::{
    BackwardUnit, Callee, CalleeLookup, ExpressionLowering, StatementTransformer, UnitChanges, UnitVariables,
    UnknownValues,
};

/// The results of the analysis of a file, in the form that the analysis of other files uses.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct PreconditionSummary {
    /// The contracts of the procedures that other files can call.
    pub procedures: PublicProcedures<Arc<ProcedureContract>>,
    /// The results for the units of the file.
    pub unit_requirements: BTreeMap<UnitId, Arc<UnitRequirements>>,
}

impl StoredSummary for PreconditionSummary {
    type Procedure = Arc<ProcedureContract>;

    fn procedures(&self) -> &PublicProcedures<Self::Procedure> {
        &self.procedures
    }
}

/// The options for analysing the procedures of a file.
#[derive(Clone, Debug)]
pub struct Options {
    /// The options that define which statements count as failures.
    pub failures: FailureOptions,
    pub solver: DecisionProcedure,
    /// The cache of solver answers, which is shared with other files.
    pub answers: Arc<SharedAnswers>,
}

impl PreconditionSummary {
    /// Analyses the procedures of a file.
    pub fn new(
        view: &FileView<'_>,
        program: &ProgramModel,
        summaries: &SummaryLookup<'_, PreconditionSummary>,
        options: &Options,
    ) -> Self {
        let FileConditions { calls, unit_requirements, .. } = FileConditions::new(view, program, summaries, options);
        let contract_of = |unit| unit_requirements.get(&unit).map(|outcome| outcome.contract.clone());
        PreconditionSummary { procedures: PublicProcedures::new(&calls.procedures, contract_of), unit_requirements }
    }
}

/// A file under analysis.
pub(super) struct FileConditions<'v> {
    /// The procedures of the file and their calls.
    calls: FileCalls<'v>,
    effects: &'v ProgramEffects,
    variables: FileVariables<'v>,
    other_summaries: &'v SummaryLookup<'v, PreconditionSummary>,
    options: &'v Options,
    pub unit_requirements: BTreeMap<UnitId, Arc<UnitRequirements>>,
}

impl<'v> FileConditions<'v> {
    /// Analyses all units, callees before their callers.
    pub(super) fn new(
        view: &'v FileView<'_>,
        program: &'v ProgramModel,
        summaries: &'v SummaryLookup<'v, PreconditionSummary>,
        options: &'v Options,
    ) -> Self {
        let calls = FileCalls::new(view, &program.calls);
        let mut file = FileConditions {
            variables: FileVariables::new(&calls.procedures),
            calls,
            effects: &program.effects,
            other_summaries: summaries,
            options,
            unit_requirements: BTreeMap::new(),
        };
        for CallComponent { units, is_recursive } in file.calls.components() {
            // No unit of a cycle may see the contract of another.
            let cycle = if is_recursive { units.as_slice() } else { &[] };
            let analyse = |&unit: &UnitId| Some((unit, Arc::new(file.analyse(unit, cycle)?)));
            let outcomes = Vec::from_iter(units.iter().filter_map(analyse));
            file.unit_requirements.extend(outcomes);
        }
        file
    }

    fn procedure_contract(&self, location: ProcedureLocation<'_>) -> Option<Arc<ProcedureContract>> {
        match location {
            ProcedureLocation::ThisFile(unit) => Some(self.unit_requirements.get(&unit)?.contract.clone()),
            ProcedureLocation::OtherFile { file, module, name } => {
                self.other_summaries.procedure_summary(file, module, name, self.calls.procedures.tree)
            }
        }
    }

    /// Analyses a unit. `cycle` is the group of mutually recursive units to which the unit belongs.
    fn analyse(&self, id: UnitId, cycle: &[UnitId]) -> Option<UnitRequirements> {
        self.with_unit(id, |unit| {
            let failures = failures(unit, &self.options.failures);
            let is_recursive = |&position: &FlowPosition| {
                let statement = unit.flow.statements[position];
                !cycle.is_empty()
                    && self.calls.callees_of_statement(statement).iter().any(|callee| cycle.contains(callee))
            };
            let recursive_calls: Vec<FlowPosition> = unit.flow.statements.indices().filter(is_recursive).collect();
            summarise(unit, &failures, &recursive_calls, &Decider::new(self.options.solver, &self.options.answers))
        })
    }

    /// Builds the `BackwardUnit` for a unit and passes it to `action`. Returns `None` if the unit has no statements.
    pub(super) fn with_unit<R>(&self, unit: UnitId, action: impl FnOnce(&BackwardUnit<'_>) -> R) -> Option<R> {
        let procedures = &self.calls.procedures;
        let (tree, resolved) = (procedures.tree, procedures.resolved);
        let statements = Some(procedures.statements(unit).to_vec()).filter(|statements| !statements.is_empty())?;
        let flow = &unit_flow(tree, resolved, unit, statements, procedures.effects(unit));
        let variables = &UnitVariables::new(tree, resolved, flow, &self.variables.declared_arrays);
        let unknowns = &UnknownValues::new(tree);
        let changes = &UnitChanges::new(variables, self, &self.variables.changed_by_internal);
        let lowering = &ExpressionLowering::new(variables, unknowns, changes, &self.variables.initial_values);
        let statements = &StatementTransformer::new(lowering);
        Some(action(&BackwardUnit { tree, resolved, flow, variables, unknowns, changes, lowering, statements }))
    }

    fn callee_with_contract<'c>(&'c self, site: &'c CallSite<'c>) -> Callee<'c> {
        let changes = self.effects.call_changes(&self.calls.procedures, site);
        Callee { site, contract: self.contract(site), changes }
    }

    /// Returns the callee's contract. If the call has several possible callees, returns a contract that covers them
    /// all.
    fn contract(&self, site: &CallSite<'_>) -> Option<Arc<ProcedureContract>> {
        let contracts =
            self.calls.summarised_callees(site).into_iter().map(|location| self.procedure_contract(location));
        let contracts: Vec<Arc<ProcedureContract>> = contracts.collect::<Option<_>>()?;
        if let [contract] = contracts.as_slice() {
            return Some(Arc::clone(contract));
        }
        // Contracts are merged by position, so each argument must have the same position in all of them.
        let positions =
            |contract: &ProcedureContract| site.associate(contract.dummies.iter().map(|dummy| dummy.name.as_str()));
        let is_aligned = contracts.windows(2).all(|neighbours| positions(&neighbours[0]) == positions(&neighbours[1]));
        if !is_aligned {
            return None;
        }
        ProcedureContract::merge(&contracts).map(Arc::new)
    }
}

impl CalleeLookup for FileConditions<'_> {
    fn callee(&self, statement: StatementId, reference: &Reference) -> Option<Callee<'_>> {
        let site = self.calls.site(statement, reference).filter(|site| site.resolution != CallResolution::Intrinsic)?;
        Some(self.callee_with_contract(site))
    }

    fn defined_operations(&self, statement: StatementId) -> Vec<Callee<'_>> {
        let sites = self.calls.sites(statement).iter().filter(|site| site.reference.is_none());
        sites.map(|site| self.callee_with_contract(site)).collect()
    }

    fn may_change_implicitly(&self, variable: &EntityId) -> bool {
        self.effects.may_change_implicitly(variable)
    }

    fn has_namesakes(&self, name: &str) -> bool {
        self.calls.externals().has_namesakes(name)
    }
}
