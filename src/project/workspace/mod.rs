//! The files of a run: discovery, reading, parsing and name resolution.
//!
//! A [`Project`] is a set of files with an index of their modules. It reads them from one immutable snapshot
//! ([`Files`]). A [`FileView`] is one file, whose tree and names are computed on demand. All views of a file share
//! them, up to a limit on their memory. [`Driver`] processes files in parallel and delivers the results in order. This
//! layer knows no analysis: [`FileSummaries`] caches whatever an analysis exports from one file to another.
//!
//! - *configuration*: one setting of the preprocessor's macros. A view shows one; [`FileView::configurations`] returns
//!   the others, and [`analyse_branches`] merges their findings. [`Combinations`] adds those that a statement needs;
//! - *fragment*: a source file that is analysed only through the files that include it, its *hosts* ([`Fragments`]);
//! - *reader* of a file: a source file that includes it, or the file itself if it is compiled alone;
//! - *program*: a set of files with the names under which they are compared with another version, in a directory or a
//!   git revision ([`program`]).
//!
//! Each layer builds on those before it: the disk ([`files`], [`discovery`]), the `options`, the reading of one file
//! (`reading`, `module_search`), the `cache` of results, the `project` with its `view`s, and the work on many views
//! (`indexing`, `fragment_search`, `each_file`, `summaries`, `branches`).

mod any_build;
mod branches;
mod build_description;
mod cache;
pub mod changes;
pub mod code_words;
mod combinations;
mod coverage;
mod digest;
pub mod discovery;
mod driver;
mod each_file;
pub mod edit_plan;
mod expansion;
mod extensions;
pub mod files;
mod forms;
mod fragment_search;
mod fragments;
mod front_end;
mod gaps;
mod git;
mod header_search;
mod hosts;
mod ignored;
mod in_order;
mod indexing;
mod kinds;
mod layout;
mod line_length;
pub(crate) mod mentions;
mod module_search;
mod nested;
mod openings;
mod options;
mod order;
mod outline;
mod partial_database;
mod procedure_texts;
pub mod program;
mod program_inputs;
mod project;
mod readers;
mod reading;
mod reasons;
mod repeated_units;
pub mod revision;
mod roots;
mod sharing;
mod side;
mod summaries;
mod syntax_faults;
mod unlocated;
mod variants;
mod view;
mod view_data;
pub mod words;

pub(crate) use branches::is_build_dependent_error;
pub use branches::{analyse_branches, findings_in_all_branches, lower_errors_missing_from, with_condition};
pub use build_description::{BuildDescription, ListedOptions, OptionEffect, ReadResponseFile, UnmodelledOption};
pub use cache::{Cache, CachedFile, Probed, ResultCache, ResultStore, SummaryCache};
pub use combinations::{Combinations, has_conditional_code, skipped_names};
pub use coverage::Coverage;
pub use digest::{digest, serialised_digest};
pub use driver::Driver;
pub use each_file::FileFailure;
pub use expansion::ExpansionCommand;
pub use files::Files;
pub use forms::{FixedLineLength, GlobOverrides, PerFileSettings};
pub use fragment_search::FragmentSearch;
pub use fragments::Fragments;
pub use header_search::HeaderSearch;
pub use indexing::OtherFiles;
pub(crate) use layout::ProgramLayout;
pub use line_length::is_long_line;
pub use module_search::{FileModules, ModuleSearch};
pub use options::{DEFAULT_MAX_CONFIGURATIONS, SourceOptions};
pub use order::FileDependencies;
pub use outline::FileOutline;
pub use partial_database::OmittedFileOptions;
pub use procedure_texts::{ProcedureTexts, Repetitions};
pub use program_inputs::program_digest;
pub use project::Project;
pub use reading::parse;
pub use roots::SourceRoots;
pub use sharing::{Memo, OnceMap, PerFile, share_among_threads};
pub use side::Side;
pub use summaries::{FileSummaries, StoredSummary, SummaryLookup};
pub use view::FileView;
