//! What the procedures that a statement calls may change.

use std::collections::BTreeSet;

use crate::flow::canonical;
use crate::intrinsics::{LibraryProcedure, library_procedure};
use crate::names::{PartClass, SymbolId, SymbolKind};
use crate::syntax::visit::{Access, walk_references};
use crate::syntax::{Argument, DoControl, ExpressionKind, Intent, NameTable, Reference, StatementId, StatementKind};
use crate::values::ArrayKey;

use super::called::{ProcedureReference, StatementCalls};
use super::summary::{ProcedureSummary, SharedChanges};
use super::unit::SymbolicUnit;

impl<'t> SymbolicUnit<'t> {
    /// The calls of a statement.
    pub(super) fn found_calls(&self, id: StatementId) -> StatementCalls<'t> {
        let all = self.called(id);
        let (mut kept, mut changed) = (BTreeSet::new(), BTreeSet::new());
        let mut shared_changes = SharedChanges::default();
        for call in &all {
            let dummies = self.changed_by(call, &mut shared_changes);
            if dummies.is_none() {
                shared_changes.add_all(&SharedChanges::any());
            }
            for (position, argument) in call.reference.arguments().enumerate() {
                let key = argument_reference(argument).and_then(|of| self.key_of(id, of));
                let may_change = dummies.as_ref().is_none_or(|dummies| dummies.iter().any(|changed| changed[position]));
                if may_change { changed.extend(key) } else { kept.extend(key) }
            }
        }
        kept.retain(|key| !changed.contains(key));
        // What acts like a call and is none: a statement that is not understood, a namelist group of a module.
        if all.is_empty() && self.flow.position(id).is_some_and(|at| self.flow.effects.calls.binary_search(&at).is_ok())
        {
            shared_changes = SharedChanges::any();
        }
        let objects = all.iter().filter_map(|call| {
            let (_, object) = call.reference.parts.split_last()?;
            Some(ArrayKey::new(
                canonical(self.resolved, self.resolved.symbol_at(id, object.first()?.name.name)?),
                object,
            ))
        });
        let objects: Vec<ArrayKey> =
            objects.filter(|key| self.resolved.symbol(key.symbol).intent != Some(Intent::In)).collect();
        let mut reshaped = self.reshaped_by_calls(id, &all, &kept);
        reshaped.extend(objects.iter().map(|key| key.symbol));
        StatementCalls { reshaped, objects, all, kept, shared_changes }
    }

    /// Whether a function in the condition of a one-line IF, or in the bounds of a loop, may change something before
    /// the rest is executed.
    pub(super) fn changes_in_condition(&self, id: StatementId) -> bool {
        let end = match &self.tree.statements[id].kind {
            StatementKind::If { condition, .. } => condition.span.end,
            StatementKind::Do { control: DoControl::Counted { .. }, .. } => u32::MAX,
            _ => return false,
        };
        self.calls(id).all.iter().filter(|call| call.reference.parts[0].name.span.start < end).any(|call| {
            let mut shared = SharedChanges::default();
            self.changed_by(call, &mut shared).is_none_or(|changed| changed.concat().contains(&true))
                || !shared.is_empty()
        })
    }

    /// The references of a statement to procedures of the program.
    fn called(&self, id: StatementId) -> Vec<ProcedureReference<'t>> {
        let mut found = Vec::new();
        walk_references(&self.tree.names, &self.tree.statements[id].kind, &mut |reference, access| {
            let is_function = reference.parts.iter().any(|part| !part.lists.is_empty())
                && self.resolved.classify(self.tree, id, reference).contains(&PartClass::Function);
            if access == Access::Called || is_function {
                let symbol = match reference.parts.as_slice() {
                    [part] => self.resolved.symbol_at(id, part.name.name),
                    _ => None,
                };
                let callees = symbol.map_or_else(|| vec![None], |symbol| self.callees.callees(id, symbol, reference));
                found.push(ProcedureReference { reference, symbol, callees });
            }
        });
        found
    }

    /// Of each procedure that a call may mean, which of the arguments it may change; adds what
    /// else it may. `None` if it is not known.
    fn changed_by(&self, call: &ProcedureReference<'_>, shared: &mut SharedChanges) -> Option<Vec<Vec<bool>>> {
        let (symbol, callees) = (call.symbol?, &call.callees);
        let arguments: &[&Argument] = &call.reference.arguments().collect::<Vec<_>>();
        if let [None] = callees.as_slice() {
            let of_library = self.changed_by_library(symbol, arguments);
            return Some(vec![of_library.or_else(|| self.changed_by_bound(symbol, arguments))?]);
        }
        let meant = callees.iter().filter_map(|callee| match callee {
            Some(callee) => {
                let changed = changed_arguments(callee, arguments, &self.tree.names)?;
                shared.add_all(&callee.shared_changes);
                Some(Some(changed))
            }
            None => Some(None),
        });
        meant.collect::<Option<Vec<_>>>().filter(|meant| !meant.is_empty())
    }

    /// Which of the arguments a procedure of a library may change; `None` if it is none.
    fn changed_by_library(&self, symbol: SymbolId, arguments: &[&Argument]) -> Option<Vec<bool>> {
        let of = self.resolved.symbol(symbol);
        // Which arguments an intrinsic subroutine defines, the effects of the statement know.
        if matches!(of.kind, SymbolKind::Intrinsic) {
            return Some(vec![true; arguments.len()]);
        }
        let may_be_external = matches!(
            of.kind,
            SymbolKind::Subroutine { .. }
                | SymbolKind::Function { .. }
                | SymbolKind::ExternalProcedure
                | SymbolKind::Unknown
        );
        let is_external = may_be_external && !of.is_dummy && !of.is_pointer;
        let procedure = library_procedure(self.tree.names.text(of.name)).filter(|_| is_external)?;
        let has_keyword = arguments.iter().any(|argument| argument.keyword.is_some());
        let is_changed = |position: usize| match procedure {
            LibraryProcedure::Changes(changed) => has_keyword || changed.contains(&position),
            LibraryProcedure::ChangesArguments => true,
        };
        Some((0..arguments.len()).map(is_changed).collect())
    }

    /// Which of the arguments a procedure with BIND(C) may change that is in no file; `None` if it is none.
    fn changed_by_bound(&self, symbol: SymbolId, arguments: &[&Argument]) -> Option<Vec<bool>> {
        let interface =
            self.resolved.symbol(symbol).kind.interface().filter(|interface| interface.changes_arguments_only())?;
        let changed = arguments.iter().enumerate().map(|(position, argument)| {
            let dummy = interface.dummy_for(argument, position, &self.tree.names)?;
            Some(!dummy.properties.value && dummy.properties.intent != Some(Intent::In))
        });
        changed.collect()
    }

    /// The variables that calls in a statement may give another shape: what is passed to a dummy argument that is
    /// allocatable or a pointer, or to a procedure whose interface is not known; and the bases of components.
    fn reshaped_by_calls(
        &self,
        id: StatementId,
        calls: &[ProcedureReference<'_>],
        kept: &BTreeSet<ArrayKey>,
    ) -> BTreeSet<SymbolId> {
        let mut found = BTreeSet::new();
        for &ProcedureReference { reference, symbol, .. } in calls {
            let interface = symbol.and_then(|symbol| self.resolved.symbol(symbol).kind.interface());
            // Without an explicit interface no dummy argument can be allocatable or a pointer (15.4.2.2).
            let is_implicit = interface.is_none()
                && symbol.is_some_and(|symbol| {
                    let of = self.resolved.symbol(symbol);
                    !of.use_associated && !matches!(of.kind, SymbolKind::Generic { .. })
                });
            for (position, argument) in reference.arguments().enumerate() {
                let Some(of) = argument_reference(argument) else { continue };
                let Some(key) = self.key_of(id, of) else { continue };
                let dummy = interface.and_then(|interface| interface.dummy_for(argument, position, &self.tree.names));
                let is_kept = match dummy {
                    Some(dummy) => {
                        let properties = dummy.properties;
                        let is_plain = !properties.allocatable && !properties.pointer;
                        let is_derived = dummy.type_.is_none_or(|type_| type_.derived().is_some());
                        properties.intent == Some(Intent::In) && !properties.pointer || is_plain && !is_derived
                    }
                    None => kept.contains(&key) || is_implicit && !self.is_structure(id, of),
                };
                if !is_kept {
                    found.insert(key.symbol);
                }
            }
        }
        if matches!(self.tree.statements[id].kind, StatementKind::Unparsed(_) | StatementKind::MacroStatement(_)) {
            for name in crate::flow::names_in_text(self.tree, &self.tree.statements[id]) {
                found.extend(self.resolved.symbol_at(id, name).map(|symbol| canonical(self.resolved, symbol)));
            }
        }
        found
    }
}

/// Of each argument of a call, whether a procedure may change it; `None` if it can't be the procedure that is meant.
fn changed_arguments(callee: &ProcedureSummary, arguments: &[&Argument], names: &NameTable) -> Option<Vec<bool>> {
    let of_argument = |(position, argument): (usize, &&Argument)| {
        let dummies = callee.dummies.iter().map(|dummy| dummy.name.as_str());
        Some(callee.dummies.get(argument.dummy(position, dummies, names)?)?.is_changed)
    };
    arguments.iter().enumerate().map(of_argument).collect()
}

/// The reference that an argument is.
pub fn argument_reference(argument: &Argument) -> Option<&Reference> {
    match &argument.expression()?.kind {
        ExpressionKind::Reference(reference) => Some(reference),
        _ => None,
    }
}
