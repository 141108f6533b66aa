//! The facts about a procedure by which its calls are checked.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use camfort_project::workspace::{FileView, ResultCache};
use camfort_source::dependencies::{FactDigests, FactKey, FactKind};
use camfort_syntax::visit::walk_references;
use camfort_syntax::{DummyArgument, Name, StatementId, StatementKind};
use rustc_hash::FxHashMap;
use serde::{Deserialize, Serialize};

use crate::context::{FileContext, ProcedureContext};

/// A dummy argument. An alternate return has the default value.
#[derive(Clone, Default, PartialEq, Hash, Serialize, Deserialize)]
pub(super) struct SignatureDummy {
    pub name: String,
    /// Whether a statement of the procedure itself defines the argument.
    pub is_assigned: bool,
}

/// A procedure or an ENTRY in one preprocessor configuration.
#[derive(Clone, PartialEq, Hash, Serialize, Deserialize)]
pub(super) struct Signature {
    pub dummies: Vec<SignatureDummy>,
    pub file: PathBuf,
    pub module: Option<String>,
    pub name: String,
}

impl Signature {
    /// Returns the signature of a procedure, followed by those of its ENTRY statements.
    pub(super) fn for_procedure(procedure: ProcedureContext<'_, '_>) -> Vec<Self> {
        let tree = procedure.file.tree();
        let (unit, text) = (&tree.units[procedure.id], |name| tree.names.text(name).to_owned());
        let new = |name: Name, dummies: &[DummyArgument]| Signature {
            dummies: describe_dummies(procedure, dummies),
            file: procedure.file.view.path().to_path_buf(),
            module: unit.parent.and_then(|host| tree.module_name(host)).map(text),
            name: text(name),
        };
        let entries = procedure.statements().iter().filter_map(|&id| {
            let StatementKind::Entry { name, dummies, .. } = &tree.statements[id].kind else { return None };
            Some(new(name.name, dummies))
        });
        let main_signature = tree.subprogram(procedure.id).map(|header| new(header.name.name, &header.dummies));
        main_signature.into_iter().chain(entries).collect()
    }
}

fn describe_dummies(procedure: ProcedureContext<'_, '_>, arguments: &[DummyArgument]) -> Vec<SignatureDummy> {
    if arguments.is_empty() {
        return Vec::new();
    }
    let (tree, resolved) = (procedure.file.tree(), procedure.file.names());
    let unit = &tree.units[procedure.id];
    let (mut dummies, mut positions) = (vec![SignatureDummy::default(); arguments.len()], FxHashMap::default());
    for (position, (dummy, argument)) in dummies.iter_mut().zip(arguments).enumerate() {
        if let DummyArgument::Name(name) = argument
            && resolved.symbol_at(unit.last, name.name).is_some()
        {
            positions.insert(name.name, position);
            dummy.name = tree.names.text(name.name).to_owned();
        }
    }
    for id in (unit.first.index()..unit.last.index()).map(StatementId::new) {
        walk_references(&tree.names, &tree.statements[id].kind, &mut |reference, access| {
            if let Some(&position) = positions.get(&reference.parts[0].name.name) {
                dummies[position].is_assigned |= access.requires_variable();
            }
        });
    }
    dummies
}

/// The signatures of the procedures that other files can call.
#[derive(Serialize, Deserialize)]
pub struct FileSignatures(Vec<Signature>);

impl FileSignatures {
    /// Extracts the signatures from one preprocessor configuration of a file.
    pub(super) fn collect(view: &FileView<'_>) -> Self {
        let file = &FileContext::new(view);
        let procedures = file.accesses().procedures.public_procedures().into_iter();
        Self(procedures.flat_map(|(id, ..)| Signature::for_procedure(ProcedureContext { file, id })).collect())
    }
}

/// The signatures of a project.
#[derive(Default)]
pub(super) struct ProgramSignatures {
    by_name: FxHashMap<String, Vec<Signature>>,
}

impl ProgramSignatures {
    pub(super) fn new(files: &[(&Path, &FileSignatures)]) -> Self {
        let mut by_name: FxHashMap<String, Vec<Signature>> = FxHashMap::default();
        for signature in files.iter().flat_map(|(_, file)| &file.0) {
            let definitions = by_name.entry(signature.name.clone()).or_default();
            let mut in_same_file = definitions.iter().rev().take_while(|definition| definition.file == signature.file);
            if !in_same_file.any(|definition| definition == signature) {
                definitions.push(signature.clone());
            }
        }
        ProgramSignatures { by_name }
    }

    /// Returns the cache for results that may also depend on the signatures.
    pub(super) fn extend_cache(&self, cache: &ResultCache) -> ResultCache {
        let mut digests = FactDigests::default();
        self.by_name
            .iter()
            .for_each(|(name, signatures)| digests.add(FactKey::new(FactKind::Procedure, name), signatures));
        cache.with_facts(Arc::new(digests))
    }

    /// Returns the signatures of the procedures with a name in a module, or of the external ones.
    pub(super) fn lookup(&self, module: Option<&str>, name: &str) -> Vec<&Signature> {
        FactKey::new(FactKind::Procedure, name).record();
        self.by_name.get(name).into_iter().flatten().filter(|signature| signature.module.as_deref() == module).collect()
    }
}
