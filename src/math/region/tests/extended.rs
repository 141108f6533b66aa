//! Tests the extended specification language: offsets away from the origin, offsets with gaps, offsets from several
//! loop variables, and fixed indices.

use super::{Window, has_sound_upper_bound, inferred_text, paper_intervals, points, pseudo_random, read, text};
use crate::Budget;
use crate::region::DecodedIndex::{Fixed, Offset, UnknownFixed};
use crate::region::{
    Component, DecodedIndex, Direction, Extent, InferredRegions, IntegerSet, Interval, MAX_ENCODED_MAGNITUDE, MAX_RANK,
    RegionLanguage, Scheme, SubscriptScheme, UnionNormalForm, infer_regions, shortest_cover,
};
use proptest::prelude::*;

fn usual(offset: i64) -> Option<DecodedIndex> {
    Some(Offset(Direction::Usual, offset))
}

fn along(dimension: usize, offset: i64) -> Option<DecodedIndex> {
    Some(Offset(Direction::Along(dimension), offset))
}

fn free(offset: i64) -> Option<DecodedIndex> {
    Some(Offset(Direction::Free, offset))
}

fn reads_from_indices(reads: &[impl AsRef<[Option<DecodedIndex>]>]) -> Vec<SubscriptScheme> {
    let code = |index: &Option<DecodedIndex>| index.map(|index| index.encode().expect("it has an integer"));
    reads.iter().map(|indices| read(&indices.as_ref().iter().map(code).collect::<Vec<_>>())).collect()
}

fn inferred<const N: usize>(reads: &[[Option<DecodedIndex>; N]]) -> String {
    inferred_text(&reads_from_indices(reads), RegionLanguage::Extended)
}

fn offsets(offsets: &[i64]) -> String {
    inferred_text(&offsets.iter().map(|offset| read(&[Some(*offset)])).collect::<Vec<_>>(), RegionLanguage::Extended)
}

#[test]
fn runs_away_from_the_origin_are_shifted() {
    assert_eq!(offsets(&[2]), "S(2)");
    assert_eq!(offsets(&[-6, -5, -4, -3]), "S(-3,3)");
    assert_eq!(offsets(&[-2, 0, 1]), "F1 + S(-2)");
    assert_eq!(offsets(&[-2, 2, 7, -7]), "S(-7) + S(-2) + S(2) + S(7)");
    assert_eq!(offsets(&[-5, -1, 0, 1, 5]), "C1 + S(-5) + S(5)");
    assert_eq!(offsets(&[0, 4]), "P + S(4)");
    assert_eq!(offsets(&[2, 3, 1]), "F3o");
    assert_eq!(offsets(&[-1, 1, 2, 4, 5]), "B1o + F2o + S(4,1)");
    assert_eq!(offsets(&[-2, -1, 0, 1]), "B2 + F1");
    assert_eq!(offsets(&(1000..9000).collect::<Vec<_>>()), "S(1000,7999)");
    assert_eq!(
        offsets(&[MAX_ENCODED_MAGNITUDE, -MAX_ENCODED_MAGNITUDE]),
        format!("S({}) + S({})", -MAX_ENCODED_MAGNITUDE, MAX_ENCODED_MAGNITUDE)
    );
    // No index has such an offset.
    assert_eq!(offsets(&[i64::MIN, 0]), format!("P <= B{}", i64::MIN.unsigned_abs()));
}

#[test]
fn boxes_are_as_large_as_can_be() {
    let points = |offsets: &[[i64; 2]]| inferred_text(&points(offsets), RegionLanguage::Extended);
    assert_eq!(points(&[[0, 2], [0, -2], [2, 0], [-2, 0]]), "PS(-2) + PS(2) + S(-2)P + S(2)P");
    assert_eq!(points(&[[0, 0], [2, -2], [3, -2], [2, -3], [3, -3]]), "PP + S(2,1)S(-2,1)");
    assert_eq!(points(&[[2, 0], [2, 2], [2, 3]]), "S(2)P + S(2)S(2,1)");
    assert_eq!(points(&[[0, 0], [0, 2], [1, 2], [1, 0], [2, 2]]), "F1P + F2S(2)");
}

#[test]
fn directions_and_fixed_indices_stand_by_themselves() {
    assert_eq!(inferred(&[[usual(0)], [free(0)], [along(2, 0)]]), "P + P>2 + P>");
    assert_eq!(inferred(&[[usual(-1)], [along(2, 1)], [along(2, 0)]]), "B1o + F1>2");
    assert_eq!(inferred(&[[usual(0)], [Some(Fixed(1))], [Some(Fixed(2))]]), "P + X(1) + X(2)");
    assert_eq!(inferred(&[[usual(0)], [Some(Fixed(1))], [Some(UnknownFixed)]]), "P + X?");
    assert_eq!(inferred(&[[Some(Fixed(-3))], [Some(Fixed(0))], [Some(Fixed(1))]]), "X(-3) + X(0) + X(1)");
    assert_eq!(inferred(&[[along(3, 3), along(1, 0)], [along(3, 2), along(1, 0)]]), "S(2,1)>3P>1");
    let reads = [[usual(0), Some(Fixed(1))], [usual(0), usual(0)], [Some(UnknownFixed), usual(0)]];
    assert_eq!(inferred(&reads), "PP + PX(1) + X?P");
    let reads = [[usual(0), Some(Fixed(1))], [usual(1), Some(UnknownFixed)], [usual(2), Some(UnknownFixed)]];
    assert_eq!(inferred(&reads), "F2X(1) + F2oX?");
    let highest = Some(Offset(Direction::Along(MAX_RANK), -1));
    assert_eq!(inferred(&[[highest]]), format!("B1o>{MAX_RANK}"));
}

#[test]
fn a_set_that_needs_too_many_constants_gets_bounds() {
    let irregular: Vec<i64> = (0..30).map(|n| n * n).collect();
    assert_eq!(offsets(&irregular), format!("F1 <= F{}", 29 * 29));
    let symmetric_offsets: Vec<i64> = irregular.iter().flat_map(|offset| [*offset, -offset]).collect();
    assert_eq!(offsets(&symmetric_offsets), format!("C1 <= C{}", 29 * 29));
    let transposed_reads: Vec<_> = irregular.iter().map(|offset| [along(2, *offset)]).chain([[usual(-1)]]).collect();
    assert_eq!(inferred(&transposed_reads), format!("B1o + F1>2 <= B1o + F{}>2", 29 * 29));
    let fixed_reads: Vec<_> = irregular.iter().map(|index| [Some(Fixed(*index))]).chain([[usual(-1)]]).collect();
    assert_eq!(inferred(&fixed_reads), "B1o <= B1o + X?");
    assert_eq!(inferred(&fixed_reads[..24]).split(" + ").count(), 24);
}

#[test]
fn shortest_writes_runs_as_one() {
    let shifted = |offset, depth| Interval::shifted(offset, depth).expect("valid");
    let union_of = |intervals: &[Interval]| {
        UnionNormalForm::new(1, intervals.iter().map(|interval| Scheme::new(vec![Component::Within(*interval)])))
    };
    let union = union_of(&[shifted(4, 2), shifted(2, 0), shifted(3, 0), Interval::ORIGIN, shifted(-2, 0)]);
    assert_eq!(shortest_cover(&union).as_ref().map(text).as_deref(), Some("P + S(-2) + S(2,4)"));
    assert_eq!(shifted(1, 2), Interval::new(0, 3, false).expect("valid"));
    assert_eq!(shifted(-1, 0), Interval::new(-1, 0, false).expect("valid"));
    assert_eq!(shifted(MAX_ENCODED_MAGNITUDE - 1, i64::MAX).size(), 2);
    assert_eq!(Interval::shifted(MAX_ENCODED_MAGNITUDE + 1, 0), None);
    assert_eq!(Interval::shifted(0, 1), None);
}

#[test]
fn irregular_reads_get_sound_bounds() {
    let _limit = super::timeout::time_limit();
    for (rank, count, reach) in [(1, 3000, 5000), (2, 60, 4), (2, 600, 40), (3, 64, 3), (4, 200, 2), (15, 100, 2)] {
        let mut next = pseudo_random(rank + count);
        let mut random_index = || match next(16) {
            0 => None,
            1 => Some(Fixed(next(5))),
            2 => along(1, next(3)),
            _ => usual(next(2 * reach + 1) - reach as i64),
        };
        let reads: Vec<Vec<_>> = (0..count).map(|_| (0..rank).map(|_| random_index()).collect()).collect();
        assert!(has_sound_upper_bound(&reads_from_indices(&reads), RegionLanguage::Extended), "{rank} {count} {reach}");
    }
}

/// Generates an index for a read in these tests, or `None` for an unconstrained dimension.
fn read_index() -> impl Strategy<Value = Option<DecodedIndex>> {
    prop_oneof![
        1 => Just(None),
        12 => (-3i64..=3).prop_map(usual),
        4 => (-1i64..=2).prop_map(|offset| along(2, offset)),
        1 => Just(free(0)),
        3 => (1i64..=2).prop_map(|index| Some(Fixed(index))),
        1 => Just(Some(UnknownFixed)),
    ]
}

fn reads(rank: usize, max_count: usize) -> impl Strategy<Value = Vec<SubscriptScheme>> {
    prop::collection::vec(prop::collection::vec(read_index(), rank), 1..=max_count)
        .prop_map(|reads| reads_from_indices(&reads))
}

/// Returns a window in which any two generated sets differ, unless they are equal.
fn window() -> Window {
    let offsets = (-4..=4).map(usual).chain((-3..=3).map(|offset| along(2, offset))).chain((-1..=1).map(free));
    let fixed_indices = [Fixed(1), Fixed(2), DecodedIndex::named("wall"), UnknownFixed].map(Some);
    Window(offsets.chain(fixed_indices).filter_map(|index| index?.encode()).collect())
}

fn is_covered(left: &UnionNormalForm<IntegerSet>, right: &UnionNormalForm<IntegerSet>) -> bool {
    left.find_uncovered(right, &mut Budget::new(10_000_000)).expect("small").is_none()
}

/// Returns all intervals that these tests can produce and that one region constant denotes.
fn printable_intervals() -> Vec<Interval> {
    let shifts = [(2, 0), (2, 1), (3, 0)].into_iter();
    let shifted_intervals =
        shifts.flat_map(|(offset, depth)| [Interval::shifted(offset, depth), Interval::shifted(-offset, depth)]);
    let offsets: Vec<Interval> = paper_intervals(3).into_iter().chain(shifted_intervals.flatten()).collect();
    let directions = [Direction::Usual, Direction::Along(2), Direction::Free];
    let directed_intervals = directions
        .iter()
        .flat_map(|direction| offsets.iter().filter_map(|interval| interval.with_direction(*direction)));
    directed_intervals.chain([Fixed(1), Fixed(2), UnknownFixed].map(Interval::from_index)).collect()
}

fn interval() -> impl Strategy<Value = Interval> {
    prop::sample::select(printable_intervals())
}

fn specification(rank: usize, max_terms: usize) -> impl Strategy<Value = UnionNormalForm<Interval>> {
    let component = prop_oneof![1 => Just(Component::Unconstrained), 4 => interval().prop_map(Component::Within)];
    let product = prop::collection::vec(component, rank).prop_map(Scheme::new);
    prop::collection::vec(product, 1..=max_terms).prop_map(move |terms| UnionNormalForm::new(rank, terms))
}

proptest! {
    // All products of all constants are tried.
    #![proptest_config(ProptestConfig::with_cases(40))]

    #[test]
    fn inference_is_exact_and_minimal(reads in prop_oneof![reads(1, 7), reads(2, 5)]) {
        let rank = reads[0].rank();
        let code = UnionNormalForm::new(rank, reads.clone());
        match infer_regions(&reads, RegionLanguage::Extended) {
            InferredRegions::Exact(regions) => {
                prop_assert!(window().is_same_set(&regions, &code), "{}", text(&regions));
                prop_assert!(is_covered(&regions.to_index(), &code.to_index()));
                prop_assert!(is_covered(&code.to_index(), &regions.to_index()));
                window().assert_minimal(&regions, printable_intervals());
            }
            InferredRegions::Nothing => prop_assert!(reads.iter().any(Scheme::is_unconstrained)),
            result => prop_assert!(false, "{:?}", result),
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(150))]

    #[test]
    fn regions_that_the_paper_can_express_use_its_constants(reads in (1usize..=3).prop_flat_map(|rank| super::laws::reads(rank, 9))) {
        let paper_regions = infer_regions(&reads, RegionLanguage::Paper);
        let extended_regions = infer_regions(&reads, RegionLanguage::Extended);
        let has_bounds = matches!(paper_regions, InferredRegions::Bounds { .. });
        prop_assert!(has_bounds || paper_regions == extended_regions);
    }

    #[test]
    fn the_result_depends_on_the_set_only(mut reads in reads(3, 8), seed in any::<u64>()) {
        let first = infer_regions(&reads, RegionLanguage::Extended);
        let turn = (seed as usize) % reads.len();
        reads.rotate_left(turn);
        reads.push(reads[0].clone());
        prop_assert_eq!(infer_regions(&reads, RegionLanguage::Extended), first);
    }

    #[test]
    fn bounds_of_many_reads_hold(reads in prop::collection::vec((-9i64..=9, read_index()), 20..40)) {
        let reads = reads.into_iter().map(|(offset, index)| [usual(offset), index]).collect::<Vec<_>>();
        let reads = reads_from_indices(&reads);
        let code = UnionNormalForm::new(2, reads.clone()).to_index();
        let (at_least, at_most) = match infer_regions(&reads, RegionLanguage::Extended) {
            InferredRegions::Exact(regions) => (regions.clone(), regions),
            InferredRegions::Bounds { at_least, at_most } => (at_least.unwrap_or(UnionNormalForm::empty(2)), at_most),
            InferredRegions::Nothing => panic!("every read has an offset"),
        };
        prop_assert!(is_covered(&at_least.to_index(), &code) && is_covered(&code, &at_most.to_index()));
    }

    #[test]
    fn shortest_keeps_the_set(union in prop_oneof![specification(1, 5), specification(2, 4)]) {
        match shortest_cover(&union) {
            Some(cover) => {
                prop_assert!(window().is_same_set(&cover, &union));
                prop_assert!(cover.schemes().len() <= union.schemes().len());
                prop_assert_eq!(shortest_cover(&cover), Some(cover));
            }
            None => prop_assert!(false, "{}", text(&union)),
        }
    }

    #[test]
    fn normal_forms_keep_the_set(union in prop_oneof![specification(1, 5), specification(2, 4)]) {
        window().assert_normal_forms_keep(&union);
    }

    #[test]
    fn intervals_form_a_lattice_with_their_sets((left, right) in (interval(), interval())) {
        let [left_set, right_set] = [left, right].map(|interval| interval.to_integers());
        prop_assert_eq!(left.is_subset(&right), left_set.is_subset(&right_set));
        prop_assert_eq!(left.intersection(&right).map(|common| common.to_integers()), left_set.intersection(&right_set));
        prop_assert_eq!(left == right, left_set == right_set);
        if let Some(hull) = left.hull(&right) {
            prop_assert_eq!(hull.to_integers(), left_set.union(&right_set));
            prop_assert_eq!(right.hull(&left), Some(hull));
        }
        for code in window().0 {
            prop_assert_eq!(left.contains_value(code), left_set.contains(code));
        }
    }
}
