//! The DO statement in all its forms (clause 11.1.7 of the standard).

use super::assignment::concurrent_header;
use super::expression::{expression, in_parentheses};
use super::lexical::{
    Input, ParseContext, Parsed, fail, identifier, identifiers, label, optional, optional_after, parenthesised, symbol,
};
use super::reference::reference;
use crate::ast::control::{DoControl, Locality};
use crate::ast::statement::StatementKind;

/// Parses R1122 nonlabel-do-stmt, R1121 label-do-stmt, after the keyword.
pub(super) fn do_statement<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, label) = label(input).map_or((input, None), |(rest, label)| (rest, Some(label)));
    let (rest, _) = optional(",", rest);
    let (rest, control) = loop_control(cx, rest)?;
    Ok((rest, StatementKind::Do { label, control }))
}

/// Parses R1123 loop-control.
fn loop_control<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, DoControl> {
    if input.is_empty() {
        return Ok((input, DoControl::Forever));
    }
    if input.starts_with(b"while(") {
        let (rest, condition) = in_parentheses(cx, &input[b"while".len()..])?;
        return Ok((rest, DoControl::While(condition)));
    }
    if input.starts_with(b"concurrent(") {
        let (rest, mut header) = concurrent_header(cx, &input[b"concurrent".len()..])?;
        let (rest, locality) = localities(cx, rest)?;
        header.locality = locality;
        return Ok((rest, DoControl::Concurrent(Box::new(header))));
    }
    let (rest, variable) = reference(cx, input)?;
    let (rest, ()) = symbol("=", rest)?;
    let (rest, lower) = expression(cx, rest)?;
    let (rest, ()) = symbol(",", rest)?;
    let (rest, upper) = expression(cx, rest)?;
    let (rest, step) = optional_after(cx, ",", rest, expression)?;
    let (lower, upper, step) = (Box::new(lower), Box::new(upper), step.map(Box::new));
    Ok((rest, DoControl::Counted { variable, lower, upper, step }))
}

/// Parses R1129 concurrent-locality.
fn localities<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, Vec<Locality>> {
    let mut rest = input;
    let mut localities = Vec::new();
    while !rest.is_empty() {
        let (next, locality) = locality(cx, rest)?;
        localities.push(locality);
        rest = next;
    }
    Ok((rest, localities))
}

/// Parses R1130 locality-spec.
fn locality<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, Locality> {
    let (rest, keyword) = identifier(cx, input)?;
    let is_known = [&b"local"[..], b"local_init", b"shared", b"default", b"reduce"]
        .iter()
        .any(|candidate| input[..input.len() - rest.len()] == **candidate);
    if !is_known {
        return fail(input, "LOCAL, LOCAL_INIT, SHARED, DEFAULT or REDUCE");
    }
    parenthesised(cx, rest, |contents| {
        let (contents, operation) = if input.starts_with(b"reduce") {
            let Some(colon) = memchr::memchr(b':', contents) else { return fail(contents, "an operation and a colon") };
            (&contents[colon + 1..], Some(cx.intern(&contents[..colon])))
        } else {
            (contents, None)
        };
        let (rest, names) = identifiers(cx, contents)?;
        Ok((rest, Locality { keyword, operation, names }))
    })
}
