//! Finds the failing claims for which a new layout is the only possible cause: they held in the old version, and
//! nothing else on which they depend was edited.
//!
//! This needs no model of how a layout changes a specification, so it also covers fixed indices and the reads of a
//! called function. An edit outside the statement is ignored if the claim holds once it is moved to the new layout.

use std::cell::LazyCell;

use camfort_project::analysis::Session;

use super::CommentChecker;
use super::file_comments::{FileComments, SpecificationComment};
use super::out_of_date::UseOutcomes;
use crate::compare::ProgramComparison;
use crate::influence::Subject;
use crate::other_edits::influence_on;

impl CommentChecker<'_> {
    /// Marks each *claim* (a specification for one array) that only a new layout can have broken, if not yet outdated.
    pub(super) fn mark_broken_claims(
        &self,
        files: &mut [FileComments],
        comparison: &ProgramComparison,
        outcomes: &UseOutcomes<'_>,
    ) {
        let influence = LazyCell::new(|| influence_on(Subject::Claims, self.sources, comparison));
        let old_session = Session::new(&self.sources.recordings.old_project, self.options.clone());
        for FileComments { path, comments, .. } in files {
            let old_file = LazyCell::new(|| {
                let name = &self.sources.versions.new.files.iter().find(|file| file.path == *path)?.name;
                let old = self.sources.versions.old.files.iter().find(|file| file.name == *name)?;
                self.collect_comments(&old_session, std::slice::from_ref(&old.path), None).pop()
            });
            for comment in comments {
                for number in 0..comment.claims.len() {
                    let claim = &comment.claims[number];
                    let Some(read) = &claim.read else { continue };
                    let is_newly_broken = !claim.holds
                        && !outcomes.is_out_of_date(comment, claim)
                        && outcomes.are_up_to_date(read)
                        && old_file.as_ref().is_some_and(|old_file| held_in(old_file, comment, number));
                    // An edit of `ip = i + 1` may have broken the claim too, unless the new layout explains it all.
                    let may_have_other_cause = || {
                        influence.is_edited(&read.root_location)
                            || !outcomes.explains_failure(comment, claim)
                                && influence.reaches_statement(&read.root_location)
                    };
                    comment.claims[number].is_broken_by_layout = is_newly_broken && !may_have_other_cause();
                }
            }
        }
    }
}

/// Returns whether the old version of a file has a comment, and the claim with this number holds in each copy of it.
fn held_in(old_file: &FileComments, comment: &SpecificationComment, number: usize) -> bool {
    let text = comment.specification.to_string();
    let is_copy = |old: &&SpecificationComment| {
        old.subject == comment.subject && old.region == comment.region && old.specification.to_string() == text
    };
    let mut copies = old_file.comments.iter().filter(is_copy).peekable();
    copies.peek().is_some() && copies.all(|old| old.claims[number].holds)
}
