//! The long tests with damaged sources.

mod mutated_fixtures;
