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
//!   each analysis says how its outcomes combine, and `workspace/branches.rs` merges findings. A finding that
//!   the primary configuration lacks must be confirmed: the file is analysed again, with only the macros that activate
//!   the finding's branch.
//! - *Summaries cross files in dependency order.* An analysis such as `shapes` declares the files on which each file
//!   depends. It then summarises each file once, after its dependencies (`workspace/order.rs`). Within a dependency
//!   cycle, a call chain is analysed across only a few files.
//! - *Calls are resolved once*, in [`program::calls`]. `shapes`, `requires`, `inputs` and
//!   L007 take every call from `FileCalls`; `tests/it/consistency/call_forms.rs` tests each form of call with each of
//!   the three commands. `guard` selects overloads with `call_site`, which reads no other file, and the interpreter
//!   applies the same rules to dynamic types. The stencil analyses and the file-local rules follow only calls of a
//!   specific name or of a static binding, and look these up in `FileProcedures`.
//! - *Side effects are added up along the call graph once*, in [`program::effects`], before any unit is analysed. The
//!   summaries therefore cover cycles and calls that are dispatched at run time, and hold in all configurations. The
//!   contracts of `shapes` and `requires` add what one configuration does to the values of the arguments.
//! - *The model can be lazy.* `ProgramModel::for_files` reads some files and their callees. It reads the other files
//!   only for a question about a module variable or a procedure pointer, such as the bounds with which a module's array
//!   is allocated. Any file may assign such a variable, or call a procedure that does.

pub mod analysis;
pub mod program;
pub mod workspace;
