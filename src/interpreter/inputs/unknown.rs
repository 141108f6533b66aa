//! The facts that the sources leave open, and that a run must invent.
//!
//! Reals, sizes and switches change from run to run. Any other fact has one *usual* value, which keeps runs short and
//! valid, and one other value. A run gets either of them only by naming the [`Unknown`] and its *subject*, such as the
//! array whose bound it is. That records the subject, and [`Unknown::variation`] says which further runs it gets. So no
//! fact is fixed in silence.

use std::collections::{BTreeMap, BTreeSet};

use crate::label::Label;

/// The kinds of open facts, in the order in which they are varied.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Unknown {
    /// The lower bound of an allocatable array or a pointer. Usually it is 1, or the lowest subscript in use.
    LowerBound,
    /// An extent that no declaration or ALLOCATE statement gives. Usually all arrays of one rank have one shape.
    Extent,
    /// An assumed or deferred length. Usually all such strings are equally long.
    Length,
    /// A kind whose declaration is missing. Usually it has 8 bytes.
    Kind,
    /// A named constant in a header that has several versions. Usually it has the value in the nearest one.
    HeaderConstant,
    /// Whether an optional argument is present, if the code does not ask. Usually it is.
    Presence,
    /// Whether a variable is allocated or associated, if the code does not ask. Usually it is.
    Allocation,
    /// Whether an array is allocated before it is assigned as a whole, if no ALLOCATE is known. Usually it is.
    FirstAssignment,
    /// The outcome of a READ that handles a failure. Usually it succeeds.
    ReadFailure,
    /// Which of its pointer assignments has aimed a pointer. Usually it has a target of its own.
    Target,
    /// The target of a pointer that the program does not show. Usually no other variable has that storage.
    SharedTarget,
    /// The changes that a callee makes if it is not executed. Usually these are only the reals that it is known to
    /// reach. Otherwise it changes everything that it can, apart from sizes.
    ChangeByCall,
    /// Whether such a callee changes sizes. Usually it does not.
    SizeAfterCall,
    /// Whether `x(…)` from a missing module has side effects. Usually it is an array or a pure function.
    SideEffect,
    /// The dynamic type of a polymorphic object. It is always the declared type.
    DynamicType,
}

/// The further runs that the subjects of an [`Unknown`] get.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Variation {
    /// All subjects have their other values at once.
    Together,
    /// As for `Together`, and again with new inputs, because the other values are drawn at random.
    Repeatedly,
    /// As for `Together`, and in further runs so that each subject has its other value while each other one has not.
    Apart,
    /// Each subject has its other value in a run of its own.
    Singly,
    /// Each subject that only the new version uses in some run has its other value in a copy of that run.
    WhereNewlyUsed,
    /// No run has another value, so the versions must use the fact alike.
    Review,
}

impl Unknown {
    /// Returns the way in which the fact is varied.
    pub fn variation(self) -> Variation {
        use Unknown::*;
        match self {
            FirstAssignment => Variation::Together,
            ChangeByCall | SizeAfterCall | SideEffect => Variation::Repeatedly,
            LowerBound | Extent | Length | Kind | HeaderConstant => Variation::Apart,
            ReadFailure | Target | SharedTarget => Variation::Singly,
            Presence | Allocation => Variation::WhereNewlyUsed,
            DynamicType => Variation::Review,
        }
    }

    /// Returns a clause that describes the other value. `subject` is a noun phrase in the singular.
    pub fn condition(self, subject: &str) -> String {
        match self {
            Unknown::LowerBound => format!("{subject} has another lower bound"),
            Unknown::Extent => format!("{subject} has another extent"),
            Unknown::Length => format!("{subject} has another length"),
            Unknown::Kind => format!("the kind {subject} is single precision"),
            Unknown::HeaderConstant => format!("{subject} has another value, as in another version of its header"),
            Unknown::Presence => format!("{subject} is absent"),
            Unknown::Allocation => format!("{subject} is not allocated or associated"),
            Unknown::FirstAssignment => format!("an assignment must allocate {subject}"),
            Unknown::ReadFailure => "a READ fails and leaves its items as they are".to_owned(),
            Unknown::Target => format!("{subject} has the target that the program gives it"),
            Unknown::SharedTarget => format!("{subject} shares its storage with a pointer"),
            Unknown::ChangeByCall => format!("{subject}, which was not run, modifies every variable that it can"),
            Unknown::SizeAfterCall => format!("{subject}, which was not run, changes a size"),
            Unknown::SideEffect => format!("{subject} is a function with side effects"),
            Unknown::DynamicType => format!("{subject} has an extended type"),
        }
    }
}

/// The subjects of the open facts that some runs have used, by the hashes on which both versions agree.
#[derive(Clone, Debug, Default)]
pub struct Subjects(BTreeMap<Unknown, BTreeMap<u64, Vec<Label>>>);

impl Subjects {
    /// Records a subject. Several names may share a key, and are then varied together.
    pub(crate) fn add(&mut self, unknown: Unknown, key: u64, name: &Label) {
        let names = self.0.entry(unknown).or_default().entry(key).or_default();
        // The components of an array of objects have one key, and a name for each element.
        if !names.iter().any(|known| known.names().eq(name.names())) {
            names.push(name.clone());
        }
    }

    /// Adds the subjects of another run.
    pub fn extend(&mut self, other: &Subjects) {
        for (&unknown, subjects) in &other.0 {
            for (&key, names) in subjects {
                names.iter().for_each(|name| self.add(unknown, key, name));
            }
        }
    }

    /// Returns the first kind of fact that has subjects and comes after another.
    pub fn unknown_after(&self, previous: Option<Unknown>) -> Option<Unknown> {
        self.0.keys().copied().find(|&unknown| Some(unknown) > previous)
    }

    /// Returns the keys of the subjects of one kind of fact, in their order.
    pub fn keys(&self, unknown: Unknown) -> impl Iterator<Item = u64> {
        self.0.get(&unknown).into_iter().flat_map(|subjects| subjects.keys().copied())
    }

    /// Returns the names of a subject, which are none if it was not used.
    pub fn names(&self, unknown: Unknown, key: u64) -> &[Label] {
        self.0.get(&unknown).and_then(|subjects| subjects.get(&key)).map_or(&[], Vec::as_slice)
    }
}

/// The subjects that have their other values in one run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Varied {
    /// The kind of fact.
    pub unknown: Unknown,
    /// The keys of the subjects.
    pub keys: BTreeSet<u64>,
}
