//! List-directed input (Fortran 2023, 13.10.3), as gfortran's runtime reads it.
//!
//! The standard defines only valid values. The runtime decides where an invalid value ends, at which record the next
//! READ begins, and what counts as the end of the file. This module reproduces that behaviour, and tests compare it
//! with the runtime on random records.

use super::cursor::{Cursor, DataPosition};
use super::scanned::{Field, Scanned, ValueFault, ValueFaultKind, text_for_message};
use crate::expression::{DataType, Value, trimmed};

/// The maximum number of bytes of a bad value that are read for a message.
const MAX_INVALID_BYTES: usize = 64;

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
    pub(super) saw_line_end: bool,
    saw_comma: bool,
    /// Whether the character after the last separator was peeked at. The runtime discards that character if the READ
    /// fails there.
    looked_ahead: bool,
    /// The number of further items that receive the last value, from a repeat count such as `3*1.0` or `3*`.
    pub(super) pending_repeats: u32,
    repeated_value: Option<(DataType, Field)>,
    /// The part of a bad value that remains to be skipped.
    pub(super) input_to_skip: SkippedInput,
    /// Whether the invalid value certainly cannot be read as the next variable name of a namelist group.
    pub(super) cannot_be_name: bool,
    /// The characters of the current value that have been read so far.
    pub(super) token: Vec<u8>,
    pub(super) start: DataPosition,
}

/// The input that the runtime skips when a READ fails at a value.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum SkippedInput {
    /// Nothing: the value was read to its end.
    Nothing,
    Character,
    /// The rest of the line.
    Line,
}

/// The reasons why reading can end without a value.
pub(super) enum ReadEnd {
    Null,
    EndOfFile,
    /// An invalid value.
    Invalid(ValueFaultKind),
}

/// The result of reading part of a value.
pub(super) type PartResult<T> = Result<T, ReadEnd>;

/// Returns whether a byte is a value separator. `None`, the end of the file, also counts as a separator.
pub fn is_separator(byte: Option<u8>) -> bool {
    matches!(byte, None | Some(b' ' | b',' | b'/' | b'\n' | b'\t' | b'\r' | b';'))
}

/// Returns whether a byte is a blank. The runtime treats a carriage return as one.
pub(crate) fn is_blank(byte: u8) -> bool {
    matches!(byte, b' ' | b'\t' | b'\r')
}

impl ListReader {
    pub fn new(decimal_comma: bool) -> Self {
        ListReader {
            decimal_comma,
            in_namelist: false,
            is_first: true,
            is_complete: false,
            saw_line_end: false,
            saw_comma: false,
            looked_ahead: false,
            pending_repeats: 0,
            repeated_value: None,
            input_to_skip: SkippedInput::Nothing,
            cannot_be_name: false,
            token: Vec::new(),
            start: DataPosition { line: 1, column: 1 },
        }
    }

    pub fn for_namelist(decimal_comma: bool) -> Self {
        ListReader { in_namelist: true, is_first: false, ..ListReader::new(decimal_comma) }
    }

    /// Resets the reader for another list-directed READ. Only its buffer is reused.
    pub fn restart(&mut self, decimal_comma: bool) {
        *self = ListReader { token: std::mem::take(&mut self.token), ..ListReader::new(decimal_comma) };
    }

    /// Returns whether a slash has ended the list.
    pub fn is_complete(&self) -> bool {
        self.is_complete
    }

    /// Discards the remaining repeats of the last value.
    pub fn drop_pending_repeats(&mut self) {
        self.pending_repeats = 0;
        self.repeated_value = None;
    }

    pub fn read_item(&mut self, cursor: &mut Cursor<'_>, data_type: DataType) -> Scanned {
        if self.is_first {
            self.is_first = false;
            self.skip_blanks(cursor);
            let first = cursor.peek();
            if first.is_none() {
                return Scanned::EndOfFile;
            }
            self.start = cursor.position();
            if is_separator(first) {
                self.skip_separator(cursor);
                if !matches!(first, Some(b'\n' | b'\r')) {
                    return Scanned::Null;
                }
                if !self.finish_separator(cursor) {
                    return Scanned::EndOfFile;
                }
            }
        } else {
            if self.pending_repeats > 0 {
                return self.repeat_last_value(data_type);
            }
            if self.is_complete {
                return Scanned::Null;
            }
            if !self.saw_line_end {
                self.skip_blanks(cursor);
            }
            if self.saw_line_end && !self.finish_separator(cursor) {
                return Scanned::EndOfFile;
            }
        }
        self.read_new_value(cursor, data_type)
    }

    /// Reads a value that begins at the next character.
    pub fn read_new_value(&mut self, cursor: &mut Cursor<'_>, data_type: DataType) -> Scanned {
        self.token.clear();
        self.repeated_value = None;
        self.pending_repeats = 1;
        self.input_to_skip = SkippedInput::Nothing;
        self.cannot_be_name = false;
        self.looked_ahead = false;
        self.start = cursor.position();
        if cursor.peek().is_none() {
            return Scanned::EndOfFile;
        }
        let read = match data_type {
            DataType::Integer(kind) => self.read_integer(cursor, kind),
            DataType::Real(kind) => self.read_real(cursor, kind),
            DataType::Complex(kind) => self.read_complex(cursor, kind),
            DataType::Logical(_) => self.read_logical(cursor),
            DataType::Character(length) => self.read_character(cursor, length),
        };
        match read {
            Ok(field) if self.pending_repeats == 1 => {
                self.pending_repeats = 0;
                Scanned::Value(field)
            }
            Ok(field) => {
                self.repeated_value = Some((data_type, field));
                self.repeat_last_value(data_type)
            }
            Err(ReadEnd::Null) => {
                self.pending_repeats -= 1;
                Scanned::Null
            }
            Err(ReadEnd::EndOfFile) => Scanned::EndOfFile,
            Err(ReadEnd::Invalid(kind)) => {
                self.pending_repeats = 0;
                self.invalid_value(cursor, kind)
            }
        }
    }

    /// Returns the last value again for the next item, as a repeat count such as `3*1.0` requires.
    fn repeat_last_value(&mut self, data_type: DataType) -> Scanned {
        self.pending_repeats -= 1;
        let Some((saved_type, field)) = &self.repeated_value else { return Scanned::Null };
        if let (DataType::Character(saved_length), DataType::Character(length)) = (*saved_type, data_type)
            && saved_length != length
        {
            // A string that was truncated for a shorter variable is unknown for a longer one.
            let value = match &field.value {
                Some(Value::Character(text)) if !field.is_lossy => truncated_string(text, length, field.position).value,
                _ => None,
            };
            let field = Field { value, ..*field };
            if self.pending_repeats == 0 {
                self.repeated_value = None;
            }
            return Scanned::Value(field);
        }
        if *saved_type != data_type {
            let text = text_for_message(&self.token);
            return Scanned::Invalid(ValueFault {
                position: field.position,
                text,
                kind: ValueFaultKind::InvalidRepeat,
            });
        }
        if self.pending_repeats == 0 {
            return self.repeated_value.take().map_or(Scanned::Null, |(_, field)| Scanned::Value(field));
        }
        Scanned::Value(field.clone())
    }

    /// Ends the READ and skips the rest of the record. Returns false if the runtime would reach the end of the file.
    pub fn finish(&mut self, cursor: &mut Cursor<'_>) -> bool {
        self.drop_pending_repeats();
        if self.saw_line_end {
            // After a comma, the line end has been seen but not yet consumed.
            if cursor.peek() == Some(b'\n') && self.saw_comma {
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
        match std::mem::replace(&mut self.input_to_skip, SkippedInput::Nothing) {
            SkippedInput::Line => {
                cursor.skip_line();
            }
            SkippedInput::Character => cursor.advance(),
            SkippedInput::Nothing if self.looked_ahead => cursor.advance(),
            SkippedInput::Nothing => {}
        }
    }

    /// Skips a bad value, so that reading continues as if the value had been valid.
    pub fn recover(&mut self, cursor: &mut Cursor<'_>) {
        if std::mem::replace(&mut self.input_to_skip, SkippedInput::Nothing) == SkippedInput::Nothing {
            return;
        }
        let is_complex = self.token.first() == Some(&b'(') && !self.token.ends_with(b")");
        if is_complex {
            while !matches!(cursor.peek(), None | Some(b'\n' | b')')) {
                cursor.advance();
            }
        }
        while !self.ends_non_real(cursor.peek()) {
            cursor.advance();
        }
        self.skip_separator(cursor);
    }

    /// Skips blanks and records whether the line ends after them.
    #[inline]
    pub(super) fn skip_blanks(&mut self, cursor: &mut Cursor<'_>) {
        cursor.consume_while(is_blank, |_| {});
        self.saw_line_end = matches!(cursor.peek(), None | Some(b'\n'));
    }

    /// Skips the separator between two values, up to the end of the line.
    pub fn skip_separator(&mut self, cursor: &mut Cursor<'_>) {
        self.skip_blanks(cursor);
        self.saw_comma = false;
        self.looked_ahead = !matches!(cursor.peek(), Some(b'/' | b'\n'));
        match cursor.peek() {
            Some(b',') if self.decimal_comma => {}
            Some(b',' | b';') => {
                cursor.advance();
                self.saw_comma = true;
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
                    self.saw_line_end = false;
                }
            }
            Some(b'!') if self.in_namelist => {
                cursor.skip_line();
                self.saw_line_end = true;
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
                Some(b',') if !self.saw_comma => {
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
    fn invalid_value(&mut self, cursor: &mut Cursor<'_>, kind: ValueFaultKind) -> Scanned {
        if self.input_to_skip != SkippedInput::Nothing {
            let is_open = self.token.first() == Some(&b'(');
            for offset in 0..MAX_INVALID_BYTES {
                let byte = cursor.peek_at(offset);
                let is_end = if is_open { matches!(byte, None | Some(b'\n' | b'\r')) } else { is_separator(byte) };
                if is_end {
                    break;
                }
                self.token.extend(byte);
                if is_open && byte == Some(b')') {
                    break;
                }
            }
        }
        Scanned::Invalid(ValueFault { position: self.start, text: text_for_message(&self.token), kind })
    }

    /// Fails with a malformed value. The next character in the file is the first invalid character.
    pub(super) fn malformed<T>(&mut self, cursor: &mut Cursor<'_>) -> PartResult<T> {
        self.input_to_skip = SkippedInput::Line;
        Err(if cursor.peek().is_none() { ReadEnd::EndOfFile } else { ReadEnd::Invalid(ValueFaultKind::Malformed) })
    }

    /// Ends the reading of an item with a null value, which leaves the variable unchanged.
    pub(super) fn null<T>(&mut self, cursor: &mut Cursor<'_>) -> PartResult<T> {
        if cursor.peek().is_none() {
            return Err(ReadEnd::EndOfFile);
        }
        self.skip_separator(cursor);
        Err(ReadEnd::Null)
    }

    pub(super) fn field(&self, value: Option<Value>) -> Field {
        Field { value, position: self.start, is_lossy: false }
    }

    /// Consumes the next character and appends it to the text of the current value.
    #[inline]
    pub(super) fn take_byte(&mut self, cursor: &mut Cursor<'_>) -> Option<u8> {
        let byte = cursor.next_byte();
        self.token.extend(byte);
        byte
    }

    /// Consumes digits and appends them to the text of the current value.
    #[inline]
    pub(super) fn take_digits(&mut self, cursor: &mut Cursor<'_>) -> usize {
        let old_length = self.token.len();
        cursor.consume_while(|byte| byte.is_ascii_digit(), |digits| self.token.extend_from_slice(digits));
        self.token.len() - old_length
    }

    /// Returns whether a byte ends a value of any type other than real.
    pub(super) fn ends_non_real(&self, byte: Option<u8>) -> bool {
        is_separator(byte) || (self.in_namelist && byte == Some(b'!'))
    }

    /// Returns whether a byte ends a real value.
    pub(super) fn ends_real(&self, byte: Option<u8>) -> bool {
        self.ends_non_real(byte) && !(self.decimal_comma && byte == Some(b','))
    }
}

/// Truncates a string to the length of its variable.
pub(super) fn truncated_string(text: &[u8], length: Option<u32>, position: DataPosition) -> Field {
    let (retained_text, dropped_text) =
        text.split_at(length.map_or(text.len(), |length| text.len().min(length as usize)));
    Field { value: Some(Value::from_text(retained_text)), position, is_lossy: !trimmed(dropped_text).is_empty() }
}
