//! The effect of a call on the locks of OpenMP, which a program often sets and unsets through its own procedures.

use std::cell::RefCell;
use std::path::PathBuf;

use camfort_project::program::calls::call_site;
use camfort_project::workspace::FileView;
use camfort_semantics::names::{ExpressionContext, SpecificName};
use camfort_semantics::procedures::{FileProcedures, ProcedureLocation};
use camfort_source::limits;
use camfort_syntax::visit::{Access, walk_references};
use camfort_syntax::{Reference, StatementId, UnitId};
use rustc_hash::FxHashMap;

/// The maximum number of nested wrappers around a lock routine.
const MAX_DEPTH: usize = 8;

/// The effect of a call on the locks that its thread holds.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum LockEffect {
    Acquires,
    Releases,
}

/// A cache of the lock effects of procedures, keyed by file, module and name.
#[derive(Default)]
pub(super) struct LockEffects(RefCell<FxHashMap<(PathBuf, String), Option<LockEffect>>>);

/// A file whose calls are examined.
#[derive(Clone, Copy)]
pub(super) struct CallingFile<'a> {
    pub view: &'a FileView<'a>,
    pub procedures: &'a FileProcedures<'a>,
}

impl LockEffects {
    /// Returns the effect of a call, or `None` if the call is not known to leave a lock set or unset.
    pub(super) fn call_effect(&self, file: CallingFile<'_>, id: StatementId, call: &Reference) -> Option<LockEffect> {
        self.effect_at(file, id, call, 0)
    }

    fn effect_at(&self, file: CallingFile<'_>, id: StatementId, call: &Reference, depth: usize) -> Option<LockEffect> {
        match file.procedures.tree.names.text(call.parts.last()?.name.name) {
            "omp_set_lock" | "omp_set_nest_lock" | "omp_test_lock" | "omp_test_nest_lock" => Some(LockEffect::Acquires),
            "omp_unset_lock" | "omp_unset_nest_lock" => Some(LockEffect::Releases),
            _ if limits::reached!(MAX_DEPTH, depth >= MAX_DEPTH) => None,
            _ => callees(file.procedures, id, call).iter().find_map(|&callee| self.callee_effect(file, callee, depth)),
        }
    }

    fn callee_effect(&self, file: CallingFile<'_>, callee: ProcedureLocation<'_>, depth: usize) -> Option<LockEffect> {
        let key = match callee {
            ProcedureLocation::ThisFile(unit) => (file.view.path().to_path_buf(), file.procedures.tree.unit_path(unit)),
            ProcedureLocation::OtherFile { file, module, name } => (file.to_path_buf(), format!("{}::{name}", module?)),
        };
        if let Some(&cached_effect) = self.0.borrow().get(&key) {
            return cached_effect;
        }
        // A recursive call has no effect.
        self.0.borrow_mut().insert(key.clone(), None);
        let effect = match callee {
            ProcedureLocation::ThisFile(unit) => self.body_effect(file, unit, depth + 1),
            ProcedureLocation::OtherFile { file: path, module, name } => {
                let view = &file.view.project().read(path).ok().filter(mentions_lock)?.in_openmp_build();
                let procedures = &FileProcedures::new(view.tree(), view.names());
                let unit = procedures.module_procedure_location(module?, None, name)?.unit_in_this_file()?;
                self.body_effect(CallingFile { view, procedures }, unit, depth + 1)
            }
        };
        self.0.borrow_mut().insert(key, effect);
        effect
    }

    /// Returns the effect of a procedure that only acquires locks, or only releases them.
    fn body_effect(&self, file: CallingFile<'_>, unit: UnitId, depth: usize) -> Option<LockEffect> {
        let (tree, mut effects) = (file.procedures.tree, Vec::new());
        for &id in file.procedures.statements(unit) {
            walk_references(&tree.names, &tree.statements[id].kind, &mut |reference, access| {
                if access == Access::Called || reference.parts.last().is_some_and(|last| !last.lists.is_empty()) {
                    effects.extend(self.effect_at(file, id, reference, depth));
                }
            });
        }
        effects.dedup();
        if let [effect] = effects[..] { Some(effect) } else { None }
    }
}

/// Tests whether a file has a word that may name a lock or a lock routine. Other files need not be parsed.
fn mentions_lock(view: &FileView<'_>) -> bool {
    let text = view.bytes().to_ascii_lowercase();
    memchr::memmem::find_iter(&text, b"lock").any(|offset| !matches!(text[..offset].last(), Some(b'b' | b'c')))
}

/// Returns the known procedures that a reference may call: by name, through a generic name, or through a binding.
fn callees<'a>(procedures: &'a FileProcedures<'a>, id: StatementId, call: &'a Reference) -> Vec<ProcedureLocation<'a>> {
    let context = ExpressionContext { tree: procedures.tree, resolved: procedures.resolved, statement: id };
    let specifics = call_site(context, call).map_or(Vec::new(), |site| site.specifics());

    let locations = specifics.into_iter().filter_map(|specific| match specific.name {
        SpecificName::Symbol(symbol) => procedures.location(symbol),
        SpecificName::InModule(origin) => {
            procedures.module_procedure_location(origin.module, Some(origin.file), origin.name)
        }
        SpecificName::External(name) => procedures.external_in_this_file(name)?.map(ProcedureLocation::ThisFile),
    });
    locations.collect()
}
