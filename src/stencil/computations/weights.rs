//! Relates the elements of a root's formula to its reads, so that weights and regions have the same offsets.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::BuildHasher;
use std::sync::OnceLock;

use camfort_math::Budget;
use camfort_math::operator::{OperatorSum, Point};
use camfort_math::region::DecodedIndex;
use camfort_project::workspace::digest;
use camfort_semantics::expression::{Form, ResolvedExpression};
use camfort_semantics::flow::FlowPosition;
use camfort_source::Span;
use oxc_index::IndexVec;
use rustc_hash::{FxBuildHasher, FxHashMap, FxHashSet};
use smallvec::SmallVec;

use super::classify::Classifier;
use super::contribution::SharedDistance;
use super::origins::{Windows, origin_on_left};
use super::splice::{SplicedAssignment, has_other_subscripts};
use super::subscript::ReadId;
use super::unit::UnitContext;
use super::{ArrayAccess, Axis, ClassifiedRead, Coordinate, LeftSide};
use crate::formula::{
    ArrayDefinitions, ArrayWeights, Disagreement, ElementId, Formula, GridRead, LimitedFormula, Node, Obstacle, Sample,
    ShiftedIndex, StatedNames, unknown_subscript,
};
use crate::indices::{Distance, IndexSum};

/// An assignment on the grid: its formula, and the position of each element.
#[derive(Clone, Debug)]
pub struct GridAssignment {
    pub formula: Formula,
    pub samples: IndexVec<ElementId, Sample>,
    /// The definitions of the coefficient arrays, if the computation is detailed.
    pub(crate) definitions: ArrayDefinitions,
    /// Whether the detailed formula may know more scalars or tables than this one.
    pub(crate) may_use_set_up: bool,
    /// The number of characters in the statement, without blanks.
    pub(crate) text_length: usize,
    /// A hash of the value of each subscript of each element.
    index_hashes: IndexVec<ElementId, Vec<u64>>,
    /// The names of the scalars that have capital letters in the source.
    spellings: BTreeSet<Box<str>>,
    /// The hash of the formula and its samples, which all arrays share. It is computed on first use.
    digest: OnceLock<u128>,
    /// The [elements that can have a weight](Formula::arithmetic_elements), found on first use.
    arithmetic_elements: OnceLock<FxHashSet<ElementId>>,
}

impl GridAssignment {
    /// Returns an array of the computation, for an operator that states the given names.
    ///
    /// # Errors
    ///
    /// If a read is not one element of the formula.
    pub fn weights<'f>(&'f self, access: &ArrayAccess, names: StatedNames<'f>) -> Result<ArrayWeights<'f>, Obstacle> {
        Ok(ArrayWeights::new(&self.formula, &self.samples, self.reads(access)?, names))
    }

    /// Returns an array of a followed computation, for a `limited` operator that states the given factors.
    ///
    /// # Errors
    ///
    /// If the reads are not elements of the formula on one line.
    pub fn limited(&self, access: &ArrayAccess, factors: &[&str]) -> Result<LimitedFormula<'_>, Obstacle> {
        LimitedFormula::new(&self.formula, &self.samples, &self.reads(access)?, factors)
    }

    /// Returns false if an array is read only inside functions and choices, as in `max(a(i-1), a(i))`.
    pub(crate) fn may_have_weights(&self, access: &ArrayAccess) -> bool {
        let elements = self.arithmetic_elements.get_or_init(|| self.formula.arithmetic_elements().collect());
        access.reads.iter().filter_map(|read| read.element).any(|element| elements.contains(&element))
    }

    /// Returns a hash of everything on which the weights of an array depend, unless a read is not an element. Of the
    /// fixed indices, which sort the groups, only the order counts.
    pub(crate) fn digest_of(&self, access: &ArrayAccess) -> Option<u128> {
        let reads = self.reads(access).ok()?;
        let keys = Vec::from_iter(reads.iter().map(|GridRead { element, offsets, fixed_indices }| {
            (element, offsets, reads.iter().filter(|other| other.fixed_indices < *fixed_indices).count())
        }));
        Some(digest(&(self.digest.get_or_init(|| self.formula.digest(&self.samples.raw)), keys)))
    }

    /// Returns `None` if the weights of an array agree with an operator, and otherwise their difference.
    ///
    /// # Errors
    ///
    /// If the weights are unknown, or the budget is exhausted.
    pub fn verdict(
        &self,
        access: &ArrayAccess,
        operator: &OperatorSum,
        budget: &mut Budget,
    ) -> Result<Option<Disagreement>, Obstacle> {
        self.weights(access, operator.into())?.verdict(operator, &self.definitions, budget)
    }

    /// Returns the names of the scalars and arrays in the formula, and in the definitions of its coefficient arrays.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        let formulas = self.definitions.values().flatten().map(|definition| &definition.formula).chain([&self.formula]);
        let scalars = formulas.flat_map(|formula| &formula.nodes).filter_map(|node| node.symbol()?.path());
        scalars.chain(self.samples.iter().filter_map(|sample| sample.array.as_deref()))
    }

    /// Returns the span of a read of an array, given by its lower-case name, in an inner loop.
    pub fn read_in_inner_loop(&self, name: &str) -> Option<Span> {
        let is_read = |sample: &Sample| sample.is_in_inner_loop && sample.is_of(name);
        let mut nodes = self.formula.used_nodes().map(|(_, node)| node);
        nodes.find(|node| node.element().is_some_and(|id| is_read(&self.samples[id]))).map(|node| node.span)
    }

    /// Returns a scalar's name as the source spells it.
    pub fn spelling_of<'n>(&'n self, name: &'n str) -> &'n str {
        self.spellings.iter().find(|spelling| spelling.eq_ignore_ascii_case(name)).map_or(name, |spelling| spelling)
    }

    /// Returns the reads of an array as elements of its formula.
    ///
    /// # Errors
    ///
    /// If a read is not an element, or a reference may denote several elements.
    pub fn reads(&self, access: &ArrayAccess) -> Result<Vec<GridRead>, Obstacle> {
        let mut reads = Vec::with_capacity(access.reads.len());
        let mut elements = FxHashSet::default();
        for read in &access.reads {
            let element = read.element.ok_or(Obstacle::IndirectRead(read.span))?;
            let codes: Vec<i64> =
                read.offsets.iter().copied().collect::<Option<_>>().ok_or(Obstacle::IndirectRead(read.span))?;
            // If `k` is either `i-1` or `i+1`, then `a(k)` has two reads, and its weight belongs to neither for
            // certain.
            let is_first_read = elements.insert(element);
            if !is_first_read {
                return Err(Obstacle::IndirectRead(read.span));
            }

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

impl SplicedAssignment {
    /// Returns the element of each read that has one, by the read's identity and its age.
    pub(super) fn elements_by_read(&self) -> FxHashMap<(ReadId, &SharedDistance), ElementId> {
        self.elements.iter_enumerated().map(|(element, site)| ((site.read.id, &site.distance), element)).collect()
    }

    /// Places the elements on the grid, given the classified reads of each array. The result does not depend on how
    /// these reads are interpreted. An element whose subscripts have several values is a uniform field of its own
    /// array.
    pub(super) fn on_grid<'r>(
        self,
        (unit, root): (&UnitContext<'_>, FlowPosition),
        left: &LeftSide,
        windows: &Windows,
        arrays: impl Iterator<Item = &'r [ClassifiedRead]>,
    ) -> GridAssignment {
        let mut reads: FxHashMap<ElementId, Option<&ClassifiedRead>> = FxHashMap::default();
        for read in arrays.flatten() {
            if let Some(element) = read.element {
                reads.entry(element).and_modify(|only_read| *only_read = None).or_insert(Some(read));
            }
        }

        let mut fields = BTreeMap::new();
        let mut definitions = ArrayDefinitions::new();
        let mut samples = IndexVec::with_capacity(self.elements.len());
        let mut index_hashes = IndexVec::with_capacity(self.elements.len());
        for (element, site) in self.elements.iter_enumerated() {
            // The elements of a table must differ even if their array has no description.
            let classifier =
                Classifier { unit, root, left: Some(left), position: site.position, distance: &site.distance };
            let unlisted: Vec<ClassifiedRead> =
                if reads.contains_key(&element) { Vec::new() } else { classifier.reads(&site.read).collect() };
            let only_read =
                if let [read] = &unlisted[..] { Some(read) } else { reads.get(&element).copied().flatten() };

            let coordinates = only_read.iter().flat_map(|read| &read.coordinates);
            index_hashes.push(coordinates.map(|coordinate| FxBuildHasher.hash_one(coordinate.value())).collect());
            let line =
                |read, dimension| grid_line(left, read, dimension, windows.contains(&site.read.array, dimension));
            let lines = only_read
                .into_iter()
                .flat_map(|read| (0..read.coordinates.len()).map(move |number| line(read, number)));
            let (lines, offsets): (SmallVec<_, 4>, Point) = lines.unzip();
            let origins = lines.iter().map(|line| FxBuildHasher.hash_one(line)).collect();

            // `q(i,1)` and `q(i+1,1)` are in one field, but the component `q(i,2)` is in another.
            let next = (fields.len(), &site.read.spelling);
            let (field, spelling) = *fields.entry((&site.read.array, lines)).or_insert(next);
            let is_in_inner_loop = unit.values.is_in_inner_loop_of(root, site.position);
            let is_in_table = site.read.subscripts.iter().all(|subscript| subscript.as_constant().is_some());
            let (subscripts, written_subscripts) = match only_read {
                Some(read) if unit.records_subscripts || is_in_table => {
                    sample_subscripts(unit, [site.position, root], read)
                }
                _ if !unit.records_subscripts => (Vec::new(), Vec::new()),
                _ => (vec![unknown_subscript()], vec![unknown_subscript()]),
            };
            samples.push(Sample {
                array: Some(spelling.clone()),
                field,
                offsets,
                origins,
                subscripts,
                written_subscripts,
                is_in_inner_loop,
            });
            if let Some(definition) = self.definitions.get(&site.read.array) {
                definitions.entry(field).or_insert_with(|| definition.clone());
            }
        }

        let spellings = self.formula.nodes.iter().filter_map(|node| capitalised_name(unit, node)).collect();
        let (digest, arithmetic_elements) = Default::default();
        let text = unit.values.tree.source.texts.bytes(unit.values.statement(root).span);
        GridAssignment {
            text_length: text.iter().filter(|byte| !byte.is_ascii_whitespace()).count(),
            samples,
            definitions,
            index_hashes,
            spellings,
            may_use_set_up: self.may_use_set_up,
            formula: self.formula,
            digest,
            arithmetic_elements,
        }
    }
}

/// Returns the name of a node as the source spells it, if that has capital letters.
fn capitalised_name(unit: &UnitContext<'_>, node: &Node) -> Option<Box<str>> {
    let name = node.symbol()?.as_variable()?.as_bytes();
    let text = unit.values.tree.source.texts.bytes(node.span);
    (text != name && text.eq_ignore_ascii_case(name)).then(|| String::from_utf8_lossy(text).into())
}

/// Returns the subscripts of a read by their values and as they are written, given the positions of its statement and
/// of the root.
fn sample_subscripts(
    unit: &UnitContext<'_>,
    positions: [FlowPosition; 2],
    read: &ClassifiedRead,
) -> (Vec<ResolvedExpression>, Vec<ResolvedExpression>) {
    let mut values = Vec::new();
    let mut written = Vec::new();
    for (dimension, coordinate) in read.coordinates.iter().enumerate() {
        let subscript = written_subscript(unit, positions, read, dimension).unwrap_or_else(unknown_subscript);
        values.push(shifted_index(unit, coordinate).map_or_else(|| subscript.clone(), ShiftedIndex::expression));

        written.push(subscript);
    }
    (values, written)
}

/// Returns the value of a subscript, if it is a number or an offset from a loop variable.
fn shifted_index(unit: &UnitContext<'_>, coordinate: &Coordinate) -> Option<ShiftedIndex> {
    if let Coordinate::Relative(Axis::Variable(symbol), offset) = *coordinate {
        let name = unit.values.tree.names.text(unit.values.resolved.symbol(symbol).name);
        return Some(ShiftedIndex { variable: Some(ResolvedExpression::variable(name)), offset });
    }
    Some(ShiftedIndex { variable: None, offset: coordinate.value()?.as_constant()? })
}

/// Returns one subscript as it is written, if it is a single index that has the same meaning at the root.
fn written_subscript(
    unit: &UnitContext<'_>,
    positions: [FlowPosition; 2],
    read: &ClassifiedRead,
    dimension: usize,
) -> Option<ResolvedExpression> {
    let span = read.subscripts.get(dimension)?.span;
    // The span of a subscript that a macro supplies is that of some other text.
    let is_written = read.ordinal == 0 && span != read.span && !unit.values.tree.is_from_macro(read.statement);
    if !is_written || read.is_carried || has_other_subscripts(&unit.values, span, positions, &Distance::new()) {
        return None;
    }
    let subscript = unit.values.expression_context(positions[0]).resolve_span(span);
    (!subscript.contains(|form| matches!(form, Form::Section | Form::List(_)))).then_some(subscript)
}

/// Splits a subscript into the part that neighbours share and an offset. A number is an offset only in a window, or
/// beside a row on the left side. Otherwise it selects a component.
fn grid_line(
    left: &LeftSide,
    read: &ClassifiedRead,
    dimension: usize,
    is_window: bool,
) -> (Result<Axis, IndexSum>, i64) {
    let form = match &read.coordinates[dimension] {
        Coordinate::Relative(axis, offset) => return (Ok(*axis), *offset),
        Coordinate::Absolute(index) => &index.form,
        Coordinate::Other(form, _) => form,
    };
    match is_window || form.as_constant().is_none() || origin_on_left(left, read, dimension, true).is_some() {
        true => (Err(form.clone().with_constant(0)), form.constant_term()),
        false => (Err(form.clone()), 0),
    }
}
