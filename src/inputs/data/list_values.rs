//! Scans the values of list-directed input: the syntax of each type, and the end of a value.

use super::cursor::Cursor;
use super::list::{ListReader, PartResult, ReadEnd, SkippedInput, is_separator, truncated_string};
use super::number;
use super::scanned::{Field, ValueFaultKind};
use crate::expression::Value;

/// The largest repeat count.
const MAX_REPEATS: u32 = 200_000_000;

impl ListReader {
    /// Consumes the `*` after the digits of a repeat count. Returns the offset in `token` at which the value begins.
    fn take_repeat(&mut self, cursor: &mut Cursor<'_>) -> PartResult<usize> {
        let count = std::str::from_utf8(&self.token).ok().and_then(|digits| digits.parse::<u32>().ok());
        self.take_byte(cursor);
        let Some(count @ 1..=MAX_REPEATS) = count else {
            return Err(ReadEnd::Invalid(ValueFaultKind::InvalidRepeat));
        };
        self.pending_repeats = count;
        Ok(self.token.len())
    }

    fn take_sign(&mut self, cursor: &mut Cursor<'_>) {
        if let Some(b'+' | b'-') = cursor.peek() {
            self.take_byte(cursor);
        }
    }

    pub(super) fn read_integer(&mut self, cursor: &mut Cursor<'_>, kind: u8) -> PartResult<Field> {
        let mut start = 0;
        match cursor.peek() {
            Some(b'+' | b'-') => {}
            Some(b'0'..=b'9') => {
                self.take_digits(cursor);
                match cursor.peek() {
                    Some(b'*') => {
                        start = self.take_repeat(cursor)?;
                        if self.ends_non_real(cursor.peek()) {
                            return self.null(cursor);
                        }
                    }
                    byte if self.ends_non_real(byte) => return self.convert_integer(cursor, start, kind),
                    _ => return self.malformed(cursor),
                }
            }
            byte if is_separator(byte) => return self.null(cursor),
            _ => return self.malformed(cursor),
        }
        self.take_sign(cursor);
        if self.take_digits(cursor) == 0 || !self.ends_non_real(cursor.peek()) {
            return self.malformed(cursor);
        }
        self.convert_integer(cursor, start, kind)
    }

    fn convert_integer(&mut self, cursor: &mut Cursor<'_>, start: usize, kind: u8) -> PartResult<Field> {
        let text = &self.token[start..];
        let is_negative = text.first() == Some(&b'-');
        let digits = text.strip_prefix(b"-").or(text.strip_prefix(b"+")).unwrap_or(text);
        let value = number::parse_integer(digits, is_negative, kind);
        self.skip_separator(cursor);
        Ok(self.field(Some(Value::Integer(value.map_err(ReadEnd::Invalid)?))))
    }

    pub(super) fn read_real(&mut self, cursor: &mut Cursor<'_>, kind: u8) -> PartResult<Field> {
        let mut start = 0;
        match cursor.peek() {
            Some(b'0'..=b'9') => {
                self.take_digits(cursor);
                if cursor.peek() == Some(b'*') {
                    start = self.take_repeat(cursor)?;
                    if self.ends_non_real(cursor.peek()) {
                        return self.null(cursor);
                    }
                    self.read_real_text(cursor, start)?;
                } else {
                    self.read_mantissa(cursor, true)?;
                }
            }
            byte if self.ends_real(byte) => return self.null(cursor),
            _ => self.read_real_text(cursor, start)?,
        }
        if !self.ends_real(cursor.peek()) {
            return self.malformed(cursor);
        }
        let real = self.convert_real(start, kind);
        self.skip_separator(cursor);
        let Some((value, is_lossy)) = real else {
            self.cannot_be_name = true;
            return Err(ReadEnd::Invalid(ValueFaultKind::Malformed));
        };
        Ok(Field { value: value.map(|value| Value::Real(value, kind)), position: self.start, is_lossy })
    }

    /// Reads an optional sign, followed by a number, an infinity or a NaN.
    fn read_real_text(&mut self, cursor: &mut Cursor<'_>, start: usize) -> PartResult<()> {
        self.take_sign(cursor);
        match cursor.peek() {
            Some(b'0'..=b'9') => {
                self.take_digits(cursor);
                self.read_mantissa(cursor, true)
            }
            Some(b'.') => self.read_mantissa(cursor, false),
            Some(b',') if self.decimal_comma => self.read_mantissa(cursor, false),
            Some(b'i' | b'I' | b'n' | b'N') => self.read_infinity_or_nan(cursor, start),
            _ => self.malformed(cursor),
        }
    }

    /// Reads the rest of a number after its integer digits.
    fn read_mantissa(&mut self, cursor: &mut Cursor<'_>, mut has_digits: bool) -> PartResult<()> {
        let next_byte = cursor.peek();
        if next_byte == Some(b'.') || (next_byte == Some(b',') && self.decimal_comma) {
            cursor.advance();
            self.token.push(b'.');
            has_digits |= self.take_digits(cursor) > 0;
        }
        match cursor.peek() {
            Some(b'e' | b'E' | b'd' | b'D' | b'q' | b'Q') => {
                cursor.advance();
                self.token.push(b'e');
                self.take_sign(cursor);
            }
            Some(b'+' | b'-') => {
                self.token.push(b'e');
                self.take_byte(cursor);
            }
            byte if has_digits || self.ends_real(byte) || byte == Some(b')') => return Ok(()),
            _ => return self.malformed(cursor),
        }
        self.cannot_be_name = self.take_digits(cursor) == 0;
        if self.cannot_be_name { self.malformed(cursor) } else { Ok(()) }
    }

    /// Reads INF, INFINITY, NAN or NAN(…).
    fn read_infinity_or_nan(&mut self, cursor: &mut Cursor<'_>, start: usize) -> PartResult<()> {
        while matches!(cursor.peek(), Some(byte) if byte.is_ascii_alphabetic()) {
            self.take_byte(cursor);
        }
        let text = self.token[start..].to_ascii_lowercase();
        let text = text.strip_prefix(b"-").or(text.strip_prefix(b"+")).unwrap_or(&text).to_vec();
        match text.as_slice() {
            b"inf" | b"infinity" => Ok(()),
            b"nan" => {
                if cursor.peek() == Some(b'(') {
                    while !matches!(cursor.peek(), Some(b')')) {
                        if is_separator(cursor.peek()) {
                            return self.malformed(cursor);
                        }
                        cursor.advance();
                    }
                    cursor.advance();
                }
                Ok(())
            }
            _ => {
                self.cannot_be_name = true;
                self.malformed(cursor)
            }
        }
    }

    /// Converts the characters that were read to a real number, starting at an offset. Also returns whether a finite
    /// number has overflowed to infinity.
    fn convert_real(&self, start: usize, kind: u8) -> Option<(Option<f64>, bool)> {
        let text = &self.token[start..];
        let value = number::parse_real(text, kind).ok()?;
        Some((value, value.is_some_and(f64::is_infinite) && text.iter().any(u8::is_ascii_digit)))
    }

    /// Reads a repeat count before a logical or complex value. A repeated null value such as `3*` ends the item.
    fn read_repeat_count(&mut self, cursor: &mut Cursor<'_>) -> PartResult<()> {
        match cursor.peek() {
            Some(b'0'..=b'9') => {
                self.read_count_digits(cursor)?;
                if cursor.peek() != Some(b'*') {
                    let fault = match self.malformed(cursor) {
                        Err(ReadEnd::Invalid(_)) => Err(ReadEnd::Invalid(ValueFaultKind::InvalidRepeat)),
                        fault => fault,
                    };
                    // The runtime skips a line from here, whether or not the current one ends here.
                    if cursor.peek() == Some(b'\n') {
                        cursor.advance();
                    }
                    return fault;
                }
                self.take_repeat(cursor)?;
                self.cannot_be_name = self.in_namelist && cursor.peek() == Some(b'!');
                if is_separator(cursor.peek()) { self.null(cursor) } else { Ok(()) }
            }
            byte if self.ends_non_real(byte) => self.null(cursor),
            _ => Ok(()),
        }
    }

    /// Reads the digits of a repeat count, and stops if the count becomes too large.
    fn read_count_digits(&mut self, cursor: &mut Cursor<'_>) -> PartResult<()> {
        let mut count = 0;
        while let Some(byte @ b'0'..=b'9') = cursor.peek() {
            self.take_byte(cursor);
            count = 10 * count + u32::from(byte - b'0');
            if count > MAX_REPEATS {
                return Err(ReadEnd::Invalid(ValueFaultKind::InvalidRepeat));
            }
        }
        Ok(())
    }

    pub(super) fn read_logical(&mut self, cursor: &mut Cursor<'_>) -> PartResult<Field> {
        self.read_repeat_count(cursor)?;
        let has_point = cursor.peek() == Some(b'.');
        if has_point {
            self.take_byte(cursor);
        }
        let value = match cursor.peek() {
            Some(b't' | b'T') => true,
            Some(b'f' | b'F') => false,
            _ => return self.malformed(cursor),
        };
        self.take_byte(cursor);
        let is_word = !has_point && !is_separator(cursor.peek());
        while !self.ends_non_real(cursor.peek()) {
            self.take_byte(cursor);
        }
        if is_word && !self.in_namelist {
            // After `true`, the runtime consumes any one character as the whole separator.
            self.saw_line_end = matches!(cursor.peek(), None | Some(b'\n'));
            cursor.advance();
        } else {
            self.skip_separator(cursor);
        }
        Ok(self.field(Some(Value::Logical(value))))
    }

    pub(super) fn read_complex(&mut self, cursor: &mut Cursor<'_>, kind: u8) -> PartResult<Field> {
        self.read_repeat_count(cursor)?;
        self.expect_byte(cursor, b'(')?;
        let (real, real_overflows) = self.read_complex_part(cursor, kind)?;
        self.expect_byte(cursor, if self.decimal_comma { b';' } else { b',' })?;
        let (imaginary, imaginary_overflows) = self.read_complex_part(cursor, kind)?;
        self.expect_byte(cursor, b')')?;
        if !is_separator(cursor.peek()) {
            return self.malformed(cursor);
        }
        self.skip_separator(cursor);
        let value = real.zip(imaginary).map(|(real, imaginary)| Value::Complex(real, imaginary, kind));
        Ok(Field { value, position: self.start, is_lossy: real_overflows || imaginary_overflows })
    }

    fn expect_byte(&mut self, cursor: &mut Cursor<'_>, expected: u8) -> PartResult<()> {
        if cursor.peek() != Some(expected) {
            return self.malformed(cursor);
        }
        self.take_byte(cursor);
        Ok(())
    }

    /// Reads the real or imaginary part of a complex value, with the blanks and line ends around it.
    fn read_complex_part(&mut self, cursor: &mut Cursor<'_>, kind: u8) -> PartResult<(Option<f64>, bool)> {
        self.skip_blanks_and_lines(cursor);
        let start = self.token.len();
        self.read_real_text(cursor, start)?;
        let next = cursor.peek();
        if !is_separator(next) && next != Some(b')') {
            return self.malformed(cursor);
        }
        let Some(part) = self.convert_real(start, kind) else { return self.malformed(cursor) };
        self.skip_blanks_and_lines(cursor);
        Ok(part)
    }

    fn skip_blanks_and_lines(&mut self, cursor: &mut Cursor<'_>) {
        while let Some(byte @ (b' ' | b'\t' | b'\r' | b'\n')) = cursor.peek() {
            self.token.push(byte);
            cursor.advance();
        }
    }

    pub(super) fn read_character(&mut self, cursor: &mut Cursor<'_>, length: Option<u32>) -> PartResult<Field> {
        let mut start = 0;
        if self.take_digits(cursor) > 0 && cursor.peek() == Some(b'*') {
            start = self.take_repeat(cursor)?;
        }
        // Digits that are not a repeat count begin an unquoted string.
        if self.token.len() == start {
            match cursor.peek() {
                Some(quote @ (b'\'' | b'"')) => return self.read_quoted_string(cursor, start, quote, length),
                byte if is_separator(byte) => return self.null(cursor),
                _ => {}
            }
        }
        while !is_separator(cursor.peek()) {
            self.take_byte(cursor);
        }
        self.skip_separator(cursor);
        Ok(truncated_string(&self.token[start..], length, self.start))
    }

    /// Reads a quoted string. Characters that do not fit into the variable are dropped.
    fn read_quoted_string(
        &mut self,
        cursor: &mut Cursor<'_>,
        start: usize,
        quote: u8,
        length: Option<u32>,
    ) -> PartResult<Field> {
        cursor.advance();
        let max_length = start + length.map_or(usize::MAX >> 1, |length| length as usize) + 1;
        let mut drops_only_blanks = true;
        let mut is_closed = false;
        while let Some(byte) = cursor.next_byte() {
            if byte == quote {
                if cursor.peek() != Some(quote) {
                    is_closed = true;
                    break;
                }
                cursor.advance();
            } else if matches!(byte, b'\n' | b'\r') {
                continue;
            }
            if self.token.len() < max_length {
                self.token.push(byte);
            } else {
                drops_only_blanks &= byte == b' ';
            }
        }
        if !self.ends_non_real(cursor.peek()) {
            self.input_to_skip = SkippedInput::Character;
            self.cannot_be_name = true;
            return Err(ReadEnd::Invalid(ValueFaultKind::Malformed));
        }
        let is_end = cursor.peek().is_none();
        self.skip_separator(cursor);
        self.saw_line_end |= is_end;
        let field = truncated_string(&self.token[start..], length, self.start);
        // For an unterminated string, only the missing quote is worth reporting.
        Ok(Field { is_lossy: is_closed && (field.is_lossy || !drops_only_blanks), ..field })
    }
}
