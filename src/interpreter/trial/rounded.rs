//! Gives a literal and the formula that it approximates the same exact value, so that they differ only by rounding.

use camfort_math::exact::Exact;

use super::Machine;
use crate::value::{Data, Operand, Value};

/// The largest relative distance of the two, in units of EPSILON. `3.14159265358979d0` is 4.6 units from π.
const MAX_DISTANCE: f64 = 5.0;

impl Machine<'_> {
    /// Replaces the exact value of a real that is close to one of the environment's rounded literals.
    pub(super) fn identify_with_literal(&self, operand: &mut Operand) {
        let Operand::Scalar(Value { data: Data::Real(number, kind), trace }) = operand else { return };
        let epsilon = match kind {
            // Among a million values in single precision, one may well be that close by chance.
            4 if !self.traces.is_constant(*trace) => return,
            4 => f64::from(f32::EPSILON),
            _ => f64::EPSILON,
        };
        let is_close = |&&literal: &&f64| (number.float.abs() - literal).abs() <= MAX_DISTANCE * epsilon * literal;
        if let Some(literal) = self.world.environment.rounded_literals().iter().find(is_close) {
            number.exact = Exact::from_float(literal.copysign(number.float));
        }
    }
}
