//! Finds out what has changed between the two versions of a unit, without running it.
//!
//! Entry point: [`variant::Variant`], which is both versions of a procedure in one configuration; result: its
//! [changed statements](statements::ChangedStatement).
//!
//! `structure` lists the units, statements and callees of one version. `files` pairs the files, and `text` compares
//! them line by line, with their preprocessor `conditions`. `versions` pairs the units, and `initial_values` checks the
//! pairs of variables. `signature`, `moves` and `layouts` pair the arguments, variables and elements.
//! `statements` aligns the executable statements by their `meaning`, and finds their changed `operands`. A meaning is
//! the term that the `normaliser` builds from `constants`, `moved` entities, and the `declarations`, `types` and
//! `callees` of names. `facts` compares all other statements. `mentions` lists the names that statements use,
//! `literals` finds the constants that may have been rounded, `kinds` the edits that depend on the kinds of reals,
//! `scratch` the variables that hold no result, and `origins` the values that are copied to a variable.

pub(super) mod callees;
mod conditions;
mod constants;
pub(super) mod declarations;
pub(super) mod directives;
pub(super) mod facts;
pub(super) mod files;
mod implied;
mod initial_values;
pub(crate) mod kinds;
pub(crate) mod layouts;
mod literals;
pub(super) mod meaning;
pub(super) mod mentions;
mod moved;
pub(super) mod moves;
pub(super) mod normaliser;
pub(super) mod operands;
pub(super) mod origins;
pub(super) mod scratch;
pub(super) mod signature;
pub(super) mod statements;
pub(super) mod structure;
pub(super) mod text;
pub(super) mod types;
mod unused;
mod uses;
pub(super) mod variant;
pub(super) mod versions;
