//! Chooses the origins that `infer` uses.

use std::cell::OnceCell;
use std::collections::BTreeSet;
use std::rc::Rc;

use camfort_semantics::flow::assignment_of;
use camfort_semantics::names::Resolved;
use camfort_semantics::values::ArrayKey;
use camfort_syntax::forms::ShiftedExpression;
use camfort_syntax::visit::{walk_expressions, walk_references};
use camfort_syntax::{Argument, ArgumentValue, Expression, ExpressionKind, Name, Reference, StatementId, Tree};
use rustc_hash::FxHashSet;

use super::classify::Bases;
use super::frame::{Interpretation, Interpretations, origin_on_left};
use super::{BaseKind, MAX_DISTANCE};
use crate::computations::contribution::{Contribution, Root};
use crate::computations::unit::UnitContext;
use crate::computations::{ArrayAccess, ClassifiedRead, Computation, LeftSide, Reason};
use crate::indices::IndexAtom;

/// The largest constant extent of a dimension that is taken to number components, and not grid points.
const MAX_COMPONENTS: u64 = 4;

/// Distinguishes the grid dimensions of a file's arrays from the dimensions that number components.
pub(crate) struct GridDimensions<'t> {
    tree: &'t Tree,
    resolved: &'t Resolved,
    /// The result of `shifted_dimensions`, computed on first use.
    shifted: OnceCell<FxHashSet<(Name, usize)>>,
}

impl<'t> GridDimensions<'t> {
    pub(crate) fn new(tree: &'t Tree, resolved: &'t Resolved) -> Self {
        GridDimensions { tree, resolved, shifted: OnceCell::new() }
    }

    /// Returns whether the file indexes a dimension with an offset, as in `a(i+1)` or `a(1:n-1)`.
    fn has_offsets(&self, array: &ArrayKey, dimension: usize) -> bool {
        let shifted_dimensions = self.shifted.get_or_init(|| shifted_dimensions(self.tree));
        let name = array.components.last().copied().unwrap_or(self.resolved.symbol(array.symbol).name);
        shifted_dimensions.contains(&(name, dimension))
    }

    /// Returns whether a dimension has a small constant extent. An extent of 1 is the old way to write `*`.
    fn is_small(&self, array: &ArrayKey, dimension: usize) -> bool {
        let symbol = self.resolved.symbol(array.symbol);
        let components = array.components.iter().scan(symbol.type_, |type_, &name| {
            let component = self.resolved.component(type_.as_ref()?.derived()?, self.tree.names.text(name))?;
            *type_ = component.type_;
            Some(&component.shape)
        });
        let shapes = symbol.shape.iter().chain(components.flatten());
        let mut bounds = shapes.flat_map(|shape| (0..usize::from(shape.rank)).map(|index| shape.bounds.get(index)));
        let ends = bounds.nth(dimension).flatten().and_then(|bounds| bounds.lower.zip(bounds.upper));
        ends.is_some_and(|(lower, upper)| (1..MAX_COMPONENTS).contains(&upper.abs_diff(lower)))
    }

    /// Returns the dimensions of the left side (from 0) that some array of a computation shows to be on the grid.
    fn grid_dimensions<'r>(
        &self,
        left: &LeftSide,
        reads: impl Iterator<Item = (&'r ArrayKey, &'r ClassifiedRead)>,
    ) -> BTreeSet<usize> {
        let mut rows = BTreeSet::new();
        let Some(target) = &left.array else { return rows };
        for (array, read) in reads {
            for dimension in 0..read.coordinates.len() {
                if let Some((left_dimension, _)) = origin_on_left(left, read, dimension)
                    && !self.is_small(target, left_dimension)
                    && !self.is_small(array, dimension)
                    && (self.has_offsets(target, left_dimension) || self.has_offsets(array, dimension))
                {
                    rows.insert(left_dimension);
                }
            }
        }
        rows
    }

    /// Returns whether the subscript of a read has an index list, a point or one of the `rows` as its origin.
    fn has_grid_origin(
        &self,
        left: &LeftSide,
        rows: &BTreeSet<usize>,
        array: &ArrayKey,
        read: &ClassifiedRead,
        dimension: usize,
    ) -> bool {
        let Some(index) = read.based_index(dimension) else { return false };
        if index.kind != BaseKind::Row {
            return true;
        }
        let Some((left_dimension, offset)) = origin_on_left(left, read, dimension) else {
            return false;
        };
        // A coefficient may never have an offset. But the number in `d(1,j) = weight(2)*f(2,j)` is not a row.
        let (rank, left_rank) = (read.coordinates.len(), left.subscripts.len());
        let is_like_left =
            index.name.is_some() || (left_dimension, rank) == (dimension, left_rank) || offset == 0 && rank < left_rank;
        let is_transposed = index.name.is_none() && rank == left_rank && left_dimension != dimension;
        rows.contains(&left_dimension)
            && !is_transposed
            && !self.is_small(array, dimension)
            && (is_like_left || self.has_offsets(array, dimension))
    }
}

/// Returns the names of the arrays that an assignment indexes with an offset, each with the dimension (from 0). A
/// scalar such as `km` counts as an offset after `km = k - 1`.
fn shifted_dimensions(tree: &Tree) -> FxHashSet<(Name, usize)> {
    let (mut dimensions, mut scalars) = (FxHashSet::default(), FxHashSet::default());
    for statement in &tree.statements {
        let Some((target, value, _)) = assignment_of(&statement.kind) else { continue };
        let scalar = target.as_name().map(|scalar| scalar.name);
        scalars.extend(scalar.filter(|_| is_shifted(value) && ShiftedExpression::new(value).name != scalar));
        let has_offset = |subscript: &Argument| {
            if let ArgumentValue::Section(section) = &subscript.value {
                return section.lower.iter().chain(&section.upper).any(|bound| is_shifted(bound));
            }
            subscript.expression().is_some_and(|index| {
                is_shifted(index) || ShiftedExpression::new(index).name.is_some_and(|name| scalars.contains(&name))
            })
        };
        walk_references(&tree.names, &statement.kind, &mut |reference, _| {
            let Some(last) = reference.parts.last() else { return };
            let subscripts = reference.parts.iter().filter_map(|part| part.lists.first()).flat_map(|list| &list.items);
            let shifted_subscripts = subscripts.enumerate().filter(|(_, subscript)| has_offset(subscript));
            dimensions.extend(shifted_subscripts.map(|(dimension, _)| (last.name.name, dimension)));
        });
    }
    dimensions
}

fn is_shifted(expression: &Expression) -> bool {
    matches!(expression.kind, ExpressionKind::Binary(_))
        && matches!(ShiftedExpression::new(expression), ShiftedExpression { base: Some(_), offset, .. } if offset != 0)
}

/// Returns whether a statement is an assignment that has an expression such as `i+1`, or numbers as subscripts on both
/// sides. Code without such a statement reads no neighbour of an origin.
pub(crate) fn may_have_offset(tree: &Tree, statement: StatementId) -> bool {
    let kind = tree.statements[statement].kind.executed_statement();
    let Some((target, ..)) = assignment_of(kind) else { return false };
    let has_number = |reference: &Reference| {
        let subscripts = reference.parts.iter().flat_map(|part| &part.lists).flat_map(|list| &list.items);
        subscripts.filter_map(Argument::expression).any(|index| ShiftedExpression::new(index).base.is_none())
    };
    let (assigns_row, mut has_offset) = (has_number(target), false);
    walk_expressions(&tree.names, kind, &mut |expression| {
        let reads_row = || matches!(&expression.kind, ExpressionKind::Reference(read) if has_number(read));
        has_offset = has_offset || is_shifted(expression) || assigns_row && reads_row();
    });
    has_offset
}

/// Applies the origins to the computations of one program unit.
pub(crate) struct Origins<'u, 't> {
    unit: &'u UnitContext<'t>,
    bases: Bases<'u, 't>,
    grids: &'u GridDimensions<'u>,
}

impl<'u, 't> Origins<'u, 't> {
    pub(in crate::computations) fn new(unit: &'u UnitContext<'t>, grids: &'u GridDimensions<'u>) -> Self {
        Origins { unit, bases: Bases::new(unit), grids }
    }

    /// Records the possible interpretations of a computation's arrays. If the computation reads a neighbour, or assigns
    /// a point of an index list, its arrays are described from their origins.
    pub(in crate::computations) fn apply(
        &self,
        root: &Root,
        by_array: &[(ArrayKey, Vec<&Contribution>)],
        computation: &mut Computation,
    ) {
        let Computation { left, arrays, interpretations, .. } = &mut *computation;
        if let (Some(left_reference), [target]) = (&mut left.written, root.written.as_slice()) {
            let (read, position) = (Rc::clone(target), root.position);
            let target = Contribution { read, position, distance: Rc::default(), is_passed_to_unknown: false };
            let bases = self.bases.subscript_bases(position, &target);
            left_reference.subscripts.iter_mut().zip(bases).for_each(|(subscript, base)| subscript.based = base);
        }
        for (array_index, (default_description, (_, contributions))) in arrays.iter().zip(by_array).enumerate() {
            let rank = contributions[0].read.subscripts.len();
            let has_one_rank = contributions.iter().all(|contribution| contribution.read.subscripts.len() == rank);
            if !has_one_rank || default_description.as_ref().is_err_and(|undescribed| hides_reads(undescribed.reason)) {
                continue;
            }
            let reads = self.bases.classify_reads(root.position, contributions);
            let Some(reads) = reads.filter(|reads| !reads.is_empty()) else { continue };
            interpretations.insert(array_index, Interpretations { plain: default_description.clone(), reads });
        }
        let reads = interpretations
            .iter()
            .flat_map(|(&array_index, candidates)| std::iter::repeat(&by_array[array_index].0).zip(&candidates.reads));
        let rows = self.grids.grid_dimensions(left, reads);
        let mut accesses: Vec<(usize, ArrayAccess)> = Vec::new();
        for (&array_index, candidates) in &*interpretations {
            let (array, reads) = (&by_array[array_index].0, &candidates.reads);
            let is_grid =
                |dimension| reads.iter().any(|read| self.grids.has_grid_origin(left, &rows, array, read, dimension));
            let choices: Vec<_> = (0..candidates.rank())
                .map(|dimension| Interpretation { uses_offsets: is_grid(dimension), uses_names: false })
                .collect();
            if choices.iter().any(|interpretation| interpretation.uses_offsets) {
                accesses.extend(candidates.describe(left, &choices).ok().map(|access| (array_index, access)));
            }
        }
        let is_wanted = left.bases().any(|(_, index)| index.kind == BaseKind::List)
            || arrays.iter().flatten().any(ArrayAccess::reads_neighbour)
            || accesses.iter().flat_map(|(_, access)| access.distances()).any(|distance| distance <= MAX_DISTANCE);
        if is_wanted && !accesses.is_empty() {
            accesses.into_iter().for_each(|(array_index, access)| arrays[array_index] = Ok(access));
            computation.index_lists = self.index_lists(by_array, computation);
        }
    }

    /// Returns the positions, among a computation's arrays, of those that only supply its origins.
    fn index_lists(&self, by_array: &[(ArrayKey, Vec<&Contribution>)], computation: &Computation) -> Vec<usize> {
        let reads = computation.arrays.iter().flatten().flat_map(|access| &access.classified);
        let bases = reads.flat_map(|read| &read.subscripts).filter_map(|subscript| subscript.based.as_ref());
        let bases = bases.chain(computation.left.bases().map(|(_, index)| index));
        let origins: Vec<_> =
            bases.filter(|index| index.kind == BaseKind::List).flat_map(|index| index.form.atoms()).collect();
        let effects = &self.unit.values.flow.effects;
        let sets_origin = |contribution: &&Contribution| {
            let definitions = effects.definitions_at(contribution.position).iter();
            let mut defined_symbols = definitions.map(|definition| effects.variables.symbol(definition.variable));
            contribution.read.ordinal == 0
                && defined_symbols.any(|symbol| origins.contains(&&IndexAtom::Variable(symbol)))
        };
        let is_list = |&array_index: &usize| {
            by_array[array_index].1.iter().all(sets_origin)
                && !computation.arrays[array_index].as_ref().is_ok_and(ArrayAccess::reads_neighbour)
        };
        (0..by_array.len()).filter(is_list).collect()
    }
}

/// Returns whether a reason means that some reads of the array may be unknown.
fn hides_reads(reason: Reason) -> bool {
    use Reason::{ProcedureInFlow, SearchLimit, UndeclaredArray, UnparsedStatementInFlow};
    matches!(reason, ProcedureInFlow | SearchLimit | UndeclaredArray | UnparsedStatementInFlow)
}
