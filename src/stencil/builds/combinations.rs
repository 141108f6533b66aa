//! Chooses the configurations in which a statement meets the `#if` branches that it depends on.
//!
//! The further configurations of a file compile each branch at least once. That is not enough for a statement in one
//! branch that uses a scalar from another: some build compiles the first with the second, and some build without it.
//! Two such branches need all four settings, because one may override or undo the other.
//!
//! The further configurations also leave the branches of a header of statement functions to a few of its includers. The
//! others need these branches only for the statements that may use one of the functions.

use std::collections::BTreeSet;
use std::iter::repeat;
use std::rc::Rc;

use camfort_project::workspace::FileView;
use camfort_source::limits::{self, Cutoff};
use camfort_source::{BranchCoverage, DependentLines, Span};
use camfort_syntax::{StatementId, StatementKind, declarative};
use compact_str::CompactString;
use rustc_hash::FxHashSet;

use super::scalars::{EVERYWHERE, ScalarDefinitions, scope};
use super::{has_conditional_code, lower_case, word_ranges};
use crate::computations::statements_on_line;

/// The configurations that some statements need in addition to [`FileView::configurations`].
#[derive(Default)]
pub(crate) struct Combinations<'p> {
    /// The views, each with the statements that need it.
    pub views: Vec<(FileView<'p>, Rc<BTreeSet<Span>>)>,
    /// The statements that depend on more combinations than the limit on configurations allows.
    pub untested: Vec<Span>,
    /// The statements that lack only some settings of two branches. These statements may still get a comment.
    partly_tested: Vec<Span>,
}

impl<'p> Combinations<'p> {
    /// Finds the combinations for `statements`, whose spans refer to [`FileView::all_texts`].
    pub(crate) fn new(view: &FileView<'p>, statements: &BTreeSet<Span>) -> Self {
        let limit = view.project().options().max_configurations;
        if limit == 0 || statements.is_empty() || !has_conditional_code(view) {
            return Combinations::default();
        }
        let (views, texts) = (view.configurations(), view.all_texts());
        let definitions = ScalarDefinitions::new(view, &views);
        let lines = |span: Span| {
            let (path, start, end) = texts.locate(span);
            (path, start.line..=end.line)
        };

        // The reads of `b(i) = a(i+k)` also depend on the branch that defines `k`, and on the names in that definition.
        let (skipped, mut function_users) = (SkippedFunctions::new(view, &views), BTreeSet::new());
        let dependent_lines = |&statement: &Span| {
            let (dependencies, names) = definitions.dependencies(statement);
            if skipped.may_affect(&names, &dependencies) {
                function_users.insert(statement);
            }
            let (path, statement_lines) = lines(statement);
            DependentLines {
                statement: (path, *statement_lines.start()),
                dependencies: dependencies.into_iter().map(lines).collect(),
                interacting: definitions.latest(statement).into_iter().map(lines).collect(),
            }
        };
        let lines: Vec<DependentLines<'_>> = statements.iter().map(dependent_lines).collect();

        let mut function_views = Vec::new();
        if !function_users.is_empty() {
            function_views = view.function_configurations();
            function_views.retain(|further| views.iter().all(|view| view.configuration() != further.configuration()));
        }

        let mut known: Vec<_> = views.iter().chain(&function_views).map(FileView::configuration).collect();
        let model = view.branch_model();
        let (singles, untested) = model.combining_configurations(&lines, BranchCoverage::Each, &known, limit);
        known.extend(&singles);
        let (pairs, partly_tested) =
            model.combining_configurations(&lines, BranchCoverage::Pairs, &known, limit - singles.len());

        let combinations = singles.into_iter().chain(pairs).map(|settings| view.in_configuration(settings));
        let function_views = function_views.into_iter().zip(repeat(Rc::new(function_users)));
        let combinations = combinations.zip(repeat(Rc::new(statements.clone())));
        let statements = Vec::from_iter(statements);
        let spans = |indices: Vec<usize>| indices.into_iter().map(|index| *statements[index]).collect();
        Combinations {
            views: function_views.chain(combinations).collect(),
            untested: spans(untested),
            partly_tested: spans(partly_tested),
        }
    }

    /// Records a gap for each statement that lacks some of its combinations.
    pub(crate) fn record_untested(&self, view: &FileView<'_>) {
        let count = view.project().options().max_configurations;
        let limit = Cutoff::new(count, "configurations that combine the branches on which a statement depends");
        for &statement in self.untested.iter().chain(&self.partly_tested) {
            let (path, start, _) = view.all_texts().locate(statement);
            limits::locate(|| (path.to_path_buf(), start.line), || limit.is_exceeded_by(count + 1));
        }
    }
}

/// Returns the test for the statements of a configuration that have some spans in [`FileView::all_texts`], or share
/// their line, and so their comments, with such a statement.
pub(crate) fn is_among<'v>(view: &'v FileView<'_>, spans: &BTreeSet<Span>) -> impl Fn(StatementId) -> bool + use<'v> {
    let (tree, translate) = (view.tree(), view.primary().all_texts().span_converter(view.texts()));
    // A statement with a conditional continuation line ends elsewhere in each configuration.
    let starts = FxHashSet::from_iter(spans.iter().map(|span| span.start));
    move |id| {
        let mut on_line = tree.statements[statements_on_line(tree, id)].iter();
        on_line.any(|statement| starts.contains(&translate(statement.span).start))
    }
}

/// The uses in a file of the statement functions whose branches its configurations [skip](skipped_names).
struct SkippedFunctions {
    names: FxHashSet<CompactString>,
    /// The [scopes](scope) of the CALL statements that may compute scalars from these functions.
    call_scopes: BTreeSet<Span>,
}

impl SkippedFunctions {
    fn new(view: &FileView<'_>, views: &[FileView<'_>]) -> Self {
        let (names, mut call_scopes) = (skipped_names(view, views), BTreeSet::new());
        if names.is_empty() {
            return SkippedFunctions { names, call_scopes };
        }
        for configured_view in views {
            let (tree, texts) = (configured_view.tree(), configured_view.texts());
            let translate = view.all_texts().span_converter(texts);
            for (id, statement) in tree.statements.iter_enumerated() {
                if matches!(statement.kind.executed_statement(), StatementKind::Call { .. })
                    && mentions_any(texts.bytes(statement.span), &names)
                {
                    call_scopes.insert(scope(tree, id).map_or(EVERYWHERE, &translate));
                }
            }
        }
        SkippedFunctions { names, call_scopes }
    }

    /// Returns whether the functions may affect some statements, given all the names in these.
    fn may_affect(&self, names: &FxHashSet<CompactString>, statements: &FxHashSet<Span>) -> bool {
        !self.names.is_disjoint(names)
            || self.call_scopes.iter().any(|scope| statements.iter().any(|&statement| scope.encloses(statement)))
    }
}

/// Returns the lower-case names of the statement functions and constants whose branches the configurations of a file
/// leave to other includers, and of the procedures of the file that use these, directly or not.
pub(super) fn skipped_names(view: &FileView<'_>, views: &[FileView<'_>]) -> FxHashSet<CompactString> {
    let mut names =
        FxHashSet::from_iter(view.skipped_headers().iter().flat_map(|(_, names)| names).map(CompactString::from));
    let mut known_count = 0;
    while names.len() > known_count {
        known_count = names.len();
        for tree in views.iter().map(FileView::tree) {
            for (id, statement) in tree.statements.iter_enumerated() {
                if let Some(unit) = tree.unit_of[id].filter(|_| !matches!(statement.kind, declarative!()))
                    && !names.contains(tree.unit_name_text(unit))
                    && tree.source.texts.is_in_root(statement.span)
                    && mentions_any(tree.source.texts.bytes(statement.span), &names)
                {
                    names.insert(tree.unit_name_text(unit).into());
                }
            }
        }
    }
    names
}

fn mentions_any(text: &[u8], names: &FxHashSet<CompactString>) -> bool {
    word_ranges(text).any(|word| names.contains(&lower_case(&text[word])))
}
