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
//! The `#if` branches of the file itself are analysed as configurations, and in their
//! [`Combinations`](camfort_project::workspace::Combinations).

mod openmp;
mod summaries;
mod variation;

pub(crate) use openmp::OpenMpBuild;
pub(crate) use summaries::{follow_for_any_build, summarise_for_any_build};
pub(crate) use variation::Variations;

use std::collections::BTreeSet;

use camfort_project::workspace::FileView;
use camfort_project::workspace::code_words::word_ranges;
use camfort_source::{LineRole, SourceForm, Span, disabled_lines, has_continuation_mark, line_role};
use camfort_syntax::{StatementId, Tree, declarative};
use rustc_hash::FxHashSet;

use crate::computations::{first_on_line, statements_on_line};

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
            && (branch.end <= span.end || continues_statement(bytes, source.form))
            && around.max_by_key(|conditional| conditional.start).is_some_and(|innermost| !has_alternative(innermost))
            && !is_disabled(text.line_at(branch.start - text.base))
    })
}

/// Returns whether some lines start with a continuation line of fixed form.
fn continues_statement(lines: &[u8], form: SourceForm) -> bool {
    let first = lines.split(|&byte| byte == b'\n').find(|line| line_role(line, form) == LineRole::Code);
    first.is_some_and(|line| has_continuation_mark(line, form))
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
