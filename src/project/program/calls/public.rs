//! The summaries that a file exports to its callers.

use std::collections::BTreeMap;
use std::sync::OnceLock;

use camfort_semantics::procedures::FileProcedures;
use camfort_syntax::{Tree, UnitId};
use serde::{Deserialize, Serialize};

use crate::workspace::serialised_digest;

/// A summary for each procedure of a file that other files can call.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct PublicProcedures<P> {
    /// The summaries, keyed by module (`None` for external procedures) and procedure name.
    by_name: BTreeMap<(Option<String>, String), PublicProcedure<P>>,
    has_program: bool,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
struct PublicProcedure<P> {
    summary: P,
    #[serde(skip)]
    digest: OnceLock<Option<u128>>,
}

impl<P> Default for PublicProcedures<P> {
    fn default() -> Self {
        PublicProcedures { by_name: BTreeMap::new(), has_program: false }
    }
}

impl<P> PublicProcedures<P> {
    /// Collects the summaries that `summary_of` returns for the module procedures and external procedures of a file.
    pub fn new(procedures: &FileProcedures<'_>, summary_of: impl Fn(UnitId) -> Option<P>) -> Self {
        let tree = procedures.tree;
        let text = |name| tree.names.text(name).to_owned();
        let public_procedures = procedures.public_procedures().into_iter();
        let entries = public_procedures.filter_map(|(unit, module, name)| {
            let procedure = PublicProcedure { summary: summary_of(unit)?, digest: OnceLock::new() };
            Some(((module.map(text), text(name)), procedure))
        });
        PublicProcedures { by_name: entries.collect(), has_program: tree.has_main_program() }
    }

    /// Returns a hash of all that [`PublicProcedures::get`] knows about a name, or `None` if serialisation fails.
    pub fn digest(&self, module: Option<&str>, name: &str) -> Option<u128>
    where
        P: Serialize,
    {
        let Some(PublicProcedure { summary, digest }) = self.find(module, name) else { return Some(0) };
        *digest.get_or_init(|| serialised_digest(&(summary, self.has_program)))
    }

    /// Returns the module procedure or external procedure that a name denotes in the file `caller`. An external
    /// procedure in the file of a main program is not linked with any other main program.
    pub fn get(&self, module: Option<&str>, name: &str, caller: &Tree) -> Option<&P> {
        if module.is_none() && self.has_program && caller.has_main_program() {
            return None;
        }
        Some(&self.find(module, name)?.summary)
    }

    fn find(&self, module: Option<&str>, name: &str) -> Option<&PublicProcedure<P>> {
        self.by_name.get(&(module.map(str::to_owned), name.to_owned()))
    }
}
