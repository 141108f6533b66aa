//! Carries a changed layout to the arrays whose bounds can follow it without an edit.
//!
//! A pointer has the layout of its targets. An array such as `x(:,:)` or `x(n,n)` looks the same after a swap. It takes
//! the order of the arrays that it meets, unless more of its uses contradict that order. The minority is then reported
//! by the comparison of uses.

use std::collections::{BTreeMap, BTreeSet};

use rustc_hash::FxHashMap;

use super::ChangedArrays;
use super::votes::count_votes;
use crate::align::dimensions::{LayoutChange, extent};
use crate::align::{AlignedVersions, MatchedUse};
use crate::layout::calls::{Procedures, dummy_declaration, procedures_by_name};
use crate::layout::shape::ShapeChange;
use crate::snapshot::{ArrayUse, DeclarationKind, StatementSnapshot, UnitSnapshot, UseKind, unqualified_name};

/// The evidence for an array's layout from the arrays that it meets.
#[derive(Default)]
struct Connections {
    /// The change of each value whose shape the array takes, or `None` if it is unknown.
    sources: Vec<Option<LayoutChange>>,
    /// The number of operands and dummy arrays that require each order of the array's dimensions.
    orders: BTreeMap<Vec<Option<usize>>, usize>,
    /// Whether code that is not compared may give the array other bounds: a callee, or a user of its module or type.
    may_escape: bool,
    /// Whether an assignment may allocate the array, as in `copy = a`.
    is_assigned: bool,
}

impl<'s> ChangedArrays<'s> {
    /// Lets the arrays that meet a changed array follow it, as far as their bounds and uses allow.
    pub(super) fn follow_values(&mut self, versions: &AlignedVersions<'s>) {
        let connections = self.find_connections(versions);
        let uses = versions.matched_uses(&|array| connections.contains_key(array));
        for (array, connections) in connections {
            let uses = uses.get(array).map(Vec::as_slice).unwrap_or_default();
            if let Some(layout) = self.layout_of_sources(array, &connections) {
                if !connections.may_escape {
                    self.inherited.insert(array);
                }
                self.layouts.insert(array.to_owned(), layout);
            } else if let Some(layout) = self.order_of_majority(array, &connections, uses) {
                self.layouts.insert(array.to_owned(), layout);
            }
        }
    }

    /// Returns the layout of an array that always takes its bounds from values that have all changed alike.
    fn layout_of_sources(&self, array: &str, connections: &Connections) -> Option<LayoutChange> {
        let (Some(layout), others) = connections.sources.split_first()? else { return None };
        let ranks = self.declared_bounds(array)?.map(<[_]>::len);
        // If a callee has allocated `copy`, then `copy = a` keeps its bounds.
        let may_keep_bounds = connections.is_assigned && connections.may_escape;
        let is_determined = !self.is_allocated(array)
            && !may_keep_bounds
            && ranks == [layout.old_rank, layout.rank()]
            && others.iter().all(|other| other.as_ref() == Some(layout));
        (is_determined && !layout.is_identity()).then(|| layout.clone())
    }

    /// Returns the swap with which an unchanged array fits more of its connections and subscripts than without.
    fn order_of_majority(
        &self,
        array: &str,
        connections: &Connections,
        uses: &[MatchedUse<'_>],
    ) -> Option<LayoutChange> {
        if !self.is_undecided(array) {
            return None;
        }
        let [_, bounds] = self.bounds(array)?;
        let meetings = |layout: &LayoutChange| connections.orders.get(&layout.old_dimensions).copied().unwrap_or(0);
        let support = |layout: &LayoutChange| meetings(layout) + count_votes(layout, uses);
        let orders = connections.orders.keys().filter(|order| order.len() == bounds.len());
        let layouts = orders.map(|order| LayoutChange::between([bounds; 2], order.clone()));
        let layout = layouts.filter(|layout| layout.is_permuted() && !layout.is_resized()).max_by_key(support)?;
        (support(&layout) > support(&LayoutChange::identity(bounds.len()))).then_some(layout)
    }

    /// Returns whether an array may yet follow a swap, because two of its dimensions have the same extent.
    fn is_undecided(&self, array: &str) -> bool {
        !self.is_changed(array)
            && self.bounds(array).is_some_and(|[_, new]| BTreeSet::from_iter(new.iter().map(extent)).len() < new.len())
    }

    /// Returns the connections of the arrays that can follow a changed array in one of their statements.
    fn find_connections(&self, versions: &AlignedVersions<'s>) -> BTreeMap<&'s str, Connections> {
        let procedures = &procedures_by_name(versions.new);
        let mut all_connections = BTreeMap::new();
        for unit in &versions.new.units {
            for statement in unit.statements.iter() {
                let has_changed_array = statement.uses.iter().any(|array_use| self.is_changed(&array_use.array));
                for array_use in statement.uses.iter().filter(|array_use| self.can_follow(array_use)) {
                    if has_changed_array || self.order_of_dummy(procedures, unit, array_use).is_some() {
                        all_connections.insert(&*array_use.array, Connections::default());
                    }
                }
            }
        }

        for (unit, pairs) in versions.new.units.iter().zip(&versions.statements) {
            for (index, statement) in unit.statements.iter().enumerate() {
                if !statement.uses.iter().any(|array_use| all_connections.contains_key(&*array_use.array)) {
                    continue;
                }
                let old = pairs.as_ref().and_then(|(old_unit, pairs)| old_unit.statements.get(pairs.old_index(index)?));
                let matched = old.map(|old| self.renamings.matched_uses([old, statement])).unwrap_or_default();
                let old_uses = matched.into_iter().map(|[old, new]| (std::ptr::from_ref(new), old)).collect();
                let statement = ConnectingStatement { changes: self, procedures, unit, statement, old_uses };
                for array_use in &statement.statement.uses {
                    if let Some(connections) = all_connections.get_mut(&*array_use.array) {
                        statement.add_source(array_use, connections);
                        statement.add_orders(array_use, connections);
                    }
                }
            }
        }
        all_connections
    }

    fn can_follow(&self, array_use: &ArrayUse) -> bool {
        array_use.may_take_shape() && self.has_deferred_shape(&array_use.array) && !self.is_allocated(&array_use.array)
            || array_use.spanned_dimensions.count_ones() > 1 && self.is_undecided(&array_use.array)
    }

    /// Returns the order of a swapped dummy array that a use is passed to. An unchanged one may be a general helper,
    /// which says nothing about its actual arguments.
    fn order_of_dummy(
        &self,
        procedures: &Procedures<'_>,
        unit: &UnitSnapshot,
        array_use: &ArrayUse,
    ) -> Option<Vec<Option<usize>>> {
        let (_, dummy) = dummy_declaration(procedures, unit, array_use)?;
        let layout = self.layout(&dummy.array, 0);
        layout.is_permuted().then_some(layout.old_dimensions)
    }
}

/// A statement in which arrays may meet.
struct ConnectingStatement<'c, 's> {
    changes: &'c ChangedArrays<'s>,
    procedures: &'c Procedures<'s>,
    unit: &'s UnitSnapshot,
    statement: &'s StatementSnapshot,
    /// The old version of each use that has one.
    old_uses: FxHashMap<*const ArrayUse, &'s ArrayUse>,
}

impl ConnectingStatement<'_, '_> {
    /// Returns the operands of other arrays that must conform to a use.
    fn operands(&self, array_use: &ArrayUse) -> impl Iterator<Item = &ArrayUse> {
        self.statement.uses.iter().filter(|other| array_use.is_combined_with(other) && other.array != array_use.array)
    }

    fn change_of(&self, operand: &ArrayUse) -> Option<ShapeChange> {
        self.changes.change_of_value([self.old_uses.get(&std::ptr::from_ref(operand))?, operand])
    }

    /// Returns the change of an operand, as the layout of an array that takes its shape.
    fn layout_of(&self, operand: &ArrayUse) -> Option<LayoutChange> {
        let shape = self.change_of(operand)?;
        if operand.operands.shares_bounds && operand.subscripts.is_none() {
            shape.layout_with_bounds()
        } else {
            shape.layout_from_one()
        }
    }

    fn is_dummy(&self, array_use: &ArrayUse) -> bool {
        self.unit.has_dummy(unqualified_name(&array_use.array)) && self.unit.declares(&array_use.array)
    }

    /// Records the value from which a use may take its bounds.
    fn add_source(&self, array_use: &ArrayUse, connections: &mut Connections) {
        let dummy = dummy_declaration(self.procedures, self.unit, array_use);
        let passes_bounds = matches!(array_use.role, UseKind::Argument(_, Some(_)))
            && array_use.subscripts.is_none()
            && dummy.is_none_or(|(_, dummy)| dummy.has_deferred_shape());
        let is_local = self.unit.declares(&array_use.array) && !self.is_dummy(array_use);
        connections.may_escape |= passes_bounds || !is_local;

        // `p = a` assigns to the target of a pointer, but may allocate an allocatable array.
        let declaration = self.changes.declarations.get(&*array_use.array).and_then(|pair| pair.changed_declaration());
        let is_allocatable = declaration.is_some_and(|declaration| declaration.kind == DeclarationKind::Allocatable);
        let is_assignment = array_use.role == UseKind::Write && !array_use.operands.is_association;
        if !array_use.may_take_shape() || is_assignment && !is_allocatable {
            return;
        }
        if let Some(source) = self.operands(array_use).next() {
            connections.is_assigned |= is_assignment;
            connections.sources.push(self.layout_of(source));
        } else if array_use.operands.has_unknown_shape {
            connections.sources.push(None);
        }
    }

    /// Counts the orders that the operands and the dummy array of a use require of its array.
    fn add_orders(&self, array_use: &ArrayUse, connections: &mut Connections) {
        let mut value_orders = Vec::from_iter(self.changes.order_of_dummy(self.procedures, self.unit, array_use));
        for operand in self.operands(array_use).filter(|operand| !self.changes.is_undecided(&operand.array)) {
            // The callers decide the layout of a dummy array, so `x = work` does not swap it with a local array.
            let is_local = self.unit.declares(&operand.array) && !self.is_dummy(operand);
            if !(is_local && self.is_dummy(array_use)) {
                value_orders.extend(self.change_of(operand).map(|shape| shape.old_positions().collect()));
            }
        }

        // A swap of the value `x(:,j,:)` is one of the dimensions 1 and 3 of `x`.
        let rank = self.changes.layout_of_use(array_use).rank();
        let spanned = Vec::from_iter((0..rank).filter(|&dimension| array_use.spans(dimension)));
        for value_order in value_orders.iter().filter(|order| order.len() == spanned.len() && order.len() > 1) {
            let mut order = LayoutChange::identity(rank).old_dimensions;
            for (&dimension, position) in spanned.iter().zip(value_order) {
                order[dimension] = position.and_then(|position| spanned.get(position).copied());
            }
            *connections.orders.entry(order).or_default() += 1;
        }
    }
}
