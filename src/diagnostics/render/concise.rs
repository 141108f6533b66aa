//! The `concise` format: one line per finding or entry, in the `path:line:column: …` style of compilers.

use super::piece::Piece;
use super::quotation::place;
use crate::{Entry, Finding, Location, Report};

/// Renders the entries of one file and the findings with the `selected` indices, sorted by location.
pub fn render<E: Entry>(report: &Report<'_, E>, selected: &[usize]) -> Vec<Piece> {
    let mut lines: Vec<(Location, Piece)> = Vec::new();
    for &number in selected {
        let finding = &report.findings[number];
        lines.push((finding.location.clone(), Piece::of_finding(number, line(finding))));
    }
    if let (Some(texts), Some((_, entries))) = (report.texts, &report.listing) {
        for (span, sentence) in entries.iter().flat_map(Entry::sentences) {
            let location = Location::from_span(texts, span);
            let text = format!("{}: {sentence}\n", place(&location.path, location.start));
            lines.push((location, Piece::of_listing(text)));
        }
        lines.sort_by(|(left, _), (right, _)| (&left.path, left.start).cmp(&(&right.path, right.start)));
    }
    lines.into_iter().map(|(_, piece)| piece).collect()
}

/// Renders one finding on one line, with its details after the message.
pub fn line(finding: &Finding) -> String {
    let Finding { rule, severity, location, .. } = finding;
    format!("{}: {} {}: {}\n", place(&location.path, location.start), rule.code, severity.name(), finding.text())
}
