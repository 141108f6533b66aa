//! The calls that are not inlined, and the procedures that are passed or assigned. Only their side effects matter.

use camfort_project::program::calls::{CallForm, CallResolution, CallSite};
use camfort_semantics::procedures::ProcedureLocation;
use camfort_syntax::visit::{Access, walk_references};
use camfort_syntax::{Reference, StatementId};

use super::unit::{UnitLowerer, unit_scope};
use crate::code::{CallKind, Callee, CalleeKey, CodeNodeId, Invocation, NodeKind};

/// A procedure, and the way in which a statement refers to it.
pub(super) type ProcedureUse = (Callee, CallKind);

impl<'t> UnitLowerer<'t> {
    /// Adds a node before `next` for each procedure that a statement refers to. The call that `principal_call` finds is
    /// excluded.
    pub(super) fn add_referenced_procedures(&mut self, id: StatementId, mut next: CodeNodeId) -> CodeNodeId {
        let (tree, resolved, calls) = (self.tree(), self.resolved(), self.calls);
        let symbol = |reference: &Reference| resolved.symbol_at(id, reference.parts[0].name.name);
        let principal = self.principal_call(id);
        let is_secondary = |call: &&CallSite<'_>| principal.is_none_or(|principal| !std::ptr::eq(principal, *call));
        for call in calls.sites(id).iter().filter(is_secondary).filter(|call| call.form != CallForm::Undeclared) {
            // An operation does not change its operands, and an assignment is lowered as a change of its target.
            let arguments = if call.reference.is_some() { call.arguments.as_slice() } else { &[] };
            let argument_symbols: Vec<_> =
                arguments.iter().filter_map(|argument| symbol(argument.reference()?)).collect();
            let targets = self.targets(call);
            if let ([(callee, CallKind::Call)], Some(_)) = (&targets[..], self.tested_result(call)) {
                next = self.invocation(&argument_symbols, call, (callee.clone(), CallKind::Test), "", next);
                continue;
            }
            if targets.is_empty() {
                next = self.forget_symbols(self.site(id), argument_symbols.clone(), next);
            }
            for (callee, kind) in targets {
                next = self.add_reference(id, callee, kind.not_inlined(), next);
                self.forgotten_symbols.push((next, argument_symbols.clone()));
            }
        }
        walk_references(&tree.names, &tree.statements[id].kind, &mut |reference, access| {
            if access != Access::Called
                && reference.as_name().is_some()
                && let Some(location) = symbol(reference).and_then(|symbol| calls.named_procedure(symbol))
            {
                next = self.add_reference(id, self.callee(&location), CallKind::Passed, next);
            }
        });
        next
    }

    /// Returns the procedures that a call may invoke. The list is empty if the callee changes only its arguments.
    pub(super) fn targets(&self, call: &CallSite<'t>) -> Vec<ProcedureUse> {
        if matches!(call.resolution, CallResolution::Library(_) | CallResolution::Intrinsic) {
            return Vec::new();
        }
        if let Some(name) = call.external
            && !matches!(call.known_callee(), Some(ProcedureLocation::ThisFile(_)))
        {
            // The main program determines which of several external procedures is meant.
            return vec![match self.tree().names.get(name).and_then(|name| self.entries.get(&name)) {
                Some(&unit) => (self.callee(&ProcedureLocation::ThisFile(unit)), CallKind::Reference),
                None => (Callee::external(name), CallKind::Call),
            }];
        }
        let target = |location: Option<ProcedureLocation<'_>>| match location {
            Some(location) => Some((self.callee(&location), CallKind::Call)),
            None if call.form == CallForm::Indirect => Some((Callee::default(), CallKind::Indirect)),
            // The operation may be intrinsic.
            None if call.reference.is_none() => None,
            None => Some((Callee::default(), CallKind::Call)),
        };
        call.candidates().into_iter().filter_map(target).collect()
    }

    /// Adds a node for a procedure that is not inlined.
    pub(super) fn add_reference(
        &mut self,
        id: StatementId,
        callee: Callee,
        kind: CallKind,
        next: CodeNodeId,
    ) -> CodeNodeId {
        let call = Invocation { callee, kind, next, ..Invocation::default() };
        self.add_node(self.site(id), NodeKind::Call(Box::new(call)))
    }

    fn callee(&self, location: &ProcedureLocation<'_>) -> Callee {
        match location {
            ProcedureLocation::ThisFile(unit) => Callee {
                file: self.path.clone(),
                module: None,
                key: CalleeKey::Scope(unit_scope(&self.calls.procedures, *unit)),
            },
            ProcedureLocation::OtherFile { file, module, name } => Callee {
                file: file.display().to_string(),
                module: module.map(str::to_owned),
                key: CalleeKey::Name((*name).to_owned()),
            },
        }
    }
}
