//! Adds up the points of the [`WEIGHTS`] that apply to a suspicion.
//!
//! Correct code has more suspicions than statements, so the rows are not tested one by one. For each count of each
//! clue, a table has the set of rows that the count excludes. The rows that apply are in none of these sets.

use std::sync::LazyLock;

use super::clue::{CLUE_COUNT, ClueCounts, ClueTest};
use super::weights::WEIGHTS;

/// A set of rows of [`WEIGHTS`], with one bit for each row.
type RowSet = [u128; 4];
/// The number of rows in one word of a [`RowSet`].
const WORD_ROWS: usize = u128::BITS as usize;
const _: () = assert!(WEIGHTS.len() <= 4 * WORD_ROWS);

/// For each clue and each count, the rows that have a test which this count fails. The last set of a clue also applies
/// to all larger counts.
static EXCLUDED_ROWS: LazyLock<Vec<Vec<RowSet>>> = LazyLock::new(|| {
    let mut table = vec![vec![RowSet::default()]; CLUE_COUNT];
    for (row, (_, tests)) in WEIGHTS.iter().enumerate() {
        for &test in *tests {
            let (ClueTest::AtLeast(clue, limit) | ClueTest::Below(clue, limit)) = test;
            let row_sets = &mut table[clue as usize];
            row_sets.resize(row_sets.len().max(usize::from(limit) + 1), row_sets[row_sets.len() - 1]);
            let (below, at_least) = row_sets.split_at_mut(limit.into());
            for rows in if matches!(test, ClueTest::AtLeast(..)) { below } else { at_least } {
                rows[row / WORD_ROWS] |= 1 << (row % WORD_ROWS);
            }
        }
    }
    table
});

/// Returns the sum of the points of the rows whose tests all hold.
pub(super) fn score(clues: &ClueCounts) -> i32 {
    let mut excluded_rows = RowSet::default();
    for (row_sets, &count) in EXCLUDED_ROWS.iter().zip(clues.counts()) {
        let failing_rows = &row_sets[usize::from(count).min(row_sets.len() - 1)];
        // A loop over the words would not be unrolled in a lightly optimised build.
        excluded_rows = [
            excluded_rows[0] | failing_rows[0],
            excluded_rows[1] | failing_rows[1],
            excluded_rows[2] | failing_rows[2],
            excluded_rows[3] | failing_rows[3],
        ];
    }
    let mut score = 0;
    for (rows, excluded_bits) in WEIGHTS.chunks(WORD_ROWS).zip(excluded_rows) {
        let mut remaining_bits = !excluded_bits;
        while let Some((points, _)) = rows.get(remaining_bits.trailing_zeros() as usize) {
            score += points;
            remaining_bits &= remaining_bits - 1;
        }
    }
    score
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::twins::site::key_of;

    #[test]
    fn the_table_gives_the_same_score_as_testing_each_row() {
        let all_tests = || WEIGHTS.iter().flat_map(|(_, tests)| *tests);
        for seed in 0..200 {
            // Each clue gets a count near one of its limits, or the largest count.
            let mut clues = ClueCounts::default();
            for (index, &(ClueTest::AtLeast(clue, limit) | ClueTest::Below(clue, limit))) in all_tests().enumerate() {
                let choice = key_of((seed, index)) as usize % 8;
                if let Some(count) = [usize::from(limit) - 1, limit.into(), 0, usize::MAX].get(choice) {
                    clues.set_count(clue, *count);
                }
            }
            let is_satisfied = |test: &ClueTest| match *test {
                ClueTest::AtLeast(clue, limit) => clues.counts()[clue as usize] >= limit,
                ClueTest::Below(clue, limit) => clues.counts()[clue as usize] < limit,
            };
            let rows = WEIGHTS.iter().filter(|(_, tests)| tests.iter().all(is_satisfied));
            assert_eq!(score(&clues), rows.map(|(points, _)| points).sum::<i32>());
        }
    }
}
