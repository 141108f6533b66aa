//! Treats the call of a procedure that allocates its argument as an allocation of that argument.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use rustc_hash::FxHashMap;

use super::array_report::{ArrayReport, ComparedUse, UseClass};
use super::calls::{find_callee, procedures_by_name};
use crate::align::Renamings;
use crate::snapshot::affine::{SymbolicSubscript, TextualSum, names_in};
use crate::snapshot::footprints::{AllocatingCall, substituted_subscript};
use crate::snapshot::{
    ArrayUse, Provenance, Snapshot, Target, UnitSnapshot, UseKind, subscripts_text, unqualified_name,
};

/// A call that may give an array new bounds, which cannot be expressed in the caller's terms.
pub(crate) struct UnknownAllocation {
    array: Arc<str>,
    unit: String,
    call: AllocatingCall,
}

/// Turns the arguments that a callee allocates into allocations, in the changed files of a program. Returns the calls
/// for which that is not possible.
pub(crate) fn inline_allocations(program: &mut Snapshot) -> Vec<UnknownAllocation> {
    let procedures = procedures_by_name(program);
    let (mut allocations, mut unknown_allocations) = (Vec::new(), Vec::new());
    for (index, unit) in program.units.iter().enumerate() {
        for call in unit.footprints.iter().flat_map(|footprints| &footprints.allocating_calls) {
            let callee = find_callee(&procedures, unit, &call.procedure);
            let bounds = callee.map(|callee| allocated_bounds(callee, call)).unwrap_or_default();
            match Vec::from_iter(bounds).as_slice() {
                [] if !call.is_output => {}
                [Some(bounds)] => allocations.push((index, call.location.clone(), Arc::from(bounds.as_slice()))),
                _ => {
                    let mut uses = unit.statements.iter().flat_map(|statement| &statement.uses);
                    unknown_allocations.extend(uses.find(|array_use| is_at(array_use, &call.location)).map(
                        |array_use| UnknownAllocation {
                            array: Arc::clone(&array_use.array),
                            unit: unit.name.clone(),
                            call: call.clone(),
                        },
                    ));
                }
            }
        }
    }
    for (index, location, bounds) in allocations {
        let statements = Arc::make_mut(&mut program.units[index].statements);
        let uses = statements.iter_mut().flat_map(|statement| &mut statement.uses);
        for array_use in uses.filter(|array_use| is_at(array_use, &location)) {
            array_use.role = UseKind::Allocate;
            (array_use.subscripts, array_use.values) = (Some(Arc::clone(&bounds)), Some(Arc::clone(&bounds)));
        }
    }
    unknown_allocations
}

fn is_at(array_use: &ArrayUse, argument: &Provenance) -> bool {
    array_use.provenance.end == argument.end && array_use.provenance.path == argument.path
}

/// Returns the different bounds with which a callee allocates the array of a call. They are `None` if they depend on a
/// local variable of the callee, or on an argument that is not an integer scalar.
fn allocated_bounds(callee: &UnitSnapshot, call: &AllocatingCall) -> BTreeSet<Option<Vec<SymbolicSubscript>>> {
    let is_unknown = |name: &str| {
        let base = name.split('%').next().unwrap_or(name);
        let is_assigned = |target: &Target| matches!(target, Target::Local(local) if &**local == base);
        callee.arrays.iter().any(|declaration| unqualified_name(&declaration.array) == base)
            || callee.definitions.iter().any(|definition| is_assigned(&definition.target))
            || callee.dummies.iter().any(|dummy| dummy == base) && !call.integers.contains_key(name)
    };
    let in_caller = |allocation: &ArrayUse| {
        let bounds = allocation
            .values
            .as_deref()
            .filter(|_| !names_in(&subscripts_text(allocation.values.as_deref())).any(is_unknown))?;
        Some(
            bounds
                .iter()
                .map(|bounds| substituted_subscript(bounds, &|name| call.integers.get(name).cloned()))
                .collect(),
        )
    };
    let array = format!("{}::{}", callee.name, call.dummy);
    let uses = callee.statements.iter().flat_map(|statement| &statement.uses);
    uses.filter(|array_use| array_use.role == UseKind::Allocate && *array_use.array == array).map(in_caller).collect()
}

/// Reports each array that a call may now allocate with other bounds.
pub(crate) fn report_unknown_allocations(
    [old, new]: &[Vec<UnknownAllocation>; 2],
    renamings: &Renamings,
    arrays: &mut FxHashMap<String, ArrayReport>,
) {
    let mut old_arguments: FxHashMap<String, Vec<&BTreeMap<String, TextualSum>>> = FxHashMap::default();
    for UnknownAllocation { array, call, .. } in old {
        old_arguments.entry(renamings.current_name(array)).or_default().push(&call.integers);
    }
    for UnknownAllocation { array, unit, call } in new {
        if old_arguments.get(&**array).is_some_and(|arguments| !arguments.contains(&&call.integers)) {
            let (name, procedure) = (unqualified_name(array), &call.procedure);
            let message =
                format!("'{procedure}' may now allocate '{name}' with other bounds; its uses are not compared");
            let report = ComparedUse::new(UseClass::NotCompared, &call.location, unit, message);
            ArrayReport::entry(arrays, array).uses.push(report);
        }
    }
}
