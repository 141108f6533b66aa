//! Compares the OpenMP and OpenACC directives of two versions, which a serial run cannot test.
//!
//! The rules of `lint` find races in the new version. They cannot know why the old version had a barrier or copied an
//! array to a device, so a procedure that loses such a safeguard is not compared.

use std::collections::BTreeMap;

use camfort_diagnostics::Location;
use camfort_diagnostics::fingerprint::without_layout;
use camfort_interpreter::program::{File, ProgramUnit};
use camfort_project::workspace::Side::{New, Old};
use camfort_source::{Span, contains_word};
use camfort_syntax::StatementId;
use camfort_syntax::directives::{Clause, DirectiveId, DirectiveLeaf, Directives, ParsedDirective};

use crate::cause::Cause;
use crate::obstacle::Obstacle;

/// The directives that order threads, or keep all but one from running a block.
const SYNCHRONISING_DIRECTIVES: &[&str] = &[
    "atomic",
    "barrier",
    "critical",
    "flush",
    "masked",
    "master",
    "ordered",
    "single",
    "taskgroup",
    "taskwait",
    "wait",
];

/// A measure that keeps a parallel program right. Variables and clauses are given as written, without blanks.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum Safeguard {
    /// A directive, a clause or a lock routine, by its name, with the name of its lock or queue if it has one.
    Synchronisation(String, String),
    /// A copy of a variable, whether it goes back to the host, and the IF clause on which it depends.
    Transfer(String, bool, String),
    /// A variable of which each thread has its own copy.
    Threadprivate(String),
    /// The division of a loop among the threads of a caller.
    SharedLoop,
    /// The wait at the end of a construct, by the name of the clause that removes it. Each such clause counts as −1.
    ImpliedWait(&'static str),
}

/// The directives and calls of lock routines in some code.
#[derive(Default)]
pub(crate) struct ParallelCode {
    /// The text of each, with that of the statement after it.
    texts: Vec<[Vec<u8>; 2]>,
    safeguards: BTreeMap<Safeguard, i64>,
    /// The last directive or call that gives each safeguard.
    locations: BTreeMap<Safeguard, Location>,
}

impl ParallelCode {
    /// Collects those of a unit and of the units that it contains, and its host's THREADPRIVATE variables that it
    /// mentions. `directives` are those of its file.
    pub(crate) fn new(unit: ProgramUnit<'_>, directives: &Directives) -> Self {
        let mut code = ParallelCode::default();
        let file = unit.file;
        let bounds = &unit.file.tree.units[unit.id];
        code.add(file, directives, &|id| bounds.first < id && id <= bounds.last);

        let is_in_host = |directive: &&ParsedDirective| {
            directive.has_leaf(DirectiveLeaf::Threadprivate)
                && file.tree.unit_of.get(directive.next_statement) == Some(&bounds.parent)
        };
        let is_mentioned =
            |name: &String| unit.statements().iter().any(|&id| contains_word(file.source_text(id), name.as_bytes()));
        let clauses = directives.all.iter().filter(is_in_host).flat_map(|directive| &directive.clauses);
        let names = clauses.flat_map(|clause| &clause.items).map(|item| text(file, item.span));
        code.safeguards.extend(names.filter(is_mentioned).map(|name| (Safeguard::Threadprivate(name), 1)));
        code
    }

    /// Collects those of whole files.
    pub(crate) fn in_files<'f>(files: impl Iterator<Item = &'f File>) -> Self {
        let mut code = ParallelCode::default();
        files.for_each(|file| code.add(file, &Directives::parse(&file.tree), &|_| true));
        code
    }

    fn add(&mut self, file: &File, directives: &Directives, is_included: &dyn Fn(StatementId) -> bool) {
        let statement = |id| file.tree.statements.get(id).map_or(Vec::new(), |_| without_layout(file.source_text(id)));
        let mut safeguards = Vec::new();
        let included = directives.all.iter_enumerated().filter(|(_, directive)| is_included(directive.next_statement));
        for (id, directive) in included {
            let lines = directive.lines.iter().flat_map(|&line| text(file, line).into_bytes());
            self.texts.push([lines.collect(), statement(directive.next_statement)]);
            let found = directive_safeguards(file, directives, id);
            safeguards.extend(found.into_iter().map(|safeguard| (safeguard, directive.lines[0])));
        }
        for id in file.tree.statements.indices().filter(|&id| is_included(id)) {
            if let Some(routine) = file.lock_routine(id) {
                self.texts.push([statement(id), statement(id + 1)]);
                let call = String::from_utf8_lossy(&statement(id)).into_owned();
                safeguards.push((Safeguard::Synchronisation(routine.to_owned(), call), file.tree.statements[id].span));
            }
        }

        for (safeguard, span) in safeguards {
            self.locations.insert(safeguard.clone(), Location::from_span(&file.tree.source.texts, span));
            // A new NOWAIT then lowers a count, just as a removed BARRIER does.
            let weight = if matches!(safeguard, Safeguard::ImpliedWait(_)) { -1 } else { 1 };
            *self.safeguards.entry(safeguard).or_default() += weight;
        }
    }

    pub(crate) fn differs_from(&self, other: &ParallelCode) -> bool {
        self.texts != other.texts
    }
}

fn text(file: &File, span: Span) -> String {
    String::from_utf8_lossy(&without_layout(file.tree.source.texts.bytes(span))).into_owned()
}

fn directive_safeguards(file: &File, directives: &Directives, id: DirectiveId) -> Vec<Safeguard> {
    let directive = &directives.all[id];
    let mut safeguards = Vec::new();
    let clause_text = |clause: &Clause| text(file, clause.span);
    for name in directive.leaves.iter().map(|leaf| leaf.name()) {
        // `!$omp end critical` is part of the safeguard that its opening directive has counted.
        if directive.is_end || !SYNCHRONISING_DIRECTIVES.contains(&name) {
            continue;
        }
        // `!$omp critical (a)` and `!$acc wait(1)` concern only the lock or the queue that they name.
        let has_lock = matches!(name, "critical" | "wait");
        let lock = if has_lock { directive.clauses.iter().map(clause_text).collect() } else { String::new() };
        safeguards.push(Safeguard::Synchronisation(name.to_owned(), lock));
    }

    // An `!$omp do` outside any other region divides its loop among the threads of a caller.
    let is_outermost = directives.regions.iter().any(|region| region.directive == id && region.parent.is_none());
    if is_outermost && matches!(directive.leaves[..], [DirectiveLeaf::Do | DirectiveLeaf::Workshare, ..]) {
        safeguards.push(Safeguard::SharedLoop);
    }

    // A new IF clause may prevent a copy, so `update host(a) if (c)` does not replace `update host(a)`.
    let condition = directive.clause("if").map(clause_text).unwrap_or_default();
    for clause in &directive.clauses {
        match clause.name {
            "nowait" | "async" => safeguards.push(Safeguard::ImpliedWait(clause.name)),
            "depend" | "wait" => {
                safeguards.push(Safeguard::Synchronisation(clause.name.to_owned(), clause_text(clause)))
            }
            _ => {}
        }
        for variable in clause.items.iter().map(|item| text(file, item.span)) {
            let transfer = |&is_back: &bool| Safeguard::Transfer(variable.clone(), is_back, condition.clone());
            safeguards.extend(directions(directive, clause).iter().map(transfer));
            if directive.has_leaf(DirectiveLeaf::Threadprivate) {
                safeguards.push(Safeguard::Threadprivate(variable));
            }
        }
    }
    safeguards
}

/// Returns for each copy that a clause makes whether it goes back to the host.
fn directions(directive: &ParsedDirective, clause: &Clause) -> &'static [bool] {
    let map_type = || ["to", "from", "alloc", "release", "delete"].into_iter().find(|word| clause.has_modifier(word));
    let is_update = directive.name() == "update";
    match if clause.name == "map" { map_type().unwrap_or("copy") } else { clause.name } {
        "copy" => &[false, true],
        "to" | "copyin" | "copyprivate" => &[false],
        "from" | "copyout" => &[true],
        "device" if is_update => &[false],
        "host" | "self" if is_update => &[true],
        _ => &[],
    }
}

/// Returns the obstacle for a safeguard that a procedure has lost. `whole_change` returns the code of all edited files
/// in both versions, which shows whether the safeguard only moved to another procedure.
pub(crate) fn removed_safeguard(
    procedure: &[ParallelCode; 2],
    whole_change: impl FnOnce() -> [ParallelCode; 2],
) -> Option<Obstacle> {
    let is_lost = |code: &[ParallelCode; 2], safeguard: &Safeguard| {
        let [old, new] = code.each_ref().map(|code| code.safeguards.get(safeguard).copied().unwrap_or(0));
        new < old
    };
    // A first NOWAIT or ASYNC has a key only in the new version.
    let candidates = procedure[Old].safeguards.keys().chain(procedure[New].safeguards.keys());
    // The rules for races see across a NOWAIT, and serial code had no wait to lose.
    let is_first_nowait =
        |safeguard: &Safeguard| *safeguard == Safeguard::ImpliedWait("nowait") && procedure[Old].texts.is_empty();
    let lost =
        Vec::from_iter(candidates.filter(|safeguard| is_lost(procedure, safeguard) && !is_first_nowait(safeguard)));
    if lost.is_empty() {
        return None;
    }

    let whole_change = whole_change();
    let safeguard = lost.into_iter().find(|safeguard| is_lost(&whole_change, safeguard))?;
    let change = match safeguard {
        Safeguard::Synchronisation(name, _) => format!("the synchronisation by {} was removed", name.to_uppercase()),
        Safeguard::Transfer(variable, true, _) => format!("a transfer of '{variable}' to the host was removed"),
        Safeguard::Transfer(variable, false, _) => format!("a transfer of '{variable}' from the host was removed"),
        Safeguard::Threadprivate(variable) => format!("'{variable}' is no longer THREADPRIVATE"),
        Safeguard::SharedLoop => "a loop is no longer divided among the threads of a caller".to_owned(),
        Safeguard::ImpliedWait(clause) => format!("a new {} clause removes a wait", clause.to_uppercase()),
    };

    // A new clause can be marked. A removed directive has no line in the new version, so the message cites the old one.
    let side = if let Safeguard::ImpliedWait(_) = safeguard { New } else { Old };
    let (old_line, mark) = match (side, procedure[side].locations.get(safeguard)) {
        (Old, Some(location)) => (format!(" (see line {} of the old version)", location.start.line), None),
        (_, location) => (String::new(), location.cloned()),
    };
    let obstacle =
        Obstacle::new(Cause::RemovedSafeguard, format!("{change}{old_line}, which a serial run cannot test"));
    let help = "compare the results of a parallel build, and then accept this with --write-baseline";
    Some(obstacle.marking(mark).with_help(help))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns two versions with these counts of one safeguard. A version with the count 0 has no directive.
    fn versions(safeguard: &Safeguard, counts: [i64; 2]) -> [ParallelCode; 2] {
        counts.map(|count| ParallelCode {
            texts: vec![Default::default(); count.unsigned_abs() as usize],
            safeguards: BTreeMap::from([(safeguard.clone(), count)]),
            locations: BTreeMap::new(),
        })
    }

    fn is_removed(safeguard: &Safeguard, in_procedure: [i64; 2], in_all_files: [i64; 2]) -> bool {
        removed_safeguard(&versions(safeguard, in_procedure), || versions(safeguard, in_all_files)).is_some()
    }

    #[test]
    fn a_barrier_may_be_added_or_move_to_another_procedure_but_not_vanish() {
        let barrier = Safeguard::Synchronisation("barrier".to_owned(), String::new());
        assert!(!is_removed(&barrier, [1, 2], [1, 2]));
        assert!(!is_removed(&barrier, [2, 1], [2, 2]));
        assert!(is_removed(&barrier, [2, 1], [2, 1]));
    }

    #[test]
    fn nowait_removes_a_wait_only_from_code_that_was_parallel() {
        let nowait = Safeguard::ImpliedWait("nowait");
        assert!(!is_removed(&nowait, [0, -1], [0, -1]));
        assert!(is_removed(&nowait, [-1, -2], [-1, -2]));
    }
}
