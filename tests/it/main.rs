//! The integration tests, with a module for each area. They form one program so that the library is linked once and all
//! tests run in parallel. The tests of single fixtures are in `tests/dynamic`.
//!
//! A test that needs an optimised build, a public package or a schema validator is in a module called `long`, which
//! `.ci/long-tests` runs.
#![allow(unreachable_pub, reason = "a test program exports nothing")]
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

#[path = "../common/mod.rs"]
mod common;

mod adoption;
mod array_or_call;
mod axes;
mod bounds;
mod branches;
mod builds;
mod cache;
mod cache_edits;
mod call_forms;
mod check_command;
mod cli;
mod config;
mod corpus;
mod cuda;
mod directives;
mod docs;
mod edit;
mod engines;
mod every_change;
mod examples;
mod expansion;
mod experiments;
mod explain;
mod formats;
mod formulas;
mod grammar;
mod guard_changes;
mod guard_command;
mod guard_fix;
mod guard_moves;
mod guard_spelling;
mod guard_steps;
mod habits;
mod hardening;
mod hints;
mod ignored;
mod included;
mod inputs_fixtures;
mod inputs_namelists;
mod inputs_programs;
#[cfg_attr(not(feature = "long-tests"), expect(dead_code, reason = "only the long tests use all of it"))]
mod large_inputs;
mod leaks;
mod lint_command;
mod log;
#[cfg(feature = "long-tests")]
mod long;
mod matches;
mod operators;
mod origins;
mod parallel;
mod positions;
mod program_units;
mod project;
mod protection;
mod reasons;
mod requires_fixtures;
mod robust;
mod round_trip;
mod same_results;
mod schemes;
mod server;
mod sessions;
mod shapes_command;
mod since;
mod stalls;
mod survey_command;
mod survey_fixtures;
mod syntax_faults;
mod teamwork;
mod twins;
mod unparse;
mod untrusted;
mod upkeep;
