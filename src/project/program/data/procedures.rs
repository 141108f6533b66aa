//! The collected data of each procedure of the call graph, with the positions of the calls between them.

use std::path::Path;

use super::record::{DataCall, FileData, ProcedureData};
use crate::program::definitions::order::{CallOrder, TimedCall};
use crate::program::graph::CallGraph;

/// The data of one procedure.
pub(super) struct LinkedProcedure<'f> {
    pub path: &'f Path,
    pub data: &'f ProcedureData,
    /// The calls that may invoke the procedure, each with its caller. Calls in procedures that may run at an unknown
    /// time are not listed.
    pub callers: Vec<(usize, &'f DataCall)>,
}

/// The procedures of the program, by their indices in the call graph.
pub(super) struct DataProcedures<'f> {
    pub graph: &'f CallGraph,
    pub nodes: Vec<LinkedProcedure<'f>>,
    pub order: CallOrder<'f>,
}

impl<'f> DataProcedures<'f> {
    /// Indexes the data of all files, which must be in the same order as in the graph.
    pub(super) fn new(graph: &'f CallGraph, files: &[(&'f Path, &'f FileData)]) -> Self {
        let mut nodes = Vec::with_capacity(graph.procedure_count());
        for &(path, file) in files {
            let node = |procedure| LinkedProcedure { path, data: procedure, callers: Vec::new() };
            nodes.extend(file.procedures.iter().map(node));
        }
        for (caller, procedure) in files.iter().flat_map(|(_, file)| &file.procedures).enumerate() {
            for call in &procedure.calls {
                for &callee in &graph.targets(caller, call.callee).procedures {
                    nodes[callee].callers.push((caller, call));
                }
            }
        }
        let procedures = nodes.iter().enumerate().map(|(caller, node)| {
            let calls = node.data.calls.iter().map(|call| {
                let callees = &graph.targets(caller, call.callee).procedures;
                TimedCall { position: &call.position, callees, is_in_project: !callees.is_empty() }
            });
            (graph.name(caller), node.data.is_main, calls.collect())
        });
        DataProcedures { graph, order: CallOrder::new(procedures, graph.untimed_procedures().to_vec()), nodes }
    }
}
