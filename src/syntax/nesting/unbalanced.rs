//! The wording of messages about unbalanced constructs (F006). Keywords are in UPPER CASE and names in 'quotes'.

use crate::ast::names::Name;
use crate::ast::statement::{EndKind, StatementKind};
use crate::ast::tree::{ConstructId, ConstructKind, Tree, UnitId, UnitKind};

/// Returns the keywords for a kind of END statement, as shown in messages.
pub(crate) fn end_text(end_kind: EndKind) -> &'static str {
    match end_kind {
        EndKind::Program => "END PROGRAM",
        EndKind::Module => "END MODULE",
        EndKind::Submodule => "END SUBMODULE",
        EndKind::BlockData => "END BLOCK DATA",
        EndKind::Template => "END TEMPLATE",
        EndKind::Requirement => "END REQUIREMENT",
        EndKind::Subroutine => "END SUBROUTINE",
        EndKind::Function => "END FUNCTION",
        EndKind::Procedure => "END PROCEDURE",
        EndKind::Interface => "END INTERFACE",
        EndKind::Type => "END TYPE",
        EndKind::Enum => "END ENUM",
        EndKind::EnumerationType => "END ENUMERATION TYPE",
        EndKind::Structure => "END STRUCTURE",
        EndKind::Union => "END UNION",
        EndKind::Map => "END MAP",
        EndKind::If => "END IF",
        EndKind::Do => "END DO",
        EndKind::Select => "END SELECT",
        EndKind::Where => "END WHERE",
        EndKind::Forall => "END FORALL",
        EndKind::Associate => "END ASSOCIATE",
        EndKind::Block => "END BLOCK",
        EndKind::Critical => "END CRITICAL",
        EndKind::Team => "END TEAM",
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
        UnitKind::Template if matches!(opening, Some(StatementKind::Template { is_requirement: true, .. })) => {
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
