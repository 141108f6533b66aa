//! Input and output statements (clause 12 of the standard, and DEC extensions).
//!
//! A control list stores its items as written. The positions of the unit and the format depend on the statement: see
//! [`IoControl`].

use super::classify::after_parentheses;
use super::expression::expression;
use super::lexical::{Input, ParseContext, Parsed, comma_list, digits, fail, identifier, parenthesised, word_length};
use super::literal::number;
use super::reference::{argument_list, keyword_length, star};
use crate::ast::expression::{ArgumentValue, Expression, ExpressionKind, Reference};
use crate::ast::input_output::{DEFINED_FILE_ITEMS, InputOutput, IoControl, IoOperation};
use crate::ast::names::Identifier;
use crate::ast::statement::StatementKind;

/// Parses an I/O statement after its keyword: R1204 open-stmt, R1208, R1210 to R1212, R1222, R1224 to R1226, R1228,
/// R1230, and the DEC and Cray statements.
pub(super) fn parse<'i>(cx: &ParseContext<'_>, input: Input<'i>, operation: IoOperation) -> Parsed<'i, StatementKind> {
    use IoOperation::*;
    match operation {
        Open | Close | Wait | Delete | Find => list_only(cx, input, operation),
        // `inquire (iolength=n) items`, `encode (length, format, buffer) items`.
        Write | Inquire | Encode | Decode | Rewrite => list_with_items(cx, input, operation),
        Read | Accept => list_or_format(cx, input, operation),
        Print | Type => format_with_items(cx, input, operation),
        Rewind | Backspace | EndFile | Flush | UnlockFile => list_or_unit(cx, input, operation),
        BufferIn | BufferOut => list_with_range(cx, input, operation),
        DefineFile => define_file(cx, input),
    }
}

/// Builds an I/O statement whose control list is in parentheses.
fn statement(operation: IoOperation, control: Vec<IoControl>, items: Vec<Expression>) -> StatementKind {
    StatementKind::InputOutput(Box::new(InputOutput { operation, is_parenthesised: true, control, items }))
}

/// Builds an I/O statement with one control item and no parentheses, such as `print *, x` or `rewind 10`.
fn bare_statement(operation: IoOperation, value: Expression, items: Vec<Expression>) -> StatementKind {
    let control = vec![IoControl { keyword: None, value: Some(value) }];
    StatementKind::InputOutput(Box::new(InputOutput { operation, is_parenthesised: false, control, items }))
}

/// Builds the DEC output statement `type group`, which prints a namelist group.
pub(crate) fn namelist_type_output(group: Identifier) -> StatementKind {
    let kind = ExpressionKind::Reference(Reference::from_name(group));
    bare_statement(IoOperation::Type, Expression { kind, span: group.span }, Vec::new())
}

/// Parses an I/O statement that has only a parenthesised control list, such as OPEN.
fn list_only<'i>(cx: &ParseContext<'_>, input: Input<'i>, operation: IoOperation) -> Parsed<'i, StatementKind> {
    let (rest, control) = control_list(cx, input, operation)?;
    Ok((rest, statement(operation, control, Vec::new())))
}

/// Parses `(control list) items`. A comma before the items is accepted, as in many compilers.
fn list_with_items<'i>(cx: &ParseContext<'_>, input: Input<'i>, operation: IoOperation) -> Parsed<'i, StatementKind> {
    let (rest, control) = control_list(cx, input, operation)?;
    let rest = match rest {
        [b',', after_comma @ ..] if !after_comma.is_empty() => after_comma,
        _ => rest,
    };
    let (rest, items) = items(cx, rest)?;
    Ok((rest, statement(operation, control, items)))
}

/// Parses `(control list) (items)`, as in BUFFER IN.
fn list_with_range<'i>(cx: &ParseContext<'_>, input: Input<'i>, operation: IoOperation) -> Parsed<'i, StatementKind> {
    let (rest, control) = control_list(cx, input, operation)?;
    let (rest, items) = parenthesised(cx, rest, |input| items(cx, input))?;
    Ok((rest, statement(operation, control, items)))
}

/// Parses `(control list) items` or `format [, items]`. A leading parenthesised group that is followed by `//` is part
/// of a format expression, and not a control list.
fn list_or_format<'i>(cx: &ParseContext<'_>, input: Input<'i>, operation: IoOperation) -> Parsed<'i, StatementKind> {
    let begins_format = || after_parentheses(input, 0).is_some_and(|offset| input[offset..].starts_with(b"//"));
    if input.first() == Some(&b'(') && !begins_format() {
        list_with_items(cx, input, operation)
    } else {
        format_with_items(cx, input, operation)
    }
}

/// Parses `format [, items]`, as in PRINT. The format is `*`, a label, a character expression or a namelist group.
fn format_with_items<'i>(cx: &ParseContext<'_>, input: Input<'i>, operation: IoOperation) -> Parsed<'i, StatementKind> {
    let (rest, format) = star_or_expression(cx, input)?;
    let (rest, items) = match rest {
        // A comma without items is a mistake that compilers accept.
        [b','] => (&rest[1..], Vec::new()),
        [b',', after_comma @ ..] => items(cx, after_comma)?,
        _ => (rest, Vec::new()),
    };
    Ok((rest, bare_statement(operation, format, items)))
}

/// Parses `(control list)` or a unit without parentheses. FLUSH may have neither.
fn list_or_unit<'i>(cx: &ParseContext<'_>, input: Input<'i>, operation: IoOperation) -> Parsed<'i, StatementKind> {
    match input.first() {
        None if operation == IoOperation::Flush => Ok((input, statement(operation, Vec::new(), Vec::new()))),
        Some(b'(') => list_only(cx, input, operation),
        _ => {
            let (rest, unit) = star_or_expression(cx, input)?;
            Ok((rest, bare_statement(operation, unit, Vec::new())))
        }
    }
}

/// Parses a possibly empty list of input items (R1216) or output items (R1217).
fn items<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, Vec<Expression>> {
    if input.is_empty() { Ok((input, Vec::new())) } else { comma_list(input, |input| expression(cx, input)) }
}

fn star_or_expression<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, Expression> {
    match input.first() {
        Some(b'*') => star(cx, input),
        _ => expression(cx, input),
    }
}

/// Parses a parenthesised list of specifiers: R1213 io-control-spec, or the equivalent for OPEN and other statements.
fn control_list<'i>(cx: &ParseContext<'_>, input: Input<'i>, operation: IoOperation) -> Parsed<'i, Vec<IoControl>> {
    let mut controls = Vec::new();
    let (rest, _) =
        parenthesised(cx, input, |input| comma_list(input, |input| control(cx, input, operation, &mut controls)))?;
    Ok((rest, controls))
}

/// Parses one item of a control list. The DEC form `unit'record` gives two items.
fn control<'i>(
    cx: &ParseContext<'_>,
    input: Input<'i>,
    operation: IoOperation,
    controls: &mut Vec<IoControl>,
) -> Parsed<'i, ()> {
    if let Some(length) = keyword_length(input) {
        let (_, keyword) = identifier(cx, input)?;
        let (rest, value) = keyword_value(cx, &input[length + 1..])?;
        controls.push(IoControl { keyword: Some(keyword), value: Some(value) });
        return Ok((rest, ()));
    }
    let takes_flags = matches!(operation, IoOperation::Open | IoOperation::Close | IoOperation::Inquire);
    if takes_flags && !controls.is_empty() && is_lone_name(input) {
        let (rest, keyword) = identifier(cx, input)?;
        controls.push(IoControl { keyword: Some(keyword), value: None });
        return Ok((rest, ()));
    }
    let (rest, value) = star_or_expression(cx, input)?;
    controls.push(IoControl { keyword: None, value: Some(value) });
    let Some(after_quote) = rest.strip_prefix(b"'") else { return Ok((rest, ())) };
    let (next, record) = expression(cx, after_quote)?;
    let keyword = Identifier { name: cx.intern(b"rec"), span: cx.span(rest, after_quote) };
    controls.push(IoControl { keyword: Some(keyword), value: Some(record) });
    Ok((next, ()))
}

/// Parses the value after `keyword=`; as an extension, a `*` may precede a label.
fn keyword_value<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, Expression> {
    match input {
        [b'*', b'0'..=b'9', ..] => number(cx, &input[1..]),
        _ => star_or_expression(cx, input),
    }
}

/// Returns whether the next item of a control list is a keyword without a value, such as `readonly` or `shared`.
fn is_lone_name(input: Input<'_>) -> bool {
    let length = word_length(input);
    input.first().is_some_and(u8::is_ascii_alphabetic) && matches!(input.get(length), Some(b',' | b')'))
}

/// DEC `define file unit(records, length, u, variable), …`. The units form the control list, and the parenthesised
/// values form the items.
fn define_file<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let mut control = Vec::new();
    let mut items = Vec::new();
    let (rest, _) = comma_list(input, |unit_input| {
        let rest = match digits(unit_input) {
            Ok((rest, _)) => rest,
            Err(_) => identifier(cx, unit_input)?.0,
        };
        let (_, unit) = expression(cx, &unit_input[..unit_input.len() - rest.len()])?;
        control.push(IoControl { keyword: None, value: Some(unit) });
        let (rest, arguments) = argument_list(cx, rest)?;
        if arguments.items.len() != DEFINED_FILE_ITEMS {
            return fail(rest, "four expressions");
        }
        for argument in arguments.items {
            match argument.value {
                ArgumentValue::Expression(value) => items.push(value),
                _ => return fail(rest, "four expressions"),
            }
        }
        Ok((rest, ()))
    })?;
    Ok((rest, statement(IoOperation::DefineFile, control, items)))
}
