//! Tests the laws of inclusion, intersection and inference against brute force on a small range of offsets.

use super::{read, text};
use crate::Budget;
use crate::region::simplify::combinations;
use crate::region::{
    Component, DecodedIndex, InferredRegions, Interval, IntervalScheme, RegionLanguage, Scheme, SubscriptScheme,
    UnionNormalForm, coalesce, infer_regions, join, shortest_cover, split,
};
use proptest::prelude::*;

/// Every vector with components in `-reach..=reach`.
pub(crate) fn window(rank: usize, reach: i64) -> Vec<Vec<i64>> {
    combinations(std::iter::repeat_n(Vec::from_iter(-reach..=reach), rank))
}

/// Extends a read to the origin in each dimension, so that offset 3 becomes the interval `[1..3]`.
fn elongate(read: &SubscriptScheme) -> IntervalScheme {
    read.map(|&code| Interval::spanning_to(DecodedIndex::decode(code)))
}

fn printable_interval() -> impl Strategy<Value = Interval> {
    let sides = prop_oneof![Just((1, 0)), Just((0, 1)), Just((1, 1))];
    let constant = (sides, 1i64..=2, any::<bool>());
    prop_oneof![
        1 => Just(Interval::ORIGIN),
        3 => constant.prop_map(|((below, above), depth, contains_zero)| {
            Interval::new(-below * depth, above * depth, contains_zero).expect("depth is at least 1")
        }),
    ]
}

fn product(rank: usize) -> impl Strategy<Value = IntervalScheme> {
    let component =
        prop_oneof![1 => Just(Component::Unconstrained), 3 => printable_interval().prop_map(Component::Within)];
    prop::collection::vec(component, rank).prop_map(Scheme::new)
}

pub(crate) fn specification(rank: usize, max_terms: usize) -> impl Strategy<Value = UnionNormalForm<Interval>> {
    prop::collection::vec(product(rank), 1..=max_terms).prop_map(move |terms| UnionNormalForm::new(rank, terms))
}

pub(crate) fn reads(rank: usize, max_count: usize) -> impl Strategy<Value = Vec<SubscriptScheme>> {
    let offset = prop_oneof![1 => Just(None), 12 => (-2i64..=2).prop_map(Some)];
    prop::collection::vec(prop::collection::vec(offset, rank), 1..=max_count)
        .prop_map(|reads| reads.iter().map(|offsets| read(offsets)).collect())
}

/// Returns the reads of code that implements a region exactly: an absolute index in each unconstrained dimension, and
/// every offset in the other dimensions.
fn reads_of(union: &UnionNormalForm<Interval>) -> Vec<SubscriptScheme> {
    let mut reads = Vec::new();
    for scheme in union.schemes() {
        for point in window(scheme.rank(), 3).iter().filter(|point| scheme.contains(point)) {
            let offsets: Vec<_> = scheme
                .components
                .iter()
                .zip(point)
                .map(|(component, offset)| (!component.is_unconstrained()).then_some(*offset))
                .collect();
            reads.push(read(&offsets));
        }
    }
    reads
}

fn is_same_set<A: crate::region::Extent, B: crate::region::Extent>(
    left: &UnionNormalForm<A>,
    right: &UnionNormalForm<B>,
) -> bool {
    window(left.rank(), 3).iter().all(|point| left.contains(point) == right.contains(point))
}

fn is_subset<A: crate::region::Extent, B: crate::region::Extent>(
    left: &UnionNormalForm<A>,
    right: &UnionNormalForm<B>,
) -> bool {
    window(left.rank(), 3).iter().all(|point| !left.contains(point) || right.contains(point))
}

pub(crate) fn all_printable(union: &UnionNormalForm<Interval>) -> bool {
    let printable = |component: &Component<Interval>| match component {
        Component::Within(interval) => interval.is_printable(),
        Component::Unconstrained => true,
    };
    union.schemes().iter().all(|scheme| scheme.components.iter().all(printable))
}

/// Returns the products that lie inside the set that `contains` defines, using only intervals that a region constant of
/// depth at most 2 denotes.
fn products_inside(rank: usize, contains: impl Fn(&[i64]) -> bool) -> Vec<IntervalScheme> {
    let bounds = (0..=2i64).flat_map(|depth| [(-depth, 0), (0, depth), (-depth, depth)]);
    let intervals = bounds
        .flat_map(|(lower, upper)| [true, false].map(|contains_zero| Interval::new(lower, upper, contains_zero)))
        .flatten();
    let components: Vec<_> = intervals.map(Component::Within).chain([Component::Unconstrained]).collect();
    let products = combinations(std::iter::repeat_n(components, rank));
    let points = window(rank, 3);
    let lies_inside = |product: &IntervalScheme| points.iter().all(|point| !product.contains(point) || contains(point));
    let mut contained_products: Vec<_> = products.into_iter().map(Scheme::new).filter(lies_inside).collect();
    contained_products.sort();
    contained_products.dedup();
    contained_products
}

/// Whether `count` products can cover the points, found by trying every candidate for the first uncovered point.
fn is_coverable(points: &[Vec<i64>], products: &[IntervalScheme], count: usize) -> bool {
    let Some(first) = points.first() else { return true };
    count > 0
        && products.iter().filter(|product| product.contains(first)).any(|product| {
            let rest: Vec<_> = points.iter().filter(|point| !product.contains(point)).cloned().collect();
            is_coverable(&rest, products, count - 1)
        })
}

fn spec_of_any_rank() -> impl Strategy<Value = UnionNormalForm<Interval>> {
    prop_oneof![specification(1, 4), specification(2, 4), specification(3, 4), specification(4, 3)]
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(150))]


    #[test]
    fn an_uncovered_part_is_found_if_there_is_one((a, b) in (1usize..=3).prop_flat_map(|rank| (specification(rank, 4), reads(rank, 8)))) {
        let (left, right) = (a.to_index(), UnionNormalForm::new(a.rank(), b).to_index());
        for (minuend, subtrahend) in [(&left, &right), (&right, &left), (&left, &left)] {
            let uncovered = minuend.find_uncovered(subtrahend, &mut Budget::new(1_000_000)).expect("small");
            for point in window(a.rank(), 3) {
                let is_reported = uncovered.as_ref().is_some_and(|part| part.contains(&point));
                prop_assert!(!is_reported || minuend.contains(&point) && !subtrahend.contains(&point));
            }
            prop_assert_eq!(uncovered.is_none(), is_subset(minuend, subtrahend));
        }
    }

    #[test]
    fn normal_forms_keep_the_set(union in spec_of_any_rank()) {
        prop_assert!(is_same_set(&union, &union.to_index()));
        prop_assert!(is_same_set(&union, &union.clone().drop_subsumed()));
        prop_assert!(is_same_set(&union, &join(union.clone())));
        prop_assert!(is_same_set(&union, &coalesce(union.to_index())));
        let split_union = UnionNormalForm::new(union.rank(), join(union.clone()).schemes().iter().flat_map(split));
        prop_assert!(is_same_set(&union, &split_union) && all_printable(&split_union));
        prop_assert!(coalesce(union.to_index()).schemes().len() <= union.schemes().len());
    }

    #[test]
    fn subsumption_is_inclusion((a, b) in (1usize..=3).prop_flat_map(|rank| (product(rank), product(rank)))) {
        let (left, right) = (UnionNormalForm::new(a.rank(), [a.clone()]), UnionNormalForm::new(a.rank(), [b.clone()]));
        prop_assert_eq!(a.is_subset(&b), is_subset(&left, &right));
        prop_assert_eq!(a.is_subset(&b), a.map(Interval::to_integers).is_subset(&b.map(Interval::to_integers)));
        prop_assert_eq!(a.intersection(&b), b.intersection(&a));
        prop_assert_eq!(a.overlaps(&b), a.intersection(&b).is_some());
        prop_assert_eq!(a.is_subset(&b), a.intersection(&b).as_ref() == Some(&a));
        let common = UnionNormalForm::new(a.rank(), a.intersection(&b));
        for point in window(a.rank(), 3) {
            prop_assert_eq!(common.contains(&point), a.contains(&point) && b.contains(&point));
        }
    }

    #[test]
    fn elongation_is_the_least_product_around(read in reads(2, 1), other_product in product(2)) {
        let point = read[0].map(|offset| *offset);
        let read_set = UnionNormalForm::new(2, [point]);
        let product = elongate(&read[0]);
        prop_assert!(is_subset(&read_set, &UnionNormalForm::new(2, [product.clone()])));
        prop_assert!(!is_subset(&read_set, &UnionNormalForm::new(2, [other_product.clone()])) || product.is_subset(&other_product));
    }

    #[test]
    fn inference_gives_back_every_specification(union in spec_of_any_rank()) {
        let reads = reads_of(&union);
        match infer_regions(&reads, RegionLanguage::Paper) {
            InferredRegions::Exact(regions) => {
                prop_assert!(is_same_set(&regions, &union));
                prop_assert!(regions.schemes().len() <= union.schemes().len());
                prop_assert_eq!(shortest_cover(&union), Some(regions));
            }
            InferredRegions::Nothing => prop_assert!(union.schemes().iter().any(Scheme::is_unconstrained)),
            result => prop_assert!(false, "{:?} for {}", result, text(&union)),
        }
    }

    #[test]
    fn inference_is_sound_tight_and_minimal(reads in prop_oneof![reads(1, 6), reads(2, 9)]) {
        let rank = reads[0].rank();
        let code = UnionNormalForm::new(rank, reads.clone());
        let unions = match infer_regions(&reads, RegionLanguage::Paper) {
            InferredRegions::Exact(regions) => {
                prop_assert!(is_same_set(&regions, &code));
                vec![regions]
            }
            InferredRegions::Bounds { at_least, at_most } => {
                let lower_bound = at_least.unwrap_or(UnionNormalForm::empty(rank));
                prop_assert!(is_subset(&lower_bound, &code) && is_subset(&code, &at_most) && !is_same_set(&lower_bound, &at_most));
                // The bounds are tight. The lower bound contains every printable product inside the code, and the upper
                // bound is the union of the elongated reads.
                prop_assert!(products_inside(rank, |point| code.contains(point)).iter().all(|product| is_subset(&UnionNormalForm::new(rank, [product.clone()]), &lower_bound)));
                prop_assert!(is_same_set(&at_most, &UnionNormalForm::new(rank, reads.iter().map(elongate))));
                vec![lower_bound, at_most]
            }
            InferredRegions::Nothing => {
                prop_assert!(reads.iter().any(Scheme::is_unconstrained));
                vec![]
            }
        };
        for regions in unions {
            prop_assert!(all_printable(&regions));
            let products = products_inside(rank, |point| regions.contains(point));
            let points: Vec<_> = window(rank, 3).into_iter().filter(|point| regions.contains(point)).collect();
            let count = regions.schemes().len();
            prop_assert!(count == 0 || !is_coverable(&points, &products, count - 1), "{} is too long", text(&regions));
        }
    }

    #[test]
    fn the_result_depends_on_the_set_only(mut reads in reads(3, 10), seed in any::<u64>()) {
        let first = infer_regions(&reads, RegionLanguage::Paper);
        let turn = (seed as usize) % reads.len();
        reads.rotate_left(turn);
        reads.push(reads[0].clone());
        prop_assert_eq!(infer_regions(&reads, RegionLanguage::Paper), first);
    }
}

#[test]
fn overlapping_constants_unite_as_the_paper_says() {
    for depth in 1..4 {
        let centered = Interval::new(-depth, depth, true).expect("valid");
        let forward = Interval::new(0, depth, true).expect("valid");
        let backward = Interval::new(-depth, 0, true).expect("valid");
        assert_eq!(forward.hull(&backward), Some(centered));
        assert_eq!(Interval::new(0, depth, false).expect("valid").hull(&Interval::ORIGIN), Some(forward));
        assert_eq!(Interval::new(-depth, depth, false).expect("valid").hull(&Interval::ORIGIN), Some(centered));
        assert_eq!(forward.hull(&Interval::new(0, depth, false).expect("valid")), Some(forward));
    }
}
