//! No input or environment may make a command crash, lose data or reveal a secret.

mod file_access;
mod hostile_environment;
#[cfg_attr(not(feature = "long-tests"), expect(dead_code, reason = "only the long tests use all of it"))]
mod large_sources;
#[cfg(feature = "long-tests")]
mod long;
mod output_leaks;
mod untrusted_repositories;
mod unusual_sources;
