//! The *collect* phase: lists the variables that each procedure of a file changes directly or passes as arguments.

use std::ops::RangeInclusive;

use camfort_semantics::flow::ImplicitEffect;
use camfort_semantics::identity::EntityId;
use camfort_semantics::names::{BaseType, ScopeKind, Storage, Symbol, SymbolId, SymbolKind};
use camfort_semantics::procedures::{
    FileProcedures, dummy_symbols, namelist_symbols, transferred_namelist, unit_may_lack_code,
};
use camfort_syntax::{Attribute, Intent, StatementId, StatementKind, UnitId, UnitKind, dummy_index};
use rustc_hash::FxHashSet;
use serde::{Deserialize, Serialize};

use crate::program::scan::{
    FileScan, PassedArgument, UnresolvedChange, UnresolvedWrite, VariableWrite, WriteKind, is_program_variable,
    module_or_program_variable,
};

/// The contribution of one file to the side effects of the program.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct FileEffects {
    pub(super) variables: Vec<ModuleVariable>,
    /// The procedures and main programs, followed by the untimed procedure (a placeholder for code that may run at any
    /// time).
    pub(super) procedures: Vec<DirectEffects>,
}

/// The declaration of a variable of intrinsic type in a module, or in a main program with internal procedures.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct ModuleVariable {
    pub(super) id: EntityId,
    pub(super) storage: Storage,
    pub(super) exposure: VariableExposure,
    pub(super) is_integer: bool,
}

/// Which code can change a module variable. The variants are ordered from least to most exposed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize, Hash)]
pub(super) enum VariableExposure {
    /// Only the variable's own module, because the variable is PRIVATE or PROTECTED, or its own main program.
    Module,
    /// Any code that uses the variable's module.
    Public,
    /// Even code that does not name the variable, for example through a pointer.
    Aliased,
}

/// The effects of a procedure without those of its callees.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct DirectEffects {
    /// The effects on the dummy arguments; `None` for a separate module procedure, which does not repeat its interface.
    pub(super) dummies: Option<Vec<DummyEffect>>,
    pub(super) changes: Vec<VariableChange>,
    /// Whether the procedure may change further variables: in an implicit call, an unparsed statement or a missing
    /// include file.
    pub(super) is_incomplete: bool,
}

/// A possible change of a variable or of one of its components.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct VariableChange {
    pub(super) variable: Storage,
    /// The call argument in which the variable is passed. If set, the variable changes only if the callee changes that
    /// argument.
    pub(super) passed_as: Option<PassedArgument>,
}

/// The effect of a procedure on a dummy argument.
#[derive(Clone, Default, Debug, Serialize, Deserialize)]
pub(crate) struct DummyEffect {
    pub name: String,
    pub(super) is_optional: bool,
    /// Whether the dummy argument's type rules out an integer actual argument.
    pub(super) has_other_type: bool,
    /// Whether the procedure may change the dummy argument's value.
    pub is_changed: bool,
    /// Whether the procedure may change the dummy argument's bounds.
    pub is_reshaped: bool,
    /// The call arguments in which this dummy argument is passed on. Unless `is_changed` is set, those callees
    /// determine whether it changes.
    pub passed_as: Vec<PassedArgument>,
}

/// Returns the dummy arguments that may receive an actual argument: the one with its keyword, or else those at some
/// positions.
pub(crate) fn receiving_dummies<'d>(
    dummies: &'d [DummyEffect],
    keyword: Option<&'d str>,
    positions: RangeInclusive<usize>,
) -> impl Iterator<Item = &'d DummyEffect> {
    let index = |position| dummy_index(keyword, position, dummies.iter().map(|dummy| dummy.name.as_str()));
    let ends = index(*positions.start()).zip(index(*positions.end()));
    ends.into_iter().flat_map(|(first, last)| first..=last).filter_map(|index| dummies.get(index))
}

impl FileEffects {
    /// Lists the module variables of a file, and the effects of its procedures on the variables of other units.
    pub(crate) fn collect(scan: &FileScan<'_>, procedures: &FileProcedures<'_>) -> Self {
        let implicit_effects =
            procedures.implicit_effects(StatementId::new(0)..=StatementId::new(scan.tree.statements.len()));
        let is_shared = |change: &DirectChange<'_>| {
            let variable = scan.resolved.symbol(change.symbol);
            let is_local = scan
                .procedure_index(change.statement)
                .is_some_and(|index| procedures.is_local(scan.units[index], variable));
            !is_local
                || variable.in_common
                || matches!(variable.kind, SymbolKind::Unknown)
                || is_program_variable(scan.tree, scan.resolved, change.symbol)
        };
        let mut effects = direct_effects(scan, scan.tree.statements.indices(), implicit_effects, is_shared);

        let is_undeclared = |write: &&VariableWrite<'_>| {
            scan.written_symbol(write).is_none_or(|symbol| scan.resolved.symbol(symbol).may_be_undeclared())
        };
        let undeclared_writes = Vec::from_iter(scan.text.writes.iter().filter(is_undeclared).filter_map(|write| {
            UnresolvedWrite::new(scan.tree, scan.selector(write.statement, &write.reference).1, &write.kind)
        }));
        let mut seen_writes = FxHashSet::default();
        let unresolved_writes =
            scan.text.hidden.writes.iter().chain(&undeclared_writes).filter(|&write| seen_writes.insert(write));
        effects[scan.units.len()].changes.extend(unresolved_writes.filter_map(unresolved_change));
        FileEffects { variables: module_variables(scan), procedures: effects }
    }
}

/// A possible change of a variable by a statement.
#[derive(Clone, Copy)]
pub(super) struct DirectChange<'w> {
    statement: StatementId,
    symbol: SymbolId,
    pub(super) passed_as: Option<&'w PassedArgument>,
}

/// Returns the effects of the scanned `statements` for each of their procedures, and then for the untimed procedure.
/// Only the changes that `is_wanted` accepts are listed.
pub(super) fn direct_effects(
    scan: &FileScan<'_>,
    statements: impl Iterator<Item = StatementId>,
    implicit_effects: &[(StatementId, ImplicitEffect)],
    is_wanted: impl Fn(&DirectChange<'_>) -> bool,
) -> Vec<DirectEffects> {
    let (tree, resolved) = (scan.tree, scan.resolved);
    let untimed = scan.units.len();
    let procedure_of = |statement| scan.procedure_index(statement).unwrap_or(untimed);
    let declared_effects = |&unit: &UnitId| DirectEffects {
        dummies: dummy_effects(scan, unit),
        changes: Vec::new(),
        is_incomplete: unit_may_lack_code(tree, unit),
    };
    let mut effects = Vec::from_iter(scan.units.iter().map(declared_effects).chain([DirectEffects::default()]));

    let mut changes = Vec::new();
    for write in &scan.text.writes {
        let Some(symbol) = scan.written_symbol(write) else { continue };
        let change = DirectChange { statement: write.statement, symbol, passed_as: passed_argument(write) };
        // After `p => x` or `equivalence (p, x)`, an assignment to `p` changes `x`, in this procedure or at any time.
        let is_alias = matches!(write.kind, WriteKind::Aliased);
        changes.extend(is_alias.then_some((untimed, change)));
        let kind = &tree.statements[write.statement].kind;
        if !matches!(kind, StatementKind::Data(_) | StatementKind::Namelist(_)) {
            changes.push((procedure_of(write.statement), change));
        }
    }

    let mut other_changes = Vec::from_iter(scan.changed_objects());
    for &(statement, effect) in implicit_effects {
        other_changes.extend(effect.variable().map(|symbol| (statement, symbol)));
        effects[procedure_of(statement)].is_incomplete |= effect == ImplicitEffect::Call;
    }
    for statement in statements {
        match unnamed_changes(scan, statement) {
            Some(symbols) => other_changes.extend(symbols.into_iter().map(|symbol| (statement, symbol))),
            None => effects[procedure_of(statement)].is_incomplete = true,
        }
    }
    for (statement, symbol) in other_changes {
        changes.push((procedure_of(statement), DirectChange { statement, symbol, passed_as: None }));
    }

    let mut seen_changes = FxHashSet::default();
    for (procedure, change @ DirectChange { symbol, passed_as, .. }) in changes {
        let is_variable = matches!(resolved.symbol(symbol).kind, SymbolKind::Variable | SymbolKind::Unknown);
        if is_variable && is_wanted(&change) && seen_changes.insert((procedure, symbol, passed_as)) {
            let variable = resolved.storage(tree, symbol);
            effects[procedure].changes.push(VariableChange { variable, passed_as: passed_as.cloned() });
        }
    }
    effects
}

/// Returns the variables that a statement changes without naming them, or `None` if they are not known.
#[expect(clippy::wildcard_enum_match_arm, reason = "the scan has the changes of all other statements")]
fn unnamed_changes(scan: &FileScan<'_>, id: StatementId) -> Option<Vec<SymbolId>> {
    match scan.tree.statements[id].kind.executed_statement() {
        StatementKind::Unparsed(_) | StatementKind::MacroStatement(_) => None,
        StatementKind::InputOutput(transfer)
            if transfer.operation.is_input()
                && let Some(group) = transferred_namelist(scan.tree, scan.resolved, id, transfer) =>
        {
            // The members of an imported group are not known here.
            Some(namelist_symbols(scan.tree, scan.resolved, id, group)).filter(|members| !members.is_empty())
        }
        _ => Some(Vec::new()),
    }
}

/// Converts a write to an unresolved name into a change of every module variable with that name. Returns `None` for a
/// write to a component.
fn unresolved_change(write: &UnresolvedWrite) -> Option<VariableChange> {
    let passed_as = if let UnresolvedChange::Passed(argument) = &write.change { Some(argument.clone()) } else { None };
    if write.variable.is_component() {
        return None;
    }
    Some(VariableChange { variable: Storage::Undeclared(write.variable.clone()), passed_as })
}

/// Returns the argument, if a write passes a variable to a procedure. The callee then decides whether it changes.
fn passed_argument<'w>(write: &'w VariableWrite<'_>) -> Option<&'w PassedArgument> {
    if let WriteKind::Passed(argument, _) = &write.kind { Some(argument) } else { None }
}

/// Returns the effects of a procedure on its dummy arguments, unless it does not repeat its interface.
pub(crate) fn dummy_effects(scan: &FileScan<'_>, unit: UnitId) -> Option<Vec<DummyEffect>> {
    scan.tree.subprogram(unit)?;
    let may_lack_code = unit_may_lack_code(scan.tree, unit);
    let effect = |symbol: Option<SymbolId>| Some(dummy_effect(scan, symbol?, may_lack_code));
    Some(
        dummy_symbols(scan.tree, scan.resolved, unit)
            .into_iter()
            .map(|symbol| effect(symbol).unwrap_or_default())
            .collect(),
    )
}

fn dummy_effect(scan: &FileScan<'_>, symbol: SymbolId, may_lack_code: bool) -> DummyEffect {
    let variable = scan.resolved.symbol(symbol);
    let mut dummy = DummyEffect {
        name: scan.tree.names.text(variable.name).to_owned(),
        is_optional: variable.is_optional,
        has_other_type: variable
            .type_
            .is_some_and(|type_| !type_.is_integer() && !matches!(type_.base, BaseType::Unlimited | BaseType::Unknown)),
        is_reshaped: (variable.is_allocatable || variable.is_pointer) && variable.intent != Some(Intent::In),
        ..DummyEffect::default()
    };
    if variable.is_input() {
        return dummy;
    }
    // After `y = x`, the statement `y%p = 0` changes the target of the pointer `x%p` without naming `x`.
    let is_structure = variable.type_.is_some_and(|type_| type_.derived().is_some());
    let is_tracked = variable.intent != Some(Intent::Out) && !is_structure && !may_lack_code;
    let writes = match scan.writes_of(symbol) {
        Some(writes) if is_tracked => writes,
        _ => return DummyEffect { is_changed: true, ..dummy },
    };
    for write in writes {
        match passed_argument(write) {
            Some(argument) if dummy.passed_as.contains(argument) => {}
            Some(argument) => dummy.passed_as.push(argument.clone()),
            None => return DummyEffect { is_changed: true, passed_as: Vec::new(), ..dummy },
        }
    }
    dummy
}

fn module_variables(scan: &FileScan<'_>) -> Vec<ModuleVariable> {
    let (tree, resolved) = (scan.tree, scan.resolved);
    // A missing include file can change even the private variables of its own file.
    let is_incomplete = scan.is_incomplete();
    let mut variables = Vec::new();
    for (id, statement) in tree.statements.iter_enumerated() {
        let StatementKind::TypeDeclaration(declaration) = &statement.kind else { continue };
        let is_component = matches!(resolved.scope_kind(resolved.scope_of(id)), ScopeKind::Type(_));
        if is_component {
            continue;
        }
        let Some(unit) = tree.unit_of[id] else { continue };
        if tree.module_name(unit).is_none() && tree.units[unit].kind != UnitKind::MainProgram {
            continue;
        }
        let is_bound = declaration.attributes.iter().any(|attribute| matches!(attribute, Attribute::Bind(_)));
        for symbol in declaration.entities.iter().filter_map(|entity| resolved.symbol_at(id, entity.name.name)) {
            let variable = resolved.symbol(symbol);
            // Unknown code may reach a structure through its pointer components.
            let is_structure = variable.type_.is_some_and(|type_| type_.derived().is_some());
            let is_tracked = matches!(variable.kind, SymbolKind::Variable) && !is_structure;
            if !is_tracked {
                continue;
            }
            let Some(entity) = module_or_program_variable(tree, resolved, symbol) else { continue };
            let exposure = if is_incomplete || is_bound || has_aliases(variable) {
                VariableExposure::Aliased
            } else if scan.is_protected(symbol) {
                VariableExposure::Module
            } else {
                VariableExposure::Public
            };
            let is_integer = variable.type_.is_some_and(|type_| type_.is_integer());
            variables.push(ModuleVariable {
                id: entity,
                storage: resolved.storage(tree, symbol),
                exposure,
                is_integer,
            });
        }
    }
    variables
}

fn has_aliases(variable: &Symbol) -> bool {
    variable.may_have_aliases() || variable.is_volatile || variable.in_common
}
