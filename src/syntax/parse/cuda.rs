//! The prefixes and kernel launches of CUDA Fortran.

use super::expression::expression;
use super::lexical::{Input, ParseContext, Parsed, comma_list, fail, identifier, parenthesised, symbol, word_length};
use super::reference::keyword_length;
use crate::ast::cuda::CudaTarget;
use crate::ast::expression::{Argument, ArgumentList, ArgumentValue, Expression, ExpressionKind};

/// Parses the prefix of a subprogram such as `attributes(host, device)`.
pub(super) fn targets<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, Vec<CudaTarget>> {
    let (rest, ()) = symbol("attributes", input)?;
    parenthesised(cx, rest, |input| comma_list(input, target))
}

fn target(input: Input<'_>) -> Parsed<'_, CudaTarget> {
    let (word, rest) = input.split_at(word_length(input));
    match CudaTarget::from_keyword(word) {
        Some(target) => Ok((rest, target)),
        None => fail(input, "GLOBAL, GRID_GLOBAL, DEVICE or HOST"),
    }
}

/// Parses `<<<grid, block[, bytes[, stream]]>>>`.
pub(super) fn launch<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, ArgumentList> {
    let (rest, ()) = symbol("<<<", input)?;
    let (rest, items) = comma_list(rest, |input| launch_item(cx, input))?;
    if !(2..=4).contains(&items.len()) {
        return fail(rest, "two to four values in a kernel launch");
    }
    let (rest, ()) = symbol(">>>", rest)?;
    Ok((rest, ArgumentList { items: items.into_iter().collect(), span: cx.span(input, rest) }))
}

/// Parses an expression, perhaps after `stream=`, or the `*` that leaves the size of the grid to the compiler.
fn launch_item<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, Argument> {
    let (start, keyword) = match keyword_length(input) {
        Some(length) => (&input[length + 1..], Some(identifier(cx, input)?.1)),
        None => (input, None),
    };
    let (rest, value) = match start.strip_prefix(b"*") {
        Some(rest) => (rest, Expression { kind: ExpressionKind::Star, span: cx.span(start, rest) }),
        None => expression(cx, start)?,
    };
    Ok((rest, Argument { keyword, value: ArgumentValue::Expression(value), span: cx.span(input, rest) }))
}
