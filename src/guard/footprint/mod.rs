//! G008 to G010: shows what a change did to the reads, ranges and formulas of each procedure.
//!
//! - *footprint*: the range of elements that one assignment writes, and the elements that it reads for each of them;
//! - *origin*: the index of the written element in one dimension. Reads are relative to the origins, so a footprint
//!   depends on neither the names nor the order of the loops, and a section equals the corresponding loop;
//! - *region*: the IF and CASE branches around a statement.
//!
//! Entry points: [`record_footprints()`] for each version of a changed file, and then [`compare`].
//!
//! Reads are followed through scalars but not through temporary arrays, because the union of several stencils hides a
//! slip in one of them. Indices are sums over text, since two versions share no symbols and a module may be missing.
//! Conditions, pointwise formulas and the order of statements are ignored, so equal footprints do not imply equal
//! results.

mod assignment;
mod difference;
mod formula;
mod model;
mod pairing;
mod record;
mod region;
mod values;
mod versions;

pub use difference::FootprintChange;
pub use model::UnitFootprints;
pub(super) use model::{range_ends, swept_range};
pub(super) use record::{bound_dummies, record_footprints};
pub(super) use values::UnitValues;
pub use versions::FootprintComparison;
pub(super) use versions::compare;
