//! The text of a finding, with its prose apart from its Fortran.
//!
//! Snapshots are in lower case. The names in the Fortran get the letter case of the source when a message is printed.

use std::fmt::Display;

/// A sentence or a phrase. It does not implement `Display`, so that `format!` cannot turn its Fortran into prose.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Message(Vec<Part>);

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
enum Part {
    Prose(String),
    Fortran(String),
}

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
        message.0.push(Part::Prose(self.to_string()));
    }
}

impl Phrase for Message {
    fn append_to(&self, message: &mut Message) {
        message.0.extend_from_slice(&self.0);
    }
}

/// Returns a name, an expression or a list of bounds as a message.
pub(crate) fn fortran(code: &(impl Display + ?Sized)) -> Message {
    Message(vec![Part::Fortran(code.to_string())])
}

/// Like [`fortran`], but in quotes.
pub(crate) fn quoted(code: &(impl Display + ?Sized)) -> Message {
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

    /// Returns the text, with each piece of Fortran as `spell` writes it.
    pub(crate) fn text_with(&self, spell: impl Fn(&str) -> String) -> String {
        String::from_iter(self.0.iter().map(|part| match part {
            Part::Prose(text) => text.clone(),
            Part::Fortran(code) => spell(code),
        }))
    }

    /// Returns the text with its names in lower case.
    pub(crate) fn plain_text(&self) -> String {
        self.text_with(str::to_owned)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn prose_is_never_respelt() {
        let arrays = Message::join(["a", "b"].map(quoted), " and ");
        let message = message!(arrays, " have a bound (or ", 2, ") in ", fortran("(n)"));
        assert_eq!(message.text_with(str::to_uppercase), "'A' and 'B' have a bound (or 2) in (N)");
    }
}
