//! Merges the summaries that one module has in several configurations of the preprocessor.
//!
//! The result declares the names of all branches. Where the declarations of a name differ, it keeps the properties that
//! they share, such as the type and the rank. If they share nothing, the name is omitted and the module or type is
//! marked *open*: it may declare names that are not listed.

use std::collections::HashMap;

use rustc_hash::{FxHashMap, FxHashSet};

use super::constant::Constant;
use super::declared::{
    Declared, DeclaredDerivedType, DeclaredKind, DeclaredShape, DeclaredType, ModuleSummary, Properties,
};
use super::summary::renumber;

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
        let numbers = type_numbers(&mut merged.types, &variant.types);
        components.resize_with(merged.types.len(), MergedDeclarations::default);
        for (declared, index) in variant.types.into_iter().zip(0..) {
            let (into, components) =
                (&mut merged.types[numbers[&index] as usize], &mut components[numbers[&index] as usize]);
            into.is_open |= declared.is_open || declared.parent != into.parent;
            let bindings = declared.bindings.into_iter().filter(|binding| !into.bindings.contains(binding));
            into.bindings.extend(bindings.collect::<Vec<_>>());
            components.add(declared.components, &numbers);
        }
        let known = symbols.declarations.len() as u32;
        let positions = symbols.add(variant.symbols, &numbers);
        merged.order.extend(variant.order.iter().map(|&index| positions[index as usize]).filter(|&new| new >= known));
        for (name, is_private) in variant.access.private {
            *merged.access.private.entry(name).or_insert(true) &= is_private;
        }
        variant.external_functions.retain(|new| merged.external_functions.iter().all(|known| known.name != new.name));
        merged.external_functions.extend(variant.external_functions);
        merged.access.default_private |= variant.access.default_private;
        merged.is_open |= variant.is_open;
        merged.fingerprint = merged.fingerprint.rotate_left(1) ^ variant.fingerprint;
        (merged.name, merged.file, merged.host) = (variant.name, variant.file, variant.host);
    }
    for (declared, components) in merged.types.iter_mut().zip(components) {
        declared.is_open |= !components.conflicts.is_empty();
        declared.components = components.finish().0;
    }
    // A name that one branch declares and another imports has no common declaration either.
    let imported = merged.uses.iter().flat_map(|declared| declared.remote_of.keys());
    let imported: Vec<u32> = imported.filter_map(|name| symbols.positions.get(name).copied()).collect();
    let is_data = |&index: &u32| {
        matches!(symbols.declarations[index as usize].kind, DeclaredKind::Data | DeclaredKind::Parameter(_))
    };
    let imported: Vec<u32> = imported.into_iter().filter(is_data).collect();
    for &index in &imported {
        let name = &symbols.declarations[index as usize].name;
        merged.uses.iter_mut().for_each(|declared| drop(declared.remote_of.remove(name)));
    }
    symbols.conflicts.extend(imported);
    merged.is_open |= !symbols.conflicts.is_empty();
    let (declarations, positions) = symbols.finish();
    merged.order = merged.order.iter().filter_map(|&index| positions[index as usize]).collect();
    ModuleSummary { symbols: declarations, ..merged }
}

/// Merges the USE statements of a module's variants (one per configuration). If one variant uses every module that the
/// others use, all USE statements are kept. Otherwise some modules are alternatives, which may declare one name
/// differently, and only the modules that every variant uses are kept.
fn merge_uses(merged: &mut ModuleSummary, variants: &[ModuleSummary]) {
    let uses = |variant: &ModuleSummary, module: &str| variant.uses.iter().any(|declared| declared.module == module);
    let all = || variants.iter().flat_map(|variant| &variant.uses);
    let has_alternatives = !variants.iter().any(|variant| all().all(|declared| uses(variant, &declared.module)));
    for declared in all() {
        let is_kept = !has_alternatives || variants.iter().all(|variant| uses(variant, &declared.module));
        if is_kept && !merged.uses.contains(declared) {
            merged.uses.push(declared.clone());
        }
    }
    merged.is_open |= has_alternatives;
}

/// Maps the index of each derived type in one configuration's summary to its index in `merged`. A type that is not yet
/// in `merged` is added without components and bindings.
fn type_numbers(
    merged: &mut Vec<DeclaredDerivedType<String>>,
    types: &[DeclaredDerivedType<String>],
) -> HashMap<u32, u32> {
    let known = merged.len();
    let number = |declared: &DeclaredDerivedType<String>| {
        let namesake = merged[..known].iter().position(|other| declared.name.is_some() && other.name == declared.name);
        namesake.unwrap_or_else(|| {
            let (name, parent) = (declared.name.clone(), declared.parent.clone());
            merged.push(DeclaredDerivedType {
                name,
                parent,
                components: Vec::new(),
                bindings: Vec::new(),
                is_open: false,
            });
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
        let add = |mut declared: Declared<String>| {
            renumber(&mut declared, type_numbers);
            let position = *self.positions.entry(declared.name.clone()).or_insert(self.declarations.len() as u32);
            match self.declarations.get_mut(position as usize) {
                Some(known) => self.conflicts.extend((!keep_common_part(known, &declared)).then_some(position)),
                None => self.declarations.push(declared),
            }
            position
        };
        declarations.into_iter().map(add).collect()
    }

    /// Returns the merged declarations, omitting those that conflict between configurations, and a map from the old
    /// indices to the new indices.
    fn finish(self) -> (Vec<Declared<String>>, Vec<Option<u32>>) {
        let (mut kept, mut positions) = (Vec::new(), Vec::new());
        for (declared, position) in self.declarations.into_iter().zip(0..) {
            let is_kept = !self.conflicts.contains(&position);
            positions.push(is_kept.then_some(kept.len() as u32));
            kept.extend(is_kept.then_some(declared));
        }
        (kept, positions)
    }
}

/// Replaces each property of `known` that differs from `other` by "unknown". Returns false if the two declarations have
/// nothing useful in common.
fn keep_common_part(known: &mut Declared<String>, other: &Declared<String>) -> bool {
    match (&mut known.kind, &other.kind) {
        (own, other) if *own == *other => {}
        (DeclaredKind::Parameter(value), DeclaredKind::Parameter(_)) => *value = Constant::Unknown,
        (DeclaredKind::Function(interface), DeclaredKind::Function(_))
        | (DeclaredKind::Subroutine(interface), DeclaredKind::Subroutine(_)) => *interface = None,
        (DeclaredKind::Generic(specifics, namesake), DeclaredKind::Generic(others, other)) if *namesake == *other => {
            let new: Vec<String> = others.iter().filter(|name| !specifics.contains(name)).cloned().collect();
            specifics.extend(new);
        }
        _ => return false,
    }
    known.properties.protected |= other.properties.protected;
    known.properties == Properties { protected: known.properties.protected, ..other.properties }
        && keep_common_type(known.type_.as_mut(), other.type_.as_ref())
        && keep_common_shape(known.shape.as_mut(), other.shape.as_ref())
}

fn keep_common_type(known: Option<&mut DeclaredType<String>>, other: Option<&DeclaredType<String>>) -> bool {
    match (known, other) {
        (Some(known), Some(other)) => {
            keep_if_equal(&mut known.kind, other.kind.as_ref());
            keep_if_equal(&mut known.length, other.length.as_ref());
            known.base == other.base
        }
        (known, other) => known.is_none() && other.is_none(),
    }
}

fn keep_common_shape(known: Option<&mut DeclaredShape<String>>, other: Option<&DeclaredShape<String>>) -> bool {
    match (known, other) {
        (Some(known), Some(other)) => {
            for (own, other) in known.dimensions.iter_mut().zip(&other.dimensions) {
                keep_if_equal(&mut own.lower, other.lower.as_ref());
                keep_if_equal(&mut own.upper, other.upper.as_ref());
            }
            known.rank == other.rank
        }
        (known, other) => known.is_none() && other.is_none(),
    }
}

fn keep_if_equal(known: &mut Option<Constant<String>>, other: Option<&Constant<String>>) {
    if known.as_ref() != other {
        *known = Some(Constant::Unknown);
    }
}
