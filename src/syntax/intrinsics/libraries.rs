//! Procedures of common libraries whose source is usually absent: BLAS, the main LAPACK drivers, MPI, NetCDF and
//! OpenMP. A library is compiled without its callers' modules, so its procedures can change only their arguments.

/// The arguments that a library procedure may change.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LibraryProcedure {
    /// The procedure may change only the arguments at these positions, counted from 0.
    ChangesOnly(&'static [usize]),
    /// The procedure may change any of its arguments.
    ChangesAnyArgument,
}

/// Returns the arguments that the library procedure with this lower-case name may change, or `None` if no known library
/// has the procedure.
pub fn library_procedure(name: &str) -> Option<LibraryProcedure> {
    let procedure =
        blas_or_lapack_outputs(name).or_else(|| look_up(OTHER_PROCEDURES, name)).map(LibraryProcedure::ChangesOnly);
    procedure.or_else(|| {
        let mut prefixes = [MPI_PREFIXES, NETCDF_PREFIXES, OPENMP_PREFIXES].into_iter().flatten();
        (prefixes.any(|prefix| name.starts_with(prefix)) || is_lapack_name(name))
            .then_some(LibraryProcedure::ChangesAnyArgument)
    })
}

/// The prefixes of MPI names, which programs do not use for their own procedures.
pub const MPI_PREFIXES: &[&str] = &["mpi_", "pmpi_", "mpix_"];
/// The prefixes of NetCDF and PnetCDF names.
pub const NETCDF_PREFIXES: &[&str] = &["nf90_", "nf_", "nf90mpi_", "nfmpi_"];
/// The prefixes of OpenMP names.
pub const OPENMP_PREFIXES: &[&str] = &["omp_", "kmp_", "openmp_"];

/// Returns the positions of the arguments that a BLAS or LAPACK procedure changes. `name` starts with a type letter, as
/// in `daxpy` or `zgemm`.
fn blas_or_lapack_outputs(name: &str) -> Option<&'static [usize]> {
    let rest = name.strip_prefix(['s', 'd', 'c', 'z'])?;
    look_up(BLAS, rest).or_else(|| look_up(LAPACK, rest))
}

/// Returns whether a name follows the naming scheme of LAPACK and ScaLAPACK: a type, a kind of matrix and a computation
/// (LAPACK Users' Guide, "Naming Scheme"). Computations that take a callback (`es`, `esx`) are excluded.
fn is_lapack_name(name: &str) -> bool {
    const MATRICES: &str = "bd gb ge gg gt hb he hp hs or pb po pp pt sb sp st sy tb tp tr un";
    const COMPUTATIONS: &str = "brd con edc eqr equ erf ev evc evd evr evx gqr gst gtr gv gvd gvx hrd lqf ls lsd lse lss lsy \
        mqr mtr qp3 qrf rfs sdd sv svd svx trd trf tri trs";
    let stem = name.strip_prefix('p').unwrap_or(name).strip_prefix(['s', 'd', 'c', 'z']);
    let is_among = |word: &str, words: &str| words.split(' ').any(|candidate| candidate == word);
    stem.and_then(|rest| rest.split_at_checked(2))
        .is_some_and(|(matrix, computation)| is_among(matrix, MATRICES) && is_among(computation, COMPUTATIONS))
}

fn look_up(table: &'static [(&'static str, &'static [usize])], name: &str) -> Option<&'static [usize]> {
    table.binary_search_by_key(&name, |(procedure_name, _)| procedure_name).ok().map(|index| table[index].1)
}

/// The BLAS procedures, without their type letter, each with the positions of the arguments that it changes.
#[rustfmt::skip]
const BLAS: &[(&str, &[usize])] = &[
    ("asum", &[]), ("axpy", &[4]), ("copy", &[3]), ("dot", &[]), ("dotc", &[]), ("dotu", &[]), ("gbmv", &[11]),
    ("gemm", &[11]), ("gemv", &[9]), ("ger", &[7]), ("gerc", &[7]), ("geru", &[7]), ("hbmv", &[9]), ("hemm", &[10]),
    ("hemv", &[8]), ("her", &[5]), ("her2", &[7]), ("her2k", &[10]), ("herk", &[8]), ("hpmv", &[7]), ("hpr", &[5]),
    ("hpr2", &[7]), ("nrm2", &[]), ("rot", &[1, 3]), ("rotg", &[0, 1, 2, 3]), ("rotm", &[1, 3]),
    ("rotmg", &[0, 1, 2, 4]), ("sbmv", &[9]), ("scal", &[2]), ("spmv", &[7]), ("spr", &[5]), ("spr2", &[7]),
    ("swap", &[1, 3]), ("symm", &[10]), ("symv", &[8]), ("syr", &[5]), ("syr2", &[7]), ("syr2k", &[10]),
    ("syrk", &[8]), ("tbmv", &[7]), ("tbsv", &[7]), ("tpmv", &[5]), ("tpsv", &[5]), ("trmm", &[9]), ("trmv", &[6]),
    ("trsm", &[9]), ("trsv", &[6]),
];

/// Drivers and computational procedures of LAPACK whose arguments are the same for all types.
#[rustfmt::skip]
const LAPACK: &[(&str, &[usize])] = &[
    ("gels", &[4, 6, 8, 10]), ("gesv", &[2, 4, 5, 7]), ("getrf", &[2, 4, 5]), ("getri", &[1, 4, 6]),
    ("getrs", &[6, 8]), ("gtsv", &[2, 3, 4, 5, 7]), ("heev", &[3, 5, 6, 8, 9]), ("lacpy", &[5]), ("laset", &[5]),
    ("posv", &[3, 5, 7]), ("potrf", &[2, 4]), ("potri", &[2, 4]), ("potrs", &[5, 7]), ("syev", &[3, 5, 6, 8]),
    ("sytrf", &[2, 4, 5, 7]), ("trtrs", &[7, 9]),
];

/// The library procedures that no other table covers, each with the positions of the arguments that it changes.
#[rustfmt::skip]
const OTHER_PROCEDURES: &[(&str, &[usize])] = &[
    ("csrot", &[1, 3]), ("csscal", &[2]), ("dcabs1", &[]), ("dsdot", &[]), ("dzasum", &[]), ("dznrm2", &[]),
    ("icamax", &[]), ("idamax", &[]), ("ilaenv", &[]), ("isamax", &[]), ("izamax", &[]), ("lsame", &[]),
    ("mpi_allgather", &[3, 7]), ("mpi_allgatherv", &[3, 8]), ("mpi_allreduce", &[1, 6]), ("mpi_alltoall", &[3, 7]),
    ("mpi_alltoallv", &[4, 9]), ("mpi_barrier", &[1]), ("mpi_bcast", &[0, 5]), ("mpi_bsend", &[6]),
    ("mpi_comm_dup", &[1, 2]), ("mpi_comm_rank", &[1, 2]), ("mpi_comm_size", &[1, 2]), ("mpi_comm_split", &[3, 4]),
    ("mpi_finalize", &[0]), ("mpi_gather", &[3, 8]), ("mpi_gatherv", &[3, 9]), ("mpi_get_count", &[2, 3]),
    ("mpi_init", &[0]), ("mpi_irecv", &[0, 6, 7]), ("mpi_isend", &[6, 7]), ("mpi_recv", &[0, 6, 7]),
    ("mpi_reduce", &[1, 7]), ("mpi_rsend", &[6]), ("mpi_scatter", &[3, 8]), ("mpi_scatterv", &[4, 9]),
    ("mpi_send", &[6]), ("mpi_sendrecv", &[5, 11, 12]), ("mpi_ssend", &[6]), ("mpi_wait", &[0, 1, 2]),
    ("mpi_waitall", &[1, 2, 3]), ("mpi_wtime", &[]), ("nf90_def_dim", &[3]), ("nf90_put_att", &[]),
    ("nf90_put_var", &[]), ("nf_def_dim", &[3]), ("scabs1", &[]), ("scasum", &[]), ("scnrm2", &[]),
    ("sdsdot", &[]), ("zdrot", &[1, 3]), ("zdscal", &[2]),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tables_are_in_order() {
        for table in [BLAS, LAPACK, OTHER_PROCEDURES] {
            assert!(table.is_sorted_by_key(|(name, _)| name), "{table:?}");
        }
    }

    #[test]
    fn procedures_are_found_by_their_types() {
        assert_eq!(library_procedure("dgemm"), Some(LibraryProcedure::ChangesOnly(&[11])));
        assert_eq!(library_procedure("zher2k"), Some(LibraryProcedure::ChangesOnly(&[10])));
        assert_eq!(library_procedure("mpi_allreduce"), Some(LibraryProcedure::ChangesOnly(&[1, 6])));
        assert_eq!(library_procedure("nf90_get_var"), Some(LibraryProcedure::ChangesAnyArgument));
        assert_eq!(library_procedure("zhpev"), Some(LibraryProcedure::ChangesAnyArgument));
        assert_eq!(library_procedure("dgees"), None);
        assert_eq!(library_procedure("xgemm"), None);
        assert_eq!(library_procedure("dgemmx"), None);
        assert_eq!(library_procedure("gemm"), None);
    }
}
