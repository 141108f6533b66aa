//! The paper's experiment (section 7.2): the offsets of a kernel are varied, and the specification of the right one
//! must catch every variant that is not a permutation of its reads.

use std::collections::BTreeSet;
use std::fmt::Write;
use std::path::Path;

use camfort_project::analysis::analyse;
use camfort_project::workspace::{Project, SourceOptions};
use camfort_stencil::{Check, CheckOptions, Infer, InferOptions, StencilOptions, Verdict};

/// The rules that may report a wrong kernel.
const CAUGHT: [&str; 2] = ["S010", "S012"];

/// A kernel that sums reads of one array at some offsets.
type Reads = Vec<Vec<i64>>;

/// Returns a program with many variants of a kernel, each below the correct kernel's specification. Also returns the
/// line of each variant.
fn program(rank: usize, specification: &str, variants: &[Reads]) -> (String, Vec<u32>) {
    let names = ["i", "j", "k"];
    let subscripts = |offsets: &[i64]| {
        let index = |(name, offset): (&&str, &i64)| match offset {
            0 => (*name).to_owned(),
            _ => format!("{name}{offset:+}"),
        };
        names.iter().zip(offsets).map(index).collect::<Vec<_>>().join(",")
    };
    let shape = vec!["n"; rank].join(",");
    let mut text = format!("subroutine kernel(a, b, n)\n  integer :: n, i, j, k\n  real :: a({shape}), b({shape})\n");
    for name in names[..rank].iter().rev() {
        let _ = writeln!(text, "  do {name} = 2, n - 1");
    }
    let mut lines = Vec::new();
    for reads in variants {
        let sum: Vec<String> = reads.iter().map(|offsets| format!("a({})", subscripts(offsets))).collect();
        let _ = writeln!(text, "    != {specification}\n    b({}) = ({})/4", subscripts(&vec![0; rank]), sum.join("+"));
        lines.push(text.lines().count() as u32);
    }
    text.push_str(&"  end do\n".repeat(rank));
    text.push_str("end subroutine\n");
    (text, lines)
}

/// Returns which variants are reported, and asserts that each finding has an expected rule.
fn caught(rank: usize, right: &Reads, variants: &[Reads]) -> Vec<bool> {
    let project = Project::load(&[], SourceOptions::default());
    let (unspecified_source, _) = program(rank, "", std::slice::from_ref(right));
    let options = InferOptions {
        stencils: StencilOptions { paper: true, ..StencilOptions::default() },
        ..InferOptions::default()
    };
    let inferred = analyse::<Infer>(&project.view(Path::new("right.f90"), unspecified_source.as_bytes()), options);
    let specifications = &inferred.inference.computations[0].specifications;
    assert_eq!(specifications.len(), 1, "{specifications:?}");
    let (text, lines) = program(rank, &specifications[0].text(), variants);
    let result = analyse::<Check>(&project.view(Path::new("variants.f90"), text.as_bytes()), CheckOptions::default());
    assert_eq!(result.verdicts.specification_count, variants.len());
    let mut reported_lines = BTreeSet::new();
    for finding in &result.findings {
        assert!(CAUGHT.contains(&finding.rule.code), "{finding:?}");
        assert!(reported_lines.insert(finding.location.start.line), "two findings on one line: {finding:?}");
    }
    assert_eq!(result.verdicts.count(Verdict::Holds), variants.len() - reported_lines.len());
    lines.iter().map(|line| reported_lines.contains(line)).collect()
}

fn is_permutation(left: &Reads, right: &Reads) -> bool {
    let (mut left, mut right) = (left.clone(), right.clone());
    left.sort();
    right.sort();
    left == right
}

/// Returns all sequences of `count` offsets from -1, 0 and 1.
fn choices(count: u32) -> impl Iterator<Item = Vec<i64>> {
    (0..3i64.pow(count)).map(move |number| (0..count).map(|digit| number / 3i64.pow(digit) % 3 - 1).collect())
}

#[test]
fn only_permutations_of_the_three_point_kernel_pass() {
    let right: Reads = vec![vec![-1], vec![0], vec![1]];
    let variants: Vec<Reads> = choices(3).map(|offsets| offsets.iter().map(|&offset| vec![offset]).collect()).collect();
    let detections = caught(1, &right, &variants);
    assert_eq!(detections.iter().filter(|is_caught| !**is_caught).count(), 6);
    for (variant, is_caught) in variants.iter().zip(detections) {
        assert_eq!(is_caught, !is_permutation(variant, &right), "{variant:?}");
    }
}

#[cfg(feature = "long-tests")]
mod long {
    use super::*;

    #[test]
    fn only_permutations_of_the_jacobi_kernel_pass() {
        let right: Reads = vec![vec![-1, 0], vec![1, 0], vec![0, 1], vec![0, -1]];
        let variants: Vec<Reads> = choices(8).map(|offsets| offsets.chunks(2).map(<[i64]>::to_vec).collect()).collect();
        let detections = caught(2, &right, &variants);
        assert_eq!((variants.len(), detections.iter().filter(|is_caught| **is_caught).count()), (6561, 6537));
        for (variant, is_caught) in variants.iter().zip(detections) {
            assert_eq!(is_caught, !is_permutation(variant, &right), "{variant:?}");
        }
    }

    #[test]
    fn only_permutations_of_the_seven_point_kernel_pass() {
        let mut right: Reads = vec![vec![0, 0, 0]];
        for dimension in 0..3 {
            for offset in [-1, 1] {
                let mut read = vec![0, 0, 0];
                read[dimension] = offset;
                right.push(read);
            }
        }
        // A linear congruential generator: the same sample in every run.
        let mut state = 20_261_128_u64;
        let mut random = move |below: u64| {
            state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
            (state >> 33) % below
        };
        let mut variants = Vec::new();
        for number in 0..3000 {
            let mut variant = right.clone();
            // Purely random variants are almost never close to the original. So some are permutations, some differ in
            // one or two subscripts, and the rest are random.
            for position in (1..variant.len()).rev() {
                variant.swap(position, random(position as u64 + 1) as usize);
            }
            let changes = if number % 10 == 9 { 21 } else { number % 3 };
            for _ in 0..changes {
                variant[random(7) as usize][random(3) as usize] = random(3) as i64 - 1;
            }
            variants.push(variant);
        }
        let detections = caught(3, &right, &variants);
        let passed_count = detections.iter().filter(|is_caught| !**is_caught).count();
        assert!((1000..2200).contains(&passed_count), "{passed_count} of 3000 passed");
        for (variant, is_caught) in variants.iter().zip(detections) {
            assert_eq!(is_caught, !is_permutation(variant, &right), "{variant:?}");
        }
    }
}
