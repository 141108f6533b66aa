//! Chooses the configurations in which a statement meets the `#if` branches that it depends on.
//!
//! The further configurations of a file compile each branch at least once. That is not enough for a statement in one
//! branch that uses a scalar from another: some build compiles the first with the second, and some build without it.

use std::collections::BTreeSet;

use camfort_project::workspace::FileView;
use camfort_source::{DependentLines, Span};
use camfort_syntax::{ConstructKind, StatementId, Tree};
use rustc_hash::{FxHashMap, FxHashSet};

use super::{assigned_names, has_conditional_code, lower_case, word_ranges};

/// The configurations that some statements need in addition to [`FileView::configurations`].
#[derive(Default)]
pub(crate) struct Combinations<'p> {
    pub views: Vec<FileView<'p>>,
    /// The statements that depend on more combinations than the limit on configurations allows.
    pub untested: Vec<Span>,
}

/// The statements that give each name a value, each with the code in which that value can be used.
type Definitions = FxHashMap<String, BTreeSet<(Span, Span)>>;

impl<'p> Combinations<'p> {
    /// Finds the combinations for `statements`, whose spans refer to [`FileView::all_texts`].
    pub(crate) fn new(view: &FileView<'p>, statements: &BTreeSet<Span>) -> Self {
        let limit = view.project().options().max_configurations;
        if limit == 0 || statements.is_empty() || !has_conditional_code(view) {
            return Combinations::default();
        }
        let (views, texts) = (view.configurations(), view.all_texts());
        let definitions = definitions(view, &views);
        let lines = |span: Span| {
            let (path, start, end) = texts.locate(span);
            (path, start.line..=end.line)
        };

        // The reads of `b(i) = a(i+k)` also depend on the branch that defines `k`, and on the names in that definition.
        let dependent_lines = |&statement: &Span| {
            let mut spans = vec![statement];
            let mut names = FxHashSet::default();
            let mut dependencies = Vec::new();
            let mut visited = FxHashSet::default();
            while let Some(span) = spans.pop() {
                if !visited.insert(span) {
                    continue;
                }
                dependencies.push(lines(span));
                let text = texts.bytes(span);
                for name in word_ranges(text).map(|word| lower_case(&text[word])) {
                    let is_new = names.insert(name.clone());
                    if is_new && let Some(candidates) = definitions.get(&name) {
                        let visible = candidates.iter().filter(|(_, scope)| scope.encloses(statement));
                        spans.extend(visible.map(|&(span, _)| span));
                    }
                }
            }
            let (path, statement_lines) = lines(statement);
            DependentLines { statement: (path, *statement_lines.start()), dependencies }
        };
        let lines: Vec<DependentLines<'_>> = statements.iter().map(dependent_lines).collect();

        let known: Vec<_> = views.iter().map(FileView::configuration).collect();
        let (configurations, untested) = view.branch_model().combining_configurations(&lines, &known, limit);
        let statements = Vec::from_iter(statements);
        Combinations {
            views: configurations.into_iter().map(|configuration| view.in_configuration(configuration)).collect(),
            untested: untested.into_iter().map(|index| *statements[index]).collect(),
        }
    }
}

/// Collects the definitions of names from all configurations of a file.
fn definitions(view: &FileView<'_>, views: &[FileView<'_>]) -> Definitions {
    let mut definitions = Definitions::default();
    for configured_view in views {
        let tree = configured_view.tree();
        let translate = view.all_texts().span_converter(configured_view.texts());
        for (id, statement) in tree.statements.iter_enumerated() {
            let text = configured_view.texts().bytes(statement.span);
            if !text.contains(&b'=') {
                continue;
            }
            for name in assigned_names(text) {
                let scope = scope(tree, id).map_or(Span::new(0, u32::MAX), &translate);
                definitions.entry(name).or_default().insert((translate(statement.span), scope));
            }
        }
    }
    definitions
}

/// Returns the span of the innermost loop around a statement, or else of its unit. Returns `None` unless that span and
/// the statement lie in one file.
pub(super) fn scope(tree: &Tree, id: StatementId) -> Option<Span> {
    let (first, last) = match tree.constructs_around(id).find(|found| found.kind == ConstructKind::Do) {
        Some(innermost_loop) => (*innermost_loop.headers.first()?, innermost_loop.last),
        None => tree.unit_of[id].map(|unit| (tree.units[unit].first, tree.units[unit].last))?,
    };
    let span = Span::new(tree.statements[first].span.start, tree.statements[last].span.end);
    let texts = &tree.source.texts;
    let is_in_one_file = texts.index_at(span.start) == texts.index_at(span.end.saturating_sub(1));
    (is_in_one_file && span.encloses(tree.statements[id].span)).then_some(span)
}
