//! Checks whether the actual arguments at call sites still have the shapes of their dummy arguments.

use camfort_syntax::UnitKind;
use rustc_hash::FxHashMap;

use super::ChangedArrays;
use super::array_report::UseClass;
use super::edited_values::EditedValues;
use super::shape::ShapeChange;
use super::subscripts::UseVerdict;
use crate::align::AlignedVersions;
use crate::align::dimensions::LayoutChange;
use crate::align::disambiguate::nearest_file;
use crate::snapshot::affine::{SymbolicSubscript, is_negative, is_zero};
use crate::snapshot::{
    ArrayDeclaration, ArrayUse, Snapshot, UnitSnapshot, UseKind, plain_name, subscripts_text, unqualified_name,
};

/// The procedures of the old and new program, by name.
pub(crate) struct ProceduresByName<'a, 's> {
    changes: &'a ChangedArrays<'s>,
    old: FxHashMap<&'s str, Vec<&'s UnitSnapshot>>,
    new: FxHashMap<&'s str, Vec<&'s UnitSnapshot>>,
}

impl<'a, 's> ProceduresByName<'a, 's> {
    pub(crate) fn new(versions: &AlignedVersions<'s>, changes: &'a ChangedArrays<'s>) -> Self {
        ProceduresByName { changes, old: procedures_by_name(versions.old), new: procedures_by_name(versions.new) }
    }

    /// Returns the old and new version of a procedure that both versions of a unit call.
    pub(crate) fn callees(&self, [old, new]: [&UnitSnapshot; 2], procedure: &str) -> Option<[&'s UnitSnapshot; 2]> {
        Some([find_callee(&self.old, old, procedure)?, find_callee(&self.new, new, procedure)?])
    }

    /// Returns the current version of a procedure that a unit calls.
    pub(super) fn callee(&self, caller: &UnitSnapshot, procedure: &str) -> Option<&'s UnitSnapshot> {
        find_callee(&self.new, caller, procedure)
    }

    /// Returns whether an element is passed to a dummy argument that is not known to be a scalar.
    pub(super) fn may_start_sequence(&self, unit: &UnitSnapshot, array_use: &ArrayUse) -> bool {
        let UseKind::Argument(procedure, _) = &array_use.role else { return false };
        array_use.spanned_dimensions == 0
            && (self.callee(unit, procedure).is_none() || dummy_declaration(&self.new, unit, array_use).is_some())
    }

    /// Returns the array declarations in an interface body that were not updated when the procedure itself changed.
    pub(crate) fn stale_interfaces(&self, unit: &UnitSnapshot) -> Vec<(&'s ArrayDeclaration, String)> {
        if unit.kind != UnitKind::InterfaceBody {
            return Vec::new();
        }

        let name = plain_name(&unit.name);
        let units = self.new.get(name).map(Vec::as_slice).unwrap_or_default();
        let procedures: Vec<&&UnitSnapshot> =
            units.iter().filter(|unit| unit.kind != UnitKind::InterfaceBody).collect();
        let body = units.iter().find(|candidate| candidate.name == unit.name);
        let ([procedure], Some(body)) = (procedures.as_slice(), body) else { return Vec::new() };

        let mut stale_declarations = Vec::new();
        for (dummy, body_dummy) in procedure.dummies.iter().zip(&body.dummies) {
            let dummy_array = format!("{}::{dummy}", procedure.name);
            let body_array = format!("{}::{body_dummy}", body.name);
            let declaration = body.arrays.iter().find(|declaration| declaration.array == body_array);
            let Some(declaration) = declaration else { continue };
            let [layout, body_layout] =
                [&dummy_array, &body_array].map(|array| self.changes.layout(array, declaration.bounds.len()));
            // The two units may have different names for their bounds.
            if layout.moves_dimensions() && layout.old_dimensions != body_layout.old_dimensions
                || layout.shifts_indices() && !body_layout.shifts_indices()
                || layout.moves_storage() && !body_layout.moves_storage()
            {
                let reason = format!(
                    "'{body_dummy}{}' in this interface body does not match the new layout of '{dummy}' in '{name}'",
                    subscripts_text(Some(&declaration.bounds))
                );
                stale_declarations.push((declaration, reason));
            }
        }
        stale_declarations
    }

    /// Returns whether a use is passed to a dummy array that takes only its elements, and not its bounds.
    pub(super) fn passes_elements(&self, unit: &UnitSnapshot, array_use: &ArrayUse) -> bool {
        dummy_declaration(&self.new, unit, array_use).is_some_and(|(_, dummy)| !dummy.has_deferred_shape())
    }

    /// Returns the layout of the dummy array that a use is passed to.
    pub(crate) fn dummy_layout(&self, unit: &UnitSnapshot, array_use: &ArrayUse) -> Option<LayoutChange> {
        Some(self.changes.layout(&dummy_declaration(&self.new, unit, array_use)?.1.array, 0))
    }

    /// Returns whether a whole array has only gained dimensions with one element, and is passed to an unchanged dummy
    /// array that takes its elements in their order.
    fn passes_same_storage(&self, array_use: &ArrayUse, shape: &ShapeChange, dummy: &ArrayDeclaration) -> bool {
        let added = self.changes.layout(&array_use.array, 0).added_dimensions();
        let takes_sequence = !matches!(dummy.bounds.last(), Some(SymbolicSubscript::Section(_, None, _)));
        array_use.subscripts.is_none()
            && !added.is_empty()
            && added.iter().all(|&dimension| self.changes.only_index(&array_use.array, dimension).is_some())
            && shape.has_only_new_axes()
            && takes_sequence
            && !self.changes.is_changed(&dummy.array)
    }

    /// Returns whether a callee may notice a new layout of an argument that cannot be compared with its `dummy` array.
    fn may_affect_callee(
        &self,
        caller: &UnitSnapshot,
        argument: &ArrayUse,
        shape: &ShapeChange,
        dummy: Option<&ArrayDeclaration>,
    ) -> bool {
        if dummy.is_some_and(|dummy| self.changes.layout(&dummy.array, 0).moves_storage()) {
            return true;
        }

        // `call f(a)` and `call f(a(1,j))` give access to the storage, but `call f(a(:,j))` only to the section.
        let passes_storage = argument.subscripts.is_none() || self.may_start_sequence(caller, argument);
        let passes_other_elements =
            if passes_storage { self.changes.layout(&argument.array, 0).moves_storage() } else { shape.is_changed() };
        // An unknown or assumed-rank dummy argument may be allocatable or a pointer, and then gets the bounds too.
        let may_pass_bounds =
            dummy.is_none_or(|dummy| dummy.bounds.is_empty()) && self.changes.has_deferred_shape(&argument.array);
        passes_other_elements || may_pass_bounds && shape.is_shifted()
    }

    /// Checks an actual argument of a procedure that is not intrinsic, given its old and new version and their units.
    pub(super) fn verdict(
        &self,
        units: [&UnitSnapshot; 2],
        [old, new]: [&ArrayUse; 2],
        shape: &ShapeChange,
        edits: &EditedValues<'_>,
    ) -> UseVerdict {
        let UseKind::Argument(procedure, _) = &new.role else { return UseVerdict::up_to_date() };
        let procedure = procedure.trim_start_matches('%');
        let text = new.text();
        let new_dummy = dummy_declaration(&self.new, units[1], new);
        if new_dummy.is_some_and(|(_, dummy)| self.passes_same_storage(new, shape, dummy)) {
            return UseVerdict::up_to_date();
        }

        // With sequence association, the shapes never had to match.
        let old_dummy =
            dummy_declaration(&self.old, units[0], old).filter(|(_, dummy)| dummy.bounds.len() == shape.old_rank);
        let had_shape = |dummy| old_dummy.is_some_and(|(_, old)| self.changes.is_same_array([old, dummy]));
        let Some((callee, dummy)) = new_dummy.filter(|(_, dummy)| had_shape(dummy)) else {
            let is_affected = self.may_affect_callee(units[1], new, shape, new_dummy.map(|(_, dummy)| dummy));
            let message = format!("'{text}' is passed to '{procedure}', which may depend on the old layout");
            return if is_affected { UseVerdict::not_compared(message) } else { UseVerdict::up_to_date() };
        };

        let dummy_text = format!("{}{}", unqualified_name(&dummy.array), subscripts_text(Some(&dummy.bounds)));
        let dummy_text = format!("the dummy argument '{dummy_text}' of '{procedure}'");
        let rank = shape.axes.len();
        let layout = self.changes.layout(&dummy.array, dummy.bounds.len());
        let is_assumed_size = matches!(dummy.bounds.last(), Some(SymbolicSubscript::Star(_)));
        let mismatch = |message| UseVerdict::new(UseClass::ArgumentMismatch, message);
        if rank != dummy.bounds.len() && is_assumed_size {
            return UseVerdict::not_compared(format!(
                "'{text}' is now passed to '{procedure}' by sequence association"
            ));
        } else if rank != dummy.bounds.len() {
            return mismatch(format!("'{text}' has rank {rank}, but {dummy_text} has rank {}", dummy.bounds.len()));
        } else if !shape.old_positions().eq(layout.old_dimensions.iter().copied()) {
            // `x(m,n)` needs no edit if the caller now passes the two sizes in the other order.
            if layout.is_identity() && edits.may_change_bounds(callee, dummy) {
                let message = format!("The dimensions of '{text}' have moved, and {dummy_text} may get other bounds");
                return UseVerdict::not_compared(message);
            }
            return mismatch(format!("The dimensions of '{text}' no longer match {dummy_text}"));
        }

        // The dimensions correspond. A mismatch in any of them prevails over the first doubt.
        let mut doubt = None;
        for (number, (axis, change)) in (1..).zip(shape.axes.iter().zip(&layout.bounds)) {
            // An assumed shape adapts to more elements at the upper end, and so does the last dimension of any other.
            let is_open = number == rank || dummy.bounds[number - 1].upper().is_none();
            let is_fitting = axis.growth.as_ref().is_some_and(|growth @ [below, above]| {
                *growth == change.growth || is_open && !change.is_resized() && is_zero(below) && !is_negative(above)
            });
            let growths = axis.constant_growth().zip(change.constant_growth());
            // An assumed shape without a lower bound may be meant for any number of elements.
            let is_fixed =
                dummy.bounds[number - 1] != SymbolicSubscript::WHOLE && !edits.may_change_bounds(callee, dummy);
            let grows_differently = growths.is_some_and(|([below, above], [dummy_below, dummy_above])| {
                below != dummy_below || !is_open && above != dummy_above
            });
            if is_fixed && grows_differently {
                return mismatch(format!("Dimension {number} of '{text}' no longer matches {dummy_text}"));
            } else if !is_fitting {
                doubt.get_or_insert(format!("'{text}' and {dummy_text} were not resized in the same way"));
            } else if axis.shift != change.shift && self.changes.has_deferred_shape(&dummy.array) {
                doubt.get_or_insert(format!(
                    "'{text}' shares its bounds with {dummy_text}, but only one of them is shifted"
                ));
            }
        }
        doubt.map_or_else(UseVerdict::up_to_date, UseVerdict::not_compared)
    }
}

pub(super) fn procedures_by_name(snapshot: &Snapshot) -> FxHashMap<&str, Vec<&UnitSnapshot>> {
    let mut by_name: FxHashMap<&str, Vec<&UnitSnapshot>> = FxHashMap::default();
    for unit in snapshot.units.iter().filter(|unit| !unit.dummies.is_empty()) {
        by_name.entry(plain_name(&unit.name)).or_default().push(unit);
    }
    by_name
}

/// Returns the procedure that a use is passed to, with the declaration of its dummy array.
pub(super) fn dummy_declaration<'s>(
    procedures: &FxHashMap<&'s str, Vec<&'s UnitSnapshot>>,
    caller: &UnitSnapshot,
    array_use: &ArrayUse,
) -> Option<(&'s UnitSnapshot, &'s ArrayDeclaration)> {
    let UseKind::Argument(procedure, Some(position)) = &array_use.role else { return None };
    let unit = find_callee(procedures, caller, procedure)?;
    let qualified_name = format!("{}::{}", unit.name, unit.dummy_at(position)?);
    Some((unit, unit.arrays.iter().find(|declaration| declaration.array == qualified_name)?))
}

/// Looks up a procedure in the innermost host scope, or else in the file whose path is closest.
pub(super) fn find_callee<'s>(
    procedures: &FxHashMap<&'s str, Vec<&'s UnitSnapshot>>,
    caller: &UnitSnapshot,
    procedure: &str,
) -> Option<&'s UnitSnapshot> {
    let units = procedures.get(procedure)?;
    let mut scopes = std::iter::successors(Some(caller.name.as_str()), |&scope| Some(scope.rsplit_once("::")?.0));
    let contained_unit = scopes.find_map(|scope| {
        let qualified_name = format!("{scope}::{procedure}");
        units.iter().find(|unit| unit.name == qualified_name && unit.kind != UnitKind::InterfaceBody)
    });
    // Prefer the real procedure to an interface body.
    let procedures: Vec<&&UnitSnapshot> = units.iter().filter(|unit| unit.kind != UnitKind::InterfaceBody).collect();
    let unit = match (contained_unit, procedures.as_slice()) {
        (Some(unit), _) => unit,
        (None, []) => units.first()?,
        (None, candidates) => {
            let file = nearest_file(candidates.iter().map(|unit| &unit.file), &caller.file)?;
            candidates.iter().find(|unit| unit.file == *file)?
        }
    };
    Some(unit)
}
