//! Regions: sets of integer vectors that describe the offsets at which an array is read. This module is pure
//! mathematics and knows no Fortran.
//!
//! The terms are those of the paper (sections 4 and 6.3):
//!
//! - *scheme*: a product with one component per dimension. A component constrains its dimension or leaves it free (Z).
//! - *subscript scheme*: every constrained component is one integer. It represents a single read.
//! - *interval scheme*: every constrained component is an [`Interval`]. It represents a term of a specification.
//! - *index scheme*: every constrained component is a finite set of integers. It generalises the other two.
//! - *union normal form* ([`UnionNormalForm`]): a finite union of schemes of equal rank.
//! - *printable*: an interval that one region constant denotes (`pointed`, `backward`, `forward`, `centered`,
//!   `shifted`, `fixed`).
//! - *elongate*: extend a read to the origin, giving the least enclosing product of intervals that touch the origin or
//!   are fixed.
//! - *coalesce*, *join*: merge schemes that differ in one dimension. *Split* is the inverse, for intervals that are not
//!   printable.
//!
//! [`infer_regions`] turns the reads of one array into an [`InferredRegions`]. [`UnionNormalForm::find_uncovered`]
//! tests inclusion, for checking specifications.

mod cells;
mod cover;
mod extent;
mod infer;
mod integers;
mod interval;
mod line;
mod maximal;
mod scheme;
mod simplify;
mod staircase;
#[cfg(test)]
mod tests;
mod unf;

pub use extent::Extent;
pub use infer::{InferredRegions, RegionLanguage, infer_regions, shortest_cover};
pub use integers::IntegerSet;
pub use interval::{Interval, IntervalKind};
pub use line::{
    ANY_FIXED, DecodedIndex, Direction, MAX_ENCODED_MAGNITUDE, MAX_RANK, UNKNOWN_FIXED, encoded_offset_range,
    encoded_range,
};
pub use scheme::{Component, IndexScheme, IntervalScheme, Scheme, SubscriptScheme};
pub use simplify::{coalesce, join, split};
pub use unf::UnionNormalForm;
