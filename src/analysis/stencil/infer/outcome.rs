//! The result of `infer` for one file.

use super::{Covered, IncludedInsertions, Inference};
use crate::diagnostics::Finding;
use crate::diagnostics::edit::LineInsertion;

/// What `infer` says of a file.
#[derive(Clone, Debug)]
pub struct InferOutcome {
    /// The computations with their specifications.
    pub inference: Inference,
    /// What there is to report, in order of place.
    pub findings: Vec<Finding>,
    /// The comment lines to be inserted; specifications that are there already and mean the same are left out. Empty
    /// where something is wrong with those that are there.
    pub insertions: Vec<LineInsertion>,
    /// Those for included files of which this file is the first that includes them.
    pub included: Vec<IncludedInsertions>,
    /// The arrays of which a specification in the file speaks already.
    pub covered: Covered,
    /// The codes of the rules that forbid every insertion, as something in the file is an error by them, also if it is
    /// not reported.
    pub forbidden_by: Vec<&'static str>,
}
