//! Formatted input (Fortran 2023, 13.3 to 13.8): reads the fields of records by edit descriptors, as gfortran's runtime
//! does.

use camfort_source::limits;
use camfort_syntax::format::{DataEdit, EditDescriptor, FormatItem, FormatSpecification};
use camfort_syntax::intrinsics::largest_integer;

use super::cursor::{Cursor, DataPosition};
use super::number;
use super::scanned::{Field, Scanned, ValueFault, ValueFaultKind, text_for_message};
use crate::expression::{DataType, Value, trimmed};

/// A format as a flat sequence of steps, with jumps for its groups.
#[derive(Clone, PartialEq, Debug)]
pub struct FormatSteps {
    steps: Vec<FormatAction>,
    /// The step at which format reversion restarts, or `None` if no data edit descriptor follows that step.
    reversion_step: Option<usize>,
}

#[derive(Clone, PartialEq, Debug)]
enum FormatAction {
    Edit(EditDescriptor),
    /// Begins a parenthesised group with this repeat count.
    BeginGroup(u32),
    /// Ends a parenthesised group. Holds the index of the step that begins the group.
    EndGroup(usize),
}

impl FormatSteps {
    pub fn new(format: &FormatSpecification) -> Self {
        let mut steps = Vec::new();
        let mut reversion_step = 0;
        for (index, item) in format.items.iter().enumerate() {
            if index == format.reversion_index() {
                reversion_step = steps.len();
            }
            push_item(&mut steps, item);
        }
        let reversion_step = format.has_data_descriptor(format.reversion_index()).then_some(reversion_step);
        FormatSteps { steps, reversion_step }
    }
}

fn push_item(steps: &mut Vec<FormatAction>, item: &FormatItem) {
    let repeat_count = item.repeat.unwrap_or(u32::MAX);
    let group_start = steps.len();
    if repeat_count != 1 {
        steps.push(FormatAction::BeginGroup(repeat_count));
    }
    match &item.edit {
        EditDescriptor::Group(items) => items.iter().for_each(|item| push_item(steps, item)),
        descriptor => steps.push(FormatAction::Edit(descriptor.clone())),
    }
    if repeat_count != 1 {
        steps.push(FormatAction::EndGroup(group_start));
    }
}

/// Reads the items of one formatted READ.
#[derive(Debug, Default)]
pub struct FormattedReader {
    record: Vec<u8>,
    /// The position of the record's first character, or `None` if the record has not been read yet.
    start: Option<DataPosition>,
    /// Whether the record is the last in the file and has no line terminator.
    is_unterminated: bool,
    /// Whether anything was read from the current record.
    is_used: bool,
    /// The column of the next field, from 0.
    column: usize,
    /// The number of fields in the record that were terminated by a comma. The runtime does not count these commas as
    /// columns.
    commas: usize,
    step: usize,
    /// The number of remaining repetitions of each format group that is being executed.
    remaining_repeats: Vec<u32>,
    blank_zero: bool,
    decimal_comma: bool,
    /// Whether the READ has requested at least one input item.
    has_begun: bool,
    scale: i32,
    control_count: usize,
}

/// The maximum number of control descriptors and repetitions in one READ.
const MAX_CONTROLS: usize = 1 << 24;

/// The largest exponent that a field may hold.
const MAX_EXPONENT: i64 = 9999;

/// The result of converting a numeric field.
type NumberResult<T> = Result<T, ValueFaultKind>;

impl FormattedReader {
    /// Resets the reader for another READ statement.
    pub fn restart(&mut self, decimal_comma: bool, blank_zero: bool) {
        self.start = None;
        self.step = 0;
        self.remaining_repeats.clear();
        self.blank_zero = blank_zero;
        self.decimal_comma = decimal_comma;
        self.has_begun = false;
        self.scale = 0;
        self.control_count = 0;
    }

    /// Returns the column of the record, from 1, at which the last field has ended.
    pub fn end_column(&self) -> u32 {
        self.position(self.column).column
    }

    /// Returns the number of control descriptors that the reader has executed.
    pub fn control_count(&self) -> usize {
        self.control_count
    }

    /// Returns whether the format has too many repetitions to be executed.
    pub fn has_given_up(&self) -> bool {
        self.control_count > MAX_CONTROLS
    }

    pub fn read_item(&mut self, cursor: &mut Cursor<'_>, format: &FormatSteps, data_type: DataType) -> Scanned {
        // Except for the first item, the runtime reads the decimal mode before it executes the preceding control
        // descriptors.
        let mode_before = self.decimal_comma;
        let descriptor = self.next_edit(cursor, format);
        let decimal_comma = if std::mem::replace(&mut self.has_begun, true) { mode_before } else { self.decimal_comma };
        let Some(descriptor) = descriptor else {
            // The format has no descriptor left, or the file has no record left.
            let Some(position) = self.start else { return Scanned::EndOfFile };
            return Scanned::Value(Field { value: None, position, is_lossy: false });
        };
        if !self.load_record(cursor) {
            return Scanned::EndOfFile;
        }
        let width = descriptor.width.map_or(default_width(descriptor, data_type), |width| width as usize);
        let is_text =
            descriptor.letter == b'a' || (descriptor.letter == b'g' && matches!(data_type, DataType::Character(_)));
        self.is_used = true;
        let (start, end) = self.next_field(width, !is_text && !decimal_comma);
        self.scan_field(start..end, descriptor, data_type)
    }

    /// Ends the READ: executes the control descriptors before the next item, and skips the rest of the record. Returns
    /// false at the end of the file.
    pub fn finish(&mut self, cursor: &mut Cursor<'_>, format: &FormatSteps) -> bool {
        self.execute_trailing_controls(cursor, format) && self.skip_record(cursor)
    }

    /// Skips the rest of the record. Returns false at the end of the file.
    fn skip_record(&mut self, cursor: &mut Cursor<'_>) -> bool {
        let has_record = self.load_record(cursor) && (self.is_used || !self.is_unterminated);
        self.start = None;
        has_record
    }

    /// Ends a READ that failed.
    pub fn abandon(&mut self, cursor: &mut Cursor<'_>) {
        self.load_record(cursor);
    }

    /// Loads the current record if it has not been loaded yet. Returns false at the end of the file.
    fn load_record(&mut self, cursor: &mut Cursor<'_>) -> bool {
        if self.start.is_some() {
            return true;
        }
        if cursor.peek().is_none() {
            return false;
        }
        self.start = Some(cursor.position());
        self.record.clear();
        self.column = 0;
        self.commas = 0;
        self.is_used = false;
        self.is_unterminated = !cursor.take_line(&mut self.record);
        if self.record.last() == Some(&b'\r') {
            self.record.pop();
        }
        true
    }

    /// Executes the control descriptors before the next data edit descriptor, and returns that descriptor. Returns
    /// `None` if there is none, or at the end of the file.
    fn next_edit(&mut self, cursor: &mut Cursor<'_>, format: &FormatSteps) -> Option<DataEdit> {
        let mut has_reverted = false;
        loop {
            let Some(step) = format.steps.get(self.step) else {
                if std::mem::replace(&mut has_reverted, true) || !self.skip_record(cursor) {
                    return None;
                }
                self.remaining_repeats.clear();
                self.step = format.reversion_step?;
                continue;
            };
            self.step += 1;
            if let FormatAction::Edit(EditDescriptor::Data(descriptor)) = step {
                return Some(*descriptor);
            } else if !self.execute_control(cursor, format, step) {
                return None;
            }
        }
    }

    /// Skips the parenthesised format group that has just been entered.
    fn skip_group(&mut self, format: &FormatSteps) {
        let group_start = self.step - 1;
        let is_end = |step: &FormatAction| *step == FormatAction::EndGroup(group_start);
        self.step = format.steps.iter().position(is_end).map_or(format.steps.len(), |group_end| group_end + 1);
    }

    fn close_group(&mut self, group_start: usize) {
        match self.remaining_repeats.last_mut() {
            Some(left) if *left > 1 => {
                *left -= 1;
                self.step = group_start + 1;
            }
            _ => {
                self.remaining_repeats.pop();
            }
        }
    }

    /// Executes the control descriptors after the last item, up to a colon or a data edit descriptor. Returns false at
    /// the end of the file.
    fn execute_trailing_controls(&mut self, cursor: &mut Cursor<'_>, format: &FormatSteps) -> bool {
        while let Some(step) = format.steps.get(self.step) {
            self.step += 1;
            if let FormatAction::Edit(EditDescriptor::Data(_) | EditDescriptor::Colon) = step {
                break;
            } else if !self.execute_control(cursor, format, step) {
                return false;
            }
        }
        true
    }

    /// Executes a control edit descriptor, or the start or end of a group. Returns false at the end of the file.
    fn execute_control(&mut self, cursor: &mut Cursor<'_>, format: &FormatSteps, step: &FormatAction) -> bool {
        self.control_count += 1;
        match step {
            _ if limits::exceeds!(self.control_count, MAX_CONTROLS) => {
                self.step = format.steps.len();
                return false;
            }
            FormatAction::BeginGroup(0) => self.skip_group(format),
            FormatAction::BeginGroup(repeat_count) => self.remaining_repeats.push(*repeat_count),
            FormatAction::EndGroup(group_start) => self.close_group(*group_start),
            FormatAction::Edit(descriptor) => match *descriptor {
                EditDescriptor::NextRecord => return self.skip_record(cursor),
                // The guard loads the record, which the next three arms need.
                EditDescriptor::Right(_) | EditDescriptor::Left(_) | EditDescriptor::Tab(_)
                    if !self.load_record(cursor) =>
                {
                    return false;
                }
                EditDescriptor::Right(columns) => self.column = self.column.saturating_add(columns as usize),
                EditDescriptor::Left(columns) => self.column = self.column.saturating_sub(columns as usize),
                EditDescriptor::Tab(column) => self.column = (column as usize).saturating_sub(1) + self.commas,
                EditDescriptor::BlankZero(is_zero) => self.blank_zero = is_zero,
                EditDescriptor::DecimalComma(is_comma) => self.decimal_comma = is_comma,
                EditDescriptor::Scale(scale) => self.scale = scale,
                EditDescriptor::Colon
                | EditDescriptor::Ignored
                | EditDescriptor::Text(_)
                | EditDescriptor::Group(_)
                | EditDescriptor::Data(_) => {}
            },
        }
        true
    }

    /// Returns the columns of the next field and advances past it. A comma may end a numeric field.
    fn next_field(&mut self, width: usize, may_end_at_comma: bool) -> (usize, usize) {
        let start = self.column.min(self.record.len());
        let end = self.column.saturating_add(width).min(self.record.len()).max(start);
        if may_end_at_comma && let Some(comma) = memchr::memchr(b',', &self.record[start..end]) {
            self.column = start + comma + 1;
            self.commas += 1;
            return (start, start + comma);
        }
        // A short record is padded with blanks, but the next column is counted from its real end.
        self.column = end;
        (start, end)
    }

    fn position(&self, column: usize) -> DataPosition {
        let start = self.start.unwrap_or(DataPosition { line: 1, column: 1 });
        DataPosition { line: start.line, column: start.column + column as u32 }
    }

    fn scan_field(&self, field: std::ops::Range<usize>, descriptor: DataEdit, data_type: DataType) -> Scanned {
        let start = field.start;
        let text = &self.record[field];
        let leading_blanks = text.iter().take_while(|&&byte| byte == b' ').count();
        let first = if leading_blanks == text.len() { 0 } else { leading_blanks };
        let position = self.position(start + first);
        let value = |value: Option<Value>| Scanned::Value(Field { value, position, is_lossy: false });
        let invalid_value =
            |kind| Scanned::Invalid(ValueFault { position, text: text_for_message(trimmed(&text[first..])), kind });
        match (descriptor.letter, data_type) {
            (b'i' | b'g' | b'b' | b'o' | b'z', DataType::Integer(kind)) => {
                let radix = match descriptor.letter {
                    b'b' => 2,
                    b'o' => 8,
                    b'z' => 16,
                    _ => 10,
                };
                self.scan_integer(text, radix, kind)
                    .map_or_else(invalid_value, |integer| value(Some(Value::Integer(integer))))
            }
            (b'f' | b'e' | b'd' | b'g', DataType::Real(kind)) => match self.scan_real(text, descriptor.digits, kind) {
                Ok((number, is_lossy)) => {
                    Scanned::Value(Field { value: number.map(|number| Value::Real(number, kind)), position, is_lossy })
                }
                Err(fault) => invalid_value(fault),
            },
            (b'l' | b'g', DataType::Logical(_)) => parse_logical(text).map_or_else(
                || invalid_value(ValueFaultKind::Malformed),
                |truth_value| value(Some(Value::Logical(truth_value))),
            ),
            (b'a' | b'g', DataType::Character(length)) => self.scan_string(text, start, length),
            _ => value(None),
        }
    }

    /// Reads a string. If the field is wider than the variable, the last characters of the field are used.
    fn scan_string(&self, text: &[u8], start: usize, length: Option<u32>) -> Scanned {
        let skipped_length = length.map_or(0, |length| text.len().saturating_sub(length as usize));
        let (dropped_text, retained_text) = text.split_at(skipped_length);
        let position = self.position(start + text.iter().position(|&byte| byte != b' ').unwrap_or(0));
        let is_lossy = !trimmed(dropped_text).is_empty();
        Scanned::Value(Field { value: Some(Value::from_text(retained_text)), position, is_lossy })
    }

    fn scan_integer(&self, text: &[u8], radix: u32, kind: u8) -> NumberResult<i128> {
        let text = &text[text.iter().take_while(|&&byte| byte == b' ').count()..];
        let (is_negative, rest) = match text.first() {
            None => return Ok(0),
            Some(b'-') => (true, &text[1..]),
            Some(b'+') => (false, &text[1..]),
            Some(_) => (false, text),
        };
        if rest.is_empty() {
            return Err(ValueFaultKind::Malformed);
        }
        let largest_value = largest_integer(kind);
        // Fast path: a short decimal number needs no wide arithmetic.
        if radix == 10 && rest.len() <= 9 && rest.iter().all(u8::is_ascii_digit) {
            let value = rest.iter().fold(0i64, |value, byte| 10 * value + i64::from(byte - b'0'));
            let value = i128::from(if is_negative { -value } else { value });
            return if value > largest_value || value < -largest_value - 1 {
                Err(ValueFaultKind::Overflow)
            } else {
                Ok(value)
            };
        }
        // Binary, octal and hexadecimal input may use the sign bit.
        let maximum = if radix == 10 { largest_value } else { largest_value.saturating_mul(2).saturating_add(1) };
        let mut value: i128 = 0;
        for &byte in rest {
            let byte = match byte {
                b' ' if self.blank_zero => b'0',
                b' ' => continue,
                byte => byte,
            };
            let digit = char::from(byte).to_digit(radix).ok_or(ValueFaultKind::Malformed)?;
            let next = value.checked_mul(i128::from(radix)).and_then(|value| value.checked_add(i128::from(digit)));
            value = next.ok_or(ValueFaultKind::Overflow)?;
            if value > maximum + i128::from(is_negative && radix == 10) {
                return Err(ValueFaultKind::Overflow);
            }
        }
        if value > largest_value && radix != 10 {
            value -= maximum + 1;
        }
        Ok(if is_negative { -value } else { value })
    }

    /// Reads a real number, allowing an implied decimal point, blanks, and an exponent without a letter. Also returns
    /// whether it has overflowed to infinity.
    fn scan_real(&self, text: &[u8], digits: u32, kind: u8) -> NumberResult<(Option<f64>, bool)> {
        let text = &text[text.iter().take_while(|&&byte| byte == b' ').count()..];
        let (sign, rest) = match text.first() {
            None => return Ok((Some(0.0), false)),
            Some(b'-') => ("-", &text[1..]),
            Some(b'+') => ("", &text[1..]),
            Some(_) => ("", text),
        };
        let with_loss = |value: Option<f64>| (value, value.is_some_and(f64::is_infinite));
        // Fast path: most numbers are written as in C.
        if self.scale == 0 && is_plain_decimal(rest) {
            return number::parse_real(text, kind).map(with_loss);
        }
        // A sign alone is zero, not minus zero.
        let name = trimmed(rest);
        if name.is_empty() {
            return Ok((Some(0.0), false));
        }
        if matches!(name[0], b'i' | b'I' | b'n' | b'N') {
            let name = name.to_ascii_lowercase();
            let is_nan =
                name == b"nan" || name.starts_with(b"nan ") || (name.starts_with(b"nan(") && name.ends_with(b")"));
            let infinity = Ok((Some(if sign == "-" { f64::NEG_INFINITY } else { f64::INFINITY }), false));
            return match name.as_slice() {
                b"inf" | b"infinity" => infinity,
                // The runtime is inconsistent about whether text after a blank belongs to the name.
                _ if name.starts_with(b"inf ") || name.starts_with(b"infinity ") => infinity,
                _ if is_nan => Ok((Some(f64::NAN), false)),
                _ => Err(ValueFaultKind::Malformed),
            };
        }
        let mut normalised_text = Vec::with_capacity(text.len() + 8);
        normalised_text.extend_from_slice(sign.as_bytes());
        let mantissa = self.scan_mantissa(rest, &mut normalised_text)?;
        let mut exponent = match mantissa.exponent {
            Some(exponent) => self.scan_exponent(exponent)?,
            None => -i64::from(self.scale),
        };
        if !mantissa.has_point {
            exponent -= i64::from(digits);
        }
        if exponent != 0 {
            normalised_text.extend_from_slice(format!("e{exponent}").as_bytes());
        }
        number::parse_real(&normalised_text, kind).map(with_loss)
    }

    /// Converts the part of a real number before its exponent to C's notation.
    fn scan_mantissa<'t>(&self, text: &'t [u8], normalised_text: &mut Vec<u8>) -> NumberResult<Mantissa<'t>> {
        let mut has_point = false;
        let mut has_digits = false;
        let mut exponent = None;
        for (index, &byte) in text.iter().enumerate() {
            match byte {
                b'.' | b',' if (byte == b'.' || self.decimal_comma) && !has_point => {
                    if !has_digits {
                        normalised_text.push(b'0');
                    }
                    has_digits = true;
                    has_point = true;
                    normalised_text.push(b'.');
                }
                b' ' if !self.blank_zero => {}
                b' ' | b'0'..=b'9' => {
                    has_digits = true;
                    normalised_text.push(if byte == b' ' { b'0' } else { byte });
                }
                b'+' | b'-' => {
                    exponent = Some(&text[index..]);
                    break;
                }
                b'e' | b'E' | b'd' | b'D' | b'q' | b'Q' => {
                    exponent = Some(&text[index + 1..]);
                    break;
                }
                _ => return Err(ValueFaultKind::Malformed),
            }
        }
        if !has_digits {
            normalised_text.push(b'0');
        }
        Ok(Mantissa { has_point, exponent })
    }

    fn scan_exponent(&self, text: &[u8]) -> NumberResult<i64> {
        let text = &text[text.iter().take_while(|&&byte| byte == b' ').count()..];
        let (sign, rest) = match text.first() {
            Some(b'-') => (-1, &text[1..]),
            Some(b'+') => (1, &text[1..]),
            _ => (1, text),
        };
        if rest.is_empty() {
            return Err(ValueFaultKind::Malformed);
        }
        let mut value: i64 = 0;
        for &byte in rest {
            let digit = match byte {
                b' ' if self.blank_zero => 0,
                b' ' => continue,
                b'0'..=b'9' => i64::from(byte - b'0'),
                _ => return Err(ValueFaultKind::Malformed),
            };
            value = 10 * value + digit;
            if value > MAX_EXPONENT {
                return Err(ValueFaultKind::Malformed);
            }
        }
        Ok(sign * value)
    }
}

struct Mantissa<'t> {
    has_point: bool,
    /// The text of the exponent, after its letter or from its sign.
    exponent: Option<&'t [u8]>,
}

/// Returns the field width for an edit descriptor that specifies no width, such as `A`.
fn default_width(descriptor: DataEdit, data_type: DataType) -> usize {
    match (descriptor.letter, data_type) {
        (b'a' | b'g', DataType::Character(Some(length))) => length as usize,
        (b'a', DataType::Integer(kind) | DataType::Real(kind) | DataType::Logical(kind)) => usize::from(kind),
        (b'l', _) => 1,
        _ => 0,
    }
}

/// Returns whether a field consists of digits and one decimal point.
fn is_plain_decimal(text: &[u8]) -> bool {
    let mut non_digits = text.iter().filter(|byte| !byte.is_ascii_digit());
    text.len() > 1 && non_digits.next() == Some(&b'.') && non_digits.next().is_none()
}

fn parse_logical(text: &[u8]) -> Option<bool> {
    let text = &text[text.iter().take_while(|&&byte| byte == b' ').count()..];
    let text = text.strip_prefix(b".").unwrap_or(text);
    match text.first()? {
        b't' | b'T' => Some(true),
        b'f' | b'F' => Some(false),
        _ => None,
    }
}
