//! Finds the procedure and the dummy array that an actual argument is passed to, in each version.

use camfort_project::workspace::Side;
use camfort_semantics::identity::EntityId;
use camfort_syntax::UnitKind;
use rustc_hash::FxHashMap;

use super::ChangedArrays;
use super::array_report::{ComparedUse, UseClass};
use super::repair::Replacement;
use crate::align::AlignedVersions;
use crate::align::dimensions::LayoutChange;
use crate::align::disambiguate::nearest_file;
use crate::message::{message, quoted};
use crate::snapshot::designators::PartName;
use crate::snapshot::{ArgumentPosition, ArrayDeclaration, ArrayUse, Snapshot, UnitSnapshot, UseKind, subscripted};

/// The procedures of one version that have dummy arguments, by their plain names.
pub(super) type Procedures<'s> = FxHashMap<&'s str, Vec<&'s UnitSnapshot>>;

/// A procedure with the declaration of one of its dummy arrays.
pub(super) type Dummy<'s> = (&'s UnitSnapshot, &'s ArrayDeclaration);

/// The procedures of the old and new program, by name.
pub(crate) struct ProceduresByName<'a, 's> {
    changes: &'a ChangedArrays<'s>,
    old: Procedures<'s>,
    new: Procedures<'s>,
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
    pub(super) fn callee<'n>(
        &self,
        caller: &UnitSnapshot,
        procedure: impl Into<PartName<&'n str>>,
    ) -> Option<&'s UnitSnapshot> {
        find_callee(&self.new, caller, procedure)
    }

    /// Returns the procedure that a unit of one version calls.
    pub(super) fn callee_in(
        &self,
        side: Side,
        caller: &UnitSnapshot,
        procedure: &PartName,
    ) -> Option<&'s UnitSnapshot> {
        find_callee([&self.old, &self.new][side], caller, procedure)
    }

    /// Returns the dummy array that a current use is passed to.
    pub(super) fn dummy(&self, caller: &UnitSnapshot, argument: &ArrayUse) -> Option<Dummy<'s>> {
        dummy_declaration(&self.new, caller, argument)
    }

    /// Returns the old version of a dummy array, if an old use could be passed to it. Several files may define the
    /// procedure, as alternatives for the linker.
    pub(super) fn old_dummy(&self, argument: &ArrayUse, new_dummy: &ArrayDeclaration) -> Option<Dummy<'s>> {
        let UseKind::Argument(procedure, Some(position)) = &argument.role else { return None };
        let mut dummies =
            self.old.get(procedure.borrowed().plain()?)?.iter().filter_map(|callee| dummy_at(callee, position));
        dummies.find(|&(_, dummy)| self.changes.is_same_array([dummy, new_dummy]))
    }

    /// Returns whether an element is passed to a dummy argument that is not known to be a scalar.
    pub(super) fn may_start_sequence(&self, unit: &UnitSnapshot, array_use: &ArrayUse) -> bool {
        let UseKind::Argument(procedure, _) = &array_use.role else { return false };
        array_use.spanned_dimensions == 0
            && (self.callee(unit, procedure).is_none() || self.dummy(unit, array_use).is_some())
    }

    /// Reports the arrays in an interface body that were not updated when the procedure itself changed.
    pub(crate) fn stale_interfaces(&self, unit: &UnitSnapshot) -> Vec<(&'s EntityId, ComparedUse)> {
        if unit.kind != UnitKind::InterfaceBody {
            return Vec::new();
        }

        let name = unit.path.name();
        let units = self.new.get(name).map(Vec::as_slice).unwrap_or_default();
        let procedures: Vec<&&UnitSnapshot> =
            units.iter().filter(|unit| unit.kind != UnitKind::InterfaceBody).collect();
        let body = units.iter().find(|candidate| candidate.path == unit.path);
        let ([procedure], Some(body)) = (procedures.as_slice(), body) else { return Vec::new() };

        let mut stale_declarations = Vec::new();
        for (dummy, body_dummy) in procedure.dummies.iter().zip(&body.dummies) {
            let dummy_array = procedure.path.entity(dummy);
            let body_array = body.path.entity(body_dummy);
            let Some(declaration) = body.declaration(&body_array) else { continue };
            let [layout, body_layout] =
                [&dummy_array, &body_array].map(|array| self.changes.layout(array, declaration.bounds.len()));
            // A square or an assumed shape looks the same in both layouts.
            let required = layout.moved_bounds(&declaration.bounds, declaration.has_deferred_shape());
            if body_layout.is_identity() && required.as_deref() == Some(&*declaration.bounds) {
                continue;
            }
            // The two units may have different names for their bounds.
            if layout.moves_dimensions() && layout.old_dimensions != body_layout.old_dimensions
                || layout.shifts_indices() && !body_layout.shifts_indices()
                || layout.moves_storage() && !body_layout.moves_storage()
            {
                let reason = message!(
                    quoted(&subscripted(body_dummy, &declaration.bounds)),
                    " in this interface body does not match the new layout of ",
                    quoted(&dummy),
                    " in ",
                    quoted(&name)
                );
                let has_names = layout
                    .bounds
                    .iter()
                    .any(|change| change.constant_growth().is_none() || change.shift.as_constant().is_none());
                let is_exact =
                    body_layout.is_identity() && !has_names && self.changes.is_implied_by_bounds(&dummy_array);
                let bounds = if is_exact { required } else { None };
                let repair = bounds.map(|bounds| Ok(Replacement::of_bounds(&layout, [&declaration.bounds, &bounds])));
                let report = ComparedUse::new(UseClass::Stale, &declaration.provenance, &unit.path, reason);
                stale_declarations.push((&declaration.array, ComparedUse { repair, ..report }));
            }
        }
        stale_declarations
    }

    /// Returns whether a use is passed to a dummy array that takes only its elements, and not its bounds.
    pub(super) fn passes_elements(&self, unit: &UnitSnapshot, array_use: &ArrayUse) -> bool {
        self.dummy(unit, array_use).is_some_and(|(_, dummy)| !dummy.has_deferred_shape())
    }

    /// Returns the layout of the dummy array that a use is passed to.
    pub(crate) fn dummy_layout(&self, unit: &UnitSnapshot, array_use: &ArrayUse) -> Option<LayoutChange> {
        Some(self.changes.layout(&self.dummy(unit, array_use)?.1.array, 0))
    }
}

pub(super) fn procedures_by_name(snapshot: &Snapshot) -> Procedures<'_> {
    let mut by_name: Procedures<'_> = FxHashMap::default();
    for unit in snapshot.units.iter().filter(|unit| !unit.dummies.is_empty()) {
        by_name.entry(unit.path.name()).or_default().push(unit);
    }
    by_name
}

/// Returns the procedure that a use is passed to, with the declaration of its dummy array.
pub(super) fn dummy_declaration<'s>(
    procedures: &Procedures<'s>,
    caller: &UnitSnapshot,
    array_use: &ArrayUse,
) -> Option<Dummy<'s>> {
    let UseKind::Argument(procedure, Some(position)) = &array_use.role else { return None };
    dummy_at(find_callee(procedures, caller, procedure)?, position)
}

fn dummy_at<'s>(unit: &'s UnitSnapshot, position: &ArgumentPosition) -> Option<Dummy<'s>> {
    Some((unit, unit.declaration(&unit.path.entity(unit.dummy_at(position)?))?))
}

/// Looks up a procedure in the innermost host scope, or else in the file whose path is closest. The target of a
/// binding is unknown.
pub(super) fn find_callee<'s, 'n>(
    procedures: &Procedures<'s>,
    caller: &UnitSnapshot,
    procedure: impl Into<PartName<&'n str>>,
) -> Option<&'s UnitSnapshot> {
    let units = procedures.get(procedure.into().plain()?)?;
    let contained_unit = caller.path.ancestors().find_map(|scope| {
        units.iter().find(|unit| unit.path.host() == Some(scope) && unit.kind != UnitKind::InterfaceBody)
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
