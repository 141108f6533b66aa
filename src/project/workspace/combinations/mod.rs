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
        Combinations::with_surroundings(view, statements, &BTreeMap::new(), false)
    }

    /// Like [`Self::new`], with the branches of the later users of a scalar. These change no read of the statement
    /// that assigns it, but they decide which form of comment suits that statement.
    pub fn for_votes(view: &FileView<'p>, statements: &BTreeSet<Span>) -> Self {
        Combinations::with_surroundings(view, statements, &BTreeMap::new(), true)
    }

    /// Finds the combinations for the statements that have an edited line. Any code of its unit or of a callee may
    /// decide whether an edit matters, so such a statement is also compiled with and without each of their branches.
    pub fn for_edits(view: &FileView<'p>, is_edited: &dyn Fn(&Path, u32) -> bool) -> Self {
        if !has_conditional_code(view) {
            return Combinations::default();
        }
        let mut surroundings: BTreeMap<Span, Vec<Span>> = BTreeMap::new();
        for configured_view in view.configurations() {
            let (tree, procedures) = (configured_view.tree(), configured_view.procedures());
            let translate = view.all_texts().span_converter(configured_view.texts());
            for (id, statement) in tree.statements.iter_enumerated() {
                let (path, start, end) = configured_view.texts().locate(statement.span);
                if (start.line..=end.line).any(|line| is_edited(path, line)) {
                    let units = procedures.with_callees(Vec::from_iter(tree.unit_of[id]));
                    let spans = units.into_iter().filter_map(|unit| enclosing_span(tree, tree.units[unit].first, None));
                    surroundings.entry(translate(statement.span)).or_default().extend(spans.map(&translate));
                }
            }
        }
        Combinations::with_surroundings(view, &surroundings.keys().copied().collect(), &surroundings, true)
    }

    /// `surroundings` has the further code on which some of the statements depend.
    fn with_surroundings(
        view: &FileView<'p>,
        statements: &BTreeSet<Span>,
        surroundings: &BTreeMap<Span, Vec<Span>>,
        includes_users: bool,
    ) -> Self {
        if view.project().options().max_configurations == 0 || statements.is_empty() || !has_conditional_code(view) {
            return Combinations::default();
        }
        let views = view.configurations();
        let definitions = ScalarDefinitions::new(view, &views);
        let skipped = SkippedFunctions::new(view, &views);
        let lines = |span: Span| {
            let (path, start, end) = view.all_texts().locate(span);
            (path, start.line..=end.line)
        };

        let mut function_users = BTreeSet::new();
        let mut dependent_lines = Vec::new();
        for &statement in statements {
            // The reads of `b(i) = a(i+k)` also depend on the branch that defines `k`, and on the names there.
            let (mut dependencies, names) = definitions.dependencies(statement);
            if skipped.may_affect(&names, &dependencies) {
                function_users.insert(statement);
            }
            dependencies.extend(surroundings.get(&statement).into_iter().flatten());
            let mut interacting = definitions.latest(statement);
            interacting.insert(statement);
            if includes_users {
                interacting.extend(definitions.users(statement));
            }

            let (path, own_lines) = lines(statement);
            dependent_lines.push(DependentLines {
                statement: (path, *own_lines.start()),
                dependencies: dependencies.into_iter().map(lines).collect(),
                interacting: interacting.into_iter().map(lines).collect(),
            });
        }

        let mut combinations = Combinations::default();
        if !function_users.is_empty() {
            let is_new =
                |further: &FileView<'_>| views.iter().all(|view| view.configuration() != further.configuration());
            let function_views = view.function_configurations().into_iter().filter(is_new);
            combinations.views.extend(function_views.zip(repeat(Rc::new(function_users))));
        }
        combinations.cover(view, statements, &dependent_lines);
        combinations
    }

    /// Adds the configurations that some statements still need. `lines` has an entry for each statement.
    fn cover(&mut self, view: &FileView<'p>, statements: &BTreeSet<Span>, lines: &[DependentLines<'_>]) {
        let usual_views = view.configurations();
        let known_views = usual_views.iter().chain(self.views.iter().map(|(view, _)| view));
        let mut known = Vec::from_iter(known_views.map(|view| view.configuration().clone()));
        let usual_count = known.len();
        let spans = Vec::from_iter(statements.iter().copied());

        // If the limit is reached, the simplest combinations have been tried.
        for coverage in [BranchCoverage::Each, BranchCoverage::Pairs, BranchCoverage::All] {
            let remaining = view.project().options().max_configurations - (known.len() - usual_count);
            let (further, missed) = view.branch_model().combining_configurations(lines, coverage, &known, remaining);
            known.extend(further);
            let list = if coverage == BranchCoverage::Each { &mut self.untested } else { &mut self.partly_tested };
            *list = missed.into_iter().map(|index| spans[index]).collect();
        }
        let views = known.into_iter().skip(usual_count).map(|settings| view.in_configuration(settings));
        self.views.extend(views.zip(repeat(Rc::new(statements.clone()))));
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
                if let Some(unit) = tree.unit_of[id]
                    && !matches!(statement.kind, declarative!())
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
