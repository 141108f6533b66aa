//! Tests the laws of inclusion, intersection and inference against brute force on a small range of offsets.

use super::{Window, paper_intervals, read, text};
use crate::Budget;
use crate::region::{
    Component, DecodedIndex, InferredRegions, Interval, IntervalScheme, RegionLanguage, Scheme, SubscriptScheme,
    UnionNormalForm, infer_regions, shortest_cover,
};
use proptest::prelude::*;

/// Returns a window that extends one step beyond the generated offsets.
fn window() -> Window {
    Window(Vec::from_iter(-3..=3))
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

fn specification(rank: usize, max_terms: usize) -> impl Strategy<Value = UnionNormalForm<Interval>> {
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
        for point in window().points(scheme.rank()).iter().filter(|point| scheme.contains(point)) {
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
            for point in window().points(a.rank()) {
                let is_reported = uncovered.as_ref().is_some_and(|part| part.contains(&point));
                prop_assert!(!is_reported || minuend.contains(&point) && !subtrahend.contains(&point));
            }
            prop_assert_eq!(uncovered.is_none(), window().is_subset(minuend, subtrahend));
        }
    }

    #[test]
    fn normal_forms_keep_the_set(union in spec_of_any_rank()) {
        window().assert_normal_forms_keep(&union);
    }

    #[test]
    fn subsumption_is_inclusion((a, b) in (1usize..=3).prop_flat_map(|rank| (product(rank), product(rank)))) {
        let (left, right) = (UnionNormalForm::new(a.rank(), [a.clone()]), UnionNormalForm::new(a.rank(), [b.clone()]));
        prop_assert_eq!(a.is_subset(&b), window().is_subset(&left, &right));
        prop_assert_eq!(a.is_subset(&b), a.map(Interval::to_integers).is_subset(&b.map(Interval::to_integers)));
        prop_assert_eq!(a.intersection(&b), b.intersection(&a));
        prop_assert_eq!(a.overlaps(&b), a.intersection(&b).is_some());
        prop_assert_eq!(a.is_subset(&b), a.intersection(&b).as_ref() == Some(&a));
        let common = UnionNormalForm::new(a.rank(), a.intersection(&b));
        for point in window().points(a.rank()) {
            prop_assert_eq!(common.contains(&point), a.contains(&point) && b.contains(&point));
        }
    }

    #[test]
    fn elongation_is_the_least_product_around(read in reads(2, 1), other_product in product(2)) {
        let product = elongate(&read[0]);
        let read_set = UnionNormalForm::new(2, read);
        let is_around =
            |product: &IntervalScheme| window().is_subset(&read_set, &UnionNormalForm::new(2, [product.clone()]));
        prop_assert!(is_around(&product));
        prop_assert!(!is_around(&other_product) || product.is_subset(&other_product));
    }

    #[test]
    fn inference_gives_back_every_specification(union in spec_of_any_rank()) {
        let reads = reads_of(&union);
        match infer_regions(&reads, RegionLanguage::Paper) {
            InferredRegions::Exact(regions) => {
                prop_assert!(window().is_same_set(&regions, &union));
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
                prop_assert!(window().is_same_set(&regions, &code));
                vec![regions]
            }
            InferredRegions::Bounds { at_least, at_most } => {
                let lower_bound = at_least.unwrap_or(UnionNormalForm::empty(rank));
                prop_assert!(window().is_subset(&lower_bound, &code) && window().is_subset(&code, &at_most));
                prop_assert!(!window().is_same_set(&lower_bound, &at_most));
                // The bounds are tight. The lower bound contains every printable product inside the code, and the upper
                // bound is the union of the elongated reads.
                prop_assert!(window().is_subset(&window().products_inside(&code, paper_intervals(2)), &lower_bound));
                prop_assert!(window().is_same_set(&at_most, &UnionNormalForm::new(rank, reads.iter().map(elongate))));
                vec![lower_bound, at_most]
            }
            InferredRegions::Nothing => {
                prop_assert!(reads.iter().any(Scheme::is_unconstrained));
                vec![]
            }
        };
        for regions in unions {
            prop_assert!(regions.constraints().all(Interval::is_printable));
            window().assert_minimal(&regions, paper_intervals(2));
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
