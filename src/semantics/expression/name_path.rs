//! Designators without subscripts, such as `Grid%dx`, that are both shown as text and compared by their names.

use std::fmt::{self, Display, Formatter};
use std::ops::Deref;

use compact_str::CompactString;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use smallvec::SmallVec;

use super::ResolvedExpression;

/// The names of a variable and its components, in the letter case in which they were added. It dereferences to its
/// text, and is serialised as that.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct NamePath {
    text: CompactString,
    /// The offset in `text` after each name.
    ends: SmallVec<u32, 4>,
}

impl NamePath {
    /// Parses a designator from a comment or a data file.
    pub fn parse(text: &str) -> Self {
        text.split('%').collect()
    }

    /// Appends a name.
    pub fn push(&mut self, name: &str) {
        if !self.ends.is_empty() {
            self.text.push('%');
        }
        self.text.push_str(name);
        self.ends.push(self.text.len() as u32);
    }

    /// Returns the path with further components.
    pub fn followed_by(mut self, names: impl IntoIterator<Item = impl AsRef<str>>) -> Self {
        names.into_iter().for_each(|name| self.push(name.as_ref()));
        self
    }

    /// Returns the names from left to right.
    pub fn names(&self) -> impl DoubleEndedIterator<Item = &str> {
        (0..self.ends.len()).map(|position| {
            let start = if position == 0 { 0 } else { self.ends[position - 1] + 1 };
            &self.text[start as usize..self.ends[position] as usize]
        })
    }

    /// Returns the name of the variable.
    pub fn first_name(&self) -> &str {
        self.names().next().unwrap_or_default()
    }

    /// Returns the name of the last component, or else that of the variable.
    pub fn last_name(&self) -> &str {
        self.names().next_back().unwrap_or_default()
    }

    /// Returns whether this is another path or a part of it, as `grid%nx` is a part of `grid`. Letter case matters.
    pub fn is_within(&self, outer: &NamePath) -> bool {
        self.ends.starts_with(&outer.ends) && self.text.starts_with(outer.text.as_str())
    }

    /// Returns the path in lower case.
    pub fn in_lower_case(&self) -> Self {
        NamePath { text: self.text.to_ascii_lowercase(), ends: self.ends.clone() }
    }

    /// Returns the designator as an expression.
    pub fn to_expression(&self) -> ResolvedExpression {
        let path = self.in_lower_case();
        path.names().skip(1).fold(ResolvedExpression::variable(path.first_name()), ResolvedExpression::with_component)
    }
}

impl<S: AsRef<str>> FromIterator<S> for NamePath {
    fn from_iter<I: IntoIterator<Item = S>>(names: I) -> Self {
        NamePath::default().followed_by(names)
    }
}

/// Converts one name.
impl From<&str> for NamePath {
    fn from(name: &str) -> Self {
        NamePath::from_iter([name])
    }
}

impl Deref for NamePath {
    type Target = str;

    fn deref(&self) -> &str {
        &self.text
    }
}

impl Display for NamePath {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        self.text.fmt(f)
    }
}

impl Serialize for NamePath {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self)
    }
}

impl<'de> Deserialize<'de> for NamePath {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Ok(NamePath::parse(&String::deserialize(deserializer)?))
    }
}
