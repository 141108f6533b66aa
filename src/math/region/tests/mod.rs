//! Tests of the region algebra: examples with known answers, and algebraic laws.

#[path = "../../../../tests/common/timeout.rs"]
mod timeout;

mod examples;
mod extended;
mod laws;

use super::simplify::combinations;
use super::{
    Component, DecodedIndex, Direction, Extent, InferredRegions, Interval, IntervalKind, IntervalScheme,
    RegionLanguage, Scheme, SubscriptScheme, UnionNormalForm, coalesce, infer_regions, join, split,
};

/// Creates a read from one offset per dimension. `None` is an absolute index.
fn read(offsets: &[Option<i64>]) -> SubscriptScheme {
    Scheme::new(offsets.iter().map(|offset| offset.map_or(Component::Unconstrained, Component::Within)).collect())
}

/// Creates a read from each vector of offsets.
fn points<const N: usize>(offsets: &[[i64; N]]) -> Vec<SubscriptScheme> {
    offsets.iter().map(|point| read(&point.map(Some))).collect()
}

/// Formats the regions that are inferred from some reads. Bounds are separated by `<=`.
fn inferred_text(reads: &[SubscriptScheme], language: RegionLanguage) -> String {
    match infer_regions(reads, language) {
        InferredRegions::Exact(union) => text(&union),
        InferredRegions::Bounds { at_least, at_most } => {
            format!("{} <= {}", at_least.as_ref().map(text).unwrap_or_default(), text(&at_most))
        }
        InferredRegions::Nothing => "nothing".to_owned(),
    }
}

/// Returns a sequence of numbers that looks random and is the same on every run.
fn pseudo_random(seed: u64) -> impl FnMut(u64) -> i64 {
    let mut state = seed.wrapping_mul(0x9e37_79b9_7f4a_7c15) | 1;
    move |limit| {
        state ^= state << 13;
        state ^= state >> 7;
        state ^= state << 17;
        (state % limit) as i64
    }
}

/// Returns whether the inferred upper bound, if there is one, contains every read.
fn has_sound_upper_bound(reads: &[SubscriptScheme], language: RegionLanguage) -> bool {
    let point = |read: &SubscriptScheme| -> Vec<i64> {
        read.components.iter().map(|component| component.constraint().copied().unwrap_or(99_999)).collect()
    };
    match infer_regions(reads, language) {
        InferredRegions::Exact(at_most) | InferredRegions::Bounds { at_most, .. } => {
            reads.iter().all(|read| at_most.contains(&point(read)))
        }
        InferredRegions::Nothing => true,
    }
}

/// The indices on which a test compares sets by brute force, in each dimension.
struct Window(Vec<i64>);

impl Window {
    fn points(&self, rank: usize) -> Vec<Vec<i64>> {
        combinations(std::iter::repeat_n(self.0.clone(), rank))
    }

    fn is_subset<A: Extent, B: Extent>(&self, left: &UnionNormalForm<A>, right: &UnionNormalForm<B>) -> bool {
        self.points(left.rank()).iter().all(|point| !left.contains(point) || right.contains(point))
    }

    fn is_same_set<A: Extent, B: Extent>(&self, left: &UnionNormalForm<A>, right: &UnionNormalForm<B>) -> bool {
        self.points(left.rank()).iter().all(|point| left.contains(point) == right.contains(point))
    }

    fn assert_normal_forms_keep(&self, union: &UnionNormalForm<Interval>) {
        assert!(self.is_same_set(union, &union.to_index()));
        assert!(self.is_same_set(union, &union.clone().drop_subsumed()));
        assert!(self.is_same_set(union, &join(union.clone())));
        assert!(self.is_same_set(union, &coalesce(union.to_index())));
        assert!(coalesce(union.to_index()).schemes().len() <= union.schemes().len());
        let split_union = UnionNormalForm::new(union.rank(), join(union.clone()).schemes().iter().flat_map(split));
        assert!(self.is_same_set(union, &split_union) && split_union.constraints().all(Interval::is_printable));
    }

    /// Returns the maximal products of some intervals that lie inside a set.
    fn products_inside<T: Extent>(
        &self,
        union: &UnionNormalForm<T>,
        intervals: Vec<Interval>,
    ) -> UnionNormalForm<Interval> {
        let components: Vec<_> =
            intervals.into_iter().map(Component::Within).chain([Component::Unconstrained]).collect();
        let products = combinations(std::iter::repeat_n(components, union.rank()));
        let outside_points: Vec<_> =
            self.points(union.rank()).into_iter().filter(|point| !union.contains(point)).collect();
        let is_inside = |product: &IntervalScheme| !outside_points.iter().any(|point| product.contains(point));
        UnionNormalForm::new(union.rank(), products.into_iter().map(Scheme::new).filter(is_inside)).drop_subsumed()
    }

    /// Checks that no products of some intervals denote a union with fewer products, or with as many products and fewer
    /// constants.
    fn assert_minimal(&self, union: &UnionNormalForm<Interval>, intervals: Vec<Interval>) {
        let products = self.products_inside(union, intervals);
        let points: Vec<_> = self.points(union.rank()).into_iter().filter(|point| union.contains(point)).collect();
        let fewest = |count| fewest_constants(&points, products.schemes(), count);
        let count = union.schemes().len();
        assert_eq!(count.checked_sub(1).and_then(fewest), None, "{} is too long", text(union));
        assert_eq!(fewest(count), Some(union.constraints().count()), "{}", text(union));
    }
}

/// Returns the fewest region constants with which `count` of the given products cover all `points`, or `None` if there
/// is no such cover.
fn fewest_constants(points: &[Vec<i64>], products: &[IntervalScheme], count: usize) -> Option<usize> {
    let Some(first) = points.first() else { return Some(0) };
    let next = count.checked_sub(1)?;
    let constants_with = |product: &IntervalScheme| {
        let rest: Vec<_> = points.iter().filter(|point| !product.contains(point)).cloned().collect();
        Some(fewest_constants(&rest, products, next)? + product.constant_count())
    };
    products.iter().filter(|product| product.contains(first)).filter_map(constants_with).min()
}

/// Returns the intervals of the paper's region constants, up to a depth.
fn paper_intervals(max_depth: i64) -> Vec<Interval> {
    let bounds = (0..=max_depth).flat_map(|depth| [(-depth, 0), (0, depth), (-depth, depth)]);
    let intervals =
        bounds.flat_map(|(lower, upper)| [true, false].map(|contains_zero| Interval::new(lower, upper, contains_zero)));
    intervals.flatten().collect()
}

/// Formats a union. Each dimension is P, B, F or C with its depth, and `o` if nonpointed; S with amount and depth; X
/// with a fixed index or `?`; or `*` if unconstrained. The suffix `>p` means along dimension p of the left side, and
/// `>` means free.
fn text(union: &UnionNormalForm<Interval>) -> String {
    union.schemes().iter().map(scheme_text).collect::<Vec<_>>().join(" + ")
}

fn scheme_text(scheme: &IntervalScheme) -> String {
    let factor = |component: &Component<Interval>| match component {
        Component::Unconstrained => "*".to_owned(),
        Component::Within(interval) => interval_text(interval),
    };
    scheme.components.iter().map(factor).collect::<Vec<_>>().join("")
}

fn interval_text(interval: &Interval) -> String {
    let hole = if interval.contains_zero() { "" } else { "o" };
    let set = match interval.kind() {
        IntervalKind::Pointed => "P".to_owned(),
        IntervalKind::Backward => format!("B{}{hole}", interval.depth()),
        IntervalKind::Forward => format!("F{}{hole}", interval.depth()),
        IntervalKind::Centered => format!("C{}{hole}", interval.depth()),
        IntervalKind::Asymmetric => format!("[{}..{}]{hole}", interval.lower(), interval.upper()),
        IntervalKind::Shifted if interval.depth() == 0 => format!("S({})", interval.shift()),
        IntervalKind::Shifted => format!("S({},{})", interval.shift(), interval.depth()),
        IntervalKind::Fixed => match interval.fixed_index() {
            Some(DecodedIndex::Fixed(value)) => format!("X({value})"),
            Some(DecodedIndex::UnknownFixed) => "X?".to_owned(),
            index => format!("{index:?}"),
        },
    };
    match interval.direction() {
        Some(Direction::Along(dimension)) => format!("{set}>{dimension}"),
        Some(Direction::Free) => format!("{set}>"),
        Some(Direction::Usual) | None => set,
    }
}
