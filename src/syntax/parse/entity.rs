//! Declared entities and their attributes (clause 8): names with shapes, lengths and initial values.
//!
//! Entry points: [`entity`], [`plain_entity`] (where a slash is not an initial value), [`attribute`], [`generic_spec`].

use camfort_source::{hollerith_length, is_name_byte};

use super::expression::{expression, in_parentheses, operand};
use super::lexical::{
    Input, ParseContext, Parsed, comma_list, fail, identifier, optional, optional_after, optional_at, parenthesised,
    skip_blank, symbol, word_length,
};
use super::reference::argument_list;
use super::type_spec::char_length;
use crate::ast::cuda::CudaMemory;
use crate::ast::declaration::{ArraySpec, Attribute, Coshape, DimensionSpec, Entity, GenericSpec, Initializer, Intent};
use crate::ast::expression::{Expression, ExpressionKind};
use crate::ast::names::Identifier;

/// Parses R803 entity-decl, R739 component-decl, with the initial values of R805 and the DEC form `/ … /`.
pub(crate) fn entity<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, Entity> {
    let (rest, mut entity) = plain_entity(cx, input)?;
    let (rest, initialiser) = initializer(cx, rest)?;
    entity.initial = initialiser.map(Box::new);
    entity.span = cx.span(input, rest);
    let after_macro = entity.initial.is_none().then(|| skip_initializer_macro(cx, rest)).flatten();
    Ok((after_macro.unwrap_or(rest), entity))
}

/// Skips an undefined macro in the place of an initial value: `a(:,:) _NULL`. The name must be in capitals and contain
/// an underscore, so that a forgotten comma between two entities is still reported.
fn skip_initializer_macro<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Option<Input<'i>> {
    if !cx.is_preprocessed() || !input.first().is_some_and(|&byte| is_name_byte(byte)) {
        return None;
    }
    let (rest, name) = identifier(cx, input).ok()?;
    let spelling = cx.source.texts.bytes(name.span);
    let is_macro = spelling.contains(&b'_') && !spelling.iter().any(u8::is_ascii_lowercase);
    (is_macro && matches!(rest.first(), None | Some(b','))).then_some(rest)
}

/// Parses an entity without an initial value: R803 up to its char-length, R874 common-block-object. DEC and other
/// compilers also allow the length before the shape (`name*8(3)`).
pub(crate) fn plain_entity<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, Entity> {
    let (rest, name) = entity_name(cx, input)?;
    let (rest, leading_length) = optional_after(cx, "*", rest, char_length)?;
    let (rest, shape) = optional_at(cx, b'(', rest, array_spec)?;
    let (rest, coshape) = optional_at(cx, b'[', rest, coarray_spec)?;
    let (rest, trailing_length) = optional_after(cx, "*", rest, char_length)?;
    let (coshape, length) = (coshape.map(Box::new), trailing_length.or(leading_length));
    Ok((rest, Entity { name, shape, coshape, length, initial: None, span: cx.span(input, rest) }))
}

/// Parses a name, or the DEC placeholder `%fill`.
fn entity_name<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, Identifier> {
    match input.strip_prefix(b"%fill") {
        Some(rest) => {
            Ok((skip_blank(rest), Identifier { name: cx.intern_between(input, rest), span: cx.span(input, rest) }))
        }
        None => identifier(cx, input),
    }
}

/// Parses R805 initialization, or `/ values /`.
fn initializer<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, Option<Initializer>> {
    let (rest, initialiser) = if let Some(after_arrow) = input.strip_prefix(b"=>") {
        let (rest, target) = expression(cx, after_arrow)?;
        (rest, Initializer::Pointer(target))
    } else if let Some(after_equals) = input.strip_prefix(b"=") {
        let (rest, value) = expression(cx, after_equals)?;
        (rest, Initializer::Value(value))
    } else if input.first() == Some(&b'/') {
        let (rest, values) = slashed_values(cx, input)?;
        (rest, Initializer::Slashes(values))
    } else {
        return Ok((input, None));
    };
    Ok((rest, Some(initialiser)))
}

/// Parses a list of values between slashes, such as `/1, 2*0/` (R838).
pub(crate) fn slashed_values<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, Vec<Expression>> {
    let (rest, ()) = symbol("/", input)?;
    let (rest, values) = comma_list(rest, |value| data_value(cx, value))?;
    let (rest, ()) = symbol("/", rest)?;
    Ok((skip_blank(rest), values))
}

/// Parses R843 data-stmt-value: `[count *] constant`.
fn data_value<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, Expression> {
    let (rest, first) = operand(cx, input)?;
    let Some(after_star) = rest.strip_prefix(b"*") else { return Ok((rest, first)) };
    let (rest, value) = operand(cx, after_star)?;
    let kind = ExpressionKind::Repeat(Box::new(first), Box::new(value));
    Ok((rest, Expression { kind, span: cx.span(input, rest) }))
}

/// Parses R815 array-spec with its parentheses.
pub(crate) fn array_spec<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, ArraySpec> {
    let (rest, is_assumed_rank) = optional("(..)", input);
    let (rest, dimensions) = if is_assumed_rank {
        (skip_blank(rest), Vec::new())
    } else {
        parenthesised(cx, input, |input| comma_list(input, |input| dimension_spec(cx, input)))?
    };
    Ok((rest, ArraySpec { dimensions, is_assumed_rank, span: cx.span(input, rest) }))
}

/// Parses R809 coarray-spec with its square brackets.
pub(crate) fn coarray_spec<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, Coshape> {
    let (rest, ()) = symbol("[", input)?;
    let (rest, dimensions) = cx.nested(rest, |input| comma_list(input, |input| dimension_spec(cx, input)))?;
    let (rest, ()) = symbol("]", rest)?;
    Ok((skip_blank(rest), Coshape { dimensions }))
}

/// Parses one dimension: R816 explicit-shape-spec, R819, R820, R821, R822.
fn dimension_spec<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, DimensionSpec> {
    match input {
        [b'*', ..] => return Ok((&input[1..], DimensionSpec::Star(None))),
        [b':', ..] => return Ok((&input[1..], DimensionSpec::Colon(None))),
        _ => {}
    }
    let (rest, first) = expression(cx, input)?;
    match rest {
        [b':', b'*', ..] => Ok((&rest[2..], DimensionSpec::Star(Some(first)))),
        [b':', b',' | b')' | b']', ..] => Ok((&rest[1..], DimensionSpec::Colon(Some(first)))),
        [b':', ..] => {
            let (rest, upper) = expression(cx, &rest[1..])?;
            Ok((rest, DimensionSpec::Explicit(Some(first), upper)))
        }
        _ => Ok((rest, DimensionSpec::Explicit(None, first))),
    }
}

/// Parses R802 attr-spec, R738 component-attr-spec, R728 type-attr-spec, R742, R752 binding-attr, and extensions. An
/// unknown attribute is taken to be a macro.
pub(crate) fn attribute<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, Attribute> {
    let (rest, name) = identifier(cx, input)?;
    let keyword = &input[..word_length(input)];
    if let Some(attribute) = simple_attribute(keyword) {
        return Ok((rest, attribute));
    }
    match (keyword, rest.first()) {
        (b"bind", Some(b'(')) => {
            let (rest, arguments) = argument_list(cx, rest)?;
            Ok((rest, Attribute::Bind(arguments)))
        }
        (b"dimension", Some(b'(')) => {
            let (rest, shape) = array_spec(cx, rest)?;
            Ok((rest, Attribute::Dimension(shape)))
        }
        (b"codimension", Some(b'[')) => {
            let (rest, coshape) = coarray_spec(cx, rest)?;
            Ok((rest, Attribute::Codimension(coshape)))
        }
        (b"extends", Some(b'(')) => {
            let (rest, parent) = parenthesised(cx, rest, |input| identifier(cx, input))?;
            Ok((rest, Attribute::Extends(parent)))
        }
        // An undefined macro may stand for the intent.
        (b"intent", Some(b'(')) if !(cx.is_preprocessed() && intent_spec(rest).is_err()) => {
            let (rest, intent) = intent_spec(rest)?;
            Ok((rest, Attribute::Intent(intent)))
        }
        (b"pass", Some(b'(')) => {
            let (rest, argument) = parenthesised(cx, rest, |input| identifier(cx, input))?;
            Ok((rest, Attribute::Pass(Some(argument))))
        }
        (b"pass", _) => Ok((rest, Attribute::Pass(None))),
        (b"rank", Some(b'(')) => {
            let (rest, rank) = in_parentheses(cx, rest)?;
            Ok((rest, Attribute::Rank(Box::new(rank))))
        }
        _ => {
            let (rest, arguments) = optional_at(cx, b'(', rest, argument_list)?;
            Ok((rest, Attribute::Macro(name, arguments)))
        }
    }
}

/// Returns the attribute for a keyword that takes no arguments, such as `save`.
fn simple_attribute(keyword: &[u8]) -> Option<Attribute> {
    Some(match keyword {
        b"abstract" => Attribute::Abstract,
        b"allocatable" => Attribute::Allocatable,
        b"asynchronous" => Attribute::Asynchronous,
        b"automatic" => Attribute::Automatic,
        b"contiguous" => Attribute::Contiguous,
        b"deferred" => Attribute::Deferred,
        b"external" => Attribute::External,
        b"intrinsic" => Attribute::Intrinsic,
        b"kind" => Attribute::Kind,
        b"len" => Attribute::Len,
        b"non_overridable" => Attribute::NonOverridable,
        b"nopass" => Attribute::NoPass,
        b"optional" => Attribute::Optional,
        b"parameter" => Attribute::Parameter,
        b"pointer" => Attribute::Pointer,
        b"private" => Attribute::Private,
        b"protected" => Attribute::Protected,
        b"public" => Attribute::Public,
        b"save" => Attribute::Save,
        b"sequence" => Attribute::Sequence,
        b"static" => Attribute::Static,
        b"target" => Attribute::Target,
        b"value" => Attribute::Value,
        b"volatile" => Attribute::Volatile,
        _ => Attribute::Cuda(CudaMemory::from_keyword(keyword)?),
    })
}

/// Parses R826 intent-spec with its parentheses.
pub(crate) fn intent_spec(input: Input<'_>) -> Parsed<'_, Intent> {
    let spellings: [(&[u8], Intent); 4] =
        [(b"(in)", Intent::In), (b"(out)", Intent::Out), (b"(inout)", Intent::InOut), (b"(in out)", Intent::InOut)];
    match spellings.into_iter().find(|(text, _)| input.starts_with(text)) {
        Some((text, intent)) => Ok((skip_blank(&input[text.len()..]), intent)),
        None => fail(input, "(in), (out) or (inout)"),
    }
}

/// Parses `, attribute` repeatedly, and then `::`. A statement without `::` has no attributes. In a preprocessed file,
/// a name without a preceding comma is an undefined macro that may supply the comma: `real ALLOCATABLE_ :: a(:)`.
pub(crate) fn attributes_and_colons<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, Vec<Attribute>> {
    let mut attributes = Vec::new();
    let mut rest = input;
    let macro_ahead = |rest: Input<'_>| cx.is_preprocessed() && rest.first().is_some_and(|&byte| is_name_byte(byte));
    let has_colons = rest.starts_with(b"::") || (rest.starts_with(b",") || macro_ahead(rest)) && has_double_colon(rest);
    if !has_colons {
        return Ok((rest, attributes));
    }
    while rest.starts_with(b",") || macro_ahead(rest) {
        let (next, value) = attribute(cx, rest.strip_prefix(b",").unwrap_or(rest))?;
        attributes.push(value);
        rest = next;
    }
    let (rest, ()) = symbol("::", rest)?;
    Ok((rest, attributes))
}

/// Returns whether the text has `::` outside parentheses and character constants.
pub(crate) fn has_double_colon(input: Input<'_>) -> bool {
    let mut depth = 0usize;
    let mut offset = 0;
    while let Some(&byte) = input.get(offset) {
        match byte {
            b'(' | b'[' => depth += 1,
            b')' | b']' => depth = depth.saturating_sub(1),
            b'\'' | b'"' => match memchr::memchr(byte, &input[offset + 1..]) {
                Some(length) => offset += length + 1,
                None => return false,
            },
            b'h' if depth > 0 => offset += hollerith_length(&input[..offset]).unwrap_or(0) as usize,
            b':' if depth == 0 && input.get(offset + 1) == Some(&b':') => return true,
            _ => {}
        }
        offset += 1;
    }
    false
}

/// Parses R1508 generic-spec.
pub(crate) fn generic_spec<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, GenericSpec> {
    if let Some(contents) = input.strip_prefix(b"operator(") {
        let length = contents.iter().position(|&byte| byte == b')').unwrap_or(0);
        if length == 0 {
            return fail(contents, "an operator");
        }
        let rest = &contents[length..];
        let operator = Identifier { name: cx.intern_between(contents, rest), span: cx.span(contents, rest) };
        return Ok((skip_blank(&rest[1..]), GenericSpec::Operator(operator)));
    }
    if let Some(rest) = input.strip_prefix(b"assignment(=)") {
        let sign = Identifier { name: cx.intern(b"="), span: cx.span(input, rest) };
        return Ok((skip_blank(rest), GenericSpec::Assignment(sign)));
    }
    let (rest, name) = identifier(cx, input)?;
    let is_io = input.starts_with(b"read(") || input.starts_with(b"write(");
    if is_io {
        let (rest, formatting) = parenthesised(cx, rest, |input| identifier(cx, input))?;
        let text = {
            let names = cx.names.borrow();
            format!("{}({})", names.text(name.name), names.text(formatting.name))
        };
        let generic_name = Identifier { name: cx.intern(text.as_bytes()), span: cx.span(input, rest) };
        return Ok((rest, GenericSpec::DefinedIo(generic_name)));
    }
    Ok((rest, GenericSpec::Name(name)))
}
