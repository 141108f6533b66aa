//! Checks namelist files against the NAMELIST statements of a project, matching each group by its name.
//!
//! Real programs reopen their namelist file, search it, copy it or read it from memory, so a reading plan cannot follow
//! them. The declarations of a group do not depend on how the file is read.
//!
//! 1. `collect` extracts from each file its groups, its namelist READs and its declarations. [`Catalogue`] combines
//!    them across files and preprocessor branches.
//! 2. [`outline_groups`] finds the groups and assignments of a namelist file.
//! 3. `check_namelists` reads each group with the model of gfortran's runtime in [`data`](super::data), and returns
//!    the findings, the values and the coverage.
//!
//! [`reference_text`], [`reference_markdown`] and [`reference_schema`] print a catalogue.

mod catalogue;
mod checker;
mod collect;
mod comments;
mod declarations;
mod defaults;
mod group;
mod key;
mod members;
mod messages;
mod order;
mod outline;
mod reading;
mod schema;
mod table;
mod usage;

pub use catalogue::Catalogue;
pub use checker::NamelistCoverage;
pub(crate) use checker::check_namelists;
pub use group::{CodeRange, GroupMember, NamelistGroup};
pub(crate) use members::shape_text;
pub use outline::{OutlineAssignment, OutlineGroup, OutlineName, outline_groups};
pub use schema::{GroupSchemas, procedure_schemas, reference_schema};
pub use table::{reference_markdown, reference_text};

pub use crate::startup::ConditionCoverage;
