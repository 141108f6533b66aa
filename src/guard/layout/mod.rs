//! G001 to G006: finds the arrays whose declarations or allocations changed, and classifies and repairs their uses.
//!
//! Entry points: [`ChangedArrays::new`], and then [`statement::ComparedStatement`] for each statement with such a use.
//! The result is one [`array_report::ArrayReport`] for each array.
//!
//! 1. [`callee_allocations`] and [`halo_widths`] prepare the bounds, and [`changes`] deduces the layout of each array.
//! 2. A use is up to date only if four checks show it: the values of its subscripts follow the layout
//!    ([`subscripts`]), no other edit may have changed these values ([`crate::influence`]), its consumer accepts its new
//!    shape ([`shape`]), and the arrays that it meets still have that shape ([`agreement`]). [`loops`], [`sections`]
//!    and [`new_dimensions`] cover the edits of loops that go with a new layout. [`contiguity`] checks the sections
//!    that are now strided.
//! 3. [`scalars`] checks the scalars that became arrays, [`removed_uses`] the new uses, and [`directives`] the
//!    subscripts in directives. [`mentions`], [`storage`], [`namesakes`] and [`removed_dimensions`] report the places
//!    that cannot be compared.
//! 4. [`headers`] finds the loop headers that explain several faults, and [`nests`] the loops that a swap has made
//!    strided. A fault gets a [`replacement`] if one is known to remove it.

pub(crate) mod agreement;
pub(crate) mod array_report;
mod assumed_shapes;
pub(crate) mod callee_allocations;
mod callers;
pub(crate) mod calls;
mod changes;
mod constants;
pub(crate) mod contiguity;
mod directives;
pub(crate) mod elements;
pub(crate) mod halo_widths;
pub(crate) mod headers;
pub(crate) mod loops;
pub(crate) mod mentions;
pub(crate) mod namesakes;
pub(crate) mod nests;
pub(crate) mod new_dimensions;
mod ranges;
pub(crate) mod removed_dimensions;
pub(crate) mod removed_uses;
pub(crate) mod replacement;
pub(crate) mod scalars;
mod sections;
mod shape;
pub(crate) mod statement;
pub(crate) mod storage;
mod subscripts;

pub(crate) use self::changes::{ChangedArrays, KeptArrays};
use camfort_semantics::identity::EntityId;

use crate::snapshot::affine::SymbolicSubscript;
use crate::snapshot::{ArrayUse, Provenance, UnitSnapshot, UseKind};

/// The old and the new bounds of an array.
pub(super) type BoundsPair<'s> = [&'s [SymbolicSubscript]; 2];

/// Returns each allocation in a unit, with its bounds.
pub(super) fn allocations(unit: &UnitSnapshot) -> impl Iterator<Item = (&ArrayUse, &[SymbolicSubscript])> {
    unit.uses()
        .filter(|array_use| array_use.role == UseKind::Allocate)
        .filter_map(|array_use| Some((array_use, array_use.subscripts.as_deref()?)))
}

/// Returns the declarations of a unit and then its allocations, each as the array, its bounds and their location.
pub(super) fn all_bounds(unit: &UnitSnapshot) -> impl Iterator<Item = (&EntityId, &[SymbolicSubscript], &Provenance)> {
    let declared = unit.arrays.iter().map(|array| (&array.array, &*array.bounds, &array.provenance));
    declared.chain(allocations(unit).map(|(array_use, bounds)| (&array_use.array, bounds, &array_use.provenance)))
}
