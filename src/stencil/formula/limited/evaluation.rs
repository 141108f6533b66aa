//! Evaluates a circuit with 300 digits.

use std::cmp::Ordering;
use std::collections::BTreeSet;

use camfort_source::limits::Threshold;
use dashu_float::round::mode::HalfEven;
use dashu_float::{Context, FBig, FpError, FpResult};
use oxc_index::{IndexVec, index_vec};

use super::circuit::{Circuit, Elementary, Gate, GateId};

/// A number with 1,000 binary digits.
pub(super) type Long = FBig<HalfEven>;

const PRECISION: usize = 1000;
const ARITHMETIC: Context<HalfEven> = Context::new(PRECISION);
/// The largest binary exponent of a value. No formula that works in a floating-point type comes near it.
const MAX_EXPONENT: Threshold = 1 << 20;
/// The largest magnitude of an exponent or of the argument of EXP. A larger one counts as infinite.
const MAX_ARGUMENT: Threshold<f64> = 1e4;

/// The reason why the tests cannot decide.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Doubt {
    /// The value of a gate is unknown.
    Unknown(GateId),
    /// A gate has no value, as after a division by 0.
    Undefined(GateId),
    /// The result uses a variable that has not been assigned.
    Unassigned(GateId),
    /// The statement does not run, because this condition is false.
    NotRun(GateId),
    /// This condition has the same outcome in all scenarios.
    Untried(GateId),
    /// Another value of this variable changes more than a common factor.
    Parameter(GateId),
    /// The result is 0 in all scenarios.
    Vanishes,
    TooManyScenarios,
}

/// Converts a finite number.
pub(super) fn long(value: f64) -> Long {
    Long::try_from(value).unwrap_or(Long::ZERO).with_precision(PRECISION).value()
}

/// Returns the nearest `f64`.
pub(super) fn short(value: &Long) -> f64 {
    value.to_f64().value()
}

/// A circuit with values for its variables. Only the chosen operand of a choice is evaluated.
pub(super) struct Evaluation<'c> {
    circuit: &'c Circuit,
    values: IndexVec<GateId, Option<Long>>,
    /// The positions of the points that have been read so far.
    pub read_points: BTreeSet<usize>,
}

impl<'c> Evaluation<'c> {
    /// Starts an evaluation in which the variables are 1, except for the given ones. Of two values, the later counts.
    pub(super) fn new(circuit: &'c Circuit, variables: impl IntoIterator<Item = (GateId, f64)>) -> Self {
        let mut values = index_vec![None; circuit.gates.len()];
        variables.into_iter().for_each(|(gate, value)| values[gate] = Some(long(value)));
        Evaluation { circuit, values, read_points: BTreeSet::new() }
    }

    /// Returns the result, given the element at each of the circuit's offsets.
    pub(super) fn result(&mut self, points: &[Long]) -> Result<Long, Doubt> {
        let varying = self.values.iter_mut().zip(&self.circuit.is_varying).filter(|(_, is_varying)| **is_varying);
        varying.for_each(|(value, _)| *value = None);
        self.evaluate(self.circuit.result, points).cloned()
    }

    /// Returns the outcome of a condition. One that does not depend on the array needs no points.
    pub(super) fn is_true(&mut self, condition: GateId, points: &[Long]) -> Result<bool, Doubt> {
        Ok(*self.evaluate(condition, points)? > Long::ZERO)
    }

    fn evaluate(&mut self, id: GateId, points: &[Long]) -> Result<&Long, Doubt> {
        let value = match self.values[id].take() {
            Some(value) => value,
            None => self.compute(id, points)?,
        };
        Ok(self.values[id].insert(value))
    }

    fn compute(&mut self, id: GateId, points: &[Long]) -> Result<Long, Doubt> {
        let gate = &self.circuit.gates[id];
        match *gate {
            Gate::Point(position) => {
                self.read_points.insert(position);
                Ok(points[position].clone())
            }
            Gate::Choice(condition, first, second) => {
                let chosen = if self.is_true(condition, points)? { first } else { second };
                self.evaluate(chosen, points).cloned()
            }
            Gate::Guard(condition, _) if !self.is_true(condition, points)? => Err(Doubt::NotRun(condition)),
            Gate::Guard(_, value) => self.evaluate(value, points).cloned(),
            Gate::Unassigned => Err(Doubt::Unassigned(id)),
            Gate::Unknown(_) => Err(Doubt::Unknown(id)),
            Gate::Number(_)
            | Gate::Literal(_)
            | Gate::Variable { .. }
            | Gate::Negation(_)
            | Gate::Sum(_)
            | Gate::Product(_)
            | Gate::Power(..)
            | Gate::Elementary(..)
            | Gate::Comparison(..) => {
                gate.operands().into_iter().try_for_each(|operand| self.evaluate(operand, points).map(drop))?;
                self.arithmetic(gate).ok_or(Doubt::Undefined(id))
            }
        }
    }

    /// Returns the value of a gate whose operands have been evaluated.
    #[expect(clippy::wildcard_enum_match_arm, reason = "the other gates do no arithmetic")]
    fn arithmetic(&self, gate: &Gate) -> Option<Long> {
        let value = |operand: GateId| self.values[operand].as_ref();
        match *gate {
            Gate::Number(number) => {
                finite(ARITHMETIC.div(Long::from(*number.numer()).repr(), Long::from(*number.denom()).repr()))
            }
            Gate::Literal(bits) => Some(f64::from_bits(bits)).filter(|number| number.is_finite()).map(long),
            Gate::Variable { .. } => Some(long(1.0)),
            Gate::Negation(operand) => Some(-value(operand)?.clone()),
            Gate::Sum(ref terms) => {
                terms.iter().try_fold(Long::ZERO, |sum, &term| finite(ARITHMETIC.add(sum.repr(), value(term)?.repr())))
            }
            Gate::Product(ref factors) => factors.iter().try_fold(Long::ONE, |product, &(factor, exponent)| {
                let step = if exponent < 0 { Context::div } else { Context::mul };
                let factor = value(factor)?.repr();
                (0..exponent.abs()).try_fold(product, |product, _| finite(step(&ARITHMETIC, product.repr(), factor)))
            }),
            Gate::Power(base, exponent) => power(value(base)?, value(exponent)?),
            Gate::Elementary(function, operand) => elementary(function, value(operand)?),
            Gate::Comparison(operator, left, right) => {
                Some(if operator.holds(value(left)?.partial_cmp(value(right)?)) { Long::ONE } else { Long::ZERO })
            }
            _ => None,
        }
    }
}

fn finite(result: FpResult<Long>) -> Option<Long> {
    let value = result.ok()?.value();
    (value.repr().is_finite() && value.repr().exponent().unsigned_abs() <= MAX_EXPONENT).then_some(value)
}

fn power(base: &Long, exponent: &Long) -> Option<Long> {
    // The general power is far slower than the other two.
    finite(match short(exponent) {
        number if number.abs() > MAX_ARGUMENT => Err(FpError::OutOfDomain),
        0.5 => ARITHMETIC.sqrt(base.repr()),
        number if number.fract() == 0.0 => ARITHMETIC.powi(base.repr(), (number as i64).into()),
        _ => ARITHMETIC.powf(base.repr(), exponent.repr(), None),
    })
}

fn elementary(function: Elementary, operand: &Long) -> Option<Long> {
    let infinity = (short(operand).abs() > MAX_ARGUMENT).then(|| operand.cmp(&Long::ZERO));
    match (function, infinity) {
        (Elementary::Exp, Some(sign)) => (sign == Ordering::Less).then_some(Long::ZERO),
        (Elementary::Exp, None) => finite(ARITHMETIC.exp(operand.repr(), None)),
        (Elementary::Tanh, Some(_)) => Some(operand.signum()),
        (Elementary::Tanh, None) => finite(ARITHMETIC.tanh(operand.repr(), None)),
        (Elementary::Log, _) => finite(ARITHMETIC.ln(operand.repr(), None)),
        (Elementary::Atan, _) => finite(ARITHMETIC.atan(operand.repr(), None)),
        (Elementary::Truncation, _) => Some(operand.trunc()),
    }
}
