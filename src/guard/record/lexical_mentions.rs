//! Records the names in directives and on the lines that no configuration compiles.

use camfort_project::workspace::FileView;
use camfort_source::{LineRole, Span, is_name_byte, line_role};
use camfort_syntax::{StatementKind, Tree, UseItem};
use rustc_hash::FxHashMap;

use super::units::FileRecorder;
use crate::snapshot::designators::PartName;
use crate::snapshot::{Mention, MentionKind, UnitSnapshot};

/// Adds the words on the lines that are not part of any statement to their units. `views` are the configurations of one
/// file, the primary one first.
pub(super) fn add_lexical_mentions(views: &[FileView<'_>], units: &mut [UnitSnapshot]) {
    for view in views {
        let tree = view.tree();
        let texts = view.texts();
        let uncompiled_spans =
            if view.configuration().is_primary() { uncompiled_code(view, views) } else { Vec::new() };
        let code = uncompiled_spans.into_iter().map(|span| (span, MentionKind::Uncompiled));
        let comments = tree.source.comments.iter().map(|comment| comment.span);
        let cuda_code = comments.filter(|&span| {
            // An attribute suits any layout.
            let line = texts.bytes(span);
            camfort_source::cuda_conditional_code(line).is_some() && camfort_source::cuda_attribute(line).is_none()
        });
        let code = code.chain(cuda_code.map(|span| (span, MentionKind::Uncompiled)));
        let directives = tree.source.directives.iter().map(|directive| (directive.span, MentionKind::Directive));

        let recorder = FileRecorder::new(tree, view.names());
        let renamings = use_renamings(tree);
        let root_statements: Vec<_> =
            tree.statements.iter_enumerated().filter(|(_, statement)| texts.is_in_root(statement.span)).collect();
        for (span, kind) in code.chain(directives) {
            // A line belongs to the unit of the statement before it.
            let count = root_statements.partition_point(|(_, statement)| statement.span.start < span.start);
            let unit = root_statements.get(count.saturating_sub(1)).and_then(|&(id, _)| tree.unit_of[id]);
            let path = unit.map(|unit| &recorder.units[unit]);
            if let Some(unit) = units.iter_mut().find(|unit| Some(&unit.path) == path) {
                unit.mentions.extend(words(&recorder, &renamings, span, kind));
            }
        }
    }
}

/// Returns the lines of code, without their comments, that are inactive in `view` and that none of `views` compiles.
fn uncompiled_code(view: &FileView<'_>, views: &[FileView<'_>]) -> Vec<Span> {
    let source = &view.tree().source;
    let root = view.texts().root();
    let mut spans = Vec::new();
    for span in source.inactive_spans.iter().filter(|&&span| view.texts().is_in_root(span)) {
        for line in root.line_at(span.start)..=root.line_at(span.end.saturating_sub(1)) {
            let is_code = line_role(root.line(line), source.form) == LineRole::Code;
            if is_code && !views.iter().any(|other| other.is_active(&root.path, line)) {
                let length = root.line(line).iter().take_while(|&&byte| byte != b'!').count() as u32;
                spans.push(Span::new(root.line_start(line), root.line_start(line) + length));
            }
        }
    }
    spans
}

/// Maps each local name that a USE statement introduces to the name in the module.
fn use_renamings(tree: &Tree) -> FxHashMap<&str, &str> {
    let mut renamings = FxHashMap::default();
    for statement in &tree.statements {
        let StatementKind::Use { items, .. } = &statement.kind else { continue };
        for (local, remote) in items.iter().filter_map(UseItem::renaming) {
            renamings.insert(tree.names.text(local.name), tree.names.text(remote.name));
        }
    }
    renamings
}

/// Returns a mention for each name in a span. In a directive, only the names with subscripts count.
fn words(
    recorder: &FileRecorder<'_>,
    renamings: &FxHashMap<&str, &str>,
    span: Span,
    kind: MentionKind,
) -> Vec<Mention> {
    let texts = &recorder.tree.source.texts;
    let mut mentions = Vec::new();
    for PlainName { name, previous, list } in plain_names(texts.bytes(span), span.start) {
        let rest = texts.bytes(Span::new(name.end, span.end)).trim_ascii_start();
        if kind == MentionKind::Directive && !rest.starts_with(b"(") {
            continue;
        }
        // The name of a clause, as in `!$acc data copy(a)`, follows no punctuation.
        let list = if kind == MentionKind::Directive && b"(,:%&".contains(&previous) { list } else { None };
        let list = list.map(|list| recorder.texts.intern(String::from_utf8_lossy(texts.bytes(list)).into_owned()));
        let provenance = recorder.provenance(name);
        let is_component = previous == b'%';
        let name = String::from_utf8_lossy(texts.bytes(name)).to_ascii_lowercase();
        let original = if is_component { None } else { renamings.get(&*name).copied() };
        for name in [&*name].into_iter().chain(original) {
            let name = PartName::new(recorder.texts.intern(name), is_component);
            mentions.push(Mention { kind: kind.clone(), name, list: list.clone(), provenance: provenance.clone() });
        }
    }
    mentions
}

/// A name in text that is not parsed.
pub(crate) struct PlainName {
    pub name: Span,
    /// The last character before the name that is not a blank, or 0.
    previous: u8,
    /// The list after the name with its parentheses, if it ends within the text.
    pub list: Option<Span>,
}

/// Returns the names in a text that starts at an offset.
pub(crate) fn plain_names(text: &[u8], offset: u32) -> Vec<PlainName> {
    let span = |start: usize, end: usize| Span::new(offset + start as u32, offset + end as u32);
    let mut names = Vec::new();
    let mut end = 0;
    for word in text.chunk_by(|&left, &right| is_name_byte(left) && is_name_byte(right)) {
        let start = end;
        end += word.len();
        if !word[0].is_ascii_alphabetic() {
            continue;
        }
        let rest = text[end..].trim_ascii_start();
        let list_start = text.len() - rest.len();
        let mut depth = 0;
        let last = rest.iter().position(|&byte| {
            depth += i32::from(byte == b'(') - i32::from(byte == b')');
            depth <= 0
        });
        let list = last.filter(|&last| last > 0).map(|last| span(list_start, list_start + last + 1));
        let previous = text[..start].trim_ascii_end().last().copied().unwrap_or(0);
        names.push(PlainName { name: span(start, end), previous, list });
    }
    names
}
