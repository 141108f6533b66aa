//! Pictures of the stencil shapes that the survey counts.

use camfort_diagnostics::picture::{Picture, StencilGrid};

use crate::parse_offsets;

/// Draws a stencil from its list of offsets, such as `(-1,0) (0,0) (1,0)`. Returns `None` if the stencil has too many
/// dimensions or points.
pub(super) fn picture(shape: &str) -> Option<Picture> {
    let points = parse_offsets(shape)?;
    let rank = points.first()?.len();
    if points.iter().any(|point| point.len() != rank) {
        return None;
    }
    // Higher dimensions need not be drawn if all their offsets are 0.
    let has_offset = |dimension: usize| points.iter().any(|point| point[dimension].is_some_and(|offset| offset != 0));
    let mut dimensions: Vec<usize> = (0..rank).filter(|&dimension| rank <= 3 || has_offset(dimension)).collect();
    if dimensions.is_empty() {
        dimensions.push(0);
    }
    if dimensions.len() > 3 {
        return None;
    }
    let projection =
        points.iter().map(|point| dimensions.iter().map(|&dimension| point[dimension]).collect()).collect();
    let axes = dimensions.into_iter().map(axis_name).collect();
    Some(StencilGrid { points: projection, axes, marked_offset: None }.picture())
}

/// Returns the label of a picture's axis: `i` for dimension 0, `j` for dimension 1, and so on.
fn axis_name(dimension: usize) -> String {
    "ijklmn".chars().nth(dimension).map_or_else(|| format!("{}.", dimension + 1), String::from)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn count(shape: &str, class: &str) -> usize {
        picture(shape).expect("it has a picture").drawing.matches(&format!("class=\"{class}\"")).count()
    }

    #[test]
    fn every_read_element_is_drawn() {
        assert_eq!(count("(-1) (0) (1)", "read"), 3);
        assert_eq!(count("(-1,0) (0,-1) (0,0) (0,1) (1,0)", "read"), 5);
        assert_eq!(count("(-1,0) (0,-1) (0,0) (0,1) (1,0)", "unread"), 4);
        assert_eq!(count("(0,0,-1) (0,0,0) (0,0,1)", "read"), 3);
        assert_eq!(count("(0,0,-1)", "unread"), 26);
        assert_eq!(count("(0,*)", "perhaps"), 3);
        assert_eq!(count("(2)", "origin"), 1);
    }

    #[test]
    fn dimensions_without_offsets_are_left_out() {
        assert_eq!(count("(0,0,0,0) (0,0,0,1)", "read"), 2);
        assert!(picture("(0,0,0,0) (0,0,0,1)").is_some_and(|image| image.drawing.contains("l →")));
        assert_eq!(picture("(1,1,1,1)"), None);
        assert_eq!(picture("more than 125 points in 2D"), None);
        assert!(picture("(0,0,0,0)").is_some());
    }

    #[test]
    fn distant_points_are_omitted() {
        assert_eq!(count("(0) (100)", "read"), 1);
        assert!(picture("(0) (100)").is_some_and(|image| image.drawing.contains("+1 far off")));
        assert!(picture("(0) (1)").is_some_and(|image| !image.drawing.contains("far off")));
        assert_eq!(count("(0,0,0) (0,0,50)", "read"), 1);
    }
}
