//! Deciding whether a condition over integers can hold.
//!
//! What is not linear is replaced by a variable of its own, about which the formula says what is known of the
//! operation (`linear`): all of it for minima, maxima and division by a constant, some of it for products. So *no* is
//! always right, and a model is one only after the condition itself was evaluated with it. Where any values will do,
//! a condition is first tried with those of the one before, a few of them changed (`repair`). The native procedure
//! (`native`) comes next: it takes apart what has no variable in common, splits cases and eliminates variables, and
//! answers nearly everything in microseconds; Z3 (`z3`) is asked what is left. Both take the same formula, and the
//! tests check them against each other and against all small values.

mod answer;
mod bounds;
mod conjunction;
mod elimination;
mod linear;
mod native;
mod repair;
mod rows;
mod shared;
#[cfg(test)]
mod tests;
mod z3;

use std::sync::Arc;

use rustc_hash::FxHashMap;
use smallvec::SmallVec;

use super::DecisionProcedure;
use crate::limits;
use crate::symbolic::Condition;
use linear::Problem;
use native::Decided;
use repair::Valuation;
use shared::AnswerKey;

use answer::Effort;
pub use answer::{Model, Satisfiable};
pub use shared::SharedAnswers;

/// Answers remembered at most by one solver.
const MAX_REMEMBERED: usize = 1 << 16;

/// A solver of conditions with a memory.
#[derive(Debug)]
pub struct ConditionSolver {
    procedure: DecisionProcedure,
    shared: Arc<SharedAnswers>,
    known: FxHashMap<Condition, Satisfiable>,
    /// Whether conditions can hold, as far as that was found out with some effort.
    answered: FxHashMap<Condition, (Option<bool>, Effort)>,
    /// The values with which the last condition held that was to be refuted, and those of the last one that was to
    /// hold: the next of each kind mostly holds with nearly the same.
    counterexample: Valuation,
    example: Valuation,
    /// How much work is left: conjunctions of the native procedure, questions to Z3 for many.
    left: u32,
}

/// The work of one solver: some tenths of a second at most.
const MAX_WORK: u32 = 4_000;

/// What a question to Z3 counts for.
const WORK_OF_Z3: u32 = 50;

/// Z3 is asked of no more variables than these: it decides what is hard for its numbers, not for its length.
const MAX_VARIABLES_FOR_Z3: usize = 16;

impl ConditionSolver {
    /// A solver that nothing was asked yet, and that knows what others have answered.
    pub fn new(procedure: DecisionProcedure, shared: Arc<SharedAnswers>) -> Self {
        ConditionSolver {
            procedure,
            shared,
            known: FxHashMap::default(),
            answered: FxHashMap::default(),
            counterexample: Valuation::default(),
            example: Valuation::default(),
            left: MAX_WORK,
        }
    }

    /// Whether a condition can hold; the values are small where that can be.
    pub fn satisfiable(&mut self, condition: &Condition) -> Satisfiable {
        if let Some(known) = trivial(condition) {
            return known;
        }
        if let Some(known) = self.known.get(condition) {
            return known.clone();
        }
        let answer = self.decide(condition, Effort::FindSmall);
        if self.known.len() >= MAX_REMEMBERED {
            self.known.clear();
        }
        self.known.insert(condition.clone(), answer.clone());
        answer
    }

    /// Whether some conditions certainly never hold together.
    pub fn is_impossible(&mut self, conditions: &[Condition]) -> bool {
        self.find_out(conditions, Effort::Refute) == Some(false)
    }

    /// Whether some conditions certainly hold together with some values.
    pub fn is_possible(&mut self, conditions: &[Condition]) -> bool {
        self.can_hold(conditions) == Some(true)
    }

    /// Whether some conditions hold together with some values, if that is known.
    pub fn can_hold(&mut self, conditions: &[Condition]) -> Option<bool> {
        self.find_out(conditions, Effort::Decide)
    }

    fn values(&mut self, effort: Effort) -> &mut Valuation {
        if effort == Effort::Refute { &mut self.counterexample } else { &mut self.example }
    }

    fn find_out(&mut self, conditions: &[Condition], effort: Effort) -> Option<bool> {
        let parts: SmallVec<[&Condition; 64]> = conditions.iter().flat_map(Condition::conjuncts).collect();
        if self.values(effort).repair(&parts) {
            return Some(true);
        }
        let condition = Condition::all(conditions.iter().cloned());
        if let Some(&(known, with)) = self.answered.get(&condition)
            && (known.is_some() || with >= effort)
        {
            return known;
        }
        let can_hold = match trivial(&condition).unwrap_or_else(|| self.decide(&condition, effort)) {
            Satisfiable::Model(model) => {
                for (place, value) in model {
                    self.values(effort).replace(place, value);
                }
                Some(true)
            }
            Satisfiable::No => Some(false),
            Satisfiable::Unknown => None,
        };
        if self.answered.len() >= MAX_REMEMBERED {
            self.answered.clear();
        }
        self.answered.insert(condition, (can_hold, effort));
        can_hold
    }

    /// Whether it has done so much that it answers nothing any more.
    pub fn is_exhausted(&self) -> bool {
        self.left == 0
    }

    fn decide(&mut self, condition: &Condition, effort: Effort) -> Satisfiable {
        if self.is_exhausted() {
            return Satisfiable::Unknown;
        }
        let question = AnswerKey::new(condition, effort, self.procedure);
        let known = question.as_ref().and_then(|question| self.shared.get(question));
        let (answer, work) = known.unwrap_or_else(|| {
            let (answer, work) = decided(condition, effort, self.procedure);
            if let Some(question) = question {
                self.shared.keep(&question, &answer, work);
            }
            (answer, work)
        });
        self.left = self.left.saturating_sub(work);
        if self.left == 0 {
            limits::report!(MAX_WORK);
        }
        answer
    }
}

/// What a procedure answers, with the work that it took.
fn decided(condition: &Condition, effort: Effort, procedure: DecisionProcedure) -> (Satisfiable, u32) {
    let Some(problem) = Problem::new(condition) else { return (Satisfiable::Unknown, 0) };
    let Decided { answer: native, is_relaxed, work } = native::decide(&problem, condition, effort);
    let is_open = native == Satisfiable::Unknown && !is_relaxed && problem.variable_count() <= MAX_VARIABLES_FOR_Z3;
    match procedure {
        DecisionProcedure::Z3 if is_open => (z3::decide(&problem, condition), work + WORK_OF_Z3),
        DecisionProcedure::Native | DecisionProcedure::Z3 => (native, work),
        DecisionProcedure::Both => {
            let agreed = match (native, z3::decide(&problem, condition)) {
                (Satisfiable::No, Satisfiable::No) => Satisfiable::No,
                (model @ Satisfiable::Model(_), Satisfiable::Model(_)) => model,
                _ => Satisfiable::Unknown,
            };
            (agreed, work + WORK_OF_Z3)
        }
    }
}

/// The answer that needs no search.
fn trivial(condition: &Condition) -> Option<Satisfiable> {
    match condition {
        Condition::True => Some(Satisfiable::Model(Model::new())),
        Condition::False => Some(Satisfiable::No),
        Condition::Compare(..) | Condition::Logical(..) | Condition::All(_) | Condition::Any(_) => None,
    }
}
