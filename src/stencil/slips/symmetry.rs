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
    /// Returns the finding for a group that becomes symmetric if one read is moved.
    pub(super) fn broken_symmetry(&self, group: &WrittenGroup) -> Option<Finding> {
        let occurrences = &group.occurrences;
        if occurrences.len() < MIN_TERMS
            || self.distinct_read_count(group) < MIN_DISTINCT_READS
            || limits::exceeds!(occurrences.len(), MAX_TERMS)
            || is_symmetric(occurrences)
            // A scheme is not symmetric next to a boundary.
            || self.index_test() == IndexTest::Position
            || group.merged.weights.shifted_dimensions().into_iter().any(|dimension| self.is_row(dimension))
        {
            return None;
        }

        let mut repairs = self.moves(group);
        repairs.retain(|&(index, dimension, offset)| restores_symmetry(occurrences, index, dimension, offset));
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

    /// Counts the elements of a group, and those of the other stencils that multiply it. In
    /// `(u(i) + u(i+1))*(q(i) + q(i+1))*dx(i)`, the reads of `u` count for `q`, but the coefficient `dx(i)` does not.
    fn distinct_read_count(&self, group: &WrittenGroup) -> usize {
        let group_field = self.formula.samples[group.occurrences[0].element].field;
        let mut count = distinct_count(&group.occurrences);
        for &field in group.fields.iter().filter(|&&field| field != group_field) {
            let samples = self.formula.samples.iter().filter(|sample| sample.field == field);
            let offsets = BTreeSet::from_iter(samples.map(|sample| &sample.offsets));
            if offsets.len() > 1 {
                count += offsets.len();
            }
        }
        count
    }
}

fn distinct_count(occurrences: &[Occurrence]) -> usize {
    BTreeSet::from_iter(occurrences.iter().map(|occurrence| &occurrence.offsets)).len()
}

/// Returns whether some terms are symmetric about the assigned element after one gets another offset in a dimension
/// (from 0). A move that leaves fewer distinct elements does not count.
fn restores_symmetry(occurrences: &[Occurrence], index: usize, dimension: usize, offset: i64) -> bool {
    let mut changed = occurrences.to_vec();
    changed[index].offsets[dimension] = offset;
    distinct_count(&changed) >= distinct_count(occurrences) && is_symmetric(&changed) && is_central(&changed)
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
    let original = image(occurrences, None, 1);
    (0..occurrences[0].offsets.len())
        .all(|dimension| [1, -1].into_iter().any(|sign| image(occurrences, Some(dimension), sign) == original))
}

/// Returns the sorted terms, reflected about their middle in the dimension `mirror` and multiplied by `sign`.
fn image(occurrences: &[Occurrence], mirror: Option<usize>, sign: i128) -> Vec<(Point, Rational)> {
    let mut terms = Vec::new();
    for occurrence in occurrences {
        let mut offsets = occurrence.offsets.clone();
        if let Some(dimension) = mirror {
            offsets[dimension] = twice_middle(occurrences, dimension) - offsets[dimension];
        }
        terms.push((offsets, occurrence.weight * sign));
    }
    terms.sort_unstable();
    terms
}
