//! Arithmetic on reals, and conversions between kinds, with the results of an unoptimised compiled program.
//!
//! A kind is a number of bytes. A real of kind 4 or 8 is held in an `f64`; other real kinds are not represented.

use super::ArithmeticOperation;

/// Rounds a number to the precision of a real kind.
pub fn round_to_kind(value: f64, kind: u8) -> f64 {
    if kind == 4 { f64::from(value as f32) } else { value }
}

/// Converts an integer to a real of the given kind, rounding once.
pub fn integer_to_real(value: i128, kind: u8) -> f64 {
    if kind == 4 { f64::from(value as f32) } else { value as f64 }
}

/// Returns HUGE of an integer kind.
pub fn largest_integer(kind: u8) -> i128 {
    match kind {
        1 => i8::MAX.into(),
        2 => i16::MAX.into(),
        8 => i64::MAX.into(),
        16 => i128::MAX,
        _ => i32::MAX.into(),
    }
}

/// Wraps an integer to the given kind by keeping its low bits.
pub fn wrap_to_kind(value: i128, kind: u8) -> i128 {
    match kind {
        1 => i128::from(value as i8),
        2 => i128::from(value as i16),
        8 => i128::from(value as i64),
        16 => value,
        _ => i128::from(value as i32),
    }
}

/// Returns the whole number that INT, NINT, FLOOR, CEILING, AINT or ANINT gives, or `None` for any other function.
pub fn whole_number(function: &str, value: f64) -> Option<f64> {
    match function {
        "int" | "aint" => Some(value.trunc()),
        "nint" | "anint" => Some(value.round()),
        "floor" => Some(value.floor()),
        "ceiling" => Some(value.ceil()),
        _ => None,
    }
}

impl ArithmeticOperation {
    /// Returns the result of the operation on reals of one kind. A power comes from the system's library, and so may
    /// differ between machines in its last bit.
    pub fn apply_to_reals(self, left: f64, right: f64, kind: u8) -> f64 {
        let value = match self {
            ArithmeticOperation::Add => left + right,
            ArithmeticOperation::Subtract => left - right,
            ArithmeticOperation::Multiply => left * right,
            ArithmeticOperation::Divide => left / right,
            ArithmeticOperation::Power if kind == 4 => f64::from((left as f32).powf(right as f32)),
            ArithmeticOperation::Power => left.powf(right),
        };
        // Operands of kind 4 have at most 24 binary digits, so rounding twice equals rounding once.
        round_to_kind(value, kind)
    }
}

/// Raises a real to an integer power by repeated squaring, and takes the reciprocal last, as gfortran does.
pub fn integer_power(base: f64, exponent: i64, kind: u8) -> f64 {
    let (mut square, mut remaining) = (base, exponent.unsigned_abs());
    let mut result = if remaining % 2 == 1 { base } else { 1.0 };
    while remaining > 1 {
        remaining /= 2;
        square = round_to_kind(square * square, kind);
        if remaining % 2 == 1 {
            result = round_to_kind(result * square, kind);
        }
    }
    match exponent {
        0.. => result,
        // `2.0**(-149)` is a subnormal number, although `2.0**149` overflows.
        _ if result.is_infinite() => round_to_kind(base.powf(exponent as f64), kind),
        _ => round_to_kind(1.0 / result, kind),
    }
}

/// Evaluates a mathematical function, given by its generic name, on reals of one kind. Returns `None` for any other
/// function. Apart from SQRT, the results may differ between libraries in their last bits.
pub fn real_function(function: &str, arguments: &[f64], kind: u8) -> Option<f64> {
    macro_rules! in_kind {
        ($method:ident, $first:expr $(, $second:expr)?) => {
            if kind == 4 { f64::from(($first as f32).$method($($second as f32)?)) } else { $first.$method($($second)?) }
        };
    }
    let value = match (function, arguments) {
        ("sqrt", &[x]) => x.sqrt(),
        ("exp", &[x]) => in_kind!(exp, x),
        ("log", &[x]) => in_kind!(ln, x),
        ("log10", &[x]) => in_kind!(log10, x),
        ("sin", &[x]) => in_kind!(sin, x),
        ("cos", &[x]) => in_kind!(cos, x),
        ("tan", &[x]) => in_kind!(tan, x),
        ("asin", &[x]) => in_kind!(asin, x),
        ("acos", &[x]) => in_kind!(acos, x),
        ("atan", &[x]) => in_kind!(atan, x),
        ("sinh", &[x]) => in_kind!(sinh, x),
        ("cosh", &[x]) => in_kind!(cosh, x),
        ("tanh", &[x]) => in_kind!(tanh, x),
        ("asinh", &[x]) => libm::asinh(x),
        ("acosh", &[x]) => libm::acosh(x),
        ("atanh", &[x]) => libm::atanh(x),
        ("erf", &[x]) => libm::erf(x),
        ("erfc", &[x]) => libm::erfc(x),
        ("gamma", &[x]) => libm::tgamma(x),
        ("log_gamma", &[x]) => libm::lgamma(x),
        ("bessel_j0", &[x]) => libm::j0(x),
        ("bessel_j1", &[x]) => libm::j1(x),
        ("bessel_y0", &[x]) => libm::y0(x),
        ("bessel_y1", &[x]) => libm::y1(x),
        ("bessel_jn", &[order @ 0.0..1e4, x]) => libm::jn(order as i32, x),
        ("bessel_yn", &[order @ 0.0..1e4, x]) => libm::yn(order as i32, x),
        ("asind", &[x]) => x.asin().to_degrees(),
        ("acosd", &[x]) => x.acos().to_degrees(),
        ("atand", &[x]) => x.atan().to_degrees(),
        ("atand" | "atan2d", &[y, x]) => y.atan2(x).to_degrees(),
        ("sind", &[x]) => x.to_radians().sin(),
        ("cosd", &[x]) => x.to_radians().cos(),
        ("tand", &[x]) => x.to_radians().tan(),
        ("atan" | "atan2", &[y, x]) => in_kind!(atan2, y, x),
        ("hypot", &[x, y]) => in_kind!(hypot, x, y),
        _ => return None,
    };
    Some(round_to_kind(value, kind))
}
