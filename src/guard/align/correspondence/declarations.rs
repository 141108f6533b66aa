//! Knows what the changed files of each version declare, and so which variables and components only one version has.

use camfort_project::workspace::Side::{self, New, Old};
use rustc_hash::{FxHashMap, FxHashSet};

use super::Place;
use super::common::CommonBlocks;
use crate::snapshot::outline::{Designator, Lifetime, Step, UnitOutline};

/// The declarations in the changed files of both versions. Whatever neither has is the same in both.
pub(super) struct Declarations<'s> {
    /// The variables, constants and components by their qualified names.
    steps: [FxHashMap<&'s str, &'s Step>; 2],
    types: [FxHashSet<&'s str>; 2],
    /// The variables and constants of modules and COMMON blocks.
    pub(super) globals: [Vec<&'s Designator>; 2],
    pub(super) blocks: CommonBlocks<'s>,
}

impl<'s> Declarations<'s> {
    pub(super) fn new(outlines: &[Vec<&'s UnitOutline>; 2]) -> Self {
        let variables = |side: Side| outlines[side].iter().flat_map(|unit| &unit.variables);
        let components = |side: Side| outlines[side].iter().flat_map(|unit| &unit.components);
        let steps = |side: Side| variables(side).map(Designator::last).chain(components(side));
        Declarations {
            steps: [Old, New].map(|side| steps(side).map(|step| (step.name.as_str(), step)).collect()),
            types: [Old, New].map(|side| components(side).map(Step::owner).collect()),
            globals: [Old, New]
                .map(|side| variables(side).filter(|variable| variable.lifetime == Lifetime::Global).collect()),
            blocks: CommonBlocks::new(outlines),
        }
    }

    /// Returns whether the other version lacks a place of `side`, or has arrays at other steps of it.
    pub(super) fn is_one_sided(&self, side: Side, place: &Place) -> bool {
        if place.steps[0].name.starts_with('/') {
            return self.blocks.users(side.other(), &place.steps[0].name).is_empty();
        }
        let others = &self.steps[side.other()];
        let mut other_type = None;
        for (position, step) in place.steps.iter().enumerate() {
            let name =
                other_type.map_or_else(|| step.name.clone(), |type_| format!("{type_}%{}", step.unqualified_name()));
            let Some(other) = others.get(name.as_str()) else {
                // The definition of another type may be in an unchanged file, or may inherit the component.
                let is_declared = self.steps[side].contains_key(step.name.as_str());
                return other_type.map_or(is_declared, |type_| is_declared || self.types[side.other()].contains(type_));
            };
            if other.is_derived != step.is_derived || other.rank != step.rank && position + 1 < place.steps.len() {
                return true;
            }
            other_type = (other.type_ != step.type_).then_some(other.type_.as_str());
        }
        false
    }
}
