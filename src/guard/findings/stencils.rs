//! The findings about reads, ranges and formulas, and the units that they concern.

use std::collections::{BTreeMap, BTreeSet};

use camfort_diagnostics::{Finding, Location};
use camfort_project::workspace::program::Versions;
use rustc_hash::FxHashMap;

use super::GuardOutcome;
use super::causes::add_places;
use crate::compare::ProgramComparison;
use crate::footprint::edit::EditFinder;
use crate::footprint::{ComparedUnit, FootprintChange, UnitDifferences};
use crate::record::spelling::Speller;
use crate::rules;

/// The origins of the findings about footprints, by their codes and locations.
#[derive(Default)]
pub(crate) struct Origins(FxHashMap<(&'static str, Location), Origin>);

#[derive(Default)]
struct Origin {
    units: Vec<ComparedUnit>,
    /// The indices or arrays that differ.
    difference: Vec<String>,
}

impl Origins {
    /// Returns the findings G008 to G011 in source order. An edit that flows into several statements is reported once.
    pub(super) fn changed_footprints(
        &mut self,
        comparison: &ProgramComparison,
        speller: Speller<'_>,
        versions: &Versions,
    ) -> Vec<Finding> {
        let mut edits = EditFinder::new(versions);
        let mut by_place: BTreeMap<_, Vec<(&UnitDifferences, &FootprintChange, Finding)>> = BTreeMap::new();
        for unit in &comparison.footprints {
            for change in &unit.changes {
                let mut finding = change.finding(speller, unit.text_hash);
                edits.mark_edit(change, &mut finding);
                // Other offsets are also another formula, and one configuration may show the edit as either.
                let rule = if finding.rule == &rules::FORMULA_CHANGED { &rules::READS_CHANGED } else { finding.rule };
                by_place.entry((finding.location.clone(), rule)).or_default().push((unit, change, finding));
            }
        }

        let mut findings = Vec::new();
        for mut group in by_place.into_values() {
            group.sort_by_key(|(_, change, _)| change.rule.code);
            let units = group.iter().map(|(unit, ..)| unit.unit.clone()).collect();
            let (_, first, mut finding) = group.remove(0);
            // Configurations may show different changes here. The finding gets the hash of each, for the baseline.
            let hashes = BTreeSet::from_iter(
                group.iter().filter_map(|(.., other)| other.change).filter(|&hash| Some(hash) != finding.change),
            );
            hashes.into_iter().for_each(|hash| finding.add_change(hash));
            let statements = group
                .iter()
                .filter_map(|(_, change, _)| change.statement())
                .filter(|&statement| Some(statement) != first.statement());
            add_places(&mut finding, "statement", Vec::from_iter(BTreeSet::from_iter(statements.cloned())));
            self.0.insert(key(&finding), Origin { units, difference: first.difference.clone() });
            findings.push(finding);
        }
        findings
    }

    /// Returns the units in which a finding has been made. There are none if it is not about footprints.
    pub(super) fn units(&self, finding: &Finding) -> &[ComparedUnit] {
        self.0.get(&key(finding)).map_or(&[], |origin| &origin.units)
    }
}

fn key(finding: &Finding) -> (&'static str, Location) {
    (finding.rule.code, finding.location.clone())
}

impl GuardOutcome {
    /// Leaves one finding about footprints for each difference in a file, with the others as its repeats.
    pub fn merge_differences(&mut self) {
        let mut groups: Vec<(Finding, Vec<Location>)> = Vec::new();
        let mut positions = FxHashMap::default();
        for finding in std::mem::take(&mut self.footprints) {
            let origin = self.origins.0.get(&key(&finding));
            let key = origin.map(|origin| (finding.location.path.clone(), &origin.difference));
            let position = key.map_or(groups.len(), |key| *positions.entry(key).or_insert(groups.len()));
            match groups.get_mut(position) {
                Some((_, repeats)) => repeats.push(finding.location),
                None => groups.push((finding, Vec::new())),
            }
        }

        for (mut finding, repeats) in groups {
            if !repeats.is_empty() {
                finding.add_repeats(repeats);
            }
            self.footprints.push(finding);
        }
    }
}
