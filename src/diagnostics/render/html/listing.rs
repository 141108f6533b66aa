//! The entries of one file: a table of the schemes of each unit, and the text that a terminal shows.

use std::path::Path;

use camfort_source::SourceTexts;
use minijinja::value::Serde;
use minijinja::{Value, context};

use super::render;
use crate::render::full;
use crate::render::piece::Piece;
use crate::render::quotation::printable;
use crate::{Entry, Location, Palette, Report, paths};

/// Renders the entries of one file, if it has any. Paths are shown relative to `root`.
pub(in crate::render) fn render_listing<E: Entry>(root: &Path, report: &Report<'_, E>) -> Option<Piece> {
    let (texts, (_, entries)) = report.texts.zip(report.listing.as_ref())?;
    let text = String::from_iter(entries.iter().map(|entry| full::render_entry(texts, entry, &Palette::default())));
    let with_schemes = Vec::from_iter(entries.iter().filter(|entry| !entry.schemes().is_empty()));
    if text.is_empty() && with_schemes.is_empty() {
        return None;
    }

    let unit_context = |entries: &[&E]| {
        let statements = Vec::from_iter(entries.iter().map(|&entry| statement_context(root, texts, entry)));
        context! { name => printable(entries[0].unit()).into_owned(), statements => statements }
    };
    let units = with_schemes.chunk_by(|previous, next| previous.unit() == next.unit());
    let context = context! {
        path => path_text(root, report.path),
        units => Vec::from_iter(units.map(unit_context)),
        text => text.trim_end(),
    };
    Some(Piece::for_listing(render(include_str!("listing.html"), std::iter::once(context)).concat()))
}

fn statement_context(root: &Path, texts: &SourceTexts, entry: &impl Entry) -> Value {
    let location = Location::from_span(texts, entry.span());
    let source = Vec::from_iter(full::source_lines(texts, &location).into_iter().map(|(_, line)| line));
    context! {
        path => path_text(root, &location.path),
        line => location.start.line,
        source => source.join("\n"),
        schemes => Serde(entry.schemes()),
    }
}

fn path_text(root: &Path, path: &Path) -> String {
    printable(&paths::relative_text(root, path)).into_owned()
}
