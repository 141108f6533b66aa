//! The `camfort-rs` program: everything is in the library, see [`camfort_rs::run`].

use std::process::ExitCode;

use mimalloc::MiMalloc;

/// Syntax trees need many small allocations, which are slow with the system allocator.
#[global_allocator]
static ALLOCATOR: MiMalloc = MiMalloc;

fn main() -> ExitCode {
    camfort_rs::run(std::env::args_os()).into()
}
