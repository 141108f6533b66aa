//! Detects path conditions with unknown parts that may be related to a statement's obligations. The verdict is then
//! undecided.

use std::collections::BTreeSet;

use crate::solve::conditions::Satisfiable;
use crate::symbolic::{Condition, SymbolicVariable};

use super::place::{Aspect, PlaceOrigin, Places};
use super::unit::SymbolicUnit;

/// Why it is not known whether a statement is certain to fail.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Gap {
    /// What is asked about a unit has a limit, which was reached before.
    Limit,
    /// Whether it is reached depends on this, which is not followed and may have to do with what is demanded.
    Opaque(SymbolicVariable),
    /// With what earlier statements demand, nothing is known that leads to it.
    Unreached,
}

impl Gap {
    /// As a clause.
    pub fn text(self, places: &Places) -> String {
        match self {
            Gap::Limit => "the limit on solver queries for this procedure was reached".to_owned(),
            Gap::Opaque(place) => format!("depends on '{}', whose value is unknown", places.info(place).text),
            Gap::Unreached => "no input is known to reach the statement".to_owned(),
        }
    }
}

impl SymbolicUnit<'_> {
    /// What is missing where what a statement is reached under does not say all that matters for some conditions: a
    /// part of it that is not understood depends on what they depend on.
    pub(super) fn gap(&mut self, reached: &Condition, parts: &[Condition]) -> Option<Gap> {
        let mut wanted: Option<BTreeSet<SymbolicVariable>> = None;
        for part in reached.conjuncts() {
            let mut places = Vec::new();
            part.places(&mut places);
            let depends = self.closure(std::slice::from_ref(part));
            let behind = self.truths_behind(part);
            let opaque = behind.iter().copied().find(|&place| self.is_opaque(place));
            let is_truth = opaque.is_some();
            // A number that is not followed was computed of something, too.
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

    /// Whether a place has a value that is not followed.
    pub fn is_opaque(&self, place: SymbolicVariable) -> bool {
        matches!(self.places.info(place).origin, PlaceOrigin::Opaque(_) | PlaceOrigin::Data(_))
    }

    /// The truth values that a condition has, and those that these are made of.
    fn truths_behind(&mut self, condition: &Condition) -> BTreeSet<SymbolicVariable> {
        self.defined_by(truths(condition))
    }

    /// Whether a condition speaks of nothing but values on entry, what loops count, and what these define.
    pub fn is_of_entry(&mut self, condition: &Condition) -> bool {
        let mut places = Vec::new();
        condition.places(&mut places);
        self.defined_by(places).into_iter().all(|place| match self.places.info(place).origin {
            PlaceOrigin::Entry(_) | PlaceOrigin::Counted => true,
            PlaceOrigin::Joined => self.definition(place).is_some(),
            PlaceOrigin::Element | PlaceOrigin::Opaque(_) | PlaceOrigin::Data(_) => false,
        })
    }

    /// Places with those that define them.
    fn defined_by(&mut self, places: Vec<SymbolicVariable>) -> BTreeSet<SymbolicVariable> {
        let mut met = BTreeSet::new();
        let mut pending = places;
        while let Some(place) = pending.pop() {
            if met.insert(place)
                && let Some(definition) = self.definition(place)
            {
                // One that is joined is said to be equal to others.
                definition.places(&mut pending);
            }
        }
        met
    }

    /// What is missing for an equality to be reported: what a statement is reached under may say that it holds. What is
    /// enough is a way to the statement without what may say so.
    pub(super) fn gap_of_equality(
        &mut self,
        reached: &Condition,
        parts: &[Condition],
        equality: &Condition,
    ) -> Option<Gap> {
        // Of truth values that are none of data it is not known what they have to do with sizes.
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

    /// A condition under which another one holds, without values that are not followed and may depend on some places.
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

/// The places of a condition that stand for truth values.
pub fn truths(condition: &Condition) -> Vec<SymbolicVariable> {
    match condition {
        Condition::Logical(place, _) => vec![*place],
        Condition::All(parts) | Condition::Any(parts) => parts.iter().flat_map(truths).collect(),
        Condition::True | Condition::False | Condition::Compare(..) => Vec::new(),
    }
}
