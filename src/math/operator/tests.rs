//! Tests of the weights against published tables, and of their names.

use proptest::prelude::*;
use smallvec::SmallVec;

use super::*;

fn numbers(text: &str) -> Vec<Rational> {
    text.split_whitespace().map(|number| number.parse().expect("a fraction")).collect()
}

fn weights_of(operator: &Operator) -> Vec<Rational> {
    operator.weights().expect("a valid operator").into_iter().map(|(_, weight)| weight).collect()
}

/// Returns the weights of rows of a grid, whose first number is at the offsets `first`.
fn grid(first: [i64; 2], rows: &[&str]) -> Weights {
    let row =
        |(row, j)| numbers(row).into_iter().zip(first[0]..).map(move |(weight, i)| (SmallVec::from([i, j]), weight));
    Weights::sum(rows.iter().copied().zip(first[1]..).flat_map(row)).expect("small numbers")
}

/// The rows are from tables 1 to 4 of Fornberg (1988): derivative, order of accuracy, and weights.
#[test]
fn weights_are_those_of_fornbergs_tables() {
    let centred = [
        (1, 2, "-1/2 0 1/2"),
        (1, 4, "1/12 -2/3 0 2/3 -1/12"),
        (1, 6, "-1/60 3/20 -3/4 0 3/4 -3/20 1/60"),
        (1, 8, "1/280 -4/105 1/5 -4/5 0 4/5 -1/5 4/105 -1/280"),
        (2, 2, "1 -2 1"),
        (2, 4, "-1/12 4/3 -5/2 4/3 -1/12"),
        (2, 8, "-1/560 8/315 -1/5 8/5 -205/72 8/5 -1/5 8/315 -1/560"),
        (3, 2, "-1/2 1 0 -1 1/2"),
        (3, 6, "-7/240 3/10 -169/120 61/30 0 -61/30 169/120 -3/10 7/240"),
        (4, 4, "-1/6 2 -13/2 28/3 -13/2 2 -1/6"),
    ];
    let half_way = [
        (0, 2, "1/2 1/2"),
        (0, 4, "-1/16 9/16 9/16 -1/16"),
        (0, 8, "-5/2048 49/2048 -245/2048 1225/2048 1225/2048 -245/2048 49/2048 -5/2048"),
        (1, 4, "1/24 -9/8 9/8 -1/24"),
        (1, 8, "5/7168 -49/5120 245/3072 -1225/1024 1225/1024 -245/3072 49/5120 -5/7168"),
        (2, 2, "1/2 -1/2 -1/2 1/2"),
        (3, 4, "1/8 -13/8 17/4 -17/4 13/8 -1/8"),
    ];
    let one_sided = [
        (1, 1, "-1 1"),
        (1, 2, "-3/2 2 -1/2"),
        (1, 4, "-25/12 4 -3 4/3 -1/4"),
        (1, 8, "-761/280 8 -14 56/3 -35/2 56/5 -14/3 8/7 -1/8"),
        (2, 2, "2 -5 4 -1"),
        (4, 2, "3 -14 26 -24 11 -2"),
    ];
    let one_sided_half_way = [(0, 3, "3/8 3/4 -1/8"), (1, 3, "-23/24 7/8 1/8 -1/24"), (2, 2, "3/2 -7/2 5/2 -1/2")];
    let tables =
        [(&centred[..], 0, false), (&half_way, 1, false), (&one_sided, 0, true), (&one_sided_half_way, 1, true)];
    for (table, halves, is_one_sided) in tables {
        for &(derivative, order, row) in table {
            let points = is_one_sided.then(|| (0, numbers(row).len() as i64 - 1));
            let operator =
                Operator { order: Some(order), points, ..Operator::new(derivative, 1, Rational::new(halves, 2)) };
            assert_eq!(weights_of(&operator), numbers(row), "{operator}");
        }
    }
}

#[test]
fn cell_averages_have_their_own_weights() {
    let face =
        |derivative| Operator { order: Some(4), has_cells: true, ..Operator::new(derivative, 1, Rational::new(1, 2)) };
    assert_eq!(weights_of(&face(0)), numbers("-1/12 7/12 7/12 -1/12"));
    assert_eq!(weights_of(&face(1)), numbers("1/12 -5/4 5/4 -1/12"));
    let upwind = Operator { order: Some(5), points: Some((-2, 2)), ..face(0) };
    assert_eq!(weights_of(&upwind), numbers("1/30 -13/60 47/60 9/20 -1/20"));
}

#[test]
fn weights_on_a_stretched_grid_are_exact_for_polynomials() {
    let power = |base: Rational, exponent| base.power(exponent).expect("a small number");
    for (kind, has_cells) in [(GridKind::Positions, false), (GridKind::Widths, false), (GridKind::Widths, true)] {
        let grid = Some(Grid { array: "x".into(), kind });
        let slope = Operator { points: Some((-1, 2)), has_cells, grid, ..Operator::new(1, 1, Rational::new(1, 2)) };
        for grid in (0..TRIAL_COUNT).flat_map(|trial| slope.trial_grid(trial)) {
            let position = |halves: i64| grid.position(Rational::new(halves.into(), 2)).expect("a small number");
            // The value of x³ at an element, or its average over a cell.
            let cube = |offset: i64| match has_cells {
                true => {
                    (power(position(2 * offset + 1), 4) - power(position(2 * offset - 1), 4)) / 4 / grid.element(offset)
                }
                false => power(position(2 * offset), 3),
            };
            let weights = slope.weights_on(Some(grid)).expect("a valid operator");
            let result: Rational = weights.into_iter().map(|(offset, weight)| weight * cube(offset)).sum();
            assert_eq!(result, power(position(1), 2) * 3);
        }
    }
}

#[test]
fn a_lower_order_allows_all_weights_of_that_order() {
    let operator = Operator { order: Some(2), points: Some((-2, 2)), ..Operator::new(1, 1, Rational::ZERO) };
    let sum = OperatorSum { terms: vec![Term::new(Rational::ONE, vec![operator])] };
    let holds = |row, effects: &[(i64, f64)]| {
        let weights = grid([-2, 0], &[row]);
        let effect = |&(offset, change): &(i64, f64)| LiteralEffect::from([(Point::from(&[offset, 0][..]), change)]);
        let rounding = Rounding::new(&weights, effects.iter().map(effect).collect());
        agree(&sum, &[WeightGroup { weights, rounding, ..WeightGroup::default() }], true)
    };
    assert!(["0 -1/2 0 1/2 0", "-1/4 0 0 0 1/4", "0 0 -3/2 2 -1/2"].into_iter().all(|row| holds(row, &[])));
    assert!(["0 0 -1 1 0", "0 -1 0 1 0", "0 -1/2 0 1/2 1/1000"].into_iter().all(|row| !holds(row, &[])));

    // A literal excuses only its own weight, and only by a unit.
    let rounded = "0 -1/2 0 501/1000 0";
    assert!(holds(rounded, &[(1, 1.1e-3)]));
    assert!(!holds(rounded, &[(1, 0.9e-3)]) && !holds(rounded, &[(-1, 1e-2)]));
}

#[test]
fn impossible_operators_have_a_reason() {
    let diff = Operator::new(1, 1, Rational::ZERO);
    let error = |operator: Operator| operator.weights().expect_err("impossible").to_string();
    let stated = Operator { order: Some(4), points: Some((0, 2)), ..diff.clone() };
    assert_eq!(error(stated), "These points allow at most order 2, not 4");
    assert!(error(Operator { points: Some((1, 1)), ..diff.clone() }).contains("at least 2 points"));
    assert!(error(Operator { at: Rational::new(1, 3), ..diff.clone() }).contains("symmetric about 1/3"));
    let huge = [
        Operator { order: Some(u32::MAX), ..diff.clone() },
        Operator { derivative: u32::MAX, ..diff.clone() },
        Operator { points: Some((i64::MIN, i64::MAX)), ..diff.clone() },
        Operator { at: Rational::new(1, i64::MAX.into()), points: Some((0, 9)), ..diff.clone() },
    ];
    assert!(huge.into_iter().all(|operator| operator.weights() == Err(OperatorError::TooLarge)));
}

#[test]
fn weights_have_the_names_that_an_author_would_use() {
    for (first, rows, name) in [
        ([0, 0], &["1/2 1/2"][..], "interp(dim=1, at=1/2)"),
        ([0, -1], &["1", "-1"], "-diff(dim=2, at=-1/2)"),
        ([0, 0], &["-3/2 2 -1/2"], "diff(dim=1, order=2, points=0..2)"),
        ([-1, 0], &["-1/12 7/12 7/12 -1/12"], "interp(dim=1, at=1/2, order=4, cells)"),
        ([-1, 0], &["1/4 1/2 1/4"], "value + 1/4*diff2(dim=1)"),
        ([-1, -1], &["0 1 0", "1 -4 1", "0 1 0"], "diff2(dim=1) + diff2(dim=2)"),
        ([0, 0], &["-1/2 1/2", "-1/2 1/2"], "diff(dim=1, at=1/2)*interp(dim=2, at=1/2)"),
        ([0, 1], &["-61/100 61/100"], "0.61*diff(dim=1, at=1/2)*value(dim=2, at=1)"),
        ([1, 0], &["1"], ""),
        ([-2, 0], &["-1 0 0 0 1"], ""),
        ([0, 0], &["1 0", "0 -1"], ""),
    ] {
        let sum = OperatorSum::from_weights(&grid(first, rows));
        assert_eq!(sum.map(|sum| sum.to_string()).unwrap_or_default(), name);
    }
}

/// Returns whether a sum has the weights of some groups in two dimensions, if the code reads all points or none.
fn agree(sum: &OperatorSum, groups: &[WeightGroup], are_points_read: bool) -> bool {
    let budget = &mut crate::Budget::new(u64::MAX);
    PartialSums::new(sum, 2, 0, &|_| None, budget).and_then(|sums| sums.mismatch(groups, |_| are_points_read, budget))
        == Ok(None)
}

#[test]
fn every_group_and_every_term_needs_a_counterpart() {
    let group = |row| WeightGroup { weights: grid([-1, 0], &[row]), ..WeightGroup::default() };
    let sum = OperatorSum::from_groups(&[&group("0 1 0"), &group("1 -2 1")], &[], Vocabulary::Schemes).expect("a name");
    let holds = |groups: &[WeightGroup]| agree(&sum, groups, true);
    assert!(holds(&[group("1 -1 1")]) && holds(&[group("1 -2 1"), group("0 1 0"), group("1 -2 1")]));
    assert!(!holds(&[group("1 -2 1")]) && !holds(&[group("0 1 0"), group("1 -2 1"), group("-1 2 -1")]));
    assert!(!holds(&[group("0 1 0"), group("1 -1 1")]));
    assert!(holds(&[group("1 -1 1"), WeightGroup { is_optional: true, ..group("-1 1 -1") }]));
}

#[test]
fn rounded_decimals_are_simple_fractions() {
    let fraction = |value| simple_rational(value).map(|number| number.to_string()).unwrap_or_default();
    let simple = [0.083333333, -0.666666, 2.0 / 3.0, 0.1 * 3.0, 1.171875, 0.3333, 9.81, 86400.0];
    assert_eq!(simple.map(fraction), ["1/12", "-2/3", "2/3", "3/10", "75/64", "3333/10000", "981/100", "86400"]);
    assert_eq!([0.0651042, 2.84722, 1.196289, 0.0797526].map(fraction), ["25/384", "205/72", "1225/1024", "245/3072"]);
    // A mistyped 1/12 must not pass for it.
    assert_eq!(fraction(0.083833333), "503/6000");
    let other = [std::f64::consts::EULER_GAMMA, std::f64::consts::PI, 9.80665, 1e-20, 1e30, f64::NAN, f64::INFINITY];
    assert_eq!(other.map(fraction), [""; 7]);
}

proptest! {
    #[test]
    fn a_name_has_the_weights_that_it_was_found_for(
        derivative in 0..4_u32, halves in -3..4_i128, first in -4..1_i64, extra in 1..5_i64, has_cells: bool,
    ) {
        let points = Some((first, first + i64::from(derivative) + extra));
        let operator = Operator { points, has_cells, ..Operator::new(derivative, 2, Rational::new(halves, 2)) };
        let weights = Term::new(Rational::new(-3, 2), vec![operator]).weights(2).expect("valid");
        prop_assume!(weights.len() > 1);
        let sum = OperatorSum::shortest(&weights);
        let group = WeightGroup { weights, ..WeightGroup::default() };
        prop_assert!(agree(&sum, &[group], false));
    }
}
