//! Relates the elements of a root's formula to its reads, so that weights and regions have the same offsets.

use std::collections::BTreeMap;
use std::hash::BuildHasher;

use camfort_math::Budget;
use camfort_math::operator::Point;
use camfort_math::region::DecodedIndex;
use oxc_index::IndexVec;
use rustc_hash::{FxBuildHasher, FxHashMap, FxHashSet};

use super::contribution::SharedDistance;
use super::origins::origin_on_left;
use super::splice::SplicedFormula;
use super::subscript::ReadId;
use super::{ArrayAccess, Axis, ClassifiedRead, Coordinate, LeftSide};
use crate::formula::{ArrayWeights, ElementId, Formula, GridRead, Obstacle, Sample};
use crate::indices::IndexSum;

/// The formula of a computation, with the position of each element.
#[derive(Clone, PartialEq, Debug)]
pub struct GridFormula {
    pub formula: Formula,
    pub samples: IndexVec<ElementId, Sample>,
    /// A hash of the value of each subscript of each element.
    index_hashes: IndexVec<ElementId, Vec<u64>>,
}

impl GridFormula {
    /// Returns the weights of an array of the computation.
    ///
    /// # Errors
    ///
    /// The reason why the array has none.
    pub fn weights(&self, access: &ArrayAccess, budget: &mut Budget) -> Result<ArrayWeights, Obstacle> {
        ArrayWeights::new(&self.formula, &self.samples, self.reads(access)?, budget)
    }

    /// Returns the reads of an array as elements of its formula.
    ///
    /// # Errors
    ///
    /// If a read is not an element, or a reference may denote several elements.
    pub fn reads(&self, access: &ArrayAccess) -> Result<Vec<GridRead>, Obstacle> {
        let (mut reads, mut elements) = (Vec::with_capacity(access.reads.len()), FxHashSet::default());
        for read in &access.reads {
            let codes: Option<Vec<i64>> = read.offsets.iter().copied().collect();
            let element = read.element.filter(|&element| elements.insert(element));
            let (element, codes) = element.zip(codes).ok_or(Obstacle::IndirectRead(read.span))?;
            let offset = |&code: &i64| DecodedIndex::decode(code).offset();
            let mut fixed_indices: Point =
                codes.iter().map(|code| if offset(code).is_some() { 0 } else { *code }).collect();
            // The code of a fixed index may be only its name, which can have another value in another statement.
            let values = codes.iter().zip(&self.index_hashes[element]).filter(|(code, _)| offset(code).is_none());
            fixed_indices.extend(values.map(|(_, hash)| hash.cast_signed()));
            reads.push(GridRead {
                element,
                offsets: codes.iter().map(|code| offset(code).unwrap_or(0)).collect(),
                fixed_indices,
            });
        }
        Ok(reads)
    }
}

impl SplicedFormula {
    /// Returns the element of each read that has one, by the read's identity and its age.
    pub(super) fn elements_by_read(&self) -> FxHashMap<(ReadId, &SharedDistance), ElementId> {
        self.elements.iter_enumerated().map(|(element, site)| ((site.read.id, &site.distance), element)).collect()
    }

    /// Places the elements on the grid, given the classified reads of each array. The result does not depend on how
    /// these reads are interpreted. An element without a read is a uniform field of its own array.
    pub(super) fn on_grid<'r>(
        self,
        left: &LeftSide,
        arrays: impl Iterator<Item = &'r [ClassifiedRead]>,
    ) -> GridFormula {
        let mut reads: FxHashMap<ElementId, Option<(usize, &ClassifiedRead)>> = FxHashMap::default();
        for (array, read) in arrays.enumerate().flat_map(|(array, reads)| reads.iter().map(move |read| (array, read))) {
            if let Some(element) = read.element {
                reads.entry(element).and_modify(|only_read| *only_read = None).or_insert(Some((array, read)));
            }
        }
        let mut fields = BTreeMap::new();
        let (mut samples, mut index_hashes) = (IndexVec::new(), IndexVec::new());
        for (element, site) in self.elements.iter_enumerated() {
            let only_read = reads.get(&element).copied().flatten();
            let coordinates = only_read.iter().flat_map(|(_, read)| &read.coordinates);
            index_hashes.push(coordinates.map(|coordinate| FxBuildHasher.hash_one(coordinate.value())).collect());
            let (field, offsets) = match only_read {
                Some((array, read)) => {
                    let (lines, offsets): (Vec<_>, Point) =
                        (0..read.coordinates.len()).map(|dimension| grid_line(left, read, dimension)).unzip();
                    (Ok((array, lines)), offsets)
                }
                None => (Err(&site.read.array), Point::new()),
            };
            let next = fields.len();
            samples.push(Sample { field: *fields.entry(field).or_insert(next), offsets });
        }
        GridFormula { samples, index_hashes, formula: self.formula }
    }
}

/// Splits a subscript into the part that neighbours share and an offset. A number is an offset only beside a row on the
/// left side; otherwise it selects a component.
fn grid_line(left: &LeftSide, read: &ClassifiedRead, dimension: usize) -> (Result<Axis, IndexSum>, i64) {
    let form = match &read.coordinates[dimension] {
        Coordinate::Relative(axis, offset) => return (Ok(*axis), *offset),
        Coordinate::Absolute(index) => &index.form,
        Coordinate::Other(form, _) => form,
    };
    match form.as_constant().is_none() || origin_on_left(left, read, dimension, true).is_some() {
        true => (Err(form.clone().with_constant(0)), form.constant_term()),
        false => (Err(form.clone()), 0),
    }
}
