//! The subscripts by which an operator names one element of an array, as in `diff(dim=1)/dz(k+1)`.
//!
//! A symbol of a formula and a factor of an operator are identified by their Fortran text, because they must mean the
//! same in another file. This module converts between that text and subscripts that can be shifted.

use std::fmt;

use super::index_text;

/// A variable plus a constant, or a constant alone.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ShiftedIndex {
    /// The lower-case name.
    pub variable: Option<Box<str>>,
    pub offset: i64,
}

impl ShiftedIndex {
    /// Reads source text without blanks, if it has one of the forms `k`, `k+1` and `2`.
    pub(crate) fn from_source(text: &str) -> Option<Self> {
        if !text.starts_with(char::is_alphabetic) {
            return Some(ShiftedIndex { variable: None, offset: text.parse().ok()? });
        }
        let (name, offset) = match text.find(|character: char| !character.is_alphanumeric() && character != '_') {
            Some(end) => (&text[..end], text[end..].parse().ok()?),
            None => (text, 0),
        };
        Some(ShiftedIndex { variable: Some(name.into()), offset })
    }
}

/// One subscript of an element.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ElementSubscript {
    /// A value that the analysis has derived: `k+1` for `kp` after `kp = k + 1`.
    Derived(ShiftedIndex),
    /// Source text in lower case and without blanks, and its meaning if it is that simple.
    Written(Box<str>, Option<ShiftedIndex>),
    /// A subscript that no text denotes at the assignment. It is printed as `?`.
    Unknown,
}

impl ElementSubscript {
    pub(crate) fn from_source(text: &str) -> Self {
        ElementSubscript::Written(text.into(), ShiftedIndex::from_source(text))
    }

    pub(super) fn index(&self) -> Option<&ShiftedIndex> {
        match self {
            ElementSubscript::Derived(index) => Some(index),
            ElementSubscript::Written(_, index) => index.as_ref(),
            ElementSubscript::Unknown => None,
        }
    }

    pub(super) fn is_constant(&self) -> bool {
        self.index().is_some_and(|index| index.variable.is_none())
    }
}

impl fmt::Display for ElementSubscript {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ElementSubscript::Derived(ShiftedIndex { variable, offset }) => {
                f.write_str(&index_text(variable.as_deref().unwrap_or_default(), *offset))
            }
            ElementSubscript::Written(text, _) => f.write_str(text),
            ElementSubscript::Unknown => f.write_str("?"),
        }
    }
}

/// Returns the subscripts of a symbol such as `dz(i,k+1)`, or `None` if it does not end with a list.
pub(super) fn symbol_subscripts(symbol: &str) -> Option<Vec<ElementSubscript>> {
    let (_, list) = symbol.strip_suffix(')')?.split_once('(')?;
    Some(list.split(',').map(ElementSubscript::from_source).collect())
}

/// Returns the symbol that denotes an element of an array.
pub(super) fn element_symbol(array: &str, subscripts: &[ElementSubscript]) -> String {
    format!("{array}({})", Vec::from_iter(subscripts.iter().map(ToString::to_string)).join(","))
}
