//! The result of a comparison for one array and each of its uses.

use rustc_hash::FxHashMap;

use super::layout::Layout;
use super::repair::UseRepair;
use super::snapshot::{ArrayDeclaration, ArrayUse, Provenance, list};

/// The possible verdicts on an array use, the most suspicious first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum UseClass {
    /// The use changed in a way that the change of the array's dimensions does not explain.
    DiffersOtherwise,
    /// The use is stale: it is unchanged but should have changed.
    StillOld,
    /// The use is an argument that no longer matches its dummy argument.
    Argument,
    /// The use cannot be compared.
    NotCompared,
    /// The use was updated correctly.
    Follows,
}

impl UseClass {
    /// Returns the name of the verdict in JSON output.
    pub fn name(self) -> &'static str {
        match self {
            UseClass::DiffersOtherwise => "differs-otherwise",
            UseClass::StillOld => "still-old",
            UseClass::Argument => "argument",
            UseClass::NotCompared => "not-compared",
            UseClass::Follows => "follows",
        }
    }
}

/// An array use with its verdict.
#[derive(Clone, Debug)]
pub struct ComparedUse {
    /// The verdict on the use.
    pub class: UseClass,
    /// The unit that contains the use.
    pub unit: String,
    /// The message that explains the verdict. It is empty if the use was updated correctly.
    pub why: String,
    /// Additional remarks.
    pub notes: Vec<String>,
    /// The location of the use.
    pub place: Provenance,
    /// The wrong subscripts, each with a label that gives the expected subscript.
    pub subscripts: Vec<(Provenance, String)>,
    /// The location of the statement.
    pub statement: Provenance,
    /// The repair of a stale use, if all its new subscripts are known.
    pub repair: Option<UseRepair>,
}

impl ComparedUse {
    /// Creates the report for a declaration that should have been updated but was not.
    pub(super) fn of_declaration(declared: &ArrayDeclaration, unit: &str, reason: String) -> Self {
        ComparedUse {
            class: UseClass::StillOld,
            unit: unit.to_owned(),
            why: reason,
            notes: Vec::new(),
            place: declared.place.clone(),
            subscripts: Vec::new(),
            repair: None,
            statement: declared.place.clone(),
        }
    }
}

/// An allocation with new bounds.
#[derive(Clone, Debug)]
pub struct ChangedAllocation {
    /// The old bounds: `(m,n)`.
    pub before: String,
    /// The new bounds.
    pub now: String,
    /// The location of the array in the ALLOCATE statement.
    pub place: Provenance,
}

/// The result of the comparison for one array.
#[derive(Clone, Debug)]
pub struct ArrayReport {
    /// The current name of the array.
    pub array: String,
    /// The old declaration.
    pub before: Option<ArrayDeclaration>,
    /// The new declaration.
    pub now: Option<ArrayDeclaration>,
    /// The ALLOCATE statement that changed the layout, if the declaration has no bounds.
    pub allocation: Option<ChangedAllocation>,
    /// The change of the array's dimensions.
    pub layout: Layout,
    /// The array's uses in the new program, sorted by verdict and then by location.
    pub uses: Vec<ComparedUse>,
    /// The number of uses in statements that were removed.
    pub gone: usize,
}

impl ArrayReport {
    /// Returns the number of uses with the given verdict.
    pub fn count(&self, class: UseClass) -> usize {
        self.uses.iter().filter(|array_use| array_use.class == class).count()
    }

    /// Returns whether the array's declaration changed in a way that needs no further edits, because every subscript
    /// keeps its meaning.
    pub fn is_harmless(&self) -> bool {
        !self.is_changed() && self.uses.iter().all(|array_use| array_use.class >= UseClass::NotCompared)
    }

    /// Returns whether the uses of the array have to change.
    pub fn is_changed(&self) -> bool {
        !self.layout.is_same()
    }

    /// Returns the report for the array of a use. If there is no report yet, creates one that records no change.
    pub(super) fn of_use<'a>(
        arrays: &'a mut FxHashMap<String, ArrayReport>,
        array_use: &ArrayUse,
    ) -> &'a mut ArrayReport {
        arrays.entry(array_use.array.to_string()).or_insert_with(|| ArrayReport::unknown(&array_use.array))
    }

    /// Creates the report for an array whose declaration is unknown.
    pub(super) fn unknown(array: &str) -> ArrayReport {
        ArrayReport {
            array: array.to_owned(),
            before: None,
            now: None,
            allocation: None,
            layout: Layout::same(0),
            uses: Vec::new(),
            gone: 0,
        }
    }

    /// Returns whether the array changed or has a faulty use.
    pub(super) fn is_reported(&self) -> bool {
        let declared = |declaration: &Option<ArrayDeclaration>| {
            declaration.as_ref().map(|declaration| {
                (list(Some(&declaration.bounds)), declaration.kind.clone(), declaration.type_.clone())
            })
        };
        self.is_changed()
            || declared(&self.before) != declared(&self.now)
            || self.uses.iter().any(|array_use| array_use.class < UseClass::NotCompared)
    }
}
