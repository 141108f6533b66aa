//! Finds the bounds that a callee gives to an array, in terms of the caller's arguments.
//!
//! A call that allocates its argument is treated as an allocation of that argument. A callee may also allocate a
//! component, a module variable or its result, or use bounds that cannot be traced. The uses of such an array are not
//! compared, but a change of the call is reported.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use camfort_semantics::identity::{EntityId, UnitPath};
use camfort_source::limits::Cutoff;
use rustc_hash::FxHashMap;

use crate::align::Renamings;
use crate::align::dimensions::deduce_layout;
use crate::layout::allocations;
use crate::layout::array_report::{ArrayReports, ComparedUse, Doubt};
use crate::layout::procedures::Procedures;
use crate::message::{message, quoted};
use crate::snapshot::affine::SymbolicSum;
use crate::snapshot::affine::{Atom, SymbolicSubscript, designators_in_list};
use crate::snapshot::designators::PartName;
use crate::snapshot::footprints::{ResolvedCall, substituted_subscript};
use crate::snapshot::{ArrayUse, Provenance, Snapshot, StorageUse, UnitSnapshot, UseKind};

/// The maximum number of procedures that pass an array on before one allocates it.
const MAX_DEPTH: Cutoff = Cutoff::new(4, "calls between an array and its allocation");

/// A call that may allocate an array, and that is not treated as an allocation.
#[derive(Debug)]
pub(crate) struct IndirectAllocation {
    pub(super) array: EntityId,
    unit: UnitPath,
    call: ResolvedCall,
    /// The bounds, unless they cannot be traced.
    bounds: Option<Vec<SymbolicSubscript>>,
    /// The lower bounds in those ALLOCATE statements of the callee in which they are numbers.
    pub(super) lower_bounds: Vec<Vec<SymbolicSum>>,
}

impl IndirectAllocation {
    /// Returns whether other integer arguments than those of an `old` call may give the array other indices.
    fn may_move_indices(&self, old: &IndirectAllocation) -> bool {
        let (old_integers, new_integers) = (&old.call.integers, &self.call.integers);
        match old.bounds.as_ref().zip(self.bounds.as_ref()) {
            Some((old, new)) => old_integers != new_integers && deduce_layout(old, new, &|_| 0).moves_indices(),
            // A further argument, as from `call load(a, n)` to `call load(a, n, status)`, changes no size.
            None => new_integers.iter().any(|(dummy, new)| old_integers.get(dummy).is_some_and(|old| old != new)),
        }
    }
}

struct ArgumentEdit {
    unit_index: usize,
    location: Provenance,
    role: UseKind,
    bounds: Option<Arc<[SymbolicSubscript]>>,
}

/// Turns the arguments that a callee allocates into allocations. Returns the other calls in the changed files that may
/// allocate an array.
pub(crate) fn inline_allocations(program: &mut Snapshot) -> Vec<IndirectAllocation> {
    let (mut edits, mut indirect_allocations) = find_allocations(program);
    // If the argument is a dummy array itself, the next pass finds that the caller allocates its argument too.
    for pass in 1.. {
        if !edits.iter().any(|edit| edit.role == UseKind::Allocate) || MAX_DEPTH.is_exceeded_by(pass) {
            break;
        }
        edits.retain(|edit| edit.role == UseKind::Allocate);
        apply(program, edits);
        (edits, indirect_allocations) = find_allocations(program);
    }
    apply(program, edits);
    indirect_allocations
}

fn apply(program: &mut Snapshot, edits: Vec<ArgumentEdit>) {
    for ArgumentEdit { unit_index, location, role, bounds } in edits {
        let statements = Arc::make_mut(&mut program.units[unit_index].statements);
        let uses = statements.iter_mut().flat_map(|statement| &mut statement.uses);
        for array_use in uses.filter(|array_use| is_argument_at(array_use, &location)) {
            array_use.role = role.clone();
            array_use.subscripts = bounds.clone();
            array_use.values = bounds.clone();
        }
    }
}

/// Returns whether a use is the argument at a location. The end decides, because `g(k)%t` and `g(k)` start alike.
fn is_argument_at(array_use: &ArrayUse, location: &Provenance) -> bool {
    let provenance = &array_use.provenance;
    matches!(array_use.role, UseKind::Argument(..))
        && provenance.end == location.end
        && provenance.path == location.path
}

/// Returns the edits for the arguments that a callee allocates, and the other calls that may allocate an array.
fn find_allocations(program: &Snapshot) -> (Vec<ArgumentEdit>, Vec<IndirectAllocation>) {
    let procedures = Procedures::new(program);
    let mut edits = Vec::new();
    let mut indirect_allocations = Vec::new();
    for (unit_index, unit) in program.units.iter().enumerate() {
        if unit.footprints.is_none() {
            edits.extend(unit.uses().filter_map(|argument| allocation_elsewhere(&procedures, unit, argument)).map(
                |(location, bounds)| ArgumentEdit {
                    unit_index,
                    location,
                    role: UseKind::Allocate,
                    bounds: Some(bounds),
                },
            ));
        }
        for call in unit.footprints.iter().flat_map(|footprints| &footprints.calls) {
            let Some(callee) = procedures.find(unit, PartName::Plain(&call.procedure), call.path.as_ref()) else {
                continue;
            };
            let arguments =
                call.arrays.first().and_then(|(_, place)| unit.uses().find(|found| is_argument_at(found, place)));
            let value = |dummy: &str| call.integers.get(dummy).or_else(|| arguments?.actual_argument(callee, dummy));
            let mut allocated_arrays = allocated_arrays(callee, &value);
            let mut add = |array: &EntityId, in_callee: &EntityId, bounds| {
                let (array, unit, call) = (array.clone(), unit.path.clone(), call.clone());
                let lower_bounds = constant_lower_bounds(callee, in_callee);
                indirect_allocations.push(IndirectAllocation { array, unit, call, bounds, lower_bounds });
            };

            for (dummy, location) in &call.arrays {
                let dummy = callee.path.entity(dummy);
                let bounds = Vec::from_iter(allocated_arrays.remove(&dummy).into_iter().flatten());
                let Some(argument) = unit.uses().find(|array_use| is_argument_at(array_use, location)) else {
                    continue;
                };
                let edit = |role, bounds| ArgumentEdit { unit_index, location: location.clone(), role, bounds };
                // One known list of bounds makes an allocation. With none, a further callee may still allocate.
                match &bounds[..] {
                    [Some(bounds)] => edits.push(edit(UseKind::Allocate, Some(bounds[..].into()))),
                    [] if !may_allocate(&procedures, callee, &dummy, 0) => {}
                    [] => add(&argument.array, &dummy, None),
                    _ => {
                        // The dummy argument gets new bounds, so its old ones need not match.
                        edits.push(edit(UseKind::Sequence, None));
                        add(&argument.array, &dummy, None);
                    }
                }
            }

            // The remaining arrays are not passed to the callee as a whole, like `grid%t` in `call create(grid, n)`.
            for (array, bounds) in allocated_arrays {
                bounds.into_iter().flatten().for_each(|bounds| add(&array, &array, Some(bounds)));
            }
        }
    }
    (edits, indirect_allocations)
}

/// Returns the place and the bounds of an argument in an unchanged file, if its callee allocates it.
fn allocation_elsewhere(
    procedures: &Procedures<'_>,
    unit: &UnitSnapshot,
    argument: &ArrayUse,
) -> Option<(Provenance, Arc<[SymbolicSubscript]>)> {
    let is_whole = argument.subscripts.is_none() && argument.storage == StorageUse::Variable;
    let (callee, dummy) =
        procedures.dummy(unit, argument).filter(|(_, dummy)| is_whole && dummy.has_deferred_shape())?;
    allocations(callee).find(|(allocation, _)| allocation.array == dummy.array)?;
    let choices = allocated_arrays(callee, &|dummy| argument.actual_argument(callee, dummy)).remove(&dummy.array)?;
    let [Some(bounds)] = &Vec::from_iter(choices)[..] else { return None };
    Some((argument.provenance.clone(), bounds[..].into()))
}

fn constant_lower_bounds(unit: &UnitSnapshot, array: &EntityId) -> Vec<Vec<SymbolicSum>> {
    let all_bounds = allocations(unit).filter(|(allocation, _)| allocation.array == *array);
    let lower_bounds = all_bounds.map(|(_, bounds)| Vec::from_iter(bounds.iter().map(SymbolicSubscript::lower)));
    lower_bounds.filter(|bounds| bounds.iter().all(|bound| bound.as_constant().is_some())).collect()
}

/// Returns whether a unit allocates an array, or passes it to a procedure that does. `depth` calls lead here.
fn may_allocate(procedures: &Procedures<'_>, unit: &UnitSnapshot, array: &EntityId, depth: usize) -> bool {
    let mut dummies = BTreeMap::new();
    for array_use in unit.uses().filter(|array_use| array_use.array == *array) {
        match &array_use.role {
            UseKind::Allocate => return true,
            UseKind::Argument(_, Some(position)) if array_use.subscripts.is_none() => {
                if let Some(callee) = procedures.callee_of(unit, array_use)
                    && let Some(dummy) = callee.dummy_at(position)
                {
                    dummies.insert(callee.path.entity(dummy), callee);
                }
            }
            _ => {}
        }
    }
    let is_allocated_by = |(dummy, callee): (&EntityId, &&UnitSnapshot)| {
        !MAX_DEPTH.is_exceeded_by(depth + 1) && may_allocate(procedures, callee, dummy, depth + 1)
    };
    dummies.iter().any(is_allocated_by)
}

/// Returns the different bounds with which a call allocates each array. They are `None` if they depend on an array or a
/// local variable of the callee, or on a dummy argument for which there is no `argument`.
fn allocated_arrays<'v>(
    callee: &UnitSnapshot,
    argument: &dyn Fn(&str) -> Option<&'v SymbolicSum>,
) -> BTreeMap<EntityId, BTreeSet<Option<Vec<SymbolicSubscript>>>> {
    let is_unknown = |size: &Atom| {
        let base = size.leading_name().unwrap_or_default();
        callee.arrays.iter().any(|declaration| declaration.array.name() == base)
            || callee.defines(base)
            || callee.has_dummy(base) && argument(base).is_none()
    };

    let value = |name: &Atom| argument(name.as_variable()?).cloned();
    let mut arrays: BTreeMap<_, BTreeSet<_>> = BTreeMap::new();
    for (allocation, bounds) in allocations(callee) {
        let bounds = allocation.values.as_deref().unwrap_or(bounds);
        let is_known = !designators_in_list(bounds).any(is_unknown);
        let in_caller = is_known.then(|| bounds.iter().map(|bounds| substituted_subscript(bounds, &value)).collect());
        arrays.entry(allocation.array.clone()).or_default().insert(in_caller);
    }
    arrays
}

/// Reports each call whose integer arguments differ from all old calls in its unit, and may move an array's indices.
pub(crate) fn report_indirect_allocations(
    [old, new]: &[Vec<IndirectAllocation>; 2],
    renamings: &Renamings,
    arrays: &mut ArrayReports,
) {
    let mut old_calls: FxHashMap<(EntityId, &UnitPath), Vec<&IndirectAllocation>> = FxHashMap::default();
    for old in old {
        old_calls.entry((renamings.current_name(&old.array), &old.unit)).or_default().push(old);
    }

    for allocation @ IndirectAllocation { array, unit, call, .. } in new {
        let Some(old_calls) = old_calls.get(&(array.clone(), unit)) else { continue };
        if old_calls.iter().all(|old| allocation.may_move_indices(old)) {
            let (name, procedure) = (quoted(array.name()), quoted(&call.procedure));
            let message =
                message!(procedure, " may now allocate ", name, " with another layout; its uses are not compared");
            let report = ComparedUse::not_compared(Doubt::Layout, &call.location, unit, message);
            arrays.add(array, report);
        }
    }
}
