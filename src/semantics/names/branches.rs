//! Merges the summaries that one module has in several configurations of the preprocessor.
//!
//! The result declares the names of all branches. Where the declarations of a name differ, it keeps the properties that
//! they share, such as the type and the rank. If they share nothing, the name is omitted and the module or type is
//! marked *open*: it may declare names that are not listed.

use std::collections::HashMap;

use rustc_hash::{FxHashMap, FxHashSet};

use super::constant::Constant;
use super::declared::{
    Declared, DeclaredDerivedType, DeclaredInterface, DeclaredKind, DeclaredShape, DeclaredType, ModuleSummary,
    Properties,
};
use super::summary::renumber_types;

/// Returns one summary for each module of a file, given the file's summaries in each of its configurations.
pub fn merge_branches(summaries: Vec<ModuleSummary>) -> Vec<ModuleSummary> {
    let mut modules: Vec<Vec<ModuleSummary>> = Vec::new();
    let mut indices: FxHashMap<String, usize> = FxHashMap::default();
    for summary in summaries {
        let index = *indices.entry(summary.name.clone()).or_insert(modules.len());
        modules.resize_with(modules.len().max(index + 1), Vec::new);
        if !modules[index].contains(&summary) {
            modules[index].push(summary);
        }
    }
    modules.into_iter().map(merge_module).collect()
}

fn merge_module(variants: Vec<ModuleSummary>) -> ModuleSummary {
    let mut merged = ModuleSummary { is_merged: true, ..ModuleSummary::default() };
    merge_uses(&mut merged, &variants);
    let mut symbols = MergedDeclarations::default();
    let mut components: Vec<MergedDeclarations> = Vec::new();
    for mut variant in variants {
        let type_numbers = map_type_indices(&mut merged.types, &variant.types);
        components.resize_with(merged.types.len(), MergedDeclarations::default);
        for (derived_type, index) in variant.types.into_iter().zip(0..) {
            let (merged_type, components) =
                (&mut merged.types[type_numbers[&index] as usize], &mut components[type_numbers[&index] as usize]);
            merged_type.is_incomplete |= derived_type.is_incomplete || derived_type.parent != merged_type.parent;
            let bindings = derived_type.bindings.into_iter().filter(|binding| !merged_type.bindings.contains(binding));
            merged_type.bindings.extend(bindings.collect::<Vec<_>>());
            components.add(derived_type.components, &type_numbers);
        }
        let old_count = symbols.declarations.len() as u32;
        let positions = symbols.add(variant.symbols, &type_numbers);
        let mentions = variant.mention_order.iter().map(|&index| positions[index as usize]);
        merged.mention_order.extend(mentions.filter(|&new| new >= old_count));
        for (name, is_private) in variant.access.is_private_by_name {
            *merged.access.is_private_by_name.entry(name).or_insert(true) &= is_private;
        }
        variant.external_functions.retain(|new| merged.external_functions.iter().all(|old| old.name != new.name));
        merged.external_functions.extend(variant.external_functions);
        merged.access.default_private |= variant.access.default_private;
        merged.is_incomplete |= variant.is_incomplete;
        merged.fingerprint = merged.fingerprint.rotate_left(1) ^ variant.fingerprint;
        (merged.name, merged.file, merged.host) = (variant.name, variant.file, variant.host);
    }
    for (derived_type, components) in merged.types.iter_mut().zip(components) {
        derived_type.is_incomplete |= !components.conflicts.is_empty();
        derived_type.components = components.finish().0;
    }
    // A name that one branch declares and another imports has no common declaration either.
    let imported_names = merged.uses.iter().flat_map(|import| import.remote_by_local.keys());
    let imports: Vec<u32> = imported_names.filter_map(|name| symbols.positions.get(name).copied()).collect();
    let is_data = |&index: &u32| {
        matches!(symbols.declarations[index as usize].kind, DeclaredKind::Data | DeclaredKind::Parameter(_))
    };
    let imports: Vec<u32> = imports.into_iter().filter(is_data).collect();
    for &index in &imports {
        let name = &symbols.declarations[index as usize].name;
        merged.uses.iter_mut().for_each(|import| drop(import.remote_by_local.remove(name)));
    }
    symbols.conflicts.extend(imports);
    merged.is_incomplete |= !symbols.conflicts.is_empty();
    let (declarations, positions) = symbols.finish();
    merged.mention_order = merged.mention_order.iter().filter_map(|&index| positions[index as usize]).collect();
    ModuleSummary { symbols: declarations, ..merged }
}

/// Merges the USE statements of a module's variants (one per configuration). If one variant uses every module that the
/// others use, all USE statements are kept. Otherwise some modules are alternatives, which may declare one name
/// differently, and only the modules that every variant uses are kept.
fn merge_uses(merged: &mut ModuleSummary, variants: &[ModuleSummary]) {
    let uses = |variant: &ModuleSummary, module: &str| variant.uses.iter().any(|import| import.module == module);
    let all_uses = || variants.iter().flat_map(|variant| &variant.uses);
    let has_alternatives = !variants.iter().any(|variant| all_uses().all(|import| uses(variant, &import.module)));
    for import in all_uses() {
        let should_keep = !has_alternatives || variants.iter().all(|variant| uses(variant, &import.module));
        if should_keep && !merged.uses.contains(import) {
            merged.uses.push(import.clone());
        }
    }
    // A local name that the branches give to different entities is unknown.
    let mut remote_names: FxHashMap<&String, FxHashSet<&String>> = FxHashMap::default();
    for (local, remote) in all_uses().flat_map(|import| &import.remote_by_local) {
        remote_names.entry(local).or_default().insert(remote);
    }
    let count_in = |variant: &ModuleSummary, local| {
        variant.uses.iter().filter(|import| import.remote_by_local.contains_key(local)).count()
    };
    remote_names.retain(|local, remotes| variants.iter().all(|variant| count_in(variant, *local) < remotes.len()));
    for import in &mut merged.uses {
        import.remote_by_local.retain(|local, _| !remote_names.contains_key(local));
    }
    merged.is_incomplete |= has_alternatives || !remote_names.is_empty();
}

/// Maps the index of each derived type in one configuration's summary to its index in `merged`. A type that is not yet
/// in `merged` is added without components and bindings.
fn map_type_indices(
    merged: &mut Vec<DeclaredDerivedType<String>>,
    types: &[DeclaredDerivedType<String>],
) -> HashMap<u32, u32> {
    let old_count = merged.len();
    let number = |derived_type: &DeclaredDerivedType<String>| {
        let existing =
            merged[..old_count].iter().position(|old| derived_type.name.is_some() && old.name == derived_type.name);
        existing.unwrap_or_else(|| {
            let (components, bindings) = (Vec::new(), Vec::new());
            merged.push(DeclaredDerivedType { components, bindings, is_incomplete: false, ..derived_type.clone() });
            merged.len() - 1
        }) as u32
    };
    (0..).zip(types.iter().map(number)).collect()
}

/// The declarations of a module, or the components of a type, merged over the configurations seen so far.
#[derive(Default)]
struct MergedDeclarations {
    declarations: Vec<Declared<String>>,
    positions: FxHashMap<String, u32>,
    /// The indices of the names whose declarations have nothing in common across the configurations.
    conflicts: FxHashSet<u32>,
}

impl MergedDeclarations {
    /// Merges in the declarations from one preprocessor configuration, and returns their indices in the merged list.
    fn add(&mut self, declarations: Vec<Declared<String>>, type_numbers: &HashMap<u32, u32>) -> Vec<u32> {
        let add = |mut declaration: Declared<String>| {
            renumber_types(&mut declaration, type_numbers);
            let position = *self.positions.entry(declaration.name.clone()).or_insert(self.declarations.len() as u32);
            match self.declarations.get_mut(position as usize) {
                Some(existing) => {
                    self.conflicts.extend((!keep_common_part(existing, &declaration)).then_some(position))
                }
                None => self.declarations.push(declaration),
            }
            position
        };
        declarations.into_iter().map(add).collect()
    }

    /// Returns the merged declarations, omitting those that conflict between configurations, and a map from the old
    /// indices to the new indices.
    fn finish(self) -> (Vec<Declared<String>>, Vec<Option<u32>>) {
        let (mut declarations, mut positions) = (Vec::new(), Vec::new());
        for (declaration, position) in self.declarations.into_iter().zip(0..) {
            let is_consistent = !self.conflicts.contains(&position);
            positions.push(is_consistent.then_some(declarations.len() as u32));
            declarations.extend(is_consistent.then_some(declaration));
        }
        (declarations, positions)
    }
}

/// Replaces each property of `merged` that differs from `variant` by "unknown". Returns false if the two declarations
/// have nothing useful in common.
fn keep_common_part(merged: &mut Declared<String>, variant: &Declared<String>) -> bool {
    match (&mut merged.kind, &variant.kind) {
        (merged_kind, variant_kind) if *merged_kind == *variant_kind => {}
        (DeclaredKind::Parameter(value), DeclaredKind::Parameter(_)) => *value = Constant::Unknown,
        (DeclaredKind::Parameter(_), DeclaredKind::Data) => merged.kind = DeclaredKind::Data,
        (DeclaredKind::Data, DeclaredKind::Parameter(_)) => {}
        (DeclaredKind::Function(interface), DeclaredKind::Function(variant_interface))
        | (DeclaredKind::Subroutine(interface), DeclaredKind::Subroutine(variant_interface)) => {
            let pair = interface.as_mut().zip(variant_interface.as_ref());
            if !pair.is_some_and(|(interface, variant_interface)| keep_common_interface(interface, variant_interface)) {
                *interface = None;
            }
        }
        (
            DeclaredKind::Generic(specifics, merged_interface),
            DeclaredKind::Generic(variant_specifics, variant_interface),
        ) if *merged_interface == *variant_interface => {
            let new: Vec<String> = variant_specifics.iter().filter(|name| !specifics.contains(name)).cloned().collect();
            specifics.extend(new);
        }
        _ => return false,
    }
    // An object whose storage differs between the branches may have any of these attributes.
    let with_storage_of = |base: Properties, other: Properties| Properties {
        protected: base.protected || other.protected,
        allocatable: base.allocatable || other.allocatable,
        pointer: base.pointer || other.pointer,
        target: base.target || other.target,
        saved: base.saved || other.saved,
        ..base
    };
    merged.attributes = with_storage_of(merged.attributes, variant.attributes);
    merged.attributes == with_storage_of(variant.attributes, merged.attributes)
        && keep_common_type(merged.type_.as_mut(), variant.type_.as_ref())
        && keep_common_shape(merged.shape.as_mut(), variant.shape.as_ref())
}

/// Like [`keep_common_part`], for an interface. Only the bounds, kinds and lengths of its arguments may differ.
fn keep_common_interface(merged: &mut DeclaredInterface<String>, variant: &DeclaredInterface<String>) -> bool {
    let keep_common =
        |merged: &mut Option<Declared<String>>, variant: &Option<Declared<String>>| match (merged, variant) {
            (Some(merged), Some(variant)) => {
                merged.name == variant.name
                    && merged.attributes == variant.attributes
                    && keep_common_part(merged, variant)
            }
            (merged, variant) => merged.is_none() && variant.is_none(),
        };
    let prefixes = |interface: &DeclaredInterface<String>| {
        (interface.is_elemental, interface.is_pure, interface.is_external, interface.is_bind_c)
    };
    prefixes(merged) == prefixes(variant)
        && merged.dummies.len() == variant.dummies.len()
        && merged.dummies.iter_mut().zip(&variant.dummies).all(|(merged, variant)| keep_common(merged, variant))
        && keep_common(&mut merged.result, &variant.result)
}

fn keep_common_type(merged: Option<&mut DeclaredType<String>>, variant: Option<&DeclaredType<String>>) -> bool {
    match (merged, variant) {
        (Some(merged), Some(variant)) => {
            keep_if_equal(&mut merged.kind, variant.kind.as_ref());
            keep_if_equal(&mut merged.length, variant.length.as_ref());
            merged.base == variant.base
        }
        (merged, variant) => merged.is_none() && variant.is_none(),
    }
}

fn keep_common_shape(merged: Option<&mut DeclaredShape<String>>, variant: Option<&DeclaredShape<String>>) -> bool {
    match (merged, variant) {
        (Some(merged), Some(variant)) => {
            for (merged_dimension, variant_dimension) in merged.dimensions.iter_mut().zip(&variant.dimensions) {
                keep_if_equal(&mut merged_dimension.lower, variant_dimension.lower.as_ref());
                keep_if_equal(&mut merged_dimension.upper, variant_dimension.upper.as_ref());
            }
            merged.rank == variant.rank
        }
        (merged, variant) => merged.is_none() && variant.is_none(),
    }
}

fn keep_if_equal(merged: &mut Option<Constant<String>>, variant: Option<&Constant<String>>) {
    if merged.as_ref() != variant {
        *merged = Some(Constant::Unknown);
    }
}
