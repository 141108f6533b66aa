//! `--since REV`: removes the findings that the base revision also has.
//!
//! The same analysis runs on the project as it was in that revision, so a finding is new wherever the edit that causes
//! it was made. Findings are matched by [fingerprint](camfort_diagnostics::fingerprint). A file of the revision is only
//! analysed if its current version has findings.

use std::collections::HashMap;
use std::hash::Hash;
use std::path::{Path, PathBuf};

use camfort_diagnostics::{Finding, fingerprint};
use camfort_project::analysis::{Analysis, Session};
use camfort_project::workspace::FileView;
use camfort_project::workspace::changes::LineMap;
use camfort_project::workspace::revision::Revision;
use camfort_source::{SourceText, SourceTexts};

/// An analysis of the project as it was in a revision.
pub(super) struct BaseSession<'b, A: Analysis> {
    pub revision: &'b Revision,
    /// The analysis of the revision's files, with the options of the current run.
    pub session: Session<'b, A>,
}

impl<A: Analysis> BaseSession<'_, A> {
    /// Removes each finding of a file that also occurs in the file's version in the base revision.
    pub(super) fn retain_new(
        &self,
        view: &FileView<'_>,
        findings: &mut Vec<Finding>,
        analyse: impl FnOnce(&Session<'_, A>, &FileView<'_>) -> Vec<Finding>,
    ) {
        if findings.is_empty() || !self.revision.contains(view.path()) {
            return;
        }
        let Ok(old_view) = self.session.project().read(view.path()) else { return };
        let old_findings = analyse(&self.session, &old_view);
        let maps = line_maps(old_view.all_texts(), view.all_texts());
        let moved_line = |finding: &Finding| {
            let index = (finding.location.start.line as usize).checked_sub(1)?;
            Some(maps.get(&finding.location.path)?.new_index(index)? + 1)
        };
        let mut old: Vec<_> =
            old_findings.iter().map(|old| VersionedFinding::new(old, old_view.all_texts(), moved_line(old))).collect();
        let current_line = |finding: &Finding| Some(finding.location.start.line as usize);
        let mut new: Vec<_> =
            findings.iter().map(|new| VersionedFinding::new(new, view.all_texts(), current_line(new))).collect();
        // The fingerprint decides how many findings are new. Where several have the same rule and line text, the
        // position and the message decide which.
        pair_findings(&mut old, &mut new, |finding| (finding.identity, finding.line, finding.message));
        pair_findings(&mut old, &mut new, |finding| (finding.identity, finding.message));
        pair_findings(&mut old, &mut new, |finding| finding.identity);
        let is_old: Vec<bool> = new.iter().map(|finding| finding.is_paired).collect();
        let mut is_old = is_old.into_iter();
        findings.retain(|_| is_old.next() == Some(false));
    }
}

/// A finding in the old or the new version of a file. It may have a counterpart in the other version.
struct VersionedFinding<'f> {
    /// The fingerprint of the finding, without its ordinal and its path. An included file may have been renamed.
    identity: u128,
    /// The finding's line in the current version of the file, or `None` if that line was deleted.
    line: Option<usize>,
    message: &'f str,
    is_paired: bool,
}

impl<'f> VersionedFinding<'f> {
    fn new(finding: &'f Finding, texts: &SourceTexts, line: Option<usize>) -> Self {
        let identity = fingerprint::fnv1a(&fingerprint::identity(finding, Path::new(""), Some(texts)));
        VersionedFinding { identity, line, message: &finding.message, is_paired: false }
    }
}

/// Pairs old and new findings that have equal keys, one to one and in order. Findings that are already paired are
/// skipped.
fn pair_findings<'f, K: Hash + Eq>(
    old: &mut [VersionedFinding<'f>],
    new: &mut [VersionedFinding<'f>],
    key: impl Fn(&VersionedFinding<'f>) -> K,
) {
    let mut unpaired_findings: HashMap<K, Vec<&mut VersionedFinding<'f>>> = HashMap::new();
    for finding in old.iter_mut().rev().filter(|finding| !finding.is_paired) {
        unpaired_findings.entry(key(finding)).or_default().push(finding);
    }
    for finding in new.iter_mut().filter(|finding| !finding.is_paired) {
        if let Some(counterpart) = unpaired_findings.get_mut(&key(finding)).and_then(Vec::pop) {
            (counterpart.is_paired, finding.is_paired) = (true, true);
        }
    }
}

/// Returns the mapping from old to new line numbers for a file, and for each included file that both versions use.
fn line_maps(old: &SourceTexts, new: &SourceTexts) -> HashMap<PathBuf, LineMap> {
    fn lines(text: &SourceText) -> Vec<&[u8]> {
        (1..=text.line_count()).map(|line| text.line(line)).collect()
    }
    let compare = |old: &SourceText| {
        let path: &Path = &old.path;
        Some((path.to_path_buf(), LineMap::new(&lines(old), &lines(new.find_by_path(path)?))))
    };
    old.all().iter().filter_map(compare).collect()
}
