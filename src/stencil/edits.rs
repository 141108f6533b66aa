//! Checks an edit of a source file before a command writes it or the language server offers it.
//!
//! The new text must parse as well as the old one in each preprocessor configuration, and each claim that the edit
//! writes must hold. Entry point: [`EditChecker::check`].

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::path::{Path, PathBuf};

use camfort_project::analysis::{Analysis, AnalysisState};
use camfort_project::workspace::FileView;
use camfort_syntax::{StatementKind, Tree};

use crate::upkeep::CommentedText;
use crate::{Check, CheckOptions, StencilOptions};

/// The part of a file that an edit is meant to change.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum EditKind {
    /// The text within statements and directives.
    Code,
    /// Comments.
    Comments,
    /// Comments that make no new claim, or whose printed text has been checked already. Inference does that with the
    /// analysis that it has, which saves a second one.
    CheckedComments,
}

/// A new text for one file.
#[derive(Clone, Copy, Debug)]
pub struct Edit<'e> {
    /// The file before the edit, or a file that includes it.
    pub reader: &'e FileView<'e>,
    pub path: &'e Path,
    pub text: &'e [u8],
    pub kind: EditKind,
}

impl<'e> Edit<'e> {
    /// Returns an edit of the file in a view, and not of a file that it includes.
    pub fn new(view: &'e FileView<'e>, text: &'e [u8], kind: EditKind) -> Self {
        Edit { reader: view, path: view.path(), text, kind }
    }

    /// Calls `examine` with the reader as it is after the edit.
    fn with_result<R>(&self, examine: impl FnOnce(&FileView<'_>) -> R) -> R {
        let Edit { reader, path, text, .. } = *self;
        if path == reader.path() {
            return examine(&reader.project().view(path, text));
        }
        let project = reader.project().with_texts(BTreeMap::from([(path.to_owned(), text.to_vec())]));
        examine(&project.view(reader.path(), reader.bytes()))
    }
}

/// The way in which an edit would make a file worse.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum EditFault {
    #[error("the new text would not parse")]
    Syntax,
    #[error("an edit of its comments would change the program")]
    ProgramChanged,
    #[error("`check` would reject a new specification")]
    Rejected,
}

/// An edit that must not be written.
#[derive(Debug, thiserror::Error)]
#[error("'{}' was not modified: {fault} (please report this)", path.display())]
pub struct RefusedEdit {
    pub path: PathBuf,
    pub fault: EditFault,
}

/// Checks the edits of one run. It remembers the procedures of other files, so their code must stay the same between
/// two edits of [`EditKind::Comments`].
pub struct EditChecker {
    check: AnalysisState<Check>,
}

impl fmt::Debug for EditChecker {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("EditChecker").finish_non_exhaustive()
    }
}

impl EditChecker {
    pub fn new(options: &StencilOptions) -> Self {
        let stencils = StencilOptions { finds_hints: false, ..options.clone() };
        EditChecker { check: AnalysisState::new(CheckOptions { stencils, require: false }) }
    }

    /// Checks that an edit does not make its file worse.
    ///
    /// # Errors
    ///
    /// The first fault of the edit.
    pub fn check(&self, edit: Edit<'_>) -> Result<(), RefusedEdit> {
        let fault = edit.with_result(|edited| match edit.kind {
            EditKind::Code => (!parses_as_well(edit.reader, edited)).then_some(EditFault::Syntax),
            _ if !edit.reader.has_same_statements(edited) => Some(EditFault::ProgramChanged),
            EditKind::Comments if self.writes_stale_claim(edit, edited) => Some(EditFault::Rejected),
            EditKind::Comments | EditKind::CheckedComments => None,
        });
        fault.map_or(Ok(()), |fault| Err(RefusedEdit { path: edit.path.to_owned(), fault }))
    }

    /// Returns whether `check` has an error about a claim that the old text did not make.
    fn writes_stale_claim(&self, Edit { reader, path, text, .. }: Edit<'_>, edited: &FileView<'_>) -> bool {
        let outcome = self.check.query_file(edited, |check, context| check.analyse_file(edited, context));
        let stale_claims = outcome.verdicts.stale_claims.into_iter().filter(|(file, _)| file == path);
        let stale_claims = BTreeSet::from_iter(stale_claims.map(|(_, claim)| claim));
        if stale_claims.is_empty() {
            return false;
        }
        let old_text = reader.all_texts().find_by_path(path).map(|old| old.bytes.to_vec()).unwrap_or_default();
        let old = CommentedText::new(old_text, reader.tree().source.form);
        !old.has_claims_of(&old.with_bytes(text.to_vec()), &stale_claims)
    }
}

/// Returns whether each configuration of a file has no new syntax error after an edit, and as many statements. Only
/// declarations may be added.
fn parses_as_well(old: &FileView<'_>, new: &FileView<'_>) -> bool {
    let others = |tree: &Tree| {
        tree.statements.iter().filter(|statement| !matches!(statement.kind, StatementKind::TypeDeclaration(_))).count()
    };
    old.configurations().iter().all(|old| {
        let new = if old.configuration().is_primary() {
            new.clone()
        } else {
            new.in_configuration(new.branch_model().equivalent_configuration(old.configuration()))
        };
        let (old, new) = (old.tree(), new.tree());
        new.statements.len() >= old.statements.len()
            && others(new) == others(old)
            && new.unparsed_statements().count() <= old.unparsed_statements().count()
            && new.nesting_errors.len() <= old.nesting_errors.len()
    })
}
