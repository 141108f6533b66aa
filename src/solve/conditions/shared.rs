//! Answers for all solvers of a run. The procedures of a library are often the same but for the type of their numbers,
//! and what is asked about them is the same but for the numbers of places. An answer depends on nothing but the
//! condition, so it does not matter who was first.

use std::sync::{Mutex, MutexGuard, PoisonError};

use rustc_hash::FxHashMap;
use twox_hash::XxHash3_128;

use super::answer::{Effort, Satisfiable};
use crate::solve::DecisionProcedure;
use crate::symbolic::{Atom, Condition, SymbolicVariable, Term};

/// Answers kept at most.
const MAX_KEPT: usize = 1 << 16;

/// Conditions with fewer comparisons are decided sooner than looked up.
const SMALLEST: usize = 12;

/// Answers to what was asked so far, by any thread.
#[derive(Debug, Default)]
pub struct SharedAnswers {
    kept: Mutex<FxHashMap<u128, Kept>>,
}

/// An answer with the work that it took.
#[derive(Debug)]
struct Kept {
    answer: KeptAnswer,
    work: u32,
}

#[derive(Debug)]
enum KeptAnswer {
    /// The values of its places in order.
    Model(Box<[i64]>),
    No,
    Unknown,
}

/// A condition as it is looked up.
pub struct AnswerKey {
    /// What it is apart from the numbers of its places. Two conditions have the same of these 128 bits with a
    /// probability that is no greater than that of a failure of the machine meanwhile.
    key: u128,
    /// Its places in order.
    places: Vec<SymbolicVariable>,
}

impl AnswerKey {
    /// The question whether a condition can hold; `None` if it is too small to be worth keeping.
    pub fn new(condition: &Condition, effort: Effort, procedure: DecisionProcedure) -> Option<Self> {
        if condition.size() < SMALLEST {
            return None;
        }
        let mut places = Vec::new();
        condition.places(&mut places);
        places.sort_unstable();
        places.dedup();
        let mut bytes = Vec::with_capacity(32 * condition.size());
        bytes.extend([effort as u8, procedure as u8]);
        write_condition(condition, &places, &mut bytes);
        let key = XxHash3_128::oneshot(&bytes);
        Some(AnswerKey { key, places })
    }
}

impl SharedAnswers {
    /// The answer to a question with the work that it took, if it was asked before.
    pub fn get(&self, question: &AnswerKey) -> Option<(Satisfiable, u32)> {
        let kept = self.lock();
        let Kept { answer, work } = kept.get(&question.key)?;
        let answer = match answer {
            KeptAnswer::Model(values) => {
                let values = question.places.iter().copied().zip(values.iter().copied());
                Satisfiable::Model(values.collect())
            }
            KeptAnswer::No => Satisfiable::No,
            KeptAnswer::Unknown => Satisfiable::Unknown,
        };
        Some((answer, *work))
    }

    /// Keeps the answer to a question.
    pub fn keep(&self, question: &AnswerKey, answer: &Satisfiable, work: u32) {
        let answer = match answer {
            Satisfiable::Model(model) => {
                let values = question.places.iter().map(|place| model.get(place).copied().unwrap_or_default());
                KeptAnswer::Model(values.collect())
            }
            Satisfiable::No => KeptAnswer::No,
            Satisfiable::Unknown => KeptAnswer::Unknown,
        };
        let mut kept = self.lock();
        if kept.len() < MAX_KEPT {
            kept.insert(question.key, Kept { answer, work });
        }
    }

    /// A thread that panicked left whole entries only: what is there is true.
    fn lock(&self) -> MutexGuard<'_, FxHashMap<u128, Kept>> {
        self.kept.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Ends a list of parts, atoms or operands; nothing begins with it.
const END: u8 = u8::MAX;

/// Writes a condition with each place as its number among its places.
fn write_condition(condition: &Condition, places: &[SymbolicVariable], bytes: &mut Vec<u8>) {
    match condition {
        Condition::True => bytes.push(0),
        Condition::False => bytes.push(1),
        Condition::Compare(relation, term) => {
            bytes.extend([2, *relation as u8]);
            write_term(term, places, bytes);
        }
        Condition::Logical(place, value) => {
            bytes.extend([3, u8::from(*value)]);
            write_place(*place, places, bytes);
        }
        Condition::All(parts) | Condition::Any(parts) => {
            bytes.extend([4, u8::from(matches!(condition, Condition::All(_)))]);
            parts.iter().for_each(|part| write_condition(part, places, bytes));
            bytes.push(END);
        }
    }
}

fn write_term(term: &Term, places: &[SymbolicVariable], bytes: &mut Vec<u8>) {
    bytes.push(0);
    bytes.extend(term.constant_term().to_le_bytes());
    for (atom, factor) in term.terms() {
        match atom {
            Atom::SymbolicVariable(place) => write_place(*place, places, bytes),
            Atom::Applied(of) => {
                bytes.extend([1, of.operation as u8]);
                of.operands.iter().for_each(|operand| write_term(operand, places, bytes));
                bytes.push(END);
            }
        }
        bytes.extend(factor.to_le_bytes());
    }
    bytes.push(END);
}

fn write_place(place: SymbolicVariable, places: &[SymbolicVariable], bytes: &mut Vec<u8>) {
    bytes.push(0);
    bytes.extend((places.partition_point(|other| *other < place) as u32).to_le_bytes());
}
