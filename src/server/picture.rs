//! Draws the reads of an array as a small character grid.

use std::collections::BTreeSet;
use std::fmt::Write;

/// The maximum width and height of a stencil picture in cells, and the maximum number of grids for a third dimension.
const MAX_WIDTH: i64 = 21;
const MAX_LAYERS: i64 = 5;

/// The reads of an array, restricted to the dimensions in which they differ from the element that is written.
struct Reads {
    /// The numbers of the drawn dimensions, counted from 1. The first runs to the right, the second upwards, and the
    /// third from grid to grid.
    dimensions: Vec<usize>,
    offsets: BTreeSet<Vec<i64>>,
}

/// Draws offsets, with `●` for a read. The element that is written is `◉` if it is also read, and `○` otherwise.
/// Returns `None` if the picture would be trivial or too large.
pub(super) fn picture<'o>(offsets: impl Iterator<Item = &'o [Option<i64>]> + Clone) -> Option<String> {
    let reads = Reads::new(offsets)?;
    let range = |axis: usize| {
        let axis_offsets = reads.offsets.iter().map(|offset| offset.get(axis).copied().unwrap_or(0));
        axis_offsets.fold((0, 0), |(low, high), offset| (low.min(offset), high.max(offset)))
    };
    let ranges = [range(0), range(1), range(2)];
    let fits = |(low, high): (i64, i64), limit: i64| high.checked_sub(low).is_some_and(|width| width < limit);
    if !(fits(ranges[0], MAX_WIDTH) && fits(ranges[1], MAX_WIDTH) && fits(ranges[2], MAX_LAYERS)) {
        return None;
    }
    let mut text = reads.legend();
    let [(left, right), (bottom, top), (first, last)] = ranges;
    for layer in first..=last {
        if reads.dimensions.len() == 3 {
            let _ = writeln!(text, "dimension {}: {}", reads.dimensions[2], format_signed(layer));
        }
        for row in (bottom..=top).rev() {
            let symbols: Vec<&str> = (left..=right).map(|column| reads.cell_symbol([column, row, layer])).collect();
            let _ = writeln!(text, "  {}", symbols.join(" "));
        }
    }
    Some(text)
}

impl Reads {
    fn new<'o>(offsets: impl Iterator<Item = &'o [Option<i64>]> + Clone) -> Option<Reads> {
        let rank = offsets.clone().map(<[_]>::len).max()?;
        let offset = |offsets: &[Option<i64>], dimension: usize| offsets.get(dimension).copied().flatten().unwrap_or(0);
        let is_varying = |&dimension: &usize| offsets.clone().any(|read| offset(read, dimension) != 0);
        let dimensions: Vec<usize> = (0..rank).filter(is_varying).collect();
        let is_drawable = (1..=3).contains(&dimensions.len());
        let project = |read: &[Option<i64>]| dimensions.iter().map(|&dimension| offset(read, dimension)).collect();
        let offsets = offsets.clone().map(project).collect();
        is_drawable.then(|| Reads { dimensions: dimensions.iter().map(|dimension| dimension + 1).collect(), offsets })
    }

    fn legend(&self) -> String {
        match self.dimensions[..] {
            [right] => format!("→ dimension {right}\n"),
            [right, vertical, ..] => format!("→ dimension {right}, ↑ dimension {vertical}\n"),
            [] => String::new(),
        }
    }

    fn cell_symbol(&self, cell: [i64; 3]) -> &'static str {
        match (self.offsets.contains(&cell[..self.dimensions.len()]), cell == [0, 0, 0]) {
            (true, true) => "◉",
            (true, false) => "●",
            (false, true) => "○",
            (false, false) => "·",
        }
    }
}

/// Formats a number with an explicit `+` or `-`. Zero has no sign.
fn format_signed(number: i64) -> String {
    if number > 0 { format!("+{number}") } else { number.to_string() }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn drawn(offsets: &[&[Option<i64>]]) -> Option<String> {
        picture(offsets.iter().copied())
    }

    #[test]
    fn a_star_without_its_centre() {
        let star = drawn(&[&[Some(-1), Some(0)], &[Some(1), Some(0)], &[Some(0), Some(-1)], &[Some(0), Some(1)]]);
        let expected = "→ dimension 1, ↑ dimension 2\n  · ● ·\n  ● ○ ●\n  · ● ·\n";
        assert_eq!(star.as_deref(), Some(expected));
    }

    #[test]
    fn dimensions_in_which_nothing_moves_are_left_out() {
        let row = drawn(&[&[None, Some(0), Some(0)], &[None, Some(0), Some(2)]]);
        assert_eq!(row.as_deref(), Some("→ dimension 3\n  ◉ · ●\n"));
        assert_eq!(drawn(&[&[Some(0), None]]), None);
        assert_eq!(drawn(&[]), None);
    }

    #[test]
    fn the_third_dimension_is_in_layers() {
        let layers = drawn(&[&[Some(1), Some(0), Some(0)], &[Some(0), Some(1), Some(0)], &[Some(0), Some(0), Some(1)]]);
        let expected = "→ dimension 1, ↑ dimension 2\ndimension 3: 0\n  ● ·\n  ○ ●\ndimension 3: +1\n  · ·\n  ● ·\n";
        assert_eq!(layers.as_deref(), Some(expected));
    }

    #[test]
    fn patterns_that_are_too_wide_are_not_drawn() {
        assert_eq!(drawn(&[&[Some(475_797)]]), None);
        assert_eq!(drawn(&[&[Some(i64::MIN)], &[Some(i64::MAX)]]), None);
    }
}
