//! Describes the difference between two footprints as a finding.

use std::collections::{BTreeMap, BTreeSet};

use camfort_diagnostics::{Finding, Rule};
use rustc_hash::FxHashSet;

use super::model::{ElementRead, Footprint, FootprintKind, at_origins, ends, inquiry};
use super::pairing::{TargetFootprints, adjacent_union};
use crate::affine::{SymbolicSubscript, TextualSum, names_in, replace_names};
use crate::rules::{RANGE_CHANGED, READS_CHANGED};
use crate::snapshot::{Provenance, list};

/// The number of items that a message lists before it only counts them.
const LISTED: usize = 4;

/// One difference between the versions of a statement.
#[derive(Clone, Debug)]
pub struct FootprintChange {
    /// The finding, with its names in lower case.
    pub finding: Finding,
    /// The indices or arrays that differ. The changes in a file that agree in them are reported together.
    pub difference: Vec<String>,
}

impl FootprintChange {
    fn new(rule: &'static Rule, place: &Provenance, message: String, remark: String, difference: Vec<String>) -> Self {
        let mut finding = Finding::new(rule, place.location(), message);
        finding.remark(remark);
        FootprintChange { finding, difference }
    }

    fn citing<'p>(mut self, places: impl Iterator<Item = &'p Provenance>, label: &str) -> Self {
        let mut locations: BTreeSet<_> = places.map(Provenance::location).collect();
        locations.remove(&self.finding.location);
        locations.into_iter().for_each(|location| self.finding.cite(location, label));
        self
    }
}

/// Returns the distinct items in quotes.
fn listed(items: impl Iterator<Item = String>) -> String {
    let items: BTreeSet<String> = items.collect();
    let text = items.iter().take(LISTED).map(|item| format!("'{item}'")).collect::<Vec<_>>().join(", ");
    if items.len() > LISTED { format!("{text} and {} more", items.len() - LISTED) } else { text }
}

/// Returns indices of an array in the terms of a statement, without the bounds that are the array's own.
fn shown(statement: &Footprint, array: &str, indices: &[SymbolicSubscript]) -> Vec<SymbolicSubscript> {
    let mut indices: Vec<_> = indices.iter().map(|index| at_origins(index, &statement.written)).collect();
    for (dimension, index) in indices.iter_mut().enumerate() {
        let is_own = |bound: &TextualSum, function| {
            [array, &statement.target]
                .iter()
                .any(|array| *bound == TextualSum::atom(inquiry(function, array, dimension)))
        };
        if let SymbolicSubscript::Section(lower, upper, _) = index {
            lower.take_if(|lower| is_own(lower, "lbound"));
            upper.take_if(|upper| is_own(upper, "ubound"));
        }
    }
    indices
}

/// Returns the key by which equal differences are merged. If one name replaces another, it is these two names.
fn merging_key(was: Vec<String>, now: Vec<String>) -> Vec<String> {
    let [old, new] = [&was, &now].map(|texts| texts.iter().flat_map(|text| names_in(text)).collect::<BTreeSet<_>>());
    if let (Some(&from), Some(&to)) = (old.difference(&new).next(), new.difference(&old).next())
        && to.starts_with(char::is_alphabetic)
        && was
            .iter()
            .map(|text| replace_names(text, &|name| (name == from).then(|| to.to_owned())))
            .eq(now.iter().cloned())
    {
        return vec![from.to_owned(), to.to_owned()];
    }
    [was, vec![String::new()], now].concat()
}

/// Compares two paired footprints, together with the `unpaired` ones that are parts or copies of them.
pub(super) fn of_pair(old: &Footprint, new: &Footprint, unpaired: &TargetFootprints) -> Vec<FootprintChange> {
    let ((was, merged), (now, peeled)) = (with_parts(old, new, &unpaired.old), with_parts(new, old, &unpaired.new));
    let parts = merged.into_iter().map(|part| (part, new)).chain(peeled.into_iter().map(|part| (old, part)));
    let mut changes = vec![of_range(&was, &now), of_reads(old, new, unpaired)];
    changes.extend(parts.map(|(old, new)| of_reads(old, new, &TargetFootprints::default())));
    // A statement that moved into a branch may have been copied into the other branches too.
    let is_copy = |copy: &&Footprint| {
        let is_moved = old.region != new.region && copy.region != new.region;
        is_moved && copy.range.len() == old.range.len() && !old.reads.is_empty() && copy.reads == old.reads
    };
    changes.extend(unpaired.new.iter().filter(is_copy).map(|copy| of_range(old, copy)));
    changes.into_iter().flatten().collect()
}

/// Extends the range of `main` towards that of `whole` by the iterations that were peeled off, and also returns these.
fn with_parts<'f>(main: &Footprint, whole: &Footprint, unpaired: &'f [Footprint]) -> (Footprint, Vec<&'f Footprint>) {
    let (mut extended, mut parts) = (main.clone(), Vec::new());
    let is_alike = |part: &&Footprint| [main, whole].iter().any(|one| one.arrays() == part.arrays());
    while let Some((part, (at, union))) = unpaired.iter().filter(is_alike).find_map(|part| {
        Some((part, adjacent_union(part, &extended).filter(|(at, _)| extended.range[*at] != whole.range[*at])?))
    }) && parts.len() < unpaired.len()
    {
        extended.range[at] = union;
        parts.push(part);
    }
    (extended, parts)
}

/// Compares the ranges that two assignments write, or two sets of bounds.
fn of_range(old: &Footprint, new: &Footprint) -> Option<FootprintChange> {
    // An assumed shape or size agrees with any upper bound.
    let is_same = |was: &SymbolicSubscript, now: &SymbolicSubscript| match was.upper().and(now.upper()) {
        Some(_) => was == now || ends(was).is_some_and(|both| Some(both) == ends(now)),
        None => was.lower() == now.lower(),
    };
    let differing: Vec<usize> = (0..new.range.len()).filter(|&at| !is_same(&old.range[at], &new.range[at])).collect();
    if differing.is_empty() {
        return None;
    }
    let [was, now] = [old, new].map(|one| shown(one, &one.target, &one.range));
    let verb = if new.kind == FootprintKind::Bounds { "has other bounds" } else { "is written for another range" };
    let conditions = if old.region == new.region { "" } else { ", under other conditions" };
    let remark = format!("was {}, now {}{conditions}", list(Some(&was)), list(Some(&now)));
    let [was, now] = [was, now].map(|range| differing.iter().map(|&at| range[at].to_string()).collect::<Vec<_>>());
    let difference = [merging_key(was, now), vec![verb.to_owned()]].concat();
    let change =
        FootprintChange::new(&RANGE_CHANGED, &new.place, format!("'{}' {verb}", new.target), remark, difference);
    Some(change.citing(differing.iter().filter_map(|&at| new.loops[at].as_ref()), "the range comes from this loop"))
}

/// Returns the reads of `one` that `other` lacks. A read may have moved to one of the `unpaired` assignments, as when a
/// sum is split into two statements.
fn unmatched_reads(one: &Footprint, other: &Footprint, unpaired: &[Footprint]) -> BTreeMap<ElementRead, Provenance> {
    let regions = |footprint: &Footprint| footprint.reads.keys().map(|read| read.region).collect::<FxHashSet<_>>();
    let has_same_regions = regions(one) == regions(other);
    let key = |read: ElementRead| if has_same_regions { read } else { ElementRead { region: 0, ..read } };
    let parts = unpaired.iter().filter(|part| part.region == other.region && part.range == other.range);
    let matched: FxHashSet<_> =
        parts.chain([other]).flat_map(|part| part.reads_beside(one).into_keys()).map(key).collect();
    one.reads_beside(other).into_iter().filter(|(read, _)| !matched.contains(&key(read.clone()))).collect()
}

/// Returns whether the reads are equal, or only follow a fixed index of the target: `a(2) = b(2)` became `a(3) = b(3)`.
fn has_same_offsets(old: &Footprint, new: &Footprint) -> bool {
    let moved = |index: &SymbolicSubscript| {
        old.range.iter().position(|was| was == index).map_or(index, |at| &new.range[at]).clone()
    };
    old.reads == new.reads
        || old.reads.keys().map(|read| read.map(moved)).collect::<BTreeSet<_>>().iter().eq(new.reads.keys())
}

/// Compares the reads of two assignments. An array that was only added, or only removed, is not reported.
fn of_reads(old: &Footprint, new: &Footprint, unpaired: &TargetFootprints) -> Option<FootprintChange> {
    let (mut lost, mut gained) = (unmatched_reads(old, new, &unpaired.new), unmatched_reads(new, old, &unpaired.old));
    let shared = &old.arrays() & &new.arrays();
    let is_shared = |read: &ElementRead| shared.contains(read.name.as_str());
    if lost.is_empty() || gained.is_empty() {
        lost.retain(|read, _| is_shared(read));
        gained.retain(|read, _| is_shared(read));
    }
    if lost.is_empty() && gained.is_empty() || has_same_offsets(old, new) {
        return None;
    }
    let [was, now] =
        [&lost, &gained].map(|reads| reads.keys().map(|read| read.name.as_str()).collect::<FxHashSet<_>>());
    let (dropped, added) = (&was - &now, &now - &was);
    let names = |names: &FxHashSet<&str>| listed(names.iter().map(ToString::to_string));
    let has_same_indices = lost.keys().map(|read| &read.indices).eq(gained.keys().map(|read| &read.indices));
    let is_replaced = has_same_indices || !dropped.is_subset(&shared) || !added.is_subset(&shared);
    let message = if is_replaced && !dropped.is_empty() && !added.is_empty() {
        format!("'{}' reads {} in place of {}", new.target, names(&added), names(&dropped))
    } else {
        let manner = if has_same_indices && was == now { "in other branches" } else { "at other offsets" };
        format!("'{}' reads {} {manner}", new.target, names(&(&(&was | &now) & &shared)))
    };
    let text = |read: &ElementRead| format!("{}{}", read.name, list(Some(&shown(new, &read.name, &read.indices))));
    let sides = [("no longer", &lost), (if lost.is_empty() { "now also" } else { "now" }, &gained)];
    let sides = sides.iter().filter(|(_, reads)| !reads.is_empty());
    let remark: Vec<_> = sides.map(|(words, reads)| format!("{words} {}", listed(reads.keys().map(text)))).collect();
    let difference = merging_key(lost.keys().map(text).collect(), gained.keys().map(text).collect());
    // An array that only lost offsets has no new read to point at.
    let remaining = new.reads.iter().find(|(read, _)| dropped.contains(read.name.as_str())).map(|(_, place)| place);
    let place = gained.values().min_by_key(|place| place.location()).or(remaining).unwrap_or(&new.place);
    let change = FootprintChange::new(&READS_CHANGED, place, message, remark.join("; "), difference);
    Some(change.citing(remaining.into_iter(), "this array is read at fewer offsets"))
}

/// Compares the arguments of two calls for the dummy arguments that are `bounds` in the callee.
pub(super) fn of_call(old: &Footprint, new: &Footprint, bounds: &[String]) -> Option<FootprintChange> {
    let (mut places, mut difference) = (Vec::new(), Vec::new());
    for (now, place) in new.reads.iter().filter(|(now, _)| bounds.contains(&now.name)) {
        if let Some(was) = old.reads.keys().find(|was| was.name == now.name && was.indices != now.indices) {
            difference.push(format!("'{}' was '{}', now '{}'", now.name, was.indices.first()?, now.indices.first()?));
            places.push(place);
        }
    }
    let message = format!("'{}' is called with other bounds", new.target);
    Some(FootprintChange::new(&RANGE_CHANGED, places.first()?, message, difference.join("; "), difference))
}

/// Reports a new temporary array that is read beyond every range for which it is written. It has no earlier range, but
/// the scalars that it replaces were computed wherever they were needed.
pub(super) fn of_temporary(array: &str, all: &[Footprint]) -> Option<FootprintChange> {
    let assignments = || all.iter().filter(|one| one.kind == FootprintKind::Assignment);
    let writers: Vec<&Footprint> = assignments().filter(|one| one.target == array).collect();
    let first = writers.first()?;
    for reader in assignments().filter(|one| one.region == first.region) {
        for (read, place) in reader.reads.iter().filter(|(read, _)| read.name == array && read.region == 0) {
            let needed = read.map(|index| at_origins(index, &reader.range)).indices;
            let excess = |writer: &Footprint, at: usize, is_below: bool| {
                let (written, needed) = (ends(writer.range.get(at)?)?, ends(&needed[at])?);
                if is_below { written.0.distance_from(needed.0) } else { needed.1.distance_from(written.1) }
            };
            let exceeds = |at, is_below| writers.iter().all(|writer| excess(writer, at, is_below) > Some(0));
            let Some(at) = (0..needed.len()).find(|&at| exceeds(at, true) || exceeds(at, false)) else { continue };
            let message =
                format!("The new array '{array}' is written for a smaller range than '{}' reads", reader.target);
            let [written, needed] = [shown(first, array, &first.range), shown(reader, array, &needed)];
            let remark = format!("written for {}, read for {}", list(Some(&written)), list(Some(&needed)));
            let change = FootprintChange::new(&RANGE_CHANGED, &first.place, message, remark, vec![array.to_owned()]);
            return Some(
                change
                    .citing(first.loops[at].iter(), "the range comes from this loop")
                    .citing([place].into_iter(), "read here"),
            );
        }
    }
    None
}
