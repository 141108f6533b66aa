//! Checks that the subscripts of a use stay within new bounds.

use camfort_project::workspace::Side::New;

use super::ComparedStatement;
use crate::align::dimensions::LayoutChange;
use crate::layout::agreement::SizeContext;
use crate::layout::array_report::{Cause, Doubt, UseClass};
use crate::layout::ranges::{clearances, range_in_loops};
use crate::layout::subscripts::{UsePair, UseVerdict};
use crate::message::{Message, fortran, message, quoted};
use crate::snapshot::ArrayUse;
use crate::snapshot::affine::{SymbolicSubscript, is_negative, is_zero, names_in_sum};
use crate::snapshot::footprints::range_ends;

impl ComparedStatement<'_, '_> {
    /// Reports a loop or a section that still runs to the end of a halo which its array has lost: `a(1-h:n+h)` after
    /// the bounds have become `1:n`. The A rules cannot prove that fault, because `h` may be 0.
    pub(super) fn lost_halo_verdict(&self, UsePair { new, layout, bounds, .. }: UsePair<'_>) -> Option<UseVerdict> {
        if !layout.is_resized()
            || layout.moves_indices()
            || new.has_bounds()
            || !self.changes.has_unique_bounds(&new.array)
        {
            return None;
        }
        let [old_bounds, new_bounds] = bounds?;
        let loops = self.loops.around(self.index);
        let context = SizeContext { units: vec![self.unit], ..SizeContext::default() };
        for (dimension, (subscript, change)) in new.subscripts.as_deref()?.iter().zip(&layout.bounds).enumerate() {
            let range = range_in_loops(subscript, &loops);
            let old = old_bounds.get(dimension)?;
            let covers_old_bounds = matches!(range, SymbolicSubscript::Section(..))
                && range_ends(&range).is_some_and(|(first, last)| *first == old.lower() && Some(last) == old.upper());
            let Some(loss) = change.growth.iter().find(|gain| is_negative(gain)) else { continue };

            // `if (i < 1) cycle` or `if (h == 0)` may keep the use inside.
            let is_guarded = subscript.names().chain(names_in_sum(loss)).any(|name| self.unit.tests(name));
            if covers_old_bounds
                && !change.is_ambiguous
                && !is_guarded
                && !self.shapes.sizes(New).may_always_be_zero(loss, &context)
            {
                let message = message!(
                    quoted(&new.text()),
                    " still runs through the elements that dimension ",
                    dimension + 1,
                    " has lost"
                );
                let label = message!("the bounds are now ", quoted(new_bounds.get(dimension)?));
                let verdict = UseVerdict::new(UseClass::Stale, message);
                return Some(UseVerdict {
                    wrong_subscripts: vec![(dimension, label)],
                    cause: self.header_of(subscript),
                    ..verdict
                });
            }
        }
        None
    }

    /// Blames the header of the loop that takes a subscript into a lost halo.
    fn header_of(&self, subscript: &SymbolicSubscript) -> Option<Cause> {
        let mut loops = self.loops.with_headers(self.index);
        let (header, around) = loops.find(|(_, around)| subscript.names().any(|name| *name == *around.variable))?;
        Some(Cause::Header {
            location: self.unit.statements[header].provenance.location(),
            message: message!(
                "The loop over ",
                quoted(&around.variable),
                " still runs through a halo that was removed"
            ),
        })
    }

    /// Reports a use that may lie in the elements that its array has lost, or that lies outside a new dimension.
    pub(super) fn range_verdict(&self, array_use: &ArrayUse, layout: &LayoutChange) -> Option<UseVerdict> {
        let added_dimensions = layout.added_dimensions();
        let has_new_bounds = layout.is_resized() || !added_dimensions.is_empty();
        if array_use.has_bounds() || !has_new_bounds {
            return None;
        }

        let [_, bounds] = self.changes.bounds(&array_use.array)?;
        let loops = self.loops.around(self.index);
        let indices = array_use.subscripts.as_deref()?.iter().zip(array_use.values.as_deref()?);
        for (dimension, ((index, value), (bounds, change))) in
            indices.zip(bounds.iter().zip(&layout.bounds)).enumerate()
        {
            let by_text = clearances(index, bounds, &loops);
            let by_value = clearances(value, bounds, &loops);
            let is_added = added_dimensions.contains(&dimension) && bounds.upper().is_some();
            for (end, growth) in change.growth.iter().enumerate().filter(|(_, growth)| is_added || !is_zero(growth)) {
                // A condition may still exclude the indices that are outside.
                let verb = match by_text[end].or(by_value[end]) {
                    Some(..0) => "reaches",
                    None if is_negative(growth) => "may reach",
                    _ => continue,
                };
                let message = message!(
                    quoted(&array_use.text()),
                    " ",
                    verb,
                    " beyond the new bounds (",
                    fortran(&bounds),
                    ") of dimension ",
                    dimension + 1
                );
                return Some(UseVerdict {
                    wrong_subscripts: vec![(dimension, Message::default())],
                    ..UseVerdict::not_compared(Doubt::Reach, message)
                });
            }
        }
        None
    }
}
