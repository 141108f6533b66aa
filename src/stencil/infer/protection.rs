//! The protection that specifications give to the arrays of a statement, and the reasons why an array has none.

use std::collections::BTreeMap;

use camfort_source::Span;
use serde::{Deserialize, Serialize};

use crate::computations::{ComputationId, Reason};

/// The kinds of specifications, by how much they catch.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub enum Protection {
    Nothing,
    /// A region catches a wrong subscript.
    Region,
    /// An operator catches a wrong sign or weight too.
    Operator,
}

impl Protection {
    /// Returns a key that is greatest for the protection that a statement with several is counted under. A comment on
    /// one array does not excuse another that has none.
    pub(super) fn precedence(self) -> impl Ord {
        (self == Protection::Nothing, self)
    }
}

/// The lower-case names of the arrays of a computation that already have a specification, each with its kind.
pub type StatedArrays = BTreeMap<String, Protection>;

/// The arrays that already have a specification, for each computation.
pub type CoveredArrays = BTreeMap<ComputationId, StatedArrays>;

/// The reason why an array is left out of the comment on a statement, although it could be specified there.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub enum Omission {
    /// The statement that names the array reads no neighbour.
    NoNeighbour,
    /// A subscript has an offset that is not known, and may be that of a neighbour.
    UnknownOffset,
    /// The offsets select the entries of a table, or lead to another layout.
    TableOffset,
    /// The reads belong to the comment on another statement of the same formula.
    Elsewhere,
    /// Only named schemes are written, and the array has none here.
    NoScheme,
}

impl Omission {
    pub const ALL: [Omission; 5] = [
        Omission::NoNeighbour,
        Omission::UnknownOffset,
        Omission::TableOffset,
        Omission::Elsewhere,
        Omission::NoScheme,
    ];

    /// Returns the name used in reports and JSON.
    pub fn name(self) -> &'static str {
        match self {
            Omission::NoNeighbour => "no-neighbour",
            Omission::UnknownOffset => "unknown-offset",
            Omission::TableOffset => "table-offset",
            Omission::Elsewhere => "other-statement",
            Omission::NoScheme => "no-scheme",
        }
    }

    /// Returns a human-readable explanation.
    pub fn explanation(self) -> &'static str {
        match self {
            Omission::NoNeighbour => "no subscript in its statement has a known offset (--all covers it)",
            Omission::UnknownOffset => "it may be read at a neighbour, but the offset is not known",
            Omission::TableOffset => "its offsets are those of a table or of another layout (--all covers it)",
            Omission::Elsewhere => "the reads belong to another statement of the same formula",
            Omission::NoScheme => "only named schemes are written, each once",
        }
    }
}

/// An array that is left out of the comment on a statement.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct OmittedArray {
    /// The array as spelt in the source.
    pub variable: String,
    pub omission: Omission,
}

/// The reason why a read leaves its statement unprotected.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(super) enum Cause {
    Unspecifiable(Reason),
    Omitted(Omission),
}

impl Cause {
    /// Returns the name and the explanation.
    pub(super) fn texts(self) -> (&'static str, &'static str) {
        match self {
            Cause::Unspecifiable(reason) => (reason.name(), reason.explanation()),
            Cause::Omitted(omission) => (omission.name(), omission.explanation()),
        }
    }
}

/// A read that is combined with another place, although no subscript shows a neighbour.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct HiddenNeighbour {
    /// The array as spelt in the source.
    pub variable: String,
    pub cause: Cause,
    pub span: Span,
}
