//! Blames the header of a loop if all subscripts with its variable are wrong by the same amount.

use std::collections::BTreeMap;

use rustc_hash::FxHashMap;

use crate::align::dimensions::LayoutChange;
use crate::layout::array_report::{ArrayReports, Cause, UseClass};
use crate::layout::subscripts::LoopChange;
use crate::layout::subscripts::loops::UnitLoops;
use crate::message::{message, quoted};
use crate::snapshot::affine::{Atom, SymbolicSubscript, SymbolicSum, is_zero, minus, plus_scaled, written};
use crate::snapshot::{ArrayUse, LoopBounds};

/// The subscripts that have the variable of one loop.
struct LoopSubscripts<'s> {
    bounds: &'s SymbolicSubscript,
    /// Each use, with the amount by which its index is too low.
    errors: Vec<(&'s ArrayUse, SymbolicSum)>,
}

/// Gives the faulty uses in a unit the header of their loop as their cause, if another range would correct them all.
pub(crate) fn blame_headers(loops: &UnitLoops<'_, '_>, arrays: &mut ArrayReports) {
    let unit = loops.unit();
    if !unit.uses().any(|array_use| loops.changes.shifts_indices(&array_use.array)) {
        return;
    }

    let mut causes = FxHashMap::default();
    for ((header, variable), LoopSubscripts { bounds, errors }) in subscripts_by_loop(loops) {
        // A single subscript is as likely to be wrong as the header.
        let [(_, error), _, ..] = &errors[..] else { continue };
        // Another range corrects the subscripts only if all are off by the same amount.
        if is_zero(error) || errors.iter().any(|(_, other)| other != error) {
            continue;
        }
        let SymbolicSubscript::Section(Some(first), Some(last), _) = bounds.map(&|bound| plus_scaled(bound, 1, error))
        else {
            continue;
        };
        let range =
            message!(quoted(variable), " to run from ", quoted(&written(&first)), " to ", quoted(&written(&last)));
        let message = message!("The new layout requires ", range, ", unless all its subscripts change");
        let cause = Cause::Header { location: unit.statements[header].provenance.location(), message };
        causes.extend(errors.iter().map(|(array_use, _)| (array_use.provenance.location(), cause.clone())));
    }
    if causes.is_empty() {
        return;
    }

    let reports = arrays.uses_mut();
    for report in reports.filter(|report| report.class <= UseClass::Stale && report.unit.as_ref() == Some(&unit.path)) {
        if let Some(cause) = causes.get(&report.location.location()) {
            report.cause = Some(cause.clone());
        }
    }
}

/// Returns the subscripts of each loop, by the index of its header and its variable.
fn subscripts_by_loop<'s>(loops: &UnitLoops<'_, 's>) -> BTreeMap<(usize, &'s str), LoopSubscripts<'s>> {
    let mut subscripts = BTreeMap::new();
    for index in 0..loops.unit().statements.len() {
        let Some(change) = loops.change(index) else { continue };
        for uses @ [_, new] in loops.matched_uses(index) {
            let layout = &loops.changes.layout_of_use(new);
            for (header, LoopBounds { variable, bounds }) in loops.with_headers(index) {
                let entry =
                    subscripts.entry((header, &**variable)).or_insert(LoopSubscripts { bounds, errors: Vec::new() });
                entry
                    .errors
                    .extend(index_errors(uses, variable, &change, layout).into_iter().map(|error| (new, error)));
            }
        }
    }
    subscripts
}

/// Returns the amount by which a loop variable would have to increase, for each subscript of a use that has it.
fn index_errors(
    [old, new]: [&ArrayUse; 2],
    variable: &str,
    change: &LoopChange,
    layout: &LayoutChange,
) -> Vec<SymbolicSum> {
    let mut errors = Vec::new();
    for (old_dimension, dimension) in layout.common_dimensions() {
        let Some((old_index, index)) = first_index(old, old_dimension).zip(first_index(new, dimension)) else {
            continue;
        };
        let direction = index.coefficient(&Atom::variable(variable));
        // A shift of the loop corrects `a(i)` or `a(n-i)` by any amount, but not `a(2*i)`.
        if direction.unsigned_abs() == 1 {
            let expected = change.expected_index(old_index, &layout.bounds[dimension].shift);
            errors.push(plus_scaled(&SymbolicSum::default(), direction, &minus(&expected, index)));
        }
    }
    errors
}

fn first_index(array_use: &ArrayUse, dimension: usize) -> Option<&SymbolicSum> {
    match array_use.values.as_deref()?.get(dimension)? {
        SymbolicSubscript::Index(first) | SymbolicSubscript::Section(Some(first), ..) => Some(first),
        SymbolicSubscript::Section(..) | SymbolicSubscript::Star(_) => None,
    }
}
