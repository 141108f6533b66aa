//! The variables that the callees of a statement may change.

use std::collections::BTreeSet;

use camfort_project::program::calls::{CallForm, CallResolution, CallSite};
use camfort_semantics::flow::{FlowPosition, canonical_symbol};
use camfort_semantics::names::{SymbolId, SymbolKind};
use camfort_semantics::values::ArrayKey;
use camfort_syntax::intrinsics::{LibraryProcedure, library_procedure};
use camfort_syntax::{DoControl, Intent, StatementId, StatementKind};
use fixedbitset::FixedBitSet;

use super::called::{ProcedureCall, StatementCalls};
use super::unit::UnitCode;
use crate::forward::summary::ProcedureSummary;

impl<'t> UnitCode<'t> {
    /// Collects the calls of a statement. Returns `None` if it has none.
    pub(super) fn collect_calls(&self, position: FlowPosition) -> Option<StatementCalls<'t>> {
        let (callees, id) = (self.callees, self.flow.statements[position]);
        let has_effects = self.flow.effects.calls.binary_search(&position).is_ok();
        if !has_effects && callees.sites(id).is_empty() {
            return None;
        }
        let sites = callees.sites(id).iter().filter(|site| site.form != CallForm::Undeclared);
        let calls = sites.map(|site| ProcedureCall { site, callees: callees.summaries(site) });
        let (explicit_calls, operations): (Vec<_>, Vec<_>) = calls.partition(|call| call.site.reference.is_some());
        let (mut unchanged, mut changed_keys) = (BTreeSet::new(), BTreeSet::new());
        for call in &explicit_calls {
            let dummies = changed_arguments_per_callee(call);
            for (position, argument) in call.site.arguments.iter().enumerate() {
                let key = argument.reference().and_then(|reference| self.key_of(id, reference));
                let may_change = dummies.as_ref().is_none_or(|dummies| dummies.iter().any(|changes| changes[position]));
                if may_change { changed_keys.extend(key) } else { unchanged.extend(key) }
            }
        }
        unchanged.retain(|key| !changed_keys.contains(key));
        let objects = explicit_calls.iter().filter_map(|call| {
            let (_, object) = call.site.reference?.parts.split_last()?;
            let symbol = canonical_symbol(self.resolved, self.resolved.symbol_at(id, object.first()?.name.name)?);
            Some(ArrayKey::canonical(self.resolved, symbol, object))
        });
        let objects: Vec<ArrayKey> =
            objects.filter(|key| self.resolved.symbol(key.symbol).intent != Some(Intent::In)).collect();
        let mut reshaped = self.reshaped_by_calls(id, &explicit_calls, &unchanged);
        reshaped.extend(objects.iter().map(|key| key.symbol));
        let mut changed_shared = self.changed_shared(&explicit_calls);
        // An unparsed statement or a namelist group of a module has the effects of an unknown call.
        if explicit_calls.is_empty() && has_effects {
            changed_shared.insert_range(..);
        }
        Some(StatementCalls {
            reshaped,
            passed_objects: objects,
            all: explicit_calls,
            operations,
            unchanged_arguments: unchanged,
            changed_shared,
        })
    }

    /// Returns the shared variables that calls may change.
    fn changed_shared(&self, calls: &[ProcedureCall<'_>]) -> FixedBitSet {
        let changes: Vec<_> = calls.iter().map(|call| self.callees.changes(call.site)).collect();
        let variables = self.shared_variables();
        let mut changed_indices = FixedBitSet::with_capacity(variables.len());
        for (index, variable) in variables.iter().enumerate() {
            changed_indices.set(index, changes.iter().any(|changes| changes.may_change(&variable.storage)));
        }
        changed_indices
    }

    /// Returns whether a function in the condition of a logical IF, or in the bounds of a loop, may change a variable
    /// before the rest of the statement is executed.
    pub fn changes_in_condition(&self, id: StatementId) -> bool {
        let kind = &self.tree.statements[id].kind;
        let end = if let StatementKind::If { condition, .. } = kind {
            condition.span.end
        } else if let StatementKind::Do { control: DoControl::Counted { .. }, .. } = kind {
            u32::MAX
        } else {
            return false;
        };

        self.calls(id).all.iter().filter(|call| call.site.span.start < end).any(|call| {
            changed_arguments_per_callee(call).is_none_or(|changes| changes.concat().contains(&true))
                || !self.changed_shared(std::slice::from_ref(call)).is_clear()
        })
    }

    /// Returns the variables that the calls in a statement may reshape. These are the arguments passed to allocatable
    /// or pointer dummy arguments or through an unknown interface, and the objects whose components are passed.
    fn reshaped_by_calls(
        &self,
        id: StatementId,
        calls: &[ProcedureCall<'_>],
        unchanged_arguments: &BTreeSet<ArrayKey>,
    ) -> BTreeSet<SymbolId> {
        let mut symbols = BTreeSet::new();
        for call in calls {
            let site = call.site;
            let (interface, symbol) = (site.interface, site.symbol);
            // Without an explicit interface no dummy argument can be allocatable or a pointer (15.4.2.2).
            let is_implicit = interface.is_none()
                && symbol.is_some_and(|symbol| {
                    let procedure = self.resolved.symbol(symbol);
                    !procedure.use_associated && !matches!(procedure.kind, SymbolKind::Generic { .. })
                });
            for (number, (argument, position)) in site.arguments.iter().zip(site.positions()).enumerate() {
                if argument.is_object {
                    continue;
                }
                let Some(reference) = argument.reference() else { continue };
                let Some(key) = self.key_of(id, reference) else { continue };
                let dummy = interface.and_then(|interface| interface.dummies.get(position?));
                let keeps_shape = match dummy {
                    Some(dummy) => {
                        let properties = dummy.attributes;
                        let has_fixed_bounds = !properties.allocatable && !properties.pointer;
                        let is_derived = dummy.type_.is_none_or(|type_| type_.derived().is_some());
                        properties.intent == Some(Intent::In) && !properties.pointer || has_fixed_bounds && !is_derived
                    }
                    None => {
                        unchanged_arguments.contains(&key)
                            || (is_implicit || keeps_bounds(call, number)) && !self.is_structure(id, reference)
                    }
                };
                if !keeps_shape {
                    symbols.insert(key.symbol);
                }
            }
        }
        if matches!(self.tree.statements[id].kind, StatementKind::Unparsed(_) | StatementKind::MacroStatement(_)) {
            for name in camfort_semantics::flow::names_in_text(self.tree, &self.tree.statements[id]) {
                symbols.extend(self.resolved.symbol_at(id, name).map(|symbol| canonical_symbol(self.resolved, symbol)));
            }
        }
        symbols
    }
}

/// Returns whether the argument with index `argument` keeps its bounds, whichever procedure the call invokes.
fn keeps_bounds(call: &ProcedureCall<'_>, argument: usize) -> bool {
    let preserves_bounds = |callee: &ProcedureSummary| {
        let position = callee.dummy_positions(call.site)[argument];
        position.and_then(|position| callee.dummies.get(position)).is_some_and(|dummy| !dummy.is_deferred)
    };
    matches!(call.site.resolution, CallResolution::Library(LibraryProcedure::ChangesOnly(_)))
        || !call.callees.is_empty() && call.callees.iter().all(|callee| callee.as_deref().is_some_and(preserves_bounds))
}

/// Returns, for each procedure that a call may invoke, which of the arguments it may change. Returns `None` if that is
/// not known.
fn changed_arguments_per_callee(call: &ProcedureCall<'_>) -> Option<Vec<Vec<bool>>> {
    if let [None] = call.callees.as_slice() {
        return Some(vec![changed_by_library(call.site)?]);
    }
    let callees: Vec<&ProcedureSummary> = call.callees.iter().map(Option::as_deref).collect::<Option<_>>()?;
    let changes = Vec::from_iter(callees.into_iter().filter_map(|callee| changed_arguments(callee, call.site)));
    (!changes.is_empty()).then_some(changes)
}

/// Returns which arguments an intrinsic subroutine or a library procedure may change; `None` for any other procedure.
fn changed_by_library(site: &CallSite<'_>) -> Option<Vec<bool>> {
    let procedure = match site.resolution {
        CallResolution::Library(procedure) => procedure,
        // The effects of the statement list the arguments that an intrinsic subroutine defines.
        CallResolution::Intrinsic => LibraryProcedure::ChangesAnyArgument,
        // The project contains the library, but no summary of this procedure is available.
        CallResolution::Known(_) | CallResolution::OneOf(_) | CallResolution::Unknown => {
            library_procedure(site.external?)?
        }
    };
    let is_changed = |position: Option<usize>| match procedure {
        LibraryProcedure::ChangesOnly(positions) => {
            site.has_keywords() || position.is_none_or(|index| positions.contains(&index))
        }
        LibraryProcedure::ChangesAnyArgument => {
            let dummy = site.interface.and_then(|interface| interface.dummies.get(position?));
            dummy.is_none_or(|dummy| !dummy.attributes.value && dummy.attributes.intent != Some(Intent::In))
        }
    };
    Some(site.positions().into_iter().map(is_changed).collect())
}

/// Returns which arguments of a call a procedure may change; `None` if the arguments do not fit the procedure.
fn changed_arguments(callee: &ProcedureSummary, site: &CallSite<'_>) -> Option<Vec<bool>> {
    callee.dummy_positions(site).into_iter().map(|position| Some(callee.dummies.get(position?)?.is_changed)).collect()
}
