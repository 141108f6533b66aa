//! Analyses the procedures of a file, callees first.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use rustc_hash::FxHashMap;

use super::decide::Decider;
use super::options::FailureOptions;
use super::passed::ExternalArgument;
use super::procedure::ProcedureContract;
use super::sources::failures;
use super::summary::{UnitRequirements, summarise};
use super::unit::{Callee, CalleeLookup, PreconditionContext};
use crate::engines::forward::{DeclaredArrays, InitialValues};
use crate::flow::{FlowPosition, canonical, unit_flow};
use crate::names::SymbolId;
use crate::procedures::ProcedureLocation;
use crate::program::calls::{CallComponent, CallResolution, CallSite, FileCalls, ProgramCalls, PublicProcedures};
use crate::solve::DecisionProcedure;
use crate::solve::conditions::SharedAnswers;
use crate::syntax::{DummyArgument, Reference, StatementId, UnitId};
use crate::workspace::{FileView, SummaryLookup};

/// The summary of a file for other files.
#[derive(Clone, Debug, Default)]
pub struct PreconditionSummary {
    /// The procedures.
    pub procedures: PublicProcedures<Arc<ProcedureContract>>,
    /// The results for the units of the file.
    outcomes: BTreeMap<UnitId, Arc<UnitRequirements>>,
}

/// The options for analysing the procedures of a file.
#[derive(Clone, Debug)]
pub struct Options {
    /// The statements that count as failures.
    pub failures: FailureOptions,
    /// The solver for conditions.
    pub solver: DecisionProcedure,
    /// The solver's answers from other files.
    pub answers: Arc<SharedAnswers>,
}

/// A file under analysis.
pub struct FileConditions<'v> {
    /// The procedures of the file and their calls.
    pub calls: FileCalls<'v>,
    declared: DeclaredArrays<'v>,
    initial: InitialValues<'v>,
    changed_by_internal: BTreeSet<SymbolId>,
    others: &'v SummaryLookup<'v, PreconditionSummary>,
    options: &'v Options,
    outcomes: RefCell<BTreeMap<UnitId, Arc<UnitRequirements>>>,
    /// The contracts that were looked up, by the address of the call site.
    contracts: RefCell<FxHashMap<usize, Option<Arc<ProcedureContract>>>>,
}

impl<'v> FileConditions<'v> {
    /// Analyses the procedures of a file, unless they are known.
    pub fn new(
        view: &'v FileView<'_>,
        program: &'v ProgramCalls,
        others: &'v SummaryLookup<'v, PreconditionSummary>,
        options: &'v Options,
        known: Option<&PreconditionSummary>,
    ) -> Self {
        let (tree, resolved) = (view.tree(), view.names());
        let mut made = FileConditions {
            calls: FileCalls::new(view, program),
            declared: DeclaredArrays::new(tree, resolved),
            initial: InitialValues::new(tree, resolved),
            changed_by_internal: BTreeSet::new(),
            others,
            options,
            outcomes: RefCell::default(),
            contracts: RefCell::default(),
        };
        let procedures = &made.calls.procedures;
        made.changed_by_internal = procedures.changed_by_internal(&procedures.internal_effects());
        match known {
            Some(known) => made.outcomes = RefCell::new(known.outcomes.clone()),
            None => made.analyse_all(),
        }
        made
    }

    /// Analyses units, each after those that it calls.
    fn analyse_all(&self) {
        for CallComponent { units, is_recursive } in self.calls.components() {
            let outcomes: Vec<(UnitId, Option<UnitRequirements>)> =
                units.iter().map(|&unit| (unit, self.analyse(unit, if is_recursive { &units } else { &[] }))).collect();
            let found = outcomes.into_iter().filter_map(|(unit, outcome)| Some((unit, Arc::new(outcome?))));
            self.outcomes.borrow_mut().extend(found);
        }
    }

    /// Returns the contract of a procedure.
    fn procedure(&self, location: ProcedureLocation<'_>) -> Option<Arc<ProcedureContract>> {
        match location {
            ProcedureLocation::Here(unit) => self.outcome(unit).map(|outcome| outcome.procedure.clone()),
            ProcedureLocation::OtherFile { file, module, name } => {
                let of_file = self.others.of_file(file)?;
                let found = of_file.procedures.get(module, name, self.calls.procedures.tree)?;
                Some(if found.leaves_open() { Arc::new(self.settled(found)) } else { found.clone() })
            }
        }
    }

    /// Resolves the arguments that a procedure passes to mutually recursive procedures. Such an argument is changed if
    /// any argument reachable in this way is.
    fn settled(&self, procedure: &ProcedureContract) -> ProcedureContract {
        let mut made = procedure.clone();
        for dummy in &mut made.dummies {
            if let Some(passed_to) = &dummy.passed_to
                && let Some(is_changed) = self.changes_one_of(passed_to.clone())
            {
                dummy.is_changed = is_changed;
                dummy.passed_to = None;
            }
        }
        made
    }

    /// Returns whether any of these arguments may change, directly or after being passed on. Returns `None` if some of
    /// the procedures are not analysed yet.
    fn changes_one_of(&self, arguments: Vec<ExternalArgument>) -> Option<bool> {
        let tree = self.calls.procedures.tree;
        let mut met: BTreeSet<ExternalArgument> = BTreeSet::new();
        let mut pending = arguments;
        while let Some(argument) = pending.pop() {
            if met.contains(&argument) {
                continue;
            }
            let (name, at) = &argument;
            let files = self.calls.externals().files(name, tree);
            if files.is_empty() {
                return Some(true);
            }
            for file in files {
                let of_file = self.others.of_file(file)?;
                let procedure = of_file.procedures.get(None, name, tree);
                let Some(dummy) = procedure.and_then(|procedure| procedure.dummies.get(*at)) else { return Some(true) };
                match &dummy.passed_to {
                    _ if !dummy.is_changed => {}
                    Some(passed_to) => pending.extend(passed_to.iter().cloned()),
                    None => return Some(true),
                }
            }
            met.insert(argument);
        }
        Some(false)
    }

    /// Returns the result for a unit.
    pub fn outcome(&self, unit: UnitId) -> Option<Arc<UnitRequirements>> {
        self.outcomes.borrow().get(&unit).cloned()
    }

    /// The units that were analysed.
    pub fn units(&self) -> Vec<UnitId> {
        self.outcomes.borrow().keys().copied().collect()
    }

    /// Returns the summary for other files.
    pub fn summary(&self) -> PreconditionSummary {
        let outcomes = self.outcomes.borrow();
        let known = |unit| outcomes.get(&unit).map(|outcome| outcome.procedure.clone());
        PreconditionSummary {
            procedures: PublicProcedures::new(&self.calls.procedures, known),
            outcomes: outcomes.clone(),
        }
    }

    /// Analyses a unit. `ring` is the set of mutually recursive units that contains it.
    fn analyse(&self, unit: UnitId, ring: &[UnitId]) -> Option<UnitRequirements> {
        let (tree, resolved) = (self.calls.procedures.tree, self.calls.procedures.resolved);
        let statements = self.calls.procedures.statements(unit).to_vec();
        let &last = statements.last()?;
        let flow = unit_flow(tree, resolved, unit, statements, self.calls.procedures.effects(unit));
        let subprogram = self.calls.procedures.subprogram(unit);
        let symbol = |dummy: &DummyArgument| match dummy {
            DummyArgument::Name(name) => resolved.symbol_at(last, name.name).map(|symbol| canonical(resolved, symbol)),
            DummyArgument::Star => None,
        };
        let dummies: Vec<Option<SymbolId>> =
            subprogram.map(|subprogram| subprogram.dummies.iter().map(symbol).collect()).unwrap_or_default();
        let context = PreconditionContext::new(
            &self.calls.procedures,
            &flow,
            &self.declared,
            &self.initial,
            dummies,
            &self.changed_by_internal,
            self,
        );
        let failures = failures(&context, &self.options.failures);
        let recursive: Vec<FlowPosition> = flow
            .statements
            .iter_enumerated()
            .filter(|(_, id)| {
                !ring.is_empty() && self.calls.callees_of_statement(**id).iter().any(|it| ring.contains(it))
            })
            .map(|(position, _)| position)
            .collect();
        Some(summarise(&context, &failures, &recursive, &Decider::new(self.options.solver, &self.options.answers)))
    }
}

impl CalleeLookup for FileConditions<'_> {
    fn callee(&self, statement: StatementId, reference: &Reference) -> Option<Callee<'_>> {
        let site = self.calls.site(statement, reference).filter(|site| site.resolution != CallResolution::Intrinsic)?;
        Some(self.with_contract(site))
    }

    fn operations(&self, statement: StatementId) -> Vec<Callee<'_>> {
        let sites = self.calls.sites(statement).iter().filter(|site| site.reference.is_none());
        sites.map(|site| self.with_contract(site)).collect()
    }

    fn has_namesakes(&self, name: &str) -> bool {
        self.calls.externals().has_namesakes(name)
    }
}

impl FileConditions<'_> {
    fn with_contract<'c>(&self, site: &'c CallSite<'c>) -> Callee<'c> {
        let key = std::ptr::from_ref(site).addr();
        let procedure = self.contracts.borrow_mut().entry(key).or_insert_with(|| self.contract(site)).clone();
        Callee { site, procedure }
    }

    /// Returns the contract of the procedure of a call, or one that covers all procedures that it may invoke.
    fn contract(&self, site: &CallSite<'_>) -> Option<Arc<ProcedureContract>> {
        let contracts = self.calls.summarised(site).into_iter().map(|location| self.procedure(location));
        let contracts: Vec<Arc<ProcedureContract>> = contracts.collect::<Option<_>>()?;
        if let [only] = contracts.as_slice() {
            return Some(Arc::clone(only));
        }
        // Contracts are merged by position, so each argument must have the same position in all of them.
        let positions =
            |contract: &ProcedureContract| site.associate(contract.dummies.iter().map(|it| it.name.as_str()));
        let is_aligned = contracts.windows(2).all(|pair| positions(&pair[0]) == positions(&pair[1]));
        ProcedureContract::one_of(&contracts).filter(|_| is_aligned).map(Arc::new)
    }
}
