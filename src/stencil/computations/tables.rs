//! Finds the arrays whose offsets are not those of neighbours on a grid.
//!
//! ```fortran
//! s = int(t/step)
//! rate(i) = table(s) + w*(table(s+1) - table(s))    ! a look-up
//! count = first(rank+1) - first(rank)               ! arithmetic on indices
//! inner(i) = u(i+pad)                               ! another layout, whose offset changes with `pad`
//! ```

use std::rc::Rc;

use camfort_math::region::DecodedIndex;
use camfort_semantics::flow::FlowPosition;
use camfort_semantics::values::ArrayKey;
use camfort_syntax::StatementKind;

use super::ArrayAccess;
use super::contribution::{Contribution, Root};
use super::describe::values_of;
use super::subscript::{ArrayReference, Subscript, SubscriptKind};
use super::unit::UnitContext;
use crate::indices::{Index, IndexAtom, OpaqueKey, ValueContext};

/// Returns whether the `reads` of an array that has neighbours are those of a table.
pub(super) fn is_table(unit: &UnitContext<'_>, root: &Root, reads: &[&Contribution]) -> bool {
    // The argument of a statement function is a point.
    let is_function = unit.values.equation(root.position).is_some() && unit.values.assignment(root.position).is_none();
    is_index_table(&unit.values, root, reads) || !is_function && is_looked_up(&unit.values, root, reads)
}

/// Returns whether the description of an array would change with a named constant, such as the width of a halo.
pub(super) fn has_other_layout(root: &Root, reads: &[&Contribution], access: &ArrayAccess) -> bool {
    (0..access.default_dimensions.len()).any(|dimension| records_constant(root, reads, access, dimension))
}

/// Returns whether the description of a dimension (from 0) has the value of a named constant in place of its name.
/// `u(i+step) - u(i)` is a stencil nonetheless.
fn records_constant(root: &Root, reads: &[&Contribution], access: &ArrayAccess, dimension: usize) -> bool {
    let mut subscripts = reads.iter().filter_map(|site| site.read.subscripts.get(dimension));
    let mut offsets = access.reads.iter().filter_map(|read| DecodedIndex::decode(read.offsets[dimension]?).offset());
    if offsets.clone().next().is_none() {
        let is_unnamed =
            |subscript: &Subscript| subscript.name_with_offset.is_none() && subscript.sum_of_names.is_none();
        return access.interpretation.dimension(dimension).uses_fixed
            && subscripts.any(|subscript| subscript.named_part != 0 && is_unnamed(subscript));
    }

    let Some(first) = subscripts.next() else { return false };
    let is_origin = |left: &&Subscript| match (&left.kind, &first.kind) {
        (SubscriptKind::Aligned { axis, .. }, SubscriptKind::Aligned { axis: other, .. }) => axis == other,
        _ => left.values().iter().zip(first.values()).any(|(left, read)| left.form.has_same_terms(&read.form)),
    };
    let origins = root.statement.written.iter().flat_map(|target| &target.subscripts).filter(is_origin);
    let parts = Vec::from_iter(origins.map(|origin| origin.named_part));
    // The offsets of `u(nz-1)` count from that name.
    (first.as_constant().is_none() || first.name_with_offset.is_none())
        && if parts.is_empty() { first.named_part != 0 } else { !parts.contains(&first.named_part) }
        && subscripts.all(|other| other.named_part == first.named_part)
        && offsets.any(|offset| offset != 0)
}

/// Returns whether an array is a list of integers, such as counts or pointers. One whose elements give those of another
/// array directly is a field, as an image is.
fn is_index_table(values: &ValueContext<'_>, root: &Root, reads: &[&Contribution]) -> bool {
    // The reads in the selector of an associate name have the span of that name.
    let is_operand = |Contribution { read, .. }: &&Contribution| {
        let mut others = root.contributions.iter().map(|site| &site.read).filter(|other| other.array != read.array);
        values.assignment(root.position).is_some_and(|(_, value)| value.span.encloses(read.span))
            && !others.any(|other| other.span.encloses(read.span))
    };
    let is_recurrence = |target: &Rc<ArrayReference>| {
        let mut own_reads = root.contributions.iter().map(|site| &site.read).filter(|read| read.array == target.array);
        own_reads
            .any(|read| !read.subscripts.iter().zip(&target.subscripts).all(|(index, left)| index.is_same_as(left)))
    };
    reads[0].read.subscripts.len() == 1
        && has_integers(values, &reads[0].read.array)
        && (root.statement.written.as_ref().is_none_or(is_recurrence) || !reads.iter().all(is_operand))
}

fn has_integers(ValueContext { tree, resolved, .. }: &ValueContext<'_>, array: &ArrayKey) -> bool {
    let type_ = resolved.symbol(array.symbol).type_.and_then(|variable| {
        let mut names = array.components.iter().map(|&name| tree.names.text(name));
        names.try_fold(variable, |owner, name| resolved.component(owner.derived()?, name)?.type_)
    });
    type_.is_some_and(|type_| type_.is_integer())
}

/// Returns whether all offsets of an array count from indices that data select, and that the left side lacks.
fn is_looked_up(values: &ValueContext<'_>, root: &Root, reads: &[&Contribution]) -> bool {
    let on_left = || root.statement.written.iter().flat_map(|target| values_of(target));
    let indices = |dimension: usize| {
        reads
            .iter()
            .filter_map(move |site| site.read.subscripts.get(dimension))
            .flat_map(|subscript| subscript.values())
    };
    let varies = |dimension| indices(dimension).any(|index| index.form.as_constant().is_none());
    let dimensions = (0..reads[0].read.subscripts.len()).filter(|&dimension| varies(dimension));
    // Beside a loop variable, the result of a call is more often a row. Beside any other subscript that varies, an
    // index from a list is a cell or a level of the grid, as in `u(i,j,bottom(i,j))`.
    let is_counter = |atom: &IndexAtom| matches!(*atom, IndexAtom::Variable(symbol) if values.is_loop_counter(root.position, symbol));
    let is_in_sweep = dimensions.clone().flat_map(indices).flat_map(|index| index.form.atoms()).any(is_counter);
    let is_list = dimensions.clone().count() == 1;
    let is_selected = |index: &Index| {
        (is_from_reals(values, index)
            || is_found(values, root.position, index)
            || !is_in_sweep && is_result(values, index)
            || is_list && index.inside.indirect)
            && !on_left().any(|origin| origin.form.has_same_terms(&index.form))
    };
    let has_offsets = |&dimension: &usize| {
        let mut constants = indices(dimension).map(|index| index.form.constant_term());
        constants.next().is_some_and(|first| first != 0 || constants.any(|other| other != first))
    };
    let mut shifted = dimensions.filter(has_offsets).peekable();
    shifted.peek().is_some() && shifted.all(|dimension| indices(dimension).all(is_selected))
}

fn is_from_reals(values: &ValueContext<'_>, index: &Index) -> bool {
    let mut symbols = index.inside.variables.iter().chain(&index.inside.arrays);
    symbols.any(|&symbol| values.resolved.symbol(symbol).type_.is_some_and(|type_| type_.is_real()))
}

/// Returns whether an index has the variable of a loop that ends after the assignments from a position on.
fn is_found(values: &ValueContext<'_>, position: FlowPosition, index: &Index) -> bool {
    let mut kinds = values.flow.statements[position..].iter().map(|&id| &values.tree.statements[id].kind);
    values
        .counters(position)
        .next()
        .is_some_and(|(_, counter)| index.variables().any(|symbol| symbol == counter.symbol))
        && matches!(
            kinds.find(|kind| !matches!(kind, StatementKind::Assignment { .. })),
            Some(StatementKind::Exit(_) | StatementKind::Return(_))
        )
}

/// Returns whether an index is the result of a function, or is left by a search or a call.
fn is_result(values: &ValueContext<'_>, index: &Index) -> bool {
    let is_unknown = |atom: &IndexAtom| {
        matches!(atom, IndexAtom::Opaque(key)
            if matches!(**key, OpaqueKey::Scalar(symbol, _) if values.flow.effects.changes_anywhere(symbol)))
    };
    index.inside.calls || index.form.atoms().any(is_unknown)
}
