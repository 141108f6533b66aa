//! Infers the regions of a specification from the reads of an array.
//!
//! The union of the reads lies between two staircases (see [`super::staircase`]): the greatest one inside it and the
//! least one around it. If they are equal, the union has an exact specification in the paper's language. Otherwise it
//! has one in the extended language (see [`super::cells`]). If that needs too many constants, the two staircases are
//! used as bounds. Each region is written as the fewest products of region constants.

use super::budget::{Budget, Exhausted};
use super::cells::least_products;
use super::cover::least_cover;
use super::integers::IntegerSet;
use super::interval::{Interval, IntervalKind};
use super::line::{DecodedIndex, Direction};
use super::maximal::maximal_products;
use super::scheme::{Component, IntervalScheme, Scheme, SubscriptScheme};
use super::simplify::{coalesce, join, split};
use super::staircase::{Corner, Staircase, Staircases, exact_part};
use super::unf::Unf;
use std::collections::BTreeSet;

/// The stencil regions that are inferred from a set of reads. Each region is a union of products of intervals that
/// region constants can denote, and the products are in printing order.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Inferred {
    /// A region that contains exactly the offsets that are read.
    Exact(Unf<Interval>),
    /// No region denotes the reads exactly, so a lower and an upper bound are given.
    Bounds {
        /// The largest region that contains only offsets that are read, or `None` if that region is empty.
        at_least: Option<Unf<Interval>>,
        /// The smallest region that contains all offsets that are read.
        at_most: Unf<Interval>,
    },
    /// There is no specification, because there are no reads or the reads cover every index in every dimension.
    Nothing,
}

/// The set of available region constants.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum RegionLanguage {
    /// The region constants of the paper. Every read must be an offset from the default loop variable.
    Paper,
    /// The paper's constants plus `shifted`, `fixed`, `along` and `free`. The reads are encoded indices.
    #[default]
    Extended,
}

/// The step limit for normalising the reads and finding the largest products of intervals inside them. Reaching the
/// limit takes about a second.
const SHAPE_STEPS: u64 = 10_000_000;
/// The maximum number of region constants in an exact specification in the extended language. A longer specification is
/// replaced by bounds.
const MAX_CONSTANTS: usize = 24;

/// Infers the regions for the union of some reads of equal rank.
///
/// `Exact(u)` denotes exactly that union. In `Bounds`, `at_least` is a subset and `at_most` is a superset. The result
/// does not depend on the order or repetition of reads, as long as the budget suffices. With hundreds of irregular
/// offsets the budget may run out, and the result is then still correct but longer or weaker.
pub fn infer_regions(reads: &[SubscriptScheme], language: RegionLanguage) -> Inferred {
    let Some(rank) = reads.first().map(Scheme::rank) else { return Inferred::Nothing };
    if reads.iter().any(Scheme::is_every) {
        return Inferred::Nothing;
    }
    let reads = distinct(rank, reads);
    let decode = |code: &i64| match language {
        RegionLanguage::Paper => DecodedIndex::Offset(Direction::Usual, *code),
        RegionLanguage::Extended => DecodedIndex::decode(*code),
    };
    let corner = |read: &&SubscriptScheme| read.components.iter().map(|component| component.map(decode)).collect();
    let corners: Vec<Corner> = reads.iter().map(corner).collect();
    match language {
        RegionLanguage::Paper => BoundingStaircases::new(&corners).regions(rank),
        RegionLanguage::Extended => {
            let union = Unf::new(rank, reads.into_iter().cloned()).to_index();
            extended(rank, &corners, union)
        }
    }
}

/// Returns the fewest products of region constants that denote the same set as `union`, or `None` if the set is empty
/// or the search exceeds its budget.
pub fn shortest(union: &Unf<Interval>) -> Option<Unf<Interval>> {
    let mut budget = Budget::new(SHAPE_STEPS);
    let components = || union.schemes().iter().flat_map(|scheme| &scheme.components);
    let is_shifted = |component: &Component<Interval>| match component {
        Component::Within(interval) => interval.shape() == IntervalKind::Shifted,
        Component::Every => false,
    };
    let regions = if components().any(is_shifted) {
        printable(Unf::new(union.rank(), least_products(&coalesce(union.to_index()), &mut budget).ok()?))
    } else {
        let mut corners = Vec::new();
        for scheme in union.schemes() {
            corners.extend(extreme_corners(scheme, &mut budget).ok()?);
        }
        let staircase = Staircase::around(corners, &mut budget).ok()?;
        least_regions(union.rank(), staircase.corners(), &mut budget).ok()?
    };
    (!regions.is_empty()).then_some(regions)
}

/// Infers regions in the extended language, which adds `shifted`, `fixed`, `along` and `free`. If an offset is too
/// large to encode, the result is a pair of bounds.
fn extended(rank: usize, corners: &[Corner], union: Unf<IntegerSet>) -> Inferred {
    let bounds = BoundingStaircases::new(corners);
    let has_integer = |component: &Component<DecodedIndex>| match component {
        Component::Within(index) => index.code().is_some(),
        Component::Every => true,
    };
    if !bounds.are_same && corners.iter().flatten().all(has_integer) {
        let products = least_products(&coalesce(union), &mut Budget::new(SHAPE_STEPS));
        let exact = products.map(|products| printable(Unf::new(rank, products)));
        if let Some(exact) = exact.ok().filter(|regions| !is_long(regions)) {
            return Inferred::Exact(exact);
        }
    }
    let inferred = bounds.regions(rank);
    match inferred {
        Inferred::Exact(regions) if is_long(&regions) && corners.iter().any(has_known_fixed) => {
            without_fixed(rank, corners, Some(regions.clone()), regions)
        }
        Inferred::Bounds { at_least, at_most } => without_fixed(rank, corners, at_least, at_most),
        Inferred::Exact(_) | Inferred::Nothing => inferred,
    }
}

/// Shortens a bound that has too many region constants, by ignoring the values of fixed indices. The lower bound drops
/// the reads with a known fixed index, and the upper bound replaces that index by any fixed index.
fn without_fixed(rank: usize, corners: &[Corner], at_least: Option<Unf<Interval>>, at_most: Unf<Interval>) -> Inferred {
    let is_too_long = |regions: &Unf<Interval>| is_long(regions) && corners.iter().any(has_known_fixed);
    let at_least = if at_least.as_ref().is_some_and(is_too_long) {
        let remaining_corners: Vec<Corner> =
            corners.iter().filter(|corner| !has_known_fixed(corner)).cloned().collect();
        BoundingStaircases::new(&remaining_corners).at_least(rank)
    } else {
        at_least
    };
    let at_most = if is_too_long(&at_most) {
        let generalise = |component: &Component<DecodedIndex>| match component {
            Component::Within(DecodedIndex::Fixed(_) | DecodedIndex::Named(_)) => {
                Component::Within(DecodedIndex::SomeFixed)
            }
            Component::Within(DecodedIndex::Offset(..) | DecodedIndex::SomeFixed) | Component::Every => *component,
        };
        let corners: BTreeSet<Corner> = corners.iter().map(|corner| corner.iter().map(generalise).collect()).collect();
        BoundingStaircases::new(&corners.into_iter().collect::<Vec<_>>()).at_most(rank)
    } else {
        at_most
    };
    Inferred::Bounds { at_least, at_most }
}

/// Returns whether a read has a fixed index with a known value or name.
fn has_known_fixed(read: &Corner) -> bool {
    read.iter().any(|component| matches!(component, Component::Within(DecodedIndex::Fixed(_) | DecodedIndex::Named(_))))
}

/// Returns whether a region has too many region constants to be readable.
fn is_long(regions: &Unf<Interval>) -> bool {
    regions.schemes().iter().map(IntervalScheme::constants).sum::<usize>() > MAX_CONSTANTS
}

/// The largest staircase inside a set of reads, and the smallest staircase around it. A staircase is a union of
/// products of intervals that touch the origin or are fixed.
struct BoundingStaircases {
    inside: Vec<Corner>,
    around: Vec<Corner>,
    /// Whether the two staircases are equal, and therefore equal to the union of the reads.
    are_same: bool,
    budget: Budget,
}

impl BoundingStaircases {
    /// Computes the largest staircase inside the reads and the smallest staircase around them.
    fn new(reads: &[Corner]) -> Self {
        let mut budget = Budget::new(SHAPE_STEPS);
        let outer_staircase = Staircase::around(reads.iter().cloned(), &mut budget);
        let (inner_corners, is_complete) = match part_inside(reads, &mut budget) {
            Ok(staircase) => (staircase.corners().to_vec(), true),
            Err(Exhausted) => (reads.iter().filter(|read| touches_origin(read)).cloned().collect(), false),
        };
        let outer_corners =
            outer_staircase.map_or_else(|Exhausted| reads.to_vec(), |staircase| staircase.corners().to_vec());
        let are_same = inner_corners == outer_corners && is_complete;
        BoundingStaircases { inside: inner_corners, around: outer_corners, are_same, budget }
    }

    fn at_least(&mut self, rank: usize) -> Option<Unf<Interval>> {
        (!self.inside.is_empty()).then(|| regions(rank, &self.inside, &mut self.budget))
    }

    fn at_most(&mut self, rank: usize) -> Unf<Interval> {
        regions(rank, &self.around, &mut self.budget)
    }

    fn regions(mut self, rank: usize) -> Inferred {
        if self.are_same {
            return Inferred::Exact(self.at_most(rank));
        }
        let at_least = self.at_least(rank);
        Inferred::Bounds { at_least, at_most: self.at_most(rank) }
    }
}

/// Sorts the reads, and drops each read whose elements another read already covers. Only a read with an unconstrained
/// dimension or an unknown fixed index can cover another.
fn distinct(rank: usize, reads: &[SubscriptScheme]) -> Vec<&SubscriptScheme> {
    let same_rank_reads = reads.iter().filter(|read| read.rank() == rank);
    let distinct: BTreeSet<&SubscriptScheme> = same_rank_reads.collect();
    let is_several = |component: &Component<i64>| match component {
        Component::Within(code) => DecodedIndex::decode(*code) == DecodedIndex::SomeFixed,
        Component::Every => true,
    };
    let covering_reads: Vec<_> =
        distinct.iter().copied().filter(|read| read.components.iter().any(is_several)).collect();
    let is_outermost = |read: &&SubscriptScheme| {
        !covering_reads.iter().any(|covering_read| covering_read != read && read.is_subset(covering_read))
    };
    distinct.iter().copied().filter(is_outermost).collect()
}

/// Returns whether every offset of a read is -1, 0 or 1, so that extending the read to the origin adds no elements.
fn touches_origin(read: &Corner) -> bool {
    let is_near = |component: &Component<DecodedIndex>| match component {
        Component::Within(DecodedIndex::Offset(_, value)) => (-1..=1).contains(value),
        Component::Within(DecodedIndex::Fixed(_) | DecodedIndex::Named(_) | DecodedIndex::SomeFixed)
        | Component::Every => true,
    };
    read.iter().all(is_near)
}

/// Returns the largest staircase that is a subset of the reads. No read may cover the elements of another read.
fn part_inside(reads: &[Corner], budget: &mut Budget) -> Result<Staircase, Exhausted> {
    if reads.iter().all(touches_origin) {
        Staircase::around(reads.iter().cloned(), budget)
    } else {
        exact_part(reads, budget)
    }
}

/// Returns the corners of a product of intervals: every vector that has an end of the interval, or the origin if
/// included, in each dimension.
fn extreme_corners(scheme: &IntervalScheme, budget: &mut Budget) -> Result<Vec<Corner>, Exhausted> {
    let mut corners: Vec<Corner> = vec![Vec::new()];
    for component in &scheme.components {
        let values: Vec<Component<DecodedIndex>> = match component {
            Component::Within(interval) => interval.extremes().map(Component::Within).collect(),
            Component::Every => vec![Component::Every],
        };
        budget.spend(corners.len() * values.len())?;
        let extended =
            corners.iter().flat_map(|corner| values.iter().map(|value| [corner.as_slice(), &[*value]].concat()));
        corners = extended.collect();
    }
    Ok(corners)
}

/// Covers the staircase with these corners by as few products as possible. If the budget runs out, the cover may have
/// more products.
fn regions(rank: usize, corners: &[Corner], budget: &mut Budget) -> Unf<Interval> {
    least_regions(rank, corners, budget).unwrap_or_else(|Exhausted| {
        let reaching = |component: &Component<DecodedIndex>| component.map(|index| Interval::reaching(*index));
        let elongated = corners.iter().map(|corner| Scheme::new(corner.iter().map(reaching).collect()));
        printable(Unf::new(rank, elongated))
    })
}

fn least_regions(rank: usize, corners: &[Corner], budget: &mut Budget) -> Result<Unf<Interval>, Exhausted> {
    let staircase = Staircase::around(corners.iter().cloned(), budget)?;
    let products = maximal_products(&mut Staircases, &staircase, rank, budget)?;
    let corners = staircase.corners();
    let covers = |product: usize, corner: usize| {
        products[product].components.iter().zip(&corners[corner]).all(|(component, value)| match (component, value) {
            (Component::Every, _) => true,
            (Component::Within(interval), Component::Within(index)) => interval.holds_place(*index),
            (Component::Within(_), Component::Every) => false,
        })
    };
    Ok(printable(Unf::new(rank, least_cover(corners.len(), &products, covers, budget)?)))
}

/// Rewrites a union so that region constants can denote each of its intervals. Products that differ in one dimension
/// are joined, and then asymmetric intervals are split. So `[-2..1]` becomes `backward` plus `forward`, and not an
/// overlapping `backward` and `centered`. If the union is a smallest cover, its number of products is preserved.
fn printable(union: Unf<Interval>) -> Unf<Interval> {
    let rank = union.rank();
    Unf::new(rank, join(union).schemes().iter().flat_map(split)).drop_subsumed()
}
