//! Hashes the contents of a module index by name, so that a result depends only on the names that it looked up.
//!
//! An entry that refers to another by name needs no hash of the other, because following the reference is a lookup too.

use std::hash::{Hash, Hasher};

use camfort_source::dependencies::{FactDigests, FactKey, FactKind};
use rustc_hash::FxHashMap;

use super::{ModuleEntry, ModuleIndex, ModuleSymbol, UseTarget};
use crate::names::entity::EntityProperties;
use crate::names::symbol::DerivedTypeTable;

/// Returns the key of all declarations of a name.
pub(super) fn name_key(name: &str) -> FactKey {
    FactKey::new(FactKind::Declaration, name)
}

/// Returns the key of a name that a module imports for itself only, which does not concern the module's users.
pub(super) fn private_import_key(module: &ModuleEntry, name: &str) -> FactKey {
    FactKey::new(FactKind::Declaration, &(&module.name, name))
}

/// Returns the key of the list of a module's USE statements.
pub(super) fn uses_key(module: &ModuleEntry) -> FactKey {
    private_import_key(module, "")
}

impl ModuleIndex {
    /// Adds a hash of each declaration of the project to `digests`. The hashes are comparable only between indices with
    /// the same [`ModuleIndex::type_names`].
    pub fn add_digests(&self, digests: &mut FactDigests) {
        self.top_layer.modules.iter().for_each(|module| self.add_module(module, digests));
        for (id, table) in self.top_layer.types.iter().enumerate() {
            let DerivedTypeTable {
                name,
                parent,
                is_incomplete,
                components,
                module,
                unit,
                bindings,
                constructors,
                by_name: _,
            } = table;
            digests.add(name_key(name), &(id, parent, is_incomplete, components, module, unit, bindings, constructors));
        }
        for (name, function) in &self.top_layer.external_functions {
            digests.add(name_key(name), &function.file);
        }
    }

    /// Returns the module and name of each derived type, in the order of their ids.
    pub fn type_names(&self) -> Vec<(Option<&str>, &str)> {
        self.top_layer.types.iter().map(|table| (table.module.as_deref(), table.name.as_str())).collect()
    }

    fn add_module(&self, module: &ModuleEntry, digests: &mut FactDigests) {
        let identity =
            |id: u32| self.view().module(id).map(|entry| (&entry.name, &entry.file, entry.tied_modules.len()));
        let target = |target: UseTarget| target.module().map(identity);
        let module_identity =
            (&module.name, &module.file, module.tied_modules.iter().map(|&id| identity(id)).collect::<Vec<_>>());
        // The order of the USE statements counts only among those that may supply the same name.
        let (mut unrestricted_uses, mut suppliers) = (Vec::new(), FxHashMap::<&str, u32>::default());
        for (import, use_target) in &module.uses {
            let source = (&module_identity, &import.module, target(*use_target), unrestricted_uses.len());
            for (local, remote) in &import.remote_by_local {
                let rank = *suppliers.entry(local).and_modify(|rank| *rank += 1).or_default();
                let is_public = module.access.is_public(local);
                let key = if is_public { name_key(local) } else { private_import_key(module, local) };
                digests.add(key, &(&source, remote, rank));
            }
            if !import.only {
                import.renamed.iter().for_each(|remote| digests.add(name_key(remote), &source));
                unrestricted_uses.push((&import.module, target(*use_target)));
            }
        }
        let targets = Vec::from_iter(module.uses.iter().map(|(_, use_target)| target(*use_target)));
        digests.add(uses_key(module), &(&module_identity, targets));
        let cycle = (&module.cycle, module.cycle_members.iter().map(|&id| identity(id)).collect::<Vec<_>>());
        let (host, is_private) = (module.host.map(identity), module.access.default_private);
        digests.add(module.key, &(&module_identity, host, unrestricted_uses, is_private, module.is_incomplete, cycle));
        for (name, is_private) in &module.access.is_private_by_name {
            digests.add(name_key(name), &(&module_identity, is_private));
        }
        for ModuleSymbol { name, properties, attributes } in &module.symbols {
            digests.add(name_key(name), &(&module_identity, properties, attributes));
        }
    }
}

impl Hash for EntityProperties {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        let EntityProperties { kind, type_, shape, elements, real_values } = self;
        let real_bits = real_values.iter().flat_map(|values| values.iter().map(|value| value.to_bits()));
        (kind, type_, shape, elements, Vec::from_iter(real_bits)).hash(hasher);
    }
}
