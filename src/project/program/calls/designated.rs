//! The call sites of a file, resolved only as far as the declarations in scope allow.

use camfort_semantics::procedures::{FileProcedures, ProcedureLocation};
use camfort_syntax::{Reference, StatementId};

use super::designation::{DesignatedSite, Designation, SiteFinder};
use crate::workspace::FileView;

/// The call sites of a file, with the procedures that they name according to the declarations in scope.
pub(crate) struct DesignatedCalls<'t> {
    /// The procedures that the file defines.
    pub procedures: FileProcedures<'t>,
    /// The call sites, in statement order.
    pub(super) sites: Vec<DesignatedSite<'t>>,
}

impl<'t> DesignatedCalls<'t> {
    /// Finds the call sites of a file.
    pub(crate) fn new(view: &'t FileView<'_>) -> Self {
        let procedures = FileProcedures::new(view.tree(), view.names());
        let mut finder = SiteFinder::new(&procedures);
        let sites = view.tree().statements.indices().flat_map(|statement| finder.sites(statement)).collect();
        DesignatedCalls { procedures, sites }
    }

    pub(super) fn sites(&self, statement: StatementId) -> &[DesignatedSite<'t>] {
        let rest = &self.sites[self.sites.partition_point(|(site, _)| site.statement < statement)..];
        &rest[..rest.iter().take_while(|(site, _)| site.statement == statement).count()]
    }

    /// Returns the [qualified names](qualified_name) of the procedures that a reference may call, or `None` if the
    /// declarations do not determine all of them.
    pub(crate) fn callees(&self, statement: StatementId, reference: &Reference) -> Option<Vec<String>> {
        let (_, designations) = self.sites(statement).iter().find(|(site, _)| site.is_made_by(reference))?;
        let name = |designation: &Designation<'_>| match *designation {
            Designation::Defined(location) => Some(qualified_name(&self.procedures, location)),
            Designation::External(name) => Some(name.to_owned()),
            Designation::Doubtful(_) | Designation::Variable(_) | Designation::Unknown => None,
        };
        designations.iter().map(name).collect()
    }
}

/// Returns the name of a procedure with the names of its module and its hosts, as in `grid::refine`.
pub(crate) fn qualified_name(procedures: &FileProcedures<'_>, location: ProcedureLocation<'_>) -> String {
    match location {
        ProcedureLocation::ThisFile(unit) => procedures.tree.unit_path(unit),
        ProcedureLocation::OtherFile { module: Some(module), name, .. } => format!("{module}::{name}"),
        ProcedureLocation::OtherFile { module: None, name, .. } => name.to_owned(),
    }
}
