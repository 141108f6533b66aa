//! The `camfort-rs` program: everything is in the library, see [`camfort_rs::cli`].

use std::process::ExitCode;

use camfort_rs::cli::Allocator;

#[global_allocator]
static ALLOCATOR: Allocator = Allocator;

fn main() -> ExitCode {
    camfort_rs::cli::run(std::env::args_os()).into()
}
