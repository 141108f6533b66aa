//! The result of `infer` for one file.

use camfort_diagnostics::Finding;
use camfort_diagnostics::edit::LineInsertion;
use serde::{Deserialize, Serialize};

use super::{CommentStyle, CoveredArrays, IncludedInsertions, Inference};

/// The result of `infer` for a file.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct InferOutcome {
    /// The computations with their specifications.
    pub inference: Inference,
    /// The findings, in source order.
    pub findings: Vec<Finding>,
    /// The comment lines to insert, excluding specifications that have an equivalent in the file. The list is empty if
    /// an existing specification has an error.
    pub insertions: Vec<LineInsertion>,
    /// The comment lines to insert into included files. If several files include the same file, the lines are listed
    /// only for the first of them.
    pub included: Vec<IncludedInsertions>,
    /// The arrays that already have a specification in the file.
    pub covered: CoveredArrays,
    /// The codes of the rules whose errors in this file prevent all insertions, even if the errors are not reported.
    pub blocking_rules: Vec<String>,
    pub(super) style: CommentStyle,
}
