//! Carries a changed layout across calls: a dummy array must follow if all its actual arguments have changed alike.
//!
//! If its declaration has the bounds that this requires, it *inherits* the layout, and its own uses are compared. An
//! assumed shape needs no edit for that. If it still has its old bounds, the declaration is reported, with a repair.

use std::collections::{BTreeMap, BTreeSet};

use camfort_syntax::UnitKind;
use rustc_hash::{FxHashMap, FxHashSet};

use super::ChangedArrays;
use crate::align::AlignedVersions;
use crate::align::dimensions::{Growth, LayoutChange};
use crate::layout::array_report::{ArrayReport, Cause, ComparedUse, UseClass};
use crate::layout::calls::{dummy_declaration, procedures_by_name};
use crate::layout::repair::NewSubscript;
use crate::message::{message, quoted};
use crate::snapshot::affine::{
    Atom, SymbolicSubscript, SymbolicSum, is_zero, minus, names_in_sum, plus_scaled, renamed_sum, variable_of, written,
};
use crate::snapshot::{
    ArrayDeclaration, ArrayUse, StatementSnapshot, UnitSnapshot, UseKind, host_name, plain_name, subscripts_text,
    unqualified_name,
};

/// A dummy array whose actual arguments have all changed alike.
pub(super) struct Demand<'s> {
    procedure: &'s UnitSnapshot,
    dummy: &'s ArrayDeclaration,
    /// The change of the actual arguments, in the names of the procedure. Positions do not shift.
    layout: LayoutChange,
    /// One of them.
    example: &'s ArrayUse,
}

impl<'s> ChangedArrays<'s> {
    /// Finds the demands on all dummy arrays, and lets those inherit their layouts whose declarations fit.
    pub(super) fn follow_calls(&mut self, versions: &AlignedVersions<'s>) {
        self.demands = self.find_demands(versions);
        for (&array, demand) in &self.demands {
            if !self.inherited.contains(array) && self.can_inherit(array, demand) {
                self.inherited.insert(array);
                self.layouts.insert(array.to_owned(), demand.layout.clone());
            }
        }
    }

    /// Returns whether all actual arguments of a dummy array are known, and have changed alike.
    pub(crate) fn has_uniform_arguments(&self, dummy: &str) -> bool {
        self.demands.contains_key(dummy)
    }

    /// Returns whether a dummy array is declared with the bounds that the layout of its actual arguments requires.
    fn can_inherit(&self, array: &str, demand: &Demand<'_>) -> bool {
        let Some([old, new]) = self.declared_bounds(array) else { return false };
        if demand.required_bounds(old).is_none_or(|required| required != new) {
            return false;
        }
        // `x(:,:)` fits without an edit. It then inherits only if new subscripts can preserve the meaning of all uses.
        old != new || self.is_changed(array) || !demand.has_dependent_use()
    }

    /// Returns whether a dummy array has actual arguments, and has changed as all of them have.
    pub(super) fn follows_arguments(&self, array: &str) -> bool {
        let growth = |layout: &LayoutChange| Vec::from_iter(layout.bounds.iter().map(|change| change.growth.clone()));
        self.demands.get(array).zip(self.layouts.get(array)).is_some_and(|(demand, layout)| {
            demand.layout.old_dimensions == layout.old_dimensions && growth(&demand.layout) == growth(layout)
        })
    }

    /// Returns the dummy arrays whose actual arguments are all known and have changed alike, by their names.
    fn find_demands(&self, versions: &AlignedVersions<'s>) -> BTreeMap<&'s str, Demand<'s>> {
        // A procedure that is passed on, or has a generic name, may get arguments that are not known.
        let indirect_procedures =
            FxHashSet::from_iter(versions.new.units.iter().flat_map(UnitSnapshot::indirect_callees));

        let mut common_demands = BTreeMap::new();
        for (array, demands) in self.demands_by_call(versions) {
            let mut demands = demands.into_iter();
            let Some(Some(first)) = demands.next() else { continue };
            let has_known_callers = !indirect_procedures.contains(plain_name(&first.procedure.name))
                && first.procedure.kind != UnitKind::InterfaceBody;
            let callers_agree = demands.all(|demand| demand.is_some_and(|demand| demand.layout == first.layout));
            if has_known_callers && callers_agree && !first.layout.is_identity() {
                common_demands.insert(array, first);
            }
        }
        common_demands
    }

    /// Returns the change of each actual argument, or `None` if it is unknown, for the dummy arrays that get at least
    /// one changed array.
    fn demands_by_call(&self, versions: &AlignedVersions<'s>) -> BTreeMap<&'s str, Vec<Option<Demand<'s>>>> {
        let [old_procedures, procedures] = [versions.old, versions.new].map(procedures_by_name);
        let mut demands = BTreeMap::new();
        for unit in &versions.new.units {
            for array_use in unit.uses().filter(|array_use| self.is_changed(&array_use.array)) {
                if let Some((_, dummy)) = dummy_declaration(&procedures, unit, array_use) {
                    demands.insert(dummy.array.as_str(), Vec::new());
                }
            }
        }
        if demands.is_empty() {
            return demands;
        }

        for (unit, pairs) in versions.new.units.iter().zip(&versions.statements) {
            for (index, statement) in unit.statements.iter().enumerate() {
                for new in &statement.uses {
                    let Some((procedure, dummy)) = dummy_declaration(&procedures, unit, new) else { continue };
                    let Some(dummy_demands) = demands.get_mut(dummy.array.as_str()) else { continue };
                    // The old version of the argument counts only if it was passed to the same dummy array.
                    let old = pairs.as_ref().and_then(|(old_unit, pairs)| {
                        let old = &old_unit.statements[pairs.old_index(index)?];
                        let mut uses = self.renamings.matched_uses([old, statement]).into_iter();
                        let [old, _] = uses.find(|&[_, matched]| std::ptr::eq(matched, new))?;
                        let (_, old_dummy) = dummy_declaration(&old_procedures, old_unit, old)?;
                        self.is_same_array([old_dummy, dummy]).then_some(old)
                    });
                    let layout = old.and_then(|old| self.change_of_argument([old, new]));
                    let layout = layout.and_then(|layout| in_terms_of_callee(layout, [unit, procedure], new));
                    dummy_demands.push(layout.map(|layout| Demand { procedure, dummy, layout, example: new }));
                }
            }
        }
        demands
    }

    /// Returns the change of an actual argument's shape, unless a dummy array cannot follow it.
    fn change_of_argument(&self, uses @ [_, new]: [&ArrayUse; 2]) -> Option<LayoutChange> {
        let shape = self.change_of_value(uses)?;
        let is_only_shifted = shape.is_shifted() && !shape.is_changed();
        let has_lost_elements = shape.axes.len() < shape.old_rank && !self.has_trivial_rank_change(&new.array);
        if is_only_shifted || has_lost_elements { None } else { shape.layout() }
    }

    /// Returns the names of the changed arrays that other files may use, and of the procedures that get a changed array
    /// or have one as a dummy argument. The comparison needs all files that mention these.
    pub(crate) fn wanted_words(&self, versions: &AlignedVersions<'_>) -> BTreeSet<String> {
        let mut words = self.partners_without_bounds(versions);
        for unit in &versions.new.units {
            for array_use in unit.uses().filter(|array_use| self.is_changed(&array_use.array)) {
                if let UseKind::Argument(procedure, Some(_)) = &array_use.role {
                    words.insert(procedure.trim_start_matches('%').to_owned());
                }
            }
            if unit.kind == UnitKind::Module {
                let changed_arrays = unit.arrays.iter().filter(|declaration| self.is_changed(&declaration.array));
                words.extend(changed_arrays.map(|declaration| unqualified_name(&declaration.array).to_owned()));
            }
        }
        words
    }

    /// Returns the names of the arrays that meet a resized array, and whose declaration or allocation was not recorded.
    fn partners_without_bounds(&self, versions: &AlignedVersions<'_>) -> BTreeSet<String> {
        let mut names = BTreeSet::new();
        let resized = self.changed_arrays().filter(|(_, layout)| layout.is_resized());
        let resized = FxHashSet::from_iter(resized.map(|(array, _)| array));
        if resized.is_empty() {
            return names;
        }

        let procedures = procedures_by_name(versions.new);
        let lacks_bounds = |array: &str| {
            !self.declarations.contains_key(array) || self.has_deferred_shape(array) && !self.is_allocated(array)
        };
        for unit in &versions.new.units {
            for StatementSnapshot { uses, .. } in unit.statements.iter() {
                for partner in
                    uses.iter().filter(|partner| partner.spanned_dimensions != 0 && lacks_bounds(&partner.array))
                {
                    let operands =
                        uses.iter().filter(|other| partner.is_combined_with(other)).map(|other| &*other.array);
                    let dummy = dummy_declaration(&procedures, unit, partner).map(|(_, dummy)| dummy.array.as_str());
                    if operands.chain(dummy).any(|array| resized.contains(array)) && !unit.declares(&partner.array) {
                        names.insert(unqualified_name(&partner.array).to_owned());
                    }
                }
            }
        }
        names
    }

    /// Reports the dummy arrays that still have their old bounds, although all their actual arguments have changed.
    pub(crate) fn report_stale_dummies(&self, arrays: &mut FxHashMap<String, ArrayReport>) {
        let uses = arrays.values().flat_map(|array| &array.uses);
        let causes = FxHashSet::from_iter(uses.filter_map(|array_use| array_use.cause.clone()));
        for (&array, demand @ Demand { procedure, dummy, layout, example }) in &self.demands {
            let is_unchanged =
                self.declared_bounds(array).is_some_and(|[old, new]| old == new) && !self.is_changed(array);
            // The calls show whether the old bounds still fit, as `0:n+1` does if the width is the constant 1.
            let cause = Cause::Bounds(array.to_owned());
            if !is_unchanged || !causes.contains(&cause) {
                continue;
            }
            let Some(required) = demand.required_bounds(&dummy.bounds) else { continue };

            let name = unqualified_name(array);
            let old = subscripts_text(&dummy.bounds);
            let dimensions = Vec::from_iter(required.iter().zip(layout.old_dimensions.iter().flatten()));
            let texts = Vec::from_iter(dimensions.iter().map(|&(new, &old)| bounds_text([&dummy.bounds[old], new])));
            let new = format!("({})", texts.join(","));
            let message = message!(
                quoted(&format!("{name}{old}")),
                " was not updated: its actual arguments, such as ",
                quoted(&example.text()),
                ", now require ",
                quoted(&format!("{name}{new}"))
            );
            let subscripts = dimensions.into_iter().zip(texts).map(|((bounds, &old), text)| NewSubscript {
                stale_position: Some(old),
                text: (dummy.bounds[old] != *bounds).then_some(text),
            });
            let repair = if demand.has_dependent_use() {
                Err("a use of the dummy array depends on the number or the order of its elements")
            } else {
                Ok(subscripts.collect())
            };
            let report = ComparedUse::new(UseClass::ArgumentMismatch, &dummy.provenance, &procedure.name, message);
            ArrayReport::entry(arrays, array).uses.push(ComparedUse {
                repair: Some(repair),
                cause: Some(cause),
                ..report
            });
        }
    }
}

impl Demand<'_> {
    /// Returns whether the procedure uses the dummy array in a way that new bounds and subscripts do not preserve.
    fn has_dependent_use(&self) -> bool {
        let resized = Vec::from_iter(
            self.layout.common_dimensions().into_iter().filter(|&(_, new)| self.layout.bounds[new].is_resized()),
        );
        self.procedure.uses().filter(|array_use| *array_use.array == *self.dummy.array).any(|array_use| {
            // `x(2:)` has other elements after a change of size, but `x(2:n)` does not.
            let is_open = |&(old, _): &(usize, usize)| {
                let subscript = array_use.subscripts.as_deref().and_then(|subscripts| subscripts.get(old));
                matches!(
                    subscript,
                    None | Some(SymbolicSubscript::Section(None, ..) | SymbolicSubscript::Section(_, None, _))
                )
            };
            let is_reordered =
                !self.layout.common_dimensions().is_sorted() && array_use.spanned_dimensions.count_ones() > 1;
            match &array_use.role {
                // The callee's own dummy array is compared.
                UseKind::Argument(_, Some(_)) => false,
                UseKind::Read | UseKind::Write | UseKind::Inquiry(..) => resized.iter().any(is_open),
                _ => resized.iter().any(is_open) || is_reordered,
            }
        })
    }

    /// Returns the bounds with which the dummy array gives each element its old indices, if there are such bounds.
    fn required_bounds(&self, old: &[SymbolicSubscript]) -> Option<Vec<SymbolicSubscript>> {
        let layout = &self.layout;
        // `x(:)` and `x(*)` adapt to more elements at the upper end.
        let only_grows_above =
            !layout.moves_dimensions() && layout.bounds.iter().all(|change| is_zero(&change.growth[0]));
        let adapts = only_grows_above && old.iter().all(|bounds| bounds.upper().is_none());
        if old.len() != layout.old_rank || layout.rank() == 0 || adapts {
            return None;
        }

        let mut required = Vec::new();
        for (position, (&old_position, change)) in layout.old_dimensions.iter().zip(&layout.bounds).enumerate() {
            let bounds = &old[old_position?];
            // Only the last dimension can have an assumed size: `x(*,n)` is invalid.
            if matches!(bounds, SymbolicSubscript::Star(_)) && position + 1 < layout.rank() {
                return None;
            }
            required.push(self.grown_bounds(bounds, &change.growth)?);
        }
        Some(required)
    }

    /// Returns the bounds of one dimension after it has gained elements at its ends: `0:n+1` for `n` and `[1, 1]`.
    fn grown_bounds(&self, bounds: &SymbolicSubscript, [below, above]: &Growth) -> Option<SymbolicSubscript> {
        use SymbolicSubscript::{Index, Section, Star};
        let is_deferred = self.dummy.has_deferred_shape();
        let lower = minus(&bounds.lower(), below);
        let upper = bounds.upper().map(|upper| plus_scaled(upper, 1, above));
        Some(match bounds {
            Section(None, None, _) if !is_zero(below) && !is_deferred => return None,
            _ if is_deferred || is_zero(below) && upper.is_none() => bounds.clone(),
            Star(_) => Star(Some(lower)),
            Index(_) if is_zero(below) => Index(upper?),
            Index(_) | Section(..) => Section(Some(lower), upper, None),
        })
    }
}

/// Writes the widths in the change of an argument with the callee's names. Returns `None` if the callee has no name for
/// one of them.
fn in_terms_of_callee(
    mut layout: LayoutChange,
    [caller, callee]: [&UnitSnapshot; 2],
    argument: &ArrayUse,
) -> Option<LayoutChange> {
    for gain in layout.bounds.iter_mut().flat_map(|change| &mut change.growth) {
        let mut names = FxHashMap::default();
        for name in names_in_sum(gain).map(variable_of).filter(|name| name.starts_with(char::is_alphabetic)) {
            let value = SymbolicSum::atom(Atom::variable(name));
            let dummy = callee.dummies.iter().find(|dummy| argument.actual_argument(callee, dummy) == Some(&value));
            let is_local = |unit: &UnitSnapshot| unit.has_dummy(name) || unit.defines(name);
            // An internal procedure sees the variables of its host.
            let is_hidden = is_local(callee) || is_local(caller) && host_name(&callee.name) != caller.name;
            match dummy {
                Some(dummy) => _ = names.insert(name.to_owned(), dummy.clone()),
                None if is_hidden => return None,
                None => {}
            }
        }
        *gain = renamed_sum(gain, &names);
    }
    Some(layout)
}

/// Returns the text of new bounds, with the terms of the old ones first: `1-h:n+h`.
fn bounds_text([old, new]: [&SymbolicSubscript; 2]) -> String {
    let Some((old_upper, upper)) = old.upper().zip(new.upper()) else { return new.to_string() };
    let size = old_upper.clone().with_constant(0);
    let margin = minus(upper, &size);
    let only_adds_width = margin.as_constant().is_none() && margin.terms().all(|(_, factor)| factor > 0);
    if is_zero(&size) || !only_adds_width {
        return new.to_string();
    }
    let lower =
        if let SymbolicSubscript::Index(_) = new { String::new() } else { format!("{}:", written(&new.lower())) };
    format!("{lower}{}+{}", written(&size), written(&margin))
}
