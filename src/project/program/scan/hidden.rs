//! The writes and the calls in text whose names cannot be resolved.

use camfort_semantics::identity::EntityId;
use camfort_semantics::procedures::parse_fragment;
use camfort_source::append_conditional_code;
use camfort_syntax::{ExpressionKind, Reference, StatementKind, Tree};
use rustc_hash::FxHashSet;

use super::callee::{CalleeId, CalleeName, CalleeTable, PassedArgument};
use super::writes::{FileWrites, WriteKind};
use crate::workspace::digest;

/// A write to a designator whose declaration is unknown, so that only its names identify it.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) struct UnresolvedWrite {
    /// The last part of the designator, [without its owner](EntityId::without_owner).
    pub variable: EntityId,
    pub change: UnresolvedChange,
}

/// The effect of an [`UnresolvedWrite`].
#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) enum UnresolvedChange {
    /// The statement may change the value or the bounds.
    Any,
    /// The statement may change the value, but not the bounds.
    Value,
    /// The statement deallocates or nullifies the designator.
    Released,
    /// The statement passes the whole variable or component to a procedure.
    Passed(PassedArgument),
    /// The statement passes an element, a section or a substring.
    PartPassed,
}

impl UnresolvedWrite {
    /// Describes a write only by the names in its designator, without resolving them.
    pub(crate) fn new(tree: &Tree, reference: &Reference, kind: &WriteKind<'_>) -> Option<Self> {
        let last = reference.parts.last()?;
        let is_whole_variable = last.lists.is_empty();
        let change = match kind {
            WriteKind::Allocated(_) | WriteKind::Reshaped => UnresolvedChange::Any,
            WriteKind::Released => UnresolvedChange::Released,
            WriteKind::Passed(argument, _) if is_whole_variable => UnresolvedChange::Passed(argument.clone()),
            WriteKind::Passed(..) => UnresolvedChange::PartPassed,
            WriteKind::Assigned(value) if is_whole_variable && !matches!(value.kind, ExpressionKind::Literal(_)) => {
                UnresolvedChange::Any
            }
            WriteKind::Assigned(_) | WriteKind::Defined | WriteKind::Aliased => UnresolvedChange::Value,
        };
        let variable = EntityId::unresolved(tree.names.text(last.name.name), reference.parts.len() > 1);
        Some(UnresolvedWrite { variable, change })
    }
}

/// The writes and calls in a file's hidden text: inactive `#if` branches, `!$` lines and unparsed statements.
#[derive(Default)]
pub(crate) struct HiddenAccesses {
    /// The writes, each listed once.
    pub writes: Vec<UnresolvedWrite>,
    /// The names that may be called. They include procedures that are called implicitly, such as final procedures, or
    /// through an ENTRY.
    pub callees: Vec<CalleeId>,
}

impl HiddenAccesses {
    /// Scans the inactive text of a file and the unparsed statements of its tree. `callee_names` lists further
    /// procedures that are called at an unknown time.
    pub(super) fn new(
        tree: &Tree,
        inactive_tree: Option<&Tree>,
        mut callee_names: Vec<String>,
        table: &mut CalleeTable,
    ) -> Self {
        let mut accesses = HiddenAccesses::default();
        if let Some(inactive_tree) = inactive_tree {
            let FileWrites { writes, mentions, .. } =
                FileWrites::new(inactive_tree, inactive_tree.statements.indices(), None, table, &|_| true);
            let unresolved_writes =
                writes.iter().map(|write| UnresolvedWrite::new(inactive_tree, &write.reference, &write.kind));
            accesses.writes.extend(unresolved_writes.flatten());
            accesses.callees.extend(mentions.iter().map(|mention| mention.callee));
            accesses.add_unparsed(inactive_tree, &mut callee_names);
        }
        accesses.add_unparsed(tree, &mut callee_names);
        accesses.callees.extend(callee_names.iter().map(|name| table.intern(CalleeName::unresolved(name))));
        let mut seen_writes = FxHashSet::default();
        accesses.writes.retain(|write| !seen_writes.contains(write) && seen_writes.insert(write.clone()));
        accesses
    }

    /// Treats every word of an unparsed statement both as a variable that may change and as a procedure that may be
    /// called.
    fn add_unparsed(&mut self, tree: &Tree, callee_names: &mut Vec<String>) {
        for (id, statement) in tree.statements.iter_enumerated() {
            if let StatementKind::Entry { .. } = statement.kind
                && let Some(name) = tree.unit_of[id].and_then(|unit| tree.unit_name(unit))
            {
                callee_names.push(tree.names.text(name).to_owned());
            }
            let kind = statement.kind.executed_statement();
            if !tree.is_fypp_generated(id)
                && !matches!(kind, StatementKind::Unparsed(_) | StatementKind::MacroStatement(_))
            {
                continue;
            }
            let text = tree.source.texts.bytes(statement.span).to_ascii_lowercase();
            for word in camfort_source::words(&text) {
                let word = String::from_utf8_lossy(word).into_owned();
                let variables = [true, false].map(|is_component| EntityId::unresolved(&word, is_component));
                self.writes
                    .extend(variables.map(|variable| UnresolvedWrite { variable, change: UnresolvedChange::Any }));
                callee_names.push(word);
            }
        }
    }
}

/// Parses the text of all inactive `#if` branches of a file, without its directives, and the `!$` lines. A line is
/// left out if `is_omitted` accepts the offset of its first character that is not a blank or a label.
pub(crate) fn inactive_tree(tree: &Tree, is_omitted: &dyn Fn(u32) -> bool) -> Option<Tree> {
    let source = &tree.source;
    let mut text = Vec::new();
    let mut included_branches = FxHashSet::default();
    for &span in &source.inactive_spans {
        let start = text.len();
        append_code(source.texts.bytes(span), span.start, is_omitted, &mut text);
        // Each procedure includes the same headers, and a further copy of a branch adds no name.
        if !source.texts.is_in_root(span) && !included_branches.insert(digest(&text[start..])) {
            text.truncate(start);
        }
    }
    for comment in &source.comments {
        append_conditional_code(source.texts.bytes(comment.span), &mut text);
    }
    (!text.is_empty()).then(|| parse_fragment(tree, text))
}

/// Appends the lines that [`inactive_tree`] needs from a branch that begins at the offset `start`.
fn append_code(branch: &[u8], mut start: u32, is_omitted: &dyn Fn(u32) -> bool, text: &mut Vec<u8>) {
    let mut is_continued_directive = false;
    for line in branch.split(|&byte| byte == b'\n') {
        let content = line.trim_ascii();
        let is_directive = is_continued_directive || content.starts_with(b"#") && !line.starts_with(b"     #");
        is_continued_directive = is_directive && content.ends_with(b"\\");
        let indent = line.iter().take_while(|byte| byte.is_ascii_whitespace() || byte.is_ascii_digit()).count();
        let offset = start + indent as u32;
        start += line.len() as u32 + 1;
        if !is_directive && !content.is_empty() && !is_omitted(offset) {
            text.extend_from_slice(line);
            text.push(b'\n');
        }
    }
}
