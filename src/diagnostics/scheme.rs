//! The description of a numerical scheme, as `explain` and the HTML page list it.

use serde::Serialize;

/// The way in which one statement combines the neighbours of some arrays.
#[derive(Clone, Debug, Serialize)]
pub struct Scheme {
    /// The kinds of terms that are added.
    pub terms: Vec<SchemeTerm>,
    /// The offsets that are read, such as `-2..2 in dim 1`, for each dimension that has a neighbour.
    pub reach: Vec<String>,
    /// The operator and its arrays, as a comment states them.
    pub specification: String,
    pub grids: Vec<WeightGrid>,
}

/// The terms of a scheme that approximate the same thing with the same order.
#[derive(Clone, Debug, Serialize)]
pub struct SchemeTerm {
    /// A name in plain words, such as `first derivative`.
    pub name: String,
    /// The words after the name, such as `at 1/2`. They may be empty.
    pub detail: String,
    /// The order of accuracy, unless the terms are single elements.
    pub order: Option<u32>,
}

/// The weights of some terms of a scheme.
#[derive(Clone, Debug, Serialize)]
pub struct WeightGrid {
    /// The terms that the grid shows, unless it is the only grid.
    pub caption: Option<String>,
    /// Each row is a label and its cells, or else only a heading. The last row has the offsets of the columns.
    pub rows: Vec<Vec<String>>,
}

impl Scheme {
    /// Returns the name, the order and the reach in one line: `first derivative, order 2; reach -1..1 in dim 1`.
    pub fn summary(&self) -> String {
        let text = |SchemeTerm { name, detail, order }: &SchemeTerm| {
            let title = format!("{name} {detail}").trim_end().to_owned();
            match order {
                None => title,
                Some(order) if self.terms.len() == 1 => format!("{title}, order {order}"),
                Some(order) => format!("{title} (order {order})"),
            }
        };
        format!("{}; reach {}", Vec::from_iter(self.terms.iter().map(text)).join(" + "), self.reach.join(", "))
    }
}
