//! Finds the definitions of scalars in all configurations of a file, by their names in the source text. The flow of a
//! unit cannot supply them, because it knows only one configuration.

use std::collections::{BTreeMap, BTreeSet};

use camfort_source::{Prescanned, SourceTexts, Span};
use camfort_syntax::{Construct, ConstructKind, StatementId, StatementKind, Tree};
use compact_str::CompactString;
use rustc_hash::{FxHashMap, FxHashSet};

use crate::workspace::FileView;
use crate::workspace::code_words::{assigned_names, is_assigned, lower_case, word_ranges};

/// The scope of a statement whose [own scope](scope) is unknown.
pub(super) const EVERYWHERE: Span = Span { start: 0, end: u32::MAX };

/// A statement that may give a name a value.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Definition {
    span: Span,
    /// The code in which the value can be used.
    scope: Span,
    kind: DefinitionKind,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum DefinitionKind {
    /// An assignment, which is executed before the later statements of its innermost construct or unit. The field is
    /// the span of that.
    Assignment(Span),
    Loop,
    /// Any other statement, such as `if (wet) k = 1`, a declaration or `call f(k=1)`.
    Other,
}

impl DefinitionKind {
    /// Classifies a statement that may define a lower-case name. `translate` converts a span of its tree.
    #[expect(clippy::wildcard_enum_match_arm, reason = "any other statement may leave the old value")]
    fn new(tree: &Tree, id: StatementId, name: &str, translate: &dyn Fn(Span) -> Span) -> Self {
        match &tree.statements[id].kind {
            StatementKind::Do { .. } => DefinitionKind::Loop,
            StatementKind::Assignment { target, .. }
                if target.as_name().is_some_and(|target| tree.names.text(target.name) == name) =>
            {
                let block = enclosing_span(tree, id, tree.constructs_around(id).next());
                block.map(translate).map_or(DefinitionKind::Other, DefinitionKind::Assignment)
            }
            _ => DefinitionKind::Other,
        }
    }
}

/// The definitions of each name. Spans refer to [`FileView::all_texts`].
pub(super) struct ScalarDefinitions<'v> {
    by_name: FxHashMap<CompactString, BTreeSet<Definition>>,
    /// The statements in loops that may assign something, each with the span of its innermost loop.
    in_loops: BTreeMap<Span, Span>,
    texts: &'v SourceTexts,
    primary: &'v Prescanned,
}

impl<'v> ScalarDefinitions<'v> {
    /// Collects the definitions from the configurations `views` of a file.
    pub(super) fn new(primary: &'v FileView<'_>, views: &[FileView<'_>]) -> Self {
        let (mut by_name, texts) = (FxHashMap::<_, BTreeSet<_>>::default(), primary.all_texts());
        let mut in_loops = BTreeMap::new();
        for view in views {
            let (tree, translate) = (view.tree(), texts.span_converter(view.texts()));
            for (id, statement) in tree.statements.iter_enumerated() {
                let text = view.texts().bytes(statement.span);
                if !text.contains(&b'=') {
                    continue;
                }
                if let Some(construct) = innermost_loop(tree, id) {
                    let body = enclosing_span(tree, id, Some(construct));
                    in_loops.extend(body.map(|body| (translate(statement.span), translate(body))));
                }
                for name in assigned_names(text) {
                    let kind = DefinitionKind::new(tree, id, &name, &translate);
                    let scope = scope(tree, id).map_or(EVERYWHERE, &translate);
                    by_name.entry(name).or_default().insert(Definition {
                        span: translate(statement.span),
                        scope,
                        kind,
                    });
                }
            }
        }
        ScalarDefinitions { by_name, in_loops, texts, primary: &primary.tree().source }
    }

    /// Returns a statement with all definitions on which it may depend, directly or not, and the names in their texts.
    pub(super) fn dependencies(&self, statement: Span) -> (FxHashSet<Span>, FxHashSet<CompactString>) {
        let (mut spans, mut names, mut pending) = (FxHashSet::default(), FxHashSet::default(), vec![statement]);
        while let Some(span) = pending.pop() {
            if !spans.insert(span) {
                continue;
            }
            let text = self.texts.bytes(span);
            for name in word_ranges(text).map(|word| lower_case(&text[word])) {
                let is_new = names.insert(name.clone());
                if is_new && let Some(definitions) = self.by_name.get(&name) {
                    let visible = definitions.iter().filter(|definition| definition.scope.encloses(statement));
                    pending.extend(visible.map(|definition| definition.span));
                }
            }
        }
        (spans, names)
    }

    /// Returns the dependencies of a statement that precede it, and that no later assignment overwrites in every build.
    pub(super) fn latest(&self, statement: Span) -> FxHashSet<Span> {
        let (mut latest, mut users) = (FxHashSet::default(), vec![statement]);
        while let Some(user) = users.pop() {
            let text = self.texts.bytes(user);
            // The name on the left side is not a use.
            for word in word_ranges(text).filter(|word| !is_assigned(text, word)) {
                for definition in self.before(user, &lower_case(&text[word])) {
                    // The bounds in `do i = first, last` do not change the reads in the loop. The search for
                    // an earlier use has dealt with the definitions before a known one.
                    if definition.kind == DefinitionKind::Loop || latest.contains(&definition.span) {
                        break;
                    }
                    latest.insert(definition.span);
                    users.push(definition.span);
                    if matches!(definition.kind, DefinitionKind::Assignment(block) if block.encloses(user))
                        && !self.primary.leaves_conditional(definition.span, user)
                    {
                        break;
                    }
                }
            }
        }
        latest
    }

    /// Returns the later statements of a loop that use or replace the scalar that a statement assigns, directly or
    /// through other scalars. With `b(i) = s` the statement `s = a(i+1)` is a part of a stencil, and without it not.
    /// The list is empty if no branch lies in the rest of the loop.
    pub(super) fn users(&self, statement: Span) -> Vec<Span> {
        let Some(&body) = self.in_loops.get(&statement) else { return Vec::new() };
        let rest = Span::new(statement.end, body.end);
        if !self.primary.conditionals.iter().any(|lines| lines.start < rest.end && rest.start < lines.end) {
            return Vec::new();
        }
        let mut names = FxHashSet::from_iter(assigned_names(self.texts.bytes(statement)));
        let mut users = Vec::new();
        for (&later, _) in self.in_loops.range(Span::new(rest.start, rest.start)..) {
            if names.is_empty() || !rest.encloses(later) {
                break;
            }
            let text = self.texts.bytes(later);
            let mentions = word_ranges(text).filter(|word| names.contains(&lower_case(&text[word.clone()])));
            let (targets, operands): (Vec<_>, Vec<_>) = mentions.partition(|word| is_assigned(text, word));
            if !operands.is_empty() {
                names.extend(assigned_names(text));
            } else if let Some(target) = targets.first() {
                let name = lower_case(&text[target.clone()]);
                if self.always_replaces(later, &name, body) {
                    names.remove(&name);
                }
            } else {
                continue;
            }
            users.push(later);
        }
        users
    }

    /// Returns whether a statement assigns a name in every iteration of a loop, and in every build.
    fn always_replaces(&self, statement: Span, name: &str, body: Span) -> bool {
        let definition = Definition { span: statement, scope: body, kind: DefinitionKind::Assignment(body) };
        self.by_name.get(name).is_some_and(|definitions| definitions.contains(&definition))
            && !self.primary.leaves_conditional(statement, Span::new(body.end, body.end))
    }

    /// Returns the definitions of a name that precede a statement and have it in their scope, the nearest first.
    fn before(&self, statement: Span, name: &str) -> impl Iterator<Item = &Definition> + use<'_> {
        let span = Span::new(statement.start, statement.start);
        let end = Definition { span, scope: Span::default(), kind: DefinitionKind::Other };
        let earlier = self.by_name.get(name).into_iter().flat_map(move |definitions| definitions.range(..end).rev());
        earlier.filter(move |definition| definition.scope.encloses(statement))
    }
}

/// Returns the span of the innermost loop around a statement, or else of its unit. Returns `None` unless that span and
/// the statement lie in one file.
pub(super) fn scope(tree: &Tree, id: StatementId) -> Option<Span> {
    enclosing_span(tree, id, innermost_loop(tree, id))
}

fn innermost_loop(tree: &Tree, id: StatementId) -> Option<&Construct> {
    tree.constructs_around(id).find(|construct| construct.kind == ConstructKind::Do)
}

/// Like [`scope`], but for any construct around the statement, or else for its unit.
pub(super) fn enclosing_span(tree: &Tree, id: StatementId, construct: Option<&Construct>) -> Option<Span> {
    let (first, last) = match construct {
        Some(construct) => (*construct.headers.first()?, construct.last),
        None => tree.unit_of[id].map(|unit| (tree.units[unit].first, tree.units[unit].last))?,
    };
    let span = Span::new(tree.statements[first].span.start, tree.statements[last].span.end);
    let texts = &tree.source.texts;
    let is_in_one_file = texts.index_at(span.start) == texts.index_at(span.end.saturating_sub(1));
    (is_in_one_file && span.encloses(tree.statements[id].span)).then_some(span)
}
