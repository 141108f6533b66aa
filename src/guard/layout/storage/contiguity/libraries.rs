//! The time for which the procedures of known libraries use the addresses of their arguments.

use camfort_syntax::intrinsics::{MPI_PREFIXES, NETCDF_PREFIXES, library_procedure};

/// The blocking operations of MPI. `isend` is the nonblocking form of `send`, and `send_init` the persistent one.
const BLOCKING: &str = "send bsend rsend ssend recv mrecv sendrecv sendrecv_replace bcast reduce allreduce scan exscan \
    reduce_scatter reduce_scatter_block gather gatherv allgather allgatherv scatter scatterv alltoall alltoallv \
    alltoallw neighbor_allgather neighbor_allgatherv neighbor_alltoall neighbor_alltoallv neighbor_alltoallw \
    read read_all read_at read_at_all write write_all write_at write_at_all pack unpack wait waitall waitany waitsome \
    test testall testany testsome startall get_count cart_create cart_coords cart_rank type_create_subarray";

/// The one-sided operations of MPI, and its other procedures that store or return an address.
const KEEPING: &str = "put get accumulate get_accumulate rput rget raccumulate rget_accumulate win_create win_attach \
    buffer_attach address get_address";

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum BufferUse {
    DuringCall,
    AfterCall,
}

/// Returns how long the procedure with a lower-case name uses its buffers, if that is known.
pub(super) fn buffer_use(procedure: &str) -> Option<BufferUse> {
    let without = |prefixes: &[&str]| prefixes.iter().find_map(|prefix| procedure.strip_prefix(prefix));
    if let Some(operation) = without(MPI_PREFIXES) {
        return mpi_buffer_use(operation.strip_prefix("file_").unwrap_or(operation));
    }
    if without(NETCDF_PREFIXES).is_some_and(|name| name.starts_with("iput_") || name.starts_with("iget_")) {
        return Some(BufferUse::AfterCall);
    }
    library_procedure(procedure).map(|_| BufferUse::DuringCall)
}

fn mpi_buffer_use(operation: &str) -> Option<BufferUse> {
    let is_among = |word: &str, words: &str| words.split(' ').any(|candidate| candidate == word);
    if is_among(operation, BLOCKING) {
        return Some(BufferUse::DuringCall);
    }
    let stems = [operation.strip_prefix('i'), operation.strip_suffix("_init"), operation.strip_suffix("_begin")];
    let is_nonblocking = stems.into_iter().flatten().any(|stem| is_among(stem, BLOCKING));
    (is_nonblocking || is_among(operation, KEEPING)).then_some(BufferUse::AfterCall)
}
