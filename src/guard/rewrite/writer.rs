//! The facts about one configuration of a file that the writing of any edit needs.

use std::cell::OnceCell;
use std::collections::BTreeSet;
use std::rc::Rc;

use camfort_diagnostics::{Gap, Location};
use camfort_project::program::definitions::Definitions;
use camfort_project::workspace::Project;
use camfort_semantics::values::accesses::{FileAccesses, Liveness, OuterConstants};
use camfort_source::Span;
use camfort_syntax::UnitId;
use camfort_syntax::directives::Directives;
use oxc_index::IndexVec;
use rustc_hash::{FxHashMap, FxHashSet};

use super::text::EditedText;
use crate::layout::repair::UseEdit;
use crate::record::file::FileRecorder;
use crate::record::spelling::Speller;

/// Writes the edits in one configuration of a reader.
pub(super) struct FileWriter<'w> {
    pub(super) project: &'w Project,
    pub(super) speller: &'w Speller<'w>,
    pub(super) definitions: &'w Definitions,
    pub(super) recorder: FileRecorder<'w>,
    pub(super) directives: Directives,
    pub(super) edits: &'w FxHashMap<Location, &'w UseEdit>,
    /// The edits whose text must not depend on the configuration.
    pub(super) disputed: &'w FxHashSet<&'w Location>,
    /// The text that no configuration of the reader compiles. It is known only if there are loops to interchange.
    pub(super) gaps: &'w BTreeSet<Gap>,
    pub(super) accesses: OnceCell<Rc<FileAccesses<'w>>>,
    pub(super) liveness: IndexVec<UnitId, OnceCell<Liveness<'w>>>,
}

impl<'w> FileWriter<'w> {
    pub(super) fn edit_at(&self, span: Span, text: &EditedText<'_>) -> Option<&'w UseEdit> {
        if text.contains(span) { self.edits.get(&text.location(span)).copied() } else { None }
    }

    pub(super) fn accesses(&self) -> &Rc<FileAccesses<'w>> {
        let FileRecorder { tree, resolved, .. } = self.recorder;
        self.accesses.get_or_init(|| Rc::new(FileAccesses::new(tree, resolved, OuterConstants::Symbolic)))
    }

    pub(super) fn liveness(&self, unit: UnitId) -> &Liveness<'w> {
        self.liveness[unit].get_or_init(|| Liveness::new(Rc::clone(self.accesses()), unit))
    }

    /// Returns a lower-case name as the program spells it near an edit.
    pub(super) fn spelling<'n>(&'n self, name: &'n str, edit: &UseEdit) -> &'n str {
        self.speller.spelling(name, &edit.location.location()).unwrap_or(name)
    }
}
