//! The long tests of `guard`: many edits and refactorings of whole programs.

mod agreement_with_check;
mod refactorings;
mod self_comparison;
