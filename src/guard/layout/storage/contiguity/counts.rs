//! Finds the callees that use more elements than a section has.
//!
//! `call mpi_send(u(:,1), 2*nx, …)` sends two columns, because the section is passed in place. A copy of `u(1,:)` ends
//! after one.

use camfort_project::workspace::Side::New;
use camfort_syntax::intrinsics::is_mpi_name;

use crate::align::dimensions::element_count;
use crate::layout::calls::ProceduresByName;
use crate::snapshot::affine::{Atom, SymbolicSubscript, SymbolicSum, is_inquiry, names_in_sum};
use crate::snapshot::footprints::substituted_subscript;
use crate::snapshot::nonlinear::is_product_of;
use crate::snapshot::{ArrayUse, DeclarationKind, UnitSnapshot, UseKind};

/// Returns whether the dummy array or a count of a call may exceed an argument with some subscripts in the new layout.
pub(crate) fn may_exceed_section<'s>(
    calls: &ProceduresByName<'_, 's>,
    unit: &'s UnitSnapshot,
    argument: &ArrayUse,
    subscripts: &[SymbolicSubscript],
) -> bool {
    let changes = calls.changes;
    let Some([_, bounds]) = changes.bounds(&argument.array) else { return false };
    let sections = subscripts.iter().zip(bounds).filter_map(|(subscript, bounds)| {
        let SymbolicSubscript::Section(first, last, _) = subscript else { return None };
        let (first, last) = (first.clone().unwrap_or_else(|| bounds.lower()), last.as_ref().or(bounds.upper()));
        Some(element_count(&SymbolicSubscript::Section(Some(first), last.cloned(), None)))
    });
    let extents = Vec::from_iter(sections);
    let folded = |sum: &SymbolicSum| changes.folded(&argument.array, New, Some(unit), sum);
    let number = |sum: &SymbolicSum| folded(sum).as_constant();
    let size = |extents: &[Option<SymbolicSum>]| {
        extents.iter().try_fold(1_i64, |size, extent| size.checked_mul(number(extent.as_ref()?)?))
    };

    match calls.dummy(unit, argument) {
        Some((callee, dummy)) if dummy.kind == DeclarationKind::ExplicitShape => {
            let value = |name: &Atom| argument.actual_argument(callee, name.as_variable()?).cloned();
            let declared =
                Vec::from_iter(dummy.bounds.iter().map(|bounds| element_count(&substituted_subscript(bounds, &value))));
            if let Some((declared, size)) = size(&declared).zip(size(&extents)) {
                return declared > size;
            }
            let is_long = |extent: &&Option<SymbolicSum>| extent.as_ref().and_then(number) != Some(1);
            declared.iter().filter(is_long).count() > extents.len()
                || declared.iter().flatten().any(|count| is_greater_count(count, &extents))
        }
        Some((_, dummy)) if dummy.kind != DeclarationKind::AssumedSize => false,
        Some((_, dummy)) if dummy.bounds.len() > extents.len() => true,
        _ => {
            let context = changes.size_context(&argument.array, New, Some(unit));
            let definition = |count: &SymbolicSum| changes.sizes(New).definition(count.single_term()?.0, &context);
            let is_size_of_array = |count: &SymbolicSum| {
                let mut calls = count.atoms().filter_map(Atom::as_intrinsic_call);
                calls.any(|(name, list)| is_inquiry(name) && *list == [argument.name.clone()])
            };
            // MPI takes the count in units of a datatype, so only the size of the section is known to fit.
            if is_mpi_buffer(argument) {
                let extents = Option::<Vec<_>>::from_iter(extents.iter().map(|extent| extent.as_ref().map(folded)));
                let is_size = |count: &SymbolicSum| {
                    extents.as_ref().is_some_and(|extents| is_product_of(&folded(count), extents))
                        || is_inquiry_alone(count) && !is_size_of_array(count)
                };
                let fits = |count| is_size(count) || definition(count).is_some_and(is_size);
                return !argument.count_argument().is_some_and(fits);
            }
            let is_greater = |count| is_greater_count(count, &extents) || is_size_of_array(count);
            argument.count_argument().and_then(number).zip(size(&extents)).is_some_and(|(count, size)| count > size)
                || argument.integer_arguments().any(|count| {
                    is_greater(count) || is_new_name(count, &extents) && definition(count).is_some_and(is_greater)
                })
        }
    }
}

fn is_mpi_buffer(argument: &ArrayUse) -> bool {
    let UseKind::Argument(procedure, _) = &argument.role else { return false };
    is_mpi_name(procedure.text())
}

/// Returns whether a count is one inquiry, such as `size(u(:,1))`, without a factor or another term.
fn is_inquiry_alone(count: &SymbolicSum) -> bool {
    let mut atoms = count.atoms().filter(|&atom| *count == SymbolicSum::atom(atom.clone()));
    atoms.any(|atom| atom.as_intrinsic_call().is_some_and(|(name, _)| is_inquiry(name)))
}

/// Returns whether a count has none of the names in some extents.
fn is_new_name(count: &SymbolicSum, extents: &[Option<SymbolicSum>]) -> bool {
    !extents.iter().flatten().flat_map(names_in_sum).any(|name| names_in_sum(count).any(|other| other == name))
}

/// Returns whether a count is made of some extents, and is neither their product nor at most one of them.
fn is_greater_count(count: &SymbolicSum, extents: &[Option<SymbolicSum>]) -> bool {
    let known = Vec::from_iter(extents.iter().flatten().cloned());
    let is_within = |extent: &SymbolicSum| count.distance_from(extent).is_some_and(|surplus| surplus <= 0);
    !is_new_name(count, extents) && !known.iter().any(is_within) && !is_product_of(count, &known)
}
