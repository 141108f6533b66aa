//! The bodies of separate module procedures. A module declares their interfaces, and does not know its submodules.

use std::path::{Path, PathBuf};

use camfort_semantics::procedures::{FileProcedures, ProcedureLocation};
use camfort_source::dependencies::{FactDigests, FactKey, FactKind};
use rustc_hash::FxHashMap;
use serde::{Deserialize, Serialize};

/// The body of a separate module procedure.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct SeparateBody {
    /// The ancestor module.
    module: String,
    name: String,
}

/// Returns the separate module procedures that a file defines.
pub(super) fn separate_bodies(procedures: &FileProcedures<'_>) -> Vec<SeparateBody> {
    let tree = procedures.tree;
    let text = |name| tree.names.text(name).to_owned();
    let bodies = procedures.public_procedures().into_iter().filter(|&(unit, ..)| tree.is_separate_procedure(unit));
    bodies.filter_map(|(_, module, name)| Some(SeparateBody { module: text(module?), name: text(name) })).collect()
}

/// The ancestor module and the file of each body of a separate module procedure, by the procedure's name.
#[derive(Debug, Default)]
pub(super) struct SeparateProcedures(FxHashMap<String, Vec<(String, PathBuf)>>);

impl SeparateProcedures {
    pub(super) fn add(&mut self, file: &Path, body: &SeparateBody) {
        self.0.entry(body.name.clone()).or_default().push((body.module.clone(), file.to_path_buf()));
    }

    pub(super) fn add_digests(&self, digests: &mut FactDigests) {
        for (name, bodies) in &self.0 {
            digests.add(FactKey::new(FactKind::Linkage, name), bodies);
        }
    }

    /// Returns the location of a procedure's body, given the location of its declaration. `caller` holds the procedures
    /// of the calling file.
    pub(super) fn body<'t>(
        &'t self,
        caller: &FileProcedures<'t>,
        declaration: ProcedureLocation<'t>,
    ) -> Option<ProcedureLocation<'t>> {
        let ProcedureLocation::OtherFile { file, module: Some(module), name } = declaration else {
            return Some(declaration);
        };
        // A submodule is identified as `ancestor:name`.
        let (ancestor, host) = module.split_once(':').unwrap_or((module, module));
        FactKey::new(FactKind::Linkage, name).record();
        let mut bodies = self.0.get(name).into_iter().flatten().filter(|(module, _)| module == ancestor);
        match (bodies.next(), bodies.next()) {
            (Some((_, body_file)), None) => caller.module_procedure_location(ancestor, Some(body_file), name),
            // If there are several bodies, such as a solver and its stub, the build chooses one.
            _ => caller.module_procedure_location(host, Some(file), name),
        }
    }
}
