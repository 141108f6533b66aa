//! The external procedures of a project, and the choice among procedures with the same name.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use camfort_diagnostics::paths;
use camfort_semantics::names::{fingerprint, nearest_files};
use camfort_source::dependencies::{FactDigests, FactKey, FactKind};
use camfort_syntax::{StatementKind, Tree, UnitKind};
use rustc_hash::{FxHashMap, FxHashSet};
use serde::{Deserialize, Serialize};

use crate::workspace::{ProgramLayout, digest};

/// An external procedure, or one of its ENTRY statements.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct ExternalDefinition {
    name: String,
    pub(super) is_function: bool,
    pub(super) is_entry: bool,
    /// Whether the procedure's file also has a main program, so that the file cannot be linked into another program.
    is_beside_program: bool,
    /// A hash that is equal for copies of the same procedure.
    fingerprint: u64,
}

/// Returns the external procedures that a file defines.
pub(super) fn definitions(tree: &Tree) -> Vec<ExternalDefinition> {
    let is_beside_program = tree.has_main_program();
    let mut definitions = Vec::new();
    for (id, unit) in tree.units.iter_enumerated().filter(|(_, unit)| unit.parent.is_none()) {
        let Some(subprogram) = tree.subprogram(id) else { continue };
        let procedure = ExternalDefinition {
            name: tree.names.text(subprogram.name.name).to_owned(),
            is_function: unit.kind == UnitKind::Function,
            is_entry: false,
            is_beside_program,
            fingerprint: fingerprint(tree, unit),
        };
        for statement in &tree.statements[unit.first..=unit.last] {
            if let StatementKind::Entry { name, .. } = &statement.kind {
                let name = tree.names.text(name.name).to_owned();
                definitions.push(ExternalDefinition { name, is_entry: true, ..procedure.clone() });
            }
        }
        definitions.push(procedure);
    }
    definitions
}

/// The file from which an external procedure is called.
#[derive(Clone, Copy)]
pub(super) struct CallingFile<'a> {
    pub path: &'a Path,
    pub has_main_program: bool,
}

impl<'a> From<&'a Tree> for CallingFile<'a> {
    fn from(tree: &'a Tree) -> Self {
        CallingFile { path: &tree.source.texts.root().path, has_main_program: tree.has_main_program() }
    }
}

/// A definition with its file.
pub(super) type LocatedDefinition = (PathBuf, ExternalDefinition);

/// The external procedures of a project, by their lower-case names.
#[derive(Debug, Default)]
pub struct ExternalProcedures {
    by_name: FxHashMap<String, Vec<LocatedDefinition>>,
    layout: Arc<ProgramLayout>,
}

impl ExternalProcedures {
    /// Indexes the definitions of a project. As with modules, a procedure in a named file hides its namesakes in the
    /// other files, so that the user can choose among them. A procedure that belongs to a main program hides nothing.
    pub(super) fn new(
        definitions: Vec<LocatedDefinition>,
        layout: Arc<ProgramLayout>,
        is_named: impl Fn(&Path) -> bool,
    ) -> Self {
        let mut by_name: FxHashMap<String, Vec<LocatedDefinition>> = FxHashMap::default();
        for located_definition in definitions {
            by_name.entry(located_definition.1.name.clone()).or_default().push(located_definition);
        }
        for same_name_definitions in by_name.values_mut() {
            if same_name_definitions.iter().any(|(file, definition)| is_named(file) && !definition.is_beside_program) {
                same_name_definitions.retain(|(file, _)| is_named(file));
            }
        }
        ExternalProcedures { by_name, layout }
    }

    /// Adds a hash of each definition. The text of a procedure counts only if another procedure has the same name.
    pub(super) fn add_digests(&self, digests: &mut FactDigests) {
        let layout = digest(&self.layout);
        for definitions in self.by_name.values() {
            for (index, (file, definition)) in definitions.iter().enumerate() {
                let ExternalDefinition { name, is_function, is_entry, is_beside_program, fingerprint } = definition;
                let text = (definitions.len() > 1).then_some(fingerprint);
                let fact = (index, file, is_function, is_entry, is_beside_program, text, layout);
                digests.add(FactKey::new(FactKind::Linkage, name), &fact);
            }
        }
    }

    fn definitions_named(&self, name: &str) -> &[LocatedDefinition] {
        FactKey::new(FactKind::Linkage, name).record();
        self.by_name.get(name).map_or(&[], Vec::as_slice)
    }

    /// Returns whether the project has an external procedure or an ENTRY of this name.
    pub fn is_defined(&self, name: &str) -> bool {
        !self.definitions_named(name).is_empty()
    }

    /// Returns whether the project has several procedures of this name that are not copies of each other.
    pub fn has_namesakes(&self, name: &str) -> bool {
        self.definitions_named(name)
            .windows(2)
            .any(|neighbours| neighbours[0].1.fingerprint != neighbours[1].1.fingerprint)
    }

    /// Like `has_namesakes`, but ignores procedures in files that have a main program.
    pub(super) fn has_shared_namesakes(&self, name: &str) -> bool {
        let definitions = self.definitions_named(name).iter().filter(|(_, definition)| !definition.is_beside_program);
        let mut fingerprints = definitions.map(|(_, definition)| definition.fingerprint);
        fingerprints.next().is_some_and(|first| fingerprints.any(|fingerprint| fingerprint != first))
    }

    /// Returns the files that define the procedure to which `name` may refer in the file `caller`. The result has
    /// several files only if different procedures of that name are equally near to `caller` in the directory tree.
    pub fn defining_files(&self, name: &str, caller: &Tree) -> Vec<&Path> {
        self.nearest_definitions(name, caller.into(), &|_| true).into_iter().map(|(file, _)| file.as_path()).collect()
    }

    /// Chooses among the external procedures of a given name, considering only the definitions that `is_suitable`
    /// accepts.
    ///
    /// A procedure in the same file as a main program belongs to that program, so it is chosen last, and never for
    /// another program. Among the others, the nearest in the directory tree is chosen, as for modules. If that one is
    /// in another directory, the procedures of a program in the user's own directory remain candidates too. Identical
    /// copies count as one procedure. The directories of other programs are not searched.
    pub(super) fn nearest_definitions(
        &self,
        name: &str,
        caller: CallingFile<'_>,
        is_suitable: &dyn Fn(&ExternalDefinition) -> bool,
    ) -> Vec<&LocatedDefinition> {
        let path = caller.path;
        let is_foreign = |(file, definition): &&LocatedDefinition| definition.is_beside_program && file != path;
        let namesakes = self.definitions_named(name).iter();
        let candidates =
            namesakes.filter(|(file, definition)| is_suitable(definition) && !self.layout.is_foreign(file, path));
        let (foreign_definitions, mut nearest): (Vec<_>, Vec<_>) = candidates.partition(is_foreign);
        if nearest.len() > 1 {
            let files: Vec<&Path> = nearest.iter().map(|(file, _)| file.as_path()).collect();
            nearest = nearest_files(&files, path).into_iter().map(|index| nearest[index]).collect();
        }
        let is_neighbour =
            |(file, _): &&LocatedDefinition| paths::normalised(file).parent() == paths::normalised(path).parent();
        if !foreign_definitions.is_empty() && !nearest.iter().any(is_neighbour) && !caller.has_main_program {
            let is_last_resort = nearest.is_empty();
            nearest
                .extend(foreign_definitions.into_iter().filter(|candidate| is_last_resort || is_neighbour(candidate)));
        }
        let mut fingerprints = FxHashSet::default();
        nearest.retain(|(_, definition)| fingerprints.insert(definition.fingerprint));
        nearest
    }
}
