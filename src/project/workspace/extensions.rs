//! Tells Fortran sources and headers by their extensions.

use std::path::Path;

/// Extensions of Fortran files, compared without regard to letter case.
const EXTENSIONS: [&str; 14] =
    ["f", "for", "ftn", "f77", "fpp", "f90", "f95", "f03", "f08", "f18", "f23", "cuf", "fypp", "pf"];

/// Returns whether a path has the extension of a file that exists to be included.
pub fn is_header(path: &Path) -> bool {
    has_extension(path, &["h", "inc", "fh", "h90"])
}

/// Returns whether a path has a Fortran extension.
pub fn is_fortran(path: &Path) -> bool {
    has_extension(path, &EXTENSIONS)
}

/// Returns whether a build may make a Fortran file from this one, as from `probe.F90.in`. Backups and the output of
/// tools are named in the same way.
pub(super) fn is_template(path: &Path) -> bool {
    let others =
        ["bak", "d", "diff", "gcov", "html", "i", "o", "obj", "old", "orig", "patch", "rej", "s", "save", "swp"];
    is_fortran(&path.with_extension("")) && !has_extension(path, &others)
}

/// Returns whether a path has one of some extensions, in any letter case.
pub(super) fn has_extension(path: &Path, extensions: &[&str]) -> bool {
    path.extension()
        .is_some_and(|extension| extensions.iter().any(|candidate| extension.eq_ignore_ascii_case(candidate)))
}
