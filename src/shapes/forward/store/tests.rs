//! Tests that compare the store's results with exhaustive enumeration of small values.

use camfort_math::symbolic::{Condition, SymbolicVariable, Term, constant, difference, evaluate_term, variable_term};
use camfort_semantics::flow::FlowPosition;

use super::{BranchConditions, CalleeStops, Facts, ValueStore, VariableOrigin};
use crate::forward::region::{LoopRegion, LoopRegionId, LoopRegions};

/// Returns a store for a unit in which statements 1 to 5 form a loop, and the id of that loop.
fn store_with_loop(stopping_calls: &[usize]) -> (ValueStore, LoopRegionId) {
    let (first, end, parent) = (FlowPosition::new(1), FlowPosition::new(5), Some(LoopRegionId::new(0)));
    let regions = vec![LoopRegion::default(), LoopRegion { parent, first, last: end, ..LoopRegion::default() }];
    let stopping_calls = stopping_calls.iter().map(|&position| FlowPosition::new(position)).collect();
    (ValueStore::new(LoopRegions::from_vec(regions), stopping_calls), LoopRegionId::new(1))
}

fn variable(store: &mut ValueStore, name: &str) -> SymbolicVariable {
    store.variables.fresh(name, LoopRegionId::new(0), VariableOrigin::Element)
}

fn at_most(left: &Term, right: &Term) -> Condition {
    Condition::at_most(left, right).expect("small numbers")
}

#[test]
fn a_counter_takes_the_values_of_its_loop() {
    for (lower, upper, step, expected) in [
        (1, 3, 1, &[1, 2, 3][..]),
        (3, 1, -1, &[1, 2, 3]),
        (1, 8, 3, &[1, 4, 7]),
        (8, 1, -3, &[8, 5, 2]),
        (2, 1, 1, &[]),
        (1, 2, -2, &[]),
    ] {
        let (mut store, region) = store_with_loop(&[]);
        let (range, value) = store.add_counter(region, "i".into(), constant(lower), constant(upper), Some(step));
        let value_at = |number: i64| evaluate_term(&value, &|_| number).expect("no overflow");
        let values: Vec<i64> =
            (-20..=20).filter(|&number| range.evaluate(&|_| number).expect("no overflow")).map(value_at).collect();
        assert_eq!(values, expected, "do i = {lower}, {upper}, {step}");
        let counter = &store.regions[region].counters[0];
        assert_eq!(counter.runs_if == Condition::True, !expected.is_empty());
        if !expected.is_empty() {
            let ends = [&counter.first, counter.last.as_ref().expect("a last value")]
                .map(|end| value_at(end.as_constant().expect("a constant")));
            assert_eq!(ends, [lower, lower + (upper - lower) / step * step]);
        }
    }
}

/// Returns the `n` from 2 to 9 for which all instances of `2 <= i + offset <= 6` hold in `do i = 2, n`.
fn sizes_that_pass(offset: i64, stopping_calls: &[usize], stops: CalleeStops) -> Vec<i64> {
    let (mut store, region) = store_with_loop(stopping_calls);
    let size = variable_term(variable(&mut store, "n"));
    let (range, value) = store.add_counter(region, "i".into(), constant(2), size, Some(1));
    let subscript = value.checked_add_constant(offset).expect("no overflow");
    let in_bounds = Condition::all([at_most(&constant(2), &subscript), at_most(&subscript, &constant(6))]);
    let instances = store.instances(&[region], &range, &in_bounds, stops);
    (2..=9)
        .filter(|&size| instances.iter().all(|instance| instance.condition.evaluate(&|_| size).expect("no overflow")))
        .collect()
}

#[test]
fn instances_cover_both_ends_of_a_loop() {
    assert_eq!(sizes_that_pass(0, &[], CalleeStops::Possible), [2, 3, 4, 5, 6]);
    assert_eq!(sizes_that_pass(2, &[], CalleeStops::Possible), [2, 3, 4]);
    assert_eq!(sizes_that_pass(-1, &[], CalleeStops::Possible), [0; 0]);
}

#[test]
fn a_call_that_may_stop_hides_the_last_iteration_of_its_own_loop() {
    assert_eq!(sizes_that_pass(2, &[3], CalleeStops::Possible), [2, 3, 4, 5, 6, 7, 8, 9]);
    assert_eq!(sizes_that_pass(2, &[3], CalleeStops::Ignored), [2, 3, 4]);
    assert_eq!(sizes_that_pass(2, &[0, 6], CalleeStops::Possible), [2, 3, 4]);
}

#[test]
fn a_joined_value_is_that_of_a_path_whose_condition_holds() {
    // The paths are taken for `x <= limit` and for `1 <= x`, so they overlap, complement each other, or leave a gap.
    for limit in [-1, 0, 1] {
        let (mut store, _) = store_with_loop(&[]);
        let selector = variable(&mut store, "x");
        let paths =
            [at_most(&variable_term(selector), &constant(limit)), at_most(&constant(1), &variable_term(selector))];
        let conditions = BranchConditions::new(paths.iter());
        let joined_value =
            store.joined_value(|| "y".to_owned(), &conditions, vec![constant(7), constant(8)], LoopRegionId::new(0));
        let definitions = store.with_definitions(at_most(&constant(0), &joined_value));
        for x in -2..=2 {
            let is_possible = |&y: &i64| {
                definitions
                    .evaluate(&|queried_variable| if queried_variable == selector { x } else { y })
                    .expect("no overflow")
            };
            let expected: &[i64] = match (x <= limit, 1 <= x) {
                (true, true) => &[7, 8],
                (true, false) => &[7],
                (false, true) => &[8],
                (false, false) => &[6, 7, 8],
            };
            assert_eq!((6..=8).filter(is_possible).collect::<Vec<_>>(), expected, "x = {x}, limit = {limit}");
        }
    }
}

#[test]
fn a_query_gets_the_facts_that_are_connected_to_its_variables() {
    let (mut store, _) = store_with_loop(&[]);
    let [a, b, c, d, e] = ["a", "b", "c", "d", "e"].map(|name| variable_term(variable(&mut store, name)));
    let mut facts = Facts::default();
    for (left, right) in [(&b, &c), (&d, &e), (&a, &b)] {
        facts.add(Condition::True, at_most(left, right), super::FactOrigin::default());
    }
    let query = [at_most(&a, &constant(0))];
    assert_eq!(store.background_for(&query, Some(&facts)), [at_most(&a, &b), at_most(&b, &c)]);
    assert_eq!(store.background_for(&query, None), []);
}

#[test]
fn the_largest_value_is_at_the_end_that_the_slope_selects() {
    for (lower, upper, step) in [(2, 9, 1), (9, 2, -1)] {
        let (mut store, region) = store_with_loop(&[]);
        let (_, value) = store.add_counter(region, "i".into(), constant(lower), constant(upper), Some(step));
        assert_eq!(store.largest_in_loops(&[region], &value), Some(constant(9)));
        let decreasing_term = difference(&constant(10), &value).expect("no overflow");
        assert_eq!(store.largest_in_loops(&[region], &decreasing_term), Some(constant(8)));
    }
}
