//! The headers of program units and their parts (clauses 14 and 15): PROGRAM, MODULE, SUBMODULE, BLOCK DATA,
//! SUBROUTINE, FUNCTION, ENTRY and INTERFACE.
//!
//! [`module`] and [`header`] parse a whole statement, and the others the text after the keyword.
//! [`header_after_prefix`] distinguishes a FUNCTION statement from a declaration of variables whose names begin with a
//! keyword.

use camfort_source::is_name_byte;

use super::cuda;
use super::entity::generic_spec;
use super::lexical::{
    Input, ParseContext, Parsed, comma_list, fail, identifier, identifiers, keyword, optional, optional_after,
    optional_at, optional_last, parenthesised, skip_blank, symbol, word_length,
};
use super::macro_word::macro_word;
use super::reference::argument_list;
use super::type_spec::{char_length, name_with_arguments, type_spec};
use crate::ast::declaration::{DummyArgument, Prefix, TypeSpec};
use crate::ast::names::Identifier;
use crate::ast::statement::{StatementKind, Subprogram, Suffix};

/// R1527 prefix-spec: the keywords.
const PREFIXES: &[(&str, Prefix)] = &[
    ("elemental", Prefix::Elemental),
    ("generic", Prefix::Generic),
    ("impure", Prefix::Impure),
    ("module", Prefix::Module),
    ("non_recursive", Prefix::NonRecursive),
    ("pure", Prefix::Pure),
    ("recursive", Prefix::Recursive),
    ("simple", Prefix::Simple),
];

/// The beginnings of the prefixes of CUDA Fortran.
const CUDA_PREFIXES: [&[u8]; 3] = [b"attributes(", b"cluster_dims(", b"launch_bounds("];

/// Parses R1402 program-stmt. A list of files after the name (a CDC extension) is ignored.
pub(super) fn program<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, name) = identifier(cx, input)?;
    let (rest, _) = optional_at(cx, b'(', rest, argument_list)?;
    Ok((rest, StatementKind::Program(name)))
}

/// Parses a statement that begins with MODULE: R1405 module-stmt, R1506 or R1539 MODULE PROCEDURE, or a subprogram with
/// that prefix.
pub(super) fn module<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, ()) = keyword(cx, "module", input)?;
    if let Ok((after_keyword, ())) = keyword(cx, "procedure", rest) {
        let (after_colons, _) = optional("::", after_keyword);
        if !after_colons.is_empty() {
            let (rest, names) = identifiers(cx, after_colons)?;
            return Ok((rest, StatementKind::ModuleProcedure { has_module_keyword: true, names }));
        }
    }
    // `module KPP_REAL function f(x)`; in fixed form no blank shows where the name of a module would end.
    let is_after_macro = || macro_word(cx, rest).is_some_and(|(_, rest)| header_after_prefix(cx, rest));
    if header_after_prefix(cx, rest) || !cx.is_fixed_form() && is_after_macro() {
        return header(cx, input);
    }
    let (rest, name) = identifier(cx, rest)?;
    Ok((rest, StatementKind::Module(name)))
}

/// Parses R1417 submodule-stmt.
pub(super) fn submodule<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, (ancestor, parent)) = parenthesised(cx, input, |input| {
        let (rest, ancestor) = identifier(cx, input)?;
        let (rest, parent) = optional_after(cx, ":", rest, identifier)?;
        Ok((rest, (ancestor, parent)))
    })?;
    let (rest, name) = identifier(cx, rest)?;
    Ok((rest, StatementKind::Submodule { name, ancestor, parent }))
}

/// Parses R1421 block-data-stmt.
pub(super) fn block_data<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, name) = optional_last(cx, input, identifier)?;
    Ok((rest, StatementKind::BlockData(name)))
}

/// Parses R1503 interface-stmt.
pub(super) fn interface<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, generic) = optional_last(cx, input, generic_spec)?;
    Ok((rest, StatementKind::Interface { is_abstract: false, generic }))
}

/// Parses R1503 interface-stmt for an abstract interface, which has nothing after its keywords.
pub(super) fn abstract_interface<'i>(_: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    Ok((input, StatementKind::Interface { is_abstract: true, generic: None }))
}

/// Parses R1541 entry-stmt.
pub(super) fn entry<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, name) = identifier(cx, input)?;
    let (rest, dummies) = dummy_arguments(cx, rest)?;
    let (rest, suffix) = suffix(cx, rest)?;
    Ok((rest, StatementKind::Entry { name, dummies, suffix }))
}

/// Parses R1530 function-stmt, R1535 subroutine-stmt, from the first prefix on.
pub(super) fn header<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, StatementKind> {
    let (rest, (prefixes, result_type)) = prefixes(cx, input)?;
    let (rest, is_function) = match (keyword(cx, "function", rest), keyword(cx, "subroutine", rest)) {
        (Ok((rest, ())), _) => (rest, true),
        (_, Ok((rest, ()))) => (rest, false),
        _ => return fail(rest, "FUNCTION or SUBROUTINE"),
    };
    let (rest, name) = identifier(cx, rest)?;
    let (rest, deferred_arguments) = deferred_arguments(cx, rest)?;
    let (rest, length) = optional_after(cx, "*", rest, char_length)?;
    let (rest, dummies) = dummy_arguments(cx, rest)?;
    let (rest, suffix) = suffix(cx, rest)?;
    let subprogram = Box::new(Subprogram { prefixes, result_type, name, deferred_arguments, length, dummies, suffix });
    let kind = if is_function { StatementKind::Function(subprogram) } else { StatementKind::Subroutine(subprogram) };
    Ok((rest, kind))
}

/// Parses the deferred arguments, such as `{t, plus}`, after the name of a template procedure (F202Y), if there are
/// any.
fn deferred_arguments<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, Vec<Identifier>> {
    let Some(contents) = input.strip_prefix(b"{") else { return Ok((input, Vec::new())) };
    let (rest, names) = identifiers(cx, contents)?;
    Ok((symbol("}", rest)?.0, names))
}

/// Parses R1526 prefix: keywords, at most one type, and macros, in any order.
fn prefixes<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, (Vec<Prefix>, Option<TypeSpec>)> {
    let (mut prefixes, mut result_type) = (Vec::new(), None);
    let mut rest = input;
    while keyword(cx, "function", rest).is_err() && keyword(cx, "subroutine", rest).is_err() {
        let known_prefix = PREFIXES
            .iter()
            .find_map(|(keywords, prefix)| keyword(cx, keywords, rest).ok().map(|(next, ())| (next, prefix.clone())));
        if let Some((next, prefix)) = known_prefix {
            prefixes.push(prefix);
            rest = next;
        } else if let Ok((next, targets)) = cuda::targets(cx, rest) {
            prefixes.push(Prefix::Cuda(targets));
            rest = next;
        } else if let Ok((next, spec)) = type_spec(cx, rest) {
            // A second type is not a macro.
            if result_type.replace(spec).is_some() {
                return fail(rest, "FUNCTION or SUBROUTINE");
            }
            rest = next;
        } else if let Some((name, next)) = macro_word(cx, rest) {
            prefixes.push(Prefix::Other(name, None));
            rest = optional_after(cx, "*", next, char_length)?.0;
        } else {
            let (next, (name, arguments)) = name_with_arguments(cx, rest)?;
            prefixes.push(Prefix::Other(name, arguments));
            rest = next;
        }
    }
    Ok((rest, (prefixes, result_type)))
}

/// Returns whether the text after a prefix such as PURE is the rest of a subprogram header: further prefixes, perhaps a
/// type, and FUNCTION or SUBROUTINE with a name.
pub(super) fn header_after_prefix(cx: &ParseContext<'_>, input: Input<'_>) -> bool {
    let rest = after_prefixes(cx, input);
    // A module's name is a plain name, so there is no need to look for a type in it.
    let name_only = rest.iter().all(|&byte| is_name_byte(byte));
    subprogram_ahead(cx, rest)
        || !name_only && type_spec(cx, rest).is_ok_and(|(rest, _)| has_function_after_type(cx, rest))
}

/// Returns whether the text after a type is the rest of a FUNCTION statement.
pub(super) fn has_function_after_type(cx: &ParseContext<'_>, input: Input<'_>) -> bool {
    subprogram_ahead(cx, after_prefixes(cx, input))
}

fn after_prefixes<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Input<'i> {
    let mut rest = input;
    while let Some(next) = after_prefix(cx, rest) {
        rest = next;
    }
    rest
}

fn after_prefix<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Option<Input<'i>> {
    if CUDA_PREFIXES.iter().any(|prefix| input.starts_with(prefix)) {
        return Some(name_with_arguments(cx, input).ok()?.0);
    }
    PREFIXES.iter().find_map(|(keywords, _)| Some(keyword(cx, keywords, input).ok()?.0))
}

/// Returns whether FUNCTION or SUBROUTINE comes next, with its name.
///
/// In free form, the keyword followed by a blank and a name is unambiguous. In fixed form, `function` begins a
/// variable's name unless a list of dummy arguments follows (`realfunctionf(x)`).
fn subprogram_ahead(cx: &ParseContext<'_>, input: Input<'_>) -> bool {
    let rest = match (keyword(cx, "function", input), keyword(cx, "subroutine", input)) {
        (Ok((rest, ())), _) | (_, Ok((rest, ()))) => rest,
        _ => return false,
    };
    let length = word_length(rest);
    let has_name = length > 0 && !rest[0].is_ascii_digit();
    has_name && (!cx.is_fixed_form() || dummies_ahead(&rest[length..]))
}

/// Returns whether the text is a dummy argument list of names and `*`, with an optional `*length` before it and an
/// optional suffix after it.
fn dummies_ahead(input: Input<'_>) -> bool {
    let rest = match input.strip_prefix(b"*") {
        Some(after_star) => &after_star[after_star.iter().take_while(|byte| byte.is_ascii_digit()).count()..],
        None => input,
    };
    let Some(contents) = rest.strip_prefix(b"(") else { return false };
    let Some(end) = contents.iter().position(|&byte| byte == b')') else { return false };
    let suffix = &contents[end + 1..];
    let mut dummies = contents[..end].split(|&byte| byte == b',');
    let is_dummy = |dummy: &[u8]| match dummy {
        [] | [b'*'] => true,
        [first, ..] => !first.is_ascii_digit() && dummy.iter().all(|&byte| is_name_byte(byte)),
    };
    dummies.all(is_dummy) && (suffix.is_empty() || suffix.starts_with(b"result(") || suffix.starts_with(b"bind("))
}

/// Parses the dummy arguments of R1530, R1535, R1541 with their parentheses, if there are any.
fn dummy_arguments<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, Vec<DummyArgument>> {
    match input {
        [b'(', b')', ..] => Ok((skip_blank(&input[2..]), Vec::new())),
        [b'(', ..] => parenthesised(cx, input, |input| comma_list(input, |input| dummy_argument(cx, input))),
        _ => Ok((input, Vec::new())),
    }
}

/// Parses R1536 dummy-arg; an alternate return is `*`, or `&` as a DEC extension.
fn dummy_argument<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, DummyArgument> {
    match input {
        [b'*' | b'&', ..] => Ok((&input[1..], DummyArgument::Star)),
        _ => identifier(cx, input).map(|(rest, name)| (rest, DummyArgument::Name(name))),
    }
}

/// Parses R1532 suffix, R1528 proc-language-binding-spec: RESULT and BIND in any order.
fn suffix<'i>(cx: &ParseContext<'_>, input: Input<'i>) -> Parsed<'i, Suffix> {
    let mut suffix = Suffix::default();
    let mut rest = input;
    loop {
        if let Some(contents) = rest.strip_prefix(b"result(") {
            let (next, name) = identifier(cx, contents)?;
            let (next, ()) = symbol(")", next)?;
            suffix.result = Some(name);
            rest = skip_blank(next);
        } else if let Some(after_keyword) = rest.strip_prefix(b"bind") {
            let (next, arguments) = argument_list(cx, after_keyword)?;
            suffix.bind = Some(arguments);
            rest = next;
        } else {
            return Ok((rest, suffix));
        }
    }
}
