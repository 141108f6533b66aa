//! The text of a finding, with its prose apart from its Fortran.
//!
//! Snapshots are in lower case. The names in the Fortran get the letter case of the source when a message is printed.

use std::fmt::Display;
use std::mem::take;

use camfort_semantics::code::{Code, Fortran};

/// A sentence or a phrase. It does not implement `Display`, so that `format!` cannot turn its Fortran into prose.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Message(Code);

/// Joins prose and other messages: `message!(quoted(array), " has rank ", rank)`.
macro_rules! message {
    ($($phrase:expr),+ $(,)?) => {
        $crate::message::Message::new(&[$(&$phrase),+])
    };
}
pub(crate) use message;

/// An argument of `message!`: another message, or any printable value as prose.
pub(crate) trait Phrase {
    fn append_to(&self, message: &mut Message);
}

impl<T: Display> Phrase for T {
    fn append_to(&self, message: &mut Message) {
        message.0 = take(&mut message.0).then_verbatim(&self.to_string());
    }
}

impl Phrase for Message {
    fn append_to(&self, message: &mut Message) {
        message.0 = take(&mut message.0).then(&self.0);
    }
}

/// Returns a name, an expression or a list of bounds as a message.
pub(crate) fn fortran(code: &(impl Fortran + ?Sized)) -> Message {
    Message(Code::new(code))
}

/// Like [`fortran`], but in quotes.
pub(crate) fn quoted(code: &(impl Fortran + ?Sized)) -> Message {
    message!("'", fortran(code), "'")
}

impl Message {
    pub(crate) fn new(phrases: &[&dyn Phrase]) -> Self {
        let mut message = Message::default();
        phrases.iter().for_each(|phrase| phrase.append_to(&mut message));
        message
    }

    pub(crate) fn join(messages: impl IntoIterator<Item = Message>, separator: &str) -> Self {
        messages.into_iter().reduce(|list, next| message!(list, separator, next)).unwrap_or_default()
    }

    pub(crate) fn code(&self) -> &Code {
        &self.0
    }

    /// Returns the text with its names in lower case.
    pub(crate) fn plain_text(&self) -> String {
        self.0.to_string()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn prose_keeps_its_spelling() {
        let arrays = Message::join(["a", "b"].map(quoted), " and ");
        let message = message!(arrays, " have a bound (or ", 2, ") in ", fortran(&Code::list(["n"])));
        let spelling = |name: &str| ["A", "B", "N"].into_iter().find(|known| known.eq_ignore_ascii_case(name));
        assert_eq!(message.code().spelt(spelling), "'A' and 'B' have a bound (or 2) in (N)");
    }
}
