//! The facts known in a unit: the obligations of earlier statements, and their consequences.

use rustc_hash::FxHashSet;

use crate::limits;
use crate::symbolic::{Condition, SymbolicVariable};

/// Facts with more comparisons go with no question.
const MAX_FACT: usize = 16;

/// A premise, and what holds where it does.
pub type Implication = (Condition, Condition);

/// What was noted to hold, the latest last.
#[derive(Default)]
pub struct Facts {
    /// All of it.
    pub noted: Vec<Fact>,
    known: FxHashSet<Implication>,
}

/// Something that holds, with its places in order.
pub struct Fact {
    /// What holds.
    pub condition: Condition,
    /// Its places.
    pub places: Vec<SymbolicVariable>,
}

impl Facts {
    /// Notes that something holds wherever a premise does.
    pub fn add(&mut self, premise: Condition, what: Condition) {
        let is_new = self.known.insert((premise.clone(), what.clone()));
        if !is_new || limits::exceeds!(premise.size() + what.size(), MAX_FACT) {
            return;
        }
        let condition = Condition::implies(&premise, what);
        let mut places = Vec::new();
        condition.places(&mut places);
        places.sort_unstable();
        places.dedup();
        self.noted.push(Fact { condition, places });
    }

    /// Whether something was noted to hold under a premise.
    pub fn contains(&self, premise: &Condition, what: &Condition) -> bool {
        self.known.contains(&(premise.clone(), what.clone()))
    }
}
