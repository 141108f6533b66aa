//! Finds names in source text that is not parsed, because it may belong to any configuration.

use std::ops::Range;

use camfort_source::is_name_byte;
use compact_str::CompactString;

/// Returns the positions of the names and numbers in source text, except those in `!` comments.
pub fn word_ranges(text: &[u8]) -> impl Iterator<Item = Range<usize>> {
    let (mut position, mut has_quote) = (0, false);
    std::iter::from_fn(move || {
        loop {
            let start = position;
            let rest = &text[position..];
            match *rest.first()? {
                byte if is_name_byte(byte) => {
                    position += rest.iter().take_while(|&&byte| is_name_byte(byte)).count();
                    return Some(start..position);
                }
                b'!' if !has_quote => position += memchr::memchr2(b'\n', b'\r', rest).unwrap_or(rest.len()),
                byte => (position, has_quote) = (position + 1, has_quote || matches!(byte, b'\'' | b'"')),
            }
        }
    })
}

/// Returns a word in lower case.
pub fn lower_case(word: &[u8]) -> CompactString {
    let mut name = CompactString::from_utf8(word).unwrap_or_default();
    name.make_ascii_lowercase();
    name
}

/// Returns whether source text gives one of its words a value, as in `name = …` or `name => …`.
pub fn is_assigned(text: &[u8], word: &Range<usize>) -> bool {
    matches!(text[word.end..].trim_ascii_start(), [b'=', next, ..] if *next != b'=')
}

/// Returns the words that source text [gives a value](is_assigned).
pub fn assigned_words(text: &[u8]) -> impl Iterator<Item = &[u8]> {
    word_ranges(text).filter(|word| is_assigned(text, word)).map(|word| &text[word])
}

/// Returns the [`assigned_words`] of source text in lower case.
pub fn assigned_names(text: &[u8]) -> impl Iterator<Item = CompactString> {
    assigned_words(text).map(lower_case)
}
