//! Brings the footprints of both versions of a unit into the same terms, and compares them target by target.

use std::collections::BTreeMap;

use camfort_diagnostics::edit::differences;
use rustc_hash::{FxHashMap, FxHashSet};
use similar::Algorithm;

use super::difference::{self, FootprintChange};
use super::model::{ElementRead, Footprint, FootprintKind, UnitFootprints, inquiry, plus, substituted_subscript};
use super::pairing::TargetFootprints;
use crate::affine::{SymbolicSubscript, TextualSum, names_in, renamed, shifted};
use crate::aligned::Aligned;
use crate::calls::{ProceduresByName, dummy_name};
use crate::changes::ChangedArrays;
use crate::snapshot::{Provenance, UnitSnapshot, list, own_name};

/// The differences between the footprints of two programs.
#[derive(Clone, Debug, Default)]
pub struct FootprintComparison {
    /// The differences in each unit that exists in both versions with different statements.
    pub changes: Vec<Vec<FootprintChange>>,
    /// One sentence for each unit in which variables are assumed to be renamed.
    pub renamings: Vec<String>,
}

/// Compares the footprints of the units that changed.
pub(crate) fn compare(
    aligned: &Aligned<'_>,
    arrays: &ChangedArrays<'_>,
    calls: &ProceduresByName<'_, '_>,
) -> FootprintComparison {
    let mut result = FootprintComparison::default();
    for units in aligned.units.iter().map(|&(old, new)| [&aligned.old.units[old], &aligned.new.units[new]]) {
        let [Some(old), Some(new)] = units.map(|unit| unit.footprints.as_deref()) else { continue };
        if old.texts == new.texts {
            continue;
        }
        let mut names = renamed_dummies(units);
        for (name, array) in arrays_of(units[0]) {
            let current = arrays.names.current(array);
            if name == own_name(array) && name != own_name(&current) {
                names.entry(name.to_owned()).or_insert_with(|| own_name(&current).to_owned());
            }
        }
        let mut assumed: Vec<String> = names.iter().map(|(old, new)| format!("'{old}' is now '{new}'")).collect();
        if !assumed.is_empty() {
            assumed.sort_unstable();
            result.renamings.push(format!("assumed in '{}': {}", units[1].name, assumed.join(", ")));
        }
        let reshaped =
            arrays_of(units[1]).filter(|(_, array)| arrays.is_changed(array)).map(|(name, _)| name).collect();
        result.changes.push(UnitVersions { units, old: &with_names(old, &names), new, reshaped, calls }.changes());
    }
    result
}

/// Returns the local and the qualified name of each array that a unit declares or uses.
fn arrays_of(unit: &UnitSnapshot) -> impl Iterator<Item = (&str, &str)> {
    let used = unit.statements.iter().flat_map(|statement| &statement.uses).map(|used| (&*used.name, &*used.array));
    unit.arrays.iter().map(|declared| (own_name(&declared.array), declared.array.as_str())).chain(used)
}

/// Maps each dummy argument that disappeared to the new dummy argument in its position.
fn renamed_dummies(units: [&UnitSnapshot; 2]) -> FxHashMap<String, String> {
    let [old, new] = units.map(|unit| &unit.dummies);
    let runs =
        differences(Algorithm::Myers, old, new).into_iter().map(|run| (&old[run.old_range()], &new[run.new_range()]));
    let pairs = runs.filter(|(was, now)| was.len() == now.len()).flat_map(|(was, now)| was.iter().zip(now));
    pairs
        .filter(|(was, now)| !new.contains(was) && !old.contains(now))
        .map(|(was, now)| (was.clone(), now.clone()))
        .collect()
}

fn with_names(unit: &UnitFootprints, names: &FxHashMap<String, String>) -> UnitFootprints {
    let value = |name: &str| names.get(name).cloned().map(TextualSum::atom);
    let rename = |(array, bounds): (&String, &Vec<SymbolicSubscript>)| {
        (renamed(array, names), bounds.iter().map(|one| substituted_subscript(one, &value)).collect())
    };
    let mut unit = UnitFootprints { bounds: unit.bounds.iter().map(rename).collect(), ..unit.clone() };
    for footprint in &mut unit.all {
        footprint.substitute(&value);
        footprint.target = renamed(&footprint.target, names);
        if footprint.kind == FootprintKind::Assignment {
            rename_reads(footprint, |name| Some(renamed(name, names)));
        }
    }
    unit
}

/// Renames the reads of a footprint, and removes the reads that get no name.
fn rename_reads(footprint: &mut Footprint, name: impl Fn(&str) -> Option<String>) {
    let rename =
        |(read, place): (ElementRead, Provenance)| Some((ElementRead { name: name(&read.name)?, ..read }, place));
    footprint.reads = std::mem::take(&mut footprint.reads).into_iter().filter_map(rename).collect();
}

/// Both versions of a unit, with the new names in both.
struct UnitVersions<'a, 's> {
    units: [&'a UnitSnapshot; 2],
    old: &'a UnitFootprints,
    new: &'a UnitFootprints,
    /// The arrays whose layout changed. The rules G001 to G006 compare their uses.
    reshaped: FxHashSet<&'a str>,
    calls: &'a ProceduresByName<'a, 's>,
}

impl UnitVersions<'_, '_> {
    fn changes(&self) -> Vec<FootprintChange> {
        let inquiries = self.inquiries();
        let (old, new) =
            (self.comparable(self.old, self.new, &inquiries), self.comparable(self.new, self.old, &inquiries));
        let added = self.new.temporaries.iter().filter(|array| !self.old.bounds.contains_key(*array));
        let mut changes: Vec<_> = added.filter_map(|array| difference::of_temporary(array, &new)).collect();
        let mut targets: BTreeMap<_, TargetFootprints> = BTreeMap::new();
        old.into_iter().for_each(|one| targets.entry((one.kind, one.target.clone())).or_default().old.push(one));
        new.into_iter().for_each(|one| targets.entry((one.kind, one.target.clone())).or_default().new.push(one));
        for ((kind, target), mut rest) in targets {
            if kind == FootprintKind::Call {
                changes.extend(self.changed_arguments(&target, rest));
                continue;
            }
            for (old, new) in self.pairs(&mut rest) {
                changes.extend(difference::of_pair(&old, &new, &rest));
            }
        }
        changes
    }

    fn changed_arguments(&self, procedure: &str, mut calls: TargetFootprints) -> Vec<FootprintChange> {
        let Some([was, now]) = self.calls.callees(self.units, procedure) else { return Vec::new() };
        let names = renamed_dummies([was, now]);
        calls.old.iter_mut().for_each(|call| rename_reads(call, |at| Some(renamed(dummy_name(was, at)?, &names))));
        calls.new.iter_mut().for_each(|call| rename_reads(call, |at| dummy_name(now, at).cloned()));
        self.pairs(&mut calls)
            .iter()
            .filter_map(|(old, new)| difference::of_call(old, new, &now.bound_dummies))
            .collect()
    }

    /// Returns the values of LBOUND, UBOUND and SIZE. Both versions use the same values, so that new bounds are
    /// reported at the declaration and not at every `a(:)`.
    fn inquiries(&self) -> FxHashMap<String, TextualSum> {
        let mut values = FxHashMap::default();
        let mut arrays: Vec<_> = self.old.bounds.iter().chain(&self.new.bounds).collect();
        arrays.sort_by_key(|(_, bounds)| bounds.iter().all(|one| one.upper().is_some()));
        for (array, bounds) in arrays.into_iter().filter(|(array, _)| !self.reshaped.contains(array.as_str())) {
            for (dimension, one) in bounds.iter().enumerate() {
                let SymbolicSubscript::Section(Some(lower), upper, _) = one else { continue };
                let [lbound, ubound, size] = ["lbound", "ubound", "size"].map(|name| inquiry(name, array, dimension));
                let upper =
                    upper.clone().unwrap_or_else(|| plus(&shifted(lower, -1), 1, &TextualSum::atom(size.clone())));
                let extent = plus(&shifted(&upper, 1), -1, lower);
                values.extend((bounds.len() == 1).then(|| (format!("size({array})"), extent.clone())));
                values.extend([(lbound, lower.clone()), (ubound, upper), (size, extent)]);
            }
        }
        values
    }

    /// Returns the footprints of one version, with values in place of the inquiries and of the constants that changed.
    fn comparable(
        &self,
        own: &UnitFootprints,
        other: &UnitFootprints,
        inquiries: &FxHashMap<String, TextualSum>,
    ) -> Vec<Footprint> {
        let changed = |name: &str| {
            let value = own.constants.get(name)?;
            (value != other.constants.get(name)?).then(|| TextualSum::constant(*value))
        };
        let is_kept = |text: &str| !names_in(text).any(|name| self.reshaped.contains(name));
        let mut all = own.all.clone();
        all.retain(|footprint| is_kept(&footprint.target) && is_kept(&list(Some(&footprint.range))));
        for footprint in &mut all {
            footprint.reads.retain(|read, _| is_kept(&read.text()));
            footprint.substitute(&|atom| inquiries.get(atom).cloned());
            footprint.substitute(&changed);
        }
        all
    }

    /// Pairs footprints, and replaces a named constant by its value if the counterpart has a number in its place. Two
    /// constants stay distinct even if their values are equal, as `nx` and `ny` are on a square grid.
    fn pairs(&self, target: &mut TargetFootprints) -> Vec<(Footprint, Footprint)> {
        let value = |name: &str| self.new.constants.get(name).or_else(|| self.old.constants.get(name)).copied();
        let constants = |footprint: &Footprint| {
            let mut counts: FxHashMap<String, usize> = FxHashMap::default();
            for text in footprint.reads.keys().map(ElementRead::text).chain([list(Some(&footprint.range))]) {
                let names = names_in(&text).filter(|name| value(name).is_some());
                names.for_each(|name| *counts.entry(name.to_owned()).or_default() += 1);
            }
            counts
        };
        let mut pairs = target.take_pairs();
        for (old, new) in &mut pairs {
            let (was, now) = (constants(old), constants(new));
            if was.keys().all(|name| was.get(name) <= now.get(name))
                || now.keys().all(|name| now.get(name) <= was.get(name))
            {
                let number =
                    |name: &str| value(name).filter(|_| was.get(name) != now.get(name)).map(TextualSum::constant);
                old.substitute(&number);
                new.substitute(&number);
            }
        }
        pairs
    }
}
