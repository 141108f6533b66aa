//! Chooses the dimensions of a region that `pointed` without arguments describes. It does so only where that catches
//! the same slips as the full region.

use std::borrow::Cow;

use camfort_math::region::{Component, DecodedIndex, Direction, Interval};

use crate::computations::{ArrayAccess, Computation, Interpretation, Offsets, RelativeRead, to_paper_model};
use crate::spec::ComputationKind;

/// Returns the meaning of `pointed` without arguments for each dimension of the array at a position in a computation,
/// or `None` for a dimension that must be named. The list is empty if this form cannot be used. `names_fixed` selects
/// regions that name every fixed index.
pub(super) fn implied_components(
    computation: &Computation,
    index: usize,
    access: &ArrayAccess,
    names_fixed: bool,
) -> Vec<Option<Component<Interval>>> {
    // An array that is read in place shares one plain `pointed` with the others, whatever indices it leaves open.
    let is_in_place = !names_fixed && !access.reads_neighbour() && !computation.boundary_arrays.contains(&index);
    let namings = match (names_fixed, is_in_place) {
        (true, _) => &[Naming::Retained][..],
        (false, true) => &[Naming::Nothing, Naming::Needed, Naming::Retained],
        (false, false) => &[Naming::Needed, Naming::Retained],
    };
    let components = |&naming: &Naming| ShortForm { access, names_fixed, naming }.components(computation, index);
    namings.iter().find_map(components).unwrap_or_default()
}

/// A choice of the dimensions that a region names. `pointed` without arguments describes the others.
struct ShortForm<'a> {
    access: &'a ArrayAccess,
    /// Whether the full region retains every fixed index.
    names_fixed: bool,
    naming: Naming,
}

/// The dimensions that a short form names, although `pointed` would hold there.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Naming {
    Nothing,
    /// Those in which `pointed` would miss a slip.
    Needed,
    /// Also those with a retained index.
    Retained,
}

impl ShortForm<'_> {
    /// Returns whether the full region states the fixed indices of a dimension.
    fn is_retained(&self, dimension: usize) -> bool {
        self.names_fixed || self.access.interpretation.dimension(dimension).uses_fixed
    }

    /// Returns the index of the last read in a dimension, if all reads have fixed indices there.
    fn fixed_index(&self, dimension: usize) -> Option<DecodedIndex> {
        let indices = self.access.reads.iter().map(|read| read.offsets[dimension].map(DecodedIndex::decode));
        indices.map(|index| index.filter(|index| index.direction().is_none())).reduce(Option::and).flatten()
    }

    fn is_named(&self, dimension: usize) -> bool {
        if self.naming == Naming::Nothing {
            return false;
        }
        let needs_index = match self.fixed_index(dimension) {
            Some(DecodedIndex::Named(_)) => self.naming == Naming::Retained,
            // `pointed` allows any numbers as fixed indices, so `a(i,2)` would pass for `a(i,1)`.
            Some(_) => true,
            None => false,
        };
        needs_index && self.is_retained(dimension) || !is_implied(self.access, dimension)
    }

    /// Returns the result of [`implied_components`], unless `check` would understand this form differently.
    fn components(&self, computation: &Computation, index: usize) -> Option<Vec<Option<Component<Interval>>>> {
        let rank = self.access.default_dimensions.len();
        let mut interpretation = self.access.interpretation.with_all_offsets(rank);
        for dimension in (0..rank).filter(|&dimension| self.is_named(dimension)) {
            interpretation.dimensions[dimension].uses_offsets = self.fixed_index(dimension).is_none();
            interpretation.dimensions[dimension].uses_fixed = self.is_retained(dimension);
        }
        // Any form names the neighbours, and `check` then relates their constants to those of the left side.
        for (dimension, usage) in interpretation.dimensions.iter_mut().enumerate() {
            let has_neighbour = offsets(self.access, dimension).into_iter().flatten().any(|offset| offset != 0);
            usage.relates_constants = has_neighbour && self.access.kind == ComputationKind::Stencil;
        }
        let measured = measured_as(computation, index, self.access, &interpretation)?;
        if measured.kind != self.access.kind || measured.has_unlike_statements {
            return None;
        }

        let mut components = Vec::new();
        for (dimension, pointed) in measured.pointed_components().into_iter().enumerate() {
            let measured_codes = codes(&measured, dimension);
            let is_named = self.is_named(dimension);
            if !is_named && let Some(fixed) = self.fixed_index(dimension) {
                // `pointed` cannot stand for one of several retained indices.
                let is_one_of_several = self.is_retained(dimension)
                    && codes(self.access, dimension).iter().any(|&code| code != fixed.encode());
                if is_one_of_several || !allows_all(pointed, &measured_codes) {
                    return None;
                }
                let meaning = if self.is_retained(dimension) {
                    Component::Within(Interval::from_index(fixed))
                } else {
                    Component::Unconstrained
                };
                components.push(Some(meaning));
            } else if codes(self.access, dimension) == measured_codes {
                components.push(if is_named { None } else { Some(pointed) });
            } else {
                return None;
            }
        }
        Some(components)
    }
}

/// Returns the reads of an array as `check` measures them under an interpretation. The result may lack the classified
/// reads.
pub(super) fn measured_as<'a>(
    computation: &Computation,
    index: usize,
    access: &'a ArrayAccess,
    interpretation: &Interpretation,
) -> Option<Cow<'a, ArrayAccess>> {
    if !computation.has_interpretations(index) {
        return Some(Cow::Borrowed(access));
    }
    computation.measure(index, interpretation).ok().map(Cow::Owned)
}

/// Returns whether a slip in a dimension is caught although a short form does not say whether it is free or fixed, or
/// at which index. That is so if it follows the left side, or if two references must agree.
pub(super) fn is_implied(access: &ArrayAccess, dimension: usize) -> bool {
    let index = |read: &RelativeRead| read.offsets[dimension].map(DecodedIndex::decode);
    let first = &access.reads[0];
    let is_fixed = |read: &RelativeRead| index(read).is_some_and(|index| index.direction().is_none());
    if access.reads.iter().any(is_fixed) {
        let is_uniform = access.reads.iter().all(|read| index(read) == index(first));
        // In an `access`, only the name of an index shows which dimension it belongs to.
        let is_named = access.interpretation.dimension(dimension).uses_fixed;
        return has_two_references(access)
            && if is_named {
                is_uniform && access.kind == ComputationKind::Stencil
            } else {
                access.reads.iter().all(is_fixed)
            };
    }

    // Without a dimension of the left side to follow, `a(i,1)` would pass for `a(i,j)`.
    let is_free = |read: &RelativeRead| index(read) == Some(DecodedIndex::Offset(Direction::Free, 0));
    let is_bound = access.default_dimensions[dimension].is_some() && !access.reads.iter().all(is_free);
    is_bound || has_two_references(access) || access.reads.iter().any(|read| index(read).is_none())
}

pub(super) fn has_two_references(access: &ArrayAccess) -> bool {
    access.reads.iter().any(|read| read.span != access.reads[0].span)
}

/// Returns the encoded index of each read in a dimension (from 0).
pub(super) fn codes(access: &ArrayAccess, dimension: usize) -> Offsets {
    access.reads.iter().map(|read| read.offsets[dimension]).collect()
}

/// Returns the offset of each read in a dimension (from 0), or `None` for a fixed or unknown index.
pub(super) fn offsets(access: &ArrayAccess, dimension: usize) -> Offsets {
    to_paper_model(&codes(access, dimension))
}

/// Returns whether some encoded indices are all known, and within a component.
pub(super) fn allows_all(component: Component<Interval>, codes: &Offsets) -> bool {
    codes.iter().all(|code| code.is_some_and(|code| component.map(Interval::to_integers).contains(code)))
}
