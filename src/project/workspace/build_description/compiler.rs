//! The compiler that a command names, and the macros that it defines.

use std::path::Path;

/// A Fortran compiler. The names of gfortran and flang may end in their major version, as `gfortran-13` does.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Compiler {
    Gfortran(Option<u16>),
    Flang(Option<u16>),
    Ifort,
    Ifx,
    Nvfortran,
    Pgi,
    Cray,
}

impl Compiler {
    /// Returns the compiler of a command, which may follow a launcher such as `ccache`. A wrapper such as `mpif90` or
    /// `ftn` names none.
    pub(super) fn named_in(arguments: &[String]) -> Option<Compiler> {
        let programs = arguments.iter().take_while(|argument| !argument.starts_with('-'));
        programs.filter_map(|program| Path::new(program).file_name()?.to_str()).find_map(Compiler::from_name)
    }

    fn from_name(name: &str) -> Option<Compiler> {
        let words = Vec::from_iter(name.trim_end_matches(".exe").split('-'));
        let version = words.last().and_then(|word| word.split('.').next()?.parse().ok());
        words.into_iter().find_map(|word| match word {
            "gfortran" | "f951" => Some(Compiler::Gfortran(version)),
            "flang" => Some(Compiler::Flang(version)),
            "ifort" | "mpiifort" => Some(Compiler::Ifort),
            "ifx" | "mpiifx" => Some(Compiler::Ifx),
            "nvfortran" => Some(Compiler::Nvfortran),
            "pgfortran" | "pgf77" | "pgf90" | "pgf95" => Some(Compiler::Pgi),
            "crayftn" => Some(Compiler::Cray),
            _ => None,
        })
    }

    pub(super) fn is_intel(self) -> bool {
        matches!(self, Compiler::Ifort | Compiler::Ifx)
    }

    /// Returns the macros that identify the compiler, as operands of `-D`.
    ///
    /// An unknown version is taken for a recent one. Leaving it undefined would make it 0, and select the workaround in
    /// `#if defined(__GFORTRAN__) && __GNUC__ < 5`.
    pub(super) fn defines(self) -> Vec<String> {
        let macros: &[(&str, u32)] = match self {
            Compiler::Gfortran(version) => &[("__GFORTRAN__", 1), ("__GNUC__", version.map_or(15, u32::from))],
            Compiler::Flang(version) => &[("__flang__", 1), ("__flang_major__", version.map_or(21, u32::from))],
            Compiler::Ifort => &[("__INTEL_COMPILER", 2021)],
            Compiler::Ifx => &[("__INTEL_COMPILER", 20250000), ("__INTEL_LLVM_COMPILER", 20250000)],
            Compiler::Nvfortran => &[("__NVCOMPILER", 1), ("__NVCOMPILER_MAJOR__", 25), ("__PGI", 1), ("__PGIC__", 25)],
            Compiler::Pgi => &[("__PGI", 1), ("__PGIC__", 20)],
            Compiler::Cray => &[("_CRAYFTN", 1), ("_RELEASE_MAJOR", 19)],
        };
        macros.iter().map(|(name, value)| format!("{name}={value}")).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_compiler_is_recognised_under_its_usual_names() {
        for (command, expected) in [
            ("/usr/bin/x86_64-linux-gnu-gfortran-12 -c", Some(Compiler::Gfortran(Some(12)))),
            ("ccache gfortran.exe -c", Some(Compiler::Gfortran(None))),
            ("flang-new-19", Some(Compiler::Flang(Some(19)))),
            ("mpiifx", Some(Compiler::Ifx)),
            ("/opt/gfortran/bin/mpif90 ifort.f90 -o ifx", None),
        ] {
            assert_eq!(Compiler::named_in(&Vec::from_iter(command.split(' ').map(str::to_owned))), expected);
        }
    }
}
