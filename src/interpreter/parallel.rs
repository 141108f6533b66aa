//! What a run shows about directives and asynchronous transfers.

use std::collections::BTreeSet;

use camfort_source::Span;
use camfort_syntax::directives::DirectiveId;
use rustc_hash::{FxHashMap, FxHashSet};

use crate::program::{FileId, Site};
use crate::trace::Trace;

/// A directive, or one of its clauses.
pub type DirectivePlace = (FileId, Span);

/// The part of an [`Execution`](crate::Execution) that concerns parallel code.
#[derive(Debug, Default)]
pub struct ParallelRun {
    /// The flaws, with at most one certain and one doubtful flaw of each kind for each variable and directive.
    pub flaws: Vec<Flaw>,
    /// The directives that were executed. That of a divided loop counts only with two iterations.
    pub directives: FxHashSet<(FileId, DirectiveId)>,
    /// The statements that acted in two iterations of each divided loop around them.
    pub statements: FxHashSet<Site>,
    /// The origin of the result of each reduction, with its clause.
    pub reductions: Vec<(Trace, DirectivePlace)>,
    /// The copies between the host and the device.
    pub copies: Copies,
    /// The inputs that the run has left changed only on the host, and only on the device.
    pub left_on_host: BTreeSet<String>,
    /// See [`ParallelRun::left_on_host`].
    pub left_on_device: BTreeSet<String>,
}

/// Records for each variable of a clause whether its procedure had written all copied elements on the side of the
/// source, without a branch. Such a copy does not depend on the state in which the run starts.
#[derive(Clone, Debug, Default)]
pub struct Copies(FxHashMap<DirectivePlace, bool>);

impl Copies {
    pub(crate) fn add(&mut self, variable: DirectivePlace, is_fresh: bool) {
        *self.0.entry(variable).or_insert(true) &= is_fresh;
    }

    /// Adds the copies of further runs.
    pub fn merge(&mut self, other: &Copies) {
        other.0.iter().for_each(|(&variable, &is_fresh)| self.add(variable, is_fresh));
    }

    /// Returns whether the variable of a clause was copied, and each time only with elements that the run had written.
    pub fn are_fresh(&self, variable: DirectivePlace) -> bool {
        self.0.get(&variable) == Some(&true)
    }
}

/// The knowledge whether a variable is on the device.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Presence {
    /// It is absent on every path.
    Absent,
    /// It is present on every path.
    Present,
    /// It may be either.
    Unknown,
}

impl Presence {
    /// Combines the knowledge about two paths.
    #[must_use]
    pub fn or(self, other: Presence) -> Presence {
        if self == other { self } else { Presence::Unknown }
    }
}

/// A reason why a parallel build may give other results than the serial run.
#[derive(Clone, Debug)]
pub struct Flaw {
    /// The rule that is broken.
    pub kind: FlawKind,
    /// The variable with its components, or the callee.
    pub subject: String,
    /// The statements in the order in which they ran, each with a clause such as `iteration j = 2 writes w(1)`.
    pub uses: Vec<(Site, String)>,
    /// The directive or clause to change, if there is one.
    pub directive: Option<DirectivePlace>,
    /// The usual remedy, in the imperative.
    pub remedy: String,
    /// The reason why the program may not have the flaw, as a clause.
    pub doubt: Option<&'static str>,
}

/// The kinds of flaws.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum FlawKind {
    /// Two threads use an element, one of them writes it, and nothing orders them.
    Race,
    /// A private copy is read, but its value was assigned in another iteration or before the region.
    UnsetCopy,
    /// A value was assigned only to a private copy or on the device, and is needed later.
    LostValue,
    /// The host reads what only the device has written, or the other way round.
    StaleRead,
    /// A variable must be on the device, but nothing has put it there.
    Absent,
    /// A section with gaps is put on the device.
    Gaps,
    /// The host uses an element through its address on the device.
    DeviceAddress,
    /// An element is used while an asynchronous operation holds it.
    MissingWait,
    /// Threads take turns in an order that is open, and that the results may depend on.
    OpenOrder,
    /// Reals are added or multiplied in an order that is open.
    Rounding,
}

impl Flaw {
    /// Describes the flaw in a noun phrase.
    pub fn description(&self) -> String {
        let subject = &self.subject;
        match self.kind {
            FlawKind::Race => format!("a race on '{subject}'"),
            FlawKind::UnsetCopy => format!("a read of an unset private copy of '{subject}'"),
            FlawKind::LostValue => format!("a lost assignment to '{subject}'"),
            FlawKind::StaleRead => format!("a stale read of '{subject}'"),
            FlawKind::Absent => format!("a use of '{subject}' on the device, which lacks it"),
            FlawKind::Gaps => format!("a section of '{subject}' in a data clause that is not contiguous"),
            FlawKind::DeviceAddress => format!("a use of '{subject}' by the host, at its address on the device"),
            FlawKind::MissingWait => format!("a use of '{subject}' before an asynchronous operation on it has ended"),
            FlawKind::OpenOrder => format!("uses of '{subject}' in an order that depends on the threads"),
            FlawKind::Rounding => format!("an accumulation of '{subject}' in an order that depends on the threads"),
        }
    }
}
