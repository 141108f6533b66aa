//! Avoids deriving the specifications that would be discarded.
//!
//! Each scalar of a formula passes on the reads of all earlier ones, so `placement` omits most arrays of most parts.
//! A comment also needs the agreement of all configurations, so a later one derives only the undecided comments.

use std::cell::OnceCell;

use camfort_syntax::{StatementId, Tree};
use rustc_hash::FxHashMap;

use super::CoveredArrays;
use super::array_source::ArraySource;
use super::placement::WeighedParts;
use crate::computations::{ArrayAccess, Computation};

/// The comments that the earlier configurations of a file have left open.
#[derive(Clone, Copy)]
pub(crate) struct OpenComments<'o> {
    /// Returns whether a statement may get a comment.
    pub allows_comment: &'o dyn Fn(StatementId) -> bool,
    /// Returns whether such a comment may have an operator for an array, given by its lower-case name.
    pub allows_operator: &'o dyn Fn(StatementId, &str) -> bool,
}

impl<'o> OpenComments<'o> {
    pub(crate) const ALL: Self = OpenComments { allows_comment: &|_| true, allows_operator: &|_, _| true };

    /// Returns all comments on some statements.
    pub(crate) fn for_statements(allows_comment: &'o dyn Fn(StatementId) -> bool) -> Self {
        OpenComments { allows_comment, ..OpenComments::ALL }
    }

    fn may_have_operator(self, statement: StatementId, array: &str) -> bool {
        (self.allows_comment)(statement) && (self.allows_operator)(statement, array)
    }
}

/// The specifications that an inference must contain.
pub(crate) enum Demand<'d> {
    /// Those of all arrays.
    All,
    /// Those that a plain `infer` may write, and those that decide how it counts a root.
    Written(WrittenComments<'d>),
    /// Those of the arrays that a statement names, apart from the given ones, which have a specification.
    Missing(CoveredArrays),
}

/// The part of the inference that one array needs.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Need {
    Nothing,
    /// Its regions, unless another array has shown already that the statement could have a comment.
    Sample,
    /// Its regions, which may be written.
    Regions,
    /// Its operator. If it has none, its regions are not written.
    Operator,
    /// Its operator, or else its regions.
    Specifications,
}

impl Demand<'_> {
    /// Returns how much must be inferred about an array in a computation. `is_stencil` is whether the statement shows a
    /// neighbour. `weighed_later` has the arrays that the later computations describe for their parts.
    pub(super) fn need(
        &self,
        computation: &Computation,
        access: &ArrayAccess,
        source: &ArraySource,
        is_stencil: bool,
        weighed_later: &WeighedParts,
    ) -> Need {
        match self {
            Demand::All => Need::Specifications,
            Demand::Written(comments) => {
                let may_bring_scheme =
                    access.reads.len() > 1 && weighed_later.is_last_reader(computation.statement, source);
                comments.need(computation, source, is_stencil, may_bring_scheme)
            }
            Demand::Missing(covered) if computation.reads_neighbour && source.is_named => {
                let is_covered = covered.get(&computation.id()).is_some_and(|names| names.contains_key(&source.name));
                if is_covered { Need::Nothing } else { Need::Specifications }
            }
            Demand::Missing(_) => Need::Nothing,
        }
    }

    /// Returns whether the operator of some array in a computation may be needed.
    pub(crate) fn may_need_operator(&self, computation: &Computation) -> bool {
        let Demand::Written(comments) = self else { return true };
        let mut names = computation.arrays.iter().flatten().map(|access| access.spelling.to_ascii_lowercase());
        names.any(|name| comments.needs_operator(computation, &name))
    }
}

/// The comments that a plain `infer` may write on the computations of one configuration.
pub(crate) struct WrittenComments<'w> {
    tree: &'w Tree,
    computations: &'w [Computation],
    open: OpenComments<'w>,
    /// For each statement, the [brought](ArraySource::is_brought) arrays that may get an operator there.
    brought_arrays: OnceCell<FxHashMap<StatementId, Vec<String>>>,
}

impl<'w> WrittenComments<'w> {
    pub(crate) fn new(tree: &'w Tree, computations: &'w [Computation], open: OpenComments<'w>) -> Self {
        WrittenComments { tree, computations, open, brought_arrays: OnceCell::new() }
    }

    fn need(&self, computation: &Computation, source: &ArraySource, is_stencil: bool, may_bring_scheme: bool) -> Need {
        let is_open = (self.open.allows_comment)(computation.statement);
        let is_in_stencil = is_stencil && source.is_named && !source.is_brought();
        let may_have_operator = is_in_stencil || source.is_brought() && (source.is_named || may_bring_scheme);
        let needs_operator = may_have_operator && self.needs_operator(computation, &source.name);
        match (is_open && is_in_stencil, needs_operator) {
            (true, true) => Need::Specifications,
            (true, false) => Need::Regions,
            (false, true) => Need::Operator,
            (false, false) if is_open && computation.is_root => Need::Sample,
            (false, false) => Need::Nothing,
        }
    }

    /// Returns whether the operator of an array may be written, or may take the place of one that a part would get.
    fn needs_operator(&self, computation: &Computation, array: &str) -> bool {
        let is_brought_to = |part| {
            let arrays = self.brought_arrays.get_or_init(|| self.find_brought_arrays()).get(part);
            arrays.is_some_and(|arrays| arrays.iter().any(|name| name == array))
        };
        self.open.may_have_operator(computation.statement, array) || computation.parts.iter().any(is_brought_to)
    }

    fn find_brought_arrays(&self) -> FxHashMap<StatementId, Vec<String>> {
        let mut arrays = FxHashMap::<_, Vec<_>>::default();
        for computation in self.computations.iter().filter(|computation| computation.reads_neighbour) {
            for (index, array) in computation.arrays.iter().enumerate() {
                if let Ok(access) = array
                    && self.open.may_have_operator(computation.statement, &access.spelling.to_ascii_lowercase())
                    && let source = ArraySource::new(self.tree, computation, index, access)
                    && source.is_brought()
                {
                    arrays.entry(computation.statement).or_default().push(source.name);
                }
            }
        }
        arrays
    }
}
