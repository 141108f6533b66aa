//! The result of a comparison for one array and each of its uses.

use camfort_diagnostics::Location;
use camfort_semantics::identity::{EntityId, UnitPath};
use rustc_hash::FxHashMap;

use super::repair::{Obstacle, Purpose, UseEdit, UseRepair};
use crate::align::dimensions::LayoutChange;
use crate::message::Message;
use crate::snapshot::affine::SymbolicSubscript;
use crate::snapshot::designators::PartName;
use crate::snapshot::{ArrayDeclaration, Provenance, UseKind, subscripts_text};

/// The possible verdicts on an array use, the most suspicious first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum UseClass {
    /// The use changed in a way that the change of the array's dimensions does not explain.
    UnexplainedChange,
    /// The use is stale: it is unchanged but should have changed.
    Stale,
    /// The use is an argument that no longer matches its dummy argument.
    ArgumentMismatch,
    NotCompared,
    /// The use was updated correctly.
    UpToDate,
}

impl UseClass {
    /// Returns whether the use fails a run.
    pub(crate) fn is_fault(self) -> bool {
        self != UseClass::UpToDate
    }

    /// Returns the name of the verdict in JSON output.
    pub(crate) fn name(self) -> &'static str {
        match self {
            UseClass::UnexplainedChange => "differs-otherwise",
            UseClass::Stale => "still-old",
            UseClass::ArgumentMismatch => "argument",
            UseClass::NotCompared => "not-compared",
            UseClass::UpToDate => "follows",
        }
    }
}

/// The reasons why a use is not compared.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(crate) enum Doubt {
    /// The new layout is not known.
    Layout,
    /// The use has no old version, but may be an old use that has moved.
    MovedUse,
    /// The subscripts may select other elements.
    Subscripts,
    /// The use may reach beyond the new bounds.
    Reach,
    /// The number or the order of the elements matters, as in output.
    Elements,
    /// The use may have to include or to set the new elements.
    NewElements,
    /// The array no longer starts with the values that it had.
    InitialValue,
    /// A value may no longer pass from one iteration to another as before.
    Iterations,
    /// An intrinsic procedure such as SUM or LBOUND may give another result.
    Intrinsic,
    /// The array may no longer have the shape of one that it meets.
    Shapes,
    /// An assignment may reallocate the array with other lower bounds.
    Reallocation,
    /// An assumed-shape dummy array gets other extents.
    Extents,
    /// The elements may have to be next to each other in memory.
    Strides,
    /// A callee may reach the elements of its argument by another name too.
    Alias,
    /// Another array takes the bounds.
    SharedBounds,
    /// The dummy argument is unknown, or takes the elements as a sequence.
    Callee,
    /// The place may concern the array, but holds no use that can be compared.
    Mention,
    /// Several modules, types or procedures have one name, and the use may concern any of them.
    Namesake,
    /// The name now denotes the array of another module or type.
    OtherOwner,
}

impl Doubt {
    fn obstacle(self) -> Obstacle {
        match self {
            Doubt::Layout => "the new layout is not known",
            Doubt::MovedUse | Doubt::Subscripts => "the subscripts may already suit the new layout",
            Doubt::Reach => "the elements that it needs may no longer exist",
            Doubt::Elements | Doubt::Intrinsic => "no section or conversion can take the place of the array here",
            Doubt::NewElements => "the new layout does not show what the new elements are for",
            Doubt::InitialValue => "the new layout does not show where the array should get its values",
            Doubt::Iterations => "the new layout does not show which values the iterations must share",
            Doubt::Shapes | Doubt::Reallocation | Doubt::Extents | Doubt::SharedBounds => {
                "the bounds of the arrays that meet here could not be compared"
            }
            Doubt::Strides => "the elements may have to stay next to each other in memory",
            Doubt::Alias => "the callee may tell a copy of the elements from the original",
            Doubt::Callee => "the callee may depend on the order of the elements in memory",
            Doubt::Mention => "this is not a use whose subscripts can be rewritten",
            Doubt::Namesake | Doubt::OtherOwner => "the name may denote another array",
        }
    }
}

/// The obstacle to the repair of a loop whose header is to blame.
pub(crate) const WRONG_HEADER: Obstacle = "either the range of the loop or its subscripts must change";
/// The obstacle of a use whose repair depends on the new bounds of a follower.
pub(crate) const AWAITS_FOLLOWER: Obstacle = "an array that it meets must follow first";

/// A cause that several reports may share. They then become one finding.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Cause {
    Doubt(Doubt),
    /// This array has kept its bounds, unlike the arrays that it meets.
    Bounds(EntityId),
    /// The source of this procedure is missing, or its name does not determine it.
    Callee(PartName),
    /// A loop has a wrong range.
    Header {
        location: Location,
        message: Message,
    },
}

/// The kind of statement or procedure that receives the elements of a use. Reviews are grouped by it.
#[derive(Clone, Debug)]
pub(crate) enum Consumer {
    /// The use is an allocation.
    Bounds,
    /// The use is an item of an I/O statement, whose file is looked up only for a review.
    Transfer(Option<DataFile>),
    Namelist,
    Procedure,
    Other,
}

impl Consumer {
    pub(crate) fn new(role: &UseKind) -> Self {
        match role {
            UseKind::Allocate => Consumer::Bounds,
            UseKind::InputOutput => Consumer::Transfer(None),
            UseKind::Namelist => Consumer::Namelist,
            UseKind::Argument(_, Some(_)) => Consumer::Procedure,
            _ => Consumer::Other,
        }
    }
}

/// The file of an I/O statement.
#[derive(Clone, Debug)]
pub(crate) struct DataFile {
    /// A phrase that names it.
    pub name: String,
    pub is_read: bool,
    /// A statement that writes what this one reads, or the reverse.
    pub counterpart: Option<Location>,
}

/// An array use with its verdict.
#[derive(Clone, Debug)]
pub(crate) struct ComparedUse {
    pub class: UseClass,
    /// The unit that contains the use, if that is known.
    pub unit: Option<UnitPath>,
    /// The message that explains the verdict. It is empty if the use was updated correctly.
    pub message: Message,
    pub location: Provenance,
    /// The wrong subscripts, each with a label that gives the expected subscript.
    pub wrong_subscripts: Vec<(Provenance, Message)>,
    /// The declarations that explain the verdict, each with a label.
    pub evidence: Vec<(Provenance, Message)>,
    pub(crate) cause: Option<Cause>,
    pub consumer: Consumer,
    /// A changed array among this one and those that the use meets.
    pub leader: Option<EntityId>,
    pub statement_location: Provenance,
    /// The repair of the fault or the obstacle to it, if the right text is known.
    pub repair: Option<UseRepair>,
    /// The preprocessor branch of a declaration, or of a use with subscripts.
    pub(crate) branch: Option<u64>,
}

impl ComparedUse {
    /// Creates a report that blames no subscript.
    pub(crate) fn new<'u>(
        class: UseClass,
        location: &Provenance,
        unit: impl Into<Option<&'u UnitPath>>,
        message: Message,
    ) -> Self {
        ComparedUse {
            class,
            unit: unit.into().cloned(),
            message,
            location: location.clone(),
            wrong_subscripts: Vec::new(),
            repair: None,
            branch: None,
            evidence: Vec::new(),
            cause: None,
            consumer: Consumer::Other,
            leader: None,
            statement_location: location.clone(),
        }
    }

    /// Returns whether a subscript of the use is, or may be, in the old layout.
    pub(crate) fn has_stale_subscripts(&self) -> bool {
        let is_stale = self.class == UseClass::Stale && !self.wrong_subscripts.is_empty();
        is_stale || self.cause == Some(Cause::Doubt(Doubt::Subscripts))
    }

    /// Returns the edits of the repair. There are none if it has an obstacle.
    pub(crate) fn edits(&self) -> &[UseEdit] {
        self.repair.iter().flatten().next().map_or(&[], Vec::as_slice)
    }

    /// Returns whether the repair edits the bounds of an array.
    pub(crate) fn edits_bounds(&self) -> bool {
        self.edits().iter().any(|edit| matches!(edit.purpose, Purpose::Bounds))
    }

    /// Returns whether the report is about the bounds of an array that must take the layout of another.
    pub(crate) fn asks_to_follow(&self, array: &EntityId) -> bool {
        self.edits_bounds() && matches!(&self.cause, Some(Cause::Bounds(follower)) if follower == array)
    }

    /// Returns the reason why a fault has no [`repair`](Self::repair) at all.
    pub(crate) fn missing_repair(&self) -> Obstacle {
        match (self.class, &self.cause) {
            (UseClass::UnexplainedChange, _) => "the use was edited, and only its author knows what was meant",
            (_, Some(Cause::Callee(_))) => {
                "the callee has no source or is not determined, so the layout that it expects is unknown"
            }
            (_, Some(Cause::Header { .. })) => WRONG_HEADER,
            (_, Some(Cause::Bounds(_))) => "the arrays that meet here cannot be given one layout",
            (_, Some(Cause::Doubt(doubt))) => doubt.obstacle(),
            (UseClass::ArgumentMismatch, None) => "the argument and its dummy array cannot be given one layout",
            (_, None) => "the new layout does not determine the right text",
        }
    }

    pub(crate) fn not_compared<'u>(
        doubt: Doubt,
        location: &Provenance,
        unit: impl Into<Option<&'u UnitPath>>,
        message: Message,
    ) -> Self {
        ComparedUse {
            cause: Some(Cause::Doubt(doubt)),
            ..ComparedUse::new(UseClass::NotCompared, location, unit, message)
        }
    }
}

#[derive(Clone, Debug)]
pub(crate) struct ArrayReport {
    /// The current identity of the array.
    pub array: EntityId,
    pub old_declaration: Option<ArrayDeclaration>,
    pub new_declaration: Option<ArrayDeclaration>,
    /// The array in the ALLOCATE statement that changed the layout, if the declaration has no bounds.
    pub allocation: Option<Provenance>,
    /// The old and the new bounds of the declaration or allocation. They are empty if they are not known.
    pub(crate) bounds: [Vec<SymbolicSubscript>; 2],
    pub layout: LayoutChange,
    /// The array's uses in the new program, sorted by verdict and then by location.
    pub uses: Vec<ComparedUse>,
    /// The number of old uses that have no new version.
    pub removed_uses: usize,
    /// Whether the new layout says which elements are the old ones. A dummy array's callers or bounds must confirm it.
    pub(crate) is_settled: bool,
    /// Whether a list gives the elements their initial values.
    pub(crate) has_table: bool,
}

impl ArrayReport {
    pub(crate) fn count(&self, class: UseClass) -> usize {
        self.uses.iter().filter(|array_use| array_use.class == class).count()
    }

    /// Returns whether the declaration changed in a way that needs no edits, because every use keeps its meaning.
    pub(crate) fn is_harmless(&self) -> bool {
        !self.is_changed() && self.uses.is_empty()
    }

    /// Returns whether the uses of the array have to change.
    pub(crate) fn is_changed(&self) -> bool {
        !self.layout.is_identity()
    }

    pub(crate) fn was_scalar(&self) -> bool {
        self.layout.old_rank == 0 && self.old_declaration.is_none() && self.is_changed()
    }

    pub(crate) fn has_fault(&self) -> bool {
        self.uses.iter().any(|report| report.class.is_fault())
    }

    /// Creates a report that records no change.
    fn new(array: &EntityId) -> Self {
        ArrayReport {
            array: array.clone(),
            old_declaration: None,
            new_declaration: None,
            allocation: None,
            bounds: Default::default(),
            layout: LayoutChange::identity(0),
            uses: Vec::new(),
            removed_uses: 0,
            is_settled: false,
            has_table: false,
        }
    }

    /// Removes the reports of the preprocessor branches that keep the old layout, if no subscripts are compiled with
    /// both layouts and none in those branches were changed. An `#ifdef` may have `a(m,n)` with `a(j,i)`, while its
    /// `#else` still has `a(n,m)` with `a(i,j)`.
    pub(crate) fn omit_unchanged_branches(&mut self, old_branches: &[u64]) {
        let new_branch = self.new_declaration.as_ref().map(|declaration| declaration.written_bounds.branch);
        let is_old = |array_use: &ComparedUse| {
            array_use.class == UseClass::Stale && array_use.branch.is_some_and(|branch| old_branches.contains(&branch))
        };
        let is_separate_branch = old_branches.iter().all(|&branch| Some(branch) != new_branch);
        let uses_follow_branches = self
            .uses
            .iter()
            .all(|array_use| array_use.branch.is_none() || array_use.branch == new_branch || is_old(array_use));
        // Each old branch has one report for its declaration, so any further report is a use.
        let has_old_use = self.uses.iter().filter(|array_use| is_old(array_use)).count() > old_branches.len();
        if is_separate_branch && uses_follow_branches && has_old_use {
            self.uses.retain(|array_use| !is_old(array_use));
        }
    }

    /// Returns whether the array has a new layout, a declaration with other bounds, kind or type, or a listed use.
    pub(crate) fn is_reported(&self) -> bool {
        let signature = |array: &ArrayDeclaration| (subscripts_text(&array.bounds), array.kind, array.type_.clone());
        self.is_changed()
            || self.old_declaration.as_ref().map(signature) != self.new_declaration.as_ref().map(signature)
            || !self.uses.is_empty()
    }
}

/// The reports of a comparison while they are being written, by the current identities of their arrays.
#[derive(Default)]
pub(crate) struct ArrayReports(FxHashMap<EntityId, ArrayReport>);

impl ArrayReports {
    /// Returns the report for an array. If there is no report yet, creates one that records no change.
    pub(crate) fn entry(&mut self, array: &EntityId) -> &mut ArrayReport {
        self.0.entry(array.clone()).or_insert_with_key(ArrayReport::new)
    }

    pub(super) fn insert(&mut self, report: ArrayReport) {
        self.0.insert(report.array.clone(), report);
    }

    pub(crate) fn add(&mut self, array: &EntityId, report: ComparedUse) {
        self.entry(array).uses.push(report);
    }

    pub(super) fn uses_mut(&mut self) -> impl Iterator<Item = &mut ComparedUse> {
        self.0.values_mut().flat_map(|array| &mut array.uses)
    }

    pub(crate) fn into_values(self) -> impl Iterator<Item = ArrayReport> {
        self.0.into_values()
    }
}
