//! Carries a changed layout across calls: a dummy array must follow if all its actual arguments have changed alike.
//!
//! If its declaration has the bounds that this requires, it *inherits* the layout, and its own uses are compared. An
//! assumed shape needs no edit for that. If it still has its old bounds, the declaration is reported, with a repair.

use std::collections::{BTreeMap, BTreeSet};

use camfort_syntax::UnitKind;
use rustc_hash::{FxHashMap, FxHashSet};

use super::ChangedArrays;
use super::array_report::{ArrayReport, ComparedUse, UseClass};
use super::calls::{dummy_declaration, procedures_by_name};
use super::edited_values::EditedValues;
use super::repair::NewSubscript;
use super::shape::ShapeChange;
use super::subscripts::{LoopChange, UsePair};
use crate::align::dimensions::{BoundsChange, LayoutChange};
use crate::align::{AlignedVersions, matching};
use crate::snapshot::affine::{SymbolicSubscript, is_zero, shifted};
use crate::snapshot::{
    ArrayDeclaration, ArrayUse, MentionKind, UnitSnapshot, UseKind, plain_name, subscripts_text, unqualified_name,
};

/// The maximum number of calls through which dummy arrays inherit a layout without an edit.
const MAX_DEPTH: usize = 16;

/// A dummy array whose actual arguments have all changed alike.
pub(super) struct Demand<'s> {
    procedure: &'s UnitSnapshot,
    dummy: &'s ArrayDeclaration,
    /// The change of the actual arguments. Positions do not shift.
    layout: LayoutChange,
    /// One of them.
    example: &'s ArrayUse,
}

impl<'s> ChangedArrays<'s> {
    /// Finds the demands on all dummy arrays, and lets those inherit their layouts whose declarations fit.
    pub(super) fn follow_calls(&mut self, versions: &AlignedVersions<'s>) {
        for _ in 0..MAX_DEPTH {
            self.demands = self.find_demands(versions);
            let inherited = self.demands.iter().filter(|(array, demand)| {
                let fits =
                    |[old, new]: [&[SymbolicSubscript]; 2]| demand.required_bounds(old).is_some_and(|own| own == new);
                let is_edited = |[old, new]: [&[SymbolicSubscript]; 2]| old != new;
                let is_known = |bounds| {
                    fits(bounds) && (is_edited(bounds) || self.is_changed(array) || !demand.has_dependent_use())
                };
                !self.inherited.contains(**array) && self.declared_bounds(array).is_some_and(is_known)
            });
            let inherited = Vec::from_iter(inherited.map(|(&array, demand)| (array, demand.layout.clone())));
            if inherited.is_empty() {
                return;
            }
            for (array, layout) in inherited {
                self.inherited.insert(array);
                self.layouts.insert(array.to_owned(), layout);
            }
        }
    }

    /// Returns whether a dummy array has actual arguments, and has changed as all of them have.
    pub(super) fn follows_arguments(&self, array: &str) -> bool {
        let growth = |layout: &LayoutChange| Vec::from_iter(layout.bounds.iter().map(|change| change.growth.clone()));
        self.demands.get(array).zip(self.layouts.get(array)).is_some_and(|(demand, own)| {
            demand.layout.old_dimensions == own.old_dimensions && growth(&demand.layout) == growth(own)
        })
    }

    fn find_demands(&self, versions: &AlignedVersions<'s>) -> BTreeMap<&'s str, Demand<'s>> {
        let ([old_procedures, procedures], units) =
            ([versions.old, versions.new].map(procedures_by_name), &versions.new.units);
        let arguments = units.iter().flat_map(|unit| unit.uses().map(move |own| (unit, own)));
        let changed = arguments.filter(|(_, own)| self.is_changed(&own.array));
        let dummies =
            changed.filter_map(|(unit, own)| Some(dummy_declaration(&procedures, unit, own)?.1.array.as_str()));
        let mut demands: BTreeMap<&str, Vec<Option<Demand<'s>>>> = dummies.map(|array| (array, Vec::new())).collect();
        for (unit, pairs) in units.iter().zip(&versions.statements).filter(|_| self.changed_arrays().next().is_some()) {
            for (index, statement) in unit.statements.iter().enumerate() {
                for (position, new) in statement.uses.iter().enumerate() {
                    let Some((procedure, dummy)) = dummy_declaration(&procedures, unit, new) else { continue };
                    let Some(all) = demands.get_mut(dummy.array.as_str()) else { continue };
                    let old = pairs.as_ref().and_then(|(old_unit, pairs)| {
                        let old = &old_unit.statements[pairs.old_index(index)?];
                        let uses = matching::match_uses(old, statement, &|array| self.renamings.current_name(array));
                        let old = &old.uses[uses.into_iter().find(|own| own.1 == position)?.0];
                        self.is_same_array([dummy_declaration(&old_procedures, old_unit, old)?.1, dummy]).then_some(old)
                    });
                    let layout = old.and_then(|old| self.change_of_argument(old, new));
                    all.push(layout.map(|layout| Demand { procedure, dummy, layout, example: new }));
                }
            }
        }
        // Such a procedure may get arguments that are not known.
        let mentions = units.iter().flat_map(|unit| &unit.mentions).filter(|own| own.kind == MentionKind::Procedure);
        let indirect = FxHashSet::from_iter(mentions.map(|mention| &*mention.name));
        let common = |(array, all): (&'s str, Vec<Option<Demand<'s>>>)| {
            let mut all = all.into_iter();
            let first = all.next()??;
            let is_known = !indirect.contains(plain_name(&first.procedure.name))
                && first.procedure.kind != UnitKind::InterfaceBody;
            (is_known
                && !first.layout.is_identity()
                && all.all(|own| own.is_some_and(|own| own.layout == first.layout)))
            .then_some((array, first))
        };
        demands.into_iter().filter_map(common).collect()
    }

    /// Returns the change of an actual argument's shape, if it is known and its subscripts are up to date.
    fn change_of_argument(&self, old: &ArrayUse, new: &ArrayUse) -> Option<LayoutChange> {
        let (layout, loop_change) = (&self.layout_of_use(new), &LoopChange::default());
        let pair = UsePair { old, new, layout, bounds: self.bounds(&new.array), loop_change, may_resize: true };
        let is_stale = layout.moves_indices() && pair.verdict().class != UseClass::UpToDate;
        let shape = Some(ShapeChange::new(pair)).filter(|shape| layout.is_known && !is_stale && shape.old_rank > 0)?;
        let bounds = shape
            .axes
            .iter()
            .map(|axis| Some(BoundsChange { growth: axis.growth.clone()?, ..BoundsChange::default() }));
        let (old_dimensions, bounds) = (shape.old_positions().collect(), bounds.collect::<Option<_>>()?);
        (!shape.is_shifted() || shape.is_changed()).then_some(LayoutChange {
            old_dimensions,
            bounds,
            old_rank: shape.old_rank,
            is_known: true,
        })
    }

    /// Returns the names of the changed arrays that other files may use, and of the procedures that get a changed array
    /// or have one as a dummy argument. The comparison needs all files that mention these.
    pub(crate) fn wanted_words(&self, versions: &AlignedVersions<'_>) -> BTreeSet<String> {
        let mut words = BTreeSet::new();
        for unit in &versions.new.units {
            for array_use in unit.uses().filter(|own| self.is_changed(&own.array)) {
                if let UseKind::Argument(procedure, position) = &array_use.role
                    && !position.is_empty()
                {
                    words.insert(procedure.trim_start_matches('%').to_owned());
                }
            }
            for array in unit.arrays.iter().map(|own| own.array.as_str()).filter(|array| self.is_changed(array)) {
                words.extend((unit.kind == UnitKind::Module).then(|| unqualified_name(array).to_owned()));
            }
        }
        words
    }

    /// Reports the dummy arrays that still have their old bounds, although all their actual arguments have changed.
    pub(crate) fn report_stale_dummies(&self, edits: &EditedValues<'_>, arrays: &mut FxHashMap<String, ArrayReport>) {
        for (&array, demand @ Demand { procedure, dummy, layout, example }) in &self.demands {
            let is_unchanged =
                self.declared_bounds(array).is_some_and(|[old, new]| old == new) && !self.is_changed(array);
            let Some(required) = demand.required_bounds(&dummy.bounds).filter(|_| is_unchanged) else { continue };
            // Elements that are added at the very end move no other.
            if !layout.moves_storage() || edits.may_change_bounds(procedure, dummy) {
                continue;
            }
            let (name, [old, new]) =
                (unqualified_name(array), [&*dummy.bounds, &required].map(|own| subscripts_text(Some(own))));
            let message = format!(
                "'{name}{old}' was not updated: its actual arguments, such as '{}', now require '{name}{new}'",
                example.text()
            );
            let dimension = |(bounds, old): (&SymbolicSubscript, &Option<usize>)| NewSubscript {
                stale_position: *old,
                text: old.is_none_or(|old| dummy.bounds[old] != *bounds).then(|| bounds.to_string()),
            };
            let repair = match demand.has_dependent_use() {
                true => Err("a use of the dummy array depends on the number or the order of its elements"),
                false => Ok(required.iter().zip(&layout.old_dimensions).map(dimension).collect()),
            };
            let report = ComparedUse::new(UseClass::ArgumentMismatch, &dummy.provenance, &procedure.name, message);
            ArrayReport::entry(arrays, array).uses.push(ComparedUse { repair: Some(repair), ..report });
        }
    }
}

impl Demand<'_> {
    /// Returns whether the procedure uses the dummy array in a way that new bounds and subscripts do not preserve.
    fn has_dependent_use(&self) -> bool {
        let resized = Vec::from_iter(
            self.layout.common_dimensions().into_iter().filter(|&(_, new)| self.layout.bounds[new].is_resized()),
        );
        self.procedure.uses().filter(|own| *own.array == *self.dummy.array).any(|own| {
            let is_open = |&(old, _): &(usize, usize)| {
                let subscript = own.subscripts.as_deref().and_then(|subscripts| subscripts.get(old));
                matches!(
                    subscript,
                    None | Some(SymbolicSubscript::Section(None, ..) | SymbolicSubscript::Section(_, None, _))
                )
            };
            let is_reordered = self.layout.moves_dimensions() && own.spanned_dimensions.count_ones() > 1;
            match &own.role {
                // The callee's own dummy array is compared.
                UseKind::Argument(_, position) if !position.is_empty() => false,
                UseKind::Read | UseKind::Write | UseKind::Inquiry(..) => resized.iter().any(is_open),
                _ => resized.iter().any(is_open) || is_reordered,
            }
        })
    }

    /// Returns the bounds with which the dummy array gives each element its old indices, if there are such bounds.
    fn required_bounds(&self, old: &[SymbolicSubscript]) -> Option<Vec<SymbolicSubscript>> {
        use SymbolicSubscript::{Index, Section, Star};
        let (layout, is_deferred) = (&self.layout, self.dummy.has_deferred_shape());
        let dimension = |(position, (old_position, change)): (usize, (&Option<usize>, &BoundsChange))| {
            let (bounds, [below, above]) = (&old[(*old_position)?], change.constant_growth()?);
            let lower = || shifted(&bounds.lower(), -below);
            Some(match bounds {
                Star(_) if position + 1 < old.len() => return None,
                Section(None, None, _) if below != 0 && !is_deferred => return None,
                _ if is_deferred || below == 0 && bounds.upper().is_none() => bounds.clone(),
                Star(_) => Star(Some(lower())),
                Index(upper) if below == 0 => Index(shifted(upper, above)),
                Index(_) | Section(..) => {
                    Section(Some(lower()), bounds.upper().map(|upper| shifted(upper, above)), None)
                }
            })
        };
        let only_grows_above =
            !layout.moves_dimensions() && layout.bounds.iter().all(|change| is_zero(&change.growth[0]));
        let adapts = only_grows_above && old.iter().all(|bounds| bounds.upper().is_none());
        let has_same_rank = old.len() == layout.old_rank && old.len() == layout.rank();
        (has_same_rank && !adapts)
            .then(|| layout.old_dimensions.iter().zip(&layout.bounds).enumerate().map(dimension).collect())?
    }
}
