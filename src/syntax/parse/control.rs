//! Execution control (clauses 11.2 and 11.3 of the standard, and Fortran 77): IF, GO TO, STOP, CYCLE, CALL and similar
//! statements.
//!
//! Each function parses the text after the keyword that the table in [`super::statement`] matched.

use super::cuda;
use super::expression::{expression, in_parentheses};
use super::lexical::{
    Input, ParseContext, Parsed, comma_list, digits, fail, identifier, keyword, label, optional, optional_after,
    optional_at, optional_last, parenthesised, skip_blank, symbol,
};
use super::reference::{argument_list, image_selector, keyword_length, reference};
use super::statement::action;
use crate::ast::declaration::{Association, Coshape, DimensionSpec};
use crate::ast::expression::{ArgumentValue, Expression, ExpressionKind, Section};
use crate::ast::statement::StatementKind;

/// Parses R1135 if-then-stmt, R1139 if-stmt, or Fortran 77's arithmetic IF.
pub(super) fn if_statement<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, condition) = in_parentheses(cx, input)?;
    if let Some(after_then) = rest.strip_prefix(b"then") {
        // A label after THEN is an old mistake that compilers accept.
        let after_label = digits(skip_blank(after_then)).map_or(after_then, |(rest, _)| rest);
        if after_label.is_empty() {
            return Ok((after_label, StatementKind::IfThen(condition)));
        }
    }
    if rest.first().is_some_and(u8::is_ascii_digit) {
        let (rest, labels) = comma_list(rest, label)?;
        let targets = match labels[..] {
            [negative, zero, positive] => [negative, zero, positive],
            // The two-branch form of old compilers: not zero (or true), zero (or false).
            [nonzero, zero] => [nonzero, zero, nonzero],
            _ => return fail(rest, "three labels"),
        };
        return Ok((rest, StatementKind::ArithmeticIf(Box::new(condition), targets)));
    }
    let (rest, action) = cx.nested(rest, |input| action(cx, input))?;
    Ok((rest, StatementKind::If { condition, action: Box::new(action) }))
}

/// Parses R1136 else-if-stmt.
pub(super) fn else_if<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, condition) = in_parentheses(cx, input)?;
    let (rest, ()) = keyword(cx, "then", rest)?;
    let (rest, name) = optional_last(cx, rest, identifier)?;
    Ok((rest, StatementKind::ElseIf(condition, name)))
}

/// Parses R1137 else-stmt.
pub(super) fn else_statement<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, name) = optional_last(cx, input, identifier)?;
    Ok((rest, StatementKind::Else(name)))
}

/// Parses R1157 goto-stmt, R1158 computed-goto-stmt, Fortran 77's assigned GO TO.
pub(super) fn go_to<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    match input.first() {
        Some(b'0'..=b'9') => {
            let (rest, target) = label(input)?;
            Ok((rest, StatementKind::GoTo(target)))
        }
        Some(b'(') => {
            let (rest, labels) = parenthesised(cx, input, |input| comma_list(input, label))?;
            let (rest, _) = optional(",", rest);
            let (rest, selector) = expression(cx, rest)?;
            Ok((rest, StatementKind::ComputedGoTo(labels, Box::new(selector))))
        }
        _ => {
            let (rest, variable) = identifier(cx, input)?;
            let (rest, _) = optional(",", rest);
            let (rest, labels) = match rest.first() {
                Some(b'(') => parenthesised(cx, rest, |input| comma_list(input, label))?,
                _ => (rest, Vec::new()),
            };
            Ok((rest, StatementKind::AssignedGoTo(variable, labels)))
        }
    }
}

/// Parses the Fortran 77 statement `assign label to variable`.
pub(super) fn assign<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, target) = label(input)?;
    let (rest, ()) = keyword(cx, "to", rest)?;
    let (rest, variable) = identifier(cx, rest)?;
    Ok((rest, StatementKind::Assign(target, variable)))
}

/// Parses R1133 cycle-stmt.
pub(super) fn cycle<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, name) = optional_last(cx, input, identifier)?;
    Ok((rest, StatementKind::Cycle(name)))
}

/// Parses R1156 exit-stmt.
pub(super) fn exit<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, name) = optional_last(cx, input, identifier)?;
    Ok((rest, StatementKind::Exit(name)))
}

/// Parses R1542 return-stmt.
pub(super) fn return_statement<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, value) = optional_last(cx, input, expression)?;
    Ok((rest, StatementKind::Return(value.map(Box::new))))
}

/// Parses R1160 stop-stmt.
pub(super) fn stop<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    stop_or_error_stop(cx, input, false)
}

/// Parses R1161 error-stop-stmt.
pub(super) fn error_stop<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    stop_or_error_stop(cx, input, true)
}

fn stop_or_error_stop<'i>(cx: &ParseContext<'_>, input: Input<'i>, is_error_stop: bool) -> Parsed<'i, StatementKind> {
    let (rest, code) = if input.first() == Some(&b',') { (input, None) } else { optional_last(cx, input, expression)? };
    let (rest, quiet) = optional_after(cx, ",quiet=", rest, expression)?;
    Ok((rest, StatementKind::Stop { is_error_stop, code: code.map(Box::new), quiet: quiet.map(Box::new) }))
}

/// Parses the Fortran 77 statement PAUSE.
pub(super) fn pause<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, value) = optional_last(cx, input, expression)?;
    Ok((rest, StatementKind::Pause(value.map(Box::new))))
}

/// Parses R1521 call-stmt, or a kernel launch of CUDA Fortran.
pub(super) fn call<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, mut procedure) = reference(cx, input)?;
    let kernel = match procedure.parts.last_mut() {
        Some(last) if rest.starts_with(b"<<<") && last.all_lists().next().is_none() => last,
        _ => return Ok((rest, StatementKind::Call { procedure, launch: None })),
    };
    let (rest, launch) = cuda::launch(cx, rest)?;
    let (rest, arguments) = optional_at(cx, b'(', rest, argument_list)?;
    kernel.lists.extend(arguments);
    Ok((rest, StatementKind::Call { procedure, launch: Some(launch) }))
}

/// Parses R1117 critical-stmt.
pub(super) fn critical<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, options) = optional_last(cx, input, argument_list)?;
    Ok((rest, StatementKind::Critical(options)))
}

/// Parses R1103 associate-stmt.
pub(super) fn associate<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, associations) = parenthesised(cx, input, |input| {
        if input.first() == Some(&b')') {
            return Ok((input, Vec::new()));
        }
        comma_list(input, |input| association(cx, input))
    })?;
    Ok((rest, StatementKind::Associate(associations)))
}

/// Parses R1104 association, R1113 coarray-association.
fn association<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, Association> {
    let (rest, name) = identifier(cx, input)?;
    let (rest, coshape) = optional_at(cx, b'[', rest, coshape)?;
    let (rest, ()) = symbol("=>", rest)?;
    let (rest, selector) = expression(cx, rest)?;
    Ok((rest, Association { name, coshape, selector }))
}

/// Parses R811 explicit-coshape-spec in CHANGE TEAM.
fn coshape<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, Coshape> {
    let (rest, cosubscripts) = image_selector(cx, input)?;
    let mut dimensions = Vec::with_capacity(cosubscripts.items.len());
    for cosubscript in cosubscripts.items {
        let is_star = |value: &Expression| matches!(value.kind, ExpressionKind::Star);
        dimensions.push(match cosubscript.value {
            ArgumentValue::Expression(value) if is_star(&value) => DimensionSpec::Star(None),
            ArgumentValue::Expression(value) => DimensionSpec::Explicit(None, value),
            ArgumentValue::Section(Section { lower, upper: Some(upper), stride: None }) => {
                let lower = lower.map(|lower| *lower);
                if is_star(&upper) { DimensionSpec::Star(lower) } else { DimensionSpec::Explicit(lower, *upper) }
            }
            _ => return fail(rest, "the bounds of codimensions"),
        });
    }
    Ok((rest, Coshape { dimensions }))
}

/// Parses R1112 change-team-stmt.
pub(super) fn change_team<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    parenthesised(cx, input, |input| {
        let (mut rest, team) = expression(cx, input)?;
        let (mut associations, mut options) = (Vec::new(), Vec::new());
        while let Some(after_comma) = rest.strip_prefix(b",") {
            rest = if let Some(length) = keyword_length(after_comma) {
                let (_, name) = identifier(cx, after_comma)?;
                let (next, value) = expression(cx, &after_comma[length + 1..])?;
                options.push((name, value));
                next
            } else {
                let (next, association) = association(cx, after_comma)?;
                associations.push(association);
                next
            };
        }
        Ok((rest, StatementKind::ChangeTeam { team: Box::new(team), associations, options }))
    })
}
