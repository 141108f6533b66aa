//! The wording of messages about unbalanced constructs (F006). Keywords are in UPPER CASE and names in 'quotes'.

use super::roles::unit_end_kind;
use crate::ast::names::Name;
use crate::ast::statement::{EndKind, StatementKind};
use crate::ast::tree::{ConstructId, ConstructKind, Tree, Unit, UnitId, UnitKind};
use crate::parse::end::end_keywords;

/// Returns the keywords for a kind of END statement, as shown in messages.
pub(super) fn end_text(end_kind: EndKind) -> String {
    format!("END {}", end_keywords(end_kind).to_ascii_uppercase())
}

/// Describes a construct, with its name if it has one.
pub(crate) fn construct_text(tree: &Tree, id: ConstructId) -> String {
    let construct = &tree.constructs[id];
    let keywords = match construct.kind {
        ConstructKind::Associate => "ASSOCIATE",
        ConstructKind::Block => "BLOCK",
        ConstructKind::ChangeTeam => "CHANGE TEAM",
        ConstructKind::Critical => "CRITICAL",
        ConstructKind::DerivedType => "TYPE",
        ConstructKind::Do => "DO",
        ConstructKind::Enum => "ENUM",
        ConstructKind::Forall => "FORALL",
        ConstructKind::If => "IF",
        ConstructKind::Interface => "INTERFACE",
        ConstructKind::Map => "MAP",
        ConstructKind::SelectCase => "SELECT CASE",
        ConstructKind::SelectRank => "SELECT RANK",
        ConstructKind::SelectType => "SELECT TYPE",
        ConstructKind::Structure => "STRUCTURE",
        ConstructKind::Union => "UNION",
        ConstructKind::Where => "WHERE",
    };
    with_name(tree, keywords, construct_name(tree, id))
}

/// Returns a construct's name. For a type definition, this is the name of the type.
pub(crate) fn construct_name(tree: &Tree, id: ConstructId) -> Option<Name> {
    let opening = *tree.constructs[id].headers.first()?;
    let statement = &tree.statements[opening];
    let identifier = if let StatementKind::DerivedType { name, .. } | StatementKind::EnumerationType { name, .. } =
        &statement.kind
    {
        Some(*name)
    } else if let StatementKind::Enum { name, .. } | StatementKind::Structure { name, .. } = &statement.kind {
        *name
    } else {
        statement.construct_name
    };
    identifier.map(|identifier| identifier.name)
}

/// Describes a unit, with its name if it has one.
pub(crate) fn unit_text(tree: &Tree, id: UnitId) -> String {
    let Unit { kind, opening, .. } = tree.units[id];
    let keywords = if kind == UnitKind::MainProgram && opening.is_none() {
        "the main program"
    } else if kind == UnitKind::ModuleProcedure {
        "MODULE PROCEDURE"
    } else {
        &end_keywords(unit_end_kind(tree, id)).to_ascii_uppercase()
    };
    with_name(tree, keywords, tree.unit_name(id))
}

fn with_name(tree: &Tree, keywords: &str, name: Option<Name>) -> String {
    match name {
        Some(name) => format!("{keywords} '{}'", tree.names.text(name)),
        None => keywords.to_owned(),
    }
}
