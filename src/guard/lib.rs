//! `guard`: compares two versions of a program: the layouts of its arrays, and its stencils. It runs no code.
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
//! Entry point: [`compare_versions`]; result: [`GuardOutcome`]. The crate `camfort-equivalence`, which compares the
//! results of the two versions, builds on the [`pairing`].
//!
//! Each step is a module, and imports only the modules before it in this list:
//!
//! 1. `rules`, `base` and `message`: the rules, the source of the old version, and the text of a finding.
//! 2. `snapshot`: the recorded data and its algebra.
//! 3. `record`: builds the snapshots from files.
//! 4. `align`: finds what was renamed or moved, and matches the units, statements and dimensions of the two versions.
//! 5. `influence`: finds the values and the statements that an edit may influence.
//! 6. `layout`: finds the changed arrays, classifies their uses (G001 to G006), and decides their replacements.
//! 7. `footprint`: compares the reads, ranges and formulas of assignments (G008 to G011).
//! 8. `compare`: runs steps 4 to 7 on two snapshots.
//! 9. `account`: reports each occurrence of a changed array's name that the comparison has not covered.
//! 10. `other_edits`: withholds the repairs that the author's other edits make unsafe.
//! 11. `comments`: finds and updates the specification comments that are out of date (G007).
//! 12. `rewrite`: turns replacements into text, and interchanges loops.
//! 13. `findings`: runs steps 8 to 12, and turns the results into findings.
//! 14. `plan`: decides all edits of a repair before any is made ([`plan_repair`]).
//! 15. `scope`: extends the comparison from the named paths to their project, and narrows the findings again.
//! 16. `index_changes`: selects the code in which `camfort-comparison` looks for new overruns.
//! 17. [`pairing`]: exports the pairs of steps 4 and 6.

mod account;
mod align;
mod base;
mod comments;
mod compare;
mod findings;
mod footprint;
mod index_changes;
mod influence;
mod layout;
mod message;
mod other_edits;
pub mod pairing;
mod plan;
mod record;
mod rewrite;
mod rules;
mod scope;
mod snapshot;
#[cfg(test)]
mod tests;

pub use base::open_base;
pub use compare::{Follower, Goal, ProgramComparison};
pub use findings::by_array::{ArrayFindings, ArrayRecord, UseRecord, closing_text};
pub use findings::causes::{Causes, add_places};
pub use findings::withdrawal::{EquivalentProcedure, PlainStatement};
pub use findings::{GuardOutcome, compare_versions};
pub use index_changes::{IndexChange, IndexChanges};
pub use plan::{RepairLimits, RepairPlan, plan_repair};
pub use record::affected::Reach;
pub use record::{Guard, ProgramRecorder, RecordedProgram, RecordedVersions};
pub use rules::{LATER_RULES, USE_NOT_COMPARED};
pub use scope::Scope;
