//! U001 for private module variables that a procedure reads and that nothing in the module defines.

use camfort_diagnostics::Finding;
use camfort_math::symbolic::Condition;
use camfort_semantics::names::SymbolId;
use camfort_semantics::values::accesses::{AccessKind, DataAccess, FileAccesses};
use camfort_syntax::{Attribute, ConstructKind, Name, Prefix, StatementKind, UnitId, UnitKind};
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
        let new = context.procedures().filter(|procedure| !procedure.repeats_primary());
        let accessed_symbols =
            new.flat_map(|procedure| &procedure.accesses().accesses).map(|access| access.variable.symbol);
        unset_symbols = accessed_symbols.filter(|symbol| unset_symbols.contains(symbol)).collect();
    }
    let is_inside = |unit: &UnitId| (first..=last).contains(&tree.units[*unit].first);
    let units: Vec<UnitId> = tree.units.indices().filter(is_inside).collect();
    // A submodule can define the private variables of its ancestor.
    let is_separate =
        |unit: &UnitId| tree.subprogram(*unit).is_some_and(|subprogram| subprogram.prefixes.contains(&Prefix::Module));
    if unset_symbols.is_empty() || units.iter().any(is_separate) {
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
                || file.hidden.may_hide(symbol.name, first, last)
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
    let (mut is_private_by_default, mut declared_symbols) = (false, Vec::new());
    let (mut private_names, mut public_names) = (FxHashSet::<Name>::default(), FxHashSet::<Name>::default());
    for &id in file.procedures.statements(module) {
        if tree.construct_of[id].is_some_and(|construct| tree.constructs[construct].kind != ConstructKind::Interface) {
            continue;
        }
        let kind = &tree.statements[id].kind;
        let (attributes, entities) = if let StatementKind::TypeDeclaration(declaration) = kind {
            let without_value = declaration.entities.iter().filter(|entity| entity.initial.is_none());
            declared_symbols.extend(without_value.filter_map(|entity| resolved.symbol_at(id, entity.name.name)));
            (declaration.attributes.as_slice(), &declaration.entities)
        } else if let StatementKind::AttributeStatement { attribute, entities, generics, .. } = kind {
            is_private_by_default |= *attribute == Attribute::Private && entities.is_empty() && generics.is_empty();
            (std::slice::from_ref(attribute), entities)
        } else {
            continue;
        };
        let names = entities.iter().map(|entity| entity.name.name);
        // An undefined macro may stand for PUBLIC.
        if attributes.iter().any(|attribute| matches!(attribute, Attribute::Public | Attribute::Macro(..))) {
            public_names.extend(names);
        } else if attributes.contains(&Attribute::Private) {
            private_names.extend(names);
        }
    }
    let is_private =
        |name: Name| !public_names.contains(&name) && (is_private_by_default || private_names.contains(&name));
    let symbols = declared_symbols.into_iter();
    symbols.filter(|&id| is_plain_data(resolved.symbol(id)) && is_private(resolved.symbol(id).name)).collect()
}
