//! `guard`: finds the array uses that were not updated after a change of an array's dimensions.
//!
//! When an array gains a dimension, two dimensions are swapped or a lower bound moves, every use must be updated. Guard
//! compares each use before and after the change. For all other arrays, the `footprint` module shows which reads and
//! ranges differ.
//!
//! - *snapshot*: a program reduced to its arrays and their uses, built by a [`ProgramRecorder`];
//! - *layout*: the mapping from an array's old dimensions to its new ones, and the shift of their indices;
//! - *use*: one reference to an array. It *follows* the change (is up to date) if it equals the old use, transformed by
//!   the change of the array and of the enclosing loops. It is *stale* if it is unchanged but should have changed. It
//!   *changed unexpectedly* if the layout does not explain its change.
//!
//! Entry point: [`compare_versions`]; result: [`GuardOutcome`].
//!
//! A use is up to date only if three checks show it: the values of its subscripts follow the layout (`verdict`), no
//! other edit may have changed these values (`edits`), and its consumer accepts its new shape (`shape`). Any other use
//! is reported, and so is every mention of the array that is not a use that can be compared (`mentions`).

pub mod affected;
mod affine;
mod aligned;
pub mod base;
mod branches;
mod calls;
mod changes;
mod collect;
mod comments;
mod compare;
mod disambiguate;
mod edits;
mod findings;
pub mod fixes;
mod footprint;
mod layout;
mod matching;
mod mentions;
mod out_of_date;
mod outcome;
mod record;
mod recording;
mod repair;
mod report;
pub mod rules;
#[cfg(all(test, feature = "schema"))]
mod schema_tests;
mod shape;
pub mod snapshot;
mod spelling;
mod statement;
#[cfg(test)]
mod tests;
#[cfg(test)]
#[path = "../../tests/common/timeout.rs"]
mod timeout;
mod variables;
mod verdict;

pub use comments::{CommentLocation, FileComments, RegionVariableId};
pub use compare::{ProgramComparison, compare};
pub use findings::{ArrayFindings, closing_text, findings_by_array};
pub use footprint::{FootprintChange, FootprintComparison, UnitFootprints};
pub use layout::LayoutChange;
pub use out_of_date::UseOutcomes;
pub use outcome::{GuardOutcome, compare_versions};
pub use recording::{Guard, GuardOptions, ProgramRecorder, RecordedFile, RecordedProgram, RecordedVersions};
pub use repair::{NewSubscript, UseRepair};
pub use report::{ArrayReport, ChangedAllocation, ComparedUse, UseClass};
pub use snapshot::Snapshot;
pub use spelling::{NameSpelling, ProgramSpellings, Speller};
pub use variables::{CommentUpdate, RegionUpdate, region_updates};
