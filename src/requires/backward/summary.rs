//! Builds the summary of a unit from its failure points.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use camfort_semantics::flow::FlowPosition;
use camfort_semantics::names::{SymbolId, SymbolKind};
use camfort_source::limits;
use camfort_syntax::{StatementId, StatementKind, UnitKind};
use rustc_hash::FxHashSet;
use serde::{Deserialize, Serialize};

use super::build;
use super::characters::with_characters;
use super::connect::{all, any, not};
use super::context::without_undecisive;
use super::decide::Decider;
use super::declared::declared_contract;
use super::designator::base;
use super::failure::Failures;
use super::formula::{Formula, Kind, SourceLocation, Type, VariableRoot};
use super::procedure::{Ends, GivenUp, ProcedureContract, Requirement, Undecided};
use super::propagate::{BackwardAnalysis, Goal, Precondition};
use super::reporting::{only_reports, only_stops, takes_message};
use super::results::{is_known_in_part, known_choices};
use super::unit::{BackwardUnit, on_entry};

/// The result of analysing one unit.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct UnitRequirements {
    /// The contract that the unit's callers use.
    pub procedure: Arc<ProcedureContract>,
    /// Calls that fail whenever they are reached.
    pub failing_calls: Vec<FailingCall>,
    /// Whether the unit never returns, whatever its input, although some paths through it have no certain failure.
    pub never_returns: bool,
}

/// A call whose requirements cannot all be satisfied.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct FailingCall {
    /// The statement of the call.
    pub statement: StatementId,
    /// The name of the subroutine, if the statement is a CALL of a known one.
    pub callee: Option<String>,
    /// Whether the call is reached only under a condition.
    pub is_conditional: bool,
    /// Whether the callee only checks and reports, as an assertion routine does.
    pub is_report: bool,
    /// Whether the callee takes a message, that is, a character argument that it does not check.
    pub has_message: bool,
    /// Whether the callee fails for every input, so that the caller is not at fault.
    pub is_unavoidable: bool,
    /// The requirements of the call, in terms of the values at the call site.
    pub requirements: Vec<Requirement>,
}

/// The maximum number of blocks in a unit whose returned values are computed.
const MAX_BLOCKS: usize = 250;
/// The maximum number of returned values that are computed for a unit.
const MAX_VALUES: usize = 24;

/// The maximum size of the formula for a value that a procedure returns.
const MAX_VALUE: u32 = 120;

/// The maximum size of the condition under which a procedure ends the program normally. A larger condition would make
/// the callers' conditions unreadable.
const MAX_END: u32 = 60;

/// The solver filters out impossible failures only in units that have at most this many failures.
const MAX_FAILURES: usize = 400;

/// Computes the contract and the failing calls of a unit from its failure points.
///
/// `recursive` lists the statements that may lead to a call of the unit itself, whose requirements are not modelled.
/// Failures that occur before these statements are not affected.
pub(super) fn summarise(
    unit: &BackwardUnit<'_>,
    failures: &Failures,
    recursive: &[FlowPosition],
    decider: &Decider,
) -> UnitRequirements {
    let mut procedure = declared_contract(unit);
    let backward = BackwardAnalysis::new(unit, failures);
    let recursed = backward.at_or_after(recursive);
    procedure.always_fails = backward.always_fails();
    procedure.only_stops = only_stops(unit, failures);
    procedure.only_reports = only_reports(unit, &procedure);
    let mut met: BTreeSet<(String, SourceLocation)> = BTreeSet::new();
    let mut preconditions: Vec<Option<Formula>> = Vec::with_capacity(failures.all.len());
    for (failure, need) in failures.all.iter().zip(needs(&backward, failures)) {
        let (need, lost) = need.unwrap_or_else(|reason| {
            procedure.undecided.push(failure.undecided(reason));
            (None, None)
        });
        let condition = need.map(|condition| {
            let condition = with_characters(&on_entry(unit.lowering, &condition));
            if condition.has_unknown() { without_undecisive(&condition) } else { condition }
        });
        preconditions.push(condition.clone());
        let Some(mut condition) = condition else { continue };
        // A failure that earlier checks make impossible is not reported.
        let is_exact = condition.unknown().is_none() && !limits::exceeds!(failures.all.len(), MAX_FAILURES);
        let is_dead = || {
            let goal = Goal { is_all_or_nothing: true, ..Goal::avoiding(failure).on_all_paths() };
            let strict = backward.on_entry(&goal).flatten();
            strict.is_some_and(|strict| decider.is_impossible(&not(&on_entry(unit.lowering, &strict))))
        };
        if condition.is_logical(true) || is_exact && is_dead() {
            continue;
        }
        if recursed.contains(failure.position.index()) {
            condition = any([unit.unknowns.truth(unit.flow.statements[failure.position]), condition]);
        }
        for condition in by_knowledge(condition) {
            match shown(&condition) {
                None => procedure.undecided.push(failure.undecided(lost.unwrap_or(GivenUp::NothingKnown))),
                // This is the remainder of mutually exclusive paths.
                Some(shown)
                    if shown.is_logical(false)
                        && let Some(reason) = lost
                        && condition.has_unknown() =>
                {
                    procedure.undecided.push(failure.undecided(reason));
                }
                Some(shown) => {
                    if met.insert((super::text::text(&shown), failure.at.clone())) {
                        procedure.requirements.push(failure.requirement(condition));
                    }
                }
            }
        }
    }
    if !failures.all.is_empty() {
        let call = |&position: &FlowPosition| unit.unknowns.location_of(unit.flow.statements[position]);
        let calls = recursive.iter().map(call);
        let undecided = |at| Undecided { at, message: None, via: Vec::new(), reason: GivenUp::CallsItself };
        procedure.undecided.extend(calls.map(undecided));
    }
    let too_deep = |at| Undecided { at, message: None, via: Vec::new(), reason: GivenUp::TooDeep };
    procedure.undecided.extend(failures.too_deep.iter().cloned().map(too_deep));
    set_results(unit, &backward, &mut procedure);
    procedure.ends = ends_of(unit, &backward, failures);
    let failing_calls = failing_calls(unit, &backward, failures, &preconditions, decider);
    // Another procedure of the name may be called, which returns.
    let rests_on_one_of_several =
        failures.all.iter().any(|failure| failure.is_one_of_several && failure.condition.is_logical(false));
    let certain = procedure.requirements.iter().filter(|requirement| !requirement.is_one_of_several);
    let exact: Vec<Formula> = certain
        .map(|requirement| requirement.condition.clone())
        .filter(|condition| condition.unknown().is_none())
        .collect();
    let never_returns = (procedure.always_fails && !rests_on_one_of_several)
        || (!exact.is_empty() && decider.is_impossible(&all(exact)));
    UnitRequirements { procedure: Arc::new(procedure), failing_calls, never_returns }
}

/// Returns the precondition of each failure on entry to the unit. If the budget does not suffice, exact conditions and
/// nearby failures have priority.
fn needs(
    backward: &BackwardAnalysis<'_>,
    failures: &Failures,
) -> Vec<Result<(Precondition, Option<GivenUp>), GivenUp>> {
    let mut found = vec![Err(GivenUp::TooLarge); failures.all.len()];
    let mut order: Vec<usize> = (0..found.len()).collect();
    order.sort_by_key(|&at| (failures.all[at].condition.has_unknown(), failures.all[at].via.len()));
    for at in order {
        found[at] = backward.on_entry_in_part(&Goal::avoiding(&failures.all[at]));
    }
    found
}

/// Removes the unknown path conditions from a condition before it is shown to the user. Returns `None` if nothing
/// remains.
fn shown(condition: &Formula) -> Option<Formula> {
    if !condition.has_unknown() {
        return Some(condition.clone());
    }
    let parts = |parts: &[Formula]| parts.iter().filter_map(shown).collect::<Vec<_>>();
    let some = |parts: Vec<Formula>, connect: fn(Vec<Formula>) -> Formula| (!parts.is_empty()).then(|| connect(parts));
    match condition.kind() {
        Kind::Unknown(unknown) if unknown.shown.is_empty() => None,
        Kind::Not(inner) => shown(inner).map(|inner| not(&inner)),
        Kind::All(inner) => some(parts(inner), all),
        Kind::Any(inner) => some(parts(inner), any),
        _ => Some(condition.clone()),
    }
}

impl Requirement {
    /// Returns the condition as it is shown to the user.
    pub fn shown(&self) -> Formula {
        shown(&self.condition).unwrap_or_else(|| self.condition.clone())
    }
}

/// Splits a condition into a fully known part and a part that contains unknown values, if it has both.
fn by_knowledge(condition: Formula) -> Vec<Formula> {
    let Kind::All(parts) = condition.kind() else { return vec![condition] };
    let (in_part, whole): (Vec<Formula>, Vec<Formula>) = parts.iter().cloned().partition(Formula::has_unknown);
    if in_part.is_empty() || whole.is_empty() { vec![condition] } else { vec![all(whole), all(in_part)] }
}

/// Returns the calls whose requirements are certainly violated whenever they are reached. `preconditions` has the
/// precondition of each failure on entry to the unit.
fn failing_calls(
    unit: &BackwardUnit<'_>,
    backward: &BackwardAnalysis<'_>,
    failures: &Failures,
    preconditions: &[Option<Formula>],
    decider: &Decider,
) -> Vec<FailingCall> {
    let mut found = Vec::new();
    let mut start = 0;
    for group in failures.all.chunk_by(|one, other| {
        one.position == other.position && one.is_in_action == other.is_in_action && one.via.first() == other.via.first()
    }) {
        let needed = &preconditions[start..start + group.len()];
        start += group.len();
        let first = &group[0];
        let is_certain = |need: &&Formula| need.unknown().is_none() && !need.is_logical(true);
        let certain = needed.iter().zip(group).filter(|(_, failure)| !failure.is_one_of_several);
        let needed = all(certain.filter_map(|(need, _)| need.as_ref()).filter(is_certain).cloned());
        if first.via.is_empty() || needed.is_logical(true) {
            continue;
        }
        let never = Goal::condition(first.position, first.is_in_action, build::logical(false));
        let Some(Some(unreached)) = backward.on_entry(&never.on_all_paths()) else { continue };
        let unreached = on_entry(unit.lowering, &unreached);
        let reached = not(&unreached);
        if unreached.unknown().is_none()
            && decider.is_possible(&reached)
            && decider.is_impossible(&all([needed, reached.clone()]))
        {
            let requirements = group.iter().map(|failure| failure.requirement(failure.condition.clone())).collect();
            let statement = unit.flow.statements[first.position];
            let callee = unit.changes.subroutine(statement).and_then(|callee| callee.procedure.as_deref());
            found.push(FailingCall {
                statement,
                callee: callee.map(|callee| callee.name.to_string()),
                is_conditional: !reached.is_logical(true),
                is_report: callee.is_some_and(|callee| callee.only_reports),
                has_message: callee.is_some_and(takes_message),
                is_unavoidable: callee
                    .is_some_and(|it| it.only_stops || it.requirements.iter().any(|it| it.condition.is_logical(false))),
                requirements,
            });
        }
    }
    found
}

/// Returns the condition under which a unit ends the program normally.
pub(super) fn ends_of(unit: &BackwardUnit<'_>, backward: &BackwardAnalysis<'_>, failures: &Failures) -> Ends {
    let mut conditions = Vec::new();
    for end in &failures.ends {
        let question = Goal::condition(end.position, end.is_in_action, end.passes.clone()).on_all_paths();
        match backward.on_entry(&question) {
            None => return Ends::Perhaps,
            Some(None) => {}
            Some(Some(condition)) => conditions.push(with_characters(&on_entry(unit.lowering, &condition))),
        }
    }
    let condition = all(conditions);
    if condition.is_logical(true) {
        Ends::Never
    } else if condition.has_unknown() || limits::exceeds!(condition.size(), MAX_END) {
        Ends::Perhaps
    } else {
        Ends::Unless(condition)
    }
}

/// Computes the values that a procedure returns to its callers, and stores them in its contract.
fn set_results(unit: &BackwardUnit<'_>, backward: &BackwardAnalysis<'_>, procedure: &mut ProcedureContract) {
    let is_small = !limits::exceeds!(unit.flow.control.blocks.len(), MAX_BLOCKS);
    if !is_small || unit.tree.subprogram(unit.flow.unit).is_none() || procedure.always_fails {
        return;
    }
    let Some(&first) = unit.flow.statements.first() else { return };
    let at_return = |value: &Formula| {
        let made = backward.on_entry(&Goal::value(value.clone())).flatten()?;
        let unknown = unit.unknowns.instead_of(value, first);
        let made = known_choices(&on_entry(unit.lowering, &made), &|_| unknown.clone());
        (made.unknown().is_none() || is_known_in_part(&made))
            .then_some(made)
            .filter(|made| !limits::exceeds!(made.size(), MAX_VALUE))
    };
    if let Some(result) = result_of(unit) {
        procedure.result = at_return(&result);
    }
    let mut values: BTreeMap<Formula, Formula> = BTreeMap::new();
    for value in results(unit, procedure).into_iter().take(MAX_VALUES) {
        if let Some(made) = at_return(&value) {
            values.insert(value, made);
        }
    }
    procedure.values = values;
}

fn result_of(unit: &BackwardUnit<'_>) -> Option<Formula> {
    let of = unit.tree.subprogram(unit.flow.unit)?;
    if unit.tree.units[unit.flow.unit].kind != UnitKind::Function {
        return None;
    }
    let name = of.suffix.result.unwrap_or(of.name);
    let symbol = unit.resolved.symbol_at(*unit.flow.statements.last()?, name.name)?;
    let result = unit.variables.value(symbol);
    (result.rank() == 0 && result.type_() != Type::Other).then_some(result)
}

/// Returns the scalar variables and components that a procedure may change and whose values its callers can see.
fn results(unit: &BackwardUnit<'_>, procedure: &ProcedureContract) -> Vec<Formula> {
    let mut found: BTreeSet<Formula> = BTreeSet::new();
    let is_given = |root: &VariableRoot| match root {
        VariableRoot::Dummy(at) => procedure.dummies.get(*at as usize).is_some_and(|dummy| dummy.is_changed),
        VariableRoot::Global(_) | VariableRoot::Host(..) => procedure.changes.contains(root),
        VariableRoot::Local(_) => false,
    };
    let mut met: FxHashSet<SymbolId> = FxHashSet::default();
    for &id in &unit.flow.statements {
        camfort_syntax::visit::walk_references(
            &unit.tree.names,
            &unit.tree.statements[id].kind,
            &mut |reference, _| {
                let has_lists = reference.parts.iter().any(|part| !part.lists.is_empty());
                let mut is_new = || match reference.as_name().and_then(|name| unit.resolved.symbol_at(id, name.name)) {
                    Some(symbol) => met.insert(symbol),
                    None => true,
                };
                if has_lists || !is_new() {
                    return;
                }
                let Some(value) = unit.lowering.reference(id, reference) else { return };
                let is_plain = value.rank() == 0 && value.type_() != Type::Other;
                let is_named_constant = matches!(value.kind(), Kind::Value(variable)
                if unit.variables.symbol_of(&variable.root).is_some_and(|symbol| {
                    matches!(unit.resolved.symbol(symbol).kind, SymbolKind::Parameter(_))
                }));
                if is_plain && !is_named_constant && base(&value).is_some_and(|root| is_given(&root)) {
                    found.insert(value);
                }
            },
        );
    }
    // Include the variables that a namelist assigns, even arrays.
    for &id in &unit.flow.statements {
        let StatementKind::InputOutput(transfer) = &unit.tree.statements[id].kind else { continue };
        if let Some(group) = camfort_semantics::procedures::namelist_read(unit.tree, unit.resolved, id, transfer) {
            let variables = unit.variables.in_namelist(id, group).into_iter();
            found.extend(variables.filter(|value| base(value).is_some_and(|root| is_given(&root))));
        }
    }
    found.into_iter().collect()
}
