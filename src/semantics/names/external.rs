//! Modules and include files that projects do not contain: intrinsic modules and common third-party libraries.
//!
//! Their names are recognised by prefix, so that `use mpi` does not make every undeclared name in the scope doubtful
//! (possibly imported). A library name with arguments is always a procedure, never an array.

use camfort_syntax::intrinsics::{MPI_PREFIXES, NETCDF_PREFIXES, OPENMP_PREFIXES};

use super::BaseType::{self, Character, Complex, Integer, Logical, Real};

/// The predefined datatypes of MPI: the name, the type, and the bytes in one number or one part of a complex number.
#[rustfmt::skip]
pub const MPI_DATATYPES: &[(&str, BaseType, i64)] = &[
    ("mpi_integer", Integer, 4), ("mpi_integer2", Integer, 2), ("mpi_integer4", Integer, 4), ("mpi_int", Integer, 4),
    ("mpi_integer8", Integer, 8), ("mpi_2integer", Integer, 4), ("mpi_logical", Logical, 4), ("mpi_real", Real, 4),
    ("mpi_real4", Real, 4), ("mpi_real8", Real, 8), ("mpi_real16", Real, 16), ("mpi_double_precision", Real, 8),
    ("mpi_float", Real, 4), ("mpi_double", Real, 8), ("mpi_2real", Real, 4), ("mpi_2double_precision", Real, 8),
    ("mpi_complex", Complex, 4), ("mpi_complex8", Complex, 4), ("mpi_complex16", Complex, 8),
    ("mpi_double_complex", Complex, 8), ("mpi_character", Character, 1), ("mpi_char", Character, 1),
    ("mpi_byte", Character, 1),
];

/// A known module or include file that comes from the compiler or a library.
#[derive(Debug, PartialEq, Eq)]
pub struct ExternalLibrary {
    /// The module names. A name that ends in `*` matches every name with that prefix.
    modules: &'static [&'static str],
    /// The names of the library's include files.
    includes: &'static [&'static str],
    /// The prefixes of the names that the library declares. The empty prefix matches all names.
    prefixes: &'static [&'static str],
}

impl ExternalLibrary {
    /// Returns whether the library may declare this name.
    pub fn may_declare(&self, name: &str) -> bool {
        self.prefixes.iter().any(|prefix| name.starts_with(prefix))
    }

    /// Returns the first module name that is listed for the library.
    pub fn module_name(&self) -> &'static str {
        self.modules.first().copied().unwrap_or_default()
    }

    /// Returns whether the library may declare arbitrary names.
    pub fn may_declare_anything(&self) -> bool {
        self.prefixes.contains(&"")
    }
}

#[rustfmt::skip]
const EXTERNAL_LIBRARIES: &[ExternalLibrary] = &[
    ExternalLibrary { modules: &["iso_c_binding"], includes: &[], prefixes: &["c_"] },
    ExternalLibrary {
        modules: &["iso_fortran_env"], includes: &[],
        prefixes: &[
            "int8", "int16", "int32", "int64", "real16", "real32", "real64", "real128", "input_unit", "output_unit", "error_unit",
            "iostat_", "character_kinds", "character_storage_size", "numeric_storage_size", "file_storage_size", "integer_kinds",
            "logical_kinds", "real_kinds", "logical8", "logical16", "logical32", "logical64", "compiler_", "atomic_", "lock_type",
            "event_type", "team_type", "stat_", "current_team", "initial_team", "parent_team", "notify_type",
        ],
    },
    ExternalLibrary { modules: &["ieee_arithmetic", "ieee_exceptions", "ieee_features"], includes: &[], prefixes: &["ieee_"] },
    ExternalLibrary {
        modules: &["mpi", "mpi_f08", "mpi_*"], includes: &["mpif.h", "mpiof.h"], prefixes: MPI_PREFIXES,
    },
    ExternalLibrary { modules: &["omp_lib", "omp_lib_kinds"], includes: &["omp_lib.h"], prefixes: OPENMP_PREFIXES },
    ExternalLibrary { modules: &["openacc", "openacc_kinds"], includes: &["openacc_lib.h"], prefixes: &["acc_", "openacc_"] },
    ExternalLibrary { modules: &["netcdf", "netcdf95", "netcdf_nc_*", "netcdf_nf_*"], includes: &["netcdf.inc", "netcdf3.inc"], prefixes: &["nf90_", "nf_", "nf95_", "nc_"] },
    ExternalLibrary { modules: &["pnetcdf"], includes: &["pnetcdf.inc"], prefixes: NETCDF_PREFIXES },
    ExternalLibrary {
        modules: &["hdf5", "h5lt", "h5ds", "h5im", "h5tb", "h5global", "h5fortran_types"], includes: &[],
        prefixes: &["h5", "hid_t", "hsize_t", "hssize_t", "size_t", "haddr_t", "hobj_ref_t", "hdset_reg_ref_t", "object_"],
    },
    ExternalLibrary { modules: &["fftw3", "fftw_*"], includes: &["fftw3.f", "fftw3.f03", "fftw_f77.i"], prefixes: &["fftw", "dfftw_", "sfftw_", "c_fftw"] },
    ExternalLibrary { modules: &["ifport", "iflport", "ifcore", "ifposix", "ifwin", "dflib", "dfport", "msflib", "portlib", "f90_unix*", "xlf*"], includes: &[], prefixes: &[""] },
    ExternalLibrary { modules: &["petsc*", "slepc*"], includes: &["petsc*", "slepc*", "finclude*"], prefixes: &[""] },
    ExternalLibrary { modules: &["cudafor", "cudadevice", "cublas*", "cufft*", "cusparse*", "cusolver*", "curand*", "nvtx", "hipfort*"], includes: &[], prefixes: &["cuda", "cublas", "cufft", "cusparse", "cusolver", "curand", "nvtx", "hip", "threadidx", "blockidx", "blockdim", "griddim", "atomic", "syncthreads", "syncwarp", "threadfence", "__shfl", "c_dev", "dim3", "warpsize"] },
    ExternalLibrary { modules: &["cooperative_groups", "cudaforex", "cutensor*", "wmma"], includes: &[], prefixes: &[""] },
    ExternalLibrary { modules: &["mkl_*", "lapack95", "blas95", "f95_precision"], includes: &["mkl*"], prefixes: &[""] },
    ExternalLibrary { modules: &["coarray_intrinsics", "opencoarrays"], includes: &[], prefixes: &[""] },
];

fn matches(patterns: &[&str], name: &str) -> bool {
    patterns.iter().any(|pattern| match pattern.strip_suffix('*') {
        Some(prefix) => name.starts_with(prefix),
        None => name == *pattern,
    })
}

/// Returns the compiler or library entry that provides the module with this name, such as `mpi`.
pub fn external_module(name: &str) -> Option<&'static ExternalLibrary> {
    EXTERNAL_LIBRARIES.iter().find(|library| matches(library.modules, name))
}

/// Returns the compiler or library entry that provides the include file with this name, ignoring directories.
pub fn external_include(file: &str) -> Option<&'static ExternalLibrary> {
    let lower = file.to_ascii_lowercase();
    let file_name = lower.rsplit(['/', '\\']).next().unwrap_or(&lower);
    EXTERNAL_LIBRARIES.iter().find(|library| matches(library.includes, file_name))
}

/// Tests whether an include file, such as `mpif.h`, is known to declare nothing but the names of its library.
pub fn is_library_header(file: &str) -> bool {
    external_include(file).is_some_and(|library| !library.may_declare_anything())
}

/// Returns the value of a named constant of an intrinsic module. Kinds are numbers of bytes; units and IOSTAT values
/// are those of the common compilers.
pub fn external_constant(name: &str) -> Option<i64> {
    Some(match name {
        "int8" | "logical8" | "c_int8_t" | "c_signed_char" | "c_char" | "c_bool" => 1,
        "int16" | "logical16" | "c_int16_t" | "c_short" => 2,
        "int32" | "logical32" | "real32" | "c_int" | "c_int32_t" | "c_float" | "c_float_complex" => 4,
        "int64" | "logical64" | "real64" | "c_int64_t" | "c_long" | "c_long_long" | "c_size_t" | "c_intptr_t" => 8,
        "c_intmax_t" | "c_ptrdiff_t" | "c_double" | "c_double_complex" => 8,
        "real128" => 16,
        "input_unit" => 5,
        "output_unit" => 6,
        "error_unit" => 0,
        "iostat_end" => -1,
        "iostat_eor" => -2,
        _ => return None,
    })
}
