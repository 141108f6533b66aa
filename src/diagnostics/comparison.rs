//! Two similar statements side by side, as data that a renderer can draw.

use serde::Serialize;

use super::picture::StencilGrid;

/// A suspect statement and its twin (a similar statement that serves as evidence), aligned token by token.
#[derive(Clone, Debug)]
pub struct StatementComparison {
    /// The similar statement that shows what the suspect statement should probably look like.
    pub twin: ComparisonSide,
    /// The statement that holds the suspect token.
    pub suspect: ComparisonSide,
    /// The tokens of both statements, from left to right.
    pub pairs: Vec<AlignedPair>,
}

/// One side of a comparison.
#[derive(Clone, Debug)]
pub struct ComparisonSide {
    /// The line in which the statement starts.
    pub line: u32,
    /// The name of the marked array, and the elements of that array that the statement refers to. `None` if the marked
    /// token is not an array element, or if the elements do not form a stencil.
    pub stencil: Option<(String, StencilGrid)>,
}

/// Corresponding tokens of two statements. One string is empty if the other statement's token has no counterpart.
#[derive(Clone, Debug, Serialize)]
pub struct AlignedPair {
    /// Whether either statement has white space before its token.
    pub follows_blank: bool,
    /// The token of the similar statement that serves as evidence, spelt as in the source.
    pub twin: String,
    /// The token of the suspect statement.
    pub suspect: String,
    /// Whether these are the tokens that the finding marks.
    pub is_marked: bool,
}
