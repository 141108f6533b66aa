//! Turns logical statements into a syntax tree: the AST, one nom parser per statement form, and the block builder.
//!
//! This crate uses only `camfort-source`. It knows the grammar and the table of [`intrinsics`], but not what a name
//! refers to. Start with [`nesting::parse`], which returns a [`Tree`], and with [`visit`], which reports how a statement
//! accesses each name.
//!
//! Cooked text (see [`camfort_source::prescanned`]) is parsed one statement at a time. Each statement is classified as
//! an assignment or a keyword statement, and one parser is run. If it fails, the statement becomes
//! [`StatementKind::Unparsed`].

pub mod ast;
pub mod directives;
pub mod forms;
pub mod intrinsics;
pub mod nesting;
pub mod parse;
pub mod print;
#[cfg(test)]
mod testing;
pub mod visit;

pub use ast::*;
pub use parse::classify::calls_or_transfers;
