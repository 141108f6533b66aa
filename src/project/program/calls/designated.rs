//! The call sites of a file, resolved only as far as the declarations in scope allow.

use camfort_semantics::identity::UnitPath;
use camfort_semantics::names::{ExpressionContext, SymbolId};
use camfort_semantics::procedures::FileProcedures;
use camfort_syntax::{Reference, StatementId};

use super::designation::{DesignatedSite, Designation, designate, designate_site};
use super::finder::SiteFinder;
use super::site::CallSite;
use crate::workspace::FileView;

/// The call sites of a file, with the procedures that they name according to the declarations in scope.
pub struct DesignatedCalls<'t> {
    /// The procedures that the file defines.
    pub procedures: FileProcedures<'t>,
    /// The call sites, in statement order.
    pub(super) sites: Vec<DesignatedSite<'t>>,
}

impl<'t> DesignatedCalls<'t> {
    /// Finds the call sites of a file.
    pub(crate) fn new(view: &'t FileView<'_>) -> Self {
        DesignatedCalls::of_statements(view.procedures(), view.tree().statements.indices())
    }

    /// Finds the call sites of some statements, which must be in order.
    pub fn of_statements(procedures: FileProcedures<'t>, statements: impl Iterator<Item = StatementId>) -> Self {
        let (tree, resolved) = (procedures.tree, procedures.resolved);
        let mut finder = SiteFinder::default();
        let sites = statements.flat_map(|statement| finder.sites(ExpressionContext { tree, resolved, statement }));
        DesignatedCalls { sites: sites.map(|site| designate_site(&procedures, site)).collect(), procedures }
    }

    pub(super) fn sites(&self, statement: StatementId) -> &[DesignatedSite<'t>] {
        let rest = &self.sites[self.sites.partition_point(|(site, _)| site.statement < statement)..];
        &rest[..rest.iter().take_while(|(site, _)| site.statement == statement).count()]
    }

    /// Returns the calls of a statement, each with the paths of the procedures that it may invoke. A procedure that a
    /// missing module may declare is taken to be the external one of that name, and `None` stands for any other.
    pub fn designations(&self, statement: StatementId) -> impl Iterator<Item = (&CallSite<'t>, Vec<Option<UnitPath>>)> {
        let path = |&designation| match designation {
            Designation::Doubtful(name) => Some(UnitPath::top_level(name)),
            Designation::Defined(_) | Designation::External(_) | Designation::Variable(_) | Designation::Unknown => {
                self.path_of(designation)
            }
        };
        self.sites(statement).iter().map(move |(site, designations)| (site, designations.iter().map(path).collect()))
    }

    /// Returns the call that a reference makes, with the paths of the procedures that it
    /// may invoke. The list is empty unless the declarations determine all of them.
    pub(crate) fn callees(
        &self,
        statement: StatementId,
        reference: &Reference,
    ) -> Option<(&CallSite<'t>, Vec<UnitPath>)> {
        let (site, designations) = self.sites(statement).iter().find(|(site, _)| site.is_made_by(reference))?;
        let names: Option<_> = designations.iter().map(|&designation| self.path_of(designation)).collect();
        Some((site, names.unwrap_or_default()))
    }

    /// Returns the path of the procedure that a symbol denotes, if the declarations determine it.
    pub(crate) fn named_procedure(&self, symbol: SymbolId) -> Option<UnitPath> {
        self.path_of(designate(&self.procedures, symbol))
    }

    fn path_of(&self, designation: Designation<'_>) -> Option<UnitPath> {
        match designation {
            Designation::Defined(location) => Some(location.unit_path(self.procedures.tree)),
            Designation::External(name) => Some(UnitPath::top_level(name)),
            Designation::Doubtful(_) | Designation::Variable(_) | Designation::Unknown => None,
        }
    }
}
