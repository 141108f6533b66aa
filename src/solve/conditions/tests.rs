//! Compares the native decision procedure and Z3 with each other, and with exhaustive search over small values.

use camfort_math::symbolic::{
    Relation, SymbolicVariable, Term, constant, maximum, minimum, modulo, product, quotient, remainder, variable_term,
};
use proptest::prelude::*;

use super::*;

/// The number of variables in random conditions.
const VARIABLE_COUNT: u32 = 3;

/// The values that the exhaustive search tries for each variable.
const VALUES: std::ops::RangeInclusive<i64> = -4..=8;

fn linear_terms() -> impl Strategy<Value = Term> {
    let terms = prop::collection::vec((0..VARIABLE_COUNT, -3..4_i64), 0..4);
    (terms, -6..7_i64).prop_map(|(terms, number)| {
        terms.iter().fold(constant(number), |sum, &(variable, factor)| {
            sum.checked_add_multiple(&variable_term(SymbolicVariable(variable)), factor).expect("small")
        })
    })
}

fn terms() -> impl Strategy<Value = Term> {
    let operation = (0..7_u8, linear_terms(), linear_terms(), 1..5_i64).prop_filter_map(
        "defined",
        |(kind, left, right, divisor)| match kind {
            0 => product(&left, &right),
            1 => quotient(&left, &constant(divisor)),
            2 => remainder(&left, &constant(divisor)),
            3 => modulo(&left, &constant(divisor)),
            4 => maximum(vec![left, right]),
            5 => minimum(vec![left, right]),
            _ => remainder(&left, &right),
        },
    );
    prop_oneof![3 => linear_terms(), 1 => operation]
}

fn conditions() -> impl Strategy<Value = Condition> {
    let relation = prop_oneof![Just(Relation::NotNegative), Just(Relation::Zero), Just(Relation::NotZero)];
    let leaf = prop_oneof![
        4 => (relation, terms()).prop_map(|(relation, term)| Condition::compare(relation, term)),
        1 => (VARIABLE_COUNT..VARIABLE_COUNT + 2, any::<bool>()).prop_map(|(variable, value)| Condition::Logical(SymbolicVariable(variable), value)),
    ];
    leaf.prop_recursive(3, 16, 4, |operand| {
        prop_oneof![
            prop::collection::vec(operand.clone(), 1..5).prop_map(Condition::all),
            prop::collection::vec(operand, 1..4).prop_map(Condition::any),
        ]
    })
}

/// Returns whether a condition holds for some small values. Values that cause a division by 0 do not count.
fn holds_somewhere(condition: &Condition) -> bool {
    let triples = VALUES.flat_map(|a| VALUES.flat_map(move |b| VALUES.map(move |c| (a, b, c))));
    let mut assignments = triples.flat_map(|(a, b, c)| [(0, 0), (0, 1), (1, 0), (1, 1)].map(|(p, q)| [a, b, c, p, q]));
    assignments.any(|assignment| condition.evaluate(&|variable| assignment[variable.0 as usize]) == Some(true))
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 100, ..ProptestConfig::default() })]

    #[test]
    fn answers_are_right_and_the_procedures_agree(condition in conditions()) {
        let expected = holds_somewhere(&condition);
        let native_answer = ConditionSolver::new(DecisionProcedure::Native, Arc::default()).satisfiable(&condition);
        let z3 = match Problem::new(&condition) {
            Some(problem) => z3::decide(&problem, &condition),
            None => Satisfiable::Unknown,
        };
        for answer in [&native_answer, &z3] {
            match answer {
                Satisfiable::No => prop_assert!(!expected, "it holds somewhere"),
                Satisfiable::Model(model) => {
                    let value = |variable: SymbolicVariable| model.get(&variable).copied().unwrap_or(0);
                    prop_assert_eq!(condition.evaluate(&value), Some(true));
                }
                Satisfiable::Unknown => {}
            }
        }
        prop_assert!(!matches!((&native_answer, &z3), (Satisfiable::No, Satisfiable::Model(_)) | (Satisfiable::Model(_), Satisfiable::No)));
    }
}

/// Renumbers the variables of a condition, preserving their order.
fn renumbered(condition: &Condition, offset: u32) -> Condition {
    condition.substitute(&|variable| Some(variable_term(SymbolicVariable(variable.0 * 3 + offset)))).expect("small")
}

proptest! {
    #[test]
    fn answers_are_shared_between_queries_that_differ_in_variable_numbers(clauses in prop::collection::vec(conditions(), 8)) {
        let condition = Condition::all(clauses.into_iter().map(|clause| Condition::any([clause, Condition::Logical(SymbolicVariable(9), true)])));
        let shared_answers = Arc::<SharedAnswers>::default();
        let solve = |shared_answers: &Arc<SharedAnswers>, condition: &Condition| {
            ConditionSolver::new(DecisionProcedure::Native, shared_answers.clone()).satisfiable(condition)
        };
        let first = solve(&shared_answers, &condition);
        for offset in 0..3 {
            let renumbered_condition = renumbered(&condition, offset);
            let answer = solve(&shared_answers, &renumbered_condition);
            prop_assert_eq!(&answer, &solve(&Arc::default(), &renumbered_condition), "as if nothing was known");
            match (&first, &answer) {
                (Satisfiable::Model(_), Satisfiable::Model(model)) => {
                    let value = |variable: SymbolicVariable| model.get(&variable).copied().unwrap_or(0);
                    prop_assert_eq!(renumbered_condition.evaluate(&value), Some(true));
                }
                (first, answer) => prop_assert_eq!(first, answer),
            }
        }
    }

    #[test]
    fn repaired_specifications_hold(condition in conditions(), initial_values in prop::array::uniform5(-4..9_i64)) {
        let mut values = Valuation::default();
        for (variable, value) in (0..).map(SymbolicVariable).zip(initial_values) {
            values.replace(variable, value);
        }
        if values.repair(&condition.conjuncts().iter().collect::<Vec<_>>()) {
            prop_assert_eq!(condition.evaluate(&|variable| values.value(variable)), Some(true));
        } else {
            prop_assert_eq!([0, 1, 2, 3, 4].map(|variable| values.value(SymbolicVariable(variable))), initial_values);
        }
    }
}

#[test]
fn bounds_queries_are_decided_natively() {
    let variable = |number: u32| variable_term(SymbolicVariable(number));
    let (n, m, i) = (variable(0), variable(1), variable(2));
    let at_most = |left: &Term, right: &Term| Condition::at_most(left, right).expect("small");
    let mut solver = ConditionSolver::new(DecisionProcedure::Native, Arc::default());
    // 1 <= i <= n, n <= m: is i > m possible?
    let range = Condition::all([at_most(&constant(1), &i), at_most(&i, &n), at_most(&n, &m)]);
    let exceeds_bound = Condition::less(&m, &i).expect("small");
    assert_eq!(solver.satisfiable(&Condition::all([range.clone(), exceeds_bound])), Satisfiable::No);
    // The maximum of 0 and n - 1 is n only for 0.
    let predecessor = n.clone().checked_add_constant(-1).expect("small");
    let extent = maximum(vec![constant(0), predecessor]).expect("defined");
    let equality = Condition::equal(&extent, &n).expect("small");
    let positive = at_most(&constant(1), &n);
    assert_eq!(solver.satisfiable(&Condition::all([equality, positive])), Satisfiable::No);
    // For i >= 0, mod(i, 12) is not always in 1..12.
    let month = remainder(&i, &constant(12)).expect("defined");
    let outside_range = Condition::less(&month, &constant(1)).expect("small");
    let positive_counter = at_most(&constant(1), &i);
    assert!(matches!(solver.satisfiable(&Condition::all([outside_range, positive_counter])), Satisfiable::Model(_)));
}
