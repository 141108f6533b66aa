//! The comments that a file may still get, after some of its preprocessor configurations have been analysed.

use std::collections::BTreeSet;

use camfort_project::workspace::{FileView, digest};
use camfort_source::Span;
use camfort_syntax::StatementId;
use rustc_hash::{FxHashMap, FxHashSet};

use super::Inference;
use super::included::is_shared;
use crate::builds::{OpenLines, line_starts};

/// The lower-case names of some arrays of the statements on one line, by the [text](text_digest) of their statement.
/// With another text, a statement may read arrays on which the earlier configurations did not vote.
type ArraysByText = FxHashMap<u128, Vec<String>>;

/// Hashes the preprocessed text of a statement.
fn text_digest(view: &FileView<'_>, statement: StatementId) -> u128 {
    let source = &view.tree().source;
    digest(source.text(&source.statements[statement.index()]))
}

/// The statements of a file that have a specification in all configurations so far that compile them. No other
/// statement gets a comment, so a further configuration need not analyse it. Spans refer to [`FileView::all_texts`].
#[derive(Default)]
pub(super) struct Candidates {
    /// The spans of the statements that have had a specification, by their [line](line_starts).
    annotated: BTreeSet<(u32, Span)>,
    /// For each of these lines, the arrays that have always had an operator.
    operators: FxHashMap<u32, ArraysByText>,
    pub open_lines: OpenLines,
}

impl From<OpenLines> for Candidates {
    fn from(open_lines: OpenLines) -> Self {
        Candidates { open_lines, ..Candidates::default() }
    }
}

impl Candidates {
    /// Adds the result of a configuration.
    pub(super) fn add(&mut self, view: &FileView<'_>, inference: &Inference) {
        let lines = FxHashMap::from_iter(line_starts(view));
        let translate = view.primary().all_texts().span_converter(view.texts());
        let is_shared = is_shared(view);
        let mut annotated_lines = FxHashSet::default();
        let mut operators = FxHashMap::<_, Vec<_>>::default();
        for computation in inference.computations.iter().filter(|found| !found.specifications.is_empty()) {
            let Some(&line) = lines.get(&computation.statement) else { continue };
            annotated_lines.insert(line);
            self.annotated.insert((line, translate(computation.span)));

            // In an included file, an operator does not give way to a region, but disputes the whole comment.
            if is_shared(computation.span) {
                continue;
            }
            let with_operator = computation.specifications.iter().filter(|found| found.operator.is_some());
            let names = with_operator.flat_map(|found| &found.variables).map(|name| name.to_ascii_lowercase());
            operators.entry((line, text_digest(view, computation.statement))).or_default().extend(names);
        }

        self.open_lines.close_except(lines.into_values(), &annotated_lines);
        for ((line, text), names) in operators {
            self.operators
                .entry(line)
                .or_default()
                .entry(text)
                .and_modify(|known| known.retain(|name| names.contains(name)))
                .or_insert(names);
        }
    }

    pub(super) fn spans(&self) -> impl Iterator<Item = Span> {
        self.annotated.iter().filter_map(|(line, span)| self.open_lines.contains(*line).then_some(*span))
    }

    /// Returns a test for whether a statement of a further configuration may get an operator for an array, given by its
    /// lower-case name. Where one configuration has only a region, all of them can agree on nothing stronger.
    pub(super) fn operator_test<'c>(&'c self, view: &FileView<'_>) -> impl Fn(StatementId, &str) -> bool + use<'c> {
        let operators = |(id, line)| Some((id, self.operators.get(&line)?.get(&text_digest(view, id))?));
        let known = FxHashMap::from_iter(line_starts(view).filter_map(operators));
        move |statement, array| known.get(&statement).is_none_or(|names| names.iter().any(|name| name == array))
    }
}
