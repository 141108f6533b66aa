//! The nom parsers of a directive's name and clauses.
//!
//! Blanks between the words of a name are optional in both source forms (`enddo`, `paralleldo`), and fixed form has no
//! blanks at all. The parser therefore takes the longest known word at the start of the text, whatever follows that
//! word.

use camfort_source::directives::{DirectiveApi, JoinedDirective};
use camfort_source::{Span, is_name_byte};
use nom::Parser;
use nom::branch::alt;
use nom::combinator::opt;
use nom::sequence::delimited;

use super::ast::{Clause, DirectiveFault, DirectiveLeaf, ParsedDirective};
use super::vocabulary::{self, ClauseSyntax};
use crate::ast::expression::{Expression, ExpressionKind};
use crate::ast::names::Identifier;
use crate::ast::tree::StatementId;
use crate::parse::expression::expression;
use crate::parse::lexical::{
    Input, ParseContext, Parsed, comma_list, fail, identifier, optional, parenthesised, skip_blank, symbol, word_length,
};
use crate::parse::reference::reference;

pub(super) fn directive(cx: &ParseContext<'_>, joined: JoinedDirective) -> ParsedDirective {
    let mut directive = ParsedDirective {
        api: joined.api,
        is_end: false,
        leaves: Vec::new(),
        clauses: Vec::new(),
        span: joined.lines.first().copied().unwrap_or_default(),
        lines: joined.lines,
        next_statement: StatementId::from_raw(joined.statements_before),
        is_from_macro: false,
        fault: None,
    };
    directive.fault = match joined.text {
        Ok(text) => {
            cx.begin_statement(text.end);
            directive.span = cx.source.span(text.start, text.end);
            directive.is_from_macro = text.from_macro;
            name_and_clauses(cx, cx.source.text(&text), &mut directive).err()
        }
        Err(reason) => Some(DirectiveFault::Syntax(reason.to_owned())),
    };
    directive
}

fn name_and_clauses(
    cx: &ParseContext<'_>,
    input: Input<'_>,
    directive: &mut ParsedDirective,
) -> Result<(), DirectiveFault> {
    let api = directive.api;
    let after_end = consume_words("end", input);
    directive.is_end = after_end.is_some();
    let start = after_end.unwrap_or(input);
    let mut rest = start;
    let mut candidates = vocabulary::directive_names(api);
    while let Some((remainder, leaf)) = longest_leaf(candidates, rest) {
        directive.leaves.push(leaf);
        candidates = vocabulary::inner_leaves(api, leaf);
        rest = remainder;
    }
    let Some(&last) = directive.leaves.last() else { return Err(DirectiveFault::UnknownName(first_word(start))) };
    if let Some(syntax) = vocabulary::argument_syntax(last)
        && rest.starts_with(b"(")
    {
        rest = clause(cx, last.name(), syntax, (start, rest), directive)?;
    }
    loop {
        rest = optional(",", rest).0;
        if rest.is_empty() {
            return Ok(());
        }
        let (after_name, name, syntax) = clause_name(cx, api, rest)?;
        let syntax = if last.name().ends_with("metadirective") { ClauseSyntax::Uninterpreted } else { syntax };
        rest = clause(cx, vocabulary::modern_name(name), syntax, (rest, after_name), directive)?;
    }
}

/// Consumes the given words, with optional blanks between and after them.
fn consume_words<'i>(words: &str, input: Input<'i>) -> Option<Input<'i>> {
    words.split(' ').try_fold(input, |rest, word| rest.strip_prefix(word.as_bytes()).map(skip_blank))
}

fn longest_leaf<'i>(candidates: &[DirectiveLeaf], input: Input<'i>) -> Option<(Input<'i>, DirectiveLeaf)> {
    let matches = candidates.iter().filter_map(|&leaf| Some((consume_words(leaf.name(), input)?, leaf)));
    matches.min_by_key(|(rest, _)| rest.len())
}

fn first_word(input: Input<'_>) -> String {
    String::from_utf8_lossy(&input[..word_length(input).max(1).min(input.len())]).into_owned()
}

/// Consumes the name of a clause. In free form it must be a whole word.
fn clause_name<'i>(
    cx: &ParseContext<'_>,
    api: DirectiveApi,
    input: Input<'i>,
) -> Result<(Input<'i>, &'static str, ClauseSyntax), DirectiveFault> {
    let length = word_length(input);
    if length == 0 {
        return Err(DirectiveFault::Syntax(format!("Expected a clause, but found '{}'", first_word(input))));
    }
    let is_match = |name: &str| input.starts_with(name.as_bytes()) && (cx.is_fixed_form() || name.len() == length);
    match vocabulary::clauses(api).filter(|(name, _)| is_match(name)).max_by_key(|(name, _)| name.len()) {
        Some((name, syntax)) => Ok((skip_blank(&input[name.len()..]), name, syntax)),
        None => Err(DirectiveFault::UnknownClause(first_word(input), cx.span(input, &input[length..]))),
    }
}

/// Parses the arguments of a clause and adds it to the directive. The first input starts at the clause's name, and the
/// second input starts after that name.
fn clause<'i>(
    cx: &ParseContext<'_>,
    name: &'static str,
    syntax: ClauseSyntax,
    (start, input): (Input<'i>, Input<'i>),
    directive: &mut ParsedDirective,
) -> Result<Input<'i>, DirectiveFault> {
    let mut clause = Clause {
        name,
        modifiers: String::new(),
        items: Vec::new(),
        common_blocks: Vec::new(),
        lists_variables: matches!(syntax, ClauseSyntax::Variables | ClauseSyntax::VariablesFirst),
        span: Span::default(),
    };
    let has_arguments = match syntax {
        ClauseSyntax::Flag => false,
        ClauseSyntax::OptionalExpressions | ClauseSyntax::Uninterpreted => input.starts_with(b"("),
        ClauseSyntax::Variables | ClauseSyntax::VariablesFirst | ClauseSyntax::Expressions => true,
    };
    let result = if has_arguments {
        parenthesised(cx, input, |input| arguments(cx, syntax, input, &mut clause))
    } else {
        Ok((input, ()))
    };
    let (rest, ()) = result.map_err(|error| {
        let expected = match error {
            nom::Err::Error(error) | nom::Err::Failure(error) => error.expected,
            nom::Err::Incomplete(_) => "more text",
        };
        let quote = if expected.bytes().any(is_name_byte) { "" } else { "'" };
        DirectiveFault::Syntax(format!("Expected {quote}{expected}{quote} in the {} clause", name.to_uppercase()))
    })?;
    clause.span = cx.span(start, rest);
    directive.clauses.push(clause);
    Ok(rest)
}

/// Parses the text between the parentheses of a clause.
fn arguments<'i>(cx: &ParseContext<'_>, syntax: ClauseSyntax, input: Input<'i>, clause: &mut Clause) -> Parsed<'i, ()> {
    let (length, colon) = clause_extent(input);
    let text = |length: usize| String::from_utf8_lossy(&input[..length]).into_owned();
    let mut rest = input;
    if syntax == ClauseSyntax::Uninterpreted {
        clause.modifiers = text(length);
        return Ok((&input[length..], ()));
    }
    if let Some(colon) = colon
        && syntax != ClauseSyntax::VariablesFirst
    {
        clause.modifiers = text(colon);
        rest = &input[colon + 1..];
    }
    let lists_variables = clause.lists_variables;
    let item_list = |input| comma_list(input, |input| list_item(cx, lists_variables, input));
    // OpenMP 4.5 encloses the list of a LINEAR clause in its modifier, as in `linear(ref(a, b))`.
    let enclosing_modifiers: &[&str] = if clause.name == "linear" { &["ref", "uval", "val"] } else { &[] };
    let modifier = enclosing_modifiers.iter().find_map(|&modifier| {
        Some((modifier, skip_blank(rest.strip_prefix(modifier.as_bytes())?)))
            .filter(|(_, remainder)| remainder.starts_with(b"("))
    });
    let (rest, items) = match modifier {
        Some((modifier, remainder)) => {
            modifier.clone_into(&mut clause.modifiers);
            parenthesised(cx, remainder, item_list)?
        }
        None => item_list(rest)?,
    };
    for item in items {
        match item {
            ClauseItem::CommonBlock(name) => clause.common_blocks.push(name),
            ClauseItem::Value(value) => clause.items.push(value),
        }
    }
    let is_closed = length < input.len();
    if is_closed && word_length(skip_blank(rest)) > 0 {
        return fail(rest, ",");
    }
    let has_step = syntax == ClauseSyntax::VariablesFirst && rest.starts_with(b":");
    Ok((if has_step { &input[length..] } else { rest }, ()))
}

enum ClauseItem {
    CommonBlock(Identifier),
    Value(Expression),
}

fn list_item<'i>(cx: &ParseContext<'_>, is_variable: bool, input: Input<'i>) -> Parsed<'i, ClauseItem> {
    let slash = |input| symbol("/", input);
    let block = delimited(slash, |input| identifier(cx, input), slash).map(ClauseItem::CommonBlock);
    let value = |input: Input<'i>| -> Parsed<'i, Expression> {
        if !is_variable {
            return expression(cx, input);
        }
        match opt(|input| reference(cx, input)).parse(input)? {
            (rest, Some(variable)) => {
                Ok((rest, Expression { kind: ExpressionKind::Reference(variable), span: cx.span(input, rest) }))
            }
            (_, None) => fail(input, "a variable"),
        }
    };
    // If neither starts to match, the first error is reported.
    alt((value.map(ClauseItem::Value), block)).parse(input)
}

/// Returns the offset of the first unmatched closing parenthesis in `input`, and the offset of the last colon before it
/// that is not in nested parentheses.
fn clause_extent(input: Input<'_>) -> (usize, Option<usize>) {
    let (mut depth, mut colon, mut quote) = (0_usize, None, None);
    for (offset, &byte) in input.iter().enumerate() {
        match (quote, byte) {
            (Some(delimiter), _) if delimiter == byte => quote = None,
            (None, b'\'' | b'"') => quote = Some(byte),
            (None, b'(' | b'[') => depth += 1,
            (None, b')' | b']') if depth == 0 => return (offset, colon),
            (None, b')' | b']') => depth -= 1,
            (None, b':') if depth == 0 => colon = Some(offset),
            _ => {}
        }
    }
    (input.len(), colon)
}
