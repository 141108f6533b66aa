//! The collected data of each procedure of the call graph, with the positions of the calls between them.

use std::cell::OnceCell;
use std::path::Path;

use fixedbitset::FixedBitSet;

use super::record::{DataCall, FileData, ProcedureData};
use crate::program::graph::CallGraph;

/// The data of one procedure.
pub(super) struct LinkedProcedure<'f> {
    pub path: &'f Path,
    pub data: &'f ProcedureData,
    /// The calls that may invoke the procedure, each with its caller. Calls in procedures that may run at an unknown
    /// time are not listed.
    pub callers: Vec<(usize, &'f DataCall)>,
    ancestors: OnceCell<FixedBitSet>,
}

/// The procedures of the program, by their indices in the call graph.
pub(super) struct DataProcedures<'f> {
    pub graph: &'f CallGraph,
    pub nodes: Vec<LinkedProcedure<'f>>,
    /// The procedures that may run at an unknown time, for example through a procedure pointer.
    pub untimed: FixedBitSet,
}

impl<'f> DataProcedures<'f> {
    /// Indexes the data of all files, which must be in the same order as in the graph.
    pub(super) fn new(graph: &'f CallGraph, files: &[(&'f Path, &'f FileData)]) -> Self {
        let mut nodes = Vec::with_capacity(graph.procedure_count());
        for &(path, file) in files {
            let node =
                |procedure| LinkedProcedure { path, data: procedure, callers: Vec::new(), ancestors: OnceCell::new() };
            nodes.extend(file.procedures.iter().map(node));
        }
        for (caller, procedure) in files.iter().flat_map(|(_, file)| &file.procedures).enumerate() {
            for call in &procedure.calls {
                for &callee in &graph.targets(caller, call.callee).procedures {
                    nodes[callee].callers.push((caller, call));
                }
            }
        }
        let roots = graph.untimed_procedures().to_vec();
        let untimed = graph.transitive_closure(roots, &|node, next| next.extend(graph.callees(node)));
        DataProcedures { graph, nodes, untimed }
    }

    /// Returns whether a call in `caller` may directly invoke a procedure for which `is_wanted` holds.
    pub(super) fn calls_any(&self, caller: usize, call: &DataCall, is_wanted: &dyn Fn(usize) -> bool) -> bool {
        self.graph.targets(caller, call.callee).procedures.iter().any(|&callee| is_wanted(callee))
    }

    /// Returns `procedures` and their direct and indirect callers, using only the calls that `is_relevant` accepts.
    pub(super) fn callers_of(&self, procedures: Vec<usize>, is_relevant: &dyn Fn(&DataCall) -> bool) -> FixedBitSet {
        self.graph.transitive_closure(procedures, &|node, pending| {
            let calls = self.nodes[node].callers.iter().filter(|(_, call)| is_relevant(call));
            pending.extend(calls.map(|(caller, _)| caller));
        })
    }

    /// Returns a procedure and all procedures that may call it, directly or indirectly.
    pub(super) fn ancestors(&self, procedure: usize) -> &FixedBitSet {
        self.nodes[procedure].ancestors.get_or_init(|| self.callers_of(vec![procedure], &|_| true))
    }
}
