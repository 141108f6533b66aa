//! The parser of operators, such as `value - 1/2*diff(dim=1, order=4)`. It checks only the syntax: whether an operator
//! exists is decided by [`OperatorSum::validate`].

use camfort_math::operator::{CheckedArithmetic, Operator, OperatorSum, Rational, Term};
use camfort_math::region::{Direction, MAX_DIMENSION};
use nom::Parser;
use nom::branch::alt;
use nom::bytes::complete::{tag, take_while1};
use nom::combinator::{opt, peek};
use nom::sequence::preceded;

use super::comment::is_word_byte;
use super::parse::{Parse, Remaining, blanks, expect, fail, integer, join_items, number, sign, word};

/// The attributes of an operator, as they are written.
const ATTRIBUTES: [&str; 7] = ["dim=", "at=", "order=", "points=", "cells", "along=", "free"];

/// Returns the order of the derivative that a keyword such as `interp`, `diff` or `diff2` denotes.
fn derivative_of(keyword: &[u8]) -> Option<u32> {
    match keyword.to_ascii_lowercase().as_slice() {
        b"interp" => Some(0),
        b"diff" => Some(1),
        [b'd', b'i', b'f', b'f', digits @ ..] if digits.iter().all(u8::is_ascii_digit) => {
            Some(str::from_utf8(digits).ok()?.parse().unwrap_or(u32::MAX)).filter(|&order| order > 0)
        }
        _ => None,
    }
}

/// Returns whether the text before `::` is an operator and not a region. The keywords of operators are not reserved, so
/// a region variable may be called `diff`.
pub(super) fn is_operator(input: Remaining<'_>) -> bool {
    let text = input[..memchr::memchr(b':', input).unwrap_or(input.len())].trim_ascii();
    let is_call = |before: &[u8]| {
        before.trim_ascii_end().rsplit(|&byte| !is_word_byte(byte)).next().and_then(derivative_of).is_some()
    };
    let is_value = |word: &[u8]| word.is_empty() || word.eq_ignore_ascii_case(b"value") || word[0].is_ascii_digit();
    memchr::memchr_iter(b'(', text).any(|opening| is_call(&text[..opening]))
        || text.iter().any(u8::is_ascii_alphabetic) && text.split(|&byte| !is_word_byte(byte)).all(is_value)
}

/// operator-sum = [ SIGN ] term { SIGN term }
///
/// Also returns the remaining input at the number of the highest dimension.
pub(super) fn operator_sum(mut input: Remaining<'_>, in_access: bool) -> Parse<'_, (OperatorSum, Remaining<'_>)> {
    let (mut terms, mut highest) = (Vec::new(), (0, input));
    loop {
        let (rest, factor) = opt(alt((sign("+").map(|()| 1), sign("-").map(|()| -1)))).parse(input)?;
        if factor.is_none() && !terms.is_empty() {
            return Ok((input, (OperatorSum { terms }, highest.1)));
        }
        let (rest, Term { factor: magnitude, operators }) = term(rest, in_access, &mut highest)?;
        terms.push(Term { factor: magnitude * Rational::from(factor.unwrap_or(1)), operators });
        input = rest;
    }
}

/// term = [ RATIONAL "*" ] ( "value" | operator { "*" operator } )
fn term<'a>(input: Remaining<'a>, in_access: bool, highest: &mut (usize, Remaining<'a>)) -> Parse<'a, Term> {
    let (mut input, mut term) = (blanks(input)?.0, Term { factor: Rational::ONE, operators: Vec::new() });
    if input.first().is_some_and(u8::is_ascii_digit) {
        (input, term.factor) = rational(input)?;
        (input, ()) = expect(sign("*"), "'*'", input)?;
    }
    loop {
        let (start, ()) = blanks(input)?;
        let expected = if term.operators.is_empty() { "'value', 'interp' or 'diff'" } else { "'interp' or 'diff'" };
        let (rest, keyword) = expect(word, expected, start)?;
        if keyword.eq_ignore_ascii_case(b"value") && term.operators.is_empty() {
            return Ok((rest, term));
        }
        let Some(derivative) = derivative_of(keyword) else {
            return fail(start, &format!("{expected} (an operator has no modifiers, regions or symbolic factors)"));
        };
        let (rest, operator) = attributes(rest, Operator::new(derivative, 0, Rational::ZERO), in_access, highest)?;
        term.operators.push(operator);
        let (rest, Some(())) = opt(sign("*")).parse(rest)? else { return Ok((rest, term)) };
        input = rest;
    }
}

/// Parses the parenthesised attributes of an operator, in any order.
fn attributes<'a>(
    input: Remaining<'a>,
    mut operator: Operator,
    in_access: bool,
    highest: &mut (usize, Remaining<'a>),
) -> Parse<'a, Operator> {
    let (mut input, ()) = expect(sign("("), "'('", input)?;
    let mut allowed = ATTRIBUTES[..ATTRIBUTES.len() - if in_access { 2 } else { 0 }].to_vec();
    loop {
        let (start, ()) = blanks(input)?;
        let expected = join_items(allowed.iter().map(|attribute| format!("'{attribute}'")), "or");
        let (rest, name) = expect(word, &expected, start)?;
        let is_named = |attribute: &&str| name.eq_ignore_ascii_case(attribute.trim_end_matches('=').as_bytes());
        let Some(attribute) = allowed.iter().copied().find(is_named) else { return fail(start, &expected) };
        let is_direction = |attribute| matches!(attribute, "along=" | "free");
        allowed.retain(|&other| other != attribute && !(is_direction(other) && is_direction(attribute)));
        let value = if attribute.ends_with('=') { blanks(expect(sign("="), "'='", rest)?.0)?.0 } else { rest };
        (input, ()) = set_attribute(&mut operator, attribute, value)?;
        if operator.dimension > highest.0 {
            *highest = (operator.dimension, value);
        }
        let may_end = operator.dimension > 0;
        if let (rest, Some(())) = opt(sign(")")).parse(input)?
            && may_end
        {
            return Ok((rest, operator));
        }
        let (rest, comma) = opt(sign(",")).parse(input)?;
        if allowed.is_empty() || comma.is_none() && peek(word).parse(rest).is_err() {
            let expected = if allowed.is_empty() {
                "')'"
            } else if may_end {
                "',' or ')'"
            } else {
                "',' and 'dim='"
            };
            return fail(blanks(input)?.0, expected);
        }
        input = rest;
    }
}

/// Parses the value of an attribute, if it has one, and stores it in the operator.
fn set_attribute<'a>(operator: &mut Operator, attribute: &str, input: Remaining<'a>) -> Parse<'a, ()> {
    let (mut rest, value);
    match attribute {
        "dim=" => {
            (rest, value) = number(input, i64::MAX)?;
            operator.dimension = usize::try_from(value).unwrap_or(usize::MAX);
        }
        "along=" => {
            (rest, value) = number(input, MAX_DIMENSION as i64)?;
            operator.direction = Direction::Along(value as usize);
        }
        "order=" => {
            (rest, value) = number(input, i64::MAX)?;
            operator.order = Some(u32::try_from(value).unwrap_or(u32::MAX));
        }
        "at=" => {
            let (digits, sign) = opt(alt((tag("+"), tag("-")))).parse(input)?;
            (rest, operator.at) = rational(digits)?;
            operator.at *= if sign == Some(b"-") { -1 } else { 1 };
        }
        "points=" => {
            (rest, value) = integer(input, "an integer")?;
            (rest, ()) = expect(sign(".."), "'..'", rest)?;
            let (after_last, last) = integer(blanks(rest)?.0, "an integer")?;
            (rest, operator.points) = (after_last, Some((value, last)));
        }
        "cells" => (rest, operator.has_cells) = (input, true),
        _ => (rest, operator.direction) = (input, Direction::Free),
    }
    Ok((rest, ()))
}

/// Parses a number without a sign: an integer, a fraction or a decimal.
fn rational(start: Remaining<'_>) -> Parse<'_, Rational> {
    let digits = || take_while1(|byte: u8| byte.is_ascii_digit());
    let (rest, whole) = expect(digits(), "a number such as 2, 1/2 or 0.5", start)?;
    let (rest, places) = opt(preceded(tag("."), digits())).parse(rest)?;
    let places = places.unwrap_or_default();
    let (rest, denominator) = match rest.strip_prefix(b"/").filter(|_| places.is_empty()) {
        Some(rest) => number(rest, i64::MAX)?,
        None => (rest, 1),
    };
    let numerator = String::from_utf8_lossy(&[whole, places].concat()).parse::<i64>().ok();
    let scale = i32::try_from(places.len()).ok().and_then(|count| Rational::from(10).power(count));
    match numerator
        .zip(scale)
        .and_then(|(numerator, scale)| Rational::new(numerator.into(), denominator.into()).over(scale))
    {
        Some(value) => Ok((rest, value)),
        None => fail(start, "a number of at most 18 digits"),
    }
}
