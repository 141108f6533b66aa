//! Chooses the configurations in which a statement meets the `#if` branches that it depends on.
//!
//! The further configurations of a file compile each branch at least once. That is not enough for a statement in one
//! branch that uses a scalar from another: some build compiles the first with the second, and some build without it.
//! Several such branches need all their settings, because one may override or undo another. A branch between the lines
//! of the statement itself is one of them.
//!
//! The further configurations also leave the branches of a header of statement functions to a few of its includers. The
//! others need these branches only for the statements that may use one of the functions.

mod scalars;

use std::collections::{BTreeMap, BTreeSet};
use std::iter::repeat;
use std::path::Path;
use std::rc::Rc;

use camfort_source::limits::{self, Cutoff};
use camfort_source::{BranchCoverage, DependentLines, Span};
use camfort_syntax::{StatementKind, declarative};
use compact_str::CompactString;
use rustc_hash::FxHashSet;

use self::scalars::{EVERYWHERE, ScalarDefinitions, enclosing_span, scope};
use super::code_words::{lower_case, word_ranges};
use super::view::FileView;

/// The configurations that some statements need in addition to [`FileView::configurations`].
#[derive(Default)]
pub struct Combinations<'p> {
    /// The views, each with the statements that need it.
    pub views: Vec<(FileView<'p>, Rc<BTreeSet<Span>>)>,
    /// The statements that depend on more combinations than the limit on configurations allows.
    pub untested: Vec<Span>,
    /// The statements that lack only some settings of several branches. These statements may still get a comment.
    partly_tested: Vec<Span>,
}

impl<'p> Combinations<'p> {
    /// Finds the combinations for `statements`, whose spans refer to [`FileView::all_texts`].
    pub fn new(view: &FileView<'p>, statements: &BTreeSet<Span>) -> Self {
        Combinations::with_surroundings(view, statements, &|_| None)
    }

    /// Finds the combinations for the executable statements that have an edited line. Any code of its procedure may
    /// decide whether an edit matters, so such a statement is also compiled with and without each branch of that.
    pub fn for_edits(view: &FileView<'p>, is_edited: &dyn Fn(&Path, u32) -> bool) -> Self {
        if !has_conditional_code(view) {
            return Combinations::default();
        }
        let mut procedures = BTreeMap::new();
        for configured_view in view.configurations() {
            let tree = configured_view.tree();
            let translate = view.all_texts().span_converter(configured_view.texts());
            for (id, statement) in tree.statements.iter_enumerated() {
                let (path, start, end) = configured_view.texts().locate(statement.span);
                if !matches!(statement.kind, declarative!())
                    && (start.line..=end.line).any(|line| is_edited(path, line))
                {
                    procedures.insert(translate(statement.span), enclosing_span(tree, id, None).map(&translate));
                }
            }
        }
        Combinations::with_surroundings(view, &procedures.keys().copied().collect(), &|statement| {
            procedures[&statement]
        })
    }

    /// `surroundings` returns further code on which a statement depends.
    fn with_surroundings(
        view: &FileView<'p>,
        statements: &BTreeSet<Span>,
        surroundings: &dyn Fn(Span) -> Option<Span>,
    ) -> Self {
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
                dependencies: dependencies.into_iter().chain(surroundings(statement)).map(lines).collect(),
                interacting: definitions
                    .latest(statement)
                    .into_iter()
                    .chain([statement])
                    .chain(definitions.users(statement))
                    .map(lines)
                    .collect(),
            }
        };
        let lines: Vec<DependentLines<'_>> = statements.iter().map(dependent_lines).collect();

        let mut function_views = Vec::new();
        if !function_users.is_empty() {
            function_views = view.function_configurations();
            function_views.retain(|further| views.iter().all(|view| view.configuration() != further.configuration()));
        }

        // If the limit is reached, the simplest combinations have been tried.
        let mut known = Vec::from_iter(views.iter().chain(&function_views).map(|view| view.configuration().clone()));
        let usual_count = known.len();
        let [untested, _, partly_tested] =
            [BranchCoverage::Each, BranchCoverage::Pairs, BranchCoverage::All].map(|coverage| {
                let remaining = limit - (known.len() - usual_count);
                let (further, missed) =
                    view.branch_model().combining_configurations(&lines, coverage, &known, remaining);
                known.extend(further);
                missed
            });

        let combinations = known.into_iter().skip(usual_count).map(|settings| view.in_configuration(settings));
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

    /// Returns the statements that lack some of their combinations.
    pub fn incomplete_statements(&self) -> impl Iterator<Item = Span> {
        self.untested.iter().chain(&self.partly_tested).copied()
    }

    /// Records a gap for each statement that lacks some of its combinations.
    pub fn record_untested(&self, view: &FileView<'_>) {
        let count = view.project().options().max_configurations;
        let limit = Cutoff::new(count, "configurations that combine the branches on which a statement depends");
        for statement in self.incomplete_statements() {
            let (path, start, _) = view.all_texts().locate(statement);
            limits::locate(|| (path.to_path_buf(), start.line), || limit.is_exceeded_by(count + 1));
        }
    }
}

/// Returns whether the statements of a file may depend on `#if` branches. They do not if only a header of macros has
/// any.
pub fn has_conditional_code(view: &FileView<'_>) -> bool {
    let primary = view.primary();
    let source = &primary.tree().source;
    !source.conditionals.is_empty()
        && (source.conditionals.iter().any(|&span| source.texts.is_in_root(span))
            || source.statements.iter().any(|statement| !source.texts.is_in_root(statement.span))
            || primary.configurations().len() > 1)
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
pub fn skipped_names(view: &FileView<'_>, views: &[FileView<'_>]) -> FxHashSet<CompactString> {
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
