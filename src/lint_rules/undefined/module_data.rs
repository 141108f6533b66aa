//! U001 for private module variables that a procedure reads and that nothing in the module defines.

use camfort_diagnostics::Finding;
use camfort_math::symbolic::Condition;
use camfort_semantics::names::SymbolId;
use camfort_semantics::values::accesses::{AccessKind, DataAccess, FileAccesses};
use camfort_syntax::{Attribute, StatementKind, UnitId, UnitKind};
use rustc_hash::FxHashSet;

use super::reasons::UndefinedReason;
use super::rules::NEVER_DEFINED;
use super::variable::{TrackedVariable, is_plain_data};
use crate::context::FileContext;

/// Returns a finding on the first read of each private variable that its module never defines.
pub(super) fn findings(context: &FileContext<'_>) -> Vec<Finding> {
    let modules = context.tree().units.iter_enumerated().filter(|(_, unit)| unit.kind == UnitKind::Module);
    modules.flat_map(|(module, _)| module_findings(context, module)).collect()
}

fn module_findings(context: &FileContext<'_>, module: UnitId) -> Vec<Finding> {
    let (file, tree, resolved) = (context.accesses(), context.tree(), context.names());
    let (first, last) = (tree.units[module].first, tree.units[module].last);
    let mut unset_symbols = private_without_value(file, module);
    if !unset_symbols.is_empty() && !context.view.configuration().is_primary() {
        let new = context.procedures().filter(|procedure| !procedure.is_repeated());
        let accessed_symbols =
            new.flat_map(|procedure| &procedure.accesses().accesses).map(|access| access.variable.symbol);
        unset_symbols = accessed_symbols.filter(|symbol| unset_symbols.contains(symbol)).collect();
    }
    let is_inside = |unit: &UnitId| (first..=last).contains(&tree.units[*unit].first);
    let units: Vec<UnitId> = tree.units.indices().filter(is_inside).collect();
    // A submodule can define the private variables of its ancestor.
    if unset_symbols.is_empty() || units.iter().any(|&unit| tree.is_separate_procedure(unit)) {
        return Vec::new();
    }
    for unit in units.iter().map(|&unit| file.unit(unit)) {
        let written_symbols =
            unit.accesses.iter().filter(|access| access.kind.may_write()).map(|access| &access.variable.symbol);
        for symbol in written_symbols.chain(&unit.escaped) {
            unset_symbols.remove(symbol);
        }
        if unset_symbols.is_empty() {
            return Vec::new();
        }
    }
    let mut findings = Vec::new();
    for unit in units {
        let is_read = |access: &&DataAccess| access.kind == AccessKind::Read && access.guard != Condition::False;
        for read in file.unit(unit).accesses.iter().filter(is_read) {
            let (id, symbol) = (read.variable.symbol, resolved.symbol(read.variable.symbol));
            // A read under a test such as ALLOCATED is never executed.
            if !unset_symbols.remove(&id)
                || file.unit(unit).depends_on(&read.guard, id)
                || file.hidden.may_define(symbol.name, first, last)
            {
                continue;
            }
            let variable = TrackedVariable::new(file, unit, &read.variable);
            let message = format!("'{}' is read, but nothing in its module defines it", variable.name(read));
            let mut finding = variable.finding(&NEVER_DEFINED, read, message, "has no value here");
            finding.lower_severity(UndefinedReason::ModuleVariable);
            variable.cite_declaration(&mut finding, "private, so only this module can define it");
            findings.push(finding);
        }
    }
    findings
}

/// Returns the variables that a module declares as private and without an initial value.
fn private_without_value(file: &FileAccesses<'_>, module: UnitId) -> FxHashSet<SymbolId> {
    let (tree, resolved) = (file.procedures.tree, file.procedures.resolved);
    let is_private = |name| resolved.accessibility(tree, module).is_some_and(|access| !access.is_public(&name));
    let mut symbols = FxHashSet::default();
    for &id in file.procedures.statements(module).iter().filter(|&&id| tree.construct_of[id].is_none()) {
        // An undefined macro may stand for PUBLIC.
        if let StatementKind::TypeDeclaration(declaration) = &tree.statements[id].kind
            && !declaration.attributes.iter().any(|attribute| matches!(attribute, Attribute::Macro(..)))
        {
            let names =
                declaration.entities.iter().filter(|entity| entity.initial.is_none()).map(|entity| entity.name.name);
            symbols.extend(names.filter(|&name| is_private(name)).filter_map(|name| resolved.symbol_at(id, name)));
        }
    }
    symbols.retain(|&id| is_plain_data(resolved.symbol(id)));
    symbols
}
