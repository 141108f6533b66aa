//! Tests the conversion of reads to comment lines: the splitting of regions into products, and the order of lines.

use std::collections::BTreeSet;
use std::path::Path;

use camfort_math::region::{Component, DecodedIndex, Direction, Interval};
use camfort_project::workspace::{Project, SourceOptions};
use proptest::prelude::*;
use proptest::test_runner::FileFailurePersistence;

use super::*;
use crate::StencilOptions;
use crate::computations::{Request, computations, restrict_to_paper};
use crate::spec::{RegionEnvironment, SpecificationLine, denote, parse};

/// Infers the regions of one assignment in a nest of loops over `i` and `j`.
fn inferred(assignment: &str) -> InferredComputation {
    inferred_with(false, assignment, &DraftCache::default())
}

/// Like [`inferred`], but with a given cache, and optionally by the rules of the paper.
fn inferred_with(paper: bool, assignment: &str, cache: &DraftCache) -> InferredComputation {
    let text = format!(
        "subroutine s(a, b, c, d, e)\n integer :: i, j\n real :: a(99), b(99), c(99,99), d(99,99), e(99)\n \
         do j = 9, 90\n do i = 9, 90\n {assignment}\n end do\n end do\nend subroutine\n"
    );
    let project = Project::load(&[], SourceOptions::default());
    let view = project.view(Path::new("s.f90"), text.clone());
    let request = Request { keeps_details: paper, ..Request::ALL };
    let mut array_computations = computations(view.tree(), view.names(), request);
    if paper {
        restrict_to_paper(view.tree(), view.names(), &mut array_computations);
    }
    let options = StencilOptions { paper, regions: true, ..StencilOptions::default() };
    let mut inference = infer(view.tree(), &array_computations, &options, cache);
    assert_eq!(inference.computations.len(), 1, "{text}");
    inference.computations.remove(0)
}

fn lines(assignment: &str) -> Vec<String> {
    texts(inferred(assignment))
}

fn texts(computation: InferredComputation) -> Vec<String> {
    computation.specifications.into_iter().map(|specification| specification.text()).collect()
}

#[test]
fn an_interval_that_no_constant_denotes_is_split() {
    assert_eq!(lines("b(i) = a(i-1) + a(i) + a(i+1)"), ["stencil readOnce, centered(depth=1, dim=1) :: a"]);
    assert_eq!(
        lines("b(i) = a(i-1) + a(i) + a(i+1) + a(i+2)"),
        ["stencil readOnce, backward(depth=1, dim=1) + forward(depth=2, dim=1) :: a"]
    );
    assert_eq!(lines("b(i) = a(i-1) + a(i+1)"), ["stencil readOnce, centered(depth=1, dim=1, nonpointed) :: a"]);
}

#[test]
fn both_bounds_of_the_paper_say_that_elements_are_read_once() {
    assert_eq!(
        texts(inferred_with(true, "b(i) = a(i) + a(i+2)", &DraftCache::default())),
        ["stencil readOnce, atLeast, pointed(dim=1) :: a", "stencil readOnce, atMost, forward(depth=2, dim=1) :: a"]
    );
}

#[test]
fn the_paper_leaves_a_dimension_open_if_one_read_fixes_it() {
    let lines = |assignment| texts(inferred_with(true, assignment, &DraftCache::default()));
    assert_eq!(lines("d(i,j) = c(j,i) + c(j,1)"), ["stencil readOnce, pointed(dim=1) :: c"]);
}

#[test]
fn loop_variables_and_fixed_indices_are_specified() {
    assert_eq!(lines("b(i) = a(j)"), ["stencil readOnce, pointed(dim=1, free) :: a"]);
    assert_eq!(lines("b(i) = a(i) - a(1)"), ["stencil readOnce, pointed(dim=1) + fixed(at=1, dim=1) :: a"]);
    assert_eq!(lines("b(i) = c(i,3)"), ["stencil readOnce, pointed :: c"]);
}

#[test]
fn lines_are_sorted_by_first_name_and_terms_by_dimension() {
    // Arrays with the same specification share a line, sorted by name without regard to letter case.
    let inferred_lines = lines("d(i,j) = E(i) + a(i) + c(i,j-1) + c(i-1,j) + b(j)");
    assert_eq!(
        inferred_lines,
        [
            "stencil readOnce, pointed(along=2) :: b",
            "stencil readOnce, (shifted(by=-1, dim=1) + shifted(by=-1, dim=2))*pointed :: c",
            "stencil readOnce, pointed :: a, E",
        ]
    );
}

#[test]
fn trivial_lines_can_be_left_out() {
    let is_trivial = |assignment: &str| -> Vec<bool> {
        inferred(assignment).specifications.iter().map(InferredSpecification::is_trivial).collect()
    };
    assert_eq!(is_trivial("d(i,j) = c(i,j) + a(j)"), [true, true]);
    assert_eq!(is_trivial("b(i) = a(i+1)"), [false]);
}

#[test]
fn an_array_at_absolute_indices_has_a_reason_and_no_line() {
    let computation = inferred("b(i) = a(i) + c(3,4)");
    assert_eq!(computation.specifications.len(), 1);
    let unspecified: Vec<(&str, Reason)> =
        computation.unspecified.iter().map(|array| (array.variable.as_str(), array.reason)).collect();
    assert_eq!(unspecified, [("c", Reason::AbsoluteOnly)]);
}

/// Returns the text of a subscript of `c`: `variable` plus an offset, or the fixed index 7 if there is no offset.
fn index(variable: &str, offset: Option<i64>) -> String {
    offset.map_or(
        "7".to_owned(),
        |offset| if offset == 0 { variable.to_owned() } else { format!("{variable}{offset:+}") },
    )
}

/// The seeds of earlier failures, which are tried first.
const SEEDS: FileFailurePersistence = FileFailurePersistence::Direct("../../tests/proptest-regressions/infer.txt");

proptest! {
    #![proptest_config(ProptestConfig { cases: 96, ..ProptestConfig::with_failure_persistence(SEEDS) })]

    /// Tests, point by point, that each inferred specification agrees with the array reads.
    #[test]
    fn lines_say_what_is_read(
        reads in prop::collection::vec((prop::option::weighted(0.9, -2..=2_i64), prop::option::weighted(0.9, -2..=2_i64)), 1..7)
    ) {
        // A read at only one fixed position is not an array computation.
        prop_assume!(reads.iter().any(|read| *read != (None, None)));
        let terms: Vec<String> =
            reads.iter().map(|&(first, second)| format!("c({},{})", index("i", first), index("j", second))).collect();
        let computation = inferred(&format!("d(i,j) = max(0., {})", terms.join(", ")));
        // A dimension that is fixed in every read is unconstrained. In other dimensions, a fixed read is a separate
        // term.
        let is_fixed = [reads.iter().all(|read| read.0.is_none()), reads.iter().all(|read| read.1.is_none())];
        let seven = DecodedIndex::Fixed(7).encode().expect("it has a place");
        // The first dimension that moves at all is expected to follow `i`.
        let direction = |dimension: usize| match dimension {
            1 if is_fixed[0] => Direction::Along(2),
            _ => Direction::Usual,
        };
        let matches_index = |dimension: usize, index: Option<i64>, code: i64| match index {
            None => is_fixed[dimension] || code == seven,
            Some(offset) => DecodedIndex::Offset(direction(dimension), offset).encode() == Some(code),
        };
        let is_read =
            |x: i64, y: i64| reads.iter().any(|(first, second)| matches_index(0, *first, x) && matches_index(1, *second, y));
        let distinct_reads: BTreeSet<_> = reads.iter().collect();
        prop_assert!(!computation.specifications.is_empty());
        for specification in &computation.specifications {
            prop_assert_eq!(specification.approximation, Approximation::Exact);
            prop_assert_eq!(specification.read_once, distinct_reads.len() == reads.len());
            let line = parse(specification.text().as_bytes()).expect("what is inferred is a specification").line;
            let SpecificationLine::Specification(parsed_specification) = line else { panic!("it is not a specification") };
            let pointed = &is_fixed.map(|is_fixed| if is_fixed { Component::Unconstrained } else { Component::Within(Interval::ORIGIN) });
            let environment = RegionEnvironment { pointed, ..RegionEnvironment::EMPTY };
            let region = denote(&parsed_specification.region, 2, &environment, &mut camfort_math::Budget::new(u64::MAX)).expect("it has a meaning").union;
            let along_second = |offset: i64| DecodedIndex::Offset(Direction::Along(2), offset).encode();
            let codes = || (-4..=4).chain((-4..=4).filter_map(along_second)).chain([seven]);
            for (x, y) in codes().flat_map(|x| codes().map(move |y| (x, y))) {
                let (is_specified, read) = (region.contains(&[x, y]), is_read(x, y));
                prop_assert!(is_specified == read, "{} at ({}, {})", specification.text(), x, y);
            }
        }
    }
}

#[test]
fn a_cached_operator_is_not_reused_for_another_formula() {
    let assignments = [
        "b(i) = (a(i+1) - a(i))/dx",
        "b(i) = (a(i+1) - a(i))/dy",
        "b(i) = (a(i+1) + a(i))/dx",
        "b(i) = (a(i+2) - a(i))/dx",
        "b(i+1) = (a(i+1) - a(i))/dx",
        "b(i) = (c(i+1,1) - c(i,1))/dx",
        "b(i) = (c(i+1,1) - c(i,2))/dx",
        "b(i) = p*a(i+1) - p*a(i)",
        "b(i) = p*a(i+1) - q*a(i)",
    ];
    let cache = DraftCache::default();
    for assignment in assignments.repeat(2) {
        assert_eq!(texts(inferred_with(false, assignment, &cache)), texts(inferred(assignment)), "{assignment}");
    }
}

/// Returns the specifications of a difference, and whether one was rejected, if `check` accepts only some texts.
fn inferred_if_accepted(is_accepted: fn(&str) -> bool) -> (Vec<String>, bool) {
    let project = Project::load(&[], SourceOptions::default());
    let view = project.view(Path::new("s.f90"), "real a(9), b(9)\ndo i = 1, 8\nb(i) = a(i+1) - a(i)\nend do\nend\n");
    let request = InferenceRequest {
        demand: &Demand::All,
        has_builds: false,
        options: &StencilOptions::default(),
        cache: &DraftCache::default(),
        detailed: &[],
        followed: &[],
        profiles: &Default::default(),
        holds: &|_, texts| texts.iter().all(|text| is_accepted(text)),
    };
    let computations = computations(view.tree(), view.names(), Request::ALL);
    let computation = infer_demanded(view.tree(), &computations, request).computations.remove(0);
    let is_rejected = computation.rejected().next().is_some();
    (texts(computation), is_rejected)
}

#[test]
fn a_rejected_operator_gives_way_to_its_region_and_then_to_nothing() {
    assert_eq!(inferred_if_accepted(|_| true), (vec!["stencil diff(dim=1, at=1/2) :: a".to_owned()], false));
    let region = "stencil forward(depth=1, dim=1) :: a".to_owned();
    assert_eq!(inferred_if_accepted(|text| !text.contains("diff")), (vec![region], true));
    assert_eq!(inferred_if_accepted(|_| false), (Vec::new(), true));
}
