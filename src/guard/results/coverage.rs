//! Tracks which changed statements the runs have tested, and finds the decisions that keep the others from counting.
//!
//! A statement counts once its value has reached an output that was compared, and its condition has gone both ways. A
//! statement that only ran does not count, because a slip in it could not have shown.

use std::collections::BTreeMap;

use camfort_interpreter::Execution;
use camfort_interpreter::execution::Decision;
use camfort_interpreter::inputs::{InputId, Inputs, Scenario};
use camfort_interpreter::program::{File, Program, ProgramUnit, Site};
use camfort_interpreter::trace::Trace;
use camfort_semantics::names::SymbolId;
use camfort_syntax::visit::{Access, walk_references};
use camfort_syntax::*;
use rustc_hash::{FxHashMap, FxHashSet};

use super::versions::with_internal_procedures;

/// The number of nodes before a condition that are searched for inputs that can change it.
const CONDITION_SEARCH: usize = 200;

/// The reasons why a changed statement does not count yet.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Gap {
    NeverRan,
    /// The condition never had this value.
    NeverWas(bool),
    NoInfluence,
}

/// A run that came close to a goal, and the inputs on which the decision in its way depends.
#[derive(Clone, Debug)]
pub(super) struct Lead {
    pub(super) obstacle: StatementId,
    pub(super) scenario: Scenario,
    pub(super) inputs: Vec<InputId>,
    pub(super) boundary: Option<(InputId, i64)>,
}

#[derive(Debug, Default)]
pub(super) struct Goal {
    has_run: bool,
    outcomes: [bool; 2],
    /// Whether the statement's condition ever depended on more than constants.
    pub(super) is_variable: bool,
    /// Whether constants kept every run so far from reaching the statement. `None` until a run came near it.
    is_unreachable: Option<bool>,

    /// Whether its value reached an output that was undefined or infinite, and so could not be compared.
    is_spoiled: bool,
    /// The statements that may read its values, and have not run in a run in which it ran.
    untested_readers: Vec<StatementId>,
    /// Whether the other version has the same statement elsewhere.
    pub(super) is_moved: bool,
    pub(super) lead: Option<Lead>,
    /// The first run in which the statement reached an output.
    pub(super) first_success: Option<Scenario>,
    /// The inputs that have decided the statement's condition, and the value of one at which the outcome changes.
    pub(super) switches: Vec<InputId>,
    pub(super) boundary: Option<(InputId, i64)>,
    /// The number of runs that were steered to the goal since it last came closer.
    pub(super) attempts: u32,
}

/// The state of the changed statements of one version.
#[derive(Default)]
pub(super) struct Coverage {
    pub(super) goals: BTreeMap<Site, Goal>,
}

impl Coverage {
    pub(super) fn add(&mut self, unit: ProgramUnit<'_>, id: StatementId, is_moved: bool) {
        let has_no_value = match &unit.file.tree.statements[id].kind {
            StatementKind::Case { ranges, .. } => ranges.is_empty(),
            kind => matches!(kind, StatementKind::Else(_) | StatementKind::ElseWhere(None, _) | StatementKind::Block),
        };
        let untested_readers = || if has_no_value { Vec::new() } else { readers(unit, id) };
        self.goals.entry(unit.file.site(id)).or_insert_with(|| Goal {
            untested_readers: untested_readers(),
            is_moved,
            ..Goal::default()
        });
    }

    /// Returns the statements that do not count yet.
    pub(super) fn gaps(&self, program: &Program<'_>) -> Vec<(Site, Gap)> {
        self.goals
            .iter()
            .filter_map(|(&site, goal)| Some((site, goal.gap(program.file(site.file)?, site.statement)?)))
            .collect()
    }

    /// Records a valid run. `roots` are the origins of the outputs that were compared, and of those that could not be.
    pub(super) fn count(
        &mut self,
        execution: &Execution,
        inputs: &Inputs,
        scenario: &Scenario,
        [compared, spoiled]: [Vec<Trace>; 2],
    ) {
        let sites = |roots: Vec<Trace>| {
            FxHashSet::from_iter(
                execution.traces.slice(roots).into_iter().filter_map(|trace| execution.traces.step(trace).site()),
            )
        };
        let (contributing, spoiled) = (sites(compared), sites(spoiled));
        for (site, goal) in self.goals.iter_mut().filter(|(site, _)| execution.executed.contains_key(site)) {
            let decision = execution.decisions.get(site).copied();
            goal.has_run = true;
            if let Some(decision) = decision.filter(|_| !goal.is_moved) {
                goal.boundary = goal.boundary.or(decision.boundary.filter(|&(input, _)| inputs.is_switch(input)));
                let mut switches = deciding_inputs(execution, inputs, decision.trace);
                switches.retain(|&input| inputs.is_switch(input) && !goal.switches.contains(&input));
                goal.switches.extend(switches.into_iter().take(2));
            }
            if contributing.contains(site) {
                goal.first_success.get_or_insert_with(|| scenario.clone());
            }
            goal.is_variable |= decision.is_some_and(|decision| decision.trace != Trace::NONE);
            goal.outcomes = [0, 1]
                .map(|outcome| goal.outcomes[outcome] || decision.is_some_and(|decision| decision.outcomes[outcome]));

            goal.is_spoiled |= spoiled.contains(site);
            goal.untested_readers.retain(|&statement| !has_acted(execution, Site { statement, ..*site }));
        }
    }

    /// Notes how close a run came to each open goal, even if the run was not valid.
    pub(super) fn follow(
        &mut self,
        program: &Program<'_>,
        execution: &Execution,
        inputs: &Inputs,
        scenario: &Scenario,
    ) {
        for (site, gap) in self.open_goals(program) {
            let (Some(file), Some(goal)) = (program.file(site.file), self.goals.get_mut(&site)) else { continue };
            let has_run = execution.executed.contains_key(&site);
            let obstacle = match gap {
                _ if !has_run => obstacle(file, site.statement, execution),
                // The run must have failed later.
                Gap::NeverRan => {
                    execution.last_decision.filter(|last| last.file == site.file).map(|last| last.statement)
                }
                Gap::NeverWas(_) => Some(site.statement),
                Gap::NoInfluence => goal
                    .untested_readers
                    .first()
                    .and_then(|&reader| obstacle(file, reader, execution))
                    .or(Some(site.statement)),
            };
            let Some(obstacle) = obstacle else { continue };
            let Decision { trace, boundary, .. } =
                execution.decisions.get(&file.site(obstacle)).copied().unwrap_or_default();
            goal.is_unreachable = Some(
                goal.is_unreachable != Some(false) && !has_run && trace == Trace::NONE && execution.halt.is_none(),
            );
            let obstacle = if has_run { obstacle.max(site.statement) } else { obstacle };
            if goal.lead.as_ref().is_none_or(|lead| lead.obstacle <= obstacle) {
                if goal.lead.as_ref().is_none_or(|lead| lead.obstacle < obstacle) {
                    goal.attempts = 0;
                }
                goal.lead = Some(Lead {
                    obstacle,
                    scenario: scenario.clone(),
                    inputs: deciding_inputs(execution, inputs, trace),
                    boundary,
                });
            }
        }
    }

    /// Like [`Coverage::gaps`], but includes the statements that have been unreachable so far.
    fn open_goals(&self, program: &Program<'_>) -> Vec<(Site, Gap)> {
        let unreached = self.goals.iter().filter(|(_, goal)| !goal.has_run && goal.is_unreachable == Some(true));
        unreached.map(|(&site, _)| (site, Gap::NeverRan)).chain(self.gaps(program)).collect()
    }
}

impl Goal {
    fn gap(&self, file: &File, id: StatementId) -> Option<Gap> {
        let kind = &file.tree.statements[id].kind;
        let is_loop =
            matches!(kind, StatementKind::Do { .. } | StatementKind::Forall { .. } | StatementKind::ForallConstruct(_));
        if !self.has_run {
            return (self.is_unreachable != Some(true)).then_some(Gap::NeverRan);
        }
        match self.outcomes {
            [true, false] if self.is_variable => Some(Gap::NeverWas(true)),
            [true, false] => None,
            [false, true] if self.is_variable && !is_loop && !self.is_moved => Some(Gap::NeverWas(false)),
            // A value that nothing used, although all its possible readers ran, is dead.
            _ if self.first_success.is_some() || self.untested_readers.is_empty() && !self.is_spoiled => None,
            _ => Some(Gap::NoInfluence),
        }
    }
}

/// Returns whether a statement ran, and its action too if it has a condition.
fn has_acted(execution: &Execution, site: Site) -> bool {
    execution.executed.contains_key(&site) && execution.decisions.get(&site).is_none_or(|decision| decision.outcomes[1])
}

/// Returns the inputs on which a condition depends, the nearest first. Sizes are included only if there is nothing
/// else.
pub(super) fn deciding_inputs(execution: &Execution, inputs: &Inputs, condition: Trace) -> Vec<InputId> {
    let nearest = execution.traces.nearest_inputs(condition, CONDITION_SEARCH).into_iter();
    let mut ids = Vec::from_iter(nearest.filter_map(|input| execution.inputs[input as usize].id));
    if ids.first().is_some_and(|&first| !inputs.is_size(first)) {
        ids.retain(|&id| !inputs.is_size(id));
    }
    ids.truncate(4);
    ids
}

/// Returns the decision that kept a run from reaching a statement.
fn obstacle(file: &File, id: StatementId, execution: &Execution) -> Option<StatementId> {
    let (tree, has_run) = (&file.tree, |id: StatementId| execution.executed.contains_key(&file.site(id)));
    let is_decided = |id: &StatementId| execution.decisions.contains_key(&file.site(*id));
    for construct in
        tree.constructs_around(id).filter(|construct| construct.headers[0] < id && has_run(construct.headers[0]))
    {
        let header = construct.branch_header(id)?;
        if has_run(header + 1) && header != id {
            break;
        }
        // Either its own condition was false, or an earlier branch was taken.
        if let Some(decided) = construct.headers.iter().copied().rfind(|own| *own <= header && is_decided(own)) {
            return Some(decided);
        }
    }
    let latest = file.statements[tree.unit_of[id]?]
        .iter()
        .copied()
        .rfind(|&earlier| earlier < id && has_run(earlier) && file.is_executable(earlier))?;
    let headers = tree
        .constructs_around(latest)
        .flat_map(|construct| construct.headers.iter().copied().rev().filter(|&header| header <= latest));
    let last_decision = execution.last_decision.filter(|last| last.file == file.id).map(|last| last.statement);
    [latest].into_iter().chain(headers).find(is_decided).or(last_decision)
}

/// Returns the statements that may use a value that a statement, or the construct that it heads, assigns.
fn readers(unit: ProgramUnit<'_>, id: StatementId) -> Vec<StatementId> {
    let (file, tree) = (unit.file, &unit.file.tree);
    let accesses = |id: StatementId| {
        let mut variables: [Vec<SymbolId>; 2] = Default::default();
        walk_references(&tree.names, &tree.statements[id].kind, &mut |reference, access| {
            let symbol = file.names.symbol_at(id, reference.parts[0].name.name);
            let is_written = matches!(
                access,
                Access::Assigned | Access::PointerAssigned | Access::Allocated | Access::Argument | Access::Input
            );
            variables[0].extend(
                symbol
                    .filter(|_| matches!(access, Access::Read | Access::Output | Access::Argument | Access::Selector)),
            );
            variables[1].extend(symbol.filter(|_| is_written));
        });
        variables
    };
    let family = with_internal_procedures(unit.host_procedure().unwrap_or(unit)).flat_map(ProgramUnit::statements);
    let table: FxHashMap<StatementId, _> =
        family.filter(|&&own| file.is_executable(own)).map(|&own| (own, accesses(own))).collect();
    let own_construct = tree.constructs_around(id).next().filter(|construct| construct.headers.contains(&id));
    let own_statements = id..=own_construct.map_or(id, |construct| construct.branch_end(id));
    let mut variables = FxHashSet::from_iter(
        table.iter().filter(|(own, _)| own_statements.contains(*own)).flat_map(|(_, [_, written])| written),
    );
    let mut readers = FxHashSet::default();
    loop {
        let is_reader = |(own, [read, _]): &(&StatementId, &[Vec<SymbolId>; 2])| {
            !readers.contains(*own) && read.iter().any(|symbol| variables.contains(symbol))
        };
        let further = Vec::from_iter(table.iter().filter(is_reader));
        if further.is_empty() {
            let mut readers = Vec::from_iter(readers);
            readers.sort_unstable();
            return readers;
        }
        for (&own, [_, written]) in further {
            readers.insert(own);
            // A value that is copied to another temporary is as dead as that.
            variables.extend(written.iter().filter(|&&symbol| {
                let symbol = file.names.symbol(symbol);
                !symbol.is_dummy
                    && !symbol.use_associated
                    && !symbol.in_common
                    && matches!(tree.statements[own].kind.executed_statement(), StatementKind::Assignment { .. })
            }));
        }
    }
}
