//! The places that may depend on the layout of an array, but hold no use that can be compared.
//!
//! Name resolution cannot tell which array such a place concerns, so it is matched by name and reported as not
//! compared. A clean run therefore does not rest on code that was not read.

use std::collections::BTreeSet;

use camfort_semantics::identity::{EntityId, UnitPath};
use camfort_syntax::UnitKind;
use rustc_hash::FxHashMap;

use super::ChangedArrays;
use super::array_report::{ArrayReport, ComparedUse, Doubt};
use super::directives::compare_directive;
use crate::align::AlignedVersions;
use crate::align::dimensions::LayoutChange;
use crate::message::{Message, message, quoted};
use crate::snapshot::designators::PartName;
use crate::snapshot::{Mention, MentionKind, UnitSnapshot};

/// Reports each mention that may concern a changed array.
pub(crate) fn report_mentions(
    versions: &AlignedVersions<'_>,
    changes: &ChangedArrays<'_>,
    arrays: &mut FxHashMap<EntityId, ArrayReport>,
) {
    let program = versions.new;
    let units: FxHashMap<&UnitPath, &UnitSnapshot> = program.units.iter().map(|unit| (&unit.path, unit)).collect();
    let mut by_name: FxHashMap<PartName<&str>, Vec<ChangedArray<'_>>> = FxHashMap::default();
    for (array, layout) in changes.changed_arrays() {
        let changed_array =
            ChangedArray { array, layout, unit: array.unit().and_then(|owner| units.get(owner)).copied() };
        for name in BTreeSet::from([PartName::from(array), PartName::Plain(array.owner_name())]) {
            by_name.entry(name).or_default().push(changed_array);
        }
    }

    for (unit, pairs) in program.units.iter().zip(&versions.statements) {
        for mention in &unit.mentions {
            for changed_array in by_name.get(&mention.name.borrowed()).into_iter().flatten() {
                if let Some(message) = changed_array.doubt(mention, unit, changes) {
                    let ChangedArray { array, layout, .. } = *changed_array;
                    let compared = pairs
                        .as_ref()
                        .and_then(|(old, _)| compare_directive([old, unit], mention, array, layout, changes));
                    let report = compared.unwrap_or_else(|| {
                        ComparedUse::not_compared(Doubt::Mention, &mention.provenance, &unit.path, message)
                    });
                    let uses = &mut ArrayReport::entry(arrays, changed_array.array).uses;
                    if changed_array.may_lose_shift(mention, changes) {
                        let repairs = uses.iter_mut().filter_map(|array_use| array_use.repair.as_mut());
                        repairs.for_each(|repair| *repair = Err("the array may also be allocated with the old bounds"));
                    }
                    uses.push(report);
                }
            }
        }
    }
}

#[derive(Clone, Copy)]
struct ChangedArray<'a> {
    array: &'a EntityId,
    layout: &'a LayoutChange,
    /// The unit that declares the array, unless it is a component or is in COMMON or in a BLOCK.
    unit: Option<&'a UnitSnapshot>,
}

impl ChangedArray<'_> {
    /// Returns whether the array's name may be accessible in a unit.
    fn may_be_visible_in(&self, unit: &UnitSnapshot) -> bool {
        self.unit.is_none_or(|owner| owner.kind == UnitKind::Module || owner.path.encloses(&unit.path))
    }

    /// Returns whether a mention may give a shifted array bounds that are not those of its ALLOCATE statements.
    fn may_lose_shift(&self, mention: &Mention, changes: &ChangedArrays<'_>) -> bool {
        matches!(mention.kind, MentionKind::Reallocation | MentionKind::Constructor)
            && self.layout.shifts_indices()
            && changes.has_deferred_shape(self.array)
    }

    /// Returns the message for a mention in a unit, if the mention may depend on the old layout.
    fn doubt(&self, mention: &Mention, unit: &UnitSnapshot, changes: &ChangedArrays<'_>) -> Option<Message> {
        let name = self.array.name();
        let owner = self.array.owner_name();
        let has_same_name = mention.name.borrowed() == self.array.into();
        let is_named = has_same_name && self.may_be_visible_in(unit);
        let is_owner = mention.name.borrowed() == PartName::Plain(owner);
        let is_reshaped = self.layout.moves_dimensions() || self.layout.is_resized();
        let has_other_elements = self.layout.changes_elements();
        let is_dummy = self.unit.is_some_and(|unit| unit.has_dummy(name));
        let has_changed_member = || {
            let mut members = unit.arrays.iter().filter(|member| member.array.common_block() == Some(owner));
            members.any(|member| changes.is_changed(&member.array))
        };

        Some(match &mention.kind {
            MentionKind::Unresolved if is_named => {
                message!("This may be a use of ", quoted(&name), ", but its declaration was not found")
            }
            MentionKind::Uncompiled if is_named => {
                message!("This line mentions ", quoted(&name), ", but none of the analysed configurations compiles it")
            }
            MentionKind::Directive if is_named && (self.layout.moves_indices() || self.layout.moves_storage()) => {
                message!("The subscripts of ", quoted(&name), " in a directive are not compared")
            }
            MentionKind::CommonBlock
                if is_owner && has_other_elements && self.array.is_in_common() && !has_changed_member() =>
            {
                message!("This COMMON block holds the storage of ", quoted(&name), " under another name or shape")
            }
            MentionKind::Reallocation | MentionKind::Constructor
                if (is_named || is_owner) && self.may_lose_shift(mention, changes) =>
            {
                message!("This may allocate ", quoted(&name), " with bounds that are not shifted")
            }
            MentionKind::Namelist if is_owner && self.layout.shifts_indices() && self.array.is_component() => {
                message!("The subscripts of ", quoted(&name), " in namelist input now select other elements")
            }
            MentionKind::Structure | MentionKind::Namelist | MentionKind::Constructor
                if is_owner
                    && self.array.is_component()
                    && (has_other_elements || is_reshaped && mention.kind != MentionKind::Structure) =>
            {
                message!(
                    "This structure includes ",
                    quoted(&name),
                    ", which now has a different number or order of elements"
                )
            }
            MentionKind::Procedure
                if is_owner && is_dummy && (is_reshaped || changes.has_deferred_shape(self.array)) =>
            {
                message!(
                    "This may lead to a call of ",
                    quoted(&owner),
                    ", whose argument for ",
                    quoted(&name),
                    " could not be compared"
                )
            }
            MentionKind::FunctionResult(function) if !has_same_name || function.text() != owner => return None,
            MentionKind::FunctionResult(_) if is_reshaped => {
                message!("The result of ", quoted(&owner), " has a new shape")
            }
            MentionKind::FunctionResult(_) if changes.has_deferred_shape(self.array) => {
                message!("The result of ", quoted(&owner), " has new bounds")
            }
            _ => return None,
        })
    }
}
