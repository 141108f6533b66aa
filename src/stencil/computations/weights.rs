//! Relates the elements of a root's formula to its reads, so that weights and regions have the same offsets.

use std::collections::BTreeMap;

use camfort_math::Budget;
use camfort_math::operator::Point;
use camfort_math::region::DecodedIndex;
use camfort_semantics::flow::{FlowPosition, LoopId};
use camfort_source::Span;
use oxc_index::IndexVec;
use rustc_hash::{FxHashMap, FxHashSet};

use super::contribution::{Contribution, Root};
use super::origins::origin_on_left;
use super::unit::UnitContext;
use super::{ArrayAccess, Axis, ClassifiedRead, Coordinate, LeftSide};
use crate::formula::{ArrayWeights, ElementId, ElementSite, Formula, GridRead, Inlining, Obstacle, Sample};
use crate::indices::IndexSum;

/// The formula of a computation, with the position of each element.
#[derive(Clone, PartialEq, Debug)]
pub struct GridFormula {
    pub formula: Formula,
    pub samples: IndexVec<ElementId, Sample>,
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
            let is_unknown = codes.iter().any(|&code| DecodedIndex::decode(code) == DecodedIndex::UnknownFixed);
            fixed_indices.extend(is_unknown.then_some(self.samples[element].field as i64));
            reads.push(GridRead {
                element,
                offsets: codes.iter().map(|code| offset(code).unwrap_or(0)).collect(),
                fixed_indices,
            });
        }
        Ok(reads)
    }
}

/// The reference of a statement that makes some reads, and the age of these reads.
type ReadSite<'d> = (FlowPosition, Span, &'d [(LoopId, Option<i64>)]);

/// The formula of a root, before its reads are classified.
pub(super) struct RootFormula<'t> {
    formula: Formula,
    sites: IndexVec<ElementId, ElementSite<'t>>,
    /// The element of each read that has one, by the address of its contribution.
    elements: FxHashMap<*const Contribution, ElementId>,
}

impl<'t> RootFormula<'t> {
    /// Returns the formula of a root assignment, unless it is too large.
    ///
    /// A function reference or a macro makes several reads at one span. They are paired with its elements in order, if
    /// there are equally many.
    pub(super) fn new(unit: &UnitContext<'t>, root: &Root) -> Option<Self> {
        let (formula, sites) =
            Formula::new(&unit.values, unit.functions.procedures, root.position, Inlining::WithReads)?;
        let mut by_site: FxHashMap<ReadSite<'_>, (Vec<&Contribution>, Vec<ElementId>)> = FxHashMap::default();
        for contribution in root.contributions.iter().filter(|contribution| !contribution.read.is_alias) {
            let site = (contribution.position, contribution.read.span, &*contribution.distance);
            by_site.entry(site).or_default().0.push(contribution);
        }
        for (element, site) in sites.iter_enumerated() {
            by_site.entry((site.position, site.span, &site.distance)).or_default().1.push(element);
        }
        let mut elements = FxHashMap::default();
        for (mut reads, site_elements) in by_site.into_values() {
            if reads.len() > site_elements.len() {
                // The other reads may be those of index arrays in the subscripts.
                reads.retain(|read| {
                    !unit.values.resolved.symbol(read.read.array.symbol).type_.is_some_and(|type_| type_.is_integer())
                });
            }
            if reads.len() == site_elements.len() {
                elements.extend(reads.into_iter().map(std::ptr::from_ref).zip(site_elements));
            }
        }
        Some(RootFormula { formula, sites, elements })
    }

    pub(super) fn element(&self, contribution: &Contribution) -> Option<ElementId> {
        self.elements.get(&std::ptr::from_ref(contribution)).copied()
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
        let sample = |(element, site): (ElementId, &ElementSite<'_>)| {
            let (field, offsets) = match reads.get(&element).copied().flatten() {
                Some((array, read)) => {
                    let (lines, offsets): (Vec<_>, Point) =
                        (0..read.coordinates.len()).map(|dimension| grid_line(left, read, dimension)).unzip();
                    (Ok((array, lines)), offsets)
                }
                None => (Err(Vec::from_iter(site.reference.parts.iter().map(|part| part.name.name))), Point::new()),
            };
            let next = fields.len();
            Sample { field: *fields.entry(field).or_insert(next), offsets }
        };
        GridFormula { samples: self.sites.iter_enumerated().map(sample).collect(), formula: self.formula }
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
