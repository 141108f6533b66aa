//! Tests that survey counts add up to the same result in any order and grouping.

use proptest::prelude::*;
use proptest::sample::{select, subsequence};

use super::partial::{Digest, FileCounts, FileName, PartialHeader, PartialMerge, json_line};
use super::{
    Action, ArrayRow, Assignment, Bound, Category, Contiguity, Counts, FileSurvey, LeftClass, Position, Relation,
    Reuse, RightClass, Sizes, SpecificationClass, SpecificationOutcome, Study,
};

prop_compose! {
    /// Generates combinations of classes that classification can produce.
    fn category()(
        left in select(LeftClass::ALL), right in select(RightClass::ALL), contiguity in select(Contiguity::ALL),
        position in select(Position::ALL), reuse in select(Reuse::ALL), relation in select(Relation::ALL),
        relativised in any::<bool>(),
    ) -> Category {
        let is_static = right.is_static();
        let relation = (is_static && left != LeftClass::Other).then_some(relation);
        Category {
            left,
            right,
            contiguity: is_static.then_some(contiguity),
            position: is_static.then_some(position),
            reuse: is_static.then_some(reuse),
            relation,
            relativised: relativised && relation.is_some_and(|relation| relation != Relation::Inconsistent),
        }
    }
}

prop_compose! {
    fn specification()(
        is_stencil in any::<bool>(), bound in select(Bound::ALL),
        read_once in any::<bool>(), action in select(Action::ALL), has_hole in any::<bool>(), products in 0..4_u32,
        sums in 0..4_u32,
    ) -> SpecificationClass {
        let has_hole = has_hole && action != Action::AllPointed;
        SpecificationClass { is_stencil, bound, read_once, action, has_hole, products, sums }
    }
}

prop_compose! {
    fn row()(
        category in category(), dimensionality in 1..4_u32, subscripts in 1..30_u32,
        shape in prop::option::of("\\(0\\)|\\(1\\)|\\(0,1\\)"), outcome in select(SpecificationOutcome::all().collect::<Vec<_>>()),
        specifications in prop::collection::vec(specification(), 0..3),
    ) -> ArrayRow {
        let array = "a".to_owned();
        ArrayRow { array, category, dimensionality, reference_count: subscripts, operator: shape.as_ref().map(|_| ("diff".to_owned(), dimensionality)), shape, outcome, specifications }
    }
}

prop_compose! {
    fn assignment()(flow_length in 0..30_u32, arrays in prop::collection::vec(row(), 1..4)) -> Assignment {
        Assignment { line: 1, column: 1, unit: "p".to_owned(), is_root: true, flow_length, arrays }
    }
}

prop_compose! {
    fn file()(
        raw_lines in 0..9_u64, physical_lines in 0..9_u64, statements in 0..9_u64, not_understood in 0..9_u64,
        is_understood in any::<bool>(), assignments in prop::collection::vec(assignment(), 0..4),
    ) -> FileSurvey {
        let (understood_files, not_understood_statements) = (u64::from(is_understood), not_understood);
        let sizes = Sizes {
            files: 1, understood_files, physical_lines, understood_physical_lines: understood_files * physical_lines,
            raw_lines, understood_raw_lines: understood_files * raw_lines, statements, not_understood_statements,
        };
        FileSurvey { sizes, assignments }
    }
}

/// Generates partial result records for distinct source files in a few packages.
fn records() -> impl Strategy<Value = Vec<FileCounts>> {
    prop::collection::vec((select(vec!["p", "q", "r"]), file()), 0..8).prop_map(|files| {
        let record = |(number, (package, file)): (usize, (&str, FileSurvey))| FileCounts {
            file: FileName { package: package.to_owned(), path: format!("{number}.f90") },
            digest: Digest::new(package.as_bytes()),
            counts: Counts::from_file(&file),
        };
        files.into_iter().enumerate().map(record).collect()
    })
}

fn study(records: &[FileCounts]) -> Study {
    let mut merge = PartialMerge::default();
    for record in records {
        merge.add(record).expect("there are no two texts of a file");
    }
    merge.study
}

/// Tests that a package with one computation has the same weight in the mean as a package with many.
#[test]
fn the_mean_weighs_packages_alike() {
    let category_with_left = |left| Category::new(left, RightClass::Other);
    let counts_with =
        |left, count| Counts { categories: [(category_with_left(left), count)].into(), ..Counts::default() };
    let mut study = Study::default();
    study.add("small", &counts_with(LeftClass::Variable, 1));
    study.add("large", &counts_with(LeftClass::Absolute, 999));
    study.add("large", &counts_with(LeftClass::Variable, 2));
    study.add("empty", &Counts::default());
    let mean = study.mean();
    let share = mean.categories[&category_with_left(LeftClass::Variable)] as f64 / mean.computations() as f64;
    assert!((share - (1.0 + 2.0 / 1001.0) / 2.0).abs() < 1e-9, "{share}");
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 128, ..ProptestConfig::default() })]

    /// Tests that the order of the records does not change the counts, and that the total is their sum.
    #[test]
    fn any_order_gives_the_same_counts(mut records in records()) {
        let whole_study = study(&records);
        records.reverse();
        prop_assert_eq!(&study(&records), &whole_study);
        let mut total = Counts::default();
        records.iter().for_each(|record| total.add(&record.counts));
        prop_assert_eq!(whole_study.total(), total);
    }

    /// Duplicate files do not change the result of a merge.
    #[test]
    fn files_that_are_met_again_change_nothing(records in records(), duplicate in any::<prop::sample::Index>()) {
        let mut with_duplicate = records.clone();
        if !records.is_empty() {
            with_duplicate.push(records[duplicate.index(records.len())].clone());
        }
        prop_assert_eq!(study(&with_duplicate), study(&records));
    }

    /// Parsing a partial result returns all its records or, if it is truncated, a prefix of them.
    #[test]
    fn records_round_trip(records in records(), cut_point in any::<prop::sample::Index>()) {
        let header = PartialHeader::new("paper false".to_owned());
        let text = json_line(&header) + &records.iter().map(json_line).collect::<String>();
        let read = |text: &str| {
            let mut found_records = Vec::new();
            let result = PartialMerge::default().read(text.as_bytes(), |_, record| {
                found_records.push(record.clone());
                Ok(())
            });
            result.map(|_| found_records)
        };
        prop_assert_eq!(&read(&text).expect("it is whole"), &records);
        let prefix = &text[..cut_point.index(text.len() + 1)];
        let whole_lines = prefix.matches('\n').count().saturating_sub(1);
        prop_assert_eq!(read(prefix).expect("the last line may be cut off"), &records[..whole_lines]);
    }

    /// The rows of every table add up to its total.
    #[test]
    fn rows_add_up(records in records(), record_numbers in subsequence((0..8_usize).collect::<Vec<_>>(), 0..8)) {
        let mut counts = Counts::default();
        let sample = record_numbers.into_iter().filter_map(|number| records.get(number));
        sample.for_each(|record| counts.add(&record.counts));
        for table in crate::render::tables::StudyTables::new(&counts).tables {
            let expected_total = match table.whole.name() {
                "computations" => counts.computations(),
                "assignments" => counts.assignments,
                _ => counts.specifications.values().sum(),
            };
            prop_assert_eq!(table.total, expected_total, "{}", table.id);
        }
    }
}
