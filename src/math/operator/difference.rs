//! Interpolation and differentiation in one dimension.
//!
//! The weights are those of Fornberg, *Generation of finite difference formulas on arbitrarily spaced grids*, Math.
//! Comp. 51 (1988). They are computed here as derivatives of the Lagrange polynomials, which needs only integers.

use std::fmt::{self, Display, Formatter};

use super::{CheckedArithmetic, Rational};
use crate::BudgetExhausted;
use crate::region::Direction;

/// The maximum number of points of an operator.
pub const MAX_POINTS: u32 = 24;
/// The order of accuracy of an operator that states neither an order nor its points.
const DEFAULT_ORDER: u32 = 2;

/// The value or a derivative at a position, on a grid of unit spacing: `diff(dim=1, at=1/2, order=4)`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Operator {
    /// The order of the derivative, which is 0 for an interpolation.
    pub derivative: u32,
    /// The dimension of the array, from 1.
    pub dimension: usize,
    /// The loop variable that the dimension follows.
    pub direction: Direction,
    /// The position of the result, as an offset.
    pub at: Rational,
    /// The order of accuracy, if it is stated.
    pub order: Option<u32>,
    /// The first and the last offset, if they are stated.
    pub points: Option<(i64, i64)>,
    /// Whether the elements are averages over cells, and not values at points.
    pub has_cells: bool,
}

/// The reason why an operator has no weights.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum OperatorError {
    #[error("No points are symmetric about {0}, so the operator needs 'points='")]
    NoSymmetricPoints(Rational),
    #[error("The operator needs at least {0} in 'points=', in ascending order")]
    TooFewPoints(String),
    #[error("The operator has order {actual} on these points, not {stated}")]
    OtherOrder { stated: u32, actual: u32 },
    #[error("The operator is too large: it has more than {MAX_POINTS} points, or its weights have too many digits")]
    TooLarge,
    #[error("A product has two operators in dimension {0}")]
    RepeatedDimension(usize),
    #[error("Dimension {0} follows different loop variables in different terms")]
    SeveralDirections(usize),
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
        Operator { derivative, dimension, direction: Direction::Usual, at, order: None, points: None, has_cells: false }
    }

    /// Returns the keyword: `interp`, `diff`, `diff2` and so on.
    pub fn name(&self) -> String {
        match self.derivative {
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
        let Some((first, last)) = self.points else { return self.symmetric_points() };
        if last.saturating_sub(first) >= MAX_POINTS.into() || self.derivative >= MAX_POINTS {
            return Err(OperatorError::TooLarge);
        } else if last.saturating_sub(first) < self.derivative.into() {
            let noun = if self.derivative == 0 { "point" } else { "points" };
            return Err(OperatorError::TooFewPoints(format!("{} {noun}", self.derivative + 1)));
        }
        match (self.order, self.order_on((first, last))?) {
            (Some(stated), Some(actual)) if stated != actual => Err(OperatorError::OtherOrder { stated, actual }),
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

    /// Returns the order of accuracy, or `None` if the operator is exact or invalid.
    pub fn accuracy(&self) -> Option<u32> {
        self.order_on(self.extent().ok()?).ok()?
    }

    /// Returns the order of accuracy on some points, or `None` if the operator only selects one of them.
    fn order_on(&self, points: (i64, i64)) -> Result<Option<u32>, OperatorError> {
        let (nodes, _, derivative) = self.nodes(points).ok_or(OperatorError::TooLarge)?;
        // The leading error is proportional to this derivative of the polynomial that vanishes at all nodes.
        let error = coefficient(nodes.iter().copied(), derivative).ok_or(OperatorError::TooLarge)?;
        Ok((error != 0 || derivative > 0).then(|| nodes.len() as u32 - derivative + u32::from(error == 0)))
    }

    /// Returns the nodes of the interpolation relative to the position, the factor that makes them integers, and the
    /// derivative to take. For cell averages, the antiderivative is interpolated at the edges of the cells.
    fn nodes(&self, (first, last): (i64, i64)) -> Option<(Vec<i128>, i128, u32)> {
        let at = if self.has_cells { self.at.plus(Rational::new(1, 2))? } else { self.at };
        let node = |offset: i128| offset.checked_mul(*at.denom())?.checked_sub(*at.numer());
        let nodes = (first.into()..=i128::from(last) + i128::from(self.has_cells)).map(node).collect::<Option<_>>()?;
        Some((nodes, *at.denom(), self.derivative + u32::from(self.has_cells)))
    }

    /// Returns the weight of each offset in the [extent](Self::extent), in ascending order.
    ///
    /// # Errors
    ///
    /// As for [`Self::extent`].
    pub fn weights(&self) -> Result<Vec<(i64, Rational)>, OperatorError> {
        let (first, last) = self.extent()?;
        let weights = self.weights_on((first, last)).ok_or(OperatorError::TooLarge)?;
        Ok((first..=last).zip(weights).collect())
    }

    fn weights_on(&self, points: (i64, i64)) -> Option<Vec<Rational>> {
        let (nodes, scale, derivative) = self.nodes(points)?;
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
        }
        Some(weights)
    }

    /// Returns the same operator with the order and the points that a reader needs, and without the defaults.
    pub(super) fn abbreviated(self) -> Self {
        let stated = Operator { order: self.accuracy(), ..self };
        let short = Operator { order: stated.order.filter(|&order| order != DEFAULT_ORDER), points: None, ..stated };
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

impl Display for Operator {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "{}(dim={}", self.name(), self.dimension)?;
        match self.direction {
            Direction::Usual => {}
            Direction::Along(dimension) => write!(f, ", along={dimension}")?,
            Direction::Free => f.write_str(", free")?,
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
        f.write_str(if self.has_cells { ", cells)" } else { ")" })
    }
}
