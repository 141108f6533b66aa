//! The call graph of the whole program, and its strongly connected components.
//!
//! The edges come from the resolution of [calls](super::calls). An unresolved call, such as one in an inactive `#if`
//! branch, may reach every procedure with the called name or with a name that it is an alias for. Procedures with the
//! same path are not distinguished. The graph therefore over-approximates the calls.

use camfort_semantics::identity::UnitPath;
use camfort_source::dependencies::{FactDigests, FactKey, FactKind};
use camfort_syntax::intrinsics::{self, library_procedure};
use fixedbitset::FixedBitSet;
use petgraph::Direction;
use petgraph::algo::kosaraju_scc;
use petgraph::graph::{DiGraph, NodeIndex};
use rustc_hash::{FxHashMap, FxHashSet};
use serde::{Deserialize, Serialize};

use super::scan::{CalleeForm, CalleeId, CalleeKind, CalleeName, FileScan};

/// The contribution of one file to the [`CallGraph`].
#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct FileGraph {
    callees: Vec<CalleeName>,
    /// The procedures and main programs, followed by the untimed procedure (a placeholder for code that may run at any
    /// time).
    procedures: Vec<ProcedureCallees>,
    /// Pairs of an alias and a procedure name that it may stand for. Aliases are generic names, bindings and renames.
    aliases: Vec<(String, String)>,
}

/// A procedure with its distinct callees.
#[derive(Debug, Serialize, Deserialize)]
struct ProcedureCallees {
    /// The name is empty for the placeholder that holds the code that may run at any time.
    path: UnitPath,
    callees: Vec<CalleeId>,
}

impl FileGraph {
    /// Lists the callees of each procedure of a file.
    pub(super) fn collect(scan: &FileScan<'_>) -> Self {
        let paths = scan.units.iter().map(|&unit| UnitPath::new(scan.tree, unit)).chain([UnitPath::top_level("")]);
        let mut procedures: Vec<_> = paths.map(|path| ProcedureCallees { path, callees: Vec::new() }).collect();
        let (text, untimed_index) = (scan.text, scan.units.len());
        let calls = text.mentions.iter().map(|mention| {
            let caller = if mention.is_called { scan.procedure_index(mention.statement) } else { None };
            (caller.unwrap_or(untimed_index), mention.callee)
        });
        let mut seen_calls = FxHashSet::default();
        for (caller, callee) in calls.chain(text.hidden.callees.iter().map(|&callee| (untimed_index, callee))) {
            if seen_calls.insert((caller, callee)) {
                procedures[caller].callees.push(callee);
            }
        }
        FileGraph { callees: text.callees.clone(), procedures, aliases: text.aliases.pairs.clone() }
    }

    /// Returns the name of each procedure with the names under which its callees may be defined, all without modules
    /// and hosts. The code that may run at any time is left out.
    pub(super) fn called_names(&self) -> impl Iterator<Item = (&str, impl Iterator<Item = &str>)> {
        self.procedures.iter().filter(|procedure| !procedure.path.name().is_empty()).map(|procedure| {
            let callees = procedure.callees.iter().map(|id| &self.callees[id.index()]);
            let names = callees.flat_map(|callee| callee.resolved.iter().map(UnitPath::name).chain([&*callee.name]));
            (procedure.path.name(), names)
        })
    }

    /// Returns whether the file has a procedure with a path.
    pub(super) fn defines(&self, path: &UnitPath) -> bool {
        self.procedures.iter().any(|procedure| procedure.path == *path)
    }
}

/// The procedures that a call may invoke.
#[derive(Debug)]
pub(super) struct CallTargets {
    /// The called name, as it is written.
    pub name: String,
    pub form: CalleeForm,
    /// The possible callees that the project defines.
    pub procedures: Vec<usize>,
    /// The specific names of the possible callees that the project does not define.
    pub missing_names: Vec<String>,
    /// Whether the call may reach variables other than through `procedures` and its arguments.
    pub is_incomplete: bool,
}

impl CallTargets {
    /// Returns whether the call may reach code outside the project, other than a known library.
    pub(super) fn leaves_project(&self) -> bool {
        let is_foreign = |name: &String| library_procedure(name).is_none() && intrinsics::procedure(name).is_none();
        match self.form {
            CalleeForm::Direct => self.missing_names.iter().any(is_foreign),
            CalleeForm::Bound => self.procedures.is_empty(),
            CalleeForm::Indirect => true,
            CalleeForm::ArrayOrFunction => false,
        }
    }
}

/// A procedure in the graph.
#[derive(Debug)]
struct ProcedureNode {
    path: UnitPath,
    /// The index of the procedure's file.
    file: usize,
    /// Whether the procedure may directly call code outside the project.
    leaves_project: bool,
    /// Whether one of its calls [is incomplete](CallTargets::is_incomplete).
    has_incomplete_call: bool,
}

/// The call graph. Procedures are identified by their indices, which follow the order of the files and of the
/// procedures in each file. A file contributes its procedures once for each of its configurations.
#[derive(Debug, Default)]
pub(super) struct CallGraph {
    nodes: Vec<ProcedureNode>,
    /// The calls between procedures. Node *n* of this graph is the procedure with index *n*.
    edges: DiGraph<(), ()>,
    components: Vec<Vec<usize>>,
    by_name: FxHashMap<String, Vec<usize>>,
    by_path: FxHashMap<UnitPath, Vec<usize>>,
    aliases: FxHashMap<String, Vec<String>>,
    /// For each distinct called name in the program, the procedures that it may invoke.
    targets: Vec<CallTargets>,
    /// For each file, the index in `targets` of each of its callees.
    callees: Vec<Vec<usize>>,
}

impl CallGraph {
    /// Links the calls of all files.
    pub(super) fn new(files: &[&FileGraph]) -> Self {
        let mut graph = CallGraph::default();
        files.iter().enumerate().for_each(|(index, file)| graph.add_procedures(index, file));
        let mut indices: FxHashMap<&CalleeName, usize> = FxHashMap::default();
        for file in files {
            let callees = file.callees.iter().map(|callee| {
                *indices.entry(callee).or_insert_with(|| {
                    graph.targets.push(graph.find_targets(callee));
                    graph.targets.len() - 1
                })
            });
            let callees = callees.collect();
            graph.callees.push(callees);
        }
        for (caller, procedure) in files.iter().flat_map(|file| &file.procedures).enumerate() {
            let node = &mut graph.nodes[caller];
            for callee in &procedure.callees {
                let targets = &graph.targets[graph.callees[node.file][callee.index()]];
                node.leaves_project |= targets.leaves_project();
                node.has_incomplete_call |= targets.is_incomplete;
                for &target in &targets.procedures {
                    graph.edges.add_edge(NodeIndex::new(caller), NodeIndex::new(target), ());
                }
            }
        }
        let indices = |members: Vec<NodeIndex>| members.into_iter().map(NodeIndex::index).collect();
        graph.components = kosaraju_scc(&graph.edges).into_iter().map(indices).collect();
        graph
    }

    fn add_procedures(&mut self, index: usize, file: &FileGraph) {
        for ProcedureCallees { path, .. } in &file.procedures {
            let name = path.name();
            let node = self.edges.add_node(()).index();
            self.by_name.entry(name.to_owned()).or_default().push(node);
            self.by_path.entry(path.clone()).or_default().push(node);
            self.nodes.push(ProcedureNode {
                path: path.clone(),
                file: index,
                leaves_project: false,
                has_incomplete_call: false,
            });
        }
        for (alias, target) in &file.aliases {
            self.aliases.entry(alias.clone()).or_default().push(target.clone());
        }
    }

    /// Returns the procedures that a called name may denote. The targets of an indirect call are not listed: they have
    /// been passed or assigned somewhere, so the graph already treats them as callable at any time.
    pub(super) fn find_targets(&self, callee: &CalleeName) -> CallTargets {
        let (name, form) = (callee.name.clone(), callee.form);
        let mut targets =
            CallTargets { name, form, procedures: Vec::new(), missing_names: Vec::new(), is_incomplete: false };
        // A separate module procedure is not found by its qualified name, because its host is a submodule.
        callee.resolved.iter().for_each(|path| procedure_key(path.name()).record());
        if !callee.resolved.is_empty() && callee.resolved.iter().all(|path| self.by_path.contains_key(path)) {
            targets.procedures.extend(callee.resolved.iter().flat_map(|path| &self.by_path[path]));
        } else if form != CalleeForm::Indirect {
            for name in self.resolve_aliases(&callee.name) {
                procedure_key(name).record();
                match self.by_name.get(name) {
                    Some(procedures) => targets.procedures.extend(procedures),
                    None if self.aliases.contains_key(name) => {}
                    None => targets.missing_names.push(name.to_owned()),
                }
            }
        }
        // A procedure that was found only by its name is a guess, because missing code may have the true callee. The
        // exception is a separate module procedure, whose interface the project has.
        let is_defined = |path: &UnitPath| path.host().is_some() || self.by_path.contains_key(path);
        let is_certain = match callee.resolved[..] {
            [] => form == CalleeForm::Direct && is_defined(&UnitPath::top_level(&callee.name)),
            _ => callee.resolved.iter().all(is_defined),
        };
        let is_guess = !is_certain && (form == CalleeForm::Bound || !targets.procedures.is_empty());

        targets.is_incomplete = callee.kind == CalleeKind::Procedure && (is_guess || targets.leaves_project());
        targets
    }

    /// Returns a name and all procedure names for which it may stand through generic interfaces, bindings and renames.
    pub(super) fn resolve_aliases<'n>(&'n self, name: &'n str) -> Vec<&'n str> {
        let (mut names, mut next) = (vec![name], 0);
        let mut seen = FxHashSet::default();
        while let Some(&alias) = names.get(next) {
            let targets = self.aliases.get(alias).into_iter().flatten().map(String::as_str);
            names.extend(targets.filter(|&target| target != name && seen.insert(target)));
            next += 1;
        }
        names
    }

    pub(super) fn procedure_count(&self) -> usize {
        self.nodes.len()
    }

    /// Returns the name of a procedure, without its module and hosts.
    pub(super) fn name(&self, procedure: usize) -> &str {
        self.nodes[procedure].path.name()
    }

    pub(super) fn path(&self, procedure: usize) -> &UnitPath {
        &self.nodes[procedure].path
    }

    /// Returns the index of a procedure's file.
    pub(super) fn file(&self, procedure: usize) -> usize {
        self.nodes[procedure].file
    }

    /// Returns whether a procedure is external, and another external procedure has its name.
    pub(super) fn has_external_namesake(&self, procedure: usize) -> bool {
        let path = &self.nodes[procedure].path;
        path.host().is_none() && self.by_path[path].len() > 1
    }

    pub(super) fn procedures_named(&self, name: &str) -> &[usize] {
        procedure_key(name).record();
        self.by_name.get(name).map_or(&[], Vec::as_slice)
    }

    /// Adds a hash of the meanings of each name. `digest_effects` returns a hash of the effects of a procedure.
    pub(super) fn add_digests(&self, digests: &mut FactDigests, digest_effects: &dyn Fn(usize) -> u128) {
        // The effects of the untimed procedures are facts about the variables that they change.
        for (path, nodes) in self.by_path.iter().filter(|(path, _)| !path.name().is_empty()) {
            nodes.iter().for_each(|&node| digests.add(procedure_key(path.name()), &(path, digest_effects(node))));
        }
        for (alias, targets) in &self.aliases {
            targets.iter().for_each(|target| digests.add(procedure_key(alias), target));
        }
    }

    /// Returns each file's untimed procedure: the placeholder for code that may run at any time.
    pub(super) fn untimed_procedures(&self) -> &[usize] {
        self.procedures_named("")
    }

    /// Returns whether a procedure is its file's placeholder for code that may run at any time.
    pub(super) fn is_untimed(&self, procedure: usize) -> bool {
        self.name(procedure).is_empty()
    }

    /// Returns the procedures that `callee` may invoke. The id `callee` belongs to the file that contains `procedure`.
    pub(super) fn targets(&self, procedure: usize, callee: CalleeId) -> &CallTargets {
        &self.targets[self.callees[self.nodes[procedure].file][callee.index()]]
    }

    /// Returns whether a procedure may directly call code outside the project.
    pub(super) fn leaves_project(&self, procedure: usize) -> bool {
        self.nodes[procedure].leaves_project
    }

    /// Returns whether one of a procedure's own calls [is incomplete](CallTargets::is_incomplete).
    pub(super) fn has_incomplete_call(&self, procedure: usize) -> bool {
        self.nodes[procedure].has_incomplete_call
    }

    /// Returns the called procedures that neither the project nor a known library defines in the file of a
    /// procedure.
    pub(super) fn missing_callees(&self, procedure: usize) -> impl Iterator<Item = &String> {
        let targets = self.callees[self.nodes[procedure].file].iter().map(|&index| &self.targets[index]);
        let direct_targets = targets.filter(|targets| targets.form == CalleeForm::Direct && targets.leaves_project());
        direct_targets.flat_map(|targets| &targets.missing_names)
    }

    /// Returns the procedures that a procedure may call directly. The result may contain duplicates.
    pub(super) fn callees(&self, procedure: usize) -> impl Iterator<Item = usize> {
        self.edges.neighbors(NodeIndex::new(procedure)).map(NodeIndex::index)
    }

    /// Returns the procedures that may call a procedure directly. The result may contain duplicates.
    pub(super) fn callers(&self, procedure: usize) -> impl Iterator<Item = usize> {
        self.edges.neighbors_directed(NodeIndex::new(procedure), Direction::Incoming).map(NodeIndex::index)
    }

    /// Returns the strongly connected components, callees before their callers.
    pub(super) fn components(&self) -> &[Vec<usize>] {
        &self.components
    }
}

/// Returns the nodes that are reachable from `start`, in a graph with `count` nodes. `add_next` adds the successors of
/// a node to a list.
pub(super) fn transitive_closure(
    count: usize,
    start: Vec<usize>,
    add_next: &dyn Fn(usize, &mut Vec<usize>),
) -> FixedBitSet {
    let (mut reachable_nodes, mut pending) = (FixedBitSet::with_capacity(count), start);
    while let Some(node) = pending.pop() {
        if !reachable_nodes.put(node) {
            add_next(node, &mut pending);
        }
    }
    reachable_nodes
}

fn procedure_key(name: &str) -> FactKey {
    FactKey::new(FactKind::Procedure, name)
}
