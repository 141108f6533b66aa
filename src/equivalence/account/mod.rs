//! Accounts for every difference between the texts of the two versions.
//!
//! Each changed line has no effect by a named rule, or is tested, or is an error. `lines` decides that, and so a
//! construct that no other step knows fails the comparison. `declarations` judges the changed facts, with the
//! `mentions` of their names, and knows which initial values are `overwritten`.
//!
//! Entry point: [`Auditor::audit`]; result: a [`ChangeRecord`] for each line, and further verdicts.

mod declarations;
mod lines;
mod mentions;
mod overwritten;
mod record;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use camfort_diagnostics::{Location, paths};
use camfort_project::workspace::{Project, Side};
use camfort_source::SourceText;

pub use self::record::ChangeRecord;
use self::record::Reason;

use super::cause::Cause;
use super::changes::files::Files;
use super::changes::versions::ProgramPair;
use super::selection::ChangedProcedure;
use super::selection::dependents::{Dependents, Reading};
use super::selection::paths::PathSelection;
use super::verdict::{OtherChange, ProcedureResult, untested_text};

/// All that the earlier steps have found out about a change.
pub(super) struct Auditor<'a, 'p> {
    /// The new version.
    pub(super) project: &'a Project,
    pub(super) primary: &'p ProgramPair<'p>,
    pub(super) files: &'a Files,
    pub(super) dependents: &'a Dependents<'p>,
    pub(super) readings: &'a [Reading<'p>],
    pub(super) selection: &'a PathSelection,
    pub(super) procedures: &'a [ChangedProcedure<'p>],
    /// The results, which begin with one for each of the `procedures`.
    pub(super) results: &'a [ProcedureResult],
}

impl Auditor<'_, '_> {
    /// Returns the account of the changed lines, and the changes that no run has tested.
    pub(super) fn audit(&self) -> (Vec<ChangeRecord>, Vec<OtherChange>) {
        let (reasons, mut untested) = self.judge_facts();
        let records = self.judge_lines(&reasons, &mut untested);
        let mut distinct: Vec<OtherChange> = Vec::new();
        let mut positions = BTreeMap::new();
        for change in untested {
            let Location { path, start, .. } = &change.finding.location;
            let position = *positions.entry((path.clone(), start.line)).or_insert(distinct.len());
            match distinct.get_mut(position) {
                Some(first) => first.finding.add_change_of(&change.finding),
                None => distinct.push(change),
            }
        }
        (records, distinct)
    }
}

/// Returns the verdict on a submodule of git that has changed, and is not checked out.
pub(super) fn missing_submodule(directory: &Path) -> OtherChange {
    let path = paths::relative(&paths::canonical(".".as_ref()), directory);
    let place = Location::whole_line(&SourceText::new(path, Vec::new()), 1);
    let reason = "the git submodule is at a different commit, and is not checked out";
    let mut change = untested_text(place, Cause::MissingSource, reason);
    change.finding.set_help("run `git submodule update --init`");
    change
}

/// The reason for each line with a changed fact, by its version, its real path and its number.
type FactReasons = BTreeMap<(Side, PathBuf, u32), Reason>;
