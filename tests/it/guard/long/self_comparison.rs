//! Every procedure of a public package, compared with itself by `guard --same-results`, is the same in every run.

use crate::common::{Folder, root};

/// Compares the procedures in a folder of a package with themselves, and requires valid runs of at least `least`.
fn compare_with_itself(package: &str, folder: &str, least: usize) {
    let scratch = Folder::with(&[]);
    let mut command = scratch.external_command(root().join("corpus/scripts/compare_with_itself.py"));
    command.arg(env!("CARGO_BIN_EXE_camfort-rs")).arg(root().join("target/corpus").join(package).join(folder));
    let output = command.output().unwrap();
    let text = String::from_utf8_lossy(&output.stdout);
    let valid = text.split_once("procedures: ").and_then(|(_, rest)| rest.split(' ').next()?.parse::<usize>().ok());
    assert!(output.status.success() && valid >= Some(least), "{text}{}", String::from_utf8_lossy(&output.stderr));
}

/// CDFTOOLS lacks netCDF here, as most projects lack some library.
#[test]
fn cdftools_is_the_same_as_itself() {
    compare_with_itself("cdftools", ".", 200);
}

#[test]
fn the_blas_is_the_same_as_itself() {
    compare_with_itself("lapack", "lapack-3.11.0/BLAS/SRC", 140);
}
