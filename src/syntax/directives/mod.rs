//! OpenMP (through 5.2) and OpenACC 3 directives, and the statements that they govern.
//!
//! - *directive*: a sentinel line with its continuation lines, such as `!$omp parallel do private(t)`;
//! - *leaf*: one word of a combined directive's name, such as `parallel` or `do`;
//! - *region*: a directive together with the statements that it governs.
//!
//! Entry point: [`Directives::parse`]. Directives are not part of the [`Tree`], so only the commands that need them
//! parse them. `camfort-rs debug tree FILE` shows them, and `grammar/directives.toml` lists every form.

mod ast;
mod parse;
mod regions;
mod vocabulary;

pub use ast::{Clause, DirectiveFault, DirectiveId, DirectiveLeaf, DirectiveRegion, ParsedDirective};
pub use camfort_source::directives::DirectiveApi;
pub use vocabulary::{clause_names, directive_names};

use camfort_source::directives::join_directives;
use oxc_index::IndexVec;

use super::ast::names::NameTable;
use super::ast::tree::Tree;
use super::parse::lexical::{ParseContext, ParsedStatements};

/// The OpenMP and OpenACC directives of a file.
#[derive(Clone, Debug, Default)]
pub struct Directives {
    /// All directives in source order. Between two statements, OpenMP directives come first.
    pub all: IndexVec<DirectiveId, ParsedDirective>,
    /// The regions, in the order of their opening directives.
    pub regions: Vec<DirectiveRegion>,
    /// The tree's name table, extended by the names that only directives use. It is empty if the file has no
    /// directives.
    pub names: NameTable,
}

impl Directives {
    /// Parses the directives of a file. A directive that cannot be parsed has a [fault](ParsedDirective::fault).
    pub fn parse(tree: &Tree) -> Directives {
        let Some((joined_directives, text)) = join_directives(&tree.source) else { return Directives::default() };
        let context = ParseContext::new(&text, ParsedStatements::All);
        context.names.replace(tree.names.clone());
        let directives: IndexVec<_, _> =
            joined_directives.into_iter().map(|directive| parse::directive(&context, directive)).collect();
        Directives { regions: regions::attach(tree, &directives), all: directives, names: context.names.into_inner() }
    }
}
