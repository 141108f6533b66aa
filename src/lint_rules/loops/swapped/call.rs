//! A call with the signatures of its possible callees.

use std::cell::{OnceCell, RefCell};
use std::path::PathBuf;

use camfort_project::program::calls::{CallSite, ExternalProcedures};
use camfort_project::workspace::FileView;
use camfort_semantics::procedures::ProcedureLocation;
use camfort_syntax::UnitId;
use oxc_index::IndexVec;
use rustc_hash::FxHashMap;

use super::signature::{ProgramSignatures, Signature};
use crate::context::{FileContext, ProcedureContext};

/// A file whose calls are checked.
pub(super) struct CallingFile<'f, 't> {
    pub context: &'f FileContext<'t>,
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
        if let Some(name) = site.external
            && locations.contains(&None)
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
                let new = || Signature::for_procedure(ProcedureContext { file: self.context, id });
                Vec::from_iter(self.local_signatures[id].get_or_init(new).first())
            }
            ProcedureLocation::OtherFile { file, module, name } => {
                self.signatures.lookup(module, name).into_iter().filter(|signature| signature.file == file).collect()
            }
        }
    }
}

/// A CALL statement or a function reference.
pub(super) struct ResolvedCall<'f, 't> {
    file: &'f CallingFile<'f, 't>,
    pub caller: ProcedureContext<'f, 't>,
    pub site: &'f CallSite<'f>,
    /// The possible callees in all their configurations. The list is empty if one of them is unknown.
    pub callees: Vec<&'f Signature>,
}

impl ResolvedCall<'_, '_> {
    /// Applies a function to the body of a callee, in the configuration of the caller. This may parse another file.
    pub(super) fn inspect_callee<T>(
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
}
