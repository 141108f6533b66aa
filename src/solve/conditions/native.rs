//! The built-in (native) decision procedure for conditions. It solves the linear constraints outside disjunctions by
//! variable elimination, and splits a disjunction into cases only if the resulting model violates that disjunction.

use camfort_math::symbolic::Condition;
use camfort_source::limits;

use super::answer::{Effort, Model, Preference, Satisfiable, checked_model, preferred_value};
use super::bounds::VariableBounds;
use super::conjunction::{Alternatives, Conjunction};
use super::elimination::{EliminationOutcome, eliminate};
use super::linear::{LinearConstraint, Problem, Variable, value_of};

/// The maximum number of conjunctions examined for one query.
const MAX_CASES: u32 = 100;

/// The maximum number of conjunctions examined if the caller only needs a proof of unsatisfiability, which is usually
/// found early.
const MAX_REFUTATION_CASES: u32 = 10;

/// The work limit if the caller only needs a proof of unsatisfiability. One conjunction costs the square of the number
/// of variables.
const MAX_REFUTATION_WORK: usize = 60_000;

/// The answer of the native procedure, and the work that it took.
pub(super) struct NativeDecision {
    pub answer: Satisfiable,
    /// Whether the linear relaxation of the condition is satisfiable, so that it cannot prove the condition
    /// unsatisfiable.
    pub is_relaxation_satisfiable: bool,
    /// The number of conjunctions examined.
    pub work: u32,
}

/// Decides whether a condition is satisfiable. `problem` is its linearisation.
pub(super) fn decide(problem: &Problem, condition: &Condition, effort: Effort) -> NativeDecision {
    let most_cases = match effort {
        Effort::Refute => {
            let variables = problem.variable_count().max(1);
            u32::try_from(MAX_REFUTATION_WORK / (variables * variables))
                .unwrap_or(MAX_CASES)
                .clamp(MAX_REFUTATION_CASES, MAX_CASES)
        }
        Effort::Decide | Effort::FindSmall => MAX_CASES,
    };
    let preference = if effort == Effort::FindSmall { Preference::Small } else { Preference::Different };
    let mut search = ModelSearch::new(problem, condition, preference, most_cases);
    let outcome = search.start();
    let mut work = search.case_count;
    let is_relaxation_satisfiable = matches!(outcome, CaseOutcome::Solved);
    let answer = match outcome {
        CaseOutcome::Model(model) => Satisfiable::Model(model),
        CaseOutcome::Impossible => Satisfiable::No,
        CaseOutcome::GaveUp => Satisfiable::Unknown,
        CaseOutcome::Solved => {
            let mut solve_special_case = |first: bool| {
                let special_case = problem.linearised(&search.values, first)?;
                let mut search = ModelSearch::new(&special_case, condition, preference, most_cases);
                let outcome = search.start();
                work += search.case_count;
                if let CaseOutcome::Model(model) = outcome { Some(model) } else { None }
            };
            solve_special_case(true)
                .or_else(|| solve_special_case(false))
                .map_or(Satisfiable::Unknown, Satisfiable::Model)
        }
    };
    NativeDecision { answer, is_relaxation_satisfiable, work }
}

/// Simplifies the disjunctions using the bounds of the variables. Returns `false` if the conjunction is unsatisfiable.
fn prune(conjunction: &mut Conjunction<'_>, variable_count: usize) -> bool {
    loop {
        let bounds = VariableBounds::new(conjunction, variable_count);
        if bounds.is_empty {
            return false;
        }
        let mut forced_constraints = Vec::new();
        let mut open_choices = Vec::new();
        for mut disjunction in std::mem::take(&mut conjunction.disjunctions) {
            if disjunction.iter().any(|alternative| bounds.decide(alternative) == Some(true)) {
                continue;
            }
            disjunction.retain(|alternative| bounds.decide(alternative) != Some(false));
            match disjunction.len() {
                0 => return false,
                1 => forced_constraints.extend(disjunction.pop()),
                _ => open_choices.push(disjunction),
            }
        }
        conjunction.disjunctions = open_choices;
        if forced_constraints.is_empty() {
            return true;
        }
        if !forced_constraints.iter().all(|constraint| conjunction.assume(constraint)) {
            return false;
        }
    }
}

/// A search for values that satisfy a conjunction. Parts of the conjunction that share no variable are solved
/// separately, so that their cases do not multiply.
struct ModelSearch<'p> {
    problem: &'p Problem,
    condition: &'p Condition,
    preference: Preference,
    max_cases: u32,
    case_count: u32,
    /// The values of all variables so far.
    values: Vec<i64>,
}

/// The result of solving one conjunction.
enum CaseOutcome {
    /// This model satisfies the original condition.
    Model(Model),
    /// The current values satisfy the conjunction.
    Solved,
    /// The conjunction is unsatisfiable.
    Impossible,
    /// Some cases were skipped because the work limit was reached.
    GaveUp,
}

impl<'p> ModelSearch<'p> {
    fn new(problem: &'p Problem, condition: &'p Condition, preference: Preference, most_cases: u32) -> Self {
        let values =
            (0..problem.variable_count()).map(|variable| preferred_value(variable as Variable, preference)).collect();
        ModelSearch { problem, condition, preference, max_cases: most_cases, case_count: 0, values }
    }

    fn start(&mut self) -> CaseOutcome {
        let mut conjunction = Conjunction::default();
        if !self.problem.constraints.iter().all(|constraint| conjunction.assume(constraint)) {
            return CaseOutcome::Impossible;
        }
        match self.solve(conjunction) {
            CaseOutcome::Solved => self.model().map_or(CaseOutcome::Solved, CaseOutcome::Model),
            outcome => outcome,
        }
    }

    fn model(&self) -> Option<Model> {
        checked_model(self.problem, self.condition, &self.values)
    }

    /// Looks for values with which a conjunction holds.
    fn solve(&mut self, mut conjunction: Conjunction<'p>) -> CaseOutcome {
        self.case_count += 1;
        if limits::exceeds!(self.case_count, self.max_cases) {
            return CaseOutcome::GaveUp;
        }
        if !prune(&mut conjunction, self.values.len()) {
            return CaseOutcome::Impossible;
        }
        let mut unsolved_parts = Vec::new();
        for part in conjunction.independent_parts(self.values.len()) {
            let elimination = eliminate(&part, &mut self.values, self.preference);
            if elimination == EliminationOutcome::Impossible {
                return CaseOutcome::Impossible;
            }
            let has_values = elimination == EliminationOutcome::Solved;
            if !has_values || part.disjunctions.iter().any(|disjunction| is_violated(disjunction, &self.values)) {
                unsolved_parts.push((part, has_values));
            }
        }
        if unsolved_parts.is_empty() {
            return CaseOutcome::Solved;
        }
        // These values may violate the approximation of an operation and still satisfy the real condition.
        if let Some(model) = self.model() {
            return CaseOutcome::Model(model);
        }
        let mut outcome = CaseOutcome::Solved;
        for (part, has_values) in unsolved_parts {
            match self.split_cases(part, has_values) {
                CaseOutcome::Solved => {}
                CaseOutcome::GaveUp => outcome = CaseOutcome::GaveUp,
                verdict @ (CaseOutcome::Model(_) | CaseOutcome::Impossible) => return verdict,
            }
        }
        outcome
    }

    /// Splits one disjunction into cases and tries each case. `has_values` is whether the current values satisfy the
    /// conjunction's linear constraints.
    fn split_cases(&mut self, mut conjunction: Conjunction<'p>, has_values: bool) -> CaseOutcome {
        let values = has_values.then_some(self.values.as_slice());
        let Some(next) = next_disjunction(&conjunction.disjunctions, values) else { return CaseOutcome::GaveUp };
        let disjunction = conjunction.disjunctions.swap_remove(next);
        let mut outcome = CaseOutcome::Impossible;
        for alternative in disjunction {
            let mut case = conjunction.clone();
            if !case.assume(alternative) {
                continue;
            }
            match self.solve(case) {
                CaseOutcome::Impossible => {}
                CaseOutcome::GaveUp => outcome = CaseOutcome::GaveUp,
                success @ (CaseOutcome::Model(_) | CaseOutcome::Solved) => return success,
            }
            if self.case_count > self.max_cases {
                return CaseOutcome::GaveUp;
            }
        }
        outcome
    }
}

/// Returns the index of the next disjunction to split into cases. This is the shortest disjunction that `values`
/// violate, or the shortest of all if `values` is `None`.
fn next_disjunction(disjunctions: &[Alternatives<'_>], values: Option<&[i64]>) -> Option<usize> {
    let is_broken = |index: usize| values.is_some_and(|values| is_violated(&disjunctions[index], values));
    (0..disjunctions.len()).min_by_key(|&index| (!is_broken(index), disjunctions[index].len()))
}

fn is_violated(disjunction: &Alternatives<'_>, values: &[i64]) -> bool {
    !disjunction.iter().any(|alternative| holds(alternative, values))
}

/// Whether a constraint holds for these values of its variables.
fn holds(constraint: &LinearConstraint, values: &[i64]) -> bool {
    match constraint {
        LinearConstraint::All(conjuncts) => conjuncts.iter().all(|conjunct| holds(conjunct, values)),
        LinearConstraint::Any(alternatives) => alternatives.iter().any(|alternative| holds(alternative, values)),
        LinearConstraint::NotNegative(row) => value_of(row, values).is_some_and(|value| value >= 0),
        LinearConstraint::Zero(row) => value_of(row, values) == Some(0),
    }
}
