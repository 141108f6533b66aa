//! Tests region inference on the example stencils of the paper, whose specifications are known.

use super::{has_sound_upper_bound, inferred_text, points, pseudo_random, read, text};
use crate::region::Direction::Usual;
use crate::region::{Component, Interval, RegionLanguage, Scheme, SubscriptScheme, UnionNormalForm, shortest_cover};

fn inferred(reads: &[SubscriptScheme]) -> String {
    inferred_text(reads, RegionLanguage::Paper)
}

fn one_dimension(offsets: &[i64]) -> String {
    inferred(&offsets.iter().map(|offset| read(&[Some(*offset)])).collect::<Vec<_>>())
}

#[test]
fn one_dimension_is_read_off() {
    assert_eq!(one_dimension(&[0]), "P");
    assert_eq!(one_dimension(&[0, 1, 0]), "F1");
    assert_eq!(one_dimension(&[-1]), "B1o");
    assert_eq!(one_dimension(&[-2, -1, 2, 1]), "C2o");
    assert_eq!(one_dimension(&[-2, -1, 0, 2, 1]), "C2");
}

#[test]
fn an_asymmetric_interval_is_split_at_the_origin() {
    assert_eq!(one_dimension(&[-2, -1, 0, 1]), "B2 + F1");
    assert_eq!(one_dimension(&[-1, 1, 2]), "B1o + F2o");
    let square: Vec<_> = (-2..=1).flat_map(|i| (-2..=1).map(move |j| [i, j])).collect();
    assert_eq!(inferred(&points(&square)), "B2B2 + B2F1 + F1B2 + F1F1");
}

#[test]
fn an_asymmetric_interval_may_be_shared() {
    let offsets = [[-2, 0], [-1, 0], [0, 0], [1, 0], [-1, 1], [0, 1], [1, 1]];
    assert_eq!(inferred(&points(&offsets)), "B2P + C1F1");
}

#[test]
fn gaps_give_bounds() {
    assert_eq!(one_dimension(&[3]), " <= F3o");
    assert_eq!(one_dimension(&[0, -4]), "P <= B4");
    assert_eq!(one_dimension(&[-5, -1, 0, 1, 5]), "C1 <= C5");
    assert_eq!(one_dimension(&[-2, 2]), " <= C2o");
    assert_eq!(inferred(&points(&[[0, 0], [1, 3]])), "PP <= PP + F1oF3o");
}

#[test]
fn stars_and_squares() {
    assert_eq!(inferred(&points(&[[0, 0], [1, 0], [-1, 0], [0, 1], [0, -1]])), "PC1 + C1P");
    assert_eq!(inferred(&points(&[[1, 0], [-1, 0], [0, 1], [0, -1]])), "PC1o + C1oP");
    assert_eq!(inferred(&points(&[[0, 0], [1, 1]])), "PP + F1oF1o");
    assert_eq!(inferred(&points(&[[0, -2], [0, -1], [1, -1], [-1, -1]])), "PB2o + C1B1o");
    let sobel: Vec<_> = (-1..=1).flat_map(|i| (-1..=1).map(move |j| [i, j])).filter(|point| *point != [0, 0]).collect();
    assert_eq!(inferred(&points(&sobel)), "C1C1o + C1oC1");
    let cube: Vec<_> = (0..27).map(|index| [index % 3 - 1, index / 3 % 3 - 1, index / 9 - 1]).collect();
    assert_eq!(inferred(&points(&cube)), "C1C1C1");
    let seven: Vec<_> =
        cube.iter().copied().filter(|point| point.iter().filter(|offset| **offset != 0).count() < 2).collect();
    assert_eq!(inferred(&points(&seven)), "PPC1 + PC1P + C1PP");
    let nineteen: Vec<_> =
        cube.iter().copied().filter(|point| point.iter().filter(|offset| **offset != 0).count() < 3).collect();
    assert_eq!(inferred(&points(&nineteen)), "PC1C1 + C1PC1 + C1C1P");
}

#[test]
fn absolute_indices_leave_their_dimension_free() {
    assert_eq!(inferred(&[read(&[None, Some(0)])]), "*P");
    assert_eq!(inferred(&[read(&[Some(0), Some(0)]), read(&[Some(0), None])]), "P*");
    assert_eq!(inferred(&[read(&[None, None])]), "nothing");
    assert_eq!(inferred(&[read(&[Some(1), None]), read(&[None, None])]), "nothing");
    assert_eq!(inferred(&[]), "nothing");
    assert_eq!(inferred(&[read(&[Some(2), None]), read(&[Some(1), Some(0)])]), "F2oP <= F2o*");
    assert_eq!(inferred(&[read(&[Some(2), Some(0)]), read(&[Some(1), None])]), "F1o* + F2oP");
}

#[test]
fn depth_and_rank_cost_nothing() {
    let _limit = super::timeout::time_limit();
    assert_eq!(one_dimension(&[500_000_000_000]), " <= F500000000000o");
    assert_eq!(one_dimension(&[i64::MIN, i64::MAX]), format!(" <= B{}o + F{}o", i64::MIN.unsigned_abs(), i64::MAX));
    let fifteen = read(&[Some(0); 15]);
    assert_eq!(inferred(&[fifteen]), "P".repeat(15));
    let thousand: Vec<i64> = (0..1000).collect();
    assert_eq!(one_dimension(&thousand), "F999");
    let axial_read = |axis: usize, offset: i64| {
        read(&std::array::from_fn::<_, 15, _>(|dimension| Some(if dimension == axis { offset } else { 0 })))
    };
    let star: Vec<_> = (0..15).flat_map(|axis| [-1, 0, 1].map(|offset| axial_read(axis, offset))).collect();
    assert_eq!(inferred(&star).split(" + ").count(), 15);
    let seven: Vec<_> = (0..2187i64)
        .map(|index| std::array::from_fn::<_, 7, _>(|dimension| index / 3i64.pow(dimension as u32) % 3 - 1))
        .collect();
    assert_eq!(inferred(&points(&seven)), "C1".repeat(7));
}

#[test]
fn shortest_joins_and_drops() {
    let product = |(lower, upper)| Scheme::new(vec![Component::Within(Interval::from_offsets(Usual, lower, upper))]);
    let redundant_union = UnionNormalForm::new(1, [(0, 2), (-2, 0), (0, 0)].map(product));
    assert_eq!(shortest_cover(&redundant_union).as_ref().map(text).as_deref(), Some("C2"));
    assert_eq!(shortest_cover(&UnionNormalForm::empty(1)), None);
}

#[test]
fn irregular_reads_get_sound_bounds() {
    let _limit = super::timeout::time_limit();
    for (rank, count, reach) in [(1, 3000, 5000), (2, 64, 4), (4, 64, 1), (4, 64, 3), (7, 500, 1), (15, 200, 2)] {
        for absolute_share in [0, 4] {
            let mut next = pseudo_random(rank as u64 * 31 + count as u64 + absolute_share);
            let mut offset =
                || if next(20) < absolute_share as i64 { None } else { Some(next(2 * reach + 1) - reach as i64) };
            let reads: Vec<_> = (0..count).map(|_| read(&(0..rank).map(|_| offset()).collect::<Vec<_>>())).collect();
            assert!(has_sound_upper_bound(&reads, RegionLanguage::Paper), "{rank} {count} {reach}");
        }
    }
}
