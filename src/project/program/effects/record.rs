//! The *collect* phase: lists the variables that each procedure of a file changes directly or passes as arguments.

use std::ops::RangeInclusive;

use camfort_semantics::names::{BaseType, ScopeKind, Symbol, SymbolId, SymbolKind};
use camfort_syntax::{Attribute, DummyArgument, Intent, StatementKind, UnitId, dummy_index};
use rustc_hash::FxHashSet;
use serde::{Deserialize, Serialize};

use crate::program::scan::{
    FileScan, PassedArgument, UnresolvedChange, UnresolvedWrite, VariableWrite, WriteKind, variable_name,
};

/// The contribution of one file to the side effects of the program.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct FileEffects {
    pub(super) variables: Vec<ModuleVariable>,
    /// The procedures and main programs, followed by the untimed procedure (a placeholder for code that may run at any
    /// time).
    pub(super) procedures: Vec<DirectEffects>,
}

/// The declaration of a module variable of intrinsic type.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct ModuleVariable {
    /// The variable's name in the form `module::name`.
    pub(super) name: String,
    pub(super) exposure: VariableExposure,
    pub(super) is_integer: bool,
}

/// Which code can change a module variable. The variants are ordered from least to most exposed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize, Hash)]
pub(super) enum VariableExposure {
    /// Only the variable's own module, because the variable is PRIVATE or PROTECTED.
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
}

/// A possible change of a module variable.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct VariableChange {
    /// `module::name`, or only the name if its declaration is not known.
    pub(super) variable: String,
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
    /// Lists the module variables of a file, and the effects of its procedures.
    pub(crate) fn collect(scan: &FileScan<'_>) -> Self {
        let initial_effects =
            |&unit: &UnitId| DirectEffects { dummies: dummy_effects(scan, unit), changes: Vec::new() };
        let mut procedures: Vec<DirectEffects> =
            scan.units.iter().map(initial_effects).chain([DirectEffects::default()]).collect();
        let untimed_index = scan.units.len();
        let mut unresolved_writes: Vec<UnresolvedWrite> = Vec::new();
        let mut seen_changes = FxHashSet::default();
        for write in &scan.text.writes {
            let (statement, reference) = scan.selector(write.statement, &write.reference);
            let Some(symbol) =
                scan.symbol(statement, reference).filter(|&symbol| is_declared(scan.resolved.symbol(symbol)))
            else {
                unresolved_writes.extend(UnresolvedWrite::new(scan.tree, reference, &write.kind));
                continue;
            };
            let variable = scan.resolved.symbol(symbol);
            let is_timed = !matches!(write.kind, WriteKind::Aliased);
            let procedure = scan.procedure_index(write.statement).filter(|_| is_timed).unwrap_or(untimed_index);
            let argument = tracked_argument(variable, write);
            if variable.use_associated
                && !is_structure(variable)
                && seen_changes.insert((procedure, symbol, argument))
                && let Some(variable) = variable_name(scan.tree, scan.resolved, symbol)
            {
                procedures[procedure].changes.push(VariableChange { variable, passed_as: argument.cloned() });
            }
        }
        let mut seen_writes = FxHashSet::default();
        let unresolved_writes =
            scan.text.hidden.writes.iter().chain(&unresolved_writes).filter(|&write| seen_writes.insert(write));
        procedures[untimed_index].changes.extend(unresolved_writes.filter_map(unresolved_change));
        FileEffects { variables: module_variables(scan), procedures }
    }
}

fn is_declared(variable: &Symbol) -> bool {
    !variable.is_doubtful && !matches!(variable.kind, SymbolKind::Unknown)
}

/// Converts a write to an unresolved name into a change of every module variable with that name. Returns `None` for a
/// write to a component.
fn unresolved_change(write: &UnresolvedWrite) -> Option<VariableChange> {
    let passed_as = if let UnresolvedChange::Passed(argument) = &write.change { Some(argument.clone()) } else { None };
    (!write.name.starts_with('%')).then(|| VariableChange { variable: write.name.clone(), passed_as })
}

/// If a write passes a variable to a procedure, returns that argument, so that the callee's effects can decide whether
/// the variable changes. Returns `None` for CHARACTER, REAL and COMPLEX arrays, which always count as changed: they
/// make up most of a program's arguments, and few conditions depend on them.
fn tracked_argument<'w>(variable: &Symbol, write: &'w VariableWrite<'_>) -> Option<&'w PassedArgument> {
    let WriteKind::Passed(argument, _) = &write.kind else { return None };
    (variable.shape.is_none() || variable.type_.is_none_or(|type_| !type_.base.is_character_or_floating()))
        .then_some(argument)
}

/// Returns whether a variable has a derived type. Such a variable may also change through its type-bound procedures and
/// its pointer components, which are not tracked.
fn is_structure(variable: &Symbol) -> bool {
    variable.type_.is_some_and(|type_| type_.derived().is_some())
}

/// Returns the effects of a procedure on its dummy arguments, unless it does not repeat its interface.
pub(crate) fn dummy_effects(scan: &FileScan<'_>, unit: UnitId) -> Option<Vec<DummyEffect>> {
    let effect = |dummy: &DummyArgument| match dummy {
        DummyArgument::Name(name) => {
            scan.resolved.symbol_at(scan.tree.units[unit].last, name.name).map(|symbol| dummy_effect(scan, symbol))
        }
        DummyArgument::Star => None,
    };
    Some(scan.tree.subprogram(unit)?.dummies.iter().map(|dummy| effect(dummy).unwrap_or_default()).collect())
}

fn dummy_effect(scan: &FileScan<'_>, symbol: SymbolId) -> DummyEffect {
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
    if variable.is_value || variable.intent == Some(Intent::In) && !variable.is_pointer {
        return dummy;
    }
    let is_tracked = variable.intent != Some(Intent::Out) && !is_structure(variable);
    let Some(writes) = scan.writes_of(symbol).filter(|_| is_tracked) else {
        return DummyEffect { is_changed: true, ..dummy };
    };
    for write in writes {
        match tracked_argument(variable, write) {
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
        let Some(module) = tree.unit_of[id].and_then(|unit| tree.module_name(unit)).filter(|_| !is_component) else {
            continue;
        };
        let is_bound = declaration.attributes.iter().any(|attribute| matches!(attribute, Attribute::Bind(_)));
        for symbol in declaration.entities.iter().filter_map(|entity| resolved.symbol_at(id, entity.name.name)) {
            let variable = resolved.symbol(symbol);
            let is_tracked = matches!(variable.kind, SymbolKind::Variable) && !is_structure(variable);
            let Some(name) = variable_name(tree, resolved, symbol).filter(|_| is_tracked) else { continue };
            let exposure = if is_incomplete || is_bound || has_aliases(variable) {
                VariableExposure::Aliased
            } else if scan.is_protected(module, id, variable.name) {
                VariableExposure::Module
            } else {
                VariableExposure::Public
            };
            let is_integer = variable.type_.is_some_and(|type_| type_.is_integer());
            variables.push(ModuleVariable { name, exposure, is_integer });
        }
    }
    variables
}

fn has_aliases(variable: &Symbol) -> bool {
    variable.may_have_aliases() || variable.is_volatile || variable.in_common
}
