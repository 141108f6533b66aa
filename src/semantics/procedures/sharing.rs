//! The data-sharing attributes of OpenMP, OpenACC and DO CONCURRENT.

use camfort_syntax::directives::Clause;
use camfort_syntax::{Identifier, Name, StatementKind, Tree};

/// A data-sharing attribute. If clauses give a variable several attributes, the one that is listed last in this enum
/// applies.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Sharing {
    /// SHARED, or a data clause of OpenACC.
    Shared,
    /// PRIVATE or LOCAL: a copy that starts undefined and is discarded.
    Private,
    /// LASTPRIVATE: a copy that starts undefined.
    LastPrivate,
    /// FIRSTPRIVATE, LOCAL_INIT, LINEAR or a reduction: a copy that starts with a value.
    Initialised,
}

impl Sharing {
    /// Returns the attribute that a clause or a locality specifier with this name specifies.
    pub fn from_clause(name: &str) -> Option<Sharing> {
        match name {
            "shared" | "copy" | "copyout" | "create" | "present" => Some(Sharing::Shared),
            "private" | "local" => Some(Sharing::Private),
            "lastprivate" => Some(Sharing::LastPrivate),
            "firstprivate" | "local_init" | "linear" | "reduction" | "in_reduction" | "reduce" => {
                Some(Sharing::Initialised)
            }
            _ => None,
        }
    }
}

/// Returns the names that a clause lists, including the members of common blocks but not components.
pub fn listed_names(tree: &Tree, clause: &Clause) -> Vec<Identifier> {
    let variables = clause.references().filter(|reference| reference.parts.len() == 1);
    let mut names: Vec<Identifier> = variables.map(|reference| reference.parts[0].name).collect();
    for block in &clause.common_blocks {
        names.extend(common_members(tree, block.name).map(|name| Identifier { name, span: block.span }));
    }
    names
}

/// Returns the names of the variables that any unit of a file puts into a common block.
pub fn common_members(tree: &Tree, block: Name) -> impl Iterator<Item = Name> + '_ {
    let groups = tree.statements.iter().flat_map(|statement| {
        if let StatementKind::Common(groups) = &statement.kind { groups.as_slice() } else { &[] }
    });
    let block_groups = groups.filter(move |group| group.name.is_some_and(|name| name.name == block));
    block_groups.flat_map(|group| &group.entities).map(|entity| entity.name.name)
}
