//! The parser of operators, such as `value - 1/2*diff(dim=1, order=4)/dx`. It multiplies parentheses out, and checks
//! only the syntax: whether an operator exists is decided by [`OperatorSum::validate`].

use camfort_math::operator::{
    CheckedArithmetic, Grid, GridKind, MAX_TERMS, NamedFactors, Operator, OperatorSum, Rational, Term,
};
use camfort_math::region::{Direction, MAX_RANK};
use camfort_source::limits::Threshold;
use nom::Parser;
use nom::branch::alt;
use nom::bytes::complete::{tag, take_while1};
use nom::combinator::{opt, peek};
use nom::sequence::preceded;

use super::comment::is_word_byte;
use super::parse::{
    Parse, Remaining, added_number, blanks, designator, expect, fail, integer, is_reserved, join_items, number, sign,
    word,
};
use super::tree::shifted_name;

/// The attributes of an operator, as they are written.
const ATTRIBUTES: [&str; 10] =
    ["dim=", "at=", "order=", "points=", "cells", "limited", "grid=", "widths=", "along=", "free"];
/// The attributes of `value`.
const SHIFT_ATTRIBUTES: [&str; 4] = ["dim=", "at=", "along=", "free"];
/// The attributes that refer to the left side, which an `access` lacks.
const DIRECTIONS: [&str; 2] = ["along=", "free"];
/// The pairs of attributes that exclude each other.
const ALTERNATIVES: [[&str; 2]; 2] = [["grid=", "widths="], DIRECTIONS];
/// The maximum nesting of parentheses.
const MAX_DEPTH: Threshold = 16;
/// The largest magnitude of a power.
const MAX_POWER: Threshold<i64> = 64;

/// Returns the order of the derivative that a keyword such as `interp`, `diff` or `diff2` denotes.
fn derivative_of(keyword: &[u8]) -> Option<u32> {
    match keyword.to_ascii_lowercase().as_slice() {
        b"value" | b"interp" => Some(0),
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
    let words = || text.split(|&byte| !is_word_byte(byte));
    // The name of the operator may be misspelt, as in `dif(dim=1)/dx`. The sign in `shifted(by=-1, dim=1)` does not
    // count, because that text has a reserved word.
    let has_arithmetic = text.contains(&b'(') && text.iter().any(|byte| b"-/".contains(byte));
    memchr::memchr_iter(b'(', text).any(|opening| is_call(&text[..opening]))
        || (words().any(|word| word.eq_ignore_ascii_case(b"value")) || has_arithmetic) && !words().any(is_reserved)
}

/// Returns whether a text can be the name of a factor.
pub(crate) fn is_factor_name(text: &str) -> bool {
    designator(text.as_bytes()).is_ok_and(|(rest, _)| rest.is_empty())
        && !text.eq_ignore_ascii_case("value")
        && !is_reserved(text.as_bytes())
}

/// A term that may still lack its operator, as `2/dx` does.
#[derive(Clone)]
struct Product {
    term: Term,
    /// Whether the product has an operator or `value`.
    has_array: bool,
}

impl Product {
    fn scalar(factor: Rational, names: NamedFactors) -> Self {
        Product { term: Term { factor, names, operators: Vec::new() }, has_array: false }
    }

    fn named(name: &str) -> Self {
        Product::scalar(Rational::ONE, [(name, 1)].into_iter().collect())
    }

    fn times(&self, other: &Product) -> Option<Product> {
        let (left, right) = (&self.term, &other.term);
        let names = left.names.powers().chain(right.names.powers()).collect();
        let operators = [&left.operators[..], &right.operators].concat();
        let term = Term { factor: left.factor.times(right.factor)?, names, operators };
        Some(Product { term, has_array: self.has_array || other.has_array })
    }
}

/// Returns a power of a sum, if that sum is one product of names and of numbers other than 0.
fn scalar_power(sum: &[Product], exponent: i32) -> Option<Vec<Product>> {
    let [Product { term, has_array: false }] = sum else { return None };
    let names = term.names.powers().map(|(name, power)| (name, power.saturating_mul(exponent))).collect();
    Some(vec![Product::scalar(term.factor.power(exponent)?, names)])
}

/// Parses an operator sum. Also returns the remaining input at the number of the highest dimension.
pub(super) fn operator_sum(input: Remaining<'_>, in_access: bool) -> Parse<'_, (OperatorSum, Remaining<'_>)> {
    let mut parser = SumParser { in_access, highest: (0, input) };
    let (rest, products) = parser.sum(input, 0)?;
    let terms = products.into_iter().map(|product| product.term).collect();
    Ok((rest, (OperatorSum { terms }, parser.highest.1)))
}

/// The state of parsing one operator sum. A `depth` is the number of open parentheses.
struct SumParser<'a> {
    in_access: bool,
    /// The highest dimension so far, and the remaining input at its number.
    highest: (usize, Remaining<'a>),
}

impl<'a> SumParser<'a> {
    /// operator-sum = [ SIGN ] term { SIGN term }
    fn sum(&mut self, mut input: Remaining<'a>, depth: usize) -> Parse<'a, Vec<Product>> {
        let mut sum: Vec<Product> = Vec::new();
        loop {
            let (rest, is_negative) = opt(alt((sign("+").map(|()| false), sign("-").map(|()| true)))).parse(input)?;
            if is_negative.is_none() && !sum.is_empty() {
                return Ok((input, sum));
            }
            let (rest, mut products) = self.term(rest, depth)?;
            // A sum in parentheses may still get its operator, as in `(1 - r)*value`.
            if depth == 0 && products.iter().any(|product| !product.has_array) {
                return fail(blanks(rest)?.0, "'*' and 'value', 'interp' or 'diff' (each term needs one)");
            }
            if is_negative == Some(true) {
                for product in &mut products {
                    product.term.factor = -product.term.factor;
                }
            }
            sum.append(&mut products);
            input = rest;
        }
    }

    /// term = power { ( "*" | "/" ) power }
    fn term(&mut self, input: Remaining<'a>, depth: usize) -> Parse<'a, Vec<Product>> {
        let (mut input, mut sum) = self.power(input, depth)?;
        loop {
            let (rest, is_divisor) = opt(alt((sign("*").map(|()| false), sign("/").map(|()| true)))).parse(input)?;
            let Some(is_divisor) = is_divisor else { return Ok((input, sum)) };
            let (start, ()) = blanks(rest)?;
            let (rest, factors) = self.power(start, depth)?;
            let Some(factors) = (if is_divisor { scalar_power(&factors, -1) } else { Some(factors) }) else {
                return fail(start, "a divisor that is a name, a number other than 0, or a product of these");
            };
            if factors.len() > 1 && sum.len() * factors.len() > MAX_TERMS {
                return fail(start, &format!("a product that has at most {MAX_TERMS} terms when it is multiplied out"));
            }
            let products = sum.iter().flat_map(|left| factors.iter().map(|right| left.times(right)));
            let Some(products) = products.collect() else { return fail(start, "a smaller number") };
            (input, sum) = (rest, products);
        }
    }

    /// power = primary [ "**" INTEGER ]
    fn power(&mut self, input: Remaining<'a>, depth: usize) -> Parse<'a, Vec<Product>> {
        let (start, ()) = blanks(input)?;
        let (rest, base) = self.primary(start, depth)?;
        let (rest, Some(())) = opt(sign("**")).parse(rest)? else { return Ok((rest, base)) };
        let (digits, ()) = blanks(rest)?;
        let (rest, exponent) = integer(digits, "an integer power")?;
        if !(-MAX_POWER..=MAX_POWER).contains(&exponent) {
            return fail(digits, &format!("a power of at most {MAX_POWER}"));
        }
        match scalar_power(&base, exponent as i32) {
            Some(power) => Ok((rest, power)),
            None => fail(start, "a name or a small number before '**'"),
        }
    }

    /// primary = DECIMAL | variable [ subscripts ] | "value" | operator | "(" operator-sum ")"
    fn primary(&mut self, input: Remaining<'a>, depth: usize) -> Parse<'a, Vec<Product>> {
        const EXPECTED: &str = "'value', 'interp', 'diff', a name or a number";
        if input.first().is_some_and(u8::is_ascii_digit) {
            let (rest, factor) = decimal(input)?;
            return Ok((rest, vec![Product::scalar(factor, NamedFactors::default())]));
        } else if let Some(rest) = input.strip_prefix(b"(")
            && depth < MAX_DEPTH
        {
            let (rest, sum) = self.sum(rest, depth + 1)?;
            return Ok((expect(sign(")"), "'+', '-', '*', '/' or ')'", rest)?.0, sum));
        }
        let (rest, name) = expect(designator, EXPECTED, input)?;
        let of_array = |operators| vec![Product { term: Term::new(Rational::ONE, operators), has_array: true }];
        let has_list = sign("(").parse(rest).is_ok();
        let derivative = if has_list { derivative_of(name.as_bytes()) } else { None };
        match derivative {
            Some(derivative) => {
                let operator = Operator::new(derivative, 0, Rational::ZERO);
                let is_shift = name.eq_ignore_ascii_case("value");
                let mut allowed = if is_shift { SHIFT_ATTRIBUTES.to_vec() } else { ATTRIBUTES.to_vec() };
                allowed.retain(|attribute| !(self.in_access && DIRECTIONS.contains(attribute)));
                let (rest, operator) = attributes(rest, operator, allowed, &mut self.highest)?;
                if is_shift && !operator.at.is_integer() {
                    return fail(input, "'interp' for a position between two elements");
                }
                Ok((rest, of_array(vec![operator])))
            }
            None if name.eq_ignore_ascii_case("value") => Ok((rest, of_array(Vec::new()))),
            None if is_reserved(name.as_bytes()) => {
                fail(input, &format!("{EXPECTED} (an operator has no modifiers or regions)"))
            }
            None if has_list => {
                // `dif(dim=1)` is a misspelt operator, and not an element such as `dz(k)`.
                let list = &rest[..memchr::memchr(b')', rest).unwrap_or(rest.len())];
                if list.contains(&b'=') {
                    return fail(input, "'interp', 'diff', or an array with its subscripts");
                }
                let (rest, subscripts) = subscripts(rest)?;
                Ok((rest, vec![Product::named(&format!("{name}({subscripts})"))]))
            }
            None => Ok((rest, vec![Product::named(&name)])),
        }
    }
}

/// subscripts = "(" subscript { "," subscript } ")". Returns the text between the parentheses, without blanks.
fn subscripts(input: Remaining<'_>) -> Parse<'_, String> {
    let (mut input, ()) = expect(sign("("), "'('", input)?;
    let mut texts = Vec::new();
    loop {
        let (rest, name) = opt(designator).parse(input)?;
        let (rest, offset) = match name {
            Some(_) => added_number(rest)?,
            None => integer(blanks(rest)?.0, "a subscript such as 'k', 'k+1' or '2'")?,
        };
        texts.push(name.map_or_else(|| offset.to_string(), |name| shifted_name(&name, offset)));
        let (rest, Some(())) = opt(sign(",")).parse(rest)? else {
            return Ok((expect(sign(")"), "',' or ')'", rest)?.0, texts.join(",")));
        };
        input = rest;
    }
}

/// Parses the parenthesised attributes of an operator, in any order.
fn attributes<'a>(
    input: Remaining<'a>,
    mut operator: Operator,
    mut allowed: Vec<&str>,
    highest: &mut (usize, Remaining<'a>),
) -> Parse<'a, Operator> {
    let (mut input, ()) = expect(sign("("), "'('", input)?;
    loop {
        let (start, ()) = blanks(input)?;
        let expected = join_items(allowed.iter().map(|attribute| format!("'{attribute}'")), "or");
        let (rest, name) = expect(word, &expected, start)?;
        let is_named = |attribute: &&str| name.eq_ignore_ascii_case(attribute.trim_end_matches('=').as_bytes());
        let Some(attribute) = allowed.iter().copied().find(is_named) else { return fail(start, &expected) };
        let excludes = |other| ALTERNATIVES.iter().any(|pair| pair.contains(&attribute) && pair.contains(&other));
        allowed.retain(|&other| other != attribute && !excludes(other));

        let value = if attribute.ends_with('=') { blanks(expect(sign("="), "'='", rest)?.0)?.0 } else { rest };
        (input, ()) = set_attribute(&mut operator, attribute, value)?;
        if operator.dimension > highest.0 {
            *highest = (operator.dimension, value);
        }

        // Only `dim=` or `along=` is required, and the commas between attributes are optional.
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
            (rest, value) = number(input, MAX_RANK as i64)?;
            operator.direction = Direction::Along(value as usize);
            operator.dimension = operator.dimension.max(1);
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
        "grid=" | "widths=" => {
            let (after_name, array) = expect(designator, "the name of an array, without subscripts", input)?;
            let kind = if attribute == "grid=" { GridKind::Positions } else { GridKind::Widths };
            (rest, operator.grid) = (after_name, Some(Grid { array: (*array).into(), kind }));
        }
        "cells" => (rest, operator.has_cells) = (input, true),
        "limited" => (rest, operator.is_limited) = (input, true),
        _ => (rest, operator.direction) = (input, Direction::Free),
    }
    Ok((rest, ()))
}

/// Parses a number without a sign: an integer, a fraction or a decimal.
fn rational(input: Remaining<'_>) -> Parse<'_, Rational> {
    let (rest, value) = decimal(input)?;
    if input[..input.len() - rest.len()].contains(&b'.') {
        return Ok((rest, value));
    }
    match rest.strip_prefix(b"/") {
        Some(rest) => number(rest, i64::MAX).map(|(rest, denominator)| (rest, value / i128::from(denominator))),
        None => Ok((rest, value)),
    }
}

/// Parses an integer or a decimal without a sign.
fn decimal(start: Remaining<'_>) -> Parse<'_, Rational> {
    let digits = || take_while1(|byte: u8| byte.is_ascii_digit());
    let (rest, whole) = expect(digits(), "a number such as 2, 1/2 or 0.5", start)?;
    let (rest, places) = opt(preceded(tag("."), digits())).parse(rest)?;
    let places = places.unwrap_or_default();
    let numerator = String::from_utf8_lossy(&[whole, places].concat()).parse::<i64>().ok();
    let scale = i32::try_from(places.len()).ok().and_then(|count| Rational::from(10).power(count));
    match numerator.zip(scale).and_then(|(numerator, scale)| Rational::from(i128::from(numerator)).over(scale)) {
        Some(value) => Ok((rest, value)),
        None => fail(start, "a number of at most 18 digits"),
    }
}
