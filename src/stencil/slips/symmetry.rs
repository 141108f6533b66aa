//! S032: a group of terms that is one subscript away from mirror symmetry.

use std::collections::BTreeSet;

use camfort_diagnostics::Finding;
use camfort_math::operator::{Point, Rational};
use camfort_source::limits;

use super::{IndexTest, Stencil};
use crate::formula::{Occurrence, WrittenGroup};
use crate::rules;

/// The least number of terms and of distinct reads in a group. Smaller groups are often nearly symmetric by chance.
const MIN_TERMS: usize = 4;
const MIN_DISTINCT_READS: usize = 6;
/// The maximum number of terms in a group that is examined.
const MAX_TERMS: usize = 64;

impl Stencil<'_> {
    pub(super) fn broken_symmetry(&self, group: &WrittenGroup) -> Option<Finding> {
        let occurrences = &group.occurrences;
        let distinct_count = |occurrences: &[Occurrence]| {
            BTreeSet::from_iter(occurrences.iter().map(|occurrence| &occurrence.offsets)).len()
        };
        let group_field = self.formula.samples[occurrences[0].element].field;
        let partner_reads = |&field: &usize| {
            let samples = self.formula.samples.iter().filter(|sample| sample.field == field && field != group_field);
            Some(BTreeSet::from_iter(samples.map(|sample| &sample.offsets)).len()).filter(|&count| count > 1)
        };
        let read_count = distinct_count(occurrences) + group.fields.iter().filter_map(partner_reads).sum::<usize>();
        if occurrences.len() < MIN_TERMS
            || read_count < MIN_DISTINCT_READS
            || limits::exceeds!(occurrences.len(), MAX_TERMS)
            || is_symmetric(occurrences)
            // A scheme is not symmetric next to a boundary.
            || self.index_test() == IndexTest::Position
            || group.merged.weights.shifted_dimensions().into_iter().any(|dimension| self.is_row(dimension))
        {
            return None;
        }

        let repairs = |&(index, dimension, offset): &(usize, usize, i64)| {
            let mut changed = occurrences.clone();
            changed[index].offsets[dimension] = offset;
            distinct_count(&changed) >= distinct_count(occurrences) && is_symmetric(&changed) && is_central(&changed)
        };
        let repairs: Vec<(usize, usize, i64)> = self.moves(group).into_iter().filter(repairs).collect();
        let &(index, dimension, offset) = repairs.last()?;

        let message = format!("The reads of '{}' are one subscript away from being symmetric", self.access.spelling);
        let mut finding = self.finding(&rules::BROKEN_SYMMETRY, message);
        self.blame_offset(
            &mut finding,
            occurrences[index].element,
            dimension,
            [occurrences[index].offsets[dimension], offset],
        );
        if repairs.len() > 1 {
            finding.add_remark("Another reference could be changed in its place");
        }
        Some(finding)
    }
}

/// Returns twice the offset of the middle of some terms in a dimension (from 0).
fn twice_middle(occurrences: &[Occurrence], dimension: usize) -> i64 {
    let offsets = occurrences.iter().map(|occurrence| occurrence.offsets[dimension]);
    offsets.clone().min().unwrap_or(0) + offsets.max().unwrap_or(0)
}

/// Returns whether the middle of some terms is the assigned element, or half a cell away from it.
fn is_central(occurrences: &[Occurrence]) -> bool {
    (0..occurrences[0].offsets.len()).all(|dimension| twice_middle(occurrences, dimension).abs() <= 1)
}

/// Returns whether the mirror in each dimension maps the terms onto themselves, or onto their negatives.
fn is_symmetric(occurrences: &[Occurrence]) -> bool {
    let image = |mirror: Option<usize>, sign: i128| {
        let reflect = |occurrence: &Occurrence| {
            let mut offsets = occurrence.offsets.clone();
            if let Some(dimension) = mirror {
                offsets[dimension] = twice_middle(occurrences, dimension) - offsets[dimension];
            }
            (offsets, occurrence.weight * sign)
        };
        let mut terms: Vec<(Point, Rational)> = occurrences.iter().map(reflect).collect();
        terms.sort_unstable();
        terms
    };
    let original = image(None, 1);
    (0..occurrences[0].offsets.len())
        .all(|dimension| [1, -1].into_iter().any(|sign| image(Some(dimension), sign) == original))
}
