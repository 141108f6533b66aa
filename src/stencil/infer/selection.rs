//! Selects the specifications that `infer` writes at each [`Annotation`] level.
//!
//! A comment must be understandable from the code next to it. So below the level `All`, it omits a *distant* array,
//! which reaches the statement only through scalars that are assigned far away:
//!
//! - If the distant array is read at no neighbour, it gets no specification.
//! - Otherwise the assignments to those scalars, the *parts*, are annotated instead. The array stays in the comment
//!   of the root if some part cannot be annotated, or if only the root shows its weights.

use std::collections::{BTreeMap, BTreeSet};

use camfort_syntax::StatementId;

use super::{ComputationKind, CoveredArrays, Inference, InferredComputation, InferredSpecification};
use crate::computations::{ArrayAccess, Coordinate, specifiable_offsets};

/// The fewest elements of an array that are a scheme although their weights have no name.
const MIN_SCHEME_ELEMENTS: usize = 3;

/// The words of a specification whose reads are not simply the neighbours of the assigned element.
const OTHER_ORIGINS: [&[u8]; 4] = [b"along", b"free", b"fixed", b"shifted"];

/// The arrays that get a specification.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Annotation {
    /// An array of which an assignment combines two neighbours of its element with an operator, or three or more in any
    /// way.
    Schemes,
    /// Every array of a statement that reads a neighbour.
    Neighbours,
    /// Every array of an array computation.
    All,
}

/// The statements in which a computation reads one array.
#[derive(Clone, Debug)]
pub(super) struct ArraySource {
    /// The array as spelt in the source.
    name: String,
    statements: BTreeSet<StatementId>,
    is_distant: bool,
    reads_neighbour: bool,
    /// Whether the array is read at enough offsets for its region to be a scheme.
    has_many_offsets: bool,
    /// Whether the array follows the left side, apart from subscripts that no loop changes, such as time levels.
    has_only_levels: bool,
}

impl ArraySource {
    pub(super) fn new(access: &ArrayAccess, statement: StatementId) -> Self {
        ArraySource {
            name: access.spelling.clone(),
            statements: access.reads.iter().map(|read| read.statement).collect(),
            is_distant: access.is_distant_from(statement),
            reads_neighbour: access.reads_neighbour(),
            has_only_levels: access.classified.first().is_some_and(|read| {
                let is_level = |own: &Coordinate| matches!(own, Coordinate::Absolute(_));
                !read.coordinates.iter().all(is_level)
                    && read
                        .coordinates
                        .iter()
                        .zip(&access.default_dimensions)
                        .all(|(own, default)| is_level(own) || own.axis().is_some() && default.is_some())
            }),
            has_many_offsets: access.reads.len() >= MIN_SCHEME_ELEMENTS
                && BTreeSet::from_iter(specifiable_offsets(&access.reads, |_| false)).len() >= MIN_SCHEME_ELEMENTS,
        }
    }
}

impl Inference {
    /// Returns the computations with the specifications that `infer` writes at a level. It also keeps those for which
    /// `is_requested` accepts the statement below them and the lower-case name of the array.
    pub(crate) fn selected(
        mut self,
        level: Annotation,
        covered_arrays: &CoveredArrays,
        is_requested: impl Fn(StatementId, &str) -> bool,
    ) -> Self {
        if level == Annotation::All {
            self.computations.retain(|computation| computation.is_root);
            self.computations.iter_mut().for_each(|computation| computation.is_pointwise = false);
            return self;
        }
        self.retain_neighbours(covered_arrays, &is_requested);
        for computation in self.computations.iter_mut().filter(|_| level == Annotation::Schemes) {
            let statement = computation.insertion_statement;
            computation.retain_schemes(|name| is_requested(statement, name));
        }
        self
    }

    /// Keeps the specifications of the statements that read a neighbour. An array that already has a specification at
    /// its root needs none at the parts.
    fn retain_neighbours(&mut self, covered_arrays: &CoveredArrays, is_requested: impl Fn(StatementId, &str) -> bool) {
        let mut parts = BTreeMap::new();
        for part in self.computations.iter_mut().filter(|computation| !computation.is_root) {
            let statement = part.statement;
            part.retain_arrays(|array| array.statements.contains(&statement));
            parts.insert(statement, (part.reads_neighbour, part.names_with(|_| true)));
        }
        let mut moved_arrays = BTreeMap::<StatementId, BTreeSet<String>>::new();
        for root in self.computations.iter_mut().filter(|computation| computation.is_root) {
            let (covered_names, had_specifications) = (covered_arrays.get(&root.id()), !root.specifications.is_empty());
            let (statement, with_operator) =
                (root.insertion_statement, root.names_with(|line| line.operator.is_some()));
            let is_requested = |name: &str| is_requested(statement, &name.to_ascii_lowercase());
            root.retain_arrays(|ArraySource { name, statements, is_distant, reads_neighbour, .. }| {
                let key = name.to_ascii_lowercase();
                if !is_distant || is_requested(name) || covered_names.is_some_and(|names| names.contains(&key)) {
                    return true;
                }
                let can_take = |(is_stencil, names): &(bool, BTreeSet<String>)| {
                    names.contains(&key) && (*is_stencil || !with_operator.contains(&key))
                };
                let moves = *reads_neighbour && statements.iter().all(|part| parts.get(part).is_some_and(can_take));
                for &part in statements.iter().filter(|_| moves) {
                    moved_arrays.entry(part).or_default().insert(key.clone());
                }
                *reads_neighbour && !moves
            });
            if !root.reads_neighbour {
                root.remove_specifications(|name| !is_requested(name));
                root.is_skipped = had_specifications && root.specifications.is_empty();
                root.boundary_subscripts.clear();
            }
        }
        self.computations.retain_mut(|computation| {
            let names = moved_arrays.get(&computation.statement).filter(|_| !computation.is_root);
            if let Some(names) = names.filter(|_| !computation.reads_neighbour) {
                computation.remove_specifications(|name| !names.contains(&name.to_ascii_lowercase()));
                computation.reads_neighbour = true;
            }
            computation.is_root || names.is_some()
        });
    }
}

/// Returns whether a specification describes a table look-up, a transform or linear algebra, and not a scheme.
fn has_other_origin(line: &InferredSpecification) -> bool {
    camfort_source::words(line.head().as_bytes()).any(|word| OTHER_ORIGINS.contains(&word))
}

impl InferredComputation {
    /// Keeps the specifications of the arrays that form a scheme, and of the requested ones.
    fn retain_schemes(&mut self, is_requested: impl Fn(&str) -> bool) {
        let operators = self.specifications.iter().flat_map(|line| &line.operator);
        let misleading = BTreeSet::from_iter(operators.flat_map(|operator| operator.misleading_for.clone()));
        self.use_regions(|name| misleading.contains(name) && !is_requested(&name.to_ascii_lowercase()));
        let (with_operator, had_specifications) =
            (self.names_with(|line| line.operator.is_some()), !self.specifications.is_empty());
        let mut removed = self.names_with(|_| true);
        // A distant part has no left side of its own, but reads the neighbours of its root.
        let unrelated = self.names_with(if self.is_root {
            |line| line.kind == ComputationKind::Access || has_other_origin(line)
        } else {
            |line| has_other_origin(line)
        });
        let blends = self.names_with(|line| {
            line.kind == ComputationKind::Stencil && line.operator.is_some() && !line.head().contains("along")
        });
        for ArraySource { name, has_many_offsets, has_only_levels, .. } in &self.sources {
            let name = name.to_ascii_lowercase();
            if unrelated.contains(&name) && !is_requested(&name) && !(*has_only_levels && blends.contains(&name)) {
                continue;
            } else if is_requested(&name) || self.is_assignment && *has_many_offsets {
                removed.remove(&name);
            } else if with_operator.contains(&name) && removed.remove(&name) {
                self.without_region.insert(name);
            }
        }
        let is_removed = |name: &str| removed.contains(&name.to_ascii_lowercase());
        self.remove_specifications(is_removed);
        self.boundary_subscripts.retain(|subscript| !is_removed(&subscript.variable));
        self.has_no_scheme = had_specifications && self.specifications.is_empty();
    }

    /// Returns the lower-case names of the arrays in the specifications that `is_wanted` accepts.
    fn names_with(&self, is_wanted: fn(&&InferredSpecification) -> bool) -> BTreeSet<String> {
        self.specifications
            .iter()
            .filter(is_wanted)
            .flat_map(|specification| &specification.variables)
            .map(|name| name.to_ascii_lowercase())
            .collect()
    }

    /// Removes the specifications of some arrays. The computation no longer reads a neighbour if only they did.
    fn retain_arrays(&mut self, mut is_retained: impl FnMut(&ArraySource) -> bool) {
        let removed: Vec<ArraySource> = self.sources.extract_if(.., |array| !is_retained(array)).collect();
        if removed.is_empty() {
            return;
        }
        let is_removed = |name: &str| removed.iter().any(|array| array.name == name);
        self.remove_specifications(is_removed);
        self.boundary_subscripts.retain(|subscript| !is_removed(&subscript.variable));
        if removed.iter().any(|array| array.reads_neighbour) {
            self.reads_neighbour &= self.sources.iter().any(|array| array.reads_neighbour);
        }
    }
}
