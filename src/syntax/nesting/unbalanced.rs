//! The wording of messages about unbalanced constructs (F006). Keywords are in UPPER CASE and names in 'quotes'.

use crate::ast::names::Name;
use crate::ast::statement::{EndOf, StatementKind};
use crate::ast::tree::{ConstructId, ConstructKind, Tree, UnitId, UnitKind};

/// Returns the keywords for a kind of END statement, as shown in messages.
pub(crate) fn end_text(end_kind: EndOf) -> &'static str {
    match end_kind {
        EndOf::Program => "END PROGRAM",
        EndOf::Module => "END MODULE",
        EndOf::Submodule => "END SUBMODULE",
        EndOf::BlockData => "END BLOCK DATA",
        EndOf::Template => "END TEMPLATE",
        EndOf::Requirement => "END REQUIREMENT",
        EndOf::Subroutine => "END SUBROUTINE",
        EndOf::Function => "END FUNCTION",
        EndOf::Procedure => "END PROCEDURE",
        EndOf::Interface => "END INTERFACE",
        EndOf::Type => "END TYPE",
        EndOf::Enum => "END ENUM",
        EndOf::EnumerationType => "END ENUMERATION TYPE",
        EndOf::Structure => "END STRUCTURE",
        EndOf::Union => "END UNION",
        EndOf::Map => "END MAP",
        EndOf::If => "END IF",
        EndOf::Do => "END DO",
        EndOf::Select => "END SELECT",
        EndOf::Where => "END WHERE",
        EndOf::Forall => "END FORALL",
        EndOf::Associate => "END ASSOCIATE",
        EndOf::Block => "END BLOCK",
        EndOf::Critical => "END CRITICAL",
        EndOf::Team => "END TEAM",
    }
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
    let unit = &tree.units[id];
    let opening = tree.opening(id);
    let keywords = match unit.kind {
        UnitKind::MainProgram if opening.is_none() => "the main program",
        UnitKind::MainProgram => "PROGRAM",
        UnitKind::Module => "MODULE",
        UnitKind::Submodule => "SUBMODULE",
        UnitKind::BlockData => "BLOCK DATA",
        UnitKind::Template if matches!(opening, Some(StatementKind::Template { requirement: true, .. })) => {
            "REQUIREMENT"
        }
        UnitKind::Template => "TEMPLATE",
        UnitKind::Subroutine => "SUBROUTINE",
        UnitKind::Function => "FUNCTION",
        UnitKind::ModuleProcedure => "MODULE PROCEDURE",
        UnitKind::InterfaceBody if matches!(opening, Some(StatementKind::Function(_))) => "FUNCTION",
        UnitKind::InterfaceBody => "SUBROUTINE",
    };
    with_name(tree, keywords, tree.unit_name(id))
}

fn with_name(tree: &Tree, keywords: &str, name: Option<Name>) -> String {
    match name {
        Some(name) => format!("{keywords} '{}'", tree.names.text(name)),
        None => keywords.to_owned(),
    }
}
