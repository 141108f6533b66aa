//! M001: the datatype of an MPI message does not match its buffer.
//!
//! `facts` summarises each procedure. `transfers` extends the signatures of MPI to the program's wrappers, and
//! `messages` checks the calls.
//!
//! MPI's own names are recognised by their spelling, so its module or header need not be found. Procedures of one
//! name are merged, because a program often has a serial and a parallel version of each wrapper.

mod facts;
mod messages;
mod rules;
mod transfers;

pub use facts::ProcedureFacts;
pub use rules::RULES;

use std::path::{Path, PathBuf};

use camfort_diagnostics::{Finding, Rule};
use camfort_project::workspace::FileView;
use rustc_hash::FxHashSet;

use crate::{Family, ProgramFamily, context::FileContext};
use transfers::Transfers;

/// The identifiers of the reasons that can lower a finding of this family.
pub const REASONS: &[&str] = rules::MpiReason::IDENTIFIERS;

/// The rule for MPI messages.
#[derive(Default)]
pub struct Mpi {
    transfers: Transfers,
    /// The files that call MPI or one of its wrappers.
    messaging_files: FxHashSet<PathBuf>,
}

impl ProgramFamily for Mpi {
    type Facts = Vec<ProcedureFacts>;

    fn collect(view: &FileView<'_>) -> Self::Facts {
        facts::collect(view)
    }

    fn solve(&mut self, files: &[(&Path, &Self::Facts)]) {
        let procedures = Vec::from_iter(files.iter().flat_map(|&(_, procedures)| procedures));
        self.transfers = Transfers::new(&procedures);
        self.messaging_files.clear();
        for &(path, procedures) in files {
            let mut calls = procedures.iter().flat_map(|procedure| &procedure.calls);
            if calls.any(|call| !self.transfers.for_procedure(call.callee).is_empty()) {
                self.messaging_files.insert(path.to_path_buf());
            }
        }
    }
}

impl Family for Mpi {
    fn rules(&self) -> &'static [&'static Rule] {
        RULES
    }

    fn check(&self, file: &FileContext<'_>) -> Vec<Finding> {
        if !self.messaging_files.contains(file.view.path()) {
            return Vec::new();
        }
        messages::findings(file.view, &self.transfers)
    }
}
