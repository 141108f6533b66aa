//! The summary of a procedure for its callers: plain data, without spans or trees.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;

use crate::diagnostics::Rule;
use crate::names::SymbolType;
use crate::program::calls::CallSite;
use crate::symbolic::{Condition, Term};
use crate::syntax::StatementId;

use super::footprint::Footprint;
use super::place::{EntryVariable, PlaceInfo};
use super::state::DimensionBounds;

/// What is known of a procedure.
#[derive(Clone, Debug)]
pub struct ProcedureSummary {
    /// Its name.
    pub name: String,
    /// The file that it stands in.
    pub file: PathBuf,
    /// Its dummy arguments in order.
    pub dummies: Vec<DummySummary>,
    /// The variables that are not its own and that it may change, other than by its arguments.
    pub shared_changes: SharedChanges,
    /// Whether it may end the program.
    pub may_stop: bool,
    /// Whether it has a STOP, or calls a procedure that has one.
    pub has_stop: bool,
    /// Under what it comes back.
    pub returns: Returns,
    /// The extents of its result, if they are known; empty for a scalar.
    pub result: Option<Vec<Term>>,
    /// The arrays of its callers that it leaves allocated.
    pub allocations: Vec<CalleeAllocation>,
    /// What it takes for granted.
    pub assumptions: Vec<Assumption>,
    /// The [provisos](super::Judged::proviso) of its findings, in the order of the statements.
    pub provisos: Vec<Condition>,
    /// The places that the terms here speak of, by their numbers.
    pub places: Vec<PlaceInfo>,
}

/// An array of the caller to which a procedure gives the same bounds on every path.
#[derive(Clone, Debug)]
pub struct CalleeAllocation {
    /// The dummy argument or module variable.
    pub root: EntryVariable,
    /// The components that lead from it to the array.
    pub components: Vec<String>,
    /// The lower and the upper bound of each dimension, in terms of entry values.
    pub bounds: Vec<(Term, Term)>,
}

/// Under what a procedure comes back, in terms of what there is on entry.
#[derive(Clone, Debug)]
pub struct Returns {
    /// What holds whenever it does.
    pub condition: Condition,
    /// Whether it does whenever that holds.
    pub is_exact: bool,
}

impl ProcedureSummary {
    /// Returns the position of the dummy argument for each argument of a call of this procedure.
    pub fn positions(&self, site: &CallSite<'_>) -> Vec<Option<usize>> {
        site.associate(self.dummies.iter().map(|dummy| dummy.name.as_str()))
    }

    /// A procedure of which no more is known: it takes nothing for granted that is passed on, and comes back.
    pub fn expected(parts: SummaryParts) -> Self {
        let SummaryParts { name, file, dummies, result, shared_changes, may_stop, has_stop } = parts;
        ProcedureSummary {
            name,
            file,
            dummies,
            shared_changes,
            may_stop,
            has_stop,
            returns: Returns { condition: Condition::True, is_exact: false },
            result,
            allocations: Vec::new(),
            assumptions: Vec::new(),
            provisos: Vec::new(),
            places: Vec::new(),
        }
    }
}

/// What of a procedure is known without its statements.
#[derive(Clone, Debug)]
pub struct SummaryParts {
    /// Its name.
    pub name: String,
    /// Its file.
    pub file: PathBuf,
    /// Its dummy arguments, in terms of its places.
    pub dummies: Vec<DummySummary>,
    /// The extents of its result.
    pub result: Option<Vec<Term>>,
    /// What it may change that is not its own.
    pub shared_changes: SharedChanges,
    /// Whether it may end the program.
    pub may_stop: bool,
    /// Whether it has a STOP, or calls a procedure that has one.
    pub has_stop: bool,
}

/// Variables that may change, of modules, COMMON blocks and hosts.
#[derive(Clone, Default, Debug)]
pub struct SharedChanges {
    /// Whether it may be any.
    any: bool,
    /// Whether those in COMMON blocks may change, whatever each unit calls them.
    in_common: bool,
    /// Whether those of its host may.
    pub of_host: bool,
    /// Those of modules, by the names of [`EntryVariable::Global`].
    of_modules: BTreeSet<Arc<str>>,
}

/// Variables of modules that a procedure changes and that are listed one by one.
const MAX_SHARED: usize = 512;

impl SharedChanges {
    /// Of a procedure of which nothing is known.
    pub fn any() -> Self {
        SharedChanges { any: true, ..SharedChanges::default() }
    }

    /// Takes a variable.
    pub fn add(&mut self, root: EntryVariable, is_in_common: bool) {
        match root {
            _ if is_in_common => self.in_common = true,
            EntryVariable::Global(name) => {
                self.of_modules.insert(name.into());
            }
            EntryVariable::Dummy(_) | EntryVariable::Local => self.any = true,
        }
        self.limit();
    }

    /// Takes those that another procedure may change.
    pub fn add_all(&mut self, others: &SharedChanges) {
        self.any |= others.any;
        self.of_host |= others.of_host;
        self.in_common |= others.in_common;
        if !self.any {
            self.of_modules.extend(others.of_modules.iter().cloned());
        }
        self.limit();
    }

    fn limit(&mut self) {
        self.any |= self.of_modules.len() > MAX_SHARED;
        if self.any {
            self.of_modules.clear();
        }
    }

    /// Whether there are none.
    pub fn is_empty(&self) -> bool {
        !self.any && !self.of_host && !self.in_common && self.of_modules.is_empty()
    }

    /// Whether a variable is, or may be, among them; `root` says what others call it.
    pub fn has(&self, is_in_common: bool, root: impl FnOnce() -> EntryVariable) -> bool {
        if self.any || is_in_common {
            return self.any || self.in_common;
        }
        match root() {
            EntryVariable::Global(name) => self.of_modules.contains(name.as_str()),
            // It is not known what others call it.
            EntryVariable::Dummy(_) | EntryVariable::Local => !self.is_empty(),
        }
    }
}

/// What is known of a dummy argument.
#[derive(Clone, Debug)]
pub struct DummySummary {
    /// Its name, lower case.
    pub name: String,
    /// Whether the procedure may give it another value.
    pub is_changed: bool,
    /// Its type, if it is known; those that files number are not passed on.
    pub type_: Option<SymbolType>,
    /// Whether it is an array with an explicit shape (or assumed size).
    pub is_explicit: bool,
    /// Its dimensions, if it is an array whose shape is known.
    pub dimensions: Option<Vec<DimensionBounds>>,
    /// The part that the procedure is known to access, if it is an array of explicit shape or assumed size.
    pub footprint: Footprint,
}

/// Something that must hold on entry of a procedure, else it fails.
#[derive(Clone, Debug)]
pub struct Assumption {
    /// The rule that would be broken.
    pub rule: &'static Rule,
    /// The line of the statement that demands it.
    pub line: u32,
    /// The file of that line.
    pub file: PathBuf,
    /// What is demanded, in the names of the procedure.
    pub text: String,
    /// What else the statement demands that does not hold whatever the values, with the rules.
    pub others: Vec<(&'static Rule, String)>,
    /// Under what the statement is reached; nothing is said where that is not exact.
    pub guard: Condition,
    /// What must hold then.
    pub condition: Condition,
    /// Whether the guard says exactly when the statement is reached. Otherwise there is nothing but the text.
    pub is_exact: bool,
}

impl Assumption {
    /// All that the statement demands, of which perhaps one part is broken.
    pub fn all_texts(&self) -> String {
        let others = self.others.iter().map(|(_, text)| text.as_str());
        let mut texts: Vec<&str> = std::iter::once(self.text.as_str()).chain(others).collect();
        texts.dedup();
        let left = texts.len().saturating_sub(MAX_TEXTS);
        texts.truncate(MAX_TEXTS);
        let more = if left > 0 { format!(" and {left} more") } else { String::new() };
        format!("{}{more}", texts.join(", "))
    }
}

/// Demands of one statement that are reported where it is called.
const MAX_TEXTS: usize = 3;

/// The calls of a file, and the summaries of the procedures that they invoke.
pub trait Callees {
    /// Returns the call sites of a statement.
    fn sites(&self, statement: StatementId) -> &[CallSite<'_>];

    /// Returns the summaries of the procedures that a call may invoke; `None` stands for a procedure without one.
    fn summaries(&self, site: &CallSite<'_>) -> Vec<Option<Arc<ProcedureSummary>>>;

    /// Records which provisos of the called procedure hold at a call.
    fn note_call(&self, site: &CallSite<'_>, holding: &[bool]);
}
