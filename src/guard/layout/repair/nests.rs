//! Finds the loop nests whose innermost loop no longer runs along memory after a swap.
//!
//! People swap dimensions for speed. With `t(j,i)` in a loop over `i`, a swap achieves the opposite.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use camfort_semantics::identity::EntityId;

use crate::layout::ChangedArrays;
use crate::layout::subscripts::loops::UnitLoops;
use crate::snapshot::affine::SymbolicSubscript;
use crate::snapshot::{ArrayUse, LoopBounds, Provenance};

/// Some nested DO loops in which most references have a stride, once their subscripts are up to date.
#[derive(Clone, Debug)]
pub(crate) struct StridedNest {
    /// The headers of the loops, the outermost first. Each has the dimension that its variable indexes in most of
    /// these references, if it indexes one.
    pub loops: Vec<(Provenance, Option<usize>)>,
    /// The swapped arrays in these references.
    pub arrays: BTreeSet<EntityId>,
    /// The statements in the innermost loop that use an array.
    pub statements: Vec<Provenance>,
    /// Whether all uses of swapped arrays still have their old subscripts.
    pub is_unedited: bool,
}

impl StridedNest {
    pub(crate) fn innermost(&self) -> &Provenance {
        &self.loops[self.loops.len() - 1].0
    }
}

/// The references in one innermost loop that depend on its variable.
#[derive(Default)]
struct References<'s> {
    count: usize,
    formerly_strided: usize,
    /// The array of each strided reference, with the dimension that each loop indexes there.
    strided: Vec<(&'s EntityId, Vec<Option<usize>>)>,
    statements: Vec<Provenance>,
    has_edited_use: bool,
}

/// Returns the nests in whose innermost loop most references are strided, and more than before a swap. A reference is
/// *strided* if the loop's variable first occurs after its first subscript, as in `a(j,i)` for a loop over `i`.
pub(crate) fn strided_nests(loops: &UnitLoops<'_, '_>) -> Vec<StridedNest> {
    let changes = loops.changes;
    let statements = &loops.unit().statements;
    let is_swapped = |array: &EntityId| changes.moves_indices(array) && !changes.layout(array, 0).keeps_order();
    if !loops.unit().uses().any(|array_use| is_swapped(&array_use.array)) {
        return Vec::new();
    }

    // The compiler chooses the order of DO CONCURRENT and FORALL.
    let nest_around = |index: usize| {
        let is_plain = |&(header, _): &(usize, &LoopBounds)| {
            statements[header].is_loop_header() && statements[header].loops.len() == 1
        };
        let mut nest =
            Vec::from_iter(loops.with_headers(index).filter(|&(header, _)| header != index).take_while(is_plain));
        nest.reverse();
        nest
    };
    let mut by_loop: BTreeMap<usize, References<'_>> = BTreeMap::new();
    let mut outer_loops = BTreeSet::new();
    for (index, statement) in statements.iter().enumerate() {
        let nest = nest_around(index);
        let Some(&(header, inner)) = nest.last() else { continue };
        if statement.is_loop_header() {
            outer_loops.insert(header);
            continue;
        }
        let old_inner = loops.around_old(index).and_then(|around| around.last().copied()).unwrap_or(inner);
        let references = by_loop.entry(header).or_default();
        references.statements.push(statement.provenance.clone());
        for [old, new] in loops.matched_uses(index) {
            references.has_edited_use |= is_swapped(&new.array) && old.subscripts != new.subscripts;
            let subscripts = &repaired_subscripts([old, new], changes);
            let Some(dimension) = indexed_dimension(subscripts, inner) else { continue };
            // `x(i)` has no other dimension to run along, so it does not count.
            if subscripts.len() == 1 {
                continue;
            }
            references.count += 1;
            references.formerly_strided += usize::from(indexed_dimension(old.value_list(), old_inner) > Some(0));
            if dimension > 0 {
                references
                    .strided
                    .push((&new.array, nest.iter().map(|(_, around)| indexed_dimension(subscripts, around)).collect()));
            }
        }
    }

    let nest = |(header, references): (usize, References<'_>)| {
        let References { count, formerly_strided, strided, statements: inner_statements, has_edited_use } = references;
        let is_made_strided = 2 * strided.len() > count && strided.len() > formerly_strided;
        if outer_loops.contains(&header) || !is_made_strided {
            return None;
        }
        // The references may disagree on the dimension of each loop. The most frequent pattern decides.
        let frequency =
            |dimensions: &&Vec<_>| Reverse(strided.iter().filter(|(_, other)| other == *dimensions).count());
        let dimensions = strided.iter().map(|(_, dimensions)| dimensions).min_by_key(frequency)?;
        let headers = nest_around(header).into_iter().map(|(outer, _)| outer).chain([header]);
        let nest = StridedNest {
            loops: headers.map(|index| statements[index].provenance.clone()).zip(dimensions.iter().copied()).collect(),
            arrays: strided.iter().map(|&(array, _)| array).filter(|array| is_swapped(array)).cloned().collect(),
            statements: inner_statements,
            is_unedited: !has_edited_use,
        };
        // Without a loop over the first dimension, no other order would help.
        (dimensions.contains(&Some(0)) && !nest.arrays.is_empty()).then_some(nest)
    };
    by_loop.into_iter().filter_map(nest).collect()
}

/// Returns the subscripts that a use has once it is up to date. An edited use is taken to be so already.
fn repaired_subscripts([old, new]: [&ArrayUse; 2], changes: &ChangedArrays<'_>) -> Vec<SymbolicSubscript> {
    let present = new.value_list();
    let moved =
        if old.subscripts == new.subscripts { changes.layout_of_use(new).moved_subscripts(present) } else { None };
    moved.unwrap_or_else(|| present.to_vec())
}

/// Returns the first dimension whose subscript depends on the variable of a loop.
fn indexed_dimension(subscripts: &[SymbolicSubscript], around: &LoopBounds) -> Option<usize> {
    subscripts.iter().position(|subscript| subscript.has_name(&around.variable))
}
