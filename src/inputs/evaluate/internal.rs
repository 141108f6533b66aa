//! Executes a READ from an internal file.

use crate::data::{Cursor, FormatSpecification, FormatSteps, FormattedReader, ListReader, Scanned};
use crate::expression::{InternalRead, Value};

/// The value of IOSTAT at the end of a file.
pub(crate) const END_OF_FILE: i64 = -1;
/// The value that IOSTAT is given after an error.
pub(crate) const READ_ERROR: i64 = 5010;

/// Reads items from a string until one fails. Returns the index and the result of the last item that was tried, or
/// `None` if the format is not supported.
pub(crate) fn scan_text(read: &InternalRead, text: &[u8]) -> Option<(usize, Scanned)> {
    let format = match &read.format {
        Some(format) => Some(FormatSteps::new(&FormatSpecification::parse(format)?)),
        None => None,
    };
    let mut cursor = Cursor::new(std::io::Cursor::new([text, b"\n"].concat()));
    let (mut list_reader, mut formatted_reader) = (ListReader::new(false), FormattedReader::default());
    let mut last = None;
    for (index, &(_, data_type)) in read.items.iter().enumerate() {
        last = Some(match &format {
            Some(format) => (index, formatted_reader.read_item(&mut cursor, format, data_type)),
            None => (index, list_reader.read_item(&mut cursor, data_type)),
        });
        if matches!(last, Some((_, Scanned::Invalid(_) | Scanned::EndOfFile))) {
            break;
        }
    }
    last
}

/// Executes a READ from a string. Returns its IOSTAT if `read.is_status` is set, and otherwise the value of its last
/// item.
pub(super) fn read_from_text(read: &InternalRead, text: &Value) -> Option<Value> {
    let Value::Character(text) = text else { return None };
    match (scan_text(read, text)?.1, read.is_status) {
        (Scanned::Value(_) | Scanned::Null, true) => Some(Value::Integer(0)),
        (Scanned::Invalid(_), true) => Some(Value::Integer(READ_ERROR.into())),
        (Scanned::EndOfFile, true) => Some(Value::Integer(END_OF_FILE.into())),
        (Scanned::Value(field), false) => field.value,
        (Scanned::Null | Scanned::Invalid(_) | Scanned::EndOfFile, false) => None,
    }
}
