//! Computation roots and the reads that flow to them (docs/reference/semantics.md, section 2).

use std::collections::{BTreeMap, BTreeSet};

use camfort_semantics::flow::{DefinitionKind, FlowPosition};
use camfort_syntax::visit::walk_indices;
use camfort_syntax::{Expression, ExpressionKind, Reference};
use fixedbitset::FixedBitSet;

use super::contribution::{Contribution, Root};
use super::origins::may_have_offset;
use super::reads::is_array_valued;
use super::search::FlowSearch;
use super::subscript::{ArrayReference, SubscriptKind};
use super::unit::UnitContext;
use super::{ArrayAccess, Computation, Reason};
use crate::indices::{Index, ValueContext};

/// The assignments to describe in addition to the computation roots.
#[derive(Clone, Copy, Debug)]
pub(super) enum ExtraAssignments<'a> {
    /// The assignments at these positions, whether or not arrays flow to them.
    Requested(&'a BTreeSet<FlowPosition>),
    /// The assignments whose array reads have no induction variable (paper, section 2.1).
    FixedReads,
}

impl UnitContext<'_> {
    /// Calls `describe` on each computation root and on each assignment that `selection` selects, in source order, and
    /// returns the results with the positions of the roots and of their parts. The `Root` values are not retained,
    /// because they can be large.
    pub(super) fn describe_roots<T>(
        &self,
        selection: ExtraAssignments<'_>,
        mut describe: impl FnMut(&Root) -> T,
    ) -> (Vec<T>, FixedBitSet) {
        let flow = self.values.flow;
        let may_be_root = |&position: &FlowPosition| {
            let Some((target, value)) = self.values.assignment(position) else { return false };
            (flow.loops.innermost(position).is_some() || self.is_array_valued(position))
                && !self.reads_nothing(position, target, value)
        };
        let (mut scalars, elements): (Vec<_>, Vec<_>) =
            flow.statements.indices().filter(may_be_root).partition(|&position| self.defines_scalar(position));
        let mut search = FlowSearch::new(self);
        let mut in_root = FixedBitSet::with_capacity(self.values.flow.statements.len());
        let mut in_non_root = in_root.clone();
        let mut roots: BTreeMap<FlowPosition, T> = BTreeMap::new();
        let mut non_roots: BTreeMap<FlowPosition, T> = BTreeMap::new();
        let mut try_as_root = |search: &mut FlowSearch<'_, '_>, in_root: &mut FixedBitSet, position: FlowPosition| {
            if in_root.contains(position.index()) {
                return;
            }
            let (root, absorbed_positions) = search.contributions(position);
            let absorbed_indices = absorbed_positions.into_iter().map(FlowPosition::index);
            let is_relative =
                |contribution: &Contribution| self.is_relative(position, contribution.position, &contribution.read);
            if root.contributions.iter().any(|contribution| root.is_incomplete || is_relative(contribution)) {
                in_root.extend(absorbed_indices);
                roots.insert(position, describe(&root));
            } else if matches!(selection, ExtraAssignments::FixedReads)
                && !root.contributions.is_empty()
                && !in_non_root.contains(position.index())
            {
                in_non_root.extend(absorbed_indices);
                non_roots.insert(position, describe(&Root { is_root: false, ..root }));
            }
        };
        // An assignment to an array element flows to nothing, so these come first.
        elements.into_iter().for_each(|position| try_as_root(&mut search, &mut in_root, position));
        scalars.retain(|position| !in_root.contains(position.index()));
        for position in search.consumers_first(&scalars) {
            try_as_root(&mut search, &mut in_root, position);
        }
        // With cyclic flow, a statement may be visited before the root that it is part of.
        non_roots.retain(|&position, _| !in_root.contains(position.index()));
        if let ExtraAssignments::Requested(specified_positions) = selection {
            let remaining_positions = specified_positions.iter().filter(|position| !roots.contains_key(position));
            for &position in remaining_positions.filter(|&&position| self.values.assignment(position).is_some()) {
                let (non_root, _) = search.contributions(position);
                non_roots.insert(position, describe(&Root { is_root: false, ..non_root }));
            }
        }
        in_root.extend(roots.keys().map(|position| position.index()));
        roots.append(&mut non_roots);
        (roots.into_values().collect(), in_root)
    }

    /// Returns the assignments that read a neighbour of an origin other than a DO variable, and are not yet in
    /// `covered_positions` as a root or a part of one.
    pub(super) fn origin_roots(
        &self,
        mut covered_positions: FixedBitSet,
        describe: impl Fn(&Root) -> Computation,
    ) -> Vec<Computation> {
        let ValueContext { tree, flow, .. } = self.values;
        let is_candidate = |&position: &FlowPosition| {
            let sides = self.values.assignment(position).filter(|_| !covered_positions.contains(position.index()));
            sides.is_some_and(|(target, value)| !self.reads_nothing(position, target, value))
        };
        let (scalars, mut candidates): (Vec<_>, Vec<_>) =
            flow.statements.indices().filter(is_candidate).partition(|&position| self.defines_scalar(position));
        let mut computations = Vec::new();
        if !scalars.iter().chain(&candidates).any(|&position| may_have_offset(tree, flow.statements[position])) {
            return computations;
        }
        let mut search = FlowSearch::new(self);
        candidates.extend(search.consumers_first(&scalars));
        for position in candidates {
            if covered_positions.contains(position.index()) {
                continue;
            }
            let (root, absorbed_positions) = search.contributions(position);
            if root.is_incomplete || root.contributions.is_empty() {
                covered_positions.extend(absorbed_positions.into_iter().map(FlowPosition::index));
                continue;
            }
            let computation = describe(&root);
            let is_root = computation.arrays.iter().flatten().any(ArrayAccess::reads_neighbour);
            // A part can reveal a neighbour only in an array that could not be described as a whole.
            let mut undescribed_arrays = computation.arrays.iter().filter_map(|array| array.as_ref().err());
            if is_root || undescribed_arrays.all(|array| array.reason == Reason::AbsoluteOnly) {
                covered_positions.extend(absorbed_positions.into_iter().map(FlowPosition::index));
            }
            if is_root {
                computations.push(Computation { is_origin_root: true, ..computation });
            }
        }
        computations
    }

    fn defines_scalar(&self, position: FlowPosition) -> bool {
        let definitions = self.values.flow.effects.definitions_at(position);
        definitions.iter().any(|definition| definition.kind == DefinitionKind::Assignment)
    }

    /// Returns whether an assignment stores a literal and nothing flows into its subscripts, as in `a(1:n, j) = 0`.
    /// Such assignments are common and need no search.
    fn reads_nothing(&self, position: FlowPosition, target: &Reference, value: &Expression) -> bool {
        let ExpressionKind::Literal(_) = value.kind else { return false };
        let ValueContext { resolved, flow, .. } = self.values;
        let has_no_inflow = |index: usize| {
            let symbol = flow.effects.variables.symbol(flow.effects.uses[index].variable);
            flow.values.value_by_use[index].is_none() || self.values.is_loop_counter(position, symbol)
        };
        let mut reads_nothing = flow.uses_at(position).all(has_no_inflow);
        walk_indices(target, &mut |index| {
            let ExpressionKind::Reference(reference) = &index.kind else { return };
            let symbol = reference.as_name().and_then(|name| resolved.symbol_at(flow.statements[position], name.name));
            reads_nothing &= symbol.is_some_and(|symbol| resolved.symbol(symbol).is_scalar_variable());
        });
        reads_nothing
    }

    /// Returns whether the assignment at a position defines a section or a whole array.
    fn is_array_valued(&self, position: FlowPosition) -> bool {
        let Some((target, _)) = self.values.assignment(position) else { return false };
        !self.values.paper_mode && is_array_valued(self.values.expression_context(position), target)
    }

    /// Returns whether a read varies with the root's loops. It does if a subscript has an induction variable of a loop
    /// around both statements, or if a section is aligned with a section on the left side.
    pub(super) fn is_relative(&self, root: FlowPosition, position: FlowPosition, read: &ArrayReference) -> bool {
        let common_loop = self.values.common_loop(root, position);
        let is_counter =
            |symbol| self.values.flow.induction_variables(common_loop).any(|(_, variable)| variable.symbol == symbol);
        read.subscripts.iter().any(|subscript| match &subscript.kind {
            SubscriptKind::Index(values) | SubscriptKind::Window(values) => {
                values.iter().flat_map(Index::variables).any(is_counter)
            }
            SubscriptKind::Aligned { .. } => !self.values.paper_mode,
            SubscriptKind::Unaligned(_) => true,
            SubscriptKind::Other(_) => false,
        })
    }
}
