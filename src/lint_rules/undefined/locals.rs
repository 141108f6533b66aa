//! U001 for local scalars in two cases that the order of the accesses does not show.

use camfort_diagnostics::{Finding, Location};
use camfort_math::symbolic::Condition;
use camfort_semantics::names::{Symbol, SymbolId};
use camfort_semantics::values::accesses::{AccessKind, DataAccess};
use camfort_source::Span;
use camfort_syntax::forms::{as_name, as_reference};
use camfort_syntax::visit::walk_subexpressions;
use camfort_syntax::{DimensionSpec, Expression, UnitId, UnitKind};
use rustc_hash::{FxHashMap, FxHashSet};

use super::reasons::UndefinedReason;
use super::rules::NEVER_DEFINED;
use super::tracker::Tracker;
use super::variable::{TrackedVariable, is_plain_data};

pub(super) fn findings(tracker: &Tracker<'_, '_>, unit: UnitId) -> Vec<Finding> {
    let tree = tracker.file.procedures.tree;
    if tree.units[unit].kind == UnitKind::MainProgram || tracker.file.unit(unit).has_entry {
        return Vec::new();
    }
    let mut findings = reads_in_bounds(tracker, unit);
    if tracker.is_primary() && !tree.source.inactive_spans.is_empty() {
        findings.extend(reads_without_macro(tracker, unit));
    }
    findings
}

/// Returns the declaration of a scalar that starts without a value in each call of a unit.
fn fresh_scalar<'t>(tracker: &Tracker<'_, 't>, unit: UnitId, id: SymbolId) -> Option<&'t Symbol> {
    let procedures = &tracker.file.procedures;
    let symbol = procedures.resolved.symbol(id);
    let is_fresh = procedures.is_local(unit, symbol) && !(symbol.is_dummy || symbol.is_saved || symbol.is_result);
    (is_fresh && symbol.is_scalar_variable() && is_plain_data(symbol) && symbol.declaration_span.is_some())
        .then_some(symbol)
}

/// Finds the local variables in the bounds of arrays, which are evaluated on entry.
fn reads_in_bounds(tracker: &Tracker<'_, '_>, unit: UnitId) -> Vec<Finding> {
    let (tree, resolved) = (tracker.file.procedures.tree, tracker.file.procedures.resolved);
    let (range, location) = (&tree.units[unit], |span| Location::from_span(&tree.source.texts, span));
    let (mut findings, mut seen) = (Vec::new(), FxHashSet::default());
    for &id in tracker.file.procedures.statements(unit).iter().filter(|&&id| tree.construct_of[id].is_none()) {
        let mut check = |operand: &Expression| {
            let variable = resolved.symbol_at(id, as_name(operand)?).filter(|&variable| seen.insert(variable))?;
            let symbol = fresh_scalar(tracker, unit, variable)?;
            if tracker.file.hidden.may_define(symbol.name, range.first, range.last) || tracker.is_included() {
                return None;
            }
            let name = tree.names.text(symbol.name);
            let message = format!("'{name}' is read on entry, before anything defines it");
            let mut finding = Finding::new(&NEVER_DEFINED, location(tree.statements[id].span), message);
            finding.add_subject(name);
            finding.blame(location(operand.span), "has no value here");
            finding.cite(location(symbol.declaration_span?), "a local variable, not a dummy argument");
            Some(finding)
        };
        for dimension in tree.statements[id].kind.shapes().into_iter().flat_map(|(_, shape)| &shape.dimensions) {
            let DimensionSpec::Explicit(lower, upper) = dimension else { continue };
            // An argument, as in `kind(n)`, need not be read.
            let mut arguments = Vec::new();
            for bound in lower.iter().chain([upper]) {
                walk_subexpressions(bound, &mut |operand| {
                    if !arguments.iter().any(|call: &Span| call.encloses(operand.span)) {
                        findings.extend(check(operand));
                    }
                    arguments.extend(as_reference(operand).map(|_| operand.span));
                });
            }
        }
    }
    findings
}

/// Finds the scalars that every call reads, although only one inactive `#if` without an alternative sets them.
fn reads_without_macro(tracker: &Tracker<'_, '_>, id: UnitId) -> Vec<Finding> {
    let (file, unit) = (tracker.file, tracker.file.unit(id));
    let (tree, changed_inside) = (file.procedures.tree, file.changed_by_internal(id));
    let mut by_symbol: FxHashMap<SymbolId, Vec<&DataAccess>> = FxHashMap::default();
    unit.accesses.iter().for_each(|access| by_symbol.entry(access.variable.symbol).or_default().push(access));
    let check = |(symbol, accesses): (SymbolId, Vec<&DataAccess>)| {
        let (read, name) = (accesses[0], fresh_scalar(tracker, id, symbol)?.name);
        let is_certain = read.guard == Condition::True && !read.is_masked && !read.is_by_callee;
        if !is_certain
            || accesses.iter().any(|access| access.kind != AccessKind::Read)
            || unit.escaped.contains(&symbol)
            || changed_inside.contains(&symbol)
            || tree.source.conditionals.iter().any(|lines| lines.encloses(read.span))
        {
            return None;
        }
        let branch = file.hidden.only_branch_with(name, tree.units[id].first, read.statement)?;
        let variable = TrackedVariable::new(file, id, &read.variable);
        let message = format!("'{}' is read before anything defines it", variable.name(read));
        let mut finding = variable.finding(&NEVER_DEFINED, read, message, "has no value here");
        finding.cite(variable.location(branch), "only this inactive branch may define it");
        finding.lower_severity(UndefinedReason::SetUnderMacro);
        Some(finding)
    };
    by_symbol.into_iter().filter_map(check).collect()
}
