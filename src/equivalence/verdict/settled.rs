//! Finds the runs that need not be repeated with another default real.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use camfort_diagnostics::Severity;
use camfort_project::workspace::Side::{New, Old};
use camfort_semantics::identity::UnitPath;
use rustc_hash::{FxHashMap, FxHashSet};

use super::{ProcedureResult, Verdict};
use crate::changes::files::Files;
use crate::changes::kinds::may_change_kinds;
use crate::changes::text::Item;
use crate::changes::variant::Variant;
use crate::selection::ChangedProcedure;

/// The results of one build that hold for every default real, by the files and the paths of their procedures.
#[derive(Debug, Default)]
pub(crate) struct Settled(FxHashMap<(PathBuf, UnitPath), ProcedureResult>);

impl Settled {
    /// Chooses among the `results` of the edited procedures, which are given by their indices.
    ///
    /// A procedure that mixes kinds or has an error is never settled. One that makes other calls needs a review in any
    /// case. Any other is settled if the only edits of kinds are in other procedures, which have their own runs.
    pub(super) fn new(
        procedures: &[ChangedProcedure<'_>],
        results: &BTreeMap<usize, ProcedureResult>,
        files: &Files,
        accepted: Verdict,
    ) -> Self {
        let owners = owners_of_kind_edits(results, files);
        let is_settled = |&(&index, result): &(&usize, &ProcedureResult)| {
            let has_error =
                result.verdict > accepted && result.findings.iter().any(|finding| finding.severity == Severity::Error);
            let may_use_edited_kind = owners.contains(&None) || owners.contains(&Some(index));
            !has_error
                && (result.verdict == Verdict::Differs || !may_use_edited_kind)
                && !procedures[index].variants.iter().any(Variant::mixes_kinds)
        };
        let settled = results.iter().filter(is_settled);
        Settled(settled.map(|(&index, result)| (key(&procedures[index]), result.clone())).collect())
    }

    pub(super) fn get(&self, procedure: &ChangedProcedure<'_>) -> Option<&ProcedureResult> {
        self.0.get(&key(procedure))
    }
}

fn key(procedure: &ChangedProcedure<'_>) -> (PathBuf, UnitPath) {
    let unit = procedure.unit();
    (unit.file.tree.source.texts.root().path.clone(), unit.path())
}

/// Returns the indices of the results whose own lines may change kinds, and `None` if any other lines may.
fn owners_of_kind_edits(results: &BTreeMap<usize, ProcedureResult>, files: &Files) -> FxHashSet<Option<usize>> {
    let mut groups: FxHashMap<_, [Vec<&Item>; 2]> = FxHashMap::default();
    for side in [Old, New] {
        let mut by_start: BTreeMap<(&Path, u32), (u32, usize)> = BTreeMap::new();
        for (&index, result) in results {
            if let Some(lines) = if side == Old { result.old_location.as_ref() } else { Some(&result.location) } {
                by_start.insert((&lines.path, lines.start.line), (lines.end.line, index));
            }
        }
        for (position, text) in files.texts.iter().enumerate() {
            let path = text.path(side).as_path();
            for item in text.changed_items(side) {
                let line = item.lines[0];
                let latest = by_start.range((path, 0)..=(path, line)).next_back();
                let owner = latest.and_then(|(_, &(end, index))| (line <= end).then_some(index));
                groups.entry((position, owner)).or_default()[side].push(item);
            }
        }
    }
    groups.into_iter().filter(|(_, items)| may_change_kinds(items)).map(|((_, owner), _)| owner).collect()
}
