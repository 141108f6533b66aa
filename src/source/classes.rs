//! Classification of the bytes in statement text.

/// The lexical class of a byte outside character and Hollerith constants.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ByteClass {
    /// A byte with no special meaning to the prescanner.
    Plain,
    /// The letter `h`, which may start a Hollerith constant if it follows digits.
    LetterH,
    Blank,
    Quote,
    Bang,
    Ampersand,
    Semicolon,
}

const CLASSES: [ByteClass; 256] = {
    let mut classes = [ByteClass::Plain; 256];
    let blanks = [b' ', b'\t', b'\r', 0x0b, 0x0c, 0, 0x1a];
    let mut index = 0;
    while index < blanks.len() {
        classes[blanks[index] as usize] = ByteClass::Blank;
        index += 1;
    }
    classes[b'h' as usize] = ByteClass::LetterH;
    classes[b'H' as usize] = ByteClass::LetterH;
    classes[b'\'' as usize] = ByteClass::Quote;
    classes[b'"' as usize] = ByteClass::Quote;
    classes[b'!' as usize] = ByteClass::Bang;
    classes[b'&' as usize] = ByteClass::Ampersand;
    classes[b';' as usize] = ByteClass::Semicolon;
    classes
};

/// A lookup table that maps each byte without a special meaning in any context to its lower case, and all other bytes
/// to 0.
pub(super) const PLAIN_LOWER_CASE: [u8; 256] = {
    let mut table = [0; 256];
    let mut byte = 0;
    while byte < table.len() {
        if matches!(CLASSES[byte], ByteClass::Plain) {
            table[byte] = (byte as u8).to_ascii_lowercase();
        }
        byte += 1;
    }
    table
};

/// Classifies a byte outside character and Hollerith constants.
pub(super) fn classify_byte(byte: u8) -> ByteClass {
    CLASSES[byte as usize]
}

/// Returns whether a byte counts as a blank: space, tab, form feed, a stray carriage return, NUL, or the CP/M end mark.
pub(super) fn is_blank(byte: u8) -> bool {
    classify_byte(byte) == ByteClass::Blank
}

/// Returns the index of the first byte that is not a blank.
pub(super) fn first_nonblank(text: &[u8]) -> Option<usize> {
    let spaces = indentation(text);
    text[spaces..].iter().position(|&byte| !is_blank(byte)).map(|offset| spaces + offset)
}

/// Counts leading spaces, eight bytes at a time. Near the end of the text, the count may be too low. Much Fortran
/// source is indentation, so this speeds up skipping blanks.
#[inline]
pub fn indentation(text: &[u8]) -> usize {
    let (words, _) = text.as_chunks::<8>();
    for (index, &word) in words.iter().enumerate() {
        let non_space_bits = u64::from_le_bytes(word) ^ u64::from_le_bytes([b' '; 8]);
        if non_space_bits != 0 {
            return 8 * index + non_space_bits.trailing_zeros() as usize / 8;
        }
    }
    8 * words.len()
}

pub(super) fn trim_end(text: &[u8]) -> &[u8] {
    let end = text.iter().rposition(|&byte| !is_blank(byte)).map_or(0, |last| last + 1);
    &text[..end]
}
