//! Reports the arrays that need new bounds to follow an array that they meet, each with its repair.

use camfort_diagnostics::Location;
use camfort_semantics::code::Code;
use camfort_semantics::identity::EntityId;
use rustc_hash::FxHashMap;

use super::ChangedArrays;
use super::declarations::BoundsPlace;
use super::links::{End, Link};
use crate::align::dimensions::LayoutChange;
use crate::layout::array_report::{ArrayReport, Cause, ComparedUse, UseClass};
use crate::layout::repair::{Replacement, bounds_text};
use crate::message::{message, quoted};
use crate::snapshot::subscripted;

/// An array whose bounds were not edited, although it meets a changed array.
pub(super) struct Follower<'s> {
    /// The change that it needs.
    pub layout: LayoutChange,
    /// One of the arrays that require that change.
    pub leader: &'s EntityId,
    /// The places where it meets these arrays.
    pub links: Vec<Link<'s>>,
    /// Whether the layout of the leader is more than a guess.
    pub is_certain: bool,
}

impl ChangedArrays<'_> {
    /// Reports the declarations and allocations of the followers. Only a fault at a link shows that they are stale,
    /// because a call may have been adapted instead, or the old bounds may have the same values.
    pub(crate) fn report_followers(&self, arrays: &mut FxHashMap<EntityId, ArrayReport>) {
        let uses = arrays.values().flat_map(|array| &array.uses).filter(|report| report.class != UseClass::UpToDate);
        let faults = FxHashMap::from_iter(uses.map(|report| (report.location.location(), report.class)));
        let mut reports = Vec::new();
        let mut causes = FxHashMap::default();
        for (&array, follower) in &self.followers {
            let Some(class) = follower.fault(array, &faults) else { continue };
            let places = self.declarations[array].places(array);
            reports.extend(places.iter().filter_map(|place| Some((array, follower.report(array, place, class)?))));
            let uses = follower.links.iter().flat_map(|link| link.uses());
            causes.extend(uses.map(|array_use| (array_use.provenance.location(), (class, array))));
        }
        // The doubts at the links of a follower become one finding with its bounds.
        for report in arrays.values_mut().flat_map(|array| &mut array.uses) {
            if let Some(&(UseClass::NotCompared, array)) = causes.get(&report.location.location())
                && report.class == UseClass::NotCompared
            {
                report.cause = Some(Cause::Bounds(array.clone()));
            }
        }

        // An old section is the repair only where no array follows, and that is known once all have followed.
        if reports.iter().any(|(_, report)| matches!(report.repair, Some(Ok(_)))) {
            let resized = arrays.values_mut().filter(|array| !array.layout.moves_indices());
            resized.flat_map(|array| &mut array.uses).for_each(|report| report.repair = None);
        }
        for (array, report) in reports {
            let uses = &mut ArrayReport::entry(arrays, array).uses;
            uses.retain(|other| other.location.location() != report.location.location());
            uses.push(report);
        }
    }
}

impl Follower<'_> {
    /// Returns the class of the stale bounds of this array, given the classes of the faulty uses. Returns `None` if new
    /// bounds are not the way to repair its links.
    fn fault(&self, array: &EntityId, faults: &FxHashMap<Location, UseClass>) -> Option<UseClass> {
        let fault_at = |link: &Link<'_>| {
            let class = *link.uses().filter_map(|array_use| faults.get(&array_use.provenance.location())).min()?;
            match (class, link.second) {
                // A mere doubt about a dummy array is better removed by passing the old section.
                (UseClass::NotCompared, second) => {
                    let is_actual = matches!(second, End::Dummy(_)) && second.array() != array;
                    (link.shares_bounds() || is_actual && !link.has_edited_sizes()).then_some(class)
                }
                (_, End::Dummy(_)) => Some(UseClass::ArgumentMismatch),
                (_, End::Use(_)) => Some(UseClass::Stale),
            }
        };
        // Other extents would break a call that was adapted to the present ones.
        let is_adapted = |link: &Link<'_>| link.has_edited_sizes() && fault_at(link).is_none();
        if self.layout.is_resized() && self.links.iter().any(is_adapted) {
            return None;
        }
        self.links.iter().filter_map(fault_at).min()
    }

    /// Reports one declaration or allocation, unless it needs no edit.
    fn report(&self, array: &EntityId, place: &BoundsPlace<'_>, class: UseClass) -> Option<ComparedUse> {
        let required = self.layout.moved_bounds(place.bounds, place.is_deferred).filter(|new| new != place.bounds)?;
        let name = array.name();
        let texts = Vec::from_iter(self.layout.old_dimensions.iter().zip(&required).map(|(old, new)| match old {
            Some(old) => bounds_text([&place.bounds[*old], new]),
            None => Code::new(new),
        }));
        let message = message!(
            quoted(&subscripted(name, place.bounds)),
            " was not updated: it must match ",
            quoted(self.leader.name()),
            if class == UseClass::NotCompared { ", which may now require " } else { ", which now requires " },
            quoted(&subscripted(name, &texts))
        );

        let repair = if !self.is_certain {
            Err("the bounds alone do not determine the new layout")
        } else if !place.is_written {
            Err("the bounds are arguments of a call")
        } else {
            Ok(Replacement::of_bounds(&self.layout, [place.bounds, &required]))
        };
        Some(ComparedUse {
            repair: Some(repair),
            cause: Some(Cause::Bounds(array.clone())),
            ..ComparedUse::new(class, place.location, array.unit(), message)
        })
    }
}
