//! The objections to differences that may come from guessed bounds, shapes or layouts.

use camfort_guard::pairing::Lifetime;
use camfort_interpreter::Label;
use camfort_interpreter::execution::{Call, CallKind};
use camfort_interpreter::program::ProgramUnit;
use camfort_project::workspace::Side::{self, New, Old};

use super::Critic;
use crate::cause::Cause;
use crate::changes::structure::statement_words;
use crate::obstacle::{Obstacle, guessed_bounds};
use crate::runs::differences::{Difference, changed_argument};

impl Critic<'_> {
    /// Objects to a call that gets an array with guessed bounds in place of one whose bounds are known, or the reverse.
    pub(super) fn guessed_argument(&self, difference: Difference<'_>) -> Option<Obstacle> {
        let Difference::Call(_, new, Some(old)) = difference else { return None };
        let sites = [old.site, new.site];
        let words = [Old, New].map(|side| {
            let file = self.runner.program(side).file(sites[side].file);
            file.map(|file| statement_words(file, [sites[side].statement])).unwrap_or_default()
        });
        let guessed = |side: Side| {
            let mut names = self.runs[side].guessed_bounds.iter().map(|(name, _)| name);
            names.find(|name| words[side].contains(name.last_name()) && !words[side.other()].contains(name.last_name()))
        };
        // One name must have replaced another, as from `call halo(u)` to `call halo(state%u)`.
        let is_exchange = !words[Old].is_subset(&words[New]) && !words[New].is_subset(&words[Old]);
        if !is_exchange {
            return None;
        }
        guessed(Old).xor(guessed(New)).map(guessed_bounds)
    }

    /// Objects if an array is local in one version, while the other has it in a module and its bounds were guessed.
    pub(super) fn guessed_work_array(&self) -> Option<Obstacle> {
        let pairs = self.runner.variant.pair.surroundings.correspondence.variables();
        let is_local_in = |side: Side, name: &Label| {
            let mut moved = pairs.iter().filter(|pair| !pair.is_equivalent).map(|pair| &pair.places);
            moved.any(|places| {
                places[side].lifetime == Some(Lifetime::Local)
                    && name.as_name() == Some(places[side.other()].last().name())
            })
        };
        let guessed =
            |side: Side| self.runs[side].guessed_bounds.iter().find(|(name, _)| is_local_in(side.other(), name));
        guessed(Old).or_else(|| guessed(New)).map(|(name, _)| guessed_bounds(name))
    }

    /// Objects if a dummy array has an assumed shape in only one version, and the runs gave it two different shapes.
    /// No shape explains a fault, because the assumed one is adapted to the subscripts, or another lower bound.
    pub(super) fn guessed_shape(&self, difference: Difference<'_>) -> Option<Obstacle> {
        let [old, new] = self.runs.each_ref().map(|run| &run.dummy_shapes);
        let pairs = new.iter().filter_map(|(position, new)| Some((old.get(position)?, new)));
        let mut changed = pairs.filter(|(old, new)| old.is_assumed != new.is_assumed);
        if matches!(difference, Difference::Fault(..))
            || changed.clone().any(|(old, new)| old.lower_bounds != new.lower_bounds)
        {
            return None;
        }
        let name = &changed.find(|(old, new)| old.extents != new.extents)?.1.name;
        let reason =
            format!("only one version takes the shape of '{name}' from its caller, and that had to be guessed");
        let help = format!("check that every caller passes '{name}' in the shape that the other version declares");
        Some(Obstacle::new(Cause::GuessedBounds, reason).with_help(help))
    }

    /// Objects if an array has gained a dimension, and the new version never uses its first slice at all.
    pub(super) fn other_slice(&self) -> Option<Obstacle> {
        let run = &self.runs[New];
        let array = self.runs[New].sliced_array.as_ref()?;
        let mut elements =
            run.inputs.iter().map(|input| &input.element).chain(run.outputs.iter().map(|output| &output.element));
        let reason = format!("'{array}' has gained a dimension, and the new version never uses its first slice");
        (!elements.any(|element| element.variable == *array && !element.is_property))
            .then(|| Obstacle::new(Cause::ChangedLayout, reason))
    }

    /// Objects to a call that passes an array with a new layout to a callee that was not executed, and may expect that.
    pub(super) fn foreign_layout(&self, difference: Difference<'_>) -> Option<Obstacle> {
        let Difference::Call(_, call @ Call { kind: CallKind::Missing | CallKind::Known(_), .. }, Some(old)) =
            difference
        else {
            return None;
        };
        let pair = changed_argument(old, call)?;
        let layouts = &self.runner.variant.pair.surroundings.layouts;
        let array = pair.new.or(pair.old)?.element.variable.as_name()?;
        if !layouts.maps.mapped_arrays().any(|changed| changed.name() == array) || self.has_dummy_layout(call) {
            return None;
        }

        let cause = if call.kind == CallKind::Missing { "whose source is missing" } else { "which could not be run" };
        let reason = format!("'{array}' has a new layout and is passed to '{}', {cause}", call.name);
        let help = format!("check that '{}' expects the new layout, and accept this with --write-baseline", call.name);
        Some(Obstacle::new(Cause::ChangedLayout, reason).with_help(help))
    }

    /// Returns whether a dummy array of a callee has a new layout, through which its elements were compared.
    fn has_dummy_layout(&self, call: &Call) -> bool {
        let CallKind::Known(key) = call.kind else { return false };
        let layouts = &self.runner.variant.pair.surroundings.layouts;
        let dummies = self.runner.program(New).unit(key).into_iter().flat_map(ProgramUnit::dummies);
        dummies.flatten().any(|dummy| layouts.of(New, dummy).is_some())
    }
}
