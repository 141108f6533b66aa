//! Formats output as gfortran does, for the common edit descriptors.

use camfort_source::limits::Cutoff;
use camfort_syntax::format::{DataEdit, EditDescriptor, FormatItem, FormatSpecification};

use crate::value::Data;

/// The maximum length of the output of one statement, and so of any width or repeat count.
const MAX_LENGTH: Cutoff = Cutoff::new(1 << 20, "characters from one output statement");
const MAX_WIDTH: Cutoff = Cutoff::new(1000, "characters in one field of output");

/// Parses a format, if it is a defined string.
pub(super) fn parsed(format: &Data) -> Option<FormatSpecification> {
    let Data::Text(text) = format else { return None };
    FormatSpecification::parse(&String::from_utf8_lossy(text))
}

/// Returns the record that `print *` writes, unless it is too long.
pub(super) fn list_directed(items: &[Data]) -> Option<Vec<u8>> {
    let mut record = Vec::new();
    for (index, item) in items.iter().enumerate() {
        if MAX_LENGTH.is_exceeded_by(record.len()) {
            return None;
        }
        let field = match *item {
            Data::Text(ref text) => {
                // Adjacent strings have no blank between them, as in `print *, 'a', 'b'`.
                if index == 0 || !matches!(items[index - 1], Data::Text(_)) {
                    record.push(b' ');
                }
                record.extend(text.iter());
                continue;
            }
            // Each width fits the most negative integer of its kind, such as -128.
            Data::Integer(integer, kind) => format!("{:>1$}", integer.value, [4, 6, 11, 20][kind.ilog2() as usize]),
            Data::Real(number, kind) => list_directed_real(number.float, kind),
            Data::Complex([x, y], kind) => {
                let [x, y] = [x, y].map(|part| list_directed_real(part.float, kind));
                format!("{:>1$}", format!("({},{})", x.trim(), y.trim()), if kind == 4 { 35 } else { 53 })
            }
            Data::Logical(value) => if value { "T" } else { "F" }.to_owned(),
            Data::Undefined(_) | Data::Record(..) | Data::Token(_) => String::new(),
        };
        record.extend(format!(" {field}").bytes());
    }
    Some(record)
}

fn list_directed_real(value: f64, kind: u8) -> String {
    let (width, digits, exponent_digits) = if kind == 4 { (16, 9, 2) } else { (25, 17, 3) };
    let exponent = decimal(value, digits).1;
    let text = match exponent {
        _ if !value.is_finite() => return format!("{:>width$}", not_finite(value)),
        -1.. if exponent < digits as i32 => {
            format!("{value:.*}", (digits as i32 - 1 - exponent) as usize)
                + if exponent + 1 == digits as i32 { "." } else { "" }
        }
        _ => return format!("{:>width$}", scientific(value, digits, 1, Some(exponent_digits)).unwrap_or_default()),
    };
    format!("{:>width$}", text + &" ".repeat(exponent_digits + 2))
}

fn not_finite(value: f64) -> &'static str {
    if value.is_nan() {
        "NaN"
    } else if value > 0.0 {
        "Infinity"
    } else {
        "-Infinity"
    }
}

/// Returns the first significant digits of a number, and the power of ten of the first.
fn decimal(value: f64, digits: usize) -> (String, i32) {
    let text = format!("{:.*e}", digits.max(1) - 1, value.abs());
    let (mantissa, exponent) = text.split_once('e').unwrap_or((&text, "0"));
    (mantissa.replace('.', ""), exponent.parse().unwrap_or(0))
}

fn fixed(value: f64, digits: usize) -> String {
    format!("{value:.digits$}{}", if digits == 0 { "." } else { "" })
}

/// Formats a number by an E, ES, D or G edit descriptor. Returns `None` if the scale factor does not suit it.
fn with_exponent_if_needed(edit: &DataEdit, value: f64, scale: i32) -> Option<String> {
    let (digits, exponent_digits) = (edit.digits as i32, edit.exponent_digits.map(|digits| digits as usize));
    // G writes the numbers from 0.1 that its digits can hold without an exponent, and leaves that place blank.
    let whole_digits = decimal(value, digits as usize).1 + 1;
    if edit.letter == b'g' && digits > 0 && (0..=digits).contains(&whole_digits) {
        return Some(fixed(value, (digits - whole_digits) as usize) + &" ".repeat(exponent_digits.unwrap_or(2) + 2));
    }
    let scale = match edit.variant {
        Some(b's') => 1,
        None if -digits < scale && scale <= digits + 1 => scale,
        _ => return None,
    };
    // `es10.3` and `1pe10.3` have four significant digits, and `e10.3` has three.
    let text = scientific(value, (digits + scale.min(1)) as usize, scale, exponent_digits)?;
    Some(if edit.letter == b'd' { text.replace('E', "D") } else { text })
}

/// Formats some significant digits of a number with an exponent. `scale` digits stand before the point, or else that
/// many zeros follow it. Returns `None` if the exponent does not fit.
fn scientific(value: f64, digits: usize, scale: i32, exponent_digits: Option<usize>) -> Option<String> {
    let (mantissa, exponent) = decimal(value, digits);
    let sign = if value.is_sign_negative() { "-" } else { "" };
    let mantissa = match usize::try_from(scale) {
        Ok(whole @ 1..) => format!("{}.{}", &mantissa[..whole], &mantissa[whole..]),
        _ => format!("0.{}{mantissa}", "0".repeat(scale.unsigned_abs() as usize)),
    };
    let exponent = if value == 0.0 { 0 } else { exponent + 1 - scale };
    let letter = if exponent_digits.is_none() && exponent.abs() > 99 { "" } else { "E" };
    let fits = exponent_digits.is_none_or(|digits| exponent.abs().to_string().len() <= digits);
    fits.then(|| format!("{sign}{mantissa}{letter}{exponent:+0width$}", width = exponent_digits.unwrap_or(2) + 1))
}

/// Returns the records that a format writes, separated by line ends. Returns `None` if the format is not supported.
/// `steps` counts the format items that are processed.
pub(super) fn formatted(format: &FormatSpecification, items: &[Data], steps: &mut usize) -> Option<Vec<u8>> {
    // A complex item takes two edit descriptors, one for each part.
    let parts = |item: &Data| match *item {
        Data::Complex(parts, kind) => parts.map(|part| Data::Real(part, kind)).to_vec(),
        _ => vec![item.clone()],
    };
    let mut writer = Writer {
        items: Vec::from_iter(items.iter().flat_map(parts)).into_iter(),
        text: Vec::new(),
        record_start: 0,
        position: 0,
        scale: 0,
        steps,
    };
    let mut start = 0;
    loop {
        let has_reached_end = writer.group(&format.items[start..])?;
        if !has_reached_end || writer.items.len() == 0 {
            break;
        }

        // Further items reuse the format in a new record, as in `print '(i4)', i, j`.
        start = format.reversion_index();
        if !format.has_data_descriptor(start) {
            return None;
        }
        writer.next_record();
    }
    Some(writer.text)
}

struct Writer<'s> {
    items: std::vec::IntoIter<Data>,
    text: Vec<u8>,
    record_start: usize,
    /// The position in the text of the next character. Skipped columns become blanks only if something follows them.
    position: usize,
    scale: i32,
    steps: &'s mut usize,
}

impl Writer<'_> {
    fn next_record(&mut self) {
        self.text.push(b'\n');
        self.record_start = self.text.len();
        self.position = self.record_start;
    }

    fn write(&mut self, text: &[u8]) {
        let end = self.position + text.len();
        self.text.resize(self.text.len().max(end), b' ');
        self.text[self.position..end].copy_from_slice(text);
        self.position = end;
    }

    /// Processes format items. Returns false if the output ends there for lack of data.
    fn group(&mut self, items: &[FormatItem]) -> Option<bool> {
        for FormatItem { repeat, edit } in items {
            // The unlimited count in `*(i5)` repeats until the items run out. Counting steps ends a group such as
            // `*(:)`, which takes no item and writes nothing.
            for _ in 0..repeat.unwrap_or(u32::MAX) {
                *self.steps += 1;
                if MAX_LENGTH.is_exceeded_by((*self.steps).max(self.position)) {
                    return None;
                }
                match edit {
                    EditDescriptor::Data(_) | EditDescriptor::Colon if self.items.len() == 0 => return Some(false),
                    EditDescriptor::Group(inner) => {
                        let has_reached_end = self.group(inner)?;
                        if !has_reached_end {
                            return Some(false);
                        }
                    }
                    EditDescriptor::Colon => {}
                    EditDescriptor::Data(edit) => {
                        let field = field(edit, &self.items.next()?, self.scale)?;
                        self.write(&field);
                    }
                    EditDescriptor::Text(text) => self.write(text),
                    EditDescriptor::Right(columns) => self.position += *columns as usize,
                    EditDescriptor::Left(columns) => {
                        self.position = self.position.saturating_sub(*columns as usize).max(self.record_start)
                    }
                    EditDescriptor::Tab(column) => {
                        self.position = self.record_start + column.saturating_sub(1) as usize
                    }
                    EditDescriptor::Scale(scale) => self.scale = *scale,
                    EditDescriptor::NextRecord => self.next_record(),
                    _ => return None,
                }
            }
        }
        Some(true)
    }
}

/// Formats one item. Returns `None` if the edit descriptor is not supported for it.
fn field(edit: &DataEdit, item: &Data, scale: i32) -> Option<Vec<u8>> {
    let width = edit.width.map(|width| width as usize);
    let digits = edit.digits as usize;
    // The field is built in memory, so an absurd width must not be allocated.
    if MAX_WIDTH.is_exceeded_by(width.unwrap_or(0).max(digits).max(edit.exponent_digits.unwrap_or(0) as usize)) {
        return None;
    }

    let text = match (edit.letter, item) {
        (b'a' | b'g', Data::Text(text)) => {
            let width = width.unwrap_or(text.len());
            return Some([&b" ".repeat(width.saturating_sub(text.len()))[..], &text[..width.min(text.len())]].concat());
        }
        (b'l' | b'g', Data::Logical(value)) => if *value { "T" } else { "F" }.to_owned(),
        (b'i' | b'g', Data::Integer(integer, _)) => {
            let sign = if integer.value < 0 { "-" } else { "" };
            let digits = if edit.letter == b'i' { digits } else { 0 };
            format!("{sign}{:0digits$}", integer.value.unsigned_abs())
        }
        (b'z', Data::Integer(integer, kind)) => {
            format!("{:0digits$X}", integer.value as u64 & (u64::MAX >> (64 - 8 * kind)))
        }
        (b'z', Data::Real(number, 4)) => format!("{:0digits$X}", (number.float as f32).to_bits()),
        (b'z', Data::Real(number, _)) => format!("{:0digits$X}", number.float.to_bits()),
        (b'f' | b'e' | b'd' | b'g', Data::Real(number, _)) if !number.float.is_finite() => {
            let text = not_finite(number.float);
            if width.is_some_and(|width| text.len() <= width) { text.to_owned() } else { text.replace("inity", "") }
        }
        (b'f', Data::Real(number, _)) if scale == 0 => fixed(number.float, digits),
        (b'e' | b'd' | b'g', Data::Real(number, _)) if width.is_some() && edit.exponent_digits != Some(0) => {
            with_exponent_if_needed(edit, number.float, scale)?
        }
        _ => return None,
    };

    // The zero before the point is optional.
    let is_tight = matches!(item, Data::Real(..))
        && edit.letter != b'z'
        && digits > 0
        && width.is_none_or(|width| text.len() > width);
    let text =
        if is_tight && text.trim_start_matches('-').starts_with("0.") { text.replacen("0.", ".", 1) } else { text };
    let width = width.unwrap_or(text.len());
    Some(if text.len() > width { "*".repeat(width) } else { format!("{text:>width$}") }.into_bytes())
}
