//! The mathematical objects of the analyses: sets of offsets, and integer terms with conditions on them.
//!
//! This crate knows nothing about Fortran, and does not use Z3. From the workspace it uses only the `limits` macros of
//! `camfort-source`. The decision procedures for these objects are in `camfort-solve`.
//!
//! Start with [`region`] for stencils, and with [`symbolic`] for bounds and path conditions.

pub mod region;
pub mod symbolic;
