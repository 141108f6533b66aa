//! A call with the signatures of its possible callees.

use std::cell::{OnceCell, RefCell};
use std::cmp::Reverse;
use std::path::PathBuf;

use camfort_diagnostics::{Finding, Location, Rule, paths};
use camfort_math::symbolic::{Term, constant};
use camfort_project::program::calls::{CallSite, ExternalProcedures};
use camfort_project::workspace::FileView;
use camfort_semantics::names::{Symbol, SymbolKind};
use camfort_semantics::procedures::ProcedureLocation;
use camfort_source::Span;
use camfort_syntax::{Expression, ExpressionKind, Literal, LiteralKind, Reference, UnitId};
use oxc_index::IndexVec;
use rustc_hash::FxHashMap;

use super::signature::{ProgramSignatures, Signature};
use super::types::FileTypes;
use crate::context::{FileContext, Mention, MentionContext, ProcedureContext};

/// A file whose calls are checked.
pub(super) struct CallingFile<'f, 't> {
    pub context: &'f FileContext<'t>,
    pub types: FileTypes<'t>,
    pub externals: &'f ExternalProcedures,
    pub signatures: &'f ProgramSignatures,
    /// The signatures of the file's own procedures in this configuration.
    pub local_signatures: IndexVec<UnitId, OnceCell<Vec<Signature>>>,
    /// The other files whose procedures have been inspected.
    pub opened_files: RefCell<FxHashMap<PathBuf, Option<FileView<'t>>>>,
}

impl<'f, 't> CallingFile<'f, 't> {
    /// Finds the callees of a CALL statement or a function reference.
    pub(super) fn resolve(
        &'f self,
        caller: ProcedureContext<'f, 't>,
        site: &'f CallSite<'f>,
    ) -> Option<ResolvedCall<'f, 't>> {
        site.reference?;
        let mut locations = site.candidates();
        // The resolution omits an ENTRY, and a function that is called as a subroutine or the reverse.
        if let Some(name) = site.external.filter(|_| locations.contains(&None))
            && site.symbol.is_some_and(|id| !self.context.names().symbol(id).is_doubtful)
        {
            let files = self.externals.defining_files(name, self.context.tree()).into_iter();
            locations = files.map(|file| Some(ProcedureLocation::OtherFile { file, module: None, name })).collect();
        }
        let signatures = |location| Some(self.signatures_at(location)).filter(|candidates| !candidates.is_empty());
        let callees: Option<Vec<_>> = locations.into_iter().map(|location| location.and_then(signatures)).collect();
        Some(ResolvedCall { file: self, caller, site, callees: callees.unwrap_or_default().concat() })
    }

    fn signatures_at(&self, location: ProcedureLocation<'_>) -> Vec<&Signature> {
        match location {
            ProcedureLocation::ThisFile(id) => {
                let new = || Signature::for_procedure(ProcedureContext { file: self.context, id }, &self.types);
                Vec::from_iter(self.local_signatures[id].get_or_init(new).first())
            }
            ProcedureLocation::OtherFile { file, module, name } => {
                self.signatures.lookup(module, name).into_iter().filter(|signature| signature.file == file).collect()
            }
        }
    }
}

/// A rule that compares a call with one possible callee.
type CallRule = fn(&ResolvedCall<'_, '_>, &Signature) -> Option<Finding>;

/// A CALL statement or a function reference.
pub(crate) struct ResolvedCall<'f, 't> {
    pub(super) file: &'f CallingFile<'f, 't>,
    pub caller: ProcedureContext<'f, 't>,
    pub site: &'f CallSite<'f>,
    /// The possible callees in all their configurations. The list is empty if one of them is unknown.
    pub callees: Vec<&'f Signature>,
}

impl ResolvedCall<'_, '_> {
    /// Returns the most severe finding of some rules. Each rule judges by the callee that suits the call best.
    pub(super) fn most_severe_finding(&self, rules: &[CallRule]) -> Option<Finding> {
        let mildest = |rule: &CallRule| {
            let findings: Option<Vec<_>> = self.callees.iter().map(|callee| rule(self, callee)).collect();
            findings?.into_iter().min_by_key(|finding| finding.severity)
        };
        rules.iter().filter_map(mildest).min_by_key(|finding| Reverse(finding.severity))
    }

    /// Applies a function to the body of a callee, in the configuration of the caller. This may parse another file.
    pub(crate) fn inspect_callee<T>(
        &self,
        callee: &Signature,
        inspect_body: impl FnOnce(ProcedureContext<'_, '_>) -> Option<T>,
    ) -> Option<T> {
        if let Some(ProcedureLocation::ThisFile(id)) = self.site.known_callee() {
            return inspect_body(ProcedureContext { id, ..self.caller });
        }
        let (project, configuration) = (self.caller.file.view.project(), self.caller.file.view.configuration());
        let open_view = || {
            let (view, is_affected) =
                (project.read(&callee.file).ok()?, project.is_affected(&callee.file, configuration));
            Some(if is_affected { view.in_configuration(configuration.clone()) } else { view })
        };
        let view = self.file.opened_files.borrow_mut().entry(callee.file.clone()).or_insert_with(open_view).clone()?;
        let file = &FileContext::new(&view);
        let (procedures, text) = (file.accesses().procedures.public_procedures(), |name| view.tree().names.text(name));
        let qualified_name = (callee.module.as_deref(), callee.name.as_str());
        let &(id, ..) =
            procedures.iter().find(|&&(_, module, name)| (module.map(text), text(name)) == qualified_name)?;
        inspect_body(ProcedureContext { file, id })
    }

    /// Returns the actual argument of each dummy argument.
    pub(super) fn actuals(&self, callee: &Signature) -> Vec<Option<&Expression>> {
        let mut actuals = vec![None; callee.dummies.len()];
        let positions = self.site.associate(callee.dummies.iter().map(|dummy| dummy.name.as_str()));
        for (argument, position) in self.site.arguments.iter().zip(positions) {
            if let Some(actual) = position.and_then(|position| actuals.get_mut(position)) {
                *actual = argument.expression();
            }
        }
        actuals
    }

    /// Returns the symbol with which an actual argument starts, unless the argument is an operation or a literal.
    pub(super) fn symbol(&self, actual: &Expression) -> Option<&Symbol> {
        let (ExpressionKind::Reference(reference), names) = (&actual.kind, self.caller.file.names()) else {
            return None;
        };
        Some(names.symbol(names.symbol_at(self.site.statement, reference.parts[0].name.name)?))
    }

    /// Tests whether an actual argument is a local variable that is read only by passing it to this callee.
    pub(super) fn is_ignored(&self, actual: &Expression) -> bool {
        let (tree, Some(symbol)) = (self.caller.file.tree(), self.symbol(actual)) else { return false };
        let is_shared = symbol.use_associated || symbol.in_common || symbol.is_equivalenced || symbol.is_target;
        let is_own_read =
            |mention: &&Mention<'_>| mention.is_read() && mention.reference.parts[0].name.name == symbol.name;
        let is_callee = |procedure: &Reference| tree.names.text(procedure.parts[0].name.name) == self.site.name;
        let mut reads = self.caller.mentions().all().iter().filter(is_own_read);
        matches!(symbol.kind, SymbolKind::Variable)
            && symbol.scope == self.caller.file.names().scope_of(tree.units[self.caller.id].last)
            && !(is_shared || symbol.is_dummy || symbol.is_result || symbol.is_pointer)
            && reads
                .all(|read| matches!(read.context, MentionContext::Argument { procedure, .. } if is_callee(procedure)))
    }

    /// Returns the value of an integer constant, or 0 or 1 for a logical literal.
    pub(super) fn constant_value(&self, actual: &Expression) -> Option<Term> {
        if let ExpressionKind::Literal(Literal { kind: LiteralKind::Logical(flag), .. }) = actual.kind {
            return Some(constant(flag.into()));
        }
        self.caller.file.names().integer_constant(self.caller.file.tree(), self.site.statement, actual).map(constant)
    }

    /// Returns a finding on the call, with a label on one part of it.
    pub(super) fn finding(&self, rule: &'static Rule, span: Span, label: &str, message: String) -> Finding {
        let tree = self.caller.file.tree();
        let locate = |span| Location::from_span(&tree.source.texts, span);
        let mut finding = Finding::new(rule, locate(tree.statements[self.site.statement].span), message);
        finding.blame(locate(span), label);
        finding.add_subject(self.site.name);
        finding
    }
}

/// Marks evidence in a callee. A remark repeats it for another file, whose lines are not shown.
pub(super) fn cite_callee(finding: &mut Finding, location: Location, fact: &str) {
    if location.path != finding.location.path {
        finding.add_remark(format!("At {}:{}, {fact}", paths::text(&location.path), location.start.line));
    }
    finding.cite(location, fact);
}
