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
use camfort_syntax::{ConstructKind, StatementId, StatementKind, Tree, declarative};
use compact_str::CompactString;
use rustc_hash::{FxHashMap, FxHashSet};

use super::{assigned_names, has_conditional_code, is_assigned, lower_case, word_ranges};
use crate::computations::statements_on_line;

/// The scope of a statement whose [own scope](scope) is unknown.
const EVERYWHERE: Span = Span { start: 0, end: u32::MAX };

/// The configurations that some statements need in addition to [`FileView::configurations`].
#[derive(Default)]
pub(crate) struct Combinations<'p> {
    /// The views, each with the statements that need it.
    pub views: Vec<(FileView<'p>, Rc<BTreeSet<Span>>)>,
    /// The statements that depend on more combinations than the limit on configurations allows.
    pub untested: Vec<Span>,
    /// The statements for which that limit leaves out a setting of two branches. They may still get a comment.
    partly_tested: Vec<Span>,
}

/// The statements that give each name a value, each with the code in which that value can be used.
type Definitions = FxHashMap<CompactString, BTreeSet<(Span, Span)>>;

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
        let first_line = |span: Span| {
            let (path, lines) = lines(span);
            (path, *lines.start())
        };

        // The reads of `b(i) = a(i+k)` also depend on the branch that defines `k`, and on the names in that definition.
        let (skipped, mut function_users) = (SkippedFunctions::new(view, &views), BTreeSet::new());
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
            if skipped.may_affect(&names, &visited) {
                function_users.insert(statement);
            }
            let interacting = latest_definitions(view, &definitions, statement).into_iter().map(first_line).collect();
            DependentLines { statement: first_line(statement), dependencies, interacting }
        };
        let lines: Vec<DependentLines<'_>> = statements.iter().map(dependent_lines).collect();

        let mut function_views = Vec::new();
        if !function_users.is_empty() {
            function_views = view.function_configurations();
            function_views.retain(|further| views.iter().all(|view| view.configuration() != further.configuration()));
        }

        let mut known: Vec<_> = views.iter().chain(&function_views).map(FileView::configuration).collect();
        let model = view.branch_model();
        let (for_each, untested) = model.combining_configurations(&lines, BranchCoverage::Each, &known, limit);
        known.extend(&for_each);
        let (for_pairs, partly_tested) =
            model.combining_configurations(&lines, BranchCoverage::Pairs, &known, limit - for_each.len());

        let combinations = for_each.into_iter().chain(for_pairs).map(|settings| view.in_configuration(settings));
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

/// Returns the last definitions of the scalars in a statement, and of those in these definitions. For each scalar, they
/// go back to the first one that is compiled whenever its user is.
///
/// The order is that of the source, so a value from an earlier iteration is not followed.
fn latest_definitions(view: &FileView<'_>, definitions: &Definitions, statement: Span) -> FxHashSet<Span> {
    let (mut latest, mut users) = (FxHashSet::default(), vec![statement]);
    while let Some(user) = users.pop() {
        let is_optional = |definition: Span| {
            let mut conditionals = view.tree().source.conditionals.iter();
            conditionals.any(|conditional| conditional.encloses(definition) && !conditional.encloses(user))
        };
        let text = view.all_texts().bytes(user);
        // The name on the left side is not a use.
        for word in word_ranges(text).filter(|word| !is_assigned(text, word)) {
            let Some(candidates) = definitions.get(&lower_case(&text[word])) else { continue };
            let earlier = candidates.range(..(Span::new(user.start, user.start), Span::default())).rev();
            for &(definition, scope) in earlier.filter(|(_, scope)| scope.encloses(statement)) {
                // The bounds of a loop do not change the reads in it.
                let is_loop = scope.start == definition.start;
                if latest.insert(definition) && !is_loop {
                    users.push(definition);
                }
                if !is_optional(definition) {
                    break;
                }
            }
        }
    }
    latest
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
                let scope = scope(tree, id).map_or(EVERYWHERE, &translate);
                definitions.entry(name).or_default().insert((translate(statement.span), scope));
            }
        }
    }
    definitions
}

/// Returns the span of the innermost loop around a statement, or else of its unit. Returns `None` unless that span and
/// the statement lie in one file.
fn scope(tree: &Tree, id: StatementId) -> Option<Span> {
    let (first, last) = match tree.constructs_around(id).find(|found| found.kind == ConstructKind::Do) {
        Some(innermost_loop) => (*innermost_loop.headers.first()?, innermost_loop.last),
        None => tree.unit_of[id].map(|unit| (tree.units[unit].first, tree.units[unit].last))?,
    };
    let span = Span::new(tree.statements[first].span.start, tree.statements[last].span.end);
    let texts = &tree.source.texts;
    let is_in_one_file = texts.index_at(span.start) == texts.index_at(span.end.saturating_sub(1));
    (is_in_one_file && span.encloses(tree.statements[id].span)).then_some(span)
}
