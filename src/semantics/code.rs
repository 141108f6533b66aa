//! Printed Fortran that knows where its names are.
//!
//! Expressions and identities are in lower case. They mark each name as they print it, so that a message can restore
//! the letter case of the source without lexing the text again.
//!
//! Entry point: [`Code::new`].

use std::cmp::Ordering;
use std::fmt::{Display, Formatter, Result, Write};
use std::hash::{Hash, Hasher};
use std::ops::Range;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

/// A destination for printed Fortran.
pub trait CodeWriter: Write {
    /// Writes one name of the program.
    fn write_name(&mut self, name: &str) -> Result {
        self.write_str(name)
    }
}

impl CodeWriter for Formatter<'_> {}

impl CodeWriter for String {}

/// A value that is printed as names, with other text between them.
pub trait Fortran {
    /// Prints the value. It fails only if the writer does.
    fn write_to(&self, out: &mut dyn CodeWriter) -> Result;
}

/// A string is a name, or the [path](crate::expression::ResolvedExpression::path) of a designator.
impl Fortran for str {
    fn write_to(&self, out: &mut dyn CodeWriter) -> Result {
        debug_assert!(!self.contains('('), "'{self}' is printed code, whose names are not marked");
        for (position, name) in self.split('%').enumerate() {
            if position > 0 {
                out.write_str("%")?;
            }
            out.write_name(name)?;
        }
        Ok(())
    }
}

impl Fortran for String {
    fn write_to(&self, out: &mut dyn CodeWriter) -> Result {
        self.as_str().write_to(out)
    }
}

impl<T: Fortran + ?Sized> Fortran for &T {
    fn write_to(&self, out: &mut dyn CodeWriter) -> Result {
        T::write_to(self, out)
    }
}

impl<T: Fortran + ?Sized> Fortran for Arc<T> {
    fn write_to(&self, out: &mut dyn CodeWriter) -> Result {
        T::write_to(self, out)
    }
}

/// Prints some items with a separator between them.
pub(crate) fn write_joined(
    items: impl IntoIterator<Item = impl Fortran>,
    separator: &str,
    out: &mut dyn CodeWriter,
) -> Result {
    for (position, item) in items.into_iter().enumerate() {
        if position > 0 {
            out.write_str(separator)?;
        }
        item.write_to(out)?;
    }
    Ok(())
}

/// A text with the places of its names. Only the text is compared.
#[derive(Clone, Default, Debug, Serialize, Deserialize)]
pub struct Code {
    text: String,
    names: Vec<Range<usize>>,
}

impl Code {
    /// Prints a value.
    pub fn new(value: impl Fortran) -> Self {
        Code::default().then(value)
    }

    /// Creates a text that has no names.
    pub fn verbatim(text: impl Into<String>) -> Self {
        Code { text: text.into(), names: Vec::new() }
    }

    /// Prints a list in parentheses: `(i,j)`.
    pub fn list(items: impl IntoIterator<Item = impl Fortran>) -> Self {
        let mut list = Code::verbatim("(");
        // Writing to memory cannot fail.
        _ = write_joined(items, ",", &mut list);
        list.then_verbatim(")")
    }

    /// Appends a value.
    #[must_use]
    pub fn then(mut self, value: impl Fortran) -> Self {
        _ = value.write_to(&mut self);
        self
    }

    /// Appends a text that has no names.
    #[must_use]
    pub fn then_verbatim(mut self, text: &str) -> Self {
        self.text.push_str(text);
        self
    }

    /// Returns the text as it was printed.
    pub fn as_str(&self) -> &str {
        &self.text
    }

    /// Returns the text with each name replaced by its `spelling`, if it has one.
    pub fn spelt<'s>(&self, spelling: impl Fn(&str) -> Option<&'s str>) -> String {
        let mut text = self.text.clone();
        for range in self.names.iter().rev() {
            if let Some(name) = spelling(&self.text[range.clone()]) {
                text.replace_range(range.clone(), name);
            }
        }
        text
    }
}

impl Write for Code {
    fn write_str(&mut self, text: &str) -> Result {
        self.text.write_str(text)
    }
}

impl CodeWriter for Code {
    fn write_name(&mut self, name: &str) -> Result {
        self.names.push(self.text.len()..self.text.len() + name.len());
        self.write_str(name)
    }
}

impl Fortran for Code {
    fn write_to(&self, out: &mut dyn CodeWriter) -> Result {
        let mut end = 0;
        for name in &self.names {
            out.write_str(&self.text[end..name.start])?;
            out.write_name(&self.text[name.clone()])?;
            end = name.end;
        }
        out.write_str(&self.text[end..])
    }
}

impl Display for Code {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        f.write_str(&self.text)
    }
}

impl PartialEq for Code {
    fn eq(&self, other: &Self) -> bool {
        self.text == other.text
    }
}

impl Eq for Code {}

impl PartialOrd for Code {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Code {
    fn cmp(&self, other: &Self) -> Ordering {
        self.text.cmp(&other.text)
    }
}

impl Hash for Code {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.text.hash(state);
    }
}
