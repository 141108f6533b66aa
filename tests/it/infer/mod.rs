//! The tests of `infer`.

mod command;
mod functions;
mod included_files;
#[cfg(feature = "long-tests")]
mod long;
mod neutral_insertion;
mod observed_reads_oracle;
mod origins;
mod plain_comments;
mod reasons;
mod round_trip;
mod update_and_remove;
mod weights_oracle;
