//! Tests the whole pipeline against an oracle. Random, valid kernels with known reads are printed in both source forms,
//! and the inferred specifications must match those reads.
//!
//! The oracle does not use intervals or unions. It tests membership point by point in a window. The kernels cover:
//!
//! - the plain code of the paper ([`kernel`]);
//! - computed, periodic, clamped and carried indices ([`idioms`]);
//! - allocatable arrays, components, pointers and associate names, with any lower bounds ([`storage`]);
//! - reads in functions of the same or another file ([`functions`]);
//! - DO CONCURRENT and FORALL ([`program`]);
//! - array syntax ([`sections`]).

mod functions;
mod idioms;
mod judge;
mod kernel;
mod program;
mod sections;
mod storage;

use judge::judge;
use kernel::{Kernel, Style, kernel};

/// Kernels per run and style; each is tried in both forms.
const KERNELS: u64 = 2_000;

#[test]
fn inference_recovers_the_generated_reads() {
    judge_all(|seed| kernel(seed, Style::Plain));
}

#[test]
fn inference_sees_through_computed_indices_and_functions() {
    judge_all(|seed| kernel(seed, Style::Idioms));
}

#[test]
fn inference_understands_array_syntax() {
    judge_all(sections::kernel);
}

/// Tests all kernels of one style, in both source forms.
fn judge_all(kernel_of: impl Fn(u64) -> Kernel) {
    for seed in 0..KERNELS {
        let kernel = kernel_of(seed);
        judge(&kernel, &kernel.free, "kernel.f90");
        judge(&kernel, &kernel.fixed, "kernel.f");
    }
}
