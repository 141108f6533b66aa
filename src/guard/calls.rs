//! Checks whether the actual arguments at call sites still have the shapes of their dummy arguments.

use camfort_syntax::UnitKind;
use camfort_syntax::intrinsics::{self, IntrinsicClass, ResultShape};
use rustc_hash::FxHashMap;

use super::affine::SymbolicSubscript;
use super::aligned::AlignedVersions;
use super::changes::ChangedArrays;
use super::disambiguate::{nearest_file, plain_name};
use super::report::UseClass;
use super::snapshot::{ArrayDeclaration, ArrayUse, Snapshot, UnitSnapshot, UseKind, subscripts_text, unqualified_name};
use super::verdict::UseVerdict;

/// The procedures of the old and new program, by name.
pub(super) struct ProceduresByName<'a, 's> {
    changes: &'a ChangedArrays<'s>,
    old: FxHashMap<&'s str, Vec<&'s UnitSnapshot>>,
    new: FxHashMap<&'s str, Vec<&'s UnitSnapshot>>,
}

impl<'a, 's> ProceduresByName<'a, 's> {
    pub(super) fn new(versions: &AlignedVersions<'s>, changes: &'a ChangedArrays<'s>) -> Self {
        ProceduresByName { changes, old: procedures_by_name(versions.old), new: procedures_by_name(versions.new) }
    }

    /// Returns the old and new version of a procedure that both versions of a unit call.
    pub(super) fn callees(&self, [old, new]: [&UnitSnapshot; 2], procedure: &str) -> Option<[&'s UnitSnapshot; 2]> {
        Some([find_callee(&self.old, old, procedure)?, find_callee(&self.new, new, procedure)?])
    }

    /// Returns whether an element is passed to a dummy argument that is not known to be a scalar.
    pub(super) fn may_start_sequence(&self, unit: &UnitSnapshot, array_use: &ArrayUse) -> bool {
        let UseKind::Argument(procedure, _) = &array_use.role else { return false };
        effective_rank(array_use, 1) == Some(0)
            && (find_callee(&self.new, unit, procedure).is_none() || self.is_sequence_associated(unit, array_use))
    }

    /// Returns whether a procedure is an intrinsic that depends on neither the number nor the order of an array's
    /// dimensions.
    pub(super) fn is_layout_independent(&self, procedure: &str) -> bool {
        intrinsics::procedure(procedure).is_some_and(|row| match row.shape {
            ResultShape::Reduction => true,
            ResultShape::Scalar => row.class == IntrinsicClass::Inquiry,
            ResultShape::Elemental => {
                matches!(row.class, IntrinsicClass::PureSubroutine | IntrinsicClass::Subroutine)
            }
            _ => false,
        })
    }

    /// Returns whether an element or section is passed to a dummy argument of another rank, by sequence association.
    pub(super) fn is_sequence_associated(&self, unit: &UnitSnapshot, array_use: &ArrayUse) -> bool {
        let UseKind::Argument(procedure, position) = &array_use.role else { return false };
        let dummy = dummy_declaration(&self.new, unit, procedure, position);
        dummy.is_some_and(|dummy| effective_rank(array_use, 0) != Some(dummy.bounds.len()))
    }

    /// Returns the array declarations in an interface body that were not updated when the procedure itself changed.
    pub(super) fn stale_interfaces(&self, unit: &UnitSnapshot) -> Vec<(&'s ArrayDeclaration, String)> {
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
            let (Some(declaration), Some((_, rank))) = (declaration, self.changes.ranks(&dummy_array)) else {
                continue;
            };
            let layout = self.changes.layout(&dummy_array, rank);
            if self.changes.is_changed(&dummy_array)
                && self.changes.layout(&body_array, declaration.bounds.len()) != layout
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

    /// Returns whether an array is passed to a dummy argument whose layout changed.
    pub(super) fn is_passed_to_changed_dummy(&self, unit: &UnitSnapshot, array_use: &ArrayUse) -> bool {
        let UseKind::Argument(procedure, position) = &array_use.role else { return false };
        let dummy = dummy_declaration(&self.new, unit, procedure, position);
        dummy.is_some_and(|dummy| self.changes.is_changed(&dummy.array))
    }

    /// Checks an actual argument against its dummy argument. Returns `None` if the two cannot be compared.
    pub(super) fn verdict(
        &self,
        unit: &UnitSnapshot,
        old_unit: Option<&UnitSnapshot>,
        old: &ArrayUse,
        new: &ArrayUse,
    ) -> Option<UseVerdict> {
        let UseKind::Argument(old_procedure, old_position) = &old.role else { return None };
        let UseKind::Argument(procedure, position) = &new.role else { return None };
        let old_dummy = dummy_declaration(&self.old, old_unit.unwrap_or(unit), old_procedure, old_position)?;
        let new_dummy = dummy_declaration(&self.new, unit, procedure, position)?;
        let (old_rank, new_rank) = self.changes.ranks(&new.array)?;
        let actual_before = effective_rank(old, old_rank)?;
        let actual_now = effective_rank(new, new_rank)?;
        // The old call already used sequence association, so the shapes never had to match.
        if actual_before != old_dummy.bounds.len() {
            return None;
        }
        let dummy_text =
            || format!("{}{}", unqualified_name(&new_dummy.array), subscripts_text(Some(&new_dummy.bounds)));
        if actual_now != new_dummy.bounds.len()
            && new_dummy.bounds.iter().any(|bound| matches!(bound, SymbolicSubscript::Star(_)))
        {
            let reason = format!("'{}' is now passed to '{procedure}' by sequence association", new.text());
            return Some(UseVerdict::new(UseClass::NotCompared, reason));
        }
        if actual_now != new_dummy.bounds.len() {
            let reason = format!(
                "'{}' has rank {actual_now}, but the dummy argument '{}' of '{procedure}' has rank {}",
                new.text(),
                dummy_text(),
                new_dummy.bounds.len()
            );
            return Some(UseVerdict::new(UseClass::ArgumentMismatch, reason));
        }
        if new.subscripts.is_some() || old.subscripts.is_some() {
            return None;
        }
        let actual_layout = self.changes.layout(&new.array, new_rank);
        let dummy_layout = self.changes.layout(&new_dummy.array, new_dummy.bounds.len());
        if actual_layout.old_dimensions != dummy_layout.old_dimensions {
            let reason = format!(
                "The dimensions of '{}' no longer match the dummy argument '{}' of '{procedure}'",
                new.name,
                dummy_text()
            );
            return Some(UseVerdict::new(UseClass::ArgumentMismatch, reason));
        }
        Some(UseVerdict::up_to_date())
    }
}

fn procedures_by_name(snapshot: &Snapshot) -> FxHashMap<&str, Vec<&UnitSnapshot>> {
    let mut by_name: FxHashMap<&str, Vec<&UnitSnapshot>> = FxHashMap::default();
    for unit in snapshot.units.iter().filter(|unit| !unit.dummies.is_empty()) {
        by_name.entry(plain_name(&unit.name)).or_default().push(unit);
    }
    by_name
}

/// Returns the declaration of a procedure's dummy array at the given argument position.
fn dummy_declaration<'s>(
    procedures: &FxHashMap<&'s str, Vec<&'s UnitSnapshot>>,
    caller: &UnitSnapshot,
    procedure: &str,
    position: &str,
) -> Option<&'s ArrayDeclaration> {
    let unit = find_callee(procedures, caller, procedure)?;
    let qualified_name = format!("{}::{}", unit.name, dummy_name(unit, position)?);
    unit.arrays.iter().find(|declaration| declaration.array == qualified_name)
}

/// Returns the dummy argument for a keyword, or for a position counted from 1.
pub(super) fn dummy_name<'s>(unit: &'s UnitSnapshot, position: &str) -> Option<&'s String> {
    match position.parse::<usize>() {
        Ok(position) => unit.dummies.get(position.checked_sub(1)?),
        Err(_) => unit.dummies.iter().find(|dummy| *dummy == position),
    }
}

/// Looks up a procedure in the innermost host scope, or else in the file whose path is closest.
fn find_callee<'s>(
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

/// Returns the rank of a reference, such as 1 for `a(:,j)`, or `None` if it is unknown. `rank` is the rank of the whole
/// array.
fn effective_rank(array_use: &ArrayUse, rank: usize) -> Option<usize> {
    let Some(subscripts) = &array_use.subscripts else { return Some(rank) };
    Some(subscripts.iter().filter(|subscript| matches!(subscript, SymbolicSubscript::Section(..))).count())
}
