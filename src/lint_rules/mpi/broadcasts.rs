//! M003: a namelist variable is read on one rank and used on all, but never broadcast.
//!
//! Three properties pass from dummy arguments to actual arguments: a variable is broadcast, is defined on all ranks in
//! another way, or is used on all ranks. The order of statements is ignored, so a broadcast may be in any procedure.

use std::borrow::Cow;
use std::collections::VecDeque;
use std::path::{Path, PathBuf};

use camfort_diagnostics::Finding;
use rustc_hash::{FxHashMap, FxHashSet};

use super::facts::{Call, Key, NamelistRead, ProcedureFacts, VariableRole, key};
use super::rules::NOT_BROADCAST;
use super::transfers::{Operand, library_transfers};

/// For each node, the nodes that inherit its properties.
#[derive(Default)]
struct PropagationGraph(FxHashMap<Key, Vec<Key>>);

/// The nodes that have a property, each with the name of a procedure that causes it.
type ReachedNodes<'p> = FxHashMap<Key, &'p str>;

impl PropagationGraph {
    fn add_edge(&mut self, from: Key, to: Key) {
        self.0.entry(from).or_default().push(to);
    }

    fn reachable_from<'p>(&self, seeds: impl IntoIterator<Item = (Key, &'p str)>) -> ReachedNodes<'p> {
        let (mut pending, mut causes) = (VecDeque::from_iter(seeds), ReachedNodes::default());
        while let Some((node, cause)) = pending.pop_front() {
            causes.entry(node).or_insert_with(|| {
                pending.extend(self.0.get(&node).into_iter().flatten().map(|&next| (next, cause)));
                cause
            });
        }
        causes
    }
}

/// Returns the nodes for a dummy argument of a procedure: by position and by keyword.
fn slots(procedure: Key, position: usize, keyword: Key) -> [Key; 2] {
    [key((procedure, position as Key)), key((procedure, keyword))]
}

/// Returns each variable that a call passes, after the node for its dummy argument.
fn passed_variables(call: &Call) -> impl Iterator<Item = (Key, Key)> {
    call.slots().zip(&call.arguments).filter_map(|(slot, &(_, variable))| Some((slot, variable?)))
}

/// Returns the facts after applying the guards that test a result of `MPI_COMM_RANK`, or a copy or test of one.
fn with_known_ranks<'p>(program: &[(&Path, &'p ProcedureFacts)]) -> Vec<Cow<'p, ProcedureFacts>> {
    let (procedures, inquiry, mut graph) =
        (program.iter().map(|&(_, procedure)| procedure), key("mpi_comm_rank"), PropagationGraph::default());
    let calls = procedures.clone().flat_map(|procedure| &procedure.calls);
    let inquiries = calls.clone().filter(|call| call.callee == inquiry);
    inquiries.flat_map(passed_variables).for_each(|(slot, variable)| graph.add_edge(slot, variable));
    procedures.clone().flat_map(ProcedureFacts::copies).for_each(|(variable, source)| graph.add_edge(source, variable));
    // A flag that is a setting, or that a call may broadcast, can be true on all ranks.
    let reads = procedures.clone().flat_map(|procedure| &procedure.namelist_reads);
    let settings = reads.flat_map(|read| &read.members).map(|member| member.key);
    let arguments = calls.flat_map(passed_variables).map(|(_, variable)| variable);
    let roles = procedures.clone().flat_map(|procedure| procedure.roles.keys());
    let mut flags =
        FxHashSet::from_iter(roles.filter(|(_, role)| *role == VariableRole::RaisedByOneRank).map(|&(flag, _)| flag));
    settings.chain(arguments).for_each(|variable| _ = flags.remove(&variable));
    let ranks = graph.reachable_from(flags.into_iter().chain(slots(inquiry, 1, key("rank"))).map(|node| (node, "")));
    Vec::from_iter(procedures.map(|procedure| {
        let mut facts = Cow::Borrowed(procedure);
        for (_, guarded_range) in procedure.guards.iter().filter(|(variable, _)| ranks.contains_key(variable)) {
            let ProcedureFacts { calls, namelist_reads: reads, roles, .. } = facts.to_mut();
            calls.iter_mut().for_each(|call| call.is_root_only |= guarded_range.contains(&call.statement));
            reads.iter_mut().for_each(|read| read.is_root_only |= guarded_range.contains(&read.statement));
            roles.retain(|&(_, role), statement| role == VariableRole::Defined || !guarded_range.contains(statement));
        }
        facts
    }))
}

/// Returns the procedures that all ranks may execute: those without callers, and their callees outside root-only code.
fn procedures_on_all_ranks<'p>(program: &[&'p ProcedureFacts]) -> Vec<&'p ProcedureFacts> {
    let (mut graph, mut callees) = (PropagationGraph::default(), FxHashSet::default());
    for procedure in program {
        let calls = procedure.calls.iter().map(|call| (key(&procedure.name), call.callee, call.is_root_only));
        for (from, to, is_root_only) in calls.chain(procedure.generics.iter().map(|&(from, to)| (from, to, false))) {
            callees.extend((from != to).then_some(to));
            graph.add_edge(from, if is_root_only { from } else { to });
        }
    }
    let names = program.iter().map(|procedure| key(&procedure.name)).chain(graph.0.keys().copied());
    let reachable = graph.reachable_from(names.filter(|name| !callees.contains(name)).map(|name| (name, "")));
    program.iter().copied().filter(|procedure| reachable.contains_key(&key(&procedure.name))).collect()
}

/// Returns the edges from dummy arguments to the actual arguments of `calls`, and the names of the known procedures.
fn argument_graph<'p>(
    procedures: &[&ProcedureFacts],
    calls: impl Iterator<Item = &'p Call>,
) -> (PropagationGraph, FxHashSet<Key>) {
    let (mut graph, mut generics, mut known_procedures) =
        (PropagationGraph::default(), PropagationGraph::default(), FxHashSet::default());
    for &(generic, specific) in procedures.iter().flat_map(|procedure| &procedure.generics) {
        generics.add_edge(specific, generic);
    }
    // A serial stand-in for an MPI procedure does not show how MPI uses the arguments.
    for procedure in procedures.iter().filter(|procedure| !procedure.name.starts_with("mpi_")) {
        for name in generics.reachable_from([(key(&procedure.name), "")]).into_keys() {
            known_procedures.insert(name);
            for (position, &(keyword, dummy)) in procedure.dummies.iter().enumerate() {
                slots(name, position, keyword).into_iter().for_each(|slot| graph.add_edge(dummy, slot));
            }
        }
    }
    calls.flat_map(passed_variables).for_each(|(slot, variable)| graph.add_edge(slot, variable));
    (graph, known_procedures)
}

/// Returns the variables that `all_procedures` broadcast, and those that the `procedures` of all ranks define and use.
fn properties<'p>(all_procedures: &[&'p ProcedureFacts], procedures: &[&'p ProcedureFacts]) -> [ReachedNodes<'p>; 3] {
    let named_calls =
        |procedure: &&'p ProcedureFacts| procedure.calls.iter().zip(std::iter::repeat(procedure.name.as_str()));
    let calls = || procedures.iter().flat_map(named_calls).filter(|(call, _)| !call.is_root_only);
    let named_roles = |&procedure: &&'p ProcedureFacts| {
        procedure.roles.keys().map(move |&(node, role)| (node, role, &*procedure.name))
    };
    let roles = || procedures.iter().flat_map(named_roles);
    let with_role =
        |wanted_role| roles().filter_map(move |(node, role, name)| (role == wanted_role).then_some((node, name)));
    let arguments = |call: &'p Call| passed_variables(call).map(|(_, variable)| (variable, ""));
    let (mut graph, known_procedures) = argument_graph(procedures, calls().map(|(call, _)| call));

    // A broadcast involves all ranks, even if its guard looks like a test for one.
    let every_call = || all_procedures.iter().flat_map(|&procedure| &procedure.calls);
    let (full_graph, _) = argument_graph(all_procedures, every_call());
    let first = |name: &'p str, keyword: &str| slots(key(name), 0, key(keyword)).map(|slot| (slot, name));
    let mut broadcasts =
        full_graph.reachable_from(["mpi_bcast", "mpi_ibcast"].into_iter().flat_map(|name| first(name, "buffer")));
    // A procedure that is named like a broadcast, but cannot be followed to one, may broadcast any argument.
    let is_opaque = |call: &Call| call.is_named_broadcast && !call.slots().any(|slot| broadcasts.contains_key(&slot));
    broadcasts.extend(full_graph.reachable_from(every_call().filter(|call| is_opaque(call)).flat_map(arguments)));

    let mut definitions = [first("mpi_get_address", "location"), first("mpi_address", "location")].concat();
    for (name, transfer) in library_transfers() {
        let Operand::Argument(position, keyword) = transfer.buffer else { continue };
        definitions.extend(slots(name, position, keyword).map(|slot| (slot, "")));
    }
    let definitions =
        graph.reachable_from(with_role(VariableRole::Defined).chain(full_graph.reachable_from(definitions)));

    for (variable, role, _) in roles() {
        match role {
            VariableRole::Feeds(target) if !broadcasts.contains_key(&target) => graph.add_edge(target, variable),
            _ => {}
        }
    }
    let all_slots = |(call, name): (&'p Call, &'p str)| call.slots().map(move |slot| (slot, name));
    let escapes = calls().filter(|(call, _)| !known_procedures.contains(&call.callee)).flat_map(all_slots);
    [broadcasts, definitions, graph.reachable_from(with_role(VariableRole::Used).chain(escapes))]
}

/// Returns the M003 findings of each file that has any.
pub(super) fn findings(program: &[(&Path, &ProcedureFacts)]) -> FxHashMap<PathBuf, Vec<Finding>> {
    let mut findings_by_file = FxHashMap::<PathBuf, Vec<Finding>>::default();
    let guarded_facts = with_known_ranks(program);
    let all_procedures = Vec::from_iter(guarded_facts.iter().map(Cow::as_ref));
    let procedures = procedures_on_all_ranks(&all_procedures);
    let shared_names = FxHashSet::from_iter(procedures.iter().map(|procedure| &procedure.name));
    let reads = program.iter().zip(&all_procedures).flat_map(|(&(path, _), procedure)| {
        procedure.namelist_reads.iter().map(move |read| (path, &procedure.name, read))
    });
    let (on_root, on_all): (Vec<_>, Vec<_>) =
        reads.partition(|(_, name, read)| read.is_root_only || !shared_names.contains(name));
    if on_root.is_empty() {
        return findings_by_file;
    }
    let [broadcasts, mut definitions, used_variables] = properties(&all_procedures, &procedures);
    // The same READ may lack its guard in a serial configuration.
    let mut pending = FxHashSet::from_iter(on_root.iter().map(|(.., read)| &read.location));
    let unguarded_reads = on_all.iter().filter(|(.., read)| !pending.contains(&read.location));
    definitions.extend(unguarded_reads.flat_map(|(.., read)| &read.members).map(|member| (member.key, "")));
    for (path, _, NamelistRead { location, members, .. }) in on_root {
        let (sent_members, mut missing_members): (Vec<_>, Vec<_>) =
            members.iter().partition(|member| broadcasts.contains_key(&member.key));
        missing_members
            .retain(|member| used_variables.contains_key(&member.key) && !definitions.contains_key(&member.key));
        if missing_members.is_empty() || missing_members.len() > sent_members.len() || !pending.remove(location) {
            continue;
        }
        let names = Vec::from_iter(missing_members.iter().map(|member| format!("'{}'", member.name))).join(", ");
        let verb = if missing_members.len() == 1 { "is" } else { "are" };
        let message = format!("{names} {verb} read on one rank and never broadcast");
        let mut finding = Finding::new(&NOT_BROADCAST, location.clone(), message);
        finding
            .add_remark(format!("The program broadcasts {} of the other variables in the group", sent_members.len()));
        for member in missing_members {
            definitions.insert(member.key, "");
            finding.add_subject(&member.name);
            finding.cite(
                member.location.clone(),
                format!("all ranks use this value in '{}'", used_variables[&member.key]),
            );
        }
        findings_by_file.entry(path.to_path_buf()).or_default().push(finding);
    }
    findings_by_file
}
