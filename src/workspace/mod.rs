//! The files of a run: found, read, parsed against the modules of all, and handed to the analyses.
//!
//! A [`Project`] is some files with their modules indexed; it keeps no tree, so memory is bounded by the files that are
//! under way and not by their number. A [`FileView`] is one file of it: its tree and names, made when they are asked
//! for, once. [`Driver`] works on the files in parallel and hands on what came of each in their order. Nothing here
//! knows an analysis: what one file exports to another beyond its modules is kept in [`FileSummaries`], whatever it is.
//!
//! - *configuration*: one setting of the preprocessor's macros. A view shows one; [`FileView::configurations`] gives
//!   the others, and [`analyse_branches`] merges their findings;
//! - *overlay*: a text that stands for the bytes of a file, such as what an editor has not saved yet, or standard
//!   input;
//! - *program*: files with the names by which they are compared with those of another version of it, which lies in
//!   another directory or in a revision of its repository ([`program`]).

mod branches;
mod build_description;
mod cache;
pub mod changes;
mod digest;
mod coverage;
pub mod discovery;
mod driver;
mod expansion;
pub mod files;
mod forms;
mod front_end;
mod git;
mod header_search;
mod in_order;
mod module_search;
mod openings;
mod options;
mod order;
pub mod program;
mod project;
mod reading;
pub mod revision;
mod roots;
mod summaries;
mod view;

pub use branches::{analyse_branches, findings_in_all_branches};
pub use build_description::BuildDescription;
pub use coverage::Coverage;
pub use cache::{Cache, FileCache, InputLog, InputRecord};
pub use digest::digest;
pub use driver::{Driver, FileFailure, OtherFiles};
pub use expansion::ExpansionCommand;
pub use files::Files;
pub use forms::{FileForms, FixedLineLength, SpecialFiles};
pub use header_search::HeaderSearch;
pub use module_search::ModuleSearch;
pub use options::{DEFAULT_MAX_CONFIGURATIONS, SourceOptions};
pub use order::FileDependencies;
pub use project::Project;
pub use reading::parse;
pub use roots::SourceRoots;
pub use summaries::{FileSummaries, PerFile, SummaryLookup};
pub use view::FileView;
