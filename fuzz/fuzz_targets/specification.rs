//! Checks a generated kernel with costly specifications, and fails if that takes too many elementary operations. They
//! are counted only with debug assertions, which `cargo fuzz` turns on by default.

#![no_main]

#[path = "../../tests/it/check/step_limits/generator.rs"]
mod generator;

use libfuzzer_sys::fuzz_target;

fuzz_target!(|bytes: &[u8]| {
    generator::check_generated(bytes);
});
