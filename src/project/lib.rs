//! Many files as one program: discovery, parallel processing, the cache, and the facts that cross files.
//!
//! This crate uses the front end (`camfort-source`, `camfort-syntax`, `camfort-semantics`), `camfort-diagnostics` and
//! `camfort-math`. It knows no particular analysis.
//!
//! Start with [`analysis`], the interface that every analysis implements. [`workspace`] finds and reads the files, and
//! [`program`] builds the model of the whole program.
//!
//! # Design
//!
//! - *A file with modules is read at least twice.* The first pass indexes the modules and skips executable statements.
//!   The second pass analyses the file. Trees are kept only up to a memory limit, because they need several times the
//!   size of the sources.
//! - *The source form is detected from the text.* Fixed or free form is chosen by looking for lines that are invalid in
//!   one of the two forms (`workspace/reading.rs`). The form is never switched if that would lose a loop or an END
//!   statement.
//! - *Preprocessor branches are analysed as whole configurations.* Parsing all branches into one tree would make every
//!   analysis aware of the preprocessor. Instead a `FileView` shows one configuration, and an analysis sees an ordinary
//!   program. `src/source/preprocess/branches` turns the conditionals into a Boolean circuit and chooses a few
//!   configurations that together activate the branches. `FileView::configurations` returns their views,
//!   `Analysis::merge_branches` says how outcomes combine, and `workspace/branches.rs` merges findings. A finding that
//!   the primary configuration lacks must be confirmed: the file is analysed again, with only the macros that activate
//!   the finding's branch.
//! - *Summaries cross files in dependency order.* An analysis such as `shapes` declares the files on which each file
//!   depends. It then summarises each file once, after its dependencies (`workspace/order.rs`). Within a dependency
//!   cycle, a call chain is analysed across only a few files.
//! - *Calls are resolved once.* `shapes`, `requires` and `inputs` take every call from `FileCalls` (see
//!   `docs/design/calls.md`); `tests/it/consistency/call_forms.rs` tests each form of call with each of these commands.
//!   The rules about calls also use `FileCalls`. The stencil analyses and the file-local rules use the simpler lookup
//!   of `FileProcedures`.
//! - *Side effects are known at two levels.* `ProgramEffects` is solved on the call graph before any unit is analysed,
//!   so it covers cycles and calls that are dispatched at run time. The second level is the procedure contracts that
//!   the symbolic engines compute, file by file in the order of `workspace/order.rs`. Contracts also cover values,
//!   COMMON blocks and host variables. A call is assumed to change a variable only if both levels say that it may.

pub mod analysis;
pub mod program;
pub mod workspace;
