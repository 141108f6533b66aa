//! Namelist input (Fortran 2023, 13.11.3), as gfortran's runtime reads it. Names may have components and subscripts.
//! Values may be repeated or omitted, and may end before the array does.

use super::cursor::{Cursor, DataPosition};
use super::list::{ListReader, is_blank, is_separator};
use super::namelist_names::{
    GroupVariables, MAX_NAME_LENGTH, NameFault, NameTargets, NamelistVariable, PeekedName, peek_name, read_name,
};
use super::scanned::{Scanned, ValueFault, ValueFaultKind, text_for_message};
use crate::expression::DataType;

/// The variable, array element or substring to which a namelist value is assigned.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct NamelistElement {
    /// The index of the variable in the namelist group.
    pub variable: usize,
    /// The index of the element in array element order, if it is known.
    pub element_index: Option<usize>,
    /// The substring range, if any: its first and last character, from 1.
    pub substring: Option<(usize, usize)>,
}

/// A value or a fault that the reader encounters in a namelist group.
#[derive(Clone, PartialEq, Debug)]
pub enum NamelistEvent {
    /// The value for an element of a variable.
    Value(NamelistElement, Scanned),
    /// An invalid value that the runtime skips without an error, because a name or the end of the group follows the
    /// value. The next event is a null value.
    Ignored(usize, ValueFault),
    /// A name that is not in the group.
    UnknownName(DataPosition, String),
    /// A subscript that is out of bounds, or a parenthesis after a scalar.
    Subscript(usize, DataPosition, String),
    /// More values than a variable has elements.
    TooManyValues(usize, DataPosition, String),
    /// Text that is neither a name nor a value.
    Malformed(DataPosition, String),
}

/// The I/O condition (error or end of file) that the runtime raises for an invalid group.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum IoCondition {
    Error,
    /// End of file, because the runtime searches for a name and finds none.
    EndOfFile,
}

/// The point up to which a namelist group was read.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum GroupEnd {
    Complete,
    /// The file ends on the line of the group's terminator, without a line end. The runtime reports end of file.
    NoLineEnd,
    /// The file ends before the group, or inside it.
    EndOfFile,
}

/// The result of reading a namelist group.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct GroupRead {
    pub end: GroupEnd,
    /// The I/O condition (error or end of file) that the runtime raises at the first fault, if any.
    pub io_condition: Option<IoCondition>,
}

/// Reads the next occurrence of a group.
pub fn read_group(
    cursor: &mut Cursor<'_>,
    group: &str,
    variables: &[NamelistVariable],
    decimal_comma: bool,
    on_event: &mut dyn FnMut(NamelistEvent),
) -> GroupRead {
    if !find_group(cursor, group) {
        return GroupRead { end: GroupEnd::EndOfFile, io_condition: None };
    }
    let list = ListReader::for_namelist(decimal_comma);
    let variables = &GroupVariables::new(variables);
    let mut reader =
        GroupReader { cursor, list, variables, on_event, preceding: Preceding::Nothing, io_condition: None };
    let is_closed = reader.read_assignments();
    let io_condition = reader.io_condition;
    let end = match (is_closed, cursor.skip_line()) {
        (true, true) => GroupEnd::Complete,
        (true, false) => GroupEnd::NoLineEnd,
        (false, _) => GroupEnd::EndOfFile,
    };
    GroupRead { end, io_condition }
}

/// Finds the start of a namelist group and moves past the group's name.
fn find_group(cursor: &mut Cursor<'_>, group: &str) -> bool {
    while let Some(byte) = cursor.next_byte() {
        match byte {
            b'!' => {
                cursor.skip_line();
            }
            b'&' | b'$' => {
                let is_named = group.bytes().enumerate().all(|(index, expected)| {
                    cursor.peek_at(index).is_some_and(|byte| byte.to_ascii_lowercase() == expected)
                });
                let next_byte = cursor.peek_at(group.len());
                if is_named && (is_separator(next_byte) || next_byte == Some(b'!')) {
                    cursor.skip(group.len());
                    return true;
                }
            }
            _ => {}
        }
    }
    false
}

struct GroupReader<'g, 'r> {
    cursor: &'g mut Cursor<'r>,
    list: ListReader,
    variables: &'g GroupVariables<'g>,
    on_event: &'g mut dyn FnMut(NamelistEvent),
    /// The kind of input that precedes the next word.
    preceding: Preceding,
    /// The I/O condition (error or end of file) that the runtime raises at the first fault, if any.
    io_condition: Option<IoCondition>,
}

/// The kind of input that precedes a word in a namelist group.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Preceding {
    Nothing,
    /// The values of a variable.
    Values(usize),
    /// A fault that has been reported.
    Fault,
}

impl GroupReader<'_, '_> {
    fn emit(&mut self, event: NamelistEvent) {
        self.io_condition.get_or_insert(IoCondition::Error);
        (self.on_event)(event);
    }

    /// Records the I/O condition for the first fault. The runtime reads the next word as a name, so the condition is
    /// end of file if the file ends inside that word, and an error otherwise.
    fn record_io_condition(&mut self) {
        let end = if peek_name(self.cursor, 0).is_none() { IoCondition::EndOfFile } else { IoCondition::Error };
        self.io_condition.get_or_insert(end);
    }

    /// Reads names and values up to the end of the group. Returns false if the file ends first.
    fn read_assignments(&mut self) -> bool {
        self.list.skip_separator(self.cursor);
        while !self.list.is_complete() {
            self.list.skip_separator(self.cursor);
            let is_open = !self.list.is_complete() && self.list.saw_line_end;
            if is_open && !self.list.finish_separator(self.cursor) {
                return false;
            }
            if self.list.is_complete() {
                break;
            }
            match self.cursor.peek() {
                None => return false,
                Some(b'/') => {
                    self.cursor.advance();
                    break;
                }
                Some(b'&' | b'$') => {
                    self.consume_terminator();
                    break;
                }
                Some(b'?') => self.cursor.advance(),
                Some(_) => {
                    if !self.read_assignment() {
                        return false;
                    }
                }
            }
        }
        true
    }

    /// Consumes the terminator `&end` or `$end`.
    fn consume_terminator(&mut self) {
        let position = self.cursor.position();
        let is_end = (1..).zip(b"end").all(|(offset, letter)| {
            self.cursor.peek_at(offset).is_some_and(|byte| byte.to_ascii_lowercase() == *letter)
        });
        if is_end {
            self.cursor.skip(4);
        } else {
            let text = self.skip_word();
            self.emit(NamelistEvent::Malformed(position, text));
        }
    }

    /// Skips at least one character, up to a separator, and returns the skipped text.
    fn skip_word(&mut self) -> String {
        let mut text = Vec::new();
        while let Some(byte) = self.cursor.peek() {
            if !text.is_empty() && (is_separator(Some(byte)) || byte == b'!') {
                break;
            }
            text.push(byte);
            self.cursor.advance();
        }
        text_for_message(&text)
    }

    /// Reads a variable name and the values assigned to it. Returns false if the file ends first.
    fn read_assignment(&mut self) -> bool {
        let next_name = peek_name(self.cursor, 0);
        let is_name = next_name.as_ref().is_some_and(|name| {
            is_name_start(name.text.bytes().next().unwrap_or(b' '))
                && (self.variables.has_name(&name.text) || self.is_followed_by_equals(name.first))
        });
        let first = next_name.as_ref().map_or(0, |name| name.first);
        if !is_name {
            self.skip_surplus_value(first);
            return true;
        }
        let position = self.cursor.position_ahead(first);
        let word = self.word_ahead(first);
        let targets = match read_name(self.cursor, self.variables) {
            Ok(targets) => targets,
            Err(NameFault::EndOfFile) => return false,
            Err(fault) => {
                self.report_invalid_name(fault, position, word);
                return true;
            }
        };
        self.list.skip_separator(self.cursor);
        if !self.list.is_complete() && self.list.saw_line_end && !self.list.finish_separator(self.cursor) {
            return false;
        }
        if self.list.is_complete() {
            return true;
        }
        if self.cursor.peek() != Some(b'=') {
            self.emit(NamelistEvent::Malformed(position, word));
            return true;
        }
        self.cursor.advance();
        self.read_values(&targets);
        self.preceding = targets.runs.last().map_or(Preceding::Nothing, |run| Preceding::Values(run.variable));
        true
    }

    /// Reports an invalid variable name and moves past the `=` that follows it.
    fn report_invalid_name(&mut self, fault: NameFault, position: DataPosition, word: String) {
        self.emit(match fault {
            NameFault::Unknown(path) => {
                let is_known = self.variables.has_name(path.first_name());
                NamelistEvent::UnknownName(position, if is_known { path.to_string() } else { word.clone() })
            }
            NameFault::Subscript(variable, position, text) => NamelistEvent::Subscript(variable, position, text),
            NameFault::Malformed(position) => NamelistEvent::Malformed(position, "(".to_owned()),
            NameFault::EndOfFile => return,
        });
        if self.cursor.position() <= position {
            self.skip_separators();
            self.cursor.skip(word.len());
        }
        let mut offset = 0;
        while let Some(byte) = self.cursor.peek_at(offset) {
            match byte {
                b'=' => {
                    self.cursor.skip(offset + 1);
                    break;
                }
                b'\n' | b'/' | b'!' | b'\'' | b'"' | b'&' | b'$' => break,
                _ => offset += 1,
            }
        }
        self.list.drop_pending_repeats();
        self.preceding = Preceding::Fault;
    }

    /// Skips a surplus value, for which the variable has no element left. Only the first surplus value is reported.
    fn skip_surplus_value(&mut self, first: usize) {
        self.record_io_condition();
        self.cursor.skip(first);
        self.skip_separators();
        let position = self.cursor.position();
        let text = self.word_ahead(0);
        match std::mem::replace(&mut self.preceding, Preceding::Fault) {
            Preceding::Values(variable) => self.emit(NamelistEvent::TooManyValues(variable, position, text)),
            Preceding::Nothing => self.emit(NamelistEvent::Malformed(position, text)),
            Preceding::Fault => {}
        }
        match self.cursor.peek() {
            None | Some(b'/' | b'&' | b'$') => {}
            Some(b'\'' | b'"') => {
                self.list.read_new_value(self.cursor, DataType::Character(None));
                self.list.drop_pending_repeats();
            }
            Some(_) => {
                self.skip_word();
            }
        }
    }

    fn skip_separators(&mut self) {
        while self.cursor.peek().is_some_and(|byte| is_separator(Some(byte)) && byte != b'/') {
            self.cursor.advance();
        }
    }

    /// Reads the values after `=`, up to the next name.
    fn read_values(&mut self, targets: &NameTargets) {
        let first = match targets.runs.first() {
            Some(first) if targets.is_unbounded => first,
            _ => return self.fill_elements(targets, false),
        };
        loop {
            let start = self.cursor.position();
            self.fill_elements(targets, true);
            if self.cursor.position() == start || !self.is_value_next(self.variables[first.variable].data_type) {
                break;
            }
        }
    }

    /// Reads values for the array elements that a name denotes. `has_more` is true if further elements may follow.
    fn fill_elements(&mut self, targets: &NameTargets, has_more: bool) {
        for (index, run) in targets.runs.iter().enumerate() {
            let is_last = index + 1 == targets.runs.len() && !has_more;
            self.list.drop_pending_repeats();
            if index > 0 && self.list.saw_line_end && !self.list.is_complete() {
                self.list.finish_separator(self.cursor);
            }
            self.list.skip_blanks(self.cursor);
            let mut indices = run.indices(&self.variables[run.variable]);
            loop {
                let number = indices.next();
                if (number.is_none() && run.has_end()) || !self.is_value_next(self.variables[run.variable].data_type) {
                    break;
                }
                let element = NamelistElement {
                    variable: run.variable,
                    element_index: number.flatten(),
                    substring: targets.substring,
                };
                let is_repeated = self.list.pending_repeats > 0;
                let declared_type = self.variables[run.variable].data_type;
                let is_text = matches!(declared_type, DataType::Character(_));
                // The runtime leaves a value that is not a string for the next component.
                if is_text && !is_repeated && (self.cursor.peek() == Some(b'!') || !is_last && !self.is_text_next()) {
                    break;
                }
                let data_type = match (declared_type, targets.substring) {
                    (DataType::Character(_), Some((first, last))) => {
                        DataType::Character(u32::try_from(last + 1 - first).ok())
                    }
                    _ => declared_type,
                };
                let input = self.read_value(run.variable, data_type, is_repeated);
                (self.on_event)(NamelistEvent::Value(element, input));
                // Without bounds, further repetitions cannot be wrong, and there may be millions of them.
                if is_repeated && !run.has_end() {
                    self.list.drop_pending_repeats();
                }
            }
            if self.list.pending_repeats > 0 {
                let position = self.cursor.position();
                self.list.drop_pending_repeats();
                self.emit(NamelistEvent::TooManyValues(run.variable, position, String::new()));
            }
        }
    }

    /// Returns whether a value comes next, rather than a name or the end of the group.
    fn is_value_next(&mut self, data_type: DataType) -> bool {
        if self.list.pending_repeats > 0 {
            return true;
        }
        if self.list.is_complete() || (self.list.saw_line_end && !self.list.finish_separator(self.cursor)) {
            return false;
        }
        let is_end = self.list.is_complete() || matches!(self.cursor.peek(), None | Some(b'&' | b'$'));
        !is_end && !self.is_name_ahead(data_type)
    }

    fn read_value(&mut self, variable: usize, data_type: DataType, is_repeated: bool) -> Scanned {
        if is_repeated {
            return self.list.read_item(self.cursor, data_type);
        }
        if matches!(data_type, DataType::Character(_)) && !self.is_text_next() {
            return Scanned::Invalid(self.unquoted_string_fault());
        }
        if self.cursor.peek() == Some(b'!') {
            // The runtime treats a comment as a null value.
            self.list.skip_separator(self.cursor);
            return Scanned::Null;
        }
        if self.must_be_name(data_type) {
            self.record_io_condition();
        }
        let input = self.list.read_new_value(self.cursor, data_type);
        if input == Scanned::EndOfFile {
            self.io_condition.get_or_insert(IoCondition::EndOfFile);
        }
        let Scanned::Invalid(fault) = &input else { return input };
        if fault.kind != ValueFaultKind::Malformed || self.list.cannot_be_name {
            self.io_condition.get_or_insert(IoCondition::Error);
        } else if let Some(end) = self.io_condition_after_value() {
            self.io_condition.get_or_insert(end);
        } else {
            self.list.drop_pending_repeats();
            (self.on_event)(NamelistEvent::Ignored(variable, fault.clone()));
            return Scanned::Null;
        }
        self.list.recover(self.cursor);
        input
    }

    /// Returns the I/O condition that the runtime raises for the invalid value just read. Returns `None` if a variable
    /// name or the end of the group comes next.
    fn io_condition_after_value(&mut self) -> Option<IoCondition> {
        let offset = self.offset_after_separators();
        if matches!(self.cursor.peek_at(offset), Some(b'/' | b'&' | b'$')) {
            return None;
        }
        match peek_name(self.cursor, offset) {
            None => Some(IoCondition::EndOfFile),
            Some(next_name) if self.variables.has_name(&next_name.text) => None,
            Some(_) => Some(IoCondition::Error),
        }
    }

    /// Looks ahead, and returns the offset of the first byte after the next value separators.
    fn offset_after_separators(&mut self) -> usize {
        let mut offset = self.offset_after_blanks(0);
        let mut has_comma = false;
        let mut is_line_end = false;
        match self.cursor.peek_at(offset) {
            Some(b',') if self.list.decimal_comma => {}
            Some(b',' | b';') => {
                has_comma = true;
                offset = self.offset_after_blanks(offset + 1);
                is_line_end = self.cursor.peek_at(offset) == Some(b'\n');
            }
            Some(b'!') => {
                offset = self.next_line_offset(offset);
                is_line_end = true;
            }
            Some(b'\n') => offset = self.offset_after_blank_lines(offset),
            _ => {}
        }
        while is_line_end {
            offset = self.offset_after_blanks(offset);
            match self.cursor.peek_at(offset) {
                Some(b',') if !has_comma => {
                    offset = self.offset_after_blanks(offset + 1);
                    is_line_end = self.cursor.peek_at(offset) == Some(b'\n');
                }
                Some(b'\n') => offset += 1,
                Some(b'!') => offset = self.next_line_offset(offset),
                _ => is_line_end = false,
            }
        }
        offset
    }

    /// Looks ahead from `offset`, and returns the offset of the first byte after any blanks, line ends and comments.
    fn offset_after_blank_lines(&mut self, mut offset: usize) -> usize {
        loop {
            offset = self.offset_after_blanks(offset);
            match self.cursor.peek_at(offset) {
                Some(b'\n') => offset += 1,
                Some(b'!') => offset = self.next_line_offset(offset),
                _ => return offset,
            }
        }
    }

    /// Looks ahead from `offset`, and returns the offset of the first byte that is not a blank.
    fn offset_after_blanks(&mut self, mut offset: usize) -> usize {
        while self.cursor.peek_at(offset).is_some_and(is_blank) {
            offset += 1;
        }
        offset
    }

    /// Looks ahead from `offset`, and returns the offset at which the next line starts.
    fn next_line_offset(&mut self, mut offset: usize) -> usize {
        while let Some(byte) = self.cursor.peek_at(offset) {
            offset += 1;
            if byte == b'\n' {
                break;
            }
        }
        offset
    }

    /// Returns whether the next value is read as a string: it is quoted, begins with a digit, or is null.
    fn is_text_next(&mut self) -> bool {
        let first = self.cursor.peek();
        matches!(first, Some(b'\'' | b'"' | b'0'..=b'9')) || is_separator(first)
    }

    /// Returns the fault for an unquoted value of a character variable.
    fn unquoted_string_fault(&mut self) -> ValueFault {
        self.record_io_condition();
        let position = self.cursor.position();
        let text = self.skip_word();
        self.list.skip_separator(self.cursor);
        ValueFault { position, text, kind: ValueFaultKind::Malformed }
    }

    /// Returns the word that begins `first` bytes ahead.
    fn word_ahead(&mut self, first: usize) -> String {
        let mut text = Vec::new();
        let is_word_byte = |byte: &u8| !is_separator(Some(*byte)) && !matches!(byte, b'=' | b'!');
        while let Some(byte) = self.cursor.peek_at(first + text.len()).filter(is_word_byte) {
            text.push(byte);
            if text.len() >= MAX_NAME_LENGTH {
                break;
            }
        }
        text_for_message(&text)
    }

    /// Returns whether a name and `=` come next, rather than a value.
    fn is_name_ahead(&mut self, data_type: DataType) -> bool {
        let Some(first) = self.cursor.peek().filter(|&byte| is_name_start(byte)) else { return false };
        let may_be_value = match data_type {
            DataType::Logical(_) => matches!(first, b't' | b'T' | b'f' | b'F'),
            DataType::Real(_) => !self.must_be_name(data_type),
            DataType::Integer(_) | DataType::Complex(_) | DataType::Character(_) => false,
        };
        if may_be_value && matches!(data_type, DataType::Logical(_)) {
            // The runtime looks for `=` only after one word.
            let end = (0..MAX_NAME_LENGTH).find(|&offset| {
                matches!(self.cursor.peek_at(offset), Some(b'=')) || is_separator(self.cursor.peek_at(offset))
            });
            let next = end.map(|end| self.offset_after_blank_lines(end));
            return next.is_some_and(|next| self.cursor.peek_at(next) == Some(b'='));
        }
        let is_known = |next_name: PeekedName| self.variables.has_name(&next_name.text);
        self.is_followed_by_equals(0) || (!may_be_value && peek_name(self.cursor, 0).is_some_and(is_known))
    }

    /// Returns whether a real is expected but the input continues with letters other than `inf`, `infinity` or `nan`.
    /// Such letters must be a variable name.
    fn must_be_name(&mut self, data_type: DataType) -> bool {
        let letters = self.letters_ahead();
        let is_number = matches!(letters.as_str(), "" | "inf" | "infinity" | "nan");
        matches!(data_type, DataType::Real(_)) && !is_number
    }

    /// Returns the next letters, in lower case.
    fn letters_ahead(&mut self) -> String {
        let mut text = String::new();
        while let Some(byte) = self.cursor.peek_at(text.len()).filter(u8::is_ascii_alphabetic) {
            text.push(char::from(byte.to_ascii_lowercase()));
        }
        text
    }

    /// Returns whether the word `first` bytes ahead is followed by `=`, possibly after subscripts and components.
    fn is_followed_by_equals(&mut self, first: usize) -> bool {
        let mut offset = first;
        let mut depth = 0;
        while offset < first + MAX_NAME_LENGTH {
            match self.cursor.peek_at(offset) {
                Some(b'(') => depth += 1,
                Some(b')') => depth -= 1,
                Some(byte) if is_name_character(byte) || byte == b'%' => {}
                Some(b' ' | b'\t' | b',' | b':' | b'+' | b'-') if depth > 0 => {}
                _ => break,
            }
            offset += 1;
        }
        offset = self.offset_after_blank_lines(offset);
        depth == 0 && self.cursor.peek_at(offset) == Some(b'=')
    }
}

pub(crate) fn is_name_start(byte: u8) -> bool {
    byte.is_ascii_alphabetic() || byte == b'_'
}

pub(crate) fn is_name_character(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || byte == b'_' || byte == b'$'
}
