//! A cache of answers shared by all solvers of a run. The procedures of a Fortran library often differ only in their
//! numeric type, so their queries differ only in the numbering of variables. An answer depends only on the condition,
//! so the order of queries does not matter.

use std::sync::{Mutex, MutexGuard, PoisonError};

use camfort_math::symbolic::{Atom, Condition, SymbolicVariable, Term};
use rustc_hash::FxHashMap;
use twox_hash::XxHash3_128;

use super::answer::{Effort, Satisfiable};
use crate::DecisionProcedure;

/// The maximum number of cached answers.
const MAX_KEPT: usize = 1 << 16;

/// The minimum number of comparisons in a cached condition. Smaller ones are faster to decide than to look up.
const SMALLEST: usize = 12;

/// A cache of the condition solvers' answers, shared by all threads.
#[derive(Debug, Default)]
pub struct SharedAnswers {
    kept: Mutex<FxHashMap<u128, Kept>>,
}

/// A cached solver answer, with the amount of work that it took to compute.
#[derive(Debug)]
struct Kept {
    answer: KeptAnswer,
    work: u32,
}

#[derive(Debug)]
enum KeptAnswer {
    /// The condition is satisfiable with these values, listed in the order of the condition's variables.
    Model(Box<[i64]>),
    No,
    Unknown,
}

/// The cache key of a query.
pub struct AnswerKey {
    /// A hash of the condition that ignores the numbering of its variables. With 128 bits, a collision is less likely
    /// than a hardware failure.
    key: u128,
    /// The variables of the condition, in order.
    places: Vec<SymbolicVariable>,
}

impl AnswerKey {
    /// Returns the key for a query, or `None` if the condition is too small to be worth caching.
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
    /// Returns the cached answer to a query, and the work that it took.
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

    /// Caches the answer to a query.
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

    /// Locks the cache. Poisoning is ignored, because a panicking thread leaves only complete entries.
    fn lock(&self) -> MutexGuard<'_, FxHashMap<u128, Kept>> {
        self.kept.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// The byte that ends a list of subconditions, atoms or operands in a serialised condition. No item begins with this
/// byte.
const END: u8 = u8::MAX;

/// Serialises a condition, with each variable replaced by its index in `places`.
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
