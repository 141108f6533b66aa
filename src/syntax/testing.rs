//! Helpers for the tests of the statement parsers, which treat hand-written cooked text as a whole file.

use camfort_source::{LogicalStatement, Prescanned, SourceForm, SourceTexts, Span};

use super::ast::expression::Expression;
use super::ast::names::NameTable;
use super::ast::statement::StatementKind;
use super::parse::lexical::{ParseContext, ParsedStatements};
use super::visit::walk_expressions;

/// Builds a prescanned file of one statement whose cooked text is its source text.
pub(crate) fn cooked(form: SourceForm, text: &str) -> Prescanned {
    let length = text.len() as u32;
    let statement = LogicalStatement {
        start: 0,
        end: length,
        form,
        label: None,
        span: Span::new(0, length),
        position_on_line: 0,
        shares_line: false,
        from_macro: false,
        is_fypp_generated: false,
    };
    Prescanned {
        texts: SourceTexts::new("test.f90", text.as_bytes().to_vec()),
        form,
        cooked: text.as_bytes().to_vec(),
        origins: (0..length).collect(),
        statements: vec![statement],
        ..Prescanned::default()
    }
}

/// Runs `parse` on a string that is treated as one cooked statement, and returns the result.
pub(crate) fn with_cooked<T>(form: SourceForm, text: &str, parse: impl FnOnce(&ParseContext<'_>, &[u8]) -> T) -> T {
    let source = cooked(form, text);
    let cx = ParseContext::new(&source, ParsedStatements::All);
    cx.begin_statement(text.len() as u32);
    parse(&cx, text.as_bytes())
}

/// Calls `visit` with every top-level expression of a statement, in source order. For a designator that is not an
/// expression, such as the target of an assignment, it visits the subscripts.
pub(crate) fn top_level_expressions<'t>(
    names: &'t NameTable,
    kind: &'t StatementKind,
    visit: &mut dyn FnMut(&'t Expression),
) {
    let mut outer: Option<Span> = None;
    walk_expressions(names, kind, &mut |expression| {
        if !outer.is_some_and(|outer| outer.encloses(expression.span)) {
            outer = Some(expression.span);
            visit(expression);
        }
    });
}
