//! Computes the footprints of the units of a file.
//!
//! Entry point: [`record_footprints`], for each version of a changed file. [`crate::footprint`] defines the terms.

mod assignment;
mod region;
mod values;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::ops::RangeInclusive;
use std::sync::Arc;

use camfort_diagnostics::fingerprint::fnv1a;
use camfort_project::workspace::FileView;
use camfort_semantics::flow::FlowPosition;
use camfort_semantics::names::SymbolId;
use camfort_semantics::procedures::FileProcedures;
use camfort_source::limits;
use camfort_stencil::attach::specified_arrays;
use camfort_stencil::formula::{ElementId, ElementSite, Formula, Inlining};
use camfort_stencil::indices::{LowerBounds, ScalarMemo, ValueContext};
use camfort_syntax::visit::{Access, walk_references};
use camfort_syntax::{Reference, StatementId, StatementKind, UnitKind};
use oxc_index::IndexVec;
use rustc_hash::{FxHashMap, FxHashSet};

use self::assignment::{Designator, EvaluatedAssignment};
use self::region::GuardedRegion;
pub(super) use self::values::UnitValues;
use self::values::{as_counter, counter_atom, counters_in};
use super::branches::configuration_views;
use super::units::FileRecorder;
use crate::snapshot::affine::{SymbolicSubscript, TextualSum, names_in, plus_scaled, shifted};
use crate::snapshot::footprints::{
    ElementRead, Footprint, FootprintFormula, FootprintKind, UnitFootprints, origin_atom, substituted_subscript,
    swept_range,
};
use crate::snapshot::{Provenance, UnitSnapshot, unqualified_name};

/// The maximum number of scalar assignments that are followed from one assignment.
const MAX_SOURCES: usize = 256;
/// The length of text beyond which the counters in an index are not replaced. Each replacement may multiply it.
const MAX_INDEX_LENGTH: usize = 1024;

/// An array of a file: the symbol of its first name, and all its names.
type FileArray = (Option<SymbolId>, String);

/// The formula of an assignment with the sites of its elements, unless it is too large.
type SitedFormula<'t> = Option<(Formula, IndexVec<ElementId, ElementSite<'t>>)>;

/// Adds the footprints of a file to its units. A statement is taken from the first configuration that compiles it.
pub(crate) fn record_footprints(view: &FileView<'_>, units: &mut [UnitSnapshot]) {
    let mut by_name: FxHashMap<String, UnitFootprints> = FxHashMap::default();
    for view in configuration_views(view) {
        for (name, footprints) in configuration_footprints(&FileRecorder::new(view.tree(), view.names())) {
            let unit = by_name.entry(name).or_default();
            let known_locations: FxHashSet<_> =
                unit.footprints.iter().map(|footprint| footprint.location.location()).collect();
            let is_new = |footprint: &Footprint| !known_locations.contains(&footprint.location.location());
            unit.footprints.extend(footprints.footprints.into_iter().filter(is_new));
            unit.text_hashes.extend(footprints.text_hashes);
            unit.temporaries.extend(footprints.temporaries);
            unit.constants = footprints.constants.into_iter().chain(std::mem::take(&mut unit.constants)).collect();
            unit.bounds = footprints.bounds.into_iter().chain(std::mem::take(&mut unit.bounds)).collect();
        }
    }
    units.iter_mut().for_each(|unit| unit.footprints = by_name.remove(&unit.name).map(Box::new));
}

/// Returns the scalar dummy arguments that occur in the bounds of a unit's arrays, loops or sections.
pub(crate) fn bound_dummies(unit: &UnitSnapshot) -> Vec<String> {
    let declared_bounds = unit.arrays.iter().flat_map(|array| array.bounds.iter());
    let loops =
        unit.statements.iter().flat_map(|statement| &statement.loops).map(|enclosing_loop| &*enclosing_loop.bounds);
    let uses = unit.statements.iter().flat_map(|statement| &statement.uses);
    let subscripts = uses.flat_map(|array_use| array_use.subscripts.as_deref().unwrap_or_default());
    let sections = subscripts.filter(|subscript| matches!(subscript, SymbolicSubscript::Section(..)));
    let texts: FxHashSet<String> = declared_bounds.chain(loops).chain(sections).map(ToString::to_string).collect();
    let names: FxHashSet<&str> = texts.iter().flat_map(|text| names_in(text)).collect();
    let is_array = |dummy: &str| unit.arrays.iter().any(|array| unqualified_name(&array.array) == dummy);
    unit.dummies.iter().filter(|dummy| names.contains(dummy.as_str()) && !is_array(dummy)).cloned().collect()
}

fn configuration_footprints(file: &FileRecorder<'_>) -> Vec<(String, UnitFootprints)> {
    let (mut shapes, mut units, specifications) = (FxHashMap::default(), Vec::new(), specified_arrays(file.tree));
    let (procedures, lower_bounds) =
        (&FileProcedures::new(file.tree, file.resolved), &LowerBounds::new(file.tree, file.resolved));
    for (unit, statements) in procedures.all_statements().iter_enumerated() {
        if statements.is_empty() || file.tree.units[unit].kind == UnitKind::InterfaceBody {
            continue;
        }
        let text: Vec<u8> = statements.iter().flat_map(|&id| file.unmasked_text(id, Vec::new())).collect();
        let values = UnitValues::new(file, unit, statements.clone());
        let footprints =
            UnitFootprints { text_hashes: FxHashSet::from_iter([fnv1a(&text)]), ..UnitFootprints::default() };
        let mut recorder = UnitRecorder { values: &values, shapes: &mut shapes, arrays: BTreeSet::new(), footprints };
        values.flow.statements.indices().for_each(|position| recorder.record_statement(position));
        let (tree, resolved, flow, memo) = (file.tree, file.resolved, &values.flow, ScalarMemo::default());
        let changed_by_internal = &BTreeSet::new();
        let scalars = ValueContext {
            tree,
            resolved,
            flow,
            paper_mode: false,
            changed_by_internal,
            lower_bounds,
            is_summarising: false,
            memo,
        };
        recorder.record_assignments(&specifications, &|position| {
            Formula::new(&scalars, procedures, position, Inlining::WithoutReads)
        });
        let footprints = UnitFootprints { constants: values.constants.take(), ..recorder.footprints };
        units.push((unit, recorder.arrays, footprints));
    }
    for (_, arrays, footprints) in &mut units {
        for array in arrays.iter() {
            let unique_bounds =
                shapes.get(array).filter(|bounds| bounds.len() == 1).and_then(|bounds| bounds.iter().next());
            footprints.bounds.extend(unique_bounds.map(|bounds| (array.1.clone(), bounds.clone())));
        }
    }
    units.into_iter().map(|(unit, _, footprints)| (file.tree.unit_path(unit), footprints)).collect()
}

struct UnitRecorder<'v, 't> {
    values: &'v UnitValues<'t>,
    /// The bounds with which the file declares or allocates each array.
    shapes: &'v mut FxHashMap<FileArray, FxHashSet<Vec<SymbolicSubscript>>>,
    /// The arrays that the unit mentions.
    arrays: BTreeSet<FileArray>,
    footprints: UnitFootprints,
}

impl UnitRecorder<'_, '_> {
    /// Records the declarations, allocations and calls of a statement.
    fn record_statement(&mut self, position: FlowPosition) {
        let (values, file) = (self.values, self.values.file);
        let kind = &values.statement(position).kind;
        for (entity, shape) in kind.shapes() {
            let name = file.text(entity.name.name).to_owned();
            // A component has no symbol, but a variable may have the same name.
            let symbol = values
                .symbol(position, entity.name.name)
                .filter(|_| file.defined_type(values.flow.statements[position]).is_none());
            self.footprints.temporaries.extend(symbol.filter(|&symbol| values.is_local(symbol)).map(|_| name.clone()));
            let evaluate =
                |dimension| SymbolicSubscript::from_dimension(dimension, &|bound| values.evaluate(position, bound));
            let subscripts: Vec<_> = shape.dimensions.iter().map(evaluate).collect();
            let variable = symbol.map(|symbol| file.resolved.symbol(symbol));
            let is_fixed = variable.is_some_and(|variable| !variable.is_allocatable && !variable.is_pointer);
            if is_fixed || subscripts.iter().any(|bounds| bounds.upper().is_some()) {
                let array = Designator { name, subscripts, bounds: Vec::new(), location: file.provenance(entity.span) };
                self.record_bounds(position, symbol, array);
            }
        }
        walk_references(&file.tree.names, kind, &mut |reference, access| {
            let variable = Designator::new(values, position, reference).filter(|_| access != Access::Called);
            let Some(array) = variable else { return self.record_call(position, reference) };
            let symbol = reference.parts.first().and_then(|part| values.symbol(position, part.name.name));
            if !array.subscripts.is_empty() && self.arrays.insert((symbol, array.name.clone())) {
                self.footprints.bounds.insert(array.name.clone(), array.bounds.clone());
            }
            if access == Access::Allocated && reference.arguments().next().is_some() {
                self.record_bounds(position, symbol, array);
            } else if access != Access::Deallocated
                && !matches!(kind.executed_statement(), StatementKind::Assignment { .. })
            {
                self.footprints.temporaries.remove(&array.name);
            }
        });
    }

    fn record_bounds(&mut self, position: FlowPosition, symbol: Option<SymbolId>, array: Designator) {
        let region = GuardedRegion::new(self.values, position);
        let with_both_bounds = |subscript: &SymbolicSubscript| {
            SymbolicSubscript::Section(Some(subscript.lower()), subscript.upper().cloned(), None)
        };
        let bounds: Vec<_> = array.subscripts.iter().map(with_both_bounds).collect();
        let footprint = self.footprint(&array.name, &bounds, &region, Vec::new(), array.location);
        self.shapes.entry((symbol, array.name)).or_default().insert(footprint.range.clone());
        self.footprints.footprints.push(Footprint { kind: FootprintKind::Bounds, ..footprint });
    }

    fn record_call(&mut self, position: FlowPosition, reference: &Reference) {
        let (values, file) = (self.values, self.values.file);
        let ([part], None) = (reference.parts.as_slice(), values.context(position).intrinsic(reference)) else {
            return;
        };
        let mut arguments = Vec::new();
        for (number, argument) in (1..).zip(reference.arguments()) {
            let name =
                argument.keyword.map_or_else(|| format!("{number}"), |keyword| file.text(keyword.name).to_owned());
            let indices = vec![values.evaluate_subscript(position, argument)];
            arguments.push((ElementRead { name, indices, region_hash: 0 }, file.provenance(argument.span)));
        }
        let region = GuardedRegion::new(values, position);
        let footprint =
            self.footprint(file.text(part.name.name), &[], &region, arguments, file.provenance(part.name.span));
        self.footprints.footprints.push(Footprint { kind: FootprintKind::Call, ..footprint });
    }

    /// Records the assignments to arrays, and those scalar assignments whose value flows into no other footprint.
    fn record_assignments<'t>(
        &mut self,
        specifications: &[(RangeInclusive<StatementId>, String)],
        formula_at: &dyn Fn(FlowPosition) -> SitedFormula<'t>,
    ) {
        let positions = self.values.flow.statements.indices();
        let assignments: BTreeMap<_, _> = positions
            .filter_map(|position| Some((position, EvaluatedAssignment::new(self.values, position)?)))
            .collect();
        let (scalars, arrays): (Vec<_>, Vec<_>) =
            assignments.iter().partition(|(_, assignment)| assignment.target.subscripts.is_empty());
        let (mut visited, mut footprints) = (FxHashSet::default(), BTreeMap::new());
        for (&root, EvaluatedAssignment { target, region, has_shift, .. }) in
            arrays.into_iter().chain(scalars.into_iter().rev())
        {
            if !visited.contains(&root) {
                let reads = self.reads_through_scalars(&assignments, root, &mut visited);
                let mut footprint =
                    self.footprint(&target.name, &target.indices(), region, reads, target.location.clone());
                if *has_shift || footprint.reads_neighbour() {
                    footprint.formula = self.formula(formula_at(root), target, region);
                }
                let id = self.values.flow.statements[root];
                let own_specifications = specifications.iter().filter(|(statements, _)| statements.contains(&id));
                footprint.specified_arrays = own_specifications.map(|(_, array)| array.clone()).collect();
                footprints.insert(root, footprint);
            }
        }
        footprints.retain(|_, footprint| !footprint.range.is_empty() || !footprint.reads.is_empty());
        self.footprints.footprints.extend(footprints.into_values());
    }

    /// Expresses the elements of a formula through the origins of its assignment, which has the given left side.
    fn formula(
        &self,
        formula: SitedFormula<'_>,
        target: &Designator,
        region: &GuardedRegion,
    ) -> Option<FootprintFormula> {
        let (values, (formula, sites)) = (self.values, formula?);
        let origins = solved_for_origins(&target.indices());
        let element = |site: &ElementSite<'_>| {
            let array = Designator::new(values, site.position, site.reference)?;
            let earlier_value = |atom: &str| {
                let header = values.counters.get(as_counter(atom)?)?.header;
                let mut loops =
                    site.distance.iter().map(|&(id, iterations)| (&values.flow.loops.loops[id], iterations));
                let (carrier, iterations) = loops.find(|(carrier, _)| carrier.first_position == header)?;
                Some(shifted(&TextualSum::atom(atom.to_owned()), carrier.variables.first()?.change_over(-iterations?)?))
            };
            let index =
                |index| self.without_counters(&substituted_subscript(&index, &earlier_value), &origins, region, None);
            let indices = array.indices_for(target).into_iter().map(index).collect();
            Some(ElementRead { name: array.name, indices, region_hash: 0 })
        };
        let locations = Arc::new(formula.nodes.iter().map(|node| values.file.provenance(node.span)).collect());
        Some(FootprintFormula {
            elements: sites.iter().map(element).collect::<Option<_>>()?,
            locations,
            formula: Arc::new(formula),
        })
    }

    /// Returns the reads that flow into the assignment `root`, and adds their statements to `visited`. A scalar that
    /// is set later in the root's loop carries the reads of the previous iteration.
    fn reads_through_scalars(
        &self,
        assignments: &BTreeMap<FlowPosition, EvaluatedAssignment>,
        root: FlowPosition,
        visited: &mut FxHashSet<FlowPosition>,
    ) -> Vec<(ElementRead, Provenance)> {
        let loops = &self.values.flow.loops;
        let step = loops.innermost(root).and_then(|id| loops.loops[id].variables.first()?.change_over(-1));
        let counter = self.values.active_counters(root).next().map(counter_atom).zip(step);
        let previous_value = |atom: &str| {
            let (counter, offset) = counter.as_ref().filter(|(counter, _)| counter == atom)?;
            Some(shifted(&TextualSum::atom(counter.clone()), *offset))
        };
        let (mut reads, mut seen, mut pending) = (Vec::new(), FxHashSet::default(), VecDeque::from([(root, false)]));
        while let Some((position, is_carried)) = pending.pop_front()
            && !limits::exceeds!(seen.len(), MAX_SOURCES)
        {
            let Some(source) = assignments.get(&position).filter(|_| seen.insert((position, is_carried))) else {
                continue;
            };
            visited.insert(position);
            let hash = source.region.conditions_hash;
            let region_hash = if hash == assignments[&root].region.conditions_hash { 0 } else { hash };
            for (read, provenance) in &source.reads {
                let read = if is_carried {
                    read.map(|index| substituted_subscript(index, &previous_value))
                } else {
                    read.clone()
                };
                reads.push((ElementRead { region_hash, ..read }, provenance.clone()));
            }
            let carries = |next: FlowPosition| next > root && loops.innermost(next) == loops.innermost(root);
            pending.extend(source.scalar_sources.iter().map(|&next| (next, is_carried || carries(next))));
        }
        reads
    }

    /// Builds the footprint of an assignment, by expressing the counters in the target's indices through the origins.
    fn footprint(
        &self,
        target: &str,
        indices: &[SymbolicSubscript],
        region: &GuardedRegion,
        reads: Vec<(ElementRead, Provenance)>,
        location: Provenance,
    ) -> Footprint {
        let (values, file) = (self.values, self.values.file);
        let origins = solved_for_origins(indices);
        let without_counters =
            |index: &SymbolicSubscript, own_dimension| self.without_counters(index, &origins, region, own_dimension);
        let header = |index: &SymbolicSubscript| {
            let counter = values.counters.get(counters_in(&index.to_string()).pop_last()?)?;
            Some(file.provenance(values.statement(counter.header).span))
        };
        // If several statements read an element, the location nearest to the assignment is retained.
        let reads = reads.into_iter().rev();
        let reads = reads.map(|(read, provenance)| (read.map(|index| without_counters(index, None)), provenance));
        let range = indices.iter().enumerate().map(|(dimension, index)| without_counters(index, Some(dimension)));
        Footprint {
            kind: FootprintKind::Assignment,
            target: target.to_owned(),
            range: range.collect(),
            target_subscripts: indices
                .iter()
                .map(|index| substituted_subscript(index, &|atom| values.counter_name(atom)))
                .collect(),
            loops: indices.iter().map(header).collect(),
            reads: reads.collect(),
            formula: None,
            specified_arrays: Vec::new(),
            region_hash: region.residual_hash,
            location,
        }
    }

    /// Replaces the counters in an index with their solutions in `origins`, except for that of `own_dimension`, and the
    /// other counters with their ranges.
    fn without_counters(
        &self,
        index: &SymbolicSubscript,
        origins: &Origins,
        region: &GuardedRegion,
        own_dimension: Option<usize>,
    ) -> SymbolicSubscript {
        let solution = |atom: &str| {
            origins.get(atom).filter(|(dimension, _)| Some(*dimension) != own_dimension).map(|(_, sum)| sum.clone())
        };
        let mut index = substituted_subscript(index, &solution);
        // The range of a counter depends only on earlier counters, so the last counter goes first.
        let mut counter_limit = self.values.counters.len();
        while let text = index.to_string()
            && !limits::exceeds!(text.len(), MAX_INDEX_LENGTH)
            && let Some(&last) = counters_in(&text).range(..counter_limit).next_back()
            && let Some(range) = region.range(self.values, last)
        {
            let atom = counter_atom(last);
            index = swept_range(&index, &atom, solution(&atom).map(SymbolicSubscript::Index).as_ref().unwrap_or(range));
            counter_limit = last;
        }
        substituted_subscript(&index, &|atom| self.values.counter_name(atom))
    }
}

/// For each atom that a subscript of the left side determines, the dimension of that subscript and the atom's value.
type Origins = FxHashMap<String, (usize, TextualSum)>;

/// Solves `origin = index` for the atom that varies fastest in each index, which is a counter or an element of an index
/// list.
fn solved_for_origins(indices: &[SymbolicSubscript]) -> Origins {
    let mut solutions = FxHashMap::default();
    for (dimension, index) in indices.iter().enumerate() {
        let SymbolicSubscript::Index(index) = index else { continue };
        let varying_terms = index.terms().filter_map(|(atom, sign)| Some((counters_in(atom).pop_last()?, atom, sign)));
        if let Some((_, atom, sign @ (1 | -1))) = varying_terms.max() {
            let excess = plus_scaled(&TextualSum::atom(origin_atom(dimension)), -1, index);
            let solution = plus_scaled(&TextualSum::atom(atom.clone()), sign, &excess);
            solutions.entry(atom.clone()).or_insert((dimension, solution));
        }
    }
    solutions
}
