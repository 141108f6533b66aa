//! A sequential reader of a file. It buffers a window of bytes and tracks the current line and column.
//!
//! Memory does not grow with the file, because consumed bytes are dropped when the window is refilled. Only the
//! lookahead is retained, or one record for formatted input.

use std::io::Read;

/// The number of bytes that are read at once.
const CHUNK_BYTES: usize = 1 << 16;

/// A position in a data file. Both numbers count from 1, and columns count bytes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct DataPosition {
    pub line: u32,
    pub column: u32,
}

/// A data file and the position in it.
pub struct Cursor<'r> {
    reader: Box<dyn Read + Send + 'r>,
    window: Vec<u8>,
    /// The offset in the buffer of the next byte to consume.
    offset: usize,
    is_exhausted: bool,
    line: u32,
    /// The offset in the buffer of the first byte of the current line. The offset is negative if that byte has been
    /// dropped.
    line_start: isize,
    /// The offset in the buffer of the first byte of the previous line, if known.
    previous_line_start: Option<isize>,
    /// Whether the previous line stays in the buffer, so that BACKSPACE can return to it.
    pub keeps_lines: bool,
    /// The I/O error that stopped the reading, if any.
    failure: Option<std::io::Error>,
}

impl<'r> Cursor<'r> {
    pub fn new(reader: impl Read + Send + 'r) -> Self {
        Cursor {
            reader: Box::new(reader),
            window: Vec::with_capacity(CHUNK_BYTES),
            offset: 0,
            is_exhausted: false,
            line: 1,
            line_start: 0,
            previous_line_start: None,
            keeps_lines: false,
            failure: None,
        }
    }

    /// Creates a cursor whose reader is at the start of the line with this number.
    pub fn at_line(reader: impl Read + Send + 'r, line: u32) -> Self {
        Cursor { line, ..Cursor::new(reader) }
    }

    /// Moves to the start of the previous line. At the end of a file whose last line is unterminated, moves to the
    /// start of that last line. Returns false if the new position is unknown.
    pub fn backspace(&mut self) -> bool {
        let is_line_begun = self.offset as isize != self.line_start;
        let start = match (is_line_begun, self.peek()) {
            (true, Some(_)) => return false,
            (true, None) => self.line_start,
            (false, _) => {
                let Some(start) = self.previous_line_start.take() else { return false };
                self.line -= 1;
                start
            }
        };
        let Ok(offset) = usize::try_from(start) else { return false };
        (self.offset, self.line_start) = (offset, start);
        true
    }

    fn begin_line(&mut self) {
        self.line += 1;
        self.previous_line_start = Some(self.line_start);
        self.line_start = self.offset as isize;
    }

    /// Returns the next byte without consuming it, or `None` at the end of the file.
    #[inline]
    pub fn peek(&mut self) -> Option<u8> {
        self.window.get(self.offset).copied().or_else(|| self.peek_at(0))
    }

    /// Returns the byte `count` positions after the next unconsumed byte.
    #[inline]
    pub fn peek_at(&mut self, count: usize) -> Option<u8> {
        while self.offset + count >= self.window.len() {
            if !self.fill() {
                return None;
            }
        }
        self.window.get(self.offset + count).copied()
    }

    /// Consumes the next byte.
    #[inline]
    pub fn advance(&mut self) {
        if let Some(byte) = self.peek() {
            self.offset += 1;
            if byte == b'\n' {
                self.begin_line();
            }
        }
    }

    /// Consumes bytes while they satisfy a predicate, and passes them to `consumer` in chunks. The predicate must
    /// reject line ends.
    #[inline]
    pub fn consume_while(&mut self, predicate: impl Fn(u8) -> bool, mut consumer: impl FnMut(&[u8])) {
        while self.peek().is_some_and(&predicate) {
            let rest = &self.window[self.offset..];
            let count = rest.iter().position(|&byte| !predicate(byte)).unwrap_or(rest.len());
            consumer(&rest[..count]);
            self.offset += count;
        }
    }

    pub fn skip(&mut self, count: usize) {
        (0..count).for_each(|_| self.advance());
    }

    /// Consumes and returns the next byte.
    #[inline]
    pub fn next_byte(&mut self) -> Option<u8> {
        let byte = self.peek();
        self.advance();
        byte
    }

    #[inline]
    pub fn position(&self) -> DataPosition {
        DataPosition { line: self.line, column: (self.offset as isize - self.line_start) as u32 + 1 }
    }

    /// Returns the position of the byte `count` positions after the next unconsumed byte.
    pub fn position_ahead(&mut self, count: usize) -> DataPosition {
        let DataPosition { mut line, mut column } = self.position();
        for offset in 0..count {
            (line, column) = if self.peek_at(offset) == Some(b'\n') { (line + 1, 1) } else { (line, column + 1) };
        }
        DataPosition { line, column }
    }

    /// Returns the error that prevented reading the whole file, if any.
    pub fn take_failure(&mut self) -> Option<std::io::Error> {
        self.failure.take()
    }

    /// Consumes the rest of the line and its terminator. Returns false if the file ends first.
    pub fn skip_line(&mut self) -> bool {
        self.consume_line(&mut |_| {})
    }

    /// Moves the rest of the line into `line` and consumes its terminator. Returns false if the file ends first.
    pub fn take_line(&mut self, line: &mut Vec<u8>) -> bool {
        self.consume_line(&mut |bytes| line.extend_from_slice(bytes))
    }

    fn consume_line(&mut self, consumer: &mut dyn FnMut(&[u8])) -> bool {
        loop {
            if let Some(length) = memchr::memchr(b'\n', &self.window[self.offset..]) {
                consumer(&self.window[self.offset..self.offset + length]);
                self.offset += length + 1;
                self.begin_line();
                return true;
            }
            consumer(&self.window[self.offset..]);
            self.offset = self.window.len();
            if !self.fill() {
                return false;
            }
        }
    }

    /// Reads more bytes into the buffer. Returns false if no bytes remain.
    #[cold]
    fn fill(&mut self) -> bool {
        if self.is_exhausted {
            return false;
        }
        let start =
            if self.keeps_lines { self.previous_line_start.unwrap_or(self.line_start) } else { self.offset as isize };
        let dropped_count = usize::try_from(start).unwrap_or(self.offset);
        self.window.drain(..dropped_count);
        self.line_start -= dropped_count as isize;
        self.previous_line_start = self.previous_line_start.map(|start| start - dropped_count as isize);
        self.offset -= dropped_count;
        let old_length = self.window.len();
        self.window.resize(old_length + CHUNK_BYTES, 0);
        let count = loop {
            match self.reader.read(&mut self.window[old_length..]) {
                Err(error) if error.kind() == std::io::ErrorKind::Interrupted => {}
                Err(error) => {
                    self.failure = Some(error);
                    break 0;
                }
                Ok(count) => break count,
            }
        };
        self.window.truncate(old_length + count);
        self.is_exhausted = count == 0;
        count > 0
    }
}

impl std::fmt::Debug for Cursor<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Cursor").field("place", &self.position()).finish_non_exhaustive()
    }
}
