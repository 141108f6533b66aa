//! The abstract syntax of directives.

use std::ops::Range;

use camfort_source::Span;
use camfort_source::directives::DirectiveApi;
use oxc_index::define_index_type;

use crate::ast::expression::{Expression, ExpressionKind, Reference};
use crate::ast::names::Identifier;
use crate::ast::tree::StatementId;

define_index_type! {
    /// Index of a directive in [`Directives::all`](super::Directives::all).
    pub struct DirectiveId = u32;
}

/// One directive.
#[derive(Clone, Debug)]
pub struct ParsedDirective {
    /// Whether the directive is OpenMP or OpenACC.
    pub api: DirectiveApi,
    /// Whether the directive starts with END.
    pub is_end: bool,
    /// The parts of the directive's name, outermost first: `parallel` and `do` for `parallel do`. Empty if the name is
    /// not recognised.
    pub leaves: Vec<DirectiveLeaf>,
    /// The directive's clauses. A list directly after the name, as in `threadprivate(a)`, is a clause with the
    /// directive's name.
    pub clauses: Vec<Clause>,
    /// The directive's lines, each from the sentinel to the end of the line. There is at least one line.
    pub lines: Vec<Span>,
    /// The span from the directive's name to its last clause.
    pub span: Span,
    /// The statement after the directive. At the end of a file, this is the number of statements.
    pub next_statement: StatementId,
    /// Whether part of the directive comes from a macro.
    pub is_from_macro: bool,
    /// The reason why the directive could not be parsed. The clauses before the error are kept.
    pub fault: Option<DirectiveFault>,
}

impl ParsedDirective {
    /// Returns whether `leaf` is one of the words of the directive's name, such as `do` in `parallel do`.
    pub fn has_leaf(&self, leaf: DirectiveLeaf) -> bool {
        self.leaves.contains(&leaf)
    }

    /// Returns the first clause with this name.
    pub fn clause(&self, name: &str) -> Option<&Clause> {
        self.clauses.iter().find(|clause| clause.name == name)
    }

    /// Returns the name of the directive in lower case, without END: `parallel do`.
    pub fn name(&self) -> String {
        self.leaves.iter().map(|leaf| leaf.name()).collect::<Vec<_>>().join(" ")
    }
}

/// The reason why a directive could not be parsed.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum DirectiveFault {
    /// The directive's name is not in the standard. The value is the word in lower case.
    UnknownName(String),
    /// A clause is not in the standard.
    UnknownClause(String, Span),
    /// The directive has a syntax error. The string is the error message.
    Syntax(String),
}

/// A clause: `name`, `name(items)` or `name(modifiers: items)`.
#[derive(Clone, Debug)]
pub struct Clause {
    /// The clause's name in lower case. OpenACC's old names are modernised: `present_or_copyin` becomes `copyin`.
    pub name: &'static str,
    /// The text before the colon in the clause's parentheses, such as `+` or `always,to`. For a clause whose arguments
    /// are not interpreted, this is all text in the parentheses.
    pub modifiers: String,
    /// The variables, array sections or expressions.
    pub items: Vec<Expression>,
    /// The common blocks, written `/name/`, in the clause's list of variables.
    pub common_blocks: Vec<Identifier>,
    /// Whether the clause takes a list of variables, as `private` does, rather than expressions.
    pub lists_variables: bool,
    /// The span from the clause's name to the closing parenthesis.
    pub span: Span,
}

impl Clause {
    /// Returns the clause's items that are names, with or without subscripts or components.
    pub fn references(&self) -> impl Iterator<Item = &Reference> {
        self.items.iter().filter_map(|item| match &item.kind {
            ExpressionKind::Reference(reference) => Some(reference),
            _ => None,
        })
    }

    /// Returns whether a word is one of the modifiers.
    pub fn has_modifier(&self, word: &str) -> bool {
        self.modifiers.split([',', ' ']).any(|modifier| modifier == word)
    }
}

/// A single directive name. A combined directive such as `parallel do` consists of several leaves.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[allow(missing_docs, reason = "each is named after its directive")]
pub enum DirectiveLeaf {
    Atomic,
    Barrier,
    Critical,
    Distribute,
    Do,
    Flush,
    Kernels,
    Loop,
    Masked,
    Master,
    Ordered,
    Parallel,
    Section,
    Sections,
    Serial,
    Simd,
    Single,
    Target,
    Task,
    Taskgroup,
    Taskloop,
    Taskwait,
    Teams,
    Threadprivate,
    Workshare,
    /// Any other directive that governs the statements up to its END directive, such as `target data`.
    OtherBlock(&'static str),
    /// A directive that transforms the loop after it: `tile` or `unroll`.
    Transformation(&'static str),
    /// Any other directive that governs no statements, such as `update`.
    OtherStandalone(&'static str),
}

impl DirectiveLeaf {
    /// Returns the directive name in lower case.
    pub fn name(self) -> &'static str {
        match self {
            DirectiveLeaf::Atomic => "atomic",
            DirectiveLeaf::Barrier => "barrier",
            DirectiveLeaf::Critical => "critical",
            DirectiveLeaf::Distribute => "distribute",
            DirectiveLeaf::Do => "do",
            DirectiveLeaf::Flush => "flush",
            DirectiveLeaf::Kernels => "kernels",
            DirectiveLeaf::Loop => "loop",
            DirectiveLeaf::Masked => "masked",
            DirectiveLeaf::Master => "master",
            DirectiveLeaf::Ordered => "ordered",
            DirectiveLeaf::Parallel => "parallel",
            DirectiveLeaf::Section => "section",
            DirectiveLeaf::Sections => "sections",
            DirectiveLeaf::Serial => "serial",
            DirectiveLeaf::Simd => "simd",
            DirectiveLeaf::Single => "single",
            DirectiveLeaf::Target => "target",
            DirectiveLeaf::Task => "task",
            DirectiveLeaf::Taskgroup => "taskgroup",
            DirectiveLeaf::Taskloop => "taskloop",
            DirectiveLeaf::Taskwait => "taskwait",
            DirectiveLeaf::Teams => "teams",
            DirectiveLeaf::Threadprivate => "threadprivate",
            DirectiveLeaf::Workshare => "workshare",
            DirectiveLeaf::OtherBlock(name)
            | DirectiveLeaf::Transformation(name)
            | DirectiveLeaf::OtherStandalone(name) => name,
        }
    }

    /// Returns whether the directive applies to the DO construct after it.
    pub fn governs_loop(self) -> bool {
        use DirectiveLeaf::{Distribute, Do, Loop, Simd, Taskloop, Transformation};
        matches!(self, Distribute | Do | Loop | Simd | Taskloop | Transformation(_))
    }
}

/// A directive with the statements that it governs.
#[derive(Clone, Debug)]
pub struct DirectiveRegion {
    /// The opening directive.
    pub directive: DirectiveId,
    /// The END directive, if there is one.
    pub end: Option<DirectiveId>,
    /// The governed statements. For a loop directive, these are the statements of the DO construct.
    pub statements: Range<StatementId>,
    /// The index of the innermost enclosing region of the same kind (OpenMP or OpenACC).
    pub parent: Option<usize>,
    /// False if any region of the same nest is not properly nested, or has a directive that could not be parsed.
    pub is_well_formed: bool,
}
