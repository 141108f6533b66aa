//! Facts about the variables of modules and the components of derived types that hold in the whole program.
//!
//! - *size*: an integer scalar. *deferred array*: an ALLOCATABLE or POINTER array. Both are identified by a *data name*
//!   such as `grid::nx` or `grid::field%h` (`naming`).
//! - *definition*: a statement that may change the value of a size or the bounds of a deferred array.
//! - *formula*: the value or the bounds that a definition sets, as sums of other sizes. These sizes are its *support*.
//!
//! `collect` lists the definitions and the calls of one file (`sums`, `record`). `solve` derives a fact
//! about a data name if all its definitions have the same formula, and if the support cannot change afterwards, by
//! the rule of [`super::definitions`]. It also derives the extents of assumed-shape dummy arguments from all calls
//! (`callers`). The result is [`DataFacts`]. A [`StatedFact`] comes from the configuration instead.
//!
//! Text whose names cannot be resolved (inactive `#if` branches, unparsed statements, names of missing modules) counts
//! as a definition of all data with the same last name, at an unknown time.

mod actuals;
mod callers;
mod collect;
mod declarations;
mod facts;
mod naming;
mod procedures;
mod record;
mod size;
mod solve;
mod stated;
mod sums;

pub(super) use collect::collect;
pub use facts::{CallerFact, DataFact, DataFactKind, DataFacts, FactOrigin};
pub use naming::{DataClass, data_class};
pub(super) use record::FileData;
pub use size::{SizeOperand, SizeSum};
pub(super) use solve::solve;
pub use stated::StatedFact;
