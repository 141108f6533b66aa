//! The variables that are available in a generated procedure.

use crate::common::random::Random;

/// The element type of an array.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Element {
    Real,
    Integer,
    Logical,
}

/// One dimension of an array.
#[derive(Clone, Debug)]
pub struct Bounds {
    pub lower: String,
    /// The upper bound, or `None` for an assumed size.
    pub upper: Option<String>,
}

impl Bounds {
    pub fn new(lower: &str, upper: &str) -> Self {
        Bounds { lower: lower.into(), upper: Some(upper.into()) }
    }

    /// Formats the bounds for a declaration.
    pub fn text(&self) -> String {
        let upper = self.upper.as_deref().unwrap_or("*");
        if self.lower == "1" { upper.to_owned() } else { format!("{}:{upper}", self.lower) }
    }
}

#[derive(Clone, Debug)]
pub struct Array {
    pub name: String,
    pub bounds: Vec<Bounds>,
    pub element: Element,
    pub is_allocatable: bool,
    /// Whether it is a dummy argument of assumed shape.
    pub is_assumed: bool,
}

impl Array {
    pub fn rank(&self) -> usize {
        self.bounds.len()
    }

    /// Returns the condition that the array is not empty.
    pub fn has_elements(&self) -> String {
        format!("size({}) > 0", self.name)
    }

    /// Whether the array has an upper bound in each dimension, so that it can be named without subscripts.
    pub fn is_whole(&self) -> bool {
        self.bounds.iter().all(|bounds| bounds.upper.is_some())
    }
}

/// The loop variables.
const COUNTERS: [&str; 4] = ["i", "j", "l", "p"];

/// The variables that are available in a procedure.
#[derive(Clone, Default, Debug)]
pub struct Scope {
    /// Integer expressions that are sizes.
    pub sizes: Vec<String>,
    pub arrays: Vec<Array>,
    /// The variables of the enclosing loops, each with the bounds that it runs over.
    pub counting: Vec<(String, Bounds)>,
}

impl Scope {
    /// Returns a loop variable that no enclosing loop uses.
    pub fn counter(&self) -> Option<&'static str> {
        COUNTERS.into_iter().find(|name| self.counting.iter().all(|(counting, _)| counting != name))
    }

    /// Returns the real arrays of one rank that can be used as a whole.
    pub fn whole(&self, rank: usize) -> Vec<Array> {
        let is_suitable = |array: &&Array| array.element == Element::Real && array.rank() == rank && array.is_whole();
        self.arrays.iter().filter(is_suitable).cloned().collect()
    }

    /// Picks a real array of the same rank that can be used as a whole. It has the same declared bounds, unless any
    /// array is allowed.
    pub fn like(&self, random: &mut Random, array: &Array, may_be_any: bool) -> Array {
        let mut from = self.whole(array.rank());
        if !may_be_any {
            from.retain(|candidate| candidate.extents() == array.extents());
        }
        if from.is_empty() { array.clone() } else { random.pick(&from).clone() }
    }
}

impl Array {
    /// Returns the extents as text, which is equal for equal declarations.
    pub fn extents(&self) -> Vec<String> {
        self.bounds.iter().map(Bounds::text).collect()
    }
}
