//! Finds the transfers, waits and locks that a procedure has lost, and that code outside its runs may rely on.

use std::collections::BTreeMap;

use camfort_diagnostics::Location;
use camfort_diagnostics::fingerprint::without_layout;
use camfort_interpreter::program::{File, ProgramUnit};
use camfort_project::workspace::Side::Old;
use camfort_source::{Span, contains_word};
use camfort_syntax::directives::{Clause, DirectiveLeaf, ParsedDirective};
use camfort_syntax::{StatementId, statement_ids};

use crate::cause::Cause;
use crate::changes::directives::directive_texts;
use crate::obstacle::Obstacle;

/// A measure that keeps a parallel program right. Variables and clauses are given as written, without blanks.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum Safeguard {
    /// A wait for the device or a lock routine, by its name, with its queue or lock.
    Synchronisation(String, String),
    /// A copy of a variable, whether it goes back to the host, and the IF clause on which it depends.
    Transfer(String, bool, String),
    /// A variable of which each thread has its own copy.
    Threadprivate(String),
}

/// The directives and calls of lock routines in some code.
#[derive(Default)]
pub(super) struct Safeguards {
    /// The text of each, with that of the statement after it.
    texts: Vec<[Vec<u8>; 2]>,
    /// The directives and calls that give each safeguard.
    places: BTreeMap<Safeguard, Vec<Location>>,
}

impl Safeguards {
    /// Collects those of a unit and of the units that it contains, and its host's THREADPRIVATE variables that it
    /// mentions.
    pub(super) fn new(unit: ProgramUnit<'_>) -> Self {
        let mut code = Safeguards::default();
        let file = unit.file;
        let bounds = &unit.file.tree.units[unit.id];
        code.add(file, bounds.first + 1, bounds.last + 1);

        let is_in_host = |directive: &&ParsedDirective| {
            directive.has_leaf(DirectiveLeaf::Threadprivate)
                && file.tree.unit_of.get(directive.next_statement) == Some(&bounds.parent)
        };
        let is_mentioned =
            |name: &String| unit.statements().iter().any(|&id| contains_word(file.source_text(id), name.as_bytes()));
        let directives = file.parallel_code().directives.all.iter().filter(is_in_host);
        for item in directives.flat_map(|directive| &directive.clauses).flat_map(|clause| &clause.items) {
            if let Some(name) = Some(text(file, item.span)).filter(is_mentioned) {
                code.insert(file, Safeguard::Threadprivate(name), item.span);
            }
        }
        code
    }

    /// Collects those of whole files.
    pub(super) fn in_files<'f>(files: impl Iterator<Item = &'f File>) -> Self {
        let mut code = Safeguards::default();
        files.for_each(|file| code.add(file, StatementId::new(0), file.tree.statements.next_idx()));
        code
    }

    fn add(&mut self, file: &File, start: StatementId, end: StatementId) {
        for (_, directive) in file.parallel_code().before(start..end) {
            self.texts.push(directive_texts(file, directive));
            for safeguard in directive_safeguards(file, directive) {
                self.insert(file, safeguard, directive.lines[0]);
            }
        }
        let statement = |id| file.tree.statements.get(id).map_or(Vec::new(), |_| without_layout(file.source_text(id)));
        for id in statement_ids(&(start..end)) {
            if let Some(routine) = file.lock_routine(id) {
                self.texts.push([statement(id), statement(id + 1)]);
                let call = String::from_utf8_lossy(&statement(id)).into_owned();
                self.insert(file, Safeguard::Synchronisation(routine.to_owned(), call), file.tree.statements[id].span);
            }
        }
    }

    fn insert(&mut self, file: &File, safeguard: Safeguard, span: Span) {
        self.places.entry(safeguard).or_default().push(Location::from_span(&file.tree.source.texts, span));
    }

    pub(super) fn differs_from(&self, other: &Safeguards) -> bool {
        self.texts != other.texts
    }
}

fn text(file: &File, span: Span) -> String {
    String::from_utf8_lossy(&without_layout(file.tree.source.texts.bytes(span))).into_owned()
}

fn directive_safeguards(file: &File, directive: &ParsedDirective) -> Vec<Safeguard> {
    let mut safeguards = Vec::new();
    if directive.name() == "wait" || directive.clause("wait").is_some() {
        let queues = directive.clause("wait").map_or_default(|clause| text(file, clause.span));
        safeguards.push(Safeguard::Synchronisation("wait".to_owned(), queues));
    }

    // A new IF clause may prevent a copy, so `update host(a) if (c)` does not replace `update host(a)`.
    let condition = directive.clause("if").map(|clause| text(file, clause.span)).unwrap_or_default();
    for clause in &directive.clauses {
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
pub(super) fn removed_safeguard(
    procedure: &[Safeguards; 2],
    whole_change: impl FnOnce() -> [Safeguards; 2],
) -> Option<Obstacle> {
    let is_lost = |code: &[Safeguards; 2], safeguard: &Safeguard| {
        let [old, new] = code.each_ref().map(|code| code.places.get(safeguard).map_or(0, Vec::len));
        new < old
    };
    let mut lost = procedure[Old].places.iter().filter(|(safeguard, _)| is_lost(procedure, safeguard)).peekable();
    lost.peek()?;

    let whole_change = whole_change();
    let (safeguard, places) = lost.find(|(safeguard, _)| is_lost(&whole_change, safeguard))?;
    let change = match safeguard {
        Safeguard::Synchronisation(name, _) => format!("the synchronisation by {} was removed", name.to_uppercase()),
        Safeguard::Transfer(variable, true, _) => format!("a transfer of '{variable}' to the host was removed"),
        Safeguard::Transfer(variable, false, _) => format!("a transfer of '{variable}' from the host was removed"),
        Safeguard::Threadprivate(variable) => format!("'{variable}' is no longer THREADPRIVATE"),
    };
    let line = places.last()?.start.line;
    let reason = format!("{change} (see line {line} of the old version), and code outside the runs may rely on it");
    Some(Obstacle::new(Cause::RemovedSafeguard, reason).with_help(super::PARALLEL_TEST))
}
