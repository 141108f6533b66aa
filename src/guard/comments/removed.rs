//! Limits G011 to the comments that `infer` would write.

use std::collections::BTreeSet;
use std::path::PathBuf;

use camfort_diagnostics::Location;
use camfort_project::analysis::Session;
use camfort_project::workspace::Side;
use camfort_stencil::Check;
use rustc_hash::FxHashMap;

use super::CommentChecker;
use crate::footprint::{FootprintChange, UnitDifferences};
use crate::rules::SPECIFICATION_REMOVED;

impl CommentChecker<'_> {
    /// Withdraws the reports of removed specifications where no statement of the new formula lacks a comment.
    pub(crate) fn excuse_removals(&self, units: &mut [UnitDifferences]) {
        if units.iter().flat_map(|unit| &unit.changes).all(|change| change.rule != &SPECIFICATION_REMOVED) {
            return;
        }
        let session = Session::<Check>::new(&self.sources.recordings.project, self.options.clone());
        let mut by_file = FxHashMap::<PathBuf, Option<BTreeSet<Location>>>::default();
        let mut lacks_comment = |source: &Location| {
            let statements = by_file.entry(source.path.clone()).or_insert_with(|| {
                let view = session.project().read(&source.path).ok()?;
                Some(session.query_file(&view, |check, context| check.uncommented_statements(&view, context)))
            });
            let has_source =
                |statement: &Location| (statement.start.line..=statement.end.line).contains(&source.start.line);
            statements.as_ref().is_none_or(|statements| statements.iter().any(has_source))
        };
        let mut stays = |change: &FootprintChange| {
            change.rule != &SPECIFICATION_REMOVED || change.sources[Side::New].iter().any(&mut lacks_comment)
        };
        units.iter_mut().for_each(|unit| unit.changes.retain(&mut stays));
    }
}
