//! Findings, their rules, and the renderers.
//!
//! This crate uses only `camfort-source`, and knows no analysis. Start with [`Finding`] and [`Rule`].
//!
//! A [`Finding`] stays structured until a [renderer](render) prints it. Each renderer has its own file, and [`Output`]
//! is the entry point to all of them. Their input for one source file is a [`Report`].
//!
//! - *rule*: a kind of finding, with a stable code. The [`Registry`] lists all rules;
//! - *location*: a path with lines and columns, as an editor counts them;
//! - *entry*: an item that an analysis lists in addition to its findings;
//! - *gap*: a part of the input that was not analysed. See [`Gap`].
//!
//! # Design
//!
//! - *All findings take one path:* analysis → `Finding` → `Report` → `Output::render` (severities and selection) →
//!   `Document::add` (removes duplicates) → text. A `Finding` has marks, notes, fixes and records, and nothing specific
//!   to one analysis. Any other output of an analysis is an `Entry`.
//! - *Each `Rule` is a `static` that is defined next to its analysis.* `explain`, the configuration and its schema,
//!   SARIF, `allow` comments and `docs/reference/rules.md` all use the registry that is built from the list of
//!   analyses.
//! - *Files are replaced atomically.* Output goes to a temporary file, which is then renamed. A signal removes
//!   unfinished files (`edit/temporary.rs`, the only mutable global state that threads share).

pub mod baseline;
mod comparison;
pub mod counts;
pub mod documented;
pub mod edit;
mod entry;
pub mod explanation;
mod finding;
mod finding_counts;
pub mod fingerprint;
mod gap;
mod gap_policy;
mod harm;
mod levels;
pub mod markdown;
pub mod paths;
pub mod picture;
mod reason;
mod registry;
pub mod render;
mod rule;
pub mod rules;
mod scheme;
mod subject;
mod suppression;

pub use comparison::{AlignedPair, ComparisonSide, StatementComparison};
pub use entry::{Entry, FileSummary, NoEntry, Report};
pub use finding::{DataRecord, Finding, Fix, Location, Mark, Note, Suggestion, sort_findings};
pub use finding_counts::FindingCounts;
pub use gap::{Gap, GapCause, GapRecord};
pub use gap_policy::GapPolicy;
pub use harm::Harmless;
pub use levels::Levels;
pub use reason::{Reason, reason_name};
pub use registry::Registry;
pub use render::output::{Causes, Document, EmittedFile, Format, Output, RenderedFile, ReportedFinding};
pub use render::piece::Contents;
pub use render::style::Palette;
pub use rule::{Example, Harm, Level, Rule, Severity};
pub use scheme::{Scheme, SchemeTerm, WeightGrid};
pub use subject::Subject;
pub use suppression::Suppressions;
