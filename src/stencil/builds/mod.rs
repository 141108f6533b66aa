//! Keeps specifications independent of the build.
//!
//! A comment is committed once, and is then checked under the macros of any build. `infer` and `check` therefore share
//! one reading of a file ([`FileView::in_any_build`]), and neither describes an array whose reads may differ in a build
//! that is not analysed:
//!
//! - `variation`: the reads depend on a macro or a constant that the build chooses;
//! - `openmp`: the reads depend on `!$` lines;
//! - `summaries`: a procedure in another file differs between the configurations of that file.
//!
//! The `#if` branches of the file itself are analysed as configurations. `combinations` adds the configurations in
//! which a statement meets the branches that it depends on, which `scalars` finds.

mod combinations;
mod openmp;
mod scalars;
mod summaries;
mod variation;

pub(crate) use combinations::{Combinations, is_among};
pub(crate) use openmp::OpenMpBuild;
pub(crate) use summaries::{follow_for_any_build, summarise_for_any_build};
pub(crate) use variation::Variations;

use std::ops::Range;

use camfort_project::workspace::FileView;
use camfort_source::{Span, disabled_lines, is_name_byte};
use camfort_syntax::{StatementId, Tree, declarative};
use compact_str::CompactString;
use rustc_hash::FxHashSet;

use crate::computations::first_on_line;

/// Returns whether the statements of a file may depend on `#if` branches. They do not if only a header of macros has
/// any.
pub(crate) fn has_conditional_code(view: &FileView<'_>) -> bool {
    let primary = view.primary();
    let source = &primary.tree().source;
    !source.conditionals.is_empty()
        && (source.conditionals.iter().any(|&span| source.texts.is_in_root(span))
            || source.statements.iter().any(|statement| !source.texts.is_in_root(statement.span))
            || primary.configurations().len() > 1)
}

/// Returns whether a name occurs in an *optional term* of a statement: an inactive `#if` between its lines that has no
/// alternative, and that some build compiles.
pub(crate) fn is_in_optional_term(tree: &Tree, statement: StatementId, name: &str) -> bool {
    let (source, span) = (&tree.source, tree.statements[statement].span);
    let text = source.texts.text_at(span.start);
    // A term may also follow the last line that this configuration compiles.
    let rest = span.end..text.base + text.bytes.len() as u32;
    let next = tree.statements.get(statement + 1).map(|next| next.span.start).filter(|start| rest.contains(start));
    let lines = Span::new(span.start, next.unwrap_or(span.end));
    let is_disabled = disabled_lines(text);
    source.inactive_spans.iter().filter(|&&branch| lines.encloses(branch)).any(|&branch| {
        let bytes = source.texts.bytes(branch);
        let around = source.conditionals.iter().filter(|conditional| conditional.encloses(branch));
        let has_alternative = |conditional: &Span| {
            source
                .texts
                .bytes(*conditional)
                .split(|&byte| byte == b'#')
                .any(|line| line.trim_ascii_start().starts_with(b"el"))
        };
        word_ranges(bytes).any(|word| bytes[word].eq_ignore_ascii_case(name.as_bytes()))
            && (branch.end <= span.end || assigned_words(bytes).next().is_none())
            && around.max_by_key(|conditional| conditional.start).is_some_and(|innermost| !has_alternative(innermost))
            && !is_disabled(text.line_at(branch.start - text.base))
    })
}

/// Returns whether a view only confirms a finding or combines branches, and is not among the
/// [configurations](FileView::configurations) of its file. Missing and inactive specifications do not matter there.
pub(crate) fn is_auxiliary(view: &FileView<'_>) -> bool {
    !view.configuration().is_primary()
        && view.primary().configurations().iter().all(|other| other.configuration() != view.configuration())
}

/// Returns the executable statements of a configuration, each with a number that identifies its line in all
/// configurations: the offset of the line's first statement in [`FileView::all_texts`].
pub(crate) fn line_starts<'v>(view: &'v FileView<'_>) -> impl Iterator<Item = (StatementId, u32)> + use<'v> {
    let tree = view.tree();
    let translate = view.primary().all_texts().span_converter(view.texts());
    let executable = tree.statements.indices().filter(|&id| !matches!(tree.statements[id].kind, declarative!()));
    executable.map(move |id| (id, translate(tree.statements[first_on_line(tree, id)].span).start))
}

/// The [lines](line_starts) of a file that may still get a comment. All configurations that compile a line must agree
/// on its comment, so a single one can close the line, and the later ones need not analyse it.
#[derive(Clone, Default)]
pub(crate) struct OpenLines {
    closed: FxHashSet<u32>,
}

impl OpenLines {
    pub(crate) fn contains(&self, line: u32) -> bool {
        !self.closed.contains(&line)
    }

    /// Returns the statements that a configuration must analyse.
    pub(crate) fn statements(&self, view: &FileView<'_>) -> FxHashSet<StatementId> {
        line_starts(view).filter_map(|(id, line)| self.contains(line).then_some(id)).collect()
    }

    /// Closes the lines that a configuration compiles, unless it proposes a comment for them.
    pub(crate) fn close_except(&mut self, compiled: impl Iterator<Item = u32>, proposed: &FxHashSet<u32>) {
        self.closed.extend(compiled.filter(|line| !proposed.contains(line)));
    }
}

/// Returns the positions of the names and numbers in source text, except those in `!` comments.
fn word_ranges(text: &[u8]) -> impl Iterator<Item = Range<usize>> {
    let (mut position, mut has_quote) = (0, false);
    std::iter::from_fn(move || {
        loop {
            let start = position;
            let rest = &text[position..];
            match *rest.first()? {
                byte if is_name_byte(byte) => {
                    position += rest.iter().take_while(|&&byte| is_name_byte(byte)).count();
                    return Some(start..position);
                }
                b'!' if !has_quote => position += memchr::memchr2(b'\n', b'\r', rest).unwrap_or(rest.len()),
                byte => (position, has_quote) = (position + 1, has_quote || matches!(byte, b'\'' | b'"')),
            }
        }
    })
}

fn lower_case(word: &[u8]) -> CompactString {
    let mut name = CompactString::from_utf8(word).unwrap_or_default();
    name.make_ascii_lowercase();
    name
}

/// Returns whether source text gives one of its words a value, as in `name = …` or `name => …`.
fn is_assigned(text: &[u8], word: &Range<usize>) -> bool {
    matches!(text[word.end..].trim_ascii_start(), [b'=', next, ..] if *next != b'=')
}

/// Returns the words that source text [gives a value](is_assigned).
fn assigned_words(text: &[u8]) -> impl Iterator<Item = &[u8]> {
    word_ranges(text).filter(|word| is_assigned(text, word)).map(|word| &text[word])
}

/// Returns the [`assigned_words`] of source text in lower case.
fn assigned_names(text: &[u8]) -> impl Iterator<Item = CompactString> {
    assigned_words(text).map(lower_case)
}
