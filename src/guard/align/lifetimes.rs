//! Gives a work array two identities if it is allocated several times, and only some allocations have a new layout.
//!
//! - *lifetime*: an ALLOCATE statement with the statements after it, up to the next one or to the end of its block.
//!
//! If every use lies in a lifetime, no element passes from one to another, so each may have a layout of its own.

use std::ops::Range;
use std::sync::Arc;

use camfort_project::workspace::Side::{New, Old};
use camfort_semantics::identity::EntityId;

use super::dimensions::deduce_layout;
use crate::snapshot::{ArrayDeclaration, ArrayUse, DeclarationKind, Site, Snapshot, UnitSnapshot, UseKind};

/// Renames the arrays in their unedited lifetimes. `pairs` are the indices of the matched units.
pub(crate) fn separate_lifetimes([old, new]: [&mut Snapshot; 2], pairs: &[(usize, usize)]) {
    for &(old_index, new_index) in pairs {
        if Arc::ptr_eq(&old.units[old_index].statements, &new.units[new_index].statements) {
            continue;
        }
        let work_arrays = new.units[new_index].arrays.iter().filter(|array| is_work_array(array));
        for array in Vec::from_iter(work_arrays.map(|declaration| declaration.array.clone())) {
            let unit = &new.units[new_index];
            let Some(lifetimes) = unedited_lifetimes([&old.units[old_index], unit], &array) else { continue };
            if !is_confined(&array, unit, new) {
                continue;
            }
            let twin = array.with_file(Some(&format!("{}, as before", unit.file)));
            for (side, unit) in [(Old, &mut old.units[old_index]), (New, &mut new.units[new_index])] {
                rename(unit, lifetimes.iter().map(|ranges| ranges[side].clone()), [&array, &twin]);
            }
        }
    }
}

fn is_work_array(array: &ArrayDeclaration) -> bool {
    array.kind == DeclarationKind::Allocatable && !array.is_dummy_or_result && !array.is_target
}

/// Returns whether only the statements of one unit name an array: no other procedure does, and no directive.
fn is_confined(array: &EntityId, unit: &UnitSnapshot, program: &Snapshot) -> bool {
    let mut contained = program.units.iter().filter(|other| other.path.host() == Some(&unit.path));
    unit.mentions.iter().all(|mention| mention.name.written.text() != array.name())
        && contained.all(|other| other.uses().all(|array_use| array_use.array != *array))
}

/// Returns the old and the new statements of each lifetime whose uses are as before, if another has moved indices.
fn unedited_lifetimes(units: [&UnitSnapshot; 2], array: &EntityId) -> Option<Vec<[Range<usize>; 2]>> {
    let new = lifetimes(units[New], array).filter(|lifetimes| lifetimes.len() > 1)?;
    let old = lifetimes(units[Old], array).filter(|lifetimes| lifetimes.len() == new.len())?;
    let (mut unedited, mut has_moved) = (Vec::new(), false);
    for ranges in old.into_iter().zip(new).map(<[_; 2]>::from) {
        let [old, new] = [Old, New].map(|side| {
            let uses = units[side].statements[ranges[side].clone()].iter().flat_map(|statement| &statement.uses);
            Vec::from_iter(uses.filter(|array_use| array_use.array == *array).map(ArrayUse::subscript_list))
        });
        if old[0].len() != new[0].len() {
            return None;
        } else if old == new {
            unedited.push(ranges);
        } else {
            has_moved |= deduce_layout(old[0], new[0], &|_| 0).moves_indices();
        }
    }
    (has_moved && !unedited.is_empty()).then_some(unedited)
}

/// Returns the statements of each lifetime of an array, or `None` if some use may belong to several.
fn lifetimes(unit: &UnitSnapshot, array: &EntityId) -> Option<Vec<Range<usize>>> {
    let mut lifetimes: Vec<Range<usize>> = Vec::new();
    for site @ Site { index, array_use, .. } in unit.sites().filter(|site| site.array_use.array == *array) {
        let statement = site.statement();
        if array_use.role == UseKind::Allocate {
            // An allocation inside a loop also reaches the earlier statements of that loop.
            if lifetimes.last().is_some_and(|last| unit.statements[last.start].depth != statement.depth) {
                return None;
            }
            lifetimes.push(index..index + 1);
        } else if !array_use.is_status_test() && !statement.is_deallocation() {
            let lifetime = lifetimes.last_mut()?;
            let allocation = &unit.statements[lifetime.start];
            if !allocation.blocks.encloses(&statement.blocks) || ![0, statement.branch].contains(&allocation.branch) {
                return None;
            }
            lifetime.end = index + 1;
        }
    }
    Some(lifetimes)
}

fn rename(unit: &mut UnitSnapshot, lifetimes: impl Iterator<Item = Range<usize>>, [array, twin]: [&EntityId; 2]) {
    if let Some(declaration) = unit.declaration(array).cloned() {
        unit.arrays.push(ArrayDeclaration { array: twin.clone(), ..declaration });
    }
    let statements = Arc::make_mut(&mut unit.statements);
    for index in lifetimes.flatten() {
        let uses = statements[index].uses.iter_mut().filter(|array_use| array_use.array == *array);
        uses.for_each(|array_use| array_use.array = twin.clone());
    }
}
