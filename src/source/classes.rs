//! Classification of the bytes in statement text.

/// What a byte is, outside constants.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ByteClass {
    /// Stands for itself.
    Plain,
    /// Stands for itself, or begins a Hollerith constant.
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
    let mut at = 0;
    while at < blanks.len() {
        classes[blanks[at] as usize] = ByteClass::Blank;
        at += 1;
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

/// The lower-case byte of those that stand for themselves whatever is before them; 0 of all others.
pub(super) const PLAIN: [u8; 256] = {
    let mut plain = [0; 256];
    let mut at = 0;
    while at < plain.len() {
        if matches!(CLASSES[at], ByteClass::Plain) {
            plain[at] = (at as u8).to_ascii_lowercase();
        }
        at += 1;
    }
    plain
};

/// What a byte is, outside constants.
pub(super) fn class(byte: u8) -> ByteClass {
    CLASSES[byte as usize]
}

/// Whether a byte separates like a blank: blank, tab, form feed, a stray carriage return, NUL, the end mark of CP/M.
pub(super) fn is_blank(byte: u8) -> bool {
    class(byte) == ByteClass::Blank
}

/// Index of the first byte that is no blank.
pub(super) fn first_nonblank(text: &[u8]) -> Option<usize> {
    let spaces = indentation(text);
    text[spaces..].iter().position(|&byte| !is_blank(byte)).map(|at| spaces + at)
}

/// How many bytes at the beginning of a text are known to be spaces by a look at eight at a time; near the end of the
/// text more may follow. Much of Fortran is indentation, and who skips blanks begins behind these.
#[inline]
pub fn indentation(text: &[u8]) -> usize {
    let (words, _) = text.as_chunks::<8>();
    for (index, &word) in words.iter().enumerate() {
        let others = u64::from_le_bytes(word) ^ u64::from_le_bytes([b' '; 8]);
        if others != 0 {
            return 8 * index + others.trailing_zeros() as usize / 8;
        }
    }
    8 * words.len()
}

/// The text without the blanks at its end.
pub(super) fn trim_end(text: &[u8]) -> &[u8] {
    let end = text.iter().rposition(|&byte| !is_blank(byte)).map_or(0, |last| last + 1);
    &text[..end]
}
