//! The tests of `infer`.

mod boundaries_oracle;
mod brevity;
mod command;
mod fragments;
mod functions;
mod included_files;
mod incomplete_source;
#[cfg(feature = "long-tests")]
mod long;
mod neighbours;
mod neutral_insertion;
mod observed_reads_oracle;
mod origins;
mod plain_comments;
mod reasons;
mod round_trip;
mod set_up;
mod unprotected;
mod update_and_remove;
mod weights_oracle;
