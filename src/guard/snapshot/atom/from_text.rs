//! Builds atoms from the expressions that arrive as text, such as the opaque indices of `camfort_stencil`.

use camfort_source::is_name_byte;

use super::{Atom, AtomKind, Precedence};

impl Atom {
    /// Splits a lower-case expression without blanks. The atom has the same text, and is opaque if that is malformed.
    pub(crate) fn from_text(text: &str) -> Self {
        let mut splitter = Splitter { rest: text };
        match splitter.operation(Precedence::Lowest) {
            Some(atom) if splitter.rest.is_empty() => atom,
            _ => Atom::opaque(text),
        }
    }
}

struct Splitter<'t> {
    rest: &'t str,
}

impl<'t> Splitter<'t> {
    fn take(&mut self, length: usize) -> &'t str {
        let (token, rest) = self.rest.split_at(length);
        self.rest = rest;
        token
    }

    fn take_name(&mut self) -> &'t str {
        self.take(self.rest.bytes().take_while(|&byte| is_name_byte(byte)).count())
    }

    fn operation(&mut self, precedence: Precedence) -> Option<Atom> {
        let first = self.operand(precedence)?;
        let mut rest = Vec::new();
        while let Some((next_precedence, length)) = leading_operator(self.rest)
            && next_precedence == precedence
        {
            let operator = self.take(length);
            rest.push((operator, self.operand(precedence)?));
        }
        Some(first.followed_by(precedence, rest))
    }

    fn operand(&mut self, precedence: Precedence) -> Option<Atom> {
        match precedence {
            Precedence::Lowest => self.operation(Precedence::Sum),
            Precedence::Sum => self.operation(Precedence::Product),
            Precedence::Product => self.operation(Precedence::Power),
            Precedence::Power => self.designator(),
        }
    }

    /// Takes a primary with its arguments and components.
    fn designator(&mut self) -> Option<Atom> {
        let mut atom = self.primary()?;
        loop {
            if self.rest.starts_with('(') {
                atom = atom.with_arguments(self.list(')')?);
            } else if self.rest.starts_with('%') {
                self.take(1);
                atom = atom.with_component(self.take_name());
            } else {
                return Some(atom);
            }
        }
    }

    fn primary(&mut self) -> Option<Atom> {
        Some(match *self.rest.as_bytes() {
            [b'(', ..] => Atom::compound(AtomKind::Parentheses, self.list(')')?),
            [b'[', ..] => Atom::compound(AtomKind::List, self.list(']')?),
            [b'+' | b'-', ..] => {
                let sign = self.take(1);
                Atom::omitted().followed_by(Precedence::Sum, vec![(sign, self.operand(Precedence::Sum)?)])
            }
            [quote @ (b'\'' | b'"'), ..] => Atom::opaque(self.take(self.rest[1..].find(char::from(quote))? + 2)),
            [b'0'..=b'9', ..] | [b'.', b'0'..=b'9', ..] => number(self.take(number_length(self.rest))),
            [first, ..] if is_name_byte(first) => Atom::name(self.take_name()),
            _ => Atom::omitted(),
        })
    }

    /// Takes a list with both its brackets, and returns the items.
    fn list(&mut self, closer: char) -> Option<Vec<Atom>> {
        let mut items = Vec::new();
        while items.is_empty() || self.rest.starts_with(',') {
            self.take(1);
            items.push(self.operation(Precedence::Lowest)?);
        }
        self.rest = self.rest.strip_prefix(closer)?;
        Some(items)
    }
}

/// Returns the precedence and the length of the operator that follows an operand.
fn leading_operator(text: &str) -> Option<(Precedence, usize)> {
    match text.as_bytes() {
        [b'*', b'*', ..] => Some((Precedence::Power, 2)),
        [b'/', b'/', ..] | [b'/' | b'=' | b'<' | b'>', b'=', ..] => Some((Precedence::Lowest, 2)),
        [b'*' | b'/', ..] => Some((Precedence::Product, 1)),
        [b'+' | b'-', ..] => Some((Precedence::Sum, 1)),
        [b'=' | b'<' | b'>' | b':' | b'?' | b'@', ..] => Some((Precedence::Lowest, 1)),
        // Nothing stands between the parts of `n[image]` and of `z'ff'`.
        [b'[' | b'\'' | b'"', ..] => Some((Precedence::Lowest, 0)),
        _ => Some((Precedence::Lowest, dotted_word_length(text)?)),
    }
}

/// Returns the length of a word such as `.and.`, if a text starts with one.
fn dotted_word_length(text: &str) -> Option<usize> {
    let (word, _) = text.strip_prefix('.')?.split_once('.')?;
    (!word.is_empty() && word.bytes().all(|byte| byte.is_ascii_alphabetic())).then_some(word.len() + 2)
}

/// Returns the length of the number with which a text starts.
fn number_length(text: &str) -> usize {
    let bytes = text.bytes().enumerate().take_while(|&(position, byte)| match byte {
        // The point belongs to `1.e5`, but not to the `1` of `1.eq.n`.
        b'.' => dotted_word_length(&text[position..]).is_none(),
        // The sign belongs to `1e-5`, but not to the `1_wide` of `1_wide-5`.
        b'+' | b'-' => text[..position].ends_with(['e', 'd', 'q']) && !text[..position].contains('_'),
        _ => is_name_byte(byte),
    });
    bytes.count()
}

/// Converts a literal such as `2`, `0.5d0` or `.5_wp`.
fn number(text: &str) -> Atom {
    let (value, _) = text.split_once('_').unwrap_or((text, ""));
    let kind = value.parse().map(AtomKind::Integer).or_else(|_| value.replace('d', "e").parse().map(AtomKind::Real));
    Atom::leaf(kind.unwrap_or(AtomKind::Opaque), text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_split_text_keeps_its_characters_and_shows_its_names() {
        let cases = [
            ("grid%nx/tile(k)%ny", "grid%nx tile k %ny"),
            ("merge(i,-j,1.eq.n.and..not.wet)", "merge i j n wet"),
            ("int(1.d-5*x)+1_wide-n", "int x n"),
            ("index(s(:n),'it''s(é')", "index s n"),
            ("size((/i,j/))*n[p]", "size i j n p"),
            ("f()", "f"),
            ("f(i", ""),
            ("n'", ""),
        ];
        for (text, expected) in cases {
            let atom = Atom::from_text(text);
            let mut names = Vec::new();
            atom.add_names(&mut names);
            assert_eq!((atom.text(), names.join(" ").as_str()), (text, expected));
        }
    }
}
