//! Evaluates intrinsic functions in the conditions on input data. Only results that can be computed exactly are known.

use camfort_syntax::intrinsics;

use super::arithmetic::{Data, apply_operator, as_real, map_elements, rounded, zip_elements};
use crate::expression::{CONCATENATE, DataOperator, DataType, LetterCase, Value};

/// Evaluates an intrinsic function, given by its lower-case name.
pub(crate) fn evaluate_intrinsic(name: &str, arguments: Vec<Data>) -> Data {
    let name = generic_name(name);
    match (name, arguments.as_slice()) {
        (CONCATENATE, [Data::Scalar(left), Data::Scalar(length), Data::Scalar(right)]) => {
            Data::Scalar(concatenated(left.as_ref(), length.as_ref(), right.as_ref()))
        }
        ("all" | "any", [mask]) => Data::Scalar(evaluate_any_or_all(mask, name == "any")),
        ("count", [mask]) => Data::Scalar(count_true(mask)),
        ("sum" | "product" | "maxval" | "minval", [array]) => Data::Scalar(evaluate_reduction(name, array)),
        ("size", [Data::Array(elements)]) => Data::Scalar(Some(Value::Integer(elements.len() as i128))),
        ("min" | "max", [_, _, ..]) => {
            let mut arguments = arguments.into_iter();
            let first = arguments.next().unwrap_or(Data::Scalar(None));
            arguments.fold(first, |result, argument| {
                zip_elements(result, argument, &|left, right| max_or_min(left, right, name == "max"))
            })
        }
        ("mod" | "modulo" | "sign" | "index" | "scan" | "verify", [left, right]) => {
            zip_elements(left.clone(), right.clone(), &|left, right| binary_intrinsic(name, left, right))
        }
        (_, [argument]) => map_elements(argument.clone(), &|value| unary_intrinsic(name, value)),
        ("real", [argument, Data::Scalar(Some(Value::Integer(kind)))]) => {
            map_elements(argument.clone(), &|value| to_real(value, u8::try_from(*kind).ok()?))
        }
        ("int", [argument, Data::Scalar(Some(Value::Integer(kind)))]) => {
            let kind = u8::try_from(*kind).unwrap_or(0);
            map_elements(argument.clone(), &|value| to_integer(value, kind))
        }
        _ => Data::Scalar(None),
    }
}

/// Returns the generic name for a specific intrinsic name, such as `abs` for `dabs`. Only functions whose result has
/// the same kind under both names are mapped.
fn generic_name(name: &str) -> &str {
    match name {
        "iabs" | "dabs" => "abs",
        "max0" | "amax1" | "dmax1" => "max",
        "min0" | "amin1" | "dmin1" => "min",
        "isign" | "dsign" => "sign",
        "dsqrt" => "sqrt",
        "idint" | "ifix" => "int",
        "idnint" => "nint",
        _ => name,
    }
}

fn concatenated(left: Option<&Value>, length: Option<&Value>, right: Option<&Value>) -> Option<Value> {
    let (Value::Character(left), Value::Integer(length), Value::Character(right)) = (left?, length?, right?) else {
        return None;
    };
    let mut text = left.to_vec();
    text.resize(u16::try_from(*length).ok()?.into(), b' ');
    Some(Value::from_text(&[&text, &right[..]].concat()))
}

/// Returns the characters of a string from one position to another, or to its end.
pub(crate) fn substring(text: &Value, start: i128, end: Option<i128>) -> Option<Value> {
    let Value::Character(text) = text else { return None };
    let start = usize::try_from(start).ok()?.checked_sub(1)?;
    let end = end.map_or(Some(text.len()), |end| usize::try_from(end.max(0)).ok())?;
    // A string is blank after its last stored character.
    Some(Value::from_text(text.get(start..end.min(text.len())).unwrap_or_default()))
}

fn evaluate_any_or_all(mask: &Data, deciding_value: bool) -> Option<Value> {
    let Data::Array(elements) = mask else { return None };
    let is_decided = elements.contains(&Some(Value::Logical(deciding_value)));
    let is_known = is_decided || elements.iter().all(Option::is_some);
    is_known.then_some(Value::Logical(is_decided == deciding_value))
}

fn count_true(mask: &Data) -> Option<Value> {
    let Data::Array(elements) = mask else { return None };
    let mut count = 0;
    for element in elements {
        count += i128::from(*element.as_ref()? == Value::Logical(true));
    }
    Some(Value::Integer(count))
}

/// Returns whether the sum of some reals is the same in any order of addition. This holds if all terms are multiples of
/// a power of two that is so large that no partial sum is rounded.
fn is_sum_exact(elements: &[Option<Value>]) -> bool {
    let real = |element: &Option<Value>| match element {
        Some(Value::Real(value, kind)) => Some((value.abs(), *kind)),
        _ => None,
    };
    let Some(terms) = elements.iter().map(real).collect::<Option<Vec<_>>>() else { return false };
    let digits = if terms.iter().any(|&(_, kind)| kind == 4) { f32::MANTISSA_DIGITS } else { f64::MANTISSA_DIGITS };
    let total: f64 = terms.iter().map(|&(size, _)| size).sum();
    // One digit is kept in reserve, because the total and its logarithm are rounded too.
    let unit = (total.log2().ceil() + 1.0 - f64::from(digits)).exp2();
    total == 0.0 || total.is_finite() && terms.iter().all(|&(size, _)| size % unit == 0.0)
}

/// Evaluates a reduction such as `sum` or `maxval`. Sums and products of reals are unknown if they may depend on the
/// order of the operations.
fn evaluate_reduction(name: &str, array: &Data) -> Option<Value> {
    let Data::Array(elements) = array else { return None };
    let is_exact = name == "sum" && is_sum_exact(elements);
    let mut elements = elements.iter();
    let mut result = elements.next()?.clone()?;
    if matches!(name, "sum" | "product") && !matches!(result, Value::Integer(_)) && !is_exact {
        return None;
    }
    for element in elements {
        let element = element.as_ref()?;
        result = match name {
            "sum" => apply_operator(DataOperator::Add, &result, element)?,
            "product" => apply_operator(DataOperator::Multiply, &result, element)?,
            _ => max_or_min(&result, element, name == "maxval")?,
        };
    }
    Some(result)
}

/// Returns the larger or smaller of two numbers, or `None` if either is a NaN.
fn max_or_min(left: &Value, right: &Value, is_max: bool) -> Option<Value> {
    let is_nan = |value: &Value| matches!(value, Value::Real(value, _) if value.is_nan());
    if is_nan(left) || is_nan(right) {
        return None;
    }
    let Value::Logical(is_less) = apply_operator(DataOperator::Less, left, right)? else { return None };
    Some(if is_less == is_max { right.clone() } else { left.clone() })
}

fn binary_intrinsic(name: &str, left: &Value, right: &Value) -> Option<Value> {
    match (name, left, right) {
        ("mod" | "modulo" | "sign", &Value::Integer(left), &Value::Integer(right)) => {
            let operands = [left.try_into().ok()?, right.try_into().ok()?];
            Some(Value::Integer(intrinsics::function(name)?.evaluation?.evaluate_scalars(&operands)?.into()))
        }
        ("sign", Value::Real(magnitude, kind), Value::Real(sign, _)) => {
            Some(Value::Real(magnitude.copysign(*sign), *kind))
        }
        ("index", Value::Character(text), Value::Character(substring)) => {
            let position = text.windows(substring.len().max(1)).position(|window| window == substring.as_ref());
            (!substring.is_empty()).then(|| Value::Integer(position.map_or(0, |offset| offset as i128 + 1)))
        }
        ("scan", Value::Character(text), Value::Character(set)) => {
            let position = text.iter().position(|byte| set.contains(byte));
            // Trailing blanks of the string are not stored.
            (!set.contains(&b' ')).then(|| Value::Integer(position.map_or(0, |offset| offset as i128 + 1)))
        }
        ("verify", Value::Character(text), Value::Character(set)) => {
            let position = text.iter().position(|byte| !set.contains(byte));
            position.map(|offset| Value::Integer(offset as i128 + 1))
        }
        _ => None,
    }
}

fn unary_intrinsic(name: &str, value: &Value) -> Option<Value> {
    Some(match (name, value) {
        ("abs", Value::Integer(value)) => Value::Integer(value.abs()),
        ("abs", Value::Real(value, kind)) => Value::Real(value.abs(), *kind),
        ("sqrt", Value::Real(value, kind)) => rounded(value.sqrt(), *kind),
        ("real" | "float", _) => to_real(value, if let Value::Complex(_, _, kind) = value { *kind } else { 4 })?,
        ("dble", _) => to_real(value, 8)?,
        ("aimag" | "dimag", Value::Complex(_, imaginary, kind)) => Value::Real(*imaginary, *kind),
        ("conjg", Value::Complex(real, imaginary, kind)) => Value::Complex(*real, -imaginary, *kind),
        ("int", Value::Integer(_)) => value.clone(),
        ("int" | "nint" | "floor" | "ceiling", Value::Real(value, _)) => {
            exact_integer(intrinsics::whole_number(name, *value)?)?
        }
        ("trim", Value::Character(_)) => value.clone(),
        ("adjustl", Value::Character(text)) => {
            Value::from_text(&text[text.iter().take_while(|&&byte| byte == b' ').count()..])
        }
        ("len_trim", Value::Character(text)) => Value::Integer(text.len() as i128),
        ("iachar" | "ichar", Value::Character(text)) => Value::Integer(text.first().copied().unwrap_or(b' ').into()),
        ("achar" | "char", Value::Integer(code)) => Value::from_text(&[u8::try_from(*code).ok()?]),
        ("is_iostat_end", Value::Integer(value)) => Value::Logical(*value == -1),
        ("isnan" | "ieee_is_nan", Value::Real(value, _)) => Value::Logical(value.is_nan()),
        ("logical", Value::Logical(_)) => value.clone(),
        (_, Value::Character(text)) => LetterCase::from_function_name(name)?.convert(text),
        _ => return None,
    })
}

/// Converts a number to a real of the given kind.
fn to_real(value: &Value, kind: u8) -> Option<Value> {
    if kind != 4 && kind != 8 {
        return None;
    }
    let value = if let Value::Complex(real, ..) = value { *real } else { as_real(value, kind)? };
    Some(rounded(value, kind))
}

/// Converts a number to an integer of the given kind. An integer wraps around, and a real that does not fit yields
/// `None`.
fn to_integer(value: &Value, kind: u8) -> Option<Value> {
    if !matches!(kind, 1 | 2 | 4 | 8) {
        return None;
    }
    if let Value::Integer(value) = value {
        return Some(Value::Integer(intrinsics::wrap_to_kind(*value, kind)));
    }
    let Some(Value::Integer(value)) = unary_intrinsic("int", value) else { return None };
    (intrinsics::wrap_to_kind(value, kind) == value).then_some(Value::Integer(value))
}

/// Converts a real without a fractional part to an integer, if it is within the default integer range.
fn exact_integer(value: f64) -> Option<Value> {
    (value.abs() < 2_147_483_648.0).then_some(Value::Integer(value as i128))
}

/// Converts a value to the type of the variable to which it is assigned.
pub(crate) fn assigned_value(value: &Value, target_type: DataType) -> Option<Value> {
    Some(match (target_type, value) {
        (DataType::Integer(kind), Value::Integer(_) | Value::Real(..)) => to_integer(value, kind)?,
        (DataType::Real(kind @ (4 | 8)), Value::Integer(_) | Value::Real(..)) => rounded(as_real(value, kind)?, kind),
        (DataType::Complex(target_kind), Value::Complex(_, _, kind)) if target_kind == *kind => value.clone(),
        (DataType::Logical(_), Value::Logical(_)) => value.clone(),
        // One character fits into a string of any length.
        (DataType::Character(None), Value::Character(text)) if text.len() <= 1 => value.clone(),
        (DataType::Character(Some(length)), Value::Character(text)) => {
            Value::from_text(&text[..text.len().min(length as usize)])
        }
        _ => return None,
    })
}
