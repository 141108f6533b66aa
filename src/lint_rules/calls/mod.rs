//! The C rules that compare a call with the procedure that it invokes. L007 needs the same facts, so it runs here too.
//!
//! *Collect* extracts the `signature` of each procedure. *Check* pairs each `call` with the signatures of all its
//! possible callees in all their preprocessor configurations, and reports a fault only if it occurs with each of them.
//! The body of a callee is read again only for the few calls that look aliased or swapped.
//!
//! Entry point: [`Calls`]. The rules are in `mismatch` (C001, C002), `aliased` (C004) and `optional` (C005).

mod aliased;
mod call;
mod mismatch;
mod optional;
mod reasons;
mod rules;
mod signature;
mod types;

pub(crate) use call::ResolvedCall;
pub use rules::RULES;

use std::cell::OnceCell;
use std::path::Path;
use std::sync::Arc;

use camfort_diagnostics::{Finding, Registry, Rule};
use camfort_project::program::ProgramModel;
use camfort_project::program::calls::FileCalls;
use camfort_project::workspace::{FileView, ResultCache};
use serde::{Deserialize, Serialize};

use crate::context::FileContext;
use crate::loops::swapped;
use crate::{Family, ProgramFamily};
use call::CallingFile;
use signature::{FileSignatures, ProgramSignatures};
use types::FileTypes;

/// The identifiers of the reasons that can lower a finding of this family.
pub const REASONS: &[&str] = reasons::CallReason::IDENTIFIERS;

/// The rules about calls. The default value knows no procedures of other files.
#[derive(Default)]
pub struct Calls {
    program: Arc<ProgramModel>,
    signatures: ProgramSignatures,
    cache: Option<ResultCache>,
}

#[derive(Serialize, Deserialize)]
struct CallFindings(Vec<Finding>);

impl Calls {
    /// Sets the model by which calls are resolved. Call this after [`ProgramFamily::solve`].
    pub fn set_program(&mut self, program: Arc<ProgramModel>) {
        self.cache = program.cache.as_ref().map(|cache| self.signatures.extend_cache(cache));
        self.program = program;
    }

    fn findings(&self, context: &FileContext<'_>) -> Vec<Finding> {
        if context.procedures().all(|procedure| context.view.repeats_primary(procedure.id)) {
            return Vec::new();
        }
        let sites = FileCalls::new(context.view, &self.program.calls);
        let local_signatures = context.tree().units.iter().map(|_| OnceCell::new()).collect();
        let (types, externals, signatures) = (FileTypes::new(context), sites.externals(), &self.signatures);
        let opened_files = Default::default();
        let file = CallingFile { context, types, externals, signatures, local_signatures, opened_files };
        let (mut findings, mut swaps) = (Vec::new(), Vec::new());
        for procedure in context.procedures() {
            let call_sites = procedure.statements().iter().flat_map(|&id| sites.sites(id));
            let calls = Vec::from_iter(call_sites.filter_map(|site| file.resolve(procedure, site)));
            swaps.extend(swapped::swapped_calls(&calls));
            if !procedure.repeats_primary() {
                findings.extend(optional::wrong_guards(procedure));
                let rules = [mismatch::finding, aliased::finding, optional::finding];
                findings.extend(calls.iter().filter_map(|call| call.most_severe_finding(&rules)));
            }
        }
        findings.extend(swapped::findings(&swaps));
        findings
    }
}

impl ProgramFamily for Calls {
    type Facts = FileSignatures;

    fn collect(view: &FileView<'_>) -> FileSignatures {
        FileSignatures::collect(view)
    }

    fn solve(&mut self, files: &[(&Path, &FileSignatures)]) {
        self.signatures = ProgramSignatures::new(files);
    }
}

impl Family for Calls {
    fn rules(&self) -> &'static [&'static Rule] {
        rules::CHECKED_RULES
    }

    fn check(&self, file: &FileContext<'_>) -> Vec<Finding> {
        let Some(cache) = &self.cache else { return self.findings(file) };
        let load = || cache.get_or_compute(file.view, &|| CallFindings(self.findings(file)));
        const { Registry::new(&[rules::CHECKED_RULES]) }.deserialise_with(load).0
    }
}
