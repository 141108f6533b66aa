//! The names that CUDA Fortran predefines in code for a device, such as `threadIdx` and `syncthreads`.

use camfort_syntax::{Name, Prefix, Tree, UnitId, UnitKind};

use super::external::external_module;

/// Returns whether a name that nothing declares may be predefined in a unit.
pub(super) fn is_predefined(tree: &Tree, unit: UnitId, name: Name) -> bool {
    let mut units = std::iter::successors(Some(unit), |&unit| tree.units[unit].parent);
    let text = tree.names.text(name);
    if units.any(|unit| tree.subprogram(unit).is_some_and(|header| header.cuda_targets().next().is_some())) {
        return external_module("cudadevice").is_some_and(|library| library.may_declare(text));
    }
    matches!(text, "threadidx" | "blockidx" | "blockdim" | "griddim" | "warpsize") && may_hide_prefix(tree, unit)
}

/// Returns whether a unit may be a kernel although its header does not say so, as in `GLOBAL subroutine k` with an
/// undefined macro, or in `module procedure k`.
fn may_hide_prefix(tree: &Tree, unit: UnitId) -> bool {
    let mut prefixes = tree.subprogram(unit).into_iter().flat_map(|header| &header.prefixes);
    tree.units[unit].kind == UnitKind::ModuleProcedure || prefixes.any(|prefix| matches!(prefix, Prefix::Other(..)))
}
