//! The changes of some weights that the rounding of their literals can explain.
//!
//! A literal moves only the weights that it occurs in, and moves them together. One tolerance for all weights would let
//! the last digit of `0.9999` excuse any bracket in `0.9999*a(i) + 1d-4*(…)`.

use std::collections::BTreeMap;

use super::{Point, Weights, as_float};

/// The change of each weight if one literal grows by a unit in its last digit.
pub type LiteralEffect = BTreeMap<Point, f64>;

/// The factor by which two floating-point numbers may differ and still count as equal.
const FLOAT_MARGIN: f64 = 1.0 + 1e-9;

/// The effects of the rounded literals on some weights. The default is for exact weights.
#[derive(Clone, Default, PartialEq, Debug)]
pub struct Rounding(Vec<LiteralEffect>);

impl Rounding {
    /// Selects the literals that may be rounded. A literal is exact if the formula has finer parts than its last digit,
    /// because nobody writes a term that is smaller than a rounding error.
    pub fn new(weights: &Weights, effects: Vec<LiteralEffect>) -> Self {
        let size = |point: &Point| as_float(weights.get(point)).abs();
        let is_exact = |point: &Point| effects.iter().all(|effect| !effect.contains_key(point));
        let exact_sizes = weights.points().filter(|point| is_exact(point)).map(size);
        let smallest_exact_size = exact_sizes.fold(f64::INFINITY, f64::min);

        // In `0.9999*a(i) + 1d-4*(a(i-1) + a(i+1))/2`, the last digit is worth more than a neighbour.
        let hides_weight = |change: f64| change.abs() > smallest_exact_size * FLOAT_MARGIN;
        // In `0.9999*a(i) + (1 - 0.9999)*a(i+1)`, the last digit is all of the second weight.
        let decides_weight =
            |point: &Point, change: f64| size(point) > 0.0 && 2.0 * change.abs() * FLOAT_MARGIN > size(point);
        let is_rounded = |effect: &&LiteralEffect| {
            !effect.iter().any(|(point, &change)| hides_weight(change) || decides_weight(point, change))
        };
        Rounding(effects.iter().filter(is_rounded).cloned().collect())
    }

    /// Returns whether no literal is rounded.
    pub(super) fn is_exact(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn effects(&self) -> &[LiteralEffect] {
        &self.0
    }

    /// Returns the same effects at other points.
    pub(super) fn moved(&self, destination: impl Fn(&Point) -> Point) -> Self {
        let moved =
            |effect: &LiteralEffect| effect.iter().map(|(point, &change)| (destination(point), change)).collect();
        Rounding(self.0.iter().map(moved).collect())
    }
}
