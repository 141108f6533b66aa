//! JSON Lines: the records of the [JSON document](super::json), one per line, each with its `type`. They are written as
//! the run proceeds, which suits large code bases.

use serde_json::json;

use super::json::{Records, Tags, VERSION};
use super::piece::Piece;
use crate::{Entry, Report};

/// Returns the first line: the version of the format.
pub(super) fn head() -> String {
    Tags::Type.serialise("version", &json!({ "version": VERSION }))
}

/// Returns the JSON lines for one source file: its own record, then its entries, then its findings.
pub(super) fn render<E: Entry>(report: &Report<'_, E>) -> Vec<Piece> {
    let Records { file, entries, findings } = Records::new(report, Tags::Type);
    let listing = file.into_iter().chain(entries).collect();
    std::iter::once(Piece::for_listing(listing)).chain(findings).collect()
}
