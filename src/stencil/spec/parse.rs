//! The parser of specifications (grammar in `grammar/specification.ebnf`).
//!
//! It is a recursive descent parser built with nom. Each alternative is chosen by its first token, so an error points
//! to the first character that cannot continue a specification.

use std::cell::RefCell;

use camfort_math::region::{DecodedIndex, Direction, MAX_ENCODED_MAGNITUDE, MAX_RANK};
use camfort_semantics::expression::NamePath;
use camfort_source::limits::Threshold;
use nom::branch::alt;
use nom::bytes::complete::{tag, take_while, take_while1};
use nom::combinator::{cut, opt, peek, recognize, verify};
use nom::error::{ErrorKind, ParseError};
use nom::multi::{many0_count, separated_list1};
use nom::sequence::{delimited, preceded};
use nom::{IResult, Parser};

use super::attribute::RegionAttribute::{self, Along, At, By, Depth, Dim, Free, Nonpointed};
use super::attribute::{Attributes, CONSTANT_FORMS, ConstantForm};
use super::comment::is_word_byte;
use super::operator::{is_operator, operator_sum};
use super::tree::{
    Approximation, ComputationKind, Region, RegionDeclaration, Specification, SpecificationLine, SpelledName, flatten,
    shifted_name,
};

/// The maximum nesting of parentheses. It is more than anyone writes, and safe for any thread's stack.
pub const MAX_NESTING: Threshold = 64;

/// A syntax error in a specification.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("Expected {expected} but found {found}")]
pub struct SyntaxError {
    /// The offset of the unexpected text.
    pub offset: usize,
    /// The length of the unexpected text, which is 0 if the specification ends too early.
    pub length: usize,
    /// A description of the expected text.
    pub expected: String,
    /// A description of the unexpected text.
    pub found: String,
}

/// An obsolete keyword from an earlier version of the specification language.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct OldSpelling {
    /// Offset of the word in the text.
    pub offset: usize,
    pub old: &'static str,
    /// The keyword that replaces it.
    pub new: &'static str,
}

/// A successfully parsed specification.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ParsedSpecification {
    pub line: SpecificationLine,
    /// The obsolete keywords in the specification, in order.
    pub old_spellings: Vec<OldSpelling>,
}

/// Parses a specification, which starts with `stencil`, `access` or `region`.
pub fn parse(text: &[u8]) -> Result<ParsedSpecification, SyntaxError> {
    parse_with(text, true)
}

/// Like [`parse`], but takes `value` for the name of a region variable.
pub(crate) fn parse_without_operators(text: &[u8]) -> Result<ParsedSpecification, SyntaxError> {
    parse_with(text, false)
}

fn parse_with(text: &[u8], has_operators: bool) -> Result<ParsedSpecification, SyntaxError> {
    let parser = SpecificationParser { length: text.len(), has_operators, old_spellings: RefCell::new(Vec::new()) };
    match parser.line(text) {
        Ok((_, line)) => Ok(ParsedSpecification { line, old_spellings: parser.old_spellings.into_inner() }),
        Err(nom::Err::Error(failure) | nom::Err::Failure(failure)) => Err(syntax_error(text, failure)),
        Err(nom::Err::Incomplete(_)) => Err(syntax_error(text, failure(&[], "a complete specification"))),
    }
}

pub(super) type Remaining<'a> = &'a [u8];
pub(super) type Parse<'a, T> = IResult<Remaining<'a>, T, ParseFailure>;

/// The position of a parse failure, as the number of remaining bytes, and the text that was expected.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct ParseFailure {
    remaining: usize,
    expected: String,
}

impl<'a> ParseError<Remaining<'a>> for ParseFailure {
    fn from_error_kind(input: Remaining<'a>, _: ErrorKind) -> Self {
        ParseFailure { remaining: input.len(), expected: String::new() }
    }

    fn append(_: Remaining<'a>, _: ErrorKind, inner_failure: Self) -> Self {
        inner_failure
    }
}

fn failure(input: Remaining<'_>, expected: &str) -> ParseFailure {
    ParseFailure { remaining: input.len(), expected: expected.to_owned() }
}

pub(super) fn fail<'a, T>(input: Remaining<'a>, expected: &str) -> Parse<'a, T> {
    Err(nom::Err::Failure(failure(input, expected)))
}

/// Converts a failure to an error for the user. Trailing blanks do not count as part of the text.
fn syntax_error(text: &[u8], failure: ParseFailure) -> SyntaxError {
    let offset = text.len().saturating_sub(failure.remaining).min(text.trim_ascii_end().len());
    let rest = text[offset..].trim_ascii_end();
    let word_length = rest.iter().take_while(|byte| is_word_byte(**byte)).count();
    let length = match rest {
        [] => 0,
        [b':', b':', ..] => 2,
        // A character of several bytes is shown whole.
        [first, ..] if !first.is_ascii() => rest.iter().take_while(|byte| !byte.is_ascii()).count(),
        _ => word_length.max(1),
    };
    // Joining the lines removes each `&` that has a continuation line.
    if rest == b"&" {
        let expected = "a comment with the same marker and '&' on the next line".to_owned();
        return SyntaxError { offset, length, expected, found: "none".to_owned() };
    }
    let found_text = match length {
        0 => "the end of the line".to_owned(),
        _ => format!("'{}'", String::from_utf8_lossy(&rest[..length])),
    };
    SyntaxError { offset, length, expected: failure.expected, found: found_text }
}

pub(super) fn blanks(input: Remaining<'_>) -> Parse<'_, ()> {
    take_while(|byte| byte == b' ' || byte == b'\t').map(|_| ()).parse(input)
}

/// Parses a punctuation sign after optional blanks.
pub(super) fn sign<'a>(sign: &'static str) -> impl Parser<Remaining<'a>, Output = (), Error = ParseFailure> {
    preceded(blanks, tag(sign)).map(|_| ())
}

/// Skips blanks and parses a word.
pub(super) fn word(input: Remaining<'_>) -> Parse<'_, Remaining<'_>> {
    let starts_word = verify(take_while1(is_word_byte), |word: &[u8]| !word[0].is_ascii_digit());
    preceded(blanks, recognize(starts_word)).parse(input)
}

/// variable = NAME { "%" NAME }
pub(super) fn designator(input: Remaining<'_>) -> Parse<'_, NamePath> {
    let (mut input, first) = word(input)?;
    let mut name = NamePath::from(&*String::from_utf8_lossy(first));
    while let (rest, Some(())) = opt(sign("%")).parse(input)? {
        let (rest, component) = expect(word, "the name of a component", rest)?;
        name.push(&String::from_utf8_lossy(component));
        input = rest;
    }
    Ok((input, name))
}

/// The modifiers that precede a region. A region variable cannot have one of these names.
const MODIFIERS: [&str; 3] = ["readonce", "atmost", "atleast"];

/// The parser's context for a region expression: the nesting depth, and the kind of specification.
#[derive(Clone, Copy)]
struct RegionContext {
    /// The number of open parentheses.
    depth: usize,
    /// Whether the region is in an `access` specification, where attributes cannot refer to the left side.
    in_access: bool,
    /// Whether an operator could be written in place of the region.
    allows_operators: bool,
}

struct SpecificationParser {
    length: usize,
    has_operators: bool,
    old_spellings: RefCell<Vec<OldSpelling>>,
}

impl SpecificationParser {
    /// Returns the offset at which the remaining input begins.
    fn offset(&self, rest: Remaining<'_>) -> usize {
        self.length - rest.len()
    }

    /// specification = region-declaration | specification-declaration
    fn line<'a>(&self, input: Remaining<'a>) -> Parse<'a, SpecificationLine> {
        let (start, ()) = blanks(input)?;
        let (rest, keyword) = opt(word).parse(start)?;
        match keyword.map(<[u8]>::to_ascii_lowercase).as_deref() {
            Some(b"stencil") => self.specification(ComputationKind::Stencil, rest),
            Some(b"access") => self.specification(ComputationKind::Access, rest),
            Some(b"region") => self.declaration(rest),
            _ => fail(start, "'stencil', 'access' or 'region'"),
        }
    }

    /// region-declaration = "region" "::" region-variable "=" region
    fn declaration<'a>(&self, input: Remaining<'a>) -> Parse<'a, SpecificationLine> {
        let (input, ()) = expect(sign("::"), "'::'", input)?;
        let (start, ()) = blanks(input)?;
        let (input, name) = expect(word, "a name for the region", start)?;
        if is_reserved(name) {
            return fail(start, "a name for the region that is not a keyword");
        }
        let name = self.name(start, name);
        let (input, ()) = expect(sign("="), "'='", input)?;
        let (input, region) = self.sum(input, RegionContext { depth: 0, in_access: false, allows_operators: false })?;
        let (input, ()) = end(input, "'+', '*' or the end of the line")?;
        Ok((input, SpecificationLine::Declaration(RegionDeclaration { name, region })))
    }

    /// specification-declaration = kind ( modifiers region | [ "linearised" "," ] operator-sum ) "::" variables
    fn specification<'a>(&self, kind: ComputationKind, input: Remaining<'a>) -> Parse<'a, SpecificationLine> {
        let in_access = kind == ComputationKind::Access;
        // The comma tells the modifier from a factor or a region variable of that name.
        let modifier = (verify(word, |word: &[u8]| word.eq_ignore_ascii_case(b"linearised")), sign(","));
        let (input, is_linearised) = opt(modifier).map(|modifier| modifier.is_some()).parse(input)?;
        let (input, (read_once, approximation), region) = if is_linearised || self.has_operators && is_operator(input) {
            let (input, (sum, highest_dimension)) = operator_sum(input, in_access)?;
            // The points are an upper bound: `diff(dim=1)` includes `a(i)`, but gives it the weight 0.
            let operator = Region::Operator { sum, dimension_offset: self.offset(highest_dimension) };
            (expect(sign("::"), "'+', '-' or '::'", input)?.0, (false, Approximation::AtMost), operator)
        } else {
            let (input, modifiers) = modifiers(input)?;
            let (input, region) = self.sum(input, RegionContext { depth: 0, in_access, allows_operators: true })?;
            (expect(sign("::"), "'+', '*' or '::'", input)?.0, modifiers, region)
        };
        let (mut input, first) = self.variable(input)?;
        let mut variables = vec![first];
        loop {
            let (rest, comma) = opt(sign(",")).parse(input)?;
            if comma.is_none() && peek(word).parse(rest).is_err() {
                break;
            }
            let (rest, variable) = self.variable(rest)?;
            variables.push(variable);
            input = rest;
        }
        let (input, ()) = end(input, "',', ';', another variable or the end of the line")?;
        let specification = Specification { kind, read_once, is_linearised, approximation, region, variables };
        Ok((input, SpecificationLine::Specification(specification)))
    }

    fn variable<'a>(&self, input: Remaining<'a>) -> Parse<'a, SpelledName> {
        let (start, ()) = blanks(input)?;
        let (input, text) = expect(designator, "a variable", start)?;
        Ok((input, SpelledName { text, offset: self.offset(start) }))
    }

    fn name(&self, input: Remaining<'_>, word: Remaining<'_>) -> SpelledName {
        SpelledName { text: NamePath::from(&*String::from_utf8_lossy(word)), offset: self.offset(input) }
    }

    /// region = product { "+" product }
    fn sum<'a>(&self, input: Remaining<'a>, context: RegionContext) -> Parse<'a, Region> {
        let terms = separated_list1(sign("+"), cut(|input| self.product(input, context)));
        terms.map_opt(|terms| flatten(terms, Region::Sum)).parse(input)
    }

    /// product = factor { "*" factor }
    fn product<'a>(&self, input: Remaining<'a>, context: RegionContext) -> Parse<'a, Region> {
        let factors = separated_list1(sign("*"), cut(|input| self.factor(input, context)));
        factors.map_opt(|factors| flatten(factors, Region::Product)).parse(input)
    }

    /// factor = "(" region ")" | "pointed" | constant | region-variable
    fn factor<'a>(&self, input: Remaining<'a>, context: RegionContext) -> Parse<'a, Region> {
        let (start, ()) = blanks(input)?;
        if start.first() == Some(&b'(') {
            if context.depth == MAX_NESTING {
                return fail(start, &format!("a region with at most {MAX_NESTING} nested parentheses"));
            }
            let nested_context = RegionContext { depth: context.depth + 1, ..context };
            let close = |input| expect(sign(")"), "'+', '*' or ')'", input);
            return delimited(sign("("), |input| self.sum(input, nested_context), close).parse(start);
        }
        let (rest, name) = expect(word, "a region", start)?;
        if name.eq_ignore_ascii_case(b"pointed") && peek(sign("(")).parse(rest).is_err() {
            return Ok((rest, Region::Pointed));
        }
        let mut keyword = name;
        if name.eq_ignore_ascii_case(b"reflexive") {
            self.record_old_spelling(start, "reflexive", "pointed");
            keyword = b"pointed";
        }
        if let Some(form) = CONSTANT_FORMS.iter().find(|form| keyword.eq_ignore_ascii_case(form.keyword.as_bytes())) {
            return self.constant(form, rest, context);
        }
        if is_reserved(name) {
            return fail(start, "a region");
        }
        // A region variable has no arguments, so `centred(depth=1, dim=1)` has a misspelt keyword.
        if peek(sign("(")).parse(rest).is_ok() {
            let operators = if context.allows_operators { vec!["interp", "diff"] } else { Vec::new() };
            let keywords = CONSTANT_FORMS.iter().map(|form| form.keyword).chain(operators);
            return fail(start, &join_items(keywords.map(|keyword| format!("'{keyword}'")), "or"));
        }
        Ok((rest, Region::Variable(self.name(start, name))))
    }

    /// Parses the parenthesised attributes of a constant: "(" attribute { [","] attribute } ")"
    fn constant<'a>(&self, form: &ConstantForm, input: Remaining<'a>, context: RegionContext) -> Parse<'a, Region> {
        let (input, ()) = expect(sign("("), "'('", input)?;
        let mut attributes = Attributes::default();
        let (mut input, ()) = self.attribute(form, &mut attributes, input, context)?;
        loop {
            let missing = join_items(attributes.missing(form).map(RegionAttribute::text), "and");
            let may_end = missing.is_empty();
            let (start, ()) = blanks(input)?;
            if may_end && start.first() == Some(&b')') {
                break;
            }
            let (rest, comma) = opt(sign(",")).parse(start)?;
            let (next, ()) = blanks(rest)?;
            let next_word = word(next).ok().map(|(_, word)| word);
            // `along=` or `free` in an `access` gets a more helpful message from `attribute`.
            let is_misplaced = next_word
                .and_then(RegionAttribute::from_word)
                .is_some_and(|next| context.in_access && next.is_stencil_only());
            if may_end && attributes.possible(form, !context.in_access).is_empty() && !is_misplaced {
                return fail(start, "')'");
            }
            if comma.is_none() && next_word.is_none() {
                let expected = if may_end { "',' or ')'".to_owned() } else { format!("',' and {missing}") };
                return fail(next, &expected);
            }
            (input, ()) = self.attribute(form, &mut attributes, rest, context)?;
        }
        let (rest, ()) = expect(sign(")"), "')'", input)?;
        match attributes.into_constant(form) {
            Some(constant) => Ok((rest, Region::Constant(constant))),
            None => fail(rest, "a region"),
        }
    }

    /// Parses one attribute of a constant, and rejects a repeated one.
    fn attribute<'a>(
        &self,
        form: &ConstantForm,
        attributes: &mut Attributes,
        input: Remaining<'a>,
        context: RegionContext,
    ) -> Parse<'a, ()> {
        let (start, ()) = blanks(input)?;
        let allowed_attributes = attributes.possible(form, !context.in_access);
        let expected = || join_items(allowed_attributes.iter().copied().map(RegionAttribute::text), "or");
        let Ok((rest, name)) = word(start) else { return fail(start, &expected()) };
        let attribute = match RegionAttribute::from_word(name) {
            Some(attribute) if allowed_attributes.contains(&attribute) => attribute,
            Some(attribute) if context.in_access && attribute.is_stencil_only() => {
                return fail(start, "an attribute that an 'access' can have");
            }
            _ => return fail(start, &expected()),
        };
        attributes.present.insert(attribute);
        if name.eq_ignore_ascii_case(b"irreflexive") {
            self.record_old_spelling(start, "irreflexive", "nonpointed");
        }
        let has_value = !matches!(attribute, Free | Nonpointed);
        let input = if has_value { blanks(expect(sign("="), "'='", rest)?.0)?.0 } else { rest };
        let rest = match attribute {
            Along => {
                // Unlike `dim`, this number is encoded with each offset, and the encoding has room for no higher one.
                let (rest, dimension) = number(input, MAX_RANK as i64)?;
                attributes.direction = Direction::Along(dimension as usize);
                attributes.dimension.get_or_insert((1, self.offset(start)));
                rest
            }
            At if word(input).is_ok() => {
                let names = recognize((word, many0_count((alt((sign("+"), sign("-"))), word))));
                let (rest, (names, shift)) = (names, added_number).parse(input)?;
                let text = shifted_name(&String::from_utf8_lossy(names).replace([' ', '\t'], ""), shift);
                attributes.index_name = Some(self.name(input, text.as_bytes()));
                rest
            }
            At => {
                let (rest, index) = integer(input, "an integer or a name")?;
                attributes.index = Some(index);
                rest
            }
            By => {
                let (rest, shift) = integer(input, "an integer other than 0")?;
                if shift == 0 {
                    return fail(input, "an integer other than 0");
                }
                attributes.by = Some(shift);
                rest
            }
            Depth => {
                let (rest, depth) = number(input, i64::MAX)?;
                attributes.depth = Some(depth);
                rest
            }
            Dim => {
                let (rest, dimension) = number(input, i64::MAX)?;
                attributes.dimension = Some((usize::try_from(dimension).unwrap_or(usize::MAX), self.offset(input)));
                rest
            }
            Free => {
                attributes.direction = Direction::Free;
                input
            }
            Nonpointed => {
                attributes.is_nonpointed = true;
                input
            }
        };
        Ok((rest, ()))
    }

    fn record_old_spelling(&self, input: Remaining<'_>, old: &'static str, new: &'static str) {
        self.old_spellings.borrow_mut().push(OldSpelling { offset: self.offset(input), old, new });
    }
}

/// Joins items for a message, as in `a, b or c`. `last` is the word before the last item.
pub(super) fn join_items(items: impl Iterator<Item = String>, last: &str) -> String {
    let items: Vec<String> = items.collect();
    match items.split_last() {
        Some((end, [])) => end.clone(),
        Some((end, start)) => format!("{} {last} {end}", start.join(", ")),
        None => String::new(),
    }
}

/// Runs a parser that must succeed. If it fails, the error points to the first non-blank character and uses `expected`
/// to describe the missing text.
pub(super) fn expect<'a, T>(
    mut parser: impl Parser<Remaining<'a>, Output = T, Error = ParseFailure>,
    expected: &str,
    input: Remaining<'a>,
) -> Parse<'a, T> {
    let (start, ()) = blanks(input)?;
    match parser.parse(start) {
        Err(nom::Err::Error(_)) => fail(start, expected),
        result => result,
    }
}

pub(super) fn is_reserved(word: &[u8]) -> bool {
    let keywords = MODIFIERS.into_iter().chain(CONSTANT_FORMS.iter().map(|form| form.keyword));
    keywords.chain(["reflexive"]).any(|keyword| word.eq_ignore_ascii_case(keyword.as_bytes()))
}

/// Parses the modifiers `readOnce`, `atMost` and `atLeast`. Each may occur once, and `atMost` and `atLeast` exclude
/// each other.
fn modifiers(mut input: Remaining<'_>) -> Parse<'_, (bool, Approximation)> {
    let mut read_once = false;
    let mut approximation = Approximation::Exact;
    loop {
        let (start, ()) = blanks(input)?;
        let (rest, modifier) = opt(word).parse(start)?;
        match modifier.map(<[u8]>::to_ascii_lowercase).as_deref() {
            Some(b"readonce") if !read_once => read_once = true,
            Some(b"atmost") if approximation == Approximation::Exact => approximation = Approximation::AtMost,
            Some(b"atleast") if approximation == Approximation::Exact => approximation = Approximation::AtLeast,
            Some(b"readonce" | b"atmost" | b"atleast") => {
                return fail(start, "a region (this kind of modifier is already present)");
            }
            _ => return Ok((start, (read_once, approximation))),
        }
        input = opt(sign(",")).parse(rest)?.0;
    }
}

/// Parses an integer from 1 to `maximum`.
pub(super) fn number(start: Remaining<'_>, maximum: i64) -> Parse<'_, i64> {
    let (rest, digits) = take_while(|byte: u8| byte.is_ascii_digit()).parse(start)?;
    match value_of(digits) {
        Some(value) if (1..=maximum).contains(&value) => Ok((rest, value)),
        _ if digits.iter().all(|&digit| digit == b'0') => fail(start, "a positive integer"),
        _ => fail(start, &format!("an integer of at most {maximum}")),
    }
}

/// Parses an optionally signed integer in the range of fixed indices and offsets.
pub(super) fn integer<'a>(start: Remaining<'a>, expected: &str) -> Parse<'a, i64> {
    let (after_sign, sign) = opt(alt((tag("+"), tag("-")))).parse(start)?;
    let (rest, digits) = take_while(|byte: u8| byte.is_ascii_digit()).parse(after_sign)?;
    let sign = if sign == Some(b"-") { -1 } else { 1 };
    match value_of(digits).map(|value| sign * value).filter(|value| DecodedIndex::Fixed(*value).encode().is_some()) {
        Some(value) => Ok((rest, value)),
        None if digits.is_empty() => fail(start, expected),
        None => fail(start, &format!("an integer of less than {} digits", MAX_ENCODED_MAGNITUDE.ilog10() + 1)),
    }
}

/// Parses the `+ N` or `- N` after a name. The result is 0 if there is no sign.
pub(super) fn added_number(input: Remaining<'_>) -> Parse<'_, i64> {
    let (rest, factor) = opt(alt((sign("+").map(|()| 1), sign("-").map(|()| -1)))).parse(input)?;
    let Some(factor) = factor else { return Ok((input, 0)) };
    number(blanks(rest)?.0, i64::MAX).map(|(rest, value)| (rest, factor * value))
}

fn value_of(digits: &[u8]) -> Option<i64> {
    std::str::from_utf8(digits).ok()?.parse().ok()
}

fn end<'a>(input: Remaining<'a>, expected: &str) -> Parse<'a, ()> {
    let (rest, ()) = blanks(input)?;
    if rest.is_empty() { Ok((rest, ())) } else { fail(rest, expected) }
}
