//! Interned names, which are compared and hashed as integers.

use camfort_source::Span;
use serde::{Deserialize, Serialize};
use string_interner::StringInterner;
use string_interner::backend::StringBackend;
use string_interner::symbol::SymbolU32;

/// An interned lower-case name or literal text. It is valid only in the tree that created it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct Name(SymbolU32);

/// The table of the interned names of one syntax tree.
#[derive(Clone, Debug, Default)]
pub struct NameTable {
    interner: StringInterner<StringBackend<SymbolU32>>,
}

impl NameTable {
    /// Creates a table with capacity for this number of names.
    pub fn with_capacity(names: usize) -> Self {
        NameTable { interner: StringInterner::with_capacity(names) }
    }

    /// Interns a string, which must be in lower case, and returns its `Name`.
    pub fn intern(&mut self, text: &str) -> Name {
        Name(self.interner.get_or_intern(text))
    }

    /// Returns the interned name for a string, or `None` if the string has not been interned.
    pub fn get(&self, text: &str) -> Option<Name> {
        self.interner.get(text).map(Name)
    }

    /// Returns the text of a name.
    pub fn text(&self, name: Name) -> &str {
        self.interner.resolve(name.0).unwrap_or_default()
    }

    /// Returns the texts of all names, in the order of their ids.
    pub fn texts(&self) -> impl Iterator<Item = &str> {
        self.interner.iter().map(|(_, text)| text)
    }
}

/// A name with its source span.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Identifier {
    /// The lower-case name.
    pub name: Name,
    /// The name's source span.
    pub span: Span,
}
