//! The answers of a condition solver.

use std::collections::BTreeMap;

use camfort_math::symbolic::{Condition, SymbolicVariable};

use super::linear::Problem;

/// The values of symbolic variables. A variable that is absent may have any value.
pub type Model = BTreeMap<SymbolicVariable, i64>;

/// Whether a condition can hold.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Satisfiable {
    /// The condition holds with these values.
    Model(Model),
    /// The condition never holds.
    No,
    /// The solver could not decide, because it reached its work limit or approximated a non-linear operation too
    /// coarsely.
    Unknown,
}

/// Converts the values of a linear problem's variables to a model of `condition`. Returns `None` if the values do not
/// satisfy the condition.
pub(super) fn checked_model(problem: &Problem, condition: &Condition, values: &[i64]) -> Option<Model> {
    let value = |symbolic_variable: SymbolicVariable| {
        problem.variable_of(symbolic_variable).map_or(0, |variable| values[variable as usize])
    };
    let is_satisfied = condition.conjuncts().iter().all(|conjunct| conjunct.evaluate(&value) == Some(true));
    is_satisfied.then(|| {
        problem
            .symbolic_variables()
            .map(|(symbolic_variable, variable)| (symbolic_variable, values[variable as usize]))
            .collect()
    })
}

/// The kind of answer that the caller needs.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Effort {
    /// The caller only needs to know whether the condition is unsatisfiable.
    Refute,
    /// The caller needs a proof of unsatisfiability or a model. Any model will do.
    Decide,
    /// The caller needs a proof of unsatisfiability or a model, preferably a model with small values.
    FindSmall,
}

/// The values to prefer if there are several models.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Preference {
    /// Small values, which are easy to read in a message.
    Small,
    /// Distinct values, so that no equality holds by coincidence.
    Different,
}

/// Returns the value to assign to a variable that no constraint restricts.
pub(super) fn preferred_value(variable: u32, preference: Preference) -> i64 {
    match preference {
        Preference::Small => 1,
        Preference::Different => 3 + i64::from(variable % 7),
    }
}
