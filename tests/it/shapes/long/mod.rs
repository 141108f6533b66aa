//! The long tests of `shapes`: mutants of working programs.

mod mutants;
