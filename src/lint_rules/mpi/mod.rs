//! The M rules: MPI messages that do not match their buffers, and settings that are not broadcast.
//!
//! `facts` summarises each procedure, and `ranks` finds the statements that only one rank, the *root*, executes.
//! `transfers` extends the signatures of MPI to the program's wrappers, and `messages` checks the calls (M001, M002).
//! `broadcasts` follows namelist variables through the program (M003).
//!
//! MPI's own names are recognised by their spelling, so its module or header need not be found. Procedures of one
//! name are merged, because a program often has a serial and a parallel version of each wrapper.

mod broadcasts;
mod facts;
mod messages;
mod ranks;
mod rules;
mod transfers;

pub use facts::ProcedureFacts;
pub use rules::RULES;

use std::path::{Path, PathBuf};

use camfort_diagnostics::{Finding, Rule};
use camfort_project::workspace::FileView;
use rustc_hash::FxHashMap;

use crate::{Family, ProgramFamily, context::FileContext};
use transfers::Transfers;

/// The identifiers of the reasons that can lower a finding of this family.
pub const REASONS: &[&str] = rules::MpiReason::IDENTIFIERS;

/// The M rules.
#[derive(Default)]
pub struct Mpi {
    transfers: Transfers,
    /// The files that need a check, each with its M003 findings.
    findings_by_file: FxHashMap<PathBuf, Vec<Finding>>,
}

impl ProgramFamily for Mpi {
    type Facts = Vec<ProcedureFacts>;

    fn collect(view: &FileView<'_>) -> Self::Facts {
        facts::collect(view)
    }

    fn solve(&mut self, files: &[(&Path, &Self::Facts)]) {
        let by_file = files.iter().map(|&(path, facts)| facts.iter().map(move |procedure| (path, procedure)));
        let procedures = Vec::from_iter(by_file.flatten());
        self.transfers = Transfers::new(&procedures);
        self.findings_by_file = broadcasts::findings(&procedures);
        for (path, procedure) in procedures {
            if procedure.calls.iter().any(|call| !self.transfers.for_procedure(call.callee).is_empty()) {
                self.findings_by_file.entry(path.to_path_buf()).or_default();
            }
        }
    }
}

impl Family for Mpi {
    fn rules(&self) -> &'static [&'static Rule] {
        RULES
    }

    fn check(&self, file: &FileContext<'_>) -> Vec<Finding> {
        let Some(findings) = self.findings_by_file.get(file.view.path()) else { return Vec::new() };
        let active_findings =
            findings.iter().filter(|finding| file.view.is_active(&finding.location.path, finding.location.start.line));
        active_findings.cloned().chain(messages::findings(file.view, &self.transfers)).collect()
    }
}
