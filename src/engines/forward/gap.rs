//! Detects path conditions with unknown parts that may be related to a statement's obligations. The verdict is then
//! undecided.

use std::collections::BTreeSet;

use crate::solve::conditions::Satisfiable;
use crate::symbolic::{Condition, SymbolicVariable};

use super::place::{Aspect, PlaceOrigin, Places};
use super::unit::SymbolicUnit;

/// The reason why a failure cannot be shown to be certain.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Gap {
    /// The unit's solver budget was already spent.
    Limit,
    /// Reachability depends on this unmodelled value, which may be related to the obligation.
    Opaque(SymbolicVariable),
    /// No path to the statement is known that satisfies the obligations of earlier statements.
    Unreached,
}

impl Gap {
    /// Formats the reason as a clause.
    pub fn text(self, places: &Places) -> String {
        match self {
            Gap::Limit => "the limit on solver queries for this procedure was reached".to_owned(),
            Gap::Opaque(place) => format!("depends on '{}', whose value is unknown", places.info(place).text),
            Gap::Unreached => "no input is known to reach the statement".to_owned(),
        }
    }
}

impl SymbolicUnit<'_> {
    /// Returns a gap if an unmodelled part of the path condition shares a dependency with `parts`.
    pub(super) fn gap(&mut self, reached: &Condition, parts: &[Condition]) -> Option<Gap> {
        let mut wanted: Option<BTreeSet<SymbolicVariable>> = None;
        for part in reached.conjuncts() {
            let mut places = Vec::new();
            part.places(&mut places);
            let depends = self.closure(std::slice::from_ref(part));
            let behind = self.truths_behind(part);
            let opaque = behind.iter().copied().find(|&place| self.is_opaque(place));
            let is_truth = opaque.is_some();
            // An unmodelled number also has inputs.
            let read: Vec<SymbolicVariable> =
                places.iter().flat_map(|&place| self.read_behind(place)).copied().collect();
            if !is_truth && !read.is_empty() {
                let wanted = wanted.get_or_insert_with(|| self.closure(parts));
                if read.iter().any(|place| wanted.contains(place)) {
                    return places.into_iter().find(|&place| self.is_opaque(place)).map(Gap::Opaque);
                }
            }
            if is_truth {
                let wanted = wanted.get_or_insert_with(|| self.closure(parts));
                let others = depends.iter().filter(|&&place| !self.is_opaque(place) || !behind.contains(&place));
                if others.into_iter().any(|place| wanted.contains(place)) {
                    return opaque.map(Gap::Opaque);
                }
            }
        }
        None
    }

    /// Returns whether a variable has an unmodelled value.
    pub fn is_opaque(&self, place: SymbolicVariable) -> bool {
        matches!(self.places.info(place).origin, PlaceOrigin::Opaque(_) | PlaceOrigin::Data(_))
    }

    /// Returns the truth variables of a condition, including those in their definitions.
    fn truths_behind(&mut self, condition: &Condition) -> BTreeSet<SymbolicVariable> {
        self.defined_by(truths(condition))
    }

    /// Returns whether a condition mentions only entry values, loop counters and variables defined from these.
    pub fn is_of_entry(&mut self, condition: &Condition) -> bool {
        let mut places = Vec::new();
        condition.places(&mut places);
        self.defined_by(places).into_iter().all(|place| match self.places.info(place).origin {
            PlaceOrigin::Entry(_) | PlaceOrigin::Counted => true,
            PlaceOrigin::Joined => self.definition(place).is_some(),
            PlaceOrigin::Element | PlaceOrigin::Opaque(_) | PlaceOrigin::Data(_) => false,
        })
    }

    /// Returns variables together with all variables in their definitions.
    fn defined_by(&mut self, places: Vec<SymbolicVariable>) -> BTreeSet<SymbolicVariable> {
        let mut met = BTreeSet::new();
        let mut pending = places;
        while let Some(place) = pending.pop() {
            if met.insert(place)
                && let Some(definition) = self.definition(place)
            {
                // The definition of a joined value equates it with others.
                definition.places(&mut pending);
            }
        }
        met
    }

    /// Returns the gap that prevents reporting an equality, because the path condition may imply it. There is no gap if
    /// some path to the statement has no such test.
    pub(super) fn gap_of_equality(
        &mut self,
        reached: &Condition,
        parts: &[Condition],
        equality: &Condition,
    ) -> Option<Gap> {
        // An unmodelled truth value may depend on sizes, unless it is a test of data.
        let is_of_data = |place: SymbolicVariable| match &self.places.info(place).origin {
            PlaceOrigin::Data(_) => true,
            PlaceOrigin::Entry(entry) => entry.aspect == Aspect::Present,
            PlaceOrigin::Element | PlaceOrigin::Opaque(_) | PlaceOrigin::Counted | PlaceOrigin::Joined => false,
        };
        let unknown = truths(reached).into_iter().find(|&place| !is_of_data(place));
        let gap = self.gap(reached, parts).or(unknown.map(Gap::Opaque))?;
        let wanted = self.closure(parts);
        let known = self.without_unknown(reached, &wanted);
        let question = self.with_definitions(Condition::all([known, equality.not()]));
        match self.solver.satisfiable(&question) {
            Satisfiable::Model(_) => None,
            _ => Some(gap),
        }
    }

    /// Returns a sufficient condition for `condition` that avoids unmodelled values which may depend on `wanted`.
    fn without_unknown(&mut self, condition: &Condition, wanted: &BTreeSet<SymbolicVariable>) -> Condition {
        match condition {
            Condition::All(parts) => Condition::all(parts.iter().map(|part| self.without_unknown(part, wanted))),
            Condition::Any(parts) => Condition::any(parts.iter().map(|part| self.without_unknown(part, wanted))),
            Condition::Logical(..) | Condition::Compare(..) => {
                let mut places = Vec::new();
                condition.places(&mut places);
                let behind = self.defined_by(places);
                let is_truth = matches!(condition, Condition::Logical(..));
                let depends = |place: &SymbolicVariable| {
                    let reads = self.read_behind(*place);
                    match &self.places.info(*place).origin {
                        PlaceOrigin::Data(_) => reads.iter().any(|read| wanted.contains(read)),
                        PlaceOrigin::Opaque(_) => is_truth || reads.iter().any(|read| wanted.contains(read)),
                        PlaceOrigin::Entry(entry) => is_truth && entry.aspect != Aspect::Present,
                        PlaceOrigin::Element | PlaceOrigin::Counted | PlaceOrigin::Joined => false,
                    }
                };
                let leading: Vec<_> = behind.iter().filter_map(|it| self.leading_to_calls.get(it)).cloned().collect();
                let may_depend = behind.iter().any(depends) || !self.closure(&leading).is_disjoint(wanted);
                if may_depend { Condition::False } else { condition.clone() }
            }
            Condition::True | Condition::False => condition.clone(),
        }
    }
}

/// Returns the variables of a condition that represent truth values.
pub fn truths(condition: &Condition) -> Vec<SymbolicVariable> {
    match condition {
        Condition::Logical(place, _) => vec![*place],
        Condition::All(parts) | Condition::Any(parts) => parts.iter().flat_map(truths).collect(),
        Condition::True | Condition::False | Condition::Compare(..) => Vec::new(),
    }
}
