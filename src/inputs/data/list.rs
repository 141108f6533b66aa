//! List-directed input (Fortran 2023, 13.10.3), as gfortran's runtime reads it.
//!
//! The standard defines only valid values. The runtime decides where an invalid value ends, at which record the next
//! READ begins, and what counts as the end of the file. This module reproduces that behaviour, and tests compare it
//! with the runtime on random records.

use super::cursor::{Cursor, DataPosition};
use super::scanned::{Fault, FaultKind, Field, Loss, Scanned, quoted};
use crate::expression::{DataType, Value};

/// The maximum number of bytes of a bad value that are read for a message.
const LOOKED_AT: usize = 64;

/// Reads the items of one list-directed READ, or of one namelist group.
#[derive(Debug)]
pub struct ListReader {
    /// Whether `,` is the decimal sign (DECIMAL='COMMA').
    pub(super) decimal_comma: bool,
    /// Whether the values belong to a namelist, which allows comments and spans records.
    pub(super) in_namelist: bool,
    is_first: bool,
    /// Whether a slash has ended the input. The remaining items of the READ keep their values.
    is_complete: bool,
    pub(super) met_line_end: bool,
    met_comma: bool,
    /// Whether the character after the last separator was peeked at. The runtime discards that character if the READ
    /// fails there.
    looked_ahead: bool,
    /// The number of further items that receive the last value, from a repeat count such as `3*1.0` or `3*`.
    pub(super) repeat: u32,
    saved: Option<(DataType, Field)>,
    /// The part of a bad value that remains to be skipped.
    pub(super) unread: Unread,
    /// Whether the invalid value certainly cannot be read as the next variable name of a namelist group.
    pub(super) is_no_name: bool,
    /// The characters of the current value that have been read so far.
    pub(super) token: Vec<u8>,
    pub(super) start: DataPosition,
}

/// The input that the runtime skips when a READ fails at a value.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Unread {
    /// Nothing: the value was read to its end.
    Nothing,
    Character,
    /// The rest of the line.
    Line,
}

/// The reasons why reading can end without a value.
pub(super) enum ReadEnd {
    /// A null value.
    Null,
    /// The end of the file.
    End,
    /// An invalid value.
    Bad(FaultKind),
}

/// The result of reading part of a value.
pub(super) type PartResult<T> = Result<T, ReadEnd>;

/// Returns whether a byte is a value separator. `None`, the end of the file, also counts as a separator.
pub fn is_separator(byte: Option<u8>) -> bool {
    matches!(byte, None | Some(b' ' | b',' | b'/' | b'\n' | b'\t' | b'\r' | b';'))
}

impl ListReader {
    /// Creates a reader for a list-directed READ.
    pub fn new(decimal_comma: bool) -> Self {
        ListReader {
            decimal_comma,
            in_namelist: false,
            is_first: true,
            is_complete: false,
            met_line_end: false,
            met_comma: false,
            looked_ahead: false,
            repeat: 0,
            saved: None,
            unread: Unread::Nothing,
            is_no_name: false,
            token: Vec::new(),
            start: DataPosition { line: 1, column: 1 },
        }
    }

    /// Creates a reader for the values of a namelist.
    pub fn of_namelist(decimal_comma: bool) -> Self {
        ListReader { in_namelist: true, is_first: false, ..ListReader::new(decimal_comma) }
    }

    /// Resets the reader for another READ statement.
    pub fn restart(&mut self, decimal_comma: bool) {
        self.decimal_comma = decimal_comma;
        self.is_first = true;
        self.is_complete = false;
        self.met_line_end = false;
        self.met_comma = false;
        self.looked_ahead = false;
        self.repeat = 0;
        self.saved = None;
        self.unread = Unread::Nothing;
    }

    /// Returns whether a slash has ended the list.
    pub fn is_complete(&self) -> bool {
        self.is_complete
    }

    /// Returns the number of further items that receive the last value or null value because of a repeat count.
    pub fn pending(&self) -> u32 {
        self.repeat
    }

    /// Discards the remaining repeats of the last value.
    pub fn drop_pending(&mut self) {
        self.repeat = 0;
        self.saved = None;
    }

    /// Reads the next item.
    pub fn item(&mut self, cursor: &mut Cursor<'_>, item: DataType) -> Scanned {
        if self.is_first {
            self.is_first = false;
            self.skip_blanks(cursor);
            let first = cursor.peek();
            if first.is_none() {
                return Scanned::End;
            }
            self.start = cursor.place();
            if is_separator(first) {
                self.separator(cursor);
                if !matches!(first, Some(b'\n' | b'\r')) {
                    return Scanned::Null;
                }
                if !self.finish_separator(cursor) {
                    return Scanned::End;
                }
            }
        } else {
            if self.repeat > 0 {
                return self.repeated(item);
            }
            if self.is_complete {
                return Scanned::Null;
            }
            if !self.met_line_end {
                self.skip_blanks(cursor);
            }
            if self.met_line_end && !self.finish_separator(cursor) {
                return Scanned::End;
            }
        }
        self.repeat = 1;
        self.fresh(cursor, item)
    }

    /// Reads a value that begins at the next character.
    pub fn fresh(&mut self, cursor: &mut Cursor<'_>, item: DataType) -> Scanned {
        self.token.clear();
        self.saved = None;
        self.repeat = 1;
        self.unread = Unread::Nothing;
        self.is_no_name = false;
        self.looked_ahead = false;
        self.start = cursor.place();
        if cursor.peek().is_none() {
            return Scanned::End;
        }
        let read = match item {
            DataType::Integer(kind) => self.integer(cursor, kind),
            DataType::Real(kind) => self.real(cursor, kind),
            DataType::Complex(kind) => self.complex(cursor, kind),
            DataType::Logical(_) => self.logical(cursor),
            DataType::Character(length) => self.character(cursor, length),
        };
        match read {
            Ok(field) if self.repeat == 1 => {
                self.repeat = 0;
                Scanned::Value(field)
            }
            Ok(field) => {
                self.saved = Some((item, field));
                self.repeated(item)
            }
            Err(ReadEnd::Null) => {
                self.repeat -= 1;
                Scanned::Null
            }
            Err(ReadEnd::End) => Scanned::End,
            Err(ReadEnd::Bad(kind)) => {
                self.repeat = 0;
                self.bad(cursor, kind)
            }
        }
    }

    /// Returns the last value again for the next item, as a repeat count such as `3*1.0` requires.
    fn repeated(&mut self, item: DataType) -> Scanned {
        self.repeat -= 1;
        let Some((saved_type, field)) = &self.saved else { return Scanned::Null };
        let is_same_type = match (*saved_type, item) {
            (DataType::Character(saved_length), DataType::Character(item_length)) if saved_length != item_length => {
                let mut field = field.clone();
                // A string that was truncated for a shorter variable is unknown for a longer one.
                field.value = match &field.value {
                    Some(Value::Character(text)) if field.loss.is_none() => fitted(text, item_length).0,
                    _ => None,
                };
                if self.repeat == 0 {
                    self.saved = None;
                }
                return Scanned::Value(field);
            }
            (saved_type, item) => saved_type == item,
        };
        if !is_same_type {
            let fault =
                Fault { place: field.place, text: quoted(&self.token), kind: FaultKind::RepeatedType(*saved_type) };
            return Scanned::Bad(fault);
        }
        if self.repeat == 0 {
            return self.saved.take().map_or(Scanned::Null, |(_, field)| Scanned::Value(field));
        }
        Scanned::Value(field.clone())
    }

    /// Ends the READ and skips the rest of the record. Returns false if the runtime would reach the end of the file.
    pub fn finish(&mut self, cursor: &mut Cursor<'_>) -> bool {
        self.saved = None;
        self.repeat = 0;
        if self.met_line_end {
            if cursor.peek() == Some(b'\n') && self.is_line_end_ahead(cursor) {
                cursor.advance();
            }
            return true;
        }
        if cursor.peek().is_none() {
            return false;
        }
        cursor.skip_line();
        true
    }

    /// Ends a READ that failed at an invalid value. Like the runtime, this usually skips the rest of the line.
    pub fn abandon(&mut self, cursor: &mut Cursor<'_>) {
        match std::mem::replace(&mut self.unread, Unread::Nothing) {
            Unread::Line => {
                cursor.skip_line();
            }
            Unread::Character => cursor.advance(),
            Unread::Nothing if self.looked_ahead => cursor.advance(),
            Unread::Nothing => {}
        }
    }

    /// Skips a bad value, so that reading continues as if the value had been valid.
    pub fn recover(&mut self, cursor: &mut Cursor<'_>) {
        if std::mem::replace(&mut self.unread, Unread::Nothing) == Unread::Nothing {
            return;
        }
        let is_complex = self.token.first() == Some(&b'(') && !self.token.ends_with(b")");
        if is_complex {
            while !matches!(cursor.peek(), None | Some(b'\n' | b')')) {
                cursor.advance();
            }
        }
        while !self.ends_word(cursor.peek()) {
            cursor.advance();
        }
        self.separator(cursor);
    }

    /// Skips blanks and records whether the line ends after them.
    #[inline]
    pub(super) fn skip_blanks(&mut self, cursor: &mut Cursor<'_>) {
        cursor.consume_while(|byte| matches!(byte, b' ' | b'\t' | b'\r'), |_| {});
        self.met_line_end = matches!(cursor.peek(), None | Some(b'\n'));
    }

    /// Returns whether a line end has been seen but not yet consumed.
    fn is_line_end_ahead(&self, cursor: &mut Cursor<'_>) -> bool {
        self.met_comma && cursor.peek() == Some(b'\n')
    }

    /// Skips the separator between two values, up to the end of the line.
    pub fn separator(&mut self, cursor: &mut Cursor<'_>) {
        self.skip_blanks(cursor);
        self.met_comma = false;
        self.looked_ahead = !matches!(cursor.peek(), Some(b'/' | b'\n'));
        match cursor.peek() {
            Some(b',') if self.decimal_comma => {}
            Some(b',' | b';') => {
                cursor.advance();
                self.met_comma = true;
                self.skip_blanks(cursor);
            }
            Some(b'/') => {
                cursor.advance();
                self.is_complete = true;
            }
            Some(b'\n') => {
                cursor.advance();
                if self.in_namelist {
                    self.skip_blank_lines(cursor);
                    self.met_line_end = false;
                }
            }
            Some(b'!') if self.in_namelist => {
                cursor.skip_line();
                self.met_line_end = true;
            }
            _ => {}
        }
    }

    /// Skips blanks, line ends and namelist comments.
    pub fn skip_blank_lines(&mut self, cursor: &mut Cursor<'_>) {
        loop {
            match cursor.peek() {
                Some(b'\n' | b'\r' | b' ' | b'\t') => cursor.advance(),
                Some(b'!') => {
                    cursor.skip_line();
                }
                _ => break,
            }
        }
    }

    /// Skips the rest of a separator after a value at the end of a line. Returns false at the end of the file.
    pub(super) fn finish_separator(&mut self, cursor: &mut Cursor<'_>) -> bool {
        loop {
            self.skip_blanks(cursor);
            match cursor.peek() {
                None => return false,
                Some(b',') if !self.met_comma => {
                    cursor.advance();
                    self.skip_blanks(cursor);
                    match cursor.peek() {
                        None => return false,
                        Some(b'\n' | b'\r') => {}
                        _ => return true,
                    }
                }
                Some(b'/') => {
                    cursor.advance();
                    self.is_complete = true;
                    return true;
                }
                Some(b'\n' | b'\r') => cursor.advance(),
                Some(b'!') if self.in_namelist => {
                    cursor.skip_line();
                }
                _ => return true,
            }
        }
    }

    /// Returns the fault for an invalid value whose text ends at the cursor.
    fn bad(&mut self, cursor: &mut Cursor<'_>, kind: FaultKind) -> Scanned {
        if self.unread != Unread::Nothing {
            let mut offset = 0;
            let is_open = self.token.first() == Some(&b'(');
            while offset < LOOKED_AT {
                let byte = cursor.ahead(offset);
                let ends = if is_open { matches!(byte, None | Some(b'\n' | b'\r')) } else { is_separator(byte) };
                if ends {
                    break;
                }
                self.token.extend(byte);
                offset += 1;
                if is_open && byte == Some(b')') {
                    break;
                }
            }
        }
        Scanned::Bad(Fault { place: self.start, text: quoted(&self.token), kind })
    }

    /// Fails with a malformed value. The next character in the file is the first invalid character.
    pub(super) fn malformed<T>(&mut self, cursor: &mut Cursor<'_>) -> PartResult<T> {
        self.unread = Unread::Line;
        Err(if cursor.peek().is_none() { ReadEnd::End } else { ReadEnd::Bad(FaultKind::Malformed) })
    }

    /// Ends the reading of an item with a null value, which leaves the variable unchanged.
    pub(super) fn null<T>(&mut self, cursor: &mut Cursor<'_>) -> PartResult<T> {
        if cursor.peek().is_none() {
            return Err(ReadEnd::End);
        }
        self.separator(cursor);
        Err(ReadEnd::Null)
    }

    pub(super) fn field(&self, value: Option<Value>) -> Field {
        Field { value, place: self.start, loss: None }
    }

    /// Consumes the next character and appends it to the text of the current value.
    #[inline]
    pub(super) fn take(&mut self, cursor: &mut Cursor<'_>) -> Option<u8> {
        let byte = cursor.next_byte();
        self.token.extend(byte);
        byte
    }

    /// Consumes digits and appends them to the text of the current value.
    #[inline]
    pub(super) fn digits(&mut self, cursor: &mut Cursor<'_>) -> usize {
        let before = self.token.len();
        cursor.consume_while(|byte| byte.is_ascii_digit(), |digits| self.token.extend_from_slice(digits));
        self.token.len() - before
    }

    /// Returns whether a byte ends a value of any type other than real.
    pub(super) fn ends_word(&self, byte: Option<u8>) -> bool {
        is_separator(byte) || (self.in_namelist && byte == Some(b'!'))
    }

    /// Returns whether a byte ends a real value.
    pub(super) fn ends_value(&self, byte: Option<u8>) -> bool {
        self.ends_word(byte) && !(self.decimal_comma && byte == Some(b','))
    }
}

/// Truncates a string to the length of its variable, and reports whether characters were lost.
pub(super) fn fitted(text: &[u8], length: Option<u32>) -> (Option<Value>, Option<Loss>) {
    match length {
        Some(length) if text.len() > length as usize => {
            let (retained_text, cut) = text.split_at(length as usize);
            let loss = cut.iter().any(|&byte| byte != b' ').then_some(Loss::Cut);
            (Some(Value::text(retained_text)), loss)
        }
        _ => (Some(Value::text(text)), None),
    }
}
