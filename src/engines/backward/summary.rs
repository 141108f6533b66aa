//! Builds the summary of a unit from its failure points.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use rustc_hash::FxHashSet;

use super::build;
use super::characters::with_characters;
use super::connect::{all, any, not};
use super::context::without_undecisive;
use super::decide::Decider;
use super::effects::base;
use super::failure::Failures;
use super::formula::{Formula, Kind, SourceLocation, Type, VariableRoot};
use super::given_back::{is_known_in_part, known_choices};
use super::inquiries::substitute_values;
use super::procedure::{CalleeDummy, Ends, GivenUp, ProcedureContract, Requirement, Undecided};
use super::propagate::{BackwardAnalysis, Goal, Precondition};
use super::reporting::{only_reports, takes_message};
use super::unit::PreconditionContext;
use crate::flow::FlowPosition;
use crate::limits;
use crate::names::{SymbolId, SymbolKind};
use crate::syntax::{DimensionSpec, DummyArgument, Intent, StatementId, StatementKind, Subprogram, UnitKind};

/// The result for one unit.
#[derive(Clone, Debug)]
pub struct UnitRequirements {
    /// The contract for its callers.
    pub procedure: Arc<ProcedureContract>,
    /// Calls that fail whenever they are reached.
    pub failing_calls: Vec<FailingCall>,
    /// Whether no input lets it return, although not every path through it fails.
    pub never_returns: bool,
}

/// A call whose requirements cannot all be satisfied.
#[derive(Clone, Debug)]
pub struct FailingCall {
    /// The statement of the call.
    pub statement: StatementId,
    /// Whether it is reached under a condition.
    pub is_conditional: bool,
    /// Whether the procedure only checks and reports.
    pub is_report: bool,
    /// Whether the procedure takes a message: a string that it does not check.
    pub has_message: bool,
    /// Whether the procedure fails for every input, so that the caller is not at fault.
    pub is_unavoidable: bool,
    /// The requirements of the call, over the values there.
    pub requirements: Vec<Requirement>,
}

/// The limits on the blocks of a unit whose results are computed, and on the number of results.
const MAX_BLOCKS: usize = 250;
const MAX_VALUES: usize = 24;

/// The maximum size of a returned value.
const MAX_VALUE: u32 = 120;

/// The maximum size of a condition that is passed on to callers. Larger ones would make theirs unreadable.
const MAX_END: u32 = 60;

/// The maximum number of failures for which impossible ones are filtered out.
const MAX_FAILURES: usize = 400;

/// Computes the result for a unit with these failures.
///
/// `recursive` lists the statements that may lead to a call of the unit itself, whose requirements are not modelled.
/// They do not affect failures that occur before them.
pub fn summarise(
    unit: &PreconditionContext<'_>,
    failures: &Failures,
    recursive: &[FlowPosition],
    decider: &Decider,
) -> UnitRequirements {
    let mut procedure = described(unit);
    let backward = BackwardAnalysis::new(unit, failures);
    let recursed = backward.at_or_behind(recursive);
    procedure.always_fails = backward.always_fails();
    procedure.only_reports = only_reports(unit, &procedure, failures);
    let mut met: BTreeSet<(String, SourceLocation)> = BTreeSet::new();
    let mut on_entry: Vec<Option<Formula>> = Vec::with_capacity(failures.all.len());
    for (failure, need) in failures.all.iter().zip(needs(&backward, failures)) {
        let (need, lost) = need.unwrap_or_else(|reason| {
            procedure.undecided.push(failure.undecided(reason));
            (None, None)
        });
        let condition = need.map(|condition| {
            let condition = with_characters(&unit.on_entry(&condition));
            if condition.has_unknown() { without_undecisive(&condition) } else { condition }
        });
        on_entry.push(condition.clone());
        let Some(mut condition) = condition else { continue };
        // A failure that earlier checks make impossible is not reported.
        let is_exact = condition.unknown().is_none() && !limits::exceeds!(failures.all.len(), MAX_FAILURES);
        let is_dead = || {
            let goal = Goal { is_all_or_nothing: true, ..Goal::avoiding(failure).counting_all_ways() };
            let strict = backward.on_entry(&goal).flatten();
            strict.is_some_and(|strict| decider.is_impossible(&not(&unit.on_entry(&strict))))
        };
        if condition.is_logical(true) || is_exact && is_dead() {
            continue;
        }
        if recursed.contains(failure.position.index()) {
            condition = any([unit.unknown_truth(unit.flow.statements[failure.position]), condition]);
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
        let call = |&position: &FlowPosition| unit.place_of(unit.flow.statements[position]);
        let calls = recursive.iter().map(call);
        let undecided = |at| Undecided { at, message: None, via: Vec::new(), reason: GivenUp::CallsItself };
        procedure.undecided.extend(calls.map(undecided));
    }
    let too_deep = |at| Undecided { at, message: None, via: Vec::new(), reason: GivenUp::TooDeep };
    procedure.undecided.extend(failures.too_deep.iter().cloned().map(too_deep));
    give_back(unit, &backward, &mut procedure);
    procedure.ends = ends_of(unit, &backward, failures);
    let failing_calls = failing_calls(unit, &backward, failures, &on_entry, decider);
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
    backward: &BackwardAnalysis<'_, '_>,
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

/// Removes the unknown path conditions, which are not shown. Returns `None` if nothing remains.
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
    /// The condition as it is shown.
    pub fn shown(&self) -> Formula {
        shown(&self.condition).unwrap_or_else(|| self.condition.clone())
    }
}

/// Splits a condition into its exact and its approximate parts, if it has both.
fn by_knowledge(condition: Formula) -> Vec<Formula> {
    let Kind::All(parts) = condition.kind() else { return vec![condition] };
    let (in_part, whole): (Vec<Formula>, Vec<Formula>) = parts.iter().cloned().partition(Formula::has_unknown);
    if in_part.is_empty() || whole.is_empty() { vec![condition] } else { vec![all(whole), all(in_part)] }
}

/// Returns the calls whose requirements are certainly violated whenever they are reached. `on_entry` has the
/// precondition of each failure on entry to the unit.
fn failing_calls(
    unit: &PreconditionContext<'_>,
    backward: &BackwardAnalysis<'_, '_>,
    failures: &Failures,
    on_entry: &[Option<Formula>],
    decider: &Decider,
) -> Vec<FailingCall> {
    let mut found = Vec::new();
    let mut start = 0;
    for group in failures.all.chunk_by(|one, other| {
        one.position == other.position && one.is_in_action == other.is_in_action && one.via.first() == other.via.first()
    }) {
        let needed = &on_entry[start..start + group.len()];
        start += group.len();
        let first = &group[0];
        let is_certain = |need: &&Formula| need.unknown().is_none() && !need.is_logical(true);
        let certain = needed.iter().zip(group).filter(|(_, failure)| !failure.is_one_of_several);
        let needed = all(certain.filter_map(|(need, _)| need.as_ref()).filter(is_certain).cloned());
        if first.via.is_empty() || needed.is_logical(true) {
            continue;
        }
        let never = Goal::condition(first.position, first.is_in_action, build::logical(false));
        let Some(Some(unreached)) = backward.on_entry(&never.counting_all_ways()) else { continue };
        let unreached = unit.on_entry(&unreached);
        let reached = not(&unreached);
        if unreached.unknown().is_none()
            && decider.is_possible(&reached)
            && decider.is_impossible(&all([needed, reached.clone()]))
        {
            let requirements = group.iter().map(|failure| failure.requirement(failure.condition.clone())).collect();
            let statement = unit.flow.statements[first.position];
            let callee = called_subroutine(unit, statement);
            found.push(FailingCall {
                statement,
                is_conditional: !reached.is_logical(true),
                is_report: callee.as_ref().is_some_and(|callee| callee.only_reports),
                has_message: callee.as_deref().is_some_and(takes_message),
                is_unavoidable: callee
                    .is_some_and(|it| it.requirements.iter().any(|it| it.condition.is_logical(false))),
                requirements,
            });
        }
    }
    found
}

/// Returns the condition under which a unit ends the program normally.
pub fn ends_of(unit: &PreconditionContext<'_>, backward: &BackwardAnalysis<'_, '_>, failures: &Failures) -> Ends {
    let mut conditions = Vec::new();
    for end in &failures.ends {
        let question = Goal::condition(end.position, end.is_in_action, end.passes.clone()).counting_all_ways();
        match backward.on_entry(&question) {
            None => return Ends::Perhaps,
            Some(None) => {}
            Some(Some(condition)) => conditions.push(with_characters(&unit.on_entry(&condition))),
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

/// Returns the contract of the subroutine of a CALL statement.
fn called_subroutine(unit: &PreconditionContext<'_>, statement: StatementId) -> Option<Arc<ProcedureContract>> {
    let StatementKind::Call { procedure } = unit.tree.statements[statement].kind.executed() else { return None };
    unit.callees.callee(statement, procedure)?.procedure
}

/// Returns the contract that follows from a procedure's declarations and side effects.
fn described(unit: &PreconditionContext<'_>) -> ProcedureContract {
    let Some(subprogram) = subprogram(unit) else { return ProcedureContract::default() };
    let names = &unit.tree.names;
    let mut changed: BTreeSet<SymbolId> = BTreeSet::new();
    for position in unit.flow.statements.indices() {
        changed.extend(unit.changed_at(position));
    }
    let mut procedure =
        ProcedureContract { name: names.text(subprogram.name.name).to_owned(), ..ProcedureContract::default() };
    for (at, dummy) in subprogram.dummies.iter().enumerate() {
        let DummyArgument::Name(name) = dummy else {
            procedure.dummies.push(CalleeDummy {
                name: "*".to_owned(),
                type_: Type::Other,
                rank: 0,
                intent: None,
                is_optional: false,
                is_changed: false,
                passed_to: None,
                begins_at_one: true,
                has_own_shape: false,
            });
            continue;
        };
        let symbol = unit.dummies.get(at).copied().flatten();
        let of = symbol.map(|symbol| unit.resolved.symbol(symbol));
        let value = symbol.map(|symbol| unit.variable(symbol));
        let intent = of.and_then(|of| of.intent);
        let is_exposed = symbol.is_some_and(|symbol| unit.changes.exposed.contains(&unit.root(symbol)));
        let first_dimension = symbol.and_then(|symbol| unit.declared.spec(symbol)?.1.dimensions.first());
        procedure.dummies.push(CalleeDummy {
            name: names.text(name.name).to_owned(),
            type_: value.as_ref().map_or(Type::Other, Formula::type_),
            rank: value.as_ref().map_or(0, Formula::rank),
            intent,
            is_optional: of.is_some_and(|of| of.is_optional),
            is_changed: (intent != Some(Intent::In) || of.is_some_and(|of| of.is_pointer))
                && of.is_none_or(|of| !of.is_value)
                && symbol.is_none_or(|symbol| intent == Some(Intent::Out) || is_exposed || changed.contains(&symbol)),
            passed_to: symbol
                .filter(|_| !is_exposed && intent.is_none_or(|intent| intent == Intent::InOut))
                .and_then(|symbol| unit.changes.passed_to.get(&symbol).cloned()),
            has_own_shape: matches!(first_dimension, Some(DimensionSpec::Explicit(..) | DimensionSpec::Star(_))),
            begins_at_one: of.is_some_and(|of| {
                of.shape.as_ref().is_none_or(|shape| {
                    !shape.bounds.is_empty() && shape.bounds.iter().all(|bounds| bounds.lower == Some(1))
                })
            }),
        });
    }
    for symbol in &changed {
        let root = unit.root(*symbol);
        if matches!(root, VariableRoot::Global(_) | VariableRoot::Host(..)) {
            procedure.changes.insert(root);
        } else {
            // Other units may know this storage under any name.
            procedure.changes_anything |= unit.resolved.symbol(*symbol).in_common;
        }
    }
    for position in unit.flow.statements.indices() {
        let (changes, anything) = changed_by_callees(unit, position);
        procedure.changes.extend(changes);
        procedure.changes_anything |= anything;
    }
    procedure
}

/// Returns the variables that a statement's callees may change, and whether they may change anything.
fn changed_by_callees(
    unit: &PreconditionContext<'_>,
    position: crate::flow::FlowPosition,
) -> (Vec<VariableRoot>, bool) {
    let id = unit.flow.statements[position];
    let kind = &unit.tree.statements[id].kind;
    let mut changes = Vec::new();
    let mut has_unknown = false;
    let mut has_any = false;
    let own = |root: &VariableRoot| match root {
        VariableRoot::Host(of, _) => unit.tree.unit_path(unit.unit()) != **of,
        _ => true,
    };
    let mut note = |reference: &crate::syntax::Reference| {
        has_any = true;
        match unit.callees.callee(id, reference).and_then(|callee| callee.procedure) {
            Some(procedure) => {
                changes.extend(procedure.changes.iter().filter(|root| own(root)).cloned());
                has_unknown |= procedure.changes_anything;
            }
            None => has_unknown = true,
        }
    };
    unit.each_function(id, &mut note);
    if let StatementKind::Call { procedure } = &kind.executed() {
        note(procedure);
    }
    let calls = unit.calls_at(position);
    (changes, calls && (has_unknown || !has_any))
}

/// The statement that opens the unit, if it is a subprogram.
pub fn subprogram<'t>(unit: &PreconditionContext<'t>) -> Option<&'t Subprogram> {
    unit.procedures.subprogram(unit.unit())
}

/// Computes the values that a procedure returns.
fn give_back(unit: &PreconditionContext<'_>, backward: &BackwardAnalysis<'_, '_>, procedure: &mut ProcedureContract) {
    let is_small = !limits::exceeds!(unit.flow.control.blocks.len(), MAX_BLOCKS);
    if !is_small || subprogram(unit).is_none() || procedure.always_fails {
        return;
    }
    let Some(place) = unit.flow.statements.first().map(|&id| unit.place_of(id)) else { return };
    let at_return = |value: &Formula| {
        let made = backward.on_entry(&Goal::value(value.clone())).flatten()?;
        let unknown = unit.unknown(super::text::text(value), place.clone(), value.type_(), value.rank());
        let made = known_choices(&unit.on_entry(&made), &|_| unknown.clone());
        (made.unknown().is_none() || is_known_in_part(&made))
            .then_some(made)
            .filter(|made| !limits::exceeds!(made.size(), MAX_VALUE))
    };
    if let Some(result) = result_of(unit) {
        procedure.result = at_return(&result);
    }
    let mut values: BTreeMap<Formula, Formula> = BTreeMap::new();
    for value in given_back(unit, procedure).into_iter().take(MAX_VALUES) {
        if let Some(made) = at_return(&value) {
            values.insert(value, made);
        }
    }
    procedure.values = values;
}

fn result_of(unit: &PreconditionContext<'_>) -> Option<Formula> {
    let of = subprogram(unit)?;
    if unit.tree.units[unit.unit()].kind != UnitKind::Function {
        return None;
    }
    let name = of.suffix.result.unwrap_or(of.name);
    let symbol = unit.resolved.symbol_at(*unit.flow.statements.last()?, name.name)?;
    let result = unit.variable(symbol);
    (result.rank() == 0 && result.type_() != Type::Other).then_some(result)
}

/// The scalars that a procedure may change and that outlive it, components of objects included.
fn given_back(unit: &PreconditionContext<'_>, procedure: &ProcedureContract) -> Vec<Formula> {
    let mut found: BTreeSet<Formula> = BTreeSet::new();
    let is_given = |root: &VariableRoot| match root {
        VariableRoot::Dummy(at) => procedure.dummies.get(*at as usize).is_some_and(|dummy| dummy.is_changed),
        VariableRoot::Global(_) | VariableRoot::Host(..) => procedure.changes.contains(root),
        VariableRoot::Local(_) => false,
    };
    let mut met: FxHashSet<SymbolId> = FxHashSet::default();
    for &id in &unit.flow.statements {
        crate::syntax::visit::walk_references(&unit.tree.names, &unit.tree.statements[id].kind, &mut |reference, _| {
            let has_lists = reference.parts.iter().any(|part| !part.lists.is_empty());
            let mut is_new = || match reference.as_name().and_then(|name| unit.resolved.symbol_at(id, name.name)) {
                Some(symbol) => met.insert(symbol),
                None => true,
            };
            if has_lists || !is_new() {
                return;
            }
            let Some(value) = unit.lower_reference(id, reference) else { return };
            let is_plain = value.rank() == 0 && value.type_() != Type::Other;
            let is_named_constant = matches!(value.kind(), Kind::Value(variable)
            if unit.symbol_of(&variable.root).is_some_and(|symbol| {
                matches!(unit.resolved.symbol(symbol).kind, SymbolKind::Parameter(_))
            }));
            if is_plain && !is_named_constant && base(&value).is_some_and(|root| is_given(&root)) {
                found.insert(value);
            }
        });
    }
    // Include the variables that a namelist assigns, even arrays.
    for &id in &unit.flow.statements {
        let StatementKind::InputOutput(transfer) = &unit.tree.statements[id].kind else { continue };
        if let Some(group) = crate::procedures::namelist_read(unit.tree, unit.resolved, id, transfer) {
            let variables = unit.namelist_variables(id, group).into_iter();
            found.extend(variables.filter(|value| base(value).is_some_and(|root| is_given(&root))));
        }
    }
    found.into_iter().collect()
}

impl PreconditionContext<'_> {
    /// Replaces the unit's local variables with their initial values, or with unknowns, in a formula on entry.
    pub fn on_entry(&self, formula: &Formula) -> Formula {
        let place = self.flow.statements.first().map(|&id| self.place_of(id));
        let Some(place) = place else { return formula.clone() };
        let mut made: rustc_hash::FxHashMap<Formula, Formula> = rustc_hash::FxHashMap::default();
        let is_own = |object: &Formula| {
            let symbol = base(object).and_then(|root| self.symbol_of(&root)).map(|symbol| self.resolved.symbol(symbol));
            symbol.is_some_and(|of| !of.is_dummy || of.intent == Some(Intent::Out))
        };
        substitute_values(&self.forget_allocations(formula, &place, &is_own), &mut |node| {
            let root = match node.kind() {
                Kind::Value(_) | Kind::Component(..) | Kind::Element(..) => base(node)?,
                _ => return None,
            };
            let symbol = self.symbol_of(&root)?;
            if let VariableRoot::Dummy(_) = root {
                let is_undefined = self.resolved.symbol(symbol).intent == Some(Intent::Out);
                let has_default = matches!(node.kind(), Kind::Component(..));
                return (is_undefined && !has_default).then(|| self.forgotten(&mut made, node, &place));
            }
            let of = self.resolved.symbol(symbol);
            if of.in_common || matches!(of.kind, SymbolKind::Parameter(_)) {
                return None;
            }
            if let Some(value) = self.initial_value(symbol, node) {
                return Some(value);
            }
            Some(self.forgotten(&mut made, node, &place))
        })
    }

    /// The value that a variable of the unit has when it is entered, if the declaration says so for each time.
    fn initial_value(&self, symbol: SymbolId, node: &Formula) -> Option<Formula> {
        let is_main = self.tree.units[self.unit()].kind == UnitKind::MainProgram;
        let (statement, value) = match node.kind() {
            Kind::Value(_) if is_main => self.initial.of_variable(symbol)?,
            Kind::Component(object, member) => {
                let of = self.resolved.symbol(symbol);
                if of.is_saved && !is_main || of.is_allocatable || of.is_pointer {
                    return None;
                }
                let type_ = self.derived_type_of(object)?;
                self.initial.of_component(self.resolved, type_, &member.name)?
            }
            _ => return None,
        };
        let value = super::lower::converted(self.lower(statement, value), node.type_());
        (build::is_constant(&value) || matches!(value.kind(), Kind::Array(_))).then_some(value)
    }

    fn derived_type_of(&self, object: &Formula) -> Option<crate::names::TypeId> {
        match object.kind() {
            Kind::Value(variable) => self.resolved.symbol(self.symbol_of(&variable.root)?).type_?.derived(),
            Kind::Component(inner, member) => {
                let type_ = self.derived_type_of(inner)?;
                self.resolved.component(type_, &member.name)?.type_?.derived()
            }
            _ => None,
        }
    }
}
