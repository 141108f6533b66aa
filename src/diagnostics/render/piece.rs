//! The output of a renderer: pieces of text, in printing order.

/// The kinds of items that a run reports.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Contents {
    /// Findings, and also files and their entries if the format supports them. The string is the JSON name of an entry.
    Entries(&'static str),
    /// Only findings.
    Findings,
}

/// A piece of output, with the index of the finding that it reports.
#[derive(Debug)]
pub struct Piece {
    /// The index among the file's findings, or `None` for other text.
    pub finding: Option<usize>,
    pub text: String,
}

impl Piece {
    pub fn for_finding(number: usize, text: String) -> Self {
        Piece { finding: Some(number), text }
    }

    /// Creates a piece of output that describes the file or its entries, and not a finding.
    pub fn for_listing(text: String) -> Self {
        Piece { finding: None, text }
    }
}
