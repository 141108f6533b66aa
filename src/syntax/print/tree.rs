//! Prints the syntax tree for `camfort-rs debug tree FILE`.
//!
//! Each statement has one line, indented by its nesting, with its position, its [`StatementKind`] and its fully
//! parenthesised text. An unparsed statement shows its cooked text and the reason. Each OpenMP and OpenACC directive
//! also has a line.

use std::fmt::{self, Write};

use super::directive::directive_text;
use super::{MAX_DEPTH, Style, Writer, depths};
use crate::ast::statement::StatementKind;
use crate::ast::tree::Tree;
use crate::directives::Directives;

/// Returns a listing of a tree that shows its structure, with one line per statement.
pub fn tree_text(tree: &Tree) -> String {
    let mut text = String::new();
    let directives = Directives::parse(tree);
    let mut pending = directives.all.iter_enumerated().peekable();
    let mut write_directives = |text: &mut String, next: usize, depth: usize| {
        while let Some((id, directive)) = pending.next_if(|(_, directive)| directive.next_statement.index() <= next) {
            let (_, start, _) = tree.source.texts.locate(directive.lines[0]);
            let location = format!("{}:{}", start.line, start.column);
            let indentation = "  ".repeat(depth.min(MAX_DEPTH));
            let _ = writeln!(text, "{location:<8} {indentation}Directive  {}", directive_text(tree, &directives, id));
        }
    };
    for ((statement, depth), id) in tree.statements.iter().zip(depths(tree)).zip(0..) {
        write_directives(&mut text, id, depth);
        let (_, start, _) = tree.source.texts.locate(statement.span);
        let location = format!("{}:{}", start.line, start.column);
        let indentation = "  ".repeat(depth.min(MAX_DEPTH));
        let variant = form_name(&statement.kind);
        let label = statement.label.map_or(String::new(), |label| format!("{label} "));
        let mut writer = Writer::new(&tree.names, Style::Bracketed);
        writer.construct_name(statement);
        if let StatementKind::Unparsed(_) = statement.kind {
            let cooked_text = tree.source.statements.get(id).map_or(&b""[..], |logical| tree.source.text(logical));
            writer.output.extend_from_slice(cooked_text);
            writer.put(&format!("\n{:<8} {indentation}  ", ""));
        }
        writer.statement(&statement.kind);
        // Writing to a string does not fail.
        let _ = writeln!(text, "{location:<8} {indentation}{variant}  {label}{}", writer.into_text());
    }
    write_directives(&mut text, tree.statements.len(), 0);
    text
}

/// Returns the name of a statement's `StatementKind` variant. Only the first word of its `Debug` output is formatted.
pub fn form_name(kind: &StatementKind) -> String {
    struct FirstWord(String);
    impl Write for FirstWord {
        fn write_str(&mut self, text: &str) -> fmt::Result {
            let word = text.split(|character: char| !character.is_alphanumeric()).next().unwrap_or_default();
            self.0.push_str(word);
            if word.len() < text.len() { Err(fmt::Error) } else { Ok(()) }
        }
    }
    let mut word = FirstWord(String::new());
    // The writer returns an error to stop the formatting early.
    let _ = write!(word, "{kind:?}");
    word.0
}
