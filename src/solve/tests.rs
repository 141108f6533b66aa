//! Tests both decision procedures against brute force, and tests the assumptions about the linked Z3 library.

#[path = "../../tests/common/timeout.rs"]
mod timeout;

use ::z3::ast::{Bool, Int};
use ::z3::{SatResult, Solver as Z3Solver};
use camfort_math::region::{
    Component, DecodedIndex, Direction, IntegerSet, Interval, Scheme, SubscriptScheme, UnionNormalForm,
};
use proptest::prelude::*;

use crate::solver::towards_zero;
use crate::*;

/// Tests the only part of Z3 that we use: building terms, and reading numerals and verdicts.
#[test]
fn the_linked_z3_keeps_its_contract() {
    assert!(::z3::full_version().contains('.'), "{}", ::z3::full_version());
    let (x, y) = (Int::new_const("x"), Int::new_const("y"));
    let solver = Z3Solver::new();
    solver.assert(x.ge(Int::from_i64(-3)));
    solver.assert(x.le(Int::from_i64(-3)));
    solver.assert(y.eq(Int::from_i64(i64::MIN)));
    assert_eq!(solver.check(), SatResult::Sat);
    let model = solver.get_model().expect("a model");
    assert_eq!(model.eval(&x, true).and_then(|value| value.as_i64()), Some(-3));
    assert_eq!(model.eval(&y, true).and_then(|value| value.as_i64()), Some(i64::MIN));
    solver.assert(x.eq(Int::from_i64(-3)).not());
    assert_eq!(solver.check(), SatResult::Unsat);
    let no_operands: &[Bool] = &[];
    let solver = Z3Solver::new();
    solver.assert(Bool::and(no_operands));
    assert_eq!(solver.check(), SatResult::Sat);
    solver.assert(Bool::or(no_operands));
    assert_eq!(solver.check(), SatResult::Unsat);
}

#[test]
fn a_resource_limit_gives_unknown() {
    // Pairwise different offsets in a range one too small: a pigeonhole problem, hard for any solver of this kind.
    let pigeons = 11;
    let collision = |dimension: usize, other_dimension: usize, value: i64| {
        let component = |index| {
            if index == dimension || index == other_dimension {
                Component::Within(IntegerSet::single(value))
            } else {
                Component::Unconstrained
            }
        };
        Scheme::new((0..pigeons).map(component).collect())
    };
    let holes = IntegerSet::from_ranges([(0, pigeons as i64 - 2)]).expect("not empty");
    let left = UnionNormalForm::new(pigeons, [Scheme::new(vec![Component::Within(holes); pigeons])]);
    let collisions = (0..pigeons).flat_map(|first| {
        (0..first).flat_map(move |second| (0..pigeons as i64 - 1).map(move |value| (first, second, value)))
    });
    let right = UnionNormalForm::new(pigeons, collisions.map(|(first, second, value)| collision(first, second, value)));
    assert!(matches!(Z3::new(100_000).difference(&left, &right), Answer::Unknown(_)));
    assert!(matches!(Native::new(100_000).difference(&left, &right), Answer::Unknown(_)));
}

#[test]
fn a_witness_is_moved_within_a_budget() {
    let _limit = timeout::time_limit();
    // There are too many ranges to try all their ends, but the result must still be a witness.
    let ranges = (0..60_000).map(|index| (4 * index, 4 * index + 1));
    let left = UnionNormalForm::new(
        1,
        [Scheme::new(vec![Component::Within(IntegerSet::from_ranges([(7, 9_000_000)]).expect("not empty"))])],
    );
    let schemes =
        ranges.map(|range| Scheme::new(vec![Component::Within(IntegerSet::from_ranges([range]).expect("not empty"))]));
    let right = UnionNormalForm::new(1, schemes);
    let witness = towards_zero(vec![9_000_000], &left, &right);
    assert!(left.contains(&witness) && !right.contains(&witness));
}

#[test]
fn sets_of_different_rank_are_not_compared() {
    let (line, plane) = (UnionNormalForm::unconstrained(1), UnionNormalForm::unconstrained(2));
    assert!(matches!(Native::default().difference(&line, &plane), Answer::Unknown(_)));
    assert!(matches!(Z3::default().difference(&line, &plane), Answer::Unknown(_)));
    assert!(matches!(compare(&mut Native::default(), &line, &plane), Comparison::Undecided(_)));
}

fn centered(depth: i64) -> UnionNormalForm<IntegerSet> {
    let interval = Interval::new(-depth, depth, true).expect("valid");
    UnionNormalForm::new(1, [Scheme::new(vec![Component::Within(interval)])]).to_index()
}

fn reads(offsets: &[i64]) -> UnionNormalForm<IntegerSet> {
    UnionNormalForm::new(1, offsets.iter().map(|offset| SubscriptScheme::new(vec![Component::Within(*offset)])))
        .to_index()
}

#[test]
fn comparison_says_which_side_has_more() {
    let memo = AnswerCache::default();
    for solver in [
        &mut Native::default() as &mut dyn Solver,
        &mut Z3::default(),
        &mut DecisionProcedure::Both,
        &mut memo.wrap(Z3::default()),
    ] {
        assert_eq!(compare(solver, &reads(&[-1, 1, 0]), &centered(1)), Comparison::Same);
        assert_eq!(compare(solver, &reads(&[-1, 0]), &centered(1)), Comparison::OnlyRight(vec![1]));
        assert_eq!(compare(solver, &reads(&[-2, 0]), &centered(1)), Comparison::OnlyLeft(vec![-2]));
        assert_eq!(
            compare(solver, &UnionNormalForm::unconstrained(1), &centered(700)),
            Comparison::OnlyLeft(vec![701])
        );
        assert_eq!(compare(solver, &UnionNormalForm::empty(1), &UnionNormalForm::empty(1)), Comparison::Same);
        assert_eq!(
            compare(solver, &UnionNormalForm::empty(1), &UnionNormalForm::unconstrained(1)),
            Comparison::OnlyRight(vec![0])
        );
    }
}

#[test]
fn queries_are_remembered_whatever_the_order() {
    struct Counting<'c>(&'c mut usize);
    impl Solver for Counting<'_> {
        fn difference(&mut self, left: &UnionNormalForm<IntegerSet>, right: &UnionNormalForm<IntegerSet>) -> Answer {
            *self.0 += 1;
            Native::default().difference(left, right)
        }
    }
    let (memo, mut query_count) = (AnswerCache::default(), 0);
    for offsets in [[-1, 0, 1], [1, 0, -1], [0, 1, -1]] {
        assert_eq!(
            compare(&mut memo.wrap(Counting(&mut query_count)), &reads(&offsets), &centered(1)),
            Comparison::Same
        );
    }
    // Both sides coalesce to the same form, so both directions share one query.
    assert_eq!(query_count, 1);
}

fn united(left: &UnionNormalForm<IntegerSet>, right: &UnionNormalForm<IntegerSet>) -> UnionNormalForm<IntegerSet> {
    UnionNormalForm::new(left.rank(), [left.schemes(), right.schemes()].concat())
}

/// Generates a union of array reads with every kind of index.
fn array_reads(rank: usize) -> impl Strategy<Value = UnionNormalForm<IntegerSet>> {
    let direction = prop_oneof![Just(Direction::Usual), Just(Direction::Along(2)), Just(Direction::Free)];
    let index = prop_oneof![
        6 => (direction, -2i64..=2).prop_map(|(direction, offset)| DecodedIndex::Offset(direction, offset)),
        3 => (-1i64..=1).prop_map(DecodedIndex::Fixed),
        1 => Just(DecodedIndex::named("wall")),
        1 => Just(DecodedIndex::UnknownFixed),
    ];
    let code = index.prop_map(|index| Component::Within(index.encode().expect("it has an integer")));
    let component = prop_oneof![1 => Just(Component::Unconstrained), 8 => code];
    let read = prop::collection::vec(component, rank).prop_map(SubscriptScheme::new);
    prop::collection::vec(read, 0..=6).prop_map(move |reads| UnionNormalForm::new(rank, reads).to_index())
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(300))]

    #[test]
    fn native_and_z3_agree_on_all_places((left, right) in (1usize..=3).prop_flat_map(|rank| (array_reads(rank), array_reads(rank)))) {
        let both = united(&left, &right);
        for (left, right) in [(&left, &right), (&left, &both), (&both, &right)] {
            let (native_answer, z3_answer) = (Native::default().difference(left, right), Z3::default().difference(left, right));
            prop_assert_eq!(&native_answer, &z3_answer);
            match native_answer {
                Answer::Empty => {}
                Answer::Witness(witness) => prop_assert!(left.contains(&witness) && !right.contains(&witness)),
                Answer::Unknown(reason) => prop_assert!(false, "{}", reason),
            }
        }
    }
}

#[cfg(feature = "long-tests")]
mod long {
    use super::*;

    /// Returns the largest absolute offset in generated ranges. It is smaller for higher ranks, so that all points can
    /// be tried.
    fn max_offset(rank: usize) -> i64 {
        match rank {
            1 | 2 => 3,
            3 => 2,
            _ => 1,
        }
    }

    /// Generates a few ranges within `reach` of the origin, or the set of all integers.
    fn component(reach: i64) -> impl Strategy<Value = Component<IntegerSet>> {
        let range = (-reach..=reach, 0i64..=2).prop_map(move |(first, length)| (first, (first + length).min(reach)));
        prop_oneof![
            1 => Just(Component::Unconstrained),
            5 => prop::collection::vec(range, 1..=2).prop_map(|ranges| Component::Within(IntegerSet::from_ranges(ranges).expect("not empty"))),
        ]
    }

    fn union(rank: usize) -> impl Strategy<Value = UnionNormalForm<IntegerSet>> {
        let scheme = prop::collection::vec(component(max_offset(rank)), rank).prop_map(Scheme::new);
        prop::collection::vec(scheme, 0..=4).prop_map(move |schemes| UnionNormalForm::new(rank, schemes))
    }

    /// Returns the points on which a test compares sets by brute force. They extend one step beyond the generated
    /// ranges, so that an unconstrained dimension differs from a full range.
    fn test_points(rank: usize) -> Vec<Vec<i64>> {
        let radius = max_offset(rank) + 1;
        let mut points = vec![Vec::new()];
        for _ in 0..rank {
            let extensions = |point: &Vec<i64>| {
                (-radius..=radius).map(|last| [point.as_slice(), &[last]].concat()).collect::<Vec<_>>()
            };
            points = points.iter().flat_map(extensions).collect();
        }
        points
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(10_000))]

        #[test]
        fn native_and_z3_agree_with_brute_force((left, right, is_subset) in (1usize..=5).prop_flat_map(|rank| (union(rank), union(rank), any::<bool>()))) {
            // In every second pair, one set contains the other. Random pairs rarely do.
            let right = if is_subset { united(&right, &left) } else { right };
            let (mut native, mut z3) = (Native::default(), Z3::default());
            let has_witness = test_points(left.rank()).iter().any(|point| left.contains(point) && !right.contains(point));
            let (native_answer, z3_answer) = (native.difference(&left, &right), z3.difference(&left, &right));
            // The witness is the same too.
            prop_assert_eq!(&native_answer, &z3_answer);
            for answer in [native_answer, z3_answer] {
                match answer {
                    Answer::Empty => prop_assert!(!has_witness),
                    Answer::Witness(witness) => prop_assert!(has_witness && left.contains(&witness) && !right.contains(&witness)),
                    Answer::Unknown(reason) => prop_assert!(false, "{}", reason),
                }
            }
            prop_assert!(!has_witness || compare(&mut native, &left, &right) != Comparison::Same);
        }
    }
}
