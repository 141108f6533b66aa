//! The time for which the procedures of known libraries use the addresses of their arguments.

use camfort_syntax::intrinsics::{NETCDF_PREFIXES, is_mpi_name, library_procedure, library_routine};

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum BufferUse {
    DuringCall,
    AfterCall,
}

/// Returns how long the procedure with a lower-case name uses its buffers, if that is known.
pub(super) fn buffer_use(procedure: &str) -> Option<BufferUse> {
    let is_kept = if is_mpi_name(procedure) {
        library_routine(procedure)?.keeps_addresses()
    } else {
        library_procedure(procedure)?;
        let operation = NETCDF_PREFIXES.iter().find_map(|prefix| procedure.strip_prefix(prefix));
        operation.is_some_and(|name| name.starts_with("iput_") || name.starts_with("iget_"))
    };
    Some(if is_kept { BufferUse::AfterCall } else { BufferUse::DuringCall })
}
