//! Interpolation and differentiation in one dimension.
//!
//! The weights are those of Fornberg, *Generation of finite difference formulas on arbitrarily spaced grids*, Math.
//! Comp. 51 (1988). They are computed here as derivatives of the Lagrange polynomials, which needs only integers.

use std::fmt::{self, Display, Formatter};

use camfort_source::limits::Threshold;
use serde::{Deserialize, Serialize};

use super::{CheckedArithmetic, Grid, GridKind, Rational, TrialGrid};
use crate::BudgetExhausted;
use crate::region::Direction;

/// The maximum number of points of an operator.
pub const MAX_POINTS: Threshold<u32> = 24;
/// The order of accuracy of an operator that states neither an order nor its points.
const DEFAULT_ORDER: u32 = 2;

/// The value or a derivative at a position: `diff(dim=1, at=1/2, order=4)`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct Operator {
    /// The order of the derivative, which is 0 for an interpolation.
    pub derivative: u32,
    /// The dimension of the array, from 1.
    pub dimension: usize,
    /// The loop variable that the dimension follows.
    pub direction: Direction,
    /// The position of the result, as an offset.
    pub at: Rational,
    /// The order of accuracy, if it is stated. It may be lower than the points allow.
    pub order: Option<u32>,
    /// The first and the last offset, if they are stated.
    pub points: Option<(i64, i64)>,
    /// Whether the elements are averages over cells, and not values at points.
    pub has_cells: bool,
    /// Whether the formula is nonlinear, and has these weights only where the elements lie on a slope.
    pub is_limited: bool,
    /// The grid, unless its spacing is 1.
    pub grid: Option<Grid>,
}

/// The reason why an operator has no weights.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum OperatorError {
    #[error("No points are symmetric about {0}, so the operator needs 'points='")]
    NoSymmetricPoints(Rational),
    #[error("The operator needs at least {0} in 'points=', in ascending order")]
    TooFewPoints(String),
    #[error("These points allow at most order {highest}, not {stated}")]
    OrderTooHigh { stated: u32, highest: u32 },
    #[error("On a stretched grid, the order must be the highest that the points allow")]
    LowerOrderOnGrid,
    #[error("Cell averages need the widths of the cells: write 'widths=' in place of 'grid='")]
    CellsWithoutWidths,
    #[error("Dimension {0} has different grids in different terms")]
    SeveralGrids(usize),
    #[error("The operator is too large: it has more than {MAX_POINTS} points, or its weights have too many digits")]
    TooLarge,
    #[error("A product has two operators in dimension {0}")]
    RepeatedDimension(usize),
    #[error("Dimension {0} follows different loop variables in different terms")]
    SeveralDirections(usize),
    #[error("'limited' needs a single 'interp' on an even grid, at a position between two of its points")]
    NotLimitable,
    #[error("A term has the factor 0")]
    ZeroFactor,
    #[error("The sum has more than {0} terms")]
    TooManyTerms(usize),
    #[error(transparent)]
    TooManySteps(#[from] BudgetExhausted),
}

impl Operator {
    /// Creates an operator with the default order and points, in a dimension counted from 1.
    pub fn new(derivative: u32, dimension: usize, at: Rational) -> Self {
        let (order, points, has_cells, is_limited, grid) = Default::default();
        Operator { derivative, dimension, direction: Direction::Usual, at, order, points, has_cells, is_limited, grid }
    }

    /// Creates `value(dim=…, at=…)`, which selects the element at an offset, in a dimension counted from 1.
    pub fn shift(dimension: usize, offset: i64) -> Self {
        Operator::new(0, dimension, i128::from(offset).into())
    }

    /// Returns whether the operator only selects one element, and so is written as `value(…)`.
    pub fn is_shift(&self) -> bool {
        let has_attributes = self.order.is_some() || self.points.is_some() || self.has_cells || self.grid.is_some();
        self.derivative == 0 && self.at.is_integer() && !has_attributes && !self.is_limited
    }

    /// Returns the keyword: `value`, `interp`, `diff`, `diff2` and so on.
    pub fn name(&self) -> String {
        match self.derivative {
            0 if self.is_shift() => "value".to_owned(),
            0 => "interp".to_owned(),
            1 => "diff".to_owned(),
            derivative => format!("diff{derivative}"),
        }
    }

    /// Returns the first and the last offset. By default, they are the fewest points that are symmetric about the
    /// position and reach the order.
    ///
    /// # Errors
    ///
    /// If the attributes contradict each other, or the operator is too large.
    pub fn extent(&self) -> Result<(i64, i64), OperatorError> {
        if self.has_cells && self.grid.as_ref().is_some_and(|grid| grid.kind == GridKind::Positions) {
            return Err(OperatorError::CellsWithoutWidths);
        }
        let Some((first, last)) = self.points else { return self.symmetric_points() };
        if last.saturating_sub(first) >= MAX_POINTS.into() || self.derivative >= MAX_POINTS {
            return Err(OperatorError::TooLarge);
        } else if last.saturating_sub(first) < self.derivative.into() {
            let noun = if self.derivative == 0 { "point" } else { "points" };
            return Err(OperatorError::TooFewPoints(format!("{} {noun}", self.derivative + 1)));
        }
        match (self.order, self.order_on((first, last))?) {
            (Some(stated), Some(highest)) if stated > highest => Err(OperatorError::OrderTooHigh { stated, highest }),
            _ if self.grid.is_some() && self.free_count() > 0 => Err(OperatorError::LowerOrderOnGrid),
            _ => Ok((first, last)),
        }
    }

    fn symmetric_points(&self) -> Result<(i64, i64), OperatorError> {
        if *self.at.denom() > 2 {
            return Err(OperatorError::NoSymmetricPoints(self.at));
        }
        let offset = |number: Rational| i32::try_from(number.to_integer()).map_err(|_| OperatorError::TooLarge);
        let (mut first, mut last) = (i64::from(offset(self.at.floor())?), i64::from(offset(self.at.ceil())?));
        while last - first < MAX_POINTS.into() {
            let is_enough = |order: u32| order >= self.order.unwrap_or(DEFAULT_ORDER);
            if last - first >= self.derivative.into() && self.order_on((first, last))?.is_none_or(is_enough) {
                return Ok((first, last));
            }
            (first, last) = (first - 1, last + 1);
        }
        Err(OperatorError::TooLarge)
    }

    /// Returns the number of weights that can be chosen freely, because the stated order needs fewer points.
    pub fn free_count(&self) -> u32 {
        let Some(((first, last), order)) = self.points.zip(self.order) else { return 0 };
        let count = u32::try_from(last.saturating_sub(first).saturating_add(1)).unwrap_or(0);
        count.saturating_sub(self.derivative.saturating_add(order))
    }

    /// Returns a basis of the weights that can be added without losing the stated order. These are the differences of
    /// the first derivative that the order does not constrain, at each place where they fit.
    pub(super) fn free_weights(&self) -> Vec<Vec<(i64, Rational)>> {
        let Some((first, last)) = self.points else { return Vec::new() };
        if self.free_count() == 0 {
            return Vec::new();
        }
        let derivative = (last - first + 1) as u32 - self.free_count();
        let difference = |start: i64| {
            let points = (start, start + i64::from(derivative));
            Operator { points: Some(points), ..Operator::new(derivative, 1, i128::from(start).into()) }.weights().ok()
        };
        (first..).take(self.free_count() as usize).filter_map(difference).collect()
    }

    /// Returns the grid of a trial, unless the operator is for an even grid.
    pub fn trial_grid(&self, trial: usize) -> Option<TrialGrid> {
        self.grid.as_ref().map(|grid| TrialGrid { kind: grid.kind, trial, dimension: self.dimension })
    }

    /// Returns the highest order of accuracy on the points, or `None` if the operator is exact or invalid.
    pub fn accuracy(&self) -> Option<u32> {
        self.order_on(self.extent().ok()?).ok()?
    }

    /// Returns the order of accuracy on some points, or `None` if the operator only selects one of them.
    fn order_on(&self, points: (i64, i64)) -> Result<Option<u32>, OperatorError> {
        let (nodes, _, derivative) = self.nodes(points, None).ok_or(OperatorError::TooLarge)?;
        // The leading error is proportional to this derivative of the polynomial that vanishes at all nodes.
        let error = coefficient(nodes.iter().copied(), derivative).ok_or(OperatorError::TooLarge)?;
        Ok((error != 0 || derivative > 0).then(|| nodes.len() as u32 - derivative + u32::from(error == 0)))
    }

    /// Returns the nodes of the interpolation relative to the position, the factor that makes them integers, and the
    /// derivative to take. For cell averages, the antiderivative is interpolated at the edges of the cells.
    fn nodes(&self, (first, last): (i64, i64), grid: Option<TrialGrid>) -> Option<(Vec<i128>, i128, u32)> {
        let position = |offset: Rational| grid.map_or(Some(offset), |grid| grid.position(offset));
        let shift = Rational::new(-i128::from(self.has_cells), 2);
        let start = position(Rational::from(i128::from(first)).plus(shift)?)?;
        // The nodes differ by integers, so they have the same denominator.
        let at = position(self.at)?;
        let scale = *start.plus(-at)?.denom();
        let node = |offset: i128| position(shift.plus(offset.into())?)?.plus(-at)?.times(scale.into());
        let offsets = first.into()..=i128::from(last) + i128::from(self.has_cells);
        let nodes = offsets.map(|offset| Some(node(offset)?.to_integer())).collect::<Option<_>>()?;
        Some((nodes, scale, self.derivative + u32::from(self.has_cells)))
    }

    /// Returns the weight of each offset in the [extent](Self::extent), in ascending order, on a grid of unit
    /// spacing. They are those of the highest order.
    ///
    /// # Errors
    ///
    /// As for [`Self::extent`].
    pub fn weights(&self) -> Result<Vec<(i64, Rational)>, OperatorError> {
        self.weights_on(None)
    }

    /// Like [`Self::weights`], on a trial grid if one is given.
    pub(super) fn weights_on(&self, grid: Option<TrialGrid>) -> Result<Vec<(i64, Rational)>, OperatorError> {
        let (first, last) = self.extent()?;
        let weights = self.lagrange_weights((first, last), grid).ok_or(OperatorError::TooLarge)?;
        Ok((first..=last).zip(weights).collect())
    }

    fn lagrange_weights(&self, points: (i64, i64), grid: Option<TrialGrid>) -> Option<Vec<Rational>> {
        let (nodes, scale, derivative) = self.nodes(points, grid)?;
        let weight = |&node: &i128| {
            let others = nodes.iter().copied().filter(|&other| other != node);
            let numerator = Rational::from(coefficient(others.clone(), derivative)?);
            let mut factors = (1..=derivative).map(|k| Rational::from(i128::from(k)).times(scale.into()));
            let weight = others.into_iter().try_fold(numerator, |weight, other| weight.over((node - other).into()))?;
            factors.try_fold(weight, |weight, factor| weight.times(factor?))
        };
        let mut weights: Vec<Rational> = nodes.iter().map(weight).collect::<Option<_>>()?;
        if self.has_cells {
            // A cell adds to the antiderivative at every edge after it.
            for edge in (1..weights.len()).rev() {
                weights[edge - 1] = weights[edge - 1].plus(weights[edge])?;
            }
            weights.remove(0);
            for (weight, edges) in weights.iter_mut().zip(nodes.windows(2)) {
                *weight = weight.times(Rational::new(edges[1] - edges[0], scale))?;
            }
        }
        Some(weights)
    }

    /// Returns the same operator with the order and the points that a reader needs, and without the defaults.
    pub(super) fn abbreviated(self) -> Self {
        let stated = Operator { order: self.accuracy(), ..self };
        let order = stated.order.filter(|&order| order != DEFAULT_ORDER);
        let short = Operator { order, points: None, ..stated.clone() };
        if short.extent().ok() == stated.points { short } else { stated }
    }
}

/// Returns the coefficient of `t^degree` in the product of `t - root` over all roots.
fn coefficient(roots: impl Iterator<Item = i128>, degree: u32) -> Option<i128> {
    let mut coefficients = vec![0_i128; degree as usize + 1];
    coefficients[0] = 1;
    for root in roots {
        let mut lower = 0_i128;
        for coefficient in &mut coefficients {
            (*coefficient, lower) = (lower.checked_sub(coefficient.checked_mul(root)?)?, *coefficient);
        }
    }
    coefficients.pop().filter(|coefficient| *coefficient != i128::MIN)
}

/// The alternate form is for an array of rank 1. It omits `dim=1` beside `along`.
impl Display for Operator {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let (name, dimension) = (self.name(), self.dimension);
        match self.direction {
            Direction::Usual => write!(f, "{name}(dim={dimension}")?,
            Direction::Along(along) if f.alternate() && dimension == 1 => write!(f, "{name}(along={along}")?,
            Direction::Along(along) => write!(f, "{name}(dim={dimension}, along={along}")?,
            Direction::Free => write!(f, "{name}(dim={dimension}, free")?,
        }
        if self.at != Rational::ZERO {
            write!(f, ", at={}", self.at)?;
        }
        if let Some(order) = self.order {
            write!(f, ", order={order}")?;
        }
        if let Some((first, last)) = self.points {
            write!(f, ", points={first}..{last}")?;
        }
        match &self.grid {
            Some(Grid { array, kind: GridKind::Positions }) => write!(f, ", grid={array}")?,
            Some(Grid { array, kind: GridKind::Widths }) => write!(f, ", widths={array}")?,
            None => {}
        }
        f.write_str(if self.has_cells { ", cells" } else { "" })?;
        f.write_str(if self.is_limited { ", limited)" } else { ")" })
    }
}
