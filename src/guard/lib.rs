//! `guard`: compares two versions of a program: the layouts of its arrays, its stencils and, on request, its results.
//!
//! When an array gains a dimension, two dimensions are swapped or a lower bound moves, every use must be updated. Guard
//! compares each use before and after the change. For all other arrays, the `footprint` module shows which reads,
//! ranges and formulas differ.
//!
//! - *snapshot*: a program reduced to its arrays and their uses, built by a [`ProgramRecorder`];
//! - *layout*: the mapping from an array's old dimensions to its new ones, and the shift of their indices;
//! - *use*: one reference to an array. It *follows* the change (is up to date) if it equals the old use, transformed by
//!   the change of the array and of the enclosing loops. It is *stale* if it is unchanged but should have changed. It
//!   *changed unexpectedly* if the layout does not explain its change.
//!
//! Entry point: [`compare_versions`]; result: [`GuardOutcome`]. `--same-results` has its own, in [`results`].
//!
//! Each step is a module, and imports only the modules before it in this list:
//!
//! 1. [`rules`], [`base`] and `message`: the G rules, the source of the old version, and the text of a finding.
//! 2. [`snapshot`]: the recorded data and its algebra.
//! 3. `record`: builds the snapshots from files.
//! 4. `align`: finds what was renamed or moved, and matches the units, statements and dimensions of the two versions.
//! 5. `layout`: finds the changed arrays, and classifies and repairs their uses (G001 to G006).
//! 6. `footprint`: compares the reads, ranges and formulas of assignments (G008 to G011).
//! 7. `compare`: runs steps 4 to 6 on two snapshots.
//! 8. [`comments`]: finds and updates the specification comments that are out of date (G007).
//! 9. [`results`]: runs both versions of each changed procedure, if the user asks for that (G012 to G015).
//! 10. `findings`: runs steps 7 and 8, turns the results into findings, and adds the new suspect stencils.
//! 11. `scope`: extends the comparison from the named paths to their project, and narrows the findings again.
//! 12. `index_changes`: selects the code in which the command looks for new overruns.

mod align;
pub mod base;
pub mod comments;
mod compare;
mod findings;
mod footprint;
mod index_changes;
mod layout;
mod message;
mod record;
pub mod results;
pub mod rules;
mod scope;
pub mod snapshot;
#[cfg(test)]
mod tests;

pub use align::correspondence::{Correspondence, PairRecord};
pub use align::dimensions::LayoutChange;
pub use comments::file_comments::{CommentLocation, FileComments, RegionVariableId};
pub use comments::out_of_date::UseOutcomes;
pub use comments::region_variables::{CommentUpdate, RegionUpdate, region_updates};
pub use compare::{ProgramComparison, compare};
pub use findings::by_array::{ArrayFindings, closing_text, findings_by_array};
pub use findings::causes::{Causes, add_places};
#[cfg(feature = "schema")]
pub use findings::document_schema::document_schema;
pub use findings::{GuardOutcome, compare_versions};
pub use footprint::{FootprintChange, FootprintComparison};
pub use index_changes::{IndexChange, IndexChanges};
pub use layout::array_report::{ArrayReport, ChangedAllocation, ComparedUse, UseClass};
pub use layout::repair::{NewSubscript, UseRepair};
pub use message::Message;
pub use record::spelling::{NameSpelling, ProgramSpellings, Speller};
pub use record::{
    Guard, GuardOptions, ProgramRecorder, RecordedFile, RecordedProgram, RecordedVersions, affected, outlines,
};
pub use scope::Scope;
pub use snapshot::Snapshot;
pub use snapshot::footprints::UnitFootprints;
