//! Converts the characters of a data file to numbers, as the C library does for the Fortran runtime.

use camfort_syntax::intrinsics::largest_integer;

use super::scanned::ValueFaultKind;

/// Converts digits to an integer of the given kind.
///
/// # Errors
///
/// When the value does not fit into that kind.
pub(super) fn parse_integer(digits: &[u8], is_negative: bool, kind: u8) -> Result<i128, ValueFaultKind> {
    let maximum = largest_integer(kind);
    let mut value: i128 = 0;
    for digit in digits {
        let digit = i128::from(digit - b'0');
        let next = value
            .checked_mul(10)
            .and_then(|value| if is_negative { value.checked_sub(digit) } else { value.checked_add(digit) });
        value = next.ok_or(ValueFaultKind::Overflow)?;
        if value > maximum || value < -maximum - 1 {
            return Err(ValueFaultKind::Overflow);
        }
    }
    Ok(value)
}

/// Converts a number in C's notation to a real of the given kind. Returns `None` for a kind that `Value` cannot
/// represent.
///
/// # Errors
///
/// When the text is not a number.
pub(super) fn parse_real(text: &[u8], kind: u8) -> Result<Option<f64>, ValueFaultKind> {
    let text = std::str::from_utf8(text).map_err(|_| ValueFaultKind::Malformed)?;
    let value = match kind {
        4 => text.parse::<f32>().map(f64::from),
        _ => text.parse::<f64>(),
    };
    let value = value.map_err(|_| ValueFaultKind::Malformed)?;
    Ok((kind == 4 || kind == 8).then_some(value))
}
