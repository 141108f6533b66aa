//! The rules of `shapes` (codes that start with A) and their explanations.

mod arguments;
mod bounds;
mod conformance;
mod defaults;
mod values;

use camfort_diagnostics::Rule;

pub(super) use arguments::{
    ARGUMENT_TOO_SMALL, CALL_BREAKS_ASSUMPTION, COUNT_EXCEEDS_BUFFER, DUMMY_BOUNDS_DIFFER, PERMUTED_EXTENTS,
};
pub(super) use bounds::{OUT_OF_BOUNDS, RELIES_ON_SHORT_CIRCUIT, SECTION_OUT_OF_BOUNDS, SUBSTRING_OUT_OF_BOUNDS};
pub(super) use conformance::{CONTRADICTORY_SIZES, EXTENT_NEGATIVE, INTRINSIC_ARGUMENTS_DIFFER, SHAPES_DIFFER};
pub(super) use values::{CONTRADICTED_FACT, MAY_FAIL, ONLY_WHEN_ONE, ONLY_WHEN_SQUARE};

/// The rules of `shapes`.
pub(super) const ALL: &[&Rule] = &[
    &SHAPES_DIFFER,
    &INTRINSIC_ARGUMENTS_DIFFER,
    &ARGUMENT_TOO_SMALL,
    &OUT_OF_BOUNDS,
    &SECTION_OUT_OF_BOUNDS,
    &EXTENT_NEGATIVE,
    &DUMMY_BOUNDS_DIFFER,
    &SUBSTRING_OUT_OF_BOUNDS,
    &COUNT_EXCEEDS_BUFFER,
    &ONLY_WHEN_SQUARE,
    &ONLY_WHEN_ONE,
    &CONTRADICTORY_SIZES,
    &PERMUTED_EXTENTS,
    &MAY_FAIL,
    &CALL_BREAKS_ASSUMPTION,
    &RELIES_ON_SHORT_CIRCUIT,
    &CONTRADICTED_FACT,
];
