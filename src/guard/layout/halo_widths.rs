//! Writes the values of edited constants into the bounds that name them, if a lower bound depends on such a constant.
//!
//! A halo whose width is a named constant then changes like one whose width is a number.

use std::sync::Arc;

use rustc_hash::{FxHashMap, FxHashSet};

use crate::snapshot::affine::{SymbolicSubscript, TextualSum};
use crate::snapshot::footprints::substituted_subscript;
use crate::snapshot::written::WrittenBounds;
use crate::snapshot::{ArrayUse, Snapshot, Target, UnitSnapshot, subscripts_text};

/// Replaces the edited widths of halos by their values, in all declarations and allocations of both versions.
pub(crate) fn substitute_widths(old: &mut Snapshot, new: &mut Snapshot) {
    let widths = edited_widths([old, new]);
    let has_width = |written: &WrittenBounds| written.constants.iter().any(|(name, _)| widths.contains(name));
    let substitute = |bounds: &Arc<[SymbolicSubscript]>, written: &WrittenBounds| {
        let value = |name: &str| written.value(name).filter(|_| widths.contains(name)).map(TextualSum::constant);
        Arc::<[_]>::from_iter(bounds.iter().map(|own| substituted_subscript(own, &value)))
    };
    for unit in old.units.iter_mut().chain(&mut new.units).filter(|_| !widths.is_empty()) {
        for array in unit.arrays.iter_mut().filter(|array| has_width(&array.written_bounds)) {
            array.bounds = substitute(&array.bounds, &array.written_bounds);
            array.written_bounds.text = subscripts_text(Some(&array.bounds)).into();
        }
        if !unit.uses().any(|own| own.written_bounds.as_deref().is_some_and(has_width)) {
            continue;
        }
        for statement in Arc::make_mut(&mut unit.statements) {
            for ArrayUse { subscripts, values, written_bounds, .. } in &mut statement.uses {
                let Some(written) = written_bounds.as_deref_mut().filter(|own| has_width(own)) else { continue };
                [&mut *subscripts, values].into_iter().flatten().for_each(|own| *own = substitute(own, written));
                written.text = subscripts_text(subscripts.as_deref()).into();
            }
        }
    }
}

/// Returns the constants in lower bounds whose values and definitions differ between the versions. The value alone may
/// differ because of the preprocessor's configuration.
fn edited_widths(versions: [&Snapshot; 2]) -> FxHashSet<String> {
    let [old_definitions, new_definitions] = versions.map(|version| {
        let definitions = version.units.iter().flat_map(|unit| &unit.definitions);
        FxHashSet::from_iter(definitions)
    });
    let edited =
        FxHashSet::from_iter(old_definitions.difference(&new_definitions).filter_map(|own| match &own.target {
            Target::Global(name) | Target::Local(name) => Some(&**name),
            _ => None,
        }));
    let [old, new] = versions.map(|version| FxHashMap::from_iter(version.units.iter().flat_map(widths)));
    let has_changed =
        |(key, value): &(&(&str, &str), &i64)| edited.contains(key.1) && old.get(key).is_some_and(|own| own != *value);
    new.iter().filter(has_changed).map(|((_, name), _)| (*name).to_owned()).collect()
}

/// Returns each array of a unit with each constant in its lower bounds, and the value of that constant.
fn widths(unit: &UnitSnapshot) -> impl Iterator<Item = ((&str, &str), i64)> {
    let declarations = unit.arrays.iter().map(|own| (own.array.as_str(), &*own.bounds, &own.written_bounds));
    let allocations =
        unit.uses().filter_map(|own| Some((&*own.array, own.subscripts.as_deref()?, own.written_bounds.as_deref()?)));
    declarations.chain(allocations).flat_map(|(array, bounds, written)| {
        let is_width = move |name: &String| bounds.iter().any(|own| own.lower().coefficient(name) != 0);
        written
            .constants
            .iter()
            .filter(move |own| is_width(&own.0))
            .map(move |(name, value)| ((array, name.as_str()), *value))
    })
}
