//! A quick search for missing specifications. Most files lack none, and showing that must not cost a whole inference.
//!
//! The search examines only the statements that show a neighbour. A specification is required only if all
//! configurations that compile its statement agree on it, so a further configuration examines only its new statements
//! and those that are still suspect. The bounds that `infer` writes where configurations disagree are optional.

use std::collections::BTreeSet;

use camfort_project::workspace::FileView;
use camfort_syntax::StatementId;
use rustc_hash::{FxHashMap, FxHashSet};

use crate::builds::line_starts;
use crate::infer::{Coverage, CoveredArrays, Inference, InferredSpecification, without_covered};

/// The specifications that a file seems to lack in the configurations so far.
#[derive(Default)]
pub(super) struct MissingSpecifications {
    /// For each examined [line](line_starts), the specifications of single arrays that all its configurations lack.
    by_line: FxHashMap<u32, BTreeSet<String>>,
}

impl MissingSpecifications {
    /// Returns the statements that must be examined in a configuration.
    pub(super) fn open_statements(&self, view: &FileView<'_>) -> FxHashSet<StatementId> {
        let is_open = |line| self.by_line.get(&line).is_none_or(|texts| !texts.is_empty());
        line_starts(view).filter_map(|(id, line)| is_open(line).then_some(id)).collect()
    }

    /// Adds the inference for the [open statements](Self::open_statements) of a configuration.
    pub(super) fn add(&mut self, view: &FileView<'_>, inference: Inference, covered: &CoveredArrays) {
        let lines = FxHashMap::from_iter(line_starts(view));
        let mut missing = FxHashMap::from_iter(lines.values().map(|&line| (line, BTreeSet::new())));
        for computation in inference.selected(Coverage::Neighbours, covered, |_| BTreeSet::new()).computations {
            let Some(&line) = lines.get(&computation.statement) else { continue };
            let specifications = computation.specifications.iter().flat_map(InferredSpecification::by_array);
            let texts = specifications.filter_map(|single| without_covered(&single, covered.get(&computation.id())));
            missing.entry(line).or_default().extend(texts);
        }
        for (line, texts) in missing {
            self.by_line.entry(line).and_modify(|agreed| agreed.retain(|text| texts.contains(text))).or_insert(texts);
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.by_line.values().all(BTreeSet::is_empty)
    }
}
