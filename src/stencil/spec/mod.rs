//! The specification language: comments such as `!= stencil readOnce, centered(depth=1, dim=1) :: a` (grammar in
//! `grammar/specification.ebnf`).
//!
//! Glossary: a *marker* (`=`, `!`, `<`, `>`) makes a comment a specification; a *region constant* is an interval in one
//! dimension; a *region variable* is a name for a region; the function `union_to_region` turns a union of interval
//! schemes into an expression.

pub(crate) use print::head;

mod attribute;
mod comment;
mod denote;
mod glossary;
mod layout;
mod operator;
mod paper;
mod parse;
mod print;
#[cfg(test)]
mod tests;
mod tree;

pub use comment::{
    CommentText, KEYWORDS, Marker, SpecificationText, is_declaration, is_intended_specification, misspelt_keyword,
    recognise, specification_texts,
};
pub use denote::{
    Denotation, DenoteError, MAX_EXPANSION_STEPS, MIN_EXPANSION_STEPS, RegionEnvironment, denote, denote_declaration,
    shorter_region,
};
pub(crate) use glossary::find_word;
pub use glossary::{WORDS, Word, WordKind, word_page};
pub use layout::{CommentLayout, merged_specifications, with_variables};
pub(crate) use operator::is_factor_name;
pub use paper::to_paper_model;
pub(crate) use parse::parse_without_operators;
pub use parse::{MAX_NESTING, OldSpelling, ParsedSpecification, SyntaxError, parse};
pub use tree::{
    Approximation, ComputationKind, IndexNames, Region, RegionConstant, RegionDeclaration, Specification,
    SpecificationLine, SpelledName, flatten, shifted_name, union_to_region, union_to_short_region,
};
