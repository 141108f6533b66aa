//! The role of each statement in the nesting: whether it opens, continues or ends a construct or unit.
//!
//! Entry point: [`block_role`]. An unparsed statement is classified by its first words, so that the nesting around it
//! stays correct.

use crate::ast::statement::{EndKind, StatementKind};
use crate::ast::tree::{ConstructKind, StatementId, Tree, UnitKind};
use crate::jump;
use crate::parse::end::end_ahead;
use crate::parse::lexical::{Input, ParseContext, ParsedStatements, keyword, word_length};

/// The role of a statement in the block structure.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum BlockRole {
    /// A statement that does not affect nesting. Outside all units, it begins a main program.
    Plain,
    /// A statement that does not affect nesting and never begins a main program: an unparsed statement, or a macro that
    /// may appear anywhere.
    Stray,
    /// An unparsed statement that may open a construct or unit. The value is the kind of END that would close it.
    MayOpen(EndKind),
    Opens(ConstructKind),
    /// A statement such as ELSE or CASE that continues a construct of this kind, with the statement's keywords.
    Continues(ConstructKind, &'static str),
    /// CONTAINS, of a type or a unit.
    Contains,
    /// An END statement.
    Ends(Option<EndKind>),
    /// SUBROUTINE or FUNCTION.
    Procedure(UnitKind),
    /// `module procedure name` or `procedure names`. In an interface block it lists procedures. Elsewhere it opens a
    /// separate module procedure.
    ProcedureNames {
        has_module_keyword: bool,
    },
    /// PROGRAM, MODULE, SUBMODULE, BLOCK DATA.
    Unit(UnitKind),
    /// TEMPLATE or REQUIREMENT.
    Template,
}

pub(super) fn block_role(tree: &Tree, id: StatementId) -> BlockRole {
    match &tree.statements[id].kind {
        StatementKind::Program(_) => BlockRole::Unit(UnitKind::MainProgram),
        StatementKind::Module(_) => BlockRole::Unit(UnitKind::Module),
        StatementKind::Submodule { .. } => BlockRole::Unit(UnitKind::Submodule),
        StatementKind::BlockData(_) => BlockRole::Unit(UnitKind::BlockData),
        StatementKind::Template { .. } => BlockRole::Template,
        StatementKind::Subroutine(_) => BlockRole::Procedure(UnitKind::Subroutine),
        StatementKind::Function(_) => BlockRole::Procedure(UnitKind::Function),
        StatementKind::ModuleProcedure { has_module_keyword: module, .. } => {
            BlockRole::ProcedureNames { has_module_keyword: *module }
        }
        StatementKind::TypeBoundProcedure { interface: None, attributes, bindings }
            if attributes.is_empty() && bindings.iter().all(|binding| binding.target.is_none()) =>
        {
            BlockRole::ProcedureNames { has_module_keyword: false }
        }
        StatementKind::Contains => BlockRole::Contains,
        StatementKind::End { kind: end_kind, .. } => BlockRole::Ends(*end_kind),
        StatementKind::Interface { .. } => BlockRole::Opens(ConstructKind::Interface),
        StatementKind::DerivedType { .. } => BlockRole::Opens(ConstructKind::DerivedType),
        StatementKind::Enum { .. } | StatementKind::EnumerationType { .. } => BlockRole::Opens(ConstructKind::Enum),
        StatementKind::Structure { .. } => BlockRole::Opens(ConstructKind::Structure),
        StatementKind::Union => BlockRole::Opens(ConstructKind::Union),
        StatementKind::Map => BlockRole::Opens(ConstructKind::Map),
        StatementKind::IfThen(_) => BlockRole::Opens(ConstructKind::If),
        StatementKind::ElseIf(..) => BlockRole::Continues(ConstructKind::If, "ELSE IF"),
        StatementKind::Else(_) => BlockRole::Continues(ConstructKind::If, "ELSE"),
        StatementKind::Do { .. } => BlockRole::Opens(ConstructKind::Do),
        StatementKind::SelectCase(_) => BlockRole::Opens(ConstructKind::SelectCase),
        StatementKind::Case { .. } => BlockRole::Continues(ConstructKind::SelectCase, "CASE"),
        StatementKind::SelectType(_) => BlockRole::Opens(ConstructKind::SelectType),
        StatementKind::TypeGuard(..) => BlockRole::Continues(ConstructKind::SelectType, "Type guard"),
        StatementKind::SelectRank(_) => BlockRole::Opens(ConstructKind::SelectRank),
        StatementKind::RankCase(..) => BlockRole::Continues(ConstructKind::SelectRank, "RANK"),
        StatementKind::WhereConstruct(_) => BlockRole::Opens(ConstructKind::Where),
        StatementKind::ElseWhere(..) => BlockRole::Continues(ConstructKind::Where, "ELSEWHERE"),
        StatementKind::ForallConstruct(_) => BlockRole::Opens(ConstructKind::Forall),
        StatementKind::Associate(_) => BlockRole::Opens(ConstructKind::Associate),
        StatementKind::Block => BlockRole::Opens(ConstructKind::Block),
        StatementKind::Critical(_) => BlockRole::Opens(ConstructKind::Critical),
        StatementKind::ChangeTeam { .. } => BlockRole::Opens(ConstructKind::ChangeTeam),
        StatementKind::MacroStatement(_) => BlockRole::Stray,
        StatementKind::Unparsed(_) => guess_role(tree, id),
        StatementKind::Entry { .. }
        | StatementKind::Use { .. }
        | StatementKind::Import { .. }
        | StatementKind::Implicit(_)
        | StatementKind::TypeDeclaration(_)
        | StatementKind::Records(_)
        | StatementKind::ProcedureDeclaration { .. }
        | StatementKind::AttributeStatement { .. }
        | StatementKind::Parameter(_)
        | StatementKind::Data(_)
        | StatementKind::Common(_)
        | StatementKind::Equivalence(_)
        | StatementKind::Namelist(_)
        | StatementKind::Require(_)
        | StatementKind::Instantiate(_)
        | StatementKind::Deferred(_)
        | StatementKind::Sequence
        | StatementKind::TypeBoundProcedure { .. }
        | StatementKind::Generic { .. }
        | StatementKind::Final(_)
        | StatementKind::Enumerator(_)
        | StatementKind::CrayPointer(_)
        | StatementKind::Format(_)
        | StatementKind::Assignment { .. }
        | StatementKind::PointerAssignment { .. }
        | StatementKind::Call { .. }
        | StatementKind::Allocate { .. }
        | StatementKind::Deallocate { .. }
        | StatementKind::Nullify(_)
        | StatementKind::Assign(..)
        | StatementKind::Continue
        | StatementKind::Return(_)
        | StatementKind::Stop { .. }
        | StatementKind::Pause(_)
        | StatementKind::InputOutput(_)
        | StatementKind::ImageControl { .. }
        | StatementKind::If { .. }
        | StatementKind::Where { .. }
        | StatementKind::Forall { .. }
        | jump!() => BlockRole::Plain,
    }
}

/// Returns the kinds of construct that this kind of END can close. The list is empty if it closes a program unit.
pub(super) fn construct_kinds(end_kind: EndKind) -> &'static [ConstructKind] {
    match end_kind {
        EndKind::Program
        | EndKind::Module
        | EndKind::Submodule
        | EndKind::BlockData
        | EndKind::Template
        | EndKind::Requirement
        | EndKind::Subroutine
        | EndKind::Function
        | EndKind::Procedure => &[],
        EndKind::Interface => &[ConstructKind::Interface],
        EndKind::Type => &[ConstructKind::DerivedType],
        EndKind::Enum | EndKind::EnumerationType => &[ConstructKind::Enum],
        EndKind::Structure => &[ConstructKind::Structure],
        EndKind::Union => &[ConstructKind::Union],
        EndKind::Map => &[ConstructKind::Map],
        EndKind::If => &[ConstructKind::If],
        EndKind::Do => &[ConstructKind::Do],
        EndKind::Select => &[ConstructKind::SelectCase, ConstructKind::SelectType, ConstructKind::SelectRank],
        EndKind::Where => &[ConstructKind::Where],
        EndKind::Forall => &[ConstructKind::Forall],
        EndKind::Associate => &[ConstructKind::Associate],
        EndKind::Block => &[ConstructKind::Block],
        EndKind::Critical => &[ConstructKind::Critical],
        EndKind::Team => &[ConstructKind::ChangeTeam],
    }
}

/// Returns the kind of END that a construct needs.
pub(super) fn end_kind(kind: ConstructKind) -> EndKind {
    match kind {
        ConstructKind::Associate => EndKind::Associate,
        ConstructKind::Block => EndKind::Block,
        ConstructKind::ChangeTeam => EndKind::Team,
        ConstructKind::Critical => EndKind::Critical,
        ConstructKind::DerivedType => EndKind::Type,
        ConstructKind::Do => EndKind::Do,
        ConstructKind::Enum => EndKind::Enum,
        ConstructKind::Forall => EndKind::Forall,
        ConstructKind::If => EndKind::If,
        ConstructKind::Interface => EndKind::Interface,
        ConstructKind::Map => EndKind::Map,
        ConstructKind::SelectCase | ConstructKind::SelectRank | ConstructKind::SelectType => EndKind::Select,
        ConstructKind::Structure => EndKind::Structure,
        ConstructKind::Union => EndKind::Union,
        ConstructKind::Where => EndKind::Where,
    }
}

/// Guesses the role of an unparsed statement.
fn guess_role(tree: &Tree, id: StatementId) -> BlockRole {
    let Some(logical) = tree.source.statements.get(id.index()) else { return BlockRole::Stray };
    let cx = ParseContext::new(&tree.source, ParsedStatements::All);
    cx.begin_logical_statement(logical);
    let text = after_construct_name(tree.source.text(logical));
    if let Some((_, end_kind)) = end_ahead(&cx, text) {
        return BlockRole::Ends(end_kind);
    }
    let starts_with = |keywords| keyword(&cx, keywords, text).is_ok();
    match text.first() {
        Some(b'i') if starts_with("if") && text.ends_with(b"then") => BlockRole::Opens(ConstructKind::If),
        Some(b'd') if starts_with("do") => guess_loop_role(&text[2..]),
        Some(b's') if starts_with("select case") => BlockRole::Opens(ConstructKind::SelectCase),
        Some(b's') if starts_with("select type") => BlockRole::Opens(ConstructKind::SelectType),
        Some(b's') if starts_with("select rank") => BlockRole::Opens(ConstructKind::SelectRank),
        Some(b's') if starts_with("submodule") => BlockRole::Unit(UnitKind::Submodule),
        Some(b'a') if text.starts_with(b"associate(") => BlockRole::Opens(ConstructKind::Associate),
        Some(b'a' | b'i') if starts_with("interface") || starts_with("abstract interface") => {
            BlockRole::Opens(ConstructKind::Interface)
        }
        Some(b't') if text.starts_with(b"type,") || text.starts_with(b"type::") => {
            BlockRole::Opens(ConstructKind::DerivedType)
        }
        Some(b'p') if starts_with("program") => BlockRole::Unit(UnitKind::MainProgram),
        Some(b's') if starts_with("subroutine") => BlockRole::Procedure(UnitKind::Subroutine),
        Some(b'f') if starts_with("function") => BlockRole::Procedure(UnitKind::Function),
        Some(b'i') if starts_with("if") => BlockRole::MayOpen(EndKind::If),
        Some(b'w') if starts_with("where") => BlockRole::MayOpen(EndKind::Where),
        Some(b'f') if starts_with("forall") => BlockRole::MayOpen(EndKind::Forall),
        Some(b'c') if starts_with("change team") => BlockRole::Opens(ConstructKind::ChangeTeam),
        Some(b's') if starts_with("structure") => BlockRole::Opens(ConstructKind::Structure),
        _ if has_word(text, b"function ") => BlockRole::Procedure(UnitKind::Function),
        _ if has_word(text, b"subroutine ") => BlockRole::Procedure(UnitKind::Subroutine),
        _ => BlockRole::Stray,
    }
}

/// Returns whether a free-form statement has the keyword `word`, such as FUNCTION, after any prefixes and type.
fn has_word(text: Input<'_>, word: &[u8]) -> bool {
    memchr::memmem::find(text, word).is_some_and(|offset| {
        let prefix = &text[..offset];
        matches!(prefix.last(), Some(b' ' | b')')) && !prefix.iter().any(|byte| matches!(byte, b'\'' | b'"' | b':'))
    })
}

/// Guesses the role of an unparsed DO statement from the text after its keyword. The terminal label of a labelled loop
/// is then unknown.
fn guess_loop_role(rest: Input<'_>) -> BlockRole {
    let rest = rest.strip_prefix(b" ").unwrap_or(rest);
    let has_label = rest.first().is_some_and(u8::is_ascii_digit);
    let has_control = rest.contains(&b'=') || rest.starts_with(b"while") || rest.starts_with(b"concurrent");
    match (has_label, has_control) {
        (false, true) => BlockRole::Opens(ConstructKind::Do),
        _ => BlockRole::MayOpen(EndKind::Do),
    }
}

/// Skips a leading construct name, such as `outer:`.
fn after_construct_name(text: Input<'_>) -> Input<'_> {
    let length = word_length(text);
    match &text[length..] {
        [b':', next, ..] if length > 0 && *next != b':' => &text[length + 1..],
        _ => text,
    }
}
