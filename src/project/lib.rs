//! Many files as one program: discovery, parallel processing, the cache, and the facts that cross files.
//!
//! This crate uses the front end (`camfort-source`, `camfort-syntax`, `camfort-semantics`), `camfort-diagnostics`,
//! `camfort-math` and `camfort-solve`. It knows no particular analysis.
//!
//! Start with [`analysis`], the interface that every analysis implements. [`workspace`] finds and reads the files, and
//! [`program`] builds the model of the whole program.

pub mod analysis;
pub mod program;
pub mod workspace;
