//! The procedures of the program and the calls between them, with the position of each call in its caller.
//!
//! A call may reach every procedure that has its name, or a name for which that name stands. The graph is therefore
//! too large rather than too small, which can only suppress a fact.

use std::cell::OnceCell;
use std::path::Path;
use std::sync::Arc;

use fixedbitset::FixedBitSet;
use rustc_hash::{FxHashMap, FxHashSet};

use super::record::{CalleeForm, DataCall, FileData, ProcedureData};
use crate::intrinsics::{self, library_procedure};

/// A procedure with its place in the graph. Procedures are identified by their indices.
pub struct ProcedureNode<'f> {
    pub path: &'f Path,
    pub data: &'f ProcedureData,
    /// The calls that may reach it, each with its caller.
    pub callers: Vec<(usize, &'f DataCall)>,
    ancestors: OnceCell<Arc<FixedBitSet>>,
}

/// The procedures that a name may mean.
#[derive(Default)]
pub struct CallTargets<'f> {
    pub procedures: Vec<usize>,
    /// The specific names that no procedure of the project has.
    pub missing: Vec<&'f str>,
}

/// The call graph by names.
pub struct OrderedCallGraph<'f> {
    pub nodes: Vec<ProcedureNode<'f>>,
    /// The procedures of each name.
    pub by_name: FxHashMap<&'f str, Vec<usize>>,
    aliases: FxHashMap<&'f str, Vec<&'f str>>,
    /// The targets of each name that is called.
    targets: FxHashMap<&'f str, CallTargets<'f>>,
    /// The procedures that may run at an unknown time, for example through a procedure pointer.
    pub untimed: FixedBitSet,
}

impl<'f> OrderedCallGraph<'f> {
    /// Links the calls of all files.
    pub fn new(files: &[(&'f Path, &'f FileData)]) -> Self {
        let (by_name, aliases, targets) = Default::default();
        let mut graph = OrderedCallGraph { nodes: Vec::new(), by_name, aliases, targets, untimed: FixedBitSet::new() };
        for &(path, file) in files {
            for data in &file.procedures {
                graph.by_name.entry(&data.name).or_default().push(graph.nodes.len());
                graph.nodes.push(ProcedureNode { path, data, callers: Vec::new(), ancestors: OnceCell::new() });
            }
            for (alias, target) in &file.aliases {
                graph.aliases.entry(alias).or_default().push(target);
            }
        }
        let mut callees = vec![Vec::new(); graph.nodes.len()];
        for (caller, callees) in callees.iter_mut().enumerate() {
            let data = graph.nodes[caller].data;
            for call in data.calls.iter().filter(|call| call.form != CalleeForm::Indirect) {
                if !graph.targets.contains_key(call.callee.as_str()) {
                    let targets = graph.find_targets(&call.callee);
                    graph.targets.insert(&call.callee, targets);
                }
                for &callee in &graph.targets[call.callee.as_str()].procedures {
                    graph.nodes[callee].callers.push((caller, call));
                    callees.push(callee);
                }
            }
        }
        let unnamed = graph.by_name.get("").cloned().unwrap_or_default();
        graph.untimed = graph.closure(unnamed, &|node, pending| pending.extend(&callees[node]));
        graph
    }

    /// Returns a name and all names for which it may stand, directly or indirectly.
    pub fn meanings(&self, name: &'f str) -> Vec<&'f str> {
        let (mut names, mut next) = (vec![name], 0);
        let mut seen = FxHashSet::default();
        while let Some(&current) = names.get(next) {
            let targets = self.aliases.get(current).into_iter().flatten();
            names.extend(targets.filter(|&&target| target != name && seen.insert(target)));
            next += 1;
        }
        names
    }

    fn find_targets(&self, name: &'f str) -> CallTargets<'f> {
        let mut targets = CallTargets::default();
        for name in self.meanings(name) {
            match self.by_name.get(name) {
                Some(procedures) => targets.procedures.extend(procedures),
                None if self.aliases.contains_key(name) => {}
                None => targets.missing.push(name),
            }
        }
        targets
    }

    /// Returns the targets of a name, or `None` if no call has that name.
    pub fn targets(&self, name: &str) -> Option<&CallTargets<'f>> {
        self.targets.get(name)
    }

    /// Returns whether a call may reach one of some procedures directly.
    pub fn calls_any(&self, call: &DataCall, is_wanted: &dyn Fn(usize) -> bool) -> bool {
        self.targets(&call.callee).is_some_and(|targets| targets.procedures.iter().any(|&callee| is_wanted(callee)))
    }

    /// Returns the procedures that are reachable from `start` by the edges that `add_next` gives.
    fn closure(&self, start: Vec<usize>, add_next: &dyn Fn(usize, &mut Vec<usize>)) -> FixedBitSet {
        let (mut reached, mut pending) = (FixedBitSet::with_capacity(self.nodes.len()), start);
        while let Some(node) = pending.pop() {
            if !reached.put(node) {
                add_next(node, &mut pending);
            }
        }
        reached
    }

    /// Returns some procedures and all procedures that lead to them by calls that `is_followed` accepts.
    pub fn callers_of(&self, procedures: Vec<usize>, is_followed: &dyn Fn(&DataCall) -> bool) -> FixedBitSet {
        self.closure(procedures, &|node, pending| {
            let calls = self.nodes[node].callers.iter().filter(|(_, call)| is_followed(call));
            pending.extend(calls.map(|(caller, _)| caller));
        })
    }

    /// Returns a procedure and all procedures that may call it, directly or indirectly.
    pub fn ancestors(&self, procedure: usize) -> &Arc<FixedBitSet> {
        self.nodes[procedure].ancestors.get_or_init(|| Arc::new(self.callers_of(vec![procedure], &|_| true)))
    }

    /// Returns the procedures that may call code outside the project, other than a known library. That code can change
    /// public variables.
    pub fn leaving_project(&self) -> FixedBitSet {
        let is_foreign = |name: &&str| library_procedure(name).is_none() && intrinsics::procedure(name).is_none();
        let leaves = |call: &DataCall| match call.form {
            CalleeForm::Direct => self.targets(&call.callee).is_some_and(|it| it.missing.iter().any(is_foreign)),
            CalleeForm::Bound => self.targets(&call.callee).is_some_and(|targets| targets.procedures.is_empty()),
            CalleeForm::Indirect => true,
            CalleeForm::ArrayOrFunction => false,
        };
        let direct = (0..self.nodes.len()).filter(|&node| self.nodes[node].data.calls.iter().any(leaves));
        self.callers_of(direct.collect(), &|_| true)
    }
}
