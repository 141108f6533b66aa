//! Makes ambiguous names unique. A package often contains several programs, each with its own main program, its own
//! `decode` and its own COMMON block `/data/`.
//!
//! Units with the same name in several files are renamed to `name (file)`. A reference from another file resolves to
//! the unit in the nearest file. A COMMON block whose arrays had several different declarations is split into several
//! blocks, named after their old declarations: `/data (4,n)/x`.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;

use camfort_syntax::UnitKind;
use rustc_hash::{FxHashMap, FxHashSet};

use super::snapshot::{Snapshot, StatementSnapshot, UnitSnapshot, outermost_name, subscripts_text};

/// Returns the name of a program unit without the names of its hosts and without the ` (file)` suffix that makes it
/// unique.
pub(super) fn plain_name(unit: &str) -> &str {
    let unqualified_name = unit.rsplit("::").next().unwrap_or(unit);
    unqualified_name.split_once(" (").map_or(unqualified_name, |(name, _)| name)
}

/// Returns the file whose path shares the most directories with `to`. In a tie, the first file wins.
pub(super) fn nearest_file<'f, F: AsRef<str>>(files: impl IntoIterator<Item = &'f F>, to: &str) -> Option<&'f F> {
    let common = |file: &str| {
        let (file_components, target_components) = (Path::new(file).components(), Path::new(to).components());
        file_components.zip(target_components).take_while(|(left, right)| left == right).count()
    };
    files.into_iter().min_by_key(|&file| std::cmp::Reverse(common(file.as_ref())))
}

/// Disambiguates the names of units that occur in several files, consistently in both programs.
pub(super) fn disambiguate_units(old: &mut Snapshot, new: &mut Snapshot) {
    let owners = [&*old, &*new].map(files_by_unit);
    let in_several: FxHashSet<String> = owners
        .iter()
        .flat_map(|owners| owners.iter().filter(|(_, files)| files.len() > 1).map(|(name, _)| name.clone()))
        .collect();
    if in_several.is_empty() {
        return;
    }
    let new_name = |side: ProgramVersion, unit: &UnitSnapshot, name: &str| -> Option<String> {
        let top = outermost_name(name);
        if !in_several.contains(top) {
            return None;
        }
        let files = owners[side as usize].get(top)?;
        let owner = if files.contains(&unit.file) { &unit.file } else { nearest_file(files, &unit.file)? };
        Some(format!("{top} ({owner}){}", &name[top.len()..]))
    };
    rename_arrays(old, new, &new_name);
    for (side, snapshot) in [(ProgramVersion::Old, old), (ProgramVersion::New, new)] {
        for unit in &mut snapshot.units {
            if let Some(name) = new_name(side, unit, &unit.name) {
                unit.name = name;
            }
        }
    }
}

/// Maps the name of each top-level unit to the files that define such a unit.
fn files_by_unit(snapshot: &Snapshot) -> FxHashMap<String, BTreeSet<String>> {
    let mut owners: FxHashMap<String, BTreeSet<String>> = FxHashMap::default();
    for unit in snapshot.units.iter().filter(|unit| unit.kind != UnitKind::InterfaceBody && !unit.name.contains("::")) {
        owners.entry(unit.name.clone()).or_default().insert(unit.file.clone());
    }
    owners
}

/// The old or the new version of a program.
#[derive(Clone, Copy)]
enum ProgramVersion {
    Old,
    New,
}

/// A callback that returns the replacement name for an array in a unit of one program version, or `None` to keep the
/// name.
type ArrayRenamer<'n> = &'n dyn Fn(ProgramVersion, &UnitSnapshot, &str) -> Option<String>;

/// Renames arrays throughout both snapshots. Statement lists that the snapshots share in memory stay shared if the same
/// renamings apply to both.
fn rename_arrays(old: &mut Snapshot, new: &mut Snapshot, new_name: ArrayRenamer<'_>) {
    let names = |side: ProgramVersion, snapshot: &Snapshot| -> Vec<ArrayRenamings> {
        snapshot.units.iter().map(|unit| array_renamings(unit, side, new_name)).collect()
    };
    let (old_names, new_names) = (names(ProgramVersion::Old, old), names(ProgramVersion::New, new));
    let by_statements: FxHashMap<*const Vec<StatementSnapshot>, usize> =
        new.units.iter().enumerate().map(|(index, unit)| (Arc::as_ptr(&unit.statements), index)).collect();
    let mut shared: Vec<(usize, usize)> = Vec::new();
    for (old_index, unit) in old.units.iter_mut().enumerate() {
        let new_index = by_statements.get(&Arc::as_ptr(&unit.statements)).copied();
        if let Some(new_index) = new_index.filter(|&new_index| old_names[old_index] == new_names[new_index]) {
            // Drop this reference for now, so that the new unit can rename the statements without copying them.
            unit.statements = Arc::default();
            shared.push((old_index, new_index));
        }
    }
    for (side, snapshot, names) in
        [(ProgramVersion::Old, &mut *old, old_names), (ProgramVersion::New, &mut *new, new_names)]
    {
        for (unit, names) in snapshot.units.iter_mut().zip(&names) {
            rename_arrays_in(unit, names, &|unit, array| new_name(side, unit, array));
        }
    }
    for (before, new_index) in shared {
        old.units[before].statements = Arc::clone(&new.units[new_index].statements);
    }
}

/// A map from array names to their replacements.
type ArrayRenamings = FxHashMap<Arc<str>, Arc<str>>;

/// Returns the replacement names of the arrays that a unit uses.
fn array_renamings(unit: &UnitSnapshot, side: ProgramVersion, new_name: ArrayRenamer<'_>) -> ArrayRenamings {
    let mut seen_arrays: FxHashSet<&str> = FxHashSet::default();
    let mut names = ArrayRenamings::default();
    for array_use in unit.statements.iter().flat_map(|statement| &statement.uses) {
        if seen_arrays.insert(&array_use.array)
            && let Some(name) = new_name(side, unit, &array_use.array)
        {
            names.insert(Arc::clone(&array_use.array), name.into());
        }
    }
    names
}

/// Renames the arrays that a unit declares, and applies the given renamings to the arrays that the unit uses.
fn rename_arrays_in(
    unit: &mut UnitSnapshot,
    names: &ArrayRenamings,
    declared: &dyn Fn(&UnitSnapshot, &str) -> Option<String>,
) {
    let declared: Vec<Option<String>> = unit.arrays.iter().map(|array| declared(unit, &array.array)).collect();
    for (array, name) in unit.arrays.iter_mut().zip(declared) {
        if let Some(name) = name {
            array.array = name;
        }
    }
    // The statements stay shared if none is renamed.
    if names.is_empty() || unit.statements.is_empty() {
        return;
    }
    for array_use in Arc::make_mut(&mut unit.statements).iter_mut().flat_map(|statement| &mut statement.uses) {
        if let Some(name) = names.get(&array_use.array) {
            array_use.array = Arc::clone(name);
        }
    }
}

/// Gives distinct names to COMMON blocks that share a name but were declared differently in the old version. `pairs`
/// lists the matched units.
pub(super) fn disambiguate_common_blocks(old: &mut Snapshot, new: &mut Snapshot, pairs: &[(usize, usize)]) {
    let old_of: FxHashMap<usize, usize> = pairs.iter().map(|&(old, new)| (new, old)).collect();
    let bounds = |unit: &UnitSnapshot, array: &str| {
        let declared = unit.arrays.iter().find(|declared| declared.array == array)?;
        Some(subscripts_text(Some(&declared.bounds)))
    };
    // Find the old declaration of each array, by its new declaration and for each unit.
    let mut groups: FxHashMap<String, FxHashSet<String>> = FxHashMap::default();
    let mut group_by_new_bounds: FxHashMap<(String, String), String> = FxHashMap::default();
    let mut new_group_by_member: FxHashMap<(String, String), String> = FxHashMap::default();
    let mut old_group_by_member: FxHashMap<(String, String), String> = FxHashMap::default();
    for unit in &old.units {
        for declared in unit.arrays.iter().filter(|declared| declared.array.starts_with('/')) {
            let old_bounds = subscripts_text(Some(&declared.bounds));
            groups.entry(declared.array.clone()).or_default().insert(old_bounds.clone());
            old_group_by_member.insert((unit.name.clone(), declared.array.clone()), old_bounds);
        }
    }
    for matched in [true, false] {
        for (new_index, unit) in new.units.iter().enumerate() {
            for declared in unit.arrays.iter().filter(|declared| declared.array.starts_with('/')) {
                let new_bounds = subscripts_text(Some(&declared.bounds));
                let old_bounds =
                    old_of.get(&new_index).and_then(|&old_index| bounds(&old.units[old_index], &declared.array));
                if old_bounds.is_some() != matched {
                    continue;
                }
                let key = (declared.array.clone(), new_bounds.clone());
                let group = old_bounds.unwrap_or_else(|| group_by_new_bounds.get(&key).cloned().unwrap_or(new_bounds));
                group_by_new_bounds.entry(key).or_insert_with(|| group.clone());
                groups.entry(declared.array.clone()).or_default().insert(group.clone());
                new_group_by_member.insert((unit.name.clone(), declared.array.clone()), group);
            }
        }
    }
    groups.retain(|_, array_groups| array_groups.len() > 1);
    if groups.is_empty() {
        return;
    }
    let new_name = |side: ProgramVersion, unit: &UnitSnapshot, array: &str| -> Option<String> {
        groups.get(array)?;
        let group_of = match side {
            ProgramVersion::Old => &old_group_by_member,
            ProgramVersion::New => &new_group_by_member,
        };
        // An internal procedure uses the declarations of its host.
        let mut scopes = std::iter::successors(Some(unit.name.as_str()), |&scope| Some(scope.rsplit_once("::")?.0));
        let group = scopes.find_map(|scope| group_of.get(&(scope.to_owned(), array.to_owned())))?;
        let (block, array_name) = array.strip_prefix('/')?.rsplit_once('/')?;
        Some(format!("/{block} {group}/{array_name}"))
    };
    rename_arrays(old, new, &new_name);
}
